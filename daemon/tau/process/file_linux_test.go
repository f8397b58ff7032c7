package process

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/specs"
)

// The daemon is not confined, and it reads files that the binary made.
func TestFileDoesNotTrustTheBinarysOutputFiles(t *testing.T) {
	const secret = "0123456789abcdef"
	secrets := t.TempDir()
	if err := os.WriteFile(filepath.Join(secrets, "ostate"), []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct{ attack, want string }{
		"link to a credential": {"ln -s " + secrets + "/ostate out/ostate", "escapes"},
		"link to its folder":   {"rmdir out; ln -s " + secrets + " out", "escapes"},
		"named pipe":           {"mkfifo out/ostate", "illegal seek"},
		"huge file":            {"truncate -s 64M out/ostate", "expected at most"},
	} {
		t.Run(name, func(t *testing.T) {
			o := Options{Binary: filepath.Join(t.TempDir(), "tau"), Protocol: ProtocolFile, RunDir: t.TempDir(), Tries: 1}
			script := "#!/bin/sh\n[ \"$1\" = --version ] && exec echo 1\n" + c.attack + "\n"
			if err := os.WriteFile(o.Binary, []byte(script), 0o700); err != nil {
				t.Fatal(err)
			}
			src, result := spec(t, specs.KernelV35), make(chan error, 1)
			go func() {
				_, err := New(t.Context(), specs.KernelV35, src, o)
				result <- err
			}()
			select {
			case err := <-result:
				if err == nil || strings.Contains(err.Error(), secret) || !strings.Contains(err.Error(), c.want) {
					t.Errorf("expected an error with %q and without the secret, found %.300v", c.want, err)
				}
			case <-time.After(30 * time.Second):
				t.Error("expected an error, found the daemon blocked")
			}
		})
	}
}
