package simulation

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// smallestPosition is above every market's minimum order, and below any part that is left to guard.
const smallestPosition = fixed.One / 200

// app is an exchange with what its app offers the owner.
type app interface {
	exchange
	balance(asset string) fixed.Value
	// transfer deposits, or withdraws a negative amount.
	transfer(asset string, amount fixed.Value)
	// sellManually reports whether the free balance covers the sell.
	sellManually(qty, limit fixed.Value) bool
	buyManually(qty fixed.Value)
	// retractManually cancels the owner's open orders.
	retractManually()
	// amendStops edits the agent's open orders under their IDs.
	amendStops(edit func(qty, trigger, limit *fixed.Value))
	// hideBalances sets whether the account wrongly lists no free balance.
	hideBalances(bool)
	// placeForeign places an order of another client.
	placeForeign(foreignOrder)
}

// twinMarket divides a market's coins and cash between the agent and the owner. The owner's sells use
// up their own coins first, except a sell of about the position after a cancel.
type twinMarket struct {
	app
	coin, quoteAsset string
	step             fixed.Value
	// buyFeeInCoins is set if a buy shows a fee in cash that it has paid in coins.
	buyFeeInCoins bool

	own atomic.Int64 // the owner's coins
	// others are the coins of another program.
	others fixed.Value
	// proceeds is the agent's share of the manual sales, after fees.
	proceeds fixed.Value
	// cancelled is set once the owner has cancelled a stop. saleKinds describe the sale that
	// followed.
	cancelled bool
	saleKinds []string
	// resumeIsDue is set from a sale for which the agent must pause until the owner has resumed it.
	resumeIsDue bool
	// adopted is set if the export has sold more than the agent's orders.
	adopted bool
	guard   guardMeter
	removal guardRemoval
}

func (m *twinMarket) owners() fixed.Value { return fixed.Value(m.own.Load()) }
func (m *twinMarket) agents() fixed.Value { return m.balance(m.coin) - m.owners() - m.others }
func (m *twinMarket) holds() bool         { return m.agents() >= smallestPosition }

func (m *twinMarket) roundDown(qty fixed.Value) fixed.Value { return qty - qty%m.step }

func distance(a, b fixed.Value) fixed.Value { return max(a-b, b-a) }

func (m *twinMarket) transferCoins(qty fixed.Value) {
	m.transfer(m.coin, qty)
	m.own.Add(int64(qty))
}

// sell sells qty at the bid, of which share is the agent's. It reports whether the exchange took
// the order.
func (m *twinMarket) sell(qty, share, bid fixed.Value) bool {
	if !m.sellManually(qty, bid) {
		return false
	}
	sales := m.books().manual
	o := sales[len(sales)-1]
	check(expect(o.total.Qty == qty, "expected a manual sale of %s, found %+v", qty, o))
	m.own.Add(int64(share - qty))
	m.proceeds += must(fixed.MulDiv(o.cost-o.total.Fee, share, qty, fixed.Floor))
	return true
}

// flows returns the cash flow of the agent's trades, and the quantity that its own orders have
// sold.
func (m *twinMarket) flows() (cash, sold fixed.Value) {
	cash = m.proceeds
	for _, o := range m.books().orders {
		cash -= o.gas
		switch {
		case o.side == core.Sell:
			cash += o.cost - o.total.Fee
			sold += o.total.Qty
		case m.buyFeeInCoins:
			cash -= o.cost
		default:
			cash -= o.cost + o.total.Fee
		}
	}
	return cash, sold
}

func (w *twin) stateDir(m *twinMarket) string {
	pattern := filepath.Join(w.dir, "data", strings.ToLower(m.coin), "live-*")
	return must(filepath.Glob(pattern))[0]
}

// inspectBooks compares a market's books with the exchange's. realized is the PnL that the status
// shows.
func (w *twin) inspectBooks(m *twinMarket, realized string) {
	if m.holds() {
		for _, o := range m.books().open() {
			if bare := m.agents() - o.qty; bare < 0 || bare >= m.step {
				w.find(wrongBooks, dayTime(), "expected a stop for %s %s, found %s", m.agents(), m.coin, o.qty)
			}
		}
		return
	}
	cash, sold := m.flows()
	sum := exportedSums(filepath.Join(w.stateDir(m), "ledger"))
	m.adopted = sum("sold") > sold
	if cash != 0 {
		w.flatChecks++
	}
	if distance(fixed.MustParse(realized), cash) >= cent || distance(sum("pnl"), cash) >= cent {
		w.find(wrongBooks, dayTime(), "%s: expected a PnL of %s, found %s in the status and %s in the export",
			m.coin, cash, realized, sum("pnl"))
	}
}

// exportedSums returns a function that adds up a column of a ledger's CSV.
func exportedSums(dir string) func(column string) fixed.Value {
	var text bytes.Buffer
	check(must(trades.Read(context.Background(), dir)).WriteCSV(&text, io.Discard))
	rows := must(csv.NewReader(&text).ReadAll())
	return func(column string) (sum fixed.Value) {
		for _, row := range rows[1:] {
			sum += fixed.MustParse(row[slices.Index(rows[0], column)])
		}
		return sum
	}
}

// wrongMoney returns the amounts of a market's status that are not those of the exchange's books at the
// latest price. The mark may be a stop check old, and a source may be a basis point below the venue.
func (w *twin) wrongMoney(market int, s *report.Status) (all []string) {
	m := w.markets[market]
	if !m.holds() || s.Report.Position.Cost == "" {
		return nil
	}
	w.markChecks++
	mark := fixed.MustParse(cmp.Or(s.Report.Mark.Price, "0"))
	near := func(at time.Duration) bool { return distance(mark, w.price(market, at)) <= mark/5000 }
	if !near(dayTime()) && !near(dayTime()-15*time.Second) {
		all = append(all, fmt.Sprintf("%s has the mark %s at a price of %s", m.coin, mark, w.price(market, dayTime())))
	}
	cash, _ := m.flows()
	pnl := cash + must(m.agents().Mul(mark, fixed.Floor))
	equity := fixed.MustParse(s.Report.Capital) + pnl
	if distance(fixed.MustParse(s.Report.Position.PnL), pnl) >= cent ||
		distance(fixed.MustParse(s.Equity), equity) >= cent {
		all = append(all, fmt.Sprintf("%s shows a PnL of %s and an equity of %s, but the books give %s and %s",
			m.coin, s.Report.Position.PnL, s.Equity, pnl, equity))
	}
	return all
}
