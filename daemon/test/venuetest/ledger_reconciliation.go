package venuetest

import (
	"encoding/json"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// Order is a buy or sell that the venue accepted.
type Order struct {
	// ID is the client order ID; empty if the venue has none.
	ID   string
	Side core.Side
	// Executed is the filled quantity, which may be 0.
	Executed fixed.Value
}

// Books is the venue's own account of the agent's trading. It is read from the fake, never through
// the code under test.
type Books struct {
	// Orders are in the order of their arrival. An order and those that it has replaced in a change count as one.
	Orders []Order
	// Base is the base balance, less what the account held before the agent started. Quote is the
	// quote balance.
	Base, Quote fixed.Value
	// Dust is the part of Base that the agent has written off as too small to sell.
	Dust fixed.Value
	// Stops counts the stop orders that rest at the venue.
	Stops int
	// NativeGas is set if gas is paid in a third asset. The ledger deducts it from cash regardless.
	NativeGas bool
}

// KrakenBooks returns the books of a fake Kraken that trades XETH for ZUSD. foreign is its XETH
// balance before the agent started.
func KrakenBooks(s *krakentest.Server, foreign fixed.Value) Books {
	b := Books{Base: s.Balance("XETH") - foreign, Quote: s.Balance("ZUSD"), Stops: len(s.Stops())}
	for _, o := range s.Orders() {
		b.Orders = append(b.Orders, Order{ID: o.ClientID, Side: core.Side(o.Side), Executed: o.Executed})
	}
	return b
}

// Check fails the test unless the books agree with the ledger of a, which must have no open order:
//
//   - Every order at the venue belongs to an intent, and arrived once. No stop order is left.
//   - Every intent has one final outcome, and the ledger booked exactly what was executed.
//   - Nothing was bought on top of a position or during a quarantine, and nothing was oversold.
//   - Position and cash equal the balances to the last unit, and the ledger replays to them.
func (b Books) Check(a *agenttest.Agent) {
	t := a.T
	t.Helper()
	booked, gas := bookedOrders(a)
	var held fixed.Value
	seen := map[string]bool{}
	for _, o := range b.Orders {
		if o.ID != "" && (seen[o.ID] || !slices.Contains(booked, o)) {
			t.Errorf("want order %+v once at the venue and equally in the ledger, got %+v and %+v", o, b.Orders, booked)
		}
		seen[o.ID] = true
		if o.Side == core.Sell {
			held -= o.Executed
		} else if held += o.Executed; held-o.Executed > b.Dust {
			t.Errorf("order %+v bought on top of a position of %s", o, held-o.Executed)
		}
		if held < 0 {
			t.Errorf("order %+v oversold by %s", o, -held)
		}
	}
	want := executions(b.Orders)
	got := executions(booked)
	if !slices.Equal(got, want) {
		t.Errorf("want the venue's executions %+v in the ledger, got %+v", want, got)
	}
	if b.Stops > 0 {
		t.Errorf("want no stop order at the venue, got %d", b.Stops)
	}
	s := a.State()
	cash := b.Quote
	if b.NativeGas {
		cash -= gas
	}
	if held != b.Base || s.Position.Qty != b.Base-b.Dust || s.Cash != cash {
		t.Errorf("want the venue's position %s (net executions %s, dust %s) and cash %s, got %s and %s",
			b.Base, held, b.Dust, cash, s.Position.Qty, s.Cash)
	}
	a.CheckReplay()
}

// bookedOrders returns the ledger's intents with their booked quantities, and the gas booked in
// total. It checks each intent's outcomes.
func bookedOrders(a *agenttest.Agent) (orders []Order, gas fixed.Value) {
	a.T.Helper()
	filled := map[string]fixed.Value{}
	final := map[string]int{}
	for _, o := range a.Outcomes() {
		gas += o.Gas
		for _, f := range o.Fills {
			filled[o.ID] += f.Qty
		}
		if o.Result.Final() {
			final[o.ID]++
		}
	}
	for _, rec := range a.Records() {
		var tick core.Tick
		switch rec.Kind {
		case ledger.KindTick:
			a.Must(json.Unmarshal(rec.Body(), &tick))
		case ledger.KindStep:
			var step core.Step
			a.Must(json.Unmarshal(rec.Body(), &step))
			tick.Act = step.Act
		case ledger.KindOutcome: // a fallback exit has no intent of its own
			var out core.Outcome
			if a.Must(json.Unmarshal(rec.Body(), &out)); !slices.ContainsFunc(orders,
				func(o Order) bool { return o.ID == out.ID }) {
				orders = append(orders, Order{ID: out.ID, Side: out.Side, Executed: filled[out.ID]})
			}
		default:
		}
		if tick.Act == nil {
			continue
		}
		id := tick.Act.Tagged(core.OrderID(rec.Leaf))
		if final[id] != 1 {
			a.T.Errorf("intent %s: want one final outcome, got %d", id, final[id])
		}
		if tick.Quarantine.Active && tick.Act.Side != core.Sell {
			a.T.Errorf("tick %d: want no %s in quarantine %+v", tick.Tick, tick.Act.Side, tick.Quarantine)
		}
		orders = append(orders, Order{ID: id, Side: tick.Act.Side, Executed: filled[id]})
	}
	return orders, gas
}

// executions returns the orders with a fill, without their IDs.
func executions(orders []Order) (all []Order) {
	for _, o := range orders {
		if o.Executed != 0 {
			all = append(all, Order{Side: o.Side, Executed: o.Executed})
		}
	}
	return all
}
