package simulation

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestFailedDisk breaks the disk of a holder. Only a price below the stop may then sell, and the agent
// continues by itself after the repair.
func TestFailedDisk(t *testing.T) {
	from, to := seedRange(t, 4)
	runFailedDisk(t, from, to)
}

func TestFailedDiskLong(t *testing.T) {
	tier.Long(t)
	from, to := tier.Quarter[uint64](t, 4, 100)
	runFailedDisk(t, from, to)
}

func runFailedDisk(t *testing.T, from, to uint64) {
	var longest time.Duration
	for seed := from; seed < to; seed++ {
		r := rand.New(rand.NewPCG(seed, 154))
		c := drawGuard(guardFamilies[0], seed)
		c.interval = min(c.interval, time.Minute)
		lead := time.Duration(r.IntN(90_000)) * time.Millisecond
		gap := pick[int64](r, 0, 0, 400, 700, 1500, 4000)
		changes := pick(r, "", "", "none", "oldest", "newid", "below", "limit")
		run := runWith(t, c.script, traceOutput(), func(w *world) {
			w.await(time.Minute, w.holding)
			w.pass(30 * time.Second)
			w.setChanges(changes)
			w.until[diskBroken] = time.Now().Add(c.interval + 3*time.Minute)
			w.pass(lead)
			if chance(r, 50) {
				c.arm(w)
			}
			longest = max(longest, w.gapWithFailedDisk(gap))
			w.drawnFaults = drawnFaults{}
			w.onSubmission = nil
			w.pass(time.Until(w.until[diskBroken]) + time.Minute)
			state, err := replayed(w.ledgerDir())
			w.fail("continues after the repair", expect(err == nil && state.Holds() == w.holding(),
				"expected the ledger to hold %s, found %s (%v)", w.position(), state.Position.Qty, err))
			c.step = "disk"
			c.judgeEnd(w)
		})
		if run.failure != nil {
			t.Errorf("%s, a gap of %d bps after %v: %s\n%s", c, gap, lead, run.failure,
				fmt.Sprintf("go test ./daemon/test/simulation -run 'FailedDisk$' -seeds %d-%d", seed, seed+1))
		}
	}
	t.Logf("the slowest sale took %v", longest)
}

// gapWithFailedDisk lets the price jump, unless bps is 0, and returns how long the sale has taken.
func (w *world) gapWithFailedDisk(bps int64) time.Duration {
	begun := time.Now()
	w.drop(bps)
	w.await(30*time.Second, func() bool { return !w.holding() })
	w.fail("sells only below its stop", expect(w.holding() == (bps == 0),
		"expected sold=%t after 30s, found %s coins", bps > 0, w.position()))
	if bps == 0 {
		return 0
	}
	return time.Since(begun)
}

func TestFailedDiskCases(t *testing.T) {
	const holds = " 5s stop foreign: hold want=keep wait=20s diskbroken=2m wait=20s "
	for _, venue := range []string{"kraken", "binance"} {
		playScript(t, venue+holds+"usercancel wait=5s", func(w *world) {
			before := len(w.submitted)
			w.drop(1500)
			w.pass(time.Minute)
			if len(w.submitted) != before {
				t.Errorf("%s: expected no order after the owner's cancel, found %q", venue, w.submitted[before:])
			}
			w.pass(2 * time.Minute)
		})
		playScript(t, venue+" 5s stop: want=flat wait=1m diskbroken=20s wait=50s want=long wait=30s", func(w *world) {
			if !w.holding() || w.starts != 1 {
				t.Errorf("%s: expected the first process to buy after the repair, found %s coins and %d starts",
					venue, w.position(), w.starts)
			}
		})
	}
}
