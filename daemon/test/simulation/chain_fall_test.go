package simulation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestSteadyFallOnAChainIsSoldWithinTwoBlocks lets the fall begin at each second of a block. A fall of 17 basis
// points a second just exceeds the emergency slippage in one block.
func TestSteadyFallOnAChainIsSoldWithinTwoBlocks(t *testing.T) {
	for _, bps := range []int{17, 5, 40} {
		for offset := range 12 {
			if !tier.Runs(t, bps != 5 && offset%6 == 0) {
				continue
			}
			script := fmt.Sprintf(holdsOnChain+"wait=%ds gap=330 slide=%d/60s", offset, bps)
			runOnChain(t, blockTimes[0], script, nil, func(r chainRun) {
				mined := r.chain().Mined
				history := r.chain().history()
				blocks := mined[len(mined)-1].Block - mined[1].Block + 1
				t.Logf("%s: %s", script, history)
				r.fail("sells in time", expect(strings.HasSuffix(history, " sell") && blocks <= 2,
					"expected a sale within two blocks, found %q in %d", history, blocks))
				r.settle()
				r.expectNoQuarantine()
			})
		}
	}
}

func TestSteadyFallOnAChainIsSoldWithinTwoBlocksLong(t *testing.T) {
	tier.Long(t)
	TestSteadyFallOnAChainIsSoldWithinTwoBlocks(t)
}

// TestReorganisedRevertSellsNoCoinsOfTheOwner replaces the block of a sale that has reverted, so that it succeeds.
func TestReorganisedRevertSellsNoCoinsOfTheOwner(t *testing.T) {
	for _, coins := range []string{"0", "0.01", "5"} {
		owned := fixed.MustParse(coins)
		prepare := func(w *world) {
			w.invariants = nil // They expect a wallet without other coins.
			w.chain().Head().Base = inUnits(owned, 18)
		}
		runOnChain(t, blockTimes[0], holdsOnChain+"frontrun=1 fall=350", prepare, func(r chainRun) {
			r.await(time.Minute, func() bool { return len(r.chain().Mined) == 2 })
			r.applyAll("wait=8s reorg=0 wait=5m")
			left := r.chain().books().coins
			r.fail("keeps the owner's coins", expect(left == owned,
				"expected %s coins, found %s after %q", owned, left, r.chain().history()))
			if owned > 0 {
				r.expectHistory("buy sell")
				r.expectNoQuarantine()
			}
		})
	}
}
