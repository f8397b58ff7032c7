package status

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestStatusDividesIntoFiguresAndState(t *testing.T) {
	type status = v1alpha1.TauDaemonStatus
	before := &status{
		Conditions:      []metav1.Condition{{Reason: "AsReported", Message: "fresh: a; not b (999.5 is 9 s old)"}},
		Position:        &v1alpha1.PositionReport{Quantity: "2", Value: "9", PnL: "1", PnLToday: "1", StopPrice: "97"},
		Losses:          &v1alpha1.LossReport{LostInDay: "0", LostInTotal: "0", Reserved: "6", Left: "24"},
		ExchangeStop:    &v1alpha1.ExchangeStopReport{Trigger: "97"},
		UnresolvedOrder: &v1alpha1.UnresolvedOrder{ID: "a"},
		Policy:          &v1alpha1.PolicyReport{Message: "unreadable for 9 s"},
		Ledger:          &v1alpha1.LedgerReport{Origin: "o", Key: "k"},
		Archive:         &v1alpha1.ArchiveStatus{},
		Internal:        v1alpha1.Internal{Books: &v1alpha1.BooksCopy{}},
		Daemon:          &v1alpha1.DaemonStatus{},
	}
	figures := before.DeepCopy()
	now := metav1.Now()
	figures.Conditions[0].Message = "fresh: a; not b (1,000 is 19 s old)"
	figures.Position = &v1alpha1.PositionReport{
		Quantity: "2", Value: "202", PnL: "3", PnLToday: "3", StopPrice: "98", StopConfirmTime: now,
	}
	figures.Losses = &v1alpha1.LossReport{LostInDay: "1", LostInTotal: "1", Reserved: "5", Left: "23", RoomBack: now}
	figures.UnresolvedOrder.LastError = "timeout"
	figures.Policy.Message = "unreadable for 1m9 s"
	figures.Ledger = &v1alpha1.LedgerReport{Origin: "o", Key: "k", Size: 9, Head: "h", Root: "r", Signature: "s"}
	figures.Archive.ArchiveReport = v1alpha1.ArchiveReport{PendingRecords: 7, PendingSince: now}
	figures.Books.Text = "books"
	figures.Daemon.ReportTime = &now
	if !SameState(before, figures) {
		t.Errorf("expected only figures to differ, found %+v and %+v", withoutFigures(before), withoutFigures(figures))
	}
	for name, change := range map[string]func(*status){
		"the spec":          func(s *status) { s.ObservedGeneration++ },
		"health":            func(s *status) { s.Conditions[0].Reason = "OracleStale" },
		"a quarantine":      func(s *status) { s.Quarantine = &v1alpha1.QuarantineStatus{} },
		"a fill":            func(s *status) { s.Position.Quantity = "1" },
		"a whole trade":     func(s *status) { s.Position.RealizedPnL = "1" },
		"an unknown value":  func(s *status) { s.Position.Value = v1alpha1.QuantityUnknown },
		"no stop price":     func(s *status) { s.Position.StopPrice = "" },
		"unknown losses":    func(s *status) { s.Losses.Left = v1alpha1.QuantityUnknown },
		"a moved stop":      func(s *status) { s.ExchangeStop.Trigger = "98" },
		"another order":     func(s *status) { s.UnresolvedOrder.ID = "b" },
		"a command":         func(s *status) { s.Verb.Serial++ },
		"another ledger":    func(s *status) { s.Ledger.Origin = "p" },
		"another key":       func(s *status) { s.Ledger.Key = "l" },
		"a failing archive": func(s *status) { s.Archive.Error = "no such bucket" },
		"another daemon":    func(s *status) { s.Daemon.Epoch++ },
	} {
		after := before.DeepCopy()
		change(after)
		if SameState(before, after) {
			t.Errorf("%s: expected a change of state, found none", name)
		}
	}
}

func TestOnlyAHeadThatWaitsForItsProofIsAFigure(t *testing.T) {
	consistent := func(status metav1.ConditionStatus, reason string) *v1alpha1.TauDaemonStatus {
		return &v1alpha1.TauDaemonStatus{Conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionLedgerConsistent, Status: status, Reason: reason},
		}}
	}
	witnessed := consistent(metav1.ConditionTrue, "Witnessed")
	pending := consistent(metav1.ConditionUnknown, "ProofPending")
	if !SameState(witnessed, pending) || SameState(pending, witnessed) ||
		SameState(witnessed, consistent(metav1.ConditionUnknown, "NoReport")) ||
		SameState(witnessed, consistent(metav1.ConditionFalse, "LedgerRollback")) {
		t.Error("expected only the change from Witnessed to ProofPending to wait, found otherwise")
	}
}

func TestSourcesOfAHealthyAgentAreFigures(t *testing.T) {
	healthy := func(reason, message string) *v1alpha1.TauDaemonStatus {
		return &v1alpha1.TauDaemonStatus{Conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionHealthy, Status: metav1.ConditionTrue, Reason: reason, Message: message},
		}}
	}
	if !SameState(healthy("AsReported", "fresh: a, b, c"), healthy("SourceExcluded", "fresh: a, b; not c (deadline)")) {
		t.Error("expected a late source to wait while the quorum holds, found a change of state")
	}
}
