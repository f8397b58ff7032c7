package spot_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// keyed is an exchange whose API key can change. The trade began with the key "first".
type keyed struct {
	*exchange
	key string
	// trade has the trade's orders, and onAccount those of the current key's account.
	trade, onAccount []string
	// failsFor is the order whose lookup fails, or "".
	failsFor string
}

func newKeyed(t *testing.T) *keyed {
	k := &keyed{exchange: newExchange(t), key: "first", trade: []string{"stop", "buy"}}
	k.Driver = orderFinder{keyed: k}
	k.venue.CheckKeys(venue.KeyCheck{
		Proven:  "first",
		Current: func() string { return k.key },
		Orders:  func() []string { return k.trade },
	})
	return k
}

// orderFinder adds HasOrder to the scripted driver.
type orderFinder struct {
	spot.Driver
	keyed *keyed
}

func (f orderFinder) HasOrder(_ context.Context, id string) (bool, error) {
	f.keyed.calls = append(f.keyed.calls, "Has "+id)
	if id == f.keyed.failsFor {
		return false, errors.New("no room")
	}
	return slices.Contains(f.keyed.onAccount, id), nil
}

func TestChangedKeyMustFindAnOrderOfTheTrade(t *testing.T) {
	k := newKeyed(t)
	for _, step := range []struct {
		name           string
		change         func()
		calls, proven  string
		known, another bool
	}{
		{"the same key", func() {}, "", "first", true, false},
		{"another account, and room for one lookup", func() {
			k.key = "other"
			k.failsFor = "buy"
		}, "Has stop, Has buy", "first", false, false},
		{"room for the next", func() {
			k.failsFor = "stop"
			k.age += 3 * time.Second
		}, "Has buy", "first", false, true},
		{"a lookup that fails", func() { k.age += time.Minute }, "Has stop", "first", false, true},
		{"within the pause", func() { k.age += time.Minute - ms }, "", "first", false, true},
		{"after the pause", func() {
			k.failsFor = ""
			k.age += ms
		}, "Has stop, Has buy", "first", false, true},
		{"an unreadable key", func() { k.key = "" }, "", "first", false, true},
		{"the first key again", func() { k.key = "first" }, "", "first", true, false},
		{"the other key again", func() { k.key = "other" }, "Has stop, Has buy", "first", false, true},
		{"a rotated key in an outage", func() {
			k.key = "second"
			k.onAccount = []string{"buy"}
			k.failsFor = "stop"
		}, "Has stop", "first", false, false},
		{"the end of the outage", func() {
			k.failsFor = ""
			k.age += 3 * time.Second
		}, "Has stop, Has buy", "second", true, false},
		{"any key between two trades", func() {
			k.key = "other"
			k.trade = nil
		}, "", "other", true, false},
	} {
		step.change()
		k.calls = nil
		known := k.venue.Account(t.Context()).Err == ""
		calls := strings.Join(k.calls, ", ")
		if calls != step.calls || known != step.known {
			t.Errorf("%s: want the calls %q and known balances: %t, got %q and %t",
				step.name, step.calls, step.known, calls, known)
		}
		proven := k.venue.ProvenKey()
		another := k.venue.AnotherAccount()
		if proven != step.proven || another != step.another {
			t.Errorf("%s: want the proven key %q and another account: %t, got %q and %t",
				step.name, step.proven, step.another, proven, another)
		}
	}
}

func TestAnotherAccountGetsNoRequestButTheCheck(t *testing.T) {
	k := newKeyed(t)
	k.key = "other"
	ctx := t.Context()
	sell := venue.Order{ID: strings.Repeat("a", 32), Action: core.Action{Side: core.Sell, Qty: fixed.One}}
	if got := k.venue.Do(ctx, sell); !got.NotSent || !got.Transient {
		t.Errorf("Do: want a denial for now, got %+v", got)
	}
	for name, got := range map[string]venue.OrderStatus{
		"Query": k.venue.Query(ctx, sell), "Cancel": k.venue.Cancel(ctx, sell),
	} {
		if got.Result != core.Ambiguous {
			t.Errorf("%s: want an unknown status, got %+v", name, got)
		}
	}
	if got := k.venue.ValidateSell(ctx, sell); got.Known {
		t.Errorf("ValidateSell: want no result, got %+v", got)
	}
	_, errOpen := k.venue.OpenOrders(ctx)
	_, errOrders := k.venue.OrdersSince(ctx, 1)
	_, errTrades := k.venue.TradesSince(ctx, core.Covered{})
	if errOpen == nil || errOrders == nil || errTrades == nil {
		t.Errorf("want three lists to fail, got %v, %v and %v", errOpen, errOrders, errTrades)
	}
	if got := strings.Join(k.calls, ", "); got != "Has stop, Has buy" {
		t.Errorf("want only the check, got the calls %q", got)
	}
}

func TestFailedKeyCheckClaimsNoChange(t *testing.T) {
	k := newKeyed(t)
	k.failsFor = "stop"
	k.venue.CheckKeys(venue.KeyCheck{
		Current: func() string { return k.key },
		Orders:  func() []string { return k.trade },
	})
	k.equal("the error", "the exchange has not confirmed yet that this account has the agent's orders: no room",
		k.venue.Account(t.Context()).Err)
}
