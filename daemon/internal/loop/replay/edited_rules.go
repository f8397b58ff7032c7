package replay

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

// editedRules runs other rules than the recorded ones. They read the recorded events, and keep their
// own memory.
type editedRules struct {
	// params are those of the boot record, with the edited rules. differ is set if that changes them.
	params core.Params
	differ bool
	// zones has each rule's time zone.
	zones []rules.Zone
	// runs and highs are the rules' memory after the tick with the number tick.
	runs  []rules.Run
	highs []rules.High
	tick  uint64
}

func (e *editedRules) load(edit *Edit, boot *core.Boot) error {
	all, err := edit.Rules(boot)
	if err != nil {
		return err
	}
	e.params = boot.Params
	e.params.OwnerRules = all
	e.differ = !slices.EqualFunc(all, boot.Params.OwnerRules, rules.Equal)
	e.zones = nil
	for i := range all {
		e.zones = append(e.zones, edit.Zone(all[i].Zone()))
	}
	return nil
}

// prepare puts the rules' memory into s, and returns the observation with their time zones. After
// ticks that were not compared, a new rule has no memory, and catches up with the recorded events.
func (e *editedRules) prepare(s *core.State, recorded *core.Observation) *core.Observation {
	if !e.differ {
		return recorded
	}
	if e.tick == s.Tick {
		s.Journal.Runs = e.runs
		s.Journal.Highs = e.highs
	}
	o := *recorded
	o.ZoneOffsets = nil
	for _, zone := range e.zones {
		if zone == nil {
			break // A rule without its offset blocks buys.
		}
		o.ZoneOffsets = append(o.ZoneOffsets, zone(o.MS))
	}
	return &o
}

// remember keeps the rules' memory from the state after a tick.
func (e *editedRules) remember(s *core.State) {
	e.runs = s.Journal.Runs
	e.highs = s.Journal.Highs
	e.tick = s.Tick
}
