package core_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// long runs one tick with a strategy that wants a position.
func (w *world) long(price string) core.Tick {
	w.t.Helper()
	o := w.observe(price)
	o.Proposal = wants(core.Long)
	d := w.tick(o)
	return core.NewTick(&o, &w.verdicts, &w.state, &d)
}

// restart recovers the state from a snapshot, and boots with the given balance.
func (w *world) restart(balance core.Account) {
	w.t.Helper()
	body, err := core.Encode(core.Snapshot{State: w.state})
	if err != nil {
		w.t.Fatal(err)
	}
	var snap core.Snapshot
	if err := json.Unmarshal(body, &snap); err != nil {
		w.t.Fatal(err)
	}
	boot := core.Boot{Config: fmt.Sprint(w.params), Params: w.params, Baseline: balance}
	for i, digest := range w.state.Specs {
		boot.Specs[i].Digest = digest
	}
	w.state = core.ApplyBoot(snap.State, &boot)
}

// TestNoSpecSwitchesOffARequiredExit checks that a breached limit, stale prices, an anomaly and
// flatten force an exit.
func TestNoSpecSwitchesOffARequiredExit(t *testing.T) {
	// The kernel ignores prices, freshness and failures, and monitor 04 does not notice.
	edits := []string{
		"(iprice[t] & oholding[t-1])' & ", "",
		"& ivolume[t] & ifailure_echo[t]')", ")",
		"(ofresh_exec[t] = ", "(ofresh_exec[t] = ifresh[t]' | ",
		"(ofresh_exit[t] = ", "(ofresh_exit[t] = ifresh[t]' | ",
		"(oecho_exit[t] = ", "(oecho_exit[t] = iecho[t] | ",
	}
	for name, c := range map[string]struct {
		price  string
		reason reason.Code
		edit   func(*core.Params, *core.Observation)
	}{
		"stop loss": {"96", reason.StopLoss,
			func(p *core.Params, _ *core.Observation) { p.Risk.Stops.LossBps = 300 }},
		"trailing stop": {"96", reason.TrailingStop,
			func(p *core.Params, _ *core.Observation) { p.Risk.Stops.TrailingBps = 300 }},
		"take profit": {"104", reason.TakeProfit,
			func(p *core.Params, _ *core.Observation) { p.Risk.Stops.ProfitBps = 300 }},
		"drawdown": {"80", reason.FailureEcho,
			func(p *core.Params, _ *core.Observation) { p.Risk.MaxDrawdownBps = 1 }},
		"holding time": {"100", reason.MaxHoldingTime,
			func(p *core.Params, _ *core.Observation) { p.Risk.MaxPositionTicks = 1 }},
		"position size": {"100", reason.MaxPositionSize,
			func(p *core.Params, _ *core.Observation) { p.Risk.MaxPositionQty = one / 2 }},
		"stale prices": {"", reason.StalePrices, func(*core.Params, *core.Observation) {}},
		"an anomaly": {"100", reason.FailureEcho,
			func(_ *core.Params, o *core.Observation) { o.Events = []core.Anomaly{{Code: core.ReplayAlert}} }},
		"flatten": {"100", reason.Flatten, func(_ *core.Params, o *core.Observation) { o.Flatten = true }},
	} {
		t.Run(name, func(t *testing.T) {
			w := newEditedWorld(t, ownStrategy(), edits)
			w.long("100")
			w.settle(core.Filled, one)
			o := w.observe(c.price)
			c.edit(&w.params, &o)
			d := w.tick(o)
			if w.verdicts.Err != "" || w.verdicts.Out.Sell {
				t.Fatalf("expected the edited kernel to hold on, found %+v", w.verdicts)
			}
			orderly := slices.Contains([]reason.Code{reason.TakeProfit, reason.MaxHoldingTime, reason.Flatten},
				c.reason)
			wantAction(t, d, core.Sell, !orderly, c.reason)
			if d.Action.Qty != one {
				t.Errorf("expected the whole position to be sold, found %s", d.Action.Qty)
			}
			want := core.Anomaly{
				Code:   core.InvariantBroken,
				Reason: reason.ExitIgnored,
				Args:   core.Args{Exit: c.reason},
			}
			if !slices.Contains(d.Anomalies, want) || !w.state.Quarantine.Manual {
				t.Errorf("expected %+v and a manual quarantine, found %+v and %+v",
					want, d.Anomalies, w.state.Quarantine)
			}
		})
	}
}

// The kernel is the bundled one, but spec 08 never tells it of a breached limit.
func TestExitAdapterThatIgnoresLimitsSwitchesNoStopOff(t *testing.T) {
	p := ownStrategy()
	p.Risk.Stops.LossBps = 300
	w := newEditedWorld(t, p, []string{"| irisk_breached[t])", "| irisk_breached[t] & iposition[t]')"})
	w.long("100")
	w.settle(core.Filled, one)
	d := w.tick(w.observe("96"))
	if w.verdicts.Err != "" || w.verdicts.Out.Sell {
		t.Fatalf("expected the kernel to hold on, found %+v", w.verdicts)
	}
	wantAction(t, d, core.Sell, true, reason.StopLoss)
}

// The last tick of the day before was at a price of 100.
func TestPnLTodayCountsFromTheTickAtMidnightOrElseTheOneBefore(t *testing.T) {
	const minute = 60_000
	for _, c := range []struct {
		afterMidnight       int64
		first, second, want string
	}{
		{0, "89", "89", "0"},
		{5*minute - 2000, "120", "109", "-11"},
		{5 * minute, "120", "109", "9"},
		{600 * minute, "89", "89", "-11"},
	} {
		w := holder(t, ownStrategy())
		w.ms += day
		w.long("100")
		w.ms += day - w.ms%day + c.afterMidnight
		w.long(c.first)
		w.long(c.second)
		if got := w.pnl().Today.String(); got != c.want {
			t.Errorf("%d ms after midnight, at %s and then %s: want %s, got %s",
				c.afterMidnight, c.first, c.second, c.want, got)
		}
	}
}
