package core

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// StopCheck is the body of a step record that changes nothing. It shows an auditor that the agent still
// watches its position, although the next tick may be a day away. It is the only step without "obs".
type StopCheck struct {
	// Mark is the position's price in quote units, as a stop check between two ticks has found it.
	Mark fixed.Value `json:"mark"`
}

// HasRecentQuote reports whether a source has published its price within the last four minutes. An audit calls no
// older price current, whatever oracle.maxAge allows.
func (r Reading) HasRecentQuote() bool {
	const recentMS = 4 * 60_000
	return slices.ContainsFunc(r.Quotes, func(q guard.Quote) bool {
		return q.Err == "" && r.MS-q.Published <= recentMS
	})
}

// Keeps reports whether a position is held, and may be kept at the price of that stop check.
func (s *State) Keeps(p *Params, c StopCheck) bool {
	return s.Position.Qty > 0 && s.Exit == "" && c.Mark > 0 && !s.Breaches(p, c.Mark)
}
