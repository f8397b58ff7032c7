package notify

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// Event is the type of a Notification.
type Event string

// The events. docs/trading/notifications.md describes them.
const (
	Bought       Event = "bought"
	Sold         Event = "sold"
	WrittenOff   Event = "written-off"
	StopReplaced Event = "stop-replaced"
	SoldByHand   Event = "sold-by-hand"
	OrderLeft    Event = "order-left"
	Approval     Event = "approval"
	Answered     Event = "answered"
	Lapsed       Event = "lapsed"
	WaitEnded    Event = "wait-ended"
	BuyMissed    Event = "buy-missed"
	BurnFailed   Event = "burn-failed"
	PartDenied   Event = "part-denied"
	Maintenance  Event = "maintenance"
	Rule         Event = "rule"
	Problem      Event = "problem"
	Resolved     Event = "resolved"
	Started      Event = "started"
	Stopped      Event = "stopped"
	Halted       Event = "halted"
	Summary      Event = "summary"
	Delivery     Event = "delivery"
)

// tradeReasons holds the notifications that also become Kubernetes Events.
var tradeReasons = map[Event]string{
	Bought: v1alpha1.EventBought, Sold: v1alpha1.EventSold, WrittenOff: v1alpha1.EventWrittenOff,
}

// Notification is one event, and the body of format JSON. Amounts are exact decimals. Quantities are
// in the market's base asset, and all others in its quote asset.
type Notification struct {
	// Text has all that matters, rounded for people.
	Text  string    `json:"text"`
	Event Event     `json:"event"`
	Time  time.Time `json:"time"`
	Agent string    `json:"agent"`
	// Mode is Paper, Demo, Testnet or Live.
	Mode   string `json:"mode"`
	Market string `json:"market,omitempty"`
	// Reason is the code of an order's cause, of a problem or of a halt, or the name of a rule.
	Reason string `json:"reason,omitempty"`
	// Request is the ID of a buy that waits for approval.
	Request string `json:"request,omitempty"`
	// Quantity, average Price and Value, before fees, are those of a trade or a request.
	Quantity string `json:"quantity,omitempty"`
	Price    string `json:"price,omitempty"`
	Value    string `json:"value,omitempty"`
	// Position is the quantity that is held afterwards.
	Position string `json:"position,omitempty"`
	// PnL is that of the trade that the event closes, or of the day of a summary, after all costs.
	PnL string `json:"pnl,omitempty"`
	// TotalPnL is since the start of the ledger.
	TotalPnL string `json:"totalPnL,omitempty"`

	// question is the title of a request, and expires is when it lapses.
	question string
	expires  time.Time
	// alarm is set for a problem, its all-clear, a request and a halt.
	alarm *alarm
	// record is set for a trade. resent is set if an earlier run has made that trade.
	record outcomeRecord
	resent bool
}

func (n *Notifier) coins(v fixed.Value) string { return n.units.Quantity(v.String()) }
func (n *Notifier) price(v fixed.Value) string { return n.units.Price(v.String()) }
func (n *Notifier) pnl(v fixed.Value) string   { return n.units.PnL(v.String()) }

func (n *Notifier) holding(s *core.State) string { return n.units.Holding(&s.Position) }

// trade is the sum of one outcome's fills.
type trade struct {
	side            core.Side
	cause           reason.Code
	rule            string
	manual          bool
	quantity, value fixed.Value
	record          outcomeRecord
}

func tradeOf(order venue.Order, out *core.Outcome) trade {
	terms := order.WithTerms(out.Changed)
	t := trade{side: out.Side, cause: terms.Reason, rule: terms.Rule, manual: out.Manual}
	t.quantity, t.value = explain.Filled(out)
	return t
}

// explained returns the trade with a cause that is more exact than its order's. silent is Notifier.silent.
func (t trade) explained(after *core.State, silent bool) trade {
	t.cause = explain.SaleCause(t.cause, &after.Quarantine, silent)
	return t
}

// noteOutcome queues an outcome's fills, so that they are announced with the resulting position and
// PnL.
func (n *Notifier) noteOutcome(order venue.Order, out *core.Outcome) {
	if t := tradeOf(order, out); t.quantity > 0 {
		t.record = n.newestRecord()
		n.trades = append(n.trades, t)
	}
	if out.Side == core.Buy && out.Result.Final() {
		n.lastBuyEnd = out.Reason
	}
	if out.BurnFailed() { // Only a chain and the paper venue burn, and their reasons quote nobody.
		text := n.units.BurnFailed(order.Qty, out)
		n.post(Notification{Event: BurnFailed, Value: order.Qty.String(), Text: text})
	}
	if isBurn(out) {
		n.burned += order.Qty
		n.burnGas += out.Gas
	}
}

func isBurn(out *core.Outcome) bool { return out.Side == core.Burn && out.Result == core.Filled }

// announceWriteOff announces a position that has ended without a sale.
func (n *Notifier) announceWriteOff(s *core.State) {
	if gone := n.last.Position.Qty; len(n.trades) == 0 && n.kept.Qty == 0 && gone > 0 && s.Position.Qty == 0 {
		text := n.units.Gone(gone, s.Remainder-n.last.Remainder)
		n.post(n.withResult(Notification{Event: WrittenOff, Quantity: gone.String(), Text: text}, s))
	}
}

// tradeMessage returns the notification of a trade, without its result. Any goroutine may call it.
func (n *Notifier) tradeMessage(t trade) Notification {
	price, _ := t.value.Div(t.quantity, fixed.Floor) // it lies between the prices of the fills
	m := Notification{
		Event:    Bought,
		Reason:   string(t.cause),
		Quantity: t.quantity.String(),
		Price:    price.String(),
		Value:    t.value.String(),
		record:   t.record,
	}
	m.Text = n.units.Trade(t.side, t.quantity, t.value, explain.Because(t.cause, t.rule), t.manual)
	if t.side == core.Sell {
		m.Event = Sold
	}
	return m
}

// announceTrades announces the trades that have led to s.
func (n *Notifier) announceTrades(s *core.State) {
	for i, t := range n.trades {
		m := n.tradeMessage(t.explained(s, n.silent))
		if i == len(n.trades)-1 {
			m = n.withResult(m, s)
		}
		n.post(m)
	}
	n.trades = nil
	if n.burned > 0 { // A burn follows its sale, and is not worth a second message to a phone.
		profit := s.TradePnL + n.burnGas // The share was taken before the burn cost any gas.
		text := n.units.BurnDone(n.burned, profit)
		n.narrator.say(text)
		n.passOn(v1alpha1.EventBurned, text)
		n.burned = 0
		n.burnGas = 0
	}
}

// stopNotice is the state of announceReplacedStop.
type stopNotice struct {
	// cause is what someone else did to the position's exchange stop, until it is replaced.
	cause string
	// told holds the causes that the owner has been notified of for this position.
	told []string
}

// note notes an outcome that shows an edit of the exchange stop, or a cancel by someone else.
func (notice *stopNotice) note(out *core.Outcome) {
	switch {
	case len(out.Fills) > 0:
		notice.cause = ""
	case out.Edited > 0 && !out.RecoversTerms():
		notice.cause = "The exchange stop was edited at the exchange"
	case out.External:
		notice.cause = "You or the exchange cancelled the exchange stop"
	}
}

// announceReplacedStop tells the owner how to sell after the daemon has replaced an exchange stop
// that someone else cancelled or edited. It announces each cause once per position, as a one-off event
// and not an ongoing problem.
func (n *Notifier) announceReplacedStop(s *core.State) {
	notice := &n.stopNotice
	if s.Position.Qty == 0 {
		*notice = stopNotice{}
	}
	replaced := s.Protected() && !s.StopEdited() && s.Exit == ""
	if notice.cause == "" || !replaced || slices.Contains(notice.told, notice.cause) {
		return
	}
	notice.told = append(notice.told, notice.cause)
	n.post(Notification{
		Event:    StopReplaced,
		Position: s.Position.Qty.String(),
		Text: notice.cause + ", so it was placed again at " + n.price(s.Stop().Trigger) + ". To sell, run " +
			n.command("flatten") + " or use the dashboard's button. To sell half, run " +
			n.command("reduce") + " --keep 50%. If you sell or convert coins in the exchange's app " +
			"within ten minutes of a cancel, the agent books that as a sale of its position.",
	})
}

// command returns the command line that runs a subcommand on the agent.
func (n *Notifier) command(subcommand string) string {
	if n.inCluster {
		return "kubectl tau " + subcommand + " " + path.Base(n.about.Agent) + n.commandFlags
	}
	return "taud " + subcommand + " --agent " + path.Base(n.about.Agent) + n.commandFlags
}

// withResult adds what is left after a trade.
func (n *Notifier) withResult(m Notification, s *core.State) Notification {
	m.Position = s.Position.Qty.String()
	if s.Position.Qty == 0 {
		m.PnL = s.TradePnL.String()
	}
	if s.Position.Qty == 0 || m.Event == Sold {
		m.Text += " " + n.units.AfterSale(s)
	}
	return m
}

// announceDeniedPartialExit announces why a share to hold is denied. A strategy may repeat its share at every
// tick, so each reason is announced once for a position.
func (n *Notifier) announceDeniedPartialExit(part core.PartialExit, s *core.State) {
	if s.Position.Qty == 0 {
		n.partialExitDenials = nil
		return
	}
	if part.Denied == "" || slices.Contains(n.partialExitDenials, part.Denied) {
		return
	}
	n.partialExitDenials = append(n.partialExitDenials, part.Denied)
	wanted := "the strategy wanted to hold "
	if part.ByOwner {
		wanted = "you asked the agent to keep "
	}
	n.post(Notification{
		Event:    PartDenied,
		Reason:   string(part.Denied),
		Position: s.Position.Qty.String(),
		Text: explain.Sentences(wanted+explain.ShareHeld(part.KeepShare), explain.PartialExitDenied(part.Denied),
			n.holding(s)),
	})
}

// announceRules announces each rule that has begun to fire, at most once in quietTime. A firing
// rule is intended behavior, not a problem, so its end is not announced.
func (n *Notifier) announceRules(all []rules.Verdict, now time.Time) {
	for _, v := range all {
		fired := slices.ContainsFunc(n.rules, func(last rules.Verdict) bool {
			return last.Name == v.Name && !last.Blind
		})
		if v.Blind || fired || now.Sub(n.ruleAnnounced[v.Name]) < quietTime {
			continue
		}
		n.ruleAnnounced[v.Name] = now
		n.post(Notification{Event: Rule, Reason: v.Name, Text: explain.NotBuying(explain.Rule(&v))})
	}
	n.rules = append(n.rules[:0], all...)
}

// announceDay sends the summary of a UTC day at the first tick of a later day. The current day is
// recovered from the ledger, so a restart does not repeat the summary.
func (n *Notifier) announceDay(s loop.RunStatus, r *v1alpha1.Report) {
	if n.last.Tick == 0 || s.State.DayStart.Day <= n.last.DayStart.Day {
		return
	}
	last, lastErr := n.last.PnL(n.last.LastPrice)
	now, err := s.PnL()
	if lastErr != nil || err != nil {
		return // an overflow is an anomaly, which is announced
	}
	day := (now.Total - now.Today) - (last.Total - last.Today) // from one midnight to the next
	date := time.Unix(0, 0).UTC().AddDate(0, 0, int(n.last.DayStart.Day)).Format("2 Jan")
	text := fmt.Sprintf("On %s it %s. Its total PnL is %s. %s",
		date, n.units.Result(day, s.State.Capital), n.pnl(now.Total), n.holding(s.State))
	if old := status.OldPrice(&r.Position, r.Time().Time); old != "" {
		text += " The position is valued " + old + "."
	}
	for _, p := range n.problemsOf(r, time.Now()) {
		text += " " + p.text
	}
	n.post(Notification{
		Event:    Summary,
		Text:     text,
		PnL:      day.String(),
		TotalPnL: now.Total.String(),
		Position: s.State.Position.Qty.String(),
	})
}

// Started announces that the daemon leads, and is about to tick. A standby announces nothing.
// edit describes what an edit does to the position, or is empty.
func (n *Notifier) Started(s *core.State, edit string) {
	if n == nil {
		return
	}
	n.started = true
	n.advanceCursors() // A new ledger has an origin only now.
	if n.announcedHalt() != "" {
		n.rememberHalt("")
	}
	text := strings.TrimSpace(explain.Started(n.unclean) + " " + n.holding(s) + " " + edit)
	n.post(Notification{Event: Started, Text: text, Position: s.Position.Qty.String()})
}

// AppliesEdit notes that the run is about to end, and to start over with an edit that has waited.
func (n *Notifier) AppliesEdit() {
	if n != nil {
		n.appliesEdit = true
	}
}

// Stopped announces that the run has ended with err, which is nil after a signal. l is nil if there was
// no loop. Only the first call has an effect.
func (n *Notifier) Stopped(l *loop.Loop, err error) {
	if n == nil || n.ended {
		return
	}
	n.ended = true
	var m Notification
	if l != nil {
		n.announceTrades(l.State())
		n.announceKeptCoins(l.State())
		m.Position = l.State().Position.Qty.String()
		m.Text = " " + n.leaves(l.State())
	} else if n.last.Holds() {
		m.Position = n.last.Position.Qty.String()
		m.Text = " " + n.leaves(&n.last)
	}
	halt, halted := errors.AsType[*loop.HaltError](err)
	switch {
	case halted && halt.Reason == fault.HaltLedgerLocked: // the daemon that has the ledger speaks for the agent
		return
	case halted && halt.Reason == n.announcedHalt(): // a supervisor has restarted the daemon into the same halt
		return
	case halted:
		n.halt = halt.Reason
		m.alarm = &n.haltAlarm
		m.Event = Halted
		m.Reason = string(halt.Reason)
		m.Text = "Halted. " + n.haltText(halt, strings.TrimSpace(m.Text))
	case !n.started:
		return
	case err != nil:
		m.Event = Stopped
		m.Text = "Stopped by an error." + m.Text + " Check its log (" + err.Error() + ")."
	case n.appliesEdit:
		m.Event = Stopped
		m.Text = "The trade has ended, so the agent restarts with its new settings."
	default:
		m.Event = Stopped
		m.Text = explain.Stopped + m.Text
	}
	n.post(m)
}

// leaves describes what a daemon leaves behind when it stops.
func (n *Notifier) leaves(s *core.State) string {
	switch {
	case s.SaleRests():
		return n.holding(s) + " A sell order at " + n.price(s.Open.Limit) + " or more is still open, and no stop " +
			"protects the position now." + n.cancelAdvice(s.Open)
	case s.Protected():
		return n.holding(s) + " Only the stop order at " + n.price(s.Stop().Trigger) + " protects it now." +
			n.cancelAdvice(s.Open)
	case s.Open != nil && s.Open.ResendToken != "": // A transaction can't be cancelled.
		return n.holding(s) + " A transaction is not final yet, and nothing watches it now."
	case s.Open != nil:
		return n.holding(s) + " An order is still open, and nothing watches it now." + n.cancelAdvice(s.Open)
	case s.Position.Qty > 0:
		return n.holding(s) + " No stop protects it now."
	}
	return n.holding(s)
}

// cancelAdvice returns what to do about an order that outlives the daemon. A daemon can't tell a restart
// from a deletion, or from a change of the mode or the market.
func (n *Notifier) cancelAdvice(open *core.Intent) string {
	if open.ID == "" || n.about.Mode == string(v1alpha1.ModePaper) {
		return ""
	}
	return " If this agent will not run again, cancel the order " + open.ID + " at the exchange."
}
