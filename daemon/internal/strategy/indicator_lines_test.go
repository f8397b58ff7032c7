package strategy_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

func TestBadLineNeverCostsASignal(t *testing.T) {
	b, _ := batch(t, 500)
	for call, lines := range map[string]int{
		`taud.plot("ok", c["close"])`: 1,
		`taud.plot("odd", [math.nan, math.inf, None, "x", 10**400, 1e300, [], 1j, True, -0.0] * 50)`: 1,
		`taud.plot("</script>\x1b\u202e\ud800" * 9999, c["close"], pane=object())`:                   1,
		`[taud.plot(i, c["close"]) for i in range(1000)]`:                                            8,
		`[taud.plot("\U0001f600" * 99, [-9.999999e15] * 500) for i in range(8)]`:                     0, // over 64 KiB
		`taud.plot("short", [1])`:                 0,
		`taud.plot("endless", itertools.count())`: 0,
		`taud.plot(None, None)`:                   0,
		`taud.plot("exits", type("T", (list,), {"tolist": sys.exit})(c["close"]))`: 0,
	} {
		live := program(t, fmt.Sprintf("import itertools, math, sys, taud\ndef wants(c):\n    %s\n"+
			"    return ['long'] * len(c['time'])\ntaud.run(wants, window=500)\n", call), long)
		var got indicator.Table
		live.PlotTo(func(table indicator.Table) { got = table }, 0)
		p := live.Ask(t.Context(), &strategy.Request{Tick: 1, Bar: b.Candles[499], History: b.Candles[:499]})
		_, err := json.Marshal(got)
		if p != (core.Proposal{Want: core.Long}) || len(got.Lines) != lines || err != nil {
			t.Errorf("%s: want a plain long and %d lines, got %+v, %d, %v", call, lines, p, len(got.Lines), err)
		}
	}
}

func TestAnyJSONAsPlotLeavesALongValid(t *testing.T) {
	for _, plot := range []string{
		`null`, `1e999`, `"x"`, `{"want":"flat"}`, `[1,{"name":3}]`, `[{"name":"a","values":[1e999]}]`,
		strings.Repeat("[", 900) + strings.Repeat("]", 900),
	} {
		p, err := strategy.ParseProposal([]byte(`{"tick":1,"want":"long","plot":`+plot+`}`), 1)
		_, errLines := json.Marshal(indicator.Parse([]byte(plot), []int64{1}))
		if p != (core.Proposal{Want: core.Long}) || err != nil || errLines != nil {
			t.Errorf("%.40s: want a plain long, got %+v, %v, %v", plot, p, err, errLines)
		}
	}
}

func TestQuotedResponseHasNoLine(t *testing.T) {
	b, _ := batch(t, 1)
	live := program(t, `import taud
taud.run(lambda c: taud.plot("mine", [1]) or [{"want": "long", "size": 7}])`, long)
	live.PlotTo(func(indicator.Table) {}, 0)
	p := live.Ask(t.Context(), &strategy.Request{Tick: 1, Bar: b.Candles[0]})
	if !strings.Contains(p.Missing, `"size": 7`) || strings.Contains(p.Missing, "mine") {
		t.Errorf("want the signal quoted without its line, got %q", p.Missing)
	}
}

func TestLinesAreAskedOnceAndDrawnAtTheEndOfASampledBar(t *testing.T) {
	for tick, times := range map[time.Duration][]int64{0: {1000, 5000, 9000}, time.Second: {3500, 8000, 12000}} {
		live := program(t, `import taud
taud.run(lambda c: taud.plot("bars", [len(c["time"])] * len(c["time"])) or ["keep"] * len(c["time"]))`, long)
		var got indicator.Table
		live.PlotTo(func(table indicator.Table) { got = table }, tick)
		bars := []strategy.Bar{{MS: 1000}, {MS: 5000}, {MS: 9000}}
		live.Ask(t.Context(), &strategy.Request{Tick: 8, Time: time.Unix(8, 0), Bar: bars[1], History: bars[:1]})
		live.Ask(t.Context(), &strategy.Request{Tick: 12, Time: time.Unix(12, 0), Bar: bars[2], History: bars[:2]})
		want := indicator.Table{
			Times: times,
			Lines: []indicator.Line{{Name: "bars", Values: []indicator.Value{2, 2, 3}}},
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("ticks of %v (-want +got):\n%s", tick, diff)
		}
	}
}

func TestLinesThatAreLeftOutCauseAWarning(t *testing.T) {
	b, _ := batch(t, 400)
	live := program(t, `import taud
def wants(c):
    for i in range(9):
        taud.plot("\U0001f600" * 24, [-9.999999e15] * 400)
    return ["long"] * 400
taud.run(wants, 400)`, long)
	var stderr strings.Builder
	live.Stderr = &stderr
	live.PlotTo(func(indicator.Table) {}, 0)
	live.Ask(t.Context(), &strategy.Request{Tick: 1, Bar: b.Candles[399], History: b.Candles[:399]})
	if err := live.Close(); err != nil {
		t.Fatal(err)
	}
	if got := stderr.String(); !strings.Contains(got, "exceed 64 KiB") || !strings.Contains(got, "first 8 lines") {
		t.Errorf("want warnings about the size and the number, got %q", got)
	}
}
