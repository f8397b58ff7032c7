package audit

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Report is the result of an audit. Money is an exact decimal in quote units, a time is in Unix
// milliseconds, and a record is named by its sequence number.
type Report struct {
	// Orders is the number of buys, sells, exchange stops and burns that were checked.
	Orders int `json:"orders"`
	// Periods lists the audited records with their terms. Pruned records and unknown versions leave gaps.
	Periods []TermsPeriod `json:"periods"`
	// Trusted lists the records whose books were taken as stated: opening balances, and the first books
	// after pruned records or of an unknown version. If there is one, Realized and Burned include amounts
	// that were not checked, and the other figures cover only the records of Periods.
	Trusted []uint64 `json:"trusted,omitempty"`
	// Realized is the result of all sales, after fees and gas and before burns.
	Realized string `json:"realized"`
	// Fees is the sum of fees and gas, with a fee in coins valued at its fill's price.
	Fees   string `json:"fees"`
	Burned string `json:"burned"`
	// WorstDay is the largest realized loss of any 24 hours. It is nil if nothing was lost.
	WorstDay *WorstDay `json:"worst_day"`
	// Position is the position after the last record, or nil.
	Position *Position `json:"position"`
	// OpenOrder is the side of an order whose result the ledger lacks, or "". An exchange stop does not count.
	OpenOrder string `json:"open_order,omitempty"`
	// Exceeded has an entry for each trade and each loss limit that the trade exceeded.
	Exceeded []Excess `json:"exceeded,omitempty"`
	// Statements lists what the owner has stated.
	Statements []Statement `json:"statements,omitempty"`
	// WithoutStop is the longest time for which a position had no exchange stop. It is nil if no
	// position was held under risk.exchangeStop.
	WithoutStop *Period `json:"without_stop,omitempty"`
	// UnknownVersions lists the logic versions whose records could not be audited. UnreleasedVersions
	// were audited, but belong to no release. Downgrades lists the boots whose version has decreased.
	UnknownVersions    []int    `json:"unknown_versions,omitempty"`
	UnreleasedVersions []int    `json:"unreleased_versions,omitempty"`
	Downgrades         []uint64 `json:"downgrades,omitempty"`
}

// WorstDay is the realized loss of the 24 hours that end with the record Seq, at the time MS.
type WorstDay struct {
	Seq  uint64 `json:"seq"`
	MS   int64  `json:"ms"`
	Lost string `json:"lost"`
	// Limit is risk.maxLossPerDay at the last buy before that record, or empty if there was no limit.
	Limit string `json:"limit,omitempty"`
}

// Position is an open position of Qty coins, whose Cost includes fees and gas.
type Position struct {
	Qty  string `json:"qty"`
	Cost string `json:"cost"`
	// LastPrice is the last recorded price, or nil if the audited records have none. Unrealized is the
	// position's value at that price less its cost, or empty.
	LastPrice  *Price `json:"last_price"`
	Unrealized string `json:"unrealized,omitempty"`
	// Unguarded is true if the position is kept although that price is at or below its stop price, or
	// although the agent is halted and so records no prices.
	Unguarded bool `json:"unguarded,omitempty"`
}

// Period is a time of MS milliseconds that ends at the record Seq.
type Period struct {
	Seq uint64 `json:"seq"`
	MS  int64  `json:"ms"`
}

// Excess is a loss beyond a loss limit, in a case that the limits do not cover, such as a price
// gap.
type Excess struct {
	// Seq is the sequence number of the trade's last record that added to the loss.
	Seq uint64 `json:"seq"`
	// Setting is risk.maxLossPerDay or risk.maxTotalLoss, and Amount is its value at the trade's buy.
	Setting string `json:"setting"`
	Amount  string `json:"amount"`
	Lost    string `json:"lost"`
	// Conditions describes the conditions that failed. There is at least one.
	Conditions []string `json:"conditions"`
}

// Report returns the result for the records so far.
func (a *Auditor) Report() Report {
	r := a.report
	r.Periods = slices.Clone(r.Periods)
	r.Realized = a.own.RealizedPnL.String()
	r.Fees = a.fees.String()
	r.Burned = a.own.Burned.String()
	if held := a.own.Position; held.Qty.positive() {
		r.Position = &Position{Qty: held.Qty.String(), Cost: held.Cost.String(), LastPrice: a.lastPrice()}
		r.Position.Unguarded = a.stated.Halted != ""
		if last := r.Position.LastPrice; last != nil {
			price := decimal(last.Price)
			r.Position.Unrealized = held.Qty.mul(price).sub(held.Cost).down().String()
			r.Position.Unguarded = r.Position.Unguarded || !price.above(a.riskStop())
		}
	}
	if o := a.own.Open; o != nil && o.Trigger.isZero() {
		r.OpenOrder = o.Side
	}
	return r
}

// noteWorstDay updates Report.WorstDay after a record that has booked a loss.
func (a *Auditor) noteWorstDay(rec *ledger.Record) {
	lost := a.day.lost()
	if !lost.above(a.worstDay) {
		return
	}
	a.worstDay = lost
	a.report.WorstDay = &WorstDay{Seq: rec.Seq, MS: rec.UnixMilli, Lost: lost.String()}
	if limit := a.trade.settings.Budget.PerDay; limit.positive() {
		a.report.WorstDay.Limit = limit.String()
	}
}
