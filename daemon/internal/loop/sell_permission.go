package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file detects an API key that can still read the account but may no longer trade. While a
// position is held, the daemon regularly asks the venue to check a sell without placing it. A
// rejection notifies the owner, and blocks buys until a later check passes. The check never causes
// or prevents a sell.

// validationInterval is the time between two checks. Kraken does not count them towards its rate
// limit, and Binance gives each a weight of 1.
const validationInterval = 30 * time.Second

// sellValidation is the state of the check that the API key may still sell.
type sellValidation struct {
	// at is when the next sell validation is due, on Clock.Boot. It is 0 before the first tick.
	at time.Duration
	// sell is the order to validate, stored to retry a rejected validation after the position
	// closes.
	sell      core.Action
	rejection string
}

// ticked postpones the next validation. It does so at the first tick, and at ticks
// with neither a position nor a rejection.
func (v *sellValidation) ticked(now time.Duration, held bool) {
	if v.at == 0 || !held && v.rejection == "" {
		v.at = now + validationInterval
	}
}

// next returns when a sell is validated next, or Never. It is Never during a pending exit or an unresolved
// order, so as not to delay them. idle is true without a position or an order that may be open.
func (v *sellValidation) next(e *execution.Executor, s *core.State, idle bool) time.Duration {
	_, able := e.Venue.(venue.SellValidator)
	wanted := holdsPosition(s) || idle && v.rejection != ""
	return when(able && wanted && e.Resolved(), v.at)
}

// run asks the venue to check a sell of the position, and reports whether it has responded.
func (v *sellValidation) run(ctx context.Context, clock *Clock, at venue.Venue, held *core.Position) (known bool) {
	v.at = clock.Boot() + validationInterval
	validator, able := at.(venue.SellValidator)
	if !able {
		return false
	}
	if held.Qty > 0 {
		v.sell = core.Action{Side: core.Sell, Qty: held.Qty, Limit: held.Entry, Reference: held.Entry}
	}
	ctx, cancel := clock.WithTimeout(ctx, readingTime)
	defer cancel()
	rejection := validator.ValidateSell(ctx, venue.Order{Action: v.sell})
	if rejection.Known {
		v.rejection = core.Clip(rejection.Value)
	}
	return rejection.Known
}
