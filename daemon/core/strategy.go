package core

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/signal"
)

// Want is what a strategy wants.
type Want string

// What a strategy may want.
const (
	// Long: hold a position.
	Long Want = "long"
	// Flat: hold none.
	Flat Want = "flat"
	// Keep: no wish. It is an answer, and no silence.
	Keep Want = "keep"
)

// Proposal is what a strategy of the user's own said. It says what is wanted, never what to do: the
// specs decide.
type Proposal struct {
	// Want is empty if there is no proposal.
	Want Want `json:"want,omitempty"`
	// ID names a pushed proposal, and is empty for an answer. The same ID again is the same proposal.
	ID string `json:"id,omitempty"`
	// Why is the strategy's own reason.
	Why string `json:"why,omitempty"`
	// AgeMS is the time between the proposal's arrival and the tick, in milliseconds.
	AgeMS int64 `json:"age,omitzero"`
	// Missing says why there is no proposal, although the strategy was asked.
	Missing string `json:"missing,omitempty"`
}

// StrategyParams are the settings of a strategy of the user's own.
type StrategyParams struct {
	// Kind says how the strategy is asked, such as http. Empty means the built-in signal.
	Kind string `json:"kind,omitempty"`
	// SilentTicks without an answer after which a held position is sold; 0: never.
	SilentTicks uint64 `json:"silent_ticks,omitzero"`
}

// StrategyState is what core remembers of the strategy.
type StrategyState struct {
	// Seen are the IDs of recent pushed proposals, the oldest first.
	Seen []string `json:"seen,omitempty"`
	// Silent counts the questions in a row that had no answer.
	Silent uint64 `json:"silent,omitzero"`
	// Stopped: a stop was hit, and the strategy has not let go of its wish since then.
	Stopped bool `json:"stopped,omitempty"`
	// Leaving: the last wish that was pushed is flat, and something is held or may still be bought.
	Leaving bool `json:"leaving,omitempty"`
}

// IsZero reports whether nothing is remembered. Records then leave it out.
func (s StrategyState) IsZero() bool {
	return len(s.Seen) == 0 && s.Silent == 0 && !s.Stopped && !s.Leaving
}

// maxSeen is how many IDs of proposals are remembered.
const maxSeen = 256

// propose turns the strategy's proposals into market bits. A wish to buy sets the bits that let the
// specs enter. A wish to hold nothing sets the bit that lets the kernel leave. So no proposal can
// pass freshness, cooldown, risk, quarantine, funds, nonce or Lease.
func (f *Facts) propose(p *Params, s *State, o *Observation) {
	f.strategy = s.Strategy
	if len(o.Pushed) > 0 {
		f.Want, f.WantWhy, f.Counted = f.strategy.choose(o.Pushed)
	} else {
		f.Want, f.WantWhy = f.strategy.applyResponse(p, o.Proposal)
	}
	// A pushed flat comes once. So it counts until nothing is held, and no order could still buy.
	f.strategy.Leaving = f.strategy.Leaving && (s.Position.Qty > 0 || unresolved(s, o))
	if f.Want == Keep && f.strategy.Leaving {
		f.Want, f.WantWhy = Flat, "the last wish that was pushed is flat"
	}
	if f.Risk.Stop != "" {
		f.strategy.Stopped = true
	}
	if f.Want == Long && f.strategy.Stopped {
		f.Want, f.WantWhy = Keep, "a stop was hit, and the strategy has wanted the same since then"
	}
	enter := f.Want == Long
	f.Market = signal.Bits{Warm: true, BelowBand: enter, VolumeHigh: enter, TrendUp: enter, AboveTarget: f.Want == Flat && s.Position.Qty > 0}
}

// applyResponse takes up the answer to a question. It returns what the answer counts as, and why that is
// not what it says.
func (s *StrategyState) applyResponse(p *Params, got *Proposal) (want Want, why string) {
	if got != nil && got.Missing == "" {
		s.Silent = 0
		// After a stop, an eager strategy would buy back at the next tick. It must first want something
		// else.
		s.Stopped = s.Stopped && got.Want == Long
		return got.Want, ""
	}
	if got != nil {
		s.Silent++
		if n := p.Strategy.SilentTicks; n > 0 && s.Silent >= n {
			return Flat, fmt.Sprintf("the strategy did not answer %d times in a row", s.Silent)
		}
	}
	return Keep, ""
}

// choose takes up the proposals that were pushed between two ticks, the oldest first. It returns
// what they count as, why that is not what they say, and the ID of the one that counts. A flat
// beats all others, and otherwise the newest counts. An ID that was taken up before does not count.
func (s *StrategyState) choose(pushed []Proposal) (want Want, why, id string) {
	s.Silent = 0
	s.Seen = slices.Clone(s.Seen) // the state before the tick keeps its own
	for i := range pushed {
		each := &pushed[i]
		if slices.Contains(s.Seen, each.ID) {
			continue
		}
		s.Seen = append(s.Seen, each.ID)
		if want != Flat || each.Want == Flat {
			want, id = each.Want, each.ID
		}
	}
	s.Seen = s.Seen[max(0, len(s.Seen)-maxSeen):]
	if id == "" {
		return Keep, "proposal " + pushed[0].ID + " was taken up before", ""
	}
	s.Stopped = false // a new ID is a new wish
	if want != Keep {
		s.Leaving = want == Flat
	}
	return want, "", id
}
