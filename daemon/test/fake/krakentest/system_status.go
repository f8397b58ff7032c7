package krakentest

import (
	"cmp"
	"time"
)

// Maintenance is an announced window. It closes nothing, because at Kraken the status is independent of it.
type Maintenance struct {
	// End may be zero.
	Start, End time.Time
	// Services are those affected, such as spot_trading or futures_ws.
	Services []string
}

func (s *Server) systemStatus() map[string]any {
	const notice = 72 * time.Hour
	upcoming := []any{}
	for i, m := range s.rules.Maintenance {
		left := m.Start.Sub(s.now())
		if left <= 0 || left > notice {
			continue
		}
		event := map[string]any{
			"event_id":           i + 1,
			"title":              "Scheduled Maintenance",
			"expected_start_utc": m.Start.UTC().Format(time.RFC3339),
			"time_to_start_s":    int(left.Seconds()),
			"affected_services":  m.Services,
		}
		if !m.End.IsZero() {
			event["expected_end_utc"] = m.End.UTC().Format(time.RFC3339)
		}
		upcoming = append(upcoming, event)
	}
	return map[string]any{
		"status":               cmp.Or(s.rules.SystemStatus, "online"),
		"timestamp":            s.now().UTC().Format(time.RFC3339),
		"upcoming_maintenance": upcoming,
		"emergency":            []any{},
	}
}
