package spot

import (
	"context"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// validationID is the client order ID of a test sell. Real IDs are hashes, so none collides with
// it.
const validationID = "00000000000040008000000000000002"

// Fact returns the fact of a request's result.
func Fact[T any](value T, err error) venue.Fact[T] {
	if err != nil {
		return venue.Failed[T](err)
	}
	return venue.Known(value)
}

// Inspect implements venue.Inspector.
func (v *Venue) Inspect(ctx context.Context, probe venue.Order) venue.Facts {
	f := v.driver.Describe(ctx)
	f.OpenOrders = Fact(v.openOrders(ctx, Flat))
	if probe.Qty > 0 {
		f.Rejection = rejection(v.validate(ctx, probe))
		f.Denial = v.spendLimit.Fits(probe.Qty, probe.Limit)
	}
	return f
}

// ValidateStop implements venue.StopValidator.
func (v *Venue) ValidateStop(ctx context.Context, stop venue.Order) venue.Fact[string] {
	if err := v.driver.Refresh(ctx, BeforeSell); err != nil {
		return venue.Failed[string](err)
	}
	f := v.validate(ctx, stop)
	if f != nil && f.Kind == NoFunds { // the exchange misses the coins, and has not judged the stop
		return venue.Fact[string]{}
	}
	return rejection(f)
}

// ValidateSell implements venue.SellValidator.
func (v *Venue) ValidateSell(ctx context.Context, sell venue.Order) venue.Fact[string] {
	if err := v.driver.Refresh(ctx, Anytime); err != nil {
		return venue.Failed[string](err)
	}
	m := v.driver.Market()
	if m.NoSells != "" {
		return venue.Fact[string]{Err: m.NoSells}
	}
	sell.ID = validationID
	sell.Qty = max(sell.Qty, m.Lot.Step)
	f := v.validate(ctx, sell)
	if f != nil && f.Unlisted { // It shows nothing about the key's permissions.
		return venue.Failed[string](f)
	}
	if f != nil && slices.Contains([]Kind{NoFunds, OutOfBounds, BadPrice}, f.Kind) {
		return venue.Known("")
	}
	return rejection(f)
}

// validate has the exchange check an order. One that does not fit the market's rules is Rejected.
func (v *Venue) validate(ctx context.Context, o venue.Order) *Error {
	if err := v.checkKey(ctx); err != nil {
		return &Error{Kind: Unsent, Text: err.Error()}
	}
	m := v.driver.Market()
	t, err := m.fit(o)
	if err != nil {
		return &Error{Kind: Rejected, Text: err.Error()}
	}
	// The preflight's buy tries the deadline that real orders have. A test sell has none, so that a
	// wrong clock can't hold up an exit before it has begun.
	if o.Side == core.Buy {
		t.Deadline = v.driver.ServerTime().Add(v.timing.MaxLife)
	}
	return v.driver.Validate(ctx, t)
}

// rejection returns why the exchange would reject an order, or "", given the result of its validation.
func rejection(f *Error) venue.Fact[string] {
	switch {
	case f == nil:
		return venue.Known("")
	case f.Kind.Lasting() && !f.Replay:
		return venue.Known(f.Text)
	}
	return venue.Failed[string](f)
}
