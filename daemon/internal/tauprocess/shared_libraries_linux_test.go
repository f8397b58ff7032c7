package tauprocess

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// sh runs a script in dir and returns its output.
func sh(t testing.TB, dir, script string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
	return string(out)
}

// mirror copies a file of this machine into root, with every symbolic link on the way to it.
func mirror(t *testing.T, root, file string) {
	t.Helper()
	at := "/"
	for rest := file; rest != ""; {
		var part string
		part, rest, _ = strings.Cut(rest, "/")
		next := filepath.Join(at, part)
		target, err := os.Readlink(next)
		if err != nil {
			at = next
			continue
		}
		sh(t, root, "cp -P --parents "+next+" .")
		if rest = target + "/" + rest; filepath.IsAbs(target) {
			at = "/"
		}
	}
	sh(t, root, "cp --parents "+at+" .")
}

// TestDebianProgramRunsInAnEmptyFileSystem runs apt-get, a C++ program with more than ten
// libraries, as in a pod: under Landlock, with nothing but /opt/tau, the launcher and a working directory.
func TestDebianProgramRunsInAnEmptyFileSystem(t *testing.T) {
	sandboxtest.Need(t)
	// Neither call changes anything. Docker denies the first even to root.
	if err := errors.Join(unix.Unshare(0), unix.Chroot("/")); err != nil {
		tier.Missing(t, "the right to call unshare and chroot: %v", err)
	}
	program := tier.Program(t, "apt-get")
	pod := t.TempDir()
	sh(t, pod, fmt.Sprintf("mkdir -p opt/tau run proc/self; cp /proc/%d/exe proc/self", os.Getpid()))
	// The launcher is this test, which unlike a released taud may be linked with the C library.
	for _, file := range regexp.MustCompile(`/\S+`).FindAllString(sh(t, pod, "ldd proc/self/exe 2>/dev/null || true"),
		-1) {
		mirror(t, pod, file)
	}
	for _, file := range regexp.MustCompile(`/\S+`).FindAllString(program+" "+sh(t, pod, "ldd "+program), -1) {
		mirror(t, pod+"/opt/tau", file)
	}
	o := Options{Root: "/opt/tau", Binary: program, RunDir: "/run", Guard: true}
	var out bytes.Buffer
	ended := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked: only this thread changes its root
		ended <- func() error {
			if err := unix.Unshare(unix.CLONE_FS); err != nil {
				return err
			}
			if err := unix.Chroot(pod); err != nil {
				return err
			}
			line, err := o.commandLine(o.RunDir)
			if err != nil {
				return err
			}
			cmd := exec.CommandContext(t.Context(), line[0], append(line[1:], "--version")...)
			cmd.Dir = o.RunDir
			cmd.Stdin = strings.NewReader("")
			cmd.Stdout = &out
			cmd.Stderr = &out
			if err := o.startConfined(cmd); err != nil {
				return err
			}
			_ = cmd.Wait() // judged by its output
			return nil
		}()
	}()
	// It gets as far as looking for dpkg's tables, which are not there.
	if err := <-ended; err != nil || !regexp.MustCompile(`(?m)^(apt \d|E: )`).Match(out.Bytes()) {
		t.Errorf("expected output of apt-get, found %v: %s", err, &out)
	}
}

// dynamicRoot builds a root whose /usr/bin/tau prints a version from /usr/lib/tau/libouter.so,
// which gets it from /usr/lib/libinner.so. The host has neither these nor the loader's path.
func dynamicRoot(t *testing.T) string {
	t.Helper()
	sandboxtest.Need(t)
	tier.Program(t, "gcc")
	root := t.TempDir()
	sh(t, root, `mkdir -p usr/bin usr/lib/tau etc/ld.so.conf.d store
echo 'const char *inner(void) { return "1.0"; }' | gcc -xc - -shared -fPIC -o usr/lib/libinner.so
echo 'const char *inner(void); const char *outer(void) { return inner(); }' |
  gcc -xc - -shared -fPIC -o usr/lib/tau/libouter.so -Lusr/lib -linner
echo 'int puts(const char *); const char *outer(void); int main(void) { puts(outer()); }' | gcc -xc - -c -o main.o
link() { gcc main.o -Lusr/lib/tau -louter -Wl,-rpath-link,usr/lib,--dynamic-linker,/usr/lib/ld-test.so "$@"; }
link -o usr/bin/tau -Wl,-rpath,/usr/lib/tau
link -o usr/bin/origin -Wl,--disable-new-dtags,-rpath,'$ORIGIN/../lib/tau'
cp "$(ldd /bin/sh | grep -o '/[^ ]*/ld-[^ ]*' | head -1)" usr/lib/ld-test.so
cp "$(ldd /bin/sh | grep -o '/[^ ]*/libc\.[^ ]*')" usr/lib`)
	return root
}

func inRoot(t *testing.T, root string) Options {
	t.Helper()
	return Options{
		Root:        root,
		Binary:      "/usr/bin/tau",
		BinaryField: "spec.engine.tau.path",
		RootField:   "spec.engine.tau.image",
		RunDir:      t.TempDir(),
		Guard:       true,
	}
}

func TestLoaderAndLibrariesAreFoundInTheRoot(t *testing.T) {
	built := dynamicRoot(t)
	const noLoader = `spec.engine.tau.image: /usr/bin/tau needs the loader "/usr/lib/ld-test.so": `
	const noLibrary = `spec.engine.tau.image: /usr/bin/tau --version: exit status 127: a shared library is missing: "`
	const noBinary = "spec.engine.tau.path: /usr/bin/tau in spec.engine.tau.image: "
	for name, test := range map[string]struct{ change, want string }{
		"an absolute run path": {"", "1.0"},
		"$ORIGIN behind a link": {"mv usr store; mkdir -p usr/bin usr/lib; mv store/usr/lib/*.so* usr/lib; " +
			"ln -s /store/usr/bin/origin usr/bin/tau", "1.0"},
		"a library behind absolute links": {"mv usr/lib/libinner.so store/a; ln -s /store/a etc/b; " +
			"ln -s /etc/b usr/lib/libinner.so", "1.0"},
		"a link above the root": {"mv usr/lib/ld-test.so store/ld; ln -s ../../../../../store/ld usr/lib/ld-test.so",
			"1.0"},
		"ld.so.conf that includes itself": {"mv usr/lib/libinner.so store; echo 'include ld.so.conf.d/*.conf' " +
			">etc/ld.so.conf; " + `printf 'include /etc/ld.so.conf\n/store # ours\n' >etc/ld.so.conf.d/a.conf`, "1.0"},
		"pipes in place of files": {"mkfifo etc/ld.so.conf; mkdir usr/lib64; mkfifo usr/lib64/libinner.so", "1.0"},
		"no library":              {"rm usr/lib/libinner.so", noLibrary + "libinner.so"},
		"a library outside":       {"ln -sf " + built + "/usr/lib/libinner.so usr/lib", noLibrary + "libinner.so"},
		"no loader":               {"rm usr/lib/ld-test.so", noLoader + "no such file"},
		"a loader outside": {"ln -sf ../../../../../../../.." + built + "/usr/lib/ld-test.so usr/lib",
			noLoader + "no such file"},
		"no binary":       {"rm usr/bin/tau", noBinary + "no such file"},
		"a loop of links": {"rm usr/bin/tau; ln -s /usr/bin/tau usr/bin/tau", noBinary + "too many levels"},
		"a script":        {"echo '#!/bin/sh' >usr/bin/tau", noBinary + "not a 64-bit ELF file"},
	} {
		t.Run(name, func(t *testing.T) {
			o := inRoot(t, t.TempDir())
			sh(t, o.Root, "cp -a "+built+"/. .; "+test.change)
			found, err := Version(t.Context(), o, time.Minute)
			if err != nil {
				found = err.Error()
			}
			if !strings.HasPrefix(found, test.want) {
				t.Errorf("expected %s, found %s", test.want, found)
			}
			requireEmpty(t, o.RunDir)
		})
	}
}

func TestRootWithOnlyTausPackageUsesTheSystemsLoader(t *testing.T) {
	o := inRoot(t, dynamicRoot(t))
	sh(t, o.Root, "gcc main.o -Lusr/lib/tau -louter -Wl,-rpath-link,usr/lib,-rpath,/usr/lib/tau -o usr/bin/tau")
	sh(t, o.Root, "rm usr/lib/ld-test.so usr/lib/libc.*")
	if found, err := Version(t.Context(), o, time.Minute); found != "1.0" {
		t.Errorf("expected version 1.0, found %q, %v", found, err)
	}
}

func TestMissingLibraryIsNamedOnTheHost(t *testing.T) {
	dir := dynamicRoot(t)
	sh(t, dir, "gcc main.o -Lusr/lib/tau -louter -Wl,-rpath-link,usr/lib -o tau")
	_, err := Version(t.Context(), Options{Binary: dir + "/tau", RunDir: t.TempDir()}, time.Minute)
	if want := `a shared library is missing: "libouter.so"; use a build`; !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("expected %s, found %v", want, err)
	}
}

func TestCheckReportsAMissingLoaderAndAHugeBinary(t *testing.T) {
	o := inRoot(t, dynamicRoot(t))
	for _, step := range [][2]string{
		{"", "<nil>"}, {"rm usr/lib/ld-test.so", "needs the loader"},
		{"truncate -s 2G usr/bin/tau", "expected at most"},
	} {
		sh(t, o.Root, step[0])
		_, err := newEngine(t.Context(), specs.KernelV35, spec(t, specs.KernelV35), o)
		if !strings.Contains(fmt.Sprint(err), step[1]) {
			t.Errorf("after %q: expected %s, found %v", step[0], step[1], err)
		}
	}
}

// TestBinaryInARootRunsSpecsAndReadsNoCredential also has a library folder that links to the
// credential's folder.
func TestBinaryInARootRunsSpecsAndReadsNoCredential(t *testing.T) {
	sandboxtest.Need(t)
	root := t.TempDir()
	secrets := t.TempDir()
	sh(t, secrets, "echo secret >key")
	o := useDouble(t, ProtocolSession, "TAU_DOUBLE_READ="+secrets+"/key:"+root+"/lib64/key")
	program, err := os.ReadFile(o.Binary)
	if err != nil {
		t.Fatal(err)
	}
	sh(t, root, "cp "+o.Binary+" real; ln -s /real tau; ln -s "+secrets+" lib64")
	// With cgo, it is dynamic.
	for _, file := range regexp.MustCompile(`/\S+`).FindAllString(sh(t, root, "ldd real || true"), -1) {
		sh(t, root, "[ ! -L lib64 ] || rm lib64; cp -L --parents "+file+" .")
	}
	o.Root = root
	o.Binary = "/tau"
	o.Guard = true
	o.Protocol = ProtocolFile
	e := start(t, specs.KernelV35, spec(t, specs.KernelV35), o)
	if want := tau.Digest(program); e.Info().BinaryDigest != want {
		t.Errorf("expected the digest %s, found %s", want, e.Info().BinaryDigest)
	}
	sh(t, root, "cp /bin/sh other; ln -sf /other tau")
	err = e.Step(t.Context(), make([]uint64, len(e.Info().Inputs)), make([]uint64, len(e.Info().Outputs)))
	if err == nil || !strings.Contains(err.Error(), "the file has changed since startup") {
		t.Errorf("expected a changed link to be noticed, found %v", err)
	}
}

func FuzzReadLinkage(f *testing.F) {
	file, err := os.Open("/bin/sh")
	if err != nil {
		f.Fatal(err)
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, 1024))
	if err != nil {
		f.Fatal(err)
	}
	for at := 0; at+8 <= len(head); at += 8 { // each field in turn is as large as it can be
		data := bytes.Clone(head)
		copy(data[at:], bytes.Repeat([]byte{0xff}, 8))
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if l, _ := readLinkage(bytes.NewReader(data)); len(l.needed) > maxDynamicEntries || len(l.loader) > maxELFPath {
			t.Errorf("expected a bounded result, found %+v", l)
		}
	})
}

func TestFilesThatOnlyTheirOwnerMayReadFailTheCheck(t *testing.T) {
	root := dynamicRoot(t)
	for change, want := range map[string]string{
		"mkdir -m 700 usr/closed":       "<nil>",
		"chmod 700 usr/lib/tau":         `"/usr/lib/tau/libouter.so", because "/usr/lib/tau" has the mode drwx------`,
		"chmod 744 usr/lib/ld-test.so":  `"/usr/lib/ld-test.so" has the mode -rwxr--r--`,
		"chmod 711 usr":                 `because "/usr" has the mode drwx--x--x`,
		"chmod 640 usr/lib/libinner.so": `"/usr/lib/libinner.so" has the mode -rw-r-----`,
		"chmod 754 usr/bin/tau":         `"/usr/bin/tau" has the mode -rwxr-xr--`,
	} {
		sh(t, root, "chmod -R 755 . && "+change)
		if got := fmt.Sprint(CheckPermissions(inRoot(t, root))); !strings.Contains(got, want) {
			t.Errorf("%s: expected %q, found %s", change, want, got)
		}
	}
}
