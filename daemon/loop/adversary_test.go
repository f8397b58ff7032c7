package loop_test

import (
	"context"
	"os"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/paper"
	"github.com/taudaemon/taudaemon/hack/test/harness/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// fataler adapts a rapid.T to what a testing.TB must do.
type fataler struct {
	testing.TB
	t *rapid.T
}

func (f *fataler) Helper()                      {}
func (f *fataler) Fatal(args ...any)            { f.t.Fatal(args...) }
func (f *fataler) Fatalf(s string, args ...any) { f.t.Fatalf(s, args...) }
func (f *fataler) Cleanup(c func())             { f.t.Cleanup(c) }
func (f *fataler) TempDir() string {
	dir, err := os.MkdirTemp(f.TB.TempDir(), "")
	if err != nil {
		f.t.Fatal(err)
	}
	return dir
}

// audited checks the replay, and that the position is the sum of all fills.
func audited(r *agenttest.Agent) (bought fixed.Value) {
	r.T.Helper()
	r.CheckReplay()
	var sold fixed.Value
	for _, out := range r.Outcomes() {
		for _, f := range out.Fills {
			if out.Side == core.Buy {
				bought += f.Qty
			} else {
				sold += f.Qty
			}
		}
	}
	if held := r.State().Position.Qty; bought-sold != held {
		r.T.Fatalf("bought %s and sold %s, but the position is %s", bought, sold, held)
	}
	return bought
}

// TestWhateverVenueDiskAndMachineDo draws a bad environment. The venue is late, fills in parts,
// refuses or does not answer. The disk fails, the process crashes, the Lease comes and goes, and
// the operator gives commands.
//
// At every time no order ID is sent twice, and nothing is sold that is not ours. In the end all is
// well again. Then the position is the sum of the fills, the venue agrees to the last unit, and the
// records replay to that state.
func TestWhateverVenueDiskAndMachineDo(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	var total struct {
		orders, exits int
		bought        fixed.Value
	}
	rapid.Check(t, func(rt *rapid.T) {
		share := rapid.SampledFrom([]int64{0, 0, 1000, 3000, 6000})
		r := agenttest.New(&fataler{t, rt})
		price := "100"
		r.Price = func(uint64) string { return price }
		m := r.UseMarket(paper.Config{
			FeeBpsBuy: 10, FeeBpsSell: 10, SlippageBps: rapid.Int64Range(0, 10).Draw(rt, "slippage"),
			Gas:        fixed.Value(rapid.Int64Range(0, 1000).Draw(rt, "gas")),
			Seed:       rapid.Int64Range(0, 1<<40).Draw(rt, "seed"),
			Latency:    time.Duration(rapid.SampledFrom([]int{0, 0, 300, 1500, 4000}).Draw(rt, "latency ms")) * time.Millisecond,
			PartialBps: share.Draw(rt, "partial"), RejectBps: share.Draw(rt, "reject"), AmbiguousBps: share.Draw(rt, "ambiguous"),
		})
		r.Start()
		for range rapid.IntRange(20, 80).Draw(rt, "steps") {
			price = rapid.SampledFrom([]string{"100", "100", "100", "100", "100.5", "103", "100", "98", ""}).Draw(rt, "price")
			r.Lease.TimeLeft, r.Lease.Command.Flatten = time.Hour, false
			switch rapid.IntRange(0, 19).Draw(rt, "event") {
			case 0:
				r.Crash()
				if rapid.Bool().Draw(rt, "torn") {
					r.TearTail()
				}
				r.Start()
			case 1:
				r.Stop()
				r.Start()
			case 2:
				r.Lease.TimeLeft = time.Duration(rapid.SampledFrom([]int{-1, 5}).Draw(rt, "margin s")) * time.Second
			case 3:
				r.Lease.Command.Flatten = true
			case 4, 5, 6, 7, 8, 9:
				r.Lease.Command.Acknowledge = r.State().Quarantine.Incident
			case 10:
				r.Clock.Advance(20 * time.Second)
			}
			r.Disk = agenttest.Disk{Kept: rapid.Bool().Draw(rt, "kept")}
			if rapid.IntRange(0, 14).Draw(rt, "disk") == 0 {
				r.Disk.FailAt = rapid.IntRange(1, 3).Draw(rt, "fails at commit")
			}
			r.Clock.Advance(time.Duration(rapid.SampledFrom([]int{250, 1000, 1000, 1000, 3000}).Draw(rt, "ms")) * time.Millisecond)
			err := r.Loop.Tick(context.Background())
			if r.Disk.FailAt == 0 || r.Disk.Commits < r.Disk.FailAt {
				r.Must(err)
			} else if !ledgerFailed(err) {
				rt.Fatalf("expected the loop to end with its ledger, found %v", err)
			}
			r.Disk = agenttest.Disk{}
			m.Held()
			if err != nil {
				sent := len(m.Sent)
				if err := r.Loop.Tick(context.Background()); err == nil || len(m.Sent) > sent+1 {
					rt.Fatalf("it went on without a ledger: %v %+v", err, m.Sent[sent:])
				}
				r.Crash()
				if rapid.Bool().Draw(rt, "at once") {
					r.Clock.Advance(time.Duration(rapid.IntRange(0, 6000).Draw(rt, "down ms")) * time.Millisecond)
				}
				r.Start()
			}
		}
		// All is well again. The operator orders to sell the position, and the daemon does.
		price, r.Lease.TimeLeft = "100", time.Hour
		r.Lease.Command = v1alpha1.Commands{Flatten: true}
		for n := 0; r.State().Open != nil || r.State().Position.Qty != 0 || r.Loop.Executor.Reconciling() != ""; n++ {
			if n == 400 {
				for _, o := range m.Sent {
					rt.Logf("%s %s %s: %+v", o.ID, o.Side, o.Qty, m.Query(context.Background(), venue.Order{ID: o.ID}))
				}
				rt.Fatalf("not settled: open %+v, position %+v, reconciling %q, refused %q", r.State().Open, r.State().Position,
					r.Loop.Executor.Reconciling(), r.LastTick().Denied)
			}
			r.Tick(1)
		}
		r.Market.CheckBooks()
		total.bought += audited(r)
		r.Crash()
		total.orders += len(m.Sent)
		for _, o := range m.Sent {
			if o.Reason == reason.LedgerFailed {
				total.exits++
			}
		}
	})
	t.Logf("%d orders sent, %s bought, %d exits left without a ledger", total.orders, total.bought, total.exits)
}
