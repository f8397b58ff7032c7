package main

import (
	"bytes"
	"encoding/json"
	"io"
	"path/filepath"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/taudaemon/taudaemon/hack/image/oci"
)

// source is where the code of a release is.
const source = "https://github.com/taudaemon/taudaemon"

// tagged is the annotation by which tools find a tag in an OCI layout.
const tagged = "org.opencontainers.image.ref.name"

// labels say what an image or a chart is, and what it was made from.
func (r *release) labels(title string) map[string]string {
	return map[string]string{
		"org.opencontainers.image.title":    title,
		"org.opencontainers.image.version":  r.version,
		"org.opencontainers.image.revision": r.revision,
		"org.opencontainers.image.source":   source,
		"org.opencontainers.image.licenses": "Apache-2.0",
		"org.opencontainers.image.created":  r.created.Format(time.RFC3339),
	}
}

// image writes an OCI layout with an image for each architecture of Linux, and returns the digest
// of its index. The image holds one program.
func (r *release) image(name, program string) (v1.Hash, error) {
	labels := r.labels(name)
	index := v1.ImageIndex(empty.Index)
	for _, p := range platforms {
		if p.os != "linux" {
			continue
		}
		img, err := oci.Image(p.arch, oci.File{From: r.program(p, program), To: "/" + program})
		if err != nil {
			return v1.Hash{}, err
		}
		config, err := img.ConfigFile()
		if err != nil {
			return v1.Hash{}, err
		}
		config = config.DeepCopy()
		config.Created = v1.Time{Time: r.created}
		config.Config.Labels = labels
		if img, err = mutate.ConfigFile(img, config); err != nil {
			return v1.Hash{}, err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{
			Add:        mutate.Annotations(img, labels).(v1.Image),
			Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: p.os, Architecture: p.arch}},
		})
	}
	index = mutate.Annotations(index, labels).(v1.ImageIndex)
	to, err := layout.Write(filepath.Join(r.out, "oci", name), empty.Index)
	if err != nil {
		return v1.Hash{}, err
	}
	if err := to.AppendIndex(index, layout.WithAnnotations(map[string]string{tagged: r.version})); err != nil {
		return v1.Hash{}, err
	}
	written, err := partial.Descriptor(index)
	if err != nil {
		return v1.Hash{}, err
	}
	return written.Digest, r.signManifest(to, *written)
}

// addArtifact adds a manifest with one layer to a layout, and returns its descriptor. The caller
// sets the media type of config and layer.
func addArtifact(
	to layout.Path, m v1.Manifest, config, layer []byte, annotations map[string]string,
) (v1.Descriptor, error) {
	m.SchemaVersion = 2
	m.MediaType = types.OCIManifestSchema1
	if err := addBlob(to, &m.Config, config); err != nil {
		return v1.Descriptor{}, err
	}
	if err := addBlob(to, &m.Layers[0], layer); err != nil {
		return v1.Descriptor{}, err
	}
	raw, err := json.Marshal(m)
	if err != nil {
		return v1.Descriptor{}, err
	}
	manifest := v1.Descriptor{MediaType: m.MediaType, ArtifactType: m.ArtifactType, Annotations: annotations}
	if err := addBlob(to, &manifest, raw); err != nil {
		return v1.Descriptor{}, err
	}
	return manifest, to.AppendDescriptor(manifest)
}

// addBlob stores content in a layout, and completes its descriptor.
func addBlob(to layout.Path, about *v1.Descriptor, content []byte) (err error) {
	about.Digest, about.Size, err = v1.SHA256(bytes.NewReader(content))
	if err != nil {
		return err
	}
	return to.WriteBlob(about.Digest, io.NopCloser(bytes.NewReader(content)))
}
