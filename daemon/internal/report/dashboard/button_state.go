package dashboard

import (
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

// standing is what the result of a button depends on. A page removes the result once this changes,
// so that a past reply is not read as the present.
type standing struct {
	State   v1alpha1.State `json:"state"`
	Request string         `json:"request"`
	Holds   bool           `json:"holds"`
}

func standingOf(s *report.Status) standing {
	out := standing{State: s.State()}
	if s.Report == nil {
		return out
	}
	out.Holds = status.Exceeds(s.Report.Position.Quantity, "0")
	if r := s.Report.BuyRequest; r != nil {
		out.Request = r.ID
	}
	return out
}

// Pressed returns a channel that fires when a button has queued a request for the agent.
func (p *Page) Pressed() <-chan struct{} { return p.pressed }
