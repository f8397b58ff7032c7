package simulation

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// withInitFile returns a trial with the settings that taud init --mcp writes. They buy for about 350, and
// put the stop 5 % below the entry price.
func withInitFile(line string) string {
	var file struct {
		Items []struct {
			Spec struct{ Economics, Risk, Tick map[string]json.RawMessage }
		}
	}
	check(yaml.Unmarshal(must(initFiles.ReadFile("testdata/kraken-mcp.yaml")), &file))
	add := func(section string, fields map[string]json.RawMessage) {
		for _, field := range slices.Sorted(maps.Keys(fields)) {
			line += fmt.Sprintf("; %s.%s=%s", section, field, fields[field])
		}
	}
	spec := file.Items[0].Spec
	add("economics", spec.Economics)
	add("risk", spec.Risk)
	add("tick", spec.Tick)
	return line + "; strategy.inbox={secretRef: {name: inbox}}"
}

// TestExitSurvivesALateStatus checks that a late status of a cancel delays no exit, and sells no
// coin of the owner.
func TestExitSurvivesALateStatus(t *testing.T) {
	const s = time.Second
	const trailing = "; risk.trailingStopBps=300"
	for _, c := range []struct {
		name, trial string
		withoutStop time.Duration
		maxLoss     float64
	}{
		{"a flat in a fall", "steep flat foreign; oldstatus=60s", s, 8},
		{"the same with uneven responses", "steep flat foreign; oldstatus=60s spikes", 6 * s, 16},
		{"the same without other coins, and a hidden hold", "steep flat; oldstatus=60s unheld", s, 8},
		{"the same without other coins, and late balances", "steep flat; oldstatus=60s oldbalances=60s", s, 8},
		{"the same with dust, and a hidden hold", "steep flat; oldstatus=60s unheld dust=0.00000003", s, 8},
		{"balances that are a little late", "steep flat foreign; oldstatus=60s oldbalances=3s", 6 * s, 12},
		{"a gap", "gap none foreign; oldstatus=60s", s, 39},
		{"a raised stop", "stay none foreign risen; oldstatus=60s" + trailing, s, 0},
		{"a raised stop and a gap", "gap none foreign risen; oldstatus=60s" + trailing, s, 32},
		{"a buy before a fall", "steep none foreign latebuy; oldstatus=60s", 0, 25},
	} {
		t.Run(c.name, func(t *testing.T) {
			line := withInitFile("kraken KCS " + c.trial)
			v := runLine(t, line)
			t.Logf("%v without a stop; %+v\n%s", v.withoutStop, v.outcome, must(parseTrial(line)).command())
			if found := v.failure(); found != nil {
				t.Error(found)
			}
			if v.withoutStop > c.withoutStop || v.loss > c.maxLoss {
				t.Errorf("want at most %v without a stop and a loss of %.0f, got %v and %.2f",
					c.withoutStop, c.maxLoss, v.withoutStop, v.loss)
			}
		})
	}
}

// The stop sells a part just before its cancel, and neither its status nor the balances may show that.
func TestLateStatusHidesNoFillOfTheStop(t *testing.T) {
	for _, account := range []string{
		"foreign;", "foreign; unheld", "foreign; oldbalances=60s", "foreign; oldbalances=3s", ";", "; oldbalances=60s",
		"; oldbalances=8s",
	} {
		line := "kraken ppp stay flatten " + account + " oldstatus=60s depth=0.1 changes=none race=cancel" + stop3
		v := runLine(t, line)
		if found := v.failure(); found != nil || !slices.Contains(v.judged, booksEveryFill) {
			t.Errorf("want right books, got %v and %q\n%s", found, v.judged, must(parseTrial(line)).command())
		}
	}
}

// The account has no other coins, so the daemon relies on the exchange to reject a sell that is too large. Then
// the owner buys the dip.
func TestCoinsBoughtDuringALateStatusAreNotSold(t *testing.T) {
	for _, interval := range []string{"5s", "24h"} {
		line := withInitFile("kraken KCS stay none;") + "; tick.interval=" + interval
		playTrial(t, must(parseTrial(line)), traceOutput(), func(w *swarmWorld) {
			steps := func(n int) {
				for range n {
					w.step()
				}
			}
			w.setChanges("none")
			w.pushProposal()
			steps(120)
			for _, lag := range []string{"oldstatus", "oldbalances"} {
				kindOf(lag).apply(w.world, "60s")
			}
			kindOf("depth").apply(w.world, "0.03")
			for _, bps := range []int64{-550, -300} {
				w.price = scale(w.price, bps) / cent * cent
				w.publish()
			}
			kindOf("depth").apply(w.world, "5")
			steps(20)
			if !w.holds() {
				t.Fatalf("%s: want a position that the stop has sold only in part, got none", interval)
			}
			w.exchange.(kraken).buyManually(fixed.One / 5)
			steps(70) // The stop's status arrives after 40 s.
			if coins := w.exchange.books().coins; coins != fixed.One/5 {
				t.Errorf("%s: want the rest sold soon after the stop's status, got a balance of %s", interval, coins)
			}
			steps(230)
			left := w.exchange.books().coins
			if left != fixed.One/5 || must(replayed(w.ledgerDir())).Position.Qty != 0 {
				t.Errorf("%s: want only the owner's 0.2 coins, and no position in the ledger, got %s", interval, left)
			}
		})
	}
}

func TestLongBuysInAnOrdinaryMarket(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		name string
		// The venue is dearBps above the other sources for dearFor. The price rises by riseBps a second.
		dearBps, riseBps int64
		dearFor          time.Duration
		// Every response takes 2 to 5 s for slowFor.
		slowFor time.Duration
		// within is 0 if nothing may be bought.
		within time.Duration
	}{
		{name: "a venue that is 12 bps dearer", dearBps: 12, dearFor: time.Hour, within: 3 * s},
		{name: "a venue that is 40 bps dearer", dearBps: 40, dearFor: time.Hour, within: 3 * s},
		{name: "a venue that leads a rise", dearBps: 10, dearFor: time.Hour, riseBps: 10, within: 3 * s},
		{name: "a first miss", dearBps: 80, dearFor: 2 * s, within: 5 * s},
		{name: "two misses", dearBps: 80, dearFor: 15 * s, within: 45 * s},
		{name: "a price that runs away", dearBps: 80, dearFor: 15 * s, riseBps: 10},
		{name: "a slow minute and a half", slowFor: 90 * s, within: 150 * s},
	} {
		t.Run(c.name, func(t *testing.T) {
			trial := must(parseTrial(withInitFile("kraken KCS stay none;")))
			playTrial(t, trial, traceOutput(), func(w *swarmWorld) {
				w.want = core.Keep
				for range 50 {
					w.step()
				}
				w.want = core.Long
				w.basis = c.dearBps
				w.publish()
				w.pushProposal()
				signal := time.Now()
				for !w.holds() && time.Since(signal) < 3*time.Minute {
					if time.Since(signal) >= c.dearFor {
						w.basis = 0
					}
					w.delays = delays{}
					if time.Since(signal) < c.slowFor {
						w.delays.set(fmt.Sprintf("private+public/after/%ds", 2+time.Now().Second()%4))
					}
					w.price = scale(w.price, c.riseBps)
					w.step()
				}
				took := time.Since(signal)
				if w.holds() != (c.within > 0) || w.holds() && took > c.within {
					t.Errorf("want a buy within %v, or none for 0, got %t after %v", c.within, w.holds(), took)
				}
				if entry := w.exchange.books().entry(); entry > 2014*fixed.One {
					t.Errorf("want an entry at most 0.7 %% above the signal's 2,000, got %s", entry)
				}
			})
		})
	}
}

func TestTinyShortfallOfABuyIsDeducted(t *testing.T) {
	for _, interval := range []string{"5s", "1h"} {
		s := must(parse("kraken " + interval + " stop onelong: uncredited=0.000000001 sent=1 wait=5s"))
		r := runWith(t, s, traceOutput(), func(w *world) {
			open := w.exchange.books().open()
			if want := fixed.MustParse("0.09999999"); len(open) != 1 || open[0].qty != want {
				t.Errorf("%s: want a stop for %s within 5 s, got %+v", s, want, open)
			}
			w.pass(3 * time.Minute)
			if fills := w.fills(); fills != "buy" || w.quarantine.Active {
				t.Errorf("%s: want only a buy, and no quarantine, got %q and %+v", s, fills, w.quarantine)
			}
			w.judgeEnd()
		})
		if r.failure != nil {
			t.Errorf("%s\n%s", r.failure, s.command())
		}
	}
}
