package audit

import (
	"maps"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Report is the result of an audit. Money is an exact decimal in quote units, a time is in Unix
// milliseconds, and a record is named by its sequence number.
type Report struct {
	// Orders is the number of buys, sells, exchange stops and burns that were checked.
	Orders int `json:"orders"`
	// Trades is the number of positions that were closed.
	Trades int `json:"trades"`
	// Periods lists the audited records with their terms. Pruned records and unknown versions leave gaps.
	Periods []TermsPeriod `json:"periods"`
	// Trusted lists the records whose books were taken as stated: opening balances, the first books
	// after pruned records, and the boots at which an unknown version begins and ends. If there is one,
	// Realized and Burned include amounts that were not checked, and the other figures cover only the
	// records of Periods.
	Trusted []Moment `json:"trusted,omitempty"`
	// Realized is the result of all sales, after fees and gas and before burns.
	Realized string `json:"realized"`
	// Fees is the sum of fees and gas, with a fee in coins valued at its fill's price.
	Fees   string `json:"fees"`
	Burned string `json:"burned"`
	// WorstDay is the largest realized loss of any 24 hours. It is nil if nothing was lost.
	WorstDay *WorstDay `json:"worst_day"`
	// WorstOpenLoss is the largest loss of an open position at a recorded price. It is nil if there was none.
	WorstOpenLoss *OpenLoss `json:"worst_open_loss"`
	// Position is the position after the last record, or nil.
	Position *Position `json:"position"`
	// OpenOrder is the side of an order whose result the ledger lacks, or "". An exchange stop does not count.
	OpenOrder string `json:"open_order,omitempty"`
	// Exceeded has an entry for each trade and each loss limit that the trade exceeded.
	Exceeded []Excess `json:"exceeded,omitempty"`
	// Statements lists what the owner has stated.
	Statements []Statement `json:"statements,omitempty"`
	// Unwatched is nil if no position was held, and for a backtest.
	Unwatched *Unwatched `json:"unwatched"`
	// Quarantines covers the records of Periods.
	Quarantines Quarantines `json:"quarantines"`
	// DrawdownReleases lists the ticks at which the owner let the agent go on after it had reached its
	// drawdown limit. Each release measures the drawdown from the equity of that time.
	DrawdownReleases []Moment `json:"drawdown_releases,omitempty"`
	// UnknownVersions lists the logic versions whose records could not be audited. UnreleasedVersions
	// were audited, but belong to no release. Downgrades lists the boots whose version has decreased.
	UnknownVersions    []int    `json:"unknown_versions,omitempty"`
	UnreleasedVersions []int    `json:"unreleased_versions,omitempty"`
	Downgrades         []Moment `json:"downgrades,omitempty"`
	// UnusualDowngrades are those Downgrades that lead neither to a release that the ledger has had
	// before, nor to the previous release.
	UnusualDowngrades []Moment `json:"unusual_downgrades,omitempty"`
}

// Moment is a record's sequence number and its Unix time in milliseconds.
type Moment struct {
	Seq uint64 `json:"seq"`
	MS  int64  `json:"ms"`
}

func momentOf(rec *ledger.Record) Moment { return Moment{rec.Seq, rec.UnixMilli} }

// OpenLoss is by how much a position's cost exceeded its value at the Price of a record.
type OpenLoss struct {
	Moment
	Lost  string `json:"lost"`
	Price string `json:"price"`
}

// WorstDay is the realized loss of the 24 hours that end with a record.
type WorstDay struct {
	Moment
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
	// NextRecordWithin is how soon an agent that still watches the position writes another record.
	NextRecordWithin time.Duration `json:"-"`
}

// Excess is a loss beyond a loss limit, in a case that the limits do not cover, such as a price
// gap.
type Excess struct {
	// Moment is that of the trade's last record that added to the loss.
	Moment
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
	r.Quarantines.Reasons = maps.Clone(r.Quarantines.Reasons)
	r.Unwatched = a.unwatched()
	r.Realized = a.own.RealizedPnL.String()
	r.Fees = a.fees.String()
	r.Burned = a.own.Burned.String()
	if held := a.own.Position; held.Qty.positive() {
		r.Position = &Position{Qty: held.Qty.String(), Cost: held.Cost.String(), LastPrice: a.lastPrice()}
		r.Position.NextRecordWithin = a.longestSilence()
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

// noteOpenLoss updates Report.WorstOpenLoss for the price of a record, which may be 0.
func (a *Auditor) noteOpenLoss(rec *ledger.Record, price number) {
	held := &a.own.Position
	if !held.Qty.positive() || !price.positive() || a.lowPrice.positive() && !price.below(a.lowPrice) {
		return
	}
	a.lowPrice = price
	if lost := held.Cost.sub(held.Qty.mul(price)); lost.above(a.worstOpenLoss) {
		a.worstOpenLoss = lost
		a.report.WorstOpenLoss = &OpenLoss{Moment: momentOf(rec), Lost: lost.up().String(), Price: price.String()}
	}
}

// noteWorstDay updates Report.WorstDay after a record that has booked a loss.
func (a *Auditor) noteWorstDay(rec *ledger.Record) {
	lost := a.day.lost()
	if !lost.above(a.worstDay) {
		return
	}
	a.worstDay = lost
	a.report.WorstDay = &WorstDay{Moment: momentOf(rec), Lost: lost.String()}
	if limit := a.trade.settings.Budget.PerDay; limit.positive() {
		a.report.WorstDay.Limit = limit.String()
	}
}
