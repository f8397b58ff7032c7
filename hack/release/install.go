package main

import (
	"bytes"
	"fmt"
	"path/filepath"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// install writes install.yaml: config/default with the images of this release by digest.
func (r *release) install(operator, agent v1.Hash) error {
	objects, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(),
		filepath.Join(r.root, "config/default"))
	if err != nil {
		return err
	}
	text, err := objects.AsYaml()
	if err != nil {
		return err
	}
	for name, digest := range map[string]v1.Hash{"taudaemon": operator, "taud": agent} {
		built := []byte("localhost/" + name + ":dev")
		if n := bytes.Count(text, built); n != 1 {
			return fmt.Errorf("expected %s once in config/default, found it %d times", built, n)
		}
		text = bytes.Replace(text, built, []byte(r.registry+"/"+name+":"+r.version+"@"+digest.String()), 1)
	}
	about := fmt.Sprintf("# TauDaemon %s: kubectl apply --server-side -f install.yaml\n", r.version)
	return r.write("install.yaml", append([]byte(about), text...))
}
