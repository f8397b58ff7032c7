package agenttest

import (
	"context"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
)

// OwnersMarket is a Market at which the account's owner trades too.
type OwnersMarket struct {
	*Market
	sales []core.Sale
}

// UseOwnersMarket makes a new OwnersMarket without fees the agent's venue. The owner has no coins.
func (a *Agent) UseOwnersMarket() *OwnersMarket {
	m := &OwnersMarket{Market: a.UseMarket(paper.Config{})}
	m.Venue = paper.New(paper.Config{Now: func() time.Time { return a.Time.Wall() }}, 0, startingCash)
	m.Foreign = 0
	a.UseVenue(m)
	return m
}

// SellManually cancels the agent's last order, which must be its exchange stop, and sells.
// The sell takes a second to fill.
func (m *OwnersMarket) SellManually(qty, price string) {
	ctx := m.agent.T.Context()
	m.Cancel(ctx, m.Sent[len(m.Sent)-1])
	fill := core.Fill{Qty: fixed.MustParse(qty), Price: fixed.MustParse(price)}
	id := fmt.Sprint("owner-", len(m.sales))
	m.SetPrice(fill.Price, fill.Price)
	m.Venue.Do(ctx, venue.Order{
		ID:     id,
		Action: core.Action{Side: core.Sell, Qty: fill.Qty, Limit: fill.Price, Reference: fill.Price},
	})
	placed := m.agent.Time.Wall().UnixMilli()
	m.agent.Clock.Advance(time.Second)
	m.sales = append(m.sales, core.Sale{MS: placed, EndMS: m.agent.Time.Wall().UnixMilli(), Fill: fill})
}

// Query implements venue.Venue. It dates an external cancel at the last sale.
func (m *OwnersMarket) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	status := m.Market.Query(ctx, o)
	if status.Result == core.Cancelled && m.agent.Protected() {
		status.External = true
		status.MS = m.sales[len(m.sales)-1].MS
	}
	return status
}

// TakeLateFill implements venue.SaleLister.
func (*OwnersMarket) TakeLateFill() (string, core.Sale) { return "", core.Sale{} }

// TradesSince implements venue.SaleLister.
func (m *OwnersMarket) TradesSince(_ context.Context, c core.Covered) (trades []venue.Trade, _ error) {
	for i, sale := range m.sales {
		if sale.EndMS <= c.MS {
			continue
		}
		trades = append(trades, venue.Trade{
			ID: fmt.Sprint("owner-", i), Side: core.Sell, Qty: sale.Qty, EndMS: sale.EndMS,
			Sale: func(context.Context) (core.Sale, error) { return sale, nil },
		})
	}
	return trades, nil
}
