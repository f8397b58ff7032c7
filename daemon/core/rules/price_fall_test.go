package rules

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const fellInADay = "fall(price, 24h) >= 10%"

// pricedTick is a tick, ms after monday. A price of 0 stands for stale prices.
type pricedTick struct {
	ms    int64
	price fixed.Value
	fires bool
}

func (p pricedTick) now(intervalMS int64) *Now {
	return &Now{MS: monday + p.ms, IntervalMS: intervalMS, Price: p.price * fixed.One, Stale: p.price == 0}
}

// checkTicks runs a rule through ticks, and restores its journal from JSON after each.
func checkTicks(t *testing.T, s Source, intervalMS int64, ticks []pricedTick) {
	t.Helper()
	s.Name = "r"
	all := compiled(t, s)
	text := []byte("{}")
	for _, tick := range ticks {
		var j Journal
		if err := json.Unmarshal(text, &j); err != nil {
			t.Fatal(err)
		}
		if got := j.Tick(all, tick.now(intervalMS)); (len(got) > 0) != tick.fires {
			t.Errorf("want %+v, got %+v", tick, got)
		}
		text, _ = json.Marshal(j)
	}
}

func TestPriceFallIsMeasuredFromTheHighOfItsWindow(t *testing.T) {
	for name, c := range map[string]struct {
		when       string
		intervalMS int64
		ticks      []pricedTick
	}{
		"at the bound": {fellInADay, 1000, []pricedTick{{1, 91, false}, {2, 90, true}, {3, 91, false}}},
		"after a rise": {fellInADay, 1000, []pricedTick{{1, 120, false}, {2, 110, false}, {3, 108, true}}},
		"ticks of 15s": {fellInADay, 15_000, []pricedTick{{dayMS + 9, 90, true}, {dayMS + 15_000, 90, false}}},
		"a late day":   {fellInADay, dayMS, []pricedTick{{dayMS + 9, 90, true}}},
		"an early day": {fellInADay, dayMS, []pricedTick{{dayMS, 95, false}, {2*dayMS - 9, 90, false}}},
		"extra ticks": {fellInADay, dayMS,
			[]pricedTick{{9, 99, false}, {dayMS, 0, false}, {dayMS + hourMS, 90, true}}},
		"a long downtime": {fellInADay, 1000, []pricedTick{{7 * dayMS, 50, false}}},
		"today":           {"fall(price, today) >= 10%", 1000, []pricedTick{{dayMS - 1, 90, true}, {dayMS, 80, false}}},
		"negated":         {"not fall(price, 24h) < 10%", 1000, []pricedTick{{1, 0, false}, {2, 90, true}}},
		"an outage resets nothing": {"once(" + fellInADay + ", since(fall(price, 24h) < 1%))", 1000,
			[]pricedTick{{1, 90, true}, {2, 0, true}, {3, 95, true}, {4, 100, false}}},
	} {
		t.Run(name, func(t *testing.T) {
			ticks := slices.Insert(c.ticks, 0, pricedTick{0, 100, false})
			checkTicks(t, Source{When: c.when, Exit: true}, c.intervalMS, ticks)
		})
	}
}

func TestPriceFallKnowsOnlyPricesThatARuleHasRead(t *testing.T) {
	for before, want := range map[string]int{"fall(price, 1m) > 50%": 1, "spread > 1%": 0} {
		var j Journal
		old := compiled(t, Source{Name: "r", When: before})
		j.Tick(old, &Now{MS: monday, Price: 100})
		j.Tick(old, &Now{MS: monday + hourMS, Price: 95})
		got := j.Tick(compiled(t, Source{Name: "r", When: fellInADay}), &Now{MS: monday + 2*hourMS, Price: 90})
		if len(got) != want {
			t.Errorf("after %s: want %d verdicts, got %+v", before, want, got)
		}
	}
}

func TestPriceFallSurvivesAClockStep(t *testing.T) {
	all := compiled(t, Source{Name: "r", When: fellInADay})
	var j Journal
	j.Tick(all, &Now{MS: monday, Price: 100})
	copied := j
	if got := j.Tick(all, &Now{MS: monday + weekMS, StepMS: weekMS, Price: 90}); len(got) != 1 {
		t.Errorf("want the rule to fire, got %+v", got)
	}
	if want := []High{{monday, 100}}; !slices.Equal(copied.Highs, want) {
		t.Errorf("want a copy to keep %v, got %v", want, copied.Highs)
	}
}

func TestPriceFallBlocksForItsWindowAfterALostLedger(t *testing.T) {
	all := compiled(t, Source{Name: "r", When: fellInADay, Exit: true})
	for ms, want := range map[int64][]Verdict{dayMS - 1: {{Name: "r", Blind: true, Because: fellInADay}}, dayMS: nil} {
		j := Incomplete(monday)
		if got := j.Tick(all, &Now{MS: monday + ms, Price: 100}); !slices.Equal(got, want) {
			t.Errorf("after %d ms: want %+v, got %+v", ms, want, got)
		}
	}
}

// A price that falls at every tick is the worst case, because each one is a high.
func TestHighsAreBoundedAndCoverMostOfEachWindow(t *testing.T) {
	all := compiled(t, Source{Name: "r", When: fellInADay})
	var j Journal
	for ms := int64(0); ms < 3*dayMS; ms += 15_000 {
		j.notePrice(all, &Now{MS: ms, Price: fixed.Value(weekMS - ms)})
		for _, window := range []int64{minuteMS, hourMS, dayMS} {
			oldest := j.Highs[slices.IndexFunc(j.Highs, func(h High) bool { return h.MS >= ms-window })]
			if covered := ms - oldest.MS; covered < min(ms, window*95/100) {
				t.Fatalf("at %d: want 95 %% of %d ms, got %d", ms, window, covered)
			}
		}
	}
	if len(j.Highs) != MaxHighs {
		t.Errorf("want %d highs, got %d", MaxHighs, len(j.Highs))
	}
}
