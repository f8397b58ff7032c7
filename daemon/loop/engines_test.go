package loop_test

import (
	"context"
	"log/slog"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/tau/process/double"
	"github.com/taudaemon/taudaemon/hack/test/harness/agenttest"
)

func TestMain(m *testing.M) {
	if double.Asked() {
		double.Main()
	}
	os.Exit(m.Run())
}

// withDouble runs the agent's specs in the double of the Tau binary. orders tells the double what
// to do, in pairs of name and value.
func withDouble(r *agenttest.Agent, e config.Engine, deadline time.Duration, orders ...string) {
	if runtime.GOOS != "linux" {
		r.T.Skip("the Tau binary is supported only on Linux")
	}
	path, err := double.Path()
	r.Must(err)
	r.T.Setenv("TAU_DOUBLE", "1")
	for i := 0; i < len(orders); i += 2 {
		r.T.Setenv(orders[i], orders[i+1])
	}
	e.StartDeadline, r.Time.Within = 20*time.Second, nil
	r.Engines = func(c *config.Config, set [contract.Count]core.Spec, recovered *core.State) (*engine.Set, error) {
		c.Engine, c.Paths.TauBin, c.Tick.Deadline = e, path, deadline
		return engine.Start(context.Background(), c, set, recovered, r.T.TempDir(), slog.New(slog.DiscardHandler))
	}
}

// ticked returns the bodies of the tick records.
func ticked(r *agenttest.Agent) (bodies []string) {
	for _, rec := range r.Records() {
		if rec.Kind == ledger.KindTick {
			body, _, _ := strings.Cut(string(rec.Body()), `,"books":`) // their order IDs depend on the boot record
			bodies = append(bodies, body)
		}
	}
	return bodies
}

func TestTheBinaryAndTheEmbeddedEngineGiveTheSameTicks(t *testing.T) {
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
		"all nine over pipes, shadowed":   {config.Engine{Type: config.EngineBoth}, 60},
		"the kernel alone, over pipes":    {config.Engine{Type: config.EngineTau, KernelOnly: true}, 60},
		"the kernel alone, a file a tick": {config.Engine{Type: config.EngineTau, KernelOnly: true, FileProtocol: true}, 15},
		"the binary is there, so auto":    {config.Engine{Type: config.EngineAuto, KernelOnly: true}, 15},
	} {
		t.Run(name, func(t *testing.T) {
			r := agenttest.New(t)
			r.Price = agenttest.Wave
			withDouble(r, c.engine, time.Minute)
			r.Start()
			if r.Loop.Status().Boot.Binary == "" || r.Loop.Status().Boot.Engine == want.Loop.Status().Boot.Engine {
				t.Fatalf("the boot record does not name the binary: %q %q", r.Loop.Status().Boot.Engine, r.Loop.Status().Boot.Binary)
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

// TestEveryTrapOfTheBinaryIsNoVerdict lets the binary fail at a tick that holds a position. The
// tick has no verdict, the position is sold, and a quarantine begins. The agent trades again when
// the binary is back.
func TestEveryTrapOfTheBinaryIsNoVerdict(t *testing.T) {
	faults := double.TickFaults
	if testing.Short() {
		faults = faults[:2]
	}
	for _, fault := range faults {
		t.Run(string(fault), func(t *testing.T) {
			r := agenttest.New(t)
			order := string(fault) + "@3"
			if fault == double.Late {
				order += "=3s"
			}
			withDouble(r, config.Engine{Type: config.EngineTau, KernelOnly: true}, 1500*time.Millisecond,
				"TAU_DOUBLE_FAULT", order, "TAU_DOUBLE_ONCE", "../once")
			r.Start()
			r.Tick(3)
			if r.State().Position.Qty == 0 {
				t.Fatal("no position to begin with")
			}
			r.Tick(1)
			tick := lastTick(r)
			if tick.NoVerdict == "" || len(tick.Anomalies) == 0 || tick.Anomalies[0].Code != core.NoVerdict || !tick.Quarantine.Active {
				t.Fatalf("expected a tick without verdict, found %+v", tick)
			}
			t.Log(tick.NoVerdict)
			if tick.Act == nil || tick.Act.Side != core.Sell || !tick.Act.Forced || r.State().Position.Qty != 0 {
				t.Fatalf("the position was not sold: %+v %+v", tick.Act, r.State().Position)
			}
			r.Until("another trade", 30, r.Holding)
			r.Crash()
			r.CheckReplay()
		})
	}
}

func TestADisagreementOfTheEnginesIsManual(t *testing.T) {
	r := agenttest.New(t)
	withDouble(r, config.Engine{Type: config.EngineBoth, KernelOnly: true}, time.Minute,
		"TAU_DOUBLE_FAULT", string(double.WrongOutput)+"@3", "TAU_DOUBLE_ONCE", "../once")
	r.Start()
	r.Tick(4)
	if q := r.State().Quarantine; q.Reason != core.EngineDisagreement || !q.Manual || r.State().Position.Qty != 0 {
		t.Fatalf("%+v %+v", q, r.LastTick().Anomalies)
	}
	t.Log(r.LastTick().NoVerdict)
	r.Tick(20)
	if !r.State().Quarantine.Active {
		t.Fatal("released without an acknowledgement")
	}
	r.Crash()
	r.CheckReplay()
}
