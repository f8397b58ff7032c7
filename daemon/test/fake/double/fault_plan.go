package double

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// Fault is a failure that the double injects.
type Fault string

// The faults. A per-tick fault is injected after the tick's inputs are read.
const (
	NeverStart   Fault = "never-start"   // writes no row and does not end
	Unsat        Fault = "unsat"         // prints "(Error) Tau specification is unsat" before the first row
	Crash        Fault = "crash"         // aborts before the first row
	Killed       Fault = "killed"        // gets SIGKILL before the first row, as for lack of memory
	WrongInitial Fault = "wrong-initial" // gives another initial row than the one asked for
	NoInitial    Fault = "no-initial"    // leaves out one initial row
	NoVersion    Fault = "no-version"    // hangs on --version

	ErrorText    Fault = "error"      // prints "(Error) ..." instead of the row, with exit code 0
	Exit         Fault = "exit"       // ends with exit code 0 and without the row
	Die          Fault = "die"        // is killed after half of the outputs
	Hang         Fault = "hang"       // writes no output and does not end
	HalfHang     Fault = "half-hang"  // writes all outputs but the last one, and does not end
	Late         Fault = "late"       // writes the row after DURATION
	Symbol       Fault = "symbol"     // writes "e s' y" to the first output
	Garbage      Fault = "garbage"    // writes random bytes to the first output
	Endless      Fault = "endless"    // writes a line without end to the first output
	Range        Fault = "range"      // writes a value above the largest one to the first output
	EmptyLine    Fault = "empty-line" // writes only a line end to the first output
	LeadingZero  Fault = "leading-zero"
	Twice        Fault = "twice"        // writes two lines to the last output
	Missing      Fault = "missing"      // writes no line to the first output
	WrongMirror  Fault = "wrong-mirror" // shows another value in the last mirror
	WrongOutput  Fault = "wrong-output" // shows another value in the first output that is not a mirror
	ExitAfter    Fault = "exit-after"   // writes the row, then ends with exit code 0
	OrphanedKill Fault = "orphan"       // starts a process that would live longer, then hangs
	Chatter      Fault = "chatter"      // prints a megabyte of text, then writes the row
	ErrorAfter   Fault = "error-after"  // writes the row, prints "(Error)", then hangs
	CutLine      Fault = "cut-line"     // writes half a line to the last output, then ends with exit code 0
)

// The faults of a start and of a tick, for tests that try all of them. Package tauprocess cannot
// detect WrongOutput and must ignore Chatter, so both are left out.
var (
	StartFaults = []Fault{NeverStart, Unsat, Crash, WrongInitial, NoInitial}
	TickFaults  = []Fault{
		ErrorText, Exit, Die, Hang, HalfHang, Late, Symbol, Garbage, Endless, Range, EmptyLine, LeadingZero, Twice,
		Missing, WrongMirror, OrphanedKill, CutLine,
	}
)

// plan is the behavior that the environment selects.
type plan struct {
	fault Fault
	tick  int
	arg   time.Duration
	once  string

	start, step   time.Duration
	replay, times string
	grow          int
	kept          [][]byte // what the ticks have taken
}

func readPlan() (p plan, err error) {
	p = plan{
		once:   os.Getenv("TAU_DOUBLE_ONCE"),
		replay: os.Getenv("TAU_DOUBLE_REPLAY"),
		times:  os.Getenv("TAU_DOUBLE_TIMES"),
	}
	p.start, err = duration("TAU_DOUBLE_START", os.Getenv("TAU_DOUBLE_START"))
	if err != nil {
		return p, err
	}
	p.step, err = duration("TAU_DOUBLE_STEP", os.Getenv("TAU_DOUBLE_STEP"))
	if err != nil {
		return p, err
	}
	p.grow, err = strconv.Atoi(cmp.Or(os.Getenv("TAU_DOUBLE_GROW"), "0"))
	if err != nil {
		return p, fmt.Errorf("TAU_DOUBLE_GROW: %w", err)
	}
	order, arg, _ := strings.Cut(os.Getenv("TAU_DOUBLE_FAULT"), "=")
	p.arg, err = duration("TAU_DOUBLE_FAULT", arg)
	if err != nil {
		return p, err
	}
	kind, tick, ok := strings.Cut(order, "@")
	p.fault = Fault(kind)
	if ok {
		p.tick, err = strconv.Atoi(tick)
		if err != nil {
			return p, fmt.Errorf("TAU_DOUBLE_FAULT: expected a tick's number after @, found %q", tick)
		}
	}
	return p, nil
}

func duration(name, s string) (time.Duration, error) {
	if s == "" {
		return 0, nil
	}
	d, err := time.ParseDuration(s)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", name, err)
	}
	return d, nil
}

// fires reports whether the fault is due now. A fault that happens only once is then used up.
func (p *plan) fires(f Fault) bool {
	if p.fault != f {
		return false
	}
	if p.once == "" {
		return true
	}
	file, err := os.OpenFile(p.once, os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return false
	}
	return file.Close() == nil
}

// firesAt is fires for the faults of a tick.
func (p *plan) firesAt(f Fault, tick int) bool { return p.tick == tick && p.fires(f) }

// hang never returns.
func hang() {
	for {
		time.Sleep(time.Hour)
	}
}
