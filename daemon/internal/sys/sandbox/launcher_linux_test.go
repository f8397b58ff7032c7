package sandbox_test

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
)

// system returns the rules for a program of the system. It skips the test without a sandbox.
func system(t testing.TB) sandbox.Rules {
	t.Helper()
	sandboxtest.Need(t)
	return sandbox.Rules{Read: sandbox.System()}
}

// output runs a confined program, and returns all that it printed.
func output(t *testing.T, cmd *exec.Cmd, r sandbox.Rules) string {
	t.Helper()
	var out strings.Builder
	cmd.Stdout = &out
	cmd.Stderr = &out
	if err := sandbox.Start(cmd, r); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Fatalf("%v: %s", err, &out)
	}
	return out.String()
}

// A launcher that had these variables would print its trace, or fail to start.
func TestEnvironmentReachesOnlyTheProgram(t *testing.T) {
	t.Setenv("GODEBUG", "inittrace=1")
	cmd := exec.Command("env")
	cmd.Env = []string{
		"GODEBUG=inittrace=1", "GOMEMLIMIT=malformed", "LATIN=\xe9", "LARGE=" + strings.Repeat("x", 100_000),
	}
	want := strings.Join(cmd.Env, "\n") + "\n"
	if found := output(t, cmd, system(t)); found != want {
		t.Errorf("expected %.100q, found %.100q", want, found)
	}
}

func TestProgramInheritsOnlyThreeDescriptors(t *testing.T) {
	r := system(t)
	r.Read = append(r.Read, "/proc")
	inherited, err := unix.FcntlInt(2, unix.F_DUPFD, 10) // without close-on-exec, as from the daemon's parent
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(inherited)
	cmd := exec.Command("sh", "-c", "ls /proc/$$/fd; true")
	found := output(t, cmd, r)
	want := "0\n1\n2\n"
	if found != want {
		t.Errorf("expected %q, found %q", want, found)
	}
}

func TestFailureReachesTheParent(t *testing.T) {
	r := system(t)
	dir := t.TempDir()
	const script = "#!/bin/sh\necho ran\n"
	for name, text := range map[string]string{"script": script, "bare": "echo ran\n", "orphan": "#!/missing\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct{ program, dir, read, want string }{
		"a bad rule": {"true", dir, dir + "/script/x",
			`sandbox: populating ruleset for "` + dir + "/script/x"},
		"every file":  {"./script", dir, "/", "sandbox: the program could read every file"},
		"no folder":   {"true", "/missing", dir, "chdir /missing: no such file or directory"},
		"not in PATH": {"taud-missing", dir, dir, `exec: "taud-missing": executable file not found`},
		"no interpreter": {"./orphan", dir, dir,
			"executing ./orphan: no such file or directory; the file or its interpreter"},
		"no #! line": {"./bare", dir, dir, "executing ./bare: exec format error; expected a program"},
		"not in the rule": {"./script", dir, "/missing",
			"executing ./script: permission denied; it must be executable"},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			cmd := exec.Command(c.program)
			cmd.Dir = c.dir
			cmd.Stdout = &out
			cmd.Stderr = &out
			err := sandbox.Start(cmd, sandbox.Rules{Read: append(r.Read, c.read)})
			if err == nil || !strings.HasPrefix(err.Error(), c.want) || out.Len() > 0 {
				t.Errorf("expected %q and no output, found %v and %q", c.want, err, &out)
			}
			if cmd.Process != nil && cmd.ProcessState == nil {
				t.Error("expected the launcher to be reaped, found it was not")
			}
		})
	}
}

// TestDaemon is the daemon of the test below. It replaces its own file, starts a program, and waits.
func TestDaemon(t *testing.T) {
	if flag.Arg(0) != "daemon" {
		t.Skip("it runs only as a child")
	}
	if err := os.Remove(os.Args[0]); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(os.Args[0], []byte("another version"), 0o700); err != nil {
		t.Fatal(err)
	}
	runtime.LockOSThread()
	cmd := exec.Command("sh", "-c", "echo started; read -r _; echo survived")
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	r := system(t)
	r.Limited = true
	if err := sandbox.Start(cmd, r); err != nil {
		t.Fatal(err)
	}
	t.Fatal(cmd.Wait())
}

func TestProgramStartsAfterAnUpgradeAndDiesWithTheDaemon(t *testing.T) {
	system(t)
	file := filepath.Join(t.TempDir(), "taud")
	if out, err := exec.Command("cp", fmt.Sprintf("/proc/%d/exe", os.Getpid()), file).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	stdout, childOut, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer stdout.Close()
	daemon := exec.CommandContext(t.Context(), file, "-test.run=^TestDaemon$", "daemon")
	daemon.Stdout = childOut
	if _, err := daemon.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	childOut.Close()
	out := bufio.NewReader(stdout)
	first, _ := out.ReadString('\n')
	daemon.Process.Kill()
	daemon.Wait() // this closes the input, so a survivor goes on
	rest, _ := io.ReadAll(out)
	found := first + string(rest)
	want := "started\n"
	if found != want {
		t.Errorf("expected %q, found %q", want, found)
	}
}
