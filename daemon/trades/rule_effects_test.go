package trades_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// blockedTick returns a tick at which a rule is active. The letters are:
//
//	B, b  the built-in signal is on, or off      s  it has no fresh price
//	L, k  a strategy responds long, or keep      m  it misses its response    n  it is not asked
//	P     a long is pushed                       W  that long still waits     w  it waits for its price
//	C     the built-in signal is on during a cooldown
func blockedTick(letter rune) (*core.Observation, *core.Decision) {
	o := &core.Observation{}
	d := &core.Decision{Blocked: reason.OwnerRule}
	f := &d.Facts
	f.Rules = []rules.Verdict{{Name: "mine"}}
	f.Fresh.OK = letter != 's'
	f.Want = map[rune]core.Want{
		'L': core.Long, 'P': core.Long, 'W': core.Long, 'w': core.Keep, 'k': core.Keep, 'm': core.Keep, 'n': core.Keep,
	}[letter]
	if letter < 'a' {
		f.Market = signal.Bits{BelowBand: true, TrendUp: true, VolumeHigh: true}
	}
	switch letter {
	case 'L', 'k':
		o.Proposal = &core.Proposal{Want: f.Want}
	case 'm':
		o.Proposal = &core.Proposal{Missing: "timeout"}
	case 'P':
		f.Counted = "id"
		fallthrough
	case 'W', 'w':
		f.Long = &core.PendingLong{Proposal: core.Proposal{ID: "id"}}
	case 'C':
		d.Blocked = reason.Cooldown
	}
	return o, d
}

func TestRuleCounterCountsEachSignalOnce(t *testing.T) {
	for ticks, want := range map[string]int{
		"bbb": 0, "BBB": 1, "BbB": 2, "BsB": 1, "CC": 0, "CCB": 1,
		"LLL": 1, "LkL": 2, "LmL": 1, "LnnL": 1, "PP": 2, "PWwW": 1,
	} {
		var c trades.RuleCounter
		for _, letter := range ticks {
			c.Tick(blockedTick(letter))
		}
		if got := c.Effects()[0].BlockedBuys; got != want {
			t.Errorf("%s: want %d blocked buys, got %d", ticks, want, got)
		}
	}
}

func TestRuleCounterCountsEachPositionOnce(t *testing.T) {
	var c trades.RuleCounter
	sell := &core.Action{Side: core.Sell, Reason: reason.OwnerRule, Rule: "mine"}
	fills := []core.Fill{{Qty: 1}}
	for range 2 {
		c.Outcome(&core.Action{Side: core.Buy}, &core.Outcome{Side: core.Buy, Fills: fills})
		c.Outcome(sell, &core.Outcome{Side: core.Sell, Result: core.Cancelled})
		c.Outcome(sell, &core.Outcome{Side: core.Sell, Result: core.Partial, Fills: fills})
		c.Outcome(sell, &core.Outcome{Side: core.Sell, Result: core.Filled, Fills: fills})
	}
	if got := c.Effects()[0].Sales; got != 2 {
		t.Errorf("want 2 sales, got %d", got)
	}
}
