package execution_test

import (
	"context"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// slowList is an exchange whose list of open orders takes some time.
type slowList struct {
	*exchangeVenue
	takes time.Duration
}

func (v slowList) OpenOrders(ctx context.Context) ([]venue.OpenOrder, error) {
	v.rig.now += v.takes
	return v.exchangeVenue.OpenOrders(ctx)
}

// The tick's deadline is 2 s, and the list is requested after 1 s.
func TestListOfOpenOrdersHasADeadlineOfItsOwn(t *testing.T) {
	for name, c := range map[string]struct {
		takes, maxAge time.Duration
		requests      string
	}{
		"the list takes its whole deadline":  {2 * time.Second, 3 * time.Second, "OD"},
		"the price expires meanwhile":        {2 * time.Second, 3*time.Second - time.Millisecond, "O"},
		"the machine sleeps during the list": {time.Hour, 24 * time.Hour, "O"},
	} {
		r := newRig()
		r.Venue = slowList{r.useExchange(), c.takes}
		r.Params.Freshness = guard.FreshnessLimits{MinQuorum: 1, MaxAgeMS: []int64{c.maxAge.Milliseconds()}}
		quotes := []guard.Quote{{Price: 100 * fixed.One, Published: r.Clock.Wall().UnixMilli()}}
		r.now = time.Second
		excused := r.PrepareBuy(t.Context(), t.Context(), quotes)
		r.open(core.Buy)
		must(t, r.Submit(excused))
		if r.requests != c.requests {
			t.Errorf("%s: want the requests %q, got %q", name, c.requests, r.requests)
		}
	}
}

// timedExchange is an exchange that measures its latency.
type timedExchange struct {
	*exchangeVenue
	slow bool
}

func (v timedExchange) Latency() httpx.Latency { return httpx.Latency{Slow: v.slow} }

func TestLeaseIsRenewedAfterTheListOfASlowExchange(t *testing.T) {
	for slow, want := range map[bool]string{false: "O", true: "OR"} {
		r := newRig()
		r.Venue = timedExchange{r.useExchange(), slow}
		r.Renew = func() { r.requests += "R" }
		r.PrepareBuy(t.Context(), t.Context(), nil)
		if r.requests != want {
			t.Errorf("slow %t: want %q, got %q", slow, want, r.requests)
		}
	}
}
