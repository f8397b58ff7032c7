package dashboard

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

// money is what the user has, and how much of their limits is used, for one agent or a portfolio. All of
// it is at the latest marks. Its amounts are in Currency.
type money struct {
	Currency string `json:"currency"`
	Equity   string `json:"equity"`
	Facts    []fact `json:"facts"`
	// Note names the age of the prices if one is older than a minute, and the risk of a gap.
	Note string `json:"note"`
	// Bars are those of the daily and the total limit. Without them, NoBars says why.
	Bars   []bar  `json:"bars"`
	NoBars string `json:"noBars"`
	// AtRisk is the caption of the bars' hatched parts, or "".
	AtRisk string `json:"atRisk"`
	// Warning is set if a position can lose more than the limits have left, or another limit comes first.
	Warning string `json:"warning"`
}

// bar shows one limit.
type bar struct {
	Name string `json:"name"`
	Text string `json:"text"`
	// Level is held if the limit blocks buys, bad if it is exceeded, and otherwise "".
	Level status.Level `json:"level"`
	// Used and AtRisk are where the solid part and the hatched part end, in percent of the bar.
	Used   float64 `json:"used"`
	AtRisk float64 `json:"atRisk"`
}

// moneyOf returns the totals of the agents in s, which must have at least one.
func moneyOf(s *report.Summary, now time.Time) *money {
	u := explain.UnitsOf(s.Agents[0].Market)
	total := &s.Total
	m := &money{Currency: u.Quote, Equity: u.Bare(u.Money(total.Equity)), Facts: []fact{
		{Name: "Today", Value: u.Bare(u.PnL(total.PnLToday))},
		{Name: "Since start", Value: u.Bare(u.PnL(total.PnL))},
		{Name: "Invested", Value: u.Bare(u.Money(total.Held))},
	}}
	losses := &v1alpha1.LossReport{}
	var oldest *v1alpha1.PositionReport
	for i := range s.Agents {
		l, p := lossesOf(&s.Agents[i])
		for column, amount := range l.Amounts() {
			sum := losses.Amounts()[column]
			if status.Exceeds("0", *amount) { // One market's gain gives another one no room.
				amount = new("0")
			}
			*sum = status.AddAmounts(cmp.Or(*sum, "0"), *amount)
		}
		losses.Overcommitted = losses.Overcommitted || l.Overcommitted
		if status.OldPrice(p, now) != "" && (oldest == nil || p.MarkTime.Before(&oldest.MarkTime)) {
			oldest = p
		}
	}
	if status.Exceeds(total.Held, "0") {
		m.Note = "A price gap can cost all that is invested."
	}
	if oldest != nil {
		m.Note = explain.Sentences("valued "+status.OldPrice(oldest, now), m.Note)
	}
	own := &v1alpha1.Report{} // Each market has its own budget, so a summed bar blocks no buy.
	if len(s.Agents) == 1 {
		own = cmp.Or(s.Agents[0].Report, own)
	}
	m.addLimits(u, losses, own, now)
	if len(s.Agents) > 1 && m.Bars != nil {
		m.showExceededLimits(u, s.Agents, now)
	}
	return m
}

// showExceededLimits replaces a summed bar with that of the market which is furthest beyond its own
// limit, if there is one. In the sum, the room that the other markets have left would hide it.
func (m *money) showExceededLimits(u explain.Units, rows []report.Row, now time.Time) {
	var worst [2]float64
	for i := range rows {
		l, _ := lossesOf(&rows[i])
		var own money
		own.addLimits(u, l, &v1alpha1.Report{}, now)
		used := [2]float64{rawPercent(l.LostInDay, l.MaxLossPerDay), rawPercent(l.LostInTotal, l.MaxTotalLoss)}
		for k, b := range own.Bars {
			if b.Level == status.LevelBad && used[k] > worst[k] {
				worst[k] = used[k]
				b.Name += " of " + cmp.Or(rows[i].Market, rows[i].Name)
				m.Bars[k] = b
			}
		}
	}
}

// addLimits adds the bars of the losses. own is the report of the only agent, and empty for several.
func (m *money) addLimits(u explain.Units, losses *v1alpha1.LossReport, own *v1alpha1.Report, now time.Time) {
	text := status.DescribeLosses(u, losses, now, "the command flatten")
	m.Warning = explain.Sentences(text.Overcommitted, own.LimitWarning)
	if text.Unknown != "" {
		m.NoBars = "The loss limits are " + text.Unknown + "."
		return
	}
	atRisk := losses.Reserved
	if atRisk != "0" {
		m.AtRisk = "If sold as planned, open trades lose at most " + u.Money(atRisk)
	} else if r := own.BuyRequest; r != nil && r.WorstLoss != "" {
		atRisk = r.WorstLoss
		m.AtRisk = "At risk if you approve: " + u.Money(atRisk)
	}
	barOf := func(name string, block reason.Code, lost, limit string) bar {
		b := bar{Name: name, Text: status.Used(u, lost, limit) + " used", Used: percentOf(lost, limit)}
		b.AtRisk = min(b.Used+percentOf(atRisk, limit), 100)
		if own.HasBlock(string(block)) {
			b.Level = status.LevelHeld
		}
		if status.Exceeds(lost, limit) {
			b.Level = status.LevelBad
		}
		return b
	}
	m.Bars = []bar{
		barOf("Daily loss limit", reason.MaxDailyLoss, losses.LostInDay, losses.MaxLossPerDay),
		barOf("Total loss limit", reason.MaxTotalLoss, losses.LostInTotal, losses.MaxTotalLoss),
	}
}

// lossesOf returns an agent's losses and position. They are unknown unless it is ready.
func lossesOf(row *report.Row) (*v1alpha1.LossReport, *v1alpha1.PositionReport) {
	r := cmp.Or(row.Report, &v1alpha1.Report{})
	if row.Amounts.Equity == v1alpha1.QuantityUnknown || r.Losses == nil {
		return r.Losses.Unconfirmed(), &v1alpha1.PositionReport{}
	}
	return r.Losses, &r.Position
}

// percentOf returns a decimal as a percentage of another, from 0 to 100.
func percentOf(part, whole string) float64 { return min(max(rawPercent(part, whole), 0), 100) }

// rawPercent is percentOf without its bounds.
func rawPercent(part, whole string) float64 {
	p, _ := strconv.ParseFloat(part, 64) // 0 if it is malformed
	w, _ := strconv.ParseFloat(whole, 64)
	if w <= 0 {
		return 0
	}
	return 100 * p / w
}

// positionFacts returns the result of an agent's open trade, the price, and the levels of that trade.
func positionFacts(u explain.Units, row *report.Row, now time.Time) []fact {
	all := []fact{openTrade(u, row), priceFact(u, &row.Status, now)}
	if l := row.Limits; l != nil && status.Exceeds(row.Amounts.Held, "0") {
		all = append(all,
			fact{"Target", u.Price(l.TargetPrice), "takes the profit"},
			fact{"Entry", u.Price(l.EntryPrice), ""},
			fact{"Stop", u.Price(l.StopPrice), "sells here"},
			fact{"Floor", u.Price(l.FloorPrice), "worst planned sale"})
	}
	return slices.DeleteFunc(all, func(f fact) bool { return f.Value == "" })
}

// openTrade returns the result of an agent's open trade, and its quantity.
func openTrade(u explain.Units, row *report.Row) fact {
	f := fact{Name: "Open trade", Value: u.PnL(row.Amounts.OpenPnL)}
	switch row.Amounts.Held {
	case "0":
		f.Value = "None"
	case v1alpha1.QuantityUnknown:
	default:
		p := &row.Report.Position
		f.Small = explain.WithDetail(u.Quantity(p.Quantity), explain.Change(row.Amounts.OpenPnL, p.Cost))
	}
	return f
}

// priceFact returns an agent's latest price, with its age if that is over a minute.
func priceFact(u explain.Units, s *report.Status, now time.Time) fact {
	if s.Price.Value == "" {
		return fact{Name: "Price", Value: v1alpha1.QuantityUnknown}
	}
	return fact{Name: "Price", Value: u.Price(s.Price.Value), Small: status.Age(s.Price.Time, now)}
}

// details returns an agent's secondary figures, such as its capital and realized PnL. r may be nil.
func details(u explain.Units, r *v1alpha1.Report, now time.Time) (all []fact) {
	if r == nil || r.Capital == "" {
		return nil
	}
	p := &r.Position
	all = []fact{
		{Name: "Capital", Value: u.Money(r.Capital)},
		{Name: "Realized PnL", Value: u.PnL(p.RealizedPnL) + ", after all costs" + u.Burned(p.Burned)},
	}
	if m := &r.Mark; m.Price != "" {
		note := u.MarkNote(now.Sub(p.MarkTime.Time).Milliseconds(), p.StopPrice, m.IgnoredBid)
		all = append(all, fact{Name: "Price check", Value: note})
	}
	if stop := r.ExchangeStop; stop.Open() {
		all = append(all, fact{Name: "Exchange stop", Value: status.Stop(u, stop, p, r.UnresolvedOrder, now)})
	} else if stop != nil && stop.Skipped {
		all = append(all, fact{Name: "Exchange stop", Value: status.NoStop(stop)})
	} else if stop != nil {
		all = append(all, fact{Name: "Exchange stop", Value: "none"})
	}
	if p.Remainder != "" {
		all = append(all, fact{Name: "Remainder", Value: u.Quantity(p.Remainder) + ", " + explain.RemainderNote})
	}
	return all
}

// othersNotes returns a sentence for each ledger of a portfolio that has no agent.
func othersNotes(others []report.Other) (notes []string) {
	for _, other := range others {
		notes = append(notes, other.String())
	}
	return notes
}
