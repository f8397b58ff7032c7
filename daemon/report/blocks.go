package report

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	wording "github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

var blockKinds = map[explain.Kind]v1alpha1.BlockKind{
	explain.Pause: v1alpha1.BlockPause, explain.Limit: v1alpha1.BlockLimit, explain.Trade: v1alpha1.BlockTrade,
}

// blocks returns the reasons why the agent may not buy. It takes the losses and the preflight and
// policy findings from report.
func (r *Reporter) blocks(status loop.Status, report *v1alpha1.Report) (all []v1alpha1.Block) {
	obs := *r.last.record.Obs
	obs.Blocks = status.CurrentBlocks()
	units := explain.UnitsAt(status.Boot)
	losses := wording.LossesOf(units, report, report.Time().UTC())
	decision := r.last.decision.WithLosses(&status.Boot.Params, status.State, &obs.Account)
	blocks := units.Blocks(decision, status.State, &obs)
	// List a pending preflight last. It is not the root cause: it runs once the trade ends or the
	// other blocks clear.
	i := slices.IndexFunc(blocks, func(b explain.Block) bool { return b.Code == reason.PreflightNotPassed })
	if i >= 0 && report.Preflight == v1alpha1.PreflightPending {
		pending := blocks[i]
		pending.Kind = explain.Trade
		pending.Remedy = "it runs before the next buy"
		blocks = append(slices.Delete(blocks, i, i+1), pending)
	}
	for _, b := range blocks {
		switch b.Code {
		case reason.MaxDailyLoss, reason.MaxTotalLoss:
			b.Message = cmp.Or(losses.Block(b.Code), b.Message)
		case reason.PreflightNotPassed:
			b.AddDetail(report.PreflightFindings)
		case reason.PolicyViolated, reason.PolicyUnreadable:
			b.AddDetail(cmp.Or(report.Policy, &v1alpha1.PolicyReport{}).Message)
		}
		message, detail := clippedPair(b.Message, b.Detail)
		all = append(all, v1alpha1.Block{
			Code:    string(b.Code),
			Kind:    blockKinds[b.Kind],
			Message: message,
			Detail:  detail,
			Remedy:  b.Remedy,
		})
	}
	return all
}

// reportedSales is how many recent sales each report lists, so that an operator that misses some
// reports still sees every sale.
const reportedSales = 5

// noteSale remembers the fills of a sell, whose outcome is the last record of the ledger.
func (r *Reporter) noteSale(order venue.Order, out *core.Outcome) {
	if out.Side != core.Sell || len(out.Fills) == 0 {
		return
	}
	var quantity, value fixed.Value
	for _, f := range out.Fills {
		worth, _ := f.Qty.Mul(f.Price, fixed.Floor) // core has booked the same sums without an overflow
		quantity += f.Qty
		value += worth
	}
	price, _ := value.Div(quantity, fixed.Floor)
	sale := v1alpha1.Sale{
		Record: int64(r.ledger.Head().Size) - 1, Cause: string(order.Reason), Rule: order.Rule,
		Quantity: quantity.String(), Price: price.Rounded().String(),
	}
	kept := r.sales[max(0, len(r.sales)+1-reportedSales):]
	r.sales = append(slices.Clip(kept), sale) // a copy, because published reports share the slice
	r.soldSince = true
	r.newSales = min(r.newSales+1, len(r.sales))
}

// explainSales corrects the causes of unreported sales. A drawdown exit is recorded as a failure
// echo, and only the quarantine in s tells them apart.
func (r *Reporter) explainSales(s *core.State) {
	for ; r.newSales > 0; r.newSales-- {
		sale := &r.sales[len(r.sales)-r.newSales]
		sale.Cause = string(explain.ExitCause(reason.Code(sale.Cause), &s.Quarantine))
	}
}
