package tauprocess

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// child is one process of the binary, in a folder of its own.
type child struct {
	dir   string
	pid   int
	stdin *os.File      // nil if the binary reads a spec file
	fed   chan struct{} // closed when everything has been written to stdin
	done  chan struct{} // closed when the process has ended and all of its output was read
	out   outputTail

	mu     sync.Mutex
	ended  bool          // after that, its PID may be reused
	cause  error         // the first reason why the process is unusable
	failed chan struct{} // closed with cause
	onFail func()        // wakes the caller that waits for the process
}

// errStopped is the cause of a process that we stopped deliberately.
var errStopped = errors.New("the process was stopped")

// deathError is the cause of a process that exited unexpectedly.
type deathError struct {
	text string
	// exited is true if the process ended by itself, and not by a signal.
	exited bool
}

func (e *deathError) Error() string { return e.text }

// killWait is how long we wait for a killed process. Only one that hangs inside the kernel takes
// longer.
const killWait = 5 * time.Second

// newFolder creates the working directory of one process.
func newFolder(runDir, pattern string) (dir string, err error) {
	dir, err = os.MkdirTemp(runDir, pattern)
	if err != nil {
		return "", err
	}
	for _, sub := range []string{"in", "out"} {
		if err := os.Mkdir(filepath.Join(dir, sub), 0o700); err != nil {
			return "", errors.Join(err, os.RemoveAll(dir))
		}
	}
	return dir, nil
}

// spawn starts the binary in dir. It writes commands to the binary's standard input, which then
// stays open if keepOpen is set. onFail may be nil.
func spawn(o *Options, args []string, dir, commands string, keepOpen bool, onFail func()) (*child, error) {
	c := &child{dir: dir, done: make(chan struct{}), failed: make(chan struct{}), onFail: onFail}
	c.out.onError = func(line string) { c.fail(fmt.Errorf("the binary reported an error: %s", diagnose(line))) }
	line, err := o.commandLine(dir)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(line[0], append(line[1:], args...)...) //nolint:noctx // it outlives every context of a caller; stop ends it
	cmd.Dir = dir
	cmd.Env = environment()
	cmd.Stdout = &c.out
	cmd.Stderr = &c.out
	cmd.WaitDelay = time.Second // do not wait for a grandchild that keeps the output open
	cmd.SysProcAttr = childAttributes()
	if commands != "" {
		r, w, err := os.Pipe()
		if err != nil {
			return nil, err
		}
		defer r.Close()
		cmd.Stdin = r
		c.stdin = w
	}
	started := make(chan error, 1)
	onPanic := func(p *task.PanicError) {
		c.fail(p)
		started <- p
		close(c.done)
	}
	task.Go(onPanic, func() {
		runtime.LockOSThread() // the kernel sends the death signal when the starting thread ends
		defer runtime.UnlockOSThread()
		err := o.startConfined(cmd)
		started <- err
		if err != nil {
			return
		}
		c.awaitEnd(cmd.Process.Pid)
		err = cmd.Wait()
		c.out.finish()
		c.fail(o.death(cmd.ProcessState, err, c.out.tail()))
		close(c.done)
	})
	if err := <-started; err != nil {
		if c.stdin != nil {
			_ = c.stdin.Close() // it may be closed already, and is unbuffered
		}
		return nil, fmt.Errorf("the binary did not start: %w", err)
	}
	c.pid = cmd.Process.Pid
	if commands != "" {
		c.fed = make(chan struct{})
		task.Go(func(p *task.PanicError) { c.fail(p) }, func() { c.feed(commands, keepOpen) })
	}
	return c, nil
}

// environment returns the variables that the binary gets. The rest of the daemon's environment is
// withheld: a proxy's URL may hold a password.
func environment() (all []string) {
	for _, each := range os.Environ() {
		name, _, _ := strings.Cut(each, "=")
		switch {
		case strings.HasPrefix(name, "TAU_"), strings.HasPrefix(name, "LC_"):
		case name == "PATH", name == "LANG", name == "TZ", name == "LD_LIBRARY_PATH":
		case name == "POD_UID": // so that an administrator on the node can identify its pod
		default:
			continue
		}
		all = append(all, each)
	}
	return all
}

// awaitEnd returns when the process has exited. The process is not reaped yet, so no other process
// can have its PID. It is then safe to kill the process group, which has the same ID.
func (c *child) awaitEnd(pid int) {
	waitWithoutReaping(pid)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = true
	_ = syscall.Kill(-pid, syscall.SIGKILL) // an empty group is not an error
}

// kill kills the process and its group, unless it has exited.
func (c *child) kill() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ended {
		return nil
	}
	if err := syscall.Kill(-c.pid, syscall.SIGKILL); err != nil {
		return fmt.Errorf("kill process group %d: %w", c.pid, err)
	}
	return nil
}

// feed writes the commands. If the binary does not read them, a deadline elsewhere ends the wait,
// and stop closes the pipe.
func (c *child) feed(commands string, keepOpen bool) {
	defer close(c.fed)
	if _, err := c.stdin.WriteString(commands); err != nil {
		c.fail(fmt.Errorf("writing the spec to the binary: %w", err))
	}
	if !keepOpen {
		_ = c.stdin.Close() // it may be closed already, and is unbuffered
	}
}

// fail records why the process is unusable, and wakes the waiting caller.
func (c *child) fail(cause error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cause != nil {
		return
	}
	c.cause = cause
	close(c.failed)
	if c.onFail != nil {
		c.onFail()
	}
}

// err returns the cause that fail recorded, or nil while the process can be used.
func (c *child) err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.cause
}

// stop kills the process and removes its directory.
func (c *child) stop() error { return errors.Join(c.halt(), os.RemoveAll(c.dir)) }

// halt kills the process and everything that it started, and waits for it to exit.
func (c *child) halt() error {
	c.fail(errStopped)
	errs := []error{c.kill()}
	if c.stdin != nil {
		_ = c.stdin.Close() // it may be closed already, and is unbuffered
		<-c.fed
	}
	timer := time.NewTimer(killWait)
	defer timer.Stop()
	select {
	case <-c.done:
	case <-timer.C:
		errs = append(errs, fmt.Errorf("process %d is still alive %v after SIGKILL", c.pid, killWait))
	}
	return errors.Join(errs...)
}

// outputTail keeps the tail of a process's output. It calls onError for the first line that
// contains "Error". The binary exits with code 0 after most errors, and does not exit at all after
// some. So its output is the only evidence.
type outputTail struct {
	mu      sync.Mutex
	kept    []byte
	line    []byte
	found   bool
	onError func(line string)
}

const (
	keepOutput = 4096 // how many printed bytes are kept
	maxLine    = 1024 // how many bytes of a line are searched
)

// Write implements io.Writer. It never fails, so the binary never gets SIGPIPE.
func (s *outputTail) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.kept = append(s.kept, p...)
	if n := len(s.kept); n > keepOutput {
		s.kept = append(s.kept[:0], s.kept[n-keepOutput:]...)
	}
	for _, b := range p {
		switch {
		case b == '\n':
			s.endLine()
		case len(s.line) < maxLine:
			s.line = append(s.line, b)
		}
	}
	return len(p), nil
}

func (s *outputTail) endLine() {
	line := strings.TrimSpace(plain(s.line))
	s.line = s.line[:0]
	if !s.found && reportsError(line) {
		s.found = true
		s.onError(line)
	}
}

// finish searches a last line that has no trailing newline.
func (s *outputTail) finish() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endLine()
}

// tail describes what was printed last, for a message about the process's exit.
func (s *outputTail) tail() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	text := strings.TrimSpace(plain(s.kept))
	if text == "" {
		return ", having printed nothing"
	}
	return ", having reported: " + diagnose(text)
}

var (
	colour    = regexp.MustCompile("\x1b\\[[0-9;]*[A-Za-z]")
	wordError = regexp.MustCompile(`\bError\b`) // a whole word, because the name of a stream may contain these letters
)

func plain(b []byte) string { return strings.ToValidUTF8(string(colour.ReplaceAll(b, nil)), "\uFFFD") }

// reportsError searches for the letters first, because the expression is slow, and the binary can't
// finish its tick until its output has been read.
func reportsError(line string) bool {
	return strings.Contains(line, "Error") && wordError.MatchString(line)
}
