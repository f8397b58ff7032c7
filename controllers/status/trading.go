package status

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	wording "github.com/taudaemon/taudaemon/daemon/explain/status"
)

// This file makes the Events about an agent's trading, in the daemon's words. Trades come from a
// short list on the Lease. Warnings follow from the reported state, so no trade can displace one.

// reachedLimits are the limits that an agent uses up, the most lasting one first. The drawdown limit
// is not among them, because it begins a quarantine.
var reachedLimits = []reason.Code{reason.MaxTotalLoss, reason.MaxDailyLoss, reason.MaxTradesPerDay}

var tradeReasons = []string{v1alpha1.EventBought, v1alpha1.EventSold, v1alpha1.EventBurned, v1alpha1.EventWrittenOff}

// Trading returns the Events for new trades, a reached limit and a new quarantine, and notes them in
// next. The caller stores next before it records the Events, so a restart repeats none.
func Trading(o *plan.Observed, next *v1alpha1.TauDaemonStatus) (events []Event) {
	recorded := &next.RecordedEvents
	if o.Lease != nil {
		events = newTrades(v1alpha1.TradeEventsOf(o.Lease.Annotations), recorded)
	}
	r := o.ReportState.Current()
	if r == nil {
		return events
	}
	before := o.TauDaemon.Status.Quarantine
	if q := next.Quarantine; q != nil && (before == nil || before.Incident != q.Incident) {
		events = append(events, Event{warning, "Quarantined", "Quarantine", blockNotice(o, reason.Quarantined)})
	}
	i := slices.IndexFunc(reachedLimits, func(code reason.Code) bool { return r.HasBlock(string(code)) })
	switch {
	case i >= 0 && recorded.Limit != string(reachedLimits[i]):
		recorded.Limit = string(reachedLimits[i])
		events = append(events, Event{warning, "LimitReached", "BlockBuys", blockNotice(o, reachedLimits[i])})
	case r.Ticked() && r.Blocked().Code == "": // Another block, such as stale prices, can hide a limit.
		recorded.Limit = ""
	}
	return events
}

// newTrades returns the Events for the trades after the recorded one, and advances recorded.
func newTrades(listed []v1alpha1.TradeEvent, recorded *v1alpha1.RecordedEvents) (events []Event) {
	for _, e := range listed {
		if e.Epoch > recorded.Epoch {
			recorded.Epoch = e.Epoch
			recorded.Number = 0
		}
		if e.Epoch < recorded.Epoch || e.Number <= recorded.Number || !slices.Contains(tradeReasons, e.Reason) {
			continue
		}
		if e.Number > recorded.Number+1 {
			e.Message += " Some earlier orders have no Event. kubectl tau trades lists all trades."
		}
		recorded.Number = e.Number
		// The recorder merges Events that differ only in their message, so the action names the trade.
		events = append(events, Event{normal, e.Reason, fmt.Sprintf("Trade%d.%d", e.Epoch, e.Number), e.Message})
	}
	return events
}

// blockNotice returns the daemon's sentences about a block of the current report. A report lacks them
// before the first tick, and if it was shortened.
func blockNotice(o *plan.Observed, code reason.Code) string {
	td := o.TauDaemon
	r := o.ReportState.Current()
	b := v1alpha1.Block{Code: string(code), Message: explain.Reason(code)}
	if code == reason.Quarantined {
		b.Message = quarantineCause(r.Quarantine)
		b.Remedy = quarantineEnd(td, r.Quarantine)
	}
	for _, reported := range r.Blocks {
		if reported.Code == b.Code && reported.Message != "" {
			b = reported
		}
	}
	losses := wording.LossesOf(explain.UnitsOf(string(td.Spec.Market)), r, r.Time().UTC())
	text, remedy := wording.BlockNotice(b, &losses, "kubectl tau resume "+td.Name)
	if remedy != "" {
		text += " " + explain.Sentences(remedy)
	}
	return text
}
