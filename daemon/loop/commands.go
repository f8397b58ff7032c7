package loop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/command"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Commands come from two sides. The operator's stand on the Lease, as a state that lasts. A person
// on this machine makes requests, and each is answered once.

// requests are a person's requests that have a record, and are not carried out yet.
type requests struct {
	// incident is the one to release at the next tick.
	incident string
	// halt says why the ticking is to end.
	halt string
	// responses are given when the next tick's record is durable.
	responses []response
}

// response answers a request. releases says that it promises the release of an incident, which the
// next tick carries out.
type response struct {
	command.Response
	request  command.Request
	releases bool
}

// takeCommands takes up new commands of both sides. A person's request, a release and a change of
// flatten are records of their own, before the tick's. The tick's record alone has rest and the
// trading hours.
func (l *Loop) takeCommands(obs *core.Observation) error {
	if err := l.takeRequests(obs.MS); err != nil {
		return err
	}
	c := l.Leadership.Commands()
	c.Flatten = c.Flatten || l.deleted
	obs.Flatten, obs.ReduceOnly, obs.Release = c.Flatten || l.state.Selling, c.Rest, l.requests.incident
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

// takeRequests takes up the requests of a person on this machine, oldest first. A folder that can't
// be read does not end the ticking.
func (l *Loop) takeRequests(ms int64) error {
	if l.Local == nil {
		return nil
	}
	pending, err := l.Local.Pending()
	if err != nil {
		l.Log.Error(err, "the requests of a person could not be read")
		return nil
	}
	for _, request := range pending {
		if slices.ContainsFunc(l.requests.responses, func(a response) bool { return a.request == request }) {
			continue // it has its record, and is answered when the tick has its own
		}
		c := core.Command{Flatten: l.flatten, Halt: request.Halt, Sell: request.Flatten, Release: request.Release, Local: true}
		if request.Release {
			c.Incident = request.Incident
			if c.Incident == "" && l.state.Quarantine.Reason != core.PositionGone { // a write-off needs the incident's name
				c.Incident = l.state.Quarantine.Incident
			}
		}
		before := l.state
		l.Log.Info("request of a person", "halt", c.Halt, "flatten", c.Sell, "release", c.Release, "incident", c.Incident)
		if c.Halt != "" {
			l.requests.halt = c.Halt // if the ledger fails at its record, the position is kept too
		}
		if err := l.command(ms, &c); err != nil {
			return err
		}
		a := l.response(&c, &before)
		a.request = request
		l.requests.responses = append(l.requests.responses, a)
		l.requests.halt = l.state.Halted
		if c.Incident != "" {
			l.requests.incident = c.Incident
		}
	}
	return nil
}

// response says what a request does. before is the state before the request.
func (l *Loop) response(c *core.Command, before *core.State) (a response) {
	if c.Halt != "" {
		a.Done = true
		a.Text = fmt.Sprintf("halted after tick %d with a position of %s; taud release ends it", l.state.Tick, l.state.Position.Qty)
		return a
	}
	if c.Sell && l.state.Position.Qty == 0 {
		a.Done, a.Text = true, "nothing is held, and nothing is bought until taud release"
		return a
	}
	if c.Sell {
		a.Done = true
		a.Text = fmt.Sprintf("the position of %s is sold from tick %d on, and nothing is bought until taud release", l.state.Position.Qty,
			l.state.Tick+1)
		return a
	}
	var text []string
	if before.Halted != "" {
		text = append(text, "the halt is ended: "+before.Halted)
	}
	if before.Selling {
		text = append(text, "it may buy again")
	}
	a.Done = len(text) > 0
	switch q := &l.state.Quarantine; {
	case c.Incident != "" && q.Active && c.Incident == q.Incident:
		a.Done, a.releases = true, true
		text = append(text, fmt.Sprintf("incident %s (%s) is released at tick %d", q.Incident, q.Reason, l.state.Tick+1))
	case c.Incident == "" && q.Reason == core.PositionGone:
		text = append(text, "no incident released: the account lacks coins, and only a release with --incident "+q.Incident+" writes them off")
	case c.Incident != "" && q.Active:
		text = append(text, fmt.Sprintf("no incident released: expected %s (%s), found %s", q.Incident, q.Reason, c.Incident))
	case c.Incident != "":
		text = append(text, "no incident released: expected none, for there is no quarantine, found "+c.Incident)
	case !a.Done:
		text = append(text, "nothing to release: neither a halt nor an incident")
	}
	a.Text = strings.Join(text, "; ")
	return a
}

// checkPosition notes coins that the account lacks, or writes them off if a person has released
// that incident. core/writeoff.go has the rule.
func (l *Loop) checkPosition(obs *core.Observation) error {
	missing := core.Missing(&l.state, obs)
	if missing.Qty == 0 {
		l.missingSince = 0
		return nil
	}
	l.missingSince = cmp.Or(l.missingSince, obs.MS)
	switch {
	case l.state.Quarantine.WrittenOffBy(obs.Release) && l.requests.halt == "":
		l.Log.Info("coins that the account lacks are written off", "qty", missing.Qty.String(), "price", missing.Price.String())
		return l.command(obs.MS, &core.Command{Incident: obs.Release, Flatten: l.flatten, WriteOff: missing})
	case obs.MS-l.missingSince >= core.GoneAfterMS:
		l.event(core.PositionGone, fmt.Sprintf("the account lacks %s of the position of %s: bring the coins back, or release this incident "+
			"by its name to write them off", missing.Qty, l.state.Position.Qty))
	}
	return nil
}

// command makes a command durable and takes it up.
func (l *Loop) command(ms int64, c *core.Command) error {
	if _, err := l.commit(ledger.KindCommand, ms, *c); err != nil {
		return err
	}
	l.state = core.ApplyCommand(l.state, c)
	return nil
}

// respondToRequests answers the requests whose effect is durable.
func (l *Loop) respondToRequests() {
	for _, a := range l.requests.responses {
		if err := l.Local.Done(a.request, a.Response); err != nil {
			l.Log.Error(err, "a person's request was not answered")
		}
	}
	l.requests = requests{}
}

// operatorHalt ends the ticking if the operator orders it. The operator does so when it does not
// believe the ledger. So nothing is asked or settled, and the command's record is the last.
func (l *Loop) operatorHalt() error {
	why := l.Leadership.Commands().Halt
	if why == "" {
		return nil
	}
	halted := &HaltError{HaltOrdered, errors.New(why)}
	if err := l.command(l.Clock.Wall().UnixMilli(), &core.Command{Flatten: l.flatten, Halt: why}); err != nil {
		halted.Err = fmt.Errorf("%s; the halt itself is in no record: %w", why, err) // and no fallback exit leaves
	}
	return halted
}

// haltManually ends the ticking in order, by a person's halt. The position is kept.
func (l *Loop) haltManually(ctx context.Context, why string) error {
	if err := l.shutdown(ctx, "halted: "+why); err != nil {
		return err
	}
	for i := range l.requests.responses { // no tick follows that could release an incident
		if a := &l.requests.responses[i]; a.releases {
			a.Response = command.Response{Text: "no incident released: a halt was ordered before the next tick; release it again after that"}
		}
	}
	l.respondToRequests()
	return manualHaltError(why)
}

func manualHaltError(why string) error {
	return &HaltError{HaltOrdered, fmt.Errorf("%s (a person's halt, which taud release ends)", why)}
}

// requestsWait reports whether requests of a person on this machine wait.
func (l *Loop) requestsWait() bool {
	if l.Local == nil {
		return false
	}
	pending, err := l.Local.Pending()
	return err == nil && len(pending) > 0
}

// commandsWait reports whether a command waits that was not taken up yet. Then the next tick begins
// at once.
func (l *Loop) commandsWait() bool {
	c := l.Leadership.Commands()
	return l.requestsWait() || c.Halt != "" || c.Flatten != l.flatten || c.Acknowledge != "" && c.Acknowledge != l.state.Released
}
