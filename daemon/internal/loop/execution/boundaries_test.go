package execution_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// rig is an Executor with its venue and its clock. A tick has 2 s, and a price may be 3 s old.
type rig struct {
	*execution.Executor
	now, margin, buyTime time.Duration

	status     venue.OrderStatus // the response to every request about an order
	balanceErr string
	bid        fixed.Value
	bidErr     error
	requests   string // a letter for each: Account, Do, Query or Cancel
}

type rigVenue struct{ *rig }

func (v rigVenue) Name() string { return "test" }

func (v rigVenue) Account(context.Context) core.Account {
	v.requests += "A"
	return core.Account{Base: fixed.One, Err: v.balanceErr}
}

func (v rigVenue) respond(letter string) venue.OrderStatus {
	v.requests += letter
	return v.status
}

func (v rigVenue) Do(context.Context, venue.Order) venue.OrderStatus     { return v.respond("D") }
func (v rigVenue) Query(context.Context, venue.Order) venue.OrderStatus  { return v.respond("Q") }
func (v rigVenue) Cancel(context.Context, venue.Order) venue.OrderStatus { return v.respond("C") }

func (v rigVenue) Bid(context.Context, fixed.Value) (fixed.Value, error) { return v.bid, v.bidErr }

func newRig() *rig {
	r := &rig{margin: time.Hour, buyTime: time.Hour, status: venue.OrderStatus{Result: core.Pending}}
	r.Executor = execution.New(execution.Deps{
		State:     &core.State{Cash: 1000 * fixed.One},
		Commit:    func(*core.Outcome) (uint64, error) { return 2, nil },
		Margin:    func() time.Duration { return r.margin },
		BuyTime:   func() time.Duration { return r.buyTime },
		OnOutcome: func(venue.Order, *core.Outcome) {},
		Venue:     rigVenue{r},
		Params:    &core.Params{Freshness: guard.FreshnessLimits{MaxAgeMS: []int64{1000, 3000}}},
		Tick:      &config.Tick{Interval: time.Second, Deadline: 2 * time.Second},
		Clock: &execution.Clock{
			Wall: func() time.Time { return time.UnixMilli(1_000_000).Add(r.now) },
			Boot: func() time.Duration { return r.now },
			Within: func(ctx context.Context, _ time.Duration) (context.Context, context.CancelFunc) {
				return context.WithCancel(ctx)
			},
		},
		Log: logr.Discard(),
	})
	return r
}

// open makes an order of 1 at 100 the open intent. It expires at 2 s, and may arrive until 4 s.
func (r *rig) open(side core.Side) *core.Intent {
	if side == core.Sell {
		r.State.Position = core.Position{Qty: fixed.One, Cost: 100 * fixed.One}
		r.State.LastPrice = 100 * fixed.One
	}
	r.State.Open = &core.Intent{Seq: 1, ID: strings.Repeat("a", 32), Action: core.Action{
		Side: side, Qty: fixed.One, Limit: 100 * fixed.One, Reference: 100 * fixed.One, Expires: 1_002_000,
	}}
	return r.State.Open
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestLateOrderIsNotSubmitted(t *testing.T) {
	for _, c := range []struct {
		name                  string
		side                  core.Side
		took, margin, buyTime time.Duration
		want                  string
	}{
		{"a buy at the last moment", core.Buy, 2 * time.Second, 1, 1, "D"},
		{"a buy after the deadline", core.Buy, 2*time.Second + 1, 1, 1, ""},
		{"a buy as the Lease expires", core.Buy, 0, 0, 1, ""},
		{"a buy as the policy expires", core.Buy, 0, 1, 0, ""},
		{"a late sell without a policy", core.Sell, time.Hour, 1, 0, "D"},
		{"a sell as the Lease expires", core.Sell, 0, 0, 1, ""},
	} {
		r := newRig()
		r.open(c.side)
		r.now = time.Second + c.took
		r.margin = c.margin
		r.buyTime = c.buyTime
		must(t, r.Submit(time.Second))
		if r.requests != c.want || (r.State.Open != nil) != (c.want != "") {
			t.Errorf("%s: want the requests %q, got %q and the intent %+v", c.name, c.want, r.requests, r.State.Open)
		}
	}
}

func TestCancelNeedsTheLease(t *testing.T) {
	for margin, want := range map[time.Duration]string{0: "", 1: "C"} {
		r := newRig()
		r.open(core.Buy)
		r.margin = margin
		must(t, r.Cancel())
		if r.requests != want {
			t.Errorf("with %v of the Lease left: want the requests %q, got %q", margin, want, r.requests)
		}
	}
}

func TestOrderExpiresWithTheTickOrTheLease(t *testing.T) {
	for _, c := range []struct {
		interval, margin time.Duration
		want             int64
	}{
		{time.Second, time.Hour, 1_002_000},
		{3 * time.Second, time.Hour, 1_003_000},
		{time.Minute, time.Hour, 1_004_000},
		{time.Second, 1999 * time.Millisecond, 1_001_999},
		{time.Second, -time.Second, 1_000_000},
	} {
		r := newRig()
		r.Tick.Interval = c.interval
		r.margin = c.margin
		if got := r.Expires(r.Tick.OrderLife()); got != c.want {
			t.Errorf("interval %v, margin %v: want %d, got %d", c.interval, c.margin, c.want, got)
		}
	}
}

func TestNotFoundIsFinalOnlyOnceTheOrderCannotArrive(t *testing.T) {
	const last = 4 * time.Second
	for _, c := range []struct {
		name     string
		trigger  fixed.Value
		polls    []time.Duration
		wantOpen bool
	}{
		{"an order that may still arrive", 0, []time.Duration{last}, true},
		{"an order that cannot", 0, []time.Duration{last + 1}, false},
		{"a stop that is missed once", fixed.One, []time.Duration{time.Hour}, true},
		{"a stop that is first missed too early", fixed.One, []time.Duration{last, time.Hour}, true},
		{"a stop that is missed again too soon", fixed.One, []time.Duration{last + 1, last + 10*time.Second}, true},
		{"a stop that is missed twice", fixed.One, []time.Duration{last + 1, last + 1 + 10*time.Second}, false},
	} {
		r := newRig()
		r.open(core.Sell).Trigger = c.trigger
		r.status.Result = core.Ambiguous
		must(t, r.Submit(0))
		r.status.Result = core.NotFound
		for _, r.now = range c.polls {
			must(t, r.Poll(t.Context()))
		}
		if got := r.State.Open != nil; got != c.wantOpen {
			t.Errorf("%s: want open %t, got %t", c.name, c.wantOpen, got)
		}
	}
}

func TestUnknownStatusIsAnAnomalyOnceAPriceWouldBeStale(t *testing.T) {
	for _, c := range []struct {
		result  core.Result
		trigger fixed.Value
		now     time.Duration
		want    int
	}{
		{core.Ambiguous, 0, 7 * time.Second, 0},
		{core.Ambiguous, 0, 7*time.Second + 1, 1},
		{core.Ambiguous, fixed.One, time.Hour, 0},
		{core.Pending, 0, time.Hour, 0},
	} {
		r := newRig()
		r.open(core.Sell).Trigger = c.trigger
		r.status.Result = c.result
		must(t, r.Submit(0))
		r.now = c.now
		var o core.Observation
		r.Explain(&o, &execution.Reply{})
		if len(o.Events) != c.want {
			t.Errorf("%s, trigger %s, after %v: want %d anomalies, got %+v",
				c.result, c.trigger, c.now, c.want, o.Events)
		}
	}
}

func TestUnresolvedOrderHasItsWholeQuantityAndItsAge(t *testing.T) {
	for trigger, since := range map[fixed.Value]int64{0: 1_000_000, fixed.One: 1_000_500} {
		r := newRig()
		open := r.open(core.Sell)
		open.Trigger = trigger
		open.Booked.Qty = 2 * fixed.One
		r.status = venue.OrderStatus{Result: core.Ambiguous, Reason: "a\n" + strings.Repeat("b", 159)}
		r.now = 500 * time.Millisecond
		must(t, r.Submit(0))
		r.now = time.Second
		must(t, r.Poll(t.Context()))
		want := core.UnresolvedOrder{
			ID: open.ID, Side: core.Sell, Qty: 3 * fixed.One, Since: since,
			Err: "a " + strings.Repeat("b", 155) + "…",
		}
		if got := r.Unresolved(); got == nil || *got != want {
			t.Errorf("trigger %s: want %+v, got %+v", trigger, want, got)
		}
	}
}

func TestOnlyANewFaultOfAReadIsRetried(t *testing.T) {
	for _, c := range []struct {
		name, balanceErr string
		result           core.Result
		trigger          fixed.Value
		want             string // the requests of two ticks
	}{
		{"no fault", "", core.Pending, 0, "QA QA "},
		{"the balances", "down", core.Pending, 0, "QAAA QA "},
		{"an order", "", core.Ambiguous, 0, "QQQA QA "},
		{"a stop", "", core.Ambiguous, fixed.One, "QA QA "},
	} {
		r := newRig()
		r.open(core.Sell).Trigger = c.trigger
		r.balanceErr = c.balanceErr
		r.status.Result = c.result
		for range 2 {
			reply := r.Observe(t.Context())
			must(t, r.Apply(&reply))
			r.requests += " "
		}
		if r.requests != c.want {
			t.Errorf("%s: want the requests %q, got %q", c.name, c.want, r.requests)
		}
	}
}

func TestManualResolutionIsVerifiedAgain(t *testing.T) {
	for _, c := range []struct {
		name          string
		order         core.ResolvedOrder
		exiting       bool
		after, margin time.Duration
		want          string // the requests of two ticks
	}{
		{"too soon", core.ResolvedOrder{}, false, time.Minute - 1, 1, "AQA"},
		{"after a minute", core.ResolvedOrder{}, false, time.Minute, 1, "AQAQ"},
		{"without the Lease", core.ResolvedOrder{}, false, time.Minute, 0, "AA"},
		{"already verified", core.ResolvedOrder{Verified: true}, false, time.Minute, 1, "AA"},
		{"during an exit", core.ResolvedOrder{}, true, time.Minute, 1, "AA"},
		{"a stop during an exit", core.ResolvedOrder{Action: core.Action{Trigger: 1}}, true, time.Minute, 1, "ACAC"},
	} {
		r := newRig()
		r.State.Resolved = []core.ResolvedOrder{c.order}
		r.margin = c.margin
		if c.exiting {
			r.State.Exit = "stop loss"
		}
		r.Observe(t.Context())
		r.now = c.after
		r.Observe(t.Context())
		if r.requests != c.want {
			t.Errorf("%s: want the requests %q, got %q", c.name, c.want, r.requests)
		}
	}
}

func TestUnusableBidIsZero(t *testing.T) {
	for _, c := range []struct {
		name      string
		pool      bool
		held, bid fixed.Value
		err       error
		want      fixed.Value
	}{
		{"an exchange", false, 0, 7, nil, 7},
		{"a pool, with a position", true, 1, 7, nil, 7},
		{"a pool, while flat", true, 0, 7, nil, 0},
		{"a negative bid", false, 1, -1, nil, 0},
		{"an error", false, 1, 7, errors.New("down"), 0},
	} {
		r := newRig()
		r.Params.Pool = c.pool
		r.State.Position.Qty = c.held
		r.bid = c.bid
		r.bidErr = c.err
		if got := r.Bid(t.Context()); got != c.want {
			t.Errorf("%s: want %s, got %s", c.name, c.want, got)
		}
	}
}
