package agent

import (
	"cmp"
	"errors"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
)

// This file holds the rule for an edit during a trade: sizes are for the next buy, and exits are for
// now. Stops, holding times, valid risk rules and the RiskPolicy apply at once. These edits wait:
//
//   - The capital, which would move the stop price. The drawdown limit is a share of it, and waits
//     with it. Otherwise twice the capital with half the drawdown would sell.
//   - A position limit below the position, which would sell all of it.
//   - The specs. New ones start in the flat state and would sell, even if only a comment differs.
//   - The step of simulated prices. With another step the price would jump, perhaps past a stop.
//   - A switch to the built-in signal, which would sell by its own target and its tighter default
//     limits. Until then nothing proposes, and only the stops, the limits and the user sell. A
//     user's strategy takes over a position at once, because it sells only by proposing flat.
//
// The daemon buys nothing while an edit waits, and starts over with the manifest's settings once it
// is flat. Each boot record has the settings that are in force, so an edit waits through any number
// of restarts, and ends if it is undone.
//
// If the configured risk rules are invalid, the position keeps those of the last boot record.

// These name two of the edits that wait.
const (
	newSpecs      = "the new specs"
	builtInSignal = "the built-in signal"
)

// settings are the configuration and the specs that a run trades with.
type settings struct {
	config *config.Config
	specs  [contract.Count]core.Spec
	// sources are the price sources.
	sources []oracle.Source
	// waiting names the valid edits that apply only once the position is closed.
	waiting []string
	// configDeferred is the fault for which the position keeps its earlier risk rules, or nil.
	configDeferred error
	// specsLost is why the position can't keep the specs that opened it, and is sold, or nil.
	specsLost error
}

// activeSettings returns the settings of this run, and logs how they differ from the manifest's.
func (d *daemon) activeSettings(recovered *replay.Replayer) settings {
	active := d.keepEarlierRules(d.settingsAfter(recovered))
	was := d.replayed.lastBoot.Params.Strategy.Kind
	if is := d.Config.Strategy.Kind(); recovered.Boot != nil && was != is {
		d.log.Info("the strategy has changed", "from", cmp.Or(was, "signal"), "to", cmp.Or(is, "signal"),
			"position", recovered.State.Position.Qty.String())
	}
	d.warnOfRemovedFiles(&active)
	if active.specsLost != nil {
		d.log.Error(active.specsLost,
			"the specs that opened the position can't run with this version and these settings, so it is sold")
	}
	d.editNotice = explain.Sentences(active.describe(recovered)...)
	if d.editNotice != "" {
		d.log.Info("the settings have changed during a trade", "detail", d.editNotice)
	}
	return active
}

// settingsAfter returns the configured settings, except where the ledger's open position must keep
// those that opened it.
func (s *Setup) settingsAfter(head *replay.Replayer) settings {
	active := settings{config: new(*s.Config), specs: s.Texts, sources: s.Sources}
	state := &head.State
	if head.Boot == nil || state.Position.Qty == 0 && state.Open == nil {
		return active
	}
	active.deferBuiltInSignal(head.Boot)
	active.keepEarlierStep(state)
	active.keepEarlierCapital(head.Boot, state)
	active.keepEarlierPositionLimit(head.Boot, state)
	active.keepEarlierSpecs(head.Boot, state)
	if s.badSpecs != nil {
		active.dropNewSpecs()
	}
	return active
}

// dropNewSpecs is for bundled specs that only stand in. The agent never switches to them.
func (s *settings) dropNewSpecs() {
	s.waiting = slices.DeleteFunc(s.waiting, func(edit string) bool { return edit == newSpecs })
}

// deferBuiltInSignal turns the built-in signal off if a user's strategy opened the position.
func (s *settings) deferBuiltInSignal(last *core.Boot) {
	if was := last.Params.Strategy.Kind; was != "" && s.config.Strategy.Kind() == "" {
		s.config = s.config.WithoutSignal(was)
		s.waiting = append(s.waiting, builtInSignal)
	}
}

// keepEarlierCapital keeps the capital of the buy, and with it the drawdown limit.
func (s *settings) keepEarlierCapital(last *core.Boot, state *core.State) {
	p := &s.config.Params
	if p.Capital == state.Capital {
		return
	}
	s.waiting = append(s.waiting, "the capital of "+s.units().Money(p.Capital.String()))
	p.Capital = state.Capital
	// The limit is 0 if the boot record has a format that this version can't read.
	if was := last.Params.Risk.MaxDrawdownBps; was > 0 && was != p.Risk.MaxDrawdownBps {
		s.waiting = append(s.waiting, "the new drawdown limit")
		p.Risk.MaxDrawdownBps = was
	}
}

// keepEarlierPositionLimit keeps the position limit of the buy, if the position or the open buy
// exceeds the new one.
func (s *settings) keepEarlierPositionLimit(last *core.Boot, state *core.State) {
	size := state.Position.Qty
	if buy := state.Open; buy != nil && buy.Side == core.Buy {
		size = max(size, buy.Qty, buy.JoinsUpTo)
	}
	risk := &s.config.Params.Risk
	if was := cmp.Or(last.Params.Risk.MaxPositionQty, size); risk.MaxPositionQty < min(size, was) {
		s.waiting = append(s.waiting, "the position limit of "+s.units().Quantity(risk.MaxPositionQty.String()))
		risk.MaxPositionQty = was
	}
}

// keepEarlierSpecs uses the specs of the last boot record, which opened the position. The
// RiskPolicy and the proof check only the configured specs, because no others can buy.
func (s *settings) keepEarlierSpecs(last *core.Boot, state *core.State) {
	if state.Specs == core.SpecDigests(s.specs) {
		return
	}
	earlier, err := engine.Embedded(last.Specs)
	if err == nil {
		err = errors.Join(s.config.Params.CheckStallLimit(earlier.LongHold()), earlier.Restore(state.Words))
	}
	if err != nil {
		s.specsLost = err
		return
	}
	s.waiting = append(s.waiting, newSpecs)
	s.specs = last.Specs
}

// keepEarlierRules uses the rules of the last boot record if the configured ones are invalid or
// damaged, or if --specs-dir was forgotten.
func (d *daemon) keepEarlierRules(active settings) settings {
	c := active.config
	forgotten := d.checkSpecsDirGiven()
	if forgotten != nil {
		active.dropNewSpecs()
	}
	active.configDeferred = cmp.Or(c.BadRules, forgotten, d.checkRuleFilesIntact())
	if active.configDeferred == nil {
		return active
	}
	d.log.Info("a rule is invalid or missing; the position keeps the earlier rules until the next start")
	c.Params.OwnerRules = d.replayed.lastBoot.Params.OwnerRules
	return active
}

// startOverWhenFlat returns an observer that restarts the run once the position is closed, if a part
// of the manifest does not apply yet. New specs also wait for the cooldown and the failure echo to
// end, because they would reset them.
func (d *daemon) startOverWhenFlat(active settings) loop.Observer {
	if active.configDeferred == nil && len(active.waiting) == 0 {
		return loop.Observer{}
	}
	awaitsCooldown := active.configDeferred != nil || slices.Contains(active.waiting, newSpecs)
	return loop.Observer{Tick: func(e *loop.TickEvent) {
		s := e.State
		flat := s.Position.Qty == 0 && s.Open == nil && !e.Reconciling && !s.Kernel.Holding
		cooling := s.CooldownLeft() > 0 || s.Echo.Left > 0
		if !flat || s.BurnArmed || awaitsCooldown && cooling {
			return
		}
		d.log.Info("the agent is flat: starting over with the new configuration")
		d.notifier.AppliesEdit()
		d.appliesEdit = true
		d.stopLoop(errRestart)
	}}
}

// describeSpecs identifies the specs and the rule files for a report.
func (s *settings) describeSpecs() *v1alpha1.SpecsReport {
	texts := textsOf(&s.specs)
	r := &v1alpha1.SpecsReport{Digest: core.DigestOfSpecs(core.SpecDigests(s.specs)), Bundled: texts.Bundled()}
	for _, file := range replay.RuleFiles(s.config.Params.OwnerRules) {
		r.RuleFiles = append(r.RuleFiles, v1alpha1.RuleFile(file))
	}
	r.RuleFileCount = new(int32(len(r.RuleFiles)))
	return r
}
