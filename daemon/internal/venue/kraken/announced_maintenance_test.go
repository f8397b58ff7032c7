package kraken

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// announce replaces the announcements with one of a window that begins after d, and lasts an hour.
func (m *market) announce(d time.Duration, services ...string) {
	start := m.clock.Now().Add(d)
	m.server.Change(func(r *krakentest.Rules) {
		r.Maintenance = []krakentest.Maintenance{{Start: start, End: start.Add(time.Hour), Services: services}}
	})
}

// maintenanceAfter lets d pass, probes, and returns none, known or near.
func (m *market) maintenanceAfter(d time.Duration) string {
	m.clock.Advance(d)
	m.venue.Probe(m.t.Context(), true)
	switch window := m.venue.Access().Maintenance; {
	case window.Near:
		return "near"
	case window.Start.IsZero():
		return "none"
	}
	return "known"
}

func TestMaintenanceCountsUnlessItSparesSales(t *testing.T) {
	for _, c := range []struct {
		services []string
		want     string
	}{
		{[]string{"spot_trading"}, "near"},
		{[]string{"futures_ws", "spot_rest"}, "near"},
		{[]string{"all"}, "near"},
		{nil, "near"},
		{[]string{"futures_trading", "spot_ws", "spot_fix"}, "none"},
	} {
		m := newMarket(t, nil)
		m.announce(10*time.Minute, c.services...)
		if got := m.maintenanceAfter(0); got != c.want {
			t.Errorf("%q: expected %s, found %s", c.services, c.want, got)
		}
	}
}

func TestMaintenanceIsNearUntilItsEnd(t *testing.T) {
	m := newMarket(t, nil)
	m.announce(time.Hour, "all")
	for i, step := range []struct {
		after time.Duration
		want  string
	}{
		{0, "known"}, {29 * time.Minute, "known"}, {2 * time.Minute, "near"},
		{88 * time.Minute, "near"}, // The exchange no longer lists it.
		{2 * time.Minute, "none"},
	} {
		if got := m.maintenanceAfter(step.after); got != step.want {
			t.Errorf("step %d: expected %s, found %s", i, step.want, got)
		}
	}
}

func TestMaintenanceIsForgottenOnlyIfItIsCalledOff(t *testing.T) {
	m := newMarket(t, nil)
	m.announce(20*time.Minute, "all")
	m.maintenanceAfter(0)
	m.server.Change(func(r *krakentest.Rules) { r.Maintenance = nil })
	m.server.Fail(krakentest.Fault{Method: "SystemStatus", Status: 502})
	if got := m.maintenanceAfter(maintenanceAge); got != "near" {
		t.Errorf("after a failed read: expected near, found %s", got)
	}
	if got := m.maintenanceAfter(30 * time.Second); got != "none" {
		t.Errorf("after a list without it: expected none, found %s", got)
	}
}
