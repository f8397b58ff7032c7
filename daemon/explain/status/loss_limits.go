package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file builds and words the report of the daily and total loss limits, for all screens.

// ReportLosses returns the report of b, which is nil for an agent without loss limits.
func ReportLosses(b *core.BudgetStatus) *v1alpha1.LossReport {
	if b == nil {
		return &v1alpha1.LossReport{
			MaxLossPerDay: v1alpha1.Unlimited,
			MaxTotalLoss:  v1alpha1.Unlimited,
			Left:          v1alpha1.Unlimited,
		}
	}
	r := &v1alpha1.LossReport{
		MaxLossPerDay: b.PerDay.String(),
		MaxTotalLoss:  b.Total.String(),
		LostInDay:     b.LostInDay.String(),
		LostInTotal:   b.LostInAll.String(),
		Reserved:      b.Reserved.String(),
		Left:          b.Left.String(),
		Overcommitted: b.Overcommitted,
	}
	if b.RoomBackMS != 0 {
		r.RoomBack = metav1.NewTime(time.UnixMilli(b.RoomBackMS))
	}
	return r
}

// LossText is a LossReport in words. A part that does not apply is empty.
type LossText struct {
	// Day and Total say what is used of each limit, such as "daily loss limit: 28.40 of 30 USD used".
	// They are empty if the losses are unknown, or have no limit. Unknown then says why.
	Day, Total, Unknown string
	// AtRisk gives the worst planned loss of the position.
	AtRisk string
	// Exceeded explains how a loss can be above its limit, if one is.
	Exceeded string
	// Overcommitted warns that the position can lose more than the limits have left.
	Overcommitted string
	// Until is when old losses stop counting, such as "14:05 UTC on 2 Jan".
	Until string

	daily, spent string // why the daily and the total limit deny a buy, as clauses
	tooLittle    string // what is left of a daily limit that denies a buy, as a clause
}

// LossesOf returns the losses of a report in words, with times in the zone of now.
func LossesOf(u explain.Units, r *v1alpha1.Report, now time.Time) LossText {
	return DescribeLosses(u, r.Losses, now, "flatten")
}

// DescribeBudget is LossesOf for a reader of the ledger. It returns no text if b is nil.
func DescribeBudget(u explain.Units, b *core.BudgetStatus, now time.Time) LossText {
	if b == nil {
		return LossText{}
	}
	return DescribeLosses(u, ReportLosses(b), now, "flatten")
}

// DescribeLosses returns r in words, with times in the zone of now. r is nil if it is unknown. flatten
// is the command line that sells the position.
func DescribeLosses(u explain.Units, r *v1alpha1.LossReport, now time.Time, flatten string) LossText {
	switch {
	case r == nil, r.Left == v1alpha1.QuantityUnknown && r.MaxLossPerDay == v1alpha1.QuantityUnknown:
		return LossText{Unknown: "unknown until a daemon reports a tick"}
	case r.Left == v1alpha1.Unlimited:
		return LossText{Unknown: "none: risk.maxLossPerDay and risk.maxTotalLoss are not set"}
	case r.Left == v1alpha1.QuantityUnknown:
		return LossText{Unknown: fmt.Sprintf("%s in 24 hours and %s in total; what is used of them is unknown",
			u.Money(r.MaxLossPerDay), u.Money(r.MaxTotalLoss))}
	}
	t := LossText{
		Day:   "daily loss limit: " + Used(u, r.LostInDay, r.MaxLossPerDay) + " used",
		Total: "total loss limit: " + Used(u, r.LostInTotal, r.MaxTotalLoss) + " used",
		daily: Used(u, r.LostInDay, r.MaxLossPerDay) + " of the daily loss limit is used",
		spent: u.Money(r.LostInTotal) + " lost, against a limit of " + u.Money(r.MaxTotalLoss),
	}
	if Exceeds(r.LostInDay, r.MaxLossPerDay) {
		t.daily = "the loss of " + u.Money(r.LostInDay) + " in 24 hours exceeds the daily loss limit of " +
			u.Money(r.MaxLossPerDay)
	}
	if gain, gained := strings.CutPrefix(r.LostInTotal, "-"); gained {
		t.Total += "; your net gain of " + u.Money(gain) + " would have to be lost first"
	}
	if Exceeds(r.MaxTotalLoss, r.LostInTotal) {
		t.spent += ", which leaves too little for another buy"
	}
	if Exceeds(r.MaxLossPerDay, r.LostInDay) {
		left := AddAmounts(r.MaxLossPerDay, "-"+r.LostInDay)
		t.tooLittle = "that leaves " + u.Money(left) + ", too little for another trade"
	}
	if !r.RoomBack.IsZero() {
		t.Until = "the next fresh price"
	}
	if r.RoomBack.After(now) {
		t.Until = Clock(r.RoomBack.Add(time.Minute-time.Nanosecond), now)
	}
	if r.Reserved != "0" {
		t.AtRisk = "if it is sold as planned, the open position loses at most " + u.Money(r.Reserved)
	}
	if Exceeds(r.LostInDay, r.MaxLossPerDay) || Exceeds(r.LostInTotal, r.MaxTotalLoss) {
		t.Exceeded = "the loss is above its limit, which can happen if the price jumps past the stop, " +
			"or a limit is lowered"
	}
	if r.Overcommitted {
		t.Overcommitted = "the position can lose more than the limits have left, and a limit never sells; " +
			flatten + " sells it"
	}
	return t
}

// Used returns a loss with its limit, such as "28.40 of 30 USD". A gain uses nothing.
func Used(u explain.Units, lost, limit string) string {
	if Exceeds("0", lost) {
		lost = "0"
	}
	return u.Bare(u.Money(lost)) + " of " + u.Money(limit)
}

// Exceeds reports whether the decimal a is above b. It is false if either is no number.
func Exceeds(a, b string) bool {
	x, errA := fixed.Parse(a)
	y, errB := fixed.Parse(b)
	return errA == nil && errB == nil && x > y
}

// Clock formats a time in the zone of now, and names that zone. It adds the date unless that is today, so
// that tomorrow's 14:05 is not read as today's.
func Clock(at, now time.Time) string {
	at = at.In(now.Location())
	if at.Format(time.DateOnly) == now.Format(time.DateOnly) {
		return at.Format("15:04 MST")
	}
	return at.Format("15:04 MST on 2 Jan")
}

// Lines returns the parts that describe the limits, without the empty ones.
func (t LossText) Lines() []string {
	lines := []string{t.Unknown, t.Day, t.Total, t.AtRisk, t.Exceeded, t.Overcommitted}
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

// Block returns in a clause why the daily or the total loss limit blocks buys, and "" for any other code.
func (t LossText) Block(code reason.Code) string {
	daily := t.daily
	if t.tooLittle != "" {
		daily += ", and the rest is too little for another trade"
	}
	switch {
	case t.Day == "":
	case code == reason.MaxTotalLoss:
		return explain.Reason(code) + ", with " + t.spent
	case code == reason.MaxDailyLoss && t.Until != "":
		return daily + ", which blocks buys until " + t.Until
	case code == reason.MaxDailyLoss:
		return daily
	}
	return ""
}

// NotBuying is Block in whole sentences.
func (t LossText) NotBuying(code reason.Code) string {
	switch {
	case t.Block(code) == "":
		return ""
	case code == reason.MaxTotalLoss:
		return explain.Sentences("trading has stopped, because "+t.Block(code), t.Exceeded)
	case t.Until == "":
		return explain.Sentences("not buying, because "+t.daily, t.tooLittle, t.Exceeded)
	}
	return explain.Sentences("no buys until "+t.Until+", because "+t.daily, t.tooLittle, t.Exceeded)
}
