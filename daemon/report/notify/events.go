package notify

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/loop"
)

// lateExit is the number of ticks after which a pending exit triggers a notification.
const lateExit = 10

// Notifier sends notifications about the agent to the user. A nil Notifier sends none.
type Notifier struct {
	send         func(Notification)
	close        func(time.Duration) (arrived bool)
	agent        string
	last         core.State      // as last seen
	pendingTicks int             // consecutive ticks that ended with an exit pending
	halt         loop.HaltReason // the halt that this run has notified of
	// haltFile holds the reason of the halt that an earlier run notified of. The first tick removes
	// it.
	haltFile string
	ticked   bool
}

// New returns a Notifier, or nil if the configuration names no webhook.
func New(c *config.Config, log logr.Logger) *Notifier {
	if c.Notify == nil {
		return nil
	}
	n := newWebhook(c.Notify.Secret, c.Notify.URL, c.Notify.Headers, log.WithName("notify"))
	return &Notifier{send: n.Send, close: n.Close, agent: c.Name, haltFile: filepath.Join(c.Paths.DataDir, "notified-halt")}
}

func (n *Notifier) post(event, format string, args ...any) {
	n.send(Notification{Event: event, Text: n.agent + ": " + fmt.Sprintf(format, args...), Agent: n.agent, Time: time.Now().UTC()})
}

// Resume sets the recovered state, with which the first tick is compared.
func (n *Notifier) Resume(s *core.State) {
	if n != nil {
		n.last = *s
	}
}

// Observer returns the Notifier as an observer of the loop.
func (n *Notifier) Observer() loop.Observer {
	return loop.Observer{Tick: n.Tick, Idle: func(s loop.Status) { n.Changed(s.State) }}
}

// Tick sends notifications for what changed since the last tick.
func (n *Notifier) Tick(e *loop.TickEvent) {
	if n == nil {
		return
	}
	if !n.ticked {
		n.ticked = true
		_ = os.Remove(n.haltFile) // it usually does not exist
	}
	now := e.State
	n.Changed(now)
	if n.pendingTicks++; now.Exit == "" {
		n.pendingTicks = 0
	}
	if n.pendingTicks == lateExit {
		n.post("unsold", "its position of %s should have been sold %d ticks ago (%s)", now.Position.Qty, lateExit, explain.Reason(now.Exit))
	}
}

// Changed sends notifications for what changed in the position and the quarantine.
func (n *Notifier) Changed(now *core.State) {
	if n == nil {
		return
	}
	before := n.last
	n.last = *now
	switch held, had := now.Position.Qty, before.Position.Qty; {
	case had == 0 && held > 0:
		n.post("opened", "bought %s at %s", held, now.Position.Entry)
	case had > 0 && held == 0:
		n.post("closed", "sold its position of %s; the trade's PnL is %s", had, now.TradePnL)
	}
	switch q := &now.Quarantine; {
	case q.Active && q.Incident != before.Quarantine.Incident && q.Manual:
		n.post("quarantined", "quarantined (%s), and buys nothing until you release incident %s", q.Reason, q.Incident)
	case q.Active && q.Incident != before.Quarantine.Incident:
		n.post("quarantined", "quarantined (%s), and buys nothing until it has been healthy for a while", q.Reason)
	case !q.Active && before.Quarantine.Active:
		n.post("released", "released from quarantine")
	}
}

// Stopped sends a halt notification, if err is a halt. A daemon that systemd restarts repeatedly
// notifies of the same halt only once.
func (n *Notifier) Stopped(err error) {
	var halt *loop.HaltError
	if n == nil || !errors.As(err, &halt) {
		return
	}
	if notified, _ := os.ReadFile(n.haltFile); string(notified) == string(halt.Reason) {
		return
	}
	n.post("halted", "halted, and needs manual intervention: %s", halt)
	n.halt = halt.Reason
}

// Close returns when all notifications are sent, or after a few seconds.
func (n *Notifier) Close() {
	if n != nil && n.close(5*time.Second) && n.halt != "" {
		_ = os.WriteFile(n.haltFile, []byte(n.halt), 0o600) // without the file, the notification is repeated
	}
}
