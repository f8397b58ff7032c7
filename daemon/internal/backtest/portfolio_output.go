package backtest

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/trades"
)

// marketTable returns a header, a row for each market and the total. It is nil for one agent.
func (s *Summary) marketTable() [][]string {
	if s.Markets == nil {
		return nil
	}
	table := [][]string{{
		"agent", "market", "capital", "net", "fees", "return", "market change", "drawdown", "trades", "stopped",
	}}
	for _, m := range append(slices.Clone(s.Markets), Market{Name: "total", Summary: s}) {
		table = append(table, []string{
			m.Name, m.Market, s.money(m.EquityStart), s.gain(m.PnL.Net), s.money(m.PnL.Fees),
			change(m.Statistics.Return), change(m.Statistics.MarketChange), percent(m.MaxDrawdownBps),
			strconv.Itoa(len(m.Trades)), m.Stopped.date(),
		})
	}
	return table
}

func (s *Summary) printMarkets(w io.Writer) {
	for _, row := range s.marketTable() {
		fmt.Fprintln(w, strings.Join(row, "\t")+"\t")
	}
}

// describeMarkets returns the facts about each market that can't be summed, such as its period. A
// line that all share appears once.
func (s *Summary) describeMarkets() []string {
	lines := notesOf(s.Markets, func(m *Summary) []string {
		return []string{m.describeData() + "; measured from " + m.describePeriod()}
	})
	var open []string
	for _, m := range s.Markets {
		if m.OpenQty > 0 {
			open = append(open, m.Name)
		}
		if m.Ledger != nil {
			lines = append(lines, fmt.Sprintf("%s: ledger of %d records, head %s",
				m.Name, m.Ledger.Records, m.Ledger.Head))
		}
	}
	if len(open) > 0 {
		lines = append(lines, strings.Join(open, ", ")+": the open position is valued at the last price of the period")
	}
	return lines
}

// settingsOf returns the settings that all markets share, and then the others under their agent's name.
func settingsOf(markets []Market) []Setting {
	var shared, own []Setting
	for i, m := range markets {
		for _, set := range m.Settings {
			if slices.ContainsFunc(markets, func(o Market) bool { return !slices.Contains(o.Settings, set) }) {
				own = append(own, Setting{m.Name + ":" + set.Path, set.Value})
			} else if i == 0 {
				shared = append(shared, set)
			}
		}
	}
	return append(shared, own...)
}

// runOf returns the summary of the run that made a trade, for formatting the trade's prices and
// times.
func (s *Summary) runOf(t *trades.Trade) *Summary {
	for _, m := range s.Markets {
		if m.Name == t.Agent {
			return m.Summary
		}
	}
	return s
}
