package story

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// This file tells the states that ticks show: faults of sources and of the strategy, quarantines and blocks.
// A tick has no record of what changed, so each tick's states are compared with those of the tick before.

// state identifies a lasting state. It has no text, because most ticks change nothing.
type state struct {
	kind Kind
	// code is that of a block, and name that of a source or a rule.
	code reason.Code
	name string
	// since is the first tick of a quarantine.
	since uint64
	// sale is true if the block is that of a pending exit, and not of buys.
	sale bool
}

// openState is a state that has not ended, with the entry of its beginning.
type openState struct {
	state
	entry Entry
	// incident is the ID that a quarantine has now.
	incident string
	// inferred is true for a block that a tick shows only if no other one comes first.
	inferred bool
}

// outlastsDaemon reports whether a state is known to apply while no daemon ticks.
func (s *state) outlastsDaemon() bool {
	return s.kind == Quarantined ||
		s.kind == Blocked && !s.sale && fault.Of(s.code).Command == string(controlcmd.Resume)
}

// states has the states that have not ended, oldest first.
type states struct {
	open []openState
	// now has those of the current tick. The first exact of them can't be hidden by others.
	now   []state
	exact int
	// faults are those of the current tick's sources.
	faults explain.SourceFaults
}

func (t *teller) takeTick(rec *records.Record) error {
	tick, err := rec.Glance()
	if err != nil {
		return err
	}
	t.followRequest(t.request.AfterTick(tick))
	t.tick = tick.Tick
	t.silent = tick.Facts.WantWhy == reason.StrategySilent
	t.story.Price = cmp.Or(tick.Facts.Price, t.story.Price)
	t.findStates(tick)
	t.endStates(tick)
	if err := t.beginStates(tick); err != nil {
		return err
	}
	if next, ok := t.request.Next(tick); ok {
		t.request = next
		t.tell(Entry{Kind: Approval, Code: "requested", Message: explain.Sentences(t.units.Request(tick.Request))})
	}
	return nil
}

// findStates lists the states of a tick.
func (t *teller) findStates(tick *core.Tick) {
	s := &t.states
	f, o := tick.Facts, tick.Obs
	s.now = s.now[:0]
	if f.Fresh.Quorum < len(o.Quotes) {
		s.faults = t.units.SourceFaults(t.units.Freshness, o.Quotes, o.MS)
		for i := range s.faults {
			s.now = append(s.now, state{kind: SourceDown, name: s.faults[i].Name})
		}
	}
	if t.strategyDown(o) {
		s.now = append(s.now, state{kind: StrategyDown})
	}
	if tick.Quarantine.Active {
		s.now = append(s.now, state{kind: Quarantined, since: tick.Quarantine.Since})
	}
	for i := range f.Rules {
		s.now = append(s.now, state{kind: Blocked, code: reason.OwnerRule, name: f.Rules[i].Name})
	}
	for _, b := range o.Blocks {
		s.addBlock(b.Code, true)
	}
	latch := &t.books().Latch
	s.addBlock(reason.Paused, latch.PausedByUser())
	s.addBlock(reason.OrderUnrecorded, latch.Unrecorded != "")
	s.addBlock(reason.ManualSale, latch.ManualSale)
	s.addBlock(reason.CoinSplit, latch.Split)
	s.addBlock(reason.Flatten, latch.Flattened)
	s.addBlock(reason.OutsideTradingHours, o.Closed != "")
	s.addBlock(reason.StalePrices, !f.Fresh.OK && !tick.Quarantine.Active)
	if t.saleWaits(tick) {
		s.now = append(s.now, state{kind: Blocked, code: tick.Denied, sale: true})
	}
	s.exact = len(s.now)
	s.addBlock(f.Risk.NoEntry, inferable(f.Risk.NoEntry))
	if tick.Position == 0 {
		first := tick.FirstBlock()
		s.addBlock(first, inferable(first) && (first != reason.RiskLimit || !tick.Quarantine.Active))
	}
}

// saleWaits reports whether something keeps the agent from a sale, other than that very sale in flight.
func (t *teller) saleWaits(tick *core.Tick) bool {
	if tick.Exit == "" || tick.Denied == "" || tick.Position == 0 || tick.Cancel != "" {
		return false
	}
	open := t.books().Open
	selling := open != nil && open.Side == core.Sell && (open.Trigger == 0 || open.IsSale())
	return !selling || tick.Obs.Unresolved != nil
}

// addBlock adds a block if it applies, unless it is a normal part of trading, such as the cooldown.
func (s *states) addBlock(code reason.Code, applies bool) {
	if !applies || code == "" || fault.Of(code).Block == fault.Trade {
		return
	}
	if block := (state{kind: Blocked, code: code}); !slices.Contains(s.now, block) {
		s.now = append(s.now, block)
	}
}

// inferable reports whether a block needs an entry if a tick names it. Quarantines tell their side effects,
// and findStates has a more exact sign of the others.
func inferable(code reason.Code) bool {
	switch code {
	case reason.Quarantined, reason.FailureEcho, reason.AnomalyDetected, reason.StalePrices, reason.OwnerRule,
		reason.Paused, reason.Flatten, reason.OutsideTradingHours:
		return false
	default:
		return true
	}
}

// strategyDown reports whether the last request to the strategy has failed.
func (t *teller) strategyDown(o *core.Observation) bool {
	asked := o.Proposal != nil && (!o.Response.Awaited || o.Response.Overdue) && !o.Response.NoCandle
	if asked {
		return o.Proposal.Missing != ""
	}
	return t.boot.Params.Strategy.Kind != "" &&
		slices.ContainsFunc(t.states.open, func(s openState) bool { return s.kind == StrategyDown })
}

// hidden reports whether a state may still apply although the tick does not show it.
func (s *openState) hidden(tick *core.Tick) bool {
	if s.code == reason.StalePrices && !s.sale {
		return !tick.Facts.Fresh.OK
	}
	if !s.inferred {
		return false
	}
	first := tick.FirstBlock()
	return !tick.Facts.Fresh.OK || first != "" && fault.Of(first).Block != fault.Trade
}

func (t *teller) endStates(tick *core.Tick) {
	t.states.open = slices.DeleteFunc(t.states.open, func(s openState) bool {
		if slices.Contains(t.states.now, s.state) || s.hidden(tick) {
			return false
		}
		t.tell(Entry{
			Kind: endOf[s.kind], Code: s.entry.Code, Message: s.allClear(), LastedMS: max(t.ms-s.entry.MS, 1),
		})
		return true
	})
}

// allClear returns the sentence that announces the end of a state.
func (s *state) allClear() string {
	switch {
	case s.kind == Quarantined:
		return fault.Of(reason.Quarantined).AllClear
	case s.kind == SourceDown:
		return "Source " + s.name + " has a good price again."
	case s.kind == StrategyDown:
		return "The strategy responds again."
	case s.sale:
		return "This no longer holds back the sale: " + named(s.code) + "."
	case s.code == reason.OwnerRule:
		return "Rule " + s.name + " no longer blocks buys."
	}
	return cmp.Or(fault.Of(s.code).AllClear, "This no longer blocks buys: "+named(s.code)+".")
}

// named returns the cause of a code in words, and then the code.
func named(code fault.Code) string {
	return explain.WithDetail(cmp.Or(fault.Of(code).Cause, "an earlier reason"), string(code))
}

func (t *teller) beginStates(tick *core.Tick) error {
	all := &t.states
	for i, s := range all.now {
		at := slices.IndexFunc(all.open, func(open openState) bool { return open.state == s })
		if at >= 0 {
			t.escalate(&all.open[at], tick)
			continue
		}
		e, err := t.beginning(s, tick)
		if err != nil {
			return err
		}
		all.open = append(all.open, openState{s, t.tell(e), tick.Quarantine.Incident, i >= all.exact})
	}
	return nil
}

// escalate tells of a further fault that has given a quarantine a new incident.
func (t *teller) escalate(s *openState, tick *core.Tick) {
	q := &tick.Quarantine
	if s.kind != Quarantined || s.incident == q.Incident {
		return
	}
	s.incident = q.Incident
	cause, detail := t.units.QuarantineCauseAt(tick)
	e := t.tell(Entry{Kind: Escalated, Code: string(q.Reason), Detail: detail,
		Message: explain.Sentences("only you can release the quarantine now, because " + cause)})
	s.entry.Message = explain.NotBuying(explain.Quarantined(cause))
	s.entry.Detail = e.Detail
}

// beginning returns the entry of a state that a tick is the first to show.
func (t *teller) beginning(s state, tick *core.Tick) (Entry, error) {
	e := Entry{Kind: s.kind, Code: cmp.Or(s.name, string(s.code))}
	switch {
	case s.kind == Quarantined:
		return t.quarantine(tick)
	case s.kind == SourceDown:
		down := t.states.faults.Of(s.name)
		e.Message = explain.Sentences(explain.SourceFaults{*down}.Unquoted())
		e.Detail = down.Failure
	case s.kind == StrategyDown:
		e.Message = explain.Sentences(fault.Of(fault.StrategyDown).Statement())
		e.Detail = tick.Obs.Proposal.Missing
	case s.sale:
		e.Code = "sale " + e.Code
		e.Message, e.Detail = t.units.SaleWaits(tick)
	case s.code == reason.OwnerRule:
		e.Code = "rule " + s.name
		for i := range tick.Facts.Rules {
			if rule := &tick.Facts.Rules[i]; rule.Name == s.name {
				e.Message = explain.NotBuying(explain.Rule(rule))
			}
		}
	default:
		b := t.units.BlockAt(s.code, tick, &t.boot.Params, t.books())
		e.Message = cmp.Or(t.lossLimit(s.code), explain.NotBuying(b.Message))
		e.Detail = b.Detail
	}
	return e, nil
}

// lossLimit returns the notice of a loss limit that blocks buys, with its amounts, and "" for another block.
func (t *teller) lossLimit(code reason.Code) string {
	budget := t.books().BudgetStatus(&t.boot.Params, t.ms)
	return status.DescribeBudget(t.units, budget, time.UnixMilli(t.ms).UTC()).NotBuying(code)
}

// quarantine returns the entry of a tick's quarantine. Only the tick that found the fault has its figures,
// and that tick may be long before the period.
func (t *teller) quarantine(tick *core.Tick) (Entry, error) {
	q := tick.Quarantine
	if found := incidentTick(&q); found != tick.Tick {
		first, err := t.readTick(found)
		if err != nil {
			return Entry{}, err
		}
		if first != nil && first.Quarantine.Incident == q.Incident { // Otherwise it was pruned.
			tick = first
		}
	}
	cause, detail := t.units.QuarantineCauseAt(tick)
	return Entry{
		Kind: Quarantined, Tick: tick.Tick, Code: string(q.Reason), Detail: detail,
		Message: explain.NotBuying(explain.Quarantined(cause)),
	}, nil
}

// incidentTick returns the number of the tick that gave a quarantine its incident.
func incidentTick(q *core.Quarantine) uint64 {
	number, err := strconv.ParseUint(strings.TrimPrefix(q.Incident, "q"), 10, 64)
	if err != nil {
		return q.Since
	}
	return number
}
