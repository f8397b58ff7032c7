package report

import (
	"cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Summary is the table of an account: a row for each agent, and their sums.
type Summary struct {
	Rows  []Row   `json:"rows"`
	Total Amounts `json:"total"`
}

// Row is one agent of a Summary.
type Row struct {
	Name   string `json:"name"`
	Market string `json:"market"`
	Amounts
	// StopPrice is a decimal, "unknown", or "" if no price would reach a stop.
	StopPrice string `json:"stopPrice,omitempty"`
	// State is that of [Status.State]. Why is the reason that the agent is not ready or may not buy.
	State string `json:"state"`
	Why   string `json:"why,omitempty"`
	Ready bool   `json:"ready"`
}

// Amounts are decimals in the quote currency, or "unknown". A sum is unknown if one of its terms is.
type Amounts struct {
	Equity string `json:"equity"`
	// Held is the position's value.
	Held     string `json:"held"`
	PnLToday string `json:"pnlToday"`
	PnL      string `json:"pnl"`
	// MaxLossPerDay may also be "unlimited".
	MaxLossPerDay string `json:"maxLossPerDay"`
}

func (a *Amounts) all() []*string {
	return []*string{&a.Equity, &a.Held, &a.PnLToday, &a.PnL, &a.MaxLossPerDay}
}

// Summarize returns the table of an account's agents. For one that does not respond, pass a Status with
// only Name, Market and NotReady.
func Summarize(agents []Status) Summary {
	var s Summary
	sums := s.Total.all()
	for i := range agents {
		row := rowOf(&agents[i])
		for column, amount := range row.all() {
			*amount = cmp.Or(*amount, v1alpha1.QuantityUnknown)
			*sums[column] = addAmounts(cmp.Or(*sums[column], "0"), *amount)
		}
		s.Rows = append(s.Rows, row)
	}
	return s
}

// rowOf leaves unknown amounts empty. Those of an agent that is not ready are stale, because its
// exchange stop may have sold.
func rowOf(s *Status) Row {
	r := s.Report
	row := Row{
		Name: s.Name, Market: s.Market, StopPrice: v1alpha1.QuantityUnknown,
		State: s.State(), Why: s.NotReady, Ready: s.NotReady == "" && r != nil,
	}
	if !row.Ready {
		return row
	}
	if b := r.Blocked(); b.Kind != "" {
		row.Why = b.String()
	}
	if r.Losses != nil {
		row.MaxLossPerDay = r.Losses.MaxLossPerDay
	}
	if r.KnownQuantity() != v1alpha1.QuantityUnknown {
		row.Equity = s.Equity
		row.Held = r.Position.Value
		row.PnLToday = r.Position.PnLToday
		row.PnL = r.Position.PnL
		row.StopPrice = r.Position.StopPrice
	}
	return row
}

func addAmounts(a, b string) string {
	if a == v1alpha1.Unlimited || b == v1alpha1.Unlimited {
		return v1alpha1.Unlimited
	}
	x, errA := fixed.Parse(a)
	y, errB := fixed.Parse(b)
	sum, overflow := x.Add(y)
	if cmp.Or(errA, errB, overflow) != nil {
		return v1alpha1.QuantityUnknown
	}
	return sum.String()
}

// State returns the daemon's phase, unless a running one is not ready or may not buy.
func (s *Status) State() string {
	r := s.Report
	switch kind := r.Blocked().Kind; {
	case r != nil && r.Phase != v1alpha1.PhaseRunning:
		return string(r.Phase)
	case r != nil && !r.Ticked():
		return "Starting"
	case r == nil || s.NotReady != "":
		return "Not ready"
	case kind == "":
		return string(r.Phase)
	case kind == v1alpha1.BlockPause:
		return string(v1alpha1.StatePaused)
	}
	return "Not buying"
}
