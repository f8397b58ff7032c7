package tauprocess

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/specs"
)

// The daemon is not confined, and it reads files that the binary made.
func TestFileDoesNotTrustTheBinarysOutputFiles(t *testing.T) {
	sandboxtest.Need(t)
	for name, c := range map[string]struct{ attack, want string }{
		"link":       {"ln -s /etc/passwd out/ostate || exit 7", "exit status 7"},
		"named pipe": {"mkfifo out/ostate", "expected a regular file"},
		"folder":     {"mkdir out/ostate", "expected a regular file"},
		"a cut line": {"printf SECRET >out/ostate", "truncated"},
		"no value":   {"printf 'SECRET\\nSECRET\\n' >out/ostate", "expected one value"},
		"huge file":  {"truncate -s 64M out/ostate", "expected at most"},
	} {
		t.Run(name, func(t *testing.T) {
			o := Options{
				Binary:   filepath.Join(t.TempDir(), "tau"),
				Protocol: ProtocolFile,
				RunDir:   t.TempDir(),
				Guard:    true,
			}
			script := "#!/bin/sh\n[ \"$1\" = --version ] && exec echo 1\n" + c.attack + "\n"
			if err := os.WriteFile(o.Binary, []byte(script), 0o700); err != nil {
				t.Fatal(err)
			}
			src := spec(t, specs.KernelV35)
			result := make(chan error, 1)
			go func() {
				_, err := New(t.Context(), specs.KernelV35, src, o)
				result <- err
			}()
			select {
			case err := <-result:
				if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "SECRET") {
					t.Errorf("expected an error with %q that quotes no output, found %.300v", c.want, err)
				}
			case <-time.After(30 * time.Second):
				t.Error("expected an error, found the daemon blocked")
			}
		})
	}
}

func TestNoErrorQuotesWhatTheBinaryPrints(t *testing.T) {
	const versioned = `[ "$1" = --version ] && exec echo 1; `
	for script, want := range map[string]string{
		"echo SECRET >&2; exit 3":                                             "--version: exit status 3",
		"echo \"tau: version 'GLIBC_SECRET' not found\" >&2; exit 1":          "a shared library is too old",
		"echo 'error while loading shared libraries: SECRET: no' >&2; exit 1": "a shared library is missing",
		`printf "SECRET\033"`:                                                 "in the first line",
		"echo Error SECRET":                                                   "in the first line",
		"printf SECRET%300s .":                                                "expected at most 256 bytes",
		versioned + "echo SECRET; exit 3":                                     "exit status 3",
		versioned + "echo '(Error) SECRET'":                                   "reported an error",
		versioned + "echo '(Error) Syntax Error: SECRET'":                     "a syntax error",
		versioned + "echo '(Error) SECRET specification is unsat'":            "unsatisfiable",
	} {
		for _, protocol := range []Protocol{ProtocolSession, ProtocolFile} {
			o := Options{
				Binary:        filepath.Join(t.TempDir(), "tau"),
				Protocol:      protocol,
				RunDir:        t.TempDir(),
				StartDeadline: time.Minute,
			}
			if err := os.WriteFile(o.Binary, []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
				t.Fatal(err)
			}
			_, err := New(t.Context(), specs.KernelV35, spec(t, specs.KernelV35), o)
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "SECRET") {
				t.Errorf("%s, %s: expected an error with %q that quotes nothing, found %.300v",
					protocol, script, want, err)
			}
		}
	}
}

// The binary cannot make links, but it can move those that the daemon made for its libraries.
func TestOutputFileIsNotReadThroughALink(t *testing.T) {
	for link, target := range map[string]string{"out/ostate": "ostate", "out": "."} {
		secrets := t.TempDir()
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(secrets, "ostate"), []byte("secret"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, link)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(filepath.Join(secrets, target), filepath.Join(dir, link)); err != nil {
			t.Fatal(err)
		}
		f := File{&engine{Options: Options{RunDir: dir}}}
		if data, err := f.readOutput(".", "ostate"); err == nil || !strings.Contains(err.Error(), "escapes") {
			t.Errorf("%s: expected the link to be refused, found %q and %v", link, data, err)
		}
	}
}
