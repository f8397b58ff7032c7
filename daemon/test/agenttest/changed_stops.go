package agenttest

import (
	"cmp"
	"context"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
)

// ChangingMarket is a Market that changes the exchange stop under its ID, as an exchange does.
type ChangingMarket struct {
	*Market
	// SaleRests makes a change into the sale leave the order open, until a query finds this false.
	SaleRests bool
	// latest has the paper venue's ID of each changed order.
	latest map[string]string
	// sale has the terms of a resting sale, or is nil.
	sale *core.Action
}

// UseChangingMarket makes a new ChangingMarket without fees the agent's venue. It replaces
// Agent.Edit.
func (a *Agent) UseChangingMarket() *ChangingMarket {
	m := &ChangingMarket{Market: a.UseMarket(paper.Config{}), latest: map[string]string{}}
	a.Edit = func(c *config.Config) { c.Params.ChangesStop = true }
	a.UseVenue(m)
	return m
}

// Query implements venue.Venue.
func (m *ChangingMarket) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	if sale := m.sale; sale != nil && !m.SaleRests {
		return m.replace(ctx, o, *sale)
	}
	return m.Market.Query(ctx, m.current(o))
}

// Cancel implements venue.Venue. It changes the order if that has next terms.
func (m *ChangingMarket) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	switch {
	case o.Next.Side == "":
		m.sale = nil
		return m.Market.Cancel(ctx, m.current(o))
	case o.Next.Trigger == 0 && m.SaleRests:
		m.sale = &o.Next
		return venue.OrderStatus{Result: core.Pending, Changed: &o.Next}
	}
	status := m.replace(ctx, o, o.Next)
	status.Changed = &o.Next
	return status
}

func (m *ChangingMarket) replace(ctx context.Context, o venue.Order, next core.Action) venue.OrderStatus {
	m.sale = nil
	replaced := m.current(o)
	m.Market.Cancel(ctx, replaced)
	m.latest[o.ID] = replaced.ID + "+"
	next.Expires = m.agent.Time.Wall().UnixMilli() + 1000
	return m.Do(ctx, venue.Order{ID: m.latest[o.ID], Action: next})
}

func (m *ChangingMarket) current(o venue.Order) venue.Order {
	o.ID = cmp.Or(m.latest[o.ID], o.ID)
	return o
}

// NewWithMovedStop returns a running agent at a ChangingMarket. It has bought at 100, and has moved
// its stop from 97 to 100.88 at a price of 104. It takes its profit from 105 on. The fragments are
// as for New.
func NewWithMovedStop(t testing.TB, spec ...string) (*Agent, *ChangingMarket) {
	a := New(t, append(spec, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}",
		"risk: {exchangeStop: true, trailingStopBps: 300, takeProfitBps: 500}")...)
	a.Strategy = alwaysLong{}
	m := a.UseChangingMarket()
	a.Start()
	a.Until("a stop", 10, a.Protected)
	a.Price = At("104")
	a.Tick(1)
	return a, m
}

type alwaysLong struct{}

func (alwaysLong) WantsHistory() bool { return false }

func (alwaysLong) Ask(context.Context, *strategy.Request) core.Proposal {
	return core.Proposal{Want: core.Long}
}
