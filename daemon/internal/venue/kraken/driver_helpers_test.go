package kraken

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// showing is a driver that finds one order.
type showing struct {
	spot.Driver
	x *order
}

func (showing) Refresh(context.Context, spot.RefreshReason) error { return nil }
func (showing) Market() spot.Market                               { return spot.Market{Lot: core.Lot{Step: 1}} }
func (showing) ServerTime() time.Time                             { return time.Time{} }

func (showing) Rests(context.Context, string, string) (bool, *spot.Error) {
	return false, &spot.Error{}
}

func (s showing) Find(_ context.Context, l spot.Lookup) (*spot.OrderReport, *spot.Error) {
	r := s.x.report("", l.Side)
	r.ID = ""
	return r, nil
}

// settle returns the status of our order o, which the exchange describes as x.
func settle(o venue.Order, x *order) venue.OrderStatus {
	v := spot.New(showing{x: x}, spot.Timing{}, credential.SpendLimit{}, new(agenttest.Clock).Machine())
	return v.Query(context.Background(), o)
}
