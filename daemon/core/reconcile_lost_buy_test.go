package core_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

var lostBuy = core.Action{Side: core.Buy, Qty: one, Limit: 100 * one, Reference: 100 * one}

// afterLostBuys returns an agent that has given up a buy for each letter of ids.
func afterLostBuys(t *testing.T, ids string) *world {
	w := newWorld(t, ownStrategy())
	for _, id := range ids {
		w.state.Open = &core.Intent{Action: lostBuy, ID: string(id)}
		w.respond(core.Outcome{Result: core.Cancelled, Transient: true, Lost: true})
	}
	return w
}

func lostIDs(s *core.State) (ids string) {
	for _, buy := range s.LostBuys {
		ids += buy.ID
	}
	return ids
}

func TestBooksRememberTheLastThreeLostBuys(t *testing.T) {
	for lost, want := range map[string]string{"": "", "a": "a", "abc": "abc", "abcd": "bcd"} {
		w := afterLostBuys(t, lost)
		w.state.Open = &core.Intent{Action: lostBuy, ID: "unfilled"}
		w.respond(core.Outcome{Result: core.Cancelled})
		if got := lostIDs(new(core.StateOf(w.state.BooksToRecord()))); got != want {
			t.Errorf("after %q: want %q, got %q", lost, want, got)
		}
	}
}

func TestOnlyALostBuyWithItsOwnTermsIsAdopted(t *testing.T) {
	larger := lostBuy
	larger.Qty++
	type result struct {
		Open, Lost string
		Exit       reason.Code
	}
	for _, c := range []struct {
		name  string
		adopt core.Adoption
		open  *core.Intent
		want  result
	}{
		{"the oldest", core.Adoption{ID: "b", Action: lostBuy}, nil, result{"b", "cd", reason.LateBuy}},
		{"the newest", core.Adoption{ID: "d", Action: lostBuy}, nil, result{"d", "bc", reason.LateBuy}},
		{"a forgotten one", core.Adoption{ID: "a", Action: lostBuy}, nil, result{"", "bcd", ""}},
		{"other terms", core.Adoption{ID: "b", Action: larger}, nil, result{"", "bcd", ""}},
		{"an order is open", core.Adoption{ID: "b", Action: lostBuy}, &core.Intent{ID: "x"}, result{"x", "bcd", ""}},
	} {
		before := afterLostBuys(t, "abcd").state
		before.Open = c.open
		s := core.ApplyCommand(before, &core.Command{MS: 7, Adopt: &c.adopt})
		got := result{Lost: lostIDs(&s), Exit: s.Exit}
		if s.Open != nil {
			got.Open = s.Open.ID
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", c.name, diff)
		}
		if got := lostIDs(&before); got != "bcd" {
			t.Errorf("%s: want the earlier state unchanged, got the lost buys %q", c.name, got)
		}
	}
}

func TestLateBuyIsSoldTogetherWithANewerPosition(t *testing.T) {
	w := changing(t)
	w.state.LostBuys = []core.LostBuy{{ID: "a", Action: lostBuy}}
	w.endStop(false)
	w.state = core.ApplyCommand(w.state, &core.Command{MS: w.ms, Adopt: &core.Adoption{ID: "a", Action: lostBuy}})
	w.settle(core.Filled, one)
	if sell := w.step("100", nil).Act; sell == nil || sell.Qty != 2*one || sell.Reason != reason.LateBuy {
		t.Errorf("want a sell of 2 for the late buy, got %+v", sell)
	}
}

func TestSellWithoutATraceIsLostAndNotRejected(t *testing.T) {
	for result, want := range map[core.Result]reason.Code{core.NotFound: reason.RequestLost, core.Rejected: ""} {
		w := changing(t)
		w.endStop(false)
		w.state.Exit = reason.StrategyFlat
		w.step("100", nil)
		w.respond(core.Outcome{Result: result})
		got := w.state.OutcomeAnomalies
		if len(got) != 1 || got[0].Code != core.OrderRejected || got[0].Reason != want {
			t.Errorf("%s: want OrderRejected with the reason %q, got %+v", result, want, got)
		}
	}
}
