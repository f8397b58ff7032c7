package simulation

import (
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/uniswaptest"
)

// This file tests what a swap offers for its gas, and which prices it accepts.

// expectTips expects the tips of the mined transactions, in gwei.
func (r chainRun) expectTips(want string) {
	var tips []string
	for _, mined := range r.chain().Mined {
		tips = append(tips, ofUnits(mined.Tx.GasTipCap(), 9).String())
	}
	got := strings.Join(tips, " ")
	r.fail("tips enough", expect(got == want, "expected the tips %q, found %q", want, got))
}

// expectSaleLimits expects the limit prices of the mined sales, rounded down to whole numbers.
func (r chainRun) expectSaleLimits(want string) {
	var limits []string
	for _, mined := range r.chain().Mined[1:] {
		_, args := uniswaptest.Decode(mined.Tx.Data())
		netQty := must(ofUnits(args[0].(*big.Int), 18).MulBps(10_000-poolFeeBps, fixed.Floor))
		limit := must(ofUnits(args[1].(*big.Int), 6).Div(netQty, fixed.Floor))
		limits = append(limits, (limit - limit%fixed.One).String())
	}
	got := strings.Join(limits, " ")
	r.fail("limits its sales", expect(got == want, "expected the limits %q, found %q", want, got))
}

// TestOnlyASaleTipsAShareOfTheCap has coins of the owner in the wallet, which make no sale of a buy or a burn.
func TestOnlyASaleTipsAShareOfTheCap(t *testing.T) {
	prepare := func(w *world) {
		w.invariants = nil // They expect a wallet without other coins.
		w.chain().setFees("0.05/0")
		w.chain().Head().Base = big.NewInt(1)
	}
	runOnChain(t, blockTimes[0], burnsOnChain+"wait=30s", prepare, func(r chainRun) {
		r.expectHistory("buy sell burn")
		r.expectTips("0.005 0.5 0.005")
	})
}

func TestFallbackExitIsMinedInACrashOnACheapDay(t *testing.T) {
	cheap := func(w *world) { w.chain().setFees("0.05/0") }
	runOnChain(t, blockTimes[0], holdsOnChain+"leasttip=4 diskfail=0 flatten wait=15s", cheap, func(r chainRun) {
		r.expectHistory("buy sell")
	})
}

// TestFirstSaleIsLimitedByThePoolsPrice has sources at 2,000. A basis of 1111 is a quote token at 0.90.
func TestFirstSaleIsLimitedByThePoolsPrice(t *testing.T) {
	for _, c := range []struct {
		name, script, history, limits string
		seconds                       int
	}{
		{"a flatten at a lost peg", "basis=1111 wait=15s flatten", "buy sell", "2211", 13},
		{"a stop at a lost peg", "basis=1111 wait=20s fall=350", "buy sell", "2101", 24},
		{"an attacker trades ahead", "basis=1111 wait=15s frontrun=1 flatten", "buy (sell) sell", "2211 1960", 37},
		{"an attacker raises it", "basis=3000 wait=15s flatten sent=2 basis=0", "buy (sell) sell", "2586 1960", 37},
		{"the pool has yet to follow a gap", "wait=15s fall=1000", "buy sell", "1764", 24},
	} {
		t.Run(c.name, func(t *testing.T) {
			runOnChain(t, blockTimes[0], holdsOnChain+c.script, nil, func(r chainRun) {
				begun := time.Now()
				r.await(10*time.Minute, func() bool { return !r.holding() })
				took := int(time.Since(begun).Seconds())
				t.Logf("sold after %d s", took)
				r.fail("sells in time", expect(took <= c.seconds,
					"expected a sale within %d s, found %d s", c.seconds, took))
				r.expectHistory(c.history)
				r.expectSaleLimits(c.limits)
				r.settle()
				r.expectNoQuarantine()
			})
		})
	}
}

func TestSaleAtALostPegIsBookedAndBurnsItsShare(t *testing.T) {
	script := "1m: hold booked rise=2000 basis=1111 wait=15s want=flat wait=8m"
	runOnChain(t, blockTimes[0], script, nil, func(r chainRun) {
		r.settle()
		r.expectHistory("buy sell burn")
		r.expectNoQuarantine()
	})
}

func TestPoolFarAboveTheSourcesIsAnnounced(t *testing.T) {
	for basis, want := range map[string]bool{"195": false, "205": true} {
		runOnChain(t, blockTimes[0], holdsOnChain+"basis="+basis+" wait=4m", nil, func(r chainRun) {
			line, _ := r.verdict()
			const cause = "the pool pays far more"
			shown := strings.Contains(line, cause)
			announced := strings.Contains(strings.Join(r.owner.texts, " "), cause)
			r.fail("tells the owner", expect(shown == want && announced == want,
				"expected %q at a basis of %s: %t, found %s and %q", cause, basis, want, line, r.owner.texts))
			r.expectHistory("buy")
		})
	}
}

// TestNothingIsBoughtInAPoolFarBelowTheSources has an emergency slippage of 200.
func TestNothingIsBoughtInAPoolFarBelowTheSources(t *testing.T) {
	for basis, history := range map[string]string{"-195": "buy", "-205": "", "-1200": ""} {
		script := "1m: want=flat wait=10s basis=" + basis + " wait=15s want=long wait=8m"
		runOnChain(t, blockTimes[0], script, nil, func(r chainRun) {
			r.expectHistory(history)
			r.expectNoQuarantine()
			if history == "" {
				r.expectMessage("Gave up a buy after .* the pool's price is .* so the coins could not be sold")
			}
		})
	}
}
