package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"sigs.k8s.io/yaml"
)

// chart writes the Helm chart as an archive and as an OCI layout. Its values name the images of
// this release by digest. So whoever trusts the chart trusts the images.
func (r *release) chart(operator, agent v1.Hash) error {
	version := strings.TrimPrefix(r.version, "v") // as Helm wants it
	files, err := r.chartFiles(version, operator, agent)
	if err != nil {
		return err
	}
	packed, err := r.archive(files)
	if err != nil {
		return err
	}
	about := slices.IndexFunc(files, func(f entry) bool { return f.name == "taudaemon/Chart.yaml" })
	config, err := yaml.YAMLToJSON(files[about].content)
	if err != nil {
		return err
	}
	to, err := layout.Write(filepath.Join(r.out, "oci/charts/taudaemon"), empty.Index)
	if err != nil {
		return err
	}
	labels := r.labels("taudaemon")
	labels["org.opencontainers.image.version"] = version
	written, err := addArtifact(to, v1.Manifest{
		Config:      v1.Descriptor{MediaType: "application/vnd.cncf.helm.config.v1+json"},
		Layers:      []v1.Descriptor{{MediaType: "application/vnd.cncf.helm.chart.content.v1.tar+gzip"}},
		Annotations: labels,
	}, config, packed, map[string]string{tagged: version})
	if err != nil {
		return err
	}
	if err := r.signManifest(to, written); err != nil {
		return err
	}
	return r.write("taudaemon-"+version+".tgz", packed)
}

// chartFiles returns the chart's files, with the version and the images of this release.
func (r *release) chartFiles(version string, operator, agent v1.Hash) ([]entry, error) {
	var files []entry
	from := filepath.Join(r.root, "charts")
	err := filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		name, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		files = append(files, entry{filepath.ToSlash(name), 0o644, content})
		return nil
	})
	if err != nil {
		return nil, err
	}
	edits := []edit{
		{"Chart.yaml", `(?m)^version: (.*)$`, version},
		{"Chart.yaml", `(?m)^appVersion: (.*)$`, version},
	}
	for _, image := range []struct{ section, name, digest string }{
		{"image", "taudaemon", operator.String()}, {"agentImage", "taud", agent.String()},
	} {
		// The digest is a part of the tag. As a value of its own, it would beat a tag that a user sets.
		for field, value := range map[string]string{
			"repository": r.registry + "/" + image.name,
			"tag":        r.version + "@" + image.digest,
		} {
			edits = append(edits,
				edit{"values.yaml", `(?ms)^` + image.section + `:\n.*?^  ` + field + `: (\S+)$`, value},
				edit{"README.md", "(?m)^\\| `" + image.section + `\.` + field + "` \\| `\"(.*?)\"`", value})
		}
	}
	for _, e := range edits {
		i := slices.IndexFunc(files, func(f entry) bool { return f.name == "taudaemon/"+e.file })
		files[i].content, err = e.apply(files[i].content)
		if err != nil {
			return nil, err
		}
	}
	return files, nil
}

// edit gives a new value to the group of a pattern. The comments of the file stay.
type edit struct{ file, pattern, value string }

func (e edit) apply(text []byte) ([]byte, error) {
	at := regexp.MustCompile(e.pattern).FindSubmatchIndex(text)
	if at == nil {
		return nil, fmt.Errorf("%s: expected text that matches %s, found none", e.file, e.pattern)
	}
	return slices.Concat(text[:at[2]], []byte(e.value), text[at[3]:]), nil
}
