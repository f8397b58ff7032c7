package strategy

import (
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

const (
	// flatAboveKey is the key of a signal that sells only at a profit.
	flatAboveKey = "flat_above"
	// entryOnlyKey is the key that marks a long as an entry signal only, ignored while a position
	// is open.
	entryOnlyKey = "entry_only"
)

// conditional is a signal that may depend on the position, which a strategy can't know when it
// computes a whole backtest at once. The daemon resolves it, so the ledger has only the resulting
// proposal.
type conditional struct {
	core.Proposal
	// flatAbove, if hasFlatAbove, turns a keep into a flat while the position's return is above it.
	flatAbove    fixed.Value
	hasFlatAbove bool
	// entryOnly turns a long into a keep while a position is open. After a stop-loss, an
	// uninterrupted series of longs may not buy again. The keep interrupts it, so the next long
	// may.
	entryOnly bool
}

// conditional is like proposal, but also accepts flatAboveKey and entryOnlyKey.
func (s signal) conditional(transportKeys ...string) (conditional, error) {
	p, err := s.proposal(append(transportKeys, flatAboveKey, entryOnlyKey)...)
	if err != nil {
		return conditional{}, err
	}
	c := conditional{Proposal: p}
	fault := c.setConditions(s)
	switch {
	case fault == nil:
		return c, nil
	case p.Want == core.Long:
		return conditional{}, fault
	}
	p.Ignored = fault.Error()
	return conditional{Proposal: p}, nil
}

func (c *conditional) setConditions(s signal) error {
	if value := s[entryOnlyKey]; value != nil {
		only, ok := value.(bool)
		if !ok || c.Want != core.Long {
			return errors.New(entryOnlyKey + ": expected true or false in a long, found something else")
		}
		c.entryOnly = only
	}
	if value := s[flatAboveKey]; value != nil {
		above, err := fixed.ParseTruncate(fmt.Sprint(value))
		if err != nil || c.Want != core.Keep {
			return errors.New(flatAboveKey + ": expected a return such as 0.01 in a keep, found something else")
		}
		c.flatAbove = above
		c.hasFlatAbove = true
	}
	return nil
}

// mayWant returns the target position if the condition holds.
func (c conditional) mayWant() core.Want {
	if c.hasFlatAbove {
		return core.Flat
	}
	return c.Want
}

// resolve returns the proposal for a position, which is nil while the agent is flat.
func (c conditional) resolve(p *Position) core.Proposal {
	if c.entryOnly && p != nil {
		return core.Proposal{Want: core.Keep, Stop: c.Stop, Target: c.Target, Why: c.Why}
	}
	if !c.hasFlatAbove || p == nil {
		return c.Proposal
	}
	value := float64(p.Quantity) / float64(fixed.One) * float64(p.Entry)
	if float64(p.MarkedProfit)/value > float64(c.flatAbove)/float64(fixed.One) {
		return core.Proposal{Want: core.Flat, Why: c.Why}
	}
	return c.Proposal
}
