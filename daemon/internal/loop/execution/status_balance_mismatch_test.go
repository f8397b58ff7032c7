package execution_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// exchangeVenue is a real exchange, with balances and open orders of its own. Each list of those is an O.
type exchangeVenue struct {
	venue.Venue
	rig     *rig
	base    fixed.Value
	open    []venue.OpenOrder
	openErr error
	// reallyOpen and statusErr are the response to IsOpen.
	reallyOpen bool
	statusErr  error
}

func (r *rig) useExchange() *exchangeVenue {
	v := &exchangeVenue{Venue: rigVenue{r}, rig: r}
	r.Venue = v
	return v
}

func (v *exchangeVenue) Account(context.Context) core.Account {
	return core.Account{Base: v.base, Err: v.rig.balanceErr}
}

func (*exchangeVenue) HasOrder(context.Context, string) (bool, error) { return true, nil }

func (v *exchangeVenue) IsOpen(context.Context, string) (bool, error) {
	return v.reallyOpen, v.statusErr
}

func (v *exchangeVenue) OpenOrders(context.Context) ([]venue.OpenOrder, error) {
	v.rig.requests += "O"
	return v.open, v.openErr
}

func TestBalancesThatLackAnOpenStopsCoinsAreUnknown(t *testing.T) {
	for _, c := range []struct {
		name    string
		base    fixed.Value
		stop    venue.OrderStatus
		unknown bool
	}{
		{"the coins are there", fixed.One, venue.OrderStatus{Result: core.Pending}, false},
		{"no coins", 0, venue.OrderStatus{Result: core.Pending}, true},
		{"too few coins", fixed.One / 2, venue.OrderStatus{Result: core.Pending}, true},
		{"the stop has filled", 0, sold(fixed.One), false},
		{"it has filled in part", fixed.One / 2,
			venue.OrderStatus{Result: core.Pending, Fills: sold(fixed.One / 2).Fills}, false},
		{"it was cancelled", 0, venue.OrderStatus{Result: core.Cancelled}, false},
		{"it was edited", 0, venue.OrderStatus{Result: core.Pending, Edited: 95 * fixed.One}, false},
	} {
		r := newRig()
		r.useExchange().base = c.base
		r.open(core.Sell).Trigger = 90 * fixed.One
		r.status = c.stop
		if got := r.Observe(t.Context()).Account.Err; (got != "") != c.unknown {
			t.Errorf("%s: want unknown balances: %t, got the error %q", c.name, c.unknown, got)
		}
	}
}

func TestEmptyBuyStaysOpenWhileItsCoinsHaveArrived(t *testing.T) {
	const last = 4*time.Second + time.Minute // the buy may arrive until 4 s
	for _, c := range []struct {
		name string
		base fixed.Value // the owner has 5
		now  time.Duration
		open bool
	}{
		{"no coins have arrived", 5 * fixed.One, 0, false},
		{"too few to matter", 5*fixed.One + fixed.One/50, 0, false},
		{"some have arrived", 5*fixed.One + fixed.One/50 + 1, 0, true},
		{"the last moment of the dispute", 6 * fixed.One, last, true},
		{"they are the owner's after all", 6 * fixed.One, last + 1, false},
	} {
		r := newRig()
		r.useExchange().base = c.base
		r.State.Covered.Surplus = 5 * fixed.One
		r.open(core.Buy)
		r.crash()
		r.status.Result = core.Cancelled
		r.now = c.now
		must(t, r.Poll(t.Context()))
		if open := r.State.Open != nil; open != c.open {
			t.Errorf("%s: want an open buy: %t, got %t", c.name, c.open, open)
		}
	}
}

// The owner has 5 coins, and the stop for the position of 1 has vanished.
func TestDisputeAboutAHiddenFillEnds(t *testing.T) {
	for name, c := range map[string]struct {
		result     core.Result
		base       fixed.Value
		balanceErr string
		open       bool
	}{
		"not while nothing changes": {core.NotFound, 5 * fixed.One, "", true},
		"not with a deposit":        {core.NotFound, 8 * fixed.One, "", true},
		"not with a withdrawal":     {core.NotFound, 3 * fixed.One, "", true},
		"not with unknown balances": {core.NotFound, 6 * fixed.One, "down", true},
		"if the coins are back":     {core.NotFound, 6 * fixed.One, "", false},
		"if the stop was cancelled": {core.Cancelled, 5 * fixed.One, "down", false},
	} {
		r := newRig()
		v := r.useExchange()
		v.base = 5 * fixed.One
		r.State.Covered.Surplus = 5 * fixed.One
		r.open(core.Sell).Trigger = 90 * fixed.One
		r.State.Open.Stop.State = core.StopWorking
		r.status.Result = core.NotFound
		must(t, r.Poll(t.Context()))
		r.status = venue.OrderStatus{Result: c.result, External: true}
		v.base = c.base
		r.balanceErr = c.balanceErr
		for range 3 {
			r.now += time.Minute
			must(t, r.Poll(t.Context()))
		}
		if open := r.State.Open != nil; open != c.open {
			t.Errorf("%s: want an open stop: %t, got %t", name, c.open, open)
		}
	}
}

func TestBuyIsNotSubmittedBesideAnotherLedgersOrder(t *testing.T) {
	marked := core.OrderIDMark + strings.Repeat("0", 26)
	for id, want := range map[string]struct{ requests, unrecorded string }{
		marked:                   {"O", marked},
		strings.Repeat("ab", 16): {"OD", ""},
	} {
		r := newRig()
		r.useExchange().open = []venue.OpenOrder{{ID: id}}
		r.CheckOpenOrders(t.Context())
		r.open(core.Buy)
		must(t, r.Submit(0))
		if r.requests != want.requests || r.Unrecorded().ID != want.unrecorded {
			t.Errorf("%s: want %+v, got the requests %q and %+v", id, want, r.requests, r.Unrecorded())
		}
	}
}

func TestOwnOrderIsNeverAStray(t *testing.T) {
	type result struct {
		waits    bool
		messages int
	}
	notFound := venue.OrderStatus{Result: core.NotFound}
	for name, c := range map[string]struct {
		end       venue.OrderStatus
		later     time.Duration
		open      bool
		statusErr error
		want      result
	}{
		"it has just ended":       {sold(fixed.One), time.Minute - 1, true, nil, result{}},
		"only the list lags":      {sold(fixed.One), time.Hour, false, nil, result{}},
		"its status is unknown":   {sold(fixed.One), time.Minute, false, errors.New("busy"), result{true, 0}},
		"it is really open":       {sold(fixed.One), time.Minute, true, nil, result{true, 1}},
		"its end was unconfirmed": {notFound, 0, true, nil, result{true, 1}},
	} {
		var got result
		r := newRig()
		r.OnLeft = func(execution.LeftOrder) { got.messages++ }
		v := r.useExchange()
		r.open(core.Sell).ID = core.OrderIDMark + strings.Repeat("0", 26)
		v.open = []venue.OpenOrder{{ID: r.State.Open.ID}}
		v.reallyOpen = c.open
		v.statusErr = c.statusErr
		r.status = c.end
		r.now = time.Minute
		must(t, r.Poll(t.Context()))
		r.now += c.later
		r.CheckOpenOrders(t.Context())
		must(t, r.Poll(t.Context()))
		got.waits = !r.Resolved()
		if got != c.want || r.Unrecorded().ID != "" {
			t.Errorf("%s: want %+v and no stray, got %+v and %+v", name, c.want, got, r.Unrecorded())
		}
		v.reallyOpen = false
		v.statusErr = nil
		must(t, r.Poll(t.Context()))
		if !r.Resolved() {
			t.Errorf("%s: want no wait once the order has ended, got %q", name, r.Reconciling())
		}
	}
}

func TestBuyWaitsForTheListOfOpenOrders(t *testing.T) {
	r := newRig()
	v := r.useExchange()
	v.openErr = errors.New("busy")
	r.CheckOpenOrders(t.Context())
	r.open(core.Buy)
	must(t, r.Submit(0))
	must(t, r.Poll(t.Context()))
	if r.requests != "OO" || r.Reconciling() != "busy" {
		t.Fatalf("want two lists, no order and a wait, got the requests %q and %q", r.requests, r.Reconciling())
	}
	v.openErr = nil
	must(t, r.Poll(t.Context()))
	if !r.Resolved() {
		t.Errorf("want the wait to end, got %q", r.Reconciling())
	}
}
