package kraken

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// restingStop places a stop of 0.1 at 1900, with a limit of 1800. It is to get the next trigger and limit.
func (m *market) restingStop(trigger, limit string) venue.Order {
	m.t.Helper()
	stop := m.order(core.Sell, "0.1", "1800")
	stop.Trigger = val("1900")
	if got := m.do(stop); got.Result != core.Pending {
		m.t.Fatalf("expected a resting stop, found %+v", got)
	}
	stop.Next = stop.Action
	stop.Next.Trigger = val(trigger)
	stop.Next.Limit = val(limit)
	if stop.Next.Trigger > 0 {
		stop.Successor = stop.Next
	}
	return stop
}

// amendResult is what a change of the stop has led to. Amends omits those that a fault has kept from the exchange.
type amendResult struct {
	Result          core.Result
	Changed         bool
	Amends, Cancels int
}

func (m *market) amend(stop venue.Order) amendResult {
	got := m.venue.Cancel(m.ctx(), stop)
	calls := m.calls()
	return amendResult{
		got.Result, got.Changed != nil, strings.Count(calls, "AmendOrder"), strings.Count(calls, "CancelOrder"),
	}
}

func refusal(text string) krakentest.Fault {
	return krakentest.Fault{Method: "AmendOrder", Errors: []string{text}, Unexecuted: true}
}

func TestMoveMeetsEachErrorOfAnAmend(t *testing.T) {
	moved := func(amends int) amendResult { return amendResult{core.Pending, true, amends, 0} }
	kept := amendResult{core.Pending, false, 0, 0}
	swapped := amendResult{core.Cancelled, false, 0, 1}
	for name, c := range map[string]struct {
		fault krakentest.Fault
		want  amendResult
	}{
		"none":                             {krakentest.Fault{Method: "AmendOrder"}, moved(1)},
		"busy":                             {refusal("EService:Busy"), moved(1)},
		"the copy finds nothing to change": {krakentest.Fault{Method: "AmendOrder", Status: 502}, moved(2)},
		"a rate limit":                     {refusal("EOrder:Rate limit exceeded"), kept},
		"a late arrival":                   {refusal("EGeneral:Invalid arguments:deadline"), swapped},
		"invalid arguments":                {refusal("EGeneral:Invalid arguments"), swapped},
		"an undocumented error":            {refusal("EOrder:Something new"), swapped},
		"an unknown order":                 {refusal("EOrder:Unknown order"), swapped},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket(t, nil)
			stop := m.restingStop("1950", "1850")
			m.server.Fail(c.fault)
			if diff := cmp.Diff(c.want, m.amend(stop)); diff != "" {
				t.Errorf("(-want +got):\n%s\nafter %s", diff, m.calls())
			}
			if all := m.server.Orders(); len(all) != 1 || (all[0].Trigger == val("1950")) != c.want.Changed {
				t.Errorf("expected one order, moved: %t, found %+v", c.want.Changed, all)
			}
		})
	}
}

func TestSaleOfATriggeredStopFallsBackOnItsLimit(t *testing.T) {
	for amends, want := range map[string]amendResult{
		"":            {core.Filled, true, 1, 0},
		"limit":       {core.Filled, true, 2, 0},
		"untriggered": {core.Cancelled, false, 2, 1},
	} {
		m := newMarket(t, nil)
		m.server.Change(func(r *rules) { r.Amends = amends })
		stop := m.restingStop("0", "1690")
		m.server.SetBook([]krakentest.Level{{Price: val("1700"), Qty: val("1")}}, nil)
		if diff := cmp.Diff(want, m.amend(stop)); diff != "" {
			t.Errorf("%q (-want +got):\n%s\nafter %s", amends, diff, m.calls())
		}
	}
}

func TestAccessShowsAFailedAmendAsAFailedStop(t *testing.T) {
	for text, want := range map[string]struct{ refusal, outage bool }{
		"EGeneral:Permission denied":               {refusal: true},
		"EOrder:Rate limit exceeded":               {outage: true},
		"EGeneral:Invalid arguments":               {},
		"EOrder:No amendable parameters specified": {},
	} {
		m := newMarket(t, nil)
		stop := m.restingStop("1950", "1850")
		m.server.Fail(refusal(text))
		stop.Successor = core.Action{} // The validation of a new stop would end the fault.
		m.venue.Cancel(m.ctx(), stop)
		if got := m.venue.Access(); (got.Refusal != "") != want.refusal || (got.Outage != "") != want.outage {
			t.Errorf("%s: expected %+v, found %+v after %s", text, want, got, m.calls())
		}
	}
}
