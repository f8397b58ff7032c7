package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/report/notify"
)

// lateExit is the number of ticks after which a pending exit triggers a notification.
const lateExit = 10

// notifier sends notifications about the agent to the user. A nil notifier sends none.
type notifier struct {
	send         func(notify.Notification)
	close        func(time.Duration) (arrived bool)
	agent        string
	last         core.State      // at the end of the last tick, or before the first one
	pendingTicks int             // consecutive ticks that ended with an exit pending
	halt         loop.HaltReason // the halt that this run has notified of
	// haltFile holds the reason of the halt that an earlier run notified of. The first tick removes
	// it.
	haltFile string
	ticked   bool
}

// newNotifier returns nil if the configuration names no service.
func newNotifier(c *config.Config, log logr.Logger) *notifier {
	if c.Notify == nil {
		return nil
	}
	n := notify.New(c.Notify.Secret, c.Notify.URL, c.Notify.Headers, log.WithName("notify"))
	return &notifier{send: n.Send, close: n.Close, agent: c.Name, haltFile: filepath.Join(c.Paths.DataDir, "notified-halt")}
}

func (n *notifier) post(event, format string, args ...any) {
	n.send(notify.Notification{Event: event, Text: n.agent + ": " + fmt.Sprintf(format, args...), Agent: n.agent, Time: time.Now().UTC()})
}

// tick sends notifications for what changed since the last tick. It serves as loop.Parts.OnTick.
func (n *notifier) tick(_ *core.Observation, _ *core.Decision, now *core.State) {
	if !n.ticked {
		n.ticked = true
		_ = os.Remove(n.haltFile) // it usually does not exist
	}
	before := n.last
	n.last = *now
	switch held, had := now.Position.Qty, before.Position.Qty; {
	case had == 0 && held > 0:
		n.post("opened", "bought %s at %s", held, now.Position.Entry)
	case had > 0 && held == 0:
		n.post("closed", "sold its position of %s; the round trip made %s", had, now.TradePnL)
	}
	switch q := &now.Quarantine; {
	case q.Active && q.Incident != before.Quarantine.Incident && q.Manual:
		n.post("quarantined", "quarantined (%s), and buys nothing until a person releases incident %s", q.Reason, q.Incident)
	case q.Active && q.Incident != before.Quarantine.Incident:
		n.post("quarantined", "quarantined (%s), and buys nothing until it has been well for a while", q.Reason)
	case !q.Active && before.Quarantine.Active:
		n.post("released", "released from quarantine")
	}
	if n.pendingTicks++; now.Exit == "" {
		n.pendingTicks = 0
	}
	if n.pendingTicks == lateExit {
		n.post("unsold", "its position of %s should have been sold %d ticks ago (%s)", now.Position.Qty, lateExit, now.Exit)
	}
}

// ended sends a halt notification, if err is a halt. The text must have no credentials. A daemon
// that systemd restarts repeatedly notifies of the same halt only once.
func (n *notifier) ended(err error, clean func(string) string) {
	var halt *loop.HaltError
	if n == nil || !errors.As(err, &halt) {
		return
	}
	if told, _ := os.ReadFile(n.haltFile); string(told) == string(halt.Reason) {
		return
	}
	n.post("halted", "halted, and does nothing until a person looks: %s", clean(halt.Error()))
	n.halt = halt.Reason
}

// leave closes the notifier when all notifications are sent, or after a few seconds.
func (n *notifier) leave() {
	if n != nil && n.close(5*time.Second) && n.halt != "" {
		_ = os.WriteFile(n.haltFile, []byte(n.halt), 0o600) // without the file, the notification is repeated
	}
}
