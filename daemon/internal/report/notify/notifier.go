package notify

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// drainTime is how long Close waits for the receivers.
const drainTime = 5 * time.Second

// Notifier sends notifications about one run of the daemon. Its methods must be called on the loop's
// goroutine, or after the loop has stopped. A nil Notifier sends nothing.
type Notifier struct {
	// OnTrade, if set, gets the reason and the message of each v1alpha1.TradeEvent. It must not wait.
	OnTrade func(reason, message string)

	shared    *Shared
	receivers []*receiver
	narrator  *narrator // nil without a terminal
	// monitor and beats are nil without a heartbeat.
	monitor *monitor
	beats   chan struct{}
	// background has the goroutines of the heartbeat and of the buttons, which end with cancel.
	background task.Group
	cancel     context.CancelFunc

	// stateDir has the receivers' cursors into ledger, which is nil before ResendTrades. resending has the
	// goroutines that read the trades of earlier runs, which end with endResending.
	stateDir     string
	ledger       Ledger
	resending    []*task.Future[error]
	endResending context.CancelFunc

	// about has the fields that all notifications share.
	about Notification
	units explain.Units
	// inCluster is set if the user's commands are those of kubectl tau.
	inCluster bool
	// commandFlags is config.Config.CommandFlags.
	commandFlags string

	last    core.State       // as last seen
	trades  []trade          // since then
	burned  fixed.Value      // since then
	burnGas fixed.Value      // the gas of those burns
	request *core.BuyRequest // as last seen
	// requestPushed is true if request is for a pushed long, whose sender may not repeat it.
	requestPushed bool
	asked         core.BuyRequest // as last announced, until it is answered
	// askedAlarm belongs to the last request that was announced.
	askedAlarm *alarm
	problems   []*problem
	// lastListed is when a report last had each problem, by its code.
	lastListed map[string]time.Time

	stopNotice stopNotice
	ownCoins   ownCoins
	// kept is the write-off of a flatten --keep-coins, until it is announced.
	kept core.Fill
	// keptOrder is the ID of the order that flatten --keep-coins has left on another account, or "".
	keptOrder string
	// partialExitDenials are the reasons for a denied share that were announced for this position.
	partialExitDenials []reason.Code
	// waiting is set if a long waited after the last tick.
	waiting bool
	denials denials
	// requestLost is why the request for approval was dropped before its time, until that is announced.
	// askedAgain is when such a loss last allowed the next request to be announced early.
	requestLost string
	askedAgain  time.Time
	// missAnnounced is when a missed buy was last announced, if none has filled since.
	missAnnounced time.Time
	// maintenanceAnnounced is the start of the last maintenance that was announced.
	maintenanceAnnounced time.Time
	// lastBuyEnd is the venue's reason for the end of the last buy.
	lastBuyEnd string
	// pressed is the ID of the last request whose button was pressed. Another goroutine sets it.
	pressed atomic.Value
	// symptoms are the signs of an outage in the last report. lastSymptom is when a report last had
	// any.
	symptoms    []sighting
	lastSymptom time.Time
	// warnings are those of the last tick.
	warnings []core.Anomaly
	// silent is set if the last tick wanted no position only because of strategy.silentTicks.
	silent bool
	// clockWrong is set if our clock differed from the venue's at the last tick.
	clockWrong bool
	// rules are those of the last tick. ruleAnnounced is when each rule was last announced.
	rules         []rules.Verdict
	ruleAnnounced map[string]time.Time
	// started and ended are set by Started and Stopped.
	started, ended bool
	unclean        bool
	appliesEdit    bool
	// halt is the halt reason that this run has announced. haltFile stores it, so that a restart
	// does not announce the same halt again.
	halt      fault.HaltReason
	haltAlarm alarm
	haltFile  string
}

// New returns a Notifier, or nil if the configuration has no notifications. Call Close after use.
// It still sends after ctx is done. shared is the same for all Notifiers of a process.
func New(ctx context.Context, c *config.Config, shared *Shared, log logr.Logger) *Notifier {
	if len(c.Notify.Receivers) == 0 && c.Notify.Heartbeat == nil {
		return nil
	}
	return NewActive(ctx, c, shared, log)
}

// NewActive is New for a caller that sets OnTrade. It returns a Notifier even without receivers.
func NewActive(ctx context.Context, c *config.Config, shared *Shared, log logr.Logger) *Notifier {
	spec := &c.Resource.Spec
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	n := &Notifier{
		shared: shared, cancel: cancel, haltFile: filepath.Join(c.Paths.StateDir, "notified-halt"),
		about: Notification{Agent: c.Name, Mode: string(spec.Mode), Market: string(spec.Market)},
	}
	if e := spec.Venue.Exchange(); e != nil && e.Sandbox != "" { // Resource has no exchange in mode Paper
		n.about.Mode = string(e.Sandbox)
	}
	n.background.OnPanic = task.Supervisor(ctx)
	n.units = explain.UnitsOf(n.about.Market)
	n.units.TickMS = c.Tick.Interval.Milliseconds()
	n.commandFlags = c.CommandFlags
	n.stateDir = c.Paths.StateDir
	n.denials = denials{}
	n.lastListed = map[string]time.Time{}
	n.ruleAnnounced = map[string]time.Time{}
	log = log.WithName("notify")
	for _, to := range c.Notify.Receivers {
		n.addReceiver(ctx, to, c.Paths.StateDir, log)
	}
	if to := c.Notify.Heartbeat; to != nil {
		create := func() *monitor { return &monitor{endpoint: newEndpoint(*to)} }
		n.monitor = entry(n.shared, &n.shared.monitors, to.Key(), create)
		n.beats = make(chan struct{}, 1)
		n.background.Go(func() { n.monitor.ping(ctx, n.beats, log) })
	}
	n.shared.join(n)
	return n
}

// post completes a notification, and queues it for every receiver.
func (n *Notifier) post(m Notification) {
	n.narrator.tell(&m)
	n.passOn(tradeReasons[m.Event], m.Text)
	m = n.complete(m)
	for _, r := range n.receivers {
		r.send(m)
	}
}

// passOn gives a trade to OnTrade. The reason is empty for anything but a trade.
func (n *Notifier) passOn(reason, text string) {
	if reason != "" && n.OnTrade != nil {
		n.OnTrade(reason, text)
	}
}

// complete adds what all notifications share. Any goroutine may call it.
func (n *Notifier) complete(m Notification) Notification {
	m.Agent = n.about.Agent
	m.Mode = n.about.Mode
	m.Market = n.about.Market
	m.Time = time.Now().UTC()
	m.Text = m.Agent + " (" + strings.TrimSpace(m.Mode+" "+m.Market) + "): " + m.Text
	return m
}

// Resume sets the recovered state, with which the next one is compared. unclean is set if an earlier
// daemon left no shutdown record.
func (n *Notifier) Resume(s *core.State, unclean bool) {
	if n == nil {
		return
	}
	n.last = *s
	n.waiting = s.Strategy.Long.IfWaiting() != nil
	n.unclean = unclean
	if s.Request != nil { // The boot drops it.
		n.request = s.Request
		n.requestPushed = s.Strategy.Long.Terms().ID != ""
		n.asked = *s.Request
		n.requestLost = "the agent was restarted"
	}
}

// Observer returns the Notifier as an observer of the loop.
func (n *Notifier) Observer() loop.Observer {
	if n == nil {
		return loop.Observer{}
	}
	return loop.Observer{
		Outcome: func(order venue.Order, out *core.Outcome) {
			n.noteOutcome(order, out)
			n.stopNotice.note(out)
			n.narrator.noteOutcome(explain.AsSale(out, order.Selling))
		},
		Command: n.noteCommand,
		Left:    n.announceLeftOrder,
		Tick: func(e *loop.TickEvent) {
			n.announceRules(e.Decision.Facts.Rules, time.Now())
			n.noteLostRequest(e)
			n.announceEndedWait(e, time.Now())
			n.announceMissedBuy(e, time.Now())
			n.announceDeniedPartialExit(e.Decision.Facts.PartialExit, e.State)
			n.narrator.noteTick(e)
			n.silent = e.Decision.Facts.WantWhy == reason.StrategySilent
			n.warnings = append(n.warnings[:0], e.Decision.Facts.Warnings...)
			skew := time.Duration(e.Obs.Account.Clock().AheadMS()) * time.Millisecond
			n.clockWrong = skew.Abs() > venue.MaxSkew
			if n.ledger != nil && e.State.Tick%cursorTicks == 0 {
				n.advanceCursors()
			}
		},
	}
}

// Observe announces what has changed since the last report. It is report.Reporter.OnReport.
func (n *Notifier) Observe(s loop.RunStatus, r *v1alpha1.Report) {
	if n == nil {
		return
	}
	n.inCluster = s.Boot.PodUID != ""
	n.announceWriteOff(s.State)
	n.announceTrades(s.State)
	n.announceKeptCoins(s.State)
	n.announceReplacedStop(s.State)
	n.announceManualSale(s)
	n.announceMaintenance(s)
	n.announceDeniedPartialExit(s.State.PartialExit(&s.Boot.Params, s.State.LastPrice), s.State) // after the last try
	n.announceRequest(s, r.UnixMilli)
	n.narrator.tellRefusal(r)
	n.announceProblems(r, time.Now())
	n.announceDay(s, r)
	n.last = *s.State
	n.beat(r)
}

// Close returns when all notifications are delivered, or after drainTime. No method may follow.
func (n *Notifier) Close() {
	if n == nil {
		return
	}
	n.shared.leave(n)
	ctx, cancel := context.WithTimeout(context.Background(), drainTime)
	defer cancel()
	n.awaitResending(ctx)
	for _, r := range n.receivers {
		r.drain(ctx)
	}
	n.cancel()
	if n.beats != nil {
		close(n.beats)
	}
	n.background.Wait()
	for _, r := range n.receivers {
		r.detach(r)
	}
	if n.halt != "" && n.haltAlarm.arrived() {
		n.rememberHalt(n.halt)
	}
}

// announcedHalt returns what rememberHalt has stored.
func (n *Notifier) announcedHalt() fault.HaltReason {
	// The error is ignored, because the file usually does not exist.
	text, _ := bounded.Do(n.haltFile, bounded.FileTime, func() ([]byte, error) { return os.ReadFile(n.haltFile) })
	return fault.HaltReason(text)
}

// rememberHalt stores the announced halt, or "", for later runs. If the write fails, the next run
// announces the halt again.
func (n *Notifier) rememberHalt(halt fault.HaltReason) {
	_ = bounded.Run(n.haltFile, bounded.FileTime, func() error { return os.WriteFile(n.haltFile, []byte(halt), 0o600) })
}
