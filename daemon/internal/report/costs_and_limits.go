package report

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/solver"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Limits are the costs and limits that bind a strategy, as of the last tick. One that is not set is
// absent. The jsonschema tags describe them to the clients of taud mcp.
type Limits struct {
	FeeBpsBuy   int64  `json:"feeBpsBuy" jsonschema:"the configured fee of a buy, in basis points"`
	FeeBpsSell  int64  `json:"feeBpsSell" jsonschema:"the configured fee of a sell, in basis points"`
	SlippageBps int64  `json:"slippageBps" jsonschema:"how much worse than the price an order may fill, apart from a forced exit"`
	Gas         string `json:"gas,omitempty" jsonschema:"the configured gas cost of an order"`
	BuyQuantity string `json:"buyQuantity,omitempty" jsonschema:"about what a long of size 1 would buy; absent with a position"`

	StopLossBps       int64   `json:"stopLossBps,omitempty" jsonschema:"a position is sold this far below its entry price"`
	TrailingStopBps   int64   `json:"trailingStopBps,omitempty" jsonschema:"a position is sold this far below its highest price at a tick"`
	TakeProfitBps     int64   `json:"takeProfitBps,omitempty" jsonschema:"a position is sold this far above its entry price"`
	EntryPrice        string  `json:"entryPrice,omitempty" jsonschema:"the position's average price, without fees"`
	StopPrice         string  `json:"stopPrice,omitempty" jsonschema:"the position is sold at or below this price"`
	ProposedStopPrice string  `json:"proposedStopPrice,omitempty" jsonschema:"the highest stop that was proposed for the position; a lower one is ignored"`
	BreakEvenPrice    string  `json:"breakEvenPrice,omitempty" jsonschema:"a sale of the position below this price loses money, after fees"`
	FloorPrice        string  `json:"floorPrice,omitempty" jsonschema:"the worst sale price that the loss limits have planned for"`
	TargetPrice       string  `json:"targetPrice,omitempty" jsonschema:"the position is sold at or above this price"`
	HoldTicksLeft     uint64  `json:"holdTicksLeft" jsonschema:"a position is sold after at most this many more ticks; over a million means no limit"`
	TradesLeftToday   *uint64 `json:"tradesLeftToday,omitempty" jsonschema:"how many more positions may be opened in this UTC day"`
	DrawdownLeft      string  `json:"drawdownLeft,omitempty" jsonschema:"a further loss of this much sells, and blocks buys until the user resumes"`
}

// limitsOf returns the limits in the state s, which has that equity. It leaves out an amount that overflows.
func limitsOf(p *core.Params, s *core.State, equity fixed.Value) *Limits {
	risk := s.RiskLimits(p)
	held := &s.Position
	l := &Limits{
		FeeBpsBuy:       p.Costs.FeeBpsBuy,
		FeeBpsSell:      p.Costs.FeeBpsSell,
		SlippageBps:     s.SlippageBps(p),
		Gas:             ifSet(p.Costs.Gas),
		StopLossBps:     risk.Stops.LossBps,
		TrailingStopBps: risk.Stops.TrailingBps,
		TakeProfitBps:   risk.Stops.ProfitBps,
		HoldTicksLeft:   risk.MaxPositionTicks,
	}
	if held.Qty > 0 {
		age := s.Age()
		target, _ := guard.Target(risk.StopsAt(age, held.Entry, held.High), held.Entry)
		if own := s.Strategy.Target; own > 0 && (target == 0 || own < target) {
			target = own
		}
		l.EntryPrice = ifSet(held.Entry)
		l.StopPrice = stopPrice(p, s)
		l.ProposedStopPrice = ifSet(s.Strategy.Stop)
		l.BreakEvenPrice = ifSet(breakEven(p.Costs, held.Qty, held.Cost))
		l.FloorPrice = ifSet(held.ReservedFloor())
		l.TargetPrice = ifSet(target)
		l.HoldTicksLeft -= min(age, l.HoldTicksLeft)
	} else if s.LastPrice > 0 {
		qty, _ := p.FullEntry(s.Cash, s.Cash, s.LastPrice)
		l.BuyQuantity = ifSet(p.Cut(qty, s.LastPrice, s.Precision.Dust(), s.Room(p)))
	}
	if most := risk.MaxTradesPerDay; most > 0 {
		l.TradesLeftToday = new(most - min(s.Trades.Count, most))
	}
	l.DrawdownLeft = lossLeft(equity, s.Peak, risk.MaxDrawdownBps)
	return l
}

// breakEven returns the price at which a sale of qty brings in cost after its fee and gas, rounded for
// people. It returns 0 if there is no such price.
func breakEven(c guard.Costs, qty, cost fixed.Value) fixed.Value {
	c.SlippageBps = 0
	price, _ := solver.BreakEven(c, qty, cost, 0)
	return price.Rounded()
}

// BreakEvenAfterBuy returns the break-even price of a full buy at that price, or 0 if it is unknown.
func (l *Limits) BreakEvenAfterBuy(price fixed.Value) fixed.Value {
	if l == nil {
		return 0
	}
	gas, _ := fixed.Parse(l.Gas)         // 0 if it is absent
	qty, _ := fixed.Parse(l.BuyQuantity) // likewise
	costs := guard.Costs{FeeBpsBuy: l.FeeBpsBuy, FeeBpsSell: l.FeeBpsSell, Gas: gas}
	cost, err := guard.BuyCost(costs, qty, price)
	if err != nil {
		return 0
	}
	return breakEven(costs, qty, cost)
}

// HoldingTimeLeft returns Limits.HoldTicksLeft as a duration, or "no limit". With a position, it leaves
// out the part of the current interval that has passed. s.Limits must not be nil.
func (s *Status) HoldingTimeLeft(intervalMS int64, now time.Time) string {
	u := explain.Units{TickMS: intervalMS}
	ticks := s.Limits.HoldTicksLeft
	if ticks > agentspec.MostHoldingTicks {
		return "no limit"
	}
	if !u.SlowTicks() || ticks == 0 || s.Limits.EntryPrice == "" || !s.NextTick.After(now) {
		return u.Span(ticks)
	}
	return explain.Duration(int64(ticks-1)*intervalMS + min(s.NextTick.Sub(now).Milliseconds(), intervalMS))
}

// lossLeft returns how far equity may fall until it is bps below baseline, or "" without a limit.
func lossLeft(equity, baseline fixed.Value, bps int64) string {
	if bps == 0 {
		return ""
	}
	floor, err := guard.LimitBelow(baseline, bps-1) // guard.Risk rounds a loss up to whole basis points
	if err != nil {
		return ""
	}
	return max(equity-floor, 0).String()
}

func ifSet(v fixed.Value) string {
	if v == 0 {
		return ""
	}
	return v.String()
}
