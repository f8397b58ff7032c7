package loop_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
)

// punctualFeed has each candle from its close on, and judges staleness as an exchange's feed does.
type punctualFeed struct {
	interval time.Duration
	started  time.Time
	// last is the open time of the last candle that is done, and warm is true once the history is out.
	last int64
	warm bool
	down func() bool
	// failure is the error of its requests while it is down, or nil if the candle is only late.
	failure error
	// lag is how long after its close a candle is served, in nanoseconds.
	lag atomic.Int64
}

func (f *punctualFeed) Failure() error {
	if f.down() {
		return f.failure
	}
	return nil
}

func (f *punctualFeed) newest() int64 {
	return time.Now().Add(-time.Duration(f.lag.Load())).Truncate(f.interval).Add(-f.interval).UnixMilli()
}

func (f *punctualFeed) Ready() bool            { return f.newest() > f.last && !f.down() }
func (*punctualFeed) Arrived() <-chan struct{} { return nil }

func (f *punctualFeed) Closed(int64) (closed []candle.Candle, stale bool, _ error) {
	if f.newest() > f.last && f.down() {
		return nil, false, errors.New("the candle is late")
	}
	if !f.Ready() {
		return nil, false, nil
	}
	step := f.interval.Milliseconds()
	from := f.last + step
	if !f.warm {
		from = f.newest() - 5*step
	}
	for ms := from; ms <= f.newest(); ms += step {
		c, _ := candletest.Wave(ms)
		closed = append(closed, c)
	}
	f.last = f.newest()
	f.warm = true
	closedAt := time.UnixMilli(f.last + step)
	age := time.Since(closedAt)
	return closed, age > f.interval || closedAt.Before(f.started) && age > f.interval/10, nil
}

// scriptedRun is an agent whose loop runs on the virtual clock of synctest, and its strategy. Its
// times count from the first midnight.
type scriptedRun struct {
	agent    *agenttest.Agent
	midnight time.Time
	stop     func()

	mu sync.Mutex // guards the fields below
	// The strategy gives reply after delay, or fails after timeout. Ask lists the special replies.
	reply          string
	delay, timeout time.Duration
	failure        strategy.Failure
	warm           bool
	price          string
	block          core.Block
	noCandles      bool
	candleFailure  error
	feed           *punctualFeed
	shown          string
	// seen has the lines of the result by their topic.
	seen map[string][]string
}

func (r *scriptedRun) note(topic, text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	line := fmt.Sprint(time.Since(r.midnight).Truncate(time.Second), " ", text)
	r.seen[topic] = append(r.seen[topic], strings.TrimSpace(line))
}

func (r *scriptedRun) WantsHistory() bool            { return !r.warm }
func (r *scriptedRun) StartOver()                    { r.warm = false }
func (r *scriptedRun) LastFailure() strategy.Failure { return r.failure }

func (r *scriptedRun) Ask(ctx context.Context, q *strategy.Request) core.Proposal {
	r.note("calls", "")
	r.warm = true
	r.mu.Lock()
	reply := r.reply
	delay := r.delay
	r.mu.Unlock()
	select {
	case <-ctx.Done():
	case <-time.After(min(delay, r.timeout)):
	}
	switch {
	case ctx.Err() != nil || delay > r.timeout:
		r.failure = strategy.TimedOut
	case reply == "unreachable":
		r.failure = strategy.NotListening
	case reply == "crash":
		r.failure = strategy.OtherFailure
	case reply == "protect":
		return core.Proposal{Want: core.Keep, Stop: 95 * fixed.One}
	case reply == "halve":
		return core.Proposal{Want: core.Keep, KeepShare: fixed.One / 2}
	default:
		r.note("answered", fmt.Sprintf("history=%d missed=%d may=%t", len(q.History), q.Missed, q.May.Enter))
		return core.Proposal{Want: core.Want(reply)}
	}
	return core.Proposal{Missing: "it failed"}
}

// noteStatus notes each change of what the report says about the strategy.
func (r *scriptedRun) noteStatus() {
	report := r.agent.Server.Status().Report
	shown := "ok"
	switch o := report.NoSignals(); {
	case o != nil && o.Code == "NoCandles":
		shown = "no candles"
	case o != nil && o.Code == "CandlesLate":
		shown = o.Detail
	case o != nil && strings.Contains(o.Detail, "raise spec.strategy.timeout and spec.tick.deadline"):
		shown = "too slow"
	case o != nil:
		shown = "down: " + o.Detail
	case report.StrategyWarning != "":
		shown = "warning"
	case report.StrategyStarting:
		shown = "starting"
	}
	if shown != r.shown {
		r.shown = shown
		r.note("status", shown)
	}
}

func (r *scriptedRun) noteTick(e *loop.TickEvent) {
	r.note("ticks", "")
	r.noteStatus()
	if e.State.Quarantine.Active {
		r.note("trades", "quarantine")
	}
	if e.Decision.Facts.WantWhy == reason.StaleCandle {
		why, _, _ := strings.Cut(explain.Refusal(r.agent.LastTick()), ",")
		r.note("trades", why)
	}
}

func newScriptedRun(t *testing.T, spec string) *scriptedRun {
	a := agenttest.New(t, candleSpec, "tick: {interval: 24h}", "risk: {cooldownTicks: 0, stopCheckInterval: 30s}", spec)
	r := &scriptedRun{agent: a, midnight: time.Now(), price: "100", shown: "ok", seen: map[string][]string{}}
	a.Time = loop.Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(r.midnight) }}
	a.Strategy = r
	a.Price = func(uint64) string {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.price
	}
	a.Gates = []loop.Gate{loop.GateFunc(func() core.Block {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.block
	})}
	a.Edit = func(c *config.Config) { c.Tick.Phase = 0 }
	a.NewCandles = func(c *config.Config, s *core.State) proposal.Candles {
		r.timeout = loop.RequestTime(c)
		if r.timeout > c.Strategy.Timeout {
			// A real request begins a moment after the wait for it. On the virtual clock, both would end at
			// the same instant, and in either order.
			r.timeout += time.Millisecond
		}
		if c.Strategy.Candles == nil {
			return nil
		}
		last := s.Strategy.LastAnswered(c.Tick.Interval.Milliseconds())
		feed := &punctualFeed{interval: c.Tick.Interval, started: time.Now(), last: last, down: func() bool {
			r.mu.Lock()
			defer r.mu.Unlock()
			return r.noCandles
		}}
		feed.failure = r.candleFailure
		r.feed = feed
		return feed
	}
	a.Observers = []loop.Observer{{
		Tick:    r.noteTick,
		Idle:    func(loop.RunStatus) { r.noteStatus() },
		Outcome: func(o venue.Order, _ *core.Outcome) { r.note("trades", fmt.Sprint(o.Side, " ", o.Reason)) },
	}}
	return r
}

func (r *scriptedRun) start() {
	r.warm = false
	r.agent.Start()
	ctx, cancel := context.WithCancel(r.agent.T.Context())
	ended := make(chan error)
	go func() { ended <- r.agent.Loop.Run(ctx) }()
	r.stop = func() {
		cancel()
		r.agent.Must(<-ended)
		r.agent.Crash()
	}
}

// do carries out one word of a script:
//
//	10m            waits until that time after midnight
//	start, stop    starts the agent, or ends it as a crash does
//	timer          makes the ticks follow a timer, and not the candles' close
//	blocked        blocks buys, as a preflight that has not passed does
//	unblocked      ends that block
//	stepped        lets only ticks read the prices, as with simulated sources
//	interval=1h    sets tick.interval
//	price=100      sets the price
//	candles=STATE  serves candles with "up", fails with "failing", and otherwise serves none
//	lag=150s       serves each further candle that long after its close
//	long=8s        sets the strategy's reply, here long, and the time that it takes, if any
func (r *scriptedRun) do(word string) {
	name, value, _ := strings.Cut(word, "=")
	switch at, err := time.ParseDuration(word); {
	case err == nil:
		time.Sleep(at - time.Since(r.midnight))
		synctest.Wait()
	case word == "start":
		r.start()
	case word == "stop":
		r.stop()
	case word == "timer":
		r.agent.Edit = func(c *config.Config) {
			c.Tick.Phase = 0
			c.Params.HoldIsProgress = false
		}
	case word == "stepped":
		r.agent.SteppedPrices = true
	case name == "interval":
		r.agent.Spec += "tick: {interval: " + value + "}\n"
	default:
		r.set(name, value)
	}
}

func (r *scriptedRun) set(name, value string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch name {
	case "blocked":
		r.block = core.Block{Code: reason.PreflightNotPassed}
	case "unblocked":
		r.block = core.Block{}
	case "price":
		r.price = value
	case "lag":
		lag, _ := time.ParseDuration(value)
		r.feed.lag.Store(int64(lag))
	case "candles":
		r.noCandles = value != "up"
		if value == "failing" {
			r.candleFailure = errors.New("status 503")
		}
	default:
		r.reply = name
		r.delay, _ = time.ParseDuration(value) // Without a value, the reply takes no time.
	}
}

// scripted is a case of runScripts. The words of its script are listed at scriptedRun.do.
type scripted struct {
	name, spec, script string
	// want has the topics that are compared.
	want topics
}

type topics map[string]string

func runScripts(t *testing.T, cases []scripted) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newScriptedRun(t, c.spec)
				for word := range strings.FieldsSeq(c.script + " stop") {
					r.do(word)
				}
				got := topics{}
				for topic := range c.want {
					got[topic] = strings.Join(r.seen[topic], ", ")
				}
				if diff := cmp.Diff(c.want, got); diff != "" {
					t.Errorf("(-want +got):\n%s", diff)
				}
				r.agent.CheckReplay()
			})
		})
	}
}

const (
	tooLate = " the candle closed too long ago for an entry"
	// holder buys on the first day, and is stopped until just before the next close.
	holder    = "10m long start 11m stop 23h59m start "
	everyHour = "tick: {interval: 1h}\n"
)

func TestLateLongBuysOnceAndOnlyInTime(t *testing.T) {
	runScripts(t, []scripted{
		{"fixed at 00:10, with two more restarts", "",
			"5m crash start 6m stop start 10m stop long start 11m stop start 20m",
			topics{"trades": "10m0s buy Kernel", "answered": "10m0s history=5 missed=0 may=true"}},
		{"fixed at 23:00", "", "5m crash start 6m stop 23h long start 23h5m",
			topics{"trades": "23h0m0s" + tooLate, "answered": "23h0m0s history=5 missed=0 may=false"}},
		{"needs 8 s, and says long only once", "", "10m long=8s start 10m1s keep 20m",
			topics{"trades": "10m8s buy Kernel", "calls": "10m0s", "status": "10m0s starting, 10m8s ok"}},
		{"needs 45 s", "", "10m long=45s start 20m", topics{"trades": "10m45s buy Kernel", "calls": "10m0s"}},
		{"slow at 23:00", "", "23h long=8s start 23h5m", topics{"trades": "23h0m8s" + tooLate}},
		{"after exactly a tenth of the interval", everyHour, "1m crash start 5m long=29s 10m",
			topics{"trades": "7m0s buy Kernel"}},
		{"after more than a tenth", everyHour, "1m crash start 7m long 15m",
			topics{"trades": "8m24s" + tooLate, "answered": "8m24s history=5 missed=0 may=false"}},
		{"a minute is always allowed", "tick: {interval: 1m}", "2s long=45s start 55s",
			topics{"trades": "47s buy Kernel"}},
		{"after a take-profit", "risk: {takeProfitBps: 300}", holder + "long=50s 24h5s price=104 24h5m",
			topics{"trades": "10m0s buy Kernel, 24h0m33s sell TakeProfit, " +
				"24h0m52s a position was sold since the candle closed"}},
		{"repeated after a take-profit", "risk: {takeProfitBps: 300}",
			holder + "crash 24h5s price=104 24h2m long 24h5m",
			topics{"answered": "10m0s history=5 missed=0 may=true, 24h2m22s history=5 missed=0 may=false"}},
		{"waits for prices", "", "10m long=8s start 10m5s price= 12m price=100 15m",
			topics{"trades": "12m8s buy Kernel", "calls": "10m0s"}},
		{"a longer interval skips no candle", everyHour,
			"13h keep start 13h1m stop interval=24h 23h59m long start 24h1m",
			topics{"trades": "24h0m2s buy Kernel"}},
	})
}

// TestUnansweredCandleDelaysNoExitAndCausesNone checks that a slow or failing strategy delays no
// exit, and causes none.
func TestUnansweredCandleDelaysNoExitAndCausesNone(t *testing.T) {
	const bought = "10m0s buy Kernel"
	runScripts(t, []scripted{
		{"fixed at 23:00, says flat", "", holder + "crash 24h5m stop 47h flat start 47h1m",
			topics{"trades": bought + ", 47h0m0s sell StrategyFlat"}},
		{"a flat after the close, and then a keep", "", holder + "stop flat=40s 47h59m30s start 47h59m31s keep 48h1m",
			topics{"trades": bought + ", 48h0m10s sell StrategyFlat"}},
		{"a flat just before the next candle", "", holder + "stop flat=31s 47h59m30s start 47h59m31s keep 48h1m",
			topics{"trades": bought + ", 48h0m2s sell StrategyFlat"}},
		{"a flat after the close, and then a long", "", holder + "stop flat=40s 47h59m30s start 47h59m31s long 48h1m",
			topics{"trades": bought}},
		{"hangs, and the price falls", "risk: {stopLossBps: 500}", holder + "keep=9h 24h10s price=88 24h50s",
			topics{"trades": bought + ", 24h0m33s sell StopLoss"}},
		{"slow, with silentTicks 1", "strategy: {silentTicks: 1}", holder + "keep=8s 24h5m", topics{"trades": bought}},
		{"recovers within the minute", "strategy: {silentTicks: 1}", holder + "crash=1s 24h55s keep 24h5m",
			topics{"trades": bought}},
		{"fails for a minute", "strategy: {silentTicks: 1}", holder + "crash 24h5m",
			topics{"trades": bought + ", 24h1m2s sell StrategyFlat"}},
		{"a candle counts once", "strategy: {silentTicks: 2}",
			holder + "crash 24h9m stop start 24h20m stop 47h59m start 48h5m",
			topics{"trades": bought + ", 48h1m2s sell StrategyFlat"}},
		{"hangs on minute candles", "tick: {interval: 1m}\nstrategy: {silentTicks: 2}", "2s long start 5s keep=9h 4m",
			topics{"trades": "2s buy Kernel, 3m2s sell StrategyFlat"}},
		{"a slow start just before a close", everyHour + "strategy: {silentTicks: 1}",
			"1m long start 2m stop keep=8s 1h59m58s start 2h5m", topics{"trades": "1m0s buy Kernel"}},
		{"repeats raise no trailing stop", "risk: {trailingStopBps: 500}",
			holder + "crash 24h2m price=109 24h30m price=101 25h", topics{"trades": bought}},
		{"repeats do not age the position", everyHour + "risk: {maxPositionTicks: 3}", "1m long start 2m crash 3h5m",
			topics{"trades": "1m0s buy Kernel, 3h0m2s sell MaxHoldingTime"}},
		{"late responses shorten no cooldown", everyHour + "risk: {cooldownTicks: 2}",
			"1m long start 2m flat=8s 1h1m long=8s 4h5m",
			topics{"trades": "1m0s buy Kernel, 1h0m10s sell StrategyFlat, 4h0m10s buy Kernel"}},
		{"a kernel's timer gets no extra tick", everyHour, "timer 1m long start 2m keep=8s 1h30m",
			topics{"ticks": "1m0s, 1h0m2s", "status": "1h0m2s warning, 1h2m5s too slow"}},
	})
}

func TestFailedRequestIsRepeatedWithBackOff(t *testing.T) {
	runScripts(t, []scripted{
		{"doubles, and then grows by an eighth", "", "1m crash start 10m", topics{
			"calls": "1m0s, 1m20s, 2m0s, 3m20s, 4m50s, 6m31s, 8m24s", "ticks": "1m0s, 2m0s",
		}},
		{"keeps the missed candles", everyHour, "1m keep start 2m crash 3h10s keep 3h5m",
			topics{"answered": "1m0s history=5 missed=0 may=true, 3h0m22s history=5 missed=2 may=true"}},
		{"keeps them across a restart", everyHour, "1m keep start 2m crash 3h1m stop keep start 3h5m",
			topics{"answered": "1m0s history=5 missed=0 may=true, 3h1m0s history=5 missed=2 may=true"}},
		{"after a sale, although buys wait for a preflight", "risk: {takeProfitBps: 300}",
			"10m long start 11m stop blocked 23h59m start crash 24h5s price=104 24h50s long 24h5m",
			topics{"calls": "10m0s, 24h0m2s, 24h0m22s, 24h1m2s", "status": "24h0m2s warning, 24h1m2s ok"}},
		{"a pod that starts is asked soon", "", "1m unreachable start 2m50s long 5m",
			topics{"trades": "2m52s buy Kernel", "status": "1m0s starting, 2m52s ok"}},
	})
}

func TestFailedSampledRequestIsRepeated(t *testing.T) {
	const (
		sampled = "strategy: {candles: Sampled, silentTicks: 1}\n" + everyHour
		holds   = "long start 1m stop unreachable start "
		bought  = "0s buy Kernel"
	)
	runScripts(t, []scripted{
		{"buys", sampled, "unreachable start 10s long 5m", topics{
			"calls": "0s, 4s, 8s, 12s", "trades": "12s buy Kernel", "answered": "12s history=0 missed=0 may=true",
		}},
		{"too late to buy", sampled, "unreachable start 7m long 8m", topics{"trades": "7m1s" + tooLate}},
		{"sells", sampled, holds + "1m10s flat 5m", topics{"trades": bought + ", 1m12s sell StrategyFlat"}},
		{"is not silent at first", sampled, holds + "1m50s keep 5m", topics{"trades": bought}},
		{"is silent after a minute", sampled, holds + "5m", topics{"trades": bought + ", 2m0s sell StrategyFlat"}},
		{"buys nothing back", sampled + "risk: {takeProfitBps: 300}", holds + "1m5s price=104 1m50s long 5m",
			topics{"trades": bought + ", 1m31s sell TakeProfit, 1m52s" + tooLate}},
		{"ends with the next bar", sampled + "tick: {interval: 10s}", "unreachable start 9s keep 19s",
			topics{"calls": "0s, 4s, 8s, 10s", "answered": "10s history=1 missed=1 may=true"}},
		{"a later request of a flat agent", sampled, "keep start 1m crash 1h10s long 1h50m",
			topics{"calls": "0s, 1h0m0s, 1h0m20s", "trades": "1h0m20s buy Kernel"}},
		{"a later request of a holder", sampled, "long start 1m crash 1h10s flat 1h50m",
			topics{"calls": "0s, 1h0m0s, 1h0m20s", "trades": bought + ", 1h0m20s sell StrategyFlat"}},
		{"one failure sells nothing", sampled, "long start 1m crash 1h10s keep 1h50m", topics{"trades": bought}},
		{"a bar counts once", sampled + "strategy: {silentTicks: 2}", "long start 1m crash 2h5m",
			topics{"trades": bought + ", 2h1m0s sell StrategyFlat"}},
		{"after a timeout", sampled, "keep=9h start 10s long 5m", topics{"trades": "1m20s buy Kernel"}},
		{"not with short bars", sampled + "tick: {interval: 1m}", "crash start 59s", topics{"calls": "0s"}},
	})
}

func TestSlowResponseToASampledBarCounts(t *testing.T) {
	const (
		sampled = "strategy: {candles: Sampled, silentTicks: 1}\n" + everyHour
		bought  = "0s buy Kernel"
	)
	runScripts(t, []scripted{
		{"buys", sampled, "long=8s start 1s keep 50m", topics{"calls": "0s", "trades": "8s buy Kernel"}},
		{"sells", sampled, "long start 1m flat=8s 1h5m", topics{"trades": bought + ", 1h0m8s sell StrategyFlat"}},
		{"is not silent", sampled, "long start 1m keep=45s 3h5m", topics{"trades": bought}},
		{"hangs", sampled, "long start 1m keep=9h 1h5m", topics{"trades": bought + ", 1h1m0s sell StrategyFlat"}},
		{"delays no stop", sampled + "risk: {stopLossBps: 500}", "long start 1m keep=9h 1h10s price=88 1h50s",
			topics{"trades": bought + ", 1h0m31s sell StopLoss"}},
		{"not under a kernel's timer", sampled, "timer long start 1m keep=8s 1h5m",
			topics{"trades": bought + ", 1h0m0s sell StrategyFlat"}},
	})
}

func TestSampledBarWaitsForTheEndOfAFault(t *testing.T) {
	const (
		sampled = "strategy: {candles: Sampled}\n" + everyHour
		fifth   = "strategy: {candles: Sampled, every: 5}\ntick: {interval: 10s}"
	)
	runScripts(t, []scripted{
		{"buys once", sampled, "blocked long start 10m1s unblocked 50m", topics{
			"answered": "10m4s history=0 missed=0 may=true", "trades": "10m4s buy Kernel", "ticks": "0s, 10m4s",
		}},
		{"with simulated prices", sampled, "stepped blocked long start 1s unblocked 50m", topics{
			"calls": "4s", "trades": "4s buy Kernel", "ticks": "0s, 4s",
		}},
		{"after a missed tick", sampled, "keep start 1m stop blocked long 1h30m start 1h30m1s unblocked 2h", topics{
			"calls": "0s, 1h30m4s", "trades": "1h30m4s buy Kernel",
		}},
		{"only the newest bar counts", sampled, "keep start 1m blocked 3h1s long unblocked 3h50m", topics{
			"answered": "0s history=0 missed=0 may=true, 3h0m4s history=2 missed=2 may=true",
			"trades":   "3h0m4s buy Kernel",
		}},
		{"a holder is asked at once", sampled, "long start 1m blocked flat 1h1m", topics{
			"trades": "0s buy Kernel, 1h0m0s sell StrategyFlat",
		}},
		{"after a restart", sampled, "unreachable start 1s stop blocked start 10s long 1m2s unblocked 5m",
			topics{"calls": "0s, 1m5s", "trades": "1m5s buy Kernel"}},
		{"a bar of several short ticks", fifth, "blocked long start 55s unblocked 1m35s", topics{
			"calls": "1m0s, 1m30s", "trades": "1m0s buy Kernel",
		}},
		{"a bar that is out of date", fifth, "blocked long start 45s price= unblocked 1m35s price=100 2m25s", topics{
			"calls": "2m20s",
		}},
		{"a short bar does not wait", sampled + "tick: {interval: 10s}", "blocked long start 15s", topics{
			"answered": "0s history=0 missed=0 may=false, 10s history=0 missed=0 may=false",
		}},
	})
}

func TestRestartAsksAboutANewSampledBar(t *testing.T) {
	const sampled = "strategy: {candles: Sampled, history: 5}\n" + everyHour
	runScripts(t, []scripted{
		{"with a price", sampled, "keep start 30m stop start 31m",
			topics{"answered": "0s history=0 missed=0 may=true, 30m0s history=1 missed=0 may=true"}},
		{"without a price", sampled, "keep start 30m stop price= start 31m", topics{"calls": "0s"}},
	})
}

func TestStrategyIsDownAfterTwoMinutes(t *testing.T) {
	const sampled = "strategy: {candles: Sampled}\n"
	runScripts(t, []scripted{
		{"crashes, and recovers", "", "1m crash start 4m keep 7m",
			topics{"status": "1m0s warning, 3m0s down: it failed, 4m50s ok", "trades": ""}},
		{"hangs", "", "1m keep=9h start 4m", topics{"status": "1m0s starting, 2m0s warning, 3m0s down: it failed"}},
		{"never listens", "", "1m unreachable start 4m", topics{"status": "1m0s starting, 3m0s down: it failed"}},
		{"is slow after its first response", everyHour, "1m keep start 2m keep=8s 1h1m", topics{"status": ""}},
		{"has nothing to answer", "", "1m keep start 2m stop crash start 10m", topics{"status": "", "calls": "1m0s"}},
		{"gets no first candle", "", "1m candles=down keep start 4m",
			topics{"status": "1m0s starting, 3m0s no candles"}},
		{"starts in an outage of candles", "", "1m candles=failing keep=8s start 4m candles=up 6m",
			topics{"status": "1m40s no candles, 4m2s ok"}},
		{"gets no later candle", everyHour, "1m keep start 2m candles=down 1h20m candles=up 1h21m",
			topics{"status": "1h15m35s no candles, 1h20m1s ok"}},
		{"fast ticks, slow start", sampled + "tick: {interval: 2s}", "keep=9s start 29s keep 3m",
			topics{"status": "0s starting, 30s ok"}},
		{"fast ticks, always slow", sampled + "tick: {interval: 2s}", "keep=9s start 3m",
			topics{"status": "0s starting, 2m0s too slow"}},
		{"slow ticks, slow start", sampled + everyHour, "keep=9s start 1m keep 1h1m",
			topics{"status": "0s starting, 9s ok"}},
		{"slow ticks, and a pod that starts", sampled + everyHour, "unreachable start 30s keep 1h1m",
			topics{"status": "0s starting, 32s ok"}},
		{"slow ticks, and a pod that never listens", sampled + everyHour, "unreachable start 5m",
			topics{"status": "0s starting, 2m0s down: it failed", "ticks": "0s, 1m0s"}},
		{"responds during an outage of prices", "", "1m crash start 1m10s keep price= 5m",
			topics{"status": "1m0s warning, 1m20s ok"}},
		{"slow ticks, crash", sampled + everyHour, "crash start 5m",
			topics{"status": "0s warning, 2m0s down: it failed"}},
	})
}

func TestLateCandlesAreUsedOrReported(t *testing.T) {
	const everyMinute = "tick: {interval: 1m}"
	runScripts(t, []scripted{
		{"within an interval", everyMinute, "keep start 10s lag=25s long 5m",
			topics{"status": "", "trades": "1m25s buy Kernel"}},
		{"once", everyMinute, "keep start 10s lag=80s 2m40s lag=0s 6m", topics{"status": ""}},
		{"for minutes", everyMinute, "keep start 10s lag=150s 9m lag=0s 12m",
			topics{"status": "4m30s the latest candle arrived 2m30s after it closed, 9m2s ok"}},
	})
}
