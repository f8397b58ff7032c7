package rehearsal_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/rehearsal"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/streamtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const alarm = "CHECK THE ACCOUNT"

func TestRehearsalLeavesNothing(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*rig)
		want   string
		orders int
	}{
		{"plain", func(*rig) {}, "passed", 6},
		{"no exchange stop", func(r *rig) { r.stepBps = 0 }, "passed", 2},
		{"declined", func(r *rig) { r.declines = true }, "not confirmed", 0},
		{"lists lag", func(r *rig) {
			r.kraken.Lag(5 * time.Second)
			r.binance.With(func(s *binancetest.State) { s.Lag = 5 * time.Second })
		}, "passed", 6},
		{"fees in another asset", func(r *rig) {
			r.kraken.Change(func(rules *krakentest.Rules) { rules.FeeInCoins = true })
			r.binance.With(func(s *binancetest.State) {
				s.BNBPrice = val("500")
				s.Balances["BNB"] = fixed.One
			})
		}, "passed", 6},
		{"the price falls during the question", func(r *rig) {
			r.at = func(point string) {
				if point == "buy" {
					r.quote(val("1900"))
				}
			}
		}, "the price has moved", 0},
	} {
		onBoth(t, c.name, func(r *rig) {
			c.change(r)
			r.expect(r.run(r.t.Context()), c.want)
			orders := c.orders
			if r.name == "kraken" && orders == 6 { // Only at Binance is each change a new order.
				orders = 4
			}
			r.expectOrders(orders)
			r.expectClean()
			r.expectTrades(min(c.orders, 1))
			if n := r.kraken.Exceeded(); n > 0 {
				r.t.Errorf("want no call beyond the rate limit, got %d", n)
			}
		})
	}
}

func TestRehearsalPassesOnBinanceUS(t *testing.T) {
	for name, last := range map[string]fixed.Value{"at the bid": 0, "above": val("2010"), "below": val("1995")} {
		on(t, "binance", "the last trade is "+name, func(r *rig) {
			r.binance.With(binancetest.AsUS)
			r.binance.With(func(s *binancetest.State) { s.Last = last })
			r.passes("whether it drops a late order")
		})
	}
}

func TestRehearsalReportsTheAssumptions(t *testing.T) {
	plain := func(*rig) {}
	noStop := func(r *rig) { r.stepBps = 0 }
	for _, c := range []struct {
		exchange string
		change   func(*rig)
		want     []string
	}{
		{"kraken", plain, []string{"ok Kraken shows the coins", "refused no call", "no fee in coins", "ok Kraken a"}},
		{"kraken", noStop, []string{"unknown no balance was read", "unknown this run does not show"}},
		{"kraken", func(r *rig) {
			r.kraken.Change(func(rules *krakentest.Rules) { rules.FeeInCoins = true })
			r.set(change{"plan", "Balance", `"hold_trade":"[^"]*"`, `"hold_trade":"0"`})
		}, []string{"ok Kraken took a fee in coins", "warning Kraken does not show the coins of a stop as on hold"}},
		{"kraken", func(r *rig) {
			r.kraken.Fail(krakentest.Fault{Method: "OpenOrders", Errors: []string{"EAPI:Rate limit exceeded"}})
		}, []string{"send us the transcript (it shows the account's whole balance"}},
		{"binance", plain, []string{"ok Binance lists a cancelled order"}},
		{"binance", noStop, []string{"unknown this run does not show"}},
	} {
		on(t, c.exchange, c.want[0], func(r *rig) {
			c.change(r)
			r.expect(r.run(r.t.Context()), "passed")
			for _, want := range c.want {
				r.expect(r.output, want)
			}
		})
	}
}

func TestFillBeyondTheLimitFailsAsItWouldForAnAgent(t *testing.T) {
	on(t, "binance", "buy", func(r *rig) {
		r.set(change{"buy", "POST", `("price"|"cummulativeQuoteQty"):"`, `$1:"1`})
		r.expect(r.run(r.t.Context()), "would quarantine an agent")
		r.expectClean()
	})
}

func TestChangedResponseNamesTheStepAndWhatIsLeftLong(t *testing.T) {
	tier.Long(t)
	const all = `(?s).+`
	for exchange, changes := range map[string][]change{
		"kraken": {
			{"plan", "Ticker", `"b"`, `"bid"`},
			{"buy", "Orders", `"type":"buy"`, `"type":"sell"`},
			{"buy", "Orders", `"vol_exec":"[^"]*"`, `"vol_exec":"0"`},
			{"coins", "Balance", `"balance":"1\.`, `"balance":"2.`},
			{"place stop", "Orders", `"type":"sell"`, `"type":"buy"`},
			{"find stop", "OpenOrders", `stop-loss-limit`, `conditional`},
			{"find new stop", "Orders", `"type":"sell"`, `"type":"buy"`},
			{"exit", "AddOrder", all, `{"error":["EOrder:Funds are locked"]}`},
			{"sell", "Orders", `"vol_exec":"[^"]*"`, `"vol_exec":"0"`},
			{"history", "ClosedOrders", `cl_ord_id`, `client_id`},
			{"balances", "Balance", `"balance":"999`, `"balance":"998`},
		},
		"binance": {
			{"plan", "bookTicker", `bidPrice`, `bid`},
			{"buy", "/order", `"BUY"`, `"SELL"`},
			{"coins", "account", `"free":"1\.\d*"`, `"free":"1"`},
			{"place stop", "/order", all, `<html>`},
			{"find stop", "openOrders", all, `[]`},
			{"find stop", "openOrders", all, `<html>`},
			{"find new stop", "GET /api/v3/order", `"SELL"`, `"BUY"`},
			{"exit", "/order", `"CANCELED"`, `"NEW"`},
			{"sell", "/order", `"SELL"`, `"BUY"`},
			{"history", "allOrders", all, `[]`},
			{"balances", "account", `"free":"999`, `"free":"998`},
		},
	} {
		for _, c := range changes {
			on(t, exchange, c.from, func(r *rig) {
				r.set(c)
				result := r.run(r.t.Context())
				r.expect(result, fmt.Sprintf("failed at the step %q", c.from))
				if strings.Contains(result, "rate limit") {
					r.t.Errorf("want the cause instead of the rate limit, got %s", result)
				}
				if strings.Contains(result, alarm) {
					r.set(change{})
					r.expect(r.run(r.t.Context()), "only cleaned up")
				}
				r.expectClean()
			})
		}
	}
}

func TestInterruptedOrKilledRehearsalIsCleanedUpLong(t *testing.T) {
	tier.Long(t)
	const points = 13 + 2*6 // steps, and orders or changes
	for n := 1; n <= points; n++ {
		endAt := func(r *rig, end func()) {
			seen := 0
			r.at = func(string) {
				if seen++; seen == n {
					end()
				}
			}
		}
		onBoth(t, fmt.Sprint("interrupt ", n), func(r *rig) {
			ctx, cancel := context.WithCancel(r.t.Context())
			defer cancel()
			endAt(r, cancel)
			r.expect(r.run(ctx), `interrupted before the step "`)
			r.expectClean()
		})
		onBoth(t, fmt.Sprint("kill ", n), func(r *rig) {
			endAt(r, func() { panic(killed) })
			r.expect(r.run(r.t.Context()), killed)
			if rehearsal.Unfinished(r.dir) {
				r.expect(r.run(r.t.Context()), "only cleaned up")
			}
			r.expectClean()
		})
	}
}

func TestRehearsalTouchesOnlyItsOwnCoins(t *testing.T) {
	onBoth(t, "sold manually after a kill", func(r *rig) {
		r.killAt("place stop")
		r.kraken.Add("XETH", fixed.One-r.kraken.Balance("XETH"))
		r.binance.With(func(s *binancetest.State) { s.Balances["ETH"] = fixed.One })
		r.expect(r.run(r.t.Context()), alarm)
		r.expectOrders(1)
	})
	onBoth(t, "no consent, another key, or another's stop", func(r *rig) {
		r.killAt("find stop")
		r.declines = true
		r.expect(r.run(r.t.Context()), "not confirmed")
		r.declines = false
		r.key = "other"
		r.expect(r.run(r.t.Context()), "no order of this key")
		os.Remove(rehearsal.JournalIn(r.dir))
		r.expect(r.run(r.t.Context()), "of an agent or a rehearsal")
		r.expectOrders(2)
	})
}

func TestDeadStreamWarnsAndMissingCandlesFail(t *testing.T) {
	serve := func(h http.Handler) string {
		s := httptest.NewServer(h)
		t.Cleanup(s.Close)
		return s.URL
	}
	verdicts := func(stream, candles http.Handler) (all string) {
		var c config.Config
		c.Oracle.Sources = []config.Source{{
			Name: "kraken", Stream: &config.Stream{Exchange: "kraken", URL: serve(stream) + "/v2", Market: "ETH/USD"},
		}}
		c.Strategy.Candles = &config.CandleSource{
			Exchange: "Kraken", URL: serve(candles), Market: "ETH/USD", Symbol: "ETHUSD", Interval: time.Hour,
		}
		for _, check := range rehearsal.Feeds(t.Context(), &c) {
			all += string(check.Verdict) + ";"
			t.Log(check)
		}
		return all
	}
	stream := streamtest.New("kraken", "ETH/USD", val("2000"), val("2001"))
	if got := verdicts(stream, &candletest.Exchange{At: candletest.Wave, Now: time.Now}); got != "ok;ok;" {
		t.Errorf("want both to pass, got %s", got)
	}
	if got := verdicts(http.NotFoundHandler(), http.NotFoundHandler()); got != "warning;failed;" {
		t.Errorf("want a warning and a failure, got %s", got)
	}
}

func TestCoinsBelowTheMinimumAreNotWorthAnotherRun(t *testing.T) {
	for _, step := range []string{"buy", "sell"} {
		on(t, "binance", step, func(r *rig) {
			r.changesAs("none")
			r.at = func(point string) {
				if point == step {
					r.binance.With(func(s *binancetest.State) { s.Depth = val("0.001") })
				}
			}
			result := r.run(r.t.Context())
			r.expect(result, alarm)
			r.expect(result, "is below the market's minimum")
		})
	}
}
