package backtest

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Market is the result of one agent of a portfolio.
type Market struct {
	// Name and Market are the agent's metadata.name and spec.market.
	Name   string `json:"name"`
	Market string `json:"market"`
	*Summary
}

// Portfolio returns the result of a portfolio. Its markets must be from [FromLedger], or from [Run] with
// Options.InPortfolio. With chart, the result can be given to [Report].
//
// Agents share nothing, so the portfolio's equity at any time is the sum of what each was last worth.
// Before its period a market counts with its capital, and after it with its final equity. Drawdown
// and ratios are those of that curve. Fields about one coin or one recording are left empty.
func Portfolio(markets []Market, chart bool) (*Summary, error) {
	s, err := addTotals(markets, 0)
	if err != nil {
		return nil, err
	}
	if chart {
		s.plot = newPlot(math.MinInt64)
	}
	if _, err := s.addCurves(); err != nil {
		return nil, err
	}
	s.mergeTrades()
	s.Settings = settingsOf(markets)
	s.WorstDay = worstDay(realizedBy(markets))
	s.Data.Notes = notesOf(markets, func(of *Summary) []string { return of.Data.Notes })
	s.Notes = notesOf(markets, func(of *Summary) []string { return of.Notes })
	if slices.ContainsFunc(markets, func(m Market) bool { return m.Period != s.Period }) {
		s.Notes = append(s.Notes, "the markets' periods differ. Before its own, a market counts with its capital, "+
			"and after it with its last equity, also if a position is open")
	}
	if markets[0].Agent != "" {
		var agents []string
		for _, m := range markets {
			agents = append(agents, m.Agent)
		}
		s.Agent = strings.Join(agents, "; ")
	}
	if slices.ContainsFunc(markets, func(m Market) bool { return m.history.thinned }) {
		s.Notes = append(s.Notes, "a ledger is long, so the portfolio's drawdown takes its equity once a minute")
	}
	s.Measure()
	if len(markets) == 1 { // It keeps the figures that have no sum.
		s.Data = markets[0].Data
		s.BuyAndHold = markets[0].BuyAndHold
		s.Statistics = markets[0].Statistics
	}
	return s, nil
}

// addTotals returns the amounts and counts of the markets together. idle is capital that had no run.
func addTotals(markets []Market, idle fixed.Value) (*Summary, error) {
	s := &Summary{Markets: markets, Period: markets[0].Period, EquityStart: idle, EquityEnd: idle}
	if quote := markets[0].units.Quote; !slices.ContainsFunc(markets, func(m Market) bool {
		return m.units.Quote != quote
	}) {
		s.units.Quote = quote
	}
	s.Data = DataSummary{Kind: Several, FirstMS: math.MaxInt64, LastMS: math.MinInt64, SpacingMS: math.MaxInt64}
	s.Quarantines = []Quarantines{}
	var m checked
	var ended []string
	for _, of := range markets {
		s.Period = s.Period.union(of.Period)
		s.Data.Rows += of.Data.Rows
		s.Data.FirstMS = min(s.Data.FirstMS, of.Data.FirstMS)
		s.Data.LastMS = max(s.Data.LastMS, of.Data.LastMS)
		s.Data.SpacingMS = min(s.Data.SpacingMS, of.Data.SpacingMS)
		s.EquityStart = m.add(s.EquityStart, of.EquityStart)
		s.EquityEnd = m.add(s.EquityEnd, of.EquityEnd)
		s.Burned = m.add(s.Burned, of.Burned)
		s.PnL.Gross = m.add(s.PnL.Gross, of.PnL.Gross)
		s.PnL.Fees = m.add(s.PnL.Fees, of.PnL.Fees)
		s.PnL.Slippage = m.add(s.PnL.Slippage, of.PnL.Slippage)
		s.PnL.Gas = m.add(s.PnL.Gas, of.PnL.Gas)
		s.PnL.Net = m.add(s.PnL.Net, of.PnL.Net)
		s.NetParts.add(of.NetParts, &m)
		s.BuyAndHold.Net += of.BuyAndHold.Net
		s.ExposureBps += of.ExposureBps
		s.addCounts(of.Summary)
		if of.Ended != "" {
			ended = append(ended, of.Name+": "+of.Ended)
		}
	}
	s.ExposureBps /= int64(len(markets))
	s.Ended = strings.Join(ended, "; ")
	slices.SortStableFunc(s.MissedEntries, byBuys)
	return s, tooLarge(m.err)
}

func tooLarge(overflow error) error {
	if overflow == nil {
		return nil
	}
	return fmt.Errorf("the sum of the markets is too large; lower economics.capital: %w", overflow)
}

func (s *Summary) addCounts(of *Summary) {
	s.Ticks += of.Ticks
	s.FreshTicks += of.FreshTicks
	s.QuarantinedTicks += of.QuarantinedTicks
	s.Releases += of.Releases
	s.Buys += of.Buys
	s.Sells += of.Sells
	s.RejectedOrders += of.RejectedOrders
	s.Won += of.Won
	s.Took += of.Took
	s.Rules = trades.AddEffects(s.Rules, of.Rules)
	s.pushed = s.pushed || of.pushed
	for _, r := range of.Rejections {
		s.Rejections = addRejections(s.Rejections, r)
	}
	for _, q := range of.Quarantines {
		at := slices.IndexFunc(s.Quarantines, func(had Quarantines) bool {
			return had.Reason == q.Reason && had.Setting == q.Setting
		})
		if at < 0 {
			s.Quarantines = append(s.Quarantines, q)
			continue
		}
		s.Quarantines[at].Incidents += q.Incidents
		s.Quarantines[at].Ticks += q.Ticks
	}
	for _, e := range of.MissedEntries {
		at := slices.IndexFunc(s.MissedEntries, func(had MissedEntries) bool {
			return had.Reason == e.Reason && had.Setting == e.Setting
		})
		if at < 0 {
			s.MissedEntries = append(s.MissedEntries, e)
			continue
		}
		s.MissedEntries[at].Buys += e.Buys
		s.MissedEntries[at].Signals += e.Signals
	}
	if own := of.Strategy; own != nil {
		s.Strategy = cmp.Or(s.Strategy, &StrategyStats{})
		s.Strategy.Requests += own.Requests
		s.Strategy.Missing += own.Missing
		s.Strategy.Why = cmp.Or(s.Strategy.Why, own.Why)
	}
	if own := of.Budget; own != nil {
		s.Budget = cmp.Or(s.Budget, &BudgetUse{})
		s.Budget.Exceeded = s.Budget.Exceeded || own.Exceeded
		s.Budget.Buys += own.Buys
		s.Budget.Cut += own.Cut
		s.Budget.DeniedByDay += own.DeniedByDay
		s.Budget.DeniedByTotal += own.DeniedByTotal
	}
}

// mergeTrades lists the markets' trades in the order of their exits, and their warnings with the
// numbers that the trades have in that list.
func (s *Summary) mergeTrades() {
	rows := []trades.Trade{}
	for _, t := range s.lists("").Rows() {
		rows = append(rows, *t)
	}
	s.setRows(rows)
	s.Exits = exits(s.Trades)
	numbers := map[string][]int{}
	for i := range s.Trades {
		name := s.Trades[i].Agent
		numbers[name] = append(numbers[name], i+1)
	}
	for _, m := range s.Markets {
		for _, w := range m.Warnings {
			w.Agent = m.Name
			w.Trades = slices.Clone(w.Trades)
			for i, own := range w.Trades {
				w.Trades[i] = numbers[m.Name][own-1]
			}
			s.Warnings = append(s.Warnings, w)
		}
	}
}

// realizedBy returns what the markets realized, as one row for each time. So the order of the markets
// does not decide whether a loss came before a simultaneous gain.
func realizedBy(markets []Market) (netted []result) {
	var all []result
	for _, m := range markets {
		all = append(all, m.history.results...)
	}
	slices.SortFunc(all, func(a, b result) int { return cmp.Compare(a.ms, b.ms) })
	for _, r := range all {
		if last := len(netted) - 1; last >= 0 && netted[last].ms == r.ms {
			netted[last].net += r.net
		} else {
			netted = append(netted, r)
		}
	}
	return netted
}

// notesOf returns each note once. One that is not about all markets begins with their names.
func notesOf(markets []Market, of func(*Summary) []string) (all []string) {
	names := map[string][]string{}
	for _, m := range markets {
		for _, note := range of(m.Summary) {
			if names[note] == nil {
				all = append(all, note)
			}
			names[note] = slices.Compact(append(names[note], m.Name))
		}
	}
	for i, note := range all {
		if len(names[note]) < len(markets) {
			all[i] = strings.Join(names[note], ", ") + ": " + note
		}
	}
	return all
}
