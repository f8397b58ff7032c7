package paper_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
)

// stop sells 10 at 95, and not below 94. Its request expires after a second.
var stop = venue.Order{ID: "stop", Action: core.Action{
	Side: core.Sell, Qty: val("10"), Trigger: val("95"), Limit: val("94"), Reference: val("95"), Expires: 1000,
}}

func expectStatus(t *testing.T, what string, got venue.OrderStatus, result core.Result, fills ...core.Fill) {
	t.Helper()
	if got.Result != result || !slices.Equal(got.Fills, fills) {
		t.Fatalf("%s: expected %s with fills %v, found %+v", what, result, fills, got)
	}
}

func TestStopRestsAndThenFillsAtItsLimitOrBetter(t *testing.T) {
	for price, fill := range map[string]core.Fill{
		"95": {Qty: val("10"), Price: val("94.905"), Fee: val("1.8981")},
		"94": {Qty: val("10"), Price: val("94"), Fee: val("1.88")},
		"80": {Qty: val("10"), Price: val("94"), Fee: val("1.88")},
	} {
		now := time.UnixMilli(0)
		c := costs
		c.Now = func() time.Time { return now }
		v := paper.New(c, val("10"), val("1"))
		expectStatus(t, "placing", v.Do(t.Context(), stop), core.Pending)
		now = now.Add(time.Hour)
		v.SetPrice(val("95.01"), val("95.01"))
		expectStatus(t, "above the trigger", v.Query(t.Context(), stop), core.Pending)
		if got, _ := v.OpenOrders(t.Context()); !slices.Equal(got, []venue.OpenOrder{{ID: "stop", Stop: true}}) {
			t.Fatalf("expected the stop to be listed, found %+v", got)
		}
		v.SetPrice(val(price), val(price))
		v.SetPrice(val("94"), val("94"))
		expectStatus(t, "a cancel after "+price, v.Cancel(t.Context(), stop), core.Filled, fill)
	}
}

func TestStopLocksItsCoinsUntilItIsCancelled(t *testing.T) {
	v := paper.New(paper.Config{}, val("10"), 0)
	v.Do(t.Context(), stop)
	if got := v.Account(t.Context()); got.Base != val("10") {
		t.Fatalf("expected the locked coins to count, found %+v", got)
	}
	second := stop
	second.ID = "second"
	expectStatus(t, "a second stop", v.Do(t.Context(), second), core.Rejected)
	expectStatus(t, "a sell", v.Do(t.Context(), venue.Order{ID: "a", Action: sell("1", "100", "99")}), core.Rejected)
	expectStatus(t, "cancelling", v.Cancel(t.Context(), stop), core.Cancelled)
	v.SetPrice(val("90"), val("90"))
	expectStatus(t, "the next sell", v.Do(t.Context(), venue.Order{ID: "b", Action: sell("10", "90", "89")}),
		core.Filled, core.Fill{Qty: val("10"), Price: val("90")})
}

func TestRejectedStopNamesItsKind(t *testing.T) {
	v := paper.New(paper.Config{}, val("10"), 0)
	v.SetPrice(val("95"), val("95"))
	if got := v.Do(t.Context(), stop); got.Result != core.Rejected || !got.WouldTrigger || got.Transient {
		t.Errorf("at the trigger: expected a rejection that would have triggered, found %+v", got)
	}
	v = paper.New(paper.Config{RejectBps: fixed.BpsScale}, val("10"), 0)
	if got := v.Do(t.Context(), stop); got.Result != core.Rejected || got.WouldTrigger || !got.Transient {
		t.Errorf("a simulated fault: expected a transient rejection, found %+v", got)
	}
}

func TestPartlyFilledStopLocksOnlyItsRest(t *testing.T) {
	v := paper.New(paper.Config{}, val("7"), 0)
	o := stop
	o.Booked.Qty = val("4")
	v.Restore(o)
	expectStatus(t, "a sell of another coin", v.Do(t.Context(), venue.Order{ID: "a", Action: sell("1", "100", "99")}),
		core.Filled, core.Fill{Qty: val("1"), Price: val("100")})
}

func TestRestoredStopSellsWhatIsNotBooked(t *testing.T) {
	v := paper.New(paper.Config{}, val("6"), 0)
	o := stop
	o.Booked.Qty = val("4")
	v.Restore(o)
	got := v.Query(t.Context(), o)
	want := (venue.OrderStatus{Result: core.Pending})
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("expected %+v, found %+v", want, got)
	}
	v.SetPrice(val("94.5"), val("94.5"))
	expectStatus(t, "below the trigger", v.Query(t.Context(), o), core.Filled,
		core.Fill{Qty: val("6"), Price: val("94.5")})
}
