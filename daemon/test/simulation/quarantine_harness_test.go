package simulation

import (
	"context"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	papervenue "github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

const benchSpec = `
strategy: {signal: null, http: {url: "https://strategy.example"}}
oracle: {maxAge: 2s, maxAgeHeld: 4s}
quarantine: {clearTicks: 10}
`

// bench runs the loop by its own schedule, with faults that no exchange or source can cause, such
// as a spec that contradicts its guard.
type bench struct {
	*agenttest.Agent
	benchFaults
	dataDir string
	want    core.Want
	// found has the code of every anomaly so far.
	found map[core.AnomalyCode]bool
	// mustLast, if not empty, is why no tick may end the quarantine now.
	mustLast string
}

// benchFaults is zero while everything works.
type benchFaults struct {
	// do responds to an order in the market's place. With silent, no query gets a response.
	do     func(venue.Order) venue.OrderStatus
	silent bool
	// account changes the balances, and outputs those of a spec. kernelErr makes the kernel fail.
	account   func(*core.Account)
	outputs   func(id contract.ID, out []uint64)
	kernelErr error
	// price replaces the price of 100, and noPrices makes every source fail.
	price    string
	noPrices bool
}

func newBench(t *testing.T, spec ...string) *bench {
	b := &bench{Agent: agenttest.New(t, append([]string{benchSpec}, spec...)...), dataDir: t.TempDir(), want: core.Keep}
	b.UseVenue(benchVenue{b.UseMarket(papervenue.Config{}), b})
	b.Local = must(command.Open(b.dataDir))
	b.Strategy = b
	b.Wait = func() {}
	b.Price = func(uint64) string {
		switch {
		case b.noPrices:
			return ""
		case b.price != "":
			return b.price
		}
		return "100"
	}
	b.Engines = func(_ *config.Config, set [contract.Count]core.Spec, _ *core.State) (*engine.Set, error) {
		var engines [contract.Count]tau.Engine
		for id, spec := range set {
			engines[id] = benchEngine{must(tau.NewEmbedded(spec.Name, []byte(spec.Text))), contract.ID(id), b}
		}
		return engine.New(engines)
	}
	b.found = map[core.AnomalyCode]bool{}
	b.Observers = []loop.Observer{{Tick: func(e *loop.TickEvent) {
		for _, a := range e.Decision.Anomalies {
			b.found[a.Code] = true
		}
		if b.mustLast != "" && !e.State.Quarantine.Active {
			t.Fatalf("expected the quarantine to last %s, found its end at tick %d", b.mustLast, e.State.Tick)
		}
	}}}
	return b
}

func (*bench) WantsHistory() bool { return false }

func (b *bench) Ask(context.Context, *strategy.Request) core.Proposal {
	return core.Proposal{Want: b.want}
}

// pass lets time pass, with the regular ticks and the work between them.
func (b *bench) pass(d time.Duration) {
	for end := b.Clock.Elapsed() + d; b.Clock.Elapsed() < end; {
		b.Idle(max(min(b.Loop.NextTick(), end)-b.Clock.Elapsed(), 0))
		if b.Loop.NextTick() <= b.Clock.Elapsed() {
			b.Tick(1)
		}
	}
}

// skipToTick runs the next regular tick, and none of the work before it.
func (b *bench) skipToTick() {
	b.Clock.Advance(max(b.Loop.NextTick()-b.Clock.Elapsed(), 0))
	b.Tick(1)
}

// await lets time pass until done returns true, and fails the test after limit.
func (b *bench) await(what string, limit time.Duration, done func() bool) {
	for end := b.Clock.Elapsed() + limit; !done(); b.pass(250 * time.Millisecond) {
		if s := b.State(); b.Clock.Elapsed() > end {
			b.T.Fatalf("expected %s within %v, found the position %s, the order %+v, %+v and the anomalies %+v",
				what, limit, s.Position.Qty, s.Open, s.Quarantine, b.LastTick().Anomalies)
		}
	}
}

type benchVenue struct {
	*agenttest.Market
	bench *bench
}

func (v benchVenue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if v.bench.do != nil {
		return v.bench.do(o)
	}
	return v.Market.Do(ctx, o)
}

func (v benchVenue) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	if v.bench.silent {
		return venue.OrderStatus{Result: core.Ambiguous, Reason: "no response"}
	}
	return v.Market.Query(ctx, o)
}

func (v benchVenue) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	if v.bench.silent {
		return v.Query(ctx, o)
	}
	return v.Market.Cancel(ctx, o)
}

func (v benchVenue) Account(ctx context.Context) core.Account {
	a := v.Market.Account(ctx)
	if v.bench.account != nil {
		v.bench.account(&a)
	}
	return a
}

type benchEngine struct {
	tau.Engine
	id    contract.ID
	bench *bench
}

func (e benchEngine) Step(ctx context.Context, in, out []uint64) error {
	if e.id == contract.Kernel && e.bench.kernelErr != nil {
		return e.bench.kernelErr
	}
	err := e.Engine.Step(ctx, in, out)
	if e.bench.outputs != nil {
		e.bench.outputs(e.id, out)
	}
	return err
}
