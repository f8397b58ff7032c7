package core_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// The market is at 100, and the slippage is 1 %. A retry has 2 %.
func TestPoolRaisesTheLimitOfTheFirstSale(t *testing.T) {
	type terms struct{ Limit, Best string }
	for _, c := range []struct {
		name, bid, recentHigh string
		exchange, retry       bool
		want                  terms
	}{
		{name: "the pool pays more", bid: "111", recentHigh: "100", want: terms{"109.89", "122.1"}},
		{name: "it pays a little more", bid: "100.1", recentHigh: "100", want: terms{"99.099", "110.11"}},
		{name: "it pays less", bid: "99.5", recentHigh: "100", want: terms{"99", "110"}},
		{name: "its bid is unknown", bid: "0", recentHigh: "100", want: terms{"99", "110"}},
		{name: "a retry", bid: "111", recentHigh: "100", retry: true, want: terms{"98", "122.1"}},
		{name: "an exchange", bid: "111", recentHigh: "0", exchange: true, want: terms{"99", "110"}},
		{name: "the band is at its widest", bid: "120", recentHigh: "100", want: terms{"118.8", "132"}},
		{name: "the node invents a bid", bid: "1000", recentHigh: "100", want: terms{"990", "132"}},
		{name: "the market fell by 1 %", bid: "101", recentHigh: "101.01010101", want: terms{"99.99", "111.1"}},
		{name: "it fell further", bid: "101", recentHigh: "101.02", want: terms{"99", "111.1"}},
		{name: "the limit is at the old price", bid: "110", recentHigh: "108.9", want: terms{"99", "121"}},
		{name: "the limit is above it", bid: "110", recentHigh: "108.89", want: terms{"108.9", "121"}},
	} {
		p := ownStrategy()
		p.Pool = !c.exchange
		p.Costs.SlippageBps = 100
		w := holder(t, p)
		w.state.SellTried = c.retry
		o := w.observe("100")
		o.Account.Bid = fixed.MustParse(c.bid)
		o.RecentHigh = fixed.MustParse(c.recentHigh)
		o.Flatten = true
		sale := w.tick(o).Action
		if diff := cmp.Diff(c.want, terms{sale.Limit.String(), sale.Best.String()}); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}
