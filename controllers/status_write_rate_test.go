package controllers

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/witness"
)

func (w *world) expectHead(size int64) {
	w.t.Helper()
	if found := w.resource().Status.Ledger.Size; found != size {
		w.t.Errorf("expected a head of %d records in the status, found %d", size, found)
	}
}

func TestFiguresAreWrittenOnceAMinuteAndStateAtOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	for size := range int64(5) {
		w.later(10 * time.Second)
		w.report(w.showing(pod, 10+size))
		w.expectWrites("a report within the minute")
	}
	w.expectHead(9)
	w.later(10 * time.Second)
	w.report(w.showing(pod, 15))
	w.expectWrites("the report after a minute", toStatus)
	w.expectHead(15)

	quarantined := w.showing(pod, 16)
	quarantined.Quarantine = v1alpha1.QuarantineReport{Active: true, Incident: "q16", Release: v1alpha1.ReleaseAuto}
	w.report(quarantined)
	w.expectWrites("a quarantine", toStatus)
	w.expectHead(16)
}

func TestHeadOfAChangeOfStateIsWrittenOnceItIsArchived(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	quarantined := func(archived, pending int64) *v1alpha1.Report {
		r := w.showing(pod, archived)
		r.Quarantine = v1alpha1.QuarantineReport{Active: true, Incident: "q16", Release: v1alpha1.ReleaseAuto}
		r.Archive = &v1alpha1.ArchiveReport{PendingRecords: pending}
		return r
	}
	w.report(quarantined(10, 6))
	w.expectWrites("a quarantine", toStatus)
	w.report(quarantined(15, 2))
	w.expectWrites("a head from before the quarantine")
	w.report(quarantined(16, 2))
	w.expectWrites("the head of the quarantine", toStatus)
	w.expectHead(16)
	w.report(quarantined(18, 0))
	w.expectWrites("a later head")
}

// TestLateReportIsReplacedAMinuteAfterItWasMade: during a fleet's start, renewals fail, and the operator
// lags. If the minute began with the write, the status would show a report of over 80 s ago.
func TestLateReportIsReplacedAMinuteAfterItWasMade(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	w.later(v1alpha1.FigureInterval)
	late := w.showing(pod, 20)
	w.later(20 * time.Second)
	w.report(late)
	w.expectWrites("a late report", toStatus)
	w.later(30 * time.Second)
	w.report(w.showing(pod, 21))
	w.expectWrites("50 s after that report")
	w.later(10 * time.Second)
	w.report(w.showing(pod, 22))
	w.expectWrites("a minute after that report", toStatus)
	w.expectHead(22)
}

func TestDaemonWithAFastClockDoesNotDelayItsFigures(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	pod := w.running(nil)
	for _, size := range []int64{20, 21} {
		w.later(v1alpha1.FigureInterval)
		r := w.showing(pod, size)
		r.UnixMilli += 20_000
		w.report(r)
		w.expectWrites("the next minute", toStatus)
	}
}

// withUnwrittenHead returns an agent whose status has 9 records, while the operator has witnessed 20.
func withUnwrittenHead(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	w.report(w.showing(w.running(nil), 20))
	w.expectWrites("a new head")
	return w
}

func TestRollbackBehindAnUnwrittenHeadIsRejected(t *testing.T) {
	t.Parallel()
	w := withUnwrittenHead(t)
	w.report(w.showing(w.pod(), 19))
	w.settle()
	w.expectCondition(v1alpha1.ConditionLedgerConsistent, metav1.ConditionFalse, witness.ReasonRollback)
	w.expectHead(20)
}

func TestUnwrittenHeadIsWrittenWhenItsDaemonIsGone(t *testing.T) {
	t.Parallel()
	w := withUnwrittenHead(t)
	w.endPod()
	w.settle()
	w.expectHead(20)
}

func TestRestartedOperatorAsksForAProofFromTheWrittenHead(t *testing.T) {
	t.Parallel()
	w := withUnwrittenHead(t)
	w.report(w.showing(w.pod(), 21))
	w.restartOperator()
	w.expectWrites("the request", toLease)
	w.report(w.showing(w.pod(), 22))
	w.expectWrites("its proof", toLease)
	w.expectHead(9)
	w.later(v1alpha1.FigureInterval)
	w.report(w.showing(w.pod(), 23))
	w.expectWrites("the next minute", toStatus)
	w.expectCondition(v1alpha1.ConditionLedgerConsistent, metav1.ConditionTrue, plan.ReasonWitnessed)
	w.expectHead(23)
}
