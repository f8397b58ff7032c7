package execution_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// hold gives the rig a position of 1 at 100, with the fallback exit "x".
func (r *rig) hold() {
	r.State.Position = core.Position{Qty: fixed.One, Cost: 100 * fixed.One, Entry: 100 * fixed.One}
	r.State.Kernel.Holding = true
	r.State.LastPrice = 100 * fixed.One
	r.State.Fallback = &core.FallbackExit{
		ID: "x", Seq: 1, Qty: fixed.One, Limit: 98 * fixed.One, Reference: 100 * fixed.One,
	}
}

// crash starts reconciliation as after a crash. An earlier process's order may arrive until 4 s.
func (r *rig) crash() { r.Reconcile(&replay.Replayer{State: *r.State}, &core.Boot{}) }

func sold(qty fixed.Value) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{{Qty: qty, Price: 100 * fixed.One}}}
}

func TestFallbackExitSubmission(t *testing.T) {
	workingStop := func(r *rig) {
		r.open(core.Sell).Trigger = 90 * fixed.One
		r.State.Open.Stop.State = core.StopWorking
	}
	for _, c := range []struct {
		name           string
		change         func(*rig)
		requests, text string
	}{
		{"it fills", func(r *rig) { r.status = sold(fixed.One) }, "AD", "leaves a position of 0,"},
		{"its status is not final", func(*rig) {}, "AD", "leaves a position of 1,"},
		{"the Lease is lost", func(r *rig) { r.margin = 0 }, "", "the Lease is lost"},
		{"the last moment of the Lease", func(r *rig) { r.margin = 1 }, "AD", "x of 1 was submitted"},
		{"the Lease expires while the balance is read", func(r *rig) {
			r.Margin = func() time.Duration { return time.Duration(1 - len(r.requests)) }
		}, "A", "the Lease expired before it was submitted"},
		{"none is authorized", func(r *rig) { r.State.Fallback = nil }, "", "no exit was authorized"},
		{"it may have been submitted", (*rig).crash, "", "still waiting for exit x"},
		{"a sell stays open", func(r *rig) { r.open(core.Sell) }, "C", "may be live"},
		{"a sell is cancelled", func(r *rig) {
			r.open(core.Sell)
			r.status.Result = core.Cancelled
		}, "CAD", "x of 1 was submitted"},
		{"a sell has filled", func(r *rig) {
			r.open(core.Sell)
			r.status = sold(fixed.One)
		}, "C", "leaves no position"},
		{"a stop works", workingStop, "Q", "kept under its exchange stop"},
	} {
		r := newRig()
		r.hold()
		c.change(r)
		if got := r.ExitWithoutLedger(false); r.requests != c.requests || !strings.Contains(got, c.text) {
			t.Errorf("%s: want the requests %q and %q, got %q and %q", c.name, c.requests, c.text, r.requests, got)
		}
	}
}

func TestFallbackExitOfAnEarlierProcessIsReconciled(t *testing.T) {
	const last = 4 * time.Second
	for _, c := range []struct {
		name     string
		status   venue.OrderStatus
		now      time.Duration
		waits    string
		position fixed.Value
		raised   core.AnomalyCode
	}{
		{"it may still arrive", venue.OrderStatus{Result: core.NotFound}, last, "exit x", fixed.One, ""},
		{"it was never submitted", venue.OrderStatus{Result: core.NotFound}, last + 1, "", fixed.One, ""},
		{"it is open", venue.OrderStatus{Result: core.Pending}, last + 1, "exit x", fixed.One, ""},
		{"it filled", sold(fixed.One), 0, "", 0, ""},
		{"it sold too much", sold(fixed.One + 1), 0, "exit x", fixed.One, core.SettlementMismatch},
		{"it was cancelled", venue.OrderStatus{Result: core.Cancelled}, 0, "exit " + core.FallbackID("x"),
			fixed.One, ""},
	} {
		r := newRig()
		var raised core.AnomalyCode
		r.Raise = func(code core.AnomalyCode, _ string) { raised = code }
		r.hold()
		r.crash()
		r.status = c.status
		r.now = c.now
		must(t, r.Poll(t.Context()))
		if r.Reconciling() != c.waits || r.State.Position.Qty != c.position || raised != c.raised {
			t.Errorf("%s: want to wait for %q with %s and raise %q, got %q, %s and %q",
				c.name, c.waits, c.position, c.raised, r.Reconciling(), r.State.Position.Qty, raised)
		}
	}
}

func TestUnresolvedFallbackExitIsAsOldAsTheRestart(t *testing.T) {
	r := newRig()
	r.hold()
	r.now = time.Second
	r.crash()
	r.status = venue.OrderStatus{Result: core.Ambiguous, Reason: "down"}
	r.now = time.Minute
	must(t, r.Poll(t.Context()))
	want := core.UnresolvedOrder{ID: "x", Side: core.Sell, Qty: fixed.One, Since: 1_001_000, Err: "down"}
	if got := r.Unresolved(); got == nil || *got != want {
		t.Errorf("want %+v, got %+v", want, got)
	}
}

// listingVenue can list its orders. Each such request is an L.
type listingVenue struct {
	rigVenue
	orders []venue.Listed
	err    error
}

func (v listingVenue) OrdersSince(context.Context, int64) ([]venue.Listed, error) {
	v.requests += "L"
	return v.orders, v.err
}

func TestVenuesOrdersAreComparedWithAnIncompleteLedger(t *testing.T) {
	for _, c := range []struct {
		name    string
		stepBps int64
		now     time.Duration
		order   string
		err     error
		want    string // requests, anomaly, Unrecorded and Reconciling
	}{
		{"a known order", 0, 0, "known", nil, "L|||"},
		{"another program's order", 0, 0, "0123456789", nil, "L|||"},
		{"a rehearsal's order", 100, 10 * time.Second, venue.RehearsalPrefix + "01", nil, "L|||"},
		{"no list", 0, 0, "", errors.New("down"), "L|||orders since 00:00 UTC on 1 Jan: down"},
		{"a stop, too early", 100, 10*time.Second - 1, "known", nil,
			"|||orders since 00:00 UTC on 1 Jan: the exchange may need time to show new orders"},
		{"a stop, and a known order", 100, 10 * time.Second, "known", nil, "L|||"},
		{"a stop, and another order", 100, 10 * time.Second, core.OrderIDMark + "01", nil,
			`L||7a0dae01|orders since 00:00 UTC on 1 Jan: the exchange may need time to show new orders`},
	} {
		r := newRig()
		var raised core.AnomalyCode
		r.Raise = func(code core.AnomalyCode, _ string) { raised = code }
		r.Venue = listingVenue{rigVenue{r}, []venue.Listed{{ID: c.order}}, c.err}
		r.Params.StopStepBps = c.stepBps
		r.Reconcile(&replay.Replayer{SettledMS: 7, OrderIDs: []string{"known"}}, &core.Boot{Torn: 1})
		r.now = c.now
		must(t, r.Poll(t.Context()))
		if got := fmt.Sprintf("%s|%s|%s|%s", r.requests, raised, r.Unrecorded().ID, r.Reconciling()); got != c.want {
			t.Errorf("%s: want %s, got %s", c.name, c.want, got)
		}
	}
}

// The ledger has the ID of its fallback exit before that is sent, and so also if an order was lost
// in between.
func TestRestoredLedgerFindsAnOrderThatPrecedesItsFallbackExit(t *testing.T) {
	r := newRig()
	r.hold()
	r.status.Result = core.NotFound
	r.Venue = listingVenue{rigVenue{r}, []venue.Listed{
		{ID: core.OrderIDMark + "older", MS: 10}, {ID: "buy", MS: 20},
		{ID: core.OrderIDMark + "lost", MS: 30}, {ID: "x", MS: 40},
	}, nil}
	r.Reconcile(&replay.Replayer{State: *r.State, SettledMS: 20, OrderIDs: []string{"buy", "x"}},
		&core.Boot{Restored: true})
	r.now = time.Minute
	must(t, r.Poll(t.Context()))
	if got := r.Unrecorded().ID; got != core.OrderIDMark+"lost" {
		t.Errorf(`want a pause for the order "lost", got one for %q`, got)
	}
}

// datedVenue lists only the orders since the time that it is asked for.
type datedVenue struct {
	rigVenue
	orders []venue.Listed
}

func (v datedVenue) OrdersSince(_ context.Context, ms int64) ([]venue.Listed, error) {
	return slices.DeleteFunc(slices.Clone(v.orders), func(o venue.Listed) bool { return o.MS < ms }), nil
}

// The ledger was written by a clock that was two hours ahead.
func TestIncompleteLedgerAllowsForAWrongClock(t *testing.T) {
	const hour = 3_600_000
	const lost = core.OrderIDMark + "lost"
	placed := []string{"buy"}
	for name, c := range map[string]struct {
		ledger    replay.Replayer
		boot      core.Boot
		stopRests bool
		want      string
	}{
		"a backup":               {ledger: replay.Replayer{Incomplete: true, OrderIDs: placed}, want: lost},
		"a torn tail":            {ledger: replay.Replayer{OrderIDs: placed}, boot: core.Boot{Torn: 1}, want: lost},
		"the stop still rests":   {ledger: replay.Replayer{Incomplete: true, OrderIDs: placed}, stopRests: true},
		"no order to count from": {ledger: replay.Replayer{Incomplete: true}},
		"its one recent order was never sent": {
			ledger: replay.Replayer{OrderIDs: []string{"unsent"}}, boot: core.Boot{Torn: 1},
		},
		"the books of a lost ledger": {
			ledger: replay.Replayer{Incomplete: true, PausedByRecovery: true, OrderIDs: []string{"unsent"}},
		},
	} {
		r := newRig()
		r.hold()
		r.State.Fallback = nil
		if c.stopRests {
			r.open(core.Sell).Trigger = 90 * fixed.One
			r.State.Open.Stop.State = core.StopWorking
		}
		r.Venue = datedVenue{rigVenue{r}, []venue.Listed{
			{ID: "buy", MS: 30 * hour}, {ID: lost, MS: 31 * hour}, {ID: core.OrderIDMark + "older", MS: 29 * hour},
		}}
		c.ledger.State = *r.State
		c.ledger.SettledMS = 32 * hour
		r.Reconcile(&c.ledger, &c.boot)
		r.now = time.Minute
		must(t, r.Poll(t.Context()))
		must(t, r.Poll(t.Context()))
		if got := r.Unrecorded().ID; got != c.want {
			t.Errorf("%s: want a pause for the order %q, got one for %q", name, c.want, got)
		}
		if waits := r.Reconciling(); c.want == "" && waits != "" {
			t.Errorf("%s: want the comparison to end, got a wait for %s", name, waits)
		}
	}
}

// A replay remembers only recent orders, and a position can be older than those.
func TestRestoreFromTheArchiveBooksNoOldOrderAgain(t *testing.T) {
	const hour = 3_600_000
	const (
		buy  = core.OrderIDMark + "buy"
		part = core.OrderIDMark + "part-x"
		lost = core.OrderIDMark + "lost-x"
	)
	sell := func(id string, ms int64) venue.Listed {
		action := core.Action{Side: core.Sell, Qty: fixed.One / 2, Limit: 99 * fixed.One}
		return venue.Listed{ID: id, MS: ms, Agent: true, Action: action, State: venue.Executed}
	}
	booked := []venue.Listed{{ID: buy, MS: 20 * hour}, sell(part, 21*hour)}
	missed := sell(core.OrderIDMark+"missed-x", 22*hour)
	missed.State = venue.Unfilled
	for name, c := range map[string]struct {
		ledger  replay.Replayer
		stated  []core.ResolvedOrder
		listed  []venue.Listed
		adopted string
	}{
		"no recent order": {ledger: replay.Replayer{LastFilled: part}, listed: booked},
		"one that was never sent": {
			ledger: replay.Replayer{LastFilled: part, OrderIDs: []string{"unsent"}}, listed: booked,
		},
		"the last fill is unknown":    {listed: booked},
		"an old order without a fill": {ledger: replay.Replayer{LastFilled: part}, listed: append(booked, missed)},
		"the user has stated the fill": {
			ledger: replay.Replayer{LastFilled: buy}, listed: booked,
			stated: []core.ResolvedOrder{{Resolution: core.Resolution{ID: part}}},
		},
		"a sale is missing": {
			ledger: replay.Replayer{LastFilled: part}, listed: append(booked, sell(lost, 22*hour)), adopted: lost,
		},
		"the last fill is older than the list": {
			ledger: replay.Replayer{LastFilled: part}, listed: []venue.Listed{sell(lost, 22*hour)}, adopted: lost,
		},
	} {
		r := newRig()
		r.hold()
		r.status.Result = core.NotFound
		r.Venue = datedVenue{rigVenue{r}, c.listed}
		adopted := ""
		r.Command = func(c *core.Command) error {
			adopted = c.Adopt.ID
			*r.State = core.ApplyCommand(*r.State, c)
			return nil
		}
		c.ledger.State = *r.State
		c.ledger.State.Resolved = c.stated
		c.ledger.SettledMS = 32 * hour
		r.Reconcile(&c.ledger, &core.Boot{Restored: true})
		r.now = time.Minute
		for i := 0; i < 3 && adopted == ""; i++ {
			must(t, r.Poll(t.Context()))
		}
		if pause := r.Unrecorded().ID; adopted != c.adopted || pause != "" {
			t.Errorf("%s: want to adopt %q without a pause, got %q and a pause for %q", name, c.adopted, adopted, pause)
		}
	}
}

func TestReconciliationAfterAManualResolution(t *testing.T) {
	id := strings.Repeat("a", 32)
	sell := func(r *rig) { r.open(core.Sell) }
	stop := func(r *rig) { r.open(core.Sell).Trigger = 90 * fixed.One }
	for _, c := range []struct {
		name, id       string
		change         func(*rig)
		now            time.Duration
		text           string
		requests, left string
	}{
		{"the fallback exit", "x", func(*rig) {}, 4*time.Second + 1, "is resolved: not executed", "QA", ""},
		{"too early", "x", func(*rig) {}, 4 * time.Second, "may still accept", "", "exit x"},
		{"another order", "y", func(*rig) {}, time.Hour, "expected order x, found y", "", "exit x"},
		{"the venue knows it", "x", func(r *rig) { r.status = sold(fixed.One) }, time.Hour, "its report counts", "Q",
			"exit x"},
		{"an open sell", id, sell, time.Hour, "is resolved", "Q", "exit x"},
		{"a stop that has not failed", id, stop, time.Hour, "expected order x", "", "exit x"},
	} {
		r := newRig()
		r.hold()
		r.status.Result = core.Ambiguous
		c.change(r)
		r.crash()
		r.now = c.now
		text, _, err := r.Resolve(core.Resolution{ID: c.id, By: "alice"})
		must(t, err)
		if !strings.Contains(text, c.text) || r.requests != c.requests || r.Reconciling() != c.left {
			t.Errorf("%s: want %q, the requests %q and %q left, got %q, %q and %q",
				c.name, c.text, c.requests, c.left, text, r.requests, r.Reconciling())
		}
	}
}

func TestOnlyNotFoundCountsTowardsAStopBeingGone(t *testing.T) {
	for _, c := range []struct {
		responses              []core.Result // a minute apart
		wantUnlisted, wantOpen bool
	}{
		{[]core.Result{core.Ambiguous}, false, true},
		{[]core.Result{core.Ambiguous, core.NotFound}, true, true},
		{[]core.Result{core.NotFound, core.Pending}, false, true},
		{[]core.Result{core.NotFound, core.Pending, core.NotFound}, true, true},
		{[]core.Result{core.NotFound, core.Ambiguous, core.NotFound}, false, false},
	} {
		r := newRig()
		r.open(core.Sell).Trigger = 90 * fixed.One
		must(t, r.Submit(0))
		for _, r.status.Result = range c.responses {
			r.now += time.Minute
			must(t, r.Poll(t.Context()))
		}
		unlisted := r.BalanceUnsettled(&core.Account{Base: r.State.Position.Qty})
		if open := r.State.Open != nil; unlisted != c.wantUnlisted || open != c.wantOpen {
			t.Errorf("%v: want unlisted %t and open %t, got %t and %t",
				c.responses, c.wantUnlisted, c.wantOpen, unlisted, open)
		}
	}
}

func TestStepRecordsPricesOnlyIfTheyCanAffectIt(t *testing.T) {
	for _, c := range []struct {
		name     string
		exiting  bool
		bid      fixed.Value
		want     fixed.Value
		requests string
	}{
		{"a new stop", false, 100 * fixed.One, 0, "D"},
		{"an exit", true, 100 * fixed.One, 100 * fixed.One, "AD"},
		{"an exit without a bid", true, 0, 99 * fixed.One, "AD"},
	} {
		r := newRig()
		r.hold()
		r.bid = 99 * fixed.One
		r.Params.StopStepBps = 100
		r.State.Strategy.Stop = 90 * fixed.One
		if c.exiting {
			r.State.Exit = "stop loss"
		}
		var got fixed.Value
		r.Lease = func() core.LeaseState { return core.LeaseHeld }
		r.CommitTook = func() time.Duration { return 0 }
		r.CommitStep = func(step *core.Step, _ *core.State) (uint64, string, error) {
			got = step.Obs.Reading.Bid
			return 2, "s", nil
		}
		acted, err := r.Execute(core.StepObservation{Reading: core.Reading{Bid: c.bid}})
		must(t, err)
		if !acted || got != c.want || r.requests != c.requests {
			t.Errorf("%s: want a step with a bid of %s and the requests %q, got %t, %s and %q",
				c.name, c.want, c.requests, acted, got, r.requests)
		}
	}
}

func TestReplyWithoutAStatusLeavesTheOrderOpen(t *testing.T) {
	r := newRig()
	r.open(core.Buy)
	must(t, r.Apply(&execution.Reply{}))
	if r.State.Open == nil {
		t.Error("want the order open")
	}
}

func TestVenueWithoutABidHasABidOfZero(t *testing.T) {
	r := newRig()
	r.bid = 7
	r.Venue = struct{ venue.Venue }{r.Venue}
	if got := r.Bid(t.Context()); got != 0 || r.HasBid() {
		t.Errorf("want no bid, got %s", got)
	}
}

func TestExecuteTriesOnlyOneSell(t *testing.T) {
	r := newRig()
	r.hold()
	r.State.Exit = "stop loss"
	r.status.Result = core.Cancelled
	r.Lease = func() core.LeaseState { return core.LeaseHeld }
	r.CommitTook = func() time.Duration { return 0 }
	r.CommitStep = func(*core.Step, *core.State) (uint64, string, error) {
		if strings.Contains(r.requests, "D") {
			t.Fatal("want one sell, got a second")
		}
		return 2, "s", nil
	}
	_, err := r.Execute(core.StepObservation{})
	must(t, err)
	if r.requests != "AD" {
		t.Errorf("want the requests AD, got %q", r.requests)
	}
}
