package agenttest

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Lease is a lease.Leadership that the test controls. Each process gets the next epoch.
type Lease struct {
	*lease.Unfenced
	// TimeLeft is the time until the Lease expires. It does not run down.
	TimeLeft time.Duration
	// Command holds the operator's commands.
	Command v1alpha1.Commands
	serial  int64
}

// Margin implements lease.Leadership.
func (l *Lease) Margin() time.Duration { return l.TimeLeft }

// Commands implements lease.Leadership.
func (l *Lease) Commands() v1alpha1.Commands { return l.Command }

// Give delivers a control command as the annotation does, with the next serial.
func (l *Lease) Give(name controlcmd.Name, argument string) {
	l.serial++
	l.Command.Verb = v1alpha1.ControlRequest{Serial: l.serial, Control: name, Argument: argument}.String()
}

// Resume delivers a resume of the incident, if there is one.
func (l *Lease) Resume(incident string) {
	if incident != "" {
		l.Give(controlcmd.Resume, incident)
	}
}

// Disk holds the ledger's faults. The zero value has none.
type Disk struct {
	// FailAt, if positive, makes the commit of this number fail, and all later ones. They are
	// counted in Commits, so assigning Disk{FailAt: 1} fails the next one.
	FailAt, Commits int
	// Kept writes the first failed record nevertheless.
	Kept bool
	// Low and Full report free space below the warning threshold and the stop threshold.
	Low, Full bool
	// BeforeCommit and AfterCommit, if set, run before every commit and after every successful one.
	BeforeCommit, AfterCommit func()
}

// faultyLedger is the ledger as the loop sees it.
type faultyLedger struct {
	*ledger.Ledger
	agent *Agent
}

func (l faultyLedger) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	a := l.agent
	d := &l.agent.Disk
	if d.BeforeCommit != nil {
		d.BeforeCommit()
	}
	if d.Commits++; d.FailAt > 0 && d.Commits >= d.FailAt {
		if d.Kept && d.Commits == d.FailAt {
			_, err := l.Ledger.Commit(kind, ms, epoch, body)
			a.Must(err)
		}
		return ledger.Receipt{}, fmt.Errorf("%w: injected", ledger.ErrPoisoned)
	}
	receipt, err := l.Ledger.Commit(kind, ms, epoch, body)
	if err == nil && d.AfterCommit != nil {
		d.AfterCommit()
	}
	if err == nil && (kind == ledger.KindTick || kind == ledger.KindStep) && a.BeforeOrder != nil {
		var tick struct{ Act *core.Action } // or a step
		if a.Must(json.Unmarshal(body, &tick)); tick.Act != nil {
			a.BeforeOrder(*tick.Act)
		}
	}
	return receipt, err
}

func (l faultyLedger) Space() (ledger.Space, error) {
	if d := l.agent.Disk; d.Low || d.Full {
		return ledger.Space{Warn: d.Low, Stop: d.Full}, nil
	}
	return l.Ledger.Space()
}

// OnNextOrder sets BeforeOrder to run f once, before the next order of this side.
func (a *Agent) OnNextOrder(side core.Side, f func(core.Action)) {
	a.BeforeOrder = func(action core.Action) {
		if action.Side == side {
			a.BeforeOrder = nil
			f(action)
		}
	}
}

// CrashPoint is a moment in the submission of an order.
type CrashPoint string

// Crash points.
const (
	// BeforeSend: the intent is durable, and the venue has not been called.
	BeforeSend CrashPoint = "before send"
	// AfterSend: the venue has responded, and the outcome is not recorded.
	AfterSend CrashPoint = "after send"
)

// CrashAtOrder ticks until the agent decides on an order of this side, at most 20 times, and
// crashes the process at that point of its submission.
func (a *Agent) CrashAtOrder(side core.Side, at CrashPoint) {
	a.T.Helper()
	type crash struct{}
	die := func() { panic(crash{}) }
	a.OnNextOrder(side, func(core.Action) {
		if at == BeforeSend {
			die()
		}
		a.Disk.BeforeCommit = die
	})
	defer func() {
		switch p := recover(); p {
		case nil: // the test has failed
		case crash{}:
			a.Disk.BeforeCommit = nil
			a.Crash()
		default:
			panic(p)
		}
	}()
	a.Until("a "+string(side), 20, func() bool { return false })
}

// TearTail appends part of a record to the closed ledger, as a crash during a write does.
func (a *Agent) TearTail() {
	a.T.Helper()
	names, err := filepath.Glob(filepath.Join(a.Dir, "*.log"))
	a.Must(err)
	f, err := os.OpenFile(names[len(names)-1], os.O_APPEND|os.O_WRONLY, 0)
	a.Must(err)
	_, err = f.WriteString(`{"v":1,"seq":7,"prev":"`)
	a.Must(errors.Join(err, f.Close()))
}
