package sandbox_test

import (
	_ "embed"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

//go:embed testdata/attacks.py
var attacks string

// listen returns the address of a listener that lasts for the test.
func listen(t *testing.T, network, address string) string {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), network, address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l.Addr().String()
}

func TestSandboxHoldsOnEveryLandlock(t *testing.T) {
	python := tier.Program(t, "/usr/bin/python3")
	dir := t.TempDir()
	for _, name := range []string{"key", "model"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	abstract := "taud-test-" + strconv.Itoa(os.Getpid())
	listen(t, "unix", "@"+abstract)
	r := system(t)
	r.Read = append(r.Read, filepath.Join(dir, "model"))
	r.Network = true
	r.ExceptPort = netip.MustParseAddrPort(listen(t, "tcp", "127.0.0.1:0")).Port()
	allowed := map[int][]string{
		1: {"connect", "kill_self"},
		2: {"connect", "kill_self"},
		3: {"connect", "kill_self"},
		4: {"kill_self"},
		5: {"kill_self"},
		6: {"kill_self", "kill_child", "setsid", "kill_all", "setown", "setown_ex", "fiosetown", "siocspgrp"},
	}
	sandboxtest.EachVersion(t, func(t *testing.T, version int) {
		cmd := exec.Command(python, "-IS", "-c", attacks, strconv.Itoa(int(r.ExceptPort)), abstract)
		cmd.Dir = dir
		if diff := cmp.Diff(allowed[version], strings.Fields(output(t, cmd, r))); diff != "" {
			t.Errorf("allowed attempts (-want +got):\n%s", diff)
		}
	})
}
