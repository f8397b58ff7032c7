package report

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

var blockKinds = map[fault.BlockKind]v1alpha1.BlockKind{
	fault.Pause: v1alpha1.BlockPause, fault.Limit: v1alpha1.BlockLimit, fault.Trade: v1alpha1.BlockTrade,
}

// blocks returns the reasons why the agent may not buy. It takes the losses and the preflight and
// policy findings from report.
func (r *Reporter) blocks(run loop.RunStatus, report *v1alpha1.Report) (all []v1alpha1.Block) {
	obs := *r.last.record.Obs
	obs.Blocks = run.CurrentBlocks()
	// The user may have resumed since the last tick, so only the state counts for their flatten.
	obs.Flatten = obs.Flatten && run.Flatten
	if !run.Reconciling { // It may have ended since the last tick, and the next one may be a day away.
		obs.Reconciling = ""
	}
	units := explain.UnitsAt(run.Boot)
	losses := status.LossesOf(units, report, report.Time().UTC())
	p := &run.Boot.Params
	decision := r.last.decision.WithLosses(p, run.State, &obs.Account)
	decision = decision.WithRules(p, run.State, &obs, run.NowMS())
	blocks := units.Blocks(decision, p, run.State, &obs)
	// List a pending preflight last. It is not the root cause: it runs once the trade ends or the
	// other blocks clear.
	i := slices.IndexFunc(blocks, func(b explain.Block) bool { return b.Code == reason.PreflightNotPassed })
	if i >= 0 && report.Preflight == v1alpha1.PreflightPending {
		pending := blocks[i]
		pending.Kind = fault.Trade
		pending.Remedy = "the daemon checks the exchange account before the next buy"
		blocks = append(slices.Delete(blocks, i, i+1), pending)
	}
	for _, b := range blocks {
		switch b.Code {
		case reason.Quarantined:
			if cause := report.Quarantine.Cause; cause != "" {
				b.Message = explain.Quarantined(cause)
			} else if q := &run.State.Quarantine; q.Active && q.Reason == core.RiskHalted {
				b.Message = explain.Quarantined(fmt.Sprintf("%s; risk.maxDrawdownBps is %d",
					explain.Meaning(q.Reason), run.Boot.Params.Risk.MaxDrawdownBps))
			}
		case reason.Paused:
			if run.PausedByRecovery() {
				b.Message = "the agent has paused itself after its ledger was restored or replaced"
				b.Remedy = explain.Sequence("compare its position and its losses with your account", "resume the agent")
			}
		case reason.InsufficientFunds:
			if report.Preflight == "" { // A Paper agent has no account to fund.
				b.Remedy = "raise economics.capital, or buy less at a time (economics.tradeQuantity or tradeShareBps)"
			}
		case reason.MaxDailyLoss, reason.MaxTotalLoss:
			b.Message = cmp.Or(losses.Block(b.Code), b.Message)
		case reason.Cooldown:
			if run.State.ResetsAfterUnfilledBuy() { // Nothing was sold, and extra ticks end this within seconds.
				continue
			}
			b.Message = cmp.Or(describeCooldown(run, units, report.Time().UTC()), b.Message)
		case reason.ApprovalDenied:
			if run.NowMS() >= run.State.DeniedUntil {
				continue
			}
		case reason.AwaitingApproval, reason.AwaitingPrice:
			if run.Request == nil { // It has expired, and the next tick may be a day away.
				continue
			}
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
			Notice:  losses.NotBuying(b.Code),
		})
	}
	return all
}

// ExplainLatest explains the newest tick, with the first of the blocks as its reason for not buying.
func ExplainLatest(u explain.Units, t *core.Tick, blocks []v1alpha1.Block) explain.Explanation {
	var b v1alpha1.Block
	if len(blocks) > 0 {
		b = blocks[0]
	}
	first := explain.Block{Code: reason.Code(b.Code), Message: b.Message, Detail: b.Detail, Remedy: b.Remedy}
	return u.Latest(t, first, b.Notice)
}

// BlockedSince returns a clause with the first block of a flat agent if the explanation of its latest tick
// does not name that block, as after a sale. Otherwise it returns "".
func BlockedSince(tick explain.Explanation, r *v1alpha1.Report) string {
	idle := r.KnownQuantity() == "0" && r.BuyRequest == nil
	if !idle || len(r.Blocks) == 0 || r.Blocks[0].Code == string(tick.Cause) {
		return ""
	}
	return "buys are blocked now, because " + explain.WithDetail(r.Blocks[0].Message, r.Blocks[0].Code)
}

// describeCooldown says when the cooldown ends. It returns "" if ticks are so frequent that their count is
// exact enough.
func describeCooldown(run loop.RunStatus, u explain.Units, now time.Time) string {
	const ends = "the cooldown after the last sale ends at "
	ticks := run.State.TicksUntilBuy(&run.Boot.Params)
	switch end := regularTick(run, ticks); {
	case u.SlowTicks():
		return ends + status.Clock(end.Add(time.Minute-time.Millisecond), now)
	case u.TickMS >= 10_000:
		second := end.Add(time.Second - time.Millisecond).UTC()
		return ends + second.Format("15:04:05 UTC") + ", in at most " + u.Span(ticks)
	}
	return ""
}

// regularTick returns when the nth regular tick from now is due.
func regularTick(run loop.RunStatus, n uint64) time.Time {
	interval := run.Boot.IntervalMS
	start := run.State.RegularMS
	if run.Boot.OnCloses && interval > 0 {
		start -= start % interval
	}
	return time.UnixMilli(start + int64(n)*interval)
}

// sale is the sum of the fills of one sell.
type sale struct {
	cause           reason.Code
	rule            string
	quantity, price fixed.Value
}

// noteSale remembers the fills of a sell.
func (r *Reporter) noteSale(order venue.Order, out *core.Outcome) {
	if out.Side != core.Sell || len(out.Fills) == 0 {
		return
	}
	quantity, value := explain.Filled(out)
	price, _ := value.Div(quantity, fixed.Floor)
	r.soldSince = &sale{cause: order.Reason, rule: order.Rule, quantity: quantity, price: price.Rounded()}
}
