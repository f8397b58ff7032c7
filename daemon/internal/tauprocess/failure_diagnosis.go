package tauprocess

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

const libraryMissing = "a shared library is missing"

// diagnoses map what the Tau binary and the loaders of glibc and musl are known to print to our own
// words. Errors reach the ledger, the status and the log, so none may quote the binary. The first
// match counts.
var diagnoses = []struct{ printed, meaning string }{
	{"error while loading shared libraries", libraryMissing},
	{"Error loading shared library", libraryMissing},
	{"GLIBC", "a shared library is too old (libc or libstdc++)"},
	{"symbol lookup error", "a shared library lacks a symbol"},
	{"Error relocating", "a shared library lacks a symbol"},
	{"specification is unsat", "the spec is unsatisfiable"},
	{"[sbf] Syntax Error", "a syntax error in a value"},
	{"[bv] Syntax Error", "a syntax error in a value"},
	{"Syntax Error", "a syntax error in the spec"},
	{"overflow in bit-vector", "a value overflows its bit vector"},
	{"Incompatible type", "a type error in the spec"},
	{"type inference failed", "a type error in the spec"},
	{"variable is not defined", "the spec uses an undeclared stream"},
	{"must be quantified", "the spec has a free variable"},
	{"main formula", "the spec does not have exactly one main formula"},
	{"Failed to open file", "a stream's file could not be opened"},
	{"bad_alloc", "out of memory"},
	{"terminate called", "an uncaught exception"},
}

// diagnose returns what the binary's output means, without any of its text.
func diagnose(printed string) string {
	for _, d := range diagnoses {
		if strings.Contains(printed, d.printed) {
			return d.meaning
		}
	}
	return "unrecognized text (run the binary by hand to see it)"
}

// errAlive marks the error of a process that has missed a deadline, and has not failed otherwise.
var errAlive = errors.New("the process is alive")

// death describes how a process has ended. Even exit code 0 is unexpected. state is nil if waiting for the
// process failed with err. printed is the result of outputTail.tail.
func (o *Options) death(state *os.ProcessState, err error, printed string) *deathError {
	switch {
	case state == nil:
		return &deathError{text: "the binary died: " + err.Error() + printed}
	case wasKilled(state):
		return &deathError{text: o.killed()}
	}
	return &deathError{text: "the binary died: " + state.String() + printed, exited: state.Exited()}
}

// wasKilled reports whether a process has ended by SIGKILL. state may be nil.
func wasKilled(state *os.ProcessState) bool {
	if state == nil {
		return false
	}
	status, ok := state.Sys().(syscall.WaitStatus)
	return ok && status.Signaled() && status.Signal() == syscall.SIGKILL
}

// killed describes a SIGKILL that we have not sent. That is how Linux enforces a memory limit.
func (o *Options) killed() string {
	const text = "the binary was killed, which usually means that it ran out of memory; "
	if o.InPod {
		return text + "raise spec.pod.resources.limits.memory"
	}
	return text + "give taud more memory"
}

// MoreTime returns a clause with the remedy for a binary that starts too slowly.
func (o *Options) MoreTime() string {
	if o.InPod {
		return "give it more CPU in spec.pod.resources"
	}
	return "give it more CPU, or raise --tau-start-deadline"
}

// beforeFirstRow adds a remedy to the error of a process that wrote no first row. An older Tau exits
// without a word, for an option that it does not know.
func (o *Options) beforeFirstRow(err error) error {
	if errors.Is(err, errAlive) { // The remedy comes first, because a status cuts a long message.
		return fmt.Errorf("the binary needs more than %v to start; %s. If you have edited a spec with a "+
			"look-back, write &, | and ' there in place of <-> and ? : (%w)", o.StartDeadline, o.MoreTime(), err)
	}
	if death, died := errors.AsType[*deathError](err); died && death.exited {
		return fmt.Errorf("%w; taud needs a Tau from April 2026 or later", err)
	}
	return err
}

// startError reports a binary that failed before it printed its version, usually in the loader.
func (o *Options) startError(err error, stderr string) error {
	field := o.BinaryField
	if o.Root != "" {
		field = o.RootField
	}
	if strings.TrimSpace(stderr) != "" {
		meaning := diagnose(stderr)
		if meaning == libraryMissing {
			meaning += o.missingLibrary(stderr)
		}
		err = fmt.Errorf("%w: %s", err, meaning)
	}
	return fmt.Errorf("%s: %s --version: %w; use a build of Tau for %s/%s with its loader and shared libraries, "+
		"on a volume that is not mounted noexec", field, o.Binary, err, runtime.GOOS, runtime.GOARCH)
}

// missingLibrary names a library that the ELF headers require and our own search does not find, or
// returns "". stderr must name it too, because a loader provides some libraries itself.
func (o *Options) missingLibrary(stderr string) string {
	_, missing := o.linkedFiles()
	i := slices.IndexFunc(missing, func(name string) bool { return strings.Contains(stderr, " "+name+":") })
	if i >= 0 {
		return fmt.Sprintf(": %q", missing[i])
	}
	return ""
}
