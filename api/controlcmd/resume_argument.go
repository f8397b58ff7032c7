package controlcmd

import (
	"slices"
	"strings"
)

// NewBudget is the flag of a resume that does not count the losses of trades that the ledger lacks. In the
// argument of Resume, it follows the incidents, as in "m3,new-budget".
const NewBudget = "new-budget"

// WithNewBudget returns the argument of a resume that ends the incidents, and starts a new budget. incidents
// may be empty.
func WithNewBudget(incidents string) string { return strings.TrimPrefix(incidents+","+NewBudget, ",") }

// ParseResume returns the comma-separated incidents in the argument of Resume, and whether it has NewBudget.
func ParseResume(argument string) (incidents string, newBudget bool) {
	all := strings.Split(argument, ",")
	ids := slices.DeleteFunc(all, func(id string) bool { return id == NewBudget })
	return strings.Join(ids, ","), len(ids) < len(all)
}
