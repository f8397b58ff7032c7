package status

import (
	"cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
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

// CanStillLose returns how far equity can fall from the latest mark within the daily and the total
// loss limit. The limits count only closed trades, so the unrealized PnL is added. Each result is a
// decimal, "unlimited" or "unknown". l may be nil.
func CanStillLose(l *v1alpha1.LossReport, p *v1alpha1.PositionReport) (inDay, inTotal string) {
	l = cmp.Or(l, l.Unconfirmed())
	if l.Left == v1alpha1.Unlimited {
		return l.Left, l.Left
	}
	result := "0"
	if p.Cost != "" {
		result = Unrealized(p)
	}
	if p.Missing != "" { // no stop bounds the loss of those coins
		return v1alpha1.QuantityUnknown, v1alpha1.QuantityUnknown
	}
	var failed error
	parse := func(decimal string) fixed.Value {
		v, err := fixed.Parse(decimal)
		failed = cmp.Or(failed, err)
		return v
	}
	total, errTotal := parse(l.MaxTotalLoss).Sub(parse(l.LostInTotal))
	day := min(total, parse(l.MaxLossPerDay)-parse(l.LostInDay)) // neither is negative
	// The loss limits only block buys and never force a sell, so a position can lose its whole
	// reserve even if less budget is left.
	day, errDay := max(day, parse(l.Reserved)).Add(parse(result))
	total, errSum := max(total, parse(l.Reserved)).Add(parse(result))
	if cmp.Or(failed, errTotal, errDay, errSum) != nil {
		return v1alpha1.QuantityUnknown, v1alpha1.QuantityUnknown
	}
	return max(day, 0).String(), max(total, 0).String()
}
