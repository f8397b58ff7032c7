package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
)

// patience bounds each wait, so that a case that hangs fails.
const patience = 3 * time.Minute

// cost is what a case has used.
type cost struct {
	cpu       time.Duration
	peakBytes int64
}

// site is a folder with the inputs of one size, and the daemon that runs in it.
type site struct {
	taud, dir string
	seed      uint64
	size      int

	daemon *exec.Cmd
	// record has the addresses of the running daemon.
	record state.Daemon
	// token is that of the dashboard's link.
	token string
}

// command returns taud with these arguments, to run in the site's folder.
func (s *site) command(ctx context.Context, args ...string) *exec.Cmd {
	// Linux starts a child's peak memory at the peak of its parent.
	debug.FreeOSMemory()
	_ = resetPeak(os.Getpid()) // A failure only makes small figures too large.
	cmd := exec.CommandContext(ctx, s.taud, args...)
	cmd.Dir = s.dir
	cmd.Env = append(os.Environ(), "XDG_CACHE_HOME="+filepath.Join(s.dir, "cache"))
	cmd.Stderr = new(bytes.Buffer)
	return cmd
}

// run runs taud with the words of line, and fails unless it ends with that exit code.
func (s *site) run(ctx context.Context, out io.Writer, code int, line string) (cost, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	cmd := s.command(ctx, strings.Fields(line)...)
	cmd.Stdout = out
	err := cmd.Run()
	if cmd.ProcessState == nil {
		return cost{}, err
	}
	if found := cmd.ProcessState.ExitCode(); found != code {
		return cost{}, fmt.Errorf("taud %s: expected exit code %d, found %d: %.500s", line, code, found, cmd.Stderr)
	}
	return costOf(cmd), nil
}

// output runs a command that is not measured, and returns what it prints.
func (s *site) output(ctx context.Context, line string) (string, error) {
	var out strings.Builder
	_, err := s.run(ctx, &out, 0, line)
	return out.String(), err
}

// costOf returns the cost of a process that has ended, with that of its children.
func costOf(cmd *exec.Cmd) cost {
	ended := cmd.ProcessState
	return cost{cpu: ended.UserTime() + ended.SystemTime(), peakBytes: ended.SysUsage().(*syscall.Rusage).Maxrss << 10}
}

// startDaemon starts taud run, unless it is running, and waits until each agent has had a tick.
func (s *site) startDaemon(ctx context.Context) error {
	if s.daemon != nil {
		return nil
	}
	cmd := s.command(context.WithoutCancel(ctx), "run", "--listen", "127.0.0.1:0", "--inbox-listen", "127.0.0.1:0")
	if err := cmd.Start(); err != nil {
		return err
	}
	s.daemon = cmd
	err := await(ctx, func() error {
		agents, err := state.List(filepath.Join(s.dir, "data"))
		if len(agents) == 0 || agents[0].Daemon.PID != cmd.Process.Pid {
			return errors.Join(err, errors.New("the daemon has not recorded its address"))
		}
		s.record = agents[0].Daemon
		return s.get(ctx, io.Discard, "/readyz")
	})
	if err == nil {
		var link string
		link, err = s.output(ctx, "dashboard")
		_, s.token, _ = strings.Cut(strings.TrimSpace(link), "#token=")
	}
	if err != nil {
		return errors.Join(err, s.stopDaemon())
	}
	return nil
}

// stopDaemon ends the daemon, if one runs.
func (s *site) stopDaemon() error {
	cmd := s.daemon
	if cmd == nil {
		return nil
	}
	s.daemon = nil
	_ = cmd.Process.Signal(syscall.SIGTERM) // Wait reports a daemon that has ended by itself.
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("taud run: %w: %.500s", err, cmd.Stderr)
	}
	return nil
}

// withDaemon returns the cost that f returns, plus the daemon's CPU time meanwhile. If f has run no
// process, the peak memory is the daemon's.
func (s *site) withDaemon(ctx context.Context, f func() (cost, error)) (cost, error) {
	if err := s.startDaemon(ctx); err != nil {
		return cost{}, err
	}
	pid := s.daemon.Process.Pid
	before, err := runningCost(pid)
	if err := errors.Join(err, resetPeak(pid)); err != nil {
		return cost{}, err
	}
	own, failure := f()
	after, err := runningCost(pid)
	own.cpu += after.cpu - before.cpu
	if own.peakBytes == 0 {
		own.peakBytes = after.peakBytes
	}
	return own, errors.Join(failure, err)
}

// runningCost returns what a running process has used so far.
func runningCost(pid int) (cost, error) {
	clock := int32(^pid<<3 | 2) // as clock_getcpuclockid(3) computes it
	var used unix.Timespec
	if err := unix.ClockGettime(clock, &used); err != nil {
		return cost{}, fmt.Errorf("the CPU time of process %d: %w", pid, err)
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return cost{}, err
	}
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	var kib int64
	_, err = fmt.Sscan(peak, &kib)
	return cost{cpu: time.Duration(used.Nano()), peakBytes: kib << 10}, err
}

// resetPeak sets the peak memory of a process to its present memory.
func resetPeak(pid int) error {
	return os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte("5"), 0)
}

// await calls try until it succeeds, and otherwise returns its last error.
func await(ctx context.Context, try func() error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// buyRequest proposes a buy to an agent that needs approval, and returns the ID of its request.
func (s *site) buyRequest(ctx context.Context, agent string) (string, error) {
	if err := s.propose(ctx, agent); err != nil {
		return "", err
	}
	var status struct {
		Report struct{ BuyRequest struct{ ID string } }
	}
	err := await(ctx, func() error {
		var body bytes.Buffer
		if err := s.get(ctx, &body, "/"+agent+"/statusz"); err != nil {
			return err
		}
		if err := json.Unmarshal(body.Bytes(), &status); err != nil || status.Report.BuyRequest.ID != "" {
			return err
		}
		return fmt.Errorf("%s asks for no approval", agent)
	})
	return status.Report.BuyRequest.ID, err
}
