package lease

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

const (
	// MaxDuration is the maximum configurable lease duration. No daemon acts for longer than this
	// after its last renewal, so longer durations on a Lease are capped.
	MaxDuration = 10 * time.Minute
	// maxEpoch is the highest epoch accepted from a Lease, and the limit of exact integers in JSON.
	// A daemon that restarted every second would need 285 million years to reach it.
	maxEpoch = 1 << 53
)

// self describes this process as a candidate for the Lease.
type self struct {
	podUID, bootID string
	// duration is this process's lease duration.
	duration time.Duration
	// epoch is this process's fencing token; 0 before it has claimed one.
	epoch int64

	// ledgerLocked is true if this process holds the ledger's lock, which proves that no earlier
	// process of this pod is alive.
	ledgerLocked bool
	// ledgerEpoch is the highest epoch in the ledger.
	ledgerEpoch int64
	// otherDuration is the longest known lease duration of a previous daemon.
	otherDuration time.Duration
	// onlyReports is true if this process never trades, and holds the Lease only to report why.
	onlyReports bool
}

// holder returns the identity that this process writes into the Lease.
func (s *self) holder() string { return s.podUID + "/" + s.bootID }

// outcome is the classification of an observed Lease.
type outcome int

const (
	// leaseReleased: the last holder released the Lease. Acquire it immediately.
	leaseReleased outcome = iota + 1
	// leaseInherited: an earlier process of this pod held the Lease and is dead. Acquire it
	// immediately.
	leaseInherited
	// leaseMine: this process already acquired the Lease, but the response was lost. Acquire it
	// again.
	leaseMine
	// leaseSilent: the Lease has been unchanged for longer than any holder may act. Acquire it.
	leaseSilent
	// leaseContested: another daemon may still act. Wait.
	leaseContested
	// leaseOrphaned: the Lease has no owner, so no resource needs a daemon. Do not acquire or renew
	// it.
	leaseOrphaned
	// leaseHeld: this process may act until its deadline. Renew the Lease, regardless of its
	// contents.
	leaseHeld
	// leasePreempted: this process only reports, and another one wrote to the Lease. Yield.
	leasePreempted
)

// decision is an outcome with its details.
type decision struct {
	outcome outcome
	// after is, for leaseContested, how much longer the Lease must stay unchanged.
	after time.Duration
	// why is a sentence for the log and for /readyz.
	why string
}

// classify decides what a process does with the Lease. The outcomes above are the only ways to
// acquire it. A mistake here is a split brain: two processes trading one account at the same time.
//
// seen is when this process received the first response that showed the current version of the
// Lease, and now is the current time on the same clock. The time of the request would be unsafe as
// seen, because the holder may have renewed the Lease between request and response. A notice or a
// command does not count as a version: see notice.go.
func classify(l *coordinationv1.Lease, me *self, seen, now time.Duration) decision {
	if len(l.OwnerReferences) == 0 {
		return decision{
			outcome: leaseOrphaned,
			why: "the Lease has no owner reference: expected a TauDaemon, " +
				"which the operator sets when it creates the Lease",
		}
	}
	holder := ptr.Deref(l.Spec.HolderIdentity, "")
	if me.epoch > 0 {
		if me.onlyReports && holder != me.holder() {
			return decision{
				outcome: leasePreempted,
				why:     fmt.Sprintf("expected holder %q, found %q at epoch %d", me.holder(), holder, epochOf(l)),
			}
		}
		return decision{outcome: leaseHeld}
	}
	switch {
	case holder == me.holder():
		return decision{outcome: leaseMine}
	case holder == "" && released(l) && epochOf(l) >= me.ledgerEpoch:
		return decision{outcome: leaseReleased}
	case me.ledgerLocked && strings.HasPrefix(holder, me.podUID+"/"):
		return decision{outcome: leaseInherited}
	}

	// The holder measures the lease duration from before it sent its last renewal. This process
	// measures its wait from after it saw that renewal. So the wait is long enough if their clock
	// rates differ by less than 10%.
	silence := me.silence(l)
	if left := silence - (now - seen); left > 0 {
		return decision{outcome: leaseContested, after: left, why: fmt.Sprintf(
			"the Lease is held by %q at epoch %d, and another daemon may still be active: "+
				"waiting until the Lease has been unchanged for %v",
			holder, epochOf(l), silence)}
	}
	return decision{outcome: leaseSilent}
}

// silence returns how long the Lease must stay unchanged before this process acquires it. The
// duration on the Lease may have been edited, so it is used only if it exceeds the durations known
// otherwise, and is capped at MaxDuration.
func (s *self) silence(l *coordinationv1.Lease) time.Duration {
	written := time.Duration(ptr.Deref(l.Spec.LeaseDurationSeconds, 0)) * time.Second
	longest := max(s.duration, s.otherDuration, min(written, MaxDuration))
	return v1alpha1.TakeoverWait(longest)
}

// epochOf returns the highest epoch that the Lease shows.
func epochOf(l *coordinationv1.Lease) int64 {
	epoch := max(int64(ptr.Deref(l.Spec.LeaseTransitions, 0)), 0)
	if written, ok := number(l, v1alpha1.AnnotationEpoch); ok {
		epoch = max(epoch, written)
	}
	return epoch
}

// released reports whether the Lease carries the release mark of its last epoch.
func released(l *coordinationv1.Lease) bool {
	epoch, ok := number(l, v1alpha1.AnnotationReleased)
	return ok && epoch == epochOf(l)
}

// number parses an epoch from an annotation. It returns false if the value is missing or invalid.
func number(l *coordinationv1.Lease, annotation string) (int64, bool) {
	n, err := strconv.ParseInt(l.Annotations[annotation], 10, 64)
	return n, err == nil && n >= 0 && n <= maxEpoch
}

// nextEpoch returns an epoch higher than all known ones.
func (s *self) nextEpoch(l *coordinationv1.Lease) int64 { return max(epochOf(l), s.ledgerEpoch) + 1 }

// claim marks l as held by this process.
func (s *self) claim(l *coordinationv1.Lease, now time.Time) {
	l.Spec.HolderIdentity = new(s.holder())
	l.Spec.LeaseDurationSeconds = new(wholeSeconds(s.duration))
	l.Spec.LeaseTransitions = new(int32(min(s.epoch, math.MaxInt32)))
	l.Spec.RenewTime = new(metav1.NewMicroTime(now))
	if l.Annotations == nil {
		l.Annotations = map[string]string{}
	}
	l.Annotations[v1alpha1.AnnotationEpoch] = strconv.FormatInt(s.epoch, 10)
	delete(l.Annotations, v1alpha1.AnnotationReleased)
}

// markReleased marks l as released by this process, so that the next holder need not wait.
func (s *self) markReleased(l *coordinationv1.Lease, now time.Time) {
	s.claim(l, now)
	l.Spec.HolderIdentity = new("")
	l.Annotations[v1alpha1.AnnotationReleased] = l.Annotations[v1alpha1.AnnotationEpoch]
}

// claimed reports whether the Lease contains what claim writes.
func (s *self) claimed(l *coordinationv1.Lease) bool {
	return ptr.Deref(l.Spec.HolderIdentity, "") == s.holder() && epochOf(l) == s.epoch &&
		ptr.Deref(l.Spec.LeaseDurationSeconds, 0) == wholeSeconds(s.duration)
}

// wholeSeconds rounds up, so that no candidate waits for less time than this process may act.
func wholeSeconds(d time.Duration) int32 { return int32((d + time.Second - 1) / time.Second) }
