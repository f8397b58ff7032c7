package core_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestEachCrossCheckIsComparedWithItsGuard(t *testing.T) {
	for _, c := range []struct {
		name  string
		id    contract.ID
		holds bool
		price string
		want  bool
	}{
		{"profit, at a loss", contract.ProfitCrossCheck, true, "100", true},
		{"profit, at a gain", contract.ProfitCrossCheck, true, "100.5", true},
		{"profit, while flat", contract.ProfitCrossCheck, false, "100", false},
		{"profit, at the last good price", contract.ProfitCrossCheck, true, "", true},
		{"freshness", contract.FreshnessCrossCheck, false, "100", true},
		{"echo", contract.EchoCrossCheck, false, "100", true},
		{"cooldown", contract.CooldownCrossCheck, false, "100", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, testParams())
			if c.holds {
				w.enter()
			}
			before := w.state
			o := w.observe(c.price)
			disagrees := func(d core.Decision) bool {
				return slices.ContainsFunc(d.Anomalies, func(a core.Anomaly) bool {
					return a.Code == core.WitnessDisagreement && a.Args.Name == c.id.String()
				})
			}
			if d := w.tick(o); disagrees(d) {
				t.Fatalf("want no disagreement with the real spec, got %+v", d.Anomalies)
			}
			w.verdicts.Monitors[c.id] ^= 1
			_, d := core.Decide(&w.params, before, &o, core.Assess(&w.params, &before, &o), &w.verdicts)
			if disagrees(d) != c.want {
				t.Errorf("with the spec's output flipped, want a disagreement: %t, got %+v", c.want, d.Anomalies)
			}
		})
	}
}

func TestLockedNeedsEachOfItsConditions(t *testing.T) {
	for _, c := range []struct {
		name     string
		change   func(*core.State)
		cooldown bool
		want     bool
	}{
		{"the kernel sold", func(*core.State) {}, false, true},
		{"it was stopped out", func(s *core.State) {
			s.Kernel.Sell = false
			s.StoppedOut.Reason = "stop loss"
		}, false, true},
		{"nothing was sold", func(s *core.State) { s.Kernel.Sell = false }, false, false},
		{"a position is left", func(s *core.State) { s.Position.Qty = 1 }, false, false},
		{"an order is open", func(s *core.State) { s.Open = &core.Intent{} }, false, false},
		{"in quarantine", func(s *core.State) { s.Quarantine.Active = true }, false, false},
		{"a failure echoes", func(s *core.State) { s.Echo.Left = 1 }, false, false},
		{"the outcome had an anomaly", func(s *core.State) { s.OutcomeAnomalies = []core.Anomaly{{}} }, false, false},
		{"the nonce is clear", func(s *core.State) { s.Kernel.Nonce = false }, false, false},
		{"there is a cooldown", func(*core.State) {}, true, false},
	} {
		s := core.State{Kernel: contract.KernelOutputs{Sell: true, Nonce: true}}
		c.change(&s)
		var p core.Params
		if c.cooldown {
			p.CooldownTicks = 1
		}
		if got := s.Locked(&p); got != c.want {
			t.Errorf("%s: want Locked %t, got %t", c.name, c.want, got)
		}
	}
}

func TestBoundsOfAStatementAboutAPartlyBookedSell(t *testing.T) {
	// A sell of 2 with a limit of 40. One is booked at 100, with a fee of 0.1.
	order := &core.Intent{
		Action: core.Action{Side: core.Sell, Qty: one, Limit: 40 * one, Reference: 100 * one, Best: 110 * one},
		Booked: core.Booked{Qty: one, Notional: 100 * one, Fee: one / 10},
	}
	for _, c := range []struct{ qty, price, fee, wantPrice, wantErr string }{
		{"2", "49.999999999", "0.1", "", "price must be the average"},
		{"2", "50", "0.1", "", "price must be the average"}, // the second coin would have fetched nothing
		{"2", "50.000000001", "0.1", "0.000000002", ""},
		{"2", "110", "0.1", "100", ""}, // booked at best as the reference price
		{"2", "110.000000001", "0.1", "", "price must be 40 to 110"},
		{"1.5", "40", "0.1", "", "price must be the average"},
		{"1.5", "39.999999999", "0.1", "", "price must be 40 to 110"},
		{"1", "100", "0.1", "", ""},
		{"0.999999999", "100", "0.1", "", "quantity must be"},
		{"2.000000001", "100", "0.1", "", "quantity must be"},
		{"2", "90", "0.099999999", "", "fee must be"},
		{"2", "90", "180", "80", ""},
		{"2", "90", "180.000000001", "", "fee must be"},
	} {
		total := core.Fill{Qty: fixed.MustParse(c.qty), Price: fixed.MustParse(c.price), Fee: fixed.MustParse(c.fee)}
		_, fills, err := (&core.Resolution{Total: total}).Outcome(order)
		price := ""
		if len(fills) > 0 {
			price = fills[0].Price.String()
		}
		if price != c.wantPrice || (err == nil) != (c.wantErr == "") ||
			err != nil && !strings.HasPrefix(err.Error(), c.wantErr) {
			t.Errorf("%s at %s, fee %s: want a fill at %q and the error %q, got %q and %v",
				c.qty, c.price, c.fee, c.wantPrice, c.wantErr, price, err)
		}
	}
}
