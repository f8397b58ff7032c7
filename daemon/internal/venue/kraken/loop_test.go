package kraken

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const liveSpec = configtest.Eager + configtest.Live + `
market: ETH/USD
quarantine: {clearTicks: 3}
tick: {interval: 5s, deadline: 3s}
oracle: {maxAge: 1.5s, sources: [{name: feed, http: {url: "https://feed.example", price: $.p}}]}
economics: {tradeQuantity: "0.1", feeBpsBuy: 26, feeBpsSell: 26, slippageBpsLimit: 50}
venue: {kraken: {secretRef: {name: kraken}}}
`

// lostBuyTicks exceeds the ticks for which a buy without a trace stays open: its life, and 90 s.
const lostBuyTicks = 24

// trader is an agent that trades on the market, with a tick every 5 s.
type trader struct {
	*agenttest.Agent
	proxy  *venuetest.Proxy
	server *krakentest.Server
	dust   fixed.Value // left at the exchange, which takes no order that small
	log    strings.Builder
}

// newTrader returns an agent that has not started. The price moves, and now and then the book is
// too thin for an order.
func newTrader(t *testing.T, change func(*krakentest.Options)) *trader {
	m := newMarket(t, change)
	d := &trader{Agent: agenttest.New(t), server: m.server, proxy: m.proxy}
	d.Spec = liveSpec
	d.Clock = m.clock
	d.Time.Within = context.WithTimeout
	d.Wait = func() { d.Clock.Advance(5 * time.Second) }
	d.Log = funcr.New(func(prefix, args string) { d.log.WriteString(prefix + args + "\n") },
		funcr.Options{Verbosity: 9})
	d.NewVenue = func(c *config.Config, _ *core.State) (venue.Venue, error) {
		account := *c.Venue.Live.(*config.ExchangeVenue)
		account.URL = m.config.URL
		account.KeyFile = m.config.KeyFile
		account.SecretFile = m.config.SecretFile
		d.Clock.Advance(time.Second) // a start takes time, and nonces come from the clock
		return New(account, d.Clock.Machine())
	}
	d.Sources = func(_ context.Context, tick uint64, ms int64) []guard.Quote {
		depth := val("5")
		if tick%7 == 3 {
			depth = val("0.03")
		}
		return d.quote(val([]string{"2000", "2001", "2030", "2010", "1990"}[tick%5]), depth, ms)
	}
	return d
}

func startTrader(t *testing.T) *trader {
	d := newTrader(t, nil)
	d.Start()
	return d
}

// quote moves the exchange's book to a price, and returns the feed's quote of it.
func (d *trader) quote(price, depth fixed.Value, ms int64) []guard.Quote {
	d.server.SetBook([]krakentest.Level{{Price: price - val("0.5"), Qty: depth}}, []krakentest.Level{
		{Price: price + val("0.5"), Qty: depth},
	})
	return []guard.Quote{{Source: "feed", Price: price, Published: ms, Received: ms}}
}

func (d *trader) books() venuetest.Books {
	b := venuetest.KrakenBooks(d.server, val("1"))
	b.Dust = d.dust
	return b
}

// untilAmbiguous ticks until an order's status is unknown.
func (d *trader) untilAmbiguous() {
	d.T.Helper()
	d.Until("an ambiguous order", 12, func() bool {
		return slices.ContainsFunc(d.Outcomes(), func(o core.Outcome) bool { return o.Result == core.Ambiguous })
	})
}

// tradesAgain acknowledges the incident, if there is one, and waits for another order.
func (d *trader) tradesAgain() {
	d.T.Helper()
	d.Acknowledge()
	before := len(d.server.Orders())
	d.Until("trading again", 30, func() bool { return len(d.server.Orders()) > before })
}

// reconcile sells the position, and checks the books and that no credential was written.
func (d *trader) reconcile() {
	d.T.Helper()
	d.server.Heal()
	d.server.Hide(0)
	d.Lease.Command.Flatten = true
	d.Until("a flat position", 12, func() bool { return d.Flat() && d.State().Exit == "" })
	d.books().Check(d.Agent)
	d.checkSecrets()
	d.Restart() // recovers from the last snapshot
	d.books().Check(d.Agent)
	d.Crash()
}

// checkSecrets looks for the credentials in all that was written and logged.
func (d *trader) checkSecrets() {
	d.T.Helper()
	reported, err := json.Marshal(d.Report(v1alpha1.PhaseRunning))
	d.Must(err)
	written := map[string]string{"the log": d.log.String(), "the report": string(reported)}
	files, err := filepath.Glob(filepath.Join(d.Dir, "*"))
	d.Must(err)
	for _, file := range files {
		if text, err := os.ReadFile(file); err == nil {
			written[file] = string(text)
		}
	}
	for where, text := range written {
		for _, secret := range []string{testKey, testSecret, "SECRETsecret", "API-Sign"} {
			if strings.Contains(text, secret) {
				d.T.Errorf("%s holds %q", where, secret)
			}
		}
	}
	if len(d.log.String()) == 0 || len(files) == 0 {
		d.T.Error("expected a log and a ledger to look into")
	}
}

// TestShortestTicksThatTheConfigurationTakesTrade: an order lives at most twice the tick's
// deadline, and the exchange must take that.
func TestShortestTicksThatTheConfigurationTakesTrade(t *testing.T) {
	d := newTrader(t, nil)
	d.Spec += "tick: {interval: 50ms, deadline: 5s}"
	d.Start()
	d.Until("a position", 10, d.Holding)
	if found := d.Anomalies(0); slices.Contains(found, core.OrderRejected) {
		t.Errorf("expected no refusal, found %v", found)
	}
	d.reconcile()
}

func TestQuietMarketIsTradedAndBookedToTheLastUnit(t *testing.T) {
	d := startTrader(t)
	d.Tick(60)
	partly := 0
	for _, o := range d.server.Orders() {
		if o.Executed > 0 && o.Executed < o.Volume {
			partly++
		}
	}
	if n := len(d.server.Orders()); n < 10 || partly == 0 {
		t.Fatalf("expected trades, some in part; found %d orders, %d in part", n, partly)
	}
	d.reconcile()
}

// TestOrderIsNeitherSentTwiceNorLost: each fault at a buy and at a sell,
// followed by a restart or not.
func TestOrderIsNeitherSentTwiceNorLost(t *testing.T) {
	for name, test := range map[string]struct {
		fault  krakentest.Fault
		reason core.AnomalyCode // the anomaly, or OrderAmbiguous for an outcome that is ambiguous
	}{
		"the reply is lost after the order was accepted": {krakentest.Fault{Cut: true}, core.OrderAmbiguous},
		"the connection is reset before it": {krakentest.Fault{Cut: true, Unexecuted: true},
			core.OrderAmbiguous},
		"a bad gateway, after it": {krakentest.Fault{Status: http.StatusBadGateway},
			core.OrderAmbiguous},
		"a bad gateway, before it": {krakentest.Fault{Status: http.StatusBadGateway, Unexecuted: true},
			core.OrderAmbiguous},
		"the engine is away": {krakentest.Fault{Errors: []string{"EService:Unavailable"}, Unexecuted: true},
			core.OrderAmbiguous},
		"the engine says that it is away, and did it": {krakentest.Fault{Errors: []string{"EService:Timeout"}},
			core.OrderAmbiguous},
		"half an answer": {krakentest.Fault{Body: `{"error":[],"res`}, core.OrderAmbiguous},
		"it is there already": {krakentest.Fault{Errors: []string{notUnique}},
			core.ReplayAlert},
		"a nonce that was used": {krakentest.Fault{Errors: []string{"EAPI:Invalid nonce"}, Unexecuted: true},
			core.OrderAmbiguous},
		"asked too often": {krakentest.Fault{Errors: []string{"EAPI:Rate limit exceeded"}, Unexecuted: true},
			""},
		"too many orders": {krakentest.Fault{Errors: []string{"EOrder:Rate limit exceeded"}, Unexecuted: true},
			""},
		"no funds, it says": {krakentest.Fault{Errors: []string{"EOrder:Insufficient funds"}, Unexecuted: true},
			core.OrderRejected},
		"the deadline is over, says the engine": {krakentest.Fault{
			Errors:     []string{"EService:Deadline elapsed"},
			Unexecuted: true,
		},
			core.OrderAmbiguous},
		"an internal error": {krakentest.Fault{Errors: []string{"EGeneral:Internal error"}},
			core.OrderAmbiguous},
		"an error that is in no list": {krakentest.Fault{Errors: []string{"EOrder:Something new"}},
			core.OrderAmbiguous},
		"a gateway limits the rate": {krakentest.Fault{Status: http.StatusTooManyRequests, Unexecuted: true},
			core.OrderAmbiguous},
		"a gateway's own error, with a page": {krakentest.Fault{Status: 520}, core.OrderAmbiguous},
		"a page about maintenance": {krakentest.Fault{Body: "<html>maintenance</html>", Unexecuted: true},
			core.OrderAmbiguous},
		"locked out for a while": {krakentest.Fault{Errors: []string{"EGeneral:Temporary lockout"}, Unexecuted: true},
			""},
		"throttled": {krakentest.Fault{Errors: []string{"EService:Throttled:1700000000"},
			Unexecuted: true}, ""},
		"a market that only cancels": {krakentest.Fault{Errors: []string{"EService:Market in cancel_only mode"},
			Unexecuted: true}, ""},
		"a signature that is wrong, it says": {krakentest.Fault{
			Errors:     []string{"EAPI:Invalid signature"},
			Unexecuted: true,
		},
			core.OrderRejected},
		"no right to trade": {krakentest.Fault{Errors: []string{"EGeneral:Permission denied"}, Unexecuted: true},
			core.OrderRejected},
		"the exchange is down when it is asked what became": {krakentest.Fault{Cut: true, After: func() {}},
			core.OrderAmbiguous},
	} {
		for _, side := range []core.Side{core.Buy, core.Sell} {
			for _, restart := range []bool{false, true} {
				if !tier.Runs(t, side == core.Sell && restart) {
					continue
				}
				t.Run(fmt.Sprintf("%s, %s, restart %t", name, side, restart), func(t *testing.T) {
					t.Parallel() // most of it is waiting for what the exchange shows a moment later
					d := startTrader(t)
					if side == core.Sell {
						d.Until("a position", 10, d.Holding)
					}
					fault := test.fault
					fault.Method = "AddOrder"
					if side == core.Buy && test.reason == core.OrderRejected {
						fault.Times = 3 // each try of the signal
					}
					d.server.Fail(fault)
					if fault.After != nil {
						d.server.Fail(krakentest.Fault{Method: "OpenOrders", Times: 3, Cut: true, Unexecuted: true})
					}
					switch test.reason {
					case core.OrderAmbiguous:
						d.untilAmbiguous()
					case "": // a transient rejection is no anomaly
						d.Until("the rejection", 12, func() bool {
							return slices.ContainsFunc(d.Outcomes(), func(o core.Outcome) bool { return o.Transient })
						})
					default:
						d.UntilAnomaly(test.reason, 12)
						d.CheckQuarantine(test.reason)
					}
					if restart {
						d.Restart()
					}
					d.Until("the order's status", lostBuyTicks, func() bool { return d.State().Open == nil })
					d.Until("a flat position", 12, d.Flat)
					before := len(d.server.Orders())
					if test.reason.AlwaysManual() {
						d.Tick(6)
						if n := len(d.server.Orders()); n != before || !d.State().Quarantine.Manual {
							t.Errorf("expected nothing new before a manual release, found %d orders, %+v",
								n-before, d.State().Quarantine)
						}
					}
					d.Acknowledge()
					d.Until("trading again", 30, func() bool { return len(d.server.Orders()) > before })
					d.reconcile()
				})
			}
		}
	}
}

func TestOrderIsNeitherSentTwiceNorLostLong(t *testing.T) {
	tier.Long(t)
	TestOrderIsNeitherSentTwiceNorLost(t)
}

func TestOrderThatIsTenSecondsLate(t *testing.T) {
	for name, late := range map[string]func(delay func()) krakentest.Fault{
		"on its way there: past its deadline, the exchange refuses it": func(delay func()) krakentest.Fault {
			return krakentest.Fault{Before: delay}
		},
		"on its way back: it was executed": func(delay func()) krakentest.Fault {
			return krakentest.Fault{After: delay}
		},
	} {
		t.Run(name, func(t *testing.T) {
			var deadlines agenttest.Deadlines
			d := newTrader(t, nil)
			d.Time.Within = deadlines.Within
			d.Start()
			gone := make(chan struct{})
			fault := late(func() {
				d.Clock.Advance(10 * time.Second)
				deadlines.Expire()
				<-gone
			})
			fault.Method = "AddOrder"
			d.server.Fail(fault)
			d.untilAmbiguous()
			close(gone)
			d.Until("the order's status", lostBuyTicks, func() bool { return d.State().Open == nil })
			d.tradesAgain()
			d.reconcile()
		})
	}
}

// TestEachErrorOfAReadWhileAPositionIsHeld: balances that cannot be read are no anomaly. The
// position is sold when that is due, and nothing is bought until they are known again.
func TestEachErrorOfAReadWhileAPositionIsHeld(t *testing.T) {
	for name, fault := range map[string]krakentest.Fault{
		"asked too often":        {Errors: []string{"EAPI:Rate limit exceeded"}},
		"locked out for a while": {Errors: []string{"EGeneral:Temporary lockout"}},
		"unavailable":            {Errors: []string{"EService:Unavailable"}},
		"a nonce that was used":  {Errors: []string{"EAPI:Invalid nonce"}},
		"a gateway's limit":      {Status: http.StatusTooManyRequests},
		"a gateway's own error":  {Status: 520},
		"maintenance":            {Body: "<html>maintenance</html>"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newTrader(t, nil)
			d.Start()
			d.Until("a position", 10, d.Holding)
			fault.Method = "BalanceEx"
			fault.Times = -1
			fault.Unexecuted = true
			d.server.Fail(fault)
			d.Until("the exit", 6, d.Flat)
			before := len(d.server.Orders())
			d.Tick(6)
			if n := len(d.server.Orders()); n != before || len(d.Anomalies(0)) > 0 {
				t.Errorf("expected no order and no anomaly while it lasts, found %d and %v", n-before, d.Anomalies(0))
			}
			d.server.Heal()
			d.Until("trading again", 30, func() bool { return len(d.server.Orders()) > before })
			d.reconcile()
		})
	}
}

// TestExchangesOwnLimitOfCallsIsKept: the lowest tier's counter, through trading and through an
// order that must be asked for.
func TestExchangesOwnLimitOfCallsIsKept(t *testing.T) {
	d := newTrader(t, func(o *krakentest.Options) {
		o.Calls = 15
		o.CallsPerSecond = 0.33
	})
	d.Start()
	limited := func() (n int) {
		for _, line := range d.server.Log() {
			if strings.HasSuffix(line, "EAPI:Rate limit exceeded") {
				n++
			}
		}
		return n
	}
	d.Tick(60)
	if n := limited(); n != 0 {
		t.Errorf("trading: expected no limit to be exceeded, found it %d times in %d calls", n, len(d.server.Log()))
	}
	d.Until("a flat position", 12, d.Flat)
	d.server.Fail(krakentest.Fault{Method: "AddOrder", Cut: true, Unexecuted: true})
	d.untilAmbiguous()
	d.Until("the order's status", lostBuyTicks, func() bool { return d.State().Open == nil })
	d.tradesAgain()
	d.Until("a flat position", 12, d.Flat)
	if n := limited(); n != 0 {
		t.Errorf("in all: expected no limit to be exceeded, found it %d times in %d calls", n, len(d.server.Log()))
	}
	d.reconcile() // It restarts the agent, which keeps no count of its calls here.
}

// TestRestThatTheExchangeTakesNoOrderForStaysThere: a sell is filled but for less than the least
// order. The rest is given up, and the agent trades on.
func TestRestThatTheExchangeTakesNoOrderForStaysThere(t *testing.T) {
	d := startTrader(t)
	d.Until("a position", 10, d.Holding)
	d.dust = val("0.0005")
	bids := []krakentest.Level{{Price: val("2000"), Qty: d.State().Position.Qty - d.dust}}
	d.server.Fail(krakentest.Fault{Method: "AddOrder", Before: func() { d.server.SetBook(bids, nil) }})
	d.Until("a sale of all but the rest", 10, func() bool { return d.State().Position.Qty == d.dust })
	d.Until("a flat position", 3, d.Flat)
	// The kernel assumed that everything was sold.
	found := d.Anomalies(0)
	if slices.ContainsFunc(found, func(c core.AnomalyCode) bool { return c != core.PositionMismatch }) {
		t.Errorf("expected no other anomaly, found %v", found)
	}
	want := "0.0005 is left as dust: below the exchange's minimum order size of 0.002"
	if !strings.Contains(d.log.String(), want) {
		t.Errorf("expected the log to say %s, found\n%s", want, d.log.String())
	}
	before := len(d.server.Orders())
	d.Until("trading on", 10, func() bool { return len(d.server.Orders()) > before })
	d.reconcile()
}

func TestOrderThatTheListsShowLateIsBookedOnce(t *testing.T) {
	d := startTrader(t)
	d.server.Hide(1)
	d.Until("an open intent", 10, func() bool { return d.State().Open != nil })
	d.Tick(1)
	if d.State().Open == nil || len(d.server.Orders()) != 1 {
		t.Fatalf("expected it open, found %+v", d.State().Open)
	}
	d.server.Hide(0)
	d.Until("its fill", 2, d.Holding)
	d.reconcile()
}

func TestWithdrawalBehindTheDaemonsBackIsNoticed(t *testing.T) {
	d := startTrader(t)
	d.Until("a position", 10, d.Holding)
	d.server.Add("XETH", -val("1.02"))
	d.UntilAnomaly(core.BalanceLow, 3)
	d.server.Add("XETH", val("1.02"))
	d.reconcile()
}

func TestAgentThatStartedBeforeItsDepositTradesOnceItArrives(t *testing.T) {
	d := newTrader(t, nil)
	deposit := d.server.Balance("ZUSD")
	d.server.Add("ZUSD", -deposit)
	d.Start()
	d.Tick(10)
	if orders := d.server.Orders(); len(orders) > 0 {
		t.Fatalf("expected no order on an empty account, found %+v", orders)
	}
	d.server.Add("ZUSD", deposit)
	d.Until("a position", 10, d.Holding)
	d.reconcile()
}

func TestLedgerOfAnotherMarketIsNotTraded(t *testing.T) {
	d := startTrader(t)
	d.Until("a position", 10, d.Holding)
	d.Crash()
	led, found, err := ledger.Open(d.Dir, ledger.Options{Durability: ledger.AtSeal})
	d.Must(err)
	defer func() { d.Must(led.Close()) }()
	recovered, err := replay.Recover(d.Dir, found)
	d.Must(err)
	records := found.Head.Size
	for _, market := range []string{"", "kraken https://api.kraken.com XXBTZUSD XXBT/ZUSD"} {
		deps := d.Loop.Deps
		deps.Ledger = led
		deps.Boot.Market = market
		_, err := loop.New(context.Background(), deps, recovered)
		var halt *loop.HaltError
		if !errors.As(err, &halt) || halt.Reason != "AnotherMarket" || led.Head().Size != records {
			t.Errorf("%q: expected a halt and no record, found %v, %d records", market, err, led.Head().Size-records)
		}
	}
}
