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
	"github.com/taudaemon/taudaemon/daemon/report"
)

// lateExit is the number of ticks after which a pending exit triggers a notification.
const lateExit = 10

// warningPause is how long a warning must have been absent before it is sent again, unless two ticks
// take longer.
const warningPause = time.Hour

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
	// warned holds when each warning was last seen, in Unix milliseconds.
	warned map[core.Code]int64
	pause  time.Duration
}

// New returns a Notifier, or nil if the configuration names no webhook.
func New(c *config.Config, log logr.Logger) *Notifier {
	if c.Notify == nil {
		return nil
	}
	n := newWebhook(c.Notify.Secret, c.Notify.URL, c.Notify.Headers, log.WithName("notify"))
	return &Notifier{
		send: n.Send, close: n.Close, agent: c.Name, haltFile: filepath.Join(c.Paths.DataDir, "notified-halt"),
		warned: map[core.Code]int64{}, pause: max(warningPause, 2*c.Tick.Interval),
	}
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
	return loop.Observer{Tick: n.Tick, Idle: n.idle}
}

// idle sends notifications for what happened between ticks. A bid far from the market does not wait
// for the next tick's warning.
func (n *Notifier) idle(s loop.Status) {
	if n == nil {
		return
	}
	n.changed(s)
	if report.IgnoredBid(s) > 0 {
		n.warn(core.BidBelowFloor, explain.Meaning(core.BidBelowFloor), s, s.Mark.MS)
	}
}

// warn sends a warning, unless it was seen recently.
func (n *Notifier) warn(code core.Code, text string, s loop.Status, nowMS int64) {
	last, seen := n.warned[code]
	n.warned[code] = max(last, nowMS)
	if !seen || nowMS-last > n.pause.Milliseconds() {
		n.post("warning", "warning %s: %s%s", code, text, describeMark(s))
	}
}

// describeMark returns the position's mark and stop price as the end of a sentence, or "" without a
// mark.
func describeMark(s loop.Status) string {
	if s.Mark.Price == 0 {
		return ""
	}
	p := report.Position(s)
	return "; mark " + explain.Mark(p.Mark, time.Since(p.MarkTime.Time).Milliseconds(), p.StopPrice, p.IgnoredBid)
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
	n.changed(e.Status)
	for _, w := range report.Warnings(e) {
		n.warn(w.Code, explain.Anomaly(&w), e.Status, e.Obs.MS)
	}
	if n.pendingTicks++; now.Exit == "" {
		n.pendingTicks = 0
	}
	if n.pendingTicks == lateExit {
		n.post("unsold", "its position of %s should have been sold %d ticks ago (%s)%s", now.Position.Qty, lateExit, explain.Reason(now.Exit),
			describeMark(e.Status))
	}
}

// changed sends notifications for what changed in the position and the quarantine.
func (n *Notifier) changed(s loop.Status) {
	before, now := n.last, s.State
	n.last = *now
	switch held, had := now.Position.Qty, before.Position.Qty; {
	case had == 0 && held > 0:
		n.post("opened", "bought %s at %s%s", held, now.Position.Entry, describeMark(s))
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
