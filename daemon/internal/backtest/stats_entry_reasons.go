package backtest

import "slices"

// ByEntryWhy returns the trades grouped by the strategy's reason for their entry, the most frequent
// first. It returns nil unless there are 2 to 20 distinct reasons, because reasons that include a
// price would each form their own group.
func (s *Summary) ByEntryWhy() []Exits {
	const most = 20
	rows := slices.Clone(s.Trades)
	reasons := map[string]bool{}
	for i := range rows {
		rows[i].Reason = rows[i].EntryWhy
		reasons[rows[i].EntryWhy] = true
	}
	if len(reasons) < 2 || len(reasons) > most {
		return nil
	}
	return exits(rows)
}
