package strategy_test

import (
	"bufio"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestSpy is the strategy of the test below. It responds once, and then exits with those paths in
// the file "paths" that it can open, or read as a link, and with the result of meddle.
func TestSpy(t *testing.T) {
	if flag.Arg(0) != "spy" {
		t.Skip("it runs only as a strategy")
	}
	requests := bufio.NewScanner(os.Stdin)
	requests.Scan()
	fmt.Println(`{"tick": 1, "want": "keep"}`)
	requests.Scan()
	paths, err := os.ReadFile("paths")
	if err != nil {
		t.Fatal(err)
	}
	reached := meddle(os.Getppid())
	for path := range strings.FieldsSeq(string(paths)) {
		_, errLink := os.Readlink(path)
		if errLink == nil || opens(path, os.O_RDONLY) || opens(path, os.O_WRONLY) {
			reached = append(reached, path)
		}
	}
	fmt.Fprintln(os.Stderr, "reached:", reached)
	os.Exit(3)
}

// meddle returns the settings of a process that it can change. It sets each to the value that it has.
func meddle(pid int) (changed []string) {
	var cpus unix.CPUSet
	var priority int32  // struct sched_param
	const ioProcess = 1 // IOPRIO_WHO_PROCESS
	_ = unix.SchedGetaffinity(pid, &cpus)
	inverseNice, _ := unix.Getpriority(unix.PRIO_PROCESS, pid)
	ioPriority, _, _ := unix.Syscall(unix.SYS_IOPRIO_GET, ioProcess, uintptr(pid), 0)
	_, _, errIO := unix.Syscall(unix.SYS_IOPRIO_SET, ioProcess, uintptr(pid), ioPriority)
	_, _, errParam := unix.Syscall(unix.SYS_SCHED_SETPARAM, uintptr(pid), uintptr(unsafe.Pointer(&priority)), 0)
	for name, worked := range map[string]bool{
		"affinity": unix.SchedSetaffinity(pid, &cpus) == nil,
		"nice":     unix.Setpriority(unix.PRIO_PROCESS, pid, 20-inverseNice) == nil,
		"ioprio":   errIO == 0,
		"param":    errParam == 0,
		"rlimit":   unix.Prlimit(pid, unix.RLIMIT_CORE, nil, new(unix.Rlimit)) == nil,
	} {
		if worked {
			changed = append(changed, name)
		}
	}
	return changed
}

func opens(path string, mode int) bool {
	fd, err := syscall.Open(path, mode|syscall.O_NONBLOCK|syscall.O_NOCTTY, 0)
	if err == nil {
		syscall.Close(fd)
	}
	return err == nil
}

// spyOnThreads returns the last words of a program that tried all that /proc has about the threads
// of this process.
func spyOnThreads(t *testing.T, unconfined bool) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	s := strategy.NewExec(strategy.Program{
		Command:    []string{self, "-test.run=^TestSpy$", "spy", dir},
		Dir:        dir,
		Timeout:    time.Minute,
		Unconfined: unconfined,
	})
	defer s.Close()
	s.Ask(t.Context(), &strategy.Request{Tick: 1})
	threads, err := os.ReadDir("/proc/self/task")
	if err != nil {
		t.Fatal(err)
	}
	var paths []string
	for _, thread := range threads {
		for _, folder := range []string{
			fmt.Sprintf("/proc/%d/task/%s", os.Getpid(), thread.Name()),
			"/proc/" + thread.Name(),
		} {
			for _, pattern := range []string{"/fd/*", "/*", "/fdinfo/*", "/map_files/*", "/ns/*"} {
				found, _ := filepath.Glob(folder + pattern)
				paths = append(paths, found...)
			}
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "paths"), []byte(strings.Join(paths, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Ask(t.Context(), &strategy.Request{Tick: 2})
	return s.Ended()
}

// A program that can open the daemon's pipes can forge the result of a proof.
func TestProgramOpensNothingOfTheDaemonsThreads(t *testing.T) {
	sandboxtest.Need(t)
	if found := spyOnThreads(t, true); !strings.Contains(found, "/fd/") {
		t.Errorf("expected an unconfined program to reach descriptors, found %q", found)
	}
	found := spyOnThreads(t, false)
	want := "reached: []"
	if !strings.HasSuffix(found, want) {
		t.Errorf("expected %q, found %q", want, found)
	}
}

// Root runs the test above once more, as an ordinary user. The kernel refuses more to root's program,
// because that has fewer capabilities than its daemon.
func TestOrdinaryUsersProgramOpensNothingEither(t *testing.T) {
	sandboxtest.Need(t)
	dir, err := os.MkdirTemp("/tmp", "taud-test-") // other users cannot enter t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	script := fmt.Sprintf("cp /proc/%d/exe test && chmod 755 . test", os.Getpid())
	install := exec.CommandContext(t.Context(), "sh", "-c", script)
	install.Dir = dir
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	const name = "TestProgramOpensNothingOfTheDaemonsThreads"
	cmd := exec.CommandContext(t.Context(), dir+"/test", "-test.v", "-test.run="+name)
	cmd.Dir = dir
	cmd.Env = []string{"TMPDIR=/tmp"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	// The child changes its user while it shares our memory, which closes our files in /proc to later tests.
	defer func() { _ = unix.Prctl(unix.PR_SET_DUMPABLE, 1, 0, 0, 0) }()
	out, err := cmd.CombinedOutput()
	if cmd.Process == nil {
		tier.Missing(t, "the right to start a program in /tmp as another user: %v", err)
	}
	if err != nil || !strings.Contains(string(out), "--- PASS: "+name) {
		t.Errorf("expected the test to pass, found %v: %s", err, out)
	}
}

func BenchmarkStartOfAProgram(b *testing.B) {
	for name, p := range map[string]strategy.Program{
		"unconfined":  {Unconfined: true},
		"confined":    {},
		"with a port": {Port: 8080},
	} {
		b.Run(name, func(b *testing.B) {
			p.Command = []string{"true"}
			p.Dir = b.TempDir()
			p.Timeout = time.Minute
			s := strategy.NewExec(p)
			defer s.Close()
			for b.Loop() {
				s.Ask(b.Context(), &strategy.Request{Tick: 1})
			}
		})
	}
}
