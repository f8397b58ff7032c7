package agenttest

import (
	"context"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
)

const startingCash = 1000 * fixed.One

// Market is a paper venue that outlives the process, like an exchange. It fails the test when an
// order is submitted twice, or when the agent sells coins that it did not buy.
type Market struct {
	*paper.Venue
	// Foreign is the part of the base balance that does not belong to the agent.
	Foreign fixed.Value
	// Sent lists the submitted orders.
	Sent []venue.Order

	agent *Agent
}

// UseMarket makes a new Market the agent's venue. It runs on the agent's clock, and starts with
// 1000 in cash and 5 foreign coins.
func (a *Agent) UseMarket(c paper.Config) *Market {
	const foreign = 5 * fixed.One
	c.Now = func() time.Time { return a.Time.Wall() }
	a.Market = &Market{Venue: paper.New(c, foreign, startingCash), Foreign: foreign, agent: a}
	a.UseVenue(a.Market)
	return a.Market
}

// SetPrice implements venue.Simulator. An exchange keeps trading while the agent's sources show no price.
func (m *Market) SetPrice(bid, ask fixed.Value) {
	if bid > 0 {
		m.Venue.SetPrice(bid, ask)
	}
}

// Do implements venue.Venue. Only a fallback exit may reuse its ID, and only if the earlier order
// never arrived and has expired.
func (m *Market) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	now := m.agent.Time.Wall().UnixMilli()
	for _, earlier := range m.Sent {
		if earlier.ID == o.ID && (o.Reason != reason.LedgerFailed || earlier.Expires >= now ||
			m.Query(ctx, earlier).Result != core.NotFound) {
			m.agent.T.Fatalf("order %s was submitted twice", o.ID)
		}
	}
	m.Sent = append(m.Sent, o)
	status := m.Venue.Do(ctx, o)
	m.Held() //nolint:contextcheck // checks the balance, even if the order's deadline has passed
	return status
}

// Held returns the base balance that belongs to the agent. It fails the test if that is negative.
func (m *Market) Held() fixed.Value {
	m.agent.T.Helper()
	held := m.Account(context.Background()).Base - m.Foreign
	if held < 0 {
		m.agent.T.Fatalf("the agent sold %s more than it bought", -held)
	}
	return held
}

// CheckBooks fails the test unless no order is open, and position and cash equal the balances.
func (m *Market) CheckBooks() {
	m.agent.T.Helper()
	s := m.agent.State()
	held := m.Held()
	cash := m.Account(context.Background()).Quote
	if s.Open != nil || s.Position.Qty != held || s.Cash != cash {
		m.agent.T.Fatalf("want the venue's position %s and cash %s and no open order, got %s, %s and %+v",
			held, cash, s.Position.Qty, s.Cash, s.Open)
	}
}
