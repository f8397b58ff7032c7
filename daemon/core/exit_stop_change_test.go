package core_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// changing returns the agent of protected, at a venue that changes the stop.
func changing(t *testing.T) *world {
	return protected(t, func(p *core.Params) { p.ChangesStop = true })
}

// respond applies an outcome of the open order at the world's time.
func (w *world) respond(out core.Outcome) {
	w.t.Helper()
	open := w.state.Open
	out.MS = w.ms
	out.Intent = open.Seq
	out.ID = open.ID
	out.Side = open.Side
	next, err := core.ApplyOutcome(w.state, &out)
	if err != nil {
		w.t.Fatal(err)
	}
	w.state = next
}

// resting returns an agent whose stop has just been changed into a sale with the limit 99.9.
func resting(t *testing.T) *world {
	w := changing(t)
	w.state.Exit = reason.StrategyFlat
	w.respond(core.Outcome{Result: core.Pending, Changed: w.step("100", nil).Change})
	return w
}

// requestOf names what a step asks of the exchange stop.
func requestOf(d core.Step) string {
	switch {
	case d.Cancel == "":
		return "keep"
	case d.Change == nil:
		return "swap"
	case d.Change.Trigger > 0:
		return "move to " + d.Change.Trigger.String()
	}
	return "sell at " + d.Change.Limit.String()
}

func TestStopIsChangedUnlessItMustBeSwapped(t *testing.T) {
	raise := func(w *world) { w.state.Strategy.Stop = val("99") }
	exit := func(w *world) { w.state.Exit = reason.StrategyFlat }
	for _, c := range []struct {
		name  string
		edits []func(*world)
		want  string
	}{
		{"nothing is new", nil, "keep"},
		{"the stop price has risen", []func(*world){raise}, "move to 99"},
		{"an exit is pending", []func(*world){exit}, "sell at 99.9"},
		{"the venue can't move it", []func(*world){raise, func(w *world) { w.params.ChangesStop = false }}, "swap"},
		{"the venue can't sell it", []func(*world){exit, func(w *world) { w.params.ChangesStop = false }}, "swap"},
		{"someone has edited it", []func(*world){exit, func(w *world) { w.state.Open.Stop.Edited = one }}, "swap"},
		{"it is for less", []func(*world){exit, func(w *world) { w.state.Open.Qty-- }}, "swap"},
		{"stops are turned off", []func(*world){func(w *world) { w.params.StopStepBps = 0 }}, "swap"},
		{"the coins are sold", []func(*world){func(w *world) { w.state.Position = core.Position{} }}, "swap"},
		{"the owner may have sold", []func(*world){exit, cancelledAgo(core.SaleWindowMS / 2)}, "swap"},
		{"that is too long ago", []func(*world){exit, cancelledAgo(core.SaleWindowMS + 1)}, "sell at 99.9"},
		{"that keeps no stop from moving", []func(*world){raise, cancelledAgo(0)}, "move to 99"},
		{"it is not confirmed", []func(*world){exit, inState(core.StopPendingNew)}, "keep"},
		{"a change is in flight", []func(*world){exit, inState(core.StopPendingCancel)}, "keep"},
	} {
		w := changing(t)
		for _, edit := range c.edits {
			edit(w)
		}
		if got := requestOf(w.step("100", nil)); got != c.want {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
	}
}

// cancelledAgo notes that the owner has cancelled an earlier stop that many milliseconds ago.
func cancelledAgo(ms int64) func(*world) {
	return func(w *world) { w.state.Position.Cancel = core.StopCancel{MS: w.ms - ms, LastMS: w.ms - ms} }
}

func inState(state core.StopState) func(*world) {
	return func(w *world) { w.state.Open.Stop.State = state }
}

func TestTickChangesTheStopIntoTheSale(t *testing.T) {
	w := changing(t)
	o := w.observe("100")
	o.Flatten = true
	o.Expires = 77
	d := w.tick(o)
	if d.Change == nil || d.Cancel != w.state.Open.ID || d.Action != nil {
		t.Fatalf("want only a change of the stop, got %+v", d)
	}
	want := core.StopStatus{State: core.StopPendingCancel, Next: *d.Change}
	if diff := cmp.Diff(want, w.state.Open.Stop); diff != "" {
		t.Error(diff)
	}
	if d.Change.Reason != reason.Flatten || d.Change.Expires != 77 || d.Change.Trigger != 0 {
		t.Errorf("want a sale for the flatten that expires at 77, got %+v", d.Change)
	}
}

func TestOnlyAConfirmedSaleCountsAsATry(t *testing.T) {
	w := changing(t)
	w.state.Exit = reason.StrategyFlat
	first := w.step("100", nil).Change
	w.respond(core.Outcome{Result: core.Pending})
	if s := w.state; s.SellTried || s.SaleRests() || s.Open.Stop.Next != *first {
		t.Fatalf("want a stop that remembers the failed change, and no try, got %+v", s.Open)
	}
	second := w.step("100", nil).Change
	w.respond(core.Outcome{Result: core.Pending, Changed: second})
	want := core.StopStatus{State: core.StopWorking, SellingMS: w.ms}
	if diff := cmp.Diff(want, w.state.Open.Stop); diff != "" {
		t.Error(diff)
	}
	if second.Forced || !w.state.SellTried || w.state.Open.Trigger != val("97") || w.state.Open.Limit != val("99.9") {
		t.Errorf("want one unforced try at 99.9 that keeps the trigger 97, got %+v", w.state.Open)
	}
}

func TestRestingSaleIsChangedAgainOrSwapped(t *testing.T) {
	for _, c := range []struct {
		price   string
		afterMS int64
		want    string
	}{
		{"99.9", 0, "keep"},
		{"99.9", 2999, "keep"},
		{"99.9", 3000, "swap"},
		{"99.9", -59_999, "keep"}, // The prices are older than the change.
		{"99.9", -60_000, "swap"}, // The clock has stepped back.
		{"99.899999999", 0, "sell at 97.901999999"},
		{"99.899999999", 3000, "sell at 97.901999999"},
	} {
		w := resting(t)
		since := w.state.Open.Stop.SellingMS
		d := w.step(c.price, func(o *core.StepObservation) {
			w.state.Open.Stop.SellingMS = max(since, o.Reading.MS) - c.afterMS
		})
		if got := requestOf(d); got != c.want {
			t.Errorf("at %s after %d ms: want %q, got %q", c.price, c.afterMS, c.want, got)
		}
	}
}

func TestRecoveredTermsRaiseTheStopOrResumeTheExit(t *testing.T) {
	type result struct {
		Trigger, StrategyStop string
		Exit                  reason.Code
		Rests                 bool
	}
	for _, c := range []struct {
		trigger, edited string
		want            result
	}{
		{"97.000000001", "97.000000001", result{"97.000000001", "97.000000001", "", false}},
		{"97", "97", result{"97", "0", "", false}},
		{"0", "97", result{"97", "0", reason.Recovered, true}},
	} {
		w := changing(t)
		terms := w.state.Open.Action
		terms.Trigger = val(c.trigger)
		terms.Reason = reason.Recovered
		w.respond(core.Outcome{Result: core.Pending, Changed: &terms, Edited: val(c.edited)})
		s := &w.state
		got := result{s.Open.Trigger.String(), s.Strategy.Stop.String(), s.Exit, s.SaleRests()}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("trigger %s: %s", c.trigger, diff)
		}
	}
}

func TestWithTermsKeepsTheQuantityAndATrigger(t *testing.T) {
	stop := core.Action{Qty: 4, Trigger: 97, Limit: 95}
	for _, c := range []struct {
		next *core.Action
		want core.Action
	}{
		{nil, stop},
		{&core.Action{Qty: 5, Trigger: 99, Limit: 96}, core.Action{Qty: 4, Trigger: 99, Limit: 96}},
		{&core.Action{Qty: 5, Limit: 104}, core.Action{Qty: 4, Trigger: 97, Limit: 104}},
	} {
		if diff := cmp.Diff(c.want, stop.WithTerms(c.next)); diff != "" {
			t.Error(diff)
		}
	}
}
