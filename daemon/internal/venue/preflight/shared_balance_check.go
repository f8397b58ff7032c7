package preflight

import (
	"context"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// Siblings returns the file's other agents that may trade on the account with that ID, which is ""
// if unknown. It is called after the balances were read. Intents are recorded before orders are
// submitted, so the siblings' states include every buy that the balances reflect.
type Siblings func(ctx context.Context, accountID string) []Sibling

// Sibling is another agent that spends the same quote balance.
type Sibling struct {
	Name, Coin string
	Params     *core.Params
	// State is nil if its ledger can't be read.
	State *core.State
	// Unconfirmed is set while the sibling uses another key, whose account is not known yet. Its
	// cash is then not counted. If the account is the same, the sibling's own preflight counts both
	// agents.
	Unconfirmed bool
}

// cash returns the sibling's share of the quote balance. An open buy is subtracted, because the
// venue may already have charged it.
func (s *Sibling) cash() fixed.Value {
	cash := s.State.CashWith(s.Params.Capital)
	if open := s.State.Open; open != nil && open.Side == core.Buy {
		cost, _ := guard.BuyCost(s.Params.Costs, open.Qty, open.Limit) // it is within the capital
		cash -= cost
	}
	return max(cash, 0)
}

// siblings fails if this agent's fees are paid in a sibling's coin. It warns if the balance is
// below the agents' combined cash.
func (r *run) siblings(all []Sibling, balance fixed.Value, fee venue.Fee) {
	const name = "shared balance"
	if len(all) == 0 {
		return
	}
	sum := max(r.cash(), 0)
	var counted, unknown []string
	for _, s := range all {
		if s.Coin == fee.Asset {
			r.add("fee asset", Fail, "fees are paid in %s, and would use up the position of %s; "+
				"turn that off at the exchange", s.Coin, s.Name)
		}
		if s.Unconfirmed {
			continue
		}
		if s.State == nil {
			unknown = append(unknown, s.Name)
			continue
		}
		counted = append(counted, s.Name)
		sum = venue.AddBalances(sum, s.cash())
	}
	agents := strings.Join(append([]string{"this agent"}, counted...), ", ")
	switch {
	case fallsShort(balance, sum):
		r.lacksCash(name, sum, "%s is less than the %s in cash of the account's agents (%s); "+
			"deposit %s, or lower spec.economics.capital",
			r.money(balance), r.money(sum), agents, r.money(sum-balance))
	case len(unknown) > 0:
		r.add(name, Unknown, "the ledger of %s can't be read; make sure that the account has its cash too",
			strings.Join(unknown, ", "))
	default:
		r.add(name, Pass, "%s covers the %s in cash of the account's agents (%s)",
			r.money(balance), r.money(sum), agents)
	}
}

// fallsShort reports whether balance is more than 0.1 % below cash. The tolerance covers the
// venue's rounding, and fees in another asset.
func fallsShort(balance, cash fixed.Value) bool { return balance < cash-cash/1000 }
