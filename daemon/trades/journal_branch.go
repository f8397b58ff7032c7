package trades

import "slices"

// Branch returns a journal that continues from j's books and its open trade. It has none of j's finished rows,
// totals or rules, and shares nothing with j.
func (j *Journal) Branch() Journal {
	branch := Journal{books: j.books, whys: j.whys, gap: j.gap}
	if j.open != nil {
		branch.open = new(*j.open)
		branch.open.PartialExits = slices.Clone(j.open.PartialExits)
	}
	return branch
}
