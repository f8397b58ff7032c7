package strategy_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// walk returns hourly candles of a random walk.
func walk(n int) []strategy.Bar {
	bars := make([]strategy.Bar, n)
	random := rand.New(rand.NewPCG(1, 2))
	price := 1000 * fixed.One
	for i := range bars {
		next := price + fixed.Value(random.IntN(401)-200)*fixed.One/100
		bars[i] = strategy.Bar{
			MS:     int64(i+1) * 3_600_000,
			Open:   price,
			High:   max(price, next),
			Low:    min(price, next),
			Close:  next,
			Volume: "1",
		}
		price = next
	}
	return bars
}

// batch returns a Batch over n candles, and the warnings that it gives.
func batch(t *testing.T, n int) (*strategy.Batch, *strings.Builder) {
	t.Helper()
	warnings := new(strings.Builder)
	b := &strategy.Batch{Candles: walk(n), Warn: func(text string) { warnings.WriteString(text) }}
	t.Cleanup(func() {
		if err := b.Close(); err != nil {
			t.Error(err)
		}
	})
	return b, warnings
}

func TestProbesRefuseLookAheadAndWarnOfAShortWindow(t *testing.T) {
	const prelude = `
import itertools, statistics, taud
calls = itertools.count()
def ema(c, n):
    a = c[0]
    return [a := a + (x - a) * 2 / (n + 1) for x in c]
def wants(candles):
    c, t = candles["close"], candles["time"]
    mean, deviation = statistics.fmean(c), statistics.pstdev(c) or 1
    day, slow = {ms // 86400000: x for ms, x in zip(t, c)}, ema(c, 200)
    return ["long" if CONDITION else "flat" for i, x in enumerate(c)]
taud.run(wants, window=30)
`
	for name, c := range map[string]struct{ condition, refusal, warning string }{
		"a trailing mean":   {condition: "x > statistics.fmean(c[max(0, i - 29):i + 1])"},
		"a long EMA":        {condition: "x > slow[i]", warning: "only its window of 30 candles"},
		"a shift of -1":     {condition: "i + 1 < len(c) and c[i + 1] > x", refusal: "look-ahead"},
		"a centered mean":   {condition: "x < statistics.fmean(c[max(0, i - 5):i + 6])", refusal: "look-ahead"},
		"a global z-score":  {condition: "(x - mean) / deviation < -0.5", refusal: "look-ahead"},
		"a resampling leak": {condition: "day[t[i] // 86400000] > x", refusal: "look-ahead"},
		"a global state":    {condition: "next(calls) > 700", refusal: "keeps state between calls"},
		"an exception":      {condition: "len(c) <= 30 or 1 / 0", refusal: "ZeroDivisionError"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, warnings := batch(t, 600)
			signals, err := b.Signals(t.Context(),
				program(t, strings.Replace(prelude, "CONDITION", c.condition, 1), long).Program)
			if c.refusal == "" && (err != nil || signals == nil) ||
				c.refusal != "" && (err == nil || !strings.Contains(err.Error(), c.refusal)) {
				t.Errorf("expected the refusal %q, found %v", c.refusal, err)
			}
			if got := warnings.String(); !strings.Contains(got, c.warning) || (got == "") != (c.warning == "") {
				t.Errorf("expected the warning %q, found %q", c.warning, got)
			}
		})
	}
}

func TestSizeOfNaNMattersOnlyInALongSignal(t *testing.T) {
	//nolint:lll // a raw string can't be wrapped
	const script = `
import decimal, taud
taud.run(lambda c: [{"want": "WANT", "size": float("nan")} if ms == 3600000 else {"want": "long", "size": decimal.Decimal("0.5")} for ms in c["time"]], 5)
`
	b, _ := batch(t, 20)
	signals, err := b.Signals(t.Context(), program(t, strings.Replace(script, "WANT", "keep", 1), long).Program)
	if err != nil {
		t.Fatal(err)
	}
	if got := signals.Ask(t.Context(), &strategy.Request{Bar: b.Candles[7]}); got.Size != fixed.One/2 {
		t.Errorf("expected half a long, found %+v", got)
	}
	_, err = b.Signals(t.Context(), program(t, strings.Replace(script, "WANT", "long", 1), long).Program)
	if want := "1970-01-01T01:00:00Z: size: expected a number"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("expected %q, found %v", want, err)
	}
}

func TestOneProcessServesASweep(t *testing.T) {
	for name, c := range map[string]struct {
		function string
		starts   int
	}{
		"parameters": {"def wants(c, want): return [want] * len(c['close'])", 1},
		"sys.argv":   {"def wants(c): return [sys.argv[1]] * len(c['close'])", 2},
	} {
		b, _ := batch(t, 50)
		p := program(t, "import sys, taud\nprint('started', file=sys.stderr)\n"+c.function+"\ntaud.run(wants, 5)",
			long).Program
		var stderr strings.Builder
		p.Stderr = &stderr
		for _, want := range []core.Want{core.Long, core.Flat, core.Long} {
			p.Command = append(p.Command[:2:2], string(want))
			signals, err := b.Signals(t.Context(), p)
			if err != nil {
				t.Fatal(err)
			}
			if got := signals.Ask(t.Context(), &strategy.Request{Bar: b.Candles[7]}); got.Want != want {
				t.Errorf("%s: expected %s, found %+v", name, want, got)
			}
		}
		if err := b.Close(); err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(stderr.String(), "started"); got != c.starts {
			t.Errorf("%s: expected %d processes, found %d", name, c.starts, got)
		}
	}
}

func TestProgramWithoutAWindowIsNotAskedInColumns(t *testing.T) {
	b, _ := batch(t, 50)
	p := program(t, "import json, sys\n"+
		"for line in sys.stdin: print(json.dumps({'tick': json.loads(line)['tick'], 'want': 'keep'}))", long)
	if signals, err := b.Signals(t.Context(), p.Program); signals != nil || err != nil {
		t.Errorf("expected neither signals nor an error, found %v, %v", signals, err)
	}
}

func TestShortHistoryIsWarnedOf(t *testing.T) {
	if got := strategy.CheckHistory(199, 200); got != "" {
		t.Errorf("expected no warning, found %q", got)
	}
	if got := strategy.CheckHistory(198, 200); !strings.Contains(got, "at least 199") {
		t.Errorf("expected a warning with the history to set, found %q", got)
	}
}

func TestProbesBeginAtTheFirstFullWindow(t *testing.T) {
	// The signal of one row depends on whether a later candle exists.
	const script = `
import taud
def wants(candles):
    t = candles["time"]
    return ["long" if ms == HOUR * 3600000 and ms != t[-1] else "flat" for ms in t]
taud.run(wants, window=5)
`
	for hour, want := range map[string]string{"4": "<nil>", "5": "look-ahead"} {
		b, _ := batch(t, 20)
		_, err := b.Signals(t.Context(), program(t, strings.Replace(script, "HOUR", hour, 1), long).Program)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("look-ahead at candle %s: want the error %q, got %v", hour, want, err)
		}
	}
}

func TestProgramIsReplacedAfterAWrongNumberOfSignals(t *testing.T) {
	const script = `
import json, sys
print("started", file=sys.stderr)
print(json.dumps({"tick": json.loads(input())["tick"], "want": "keep", "window": 5, "args": sys.argv[1:]}))
for line in sys.stdin: print('{"wants": WANTS}')
`
	for wants, want := range map[string]string{
		`["flat"]`: "expected 20 signals, one for each candle, found 1",
		`[]`:       `with a signal for each of the request's "candles"`,
	} {
		b, _ := batch(t, 20)
		p := program(t, strings.Replace(script, "WANTS", wants, 1), long).Program
		var stderr strings.Builder
		p.Stderr = &stderr
		for _, setting := range []string{"1", "2"} {
			p.Command = append(p.Command[:2:2], setting)
			if _, err := b.Signals(t.Context(), p); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s: want the error %q, got %v", wants, want, err)
			}
		}
		if err := b.Close(); err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(stderr.String(), "started"); got != 2 {
			t.Errorf("%s: want 2 processes, got %d", wants, got)
		}
	}
}

func TestUnprobedSignalsPassForProbedOnlyAfterTheirProbes(t *testing.T) {
	t.Parallel()
	const script = `
import taud
def wants(candles, shift):
    c = candles["close"]
    return ["long" if 0 <= i + shift < len(c) and c[i + shift] > x else "flat" for i, x in enumerate(c)]
taud.run(wants, window=5)
`
	b, _ := batch(t, 100)
	b.SendOnce = true
	base := program(t, script, long).Program
	cases := []struct {
		shift, refusal, warning string
	}{
		{shift: "-1"},
		{shift: "1", refusal: "look-ahead bias"},
		{shift: "-10", warning: "only its window of 5 candles"},
	}
	for _, c := range cases {
		p := withArgs(base, c.shift)
		if got := b.Probed(p); got != nil {
			t.Errorf("shift %s: want no result before the signals, got %+v", c.shift, got)
		}
		if _, err := b.Unprobed(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		if got := b.Probed(p); got == nil || got.Passed {
			t.Errorf("shift %s: want unprobed signals, got %+v", c.shift, got)
		}
	}
	for _, c := range cases {
		p := withArgs(base, c.shift)
		_, err := b.Signals(t.Context(), p)
		if !strings.Contains(fmt.Sprint(err), cmp.Or(c.refusal, "<nil>")) {
			t.Errorf("shift %s: want the refusal %q, got %v", c.shift, c.refusal, err)
		}
		got := b.Probed(p)
		if got.Passed != (c.refusal == "") {
			t.Errorf("shift %s: got %+v after the error %v", c.shift, got, err)
		}
		if !strings.Contains(got.Warning, c.warning) || (got.Warning == "") != (c.warning == "") {
			t.Errorf("shift %s: want the warning %q, got %q", c.shift, c.warning, got.Warning)
		}
	}
}

func TestUnprobedProbesAProgramWithReviews(t *testing.T) {
	t.Parallel()
	b, _ := batch(t, 20)
	p := program(t, "import taud\ntaud.run(lambda c: ['keep'] * len(c['time']), 5, lambda *_: None)", long).Program
	signals, err := b.Unprobed(t.Context(), p)
	if err != nil {
		t.Fatal(err)
	}
	defer signals.Close()
	if got := b.Probed(p); got == nil || !got.Passed {
		t.Errorf("want probed signals, got %+v", got)
	}
}

func TestProbeSingleUseProbesOnlyAProgramThatTakesNoArguments(t *testing.T) {
	t.Parallel()
	for parameters, want := range map[string]bool{"c": true, "c, n": false} {
		b, _ := batch(t, 20)
		b.ProbeSingleUse = true
		script := "import taud\ntaud.run(lambda " + parameters + ": ['keep'] * len(c['time']), 5)"
		p := withArgs(program(t, script, long).Program, "1")
		if _, err := b.Unprobed(t.Context(), p); err != nil {
			t.Fatal(err)
		}
		if got := b.Probed(p).Passed; got != want {
			t.Errorf("a function of %s: want probed %v, got %v", parameters, want, got)
		}
	}
}
