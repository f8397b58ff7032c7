package rehearsal_test

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/rehearsal"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const (
	move = "cancel(urgent=false,successor=true) "
	exit = "cancel(urgent=true,successor=false) "
)

func TestSwapsKeepTheDaemonsPaceUnlessTheOwnerHasCoins(t *testing.T) {
	for _, dust := range []string{"0", "0.0003"} {
		onBoth(t, dust, func(r *rig) {
			r.own(val(dust))
			r.passes("ok without a stop for at most 0s", "unknown fill stop untested")
			for _, want := range []string{"buy stop ", move + "stop ", exit + "sell stop ", exit + "sell balances"} {
				r.expect(r.calls, want)
			}
			if strings.Contains(r.output, "warning") {
				r.t.Errorf("want no warning, got:\n%s", r.output)
			}
		})
	}
	onBoth(t, "1", func(r *rig) {
		r.passes("unknown swap untested")
		for _, want := range []string{"buy balances", move + "list", exit + "list"} {
			r.expect(r.calls, want)
		}
	})
	on(t, "kraken", "a rounded balance", func(r *rig) {
		r.own(0)
		r.kraken.Change(func(rules *krakentest.Rules) { rules.BaseDecimals = 4 })
		r.passes()
	})
}

func TestRejectionsAreRetriedWhileTransient(t *testing.T) {
	onBoth(t, "coins are freed after 2 s", func(r *rig) {
		r.own(0)
		r.freeLate(2 * time.Second)
		r.passes("warning rejected the stop", "warning rejected the sell", "without a stop for at most 2.5s")
	})
	onBoth(t, "after 55 s", func(r *rig) {
		r.own(0)
		r.freeLate(55 * time.Second)
		r.expect(r.run(r.t.Context()), `failed at the step "move stop"`)
		r.expectClean()
	})
}

func TestStopMayFillAtAnyStep(t *testing.T) {
	for _, c := range []struct{ step, bid, want string }{
		{"find stop", "1935", "unknown move stop untested"},
		{"move stop", "1935", "unknown move stop untested"},
		{"exit", "1955", "unknown exit untested"},
		{"fill stop", "1999.8", "ok fill stop 0.00"},
		{"sell", "1999.8", "the coins are already sold"},
	} {
		onBoth(t, c.step, func(r *rig) {
			r.before(c.step, func() { r.quote(val(c.bid)) })
			r.passes(c.want)
		})
	}
	for exchange, want := range map[string]string{"kraken": "ok fill stop", "binance": "unknown fill stop"} {
		on(t, exchange, "at once", func(r *rig) {
			r.own(0)
			r.before("before an order", func() {
				if strings.HasSuffix(r.calls, "sell ") {
					r.quote(val("1999"))
				}
			})
			r.passes(want)
		})
	}
	for filled, want := range map[string]string{"0.00001": "no coins are left", "0.001": "stays as dust"} {
		on(t, "kraken", "partly", func(r *rig) {
			r.before("fill stop", func() {
				r.kraken.SetBook([]krakentest.Level{{Price: val("1999"), Qty: val(filled)}}, nil)
				r.quote(val("1970"))
			})
			r.expect(r.run(r.t.Context()), "passed")
			r.expect(r.output, want)
			if r.books(); rehearsal.Unfinished(r.dir) {
				r.t.Error("want no journal, got one")
			}
		})
	}
}

func TestStopThatFillsFarAboveItsTriggerFails(t *testing.T) {
	on(t, "binance", "first stop", func(r *rig) {
		r.before("find stop", func() { r.binance.With(func(s *binancetest.State) { s.Last = fixed.One }) })
		r.expect(r.run(r.t.Context()), "far above its trigger")
		r.expectClean()
	})
}

func TestHiddenFillOfTheStopSellsNoCoinsOfTheOwner(t *testing.T) {
	for _, step := range []string{"fill stop", "sell"} {
		on(t, "kraken", step, func(r *rig) {
			r.set(change{step, "Orders", `"vol_exec":"[^"]*"`, `"vol_exec":"0"`})
			r.before(step, func() { r.quote(val("1999")) })
			r.expect(r.run(r.t.Context()), "failed at the step")
			r.expectOrders(5)
		})
	}
}

func TestCleanUpCancelsAStopThatWasMisreadAsCancelled(t *testing.T) {
	onBoth(t, "in a move", func(r *rig) {
		r.own(0)
		r.set(map[string][]change{ // the open orders must lack the stop too, or its status is not believed
			"kraken": {
				{"move stop", "QueryOrders", `"status":"open"`, `"status":"canceled"`},
				{"move stop", "OpenOrders", `(?s).+`, `{"error":[],"result":{"open":{}}}`},
			},
			"binance": {
				{"move stop", "GET /api/v3/order", `"NEW"`, `"CANCELED"`},
				{"move stop", "openOrders", `(?s).+`, `[]`},
			},
		}[r.name]...)
		r.before("clean up", func() { r.set(change{}) })
		r.expect(r.run(r.t.Context()), `failed at the step "move stop"`)
		r.expectClean()
	})
}

func TestFeesThatDifferWarnOnce(t *testing.T) {
	once := func(r *rig, text string) {
		if n := strings.Count(r.output, text); n != 1 {
			r.t.Errorf("want %q once, got it %d times:\n%s", text, n, r.output)
		}
	}
	on(t, "kraken", "fee credits", func(r *rig) {
		r.kraken.Change(func(rules *krakentest.Rules) {
			rules.FeeCredits = true
			rules.FeeBps = 80
		})
		r.passes("warning cash")
		once(r, "fee credits")
	})
	on(t, "kraken", "cash in cents", func(r *rig) {
		r.kraken.SetFee(0)
		r.set(change{"buy", "Balance", `("balance":"99\d\.\d\d)\d*`, `$1`})
		r.passes("warning cash")
	})
	onBoth(t, "estimated", func(r *rig) {
		r.own(0)
		r.binance.With(func(s *binancetest.State) {
			s.BNBPrice = val("500")
			s.Balances["BNB"] = fixed.One
		})
		r.set(change{"buy", "", `"(fee|commission)":`, `"charge":`})
		r.expect(r.run(r.t.Context()), "passed")
		r.expect(r.output, "warning  without a stop  for at most 3")
		once(r, "its fee is estimated")
	})
}

func TestInferredStatusWarnsAndShowsItsDelay(t *testing.T) {
	on(t, "binance", "a cancel", func(r *rig) {
		r.set(change{"exit", "/order", `"CANCELED"`, `"REMOVED"`})
		r.passes("warning inferred", "warning without a stop for at most 13")
	})
	on(t, "binance", "an open stop", func(r *rig) {
		r.set(change{"move stop", "GET /api/v3/order", `"NEW"`, `"CANCELED"`})
		r.passes("warning inferred", "reported as ended, but listed as open")
	})
}

func TestOrdersOfTheOwnerAreLeftAlone(t *testing.T) {
	on(t, "kraken", "a trailing stop", func(r *rig) {
		r.kraken.Place(krakentest.Order{Side: "sell", Type: "trailing-stop", Volume: fixed.One, Trigger: val("1800")})
		r.passes("your own orders stay", "ok Kraken shows the coins")
		r.expect(r.kraken.Orders()[0].Status, "open")
	})
	for price, want := range map[string]string{"1979.99": "passed", "1980": "so near the price", "2100": "passed"} {
		onBoth(t, "a buy at "+price, func(r *rig) {
			r.kraken.Place(krakentest.Order{Side: "buy", Volume: val("0.01"), Limit: val(price)})
			r.binance.With(func(s *binancetest.State) {
				s.Orders = append(s.Orders, &binancetest.Order{
					ClientID: "web_1", Side: "BUY", Type: "LIMIT", Status: "NEW", Qty: val("0.01"), Price: val(price),
					Time: time.Now().UnixMilli(),
				})
			})
			r.expect(r.run(r.t.Context()), want)
			r.expectClean()
		})
	}
}
