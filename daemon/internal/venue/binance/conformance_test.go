package binance_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/binance"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const liveSpec = configtest.Eager + configtest.Live + `
market: ETH/USDT
quarantine: {clearTicks: 3}
tick: {interval: 5s, deadline: 5s}
oracle: {maxAge: 1.5s, sources: [{name: feed, http: {url: "https://feed.example", price: $.p}}]}
economics: {tradeQuantity: "0.1", feeBpsBuy: 10, feeBpsSell: 10, slippageBpsLimit: 50}
venue: {binance: {environment: Testnet, secretRef: {name: binance}}}
`

func (m *market) books() (b venuetest.Books) {
	m.With(func(s *state) {
		b.Base = s.Balances["ETH"] - val("1")
		b.Quote = s.Balances["USDT"]
		for i, o := range s.Orders {
			replaced := o.ClientID == "r-"+o.PlacedAs || s.Replaces == "keepid" && o.Status == "CANCELED"
			if replaced && o.Executed == 0 && i+1 < len(s.Orders) && s.Orders[i+1].PlacedAs == o.PlacedAs {
				continue
			}
			b.Orders = append(b.Orders, venuetest.Order{
				ID:       o.PlacedAs,
				Side:     core.Side(strings.ToLower(o.Side)),
				Executed: o.Executed,
			})
			if o.Open() && !o.Manual {
				b.Stops++
			}
		}
	})
	return b
}

// agent returns an agent that trades on the market, and has not started.
func (m *market) agent() *venuetest.Venue {
	t := m.t
	a := agenttest.New(m.t)
	price := val("2000")
	m.With(func(s *state) { s.FeeInQuote = true }) // until the fault FeeInCoins
	a.Spec = liveSpec
	if m.config.US {
		a.Spec = strings.NewReplacer("Testnet", "US", ": 10,", ": 2,").Replace(liveSpec)
	}
	a.Clock = m.clock
	a.Time.Within = context.WithTimeout
	a.Wait = func() { a.Clock.Advance(5 * time.Second) }
	a.NewVenue = func(c *config.Config, _ *core.State) (venue.Venue, error) {
		account := *c.Venue.Live.(*config.ExchangeVenue)
		account.URL = m.config.URL
		account.KeyFile = m.config.KeyFile
		account.SecretFile = m.config.SecretFile
		return binance.New(account, a.Clock.Machine())
	}
	quote := func(s *state) {
		s.Bid = price - val("0.5")
		s.Ask = price + val("0.5")
		s.Depth = val("5")
	}
	a.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
		m.With(quote)
		return []guard.Quote{{Source: "feed", Price: price, Published: ms, Received: ms}}
	}
	t.Cleanup(func() {
		text, _ := json.Marshal(a.Outcomes())
		if strings.Contains(string(text), testKey) || strings.Contains(string(text), "signature=") {
			t.Errorf("want no credential in the ledger, got %s", text)
		}
	})
	fail := func(f fault) func(core.Action) { return func(core.Action) { m.fail(f) } }
	set := func(f func(*state)) func(core.Action) { return func(core.Action) { m.With(f) } }
	edit := func(e venuetest.Edit) func(core.Action) { return func(core.Action) { m.proxy.Add(e) } }
	var lasting func(map[string]string)
	return &venuetest.Venue{
		Agent: a, Books: m.books,
		Owner: venuetest.Owner{
			Cancel:  func() { m.With((*state).CancelManually) },
			Retract: func() { m.With((*state).RetractManually) },
			Sell: func(qty, limit fixed.Value) (ok bool) {
				m.With(func(s *state) { ok = s.SellManually(qty, limit) })
				return ok
			},
			Deposit: func(qty fixed.Value) { m.With(func(s *state) { s.Balances["ETH"] += qty }) },
			Amend: func(edit func(qty, trigger, limit *fixed.Value)) {
				m.With(func(s *state) {
					o := s.Orders[len(s.Orders)-1]
					edit(&o.Qty, &o.Trigger, &o.Price)
				})
			},
		},
		Heal: func() {
			m.proxy.Heal()
			m.With(func(s *state) {
				s.Faults = nil
				s.Status = "TRADING"
				s.MinQty = s.Step
				s.Listed = lasting
				s.Lag %= time.Hour
			})
		},
		Move: func(bps int64) { price = val("0.2") * fixed.Value(bps); m.With(quote) },
		Inject: map[venuetest.Fault]func(core.Action){
			venuetest.NoFee: edit(venuetest.Edit{Replace: `"commission":`, With: `"charge":`}),
			venuetest.UnknownStatus: edit(venuetest.Edit{
				Request: "rder", Replace: `"status":"\w+"`, With: `"status":"X"`,
			}),
			venuetest.IgnoredCancel: edit(venuetest.Edit{Request: cancelOrder, With: "{}", Times: 1}),
			venuetest.HiddenOrders: func(core.Action) {
				m.proxy.Add(venuetest.Edit{Request: "Orders", With: "[]"})
				m.proxy.Add(venuetest.Edit{Request: getOrder, Status: 400, With: apiError(-2013, "")})
				m.proxy.Add(venuetest.Edit{Replace: `"locked":"[^"]*"`, With: `"locked":"0"`})
			},
			venuetest.DeniedOrders:   edit(venuetest.Edit{Request: getOrder, Status: 400, With: apiError(-2013, "")}),
			venuetest.UnlistedOrders: set(func(s *state) { s.Lag = time.Hour }),
			venuetest.SellsRefused: edit(venuetest.Edit{
				Request: newOrder + `[? ].*timeInForce=IOC`, Status: 400,
				With: apiError(-1013, "Filter failure: PERCENT_PRICE_BY_SIDE"),
			}),
			venuetest.OverstatedMinimum: edit(venuetest.Edit{Replace: `"minQty":"0`, With: `"minQty":"9`}),
			venuetest.StopsRejected: edit(venuetest.Edit{
				Request: "STOP_LOSS_LIMIT", Status: 400, With: apiError(-1013, "Filter failure: MAX_NUM_ALGO_ORDERS"),
			}),
			venuetest.LaggingLists: set(func(s *state) { s.Lag = 8 * time.Second }),
			venuetest.NoHistory:    edit(venuetest.Edit{Request: "allOrders", Status: 503}),
			venuetest.NoChanges:    set(noChanges),
			venuetest.LateCoins: set(func(s *state) {
				s.FreeLag = venuetest.FreeLag
			}),

			venuetest.LostReply:   fail(fault{Request: newOrder, Executed: true}),
			venuetest.PartialFill: func(o core.Action) { m.With(func(s *state) { s.Depth = o.Qty / 2 }) },
			venuetest.Rejection: fail(fault{
				Request: newOrder,
				Status:  400,
				Body:    apiError(-2010, "This action is disabled on this account."),
			}),
			venuetest.Outage:            fail(fault{Lasting: true}),
			venuetest.FailedBalanceRead: fail(fault{Request: getAccount, Status: 502}),
			venuetest.FailedClockRead:   fail(fault{Request: "GET /api/v3/time", Status: 502, Lasting: true}),
			venuetest.Throttled:         fail(fault{Request: getAccount, Status: 429, RetryAfter: 10}),
			venuetest.ThrottledAfterCancel: set(func(s *state) {
				for _, path := range []string{
					"account", "time", "exchangeInfo", "referencePrice", "avgPrice", "ticker/bookTicker",
				} {
					s.AfterCancel = append(s.AfterCancel, fault{
						Request:    "GET /api/v3/" + path,
						Status:     429,
						RetryAfter: 40,
						Lasting:    true,
					})
				}
			}),
			venuetest.UnknownError: fail(fault{
				Request: newOrder,
				Status:  400,
				Body:    apiError(-7777, venuetest.UnknownWords),
			}),
			venuetest.FeeInCoins: set(func(s *state) { s.FeeInQuote = false }),
			venuetest.HigherFee:  set(func(s *state) { s.FeeBps *= 2 }),
			venuetest.HugeBalance: set(func(s *state) {
				lasting = func(free map[string]string) { free["ETH"] = "930000000" + free["ETH"] }
				s.Listed = lasting
			}),
			venuetest.EmptyAccount:  set(func(s *state) { s.Listed = func(free map[string]string) { clear(free) } }),
			venuetest.RaisedMinimum: func(o core.Action) { m.With(func(s *state) { s.MinQty = o.Qty + s.Step }) },
			venuetest.CoarserTick:   set(func(s *state) { s.Tick = val("7") }),
			venuetest.MarketClosed:  set(func(s *state) { s.Status = "HALT" }),
			venuetest.Delisted:      set(func(s *state) { s.Status = "" }),
			venuetest.ClockAhead:    set(func(s *state) { s.Skew += venuetest.Skew }),
			venuetest.ClockBehind:   set(func(s *state) { s.Skew -= venuetest.Skew }),
		},
	}
}

// TestDefaultFeesCauseNoAnomaly: a fee in coins leaves less than a step after every sell, and a fee
// in BNB leaves more quote than the ledger has cash.
func TestDefaultFeesCauseNoAnomaly(t *testing.T) {
	for name, fees := range map[string]func(*state){
		"coins": func(s *state) {
			s.FeeInQuote = false
			s.Balances["ETH"] = 0
		},
		"BNB": func(s *state) {
			s.BNBPrice = val("500")
			s.Balances["BNB"] = val("1")
		},
	} {
		for exit, stop := range map[string]bool{"sell": false, "exchange stop": true} {
			t.Run(name+"/"+exit, func(t *testing.T) {
				m := newMarket(t)
				v := m.agent()
				m.With(fees)
				v.Spec += "economics: {tradeQuantity: '0.02'}\nrisk: {stopLossBps: 300, exchangeStop: true}\n"
				v.Start()
				v.Until("a working stop", 30, v.Protected)
				if stop {
					v.Move(9500)
				}
				v.Until("a flat position", 30, v.Flat)
				v.Until("another working stop", 30, v.Protected)
				if found := v.Anomalies(0); len(found) > 0 {
					t.Errorf("want no anomaly, got %v after %+v", found, v.Outcomes())
				}
				v.CheckReplay()
			})
		}
	}
}

var impossible = map[venuetest.Fault]string{
	venuetest.EarnBalance:    "coins in Simple Earn have left the spot account, and cannot be traded",
	venuetest.RoundedBalance: "balances have eight decimals, and no symbol's step is finer",
	venuetest.SharedKey:      "requests have no nonce",
}

// TestConformance checks that the venue survives lost responses, and crashes around an order.
func TestConformance(t *testing.T) {
	venuetest.Run(t, func(t *testing.T) *venuetest.Venue { return newMarket(t).agent() }, impossible)
}

func TestConformanceLong(t *testing.T) {
	tier.Long(t)
	TestConformance(t)
}

func TestInterruptedSwapsLong(t *testing.T) {
	tier.Long(t)
	open := func(t *testing.T) *venuetest.Venue { return newMarket(t).agent() }
	venuetest.RunPart(t, venuetest.WithoutChanges(open), impossible, true)
}

func TestLostRecordsHoweverAStopIsReplacedLong(t *testing.T) {
	tier.Long(t)
	for _, how := range binancetest.ReplaceBehaviours[1:] { // TestConformance has the first.
		t.Run(how, func(t *testing.T) {
			venuetest.RunLostRecords(t, func(t *testing.T) *venuetest.Venue {
				m := newMarket(t)
				m.With(func(s *state) { s.Replaces = how })
				return m.agent()
			})
		})
	}
}

func TestSpotConformance(t *testing.T) {
	venuetest.RunSpot(t, func(t *testing.T) *venuetest.Venue { return newMarket(t).agent() })
}
