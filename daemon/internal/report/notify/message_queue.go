package notify

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file decides which of the waiting notifications go into the next request.

const (
	// queueSize is the most notifications that wait for one URL.
	queueSize = 256
	// lateAfter is the delay from which a text names its time, so that it does not pass for news.
	lateAfter = 30 * time.Second
)

// queued is a notification that waits for one URL.
type queued struct {
	Notification
	// cursor is set for a trade.
	cursor *cursor
	// buttons is set for a request for approval that has them.
	buttons *buttons
	// rejections counts the requests with this notification that the service has refused. Once the service has
	// accepted another request since, lastChance is set, because the notification itself may be the cause.
	rejections int
	lastChance bool
}

// urgency ranks a notification, with 0 first. An all-clear has the rank of its warning, so that a later warning
// never overtakes it.
func (m *queued) urgency() int {
	switch m.Event {
	case Problem, Resolved, Halted, Stopped, Approval, OrderLeft, SoldByHand, WrittenOff, Maintenance:
		return 0
	case Started, Summary:
		return 2
	default:
		return 1
	}
}

func byUrgency(a, b *queued) int { return a.urgency() - b.urgency() }

// queue has the notifications that wait for one URL, the oldest first.
type queue struct {
	waiting []*queued
	// dropped counts the notifications that were lost, until the owner has been told.
	dropped int
	// newest is the time of the newest notification that has arrived.
	newest time.Time
}

// add adds m. A full queue drops the oldest of its least urgent notifications.
func (q *queue) add(m *queued) {
	q.waiting = append(q.waiting, m)
	if len(q.waiting) > queueSize {
		q.remove(slices.MaxFunc(q.waiting, byUrgency))
		q.dropped++
	}
}

func (q *queue) remove(all ...*queued) {
	q.waiting = slices.DeleteFunc(q.waiting, func(m *queued) bool { return slices.Contains(all, m) })
}

// joins reports whether a format's requests may have several notifications. A program that reads JSON expects
// one event in each.
func joins(format v1alpha1.NotificationFormat) bool { return format != v1alpha1.FormatJSON }

// next returns the notifications of the next request in the order of their times, or nil. urgentFirst lets
// them overtake less urgent ones.
func (q *queue) next(format v1alpha1.NotificationFormat, urgentFirst bool, now time.Time) (batch []*queued) {
	ranked := slices.Clone(q.waiting)
	if urgentFirst {
		slices.SortStableFunc(ranked, byUrgency)
	}
	room := longestText
	for _, m := range ranked {
		room -= len(q.text(m, now)) + len(separator)
		alone := m.Event == Approval || !joins(format) // A request has its own title and buttons.
		if len(batch) > 0 && (alone || room < 0) {
			break
		}
		batch = append(batch, m)
		if alone {
			break
		}
	}
	slices.SortStableFunc(batch, func(a, b *queued) int {
		return slices.Index(q.waiting, a) - slices.Index(q.waiting, b)
	})
	return batch
}

// leastRejected returns the notification to try alone after a rejection, so that none can block the others.
func (q *queue) leastRejected() *queued {
	return slices.MinFunc(q.waiting, func(a, b *queued) int {
		return cmp.Or(a.rejections-b.rejections, byUrgency(a, b))
	})
}

// oldestOfEachAgent returns a batch of one notification for each agent that has any.
func (q *queue) oldestOfEachAgent() (batches [][]*queued) {
	for _, m := range q.waiting {
		sameAgent := func(batch []*queued) bool { return batch[0].Agent == m.Agent && batch[0].Market == m.Market }
		if !slices.ContainsFunc(batches, sameAgent) {
			batches = append(batches, []*queued{m})
		}
	}
	return batches
}

// separator stands between the texts of one request.
const separator = "\n\n"

// text returns the text of m, with its time if it is late, or if a newer notification has overtaken it.
func (q *queue) text(m *queued, now time.Time) string {
	if !m.resent && now.Sub(m.Time) < lateAfter && !m.Time.Before(q.newest) {
		return m.Text
	}
	return "Delayed from " + m.Time.Format("2 Jan 15:04:05 UTC") + " – " + m.Text
}

// joined returns the notification that a request with the batch has. Format JSON has a field for the time.
func (q *queue) joined(format v1alpha1.NotificationFormat, batch []*queued, now time.Time) Notification {
	all := batch[0].Notification
	if joins(format) {
		texts := make([]string, len(batch))
		for i, m := range batch {
			texts[i] = q.text(m, now)
		}
		all.Text = strings.Join(texts, separator)
	}
	return all
}

// arrived notes that the service has accepted the batch.
func (q *queue) arrived(batch []*queued) {
	q.remove(batch...)
	if last := batch[len(batch)-1].Time; last.After(q.newest) {
		q.newest = last
	}
	q.waiting = slices.DeleteFunc(q.waiting, func(m *queued) bool { return slices.ContainsFunc(batch, m.isUndoneBy) })
	for _, m := range q.waiting {
		m.lastChance = m.rejections > 0
	}
}

// isUndoneBy reports whether m is an all-clear, and other is a later warning of the same problem.
func (m *queued) isUndoneBy(other *queued) bool {
	sameProblem := m.Agent == other.Agent && m.Market == other.Market && m.Reason == other.Reason
	return m.Event == Resolved && other.Event == Problem && sameProblem && other.Time.After(m.Time)
}

// rejected notes that the request with a batch has failed, perhaps because of a text. refused is false for an
// error of the server, which drops nothing.
func (q *queue) rejected(batch []*queued, refused bool) {
	for _, m := range batch {
		m.rejections++
		if refused && m.lastChance && len(batch) == 1 {
			q.remove(m)
			q.dropped++
		}
	}
}
