package process

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/specs"
)

// TestTheBinaryCannotReadCredentials: the double tries to read what the daemon's user can. First it
// is started without the daemon, to show that it would succeed.
func TestTheBinaryCannotReadCredentials(t *testing.T) {
	dir := t.TempDir()
	key := filepath.Join(dir, "private-key")
	if err := os.WriteFile(key, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(key, filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	daemon := "/proc/" + strconv.Itoa(os.Getpid())
	t.Setenv("HTTPS_PROXY", "http://user:secret@proxy.example")
	wanted := []string{
		key, filepath.Join(dir, "link"), daemon + "/environ", daemon + "/root" + key, daemon + "/cwd/doc.go",
		"/etc/passwd",
	}
	for _, protocol := range []Protocol{ProtocolSession, ProtocolFile} {
		t.Run(string(protocol), func(t *testing.T) {
			o := useDouble(t, protocol, "TAU_DOUBLE_READ="+strings.Join(wanted, ":"))
			o.Guard = true
			open, err := exec.CommandContext(t.Context(), o.Binary, "--version").CombinedOutput()
			if err != nil {
				t.Fatal(err)
			}
			for _, file := range append(wanted, "HTTPS_PROXY") {
				if !strings.Contains(string(open), "(Error) the binary has read "+file+"\n") {
					t.Errorf("expected an open process to read %s, found it said %s", file, open)
				}
			}
			// A text with "Error" ends the start, or the tick.
			e := start(t, specs.KernelV35, spec(t, specs.KernelV35), o)
			if err := e.Step(t.Context(), make([]uint64, len(e.Info().Inputs)),
				make([]uint64, len(e.Info().Outputs))); err != nil {
				t.Errorf("expected the binary to run without reading anything, found %v", err)
			}
		})
	}
}

func TestOnlyTheBinarysOwnFolderIsOpened(t *testing.T) {
	for binary, want := range map[string]string{
		"/opt/tau/usr/bin/tau": "/opt/tau",
		"/opt/tau/tau":         "/opt/tau",
		"/opt/tau":             "/opt/tau",
		"/home/me/tau":         "/home/me/tau",
		"/opt/../home/me/tau":  "/opt/../home/me/tau",
	} {
		if found := ownFolder(binary); found != want {
			t.Errorf("%s: expected %s, found %s", binary, want, found)
		}
	}
}
