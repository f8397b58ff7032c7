package report

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/solver"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// breakEvenView is the break-even analysis at a tick's price. It is informational only, and is
// computed lazily when /statusz is requested.
type breakEvenView struct {
	params        *core.Params
	position      core.Position
	ask           fixed.Value
	funds, buyQty fixed.Value
}

func newBreakEvenView(e *loop.TickEvent) *breakEvenView {
	return &breakEvenView{
		params: &e.Boot.Params, position: e.State.Position, ask: e.Decision.Facts.Ask(),
		funds: min(e.State.Cash, e.Obs.Account.Quote), buyQty: e.Decision.Facts.BuyQty,
	}
}

// solution is the JSON form of a breakEvenView, with amounts as decimal strings.
type solution struct {
	// RoundTripBps is the cost of buying and selling at the same price, excluding gas.
	RoundTripBps string `json:"roundTripBps"`
	// BreakEven is the lowest median at which selling the whole position passes the profit guard.
	// While flat, it assumes an entry at this tick's ask.
	BreakEven string `json:"breakEven,omitempty"`
	// Target is the price at which the signal sells. TargetPasses is true if the profit guard holds
	// at that price.
	Target       string `json:"target,omitempty"`
	TargetPasses bool   `json:"targetPasses"`
	// Size is the largest trade that the account can pay for, that the position limit allows, and
	// whose sale at the target passes the guard. It is empty while a position is held.
	Size string `json:"size,omitempty"`
	// Why explains any missing field.
	Why string `json:"why,omitempty"`
}

// MarshalJSON computes the solution.
func (s *breakEvenView) MarshalJSON() ([]byte, error) {
	out, err := s.solve()
	if err != nil {
		out.Why = err.Error()
	}
	return json.Marshal(out)
}

func (s *breakEvenView) solve() (out solution, err error) {
	p := s.params
	rise, err := solver.RoundTrip(p.Costs)
	if err != nil {
		return out, err
	}
	out.RoundTripBps = Hundredths(rise)
	if s.ask <= 0 {
		return out, errors.New("no price yet")
	}
	held := s.position.Qty > 0
	qty := s.position.Qty
	cost := s.position.Cost
	entry := s.position.Entry
	if !held {
		qty = s.buyQty
		entry = s.ask
		if cost, err = guard.BuyCost(p.Costs, qty, entry); err != nil {
			return out, fmt.Errorf("the cost of a trade: %w", err)
		}
	}
	even, err := solver.BreakEven(p.Costs, qty, cost, p.MinProfit)
	if err != nil {
		return out, err
	}
	target, err := entry.MulBps(fixed.BpsScale+p.Signal.TargetBps, fixed.Ceil)
	if err != nil {
		return out, fmt.Errorf("the target: %w", err)
	}
	out.BreakEven = even.String()
	out.Target = target.String()
	out.TargetPasses = target >= even
	if held {
		return out, nil
	}
	size, err := solver.Affordable(p.Costs, entry, s.funds, p.Risk.MaxPositionQty)
	if err == nil && size > 0 {
		size, err = solver.Size(p.Costs, entry, target, p.MinProfit, size)
	}
	if err != nil {
		return out, err
	}
	out.Size = size.String()
	return out, nil
}

// Hundredths formats a number of hundredths, such as hundredths of a basis point.
func Hundredths(n int64) string {
	return fmt.Sprintf("%d.%02d", n/100, n%100)
}
