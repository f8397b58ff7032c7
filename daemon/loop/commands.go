package loop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop/command"
)

// Commands have two sources. Operator commands are desired state, stored on the Lease. Manual
// requests come from a user on this machine, and each gets one response.

// requests holds the manual requests that are recorded but have not taken effect yet.
type requests struct {
	// incident is released at the next tick.
	incident string
	// halt is the reason for a requested halt.
	halt string
	// responses are sent once the next tick's record is durable.
	responses []response
}

// response is a queued response to a request. releases is true if it confirms the release of an
// incident, which the next tick performs.
type response struct {
	command.Response
	request  command.Request
	releases bool
}

// takeCommands applies new commands from both sources. A manual request, a release, and a change of
// flatten or of the RiskPolicy each get a command record before the tick's record. Blocks and
// trading hours appear only in the tick's record.
func (l *Loop) takeCommands(obs *core.Observation) error {
	if err := l.takeRequests(obs.MS); err != nil {
		return err
	}
	policy := l.latestPolicy()
	if err := l.recordPolicy(obs.MS, policy); err != nil {
		return err
	}
	c := l.Leadership.Commands()
	c.Flatten, c.Acknowledge = c.Flatten || l.deleted, core.Clip(c.Acknowledge)
	obs.Flatten, obs.Release = c.Flatten || l.state.Selling, l.requests.incident
	obs.Blocks = l.blocks(policy, c.ReduceOnly)
	if h := l.Config.Hours; h != nil {
		obs.Closed = h.Closed(time.UnixMilli(obs.MS))
		obs.Flatten = obs.Flatten || obs.Closed != "" && (h.Flatten || c.FlattenIfDeleted)
	}
	if obs.Release == "" && c.Acknowledge != l.state.Released {
		obs.Release = c.Acknowledge
	}
	if (obs.Release == "" || obs.Release == l.requests.incident) && c.Flatten == l.flatten {
		return nil
	}
	l.flatten = c.Flatten
	l.Log.Info("command", "incident", obs.Release, "flatten", c.Flatten)
	return l.command(obs.MS, &core.Command{Incident: obs.Release, Flatten: c.Flatten})
}

// takeRequests records and applies pending manual requests, oldest first. An unreadable request
// folder is logged and does not halt the daemon.
func (l *Loop) takeRequests(ms int64) error {
	if l.Local == nil {
		return nil
	}
	pending, err := l.Local.Pending()
	if err != nil {
		l.Log.Error(err, "manual requests could not be read")
		return nil
	}
	for _, request := range pending {
		if slices.ContainsFunc(l.requests.responses, func(r response) bool { return r.request == request }) {
			continue // already recorded; the response is sent after the tick's record
		}
		if request.Resolve.ID != "" {
			if err := l.resolve(request); err != nil {
				return err
			}
			continue
		}
		c := core.Command{Flatten: l.flatten, Halt: request.Halt, Sell: request.Flatten, Release: request.Release, Local: true}
		if request.Release {
			c.Incident = request.Incident
			// A write-off needs an explicit incident. So does a quarantine that came with reported books.
			if c.Incident == "" && l.state.Quarantine.Reason != core.PositionGone && !l.unconfirmed {
				c.Incident = l.state.Quarantine.Incident
			}
			l.unconfirmed = false
		}
		before := l.state
		l.Log.Info("manual request", "halt", c.Halt, "flatten", c.Sell, "release", c.Release, "incident", c.Incident)
		if c.Halt != "" {
			l.requests.halt = c.Halt // set first, so that a failed commit does not trigger the fallback exit
		}
		if err := l.command(ms, &c); err != nil {
			return err
		}
		r := l.response(&c, &before)
		r.request = request
		l.requests.responses = append(l.requests.responses, r)
		l.requests.halt = l.state.Halted
		if c.Incident != "" {
			l.requests.incident = c.Incident
		}
	}
	return nil
}

// resolve records the outcome that a request states for an order, and queues the response.
func (l *Loop) resolve(request command.Request) (err error) {
	r := response{request: request}
	if r.Text, r.Done, err = l.Executor.Resolve(request.Resolve); err != nil {
		return asHalt(err)
	}
	l.Log.Info("manual resolution", "id", request.Resolve.ID, "by", request.Resolve.By, "result", r.Text)
	l.requests.responses = append(l.requests.responses, r)
	return nil
}

// response describes the effect of a request. before is the state before the request.
func (l *Loop) response(c *core.Command, before *core.State) (r response) {
	if c.Halt != "" {
		r.Done = true
		r.Text = fmt.Sprintf("halted after tick %d with a position of %s; taud release ends it", l.state.Tick, l.state.Position.Qty)
		return r
	}
	if c.Sell {
		return r // confirmFlatten completes it
	}
	var text []string
	if before.Halted != "" {
		text = append(text, "the halt is ended: "+before.Halted)
	}
	if before.Selling {
		text = append(text, "it may buy again")
	}
	r.Done = len(text) > 0
	switch q := &l.state.Quarantine; {
	case c.Incident != "" && q.Active && c.Incident == q.Incident:
		r.Done, r.releases = true, true
		text = append(text, fmt.Sprintf("incident %s (%s) is released at tick %d", q.Incident, q.Reason, l.state.Tick+1))
	case c.Incident == "" && q.Reason == core.PositionGone:
		text = append(text, "no incident released: coins are missing or can't be sold, and only a release with --incident "+q.Incident+" writes them off")
	case c.Incident != "" && q.Active:
		text = append(text, fmt.Sprintf("no incident released: expected %s (%s), found %s", q.Incident, q.Reason, c.Incident))
	case c.Incident != "":
		text = append(text, "no incident released: the agent is not quarantined, so there is no incident "+c.Incident)
	case !r.Done:
		text = append(text, "nothing to release: neither a halt nor an incident")
	}
	r.Text = strings.Join(text, "; ")
	return r
}

// checkPosition raises PositionGone for coins that stay missing from the account or can't be sold,
// or writes them off if the user has released that incident. See core/writeoff.go.
func (l *Loop) checkPosition(obs *core.Observation) error {
	s, account, now := &l.state, &obs.Account, l.Clock.Boot()
	if s.Exit == "" || account.Err == "" {
		l.unsellable.set(s.Exit != "" && account.MarketStatus != "", now)
	}
	lost, why := core.Missing(s, obs), ""
	l.missing.set(lost.Qty > 0, now)
	switch {
	case l.missing.reached(core.GoneAfterMS, now):
		why = fmt.Sprintf("the account lacks %s of the position of %s: bring the coins back", lost.Qty, s.Position.Qty)
	case lost.Qty == 0 && l.unsellable.reached(account.UnsellableAfterMS(), now):
		lost = core.Unsellable(s, obs)
		why = fmt.Sprintf("the market's status is %q, so %s coins can't be sold: wait for it to open", account.MarketStatus, lost.Qty)
	}
	switch {
	case lost.Qty == 0:
	case s.Quarantine.WrittenOffBy(obs.Release) && l.requests.halt == "":
		l.Log.Info("coins that can't be sold are written off", "qty", lost.Qty.String(), "price", lost.Price.String())
		return l.command(obs.MS, &core.Command{Incident: obs.Release, Flatten: l.flatten, WriteOff: lost})
	case why != "":
		l.raise(core.PositionGone, why+", or release this incident by its name to write them off")
	}
	return nil
}

// stopwatch measures for how long a condition has held, by Clock.Boot.
type stopwatch struct {
	running bool
	since   time.Duration
}

func (w *stopwatch) set(holds bool, now time.Duration) {
	if holds != w.running {
		*w = stopwatch{running: holds, since: now}
	}
}

func (w *stopwatch) reached(ms int64, now time.Duration) bool {
	return w.running && (now-w.since).Milliseconds() >= ms
}

// command commits a command record and applies it.
func (l *Loop) command(ms int64, c *core.Command) error {
	c.Clip()
	next := core.ApplyCommand(l.state, c)
	if _, err := l.commit(ledger.KindCommand, ms, *c, core.ChangedBooks(&l.state, &next)); err != nil {
		return err
	}
	l.state = next
	return nil
}

// respondToRequests sends the queued responses, except to a flatten. The requests' effects must be
// durable.
func (l *Loop) respondToRequests() {
	var flattens []response
	for _, r := range l.requests.responses {
		if r.request.Flatten {
			flattens = append(flattens, r)
		} else {
			l.respond(r)
		}
	}
	l.requests = requests{responses: flattens}
}

// confirmFlatten responds to the flatten requests once the tick's order has an outcome. A flatten
// succeeds only if nothing is held or open.
func (l *Loop) confirmFlatten() {
	const goesOn = "; the flatten stays in effect until taud release: see taud status"
	for _, r := range l.requests.responses {
		switch u, orders := l.Executor.Unresolved(), l.Executor.Reconciling(); {
		case u != nil:
			r.Text = fmt.Sprintf("the position is unknown, because %s %s has no final status (%s)", u.Side, u.ID, cmp.Or(u.Err, "pending")) + goesOn
		case orders != "":
			r.Text = "the position is unknown, because startup reconciliation is waiting for " + orders + goesOn
		case l.Executor.Exposed():
			r.Text = fmt.Sprintf("the position of %s is not sold yet", l.state.Position.Qty) + goesOn
		default:
			r.Done, r.Text = true, "nothing is held, and nothing is bought until taud release"
		}
		l.respond(r)
	}
	l.requests.responses = nil
}

func (l *Loop) respond(r response) {
	if err := l.Local.Done(r.request, r.Response); err != nil {
		l.Log.Error(err, "the response to a manual request was not written")
	}
}

// operatorHalt returns a *HaltError if the operator has ordered a halt, which it does when the
// ledger fails verification. No order is queried or settled, and the command record is the last one
// written.
func (l *Loop) operatorHalt() error {
	why := l.Leadership.Commands().Halt
	if why == "" {
		return nil
	}
	halted := &HaltError{HaltOrdered, errors.New(why)}
	if err := l.command(l.Clock.Wall().UnixMilli(), &core.Command{Flatten: l.flatten, Halt: why}); err != nil {
		halted.Err = fmt.Errorf("%s; the halt was not recorded: %w", why, err) // no fallback exit either
	}
	return halted
}

// haltManually shuts down gracefully after a manual halt. The position is kept.
func (l *Loop) haltManually(ctx context.Context, why string) error {
	if err := l.shutdown(ctx, "halted: "+why); err != nil {
		return err
	}
	for i := range l.requests.responses { // no further tick will release an incident
		if r := &l.requests.responses[i]; r.releases {
			r.Response = command.Response{Text: "no incident released: a halt was ordered before the next tick; release it again after that"}
		}
	}
	l.respondToRequests()
	l.confirmFlatten()
	return manualHaltError(why)
}

func manualHaltError(why string) error {
	return &HaltError{HaltOrdered, fmt.Errorf("%s (a manual halt, which taud release ends)", why)}
}

// requestsWait reports whether manual requests are pending.
func (l *Loop) requestsWait() bool {
	if l.Local == nil {
		return false
	}
	pending, err := l.Local.Pending()
	return err == nil && len(pending) > 0
}

// commandsWait reports whether a command has not been applied yet, in which case the next tick
// starts immediately.
func (l *Loop) commandsWait() bool {
	c := l.Leadership.Commands()
	return l.requestsWait() || l.Executor.Unrecorded() != "" ||
		c.Halt != "" || c.Flatten != l.flatten || c.Acknowledge != "" && core.Clip(c.Acknowledge) != l.state.Released
}
