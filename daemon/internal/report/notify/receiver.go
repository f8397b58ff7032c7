package notify

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// unheardAfter is for how long all receivers of an agent must have failed until its heartbeat stops. The
// heartbeat's monitor is then the only way left to the owner.
const unheardAfter = 5 * time.Minute

// receiver is one entry of an agent's spec.notifications.receivers.
type receiver struct {
	*sender
	// field is the entry's path in this agent's manifest.
	field string
	log   logr.Logger
	// cursor is nil before Notifier.ResendTrades.
	cursor *cursor
	// complete is Notifier.complete.
	complete func(Notification) Notification
	// newButtons returns the buttons of a request for approval. It is nil if the receiver has none.
	newButtons func(Notification) *buttons
}

// addReceiver attaches a receiver to the sender of its URL.
func (n *Notifier) addReceiver(ctx context.Context, to config.Endpoint, stateDir string, log logr.Logger) {
	e := newEndpoint(to)
	r := &receiver{field: to.Field, log: log.WithValues("to", to.Field), complete: n.complete}
	r.sender = entry(n.shared, &n.shared.senders, e.destination(), func() *sender { return newSender(e) })
	if to.HasButtons() {
		r.newButtons = n.buttonMaker(ctx, r, stateDir)
	}
	n.receivers = append(n.receivers, r)
	r.attach(ctx, r)
}

// send queues a notification. It never waits for a request.
func (r *receiver) send(n Notification) {
	m := &queued{Notification: n}
	m.Text = clip.Bytes(m.Text, longestText)
	if n.record != (outcomeRecord{}) {
		m.cursor = r.cursor
		m.cursor.queued(n.record)
	}
	if n.Event == Approval && r.newButtons != nil {
		m.buttons = r.newButtons(n)
	}
	r.update(func() {
		if n.Event == Problem && n.Reason == string(fault.NotNotifying) {
			// A receiver that fails would get this warning only once it is no longer true.
			if told := r.deliveryWarning; r.failure != nil || told != nil && !told.isOver() {
				return
			}
			r.deliveryWarning = n.alarm
		}
		r.add(m)
	})
}

// unheard reports whether the agent has receivers, and all of them have failed for unheardAfter. Any
// goroutine may call it.
func (n *Notifier) unheard() bool {
	return len(n.receivers) > 0 && !slices.ContainsFunc(n.receivers, func(r *receiver) bool {
		failed := r.lastFailure()
		return failed == nil || time.Since(failed.since) < unheardAfter
	})
}

// DeliveryFailure names each receiver whose last request has failed, and the heartbeat's URL if its last one has,
// with the reasons. It returns "" if there is none. A receiver that works is never probed, because the owner would
// get each probe as a message.
func (n *Notifier) DeliveryFailure() string {
	if n == nil {
		return ""
	}
	var all []string
	if n.monitor != nil && n.unheard() {
		all = append(all, "no receiver works, so the heartbeat has stopped")
	}
	for _, r := range n.receivers {
		if failed := r.lastFailure(); failed != nil {
			all = append(all, fmt.Sprintf("%s: %v", r.field, failed.err))
		}
	}
	if n.monitor != nil {
		if failed := n.monitor.failure.Load(); failed != nil {
			all = append(all, fmt.Sprintf("%s: %v", n.monitor.Field, failed.err))
		}
	}
	return strings.Join(all, "; ")
}

// ForgetReplacedURLs ends the failure of each URL that its Secret no longer has, so that the new URL is tried
// at once. It reads files. Any goroutine may call it.
func (n *Notifier) ForgetReplacedURLs() {
	if n == nil {
		return
	}
	for _, r := range n.receivers {
		if failed := r.lastFailure(); failed != nil && failed.address != r.addressDigest() {
			r.update(r.forgetFailure)
		}
	}
	if m := n.monitor; m != nil {
		if failed := m.failure.Load(); failed != nil && failed.address != m.addressDigest() {
			m.failure.CompareAndSwap(failed, nil)
		}
	}
}
