package loop

import (
	"context"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// This file holds what the loop does while the Tau binary is starting or has failed. The embedded
// engine then decides, and nothing is bought: see engine/tau_binary_restart.go.

// chooseEngine lets the Tau binary run this tick if it is ready, and else records its absence.
func (l *Loop) chooseEngine(obs *core.Observation) error {
	if l.Specs.Adopt() {
		return l.engineStarted(obs)
	}
	if l.Specs.Away() {
		l.noteAbsence(obs)
	}
	return nil
}

// engineStarted writes another boot record to the ledger, unless the last one already names the Tau
// binary that has just started.
func (l *Loop) engineStarted(obs *core.Observation) error {
	info := l.Specs.Info()
	l.Log.Info("the Tau binary has taken over", "version", info.Version)
	if info.BinaryDigest == l.boot.Binary {
		return nil
	}
	l.boot.Baseline = obs.Account
	l.boot.Torn = 0
	l.boot.Kept = ""
	return l.commitBoot(obs.MS)
}

// noteAbsence blocks the tick's buy because the Tau binary is not running. It puts the binary's
// anomalies ahead of the others, because the report names only the first.
func (l *Loop) noteAbsence(obs *core.Observation) {
	block, anomalies := l.Specs.Absence(l.state.OutlastsOutage(&l.boot.Params))
	obs.Blocks = append(obs.Blocks, block)
	obs.Events = slices.Concat(anomalies, obs.Events)
	obs.Clip()
}

// consult returns the specs' verdicts. If the Tau binary fails during the call, the tick is
// assessed again with buys blocked, and the embedded engine decides.
func (l *Loop) consult(ctx context.Context, obs *core.Observation, facts *core.Facts) core.Verdicts {
	wasAway := l.Specs.Away()
	verdicts := l.Specs.Consult(ctx, &l.boot.Params, &l.state, obs, facts)
	if wasAway || !l.Specs.Away() {
		return verdicts
	}
	l.noteAbsence(obs)
	*facts = core.Assess(&l.boot.Params, &l.state, obs)
	return l.Specs.Consult(ctx, &l.boot.Params, &l.state, obs, facts)
}
