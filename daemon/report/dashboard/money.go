package dashboard

import (
	"cmp"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/report"
)

// money is what the user has, and what they can still lose, for one agent or an account. All of it is
// at the latest marks.
type money struct {
	Equity string `json:"equity"`
	// Old names the age of the prices, if one is older than a minute.
	Old   string `json:"old"`
	Facts []fact `json:"facts"`
	// Risk is how much more may be lost within the daily limit. RiskNote is its caption.
	Risk     string `json:"risk"`
	RiskNote string `json:"riskNote"`
	// Bars is empty if the limits are unknown or not set.
	Bars []bar `json:"bars"`
	// Gap tells how much a price gap could lose despite the limits. Warning is set if a position's
	// worst-case loss exceeds what the limits have left.
	Gap     string `json:"gap"`
	Warning string `json:"warning"`
}

// bar shows one limit. Lost and Reserved are percentages of it, and sum to at most 100.
type bar struct {
	Text     string  `json:"text"`
	Lost     float64 `json:"lost"`
	Reserved float64 `json:"reserved"`
}

// moneyOf returns the totals of the agents in s, which must have at least one.
func moneyOf(s *report.Summary, now time.Time) *money {
	u := explain.UnitsOf(s.Agents[0].Market)
	total := &s.Total
	m := &money{Equity: u.Money(total.Equity), Facts: []fact{
		{Name: "Today", Value: u.PnL(total.PnLToday)},
		{Name: "In total", Value: u.PnL(total.PnL)},
	}}
	losses := &v1alpha1.LossReport{}
	inDay := "0"
	inTotal := "0"
	var oldest *v1alpha1.PositionReport
	for i := range s.Agents {
		l, p := lossesOf(&s.Agents[i])
		for column, amount := range l.Amounts() {
			sum := losses.Amounts()[column]
			*sum = status.AddAmounts(cmp.Or(*sum, "0"), *amount)
		}
		losses.Overcommitted = losses.Overcommitted || l.Overcommitted
		day, all := status.CanStillLose(l, p)
		inDay = status.AddAmounts(inDay, day)
		inTotal = status.AddAmounts(inTotal, all)
		if status.OldPrice(p, now) != "" && (oldest == nil || p.MarkTime.Before(&oldest.MarkTime)) {
			oldest = p
		}
	}
	if oldest != nil {
		m.Old = explain.Sentences("valued " + status.OldPrice(oldest, now))
	}
	m.Risk = u.Money(inDay)
	text := status.DescribeLosses(u, losses, now, "the command flatten")
	m.Warning = explain.Sentences(text.Overcommitted)
	if text.Day == "" {
		m.RiskNote = "Loss limits: " + text.Left + "."
		return m
	}
	m.RiskNote = "within the daily limit, and " + u.Money(inTotal) + " within the total limit"
	if inDay == v1alpha1.QuantityUnknown {
		m.RiskNote = "because a position is unknown or not guarded"
	}
	m.Bars = []bar{
		barOf(text.Day, losses.LostInDay, losses.Reserved, losses.MaxLossPerDay),
		barOf(text.Total, losses.LostInTotal, losses.Reserved, losses.MaxTotalLoss),
	}
	if total.Held != "0" && losses.Reserved != "0" {
		m.Gap = "What is open reserves " + u.Money(losses.Reserved) + " (hatched), and stands at " +
			u.PnL(total.OpenPnL) + ". If the price gaps, all " + u.Money(total.Held) + " can be lost."
	}
	return m
}

// lossesOf returns an agent's losses and position. They are unknown unless it is ready.
func lossesOf(row *report.Row) (*v1alpha1.LossReport, *v1alpha1.PositionReport) {
	r := cmp.Or(row.Report, &v1alpha1.Report{})
	if row.Amounts.Equity == v1alpha1.QuantityUnknown || r.Losses == nil {
		return r.Losses.Unconfirmed(), &v1alpha1.PositionReport{}
	}
	return r.Losses, &r.Position
}

func barOf(text, lost, reserved, limit string) bar {
	b := bar{Text: text, Lost: percentOf(lost, limit)}
	b.Reserved = min(percentOf(reserved, limit), 100-b.Lost)
	return b
}

// percentOf returns a decimal as a percentage of another, from 0 to 100.
func percentOf(part, whole string) float64 {
	p, _ := strconv.ParseFloat(part, 64) // 0 if it is malformed
	w, _ := strconv.ParseFloat(whole, 64)
	if w <= 0 {
		return 0
	}
	return min(max(100*p/w, 0), 100)
}

// positionFact returns the result of an agent's open trade.
func positionFact(u explain.Units, row *report.Row) fact {
	f := fact{Name: "Open trade", Value: "none"}
	switch row.Amounts.Held {
	case "0":
		if left := row.Report.Position.Remainder; left != "" {
			f.Small = u.Quantity(left) + " is " + status.RemainderNote
		}
	case v1alpha1.QuantityUnknown:
		f.Value = v1alpha1.QuantityUnknown
	default:
		f.Value = status.OpenResult(u, &row.Report.Position)
		f.Small = u.Quantity(row.Report.Position.Quantity) + ", worth " + u.Money(row.Amounts.Held)
		if row.StopPrice != "" {
			f.Small += ", stop " + u.Price(row.StopPrice)
		}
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
		all = append(all, fact{Name: "Mark", Value: note})
	}
	if stop := r.ExchangeStop; stop.Open() {
		all = append(all, fact{Name: "Exchange stop", Value: status.Stop(u, stop, p, now)})
	} else if stop != nil {
		all = append(all, fact{Name: "Exchange stop", Value: "none"})
	}
	if p.Remainder != "" {
		all = append(all, fact{Name: "Remainder", Value: u.Quantity(p.Remainder) + ", " + status.RemainderNote})
	}
	return all
}

// othersNotes returns a sentence for each ledger of an account that has no agent.
func othersNotes(others []report.Other) (notes []string) {
	for _, other := range others {
		notes = append(notes, other.String()+" Run taud trades for its trades.")
	}
	return notes
}
