package notify

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// narrator tells the user at a terminal every notification, and four things that are not worth a
// message to a phone: the limits at the start, the first signal, orders without a fill, and
// refused buys. A nil narrator tells nothing.
type narrator struct {
	log   logr.Logger
	units explain.Units
	// told holds the causes of the refusals since the last fill.
	told []reason.Code
	// refusal describes the latest refusal. It is printed once the tick's report supplies the
	// amounts.
	refusal string
	// toldSignal is set once the first signal has been told.
	toldSignal bool
}

// NewNarrating is New for a daemon on a terminal. It also logs each notification, even without
// receivers. Writing to log must never wait.
func NewNarrating(ctx context.Context, c *config.Config, shared *Shared, log logr.Logger) *Notifier {
	n := NewActive(ctx, c, shared, log)
	n.narrator = &narrator{log: log, units: n.units}
	return n
}

// Introduce narrates what is traded and what may be lost. p holds the limits in force.
func (n *Notifier) Introduce(c *config.Config, p *core.Params) {
	if n == nil {
		return
	}
	text := strings.TrimSpace(n.about.Mode+" trading "+n.about.Market) + " with " + n.units.Money(p.Capital.String())
	if c.SimulatedPrices() {
		text += " on simulated prices"
	}
	n.narrator.say(explain.Sentences(text, lossLimits(n.units, p)))
}

func lossLimits(u explain.Units, p *core.Params) string {
	if !p.Budget.IsSet() {
		return "it has no daily or total loss limit"
	}
	return fmt.Sprintf("its loss limits are %s in 24 hours and %s in all",
		u.Money(p.Budget.PerDay.String()), u.Money(p.Budget.Total.String()))
}

func (n *narrator) say(text string) {
	if n != nil {
		n.log.Info(strings.ReplaceAll(text, "\n", " "))
	}
}

// tell prints a notification. It leaves out the end of a quarantine, which the Reporter logs, even
// for a quarantine that was too short for a notification.
func (n *narrator) tell(m *Notification) {
	if m.Event != Resolved || m.Reason != string(reason.Quarantined) {
		n.say(m.Text)
	}
}

// noteOutcome tells an outcome that is not announced as a trade. It leaves out the placing and
// cancelling of the exchange stop, which a trailing stop repeats all day.
func (n *narrator) noteOutcome(out *core.Outcome) {
	movesStop := out.Stop && (out.Result == core.Pending || out.Result == core.Cancelled)
	switch {
	case n == nil, isBurn(out):
	case len(out.Fills) > 0:
		n.told = nil
	case !movesStop:
		n.say(n.units.Outcome(out))
	}
}

// noteTick saves why a tick's buy was denied, for printing. Each cause is saved only once between
// two fills.
func (n *narrator) noteTick(e *loop.TickEvent) {
	if n == nil {
		return
	}
	t := core.NewTick(e.Obs, &e.Verdicts, e.State, e.Decision)
	code := explain.RefusalCode(&t)
	if n.tellFirstSignal(e, &t) && code == reason.StaleCandle {
		return
	}
	if t.Request != nil || slices.Contains(n.told, code) { // a request has its own notification
		return
	}
	if why := n.units.Refusal(&t); why != "" {
		n.told = append(n.told, code)
		n.refusal = why
	}
}

// tellFirstSignal prints the first signal, to show that the agent works even if its next candle or
// proposal is a day away. It reports whether it did so for t.
func (n *narrator) tellFirstSignal(e *loop.TickEvent, t *core.Tick) bool {
	if n.toldSignal || !t.Facts.Fresh.OK {
		return false
	}
	signal := n.units.Signal(t)
	next := status.NextCandle(e.NextCandle())
	switch got := t.Obs.Proposal; {
	case e.Boot.Params.Strategy.Kind == core.Inbox:
	case e.NextCandle().UnixMilli() <= t.Obs.MS, e.State.Strategy.Awaits(), got != nil && got.Missing != "":
		return false // The signal is yet to come.
	case got == nil:
		signal = "the strategy already decided on the latest candle in an earlier run"
	}
	n.toldSignal = true
	if next != "" && !e.State.Holds() && t.Request == nil {
		next += ", and the agent buys nothing until it has seen that candle"
	}
	price := fmt.Sprintf("%d of %d sources agree on %s",
		t.Facts.Fresh.Quorum, len(t.Obs.Quotes), n.units.Price(t.Facts.Price.String()))
	n.say(explain.Sentences(price, signal, next))
	return true
}

// tellRefusal prints why a buy was denied, if noteTick has saved a reason.
func (n *narrator) tellRefusal(r *v1alpha1.Report) {
	if n == nil || n.refusal == "" || len(n.told) == 0 {
		return
	}
	losses := status.LossesOf(n.units, r, r.Time().UTC())
	why := cmp.Or(losses.NotBuying(n.told[len(n.told)-1]), "not buying, because "+n.refusal)
	n.say(explain.Sentences("the strategy wants to buy", why))
	n.refusal = ""
}
