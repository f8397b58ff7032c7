package audit_test

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// dailyHolder returns an agent with daily ticks that has just bought at 100. Its stop is at 97.
func dailyHolder(t *testing.T, patches ...string) (*agenttest.Agent, *agenttest.OwnersMarket) {
	a := agenttest.New(t, append([]string{
		spec, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}",
		"tick: {interval: 24h}", "risk: {stopCheckInterval: 5s}",
	}, patches...)...)
	a.Strategy = alwaysLong{}
	m := a.UseOwnersMarket()
	a.Start()
	a.Until("a position", 10, a.Holding)
	return a, m
}

// startAfter starts the agent, which must have ended, after that time. It ticks at once, as a daemon does.
func startAfter(a *agenttest.Agent, d time.Duration) {
	a.Clock.Advance(d)
	a.Start()
	a.Must(a.Loop.Tick(context.Background()))
}

func passDay(a *agenttest.Agent) {
	a.Idle(24 * time.Hour)
	a.Tick(1)
}

// replaced returns the records with a text replaced in all of them.
func replaced(records []*ledger.Record, text, replacement string) (all []*ledger.Record) {
	for _, rec := range records {
		changed := *rec
		changed.Line = bytes.ReplaceAll(rec.Line, []byte(text), []byte(replacement))
		all = append(all, &changed)
	}
	return all
}

func asLive(records []*ledger.Record) []*ledger.Record {
	return replaced(records, `"mode":"paper"`, `"mode":"live","market":"kraken https://a XBTUSD"`)
}

// minutes has the longest, the total and the unknown time of audit.Unwatched, each in whole minutes.
type minutes struct{ Longest, Total, Unknown int64 }

func expectUnwatched(t *testing.T, records []*ledger.Record, want minutes) {
	t.Helper()
	report, err := run(records)
	if err != nil {
		t.Fatal(err)
	}
	w := report.Unwatched
	got := minutes{w.Longest.MS() / 60_000, w.TotalMS / 60_000, w.UnknownMS / 60_000}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the unwatched minutes differ (-want +got):\n%s", diff)
	}
}

func noPrices(context.Context, uint64, int64) []guard.Quote {
	q := guard.Quote{Source: "s", Err: "down"}
	return []guard.Quote{q, q, q}
}

// TestUnwatchedTime checks that the audit warns of a position that nothing watched.
func TestUnwatchedTime(t *testing.T) {
	const exchangeStop = "risk: {exchangeStop: true}"
	type owner = *agenttest.OwnersMarket
	stopForAnHour := func(a *agenttest.Agent, _ owner) {
		a.Stop()
		startAfter(a, time.Hour)
	}
	cancelAndSitOut := func(a *agenttest.Agent, m owner) {
		a.Stop()
		startAfter(a, 5*time.Hour)
		a.Stop()
		a.Clock.Advance(20 * time.Minute)
		m.SellManually("1", "101")
		startAfter(a, 40*time.Minute)
	}
	for _, c := range []struct {
		name, patch string
		act         func(*agenttest.Agent, owner)
		live        bool
		// text is replaced in the records, unless it is empty.
		text, replacement string
		want              minutes
	}{
		{name: "stop checks between daily ticks", act: func(a *agenttest.Agent, _ owner) { a.Idle(5 * time.Hour) }},
		{name: "no stop checks", patch: "risk: {stopCheckInterval: 0s}", want: minutes{1440, 2880, 0},
			act: func(a *agenttest.Agent, _ owner) {
				passDay(a)
				passDay(a)
			}},
		{name: "rare stop checks", patch: "risk: {stopCheckInterval: 130s}",
			act: func(a *agenttest.Agent, _ owner) { a.Idle(time.Hour) }},
		{name: "a shutdown", act: stopForAnHour, want: minutes{60, 60, 0}},
		{name: "a shutdown counts from its record", want: minutes{4, 8, 0}, act: func(a *agenttest.Agent, _ owner) {
			for range 2 {
				a.Idle(170 * time.Second)
				a.Stop()
				startAfter(a, 4*time.Minute)
			}
		}},
		{name: "a crash counts from the last price", want: minutes{3, 3, 0}, act: func(a *agenttest.Agent, _ owner) {
			a.Idle(2 * time.Minute)
			a.Crash()
			startAfter(a, time.Minute)
		}},
		{name: "a frozen process", want: minutes{6, 6, 0}, act: func(a *agenttest.Agent, _ owner) {
			a.Clock.Advance(6 * time.Minute)
			a.Idle(time.Minute)
		}},
		{name: "ticks without prices", patch: "oracle: {maxAgeHeld: 1h}", want: minutes{10, 10, 0},
			act: func(a *agenttest.Agent, _ owner) {
				a.Sources = noPrices
				for range 10 {
					a.Must(a.Loop.Tick(context.Background()))
					a.Idle(time.Minute)
				}
				a.Sources = nil
				a.Idle(10 * time.Minute)
			}},
		{name: "a resting stop", patch: exchangeStop, live: true, act: stopForAnHour},
		{name: "a stop on paper", patch: exchangeStop, act: stopForAnHour, want: minutes{60, 60, 0}},
		{name: "a stop that is not seen again", patch: exchangeStop, live: true, want: minutes{60, 60, 0},
			act: stopForAnHour, text: `"lease":"held"`, replacement: `"lease":"held","reconciling":"denied"`},
		{name: "a cancelled stop", patch: exchangeStop, live: true, act: cancelAndSitOut, want: minutes{60, 60, 0}},
		{name: "a vanished stop", patch: exchangeStop, live: true, act: cancelAndSitOut, want: minutes{60, 60, 0},
			text: `"result":"cancelled"`, replacement: `"result":"not-found"`},
		{name: "a cancel that the agent takes for its own", patch: exchangeStop, live: true, act: cancelAndSitOut,
			text: `"external":true,`, want: minutes{40, 40, 0}},
		{name: "an edited stop", patch: exchangeStop, live: true, act: cancelAndSitOut, want: minutes{60, 60, 0},
			text: `"external":true,`, replacement: `"edited":"97",`},
		{name: "a short freeze between short ticks", patch: "tick: {interval: 1s}", want: minutes{2, 2, 0},
			act: func(a *agenttest.Agent, _ owner) {
				a.Clock.Advance(2 * time.Minute)
				a.Tick(1)
			}},
		{name: "a frozen source whose age is allowed", patch: "oracle: {maxAge: 1h}", want: minutes{17, 17, 0},
			act: func(a *agenttest.Agent, _ owner) {
				frozen := a.Clock.Now().UnixMilli()
				a.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
					q := guard.Quote{Source: "s", Price: 100 * fixed.One, Published: frozen, Received: ms}
					return []guard.Quote{q, q, q}
				}
				for range 2 {
					a.Idle(10 * time.Minute)
					a.Tick(1)
				}
			}},
	} {
		t.Run(c.name, func(t *testing.T) {
			a, m := dailyHolder(t, c.patch)
			c.act(a, m)
			a.CheckReplay()
			records := a.Records()
			if c.live {
				records = asLive(records)
			}
			if c.text != "" {
				records = replaced(records, c.text, c.replacement)
			}
			expectUnwatched(t, records, c.want)
		})
	}
}

type refusingMarket struct{ *agenttest.OwnersMarket }

func (refusingMarket) Do(context.Context, venue.Order) venue.OrderStatus {
	return venue.OrderStatus{Result: core.Rejected, Reason: "the key may not trade"}
}

func TestPricesDoNotCountWhileAnExitIsBlocked(t *testing.T) {
	a, m := dailyHolder(t)
	a.Crash()
	a.UseVenue(refusingMarket{m})
	startAfter(a, 0)
	a.Price = agenttest.At("70")
	for range 30 {
		a.Idle(time.Minute)
		a.Must(a.Loop.Tick(context.Background()))
	}
	expectUnwatched(t, a.Records(), minutes{29, 29, 0})
}

func TestBuyIsUnwatchedUntilItsFillIsKnownAndASaleIsNot(t *testing.T) {
	for side, want := range map[core.Side]minutes{core.Buy: {60, 60, 0}, core.Sell: {}} {
		a := agenttest.New(t, spec)
		a.UseOwnersMarket()
		a.Start()
		a.CrashAtOrder(side, agenttest.AfterSend)
		startAfter(a, time.Hour)
		expectUnwatched(t, a.Records(), want)
	}
}

func TestTimeBetweenTheDailyTicksOfAnOlderReleaseIsUnknown(t *testing.T) {
	a, _ := dailyHolder(t, "risk: {stopCheckInterval: 0s}")
	passDay(a)
	a.Stop()
	startAfter(a, time.Hour)
	expectUnwatched(t, replaced(a.Records(), fmt.Sprintf(`"rules":%d`, core.LogicVersion), `"rules":24`),
		minutes{60, 60, 1440})
}

func TestSimulatedPricesLastUntilTheNextTick(t *testing.T) {
	a, _ := dailyHolder(t, "risk: {stopCheckInterval: 0s}")
	passDay(a)
	a.Stop()
	startAfter(a, time.Hour)
	records := replaced(a.Records(), `"mode":"paper"`, `"mode":"paper","prices":"simulated"`)
	expectUnwatched(t, records, minutes{60, 60, 0})
	oneReal := replaced(records, `"simulated-1","kind":"simulated"`, `"simulated-1","kind":"http"`)
	expectUnwatched(t, oneReal, minutes{1440, 1500, 0})
}

func TestWorstHourAddsUpShortBreaks(t *testing.T) {
	a, _ := dailyHolder(t)
	for _, running := range []time.Duration{time.Minute, 57 * time.Minute, time.Minute, time.Hour} {
		a.Stop()
		startAfter(a, 2*time.Minute)
		a.Idle(running)
	}
	got, err := run(a.Records())
	a.Must(err)
	if w := got.Unwatched; w.WorstHourMS != 240_000 || w.TotalMS != 480_000 {
		t.Errorf("want four minutes in the worst hour and eight in all, got %+v", w)
	}
}

func TestDayOfStopChecksAddsLittleToTheLedger(t *testing.T) {
	a, _ := dailyHolder(t)
	a.Price = agenttest.At("98.123456789")
	before := len(a.Records())
	a.Idle(24 * time.Hour)
	size := 0
	for _, rec := range a.Records()[before:] {
		size += len(rec.Line) + 1
	}
	t.Logf("%d bytes", size)
	if size > 100_000 {
		t.Errorf("want at most 100 kB, got %d bytes", size)
	}
	got, err := run(a.Records())
	a.Must(err)
	want := &audit.OpenLoss{Moment: got.WorstOpenLoss.Moment, Lost: "7.506172844", Price: "98.123456789"}
	if diff := cmp.Diff(want, got.WorstOpenLoss); diff != "" || got.Position.LastPrice.Price != want.Price {
		t.Errorf("want the price of the stop checks, got %+v, and (-want +got):\n%s", got.Position.LastPrice, diff)
	}
}
