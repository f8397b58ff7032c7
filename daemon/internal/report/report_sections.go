package report

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// This file has the parts of a report that need no memory of earlier ticks.

// preflightReport returns the state of the preflight and its findings, or nothing on paper.
func preflightReport(checks preflight.Result, due bool) (state v1alpha1.PreflightState, findings string) {
	switch {
	case checks.Has(preflight.Fail):
		state = v1alpha1.PreflightFailed
	case due:
		state = v1alpha1.PreflightPending
	case checks.Has(preflight.Warn):
		state = v1alpha1.PreflightWarning
	case checks.Passed():
		state = v1alpha1.PreflightPassed
	default:
		return "", ""
	}
	return state, clipped(checks.Summary())
}

// ExchangeStop returns the report of the exchange stop, or nil if none is open, skipped or due.
// None is due for a position so small that no price would reach a limit.
func ExchangeStop(p *core.Params, s *core.State) *v1alpha1.ExchangeStopReport {
	switch stop := s.Stop(); {
	case stop != nil:
		state := stopState(stop)
		price := cmp.Or(stop.Stop.Edited, stop.Trigger)
		if state == v1alpha1.ExchangeStopSelling {
			price = stop.Limit
		}
		return &v1alpha1.ExchangeStopReport{
			State: state, Trigger: price.String(), Quantity: stop.Qty.String(), OrderID: stop.ID,
		}
	case s.SkipsStop(p):
		return &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone, Skipped: true}
	case p.StopStepBps > 0 && (s.Position.Qty == 0 || s.StopPrice(p) > 0):
		return &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone}
	}
	return nil
}

// stopState returns the state that a report gives the open exchange stop, which may be nil.
func stopState(stop *core.Intent) v1alpha1.ExchangeStopState {
	switch {
	case stop == nil:
		return v1alpha1.ExchangeStopNone
	case stop.IsSale():
		return v1alpha1.ExchangeStopSelling
	case stop.Stop.Next.Side != "": // The order keeps its terms until the change takes effect.
		return v1alpha1.ExchangeStopWorking
	}
	return v1alpha1.ExchangeStopState(stop.Stop.State)
}

// OpenIntent reports whether an order is open, other than an exchange stop that only waits for its
// trigger.
func OpenIntent(s *core.State) bool { return s.Open != nil && (!s.Protected() || s.SaleRests()) }

// BuyRequest returns the report of the buy that waits for approval, or nil.
func BuyRequest(status loop.RunStatus) *v1alpha1.BuyRequest {
	r := status.Request
	if r == nil {
		return nil
	}
	p := &status.Boot.Params
	long := status.State.Strategy.Long.Terms()
	stop, target := r.Levels(p, &long)
	return &v1alpha1.BuyRequest{
		ID:          r.ID,
		StopPrice:   ifSet(stop.Rounded()),
		TargetPrice: ifSet(target.Rounded()),
		WorstLoss:   r.WorstLoss(p, status.State).Rounded().String(),
		Quantity:    r.Qty.String(),
		Price:       r.Ask.Rounded().String(),
		WorstPrice:  r.WorstPrice(p).Rounded().String(),
		Expires:     metav1.NewTime(time.UnixMilli(r.Expires)),
		Approved:    r.Approved,
		Reason:      explain.Excerpt(long.Why),
	}
}

// scaleOutReport returns the report of the share to hold, or nil if the agent holds everything.
func scaleOutReport(p *core.Params, s *core.State) *v1alpha1.ScaleOutReport {
	hold := s.Strategy.ScaleOut.KeepShare
	if hold == 0 || hold == fixed.One || s.Position.Qty == 0 {
		return nil
	}
	part := s.PartialExit(p, s.LastPrice)
	return &v1alpha1.ScaleOutReport{
		Hold:    hold.String(),
		ByOwner: s.Strategy.ScaleOut.ByOwner,
		Unsold:  ifSet(part.Qty),
		Denied:  string(part.Denied),
	}
}

// waitingLongReport returns the report of the long that waits at the Unix time ms, or nil.
func waitingLongReport(w *core.PendingLong, ms int64) *v1alpha1.WaitingLongReport {
	if !w.Waits(ms) {
		return nil
	}
	return &v1alpha1.WaitingLongReport{
		Below:   ifSet(w.Below),
		Amount:  ifSet(w.Amount),
		Expires: metav1.NewTime(time.UnixMilli(w.Expires)),
	}
}

// SettingWarnings returns those of the warnings about the settings that a report carries. The daemon's
// log has all of them.
func SettingWarnings(all []string) (reported []string) {
	for _, warning := range all[:min(len(all), v1alpha1.MaxSettingWarnings)] {
		reported = append(reported, clip.Sentences(warning, v1alpha1.MaxLongTextBytes))
	}
	return reported
}

func clipped(text string) string { return clip.Sentences(text, reportedText) }

// clippedPair truncates a text and its detail to reportedText bytes in total, of which a quarter is
// reserved for the detail. The detail is sanitized for display inside parentheses.
func clippedPair(text, detail string) (string, string) {
	detail = clip.Bytes(detail, max(reportedText-len(text), reportedText/4))
	return clip.Bytes(text, reportedText-len(detail)), explain.Enclosed(detail)
}

func quarantineReport(q core.Quarantine) v1alpha1.QuarantineReport {
	if !q.Active {
		return v1alpha1.QuarantineReport{}
	}
	release := v1alpha1.ReleaseAuto
	if q.Manual {
		release = v1alpha1.ReleaseManual
	}
	spec, invariants := q.Culprit()
	return v1alpha1.QuarantineReport{
		Active:     true,
		Incident:   q.Incident,
		Reason:     string(q.Reason),
		Spec:       spec,
		Invariant:  invariants,
		SinceTick:  int64(q.Since),
		Release:    release,
		CleanTicks: int64(q.Clean),
	}
}

// Position returns the report of the position, without the amounts that need a tick.
func Position(status loop.RunStatus) v1alpha1.PositionReport {
	s := status.State
	p := v1alpha1.PositionReport{
		Quantity:    s.Position.Qty.String(),
		RealizedPnL: s.RealizedPnL.String(),
		Remainder:   ifSet(s.Remainder),
		Burned:      s.Burned.String(),
		Missing:     ifSet(s.Position.Missing.Qty),
		ExitPending: s.Exit != "" && s.Position.Missing.Qty < s.Position.Qty,
	}
	if s.Position.Qty > 0 {
		p.Cost = s.Position.Cost.String()
		p.EntryTick = int64(s.Position.EntryTick)
		p.ID = string(s.PositionID())
	}
	if status.Mark.Price > 0 {
		p.MarkTime = metav1.NewTime(time.UnixMilli(status.Mark.MS))
	}
	working := stopState(s.Open) == v1alpha1.ExchangeStopWorking
	if working && status.Boot.Params.StopWaitMS > 0 { // a simulated venue confirms nothing
		p.StopConfirmTime = metav1.NewTime(status.StopConfirmed)
	}
	p.StopPrice = stopPrice(&status.Boot.Params, s)
	return p
}

// stopPrice returns the price at which the position is sold, or "" if there is none, or coins are missing.
func stopPrice(p *core.Params, s *core.State) string {
	if s.Position.Missing.Qty > 0 {
		return ""
	}
	return ifSet(s.StopPrice(p))
}

// Mark returns the report of the position's mark.
func Mark(status loop.RunStatus) (m v1alpha1.MarkReport) {
	if mark := status.Mark; mark.Price > 0 {
		m.Price = mark.Price.String()
	}
	if bid := IgnoredBid(status); bid > 0 {
		m.IgnoredBid = bid.String()
	} else if status.BidUnknown {
		m.IgnoredBid = v1alpha1.QuantityUnknown
	}
	return m
}

// LedgerHead returns the ledger's head in the form of a report, not signed yet. It returns nil if
// there is no record.
func LedgerHead(l Ledger) *v1alpha1.LedgerReport {
	head := l.Head()
	if head.Size == 0 {
		return nil
	}
	leaf := head.Leaf.String()
	return &v1alpha1.LedgerReport{
		Origin:    l.Origin(),
		Size:      int64(head.Size),
		Head:      leaf,
		ShortHead: leaf[:12],
		Root:      head.Root.String(),
	}
}
