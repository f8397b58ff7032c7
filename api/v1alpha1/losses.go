package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Unlimited is the value of both limits and of Left in a LossReport without loss limits.
const Unlimited = "unlimited"

// LossReport is the state of risk.maxLossPerDay and risk.maxTotalLoss, in quote units. An amount
// that no daemon can confirm is "unknown".
type LossReport struct {
	// maxLossPerDay that the daemon runs with, or "unlimited".
	MaxLossPerDay string `json:"maxLossPerDay"`
	// maxTotalLoss that the daemon runs with, or "unlimited".
	MaxTotalLoss string `json:"maxTotalLoss"`
	// lostInDay is how far realized PnL is below its highest value of the last 24 hours. Unlike
	// pnlToday, it counts a result only when it is sold, and does not restart at midnight.
	// +optional
	LostInDay string `json:"lostInDay,omitempty"`
	// lostInTotal is the realized loss since the start of the ledger. It is negative after a net gain.
	// +optional
	LostInTotal string `json:"lostInTotal,omitempty"`
	// reserved is what the position, or an open buy, loses in its worst case.
	// +optional
	Reserved string `json:"reserved,omitempty"`
	// left is what remains of the tighter limit after losses and reserved, or "unlimited".
	Left string `json:"left"`
	// overcommitted: the position's worst-case loss exceeds what the limits have left, as after one
	// was lowered. This triggers no sell. To sell, run flatten.
	// +optional
	Overcommitted bool `json:"overcommitted,omitempty"`
	// roomBack is when old losses expire and free up loss budget: enough for a buy, if too little
	// is left now. A past time means the next tick with fresh prices. It is absent if waiting frees
	// nothing.
	// +optional
	RoomBack metav1.Time `json:"roomBack,omitzero"`
}

// Unconfirmed returns a report with only the limits of r, in which all else is unknown. r may be nil.
func (r *LossReport) Unconfirmed() *LossReport {
	if r != nil && r.Left == Unlimited {
		return new(*r)
	}
	out := &LossReport{
		MaxLossPerDay: QuantityUnknown,
		MaxTotalLoss:  QuantityUnknown,
		LostInDay:     QuantityUnknown,
		LostInTotal:   QuantityUnknown,
		Reserved:      QuantityUnknown,
		Left:          QuantityUnknown,
	}
	if r != nil {
		out.MaxLossPerDay = r.MaxLossPerDay
		out.MaxTotalLoss = r.MaxTotalLoss
	}
	return out
}

// Amounts returns the six amounts, always in the same order, for code that treats them alike.
func (r *LossReport) Amounts() []*string {
	return []*string{&r.MaxLossPerDay, &r.MaxTotalLoss, &r.LostInDay, &r.LostInTotal, &r.Reserved, &r.Left}
}
