package envtest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

func TestWatchdogEndsTheProgramsOfADeadTest(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	assets := t.TempDir()
	t.Setenv("KUBEBUILDER_ASSETS", assets)
	must(os.WriteFile(filepath.Join(assets, "etcd"), []byte("#!/bin/sh\necho; exec sleep 60"), 0o700))
	var c envtest.ControlPlane
	w, err := startWatchdog(&c)
	must(err)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	etcd := exec.CommandContext(ctx, c.Etcd.Path)
	started, err := etcd.StdoutPipe()
	must(err)
	must(etcd.Start())
	_, err = started.Read(make([]byte, 1))
	must(err)

	must(w.lifeline.Close())
	if err := etcd.Wait(); err == nil || ctx.Err() != nil {
		t.Errorf("expected the watchdog to kill etcd, found %v, and %v for the timeout", err, ctx.Err())
	}
	must(w.process.Wait())
	if _, err := os.Stat(c.APIServer.CertDir); !os.IsNotExist(err) {
		t.Errorf("expected no folder, found error %v", err)
	}
}
