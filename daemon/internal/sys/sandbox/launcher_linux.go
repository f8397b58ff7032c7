//go:build amd64 || arm64

package sandbox

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"strings"

	"golang.org/x/sys/unix"
)

const (
	// launcherPath is the running executable, even after its file was replaced or deleted.
	launcherPath = "/proc/self/exe"
	// launcherName is the whole command line of a launcher.
	launcherName = "taud-sandbox"
	// The launcher reads its launch from one pipe, and reports on another, which a successful exec closes.
	launchFD = 3
	reportFD = 4
	// executing is the report of a launcher that is confined and calls exec. Any other text is an error.
	executing = "\x00"
)

// launch is what a launcher must do. It is sent through a pipe, because every user can read a command
// line, and because variables such as LD_PRELOAD and GODEBUG would act on the unconfined launcher.
type launch struct {
	Rules     Rules
	Version   int // of Landlock
	Path, Dir string
	Args, Env []string
	// DeathSignal is set again, because executing a taud with file capabilities clears it.
	DeathSignal unix.Signal
}

// Start is like cmd.Start, but confines the program. It returns nil once the program runs, and the
// program never runs unconfined. The program inherits only its three standard descriptors. Start
// overwrites the fields of cmd that describe the program, which leads a new session.
//
// The child is first a launcher: this same executable, which confines itself and then executes the
// program. A thread of the caller must never do that in its place. The program could reach that
// thread through /proc, and with it all of the caller's descriptors.
func Start(cmd *exec.Cmd, r Rules) error {
	if err := Check(); err != nil {
		return err
	}
	if cmd.Err != nil {
		return cmd.Err
	}
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &unix.SysProcAttr{}
	}
	cmd.SysProcAttr.Setsid = true // it shares neither a process group nor a terminal with the daemon
	l := launch{
		Rules: r, Version: Version(), Path: cmd.Path, Dir: cmd.Dir, Args: cmd.Args, Env: cmd.Environ(),
		DeathSignal: cmd.SysProcAttr.Pdeathsig,
	}
	launchIn, launchOut, err := os.Pipe()
	if err != nil {
		return err
	}
	defer launchOut.Close()
	reportIn, reportOut, err := os.Pipe()
	if err != nil {
		return errors.Join(err, launchIn.Close())
	}
	defer reportIn.Close()
	cmd.Path = launcherPath
	cmd.Dir = ""
	cmd.Args = []string{launcherName}
	cmd.Env = []string{"GOMAXPROCS=1", "GOGC=off"} // it needs no more, and starts sooner
	cmd.ExtraFiles = []*os.File{launchIn, reportOut}
	err = cmd.Start()
	// The child has its own copies.
	_ = launchIn.Close()
	_ = reportOut.Close()
	if err != nil {
		return fmt.Errorf("starting the sandbox: %w", err)
	}

	_ = gob.NewEncoder(launchOut).Encode(l) // a launcher without its launch fails, and the report shows that
	_ = launchOut.Close()
	report, err := io.ReadAll(reportIn)
	if err == nil && string(report) == executing {
		return nil
	}
	_ = cmd.Process.Kill() // it has usually exited
	ending := cmd.Wait()
	if why := strings.TrimPrefix(string(report), executing); why != "" {
		return errors.New(why)
	}
	return fmt.Errorf("the sandbox ended before the program started: %w", errors.Join(err, ending))
}

// init makes every executable that can call Start a launcher, tests included. Go runs it locked to the
// main thread, so the thread that is confined is the one that calls exec.
func init() {
	if len(os.Args) != 1 || os.Args[0] != launcherName {
		return
	}
	report := os.NewFile(reportFD, "report")
	fmt.Fprint(report, execute(os.NewFile(launchFD, "launch"), report))
	os.Exit(1)
}

// execute reads a launch, confines this thread, and executes the program, which ends all other
// threads. It returns only if that failed.
func execute(from io.Reader, report io.Writer) error {
	var l launch
	if err := gob.NewDecoder(from).Decode(&l); err != nil {
		return fmt.Errorf("sandbox: reading the command: %w", err)
	}
	// Close all non-standard descriptors on exec, including those that the daemon itself inherited.
	if err := unix.CloseRange(launchFD, math.MaxUint32, unix.CLOSE_RANGE_CLOEXEC); err != nil {
		return fmt.Errorf("sandbox: closing descriptors: %w", err)
	}
	if l.Rules.Limited {
		if err := limit(); err != nil {
			return fmt.Errorf("sandbox: %w", err)
		}
	}
	if err := confine(l.Rules, l.Version); err != nil {
		return fmt.Errorf("sandbox: %w", err)
	}
	if l.Dir != "" {
		if err := os.Chdir(l.Dir); err != nil {
			return err
		}
	}
	if err := unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(l.DeathSignal), 0, 0, 0); err != nil {
		return fmt.Errorf("sandbox: setting the parent-death signal: %w", err)
	}
	if err := checkClosed(); err != nil {
		return fmt.Errorf("sandbox: %w", err)
	}
	if _, err := io.WriteString(report, executing); err != nil {
		return err // the parent is already dead
	}
	err := unix.Exec(l.Path, l.Args, l.Env)
	return fmt.Errorf("executing %s: %w%s", l.Path, err, execAdvice[err])
}

// checkClosed returns an error unless this thread is denied the root folder. That catches a rule that
// grants every file, and a system that accepts the rules without enforcing them.
func checkClosed() error {
	root, err := os.Open("/")
	if errors.Is(err, os.ErrPermission) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("checking that it is closed: %w", err)
	}
	_ = root.Close() // Nothing was read.
	return errors.New("the program could read every file; check that no setting gives it the folder /, " +
		"and that this system enforces Landlock")
}

// execAdvice explains the errors of exec whose own text misleads.
var execAdvice = map[error]string{
	unix.ENOENT:  "; the file or its interpreter is missing",
	unix.EACCES:  "; it must be executable, and the sandbox must allow reading it and its interpreter",
	unix.ENOEXEC: "; expected a program for this machine, or a script that begins with #!",
}
