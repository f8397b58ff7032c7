package backtest

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// event is a decoded record of the ledger that a rerun repeats. Of the bodies, only that of its kind is set.
type event struct {
	kind ledger.Kind
	ms   int64
	// clockStepMS is how far the wall clock has jumped since the record before.
	clockStepMS int64
	// leaf is set for a record with an order, whose ID derives from it.
	leaf ledger.Hash

	boot    *core.Boot
	tick    *core.Tick
	step    *recordedStep
	outcome *core.Outcome
	command *core.Command
	end     *core.Shutdown

	// stance, open and the two incidents are those of the recorded agent before the record.
	stance            stance
	open              *core.Intent
	pause, quarantine string
}

// recordedStep is a step record. It has a Mark and no Obs if it is a [core.StopCheck].
type recordedStep struct {
	core.Step
	Mark fixed.Value `json:"mark"`
}

// stance is what an agent holds and waits for. Two agents with the same stance have the same work to do.
type stance struct {
	holds, exits bool
	order        core.Side
	trigger      fixed.Value
}

func stanceOf(s *core.State) stance {
	found := stance{holds: s.Position.Qty > 0, exits: s.Exit != ""}
	if s.Open != nil {
		found.order = s.Open.Side
	}
	if s.Open != nil && !s.Open.IsSale() {
		found.trigger = s.Open.Trigger
	}
	return found
}

// decodeEvent decodes a record, before which the recorded agent had the books in before.
func decodeEvent(rec *records.Record, before *core.State) (e event, err error) {
	e = event{
		kind: rec.Kind, ms: rec.MS, stance: stanceOf(before), open: before.Open,
		pause: before.Incident(), quarantine: before.Quarantine.Incident,
	}
	switch rec.Kind {
	case ledger.KindBoot:
		e.boot = rec.Boot()
	case ledger.KindTick:
		e.tick, err = rec.NextTick()
	case ledger.KindStep:
		e.step = &recordedStep{}
		err = rec.Decode(e.step)
	case ledger.KindOutcome:
		e.outcome, err = records.As[core.Outcome](rec)
	case ledger.KindCommand:
		e.command, err = records.As[core.Command](rec)
	case ledger.KindShutdown:
		e.end, err = records.As[core.Shutdown](rec)
	}
	if err == nil && e.orders() {
		e.leaf = ledger.LeafOf(rec.Raw.Line)
	}
	return e, err
}

// orders reports whether the record submits or cancels an order.
func (e *event) orders() bool {
	if e.tick != nil {
		return e.tick.Act != nil || e.tick.Cancel != ""
	}
	return e.step != nil && (e.step.Act != nil || e.step.Cancel != "")
}

// answers reports whether the record is the venue's immediate response to an order. A cancel that gets no
// response has no record, so the next outcome may be that of a later query.
func (e *event) answers(order *event) bool {
	if e == nil || e.outcome == nil {
		return false
	}
	return order.open == nil || e.outcome.Result != core.Pending
}

// fillsStop reports whether the record is a fill of the exchange stop, and not of a sale that the
// stop was changed into.
func (e *event) fillsStop() bool {
	if e == nil || e.outcome == nil || e.outcome.BeginsSale() {
		return false
	}
	return len(e.outcome.Fills) > 0 && e.stance.trigger > 0 && e.outcome.Stop
}
