//go:build !linux

package tauprocess

import (
	"os"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/specs"
)

func TestBinaryIsRefusedOffLinux(t *testing.T) {
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("TAU_DOUBLE", "1")
	_, err = New(t.Context(), specs.KernelV35, spec(t, specs.KernelV35),
		Options{Binary: binary, Protocol: ProtocolSession})
	if err == nil || !strings.Contains(err.Error(), "use the embedded engine") {
		t.Errorf("expected an error that names the embedded engine, found %v", err)
	}
}
