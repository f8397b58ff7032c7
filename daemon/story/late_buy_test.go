package story_test

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/story"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// overloaded is an exchange that holds back the first buy.
type overloaded struct {
	*agenttest.ChangingMarket
	held *venue.Order
}

func (*overloaded) Latency() httpx.Latency               { return httpx.Latency{} }
func (*overloaded) HasCopies(string) bool                { return false }
func (*overloaded) ExpectCopy(string)                    {}
func (*overloaded) CancelCopies(context.Context, string) {}

func (m *overloaded) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if m.held == nil {
		m.held = &o
		return venue.OrderStatus{Result: core.Ambiguous}
	}
	return m.ChangingMarket.Do(ctx, o)
}

// Each buy fits the daily loss limit, but the two together exceed it. The audit must still pass.
func TestLateBuyIsToldAsABuyAndASale(t *testing.T) {
	a := agenttest.New(t, "risk: {exchangeStop: true, stopLossBps: 300, maxLossPerDay: '5.5', maxTotalLoss: '50'}")
	m := &overloaded{ChangingMarket: a.UseChangingMarket()}
	a.UseVenue(m)
	a.Start()
	a.Until("a newer position with a stop", 200, a.Protected)
	m.held.Expires = a.Clock.Now().UnixMilli() + 1000
	m.Do(t.Context(), *m.held)
	a.Price = agenttest.At("97.1")
	a.Idle(time.Minute)
	a.CheckReplay()
	m.CheckBooks()
	var got []string
	for _, e := range read(t, a.Dir, story.Query{Now: a.Clock.Now()}).Entries {
		if e.Kind == story.Bought || e.Kind == story.Sold {
			got = append(got, e.Message)
		}
	}
	want := []string{
		"Bought 1 at 100 for 100.",
		"Bought 1 at 100 for 100.",
		"Sold 2 at 97.1 for 194.20, because the exchange executed a buy that the agent had given up as lost. " +
			"After fees, the trade lost 5.80 (0.58 % of the capital).",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
