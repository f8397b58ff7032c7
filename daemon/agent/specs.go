package agent

import (
	"cmp"
	"errors"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/sys/logging"
)

// This file holds the rule that a position ends under the specs that opened it. Other specs would
// consider themselves flat and sell it, even if they differ only in a comment. So a daemon that finds
// a position or an open order runs the specs of the last boot record. It buys nothing with them, and
// starts over with the configured specs once it is flat.
//
// The same holds for the built-in signal. It would sell the position of a user's strategy, by its own
// target and its tighter default limits. So it starts only once the agent is flat. Until then nothing
// proposes, and only the stops, the limits and the user sell. A user's strategy takes over a position
// at once, because it sells only by proposing flat.
//
// Valid rules take over at once too. If the configured rules are invalid, the position keeps those of
// the last boot record.

// errEarlierStrategy is why a daemon whose built-in signal has not started does not buy.
var errEarlierStrategy = errors.New("the strategy has changed to the built-in signal, which starts once the position and its cooldown " +
	"have ended; no strategy sells until then: restore spec.strategy, or flatten")

// errEarlierSpecs is why a daemon that runs the earlier specs does not buy.
var errEarlierSpecs = errors.New("the specs have changed, and the earlier ones run until their position and its cooldown have ended")

// configToRun returns the configuration, or the variant of it that the ledger's position needs.
func (d *daemon) configToRun(recovered *replay.Replayer) *config.Config {
	was, is := d.lastBoot.Params.Strategy.Kind, d.Config.Strategy.Kind()
	if recovered.Boot == nil || was == is {
		return d.Config
	}
	s := &recovered.State
	d.log.Info("the strategy has changed", "from", cmp.Or(was, "signal"), "to", cmp.Or(is, "signal"), "position", s.Position.Qty.String())
	if is != "" || s.Position.Qty == 0 && s.Open == nil {
		return d.Config
	}
	d.earlier = errEarlierStrategy
	logging.Warn(d.log, errEarlierStrategy.Error())
	return d.Config.WithoutSignal(was)
}

// withEarlierRules returns c, with the rules of the last boot record if its own are invalid.
func (d *daemon) withEarlierRules(c *config.Config) *config.Config {
	if c.BadRules == nil {
		return c
	}
	d.earlier = cmp.Or(d.earlier, c.BadRules)
	d.log.Info("spec.risk.rules is invalid; the position keeps the earlier rules until the next start")
	held := *c
	held.Params.OwnerRules = d.lastBoot.Params.OwnerRules
	return &held
}

// specsToRun returns the configured specs, or those that the ledger's position needs. The RiskPolicy and
// the proof judge only the configured ones, because no others can buy.
func (d *daemon) specsToRun(c *config.Config, recovered *replay.Replayer) [contract.Count]core.Spec {
	s := &recovered.State
	if s.Position.Qty == 0 && s.Open == nil || s.Specs == core.SpecDigests(d.Texts) {
		return d.Texts
	}
	earlier, err := engine.Embedded(recovered.Boot.Specs)
	if err == nil {
		err = errors.Join(c.Params.CheckStallLimit(earlier.LongHold()), earlier.Restore(s.Words))
	}
	if err != nil {
		d.log.Error(err, "the specs that opened the position can't run with this version and these settings, so it is sold")
		return d.Texts
	}
	d.earlier = cmp.Or(d.earlier, errEarlierSpecs)
	d.log.Info("the specs have changed; the position keeps those that opened it")
	return recovered.Boot.Specs
}

// startOverWhenFlat returns the observer that ends a run with the earlier specs, strategy or rules. New
// specs reset the cooldown and the failure echo, so it waits for those too.
func (d *daemon) startOverWhenFlat() loop.Observer {
	return loop.Observer{Tick: func(e *loop.TickEvent) {
		s := e.State
		flat := s.Position.Qty == 0 && s.Open == nil && !e.Reconciling && !s.Kernel.Holding
		settled := !s.BurnArmed && s.Cooldown.Judge().OK && s.Echo.Left == 0
		if d.earlier != nil && flat && settled {
			d.log.Info("the agent is flat: starting over with the new configuration")
			d.stopLoop(errRestart)
		}
	}}
}
