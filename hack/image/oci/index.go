package oci

import (
	"maps"
	"slices"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
)

// Metadata says what an image is, and when it was made. Both fields may be empty.
type Metadata struct {
	// Labels also become annotations of the manifests, because some registries show only those.
	Labels  map[string]string
	Created time.Time
}

// Index returns an index with one [Image] for each key of files, which is an architecture such as
// amd64. Equal arguments give an equal digest. It returns an error if a file can't be read.
func Index(about Metadata, files map[string][]File) (v1.ImageIndex, error) {
	index := v1.ImageIndex(empty.Index)
	for _, architecture := range slices.Sorted(maps.Keys(files)) {
		img, err := Image(architecture, files[architecture]...)
		if err != nil {
			return nil, err
		}
		config, err := img.ConfigFile()
		if err != nil {
			return nil, err
		}
		config = config.DeepCopy()
		config.Created = v1.Time{Time: about.Created.UTC()}
		config.Config.Labels = about.Labels
		if img, err = mutate.ConfigFile(img, config); err != nil {
			return nil, err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{
			Add:        mutate.Annotations(img, about.Labels).(v1.Image),
			Descriptor: v1.Descriptor{Platform: config.Platform()},
		})
	}
	return mutate.Annotations(index, about.Labels).(v1.ImageIndex), nil
}
