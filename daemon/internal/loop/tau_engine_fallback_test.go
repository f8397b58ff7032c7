package loop_test

import (
	"cmp"
	"context"
	"log/slog"
	"os"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestMain(m *testing.M) {
	if double.Asked() {
		double.Main()
	}
	os.Exit(m.Run())
}

// withDouble runs the agent's specs in the double of the Tau binary, from its first tick. orders
// tells the double what to do, in pairs of name and value.
func withDouble(r *agenttest.Agent, e config.Engine, deadline time.Duration, orders ...string) {
	withStartingDouble(r, e, deadline, orders...)
	start := r.Engines
	r.Engines = func(c *config.Config, set [contract.Count]core.Spec, recovered *core.State) (*engine.Set, error) {
		specs, err := start(c, set, recovered)
		r.Must(err)
		await(r, "the binary's start", specs.Adopt)
		return specs, nil
	}
}

// await waits for something that happens on the real clock.
func await(r *agenttest.Agent, what string, done func() bool) {
	r.T.Helper()
	for begun := time.Now(); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Since(begun) > time.Minute {
			r.T.Fatalf("not within a minute: %s; the binary's failure: %v", what, r.Loop.Specs.Failure())
		}
	}
}

// tickUntil is await with a tick before each look. The ticks slow down while the binary starts, or it
// would never catch up with them on a busy machine.
func tickUntil(r *agenttest.Agent, what string, done func() bool) {
	r.T.Helper()
	var pause time.Duration
	await(r, what, func() bool {
		if !available(r) {
			pause += 10 * time.Millisecond
			time.Sleep(pause)
		}
		r.Tick(1)
		return done()
	})
}

// available reports whether the binary would run a tick that began now.
func available(r *agenttest.Agent) bool {
	_, blocked := r.Loop.Specs.Block()
	return !blocked
}

// absence returns the code of the block that the last tick had for lack of the binary, or "".
func absence(r *agenttest.Agent) reason.Code {
	for _, b := range r.LastTick().Obs.Blocks {
		if b.Code == reason.EngineUnavailable || b.Code == reason.EngineStarting {
			return b.Code
		}
	}
	return ""
}

// withStartingDouble is withDouble as taud does it: the agent does not wait for the binary.
func withStartingDouble(r *agenttest.Agent, e config.Engine, deadline time.Duration, orders ...string) {
	if runtime.GOOS != "linux" {
		r.T.Skip("the Tau binary is supported only on Linux")
	}
	path, err := double.Path()
	r.Must(err)
	r.T.Setenv("TAU_DOUBLE", "1")
	for i := 0; i < len(orders); i += 2 {
		r.T.Setenv(orders[i], orders[i+1])
	}
	e.StartDeadline = cmp.Or(e.StartDeadline, 20*time.Second)
	r.Time.Within = nil
	r.Engines = func(c *config.Config, set [contract.Count]core.Spec, recovered *core.State) (*engine.Set, error) {
		c.Engine = e
		c.Paths.TauBin = path
		c.Tick.Deadline = deadline
		return engine.Start(c, set, recovered, r.T.TempDir(), slog.New(slog.DiscardHandler))
	}
}

// sellTag matches the tag of a sell, which derives from an order ID.
var sellTag = regexp.MustCompile(`"tag":"[0-9a-f]{8}",`)

// ticked returns the bodies of the tick records.
func ticked(r *agenttest.Agent) (bodies []string) {
	for _, rec := range r.Records() {
		if rec.Kind == ledger.KindTick {
			body, _, _ := strings.Cut(string(rec.Body()), `,"books":`) // their order IDs depend on the boot record
			bodies = append(bodies, sellTag.ReplaceAllString(body, ""))
		}
	}
	return bodies
}

func TestBinaryAndTheEmbeddedEngineGiveTheSameTicksLong(t *testing.T) {
	tier.Long(t)
	want := agenttest.New(t)
	want.Price = agenttest.Wave
	// The same deadline as below: it determines the expiry in each record.
	want.Edit = func(c *config.Config) { c.Tick.Deadline = time.Minute }
	want.Start()
	want.Tick(60)
	want.Crash()
	wanted := ticked(want)
	for name, c := range map[string]struct {
		engine config.Engine
		ticks  int
	}{
		"all nine over pipes, shadowed": {config.Engine{Type: config.EngineBoth}, 60},
		"the kernel alone, over pipes":  {config.Engine{Type: config.EngineTau, KernelOnly: true}, 60},
		"the kernel alone, a file a tick": {config.Engine{Type: config.EngineTau, KernelOnly: true, FileProtocol: true},
			15},
	} {
		t.Run(name, func(t *testing.T) {
			r := agenttest.New(t)
			r.Price = agenttest.Wave
			withDouble(r, c.engine, time.Minute)
			r.Start()
			if r.Loop.Status().Boot.Binary == "" || r.Loop.Status().Boot.Engine == want.Loop.Status().Boot.Engine {
				t.Fatalf("the boot record does not name the binary: %q %q",
					r.Loop.Status().Boot.Engine, r.Loop.Status().Boot.Binary)
			}
			r.Tick(c.ticks)
			r.Crash()
			for i, body := range ticked(r) {
				if body != wanted[i] {
					t.Fatalf("tick %d: expected\n%s\nfound\n%s", i+1, wanted[i], body)
				}
			}
			// After a restart the binary goes on from the ledger's state.
			r.Start()
			r.Tick(3)
			r.Crash()
		})
	}
}

// TestEveryTrapOfTheBinaryIsNoVerdict lets the binary fail at a tick that holds a position. With
// type Tau the position is sold, and a quarantine begins. The agent trades again when the binary is
// back.
func TestEveryTrapOfTheBinaryIsNoVerdict(t *testing.T) {
	for _, fault := range tier.Share(t, 8, double.TickFaults) {
		t.Run(string(fault), func(t *testing.T) {
			r := agenttest.New(t)
			order := string(fault) + "@3"
			if fault == double.Late {
				order += "=3s"
			}
			withDouble(r, config.Engine{Type: config.EngineTau, KernelOnly: true}, 1500*time.Millisecond,
				"TAU_DOUBLE_FAULT", order)
			r.Start()
			t.Setenv("TAU_DOUBLE_FAULT", "") // for the next process
			r.Tick(3)
			if r.State().Position.Qty == 0 {
				t.Fatal("no position to begin with")
			}
			r.Tick(1)
			tick := lastTick(r)
			if absence(r) == "" || len(tick.Anomalies) == 0 || tick.Anomalies[0].Code != core.NoVerdict ||
				!tick.Quarantine.Active {
				t.Fatalf("expected a tick without verdict, found %+v", tick)
			}
			if tick.Act == nil || tick.Act.Side != core.Sell || !tick.Act.Forced || r.State().Position.Qty != 0 {
				t.Fatalf("the position was not sold: %+v %+v", tick.Act, r.State().Position)
			}
			tickUntil(r, "another trade", r.Holding)
			r.Crash()
			r.CheckReplay()
		})
	}
}

func TestEveryTrapOfTheBinaryIsNoVerdictLong(t *testing.T) {
	tier.Long(t)
	TestEveryTrapOfTheBinaryIsNoVerdict(t)
}

func TestDisagreementOfTheEnginesIsManual(t *testing.T) {
	r := agenttest.New(t)
	withDouble(r, config.Engine{Type: config.EngineBoth, KernelOnly: true}, time.Minute,
		"TAU_DOUBLE_FAULT", string(double.WrongOutput)+"@3")
	r.Start()
	r.Tick(4)
	if q := r.State().Quarantine; q.Reason != core.EngineDisagreement || !q.Manual || r.State().Position.Qty != 0 {
		t.Fatalf("%+v %+v", q, r.LastTick().Anomalies)
	}
	r.Tick(20)
	if !r.State().Quarantine.Active {
		t.Fatal("released without an acknowledgement")
	}
	r.Crash()
	r.CheckReplay()
}

// The binary is wrong in its first tick, which passes while it starts.
func TestDisagreementWhileTheBinaryCatchesUpIsManualLong(t *testing.T) {
	tier.Long(t)
	r := agenttest.New(t)
	withStartingDouble(r, config.Engine{Type: config.EngineBoth, KernelOnly: true}, time.Minute,
		"TAU_DOUBLE_START", "1s", "TAU_DOUBLE_FAULT", string(double.WrongOutput)+"@0")
	r.Start()
	tickUntil(r, "a quarantine", func() bool {
		if absence(r) == "" {
			t.Fatal("the binary took over")
		}
		return r.State().Quarantine.Active
	})
	if q := r.State().Quarantine; q.Reason != core.EngineDisagreement || !q.Manual {
		t.Errorf("want a manual quarantine for the disagreement, got %+v", q)
	}
	r.Crash()
	r.CheckReplay()
}

// longAgent returns an agent that buys at its first tick, and keeps the position.
func longAgent(t *testing.T) *agenttest.Agent {
	r := agenttest.New(t, withStrategy, "risk: {maxPositionTicks: 1000}")
	r.Strategy = &alwaysLong{}
	r.Edit = func(c *config.Config) { c.Params.HoldIsProgress = false } // so 05 counts every tick of the position
	return r
}

// On a busy machine, a tick's deadline can pass before its specs run.
func TestStallBeyondTheDeadlineSellsNothing(t *testing.T) {
	holdsThroughAStall(t, longAgent(t))
}

func TestStallBeyondTheDeadlineSellsNothingWithTheBinaryLong(t *testing.T) {
	tier.Long(t)
	r := longAgent(t)
	withDouble(r, config.Engine{Type: config.EngineTau, KernelOnly: true}, time.Minute)
	holdsThroughAStall(t, r)
}

func holdsThroughAStall(t *testing.T, r *agenttest.Agent) {
	t.Helper()
	r.Start()
	r.Until("a position", 10, r.Holding)
	stalled, expire := context.WithTimeout(t.Context(), time.Minute)
	defer expire()
	r.Loop.Clock.Within = func(context.Context, time.Duration) (context.Context, context.CancelFunc) {
		return stalled, func() {}
	}
	gather := r.Loop.Gather
	r.Loop.Gather = func(ctx context.Context, tick uint64, ms int64) []guard.Quote {
		defer expire()
		return gather(ctx, tick, ms)
	}
	r.Tick(1)
	if got := r.Anomalies(0); len(got) > 0 || !r.Holding() {
		t.Errorf("want the position and no anomaly, got %t and %v", r.Holding(), got)
	}
}

// The position's ticks move the specs' state. A binary that had missed one would record other words
// than the replay computes.
func TestBinaryTakesOverAPositionThatWasCarriedWhileItStartedLong(t *testing.T) {
	tier.Long(t)
	r := longAgent(t)
	r.Start()
	r.Until("a position", 10, r.Holding)
	r.Stop()
	withStartingDouble(r, config.Engine{Type: config.EngineTau}, time.Minute, "TAU_DOUBLE_START", "200ms")
	r.Start()
	r.Tick(1)
	if got := absence(r); got != reason.EngineStarting || !r.Report(v1alpha1.PhaseRunning).Healthy {
		t.Errorf("want a healthy agent whose binary is starting, got %q", got)
	}
	tickUntil(r, "the binary's start", func() bool { return absence(r) == "" })
	r.Tick(12) // beyond a snapshot
	if got := r.Anomalies(0); len(got) > 0 || len(r.Outcomes()) != 1 || r.Loop.Status().Boot.Binary == "" {
		t.Errorf("want one buy, no anomaly and the binary's boot record, got %d outcomes and %v",
			len(r.Outcomes()), got)
	}
	r.Crash()
	r.CheckReplay()
}

// The first start times out while ticks pass. A retry from its state, or with its backlog, would
// leave the binary with other words than the replay computes.
func TestStartThatTimedOutIsRetriedFromTheCurrentStateLong(t *testing.T) {
	tier.Long(t)
	r := longAgent(t)
	r.Start()
	r.Until("a position", 10, r.Holding)
	r.Stop()
	withStartingDouble(r, config.Engine{Type: config.EngineBoth, StartDeadline: 2 * time.Second}, time.Minute,
		"TAU_DOUBLE_FAULT", string(double.NeverStart))
	r.Start()
	tickUntil(r, "a failed start", func() bool { return r.Loop.Specs.Failure() != nil })
	t.Setenv("TAU_DOUBLE_FAULT", "")
	r.Tick(3)
	await(r, "the binary's start", func() bool { return available(r) })
	r.Tick(12) // beyond a snapshot
	r.Crash()
	r.CheckReplay()
}

// The double fails in the tick that would buy, or in one that holds the position.
func TestWithBothAFailedBinarySellsNothingAndBuysNothingLong(t *testing.T) {
	tier.Long(t)
	for order, held := range map[string]bool{"die@0": false, "hang@0": false, "die@2": true, "hang@2": true} {
		t.Run(order, func(t *testing.T) {
			r := longAgent(t)
			withDouble(r, config.Engine{Type: config.EngineBoth, KernelOnly: true}, 2*time.Second,
				"TAU_DOUBLE_FAULT", order)
			r.Start()
			t.Setenv("TAU_DOUBLE_FAULT", string(double.Crash))
			if held {
				r.Tick(2)
			}
			for range 5 {
				r.Tick(1)
				if tick := r.LastTick(); absence(r) == "" || tick.Act != nil || r.Holding() != held {
					t.Fatalf("want a block and no order, got %s", explain.Tick(tick))
				}
			}
			report := r.Report(v1alpha1.PhaseRunning)
			if report.Healthy || report.Anomaly.Code != "EngineUnavailable" ||
				!strings.Contains(report.Anomaly.Detail, "(kernel") {
				t.Errorf("want an unhealthy report that names the binary, got %+v", report.Anomaly)
			}

			t.Setenv("TAU_DOUBLE_FAULT", "")
			tickUntil(r, "the binary's return", func() bool { return absence(r) == "" })
			r.Tick(2)
			got := r.Anomalies(0)
			if len(got) > 0 || len(r.Outcomes()) != 1 || !r.Report(v1alpha1.PhaseRunning).Healthy {
				t.Errorf("want one buy and no anomaly, got %d outcomes and %v", len(r.Outcomes()), got)
			}
			r.Crash()
			r.CheckReplay()
		})
	}
}

func TestWithTauAFailedStartSellsAndIsTheFirstAnomaly(t *testing.T) {
	r := agenttest.New(t)
	r.Start()
	r.Until("a position", 10, r.Holding)
	r.Stop()
	withStartingDouble(r, config.Engine{Type: config.EngineTau, KernelOnly: true}, time.Minute, "TAU_DOUBLE_FAULT",
		string(double.Crash))
	r.Start()
	await(r, "a failed start", func() bool { return r.Loop.Specs.Failure() != nil })
	for range 3 {
		r.Tick(1)
		got := r.Report(v1alpha1.PhaseRunning).Anomaly
		if r.Holding() || got.Code != "NoVerdict" || !strings.Contains(got.Detail, "the binary died") ||
			r.State().Kernel.Holding {
			t.Fatalf("want a sale that the kernel knows of, and NoVerdict with its cause, got %s",
				explain.Tick(r.LastTick()))
		}
	}
	r.Crash()
	r.CheckReplay()
}

func TestFirstSignalBuysOnceTheBinaryHasStartedLong(t *testing.T) {
	tier.Long(t)
	for name, stepped := range map[string]bool{"real prices": false, "simulated prices": true} {
		t.Run(name, func(t *testing.T) {
			g := newGuarded(t, "tick: {interval: 24h}")
			g.SteppedPrices = stepped
			withStartingDouble(g.Agent, config.Engine{Type: config.EngineTau, KernelOnly: true}, time.Minute,
				"TAU_DOUBLE_START", "2s")
			g.Start()
			g.Tick(1)
			await(g.Agent, "the binary's start", func() bool { return available(g.Agent) })
			g.Idle(5 * time.Second)
			g.expect(g.Holding() && g.State().Tick <= 2, "a buy by the second tick")
			g.CheckReplay()
		})
	}
}
