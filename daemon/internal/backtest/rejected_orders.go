package backtest

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// Rejections counts the orders that ended without a fill for one cause.
type Rejections struct {
	Code RejectionCode `json:"code"`
	// Reason is Code in words, and Setting names the settings behind it, with their values.
	Reason  string `json:"reason"`
	Setting string `json:"setting,omitempty"`
	Buys    int    `json:"buys"`
	Sells   int    `json:"sells"`
}

// RejectionCode is why the simulated exchange did not fill an order.
type RejectionCode string

// The causes of an order without a fill.
const (
	BeyondLimit          RejectionCode = "BeyondLimit"
	BeyondEmergencyLimit RejectionCode = "BeyondEmergencyLimit"
	NoPriceInTime        RejectionCode = "NoPriceInTime"
	StopAlreadyReached   RejectionCode = "StopAlreadyReached"
	RejectedByVenue      RejectionCode = "RejectedByVenue"
)

var rejectionWording = map[RejectionCode]string{
	BeyondLimit:          "the next price was beyond the slippage limit",
	BeyondEmergencyLimit: "the next price was beyond the limit of an urgent or repeated sell",
	NoPriceInTime:        "the order expired or was cancelled before the data had a price for it",
	StopAlreadyReached:   "the price had already reached the exchange stop",
	RejectedByVenue:      "the simulated exchange rejected the order",
}

// rejectionOf classifies an order without a fill. missedLimit is the result of
// paper.Venue.MissedLimit.
func rejectionOf(order *core.Action, out *core.Outcome, missedLimit bool) Rejections {
	r := Rejections{Code: RejectedByVenue}
	switch {
	case missedLimit && order.Forced:
		r.Code = BeyondEmergencyLimit
	case missedLimit:
		r.Code = BeyondLimit
	case out.WouldTrigger:
		r.Code = StopAlreadyReached
	case out.Result == core.Cancelled:
		r.Code = NoPriceInTime
	}
	r.Reason = rejectionWording[r.Code]
	if out.Side == core.Buy {
		r.Buys = 1
	} else {
		r.Sells = 1
	}
	return r
}

// addRejections adds r to a list that has the commonest cause first.
func addRejections(all []Rejections, r Rejections) []Rejections {
	at := slices.IndexFunc(all, func(had Rejections) bool { return had.Code == r.Code && had.Setting == r.Setting })
	if at < 0 {
		all = append(all, r)
	} else {
		all[at].Buys += r.Buys
		all[at].Sells += r.Sells
	}
	slices.SortStableFunc(all, func(a, b Rejections) int { return cmp.Compare(b.Buys+b.Sells, a.Buys+a.Sells) })
	return all
}

// String returns the orders and their cause as one line.
func (r Rejections) String() string {
	orders := counted(r.Buys, "buy") + " and " + counted(r.Sells, "sell")
	if r.Sells == 0 {
		orders = counted(r.Buys, "buy")
	} else if r.Buys == 0 {
		orders = counted(r.Sells, "sell")
	}
	return orders + ", because " + withSetting(r.Reason, r.Setting)
}
