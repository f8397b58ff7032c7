package story

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// This file compares the settings of two boot records, and names them as the manifest does.

// setting is a field of the manifest, or a rule, a spec or a source. A setting that is off has no value.
type setting struct {
	name, value string
	// opaque is true if the value is only good for a comparison, as a digest is.
	opaque bool
}

// UnrecordedEdit is the clause for an edit that shows only in the manifest's digest.
const UnrecordedEdit = "changed a setting that the ledger does not record"

// Changes returns a clause on what an edit between two boot records did, such as "added rule calm", or "".
func Changes(before, after *core.Boot) string {
	if hadDefaultHoldingLimit(before, after) {
		before = new(*before)
		before.Params.Risk.MaxPositionTicks = agentspec.NoHoldingLimit
	}
	changes := compare(settingsOf(before), settingsOf(after), before.LogicVersion == after.LogicVersion)
	if changes == nil && before.Version == after.Version && before.Config != after.Config {
		return UnrecordedEdit
	}
	return explain.List(changes)
}

// hadDefaultHoldingLimit reports whether both records are of a manifest without a holding limit, for which
// older releases recorded the highest limit that a manifest can set.
func hadDefaultHoldingLimit(before, after *core.Boot) bool {
	return records.CapsHolding(before) &&
		before.Params.Risk.MaxPositionTicks == agentspec.MostHoldingTicks &&
		after.Params.Risk.MaxPositionTicks == agentspec.NoHoldingLimit
}

// describeEdit returns sentences on what differs between two boot records, or "".
func describeEdit(before, after *core.Boot) string {
	changes := Changes(before, after)
	switch upgraded := before.Version != after.Version; {
	case upgraded && changes == "":
		return "The daemon went from version " + before.Version + " to " + after.Version + "."
	case upgraded:
		return "The daemon went from version " + before.Version + " to " + after.Version + ". That or an edit " +
			changes + "."
	case changes != "":
		return "An edit " + changes + "."
	}
	return ""
}

// compare returns a clause for each change. Another release may not record a setting at all, so one that is
// on in only one record counts only if both have the same format.
func compare(before, after []setting, sameFormat bool) (changes []string) {
	valueIn := func(all []setting, name string) string {
		if i := slices.IndexFunc(all, func(s setting) bool { return s.name == name }); i >= 0 {
			return all[i].value
		}
		return ""
	}
	for _, s := range after {
		switch was := valueIn(before, s.name); {
		case was == s.value || s.value == "" || was == "" && !sameFormat:
		case s.opaque && was == "":
			changes = append(changes, "added "+s.name)
		case s.opaque:
			changes = append(changes, "changed "+s.name)
		case was == "":
			changes = append(changes, "set "+s.name+" to "+s.value)
		default:
			changes = append(changes, "changed "+s.name+" from "+was+" to "+s.value)
		}
	}
	for _, s := range before {
		if sameFormat && s.value != "" && valueIn(after, s.name) == "" {
			changes = append(changes, "removed "+s.name)
		}
	}
	return changes
}

// settingsOf returns the settings of a boot record. It inverts config.newParams, so a default counts as set.
func settingsOf(b *core.Boot) []setting {
	p := &b.Params
	all := fieldsOf(b)
	if p.Strategy.Kind == "" {
		all = append(all,
			field("strategy.signal.bandWindow", p.Signal.BandWindow),
			field("strategy.signal.bandBps", p.Signal.BandBps),
			field("strategy.signal.targetBps", p.Signal.TargetBps),
			field("strategy.signal.trendWindow", p.Signal.TrendWindow),
			field("strategy.signal.volumeWindow", p.Signal.VolumeWindow),
			field("strategy.signal.minVolume", p.Signal.MinVolume))
	}
	all = append(all,
		setting{"strategy", cmp.Or(p.Strategy.Kind+p.Strategy.Digest, "signal"), true},
		setting{"the API key", b.KeyDigest, true},
		optional("ledger.archive.secretRef.name", b.Archive))
	if len(p.Risk.ProfitByAge) > 0 {
		all = append(all, setting{"risk.takeProfitAfter", fmt.Sprint(p.Risk.ProfitByAge), true})
	}
	for i := range p.OwnerRules {
		rule := &p.OwnerRules[i]
		all = append(all, setting{"rule " + rule.Name, strconv.FormatBool(rule.Exit) + rule.Spec, true})
	}
	for i, source := range b.Oracle.Sources {
		value := fmt.Sprint(source)
		if i < len(p.Freshness.MaxAgeMS) {
			value += duration(p.Freshness.MaxAgeMS[i])
		}
		all = append(all, setting{"price source " + source.Name, value, true})
	}
	for _, spec := range b.Specs {
		all = append(all, setting{"the Tau spec " + spec.Name, spec.Digest, true})
	}
	return all
}

// fieldsOf returns the fields of the manifest that have a single value.
func fieldsOf(b *core.Boot) []setting {
	p := &b.Params
	release := "Auto"
	if p.ManualRelease {
		release = "Manual"
	}
	maxQuantity := p.Risk.MaxPositionQty
	if maxQuantity == fixed.Max {
		maxQuantity = 0
	}
	return []setting{
		optional("tick.interval", duration(b.IntervalMS)),
		field("economics.capital", p.Capital),
		optional("economics.tradeQuantity", p.TradeQty),
		optional("economics.tradeShareBps", p.TradeShareBps),
		field("economics.feeBpsBuy", p.Costs.FeeBpsBuy),
		field("economics.feeBpsSell", p.Costs.FeeBpsSell),
		field("economics.slippageBpsLimit", p.Costs.SlippageBps),
		field("economics.gasUnitCost", p.Costs.Gas),
		field("economics.minProfit", p.MinProfit),
		field("economics.burnShareBps", p.BurnShareBps),
		optional("risk.maxLossPerDay", p.Budget.PerDay),
		optional("risk.maxTotalLoss", p.Budget.Total),
		optional("risk.stopLossBps", p.Risk.Stops.LossBps),
		optional("risk.trailingStopBps", p.Risk.Stops.TrailingBps),
		optional("risk.trailingStartBps", p.Risk.TrailingStartBps),
		optional("risk.takeProfitBps", p.Risk.Stops.ProfitBps),
		field("risk.exchangeStop", p.StopStepBps > 0),
		field("risk.emergencySlippageBps", p.EmergencySlippageBps),
		field("risk.maxDrawdownBps", p.Risk.MaxDrawdownBps),
		optional("risk.maxPositionQuantity", maxQuantity),
		field("risk.maxPositionTicks (or maxHoldingTime, in ticks)", agentspec.HoldingLimit(p.Risk.MaxPositionTicks)),
		field("risk.cooldownTicks (or cooldown, in ticks)", p.CooldownTicks),
		optional("risk.maxTradesPerDay", p.Risk.MaxTradesPerDay),
		optional("risk.approval.timeout", duration(p.Approval.TimeoutMS)),
		optional("risk.approval.bandBps", p.Approval.BandBps),
		field("oracle.minQuorum", p.Freshness.MinQuorum),
		field("oracle.toleranceBps", p.Freshness.ToleranceBps),
		optional("oracle.maxSkew", duration(p.Freshness.MaxSkewMS)),
		optional("oracle.maxMoveBps", p.MaxMoveBps),
		field("oracle.maxAgeHeld", cmp.Or(duration(p.Outage.GraceMS), "0s")),
		field("quarantine.failHoldTicks", p.FailHoldTicks),
		field("quarantine.clearTicks", p.ClearTicks),
		field("quarantine.release", release),
		optional("strategy.silentTicks", p.Strategy.SilentTicks),
	}
}

func field(name string, value any) setting { return setting{name: name, value: fmt.Sprint(value)} }

// optional is field for a setting that is off if it is zero.
func optional[T comparable](name string, value T) setting {
	var off T
	if value == off {
		return setting{name: name}
	}
	return field(name, value)
}

// duration returns milliseconds as a manifest has them, such as 5m or 1h30m. It returns "" for 0.
func duration(ms int64) string {
	if ms == 0 {
		return ""
	}
	text := (time.Duration(ms) * time.Millisecond).String()
	return strings.Replace(strings.Replace(text, "m0s", "m", 1), "h0m", "h", 1)
}
