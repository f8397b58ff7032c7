package mcp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

const (
	// pollInterval is the time between two requests while propose waits for a tick.
	pollInterval = 250 * time.Millisecond
	// pushWait is how long propose waits for a tick that the proposal itself may start.
	pushWait = 7 * time.Second
)

// proposeInput is also the body that the inbox receives.
type proposeInput struct {
	Want core.Want `json:"want"`
	ID   string    `json:"id"`
	Why  string    `json:"why"`
	// The inbox parses the numbers.
	Size   any `json:"size,omitempty"`
	Amount any `json:"amount,omitempty"`
	Below  any `json:"below,omitempty"`
	Valid  any `json:"valid,omitempty"`
	Hold   any `json:"hold,omitempty"`
	Stop   any `json:"stop,omitempty"`
	Target any `json:"target,omitempty"`
}

// check refuses a proposal of which a part would be ignored. The inbox itself is more lenient, because a
// webhook sender can't read an error.
func (in *proposeInput) check() error {
	if err := in.checkFlat(); err != nil {
		return err
	}
	changesNothing := in.Hold == nil && in.Stop == nil && in.Target == nil
	if in.Want == core.Keep && (changesNothing || in.Size != nil) {
		return errors.New("nothing was proposed, because keep needs hold, stop or target, and takes no size. " +
			"To sell a part, set hold to the share to hold on to")
	}
	signal := *in
	if in.Want == core.Flat {
		signal.Size = nil // a size of 1 is what a flat sells
	}
	body, _ := json.Marshal(signal) // it was decoded from JSON
	p, err := strategy.ParsePushed(body)
	if p.Ignored != "" {
		err = errors.New(p.Ignored)
	}
	if err != nil {
		return fmt.Errorf("nothing was proposed, because the proposal is invalid (%w)", err)
	}
	return nil
}

// checkFlat refuses a flat with a stop, a target or a partial size.
func (in *proposeInput) checkFlat() error {
	const sellAll = "To sell everything now, propose flat without "
	switch {
	case in.Want != core.Flat:
		return nil
	case in.Stop != nil || in.Target != nil:
		return errors.New("nothing was proposed, because a flat sells at once, and takes no stop or target. " +
			"To sell the position at a price, propose keep with them. " + sellAll + "them")
	case in.Size != nil && in.Size != 1.0:
		return fmt.Errorf("nothing was proposed, because a flat sells everything, and size is %v. "+
			"To sell a part, propose keep with hold. "+sellAll+"size", in.Size)
	}
	return nil
}

// checkHeld refuses a long that tries to resize the open position, and any stop or target that
// would sell it at once.
func (in *proposeInput) checkHeld(market string, held bool, lastPrice string) error {
	if in.Want == core.Flat || !held {
		return nil
	}
	price, _ := strconv.ParseFloat(lastPrice, 64) // 0 if it is unknown
	stop, _ := in.Stop.(float64)
	target, _ := in.Target.(float64)
	switch {
	case in.Amount != nil || in.Below != nil:
		return errors.New("nothing was proposed, because a position is held, and a long never adds to it. " +
			"To change only its stop or target, leave amount and below out")
	case in.Size != nil && in.Size != 1.0:
		return fmt.Errorf("nothing was proposed, because a long can't resize a position, and size is %v. "+
			"To sell a part, propose keep with hold. To change only its stop or target, leave size out", in.Size)
	case price > 0 && (stop >= price || target > 0 && target <= price):
		return fmt.Errorf("nothing was proposed, because the price of %s has reached that stop or target, which "+
			"would sell the position at once. To sell everything now, propose flat",
			explain.UnitsOf(market).Price(lastPrice))
	}
	return nil
}

// checkWorth refuses a long whose amount or size would buy for less than a cent, or the like in
// another currency. On paper such a buy fills, and its position then blocks the buy that was meant.
func (in *proposeInput) checkWorth(s *report.Status) error {
	u := explain.UnitsOf(s.Market)
	least := math.Pow10(-u.Decimals())
	tooSmall := fmt.Sprintf("nothing was proposed, because the buy would cost less than %.*f %s",
		u.Decimals(), least, u.Quote)
	if amount, ok := in.Amount.(float64); ok && amount < least {
		return fmt.Errorf("%s. The amount is in %s, not in %s", tooSmall, u.Quote, u.Base)
	}
	size, ok := in.Size.(float64)
	if !ok || in.Want != core.Long || s.Limits == nil {
		return nil
	}
	// The price and the quantity are 0 if they are unknown.
	price, _ := strconv.ParseFloat(s.Price.Value, 64)
	quantity, _ := strconv.ParseFloat(s.Limits.BuyQuantity, 64)
	if full := price * quantity; full >= least && size*full < least {
		return fmt.Errorf("%s. The size is a share of a full buy, not a quantity of %s", tooSmall, u.Base)
	}
	return nil
}

type proposalInput struct {
	ID string `json:"id"`
}

func (a *agent) getProposal(
	ctx context.Context, _ *sdk.CallToolRequest, in proposalInput,
) (*sdk.CallToolResult, *reply, error) {
	h, err := a.history(ctx, allTicks)
	if err != nil {
		return nil, nil, err
	}
	if p := cmp.Or(find(h, in.ID), a.findQueued(h, in.ID)); p != nil {
		a.complete(ctx, p, h)
		return nil, p, nil
	}
	return nil, nil, fmt.Errorf("no decision on %q is known. The agent shows %s. If propose named a later tick, "+
		"ask again after it. Otherwise the proposal is older, never arrived, or was a long that was denied at once. "+
		"Call get_status for the position", in.ID, span(h))
}

func (a *agent) propose(
	ctx context.Context, _ *sdk.CallToolRequest, in proposeInput,
) (*sdk.CallToolResult, *reply, error) {
	// The inbox would cut the reason too, but it refuses a very large request.
	why := in.Why
	in.Why = clip.Chars(why, strategy.MaxWhy)
	p, err := a.submit(ctx, &in)
	if err == nil && p.Outcome == pending {
		a.noteQueued(p)
	}
	if err == nil && in.Why != why {
		p.Message += fmt.Sprintf(" Your reason was cut to %d characters.", strategy.MaxWhy)
	}
	return nil, p, err
}

// submit checks a proposal, pushes it to the inbox, and waits for its outcome.
func (a *agent) submit(ctx context.Context, in *proposeInput) (*reply, error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	s, h, notCurrent := a.current(ctx, allTicks)
	if s != nil && s.Recovered != nil {
		return a.submitDuringStart(ctx, in, s)
	}
	if notCurrent == nil {
		if !h.Agent.Inbox {
			return nil, errNoInbox
		}
		if p := find(h, in.ID); p != nil {
			a.complete(ctx, p, h)
			return repeated(p, in)
		}
		held := s.Report.Position.Cost != ""
		if err := cmp.Or(in.checkHeld(s.Market, held, s.Price.Value), in.checkWorth(s)); err != nil {
			return nil, err
		}
		if p := in.knownDenial(s); p != nil {
			a.recordDenial(ctx, in)
			a.complete(ctx, p, h)
			return p, nil
		}
	} else if in.Want != core.Flat { // a buy fails closed, and an exit open
		return nil, fmt.Errorf("this call proposed nothing, because %w", notCurrent)
	}
	r, err := a.push(ctx, in)
	if err != nil {
		return nil, err
	}
	if notCurrent != nil {
		return nil, undecided(r, notCurrent)
	}
	if p := in.ignoredStop(s, r.Tick); p != nil && !r.Duplicate { // Its tick may be a minute away, and adds nothing.
		a.complete(ctx, p, h)
		return p, nil
	}
	wait := a.Wait
	if millis(h.Agent.IntervalMillis-s.TickAgeMillis) > wait { // no regular tick will come in time
		wait = min(wait, pushWait)
	}
	return a.await(ctx, in, r, h.Ticks[len(h.Ticks)-1].Tick, wait)
}

// ignoredStop returns the reply to a keep that only asks for a lower stop, or nil for any other proposal.
// tick is the one that will record it.
func (in *proposeInput) ignoredStop(s *report.Status, tick uint64) *reply {
	if in.Want != core.Keep || in.Target != nil || in.Hold != nil || s.Limits == nil {
		return nil
	}
	body, _ := json.Marshal(in)        // it was decoded from JSON
	p, _ := strategy.ParsePushed(body) // check has accepted it
	if p.Stop >= amountOf(s.Limits.ProposedStopPrice) {
		return nil
	}
	recorded := history.Proposal{Want: in.Want, Levels: history.Levels{Stop: p.Stop}, StopIgnored: true}
	return &reply{
		ID: in.ID, Want: in.Want, Outcome: history.NoChange, Tick: tick,
		Message: explain.Sentences(didNothing(&recorded)), recorded: recorded,
	}
}

// submitDuringStart queues a proposal for the first tick, which may have to wait for the exchange.
func (a *agent) submitDuringStart(ctx context.Context, in *proposeInput, s *report.Status) (*reply, error) {
	if err := cmp.Or(in.checkHeld(s.Market, s.Recovered.Held, s.Recovered.LastPrice), in.checkWorth(s)); err != nil {
		return nil, err
	}
	r, err := a.push(ctx, in)
	if err != nil {
		return nil, err
	}
	if r.Duplicate {
		return nil, undecided(r, errors.New("the agent is starting. Call get_proposal in a minute"))
	}
	return &reply{
		ID: in.ID, Want: in.Want, Outcome: pending, Tick: r.Tick, Position: unknown,
		Message: "The agent is starting. It has saved this proposal, and decides on it as soon as it has started. " +
			"Do not propose it again, but call get_proposal in a minute.",
	}, nil
}

// repeated returns the decision on the first proposal with the ID of in. It fails if their Want
// differs, so that the model does not mistake an ignored flat for an exit.
func repeated(first *reply, in *proposeInput) (*reply, error) {
	if first.Want != in.Want {
		return nil, fmt.Errorf("nothing was proposed, because the id %q was used for %s at tick %d. "+
			"Propose again with a new id", in.ID, first.Want, first.Tick)
	}
	first.Repeat = true
	first.Message = "This id was used before, so nothing new was proposed. The earlier outcome follows. " +
		first.Message
	return first, nil
}

// undecided is the error for a proposal that reached the inbox, and whose outcome cannot be read.
func undecided(r strategy.Reply, cause error) error {
	if r.Duplicate {
		return fmt.Errorf("the inbox ignored this call, because it has seen the id before. "+
			"The earlier outcome is unknown, because %w", cause)
	}
	return fmt.Errorf("the inbox accepted the proposal, but its outcome is unknown, because %w. "+
		"Call get_proposal later", cause)
}

// await polls the ticks from the given one on, until the proposal is decided and its order is final,
// or until wait has passed.
func (a *agent) await(
	ctx context.Context, in *proposeInput, r strategy.Reply, from uint64, wait time.Duration,
) (*reply, error) {
	deadline := time.Now().Add(wait)
	for {
		h, err := a.history(ctx, history.Query{From: from, Last: history.MaxTicks})
		if err != nil {
			return nil, undecided(r, err)
		}
		p := find(h, in.ID)
		late := !time.Now().Before(deadline)
		switch {
		case p != nil && (r.Duplicate || p.Want != in.Want):
			a.complete(ctx, p, h)
			return repeated(p, in)
		case p != nil && (late || p.settled()):
			a.complete(ctx, p, h)
			return p, nil
		case late:
			return a.stillPending(ctx, h, in, r)
		}
		select {
		case <-ctx.Done():
			return nil, undecided(r, errors.New("the agent is stopping, or the call was cancelled"))
		case <-time.After(pollInterval):
		}
	}
}

// stillPending describes a proposal that no tick of h has decided.
func (a *agent) stillPending(
	ctx context.Context, h *history.Response, in *proposeInput, r strategy.Reply,
) (*reply, error) {
	// Allow one tick more than the receipt names, because a proposal that arrives during a tick is
	// decided by the next.
	if n := len(h.Ticks); n > 0 && h.Ticks[n-1].Tick > r.Tick+1 {
		return nil, undecided(r, fmt.Errorf("it is not in %s. Call get_status for the position", span(h)))
	}
	if r.Duplicate {
		return nil, undecided(r, fmt.Errorf("it is queued for tick %d, or too old to show. "+
			"Call get_proposal after that tick, or use a new id for a new decision", r.Tick))
	}
	when := fmt.Sprintf("tick %d", r.Tick)
	if !r.At.IsZero() {
		when += ", which runs by " + r.At.Format(time.RFC3339)
	}
	var cause string
	if s, err := a.status(ctx); err == nil && s.Report != nil {
		cause = in.whyQueued(s.Report)
	}
	p := &reply{ID: in.ID, Want: in.Want, Outcome: pending, Tick: r.Tick}
	p.Message = explain.Sentences(because("this proposal is queued and not decided yet", cause),
		"call get_proposal after "+when)
	a.complete(ctx, p, h)
	return p, nil
}

// whyQueued returns a clause that says why the proposal has not started a tick of its own, or "".
func (in *proposeInput) whyQueued(r *v1alpha1.Report) string {
	hasSubject := r.Position.Cost != "" || r.WaitingLong != nil || r.BuyRequest != nil
	switch {
	case r.UnresolvedOrder != nil || r.Position.ExitPending:
		return "an order is under way"
	case in.Want != core.Long && !hasSubject:
		return "there is no position or pending buy that it could change"
	case in.Want != core.Flat:
		return "proposals can start only four ticks in quick succession, and then one a minute"
	}
	return ""
}
