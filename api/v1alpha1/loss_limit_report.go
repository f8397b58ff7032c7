package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Unlimited is the value of both limits and of Left in a LossReport without loss limits.
const Unlimited = "unlimited"

// LossReport is the state of risk.maxLossPerDay and risk.maxTotalLoss, in quote units. An amount
// that no daemon can confirm is "unknown".
type LossReport struct {
	// maxLossPerDay is the daily loss limit that is in force, or "unlimited" if there is none.
	MaxLossPerDay string `json:"maxLossPerDay"`
	// maxTotalLoss is the total loss limit that is in force, or "unlimited" if there is none.
	MaxTotalLoss string `json:"maxTotalLoss"`
	// lostInDay is how much of the daily loss limit the sales of the last 24 hours have used. A
	// gain makes up for earlier losses, but not for later ones. So losing 20 and then winning 15
	// gives 5, while winning 100 and then losing 20 gives 20.
	// +optional
	LostInDay string `json:"lostInDay,omitempty"`
	// lostInTotal is how much of the total loss limit is used: the losses less the gains of all
	// sales since the ledger began. It is negative if the gains are larger.
	// +optional
	LostInTotal string `json:"lostInTotal,omitempty"`
	// reserved is how much of the loss limits is set aside for the open position, or for a buy in
	// progress. It is the largest loss that the agent plans for on that trade.
	// +optional
	Reserved string `json:"reserved,omitempty"`
	// left is how much more may be put at risk, after subtracting past losses and the possible loss
	// of the open position. It refers to whichever of the daily and the total limit has less left.
	// Without loss limits, it is "unlimited".
	Left string `json:"left"`
	// overcommitted is true if the open position could lose more than the loss limits have left,
	// for example because you lowered a limit. The agent does not sell for that reason. To sell,
	// run kubectl tau flatten.
	// +optional
	Overcommitted bool `json:"overcommitted,omitempty"`
	// roomBack is when earlier losses stop counting towards the daily loss limit, because they are
	// 24 hours old. If that limit blocks buys now, it is when enough is free for a buy. If the time
	// has passed, the limit is freed at the next tick with fresh prices. The field is absent if
	// waiting frees nothing.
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
