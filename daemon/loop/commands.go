package loop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop/command"
)

// Commands have two sources. Operator commands are desired state, stored on the Lease. Manual
// requests are the user's verbs, and each gets one response. They arrive as files on this machine, or
// as the resource's annotation, which the operator copies to the Lease. From pending on, both are one.

// requests holds the manual requests that are recorded but have not taken effect yet.
type requests struct {
	// incident is released at the next tick.
	incident string
	// halt is the reason for a requested halt.
	halt string
	// responses are sent once the next tick's record is durable.
	responses []response
	// approvals get their responses after that tick's order.
	approvals []command.Request
}

// response is a queued response to a request. releases is true if it confirms the release of an
// incident, which the next tick performs.
type response struct {
	command.Response
	request  command.Request
	releases bool
}

// takeCommands applies new commands from both sources. A manual request, and a change of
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
	c.Flatten = c.Flatten || l.deleted
	obs.Flatten, obs.Release = c.Flatten || l.state.Selling, l.requests.incident
	obs.Blocks = l.blocks(policy, &c)
	if h := l.Config.Hours; h != nil {
		obs.Closed = h.Closed(time.UnixMilli(obs.MS))
		obs.Flatten = obs.Flatten || obs.Closed != "" && (h.Flatten || c.FlattenIfDeleted)
	}
	if c.Flatten == l.flatten {
		return nil
	}
	l.flatten = c.Flatten
	l.Log.Info("command", "flatten", c.Flatten)
	return l.command(obs.MS, &core.Command{Flatten: c.Flatten})
}

// pending returns the manual requests, oldest first, and then what is new in the annotations. An
// unreadable request folder is an error that does not hide the annotations.
func (l *Loop) pending() (all []command.Request, err error) {
	if l.Local != nil {
		all, err = l.Local.Pending()
	}
	commands := l.Leadership.Commands()
	if v := l.newVerb(commands); v.Serial != 0 {
		r := command.Request{Serial: v.Serial, Pause: v.Name == v1alpha1.VerbPause, Flatten: v.Name == v1alpha1.VerbFlatten}
		switch v.Name {
		case v1alpha1.VerbHalt:
			r.Halt = cmp.Or(v.Argument, "ordered by the user")
		case v1alpha1.VerbResume:
			r.Release, r.Incident = true, v.Argument
		}
		all = append(all, r)
	}
	if r, ok := l.annotatedApproval(&commands); ok {
		all = append(all, r)
	}
	return all, err
}

// parseVerb returns the verb of the commands, which is zero if they have none.
func (l *Loop) parseVerb(c *v1alpha1.Commands) (v1alpha1.Verb, error) {
	v, err := v1alpha1.ParseVerb(c.Verb)
	if err != nil {
		return v, err
	}
	return v, l.checkSerial(v.Serial)
}

func (l *Loop) checkSerial(serial int64) error {
	if serial == 0 {
		return nil
	}
	return v1alpha1.CheckSerial(serial, l.state.Latch.Serial, l.Clock.Wall())
}

// newVerb returns the verb of the commands, or zero if it is malformed or not new.
func (l *Loop) newVerb(c v1alpha1.Commands) v1alpha1.Verb {
	if v, err := l.parseVerb(&c); err == nil && v.Serial > l.state.Latch.Serial {
		return v
	}
	return v1alpha1.Verb{}
}

// Delivers reports whether c has a verb that is not recorded yet. A halted daemon then starts over.
func (l *Loop) Delivers(c v1alpha1.Commands) bool { return l.newVerb(c).Serial != 0 }

// takeRequests records and applies pending manual requests. An unreadable request folder is logged and
// does not halt the daemon.
func (l *Loop) takeRequests(ms int64) error {
	pending, err := l.pending()
	if err != nil {
		l.Log.Error(err, "manual requests could not be read")
	}
	for _, request := range pending {
		var err error
		switch ahead := l.checkSerial(request.Serial); {
		case slices.ContainsFunc(l.requests.responses, func(r response) bool { return r.request == request }):
			// It is recorded already. The response is sent after the tick's record.
		case request.Serial != 0 && request.Serial <= l.state.Latch.Serial:
			l.reply(request, command.Response{Text: "the annotation has delivered this verb, or a later one: see the status"})
		case ahead != nil:
			l.reply(request, command.Response{Text: ahead.Error()})
		case request.Approve != "":
			err = l.takeApproval(ms, request)
		case request.Resolve.ID != "":
			err = l.resolve(request)
		default:
			err = l.takeVerb(ms, request)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// takeVerb records and applies a verb, and queues the response.
func (l *Loop) takeVerb(ms int64, request command.Request) error {
	c := core.Command{Flatten: l.flatten, Pause: request.Pause, Sell: request.Flatten, Halt: request.Halt, Local: true, Serial: request.Serial}
	if request.Release {
		for id := range strings.SplitSeq(cmp.Or(request.Incident, l.incidents()), ",") {
			switch {
			case id == "":
			case id == l.state.Incident():
				c.Release, l.unconfirmed = true, false
			case c.Incident == "" || id == l.state.Quarantine.Incident:
				c.Incident = id
			}
		}
	}
	before := l.state
	l.Log.Info("manual request", "pause", c.Pause, "flatten", c.Sell, "halt", c.Halt, "resume", request.Release, "incident", request.Incident)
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
	return nil
}

// incidents returns what a resume ends unless the user names an incident, separated by commas. A
// write-off needs an explicit incident. So does a quarantine that came with reported books.
func (l *Loop) incidents() string {
	verb, q := l.state.Incident(), &l.state.Quarantine
	switch {
	case !q.Active || q.Reason == core.PositionGone || l.unconfirmed:
		return verb
	case verb == "":
		return q.Incident
	}
	return verb + "," + q.Incident
}

func (l *Loop) verbReport() v1alpha1.VerbReport {
	r := v1alpha1.VerbReport{Incident: l.incidents(), Serial: l.state.Latch.Serial}
	if l.answered.request.Serial == r.Serial {
		r.Response, r.Done = l.answered.Text, l.answered.Done
	}
	return r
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
	switch incident := l.state.Incident(); {
	case c.Halt != "":
		r.Done = true
		r.Text = fmt.Sprintf("halted after tick %d with a position of %s, as incident %s; resume ends it", l.state.Tick, l.state.Position.Qty, incident)
		return r
	case c.Sell:
		return r // confirmFlatten completes it
	case c.Pause && l.state.Halted != "":
		r.Text = "the daemon has halted itself, and only resume ends that: " + l.state.Halted
		return r
	case c.Pause:
		r.Done = true
		r.Text = fmt.Sprintf("paused with a position of %s, as incident %s; nothing is bought until resume", l.state.Position.Qty, incident)
		return r
	}
	var text []string
	if c.Release && before.Halted != "" {
		text = append(text, "the halt is ended: "+before.Halted)
	}
	if c.Release && (before.Selling || before.Latch.Paused) {
		text = append(text, "incident "+before.Incident()+" is ended")
	}
	r.Done = len(text) > 0
	switch q := &l.state.Quarantine; {
	case c.Incident != "" && q.Active && c.Incident == q.Incident:
		r.Done, r.releases = true, true
		text = append(text, fmt.Sprintf("incident %s (%s) is released at tick %d", q.Incident, q.Reason, l.state.Tick+1))
	case c.Incident == "" && q.Reason == core.PositionGone:
		text = append(text, "no incident released: coins are missing or can't be sold, and only a resume with --incident "+q.Incident+" writes them off")
	case c.Incident != "" && q.Active:
		text = append(text, fmt.Sprintf("no incident released: expected %s (%s), found %s", q.Incident, q.Reason, c.Incident))
	case c.Incident != "":
		text = append(text, "no incident released: the agent is not quarantined, so there is no incident "+c.Incident)
	case !r.Done:
		text = append(text, command.NothingToResume)
	}
	if incident := l.state.Incident(); incident != "" {
		text = append(text, "incident "+incident+" stays in effect")
	}
	if l.state.Switch.Position != "" {
		text = append(text, "the kill switch still blocks buys, and only Off on the RiskPolicy lifts it")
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
		l.raise(core.PositionGone, why+", or resume this incident by its name to write them off")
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
	c.MS = ms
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
	l.requests = requests{responses: flattens, approvals: l.requests.approvals}
}

// confirmFlatten responds to the flatten requests once the tick's order has an outcome. A flatten
// succeeds only if nothing is held or open.
func (l *Loop) confirmFlatten() {
	goesOn := "; the flatten stays in effect until resume: see the status"
	switch {
	case !l.state.Selling:
		goesOn = "; a later verb has replaced the flatten"
	case l.state.Halted != "":
		goesOn = "; a halted daemon sells nothing: see the status, resume, and flatten again"
	}
	for _, r := range l.requests.responses {
		switch u, orders := l.Executor.Unresolved(), l.Executor.Reconciling(); {
		case u != nil:
			r.Text = fmt.Sprintf("the position is unknown, because %s %s has no final status (%s)", u.Side, u.ID, cmp.Or(u.Err, "pending")) + goesOn
		case orders != "":
			r.Text = "the position is unknown, because startup reconciliation is waiting for " + orders + goesOn
		case l.Executor.Exposed():
			r.Text = fmt.Sprintf("the position of %s is not sold yet", l.state.Position.Qty) + goesOn
		default:
			r.Done, r.Text = true, "nothing is held, and nothing is bought until resume"
		}
		l.respond(r)
	}
	l.requests.responses = nil
}

func (l *Loop) respond(r response) {
	if r.request.Serial != 0 && r.request.Serial == l.state.Latch.Serial {
		l.answered = r
	}
	l.reply(r.request, r.Response)
}

// reply writes the response to a request that came as a file.
func (l *Loop) reply(request command.Request, r command.Response) {
	if !request.Queued() {
		return
	}
	if err := l.Local.Done(request, r); err != nil {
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
			r.Response = command.Response{Text: "no incident released: a halt was ordered before the next tick; resume again after that"}
		}
	}
	l.respondToRequests()
	l.confirmFlatten()
	l.confirmApprovals(true)
	return manualHaltError(why)
}

func manualHaltError(why string) error {
	return &HaltError{HaltOrdered, fmt.Errorf("%s (a manual halt, which resume ends)", why)}
}

// requestsWait reports whether manual requests are pending.
func (l *Loop) requestsWait() bool {
	pending, _ := l.pending() // takeRequests logs the error
	return len(pending) > 0
}

// commandsWait reports whether a command has not been applied yet, in which case the next tick
// starts immediately.
func (l *Loop) commandsWait() bool {
	c := l.Leadership.Commands()
	return l.requestsWait() || l.Executor.Unrecorded() != "" ||
		c.Halt != "" || c.Flatten != l.flatten
}
