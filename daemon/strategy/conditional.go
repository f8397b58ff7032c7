package strategy

import (
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// flatAboveKey is the key of a signal that sells only at a profit.
const flatAboveKey = "flat_above"

// conditional is a signal that may depend on the position, which a strategy in columns does not know.
// It is resolved here, so the ledger has only the resulting proposal.
type conditional struct {
	core.Proposal
	// flatAbove, if hasFlatAbove, turns a keep into a flat while the position's return is above it.
	flatAbove    fixed.Value
	hasFlatAbove bool
}

// conditional is like proposal, but also accepts flatAboveKey.
func (s signal) conditional(transportKeys ...string) (conditional, error) {
	value := s[flatAboveKey]
	if value == nil {
		delete(s, flatAboveKey)
		p, err := s.proposal(transportKeys...)
		return conditional{Proposal: p}, err
	}
	p, err := s.proposal(append(transportKeys, flatAboveKey)...)
	if err != nil {
		return conditional{}, err
	}
	above, err := fixed.ParseTruncate(fmt.Sprint(value))
	if err == nil && p.Want == core.Keep {
		return conditional{Proposal: p, flatAbove: above, hasFlatAbove: true}, nil
	}
	fault := errors.New(flatAboveKey + ": expected a return such as 0.01 in a keep, found something else")
	if p.Want == core.Long {
		return conditional{}, fault
	}
	p.Ignored = fault.Error()
	return conditional{Proposal: p}, nil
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
	if !c.hasFlatAbove || p == nil {
		return c.Proposal
	}
	value := float64(p.Quantity) / float64(fixed.One) * float64(p.Entry)
	if float64(p.Profit)/value > float64(c.flatAbove)/float64(fixed.One) {
		return core.Proposal{Want: core.Flat, Why: c.Why}
	}
	return c.Proposal
}
