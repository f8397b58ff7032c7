package strategy_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// parsers parse a JSON object as each transport does.
var parsers = map[string]func([]byte) (core.Proposal, error){
	"inbox": strategy.ParsePushed,
	"response": func(object []byte) (core.Proposal, error) {
		return strategy.ParseProposal(append([]byte(`{"tick": 1, `), object[1:]...), 1)
	},
}

func TestFaultVoidsALongAndNeverAFlat(t *testing.T) {
	for object, want := range map[string]string{
		`{"want": "long", "stop": 95.5, "target": 1.2e+06}`:   "long 95.5 1200000 ()",
		`{"Want": "long", "Stop": "95", "target": null}`:      "long 95 0 ()",
		`{"want": "keep", "stop": 97}`:                        "keep 97 0 ()",
		`{"want": "long", "stop": 0}`:                         "stop: expected a price above 0",
		`{"want": "long", "target": "nan"}`:                   "target: expected a price above 0",
		`{"want": "long", "stop": 95, "sise": 0.1}`:           `unknown key "sise": expected only want, size, amount`,
		`{"want": "long", "a-token-of-enough-characters": 1}`: "unknown key of 28 bytes: expected",
		`{"want": "long", "\u001b[2J": 1}`:                    "unknown key of 4 bytes: expected",
		`{"want": "keep", "stop": "nan", "target": 110}`:      "keep 0 110 (stop: expected a price above 0",
		`{"want": "keep", "stp": 97}`:                         `keep 0 0 (unknown key "stp"`,
		`{"want": "flat", "source": "ETHUSD"}`:                `flat 0 0 (unknown key "source"`,
		`{"want": "flat", "size": 0.5}`:                       "flat 0 0 (size: ignored",
		`{"want": "flat", "why": 7}`:                          "flat 0 0 (why: expected a string",
		`{"want": "flat", "stop": 1e999}`:                     "flat 0 0 ()",
	} {
		for transport, parse := range parsers {
			p, err := parse([]byte(object))
			got := fmt.Sprintf("%s %s %s (%s)", p.Want, p.Stop, p.Target, p.Ignored)
			if err != nil {
				got = err.Error()
			}
			if !strings.HasPrefix(got, want) {
				t.Errorf("%s in the %s: expected %s, found %s", object, transport, want, got)
			}
		}
	}
}

func TestFormHasLevels(t *testing.T) {
	got, err := strategy.ParsePushed([]byte("want=long&stop=95&target=110&id=a"))
	want := core.Proposal{Want: core.Long, Stop: 95 * fixed.One, Target: 110 * fixed.One, ID: "a"}
	if err != nil || got != want {
		t.Errorf("expected %+v, found %+v, %v", want, got, err)
	}
}

func TestLevelsPassThroughPython(t *testing.T) {
	b, _ := batch(t, 8)
	//nolint:lll // a raw string can't be wrapped
	live := program(t, `
import decimal, taud
taud.run(lambda c: [{"want": "keep", "stop": decimal.Decimal("95.5"), "target": float("nan")} for _ in c["close"]], window=1)
`, long)
	q := &strategy.Request{Tick: 1, Bar: b.Candles[0]}
	want := core.Proposal{
		Want:    core.Keep,
		Stop:    955 * fixed.One / 10,
		Ignored: "target: expected a price above 0, found something else",
	}
	if got := live.Ask(t.Context(), q); got != want {
		t.Errorf("expected %+v, found %+v", want, got)
	}
	refusal := want.Ignored + `; it returned {"want": "keep", "stop": "95.5", "target": "nan"}`
	if _, err := b.Signals(t.Context(), live.Program); err == nil || !strings.Contains(err.Error(), refusal) {
		t.Errorf("in columns: expected %q, found %v", refusal, err)
	}
}

func TestColumnsRefuseAnUnknownKeyAndALevelFromTheFuture(t *testing.T) {
	for signal, want := range map[string]string{
		`{"want": "keep", "entry_only": True}`:             "entry_only: expected",
		`{"want": "long", "entry_only": 1}`:                "entry_only: expected",
		`{"want": "flat", "sise": 0.1}`:                    `unknown key "sise"`,
		`{"want": "long", "stop": 1000 / len(c["close"])}`: "look-ahead bias",
	} {
		b, _ := batch(t, 8)
		p := program(t, "import taud\ntaud.run(lambda c: ["+signal+` for _ in c["close"]], window=1)`, long)
		if _, err := b.Signals(t.Context(), p.Program); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: expected an error with %q, found %v", signal, want, err)
		}
	}
}

func TestFlatAboveSellsOnlyAtThatReturn(t *testing.T) {
	b, _ := batch(t, 8)
	live := program(t,
		"import taud\n"+`taud.run(lambda c: [{"want": "keep", "flat_above": 0.01}] * len(c["close"]), window=1)`, long)
	signals, err := b.Signals(t.Context(), live.Program)
	if err != nil {
		t.Fatal(err)
	}
	const one = strategy.Number(fixed.One)
	for _, c := range []struct {
		position *strategy.Position
		want     core.Want
	}{
		{nil, core.Keep},
		{&strategy.Position{Quantity: 2 * one, Entry: 100 * one, MarkedProfit: 2 * one}, core.Keep},
		{&strategy.Position{Quantity: 2 * one, Entry: 100 * one, MarkedProfit: 2*one + 1}, core.Flat},
	} {
		q := &strategy.Request{Tick: 1, Bar: b.Candles[0], Position: c.position}
		a := live.Ask(t.Context(), q)
		b := signals.Ask(t.Context(), q)
		if a.Want != c.want || a != b {
			t.Errorf("%+v: expected %s, found %+v live and %+v in columns", c.position, c.want, a, b)
		}
	}
}

func TestResponseMayHaveExactlyTheLargestSize(t *testing.T) {
	const long = `{"tick": 7, "want": "long"}`
	for size, want := range map[int]core.Want{strategy.MaxResponseBytes: core.Long, strategy.MaxResponseBytes + 1: ""} {
		response := long + strings.Repeat(" ", size-len(long))
		if got, err := strategy.ParseProposal([]byte(response), 7); got.Want != want {
			t.Errorf("%d bytes: want %q, got %q and %v", size, want, got.Want, err)
		}
	}
}
