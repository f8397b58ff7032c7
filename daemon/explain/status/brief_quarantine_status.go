package status

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

// briefRows makes ten lines, with the headline and the row that names --details.
const briefRows = 8

// The status of a quarantined agent always has the essentialTopics, and never the routineTopics. It
// has the figureTopics if all else fits.
var (
	essentialTopics = []string{"stale", "cause", "to do", "quarantine", "position", "exchange stop"}
	figureTopics    = []string{"equity", "price", "open PnL"}
	routineTopics   = []string{
		"realized PnL", "PnL today", "capital", "loss limits", "remainder", "partial sale", "archive", "specs",
		"rule file", "rule files", "account check", "pod",
	}
)

// brief reports whether the status is cut down to what a worried user needs.
func (a *Agent) brief() bool { return a.Quarantine != nil && !a.Details }

// Shorten returns the rows to print. Those are all, unless the agent is quarantined. A last row
// then names --details, and counts any warnings that did not fit.
func (a *Agent) Shorten(rows []Row) []Row {
	if !a.brief() {
		return rows
	}
	rows = slices.DeleteFunc(joined(rows), func(r Row) bool { return slices.Contains(routineTopics, r.Topic) })
	for _, topic := range figureTopics {
		if len(rows) > briefRows {
			rows = slices.DeleteFunc(rows, func(r Row) bool { return r.Topic == topic })
		}
	}
	more := a.Command("status", "--details")
	if excess := len(rows) - briefRows; excess > 0 {
		more = fmt.Sprintf("not all warnings fit here; see %d more with %s", excess, more)
	}
	for i := len(rows) - 1; i >= 0 && len(rows) > briefRows; i-- {
		if !slices.Contains(essentialTopics, rows[i].Topic) {
			rows = slices.Delete(rows, i, i+1)
		}
	}
	return append(rows, Row{"details", more})
}

// joined returns one row for each topic and its continuations.
func joined(rows []Row) (all []Row) {
	for _, r := range rows {
		if r.Topic == "" && len(all) > 0 {
			all[len(all)-1].Text += "; " + r.Text
		} else {
			all = append(all, r)
		}
	}
	return all
}

// addQuarantine adds what the verdict has not told of the quarantine's cause and its end.
func (a *Agent) addQuarantine(t *table) {
	q := a.Quarantine
	if q == nil || a.omits(reason.Quarantined) {
		return
	}
	cause := "because " + QuarantineCause(q)
	switch {
	case a.Details:
		t.add("quarantine", fmt.Sprintf("%s (%s, at tick %d)", cause, q.Reason, q.SinceTick), q.FaultState(),
			a.QuarantineEnd())
	case !a.omits(reason.Code(q.Reason)):
		t.add("quarantine", cause, q.FaultState(), a.QuarantineEnd())
	case !a.omits(reason.CoinsMissing): // That verdict also says how the quarantine ends.
		t.add("quarantine", a.QuarantineEnd())
	}
}

// QuarantineEnd describes how the quarantine ends. a.Quarantine must not be nil.
func (a *Agent) QuarantineEnd() string {
	switch q := a.Quarantine; {
	case q.Reason == string(core.OrderAmbiguous) && a.UnresolvedOrder != nil:
		return "it cannot end until the order has a final status"
	case a.Position.Missing != "" && q.Reason != string(core.PositionGone):
		return writeOffSoon
	case q.Release == v1alpha1.ReleaseManual:
		return a.Command("resume", "--incident", q.Incident) + " " + explain.Release(core.AnomalyCode(q.Reason))
	default:
		return "it ends automatically once the fault is over"
	}
}

// QuarantineCause returns a clause with the fault that began a quarantine, and its figures if they are known.
func QuarantineCause(q *v1alpha1.QuarantineStatus) string {
	return cmp.Or(q.Cause, explain.QuarantineCause(core.AnomalyCode(q.Reason), q.Spec, q.Invariant))
}
