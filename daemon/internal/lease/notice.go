package lease

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file implements notices. A notice is a Halted report from a daemon that does not hold the
// Lease. It changes nothing else on the Lease, and does not reset the timer of a daemon waiting to
// acquire it.

// Announcer repeatedly writes a Halted report (a notice) to a Lease that its pod does not hold. It
// never overwrites an active daemon's report.
type Announcer struct {
	API    API
	PodUID string
	// Quiet is how long the Lease must stay unchanged before another daemon's report is replaced.
	Quiet time.Duration
	// Notice returns the report for this version of the Lease, or nil to write none.
	Notice func(*coordinationv1.Lease) *v1alpha1.Report

	version             string
	read, seen, written time.Time
}

// Poll reads the Lease and writes the notice, if one is due and allowed. Call it every second.
// It reads the Lease at most every 5 s.
func (a *Announcer) Poll(ctx context.Context) error {
	if time.Since(a.read) < idleInterval || time.Since(a.written) < min(a.Quiet/3, v1alpha1.LongestRenewal) {
		return nil
	}
	a.read = time.Now()
	return writeNotice(ctx, a.API, func(l *coordinationv1.Lease) *v1alpha1.Report {
		if l.ResourceVersion != a.version {
			a.version = l.ResourceVersion
			a.seen = time.Now()
		}
		if a.anotherReports(l) && time.Since(a.seen) < a.Quiet {
			return nil
		}
		a.written = time.Now()
		return a.Notice(l)
	})
}

// anotherReports reports whether another pod wrote the current notice on l. If l has no notice, it
// reports whether l has a holder.
func (a *Announcer) anotherReports(l *coordinationv1.Lease) bool {
	if r := noticeOn(l); r != nil && r.Epoch == epochOf(l) {
		return r.PodUID != a.PodUID
	}
	return ptr.Deref(l.Spec.HolderIdentity, "") != ""
}

// noticeOn returns the report on l if it is a notice, and otherwise nil.
func noticeOn(l *coordinationv1.Lease) *v1alpha1.Report {
	var r v1alpha1.Report
	err := json.Unmarshal([]byte(l.Annotations[v1alpha1.AnnotationReport]), &r)
	if err != nil || r.Phase != v1alpha1.PhaseHalted || ptr.Deref(l.Spec.HolderIdentity, "") == r.PodUID+"/"+r.BootID {
		return nil
	}
	return &r
}

// onlyNewMessage reports whether the Lease gained a notice or new commands between before and
// after, without being renewed. A renewal always changes spec.renewTime. Any other update returns
// false, because it may be an old copy of the Lease that overwrote a renewal.
func onlyNewMessage(before, after *coordinationv1.Lease) bool {
	changed := func(annotation string) bool { return before.Annotations[annotation] != after.Annotations[annotation] }
	sameTerm := before.UID == after.UID && equality.Semantic.DeepEqual(before.Spec, after.Spec)
	newNotice := changed(v1alpha1.AnnotationReport) && noticeOn(after) != nil
	return sameTerm && (newNotice || changed(v1alpha1.AnnotationCommands))
}

// ReportOnce writes a notice at once, so that the operator learns why a daemon cannot start. r must
// identify the pod and the boot. It replaces any report, so only an [Announcer] may repeat it.
func ReportOnce(ctx context.Context, api API, r v1alpha1.Report) error {
	return writeNotice(ctx, api, func(*coordinationv1.Lease) *v1alpha1.Report { return &r })
}

func writeNotice(ctx context.Context, api API, notice func(*coordinationv1.Lease) *v1alpha1.Report) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout(MaxDuration))
	defer cancel()
	l, err := api.Get(ctx)
	if err != nil {
		return fmt.Errorf("report without the Lease: %w", err)
	}
	if len(l.OwnerReferences) == 0 {
		return nil // no operator reads it
	}
	r := notice(l)
	if r == nil {
		return nil
	}
	r.Version = 1
	r.DaemonVersion = daemonVersion
	r.Epoch = epochOf(l)
	text, err := encode(*r)
	if err != nil {
		return err
	}
	if l.Annotations == nil {
		l.Annotations = map[string]string{}
	}
	l.Annotations[v1alpha1.AnnotationReport] = text
	if _, err := api.Update(ctx, l); err != nil {
		return fmt.Errorf("report without the Lease: %w", err)
	}
	return nil
}
