package daemon_test

import (
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// mostMiB is how large a program may be for linux/amd64, as `make build` builds it.
var mostMiB = map[string]float64{"daemon/cmd/taud": 25, "controllers/cmd/manager": 33}

// TestTheProgramsAreSmall keeps a library from making a program larger by accident.
func TestTheProgramsAreSmall(t *testing.T) {
	tier.Long(t)
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		t.Skip("links both programs for linux/amd64")
	}
	touch(t)
	for folder, most := range mostMiB {
		file := filepath.Join(t.TempDir(), path.Base(folder))
		build := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-buildvcs=false", "-ldflags", "-s -w -funcalign=16", "-o", file,
			"./"+folder)
		build.Dir, build.Env = "..", append(os.Environ(), "CGO_ENABLED=0")
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", folder, err, out)
		}
		info, err := os.Stat(file)
		if err != nil {
			t.Fatal(err)
		}
		if size := float64(info.Size()) / (1 << 20); size > most {
			t.Errorf(`%s: expected at most %.0f MiB, found %.2f. Look for an import that is new.
If the linker keeps every exported method, this says why: go build -o /dev/null -ldflags=-dumpdep ./%s 2>&1 | go run github.com/aarzilli/whydeadcode@latest
The largest functions: go build -o bin/large ./%s && go tool nm -size -sort size bin/large | head -50`, folder, most, size, folder, folder)
		}
	}
}
