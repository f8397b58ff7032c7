package report

import (
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Snapshot is the daemon's state after a tick, as the server shows it. Do not modify what it points
// to after Set.
type Snapshot struct {
	// Report is the one that is published.
	Report v1alpha1.Report
	// Price is the latest price, and Equity is cash and position at it, a decimal in quote units. Each
	// is zero if it is unknown.
	Price  Price
	Equity string
	// NextCandle is loop.RunStatus.NextCandle.
	NextCandle time.Time
	// NextTick is when the next regular tick is due.
	NextTick time.Time
	// Limits is nil before the first tick.
	Limits *Limits
	// Sources are the price sources at their latest reading.
	Sources []Source
	// Anomalies are the codes of the last tick's anomalies and warnings. A code may repeat.
	Anomalies []string
	// DiskLow is set if the free space of the ledger's disk is below the warning threshold.
	DiskLow bool
	// Rules is what the owner's rules have done since the daemon began to tick.
	Rules []trades.RuleEffect
	// Preflight holds the checks of a Live daemon's last preflight.
	Preflight preflight.Result
	// Why explains in one sentence the last tick's signal, and why no order was submitted.
	Why string
	// Solver is shown as JSON by /statusz: the break-even price after all costs. It is computed on
	// demand.
	Solver any
	// Detail is shown as JSON by /statusz: the last guards, anomalies, verdicts.
	Detail any
}

// Price is a decimal in quote units, and when it was read. While a position is held, it is the mark.
type Price struct {
	Value string    `json:"value"`
	Time  time.Time `json:"time"`
}

// Source is one price source at its latest reading.
type Source struct {
	Name string `json:"name"`
	// OK is set if its price was fresh, and agreed with the median.
	OK bool `json:"ok"`
	// Price and Confidence (the source's confidence interval) are decimals, or "" if there was
	// none.
	Price      string `json:"price,omitempty"`
	Confidence string `json:"confidence,omitempty"`
	// PublishedMillis is the source's own time of the price, and ReceivedMillis the time of its
	// response, both in Unix milliseconds. AgeMillis is the price's age at the reading. It is negative
	// if the source's time is ahead of our clock.
	PublishedMillis int64  `json:"publishedMs,omitempty"`
	ReceivedMillis  int64  `json:"receivedMs,omitempty"`
	AgeMillis       *int64 `json:"ageMs,omitempty"`
	// ClockAheadMillis is how far the clock of the source's server is ahead of ours, as far as that
	// is certain. It is absent if the server states no time.
	ClockAheadMillis *int64 `json:"clockAheadMs,omitempty"`
	// Streamed is set if the price came from an exchange's WebSocket feed, and not from a request.
	Streamed bool `json:"streamed,omitempty"`
	// Why is the reason that it was not OK, and Since is when that began. Remedy is set if only the user can end it.
	Why    string `json:"why,omitempty"`
	Since  string `json:"since,omitempty"`
	Remedy string `json:"remedy,omitempty"`
}

// state is a Snapshot with timestamps. They use the monotonic clock, so that a system suspend does
// not look like a hung loop.
type state struct {
	Snapshot
	// heartbeat is when the snapshot was published. ticked is when the tick number or phase last
	// changed.
	heartbeat, ticked time.Time
}

// wedgeLimit returns how long a running daemon may go without a heartbeat. Between two of them lie
// at most a tick and its orders, each of whose requests may take the tick's deadline.
func wedgeLimit(deadline time.Duration) time.Duration { return max(10*deadline, time.Minute) }

// wedged returns why a restart would help, or "".
func wedged(s *state, now time.Time, limit time.Duration) string {
	if s == nil || s.Report.Phase != v1alpha1.PhaseRunning {
		return ""
	}
	if age := now.Sub(s.heartbeat); age > limit {
		return fmt.Sprintf("no heartbeat for %v, at most %v expected; last tick %d",
			age.Round(time.Millisecond), limit, s.Report.Tick)
	}
	return ""
}

// notReady returns why the daemon is not ready, or the zero value. A daemon in quarantine is ready.
func notReady(s *state, f lease.Fence, waiting string, now time.Time, limit time.Duration) status.NotReady {
	switch {
	case s == nil:
		return status.NotReady{Code: status.Starting, Detail: waiting}
	case s.Report.Phase == v1alpha1.PhaseHalted:
		return status.NotReady{Code: status.Halted, Detail: s.Report.Reason + ": " + s.Report.Message}
	case s.Report.Phase != v1alpha1.PhaseRunning:
		return status.NotReady{Code: status.Stopped, Detail: fmt.Sprintf("phase %s", s.Report.Phase)}
	case f == nil:
		return status.NotReady{Code: status.NoLease, Detail: "no fence yet"}
	}
	if err := f.Err(); err != nil {
		return status.NotReady{Code: status.NoLease, Detail: err.Error()}
	}
	if why := wedged(s, now, limit); why != "" {
		return status.NotReady{Code: status.Hung, Detail: why}
	}
	return status.NotReady{}
}
