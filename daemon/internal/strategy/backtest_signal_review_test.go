package strategy_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const hourMS = 3_600_000

// withSeries returns a series of four hours over b's candles, with only its closes, and an empty one.
func withSeries(b *strategy.Batch) []strategy.Series {
	b.IntervalMS = hourMS
	slow := strategy.Series{Name: "slow", IntervalMS: 4 * hourMS, History: 3}
	for i := 3; i+3 < len(b.Candles); i += 4 {
		slow.Bars = append(slow.Bars, strategy.Bar{MS: b.Candles[i].MS, Close: b.Candles[i+3].Close, Volume: "1"})
	}
	return []strategy.Series{{Name: "none", IntervalMS: hourMS}, slow}
}

// trade obeys a strategy at each bar, and returns a line for each proposal up to the first missing one.
func trade(t *testing.T, s proposal.Strategy, bars []strategy.Bar, series []strategy.Series) string {
	t.Helper()
	var out strings.Builder
	var held *strategy.Position
	for i, bar := range bars {
		q := &strategy.Request{Tick: uint64(i + 1), Bar: bar, Position: held, IntervalMS: hourMS}
		for _, each := range series {
			q.Series = append(q.Series, each.At(bar.MS+hourMS))
		}
		p := s.Ask(t.Context(), q)
		fmt.Fprintln(&out, strings.TrimSpace(string(p.Want)+" "+p.Why+p.Missing+p.Ignored))
		switch {
		case p.Missing != "":
			return out.String()
		case p.Want == core.Flat:
			held = nil
		case held != nil:
			held.Ticks++
			held.Stop = max(held.Stop, strategy.Number(p.Stop))
		case p.Want == core.Long:
			held = &strategy.Position{
				Quantity: 1, Entry: strategy.Number(bar.Close), Ticks: 1, OpenedMS: bar.MS + hourMS, Why: p.Why,
			}
		}
	}
	return out.String()
}

func TestReviewIsTheSameLiveAndInColumnsLong(t *testing.T) {
	tier.Long(t)
	const script = `
import itertools, taud
calls = itertools.count()
def wants(c):
    c["slow"] = c.align("slow", c.series["slow"]["close"])
    return [{2: "long", 7: "flat"}.get(ms // 3600000, "keep") for ms in c["time"]]
def say(s, *words): return dict(s, why=" ".join(map(str, words)))
taud.run(wants, window=2, review=lambda c, i, s, p: REVIEW)
`
	for name, c := range map[string]struct{ review, want string }{
		"no change":       {"None", "keep,long,keep,keep,keep,keep,flat,keep,"},
		"no entry":        {"'keep'", "keep,keep,keep,keep,keep,keep,flat,keep,"},
		"an early exit":   {"'flat' if p and p['ticks'] == 2 else None", "keep,long,keep,flat,keep,keep,flat,keep,"},
		"a declined exit": {"'keep' if p and p['ticks'] == 5 else None", "keep,long,keep,keep,keep,keep,keep,keep,"},
		"no new long":     {"'long'", "keep,long,keep,keep,keep,keep,keep,keep,"},
		"state":           {"'flat' if next(calls) == 3 else None", "keep,long,keep,keep,flat,keep,flat,keep,"},
		"a series": {
			"say(s, c['slow'][i])", "keep,long nan,keep nan,keep nan,keep nan,keep nan,flat 6.0,keep,",
		},
		"a range older than the window": {
			"p and say(s, p['low'], p['high'])",
			"keep,long,keep 4.0 6.0,keep 2.0 6.0,keep 2.0 6.0,keep 2.0 6.0,flat 2.0 7.0,keep,",
		},
		"the entry and the stop": {
			"say(dict(s, stop=p['ticks']), p['why'], p['stop']) if p else say(s, 'é')",
			"keep,long é,keep é None,keep é 1,keep é 2,keep é 3,flat é 4,keep,",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, warnings := batch(t, 8)
			for i, price := range []fixed.Value{9, 4, 5, 3, 4, 4, 6, 9} {
				b.Candles[i].Close = price * fixed.One
				b.Candles[i].High = (price + 1) * fixed.One
				b.Candles[i].Low = (price - 1) * fixed.One
			}
			series := withSeries(b)
			live := program(t, strings.Replace(script, "REVIEW", c.review, 1), long)
			signals, err := b.Signals(t.Context(), live.Program, series...)
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range []proposal.Strategy{live, signals} {
				if got := strings.ReplaceAll(trade(t, s, b.Candles, series), "\n", ","); got != c.want {
					t.Errorf("%T: expected %s, found %s", s, c.want, got)
				}
			}
			if warnings.Len() > 0 {
				t.Errorf("expected no warning, found %s", warnings)
			}
		})
	}
}

func TestLookAheadThroughASeriesOrAReviewIsRefusedLong(t *testing.T) {
	tier.Long(t)
	const script = `
import taud
def wants(c):
    slow = c.series["slow"]
    c["slow"] = c.align("slow", slow["close"])
    closes = dict(zip(slow["time"], slow["close"]))
    c["forming"] = [closes.get(ms - ms %% slow.interval, 0) for ms in c["time"]]
    return ["long" if %s else "keep" for i, x in enumerate(c["close"])]
def review(c, i, signal, position):
    x = c["close"][i]
    return "flat" if position and (%s) else None
taud.run(wants, 5, review)
`
	const ahead = "look-ahead"
	for name, c := range map[string]struct{ entry, exit, refusal, warning string }{
		"closed candles":             {entry: "c['slow'][i] > x", exit: "c['slow'][i] < x"},
		"a forming candle in wants":  {entry: "c['forming'][i] > x", exit: "True", refusal: ahead},
		"a forming candle in review": {entry: "True", exit: "c['forming'][i] > x", refusal: ahead},
		"the end of a series":        {entry: "True", exit: "c.series['slow']['close'][-1] < x", refusal: ahead},
		"the next row":               {entry: "True", exit: "c['close'][i + 1] < x", refusal: ahead},
		"the next rows, if any":      {entry: "x > c['open'][i]", exit: "min(c['close'][i:i + 3]) < x", refusal: ahead},
		"an exception":               {entry: "True", exit: "1 / 0", refusal: "ZeroDivisionError"},
		"a crash":                    {entry: "True", exit: "taud.os._exit(3)", refusal: "it exited"},
		"a short window":             {entry: "True", exit: "i > 9", warning: "reviews change if"},
		"state in the candles":       {entry: "True", exit: "c.setdefault('i', i) < i", warning: "state that is lost"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, warnings := batch(t, 60)
			p := program(t, fmt.Sprintf(script, c.entry, c.exit), long).Program
			signals, err := b.Signals(t.Context(), p, withSeries(b)...)
			got := fmt.Sprint(err)
			if err == nil {
				got = trade(t, signals, b.Candles, nil)
			}
			finished := strings.Count(got, "\n") == len(b.Candles)
			if !strings.Contains(got, c.refusal) || finished != (c.refusal == "") {
				t.Errorf("expected the refusal %q, found %s", c.refusal, got)
			}
			if got := warnings.String(); !strings.Contains(got, c.warning) || (got == "") != (c.warning == "") {
				t.Errorf("expected the warning %q, found %q", c.warning, got)
			}
		})
	}
}

func TestRunsShareNoStateOfAReview(t *testing.T) {
	b, _ := batch(t, 3)
	p := program(t, `
import itertools, sys, taud
print("started", file=sys.stderr)
calls = itertools.count()
def wants(c, name):
    c.name = name
    return ["long"] * len(c["time"])
taud.run(wants, 1, lambda c, i, s, p: dict(s, why=f"{c.name}{next(calls)}"))
`, long).Program
	var stderr strings.Builder
	p.Stderr = &stderr
	for _, concurrent := range [][]string{{"a", "a"}, {"b", "a"}, {"c", "c"}, {"a", "b"}} {
		runs := make([]*strategy.Signals, len(concurrent))
		for i, name := range concurrent {
			p.Command = append(p.Command[:2:2], name)
			var err error
			if runs[i], err = b.Signals(t.Context(), p); err != nil {
				t.Fatal(err)
			}
		}
		var running sync.WaitGroup
		for i, run := range runs {
			running.Go(func() {
				defer run.Close()
				want := strings.ReplaceAll("long X0\nlong X1\nlong X2\n", "X", concurrent[i])
				if got := trade(t, run, b.Candles, nil); got != want {
					t.Errorf("expected %q, found %q", want, got)
				}
			})
		}
		running.Wait()
	}
	if err := b.Close(); err != nil {
		t.Fatal(err)
	}
	if got := strings.Count(stderr.String(), "started"); got != 2 {
		t.Errorf("expected 2 processes, found %d", got)
	}
}

func TestOtherSeriesGiveOtherSignals(t *testing.T) {
	b, _ := batch(t, 1)
	b.IntervalMS = hourMS
	p := program(t, "import taud\ntaud.run(lambda c: [dict(want='keep', why=c.series['x']['volume'])], 1)", long)
	for want, bar := range map[string]strategy.Bar{"[1.0]": {Volume: "1"}, "[2.0]": {Volume: "2"}} {
		series := strategy.Series{Name: "x", IntervalMS: hourMS, History: 1, Bars: []strategy.Bar{bar}}
		signals, err := b.Signals(t.Context(), p.Program, series)
		if err != nil {
			t.Fatal(err)
		}
		if got := signals.Ask(t.Context(), &strategy.Request{Bar: b.Candles[0]}); got.Why != want {
			t.Errorf("expected %s, found %+v", want, got)
		}
	}
}

func TestFailedReviewBlocksAnEntryButNoExit(t *testing.T) {
	const failed = "the strategy's review failed"
	held := &strategy.Position{Quantity: 1}
	bars := walk(3)
	for _, review := range []string{"s.clear() or 1 / 0", "False", "sys.exit()"} {
		s := program(t, `
import sys, taud
wants = lambda c: ["flat" if ms == 3 * 3600000 else {"want": "long", "stop": 1} for ms in c["time"]]
taud.run(wants, 5, lambda c, i, s, p: `+review+")", long)
		if got := s.Ask(t.Context(), &strategy.Request{Bar: bars[0]}); !strings.Contains(got.Missing, failed) {
			t.Errorf("%s: expected no entry, found %+v", review, got)
		}
		for i, want := range []core.Proposal{
			{Want: core.Keep, Stop: fixed.One, Ignored: failed},
			{Want: core.Flat, Ignored: failed},
		} {
			if got := s.Ask(t.Context(), &strategy.Request{Bar: bars[i+1], Position: held}); got != want {
				t.Errorf("%s: expected %+v, found %+v", review, want, got)
			}
		}
	}
}

func TestLookAheadThatOnlyAvoidsOneFallIsRefused(t *testing.T) {
	t.Parallel()
	b, _ := batch(t, 2000)
	for i := range b.Candles {
		b.Candles[i].Close = 100 * fixed.One
		if i >= 1000 {
			b.Candles[i].Close = 90 * fixed.One
		}
	}
	p := program(t, `
import taud
def wants(c):
    slow = c.series["slow"]
    closes = dict(zip(slow["time"], slow["close"]))
    return ["keep" if closes.get(ms - ms % slow.interval, x) < x else "long" for ms, x in zip(c["time"], c["close"])]
taud.run(wants, 5)
`, long).Program
	_, err := b.Signals(t.Context(), p, withSeries(b)...)
	if err == nil || !strings.Contains(err.Error(), "look-ahead") {
		t.Errorf("expected a refusal for look-ahead bias, found %v", err)
	}
}

func TestReviewKeepsTheRangeOfTheFirstRequest(t *testing.T) {
	live := program(t, `
import taud
taud.run(lambda c: ["keep"] * len(c["time"]), 1, lambda c, i, s, p: dict(s, why=f"{p['low']} {p['high']}"))
`, long)
	const one = strategy.Number(fixed.One)
	for i, step := range []struct {
		opened    int64
		low, high strategy.Number
		price     fixed.Value
		want      string
	}{
		{1, 2 * one, 9 * one, 5, "2.0 9.0"},
		{1, 0, 0, 10, "2.0 10.0"},
		{3 * hourMS, 0, 0, 6, "5.0 6.0"},
	} {
		price := step.price * fixed.One
		bar := strategy.Bar{MS: int64(i+1) * hourMS, Open: price, High: price, Low: price, Close: price, Volume: "1"}
		got := live.Ask(t.Context(), &strategy.Request{
			Tick: uint64(i + 1),
			Bar:  bar,
			Position: &strategy.Position{
				Quantity: one, Entry: 5 * one, OpenedMS: step.opened, High: step.high, Low: step.low,
			},
		})
		if got.Why != step.want {
			t.Errorf("request %d: expected the range %q, found %+v", i+1, step.want, got)
		}
	}
}
