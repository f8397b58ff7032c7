package spot

import "context"

// ClosedToSells implements venue.Closable.
func (v *Venue) ClosedToSells(ctx context.Context) bool {
	closed := func() bool {
		m := v.driver.Market()
		return m.Status != "" && m.NoSells != ""
	}
	why := BeforeSwap // The read serves the sale that follows in an open market.
	if closed() {
		why = AfterRejection // Only this reason never falls back on the old status.
	}
	return v.driver.Refresh(ctx, why) == nil && closed()
}
