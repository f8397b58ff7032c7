package agent

import (
	"errors"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
)

// This file holds the rule that a position ends under the specs that opened it. Other specs would
// consider themselves flat and sell it, even if they differ only in a comment. So a daemon that finds
// a position or an open order runs the specs of the last boot record. It buys nothing with them, and
// starts over with the configured specs once it is flat.

// errEarlierSpecs is why a daemon that runs the earlier specs does not buy.
var errEarlierSpecs = errors.New("the specs have changed, and the earlier ones run until their position and its cooldown have ended")

// specsToRun returns the configured specs, or those that the ledger's position needs. The RiskPolicy and
// the proof judge only the configured ones, because no others can buy.
func (d *daemon) specsToRun(recovered *replay.Replayer) [contract.Count]core.Spec {
	s := &recovered.State
	if s.Position.Qty == 0 && s.Open == nil || s.Specs == core.SpecDigests(d.Texts) {
		return d.Texts
	}
	earlier, err := engine.Embedded(recovered.Boot.Specs)
	if err == nil {
		err = errors.Join(d.Config.Params.CheckStallLimit(earlier.LongHold()), earlier.Restore(s.Words))
	}
	if err != nil {
		d.log.Error(err, "the specs that opened the position can't run with this version and these settings, so it is sold")
		return d.Texts
	}
	d.earlierSpecs = true
	d.log.Info("the specs have changed; the position keeps those that opened it")
	return recovered.Boot.Specs
}

// startOverWhenFlat returns the observer that ends a run with the earlier specs. New specs reset the
// cooldown and the failure echo, so it waits for those too.
func (d *daemon) startOverWhenFlat() loop.Observer {
	return loop.Observer{Tick: func(e *loop.TickEvent) {
		s := e.State
		flat := s.Position.Qty == 0 && s.Open == nil && !e.Reconciling && !s.Kernel.Holding
		settled := !s.BurnArmed && s.Cooldown.Judge().OK && s.Echo.Left == 0
		if d.earlierSpecs && flat && settled {
			d.log.Info("the agent is flat: starting over with the new specs")
			d.stopLoop(errRestart)
		}
	}}
}
