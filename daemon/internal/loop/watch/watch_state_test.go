package watch_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
)

const (
	startMS                = 1_800_000_000_000
	millisecond watch.Time = 1e6
	second                 = 1000 * millisecond
)

// holder is an agent with five sources that has bought one unit at 100. Its stop is at 97.
type holder struct {
	*watch.Watch
	params core.Params
	state  core.State
}

func newHolder() *holder {
	h := &holder{}
	h.params.Freshness = guard.FreshnessLimits{
		MinQuorum: 2, MaxAgeMS: []int64{5000, 5000, 5000, 5000, 5000}, ToleranceBps: 100,
	}
	h.params.Risk = guard.RiskLimits{
		MaxPositionQty:   10 * fixed.One,
		MaxPositionTicks: 1000,
		MaxDrawdownBps:   9000,
		Stops:            guard.StopLimits{LossBps: 300},
	}
	h.params.EmergencySlippageBps = 200
	h.params.Strategy.Kind = "own"
	h.state = core.State{
		Tick: 5, LastPrice: 100 * fixed.One, Cash: 900 * fixed.One, Capital: 1000 * fixed.One, Peak: 1000 * fixed.One,
		Position: core.Position{Qty: fixed.One, Cost: 100 * fixed.One, Entry: 100 * fixed.One, EntryTick: 4},
	}
	h.state.Kernel.Holding = true
	h.Watch = watch.New(&h.params, &h.state, 10*second)
	return h
}

// reading returns the quotes at ms after the start, one for each letter of sources:
//
//	b  breaches, with a new message      s  breached at the start, and has been silent since
//	.  is above the stop                 x  has no live stream, or failed
func reading(sources string, ms int64, streamed bool) core.Reading {
	r := core.Reading{MS: startMS + ms, Streamed: streamed}
	for _, letter := range sources {
		q := guard.Quote{Price: 96 * fixed.One, Published: r.MS, Received: r.MS, Server: r.MS}
		switch letter {
		case 's':
			q.Server = startMS
		case '.':
			q.Price = 100 * fixed.One
		case 'x':
			q = guard.Quote{Err: "no stream"}
		}
		r.Quotes = append(r.Quotes, q)
	}
	return r
}

// streams reports whether two streamed readings, gapMS apart, begin an exit: by the Watch, and by the
// step that a replay checks.
func (h *holder) streams(sources string, gapMS int64) (watched, replayed bool) {
	first := reading(sources, 0, true)
	latest := reading(sources, gapMS, true)
	h.Streamed(0, first, h.CheckStreamed(first))
	_, watched = h.Streamed(watch.Time(gapMS)*millisecond, latest, h.CheckStreamed(latest))
	_, step := core.Execute(&h.params, h.state, &core.StepObservation{First: first, Reading: latest})
	return watched, step.Began
}

func TestStreamedPricesBeginAnExit(t *testing.T) {
	for _, c := range []struct {
		sources string
		gapMS   int64
		sells   bool
	}{
		{"bbbbb", 1000, true},
		{"bbbbb", 999, false},
		{"bbbxx", 1000, true},
		{"bbxxx", 1000, false}, // a quorum, but a minority
		{"bb.xx", 1000, false}, // most streams, but a minority of the sources
		{"bbb..", 1000, true},
		{"sssss", 1000, false},
		{"ssbxx", 1000, true},
		{"sss..", 1000, false}, // only the sources above the stop have news
		{".....", 1000, false},
	} {
		if watched, replayed := newHolder().streams(c.sources, c.gapMS); watched != c.sells || replayed != c.sells {
			t.Errorf("%s after %d ms: want %t, got %t, and %t in a replay",
				c.sources, c.gapMS, c.sells, watched, replayed)
		}
	}
}

// Each of the 1,024 mixes sells exactly if most sources breach, and one of those has said so again.
func TestEveryMixOfFiveStreams(t *testing.T) {
	for mix := range 1 << 10 {
		var letters [5]byte
		for i := range letters {
			letters[i] = "bs.x"[mix>>(2*i)&3]
		}
		sources := string(letters[:])
		again := strings.Count(sources, "b")
		want := again > 0 && again+strings.Count(sources, "s") >= 3
		if watched, replayed := newHolder().streams(sources, 1000); watched != want || replayed != want {
			t.Errorf("%s: want %t, got %t, and %t in a replay", sources, want, watched, replayed)
		}
	}
}

func TestStreamsAreIgnoredForTenSecondsAfterAConfirmedBreach(t *testing.T) {
	h := newHolder()
	h.streams("bbbbb", 1000)
	h.StreamChanged()
	if h.StreamAt() != 11*second || !h.IgnoresStreams(11*second-1) || h.IgnoresStreams(11*second) {
		t.Errorf("want the next reading at 11 s, got %d ns", h.StreamAt())
	}
	h.Ticked(2 * second)
	if h.StreamAt() != 0 {
		t.Errorf("want a reading at once after a tick, got one at %d ns", h.StreamAt())
	}
}

func TestPolledPricesBeginAnExit(t *testing.T) {
	for _, c := range []struct {
		first, second string
		gapMS         int64
		sells         bool
		next          watch.Time // when the next poll is due
	}{
		{"bbbbb", "bbbbb", 1000, true, 11 * second},
		{"sssss", "sssss", 1000, true, 11 * second}, // a poll is always news
		{"bbbbb", "bbbbb", 999, false, 2 * second},
		{"bbbbb", ".....", 1000, false, 11 * second},
		{".....", "bbbbb", 1000, false, 2 * second},
	} {
		h := newHolder()
		first := reading(c.first, 0, false)
		latest := reading(c.second, c.gapMS, false)
		h.Polled(0, first, core.CheckReading(&h.params, &h.state, first))
		_, sells := h.Polled(second, latest, core.CheckReading(&h.params, &h.state, latest))
		if next := h.PollAt(60 * second); sells != c.sells || next != c.next {
			t.Errorf("%+v: got %t, and the next poll at %d ns", c, sells, next)
		}
	}
}

func TestNoPollBeginsJustBeforeATick(t *testing.T) {
	h := newHolder()
	h.Ticked(0)
	for tick, want := range map[watch.Time]watch.Time{11 * second: watch.Never, 11*second + 1: 10 * second} {
		if got := h.PollAt(tick); got != want {
			t.Errorf("with a tick at %d ns: want %d, got %d", tick, want, got)
		}
	}
}

func TestTimerCountsOnlyWhileTheDaemonRuns(t *testing.T) {
	o := watch.Timer{LongestGap: 60 * second, Lasted: 7 * second}
	for _, c := range []struct {
		name      string
		at        watch.Time
		hasQuorum bool
		wantMS    int64
		wantEnd   watch.Time // of a grace of 100 s
	}{
		{"the first reading after a restart", 5 * second, false, 7000, 98 * second},
		{"the longest gap", 65 * second, false, 67_000, 98 * second},
		{"sleep", 126 * second, false, 67_000, 159 * second},
		{"a quorum", 130 * second, true, 0, watch.Never},
		{"the next failure", 140 * second, false, 1, 240*second - millisecond},
	} {
		o.Note(c.at, !c.hasQuorum)
		if got := o.MS(); got != c.wantMS {
			t.Errorf("%s: want %d ms, got %d", c.name, c.wantMS, got)
		}
		if got := o.Reaches(100_000); got != c.wantEnd {
			t.Errorf("%s: want the end at %d ns, got %d", c.name, c.wantEnd, got)
		}
	}
}

func TestMissingCoinsCountAsGone(t *testing.T) {
	for name, c := range map[string]struct {
		account core.Account
		after   watch.Time
		lost    string
	}{
		"missing":         {core.Account{Base: fixed.One / 4}, 60 * second, "0.75"},
		"delisted":        {core.Account{Base: fixed.One, MarketStatus: core.Delisted}, 60 * second, "1"},
		"a closed market": {core.Account{Base: fixed.One, MarketStatus: "maintenance"}, 3600 * second, "1"},
	} {
		h := newHolder()
		h.state.Exit = "StopLoss"
		o := &core.Observation{Account: c.account}
		h.Gone(second, o)
		if _, why := h.Gone(second+c.after-1, o); why != "" {
			t.Errorf("%s: want nothing just before the time, got %q", name, why)
		}
		if lost, why := h.Gone(second+c.after, o); why == "" || lost.Qty.String() != c.lost {
			t.Errorf("%s: want %s gone, got %s, %q", name, c.lost, lost.Qty, why)
		}
		h.Gone(2*c.after, &core.Observation{Account: core.Account{Base: fixed.One}})
		if _, why := h.Gone(3*c.after, o); why != "" {
			t.Errorf("%s: want the time to start over after the coins were there, got %q", name, why)
		}
	}
}

func TestRecentHighCoversHalfAMinuteOfAPositionInAPool(t *testing.T) {
	for _, c := range []struct {
		name           string
		ms             int64
		exchange, flat bool
		want           string
	}{
		{name: "all marks are recent", ms: 20_000, want: "105"},
		{name: "the highest is 30 s old", ms: 35_000, want: "105"},
		{name: "it is older", ms: 35_001, want: "101"},
		{name: "no mark is recent", ms: 50_001, want: "0"},
		{name: "the clock was set back", ms: -1, want: "0"},
		{name: "an exchange", ms: 20_000, exchange: true, want: "0"},
		{name: "no position", ms: 20_000, flat: true, want: "0"},
	} {
		h := newHolder()
		h.params.Pool = !c.exchange
		for i, mark := range []string{"100", "105", "99", "101", "90"} {
			h.NoteMark(core.Reading{MS: startMS + int64(i)*5000}, fixed.MustParse(mark))
		}
		if c.flat {
			h.state.Position = core.Position{}
		}
		if got := h.RecentHigh(startMS + c.ms).String(); got != c.want {
			t.Errorf("%s: expected %s, found %s", c.name, c.want, got)
		}
	}
}

func TestFallNeedsTwoStepsDown(t *testing.T) {
	for _, c := range []struct {
		name string
		// marks are five seconds apart, and a swap takes ten.
		marks []string
		want  string
	}{
		{"a steady fall", []string{"100", "99", "98", "97"}, "2"},
		{"a jump", []string{"100", "100", "90"}, "0"},
		{"a jump that has ended", []string{"100", "90", "90"}, "0"},
		{"a fall after a jump", []string{"100", "90", "89"}, "2"},
		{"a rise", []string{"98", "99", "100"}, "0"},
		{"one step", []string{"100", "99"}, "0"},
		{"a reading without a mark", []string{"100", "99", "98", "0"}, "0"},
	} {
		h := newHolder()
		h.params.Pool = true
		var now watch.Mark
		for i, mark := range c.marks {
			now = watch.Mark{Price: fixed.MustParse(mark), MS: startMS + int64(i)*5000}
			h.NoteMark(core.Reading{MS: now.MS}, now.Price)
		}
		if got := h.Fall(now, 10e9).String(); got != c.want {
			t.Errorf("%s: expected %s, found %s", c.name, c.want, got)
		}
	}
}
