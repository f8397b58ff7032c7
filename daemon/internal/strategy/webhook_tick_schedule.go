package strategy

import (
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file decides when the queued proposals get their tick. The loop's timer and the reply to the
// sender both come from this rule.

const (
	longLife = core.LongLifeMS * time.Millisecond
	// shortDelay is the longest wait for a tick that a reply does not mention.
	shortDelay = 2 * time.Second
)

// Schedule says when the loop can run a tick. See the type pushes of package loop for the reasons.
type Schedule struct {
	// Regular is the time of the next regular tick.
	Regular time.Time
	// Early is from when a proposal may start a tick. Exit replaces it for a flat that ends a position
	// or a waiting long, unless Exiting says that an earlier flat is still in effect.
	Early, Exit time.Time
	Exiting     bool
	// Busy is true while no proposal may start a tick.
	Busy bool
	// AgesPosition is true if any tick brings the position's timeout closer.
	AgesPosition bool
}

// Plan sets the schedule, and returns when the queued proposals start a tick. It returns the zero time if
// they wait for the regular one.
func (i *Inbox) Plan(s Schedule) time.Time {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.schedule = s
	return i.earlyTick()
}

// earlyTick returns the result of Plan. The caller holds mu.
func (i *Inbox) earlyTick() time.Time {
	s := &i.schedule
	n := &i.next
	all := i.fold()
	// Even with a position, only a tick can tell whether the owner has sold it manually.
	long := slices.IndexFunc(i.waiting, func(a arrived) bool { return a.Want == core.Long && !s.AgesPosition })
	hasSubject := n.Held || n.hasEarlierLong()
	// Proposals that change nothing must not fill the queue, which would refuse a long for up to a day.
	crowded := len(i.waiting) >= maxQueued/2 && !s.AgesPosition
	switch {
	case s.Busy && long >= 0: // The owner must hear that the long has expired.
		return i.waiting[long].at.Add(longLife)
	case s.Busy:
	case all.Want == core.Flat && hasSubject && !s.Exiting:
		return s.Exit
	case long >= 0, crowded:
		return s.Early
	case hasSubject && (all.Want == core.Flat || all.HasLevels()), n.Held && all.KeepShare > 0:
		return s.Early
	}
	return time.Time{}
}

// addDelay adds the time of the next tick to a reply, unless that tick is about to run. The caller
// holds mu.
func (i *Inbox) addDelay(r *Reply) {
	at := i.schedule.Regular
	if early := i.earlyTick(); !early.IsZero() && early.Before(at) {
		at = early
	}
	if time.Until(at) <= shortDelay {
		return
	}
	r.At = at.Add(time.Second - 1).Truncate(time.Second).UTC()
	r.Message += ". That tick runs by " + r.At.Format("2 Jan 15:04:05 UTC")
}
