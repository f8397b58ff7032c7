package loop

import (
	"context"
	"encoding/json"
	"os"
	"reflect"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/replay"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/paper"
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

// audited replays the ledger and compares the result with the loop's own state. No order ID may be
// used for two intents, and the position must be the sum of all fills.
func (r *rig) audited() (bought fixed.Value) {
	r.t.Helper()
	var replayer replay.Replayer
	var sold fixed.Value
	ids := map[string]bool{}
	for _, rec := range r.records() {
		r.must(replayer.Apply(rec))
		switch rec.Kind {
		case ledger.KindTick:
			if open := replayer.State.Open; open != nil && open.Seq == rec.Seq {
				if ids[open.ID] {
					r.t.Fatalf("id %s was decided on twice", open.ID)
				}
				ids[open.ID] = true
			}
		case ledger.KindOutcome:
			var out core.Outcome
			r.must(json.Unmarshal(rec.Body(), &out))
			for _, f := range out.Fills {
				if out.Side == core.Buy {
					bought += f.Qty
				} else {
					sold += f.Qty
				}
			}
		}
	}
	if !reflect.DeepEqual(replayer.State, r.loop.state) || bought-sold != replayer.State.Position.Qty {
		r.t.Fatalf("bought %s, sold %s; replay gives\n%+v\nthe loop had\n%+v", bought, sold, replayer.State, r.loop.state)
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
		r := newRig(&fataler{t, rt})
		price := "100"
		r.price = func(uint64) string { return price }
		leadership := &thin{Unfenced: lease.NewUnfenced(1), margin: time.Hour}
		m := r.withMarket(paper.Config{
			FeeBpsBuy: 10, FeeBpsSell: 10, SlippageBps: rapid.Int64Range(0, 10).Draw(rt, "slippage"),
			Gas:        fixed.Value(rapid.Int64Range(0, 1000).Draw(rt, "gas")),
			Seed:       rapid.Int64Range(0, 1<<40).Draw(rt, "seed"),
			Latency:    time.Duration(rapid.SampledFrom([]int{0, 0, 300, 1500, 4000}).Draw(rt, "latency ms")) * time.Millisecond,
			PartialBps: share.Draw(rt, "partial"), RejectBps: share.Draw(rt, "reject"), AmbiguousBps: share.Draw(rt, "ambiguous"),
		})
		epoch := int64(1)
		begin := func() {
			leadership.Unfenced = lease.NewUnfenced(epoch)
			epoch++
			r.leadership = leadership
			r.must(r.begin())
		}
		begin()
		for range rapid.IntRange(20, 80).Draw(rt, "steps") {
			price = rapid.SampledFrom([]string{"100", "100", "100", "100", "100.5", "103", "100", "98", ""}).Draw(rt, "price")
			leadership.margin, leadership.commands.Flatten = time.Hour, false
			switch rapid.IntRange(0, 19).Draw(rt, "event") {
			case 0:
				r.crash()
				if rapid.Bool().Draw(rt, "torn") {
					r.tear()
				}
				begin()
			case 1:
				r.must(r.loop.shutdown(context.Background(), "asked to stop"))
				r.crash()
				begin()
			case 2:
				leadership.margin = time.Duration(rapid.SampledFrom([]int{-1, 5}).Draw(rt, "margin s")) * time.Second
			case 3:
				leadership.commands.Flatten = true
			case 4, 5, 6, 7, 8, 9:
				leadership.commands.Acknowledge = r.loop.state.Quarantine.Incident
			case 10:
				r.now += 20 * time.Second
			}
			r.breaks = &breaks{Ledger: r.ledger, at: 1 << 30, kept: rapid.Bool().Draw(rt, "kept")}
			if rapid.IntRange(0, 14).Draw(rt, "disk") == 0 {
				r.breaks.at = rapid.IntRange(1, 3).Draw(rt, "fails at commit")
			}
			r.loop.Ledger = r.breaks
			r.now += time.Duration(rapid.SampledFrom([]int{250, 1000, 1000, 1000, 3000}).Draw(rt, "ms")) * time.Millisecond
			err := r.loop.Step(context.Background())
			if r.breaks.count < r.breaks.at {
				r.must(err)
			} else if !ledgerFailed(err) {
				rt.Fatalf("expected the loop to end with its ledger, found %v", err)
			}
			r.breaks = nil
			m.ours()
			if err == nil {
				r.loop.Ledger = r.ledger
			} else {
				sent := len(m.sent)
				if err := r.loop.Step(context.Background()); err == nil || len(m.sent) > sent+1 {
					rt.Fatalf("it went on without a ledger: %v %+v", err, m.sent[sent:])
				}
				r.crash()
				if rapid.Bool().Draw(rt, "at once") {
					r.now += time.Duration(rapid.IntRange(0, 6000).Draw(rt, "down ms")) * time.Millisecond
				}
				begin()
			}
		}
		// All is well again. The operator orders to sell the position, and the daemon does.
		price, leadership.margin = "100", time.Hour
		leadership.commands = v1alpha1.Commands{Flatten: true}
		for n := 0; r.loop.state.Open != nil || r.loop.state.Position.Qty != 0 || r.loop.Executor.Reconciling() != ""; n++ {
			if n == 400 {
				for _, o := range m.sent {
					rt.Logf("%s %s %s: %+v", o.ID, o.Side, o.Qty, m.Query(context.Background(), venue.Order{ID: o.ID}))
				}
				rt.Fatalf("not settled: open %+v, position %+v, asking for %q, refused %q", r.loop.state.Open, r.loop.state.Position,
					r.loop.Executor.Reconciling(), r.record().Denied)
			}
			r.must(r.ticks(1))
		}
		r.settled()
		total.bought += r.audited()
		r.crash()
		total.orders += len(m.sent)
		for _, o := range m.sent {
			if o.Reason == reason.LedgerFailed {
				total.exits++
			}
		}
	})
	t.Logf("%d orders sent, %s bought, %d exits left without a ledger", total.orders, total.bought, total.exits)
}
