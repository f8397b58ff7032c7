package trades

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// This file holds the rule for which words of the strategy a trade carries:
//
//   - The entry has the why of the long that bought. With approvals, that is the long that opened the
//     request, whatever the strategy has said since.
//   - The exit has the why of the flat that sold. An exit for another reason, such as a stop, has none.
//   - A partial exit has the why of the keep that asked for it.

// whys are the strategy's reasons for the next entry, partial exit and full exit.
type whys struct {
	entry, partialExit, exit string
	// silent is set if the exit is due to the strategy's silence. Its order is recorded as if the
	// strategy had asked for it.
	silent bool
}

// Decided notes the strategy's reasons in a tick. Call it before the outcomes of the tick's order.
// It reads Obs, Facts, Position, Act and Request. A tick that neither changes the books nor has a Request may
// be left out.
func (j *Journal) Decided(t *core.Tick) {
	p := t.Signal()
	if w := t.Facts.Long; w.Live() && t.Position == 0 {
		p = &w.Proposal
	}
	if p == nil {
		p = &core.Proposal{}
	}
	opensRequest := t.Request != nil && t.Request.ID == t.Obs.RequestID
	buysAtOnce := t.Act != nil && t.Act.Side == core.Buy && t.Facts.Approved == ""
	exposed := t.Position > 0 || t.Facts.BeganWithPosition() || t.Obs.Unresolved != nil
	switch {
	case opensRequest || buysAtOnce:
		j.whys.entry = p.Why
		j.whys.silent = false
	case t.Facts.WantWhy == reason.StrategySilent && exposed:
		j.whys.exit = ""
		j.whys.silent = true
	case t.Facts.PartialExit.Qty > 0 && p.KeepShare == t.Facts.PartialExit.KeepShare:
		j.whys.partialExit = p.Why
		for i := range t.Obs.Pushed {
			if keep := &t.Obs.Pushed[i]; t.Counts(i) && keep.KeepShare == p.KeepShare {
				j.whys.partialExit = keep.Why
			}
		}
	case p.Want == core.Flat && exposed:
		j.whys.exit = p.Why
		j.whys.silent = false
	}
}
