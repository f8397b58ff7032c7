package lease

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

const (
	// MaxDuration is the longest lease duration that a configuration may ask for. So no daemon acts
	// for longer than MaxDuration after its last renewal, and no other duration is believed.
	MaxDuration = 10 * time.Minute
	// exchangeSkew is how far the clock of an exchange may be behind: it accepts orders for so long
	// after their deadline.
	exchangeSkew = 2 * time.Second
	// maxEpoch is the highest epoch on a Lease that is believed: a JSON number is exact up to here.
	// A daemon that began once a second would need 285 million years to get there.
	maxEpoch = 1 << 53
)

// self is the process that looks at the Lease.
type self struct {
	podUID, bootID string
	// duration of the lease that this process takes.
	duration time.Duration
	// epoch that this process took; 0 before it took one.
	epoch int64

	// ledgerLocked: this process holds the ledger's lock, so no earlier process of this pod lives.
	ledgerLocked bool
	// ledgerEpoch is the highest epoch that the ledger knows.
	ledgerEpoch int64
	// otherDuration is the longest lease duration that is known of an earlier daemon.
	otherDuration time.Duration
	// onlyReports: this process never acts. It holds the Lease to say why.
	onlyReports bool
}

// holder returns the identity that this process writes into the Lease.
func (s *self) holder() string { return s.podUID + "/" + s.bootID }

// outcome is what a look at the Lease comes to.
type outcome int

const (
	// leaseReleased: the last holder gave the Lease back. Take it at once.
	leaseReleased outcome = iota + 1
	// leaseInherited: an earlier process of this pod held the Lease, and is dead. Take it at once.
	leaseInherited
	// leaseMine: this process took the Lease before, and the answer was lost. Take it again.
	leaseMine
	// leaseSilent: the Lease was unchanged for longer than any holder may act. Take it.
	leaseSilent
	// leaseContested: another daemon may still act. Wait.
	leaseContested
	// leaseOrphaned: the Lease has no owner, so no resource asks for a daemon. Neither take it nor
	// renew it.
	leaseOrphaned
	// leaseHeld: this process may act until its deadline. Renew the Lease, whatever it says.
	leaseHeld
	// leasePreempted: this process only reports, and another one wrote to the Lease. Give way.
	leasePreempted
)

// decision is an outcome with what follows from it.
type decision struct {
	outcome outcome
	// after says, for leaseContested, how much longer the Lease must stay unchanged.
	after time.Duration
	// why is a sentence for the log and for /readyz.
	why string
}

// classify decides what a process does with the Lease. Its outcomes are listed above, and nothing
// else lets a process take the Lease. Two processes that both took it would trade one account at
// the same time.
//
// seen is when this process received the first answer that showed the Lease as it is, now is the
// present time of the same clock. The time of the question would not do for seen: the holder may
// have renewed the Lease between the question and its answer.
func classify(l *coordinationv1.Lease, me *self, seen, now time.Duration) decision {
	if len(l.OwnerReferences) == 0 {
		return decision{outcome: leaseOrphaned,
			why: "the Lease has no owner: expected a TauDaemon, which the operator names when it makes the Lease"}
	}
	holder := deref(l.Spec.HolderIdentity)
	if me.epoch > 0 {
		if me.onlyReports && holder != me.holder() {
			return decision{outcome: leasePreempted, why: fmt.Sprintf("expected holder %q, found %q at epoch %d", me.holder(), holder, epochOf(l))}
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

	// A holder counts its time from before it sent the last renewal, and this process from after it
	// saw that renewal. So the wait is long enough if their clocks differ by less than a tenth.
	silence := me.silence(l)
	if left := silence - (now - seen); left > 0 {
		return decision{outcome: leaseContested, after: left, why: fmt.Sprintf(
			"the Lease is held by %q at epoch %d, and another daemon may still act: waiting until the Lease was unchanged for %v",
			holder, epochOf(l), silence)}
	}
	return decision{outcome: leaseSilent}
}

// silence returns for how long the Lease must stay unchanged before this process takes it. Somebody
// may have edited the duration on the Lease, so a shorter one than known otherwise does not count,
// nor does one above MaxDuration.
func (s *self) silence(l *coordinationv1.Lease) time.Duration {
	written := time.Duration(deref(l.Spec.LeaseDurationSeconds)) * time.Second
	longest := max(s.duration, s.otherDuration, min(written, MaxDuration))
	return longest + longest/10 + exchangeSkew
}

// epochOf returns the highest epoch that the Lease shows.
func epochOf(l *coordinationv1.Lease) int64 {
	epoch := max(int64(deref(l.Spec.LeaseTransitions)), 0)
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

// number returns an epoch out of an annotation, and false if the annotation has none to believe.
func number(l *coordinationv1.Lease, annotation string) (int64, bool) {
	n, err := strconv.ParseInt(l.Annotations[annotation], 10, 64)
	return n, err == nil && n >= 0 && n <= maxEpoch
}

// nextEpoch returns the epoch after all that are known.
func (s *self) nextEpoch(l *coordinationv1.Lease) int64 { return max(epochOf(l), s.ledgerEpoch) + 1 }

// claim writes into l that this process holds the Lease.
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

// giveBack writes into l that this process held the Lease last, and that the next one need not
// wait.
func (s *self) giveBack(l *coordinationv1.Lease, now time.Time) {
	s.claim(l, now)
	l.Spec.HolderIdentity = new("")
	l.Annotations[v1alpha1.AnnotationReleased] = l.Annotations[v1alpha1.AnnotationEpoch]
}

// claimed reports whether the Lease says what claim writes.
func (s *self) claimed(l *coordinationv1.Lease) bool {
	return deref(l.Spec.HolderIdentity) == s.holder() && epochOf(l) == s.epoch &&
		deref(l.Spec.LeaseDurationSeconds) == wholeSeconds(s.duration)
}

// wholeSeconds rounds up, so that nobody waits for less time than this process may act.
func wholeSeconds(d time.Duration) int32 { return int32((d + time.Second - 1) / time.Second) }

func deref[T any](p *T) (v T) {
	if p != nil {
		v = *p
	}
	return v
}
