package strategy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// silenceLimit is how long a program may stay silent after a request before it is restarted. The
// first response can be slow: the program may have to load a model.
const silenceLimit = time.Minute

// firstResponseWait limits a backtest's wait for the first response once a program has printed other
// output. It may be loading, or it may not speak the protocol.
const firstResponseWait = 10 * time.Second

// Program configures how an Exec runs its program.
type Program struct {
	// Command is the program and its arguments. It runs in the directory Dir.
	Command []string
	Dir     string
	// Env holds its variables, each as NAME=VALUE.
	Env []string
	// Timeout bounds the wait for a response.
	Timeout time.Duration
	// Pause is the delay between the program's exit and its restart.
	Pause time.Duration
	// Strict makes an invalid response an error instead of skipping it. Backtests set it, because
	// their responses are never late.
	Strict bool
	// Patient gives a Strict program the whole Timeout for its first response, even if it prints
	// other output while it loads.
	Patient bool
	// Log receives what the program writes to standard error.
	Log logr.Logger
	// Stderr, if set, receives those lines instead, as they are.
	Stderr io.Writer
	// Private are files and folders that the program must not read, wherever it is installed.
	Private []string
	// Network lets the program use the network. Without it, the program can open no socket.
	Network bool
	// Port is the daemon's own TCP port, which the program cannot use; 0 if there is none.
	Port uint16
	// Unconfined runs the program without its sandbox. So does a system that has none: see
	// sandbox.Check.
	Unconfined bool
}

// Exec runs a strategy program that reads one request per line from standard input, and writes a
// response to standard output. The program starts at the first request, and is restarted if it
// exits.
type Exec struct {
	Program
	plotter
	run     *run
	ended   time.Time // when the last run ended
	why     string    // why it ended
	tmp     string    // the only folder that the program can write to; "" before its first run
	logs    logBudget
	last    response // the last valid one
	failure Failure  // of the last request
}

// NewExec returns a strategy that runs a program.
func NewExec(p Program) *Exec { return &Exec{Program: p} }

// run is one run of the program.
type run struct {
	cmd       *exec.Cmd
	stderr    *logged
	stdin     *os.File
	stdout    int       // a non-blocking pipe
	unread    []byte    // read from stdout but not yet consumed
	room      []byte    // read buffer
	asked     bool      // at least one request was sent
	responded bool      // at least one response was valid
	overdue   bool      // the last request timed out, and its response may still come
	silent    time.Time // when the oldest request without any output was sent; zero if there is none
	unwritten []byte    // the rest of a request whose write timed out
	unsent    []Bar     // of the requests that were skipped while the program was busy
	exited    chan error
	// cancelCleanup ends the promise to kill the program if a signal ends this process.
	cancelCleanup func()
}

// WantsHistory reports whether the next request is the program's first one.
func (s *Exec) WantsHistory() bool { return s.run == nil || !s.run.asked }

// StartOver stops the program, so that the next request starts it again.
func (s *Exec) StartOver() {
	if s.run != nil {
		s.stop(s.Log, "it gave no valid response")
	}
	s.ended = time.Time{}
}

// LastFailure classifies the last request, if that has failed.
func (s *Exec) LastFailure() Failure { return s.failure }

// Ended returns why the program is no longer running, or "" if it is running or has not been
// started.
func (s *Exec) Ended() string {
	if s.run != nil {
		return ""
	}
	return s.why
}

// Window returns the number of candles that the program's signals depend on, or 0 if it declared none.
func (s *Exec) Window() int { return s.last.Window }

// Ask returns the program's proposal. If the program has not yet read the previous request, nothing
// is sent, and this request's bars are added to the next request's history.
func (s *Exec) Ask(ctx context.Context, q *Request) core.Proposal {
	s.logs.refill()
	s.failure = OtherFailure
	if err := s.start(); err != nil {
		return missing("%v", err)
	}
	r := s.run
	until := time.Now().Add(s.Timeout)
	if end, ok := ctx.Deadline(); ok && end.Before(until) {
		until = end
	}
	if err := s.catchUp(ctx, until); err != nil {
		r.unsent = append(append(r.unsent, q.History...), q.Bar)
		return missing("it is still busy with an earlier request: %v", err)
	}
	request := *q
	if len(r.unsent) > 0 {
		request.History = append(r.unsent, q.History...)
		request.Missed = len(r.unsent) + q.Missed
		r.unsent = nil
	}
	request.plot = s.unplotted(&request)
	first := !r.asked
	if err := s.write(ctx, append(request.Append(nil), '\n'), until); err != nil {
		return missing("%v", err)
	}
	p, err := s.receive(ctx, q.Tick, until, first)
	if err != nil {
		return missing("%v", err)
	}
	s.plotted(&request, s.last.Plot)
	return p.resolve(q.Position)
}

// FirstLine runs a program that gets no request, and returns the first line that it writes.
func FirstLine(ctx context.Context, p Program) ([]byte, error) {
	s := NewExec(p)
	defer s.Close()
	if err := s.start(); err != nil {
		return nil, err
	}
	return s.read(ctx, time.Now().Add(p.Timeout), MaxResponseBytes)
}

// catchUp waits until the program has read an earlier request that timed out.
func (s *Exec) catchUp(ctx context.Context, until time.Time) (err error) {
	r := s.run
	if len(r.unwritten) > 0 {
		err = s.write(ctx, nil, until)
	}
	for err == nil && r.overdue && hasUnread(r.stdin) {
		_, err = s.read(ctx, until, MaxResponseBytes) // any line is too late
	}
	return err
}

// receive reads until the response to a tick. It skips late responses and stray output. Its errors
// quote the line.
func (s *Exec) receive(ctx context.Context, tick uint64, deadline time.Time, first bool) (conditional, error) {
	r := s.run
	until := deadline
	var stray error
	for {
		line, err := s.read(ctx, until, MaxResponseBytes)
		if err != nil {
			r.overdue = until.Equal(deadline)
			if stray != nil && s.run != nil {
				err = stray
				s.failure = OtherFailure
			}
			return conditional{}, err
		}
		var got response
		p, err := got.parse(line, tick)
		if err == nil {
			r.responded = true
			r.overdue = false
			s.last = got
			if s.Strict {
				p = withResponse(p, line)
			}
			return p, nil
		}
		if r.overdue && got.Tick != nil && *got.Tick < tick { // The program is slow, and not at fault.
			continue
		}
		stray = fmt.Errorf("%w; it wrote %s to standard output", err, excerpt(line))
		isResponse := got.Tick != nil && *got.Tick == tick || s.Strict && attempt.Match(line)
		if isResponse || !first && !r.responded && !r.overdue {
			r.overdue = false
			return conditional{}, stray
		}
		if got.Tick == nil {
			r.stderr.print(string(line[:min(len(line), maxLogLine)]))
		}
		if soon := time.Now().Add(firstResponseWait); first && s.Strict && !s.Patient && soon.Before(until) {
			until = soon
		}
	}
}

// write sends the rest of an earlier request, and then this one. A timeout does not stop the program:
// it may still be loading, or the tick may have had no time left.
func (s *Exec) write(ctx context.Context, request []byte, until time.Time) error {
	r := s.run
	r.asked = true
	if r.silent.IsZero() {
		r.silent = time.Now()
	}
	if len(r.unwritten) > 0 {
		request = append(r.unwritten, request...)
		r.unwritten = nil
	}
	n, err := r.write(ctx, request, until)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, os.ErrDeadlineExceeded):
		r.unwritten = request[n:]
		r.overdue = true
		return s.late()
	case errors.Is(err, syscall.EPIPE):
		s.stop(s.Log, "") // it has exited, and its last line on stderr shows why
	default:
		s.stop(s.Log, err.Error())
	}
	return errors.New(s.why)
}

// write writes to the program's input, and returns the number of bytes written. It fails with
// os.ErrDeadlineExceeded at the time until, or soon after ctx has ended.
func (r *run) write(ctx context.Context, b []byte, until time.Time) (written int, _ error) {
	for {
		left := time.Until(until)
		if err := r.stdin.SetWriteDeadline(time.Now().Add(min(left, wait))); err != nil {
			return written, fmt.Errorf("the request could not be written: %w", err)
		}
		n, err := r.stdin.Write(b[written:])
		written += n
		if !errors.Is(err, os.ErrDeadlineExceeded) || left <= wait || ctx.Err() != nil {
			return written, err
		}
	}
}

// late returns the error for a timeout, and stops a program that has been silent for too long.
func (s *Exec) late() error {
	s.failure = TimedOut
	if s.run.silent.IsZero() {
		s.run.silent = time.Now()
	} else if time.Since(s.run.silent) >= silenceLimit {
		s.stop(s.Log, fmt.Sprintf("no output for %v", silenceLimit))
	}
	return fmt.Errorf("no response within %v", s.Timeout)
}

// read waits for the program's next line that is not empty, of at most limit bytes.
func (s *Exec) read(ctx context.Context, until time.Time, limit int) ([]byte, error) {
	line, err := s.run.line(ctx, until, limit)
	for err == nil && len(line) == 0 {
		line, err = s.run.line(ctx, until, limit)
	}
	switch {
	case err == nil:
		s.run.silent = time.Time{}
		return line, nil
	case errors.Is(err, errLate):
		return nil, s.late()
	case errors.Is(err, io.EOF):
		s.stop(s.Log, "")
	default:
		s.stop(s.Log, err.Error())
	}
	return nil, errors.New(s.why)
}

// errLate means that no line arrived in time.
var errLate = errors.New("timed out reading a line")

// wait is the longest wait for the program between two checks of the context.
const wait = 250 * time.Millisecond

// line returns the next line. It blocks in the system call itself: with a reader goroutine, a
// response would take twice as long.
func (r *run) line(ctx context.Context, until time.Time, limit int) ([]byte, error) {
	searched := 0 // a backtest's line has megabytes, and arrives in small parts
	for {
		if i := bytes.IndexByte(r.unread[searched:], '\n'); i >= 0 {
			line := r.unread[:searched+i]
			r.unread = r.unread[len(line)+1:]
			return line, nil
		}
		searched = len(r.unread)
		if len(r.unread) > limit {
			return nil, fmt.Errorf("it wrote a line of more than %d bytes", limit)
		}
		left := time.Until(until)
		if left <= 0 || ctx.Err() != nil {
			return nil, errLate
		}
		fds := []unix.PollFd{{Fd: int32(r.stdout), Events: unix.POLLIN}}
		n, err := unix.Poll(fds, int((min(left, wait)+time.Millisecond-1)/time.Millisecond))
		if n == 0 || errors.Is(err, unix.EINTR) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("its output could not be read: %w", err)
		}
		n, err = unix.Read(r.stdout, r.room)
		switch {
		case errors.Is(err, unix.EINTR) || errors.Is(err, unix.EAGAIN):
		case err != nil:
			return nil, fmt.Errorf("its output could not be read: %w", err)
		case n == 0:
			return nil, io.EOF
		default:
			r.unread = append(r.unread, r.room[:n]...)
		}
	}
}

// start starts the program if none runs.
func (s *Exec) start() error {
	if s.run != nil {
		return nil
	}
	if !s.ended.IsZero() && time.Since(s.ended) < s.Pause {
		return errors.New(s.why)
	}
	if err := s.begin(); err != nil {
		s.ended = time.Now()
		s.why = "it could not be started: " + err.Error()
		return errors.New(s.why)
	}
	logging.Narrated(s.Log).Info("strategy started", "command", s.Command[0], "pid", s.run.cmd.Process.Pid)
	return nil
}

// begin starts the program.
func (s *Exec) begin() error {
	cmd := exec.Command(s.Command[0], s.Command[1:]...) //nolint:noctx // it lives until Close
	cmd.Dir = s.Dir
	if s.tmp == "" {
		tmp, err := os.MkdirTemp("", "taud-strategy-")
		if err != nil {
			return err
		}
		s.tmp = tmp
		// Populate the folder only before the first start. Later, the program could have planted
		// symlinks in it.
		if err := s.provideModules(tmp); err != nil {
			return err
		}
	}
	modules := append(s.pythonPath(), s.tmp)
	cmd.Env = append(slices.Concat(environment(), s.Env), "TMPDIR="+s.tmp,
		"PYTHONPATH="+strings.Join(modules, string(filepath.ListSeparator)))
	cmd.WaitDelay = time.Second // for a child of the program that holds its standard error open
	cmd.SysProcAttr = childAttributes()
	childIn, stdin, err := os.Pipe()
	if err != nil {
		return err
	}
	defer childIn.Close()
	var out [2]int
	if err := closeOnExecPipe(out[:]); err != nil {
		return errors.Join(err, stdin.Close())
	}
	childOut := os.NewFile(uintptr(out[1]), "strategy")
	defer childOut.Close()
	stderr := &logged{log: s.Log, plain: s.Stderr, budget: &s.logs, confined: s.confined(), offline: !s.Network}
	stderr.lacksShellPath = s.lacksShellPath()
	cmd.Stdin = childIn
	cmd.Stdout = childOut
	cmd.Stderr = stderr
	exited := make(chan error, 1)
	err = unix.SetNonblock(out[0], true)
	if err == nil {
		err = s.spawn(cmd, exited)
	}
	if err != nil {
		return errors.Join(err, stdin.Close(), unix.Close(out[0]))
	}
	s.run = &run{cmd: cmd, stderr: stderr, stdin: stdin, stdout: out[0], room: make([]byte, 64<<10), exited: exited}
	tmp := s.tmp
	s.run.cancelCleanup = interrupt.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // with the program's own children
		_ = os.RemoveAll(tmp)
	})
	return nil
}

// confined reports whether the program runs in a sandbox.
func (p *Program) confined() bool {
	return !p.Unconfined && sandbox.Check() == nil
}

// Warnings returns what the user should know before the program starts: what its sandbox cannot
// enforce, and which of the paths that it names it may not read. lacks is the result of
// sandbox.Check.
func (p *Program) Warnings(lacks error) []string {
	all := p.sandboxWarnings(lacks)
	if p.lacksShellPath() {
		all = append(all, shellPathHint)
	}
	return all
}

func (p *Program) sandboxWarnings(lacks error) []string {
	network := ""
	if !p.Network {
		network = "use the network, "
	}
	switch {
	case p.Unconfined && lacks == nil:
		return []string{"--unconfined-strategy: the strategy's program can " + network +
			"read keys, and give commands to the daemon; this system has a sandbox, so remove the flag"}
	case lacks != nil:
		return []string{fmt.Sprintf("the strategy's program is not confined, so it can %sread keys, "+
			"and give commands to the daemon: %v", network, lacks)}
	case p.Network && !sandbox.ClosesPorts():
		return append(p.readable().warnings(), "the strategy's program can read the dashboard and a cloud's "+
			"metadata service, because closing a port needs Linux 6.7; it cannot use the dashboard's controls, "+
			"read keys or signal the daemon")
	}
	return p.readable().warnings()
}

// spawn starts the program in its sandbox, and later sends its result to exited.
func (s *Exec) spawn(cmd *exec.Cmd, exited chan<- error) error {
	started := make(chan error, 1)
	onPanic := func(p *task.PanicError) {
		started <- p
		exited <- p
	}
	task.Go(onPanic, func() {
		runtime.LockOSThread() // the kernel sends the death signal when the starting thread ends
		defer runtime.UnlockOSThread()
		var err error
		if s.confined() {
			files := s.readable()
			for _, warning := range files.warnings() {
				s.Log.Info(warning)
			}
			err = sandbox.Start(cmd, sandbox.Rules{
				Read: files.paths, Write: []string{s.tmp}, Network: s.Network, ExceptPort: s.Port, Limited: true,
			})
		} else {
			err = cmd.Start()
		}
		started <- err
		if err == nil {
			exited <- cmd.Wait()
		}
	})
	return <-started
}

// environment returns the variables that a program needs, without whatever else the daemon has.
func environment() (env []string) {
	for _, v := range os.Environ() {
		name, _, _ := strings.Cut(v, "=")
		if slices.Contains([]string{"PATH", "HOME", "LANG", "LC_ALL", "TZ", "PYENV_VERSION", "VIRTUAL_ENV"}, name) ||
			strings.HasPrefix(name, "PYTHON") {
			env = append(env, v)
		}
	}
	return append(env, "PYTHONUNBUFFERED=1")
}

// exitTime is how long a program that has closed its output gets to exit, before it is killed.
const exitTime = 100 * time.Millisecond

// exitsWithin reports whether the program has exited, after waiting for at most that long.
func (r *run) exitsWithin(limit time.Duration) bool {
	select {
	case err := <-r.exited:
		r.exited <- err
		return true
	case <-time.After(limit):
		return false
	}
}

// wasKilled reports whether a program that has exited did so by SIGKILL, with which Linux frees memory.
func (r *run) wasKilled() bool {
	if r.cmd.ProcessState == nil {
		return false
	}
	status, ok := r.cmd.ProcessState.Sys().(syscall.WaitStatus)
	return ok && status.Signaled() && status.Signal() == syscall.SIGKILL
}

// stop kills the program and its process group. why describes what it did wrong; "" means that it
// exited by itself.
func (s *Exec) stop(log logr.Logger, why string) {
	r := s.run
	killed := why == "" && r.exitsWithin(exitTime) && r.wasKilled()
	_ = syscall.Kill(-r.cmd.Process.Pid, syscall.SIGKILL) // a group that is gone is not an error
	r.cancelCleanup()
	err := <-r.exited
	// Nothing more is to be written or read.
	_ = r.stdin.Close()
	_ = unix.Close(r.stdout)
	if killed {
		why = "it was killed, which usually means that it ran out of memory"
	}
	if why == "" {
		why = "it exited"
		if err != nil {
			why += ": " + err.Error()
		}
		if r.stderr.last != "" {
			why += ": " + r.stderr.last
		}
		if hint := r.stderr.hint(r.stderr.last); hint != "" {
			why += "; " + hint
		} else if err == nil && slices.ContainsFunc(s.Command, isPythonScript) {
			why += "; " + runHint
		}
	}
	s.run = nil
	s.ended = time.Now()
	s.why = why
	log.Info("the strategy is not running", "why", why)
}

// Close stops the program. It first closes the program's input and waits a moment, so that the
// program can exit by itself.
func (s *Exec) Close() error {
	defer func() {
		_ = os.RemoveAll(s.tmp) // what the program made undeletable is left to the system
		s.tmp = ""
	}()
	if s.run == nil {
		return nil
	}
	_ = s.run.stdin.Close() // EOF: no more requests
	s.run.exitsWithin(time.Second)
	s.stop(logging.Narrated(s.Log), "the daemon is shutting down")
	return nil
}
