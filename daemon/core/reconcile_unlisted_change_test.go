package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// afterCancel returns a holder of 1 coin at 100, whose account had 3 more coins and no further cash.
func afterCancel() *core.State {
	s := &core.State{}
	s.Position = core.Position{Qty: fixed.One, Cost: 100 * fixed.One, Entry: 100 * fixed.One}
	s.Position.Cancel = core.StopCancel{MS: 1, LastMS: 1, Before: core.Spare{Coins: 3 * fixed.One, Known: true}}
	s.LastPrice = 100 * fixed.One
	return s
}

func TestConversion(t *testing.T) {
	for _, c := range []struct{ coins, cash, bid, want string }{
		{"3", "99", "100", "1 at 99"},
		{"3.5", "49", "100", "0.5 at 98"},
		{"1", "297", "100", "1 at 99"},
		{"3", "90", "100", "1 at 90"},
		{"3", "100", "80", "1 at 100"},
		{"3", "72", "80", "1 at 72"},
		{"3", "500", "95", "1 at 95"},
		{"3", "89.9", "100", ""},
		{"3", "0", "100", ""},
		{"4", "100", "100", ""},
		{"5", "-100", "100", ""},
	} {
		a := &core.Account{Base: fixed.MustParse(c.coins), Quote: fixed.MustParse(c.cash)}
		var got string
		if sale := new(core.Params).Conversion(afterCancel(), a, fixed.MustParse(c.bid), 5); sale != nil {
			got = sale.Qty.String() + " at " + sale.ManualSale.Price.String()
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestConversionNeedsItsEvidence(t *testing.T) {
	for name, change := range map[string]func(*core.State){
		"no earlier balances":         func(s *core.State) { s.Position.Cancel.Before.Known = false },
		"a tick after the window":     func(s *core.State) { s.Covered.MS = core.SaleWindowMS + 2 },
		"a stop that may have filled": func(s *core.State) { s.Covered.Stop = "id" },
	} {
		s := afterCancel()
		change(s)
		a := &core.Account{Base: 3 * fixed.One, Quote: 99 * fixed.One}
		if sale := new(core.Params).Conversion(s, a, 0, 5); sale != nil {
			t.Errorf("%s: want no conversion, got %+v", name, sale)
		}
	}
}

func TestSplit(t *testing.T) {
	for _, c := range []struct{ coins, bid, wantPrice string }{
		{"40", "10", "100"},
		{"40", "7", "70"},
		{"40", "14", "100"}, // A gain is not booked.
		{"8", "50", "100"},
		{"40", "6.9", ""},
		{"40", "15", ""},
		{"40", "0", ""},
		{"8", "61", ""},
		{"7.5", "50", ""},
		{"4", "10", ""},
	} {
		a := &core.Account{Base: fixed.MustParse(c.coins)}
		var got string
		if command := afterCancel().Split(a, func() fixed.Value { return fixed.MustParse(c.bid) }); command != nil {
			got = command.WriteOff.Price.String()
		}
		if got != c.wantPrice {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
