package loop

import (
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

// zones has the time zone of each of the owner's rules. It is nil if none names one.
type zones []*time.Location

func loadZones(all []rules.Rule) (zones, error) {
	z := make(zones, len(all))
	named := false
	for i := range all {
		var err error
		z[i], err = time.LoadLocation(all[i].Zone()) // An empty zone name loads UTC.
		if err != nil {
			return nil, fmt.Errorf("rule %s: %w", all[i].Name, err)
		}
		named = named || all[i].Zone() != ""
	}
	if !named {
		return nil, nil
	}
	return z, nil
}

// ZoneOffsets returns Observation.ZoneOffsets for a tick at the Unix time ms.
func (l *Loop) ZoneOffsets(ms int64) []int16 { return l.zones.offsets(ms) }

// offsets returns the UTC offset of each rule's time zone at the Unix time ms.
func (z zones) offsets(ms int64) []int16 {
	var minutes []int16
	for _, zone := range z {
		_, seconds := time.UnixMilli(ms).In(zone).Zone()
		minutes = append(minutes, int16(seconds/60))
	}
	return minutes
}
