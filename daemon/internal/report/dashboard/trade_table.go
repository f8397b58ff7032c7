package dashboard

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// tradeTable is the list of trades, as the script shows it.
type tradeTable struct {
	// Rows are the newest first.
	Rows     []tradeRow `json:"rows"`
	Warnings []string   `json:"warnings"`
}

type tradeRow struct {
	Market string `json:"market"`
	Sold   string `json:"sold"`
	Entry  string `json:"entry"`
	Exit   string `json:"exit"`
	By     string `json:"by"`
	Result string `json:"result"`
	// Note stands below By. It has the strategy's reason for the sale in quotes, and what is
	// unusual about the trade.
	Note string `json:"note"`

	ms int64
}

// add merges the sales of a list into the table, which keeps the newest MaxTrades. Times are in the zone of now.
func (t *tradeTable) add(list *trades.List, now time.Time) {
	u := explain.Units{Base: list.Base, Quote: list.Quote}
	for _, w := range list.Warnings {
		t.Warnings = append(t.Warnings, explain.Sentences("for "+list.Name+", "+w))
	}
	for trade := range slices.Values(list.Rows[max(len(list.Rows)-MaxTrades, 0):]) {
		for sale := range trade.Sales() {
			if sale.ExitMS == 0 { // the open trade has a place of its own
				continue
			}
			t.Rows = append(t.Rows, tradeRow{
				Market: cmp.Or(list.Base, list.Name),
				Sold:   time.UnixMilli(sale.ExitMS).In(now.Location()).Format("2 Jan 15:04"),
				Entry:  u.Bare(u.Price(trades.Price(sale.Entry))),
				Exit:   u.Bare(u.Price(trades.Price(sale.Exit))),
				By:     cmp.Or(trades.ExitLabel(sale.Reason), string(sale.Status)),
				Result: u.PnL(sale.Net.String()),
				Note:   strings.TrimSpace(quoted(sale.ExitWhy) + sale.Note),
				ms:     sale.ExitMS,
			})
		}
	}
	slices.SortStableFunc(t.Rows, func(a, b tradeRow) int { return cmp.Compare(b.ms, a.ms) })
	t.Rows = t.Rows[:min(len(t.Rows), MaxTrades)]
}

// purchase returns when and why the open trade of a list was bought, or nothing if that is unknown.
func purchase(list *trades.List, now time.Time) []fact {
	for trade := range slices.Values(list.Rows) {
		if trade.Status == trades.Open && trade.EntryMS != 0 {
			at := time.UnixMilli(trade.EntryMS).In(now.Location()).Format("2 Jan 15:04 MST")
			return []fact{{"Bought", at, cmp.Or(strings.TrimSpace(quoted(trade.EntryWhy)), "on the strategy's signal")}}
		}
	}
	return nil
}

// quoted returns the beginning of a strategy's text in quotes, followed by a space. It returns "" for none.
func quoted(why string) string {
	if why == "" {
		return ""
	}
	return "“" + clip.Chars(plain(why), 80) + "” "
}

// formerTrades has the trades of the markets that are no longer in the file. Reading a ledger is slow, so
// each is read in the background, and again only if its result changes.
type formerTrades struct {
	lists sync.Map // from report.Other to *trades.List
}

// addTo adds the trades of the others to a table.
func (f *formerTrades) addTo(table *tradeTable, others []report.Other, now time.Time) {
	for _, other := range others {
		unread := &trades.List{Name: other.Name, Warnings: []string{unknownTrades}}
		list, known := f.lists.LoadOrStore(other, unread)
		if !known {
			task.Go(task.Crash, func() {
				if read, err := trades.Read(context.Background(), other.LedgerDir); err == nil {
					f.lists.Store(other, read)
				}
			})
		}
		if list, is := list.(*trades.List); is {
			table.add(list, now)
		}
	}
}

const unknownTrades = "its trades are not known here, so run taud trades"

// closedTrade is a position just before its last sale, and what its trade has lost.
type closedTrade struct {
	core.Position
	lost fixed.Value
}

// overrun says that the trade has lost more than its buy had planned for, or returns "".
func (t *closedTrade) overrun(u explain.Units) string {
	if t.Reserve.Amount == 0 || t.lost <= t.Reserve.Amount {
		return ""
	}
	return fmt.Sprintf("The last trade lost %s instead of at most %s. That happens if the price jumps past the stop, "+
		"to below %s.",
		u.Money(t.lost.String()), u.Money(t.Reserve.Amount.String()), u.Price(t.ReservedFloor().String()))
}

// Trades serves the latest trades as a [trades.List] in JSON.
func (p *Page) Trades() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		_ = json.NewEncoder(w).Encode(p.TradeList()) // the client may be gone
	})
}

// TradeList returns what Trades serves. The first call after a restart waits a few seconds at most, while
// the earlier trades are read.
func (p *Page) TradeList() *trades.List {
	p.whole.await()
	p.mu.Lock()
	defer p.mu.Unlock()
	list := p.tradeList()
	if p.last.Tick == nil {
		list.Behind = true
		list.Warnings = append(list.Warnings,
			"the agent has no tick to show yet, and may still be reading its ledger")
	}
	return list
}
