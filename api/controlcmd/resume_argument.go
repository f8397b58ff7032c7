package controlcmd

import (
	"slices"
	"strings"
)

// NewBudget is the flag of a resume that does not count the losses of trades that the ledger lacks.
const NewBudget = "new-budget"

// newBudgetWord follows the incidents in the argument of Resume, as in "m3,newbudget". It has no hyphen,
// because the admission policy allows only letters and digits there.
const newBudgetWord = "newbudget"

// WithNewBudget returns the argument of a resume that ends the incidents, and starts a new budget. incidents
// may be empty.
func WithNewBudget(incidents string) string {
	return strings.TrimPrefix(incidents+","+newBudgetWord, ",")
}

// ParseResume returns the comma-separated incidents in the argument of Resume, and whether it has NewBudget.
func ParseResume(argument string) (incidents string, newBudget bool) {
	all := strings.Split(argument, ",")
	ids := slices.DeleteFunc(all, func(id string) bool { return id == newBudgetWord })
	return strings.Join(ids, ","), len(ids) < len(all)
}
