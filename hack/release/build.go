package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

const (
	manager = "manager"
	taud    = "taud"
	plugin  = "kubectl-tau"
)

// packages are the programs' folders.
var packages = map[string]string{
	manager: "./controllers/cmd/manager", taud: "./daemon/cmd/taud", plugin: "./controllers/cmd/kubectl-tau",
}

// platform is a system with the programs that it gets. The operator runs only in its image.
type platform struct {
	os, arch string
	programs []string
}

var platforms = []platform{
	{"linux", "amd64", []string{manager, taud, plugin}},
	{"linux", "arm64", []string{manager, taud, plugin}},
	{"darwin", "amd64", []string{taud, plugin}},
	{"darwin", "arm64", []string{taud, plugin}},
}

// program returns the path of a built program.
func (r *release) program(p platform, name string) string {
	return filepath.Join(r.programs, p.os+"_"+p.arch, name)
}

// build compiles the programs for all platforms.
func (r *release) build() error {
	// An empty variable would not override what `go env -w` has stored.
	experiment, err := output("go", "env", "GOEXPERIMENT")
	if err != nil {
		return err
	}
	if experiment != "" {
		return fmt.Errorf("GOEXPERIMENT: expected none, found %q: unset it, and run go env -u GOEXPERIMENT", experiment)
	}
	for _, p := range platforms {
		fmt.Fprintf(os.Stderr, "building %v for %s/%s\n", p.programs, p.os, p.arch)
		args := []string{"build", "-ldflags", "-s -w -X main.version=" + r.version, "-o", r.program(p, "") + "/"}
		for _, name := range p.programs {
			args = append(args, packages[name])
		}
		cmd := exec.Command("go", args...)
		cmd.Dir = r.root
		cmd.Stdout = os.Stderr
		cmd.Stderr = os.Stderr
		// All settings that change the result have a fixed value.
		cmd.Env = append(os.Environ(), "GOOS="+p.os, "GOARCH="+p.arch, "GOAMD64=v1", "GOARM64=v8.0", "GOFIPS140=off",
			"CGO_ENABLED=0", "GO_EXTLINK_ENABLED=0", "GOFLAGS=-trimpath -buildvcs=false", "GOWORK=off",
			"GOTOOLCHAIN=local")
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("go build for %s/%s: %w", p.os, p.arch, err)
		}
	}
	return nil
}
