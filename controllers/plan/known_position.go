package plan

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file holds the rule for what the operator knows about a position. An agent counts as flat
// only if a daemon has confirmed that nothing is held or open, and no daemon can have bought since.
// A stale or missing report never counts. Stops, deletions, mode changes, status and metrics all
// follow from MayHold.

// Unconfirmed is why an agent that looks flat may still hold a position.
const Unconfirmed = "the daemon has not confirmed yet that it holds no position"

// MayHold returns why the agent may still hold or open a position, or "".
func (o *Observed) MayHold() string {
	r := o.ReportState.Last
	if o.Pod != nil {
		r = o.ReportState.Current()
	}
	switch held := LastHeld(o.TauDaemon.Status.Position); {
	case o.neverTicked(), o.staysFlat():
		return ""
	case r == nil && o.Pod != nil:
		return o.ReportState.Detail
	case r == nil && held != "":
		return fmt.Sprintf("the agent held %s at its last report", Coins(o.TauDaemon, held))
	case r == nil:
		return "the daemon's last report is missing"
	case r.Position.Quantity == "":
		return fmt.Sprintf("the position is unknown, because the daemon failed to start (%s)", r.Reason)
	case r.Position.Quantity == "0" && r.ExchangeStop.Open():
		return DescribeStop(o.TauDaemon, r.ExchangeStop)
	case r.UnresolvedOrder.Progresses():
		return "the transaction of a " + r.UnresolvedOrder.Side + " order is not final yet"
	case r.UnresolvedOrder != nil:
		u := r.UnresolvedOrder
		text := fmt.Sprintf("the position is unknown, because the exchange has not reported the result of the %s "+
			"order %s", u.Side, u.ID)
		if u.LastError != "" {
			text += " (" + u.LastError + ")"
		}
		return text
	case r.OpenIntent:
		return "the position is unknown, because the exchange has not reported the result of an order"
	case !holdsNothing(r) && r.Phase == v1alpha1.PhaseHalted:
		return fmt.Sprintf("the daemon holds %s and is halted (%s)", Coins(o.TauDaemon, r.Position.Quantity), r.Reason)
	case !holdsNothing(r):
		return "the agent holds " + Coins(o.TauDaemon, r.Position.Quantity)
	case !o.provesFlat(r):
		return Unconfirmed
	}
	return ""
}

// provesFlat reports whether r shows that the agent is flat and cannot have bought since. A daemon
// does not report a buy immediately. So r must come from a daemon that has stopped buying, and no
// later daemon may have acquired the Lease.
func (o *Observed) provesFlat(r *v1alpha1.Report) bool {
	live := o.mode() == v1alpha1.ModeLive || o.TauDaemon.Status.Mode == v1alpha1.ModeLive
	stoppedBuying := r.Phase != v1alpha1.PhaseRunning || o.obeysCurrentBan(r) || !live && confirmedFlat(r)
	return holdsNothing(r) && stoppedBuying && !o.leaseTakenAfter(r.Epoch)
}

// leaseTakenAfter reports whether a daemon with a later epoch acquired the Lease.
func (o *Observed) leaseTakenAfter(epoch int64) bool {
	return o.Lease != nil && int64(ptr.Deref(o.Lease.Spec.LeaseTransitions, 0)) > epoch
}

// Position returns the position to show in status. before is the one shown so far, or nil.
//
// The quantity is unknown if a daemon or an exchange stop may have traded since the last report. Then
// so are its value and today's PnL.
func (o *Observed) Position(before *v1alpha1.PositionReport) *v1alpha1.PositionReport {
	p := before.DeepCopy()
	shown := v1alpha1.QuantityUnknown
	switch r := o.ReportState.Current(); {
	case r != nil && r.Position.Quantity != "":
		p = r.Position.DeepCopy()
		shown = o.quantity(r)
	case p == nil && o.LostFirstReports():
		return &v1alpha1.PositionReport{Quantity: v1alpha1.QuantityUnknown}
	case p == nil:
		return nil
	case o.staysFlat():
		return p
	case o.lastReportIsFinal():
		p = o.ReportState.Last.Position.DeepCopy()
		shown = o.quantity(o.ReportState.Last)
	}
	if shown != p.Quantity {
		p.Quantity, p.LastKnownQuantity = shown, p.Quantity
		if p.Value != "" {
			p.Value = shown
			p.PnLToday = shown
		}
	}
	return p
}

// LostFirstReports reports whether the Lease is gone, and with it the only trace of a Live daemon that was free
// to buy. A new Lease would look like that of an agent that never started, so it waits until the status
// shows an unknown position.
func (o *Observed) LostFirstReports() bool {
	s := &o.TauDaemon.Status
	return o.Lease == nil && s.Position == nil && showsLiveStart(s)
}

// quantity returns the quantity that r confirms. A daemon that does not tick can't tell when its stop
// order at a real exchange fills.
func (o *Observed) quantity(r *v1alpha1.Report) string {
	if r.Phase != v1alpha1.PhaseRunning && r.ExchangeStop.Open() && o.mode() == v1alpha1.ModeLive {
		return v1alpha1.QuantityUnknown
	}
	return r.KnownQuantity()
}

// lastReportIsFinal reports whether the last report comes from the latest daemon, states its
// position, and can't have been followed by a trade.
func (o *Observed) lastReportIsFinal() bool {
	r := o.ReportState.Last
	if r == nil || r.Position.Quantity == "" || r.Epoch < desired.Epoch(o.TauDaemon) {
		return false
	}
	// A waiting standby republishes the last report under its own pod's UID, while the Lease's holder
	// may still sell. So check who holds the Lease.
	holder := ptr.Deref(o.Lease.Spec.HolderIdentity, "")
	last := holder == "" || strings.HasPrefix(holder, r.PodUID+"/")
	return o.provesFlat(r) || r.Phase != v1alpha1.PhaseRunning && last && !o.leaseTakenAfter(r.Epoch)
}

// LastHeld returns the quantity last reported for a position in status, or "" if that was 0 or there
// is none.
func LastHeld(p *v1alpha1.PositionReport) string {
	if p == nil {
		return ""
	}
	if held := cmp.Or(p.LastKnownQuantity, p.Quantity); held != "0" && held != v1alpha1.QuantityUnknown {
		return held
	}
	return ""
}

// Losses returns the state of the loss limits to show in status. before is the one shown so far, or
// nil, and position is the result of Position. The losses are unknown while a daemon reports none, and
// if it may have traded since its last report.
func (o *Observed) Losses(before *v1alpha1.LossReport, position *v1alpha1.PositionReport) *v1alpha1.LossReport {
	r := o.ReportState.Current()
	if r == nil && position != nil && position.Quantity != v1alpha1.QuantityUnknown {
		r = o.ReportState.Last
	}
	if r != nil && r.Losses != nil {
		return new(*r.Losses)
	}
	return before.Unconfirmed()
}
