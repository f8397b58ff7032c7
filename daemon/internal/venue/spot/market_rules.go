package spot

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// Market holds the rules for an order. Tick and Lot.Step are above 0. A bound of 0 does not apply.
type Market struct {
	// Status is core.Account.MarketStatus.
	Status              string
	Lot                 core.Lot
	Tick                fixed.Value
	MaxQty, MaxNotional fixed.Value
	// Floor is the lowest limit of a sell.
	Floor fixed.Value
	// NoBuys and NoSells are why such an order must be expected to fail, or "".
	NoBuys, NoSells string
	NoStops         bool
	// The exchange's self-trade prevention modes: our buy cancels itself, and our sell cancels the
	// resting order.
	SelfTradeBuy, SelfTradeSell string
	// TakerRate and FeeInCoins serve the estimate of a fee.
	TakerRate  fixed.Value
	FeeInCoins bool
	// Maintenance is as in venue.Access.
	Maintenance venue.Maintenance
}

// tooSmall returns why a quantity at a price is below the minimums, or "". A price of 0 is unknown.
func (m *Market) tooSmall(qty, price fixed.Value) string {
	qty = m.Lot.RoundDown(qty)
	if least := max(m.Lot.MinQty, m.Lot.Step); qty < least {
		return fmt.Sprintf("below the exchange's minimum order size of %s", least)
	}
	if price > 0 && !m.Lot.MeetsMinimum(qty, price) {
		return fmt.Sprintf("below the exchange's minimum order value of %s", m.Lot.MinNotional)
	}
	return ""
}

// fit returns the terms of an order. An error means that it must not be submitted.
func (m *Market) fit(o venue.Order) (Terms, error) {
	switch {
	case o.Side == core.Burn:
		return Terms{}, errors.New("the exchange cannot burn: economics.burnShareBps must be 0")
	case o.Side != core.Buy && o.Side != core.Sell:
		return Terms{}, fmt.Errorf("expected buy or sell, found %q", o.Side)
	case o.Qty < m.Lot.Step:
		return Terms{}, fmt.Errorf("expected a quantity of at least %s, found %s", m.Lot.Step, o.Qty)
	case o.Limit < 0 || o.Side == core.Buy && o.Limit < m.Tick:
		return Terms{}, fmt.Errorf("expected a limit of at least %s, found %s", m.Tick, o.Limit)
	case o.Side == core.Sell:
		return m.fitSell(o)
	case o.Trigger != 0:
		return Terms{}, errors.New("expected a trigger only on a sell, found one on a buy")
	case m.NoBuys != "":
		return Terms{}, errors.New(m.NoBuys)
	}
	t := Terms{ID: o.ID, Side: o.Side, Qty: m.Lot.RoundDown(o.Qty), Limit: m.down(o.Limit), SelfTrade: m.SelfTradeBuy}
	if why := m.tooSmall(t.Qty, t.Limit); why != "" {
		return t, fmt.Errorf("expected a larger buy, found %s: %s", o.Qty, why)
	}
	return t, nil
}

// fitSell only ever raises the limit, and lowers the quantity.
func (m *Market) fitSell(o venue.Order) (Terms, error) {
	var s Sums
	qty := min(o.Qty, cmp.Or(m.MaxQty, fixed.Max))
	limit := max(o.Limit, m.Floor, m.Tick)
	if most, err := m.MaxNotional.Div(max(limit, o.Reference)+m.Tick, fixed.Floor); err == nil && m.MaxNotional > 0 {
		qty = min(qty, most)
	}
	qty = m.Lot.RoundDown(qty)
	if m.tooSmall(qty, o.Reference) == "" { // a low limit must not make it too small
		limit = max(limit, s.Keep(m.Lot.MinNotional.Div(qty, fixed.Ceil)))
	}
	t := Terms{ID: o.ID, Side: o.Side, Qty: qty, Limit: m.down(s.Add(limit, m.Tick-1)), SelfTrade: m.SelfTradeSell}
	switch {
	case s.Err != nil:
		return t, fmt.Errorf("expected a limit of at least %s, found %s: %w", m.Tick, o.Limit, s.Err)
	case o.Trigger == 0:
		return t, nil
	case m.NoStops:
		return t, errors.New("the market has no stop-limit orders")
	case o.Trigger < m.Tick:
		return t, fmt.Errorf("expected a trigger of at least %s, found %s", m.Tick, o.Trigger)
	}
	// The trigger is rounded down, so that the exchange never sells above the price in the ledger.
	// But it stays at or above the ledger's limit, because the reserve covers no loss below that.
	t.Trigger = m.down(max(o.Trigger, o.Limit+m.Tick-1))
	t.Limit = min(t.Limit, t.Trigger)
	return t, nil
}

func (m *Market) down(price fixed.Value) fixed.Value { return price - price%m.Tick }
