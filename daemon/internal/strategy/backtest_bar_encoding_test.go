package strategy_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

func TestColumnsHaveTheNumbersOfALiveRequest(t *testing.T) {
	const script = `
import json, sys, taud
def wants(c):
    return [{"want": "keep", "why": repr([float(c[name][i]) for name in taud.COLUMNS])} for i in range(len(c["time"]))]
`
	for name, c := range map[string]struct{ main, log string }{
		"packed": {log: "packed", main: `
read = taud._read
taud._read = lambda line: print(*json.loads(line), file=sys.stderr) or read(line)
taud.run(wants, 1)`},
		//nolint:lll // a raw string can't be wrapped
		"lists": {log: "candles", main: `
for line in sys.stdin:
    r = json.loads(line)
    print(*r, file=sys.stderr)
    print(json.dumps({"wants": wants(r["candles"])} if "candles" in r else {"tick": r["tick"], "want": "keep", "window": 1}))`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, _ := batch(t, 3000) // more than the pipe holds
			last := &b.Candles[2999]
			*last = strategy.Bar{MS: last.MS, Open: fixed.MustParse("0.3"), High: fixed.MustParse("9007199.254740995"),
				Low: fixed.MustParse("0.000000001"), Close: fixed.MustParse("100"), Volume: "15000000000000.25"}
			p := program(t, script+c.main, long).Program
			var log strings.Builder
			p.Stderr = &log
			signals, err := b.Signals(t.Context(), p)
			if err != nil {
				t.Fatal(err)
			}
			const want = "[10800000000.0, 0.3, 9007199.254740994, 1e-09, 100.0, 15000000000000.25]"
			if got := signals.Ask(t.Context(), &strategy.Request{Bar: *last}).Why; got != want {
				t.Errorf("expected %s, found %s", want, got)
			}
			if err := b.Close(); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(log.String(), c.log) {
				t.Errorf("expected a request with %q, found %s", c.log, log.String())
			}
		})
	}
}

// withArgs returns p with the script's arguments.
func withArgs(p strategy.Program, args ...string) strategy.Program {
	p.Command = slices.Concat(p.Command[:2], args)
	return p
}

func TestKeptColumnsAreIntactAfterACandidateChangedThem(t *testing.T) {
	t.Parallel()
	// Each signal tells what the strategy received for its candle, so the probes compare that too.
	const script = `
import fractions, taud
earlier = []
def wants(c, change):
    for column in earlier: column.clear()
    rows = zip(*(c[name] for name in taud.COLUMNS), strict=True)
    signals = [{"want": "long" if row[4] > row[1] else "flat", "why": repr(row)} for row in rows]
    for name in taud.COLUMNS:
        column, middle = c[name], len(signals) // 2
        exec(change)
    return signals
taud.run(wants, 3)
`
	b, warnings := batch(t, 50)
	b.SendOnce = true
	b.Candles[25] = strategy.Bar{
		MS: 93_600_000, Open: 2 * fixed.One, High: 4 * fixed.One, Low: fixed.One, Close: 3 * fixed.One, Volume: "0",
	}
	base := program(t, script, long).Program
	earlier := "nothing"
	for _, change := range []string{
		"column.reverse()",
		"column[middle] = fractions.Fraction(column[middle])",
		"column[middle] = column[middle] or -0.0",
		"column[middle] = float('nan')",
		"column.append(1.0)",
		"column.clear()",
		"del c[name]",
		"earlier.append(column)",
		"pass",
	} {
		signals, err := b.Signals(t.Context(), withArgs(base, change))
		if err != nil {
			t.Fatalf("after %s: %v", earlier, err)
		}
		const want = "(93600000, 2.0, 4.0, 1.0, 3.0, 0.0)"
		if got := signals.Ask(t.Context(), &strategy.Request{Bar: b.Candles[25]}).Why; got != want {
			t.Errorf("after %s: expected %s, found %s", earlier, want, got)
		}
		earlier = change
	}
	if warnings.Len() > 0 {
		t.Errorf("expected no warning, found %s", warnings)
	}
}

func TestCandlesAreSentOnceOnlyToAProgramThatKeepsThem(t *testing.T) {
	const script = `
import json, sys, taud
read = taud._read
def logged(line):
    request = json.loads(line)
    if request.get("packed") == 50:
        print("left out" if "from" in request else "sent", file=sys.stderr)
    CHANGE
    return read(json.dumps(request).encode())
taud._read = logged
taud.run(lambda c, n: ["long" if c > o else "flat" for o, c in zip(c["open"], c["close"])], 1)
`
	for name, c := range map[string]struct {
		sendOnce     bool
		change, want string
	}{
		"a search":                    {sendOnce: true, change: "pass", want: "sent\nleft out\nleft out\n"},
		"a program that ignores keep": {sendOnce: true, change: "request.pop('keep', 0)", want: "sent\nsent\nsent\n"},
		"no search":                   {change: "pass", want: "sent\nsent\nsent\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, warnings := batch(t, 50)
			b.SendOnce = c.sendOnce
			p := program(t, strings.Replace(script, "CHANGE", c.change, 1), long).Program
			var log strings.Builder
			p.Stderr = &log
			for _, arg := range []string{"1", "2", "3"} {
				if _, err := b.Signals(t.Context(), withArgs(p, arg)); err != nil {
					t.Fatal(err)
				}
			}
			if err := b.Close(); err != nil {
				t.Fatal(err)
			}
			if log.String() != c.want || warnings.Len() > 0 {
				t.Errorf("want the requests %q and no warning, got %q and %q", c.want, log.String(), warnings)
			}
		})
	}
}

func TestStrategyGetsFloatsLiveAndInABacktest(t *testing.T) {
	const script = `
import taud
taud.run(lambda c: [{"want": "keep", "why": repr([c[name][-1] for name in taud.COLUMNS])}] * len(c["time"]), 1)
`
	b, _ := batch(t, 2)
	b.Candles[1] = strategy.Bar{
		MS:     7_200_000,
		Open:   fixed.One,
		High:   fixed.One,
		Low:    fixed.One,
		Close:  fixed.One,
		Volume: "2",
	}
	live := program(t, script, long)
	signals, err := b.Signals(t.Context(), live.Program)
	if err != nil {
		t.Fatal(err)
	}
	q := &strategy.Request{Tick: 1, Bar: b.Candles[1]}
	const want = "[7200000, 1.0, 1.0, 1.0, 1.0, 2.0]"
	tested := signals.Ask(t.Context(), q).Why
	got := live.Ask(t.Context(), q).Why
	if tested != want || got != want {
		t.Errorf("expected %s, found %s in a backtest and %s live", want, tested, got)
	}
}
