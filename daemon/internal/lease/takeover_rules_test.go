package lease

import (
	"math"
	"strconv"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestClassify(t *testing.T) {
	const (
		seen = 100 * time.Second
		wait = 35 * time.Second // 1.1 * 30 s + 2 s
	)
	process := func(change func(*self)) *self {
		me := &self{podUID: "pod", bootID: "boot2", ledgerLocked: true, duration: 30 * time.Second}
		if change != nil {
			change(me)
		}
		return me
	}
	holding := process(func(me *self) { me.epoch = 7 })
	reporting := process(func(me *self) {
		me.epoch = 7
		me.onlyReports = true
	})
	lease := func(holder string, epoch, seconds int32, annotations ...string) *coordinationv1.Lease {
		l := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: &holder, LeaseTransitions: &epoch,
			LeaseDurationSeconds: &seconds}}
		l.OwnerReferences = []metav1.OwnerReference{{Name: "eth-usd"}}
		l.Annotations = map[string]string{}
		for i := 0; i < len(annotations); i += 2 {
			l.Annotations[annotations[i]] = annotations[i+1]
		}
		return l
	}
	const (
		mark  = v1alpha1.AnnotationReleased
		epoch = v1alpha1.AnnotationEpoch
	)
	orphan := lease("", 6, 30, mark, "6")
	orphan.OwnerReferences = nil
	heldOrphan := lease("pod/boot2", 7, 30)
	heldOrphan.OwnerReferences = nil
	for _, c := range []struct {
		name  string
		lease *coordinationv1.Lease
		me    *self
		now   time.Duration
		want  outcome
		after time.Duration
	}{
		{"a released lease is taken at once", lease("", 6, 30, mark, "6"), process(nil), seen, leaseReleased, 0},
		{"the first lease of a paper resource is taken at once", lease("", 0, 30, mark, "0"), process(nil), seen,
			leaseReleased, 0},
		{"a released lease above 32 bits is taken at once", lease("", math.MaxInt32, 30, epoch, "5000000000",
			mark, "5000000000"), process(nil), seen, leaseReleased, 0},
		{"a recreated lease is waited for", lease("", 6, 0), process(nil), seen, leaseContested, wait},
		{"a manually emptied lease is waited for", lease("", 6, 30, epoch, "6"), process(nil), seen,
			leaseContested, wait},
		{"a mark of an earlier epoch is none", lease("", 6, 30, mark, "5"), process(nil), seen, leaseContested, wait},
		{"a mark is ignored if there is a holder", lease("other/b", 6, 30, mark, "6"), process(nil), seen,
			leaseContested, wait},
		{"a mark that is no number is none", lease("", 0, 30, mark, "yes"), process(nil), seen, leaseContested, wait},
		{"an old released copy is waited for if the ledger knows a later epoch", lease("", 6, 30, mark, "6"),
			process(func(me *self) { me.ledgerEpoch = 7 }), seen, leaseContested, wait},

		{"an earlier boot of this pod is dead if this one has the ledger's lock", lease("pod/boot1", 6, 30),
			process(nil), seen, leaseInherited, 0},
		{"an earlier boot of this pod is waited for without the ledger's lock", lease("pod/boot1", 6, 30),
			process(func(me *self) { me.ledgerLocked = false }), seen, leaseContested, wait},
		{"a pod whose UID begins like ours is another pod", lease("pod2/boot1", 6, 30), process(nil), seen,
			leaseContested, wait},
		{"this process took it, and the answer was lost", lease("pod/boot2", 6, 30), process(nil), seen, leaseMine, 0},

		{"the wait counts from the sighting on", lease("other/b", 6, 30), process(nil), seen + 10*time.Second,
			leaseContested, wait - 10*time.Second},
		{"a lease is not taken a moment too early", lease("other/b", 6, 30), process(nil), seen + wait - 1,
			leaseContested, 1},
		{"a lease is taken after the wait", lease("other/b", 6, 30), process(nil), seen + wait, leaseSilent, 0},
		{"a longer duration on the lease counts", lease("other/b", 6, 60), process(nil), seen, leaseContested,
			68 * time.Second},
		{"a duration of a day counts as ten minutes", lease("other/b", 6, 86400), process(nil), seen, leaseContested,
			662 * time.Second},
		{"a duration of a second does not shorten the wait", lease("other/b", 6, 1), process(nil), seen,
			leaseContested, wait},
		{"a negative duration does not shorten the wait", lease("other/b", 6, -5), process(nil), seen,
			leaseContested, wait},
		{"a longer duration in the ledger counts", lease("other/b", 6, 1),
			process(func(me *self) { me.otherDuration = 100 * time.Second }), seen, leaseContested, 112 * time.Second},

		{"a lease without an owner is not taken", orphan, process(nil), seen + time.Hour, leaseOrphaned, 0},
		{"a lease without an owner is not renewed", heldOrphan, holding, seen, leaseOrphaned, 0},

		{"the holder renews its lease", lease("pod/boot2", 7, 30), holding, seen, leaseHeld, 0},
		{"the holder renews a lease that names another", lease("other/b", 7, 30), holding, seen, leaseHeld, 0},
		{"the holder renews a manually emptied lease", lease("", 7, 30), holding, seen, leaseHeld, 0},
		{"the holder renews a lease of another epoch", lease("pod/boot2", math.MaxInt32, 30), holding,
			seen, leaseHeld, 0},
		{"a daemon that only reports renews its lease", lease("pod/boot2", 7, 30), reporting, seen, leaseHeld, 0},
		{"a daemon that only reports gives way", lease("other/b", 7, 30), reporting, seen, leasePreempted, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := classify(c.lease, c.me, seen, c.now)
			if got.outcome != c.want || got.after != c.after {
				t.Errorf("expected outcome %d after %v, found %d after %v (%s)",
					c.want, c.after, got.outcome, got.after, got.why)
			}
			says := got.why != ""
			if says != (c.want == leaseContested || c.want == leaseOrphaned || c.want == leasePreempted) {
				t.Errorf("expected a reason only for who must wait or give way, found %q", got.why)
			}
		})
	}
}

func TestNextEpoch(t *testing.T) {
	for _, c := range []struct {
		name        string
		transitions *int32
		annotation  string
		ledger      int64
		want        int64
	}{
		{"the first epoch is 1", nil, "", 0, 1},
		{"above the lease's", new(int32(7)), "7", 3, 8},
		{"above the ledger's, if the lease was recreated", new(int32(0)), "", 41, 42},
		{"above the annotation, if the transitions were edited", new(int32(0)), "41", 3, 42},
		{"above the transitions, if the annotation was edited", new(int32(41)), "3", 3, 42},
		{"above what the transitions can hold", new(int32(math.MaxInt32)), "", 0, math.MaxInt32 + 1},
		{"in 64 bits", new(int32(math.MaxInt32)), "5000000000", 0, 5_000_000_001},
		{"an annotation that no daemon wrote does not count", new(int32(7)),
			strconv.FormatInt(math.MaxInt64, 10), 0, 8},
		{"a negative annotation does not count", new(int32(7)), "-9", 0, 8},
		{"an annotation that is no number does not count", new(int32(7)), "nine", 0, 8},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{LeaseTransitions: c.transitions}}
			l.Annotations = map[string]string{v1alpha1.AnnotationEpoch: c.annotation}
			me := self{ledgerEpoch: c.ledger}
			if got := me.nextEpoch(l); got != c.want {
				t.Errorf("expected epoch %d, found %d", c.want, got)
			}
		})
	}
}

func TestSchedule(t *testing.T) {
	s := schedule{tried: 100 * time.Second, renewed: 95 * time.Second, reported: 98 * time.Second}
	for _, c := range []struct {
		name string
		w    wants
		want time.Duration // 0: nothing is due
	}{
		{"nothing without progress", wants{}, 0},
		{"a renewal after a third of the duration", wants{renewal: true}, 105 * time.Second},
		{"a report after its interval", wants{report: true}, 102 * time.Second},
		{"the earlier of both", wants{renewal: true, report: true}, 102 * time.Second},
		{"an urgent report one second after the last try", wants{report: true, urgent: true}, 101 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, ok := s.next(c.w, 30*time.Second, 4*time.Second)
			if ok != (c.want != 0) || ok && got != c.want {
				t.Errorf("expected %v, found %v %v", c.want, got, ok)
			}
		})
	}
	rapid.Check(t, func(t *rapid.T) {
		dur := rapid.Custom(func(t *rapid.T) time.Duration {
			return time.Duration(rapid.Int64Range(0, int64(time.Hour)).Draw(t, "d"))
		})
		s := schedule{tried: dur.Draw(t, "tried"), renewed: dur.Draw(t, "renewed"), reported: dur.Draw(t, "reported")}
		w := wants{renewal: rapid.Bool().Draw(t, "renewal"), report: rapid.Bool().Draw(t, "report")}
		w.urgent = w.report && rapid.Bool().Draw(t, "urgent")
		if at, ok := s.next(w, dur.Draw(t, "duration"), dur.Draw(t, "interval")); ok && at < s.tried+minGap {
			t.Fatalf("due at %v, less than %v after the last try at %v", at, minGap, s.tried)
		}
	})
}
