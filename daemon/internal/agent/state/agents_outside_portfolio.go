package state

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Other is an agent whose ledger counts in a portfolio's results, although the portfolio's file does
// not list it.
type Other struct {
	*Agent
	// State is the last state in the agent's ledger, or nil if the ledger can't be read.
	State *core.State
}

// Others returns the agents in the data folder root that have the portfolio's mode but are not in it.
// It leaves out a ledger that has never seen a price, and a restored one that may be another
// portfolio's.
func Others(root string, portfolio []*Agent) (others []Other) {
	all, _ := List(root) // Unreadable folders belong to another user.
	listed := map[string]bool{}
	for _, a := range portfolio {
		listed[Canonical(a.LedgerDir)] = true
	}
	for _, a := range all {
		if a.Mode != portfolio[0].Mode || listed[Canonical(a.LedgerDir)] || ledger.Provisional(a.LedgerDir) {
			continue
		}
		switch head, err := replay.Head(a.LedgerDir); {
		case err != nil:
			others = append(others, Other{Agent: a})
		case head.State.LastPrice > 0:
			others = append(others, Other{Agent: a, State: &head.State})
		}
	}
	return others
}
