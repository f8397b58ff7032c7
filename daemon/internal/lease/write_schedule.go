package lease

import (
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// schedule remembers when the last writes to the Lease were sent.
type schedule struct {
	tried    time.Duration // any write, successful or not
	renewed  time.Duration // the last successful write
	reported time.Duration // the last successful write with a report
}

// wants describes what is waiting to be written.
type wants struct {
	renewal bool // the loop made progress since the last renewal
	report  bool // a report is pending
	urgent  bool // the report is urgent, or the Lease does not name this holder
}

// next returns when the next write is due, or false if nothing is pending. A renewal is due after a
// third of the duration or 10 s, a report after its interval, and an urgent write immediately. No
// write is due within minGap of the last attempt, which also paces retries.
func (s schedule) next(w wants, duration, interval time.Duration) (time.Duration, bool) {
	var at time.Duration
	renewal := s.renewed + min(duration/3, v1alpha1.LongestRenewal)
	ok := w.renewal || w.report
	switch {
	case w.urgent:
		at = s.tried
	case w.renewal && w.report:
		at = min(renewal, s.reported+interval)
	case w.renewal:
		at = renewal
	case w.report:
		at = s.reported + interval
	}
	return max(at, s.tried+minGap), ok
}
