package kraken

import (
	"context"
	"slices"
)

// This file holds the rule for the status of the whole exchange. After each maintenance, Kraken takes only
// cancels for some minutes, and an exit is then likely to be pending. Its documents do not say that a pair's
// description or a validation shows that mode, so SystemStatus is read before a stop is cancelled. A status that
// rules out sells replaces the pair's, and is read again with the pair's until it ends.
//
// No sale depends on that request. It is left out at a slow exchange, and a failure counts as online.

// systemStatus is the response of SystemStatus.
type systemStatus struct {
	Status      string             `json:"status"`
	Maintenance []maintenanceEvent `json:"upcoming_maintenance"`
}

// checkSystemStatus reads the status of the whole exchange, if the pair is online.
func (d *driver) checkSystemStatus(ctx context.Context) {
	d.exchangeClosed = false
	if d.pair == nil || d.pair.Status != online || d.Latency().Response > 0 {
		return
	}
	var s systemStatus
	// A rate limit of this request starts no pause, because that would hold up the sale.
	if d.client.public(ctx, "SystemStatus", nil, &s) == nil && slices.Contains(closedToSells, s.Status) {
		d.exchangeClosed = true
		d.pair.Status = s.Status
	}
}
