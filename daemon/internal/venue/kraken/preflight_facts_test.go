package kraken

import (
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

func (d *trader) expectPreflight(state v1alpha1.PreflightState, finding string) {
	d.T.Helper()
	if r := d.Report(v1alpha1.PhaseRunning); r.Preflight != state || !strings.Contains(r.PreflightFindings, finding) {
		d.T.Fatalf("expected the preflight %s with %q, found %s: %s", state, finding, r.Preflight, r.PreflightFindings)
	}
}

func (d *trader) preflights() int {
	return len(slices.DeleteFunc(d.server.Log(), func(call string) bool {
		return !strings.HasPrefix(call, "GetApiKeyInfo")
	}))
}

func TestPreflightTradesNothingAndDelaysNoBuy(t *testing.T) {
	d := startTrader(t)
	d.Tick(1)
	d.expectPreflight(v1alpha1.PreflightPassed, "every check passed")
	if orders := d.server.Orders(); len(orders) > 0 {
		t.Fatalf("expected no order, found %+v", orders)
	}
	d.Until("a buy", 10, d.Holding)
	if d.State().Tick != 3 || d.preflights() != 1 {
		t.Errorf("expected one preflight and a buy at tick 3, as on paper, found %d and tick %d",
			d.preflights(), d.State().Tick)
	}
}

func TestFailedPreflightBlocksBuysUntilItPasses(t *testing.T) {
	rights := []string{"query-funds", "query-open-trades", "query-closed-trades", "modify-trades", "close-trades"}
	fault := func(f krakentest.Fault) func(*krakentest.Server) {
		f.Times = -1
		f.Unexecuted = true
		return func(s *krakentest.Server) { s.Fail(f) }
	}
	for finding, cause := range map[string]func(*krakentest.Server){
		"lacks Cancel/Close Orders": func(s *krakentest.Server) { s.SetPermissions(rights[:4]...) },
		"feeBpsBuy: 80":             func(s *krakentest.Server) { s.SetFee(80) },
		"status is post_only":       func(s *krakentest.Server) { s.SetStatus("post_only") },
		"fee: the request failed":   fault(krakentest.Fault{Method: "TradeVolume", Status: 520}),
		"Trading agreement": fault(krakentest.Fault{
			Method: krakentest.ValidateOrder,
			Errors: []string{"EOrder:Trading agreement required"},
		}),
	} {
		t.Run(finding, func(t *testing.T) {
			d := newTrader(t, func(o *krakentest.Options) {
				o.Calls = 15
				o.CallsPerSecond = 0.33
			})
			cause(d.server)
			d.Start()
			d.Tick(20)
			d.expectPreflight(v1alpha1.PreflightFailed, finding)
			if r := d.Report(v1alpha1.PhaseRunning); len(d.server.Orders()) > 0 || r.Anomaly != nil {
				t.Fatalf("expected no order and no anomaly, found %+v and %+v", d.server.Orders(), r)
			}
			d.server.Heal()
			d.server.SetFee(26)
			d.server.SetStatus("online")
			d.server.SetPermissions(append(rights, "withdraw-funds")...)
			d.Until("a buy", 20, d.Holding)
			d.expectPreflight(v1alpha1.PreflightWarning, "may withdraw")
			d.reconcile()
			if calls := strings.Join(d.server.Log(), "\n"); strings.Contains(calls, "Rate limit") {
				t.Errorf("expected to stay within the rate limit, found\n%s", calls)
			}
		})
	}
}

func TestPreflightWaitsForTheExit(t *testing.T) {
	d := startTrader(t)
	d.Until("a buy", 10, d.Holding)
	d.Restart()
	d.server.SetPermissions("query-funds", "query-open-trades", "query-closed-trades", "modify-trades")
	d.Tick(1)
	d.expectPreflight(v1alpha1.PreflightPending, "once no position is held")
	blocks := d.Report(v1alpha1.PhaseRunning).Blocks
	if b := blocks[len(blocks)-1]; b.Code != "PreflightNotPassed" || b.Kind != v1alpha1.BlockTrade {
		t.Errorf("expected the wait for the preflight to be part of the trade, found %+v", blocks)
	}
	d.Until("the exit", 5, d.Flat)
	if d.preflights() != 1 {
		t.Errorf("expected only the first process's preflight before the exit, found %q", d.server.Log())
	}
	d.Tick(10)
	d.expectPreflight(v1alpha1.PreflightFailed, "Cancel/Close Orders")
	r := d.Report(v1alpha1.PhaseRunning)
	if !d.Flat() || !strings.Contains(r.Decision, "the account checks have not passed yet") {
		t.Errorf("expected no position, and a decision with the reason, found %+v", r)
	}
}

func TestFillAboveTheConfiguredFeeRepeatsThePreflight(t *testing.T) {
	d := startTrader(t)
	d.Tick(1)
	d.server.SetFee(80)
	d.Until("a buy", 10, d.Holding)
	d.expectPreflight(v1alpha1.PreflightPending, "a buy paid 80 bps")
	d.Until("the exit", 10, d.Flat)
	orders := len(d.server.Orders())
	d.Tick(10)
	d.expectPreflight(v1alpha1.PreflightFailed, "feeBpsBuy: 80")
	if found := len(d.server.Orders()); found != orders {
		t.Errorf("expected no further order, found %d", found-orders)
	}
}

func TestRefusedMethodIsUnknownAndBlocksNothing(t *testing.T) {
	d := startTrader(t)
	d.server.Fail(krakentest.Fault{Method: "GetApiKeyInfo", Errors: []string{"EGeneral:Unknown method"}})
	d.Until("a buy", 10, d.Holding)
	d.expectPreflight(v1alpha1.PreflightPassed, "could not check permissions, withdrawals")
}
