package core_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestResolutionIsValidatedAgainstItsOrder(t *testing.T) {
	n := fixed.MustParse
	buy := core.Intent{
		Action: core.Action{Side: core.Buy, Qty: n("2"), Limit: n("101"), Reference: n("100"), Best: n("90")},
	}
	sell := core.Intent{
		Action: core.Action{Side: core.Sell, Qty: n("2"), Limit: n("99"), Reference: n("100"), Best: n("110")},
	}
	stop := core.Intent{
		Action: core.Action{Side: core.Sell, Qty: n("2"), Limit: n("95"), Reference: n("97"), Trigger: n("97")},
	}
	burn := core.Intent{Action: core.Action{Side: core.Burn, Qty: n("2")}}
	raisedByPool := sell
	raisedByPool.Limit = n("150")
	half := buy
	half.Qty = n("1")
	half.Booked = core.Booked{Qty: n("1"), Notional: n("99"), Fee: n("0.1")}
	for _, c := range []struct {
		order                 core.Intent
		qty, price, fee, want string
	}{
		{buy, "0", "0", "0", "cancelled []"},
		{buy, "2", "100", "0.2", "filled [{2 100 0.2 0 0}]"},
		{buy, "0.5", "101", "0", "partial [{0.5 101 0 0 0}]"},
		{buy, "2.1", "100", "0", "quantity must be"},
		{buy, "-1", "100", "0", "quantity must be"},
		{buy, "2", "101.1", "0", "price must be 90 to 101"},
		{buy, "2", "10", "0", "price must be 90 to 101"},
		{buy, "2", "100", "-1", "fee must be 0 to 200"},
		{buy, "2", "100", "201", "fee must be 0 to 200"},
		{buy, "2", "91", "0", "filled [{2 100 0 0 0}]"}, // a stated gain is not booked
		{sell, "2", "109", "0", "filled [{2 100 0 0 0}]"},
		{sell, "2", "98", "0", "price must be 99 to 110"},
		{sell, "2", "1000", "0", "price must be 99 to 110"},
		{raisedByPool, "2", "110", "0", "filled"},
		{stop, "2", "94.05", "0", "filled [{2 94.05 0 0 0}]"},
		{stop, "2", "94.04", "0", "price must be 94.05 to 194"},
		{stop, "2", "970", "0", "price must be"},
		{half, "0", "0", "0", "the 1 already booked"},
		{half, "1", "99", "0.1", "partial []"},
		{half, "2", "100", "0.3", "filled [{1 101 0.2 0 0}]"},
		{burn, "2", "0", "0", "filled []"},
		{burn, "1", "0", "0", "a burn must have the quantity 2"},
	} {
		r := core.Resolution{Total: core.Fill{Qty: n(c.qty), Price: n(c.price), Fee: n(c.fee)}}
		result, fills, err := r.Outcome(&c.order)
		got := fmt.Sprint(result, " ", fills)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s stated as %+v: want %q, got %q", c.order.Side, r.Total, c.want, got)
		}
	}
}

// Without a baseline, the owner's coins can't be told from the agent's. A burn moves no coins of the position.
func TestResolutionIgnoresABalanceThatShowsNothing(t *testing.T) {
	for side, foreign := range map[core.Side]core.Foreign{core.Buy: {}, core.Burn: {Known: true}} {
		s := core.State{Foreign: foreign}
		order := &core.Intent{Action: core.Action{Side: side, Qty: 2 * fixed.One}}
		if err := s.CheckBalance(order, nil, &core.Account{Base: 50 * fixed.One}); err != nil {
			t.Errorf("a %s that was not executed: want no error, got %v", side, err)
		}
	}
}

// The account held 50 foreign coins before an order for 2. Before the sell, the position was 2.
func TestResolutionMustFitTheBalance(t *testing.T) {
	n := fixed.MustParse
	for _, c := range []struct {
		side                  core.Side
		balance, qty, baseFee string
		fits                  bool
	}{
		{core.Buy, "52", "2", "0", true},
		{core.Buy, "50", "2", "0", false}, // it would sell foreign coins
		{core.Buy, "52", "0", "0", false}, // it would buy again
		{core.Buy, "51", "1", "0", true},
		{core.Buy, "51.998", "2", "0", false},
		{core.Buy, "51.998", "2", "0.002", true},
		{core.Buy, "90", "2", "0.002", true}, // after a deposit
		{core.Buy, "10", "0", "0", true},     // after a withdrawal
		{core.Sell, "50", "2", "0", true},
		{core.Sell, "50", "0", "0", false},
		{core.Sell, "52", "2", "0", false},
		{core.Sell, "52", "0", "0", true},
	} {
		s := core.State{Foreign: core.Foreign{Qty: n("50"), Known: true}}
		if c.side == core.Sell {
			s.Position.Qty = n("2")
		}
		order := &core.Intent{Action: core.Action{Side: c.side, Qty: n("2")}}
		fills := []core.Fill{{Qty: n(c.qty), BaseFee: n(c.baseFee)}}
		if err := s.CheckBalance(order, fills, &core.Account{Base: n(c.balance)}); (err == nil) != c.fits {
			t.Errorf("%+v: got %v", c, err)
		}
		if err := s.CheckBalance(order, fills, &core.Account{Base: n(c.balance), Err: "down"}); err == nil {
			t.Errorf("%+v: want an error while the balances are unknown", c)
		}
	}
}

// The books hold a sell of 1 for 100.
func TestVenuesReportBooksAGainOnlyIfTheQuantityWasRight(t *testing.T) {
	for _, c := range []struct{ qty, notional, gain fixed.Value }{{1, 101, 1}, {1, 98, -2}, {2, 200, 0}, {0, 0, -100}} {
		w := newWorld(t, ownStrategy())
		w.state.Resolved = []core.ResolvedOrder{{
			Resolution: core.Resolution{ID: "id"},
			Action:     core.Action{Side: core.Sell},
			Booked:     core.Booked{Qty: one, Notional: 100 * one},
		}}
		o := w.observe("100")
		o.Verified = "id"
		o.Reported = &core.Booked{Qty: c.qty * one, Notional: c.notional * one}
		if w.tick(o); w.state.RealizedPnL != c.gain*one || w.state.Cash != w.state.Capital+c.gain*one {
			t.Errorf("%+v: got a PnL of %s and cash of %s", c, w.state.RealizedPnL, w.state.Cash)
		}
	}
}

func TestWriteOffCancelsTheBurn(t *testing.T) {
	s := core.State{Position: core.Position{Qty: one, Cost: one}, BurnArmed: true}
	if s = core.ApplyCommand(s, &core.Command{WriteOff: core.Fill{Qty: one, Price: 2 * one}}); s.Position.Qty != 0 ||
		s.BurnArmed {
		t.Errorf("want no position and no burn, got %+v", s)
	}
}
