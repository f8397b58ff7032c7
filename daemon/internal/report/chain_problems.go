package report

import (
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// chainChecks returns the checks of all that a swap depends on, the worst first. Each waits for a second
// probe, because a node's single wrong response is no problem.
func chainChecks(status loop.RunStatus, deps *loop.Dependencies) []check {
	found := deps.Chain
	holds := status.State.Position.Qty > 0
	// An open order hides the wallet and the pool. Once it has succeeded, it shows that nothing is
	// in the way.
	swapped := status.Unresolved != nil && status.Unresolved.Mined()
	unread := found.Unread && !swapped
	saleUntried := unread || found.Coins != "" || found.Allowance != ""
	poolUnread := !swapped && (status.Mark.Bid == 0 || deps.Prices.Outage || status.State.Open != nil)
	checks := []check{
		{code: fault.NodeUnavailable, detail: found.Node, age: found.NodeFor},
		{code: reason.CoinsMissing, detail: found.Coins, unknown: holds && unread},
		{code: fault.AllowanceTooLow, detail: found.Allowance, unknown: unread},
		{code: fault.GasBalanceLow, detail: found.GasBalance, unknown: unread},
		{code: fault.GasTooExpensive, detail: found.GasPrice, unknown: unread},
		{code: fault.SaleWouldRevert, detail: found.Revert, unknown: holds && saleUntried},
		{code: fault.PoolBelowMarket, detail: poolBelowMarket(status), unknown: holds && poolUnread},
		{code: fault.PoolAboveMarket, detail: poolAboveMarket(status, deps), unknown: holds && poolUnread},
	}
	for i := range checks {
		checks[i].delay = outageDelay
	}
	return checks
}

// poolBelowMarket describes a pool that pays less than any sale of the position accepts, or returns "".
func poolBelowMarket(status loop.RunStatus) string {
	p := &status.Boot.Params
	mark := status.Mark
	limit, err := guard.LimitBelow(mark.Price, status.State.ForcedSlippageBps(p))
	if !p.Pool || err != nil || mark.Bid == 0 || mark.Bid >= limit || status.State.Open != nil {
		return ""
	}
	units := explain.UnitsAt(status.Boot)
	return fmt.Sprintf("the pool pays %s, the market is at %s, and a sale accepts no less than %s",
		units.Price(mark.Bid.String()), units.Price(mark.Price.String()), units.Price(limit.String()))
}

// poolAboveMarket describes a pool that pays more than the market plus the emergency slippage, or returns "".
func poolAboveMarket(status loop.RunStatus, deps *loop.Dependencies) string {
	mark := status.Mark
	limit, err := guard.LimitAbove(mark.Price, status.State.ForcedSlippageBps(&status.Boot.Params))
	// An open sale freezes the mark, which may be from before the pool has followed a fall. In an outage
	// of the sources, the mark can't follow a rise.
	watched := status.State.Position.Qty > 0 && status.State.Open == nil && !deps.Prices.Outage
	if !watched || err != nil || mark.Bid <= limit {
		return ""
	}
	units := explain.UnitsAt(status.Boot)
	return fmt.Sprintf("the pool pays %s, and the market is at %s",
		units.Price(mark.Bid.String()), units.Price(mark.Price.String()))
}

// transactionReport returns the report of an open order's transaction, or nil if it has none.
func transactionReport(t *core.Transaction) *v1alpha1.TransactionReport {
	if t == nil {
		return nil
	}
	return &v1alpha1.TransactionReport{
		Hash:          t.Hash,
		State:         string(t.State),
		Block:         int64(t.Block),
		Confirmations: int64(t.Confirmations),
		Required:      int64(t.Required),
	}
}
