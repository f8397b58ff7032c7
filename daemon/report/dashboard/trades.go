package dashboard

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/report/trades"
)

// tradeTable is the list of trades, as the script shows it.
type tradeTable struct {
	// Rows begins with the names of the columns. The newest trade follows.
	Rows     [][]string `json:"rows"`
	Warnings []string   `json:"warnings"`
}

// tradeTable returns nil while there is nothing to show. open is the result of an open trade. The
// caller holds p.mu.
func (p *Page) tradeTable(open string) *tradeTable {
	list := p.trades.List()
	list.ShowOpenResult(open)
	if len(list.Rows) == 0 {
		return nil
	}
	rows := list.Table()
	slices.Reverse(rows[1:])
	return &tradeTable{Rows: rows, Warnings: list.Warnings}
}

// Trades serves the latest trades as a [trades.List] in JSON.
func (p *Page) Trades() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		p.mu.Lock()
		list := p.trades.List()
		if p.last == nil {
			list.Behind = true
			list.Warnings = append(list.Warnings,
				"the agent has no tick to show yet, and may still be reading its ledger")
		}
		p.mu.Unlock()
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		_ = json.NewEncoder(w).Encode(list) // the client may be gone
	})
}

// newTrades returns the reader of the page's trades.
func newTrades() trades.Reader {
	return trades.Reader{
		Journal: trades.Journal{Keep: MaxTrades},
		Skipped: "were not read at the start; taud trades reads all that the ledger has",
	}
}
