package status

import (
	"cmp"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// AddAmounts returns the sum of two decimals. It is "unlimited" if one of them is, and otherwise
// "unknown" if one is no number, or after an overflow.
func AddAmounts(a, b string) string {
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

// Amounts are the figures of an agent, or the sums of several, on every screen. Each is a decimal in the
// quote currency, or "unknown". A sum is unknown if one of its terms is.
type Amounts struct {
	Equity string `json:"equity"`
	// Held is the position's value, and OpenPnL is that less its cost.
	Held    string `json:"held"`
	OpenPnL string `json:"openPnl"`
	// PnLToday and PnL include the open position.
	PnLToday string `json:"pnlToday"`
	PnL      string `json:"pnl"`
	// LostInDay is what is used of MaxLossPerDay, which may also be "unlimited".
	LostInDay     string `json:"lostInDay"`
	MaxLossPerDay string `json:"maxLossPerDay"`
}

func (a *Amounts) all() []*string {
	return []*string{&a.Equity, &a.Held, &a.OpenPnL, &a.PnLToday, &a.PnL, &a.LostInDay, &a.MaxLossPerDay}
}

// AmountsOf returns an agent's figures. r is nil unless it is current, because the exchange stop may
// have sold since. equity is "" if it is unknown.
func AmountsOf(r *v1alpha1.Report, equity string) Amounts {
	r = cmp.Or(r, &v1alpha1.Report{})
	losses := cmp.Or(r.Losses, &v1alpha1.LossReport{})
	a := Amounts{MaxLossPerDay: losses.MaxLossPerDay}
	if p := &r.Position; r.KnownQuantity() != v1alpha1.QuantityUnknown {
		a.Equity = equity
		a.Held = p.Value
		a.OpenPnL = Unrealized(p)
		if p.Value == "0" && p.Cost == "" {
			a.OpenPnL = "0"
		}
		a.PnLToday = p.PnLToday
		a.PnL = p.PnL
		a.LostInDay = losses.LostInDay
	}
	for _, amount := range a.all() {
		*amount = cmp.Or(*amount, v1alpha1.QuantityUnknown)
	}
	return a
}

// Add adds b to the sums in a, which begin as the zero value.
func (a *Amounts) Add(b Amounts) {
	for i, sum := range a.all() {
		*sum = AddAmounts(cmp.Or(*sum, "0"), *b.all()[i])
	}
}

// Headings name the columns of Amounts.Cells. A heading has the same meaning in every table.
var Headings = []string{"EQUITY", "HELD", "OPEN PNL", "TODAY", "PNL", "DAILY LIMIT USED"}

// Known reports whether the figure under Headings[column] is known. Without a daily limit, the last
// column shows that limit itself.
func (a *Amounts) Known(column int) bool {
	amount := a.all()[column]
	noLimit := a.MaxLossPerDay == v1alpha1.Unlimited || a.MaxLossPerDay == v1alpha1.QuantityUnknown
	if amount == &a.LostInDay && noLimit {
		amount = &a.MaxLossPerDay
	}
	return *amount != v1alpha1.QuantityUnknown
}

// Cells returns the amounts for people, in the order of Headings.
func (a *Amounts) Cells(u explain.Units) []string {
	used := Used(u, a.LostInDay, a.MaxLossPerDay)
	if a.MaxLossPerDay == v1alpha1.Unlimited || a.MaxLossPerDay == v1alpha1.QuantityUnknown {
		used = a.MaxLossPerDay
	}
	return []string{u.Money(a.Equity), u.Money(a.Held), u.PnL(a.OpenPnL), u.PnL(a.PnLToday), u.PnL(a.PnL), used}
}

// Columns name the columns of the list of agents, in taud status and in kubectl tau status.
var Columns = append([]string{"NAME", "MARKET", "MODE", "STATE", "STOP"}, Headings...)

// Mode spells a daemon's mode for a table, as kubectl get does: Paper, Live, Demo or Testnet.
func Mode(mode string) string {
	mode = strings.TrimPrefix(mode, "live-")
	if mode == "" {
		return ""
	}
	return strings.ToUpper(mode[:1]) + mode[1:]
}
