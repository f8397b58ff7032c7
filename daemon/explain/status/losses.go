package status

import (
	"fmt"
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
	// Day and Total say what is lost of each limit, such as "28.40 of 30 USD lost in 24 hours". Both
	// are empty if the losses are unknown, or have no limit.
	Day, Total string
	// Left gives the position's reserve, the remaining budget, and when that grows again. If Day
	// and Total are empty, it says why.
	Left string
	// Overcommitted warns that the position reserves more than the remaining budget, and suggests
	// flatten.
	Overcommitted string

	lostInDay, lostInTotal string // Day and Total as clauses
	dayRule                string // why lostInDay denies a buy
	exceeded               string // how a loss can be above its limit, if one is
	roomBack               string // such as "at 14:05 UTC"
	until                  string // roomBack without its preposition
}

// DescribeLosses returns r in words, as of now. r is nil if it is unknown. flatten is the command
// line that sells the position.
func DescribeLosses(u explain.Units, r *v1alpha1.LossReport, now time.Time, flatten string) LossText {
	switch {
	case r == nil:
		return LossText{Left: "unknown until a daemon reports a tick"}
	case r.Left == v1alpha1.Unlimited:
		return LossText{Left: "none: risk.maxLossPerDay and risk.maxTotalLoss are not set"}
	case r.Left == v1alpha1.QuantityUnknown && r.MaxLossPerDay == v1alpha1.QuantityUnknown:
		return DescribeLosses(u, nil, now, flatten)
	case r.Left == v1alpha1.QuantityUnknown:
		return LossText{Left: fmt.Sprintf("%s in 24 hours and %s in total; what is lost of them is unknown",
			u.Money(r.MaxLossPerDay), u.Money(r.MaxTotalLoss))}
	}
	bare := func(sum string) string { return strings.TrimSuffix(u.Money(sum), " "+u.Quote) }
	perDay := r.MaxLossPerDay
	total := r.MaxTotalLoss
	t := LossText{
		Day:   fmt.Sprintf("%s of %s lost in 24 hours", bare(r.LostInDay), u.Money(perDay)),
		Total: fmt.Sprintf("%s of %s lost in total", bare(r.LostInTotal), u.Money(total)),
		Left:  u.Money(r.Left) + " left",
	}
	if !r.RoomBack.IsZero() {
		preposition, when := describeRoomBack(r.RoomBack.Time, now)
		t.roomBack = preposition + " " + when
		t.until = when
	}
	if r.LostInDay != "0" { // it may stand beside a gain for the day
		t.Day += ", from the best result in that time"
	}
	t.lostInDay = "its closed trades are " + u.Money(r.LostInDay) + " below their best of the last 24 hours"
	t.dayRule = "too little of the " + u.Money(perDay) + " is free for a buy"
	if exceeds(AddAmounts(r.LostInDay, r.LostInDay), perDay) && !exceeds(perDay, total) {
		t.dayRule = "a buy needs half of the " + u.Money(perDay) + " to be free"
	}
	t.lostInTotal = fmt.Sprintf("it has lost %s of its %s in total, which leaves too little for a buy",
		bare(r.LostInTotal), u.Money(total))
	if lost, _ := fixed.Parse(r.LostInTotal); lost < 0 {
		t.Total = fmt.Sprintf("0 of %s lost in total, and a net gain of %s adds to that limit",
			u.Money(total), u.Money((-lost).String()))
		t.lostInTotal = explain.Reason(reason.MaxTotalLoss)
	}
	if r.Reserved != "0" {
		t.Left = u.Money(r.Reserved) + " reserved for the position, " + t.Left
	}
	if t.roomBack != "" {
		t.Left += "; more room " + t.roomBack
	}
	if exceeds(r.LostInDay, perDay) || exceeds(r.LostInTotal, total) {
		t.exceeded = "a loss can exceed its limit if the price jumps past the stop, or the limit is lowered"
	}
	if r.Overcommitted {
		t.Overcommitted = "the position reserves more than the limits have left, and they never sell; " +
			flatten + " sells it"
	}
	return t
}

func exceeds(lost, limit string) bool {
	x, errLost := fixed.Parse(lost)
	y, errLimit := fixed.Parse(limit)
	return errLost == nil && errLimit == nil && x > y
}

// describeRoomBack formats when the loss budget grows again, rounded up to the minute. It adds the
// date unless that is today, so that tomorrow's 14:05 is not read as today's.
func describeRoomBack(at, now time.Time) (preposition, when string) {
	if !at.After(now) {
		return "at", "the next tick with fresh prices"
	}
	at = at.Add(time.Minute - time.Nanosecond).UTC()
	if at.YearDay() != now.UTC().YearDay() {
		return "on", at.Format("2 Jan at 15:04 UTC")
	}
	return "at", at.Format("15:04 UTC")
}

// Lines returns the parts that are not empty.
func (t LossText) Lines() (lines []string) {
	for _, line := range []string{t.Day, t.Total, t.Left, t.exceeded, t.Overcommitted} {
		if line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// Block returns why the daily or the total loss limit blocks buys, and "" for any other code.
func (t LossText) Block(code reason.Code) string {
	switch {
	case code == reason.MaxTotalLoss:
		return t.lostInTotal
	case code != reason.MaxDailyLoss:
		return ""
	case t.roomBack == "":
		return t.lostInDay + ", and " + t.dayRule
	}
	return t.lostInDay + ", and " + t.dayRule + ", so buys can resume " + t.roomBack
}

// NotBuying is Block in whole sentences, which begin with "Not buying" and say until when.
func (t LossText) NotBuying(code reason.Code) string {
	if t.until != "" && code == reason.MaxDailyLoss {
		return explain.Sentences("not buying until "+t.until, t.lostInDay, t.dayRule, t.exceeded)
	}
	if why := t.Block(code); why != "" {
		return explain.Sentences("not buying", why, t.exceeded)
	}
	return ""
}
