package kraken

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for announced maintenance, which SystemStatus lists up to 72 hours ahead.
// Only the preflight and the probes read it, so no sale waits for it. If a read fails, the last one stands.

const (
	// maintenanceLead is how long before a window no buy is made. Kraken advises less activity from then on.
	maintenanceLead = 30 * time.Minute
	// usualMaintenance is the assumed length of a window without an end.
	usualMaintenance = 30 * time.Minute
)

// maintenanceEvent is an announced window, with times as in RFC 3339.
type maintenanceEvent struct {
	Start    string   `json:"expected_start_utc"`
	End      string   `json:"expected_end_utc"`
	Services []string `json:"affected_services"`
}

// sparesSales reports whether the event names only services that no sale needs.
func (e *maintenanceEvent) sparesSales() bool {
	needed := func(service string) bool {
		return !strings.HasPrefix(service, "futures_") && service != "spot_ws" && service != "spot_fix"
	}
	return len(e.Services) > 0 && !slices.ContainsFunc(e.Services, needed)
}

// refreshMaintenance reads the announced windows, if that is due.
func (d *driver) refreshMaintenance(ctx context.Context) {
	if !d.due(d.windowsAt, maintenanceAge) || d.checkRateLimit() != nil {
		return
	}
	var s systemStatus
	// A rate limit of this request starts no pause, because that could hold up a sale.
	f := d.client.public(ctx, "SystemStatus", nil, &s)
	if f == nil || f.timedOut { // At a slow exchange, each timeout would cost the open connection.
		d.windowsAt = d.client.now()
	}
	if f != nil {
		return
	}
	// The exchange stops listing a window when it begins. One that vanishes earlier was called off.
	now := d.ServerTime()
	d.windows = slices.DeleteFunc(d.windows, func(w venue.Maintenance) bool {
		return now.Add(optionalTimeout).Before(w.Start) || !now.Before(w.End)
	})
	for _, e := range s.Maintenance {
		start, err := time.Parse(time.RFC3339, e.Start)
		if err != nil || e.sparesSales() {
			continue
		}
		end, err := time.Parse(time.RFC3339, e.End)
		if err != nil || !end.After(start) {
			end = start.Add(usualMaintenance)
		}
		if w := (venue.Maintenance{Start: start.UTC(), End: end.UTC()}); !slices.Contains(d.windows, w) {
			d.windows = append(d.windows, w)
		}
	}
	slices.SortStableFunc(d.windows, func(a, b venue.Maintenance) int { return a.Start.Compare(b.Start) })
}

// nextMaintenance returns the first window that is not over, or the zero value.
func (d *driver) nextMaintenance() venue.Maintenance {
	for _, w := range d.windows {
		if now := d.ServerTime(); now.Before(w.End) {
			w.Near = w.Start.Sub(now) <= maintenanceLead
			return w
		}
	}
	return venue.Maintenance{}
}
