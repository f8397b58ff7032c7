package guard

import (
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Consensus is what the quotes of one reading agree on. It is the only way to get the market price
// from quotes, so that no caller chooses limits of its own. The zero value has no fresh source.
//
// If the tolerance around the median overflows, no source agrees with the median. There is then no
// quorum, and so no buy. Median and ExitPrice still have a price, as when the sources disagree, so
// an overflow does not trap a position.
type Consensus struct {
	buy  FreshnessResult
	exit exitAgreement
	// sources is the number of quotes, including the stale ones.
	sources int
}

// NewConsensus evaluates the quotes at nowMS, in Unix milliseconds. The quotes are in the order of
// the configured sources, and l must have a maximum age for each. The result does not follow later
// changes to the quotes.
func NewConsensus(l *FreshnessLimits, quotes []Quote, nowMS int64) (c Consensus) {
	c.sources = len(quotes)
	c.buy.evaluate(l, quotes, nowMS)
	if !c.buy.OK || c.buy.Quorum < c.sources {
		c.exit = l.exitAgreement(quotes, nowMS)
		return c
	}
	// Every source agrees, so the wider limits for an exit change nothing. That is the usual case, and
	// skipping their evaluation speeds up backtests.
	c.exit = exitAgreement{ok: true, fresh: c.sources, quorum: c.sources, median: c.buy.Median, price: c.buy.Median}
	return c
}

// Freshness returns the result of the freshness guard, which applies the limits for a buy.
func (c Consensus) Freshness() FreshnessResult { return c.buy }

// HasBuyQuorum reports whether enough fresh sources agree for a buy.
func (c Consensus) HasBuyQuorum() bool { return c.buy.OK }

// BuyPrice returns the price for a buy, which is the median ask. It is zero without a buy quorum.
func (c Consensus) BuyPrice() fixed.Value {
	if !c.buy.OK {
		return 0
	}
	return c.buy.Median + c.buy.Spread
}

// Median returns the median bid of the sources that are fresh enough for a buy, with or without a
// quorum. It is zero if there is no such source.
func (c Consensus) Median() fixed.Value { return c.buy.Median }

// Overflowed reports whether the buy quorum is missing because the tolerance overflowed.
func (c Consensus) Overflowed() bool { return c.buy.Reason == reason.Overflow }

// HasExitQuorum reports whether enough sources agree for the exits of a position. Exits need a
// quorum of at most two, have a tolerance of at least 0.5 %, and ignore the sources' clocks.
func (c Consensus) HasExitQuorum() bool { return c.exit.ok }

// ExitPrice returns the market price for an exit. With an exit quorum, that is the median bid of the
// fresh sources. Otherwise it is the lowest price that more than half of them quote at or below. It
// is zero unless two sources are fresh, or one if MinQuorum is 1.
//
// So the result is far from every true price only if at least half of the fresh sources are false.
func (c Consensus) ExitPrice() fixed.Value { return c.exit.price }

// LonePrice returns the bid of the only source that is fresh enough for an exit, if that source is
// no exit quorum. Otherwise it returns zero.
func (c Consensus) LonePrice() fixed.Value {
	if c.exit.fresh != 1 || c.exit.ok {
		return 0
	}
	return c.exit.median
}

// TwoDisagree reports whether exactly two sources are fresh enough for an exit, and they are no exit
// quorum. Nothing in the quotes then shows which of the two is right.
func (c Consensus) TwoDisagree() bool { return c.exit.fresh == 2 && !c.exit.ok }

// MostAgree reports whether more than half of all sources, including the stale ones, agree within
// the limits for an exit.
func (c Consensus) MostAgree() bool { return 2*c.exit.quorum > c.sources }
