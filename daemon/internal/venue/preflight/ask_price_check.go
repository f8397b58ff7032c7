package preflight

import (
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// book compares the venue's best ask with the sources' price, from which an order gets its limit. It
// only warns: the two are read seconds apart, and a buy that does not fill costs nothing.
func (r *run) book(ask venue.Fact[fixed.Value]) {
	const (
		name   = "order book"
		advice = "if that lasts, raise spec.economics.slippageBpsLimit, " +
			"or use sources and an exchange whose prices agree"
	)
	limit, err := guard.LimitAbove(r.ask, r.Params.Costs.SlippageBps)
	switch {
	case ask.Err != "":
		r.add(name, Unknown, "it could not be read (%s); watch whether the first buy fills", ask.Err)
	case !ask.Known || r.price == 0 || err != nil: // a pool has no book, and another check reports the price
	case ask.Value > limit:
		r.add(name, Warn, "a buy could not fill, because the exchange asks %s and the agent would pay at most %s; %s",
			r.quoted(ask.Value), r.quoted(limit), advice)
	case r.price-ask.Value > limit-r.ask: // the bid is lower still
		r.add(name, Warn, "a sell may not fill, because the exchange asks only %s while the market is at %s; %s",
			r.quoted(ask.Value), r.quoted(r.price), advice)
	default:
		r.add(name, Pass, "a buy can fill, because the best offer is %s and the agent would pay up to %s",
			r.quoted(ask.Value), r.quoted(limit))
	}
}
