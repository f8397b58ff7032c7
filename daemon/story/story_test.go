package story_test

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/story"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/storytest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

var val = fixed.MustParse

func read(t *testing.T, dir string, q story.Query) *story.Story {
	t.Helper()
	s, err := story.Read(t.Context(), dir, q)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func printed(t *testing.T, s *story.Story, full bool) string {
	t.Helper()
	var out strings.Builder
	if err := s.Print(&out, full); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// expect compares the folded history of a period with a golden file, and checks the ledger's other periods.
func expect(t *testing.T, a *agenttest.Agent, period records.Period, file string) *story.Story {
	t.Helper()
	s := read(t, a.Dir, story.Query{Period: period, Now: a.Clock.Now()})
	golden.Compare(t, filepath.Join("testdata", file+".txt"), printed(t, s, false))
	if err := storytest.Check(t.Context(), a.Dir); err != nil {
		t.Error(err)
	}
	return s
}

// failing returns sources that quote a price, except for source b at the ticks at which down is true.
func failing(
	price func(tick uint64) string, down func(tick uint64) bool,
) func(context.Context, uint64, int64) []guard.Quote {
	return func(_ context.Context, tick uint64, ms int64) (all []guard.Quote) {
		for _, name := range []string{"a", "b", "c"} {
			q := guard.Quote{Source: name, Err: "status: the reply was HTTP 503"}
			if price(tick) != "" && (name != "b" || !down(tick)) {
				q = guard.Quote{Source: name, Price: val(price(tick)), Published: ms, Received: ms}
			}
			all = append(all, q)
		}
		return all
	}
}

const allSources = "market: ETH/USD\noracle: {minQuorum: 3, maxAgeHeld: 0s}"

// night has a source that fails during a position, a pause, an edit, a rule that blocks buys, and a crash.
func night(t *testing.T) *agenttest.Agent {
	a := agenttest.New(t, allSources)
	a.Sources = failing(agenttest.At("100"), func(tick uint64) bool { return tick >= 4 && tick < 10 })
	a.Start()
	a.Tick(12)
	a.Lease.Give(controlcmd.Pause, "")
	a.Tick(8)
	a.Lease.Give(controlcmd.Resume, a.State().Incident())
	a.Until("a position", 30, a.Holding)
	a.Until("the exit", 10, a.Flat)
	a.Stop()
	a.Spec += "\nrisk: {stopLossBps: 300, rules: [{name: a-loss, when: lost, for: 1h}]}" +
		"\neconomics: {feeBpsBuy: 20}\n"
	a.Start()
	a.Tick(12)
	a.Crash()
	a.Clock.Advance(24 * time.Second)
	a.Start()
	a.Tick(2)
	t.Cleanup(a.Crash)
	return a
}

func TestHistoryOfANight(t *testing.T) {
	a := night(t)
	s := expect(t, a, records.Period{}, "night")
	golden.Compare(t, "testdata/night-full.txt", printed(t, s, true))

	at := func(second int64) int64 { return 1_700_000_000_000 + 1000*second }
	expect(t, a, records.Period{SinceMS: at(11), UntilMS: at(16)}, "night-from-within-the-quarantine")
	a.Clock.Advance(time.Hour)
	expect(t, a, records.Period{SinceMS: at(600)}, "night-after-the-last-record")
	expect(t, a, records.Period{SinceMS: at(-600), UntilMS: at(-300)}, "night-before-the-first-record")

	// kubectl tau prints what it gets as JSON.
	text, err := json.Marshal(s)
	a.Must(err)
	var decoded story.Story
	a.Must(json.Unmarshal(text, &decoded))
	if diff := cmp.Diff(printed(t, s, false), printed(t, &decoded, false)); diff != "" {
		t.Errorf("the history after JSON (-want +got):\n%s", diff)
	}

	if _, err := story.Read(t.Context(), a.Dir, story.Query{MaxEntries: 3}); !errors.Is(err, story.ErrTooLong) {
		t.Errorf("with a limit of 3 events, want ErrTooLong, got %v", err)
	}
}

func TestHistoryOfABusyNightFitsAScreen(t *testing.T) {
	a := agenttest.New(t, allSources)
	a.Sources = failing(agenttest.Wave, func(tick uint64) bool { return tick%16 == 0 || tick > 200 && tick < 208 })
	a.Wait = func() { a.Clock.Advance(4 * time.Second) }
	a.Start()
	a.Tick(260)
	a.Lease.Give(controlcmd.Flatten, "")
	a.Tick(3)
	a.Stop()
	expect(t, a, records.Period{}, "busy-night")
}

func TestHistoryOfAPrunedLedger(t *testing.T) {
	a := agenttest.New(t)
	a.Price = agenttest.Wave
	a.LedgerOptions.SegmentBytes = 40_000
	a.Start()
	a.Tick(120)
	a.Restart() // It seals all that is full.
	defer a.Crash()
	head := a.Ledger.Head()
	_, err := a.Ledger.Prune(t.Context(), ledger.PruneOptions{
		BeforeMS: a.Clock.Now().UnixMilli() - 20_000,
		Anchor:   ledger.Checkpoint{Origin: a.Ledger.Origin(), Size: head.Size, Root: head.Root},
	})
	a.Must(err)
	// Where a segment ends depends on the lengths of random IDs, so there is no golden file.
	text := printed(t, read(t, a.Dir, story.Query{Now: a.Clock.Now()}), false)
	for _, want := range []string{
		"warning: the history is incomplete until", "were deleted by retention", "from missing records", "  Sold  ",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
	a.Must(storytest.Check(t.Context(), a.Dir))
}

func TestHistoryOfEarlierReleases(t *testing.T) {
	for _, name := range []string{"rules-19", "rules-23", "rules-24", "rules-25", "rules-26", "outage-in-quarantine"} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join("../internal/loop/testdata", name)
			golden.Compare(t, filepath.Join("testdata", name+".txt"), printed(t, read(t, dir, story.Query{}), false))
			if err := storytest.Check(t.Context(), dir); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestHistoryOfExitsThatTheUserMakes(t *testing.T) {
	for name, exit := range map[string]func(*agenttest.Agent, *agenttest.OwnersMarket){
		"sold-in-the-app": func(a *agenttest.Agent, m *agenttest.OwnersMarket) {
			m.SellManually("1", "101")
			a.Clock.Advance(48 * time.Hour)
		},
		"kept-coins": func(a *agenttest.Agent, _ *agenttest.OwnersMarket) {
			a.Lease.Give(controlcmd.KeepCoins, a.State().PositionID().Argument())
		},
		"deleted": func(a *agenttest.Agent, _ *agenttest.OwnersMarket) { a.Lease.Command.Flatten = true },
	} {
		t.Run(name, func(t *testing.T) {
			a := agenttest.New(t, "risk: {stopLossBps: 300, exchangeStop: true}")
			m := a.UseOwnersMarket()
			a.Start()
			a.Until("a stop", 10, a.Protected)
			exit(a, m)
			a.Tick(3)
			a.Stop()
			expect(t, a, records.Period{}, name)
		})
	}
}

func TestHistoryNamesALossLimitWithItsAmounts(t *testing.T) {
	a := agenttest.New(t, `risk: {maxLossPerDay: "3", maxTotalLoss: "100", stopLossBps: 100}`)
	a.UseMarket(paper.Config{})
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Price = agenttest.At("97")
	a.Tick(12)
	defer a.Crash()
	expect(t, a, records.Period{}, "loss-limit")
}

// After a crash, the agent must first learn whether the last process has sold.
func TestHistoryTellsWhyASaleWaited(t *testing.T) {
	a := agenttest.New(t)
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Restart()
	a.Until("the exit", 60, a.Flat)
	a.Stop()
	expect(t, a, records.Period{}, "sale-waits")
}

func TestHistoryTellsEachKindOfCommand(t *testing.T) {
	a := agenttest.New(t, "market: ETH/USD")
	a.Start()
	a.Tick(1)
	defer a.Crash()
	for _, c := range []core.Command{
		{Control: controlcmd.Reduce, KeepShare: val("0.5")},
		{Control: controlcmd.Reduce},
		{Control: controlcmd.Halt, Halt: "maintenance\n12:00:00  Sold"},
		{Control: controlcmd.Resume, Incidents: "m1,q2"},
		{Control: controlcmd.Resume},
		{Halt: "the ledger has forked"},
		{Unrecorded: true, OrderID: "3f9c"},
		{Approval: &core.Approval{ID: "a1", ClaimedBy: "ada"}},
		{Denial: &core.Approval{ID: "a2"}},
		{Policy: &core.Policy{UID: "u", Generation: 2}, Violation: "risk.stopLossBps is above 300"},
		{OpeningBalances: &core.OpeningBalances{}},
		{Correction: &core.Correction{Side: core.Sell}},
		{Correction: &core.Correction{
			Side: core.Buy, Estimate: core.Booked{Qty: val("1"), Notional: val("100.5"), Fee: val("0.8")},
			Reported: core.Fill{Qty: val("1"), Price: val("100.1"), Fee: val("0.26")},
		}},
		{Cancel: "3f9c"},
	} {
		body, err := json.Marshal(c)
		a.Must(err)
		_, err = a.Ledger.Commit(ledger.KindCommand, a.Clock.Now().UnixMilli(), 1, body)
		a.Must(err)
	}
	golden.Compare(t, "testdata/commands.txt", printed(t, read(t, a.Dir, story.Query{}), true))
}

func TestLinesFoldByThreeRules(t *testing.T) {
	// block returns the entries of n blocks with one code, a minute apart.
	block := func(code reason.Code, n int, lastedMS int64) (all []story.Entry) {
		for i := range int64(n) {
			all = append(all,
				story.Entry{MS: i * 60_000, Kind: story.Blocked, Code: string(code)},
				story.Entry{MS: i*60_000 + lastedMS, Kind: story.Unblocked, Code: string(code), LastedMS: lastedMS})
		}
		return all
	}
	// traded returns the entries of n trades, a minute apart.
	traded := func(n int) (all []story.Entry) {
		for i := range int64(n) {
			all = append(all, story.Entry{MS: i * 60_000, Kind: story.Bought},
				story.Entry{MS: i*60_000 + 30_000, Kind: story.Sold, Closed: &story.Closed{}})
		}
		return all
	}
	for name, test := range map[string]struct {
		entries [][]story.Entry
		want    map[story.Kind]int
	}{
		"an end joins its beginning": {[][]story.Entry{block("A", 3, 5000)}, map[story.Kind]int{story.Blocked: 3}},
		"brief blocks share a line": {
			[][]story.Entry{block("A", 3, 4999), block("B", 2, 1)}, map[story.Kind]int{story.Blocked: 1}},
		"40 lines stay": {[][]story.Entry{block("A", 40, 5000)}, map[story.Kind]int{story.Blocked: 40}},
		"only the most frequent topic folds": {
			[][]story.Entry{block("A", 5, 5000), block("B", 36, 5000)}, map[story.Kind]int{story.Blocked: 6}},
		"trades fold last": {
			[][]story.Entry{block("A", 5, 5000), traded(19)},
			map[story.Kind]int{story.Blocked: 1, story.Bought: 19, story.Sold: 19}},
		"trades fold by ten minutes": {
			[][]story.Entry{block("A", 5, 5000), traded(300)}, map[story.Kind]int{story.Blocked: 5, story.Traded: 30}},
		"trades fold by the hour": {[][]story.Entry{traded(600)}, map[story.Kind]int{story.Traded: 10}},
	} {
		t.Run(name, func(t *testing.T) {
			s := story.Story{Entries: slices.Concat(test.entries...)}
			got := map[story.Kind]int{}
			for _, line := range s.Lines(false) {
				got[line.Kind]++
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("the lines of each kind (-want +got):\n%s", diff)
			}
		})
	}
}

// BenchmarkRead reports the time for each tick of a busy ledger.
func BenchmarkRead(b *testing.B) {
	const ticks = 2000
	a := agenttest.New(b)
	a.Price = agenttest.Wave
	a.Start()
	a.Tick(ticks)
	a.Stop()
	for b.Loop() {
		_, err := story.Read(b.Context(), a.Dir, story.Query{})
		a.Must(err)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*ticks), "ns/tick")
}
