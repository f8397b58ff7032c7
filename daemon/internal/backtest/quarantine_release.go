package backtest

import (
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
)

// simulatedUser simulates the user who releases a quarantine that does not end by itself, such as
// that of a drawdown limit. It releases the quarantine after a delay. Without a delay, the run ends
// as soon as the position is flat.
type simulatedUser struct {
	*lease.Unfenced
	pause time.Duration

	incident   string // the incident that awaits release
	since      int64  // in Unix milliseconds
	released   string
	annotation string // that delivers the last release
	releases   int
	ended      string // why the run ended
}

// Commands returns the release, as the user would issue it.
func (p *simulatedUser) Commands() v1alpha1.Commands {
	return v1alpha1.Commands{Verb: p.annotation}
}

// look is called after each tick. It releases a manual quarantine when that is due, or ends the
// run.
func (p *simulatedUser) look(s *core.State, ms int64) {
	q := &s.Quarantine
	if !q.Active || !q.Manual {
		return
	}
	if q.Incident != p.incident {
		p.incident = q.Incident
		p.since = ms
	}
	switch {
	case p.pause == 0:
		if s.Position.Qty == 0 && s.Open == nil && !s.BurnArmed {
			p.ended = fmt.Sprintf("%s at %s, tick %d: this quarantine needs a manual release",
				q.Reason, moment(p.since), q.Since)
		}
	case ms-p.since >= p.pause.Milliseconds() && p.released != q.Incident:
		p.released = q.Incident
		p.releases++
		resume := v1alpha1.ControlRequest{Serial: int64(p.releases), Control: controlcmd.Resume, Argument: q.Incident}
		p.annotation = resume.String()
	}
}
