package backtest

import (
	"iter"
	"math"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// BuyAndHold is the buy-and-hold benchmark: the quantity of one buy, as the loss limits cut it, bought at
// the first price of the period and sold at the last one. It is computed in floats, so it cannot
// overflow and fail a run.
type BuyAndHold struct {
	// Qty is 0 if no buy is possible. There is no benchmark then.
	Qty   fixed.Value `json:"qty"`
	Entry fixed.Value `json:"entry"`
	Exit  fixed.Value `json:"exit"`
	// Net is the PnL after the costs of both orders.
	Net float64 `json:"net,string"`
	// Sharpe and MaxDrawdown, a fraction, are those of the capital with this position, before costs.
	Sharpe      *float64 `json:"sharpe"`
	MaxDrawdown *float64 `json:"max_drawdown"`
}

// hasBenchmark reports whether buy and hold could buy, in any market.
func (s *Summary) hasBenchmark() bool {
	return s.BuyAndHold.Qty > 0 || slices.ContainsFunc(s.Markets, func(m Market) bool { return m.BuyAndHold.Qty > 0 })
}

// newBuyAndHold returns the benchmark without costs. prices has at least one, each with its candle's open time.
func newBuyAndHold(
	p *core.Params, capital fixed.Value, spacingMS int64, prices iter.Seq2[int64, fixed.Value],
) (h BuyAndHold) {
	t := newTrack(capital)
	for ms, price := range prices {
		if h.Entry == 0 {
			h.Entry = price
			if qty, err := p.FullEntry(capital, capital, price); err == nil {
				h.Qty = p.Cut(qty, price, 0, p.Budget.FullRoom())
			}
		}
		h.Exit = price
		h.Net = float(h.Qty) * float(price-h.Entry)
		t.add(ms, float(capital)+h.Net)
	}
	if h.Qty > 0 {
		h.Sharpe = t.returns(spacingMS).sharpe()
		h.MaxDrawdown = defined(t.drawdown)
	}
	return h
}

// buyAndHold returns the benchmark over all rows, with the costs of the paper venue. With onlyNet, its
// ratios are not valid.
func (d *Data) buyAndHold(c *config.Config, onlyNet bool) BuyAndHold {
	stride := 1
	if onlyNet {
		stride = max(len(d.Rows)-1, 1)
	}
	h := newBuyAndHold(&c.Params, c.Params.Capital, d.SpacingMS, func(yield func(int64, fixed.Value) bool) {
		for i := 0; i < len(d.Rows) && yield(d.openMS(i), d.Rows[i].Price); {
			i += stride
		}
	})
	return h.afterCosts(c)
}

// afterCosts returns the benchmark with the costs of the paper venue.
func (h BuyAndHold) afterCosts(c *config.Config) BuyAndHold {
	if h.Qty == 0 {
		return h
	}
	costs := &c.Params.Costs
	slippage := float64(c.Venue.Paper.SlippageBps) / 1e4
	paid := float(h.Entry) * (1 + slippage) * (1 + float64(costs.FeeBpsBuy)/1e4)
	received := float(h.Exit) * (1 - slippage) * (1 - float64(costs.FeeBpsSell)/1e4)
	h.Net = math.Round((float(h.Qty)*(received-paid)-2*float(costs.Gas))*1e9) / 1e9
	return h
}
