package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestOnlyASellWithThePositionsTagIsAdopted(t *testing.T) {
	s := core.State{Fallback: &core.FallbackExit{ID: "ffff12345678"}}
	s.Position.Qty = fixed.One
	for id, want := range map[string]bool{"aaaa12345678": true, "aaaa02345678": false, "12345678aaaa": false} {
		got := new(core.Params).Adoption(&s, id, &core.Action{Side: core.Sell, Qty: fixed.One})
		if (got != nil) != want {
			t.Errorf("%s: want adopted: %t, got %+v", id, want, got)
		}
	}
}

func TestOnlyASellOfTheWholePositionIsAdoptedAsAnExit(t *testing.T) {
	for _, c := range []struct {
		side      core.Side
		qty, step string
		open      *core.Intent
		want      bool
	}{
		{core.Sell, "2", "0", nil, true},
		{core.Sell, "1.999999999", "0", nil, false},
		{core.Sell, "1.990000001", "0.01", nil, true},
		{core.Sell, "1.99", "0.01", nil, false},
		{core.Sell, "2.000000001", "0.01", nil, false},
		{core.Sell, "0", "5", nil, false},
		{core.Sell, "2", "0", &core.Intent{}, false},
		{core.Buy, "2", "0", nil, false},
	} {
		s := core.State{Open: c.open, Fallback: &core.FallbackExit{ID: "id"}}
		s.Position.Qty = fixed.MustParse("2")
		s.Precision.Step = fixed.MustParse(c.step)
		got := new(core.Params).Adoption(&s, "id", &core.Action{Side: c.side, Qty: fixed.MustParse(c.qty)})
		if (got != nil && !got.IsPartialExit()) != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestSmallerSellIsAdoptedAsAPartialExitUnlessItIsAStop(t *testing.T) {
	s := core.State{Fallback: &core.FallbackExit{ID: "id"}}
	s.Position.Qty = 4 * fixed.One
	listed := &core.Action{Side: core.Sell, Qty: fixed.One}
	after := core.ApplyCommand(s, &core.Command{MS: 7, Adopt: new(core.Params).Adoption(&s, "id", listed)})
	want := core.ScaleOut{KeepShare: fixed.MustParse("0.75"), Bought: 4 * fixed.One, Tries: 1, TriedMS: 7}
	if after.Strategy.ScaleOut != want || after.Exit != "" || after.Open.Qty != fixed.One {
		t.Errorf("want %+v and no exit, got %+v", want, after)
	}
	listed.Trigger = fixed.One
	if got := new(core.Params).Adoption(&s, "id", listed); got != nil {
		t.Errorf("want no stop for a partial exit, got %+v", got)
	}
}
