package preflight

import (
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// Timing holds the agent's times that must suit a chain's blocks.
type Timing struct {
	// Interval and Deadline are those of a tick, and OrderLife is the time to live of its order.
	Interval, Deadline, OrderLife time.Duration
	// ShortHold is true if the kernel sells three ticks after its buy at the latest, as V35 does.
	ShortHold bool
}

// leastBlocks is the number of blocks that an order must outlast. The advice provides for one more,
// because the measured block time varies with empty slots.
const leastBlocks = 3

// burnAddress is the usual address for burns. Nobody has its key.
const burnAddress = "0x000000000000000000000000000000000000dEaD"

// chain adds the checks that only a chain has.
func (r *run) chain(f *venue.ChainFacts) {
	r.blockTime(f.BlockTime)
	r.gas(f)
	r.poolPrice(f)
	if r.Params.BurnShareBps > 0 {
		r.burn(f)
	}
}

func (r *run) blockTime(block time.Duration) {
	const name = "block time"
	t := &r.Timing
	shown := block.Round(10 * time.Millisecond)
	switch {
	case t.OrderLife < leastBlocks*block:
		r.add(name, Fail, "a block takes %v, so an order that lives for %v can expire before it is mined; "+
			"replace spec.tick with this line: %s", shown, t.OrderLife, t.advice(block))
	case t.ShortHold && t.Interval < block:
		// A buy is final after two blocks, or three if it misses one.
		r.add(name, Fail, "a block takes %v, so with ticks of %v the agent would sell before its buy is final; "+
			"replace spec.tick with this line: %s", shown, t.Interval, t.advice(block))
	default:
		r.add(name, Pass, "a block takes %v, and an order lives for %v", shown, t.OrderLife)
	}
}

// advice returns tick settings that suit a block time, as a line of YAML. An order lives for the
// interval, but for one to two deadlines.
func (t *Timing) advice(block time.Duration) string {
	wholeSeconds := func(d time.Duration) time.Duration { return (d + time.Second - 1).Truncate(time.Second) }
	life := wholeSeconds((leastBlocks + 1) * block)
	interval := t.Interval
	if t.ShortHold {
		interval = max(interval, life)
	}
	deadline := max(t.Deadline, life)
	if interval >= life {
		deadline = max(t.Deadline, wholeSeconds(block*5/2))
	}
	return "tick: {interval: " + shortDuration(interval) + ", deadline: " + shortDuration(deadline) + "}"
}

// shortDuration formats a duration as a manifest has it, such as 1h for 1h0m0s.
func shortDuration(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

func (r *run) gas(f *venue.ChainFacts) {
	const name = "gas cost"
	budget := r.Params.Costs.Gas
	switch {
	case f.GasPrice != "":
		r.add(name, Fail, "%s, so the agent would send nothing; wait, or raise spec.venue.uniswapV2.maxGasPriceGwei",
			f.GasPrice)
	case f.MaxSwapCost == 0:
		r.add(name, Unknown, "it is measured once the test order passes")
	case f.MaxSwapCost > budget:
		enough := 2 * (int64(f.MaxSwapCost/fixed.One) + 1)
		r.add(name, Fail, "a swap costs %s now, and may cost %s, but the agent buys only if that is at most %s; "+
			"wait for cheaper gas, or put this under spec.economics: gasUnitCost: %q",
			r.money(f.SwapCost), r.money(f.MaxSwapCost), r.money(budget), strconv.FormatInt(enough, 10))
	default:
		r.add(name, Pass, "a swap costs %s now, and at most %s, of the %s that gasUnitCost allows",
			r.money(f.SwapCost), r.money(f.MaxSwapCost), r.money(budget))
	}
}

// poolPrice fails a buy whose own size moves the price beyond its limit. A pool that only differs from
// the sources gets a warning, because arbitrage soon changes that.
func (r *run) poolPrice(f *venue.ChainFacts) {
	const name = "pool price"
	slippage := r.Params.Costs.SlippageBps
	limit, err := guard.LimitAbove(r.ask, slippage)
	ownLimit, errOwn := guard.LimitAbove(f.Spot, slippage)
	switch {
	case f.Ask == 0 || err != nil || errOwn != nil: // The market or the order size has a row that says why.
	case f.Ask > ownLimit:
		r.add(name, Fail, "the buy itself moves its price in this pool by more than the %d bps that are allowed; "+
			"lower %s, or raise spec.economics.slippageBpsLimit", slippage, r.sizeField)
	case f.Ask > limit:
		r.add(name, Warn, "a buy could not fill now, because the pool asks %s and the agent would pay at most %s; "+
			"if that lasts, raise spec.economics.slippageBpsLimit", r.quoted(f.Ask), r.quoted(limit))
	case r.price-f.Spot > limit-r.ask:
		r.add(name, Warn, "a sale may not fill, because the pool is at %s while the market is at %s; "+
			"if that lasts, check the tokens and spec.market", r.quoted(f.Spot), r.quoted(r.price))
	default:
		r.add(name, Pass, "a buy can fill, because the pool asks %s and the agent would pay up to %s",
			r.quoted(f.Ask), r.quoted(limit))
	}
}

func (r *run) burn(f *venue.ChainFacts) {
	const name = "burn"
	switch why := f.Burn.Value; {
	case f.Burn.Err != "":
		r.requestFailed(name, "the request failed: "+f.Burn.Err, "try again", f.Burn.Held)
	case !f.Burn.Known:
		r.add(name, Unknown, "it is simulated once the wallet holds the quote token")
	case why != "" && f.BurnsItself:
		r.add(name, Fail, "the quote token's own burn function does not work (%s); write %s into the Secret's entry "+
			"allowed-burn-address, and put this under spec.venue.uniswapV2: burnAddress: %[2]q", why, burnAddress)
	case why != "":
		r.add(name, Fail, "a transfer to burnAddress would fail (%s); choose another address", why)
	default:
		r.add(name, Pass, "the quote token accepts a burn; this test burned nothing")
	}
}
