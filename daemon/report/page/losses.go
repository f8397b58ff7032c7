package page

import (
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

// losses is the section about the two loss limits. It has no bars if they are unknown or not set.
type losses struct {
	Bars    []bar  `json:"bars"`
	Left    string `json:"left"`
	Warning string `json:"warning"`
}

// bar shows one limit. Lost and Reserved are percentages of it, and sum to at most 100.
type bar struct {
	Text     string  `json:"text"`
	Lost     float64 `json:"lost"`
	Reserved float64 `json:"reserved"`
	// Reached is set while this limit denies buys.
	Reached bool `json:"reached"`
}

// lossesOf returns the section for r, which may be nil.
func lossesOf(u explain.Units, r *v1alpha1.Report) *losses {
	if r == nil {
		r = &v1alpha1.Report{}
	}
	l := r.Losses
	text := status.DescribeLosses(u, l, time.Now(), "the command flatten")
	out := &losses{Left: text.Left, Warning: text.Overcommitted}
	if text.Day == "" {
		return out
	}
	add := func(code reason.Code, label, lost, limit string) {
		b := bar{Text: label, Lost: percentOf(lost, limit), Reached: r.HasBlock(string(code))}
		b.Reserved = min(percentOf(l.Reserved, limit), 100-b.Lost)
		out.Bars = append(out.Bars, b)
	}
	add(reason.MaxDailyLoss, text.Day, l.LostInDay, l.MaxLossPerDay)
	add(reason.MaxTotalLoss, text.Total, l.LostInTotal, l.MaxTotalLoss)
	return out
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
