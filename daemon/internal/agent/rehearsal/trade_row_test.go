package rehearsal_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// expectTrades checks the number of rows that taud trades has, and that each accounts for its coins.
func (r *rig) expectTrades(want int) []trades.Trade {
	r.t.Helper()
	var list trades.List
	list.AddRehearsals(r.dir)
	if len(list.Rows) != want || list.Warnings != nil {
		r.t.Fatalf("want %d trades, got %+v after:\n%s", want, list, r.output)
	}
	for _, row := range list.Rows {
		if row.Sold == 0 || row.Qty != row.Sold+row.BaseFees+row.Left || row.ExitMS < row.EntryMS {
			r.t.Errorf("want a trade that has sold what it bought, got %+v", row)
		}
	}
	return list.Rows
}

// cash returns the account's balance in the quote currency, by the exchange's books.
func (r *rig) cash() fixed.Value {
	cash := r.kraken.Balance("ZUSD")
	r.binance.With(func(s *binancetest.State) { cash += s.Balances["USDT"] })
	return cash
}

func TestListedTradesSumToTheCashThatTheRehearsalsCost(t *testing.T) {
	onBoth(t, "one that passes, and one that the next run cleans up", func(r *rig) {
		before := r.cash()
		r.expect(r.run(r.t.Context()), "passed")
		r.killAt("sell")
		r.expect(r.run(r.t.Context()), "only cleaned up")
		rows := r.expectTrades(2)
		if got, want := rows[0].Net+rows[1].Net, r.cash()-before; got != want || want >= 0 {
			r.t.Errorf("want a PnL of %s, got %s in %+v", want, got, rows)
		}
		if rows[0].EntryMS >= rows[1].EntryMS {
			r.t.Errorf("want the older trade first, got %+v", rows)
		}
	})
}
