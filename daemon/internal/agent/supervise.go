package agent

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds the rule for an agent on a host. After a panic it starts over. Any other failure is
// a halt, which ends the process only if that has no other agent.

// panicDelay is how long an agent stays halted after a panic.
const panicDelay = 10 * time.Second

// Member is an agent's part of a process on a host. The zero value shares nothing, as in a pod. Its
// methods are safe for concurrent use.
type Member struct {
	// Config is reused whenever the agent starts over, because an edit of the file applies only
	// after the process restarts.
	Config *config.Config
	// Fault is why the agent may only guard its position, or nil.
	Fault error
	// Kept is the configuration that last worked, if Config has other price sources. Otherwise it is nil.
	Kept *config.Config
	// Process lists all agents of the process.
	Process []agentspec.Identity
	// Configs are the configurations of the agents that may buy. The preflight adds up their cash.
	Configs []*config.Config
	// Keys is shared by all agents of the process.
	Keys Keys
	// Dashboard and Inbox are its paths on the two ports. Inbox is nil if it takes no proposals.
	Dashboard, Inbox *httpx.Mount
	// InPortfolio is set if the dashboard's root is the portfolio's page. Otherwise Others is set, and
	// returns the results of agents that are not in the file: see state.Others.
	InPortfolio bool
	Others      func() []report.Other
	// InboxAtRoot is set if the agent also gets the proposals that name no agent.
	InboxAtRoot bool
	// Notifications is shared by all agents of the process.
	Notifications *notify.Shared

	web atomic.Pointer[web]
}

// Server returns the server of the agent's latest run, or nil before the first.
func (m *Member) Server() *report.Server {
	if w := m.web.Load(); w != nil {
		return w.server
	}
	return nil
}

// Page returns the dashboard of the agent's latest run, or nil before the first.
func (m *Member) Page() *dashboard.Page {
	if w := m.web.Load(); w != nil {
		return w.page
	}
	return nil
}

// Status returns the agent's /statusz.
func (m *Member) Status() report.Status {
	if s := m.Server(); s != nil {
		return s.Status()
	}
	id := m.Config.Identity()
	starting := status.NotReady{Code: status.Starting}
	return report.Status{Name: id.Name, Mode: id.Mode, Market: string(id.Market), NotReady: starting}
}

// staysHalted reports whether the process keeps running while the agent is halted for a reason.
func (d *daemon) staysHalted(reason fault.HaltReason) bool {
	hasSiblings := len(d.member.Process) > 1
	return d.platform.podUID() != "" || hasSiblings || reason == fault.HaltPanicked
}

// supervise calls run for a Member. It turns a failure into a halt, unless the failure must end the
// process: see staysHalted.
func (d *daemon) supervise(ctx context.Context, o *Options) error {
	err := d.contain(ctx, func(ctx context.Context) error { return d.run(ctx, o) })
	if err == nil || errors.Is(err, errRestart) || ctx.Err() != nil {
		return err
	}
	halt := &loop.HaltError{Reason: fault.HaltInvalidConfig, Err: err}
	if errors.As(err, new(*task.PanicError)) {
		halt.Reason = fault.HaltPanicked
	}
	if !d.staysHalted(halt.Reason) {
		return err
	}
	err = d.contain(ctx, func(ctx context.Context) error { return d.showHalt(ctx, halt) })
	if err != nil && !errors.Is(err, errRestart) { // The bug is in what shows the halt.
		select {
		case <-time.After(panicDelay):
			return errRestart
		case <-ctx.Done():
		}
	}
	return err
}

// contain calls f, and closes all that it has opened. A panic in any of its goroutines cancels its
// context, and is returned as a *task.PanicError.
func (d *daemon) contain(ctx context.Context, f func(context.Context) error) (err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	onPanic := func(p *task.PanicError) {
		d.log.Error(p, "the agent panicked; please report this", "stack", p.Stack)
		cancel(p)
	}
	p := task.Catch(func() { err = f(task.WithSupervisor(ctx, onPanic)) })
	for p != nil { // A resource whose closing panics is not closed again.
		onPanic(p)
		p = task.Catch(func() { d.closers.close(d.log, priceSources, httpServer) })
	}
	if p, panicked := errors.AsType[*task.PanicError](context.Cause(ctx)); panicked {
		return p
	}
	return err
}

// showHalt announces and serves a halt that has ended the run.
func (d *daemon) showHalt(ctx context.Context, halt *loop.HaltError) (err error) {
	defer d.stopBackground()
	d.Setup = &Setup{Config: d.member.Config}
	d.known = leaseHistory{} // The run may have traded, so the position is unknown.
	d.leadership = nil
	d.startNotifier(ctx)
	d.web, err = d.listen(ctx, "", d.Config.Tick)
	if err != nil {
		return err
	}
	d.publishAddresses()
	return d.end(ctx, nil, halt)
}

// startNotifier begins this run's notifications.
func (d *daemon) startNotifier(ctx context.Context) {
	newNotifier := notify.New
	if _, pod := d.platform.(inPod); pod { // Its trades become Events.
		newNotifier = notify.NewActive
	}
	if isTerminal(d.host.log()) {
		newNotifier = notify.NewNarrating
	}
	d.notifier = newNotifier(ctx, d.Config, d.notifications, d.log)
	d.closers.addStop(notifications, d.notifier.Close)
}

// CheckStart returns why the agent would not start, or would start only to guard a position. It
// writes nothing.
func (m *Member) CheckStart() error {
	_, invalid := NewSetup(m.Config)
	_, strays := state.CheckStrays(m.Config, m.Process...)
	return errors.Join(m.Fault, invalid, strays, state.CheckBudget(m.Config))
}

// MayHold reports whether the agent's ledger, or its archive, may have a position or an open order.
func (m *Member) MayHold() bool { return mayRestore(m.Config) || state.Of(m.Config).Holding() != "" }
