package loop

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/venue"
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

// validationAt returns when a sell is validated next, or Never. It is Never during a pending exit
// or unresolved order, so as not to delay them.
func (l *Loop) validationAt() time.Duration {
	_, able := l.Executor.Venue.(venue.SellValidator)
	wanted := guards(&l.state) || l.idle() && l.validation.rejection != ""
	return when(able && wanted && l.Executor.Resolved(), l.validation.at)
}

func (l *Loop) validateSell(ctx context.Context) {
	v := &l.validation
	v.at = l.Clock.Boot() + validationInterval
	validator, able := l.Executor.Venue.(venue.SellValidator)
	if !able {
		return
	}
	if held := &l.state.Position; held.Qty > 0 {
		v.sell = core.Action{Side: core.Sell, Qty: held.Qty, Limit: held.Entry, Reference: held.Entry}
	}
	ctx, cancel := l.Clock.WithTimeout(ctx, readingTime)
	defer cancel()
	rejection := validator.ValidateSell(ctx, venue.Order{Action: v.sell})
	if !rejection.Known {
		return
	}
	v.rejection = core.Clip(rejection.Value)
	l.heartbeat()
}
