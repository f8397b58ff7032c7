package agent

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// freezeAtLimit stops the ticks, and with them a recording, once the daily loss limit has blocked a
// buy. That limit lasts for 24 hours of real time, in which years of a recording would pass. It
// does nothing without --freeze-at-limit.
func (d *daemon) freezeAtLimit(deps *loop.Deps) {
	if !d.Config.FreezeAtLimit {
		return
	}
	frozen := false
	deps.Frozen = func() bool { return frozen }
	deps.Observers = append(deps.Observers, loop.Observer{Tick: func(e *loop.TickEvent) {
		t := core.NewTick(e.Obs, &e.Verdicts, e.State, e.Decision)
		if !frozen && explain.Refusal(&t) != "" && explain.RefusalCode(&t) == reason.MaxDailyLoss {
			frozen = true
			d.log.Info("The recording stops here, so that the dashboard keeps this picture. Press Ctrl-C to end.")
		}
	}})
}
