package binance_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

func TestPauseOfTheAPIDelaysAnExitWithoutAQuarantine(t *testing.T) {
	const message = "Rest API trading is not enabled."
	for name, requests := range map[string][]string{
		"test orders pass": {newOrder, changeOrder},
		"test orders fail": {newOrder, changeOrder, testOrder},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPosition(t, "")
			faults := []fault{
				{Request: "DELETE /api/v3/order", Status: 400, Body: apiError(-2011, message), Lasting: true},
			}
			for _, r := range requests {
				faults = append(faults, fault{Request: r, Status: 400, Body: apiError(-2010, message), Lasting: true})
			}
			p.m.With(func(s *state) { s.Faults = faults })
			for range 20 {
				p.propose(core.Proposal{Want: core.Flat})
				p.Idle(15 * time.Second)
				if q := p.State().Quarantine; q.Active {
					t.Fatalf("want no quarantine, got %+v", q)
				}
			}
			p.expectOrders(resting)
			want := venue.Access{Outage: "the market's status is paused for the API"}
			if got := p.Loop.Status().Dependencies().Venue; got != want {
				t.Errorf("want %+v, got %+v", want, got)
			}
			p.Heal()
			p.propose(core.Proposal{Want: core.Flat})
			p.settle()
			p.expectOrders(cancelled, "sell FILLED for 199.95")
		})
	}
}
