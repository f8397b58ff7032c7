//nolint:contextcheck // helpers take the context of the test, whose bubble ends before it
package lease

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// expectTrades compares the number of trades on the Lease, and the last of them.
func expectTrades(t *testing.T, cl *cluster, count int, last ...string) {
	t.Helper()
	var got []string
	for _, e := range v1alpha1.TradeEventsOf(cl.current().Annotations) {
		got = append(got, fmt.Sprintf("%d.%d %s %s", e.Epoch, e.Number, e.Reason, e.Message))
	}
	if len(got) != count {
		t.Fatalf("expected %d trades, found %q", count, got)
	}
	if diff := cmp.Diff(last, got[count-len(last):]); diff != "" {
		t.Error(diff)
	}
}

func TestTradesOutliveTheirDaemonForAnHour(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		first := acquire(t, options(&link{cluster: cl}, "pod"))
		first.NoteTrade("Sold", "a")
		if err := first.Release(ctx, v1alpha1.Report{}); err != nil {
			t.Fatal(err)
		}
		second := acquire(t, options(&link{cluster: cl}, "pod"))
		defer crash(second)
		go beat(ctx, second)
		second.NoteTrade("Bought", "b")
		time.Sleep(59 * time.Minute)
		expectTrades(t, cl, 2, "1.1 Sold a", "2.1 Bought b")
		time.Sleep(2 * time.Minute)
		expectTrades(t, cl, 0)
	})
}

func TestTradesOfAFastAgentAreThinnedOutAndEndWithItsLast(t *testing.T) {
	bubble(t, func(t *testing.T, ctx context.Context) {
		cl := newCluster()
		h := acquire(t, options(&link{cluster: cl}, "pod"))
		go beat(ctx, h)
		for i := range 22 {
			h.NoteTrade("Sold", fmt.Sprint(i+1, "."))
		}
		time.Sleep(29 * time.Second)
		expectTrades(t, cl, 20, "1.20 Sold 20.")
		time.Sleep(12 * time.Second)
		expectTrades(t, cl, 20, "1.21 Sold 22. The agent trades too often for an Event each time, "+
			"so this is the last of 2 orders. kubectl tau trades lists all trades.")
		h.NoteTrade("Sold", "23.")
		if err := h.Release(ctx, v1alpha1.Report{}); err != nil {
			t.Fatal(err)
		}
		expectTrades(t, cl, 20, "1.22 Sold 23.")
	})
}
