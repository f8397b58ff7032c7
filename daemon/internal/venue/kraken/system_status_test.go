package kraken

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

func TestStopIsKeptWhileTheWholeExchangeTakesNoSell(t *testing.T) {
	for _, status := range []string{"cancel_only", "post_only"} {
		m := newMarket(t, nil)
		stop := m.rest()
		m.server.Change(func(r *krakentest.Rules) { r.SystemStatus = status })
		m.expect("cancelling in "+status, m.venue.Cancel(m.ctx(), stop), core.Pending)
		m.clock.Advance(stopAge)
		if a := m.venue.Account(m.ctx()); !a.SellsRejected || a.MarketStatus != status {
			t.Errorf("expected rejected sells and the status %s, found %+v", status, a)
		}
		m.server.Change(func(r *krakentest.Rules) { r.SystemStatus = "" })
		m.clock.Advance(stopAge)
		if a := m.venue.Account(m.ctx()); a.SellsRejected || !a.Open() {
			t.Errorf("after %s: expected an open market, found %+v", status, a)
		}
		m.expect("cancelling after "+status, m.venue.Cancel(m.ctx(), stop), core.Cancelled)
	}
}

func TestNoExitDependsOnTheSystemStatus(t *testing.T) {
	for name, fault := range map[string]krakentest.Fault{
		"a server error":    {Status: 502},
		"a rate limit":      {Errors: []string{"EGeneral:Too many requests"}},
		"an unknown status": {Body: `{"error": [], "result": {"status": "sunny"}}`},
	} {
		m := newMarket(t, nil)
		stop := m.rest()
		fault.Method = "SystemStatus"
		m.server.Fail(fault)
		m.expect("cancelling after "+name, m.venue.Cancel(m.ctx(), stop), core.Cancelled)
	}
}
