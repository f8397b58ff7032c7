package backtest

import (
	"iter"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// This file holds the rows of a result, which are those of taud trades, and how they add up to its net result.

// NetParts are the parts of a net result, in quote units. Their sum is PnL.Net, exactly.
type NetParts struct {
	// Realized is the sum of all rows, which taud trades calls the realized PnL.
	Realized fixed.Value `json:"realized"`
	// Unrealized is the open position's value at the last price, less its cost and its buy's fee.
	Unrealized fixed.Value `json:"unrealized"`
	// BeforePeriod takes back what a position had already gained or lost when the period began. The row of
	// that position has its whole result.
	BeforePeriod fixed.Value `json:"before_period,omitzero"`
	// MissingRecords takes back the rows that stand for missing records, which all other figures leave out.
	MissingRecords fixed.Value `json:"missing_records,omitzero"`
}

func (p *NetParts) add(other NetParts, m *checked) {
	p.Realized = m.add(p.Realized, other.Realized)
	p.Unrealized = m.add(p.Unrealized, other.Unrealized)
	p.BeforePeriod = m.add(p.BeforePeriod, other.BeforePeriod)
	p.MissingRecords = m.add(p.MissingRecords, other.MissingRecords)
}

// term is a named amount in a sum.
type term struct {
	Name   string
	Amount fixed.Value
}

// terms returns the amounts that add up to the net result. The first is that of the closed trades, and the others
// are left out if they are 0.
func (s *Summary) terms() []term {
	var other fixed.Value
	for i := range s.OtherRows {
		other += s.OtherRows[i].Net // A part of the realized PnL, which did not overflow.
	}
	p := &s.NetParts
	rest := []term{
		{"realized outside closed trades, as by partial sales", other},
		{"unrealized, in an open position", p.Unrealized},
		{"to leave out what a position made before the period", p.BeforePeriod},
		{"to leave out the missing records", p.MissingRecords},
	}
	rest = slices.DeleteFunc(rest, func(t term) bool { return t.Amount == 0 })
	return slices.Insert(rest, 0, term{"from closed trades", p.Realized - other})
}

// setRows sorts the rows into Trades and OtherRows. It reuses their memory.
func (s *Summary) setRows(rows []trades.Trade) {
	s.Trades = rows[:0]
	for i := range rows {
		if rows[i].Status == trades.Closed {
			s.Trades = append(s.Trades, rows[i])
			continue
		}
		s.OtherRows = append(s.OtherRows, rows[i])
		s.tradesBefore = append(s.tradesBefore, len(s.Trades))
	}
}

// list returns the rows of one market, as taud trades has them.
func (s *Summary) list(name string) *trades.List {
	list := &trades.List{Name: name, Mode: "backtest", Base: s.units.Base, Quote: s.units.Quote}
	list.Rows = make([]trades.Trade, 0, len(s.Trades)+len(s.OtherRows))
	next := 0
	for i, before := range s.tradesBefore {
		row := s.OtherRows[i]
		for _, w := range s.Warnings {
			if w.Open && row.Status == trades.Open {
				row.Warning = joinCodes(row.Warning, w.Code)
			}
		}
		list.Rows = append(append(list.Rows, s.Trades[next:before]...), row)
		next = before
	}
	list.Rows = append(list.Rows, s.Trades[next:]...)
	return list
}

// lists returns a copy of the rows of each market. name is that of the agent, unless s is a portfolio.
func (s *Summary) lists(name string) *trades.Portfolio {
	if s.Markets == nil {
		return trades.Merge([]*trades.List{s.list(name)})
	}
	var lists []*trades.List
	for _, m := range s.Markets {
		list := m.list(m.Name)
		list.Base, list.Quote, _ = strings.Cut(m.Market, "/")
		for i := range list.Rows {
			list.Rows[i].Agent = m.Name
		}
		lists = append(lists, list)
	}
	return trades.Merge(lists)
}

// sale is a row of the report's table. It is a line of taud trades --csv, so a partial exit has its own.
type sale struct {
	trades.Trade
	// Number is that of the closed trade that the row belongs to, counted from 1, or 0.
	Number int
	// Result is Net. For the open position, it includes the unrealized PnL.
	Result fixed.Value
	// UntilMS is ExitMS, or the end of the period for the open position.
	UntilMS int64
}

// sales yields the rows of the report's table.
func (s *Summary) sales() iter.Seq[*sale] {
	return func(yield func(*sale) bool) {
		closed := 0
		for _, t := range s.lists("").Rows() {
			number := 0
			if t.Status == trades.Closed {
				closed++
				number = closed
			}
			for part := range t.Sales() {
				row := &sale{Trade: part, Number: number, Result: part.Net, UntilMS: part.ExitMS}
				row.Agent = t.Agent
				if own := s.runOf(t); part.Status == trades.Open {
					row.Result += own.NetParts.Unrealized
					row.UntilMS = own.Period.ToMS - own.Data.SpacingMS
					row.Reason = ""
					row.Exit = own.lastPrice
				}
				row.Return = ratio(float(row.Result), float(row.Qty)*float(row.Entry))
				if !yield(row) {
					return
				}
			}
		}
	}
}
