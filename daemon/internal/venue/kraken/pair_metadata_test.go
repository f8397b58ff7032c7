package kraken

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

func TestBalancesAsTheExchangeListsThem(t *testing.T) {
	for name, test := range map[string]struct {
		result            string
		base, held, quote fixed.Value
	}{
		"rewards count, staked coins do not": {
			`,"result":{"XETH":{"balance":"1","hold_trade":"1.5"},"ETH.F":{"balance":"2"},
			"ETH.S":{"balance":"4"},"ETH.B":{"balance":"8"},"USD.F":{"balance":"7"}}`,
			val("1.5"),
			val("1.5"),
			val("7"),
		},
		"beyond the fixed point": {`,"result":{"XETH":{"balance":"9300000000"},"ETH.F":{"balance":"9300000000"}}`,
			fixed.Max, 0, 0},
		"a debt":          {`,"result":{"XETH":{"balance":"1"},"ZUSD":{"balance":"-0.01"}}`, val("1"), 0, 0},
		"an empty object": {result: `,"result":{}`},
		"an empty array":  {result: `,"result":[]`},
		"no result":       {},
	} {
		m := newMarket(t, nil)
		m.server.Fail(krakentest.Fault{Method: "Assets", Times: -1, Status: 502})
		m.server.Fail(krakentest.Fault{Method: "BalanceEx", Body: `{"error":[]` + test.result + `}`})
		got := m.venue.Account(m.ctx())
		if got.Err != "" || got.Base != test.base || got.Held != test.held || got.Quote != test.quote {
			t.Errorf("%s: want %+v, got %+v", name, test, got)
		}
	}
}

func TestUnreadableClockIsUnknown(t *testing.T) {
	m := newMarket(t, nil)
	m.server.Fail(krakentest.Fault{Method: "Time", Body: `{"error":[],"result":{"rfc1123":"x"}}`})
	if got := m.venue.Account(m.ctx()); got.Err != "" || got.Base != val("1") || got.Server != 0 {
		t.Errorf("want the balances without a time, got %+v", got)
	}
}

func TestDescriptionIsReadAgainAsItAges(t *testing.T) {
	m := newMarket(t, nil)
	m.venue.Account(m.ctx())
	m.server.Change(func(r *krakentest.Rules) {
		r.Status = "post_only"
		r.OrderMinimum = val("0.5")
		r.BaseDecimals = 4
	})
	m.clock.Advance(assetsAge)
	want := core.Lot{Step: val("0.0001"), MinQty: val("0.5")}
	got := m.venue.Account(m.ctx())
	if got.MarketStatus != "post_only" || got.Lot != want || got.BaseUnit != want.Step {
		t.Errorf("want post_only and %+v, got %+v", want, got)
	}
	m.server.Fail(krakentest.Fault{Method: "AssetPairs", Status: 502})
	m.clock.Advance(pairAge)
	if got := m.venue.Account(m.ctx()); got.Err != "" || got.MarketStatus != "post_only" || got.Lot != want {
		t.Errorf("after an error: want the earlier description, got %+v", got)
	}
}

func TestClockIsReadAtTheAgentsPhaseAndCarriedOnBetween(t *testing.T) {
	m := newMarket(t, nil)
	m.config.Phase = 3 << 14 // a quarter of the period is left
	m.restart()
	m.venue.Account(m.ctx())
	m.server.Change(func(r *krakentest.Rules) { r.Skew = time.Hour })
	for minute, want := range []time.Duration{0, 0, time.Hour} {
		m.clock.Advance(time.Minute)
		got := m.venue.Account(m.ctx())
		if got.Server-got.Received != want.Milliseconds() || got.Received != m.clock.Now().UnixMilli() {
			t.Errorf("after %d minutes: want a skew of %v, got %+v", minute+1, want, got)
		}
	}
}

func TestDustIsDecidedByTheDescriptionNotByTheWords(t *testing.T) {
	for words, large := range map[string]core.Result{
		"EOrder:Order minimum not met": core.Rejected,
		"ETrade:User Locked":           core.Rejected,
		"EQuery:Invalid asset pair":    core.Rejected,
		"EOrder:Too tiny":              core.Ambiguous,
	} {
		for qty, want := range map[string]core.Result{"0.001": core.Dust, "0.1": large} {
			m := newMarket(t, nil)
			m.server.Fail(krakentest.Fault{Method: "AddOrder", Unexecuted: true, Errors: []string{words}})
			got := m.do(m.order(core.Sell, qty, "1990"))
			if got.Result != want || want != core.Dust && got.Reason != words {
				t.Errorf("%s, a sell of %s: want %s, got %+v", words, qty, want, got)
			}
		}
	}
}

// An order that arrives when it expires on our clock must not execute: the Lease may end then.
func TestOrderLivesAsLongWhateverTheExchangesClockShows(t *testing.T) {
	for _, skew := range []time.Duration{
		-time.Hour, -9300 * time.Millisecond, 0, 700 * time.Millisecond, 19 * time.Second, time.Hour,
	} {
		for late, want := range map[time.Duration]core.Result{
			17 * time.Second: core.Filled,
			20 * time.Second: core.Rejected,
		} {
			m := newMarket(t, nil)
			m.server.Change(func(r *krakentest.Rules) { r.Skew = skew })
			m.server.Fail(krakentest.Fault{Method: "AddOrder", Before: func() { m.clock.Advance(late) }})
			o := m.order(core.Sell, "0.1", "1990")
			if got := m.do(o); got.Result != want {
				t.Fatalf("skew %v, %v late: want %s, got %+v", skew, late, want, got)
			}
			if want == core.Filled {
				if ids, err := m.venue.OrdersSince(m.ctx(), m.clock.Now().Add(-late).UnixMilli()); len(ids) != 1 {
					t.Errorf("skew %v: want the order listed, got %v, %v", skew, ids, err)
				}
				continue
			}
			for _, want := range []core.Result{core.Pending, core.NotFound} {
				if got := m.venue.Query(m.ctx(), o); got.Result != want {
					t.Errorf("skew %v: want %s, got %+v", skew, want, got)
				}
				m.clock.Advance(venue.ListsLag + time.Second)
			}
		}
	}
}

func TestSlowReadingOfTheClockDoesNotShortenOrders(t *testing.T) {
	m := newMarket(t, nil)
	m.venue.Account(m.ctx())
	m.clock.Advance(balanceAge)
	m.server.Fail(krakentest.Fault{Method: "Time", After: func() { m.clock.Advance(19 * time.Second) }})
	m.venue.Account(m.ctx())
	if got := m.do(m.order(core.Sell, "0.1", "1990")); got.Result != core.Filled {
		t.Errorf("want it filled, got %+v", got)
	}
}

func TestThrottlingLastsUntilTheTimeThatItNames(t *testing.T) {
	for named, want := range map[time.Duration]time.Duration{
		time.Minute:    time.Minute,
		0:              limitedPause,
		24 * time.Hour: limitedPause,
	} {
		m := newMarket(t, nil)
		m.server.Fail(krakentest.Fault{
			Method: "BalanceEx",
			Errors: []string{fmt.Sprint("EService: Throttled: ", m.clock.Now().Add(named).Unix())},
		})
		m.venue.Account(m.ctx())
		m.clock.Advance(want - time.Second)
		paused := m.venue.Account(m.ctx())
		m.clock.Advance(time.Second)
		if after := m.venue.Account(m.ctx()); !strings.HasPrefix(paused.Err, "rate limited") || after.Err != "" {
			t.Errorf("%v: want a pause of %v, got %q, then %q", named, want, paused.Err, after.Err)
		}
	}
}

func TestOrderWithAStaleNonceIsNotRepeatedAndTheNextIsAccepted(t *testing.T) {
	for _, nonce := range []int64{1_700_000_060_000, 1_700_000_060_000_000, 1_700_000_060_000_000_000, 5e18} {
		m := newMarket(t, nil)
		m.server.UseNonce(nonce)
		got := m.do(m.order(core.Sell, "0.1", "1990"))
		if got.Result != core.Ambiguous || got.Replay || len(m.server.Orders()) > 0 {
			t.Errorf("%d: want an unknown status and no replay, got %+v", nonce, got)
		}
		if got := m.do(m.order(core.Sell, "0.1", "1990")); got.Result != core.Filled {
			t.Errorf("%d: want the next order filled, got %+v", nonce, got)
		}
		m.restart()
		if got := m.venue.Account(m.ctx()); got.Err != "" {
			t.Errorf("%d: want the balances after a restart, got %+v", nonce, got)
		}
	}
}

// A higher scale locks other programs out of the key for good, so a request that was merely
// overtaken, or delivered twice, must not cause one.
func TestOneOvertakenRequestKeepsTheNoncesInMilliseconds(t *testing.T) {
	m := newMarket(t, nil)
	m.server.UseNonce(m.clock.Now().UnixMilli())
	if got := m.venue.Account(m.ctx()); got.Err != "" {
		t.Errorf("want the balances, got %+v", got)
	}
	m.server.UseNonce(m.venue.driver.client.nonces.last + 1)
	if got := m.do(m.order(core.Sell, "0.1", "1990")); got.Result != core.Ambiguous {
		t.Errorf("want an unknown status of the overtaken order, got %+v", got)
	}
	got := m.venue.driver.client.nonces.last
	most := m.clock.Now().Add(time.Second).UnixMilli()
	if got > most {
		t.Errorf("want a nonce of at most %d, got %d", most, got)
	}
}

func TestFeeInCoinsThatTheOrderFlags(t *testing.T) {
	o, x := bought()
	x.Flags = "fcib"
	want := core.Fill{Qty: val("0.02"), Price: val("2000.2"), BaseFee: val("0.000052005")}
	if got := settle(o, &x); len(got.Fills) != 1 || got.Fills[0] != want {
		t.Errorf("want %+v, got %+v", want, got)
	}
}
