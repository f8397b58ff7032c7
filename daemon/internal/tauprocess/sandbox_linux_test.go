package tauprocess

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// TestBinaryCannotReadCredentials: the double tries to read what the daemon's user can. First it
// is started without the daemon, to show that it would succeed.
func TestBinaryCannotReadCredentials(t *testing.T) {
	sandboxtest.Need(t)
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

// The layout is that of Tau's package, in a folder of the user's. The program prints how many of the
// files next to its libraries it can read.
func TestSandboxAllowsTheBinarysLibrariesAndNoFileNextToThem(t *testing.T) {
	sandboxtest.Need(t)
	tier.Program(t, "gcc")
	dir := t.TempDir()
	sh(t, dir, `mkdir -p bin lib/tau solver; echo secret >lib/tau/key
echo 'int access_ok(const char *p) { int open(const char *, int); return open(p, 0) >= 0; }' |
  gcc -xc -shared -fPIC -o solver/libinner.so -
echo 'int access_ok(const char *); int readable(const char *p) { return access_ok(p); }' |
  gcc -xc -shared -fPIC -o lib/tau/libouter.so - -Lsolver -linner
cp solver/libinner.so lib/tau/libunused.so
echo 'int readable(const char *), printf(const char *, ...);
int main() { printf("read %d", readable(LIB "key") + readable(LIB "libunused.so")); }' |
  gcc -xc -DLIB="\"$PWD/lib/tau/\"" -o bin/tau - -Llib/tau -louter '-Wl,-rpath,$ORIGIN/../lib/tau,-rpath-link,solver'`)
	t.Setenv("LD_LIBRARY_PATH", filepath.Join(dir, "solver"))
	if got := sh(t, dir, "bin/tau"); got != "read 2" {
		t.Fatalf("without a sandbox: want read 2, got %q", got)
	}
	o := Options{Binary: filepath.Join(dir, "bin", "tau"), RunDir: t.TempDir(), Guard: true}
	if got, err := Version(t.Context(), o, time.Minute); got != "read 0" {
		t.Errorf("want read 0, got %q and %v", got, err)
	}
}
