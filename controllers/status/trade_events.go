package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// This file makes the Events about an agent's trading, in the daemon's words. Trades come from a
// short list on the Lease. Warnings follow from the reported state, so no trade can displace one.

// reachedLimits are the limits that an agent uses up, the most lasting one first. The drawdown limit
// is not among them, because it begins a quarantine.
var reachedLimits = []string{string(reason.MaxTotalLoss), string(reason.MaxDailyLoss), string(reason.MaxTradesPerDay)}

var tradeReasons = []string{v1alpha1.EventBought, v1alpha1.EventSold, v1alpha1.EventBurned, v1alpha1.EventWrittenOff}

// Trading returns the Events for new trades, a halt, a request for approval, warnings about the settings, a
// reached limit and a new quarantine, and notes them in next. The caller stores next before it records the
// Events, so a restart repeats none.
func Trading(o *plan.Observed, next *v1alpha1.TauDaemonStatus) (events []Event) {
	recorded := &next.RecordedEvents
	if o.Lease != nil {
		events = newTrades(v1alpha1.TradeEventsOf(o.Lease.Annotations), recorded)
	}
	r := o.ReportState.Current()
	if r == nil {
		return events
	}
	events = append(events, haltEvents(o, r, next)...)
	events = append(events, newBuyRequest(o.TauDaemon, r.BuyRequest, recorded)...)
	events = append(events, newSettingWarnings(r, o.PodDigest(), recorded)...)
	before := o.TauDaemon.Status.Quarantine
	if q := next.Quarantine; q != nil && (before == nil || before.Incident != q.Incident) {
		message := blockNotice(r, string(reason.Quarantined), quarantineCause(r))
		message += " " + capitalized(quarantineEnd(o.TauDaemon, r)) + "."
		events = append(events, Event{warning, EventQuarantined, "Quarantine", message})
	}
	i := slices.IndexFunc(reachedLimits, r.HasBlock)
	switch {
	case i >= 0 && recorded.Limit != reachedLimits[i]:
		recorded.Limit = reachedLimits[i]
		message := blockNotice(r, recorded.Limit, "the limit "+recorded.Limit+" is reached")
		events = append(events, Event{warning, EventLimitReached, "BlockBuys", message})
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
		events = append(events, Event{normal, e.Reason, fmt.Sprintf("Trade%d.%d", e.Epoch, e.Number), e.Message})
	}
	return events
}

// newBuyRequest returns the Event for a request that has had none, and notes it in recorded. The
// Event omits the strategy's reason. That text is untrusted, and must not stand next to a command
// that the user is asked to paste.
func newBuyRequest(td *v1alpha1.TauDaemon, r *v1alpha1.BuyRequest, recorded *v1alpha1.RecordedEvents) []Event {
	if r == nil || r.Approved || r.ID == recorded.BuyRequest {
		return nil
	}
	recorded.BuyRequest = r.ID
	message := fmt.Sprintf("A buy of %s at about %s waits for your approval until %s. To approve it, run "+
		"kubectl tau approve %s %s. To see its terms and the strategy's reason first, run kubectl tau status %[4]s.",
		plan.Coins(td, r.Quantity), plan.Price(td, r.Price), r.Expires.UTC().Format("2 Jan 15:04:05 UTC"),
		td.Name, r.ID)
	return []Event{{normal, EventApprovalRequested, "AwaitApproval", message}}
}

// newSettingWarnings returns one Event with the daemon's warnings about its settings, unless the
// pod's template has had that Event. Only a running daemon counts, because a new pod that is halted
// may repeat the report of the daemon before it.
func newSettingWarnings(r *v1alpha1.Report, template string, recorded *v1alpha1.RecordedEvents) []Event {
	if r.Phase != v1alpha1.PhaseRunning || recorded.SettingWarnings == template {
		return nil
	}
	if len(r.SettingWarnings) == 0 {
		recorded.SettingWarnings = "" // An edit that brings the last warnings back gets an Event again.
		return nil
	}
	recorded.SettingWarnings = template
	message := "The agent runs, but may not trade as you expect."
	for _, text := range r.SettingWarnings {
		if !strings.HasPrefix(text, "spec.") { // The name of a field keeps its case.
			text = capitalized(text)
		}
		message += " " + text + "."
	}
	return []Event{{warning, EventSettingWarning, "CheckSettings", message}}
}

// blockNotice returns the daemon's sentences about a block. A report lacks them before the first tick,
// and at its size limit. The clause cause then stands in.
func blockNotice(r *v1alpha1.Report, code, cause string) string {
	b := v1alpha1.Block{Message: cause}
	for _, reported := range r.Blocks {
		if reported.Code == code && reported.Message != "" {
			b = reported
		}
	}
	return cmp.Or(b.Notice, fault.NotBuying(b.Cause())+".")
}
