package backtest_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

var omitCases = flag.Int("omit-cases", 0, "the number of cases of TestOmittedTicksChangeNoResult")

// randomSignals is a strategy whose argument seeds its signals. They last for some candles, and depend
// only on the candle's time.
const randomSignals = `
import os, random, taud

def signal(draw):
    each = {"want": draw.choice(["long", "long", "flat", "keep"])}
    if each["want"] == "long" and draw.random() < 0.3:
        each["size"] = 0.5
    if each["want"] != "flat":
        for key, low, high in (("stop", 85, 101), ("target", 99, 115)):
            if draw.random() < 0.2:
                each[key] = draw.randint(low, high)
    if each["want"] == "keep" and draw.random() < 0.2:
        each["flat_above"] = draw.randint(0, 9)
    if each["want"] == "long" and draw.random() < 0.2:
        each["entry_only"] = True
    if each["want"] == "keep" and "flat_above" not in each and draw.random() < 0.2:
        each["hold"] = draw.choice([0.3, 0.6, 1])
    if each["want"] == "long" and "size" not in each and draw.random() < 0.1:
        each["amount"] = draw.choice([0.000001, 500])
    if each["want"] == "long" and "stop" not in each and "target" not in each and draw.random() < 0.1:
        each.update(below=draw.randint(97, 101), valid="6h")
    if each["want"] != "flat" and "below" not in each and draw.random() < 0.02:
        each["stop"] = 24  # At some prices, that gets a note.
    return each

def wants(candles, seed, length):
    if "ALWAYS" in os.environ:
        return [os.environ["ALWAYS"]] * len(candles["time"])
    spans = [time // length for time in candles["time"]]
    signals = {span: signal(random.Random(seed * 1000003 + span)) for span in set(spans)}
    if seed % 3 == 2:
        return [dict(signals[span], why=str(time)) for span, time in zip(spans, candles["time"])]
    return [signals[span] for span in spans]

def review(candles, i, signal, position):
    return "flat" if position and position["ticks"] > 9 else None

taud.run(wants, window=1, review=review if "REVIEW" in os.environ else None)
`

// counted counts the ticks that ran.
type counted struct {
	*strategy.Signals
	requests
}

// requests are those to a strategy, without and with a position.
type requests struct{ flat, held int }

func (c *counted) Ask(ctx context.Context, q *strategy.Request) core.Proposal {
	if q.Position == nil {
		c.flat++
	} else {
		c.held++
	}
	return c.Signals.Ask(ctx, q)
}

// omitRig runs randomSignals on one recording.
type omitRig struct {
	data    *backtest.Data
	batch   *strategy.Batch
	dir     string
	env     []string
	spacing time.Duration
}

// newOmitRig draws 400 candles around 100, with calm and wild stretches, jumps and gaps.
func newOmitRig(t *testing.T, draw *rand.Rand) *omitRig {
	t.Helper()
	r := &omitRig{dir: t.TempDir()}
	r.spacing = pick(draw, 5*time.Minute, 15*time.Minute, time.Hour, time.Hour, 4*time.Hour, 24*time.Hour)
	if err := os.WriteFile(filepath.Join(r.dir, "random_signals.py"), []byte(randomSignals), 0o600); err != nil {
		t.Fatal(err)
	}
	var csv strings.Builder
	csv.WriteString("time,open,high,low,close,volume\n")
	at := time.Date(2026, 3, 6, 20, 0, 0, 0, time.UTC) // New York changes its clocks two days later.
	last := 100.0
	step := 0.004
	for range 400 {
		open := last
		switch draw.IntN(100) {
		case 0, 1:
			step = pick(draw, 0, 0.001, 0.004, 0.015)
		case 2:
			open *= math.Exp(draw.NormFloat64() * 0.05)
		case 3:
			at = at.Add(r.spacing * time.Duration(draw.IntN(30)))
		}
		last = open * math.Exp(step*(draw.NormFloat64()+math.Log(100/open)))
		high := max(open, last) * (1 + draw.Float64()*step)
		low := min(open, last) * (1 - draw.Float64()*step)
		fmt.Fprintf(&csv, "%d,%.2f,%.2f,%.2f,%.2f,5\n", at.UnixMilli(), open, high, low, last)
		at = at.Add(r.spacing)
	}
	r.data = read(t, csv.String())
	r.batch = &strategy.Batch{Candles: r.data.Candles, Warn: func(text string) { t.Error(text) }}
	t.Cleanup(func() { _ = r.batch.Close() })
	return r
}

// run returns the summary without what a ledger changes, and the requests of the ticks that ran.
func (r *omitRig) run(t *testing.T, o backtest.Options, seed int) (*backtest.Summary, requests) {
	t.Helper()
	length := r.spacing.Milliseconds() * int64(3+seed%37)
	signals, err := r.batch.Signals(t.Context(), strategy.Program{
		Command: []string{tier.Program(t, "python3"), "random_signals.py", strconv.Itoa(seed), fmt.Sprint(length)},
		Dir:     r.dir,
		Env:     r.env,
		Timeout: time.Minute,
		Stderr:  t.Output(),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer signals.Close()
	asked := &counted{Signals: signals}
	o.Strategy = asked
	o.Data = r.data
	s, err := backtest.Run(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	s.Took = 0
	s.Ledger = nil
	return s, asked.requests
}

func pick[T any](draw *rand.Rand, from ...T) T { return from[draw.IntN(len(from))] }

// drawSettings sets each setting that a backtest reads, or leaves it out.
func drawSettings(draw *rand.Rand, spacing time.Duration) string {
	spec := map[string]map[string]any{"economics": {"capital": "10000"}, "risk": {}}
	maybe := func(oneIn int, group, name string, values ...any) bool {
		if draw.IntN(oneIn) > 0 {
			return false
		}
		if spec[group] == nil {
			spec[group] = map[string]any{}
		}
		spec[group][name] = pick(draw, values...)
		return true
	}
	if !maybe(2, "economics", "tradeShareBps", 1000, 5000, 9900) {
		maybe(1, "economics", "tradeQuantity", "10", "60", "98")
	}
	maybe(2, "economics", "feeBpsBuy", 0, 10, 40)
	maybe(2, "economics", "feeBpsSell", 0, 10, 40)
	maybe(3, "economics", "gasUnitCost", "0.5")
	maybe(3, "economics", "minProfit", "5", "50")
	maybe(4, "economics", "burnShareBps", 2000, 10000)
	maybe(3, "economics", "slippageBpsLimit", 30, 100)
	maybe(3, "oracle", "maxMoveBps", 100, 400)
	maybe(5, "oracle", "maxSkew", "5s")
	maybe(3, "quarantine", "clearTicks", 1, 20)
	maybe(3, "quarantine", "failHoldTicks", 5)
	maybe(4, "quarantine", "release", "Manual")
	if !maybe(2, "risk", "cooldownTicks", 0, 0, 1, 20) {
		maybe(3, "risk", "cooldown", "0s", "7h")
	}
	maybe(3, "risk", "emergencySlippageBps", 150, 500)
	maybe(3, "risk", "maxDrawdownBps", 300, 1000, 10000)
	maybe(4, "risk", "maxPositionQuantity", "98", "200")
	if !maybe(3, "risk", "maxPositionTicks", 6, 15, 40) {
		maybe(5, "risk", "maxHoldingTime", (9 * spacing).String())
	}
	maybe(4, "risk", "maxTradesPerDay", 1, 3)
	maybe(4, "risk", "stopCheckInterval", "0s", "1m")
	maybe(3, "risk", "takeProfitBps", 150, 500)
	maybe(4, "risk", "takeProfitAfter", []map[string]any{{"ticks": 5, "bps": 100}, {"ticks": 12, "bps": 20}})
	if maybe(2, "risk", "stopLossBps", 200, 500) {
		maybe(2, "risk", "exchangeStop", true, false)
	}
	if maybe(3, "risk", "trailingStopBps", 200, 500) {
		maybe(2, "risk", "trailingStartBps", 100, 300)
	}
	if maybe(2, "risk", "maxLossPerDay", "100", "300") {
		maybe(1, "risk", "maxTotalLoss", "300", "500", "5000")
	}
	maybe(2, "risk", "rules", drawRules(draw, spacing))
	maybe(3, "risk", "tradingHours",
		map[string]any{"from": "09:30", "to": "16:00", "timeZone": "America/New_York"},
		map[string]any{"from": "22:00", "to": "07:07"},
		map[string]any{"from": "00:00", "to": "00:00", "days": []string{"Mon", "Tue", "Sat"}})
	maybe(3, "strategy", "history", 20)
	maybe(5, "strategy", "silentTicks", 2)
	maybe(3, "venue", "paper", map[string]any{"slippageBps": 5}, map[string]any{"latency": "3s"},
		map[string]any{"latency": (2 * spacing).String()})
	text, _ := json.Marshal(spec)
	if spec["risk"]["tradingHours"] != nil && draw.IntN(2) == 0 {
		return `{"onStop": "Flatten", ` + string(text[1:])
	}
	return string(text)
}

// drawRules returns one or two rules. Together, the choices have every kind of fact.
func drawRules(draw *rand.Rand, spacing time.Duration) (all []map[string]string) {
	span := func(ticks float64) string { return fmt.Sprintf("%dm", int(ticks*spacing.Minutes())) }
	pause := func() string { return span(pick(draw, 0.6, 3, 8.5, 25)) }
	maybePause := func() string { return pick(draw, "", pause()) }
	type rule struct{ when, pause, then string }
	for i := range 1 + draw.IntN(2) {
		r := pick(draw,
			rule{"count(lost, " + span(30) + ") >= 2", maybePause(), ""},
			rule{"sum(profit, today) < -20", maybePause(), ""},
			rule{"sum(gain, " + span(12) + ") < -0.5%", maybePause(), ""},
			rule{"fall(gain, " + span(40) + ") >= 1%", maybePause(), ""},
			rule{"lost and count(lost, since(won)) >= 2", pause(), ""},
			rule{"once(sold, since(new_day))", "", ""},
			rule{"fall(price, " + span(10) + ") >= 1%", maybePause(), pick(draw, "", "Exit")},
			rule{pick(draw, "gain < -0.5%", "gain > 0.5%", "held >= "+span(5.5)), maybePause(), "Exit"},
			rule{pick(draw, "gain < -0.5%", "gain > 0.5%", "held >= "+span(5.5)), pause(), ""},
			rule{"day_loss >= 0.2%", maybePause(), pick(draw, "", "Exit")},
			rule{"between('13:10', '17:00')", pick(draw, "", "50m"), pick(draw, "", "Exit")},
			rule{"between('01:00', '09:00', 'America/New_York')", "", pick(draw, "", "Exit")},
			rule{pick(draw, "in_quarantine", "lost", "won", "stopped", "timed_out", "burned"), pause(), ""},
			rule{"new_day", "2h", ""},
		)
		fields := map[string]string{"name": fmt.Sprint("rule-", i), "when": r.when, "for": r.pause, "then": r.then}
		maps.DeleteFunc(fields, func(_, value string) bool { return value == "" })
		all = append(all, fields)
	}
	return all
}

// programOptions returns the options for a program with these settings, with the kernel that taud picks.
func programOptions(t *testing.T, settings string) backtest.Options {
	t.Helper()
	var lines []string
	var groups map[string]json.RawMessage
	if err := json.Unmarshal([]byte(settings), &groups); err != nil {
		t.Fatal(err)
	}
	for name, group := range groups {
		lines = append(lines, name+": "+string(group))
	}
	c := configtest.New(t, config.Machine{}, append(lines, configtest.Program("python3"))...)
	set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, specs.KernelLongHold)
	if err != nil {
		t.Fatal(err)
	}
	return backtest.Options{Config: c, Specs: set}
}

// everything lets cmp compare unexported fields.
var everything = cmp.Exporter(func(reflect.Type) bool { return true })

// TestOmittedTicksChangeNoResult compares with runs that keep a ledger, and so omit nothing.
func TestOmittedTicksChangeNoResult(t *testing.T) {
	t.Parallel()
	const perRecording = 10
	cases := max(*omitCases, tier.Size(t, 30, 100))
	var due, omitted requests
	var trades int
	for first := 0; first < cases; first += perRecording {
		t.Run(strconv.Itoa(first), func(t *testing.T) {
			draw := rand.New(rand.NewPCG(uint64(first), uint64(cases)))
			r := newOmitRig(t, draw)
			if draw.IntN(8) == 0 {
				r.env = []string{"REVIEW=1"}
			}
			r.data.LeadIn = pick(draw, 0, 0, 50)
			for seed := first; seed < first+perRecording; seed++ {
				settings := drawSettings(draw, r.spacing)
				o := programOptions(t, settings)
				o.ReleaseAfter = pick(draw, 0, 10*r.spacing)
				o.DailyCurve = draw.IntN(3) == 0
				o.Chart = draw.IntN(2) == 0
				o.InPortfolio = draw.IntN(2) == 0
				if draw.IntN(2) == 0 { // Only then are several candles booked at once.
					o.DailyCurve = true
					o.Chart = false
					o.InPortfolio = false
				}
				got, ran := r.run(t, o, seed)
				o.Dir = t.TempDir()
				want, all := r.run(t, o, seed)
				if !reflect.DeepEqual(want, got) {
					diff := cmp.Diff(want, got, everything)
					t.Errorf("case %d, %s (-with a ledger +without):\n%.3000s", seed, settings, diff)
				}
				due = requests{due.flat + all.flat, due.held + all.held}
				omitted = requests{omitted.flat + all.flat - ran.flat, omitted.held + all.held - ran.held}
				trades += len(want.Trades)
			}
		})
	}
	t.Logf("%d cases with %d trades; of %+v ticks, %+v were omitted", cases, trades, due, omitted)
	if omitted.flat < due.flat/5 || omitted.held < due.held/5 {
		t.Error("expected that a fifth of the ticks is omitted, with a position and without one")
	}
}

func TestOmittedTicksChangeNoResultLong(t *testing.T) {
	tier.Long(t)
	TestOmittedTicksChangeNoResult(t)
}

func TestTicksAreOmittedOnlyForListedSettingsAndBundledSpecs(t *testing.T) {
	t.Parallel()
	r := newOmitRig(t, rand.New(rand.NewPCG(1, 1)))
	for name, c := range map[string]struct {
		edit func(*backtest.Options)
		want bool
	}{
		"listed": {func(*backtest.Options) {}, true},
		"not listed": {edit: func(o *backtest.Options) {
			o.Config.Resource.Spec.Strategy.HTTP = &v1alpha1.HTTPStrategy{URL: "http://strategy.example"}
		}},
		"own spec": {edit: func(o *backtest.Options) {
			o.Specs[0].Text += "# edited\n"
			o.Specs[0].Digest = tau.Digest([]byte(o.Specs[0].Text))
		}},
	} {
		o := programOptions(t, `{"economics": {"capital": "10000", "tradeQuantity": "1"}}`)
		c.edit(&o)
		_, ran := r.run(t, o, 30)
		o.Dir = t.TempDir()
		if _, all := r.run(t, o, 30); (ran != all) != c.want {
			t.Errorf("%s: %+v of %+v ticks ran, want some omitted: %v", name, ran, all, c.want)
		}
	}
}

func TestOmittedTicksHideNoOverflow(t *testing.T) {
	t.Parallel()
	r := newOmitRig(t, rand.New(rand.NewPCG(1, 1)))
	r.env = []string{"ALWAYS=flat"}
	csv := "time,open,high,low,close,volume\n"
	for i, price := range []int{9, 9, 9, 9, 9, 9, 9, 9, 11, 9, 9, 9} {
		csv += fmt.Sprintf("%d,%d,%[2]d,%[2]d,%[2]d,1\n", 1772323200000+int64(i)*60_000, price)
	}
	r.data = read(t, csv)
	r.batch.Candles = r.data.Candles
	o := programOptions(t, `{"economics": {"capital": "10000", "tradeQuantity": "900000000"}}`)
	if s, _ := r.run(t, o, 0); len(s.Quarantines) != 1 || s.Quarantines[0].Reason != core.GuardError {
		t.Errorf("expected a quarantine for the overflow, found %+v", s.Quarantines)
	}
}

// TestNoTickIsOmittedWhileTheVenueHasNewsOfAStop lets each candle in turn dip below the stop. In the candle of a
// buy, the stop has only just arrived then, and no stop check sees the dip.
func TestNoTickIsOmittedWhileTheVenueHasNewsOfAStop(t *testing.T) {
	t.Parallel()
	r := newOmitRig(t, rand.New(rand.NewPCG(1, 1)))
	r.env = []string{"ALWAYS=long"}
	stopped := 0
	for dip := 23; dip < 28; dip++ {
		var csv strings.Builder
		csv.WriteString("time,open,high,low,close,volume\n")
		for i := range 40 {
			low := 100
			if i == dip {
				low = 97
			}
			fmt.Fprintf(&csv, "%d,100,100,%d,100,1\n", 1772323200000+int64(i)*300_000, low)
		}
		r.data = read(t, csv.String())
		r.batch.Candles = r.data.Candles // The signals are those of the first recording, which has the same times.
		o := programOptions(t, `{"economics": {"capital": "10000", "tradeQuantity": "1"},
			"risk": {"stopLossBps": 200, "exchangeStop": true, "stopCheckInterval": "0s", "maxPositionTicks": 6,
				"cooldownTicks": 1},
			"venue": {"paper": {"latency": "3s"}}}`)
		got, _ := r.run(t, o, 0)
		o.Dir = t.TempDir()
		want, _ := r.run(t, o, 0)
		if diff := cmp.Diff(want, got, everything); diff != "" {
			t.Errorf("dip in candle %d (-with a ledger +without):\n%.3000s", dip, diff)
		}
		for _, trade := range want.Trades {
			if fmt.Sprint(trade.Reason) == "stop-loss" {
				stopped++
			}
		}
	}
	if stopped == 0 {
		t.Error("expected a filled stop, found none")
	}
}

// TestOnlyTicksWithAnOrderRunOnceTheOthersAreKnown counts the ticks that run in 2,000 candles of a rise.
func TestOnlyTicksWithAnOrderRunOnceTheOthersAreKnown(t *testing.T) {
	t.Parallel()
	r := newOmitRig(t, rand.New(rand.NewPCG(1, 1)))
	r.env = []string{"ALWAYS=long"}
	var csv strings.Builder
	csv.WriteString("time,open,high,low,close,volume\n")
	for i := range 2000 {
		fmt.Fprintf(&csv, "%d,%d,%[2]d,%[2]d,%[2]d,1\n", 1772323200000+int64(i)*300_000, 10_000+i)
	}
	r.data = read(t, csv.String())
	r.batch.Candles = r.data.Candles
	for name, risk := range map[string]string{
		"new highs":       `"trailingStopBps": 500, "exchangeStop": false`,
		"a resting stop":  `"stopLossBps": 500, "exchangeStop": true`,
		"a trade limit":   `"maxPositionTicks": 6, "maxTradesPerDay": 1, "cooldownTicks": 3`,
		"a rule's pause":  `"maxPositionTicks": 6, "rules": [{"name": "pause", "when": "sold", "for": "24h"}]`,
		"a rule on price": `"rules": [{"name": "fall", "when": "fall(price, 1h) >= 5%"}]`,
		"trading hours":   `"maxPositionTicks": 6, "cooldownTicks": 3, "tradingHours": {"from": "09:00", "to": "09:30"}`,
		"a used-up limit": `"maxPositionTicks": 6, "stopLossBps": 20, "emergencySlippageBps": 60, ` +
			`"maxLossPerDay": "5", "maxTotalLoss": "5"`,
	} {
		o := programOptions(t, `{"economics": {"capital": "20000", "tradeQuantity": "1"}, "risk": {`+risk+`}}`)
		if s, ran := r.run(t, o, 0); s.Buys == 0 || ran.flat+ran.held > 100 {
			t.Errorf("%s: expected a buy and at most 100 ticks, found %d buys and %+v", name, s.Buys, ran)
		}
	}
}
