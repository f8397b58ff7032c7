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
