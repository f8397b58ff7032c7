package backtest

import (
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Summary is the result of a run. Amounts are in quote units, and strings in JSON. Shares are in
// basis points.
type Summary struct {
	// Agent is the name and mode of the agent whose ledger was read; empty for a backtest.
	Agent string      `json:"agent,omitempty"`
	Data  DataSummary `json:"data"`
	// Markets and Days are set only for a [Portfolio].
	Markets []Market      `json:"markets,omitempty"`
	Days    []DailyEquity `json:"days,omitempty"`
	// units are empty for an agent without spec.market.
	units explain.Units
	// history is nil unless the run can be summed.
	history *history
	// Period is what the statistics, the curve and the benchmark cover: from the end of the lead-in
	// and of the strategy's warm-up to the end of the run.
	Period Period `json:"period"`
	// Ticks counts all ticks after the lead-in. The others count those with a quorum of fresh prices,
	// and those in quarantine.
	Ticks            uint64 `json:"ticks"`
	FreshTicks       uint64 `json:"fresh_ticks"`
	QuarantinedTicks uint64 `json:"quarantined_ticks"`
	// Ended is why the run ended before the recording did; empty if it did not. Releases counts the
	// quarantines that needed manual release, and were released after the configured delay.
	Ended    string `json:"ended,omitempty"`
	Releases int    `json:"releases"`
	// Stopped is set if a limit has stopped the agent for the rest of the run. For a [Portfolio], see its
	// markets.
	Stopped *Stopped `json:"stopped,omitempty"`
	// Buys and Sells count filled orders. RejectedOrders counts rejected ones.
	Buys           int `json:"buys"`
	Sells          int `json:"sells"`
	RejectedOrders int `json:"rejected_orders"`
	// Rejections are the rejected orders by cause, the commonest first. The report of a ledger has
	// none.
	Rejections []Rejections `json:"rejections,omitempty"`
	// Trades are the closed positions. Won counts those with a profit.
	Trades []trades.Trade `json:"trades"`
	Won    int            `json:"won"`
	// OtherRows are the rows of taud trades that are no closed trade, such as the open position.
	OtherRows []trades.Trade `json:"other_rows,omitempty"`
	// tradesBefore has, for each of OtherRows, the number of Trades that come before it.
	tradesBefore []int
	// NetParts leads from the sum of all rows to PnL.Net.
	NetParts NetParts `json:"net_parts"`
	// lastPrice is the price at which an open position is valued.
	lastPrice fixed.Value
	// Exits are the trades grouped by exit reason.
	Exits []Exits `json:"exits"`
	PnL   PnL     `json:"pnl"`
	// MissedEntries are the buy signals that did not enter, the commonest reason first.
	MissedEntries []MissedEntries `json:"missed_entries,omitempty"`
	// Rules has what each of the owner's rules did, also if that is nothing.
	Rules []trades.RuleEffect `json:"rules,omitempty"`
	// pushed is true if signals are pushed to the agent. MissedEntries lacks most of those.
	pushed bool
	// Curve has a point for each candle, unless Options.DailyCurve is set. A search leaves it empty.
	Curve []Point `json:"-"`
	// dailyCurveDrawdown is the largest drawdown at any close, which a daily curve does not show.
	dailyCurveDrawdown float64
	// plot holds the chart's points. It is nil unless Options.Chart is set.
	plot *plot
	// Statistics and Settings are set by Run. A search leaves them empty.
	Statistics *Statistics `json:"statistics,omitempty"`
	Settings   []Setting   `json:"settings,omitempty"`
	// BuyAndHold is the buy-and-hold benchmark.
	BuyAndHold BuyAndHold `json:"hold"`
	// Burned is the burned part of the realized profit.
	Burned fixed.Value `json:"burned"`
	// EquityStart and EquityEnd are the equity before and after the run. EquityEnd = EquityStart +
	// net - Burned.
	EquityStart fixed.Value `json:"equity_start"`
	EquityEnd   fixed.Value `json:"equity_end"`
	// OpenQty is the position at the end, in base units. It is marked at the last price, without
	// the costs of selling it.
	OpenQty fixed.Value `json:"open_qty"`
	// OpenEntry is that position's average entry price, and OpenMS the time of its first fill.
	OpenEntry fixed.Value `json:"open_entry,omitzero"`
	OpenMS    int64       `json:"open_ms,omitzero"`
	// OpenPartialExits are the partial exits of that position.
	OpenPartialExits []trades.Trade `json:"open_parts,omitempty"`
	// MaxDrawdown is the largest fall from a peak of equity, with burned amounts added back.
	// MaxDrawdownBps is the largest fall in basis points of its peak.
	MaxDrawdown    fixed.Value `json:"max_drawdown"`
	MaxDrawdownBps int64       `json:"max_drawdown_bps"`
	// WorstDay is the largest net loss that was realized within 24 hours, or 0. On candles, a trade
	// counts at the open of its exit's candle.
	WorstDay fixed.Value `json:"worst_24_hours"`
	// Budget is nil without risk.maxLossPerDay and risk.maxTotalLoss.
	Budget *BudgetUse `json:"budget,omitempty"`
	// ExposureBps is the share of the period's ticks after which the agent held a position. For
	// several markets it is the mean of theirs.
	ExposureBps int64         `json:"exposure_bps"`
	Quarantines []Quarantines `json:"quarantines"`
	// Strategy counts the responses of a user-supplied strategy; nil for the built-in signal.
	Strategy *StrategyStats `json:"strategy,omitempty"`
	// Ledger is nil for a run that was not recorded.
	Ledger *LedgerSummary `json:"ledger,omitempty"`
	// Comparison is set for a run on a ledger. For a [Portfolio], see its markets.
	Comparison *Comparison `json:"comparison,omitempty"`
	// Warnings are the reasons why these figures may be false.
	Warnings []Warning `json:"warnings,omitempty"`
	// Notes are caveats about these figures.
	Notes []string `json:"notes"`
	// Took is how long the run took, in nanoseconds, ledger included. Only this field differs
	// between two equal runs.
	Took time.Duration `json:"took_ns"`
}

// Exits are the trades that ended for one reason.
type Exits struct {
	Reason string      `json:"reason"`
	Trades int         `json:"trades"`
	Won    int         `json:"won"`
	Net    fixed.Value `json:"net"`
}

// StrategyStats counts the requests to the strategy, and those without a response. Why is the
// reason for the first missing response.
type StrategyStats struct {
	Requests uint64 `json:"requests"`
	Missing  uint64 `json:"missing"`
	Why      string `json:"why,omitempty"`
}

func (a *StrategyStats) take(p *core.Proposal, n uint64) {
	a.Requests += n
	if p.Missing == "" {
		return
	}
	if a.Missing++; a.Missing == 1 {
		a.Why = p.Missing
	}
}

// DataSummary describes the recording.
type DataSummary struct {
	Kind      Kind   `json:"kind"`
	Rows      int    `json:"rows"`
	Digest    string `json:"digest"`
	SpacingMS int64  `json:"spacing_ms,omitempty"`
	// FirstMS and LastMS are when the first and the last row become known.
	FirstMS int64 `json:"first_ms"`
	LastMS  int64 `json:"last_ms"`
	// TickMS is the time between two ticks.
	TickMS int64 `json:"tick_ms"`
	// Files are the names of the price files, without their folders, or the folder of the ledger.
	Files []string `json:"files,omitempty"`
	// Notes report what was detected and repaired in the files.
	Notes []string `json:"notes,omitempty"`
}

// LedgerSummary describes the ledger of the run.
type LedgerSummary struct {
	Origin  string `json:"origin"`
	Records uint64 `json:"records"`
	Head    string `json:"head"`
	Root    string `json:"root"`
}

// PnL is profit and loss: Net = Gross - Fees - Slippage - Gas, exactly.
type PnL struct {
	// Gross is the profit at the prices at which the trades were decided. An open position is
	// marked at the last price.
	Gross fixed.Value `json:"gross"`
	trades.Costs
	Net fixed.Value `json:"net"`
}

// Quarantines counts the quarantines of one reason.
type Quarantines struct {
	Reason    core.AnomalyCode `json:"reason"`
	Incidents int              `json:"incidents"`
	Ticks     uint64           `json:"ticks"`
	// Setting names the settings behind the reason, with their values.
	Setting string `json:"setting,omitempty"`
}

func moment(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05.999Z") }

// percent returns basis points as a percentage.
func percent(bps int64) string { return fmt.Sprintf("%d.%02d %%", bps/100, bps%100) }

func share(n, of uint64) string {
	if of == 0 {
		return percent(0)
	}
	return percent(int64(n * 10_000 / of))
}

// openBought returns the quantity that the open position had before its partial exits.
func (s *Summary) openBought() fixed.Value {
	qty := s.OpenQty
	for i := range s.OpenPartialExits {
		qty += s.OpenPartialExits[i].Sold
	}
	return qty
}
