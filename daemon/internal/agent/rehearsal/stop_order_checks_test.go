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
	move = "change(urgent=false,successor=true) "
	sale = "change(urgent=true,successor=false) "
	exit = "cancel(urgent=true,successor=false) "
)

func TestSwapsKeepTheDaemonsPaceUnlessTheOwnerHasCoins(t *testing.T) {
	for _, dust := range []string{"0", "0.0003"} {
		onBoth(t, dust, func(r *rig) {
			r.own(val(dust))
			r.passes("ok without a stop for at most 0s")
			for _, want := range []string{"buy stop ", move + "list ", exit + "sell stop ", sale + "balances"} {
				r.expect(r.calls, want)
			}
			if strings.Contains(r.output, "warning") {
				r.t.Errorf("want no warning, got:\n%s", r.output)
			}
		})
		onBoth(t, dust+" without changes", func(r *rig) {
			r.own(val(dust))
			r.changesAs("none")
			r.passes()
			for _, want := range []string{move + "stop ", sale + "sell balances"} {
				r.expect(r.calls, want)
			}
		})
	}
	onBoth(t, "1", func(r *rig) {
		r.changesAs("none")
		r.passes("unknown swap untested")
		for _, want := range []string{"buy balances", move + "list", exit + "list", sale + "list"} {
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
		r.changesAs("none")
		r.freeLate(2 * time.Second)
		r.passes("warning rejected the stop", "warning rejected the sell", "without a stop for at most 2.5s")
	})
	onBoth(t, "after 55 s", func(r *rig) {
		r.own(0)
		r.changesAs("none")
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
		{"exit", "1955", "ok stop's fill 0.00"},
		{"sell", "1935", "unknown way to sell untested, because the stop filled first"},
	} {
		onBoth(t, c.step, func(r *rig) {
			r.before(c.step, func() { r.quote(val(c.bid)) })
			r.passes(c.want)
		})
	}
	for filled, want := range map[string]string{"0.00001": "no coins are left", "0.001": "stays as dust"} {
		on(t, "kraken", "partly", func(r *rig) {
			r.before("find new stop", func() {
				r.kraken.SetBook([]krakentest.Level{{Price: val("1959"), Qty: val(filled)}}, nil)
				r.quote(val("1930"))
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
	for step, bid := range map[string]string{"exit": "1955", "sell": "1999"} {
		on(t, "kraken", step, func(r *rig) {
			r.set(change{step, "Orders", `"vol_exec":"[^"]*"`, `"vol_exec":"0"`})
			r.before(step, func() { r.quote(val(bid)) })
			r.expect(r.run(r.t.Context()), "failed at the step")
			r.books()
		})
	}
}

func TestCleanUpCancelsAStopThatWasMisreadAsCancelled(t *testing.T) {
	onBoth(t, "in a swap", func(r *rig) {
		r.changesAs("none")
		r.own(0)
		r.set(map[string][]change{ // the open orders must lack the stop too, or its status is not believed
			"kraken": {
				{"exit", "QueryOrders", `"status":"open"`, `"status":"canceled"`},
				{"exit", "OpenOrders", `(?s).+`, `{"error":[],"result":{"open":{}}}`},
			},
			"binance": {
				{"exit", "GET /api/v3/order", `"NEW"`, `"CANCELED"`},
				{"exit", "allOrders", `"NEW"`, `"CANCELED"`},
				{"exit", "openOrders", `(?s).+`, `[]`},
			},
		}[r.name]...)
		r.before("clean up", func() { r.set(change{}) })
		r.expect(r.run(r.t.Context()), `failed at the step "exit"`)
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
	on(t, "kraken", "an open stop", func(r *rig) {
		r.set(change{"exit", "QueryOrders", `"status":"open"`, `"status":"canceled"`})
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
