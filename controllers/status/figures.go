package status

import (
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/witness"
)

// This file divides a status into state and figures. Figures, such as the position's value, can
// change at every tick, so writing them may be deferred. A message is a figure too, because it quotes ages,
// counts and prices, while its code or reason has the state. Everything else is state, including any field
// added later.

// SameState reports whether next differs from the stored status only in its figures.
//
// A head that waits for its proof is a figure too, because the stored head is still proven. Otherwise
// an operator that lags would write twice for each report that it misses, and never catch up.
func SameState(stored, next *v1alpha1.TauDaemonStatus) bool {
	a := withoutFigures(stored)
	b := withoutFigures(next)
	was := meta.FindStatusCondition(a.Conditions, v1alpha1.ConditionLedgerConsistent)
	is := meta.FindStatusCondition(b.Conditions, v1alpha1.ConditionLedgerConsistent)
	if was != nil && is != nil && was.Status == metav1.ConditionTrue &&
		(is.Status == metav1.ConditionTrue || is.Reason == witness.ReasonProofPending) {
		*is = *was
	}
	return equality.Semantic.DeepEqual(a, b)
}

// LedgerSize returns the number of records in the daemon's ledger. With an archive that is more than
// its reported head has, because a daemon reports only archived records.
func LedgerSize(s *v1alpha1.TauDaemonStatus) int64 {
	if s.Archive == nil {
		return headSize(s)
	}
	return headSize(s) + s.Archive.PendingRecords
}

// Reaches reports whether the head of next has size records, and that of the stored status has not.
func Reaches(stored, next *v1alpha1.TauDaemonStatus, size int64) bool {
	return headSize(stored) < size && size <= headSize(next)
}

func headSize(s *v1alpha1.TauDaemonStatus) int64 {
	if s.Ledger == nil {
		return 0
	}
	return s.Ledger.Size
}

func withoutFigures(status *v1alpha1.TauDaemonStatus) *v1alpha1.TauDaemonStatus {
	s := status.DeepCopy()
	if l := s.Ledger; l != nil {
		s.Ledger = &v1alpha1.LedgerReport{Origin: l.Origin, Key: l.Key}
	}
	if s.Books != nil {
		s.Books.Text = ""
	}
	if s.Daemon != nil {
		s.Daemon.ReportTime = nil
	}
	if p := s.Position; p != nil {
		dropAmounts(&p.Value, &p.PnL, &p.PnLToday, &p.StopPrice)
		p.StopConfirmTime = metav1.Time{}
		p.MarkTime = metav1.Time{}
	}
	if l := s.Losses; l != nil {
		dropAmounts(&l.LostInDay, &l.LostInTotal, &l.Reserved, &l.Left)
		l.RoomBack = metav1.Time{}
	}
	if a := s.Archive; a != nil {
		a.ArchiveReport = v1alpha1.ArchiveReport{Error: a.Error}
		dropAmounts(&a.Error)
	}
	for i := range s.Problems {
		s.Problems[i].Message = ""
		s.Problems[i].Detail = ""
	}
	if s.UnresolvedOrder != nil {
		s.UnresolvedOrder.LastError = ""
		if tx := s.UnresolvedOrder.Transaction; tx != nil {
			tx.Confirmations = 0
		}
	}
	if s.Policy != nil {
		s.Policy.Message = ""
	}
	for i := range s.Conditions {
		c := &s.Conditions[i]
		// UpToDate's message names what a rollout waits for, which its reason does not.
		if c.Type != v1alpha1.ConditionUpToDate {
			c.Message = ""
		}
		// Healthy's reason says whether a price source is excluded, which changes with each tick if
		// one is slow or rate-limited.
		if c.Type == v1alpha1.ConditionHealthy && c.Status == metav1.ConditionTrue {
			c.Reason = ""
		}
	}
	return s
}

// dropAmounts erases the value of each amount, and keeps only whether it is known.
func dropAmounts(amounts ...*string) {
	for _, amount := range amounts {
		if *amount != "" && *amount != v1alpha1.QuantityUnknown {
			*amount = "0"
		}
	}
}
