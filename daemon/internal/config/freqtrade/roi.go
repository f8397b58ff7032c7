package freqtrade

import (
	"maps"
	"slices"
)

// maxTakeProfitBps is the highest take-profit that a manifest allows. A higher ROI is treated as no
// take-profit.
const maxTakeProfitBps = 100_000

// takeProfit is a row of the ROI table. It applies once the position is Ticks candles old.
type takeProfit struct {
	Ticks, Bps int
	ROI        float64
}

// setROI translates freqtrade's minimal_roi table. A manifest's take-profit must be above the entry
// price and can't rise over time. So a row that is negative, or lower than a later row, becomes an
// Exit rule.
func (t *translation) setROI(table map[int]float64) {
	rows := t.roiRows(table)
	for i, row := range rows {
		highest := row.Bps
		for _, later := range rows[i+1:] {
			highest = max(highest, later.Bps)
		}
		if row.Bps < highest || row.Bps < 0 {
			t.addROIRule(row, rows[i+1:])
		}
		if highest >= 0 && highest <= maxTakeProfitBps {
			t.TakeProfits = append(t.TakeProfits, takeProfit{Ticks: row.Ticks, Bps: max(highest, 1)})
		}
	}
}

// roiRows returns the ROI table's rows in time order. If several begin in the same candle, only the
// last is kept.
func (t *translation) roiRows(table map[int]float64) (rows []takeProfit) {
	for _, minutes := range slices.Sorted(maps.Keys(table)) {
		row := takeProfit{Ticks: (max(minutes, 0) + t.Minutes - 1) / t.Minutes, ROI: table[minutes]}
		row.Bps = min(t.grossBps(row.ROI), maxTakeProfitBps+1)
		if len(rows) > 0 && rows[len(rows)-1].Ticks == row.Ticks {
			rows = rows[:len(rows)-1]
		}
		rows = append(rows, row)
	}
	return rows
}

func (t *translation) addROIRule(row takeProfit, later []takeProfit) {
	from := duration(row.Ticks * t.Minutes)
	when := "holding"
	if row.Ticks > 0 {
		when = "held >= " + from
	}
	if len(later) > 0 {
		when += " and held < " + duration(later[0].Ticks*t.Minutes)
	}
	example := "bought"
	if row.ROI > -1 {
		when += " and gain > " + percent(row.ROI)
		example += " gain " + percent(row.ROI+exampleMargin)
	}
	if row.Ticks > 0 {
		example += " -> holds, " + from
	}
	name := "roi-" + from
	t.Rules = append(t.Rules, rule{Name: name, When: when, Example: example + " -> sells", Exit: true})
	t.note("minimal_roi %v after %s is the rule %s, which sells only at ticks", row.ROI, from, name)
}
