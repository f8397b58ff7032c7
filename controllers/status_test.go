package controllers

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
)

func TestStatusSaysWhatIs(t *testing.T) {
	quarantine := v1alpha1.QuarantineReport{Active: true, Incident: "i-1", Reason: "OracleStale", SinceTick: 5,
		Release: v1alpha1.ReleaseManual}
	for name, test := range map[string]struct {
		given    func(*scene)
		done     outcome
		state    v1alpha1.State
		reason   string // of Ready
		upToDate string // its reason
		health   string // status and reason of Healthy
	}{
		"ticking": {func(*scene) {}, outcome{}, v1alpha1.StateRunning, "Ready", "UpToDate", "True AsReported"},
		"quarantined": {func(s *scene) { s.report.Quarantine = quarantine; unhealthy(s) }, outcome{},
			v1alpha1.StateQuarantined, "Quarantined", "UpToDate", "False OracleStale"},
		"halted": {func(s *scene) {
			s.report.Phase, s.report.Reason, s.report.Message = v1alpha1.PhaseHalted, "LedgerDamaged", "segment 3"
		}, outcome{}, v1alpha1.StateHalted, "Halted", "UpToDate", "Unknown Halted"},
		"shut down in order": {func(s *scene) { s.report.Phase = v1alpha1.PhaseStopped }, outcome{},
			v1alpha1.StatePending, "Stopped", "UpToDate", "Unknown Stopped"},
		"stale": {func(s *scene) { s.now = s.now.Add(35 * time.Second) }, outcome{},
			v1alpha1.StateUnknown, "StaleReport", "UpToDate", "Unknown StaleReport"},
		"started, and not ticked yet": {func(s *scene) {
			s.report.Healthy, s.report.OracleFresh, s.report.Decision = false, false, ""
		}, outcome{},
			v1alpha1.StatePending, "NoQuorum", "UpToDate", "Unknown NoReport"},
		"no quorum since the start": {func(s *scene) { s.report.OracleFresh = false }, outcome{},
			v1alpha1.StatePending, "NoQuorum", "UpToDate", "True AsReported"},
		"outrun by another writer": {func(*scene) {}, outcome{Err: apierrors.NewConflict(schema.GroupResource{}, "x", nil)},
			v1alpha1.StateRunning, "Ready", "UpToDate", "True AsReported"},
		"undecodable": {func(s *scene) { s.encoded = "{" }, outcome{}, v1alpha1.StateUnknown, "UndecodableReport", "UpToDate",
			"Unknown UndecodableReport"},
		"no report": {func(s *scene) {
			s.report = nil
		}, outcome{}, v1alpha1.StatePending, "NoReport", "UpToDate", "Unknown NoReport"},
		"report of another pod": {func(s *scene) {
			s.report.PodUID = "before"
		}, outcome{}, v1alpha1.StatePending, "NoReport", "UpToDate", "Unknown NoReport"},
		"report of an epoch that has ended": {func(s *scene) {
			s.report.Epoch = 3
		}, outcome{}, v1alpha1.StatePending, "NoReport", "UpToDate",
			"Unknown NoReport"},
		"lease held by another": {func(s *scene) {
			s.holder = "other/boot"
		}, outcome{}, v1alpha1.StatePending, "LeaseNotHeld", "UpToDate",
			"True AsReported"},
		"ledger grown": {func(s *scene) {
			s.shows(ledgerBook(), 20)
		}, outcome{}, v1alpha1.StateRunning, "Ready", "UpToDate", "True AsReported"},
		"ledger grown, but not proven": {func(s *scene) { s.shows(ledgerBook(), 20); s.report.Proof = nil }, outcome{},
			v1alpha1.StateRunning, "Ready", "UpToDate", "True AsReported"},
		"ledger shorter than before": {func(s *scene) { s.shows(ledgerBook(), 8) }, outcome{},
			v1alpha1.StateHalted, "LedgerRollback", "UpToDate", "True AsReported"},
		"ledger with a second head": {func(s *scene) { s.shows(forged(), 9) }, outcome{},
			v1alpha1.StateHalted, "LedgerForked", "UpToDate", "True AsReported"},
		"ledger with another past": {func(s *scene) { s.shows(forged(), 20) }, outcome{},
			v1alpha1.StateHalted, "LedgerProofInvalid", "UpToDate", "True AsReported"},
		"ledger of a new origin": {func(s *scene) { s.shows(witnesstest.New("p").Grow(9), 1) }, outcome{},
			v1alpha1.StateHalted, "LedgerNewOrigin", "UpToDate", "True AsReported"},
		"ledger of a new origin that is accepted": {func(s *scene) {
			s.shows(witnesstest.New("p").Grow(9), 1)
			s.td.Annotations = map[string]string{v1alpha1.AnnotationAcceptLedger: s.report.Ledger.Origin}
		}, outcome{}, v1alpha1.StateRunning, "Ready", "UpToDate", "True AsReported"},
		"halted, as a refusal ordered": {func(s *scene) {
			s.td.Status.RefusedHead = &v1alpha1.RefusedHead{Origin: "o", Size: 3, Epoch: 4, Reason: "LedgerRollback", Expected: "9", Found: "3"}
			s.report.Phase, s.report.Reason = v1alpha1.PhaseHalted, "HaltOrdered"
		}, outcome{}, v1alpha1.StateHalted, "LedgerRollback", "UpToDate", "Unknown Halted"},
		"suspended after a refusal": {func(s *scene) {
			s.td.Status.RefusedHead = &v1alpha1.RefusedHead{Origin: "o", Size: 3, Epoch: 4, Reason: "LedgerRollback", Expected: "9", Found: "3"}
			s.td.Spec.Suspend, s.noPod = true, true
		}, outcome{}, v1alpha1.StateSuspended, "Suspended", "UpToDate", "Unknown Suspended"},
		"pod not there": {func(s *scene) { s.noPod = true }, outcome{}, v1alpha1.StatePending, "WaitingForPod", "UpToDate",
			"Unknown WaitingForPod"},
		"container restarting": {func(s *scene) {
			s.pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
		}, outcome{}, v1alpha1.StatePending, "WaitingForPod", "UpToDate", "Unknown WaitingForPod"},
		"only the strategy restarting": {strategyWaits("CrashLoopBackOff"), outcome{}, v1alpha1.StateRunning, "StrategyDown", "UpToDate",
			"True AsReported"},
		"the strategy starting": {strategyWaits("ContainerCreating"), outcome{}, v1alpha1.StateRunning, "Ready", "UpToDate", "True AsReported"},
		"rolling": {func(s *scene) {
			s.changeEconomics()
		}, outcome{}, v1alpha1.StatePending, "Rolling", "Rolling", "True AsReported"},
		"update held": {func(s *scene) {
			s.policy(v1alpha1.UpdateManual)
		}, outcome{}, v1alpha1.StateRunning, "Ready", "UpdateHeld", "True AsReported"},
		"new version held by a position": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Position.Quantity = "1"
		}, outcome{},
			v1alpha1.StateRunning, "Ready", "HoldsPosition", "True AsReported"},
		"new version, at rest": {func(s *scene) { s.upgrade(v1alpha1.UpdateAutomatic); s.report.Resting = true }, outcome{},
			v1alpha1.StatePending, "Rolling", "Updating", "True AsReported"},
		"new version runs, and is healthy": {func(s *scene) {
			s.onTrial()
		}, outcome{}, v1alpha1.StateRunning, "Ready", "UpToDate", "True AsReported"},
		"new version runs, and has not ticked": {func(s *scene) {
			s.onTrial()
			s.report = nil
		}, outcome{}, v1alpha1.StatePending, "NoReport",
			"Updating", "Unknown NoReport"},
		"new version runs, and is unhealthy": {func(s *scene) { s.onTrial(); unhealthy(s) }, outcome{}, v1alpha1.StateRunning, "Ready",
			"UpdateFailed", "False OracleStale"},
		"new version does not start": {func(s *scene) { s.onTrial(); s.report = nil; s.now = s.now.Add(longestStart) }, outcome{},
			v1alpha1.StatePending, "NoReport", "UpdateFailed", "Unknown NoReport"},
		"new version of an ill agent runs, and is unhealthy": {func(s *scene) {
			s.onTrial()
			s.td.Status.Conditions[0].Reason = ReasonUpdatingUnhealthy
			unhealthy(s)
		}, outcome{}, v1alpha1.StateRunning, "Ready", "UpToDate", "False OracleStale"},
		"new version of an ill agent does not start": {func(s *scene) {
			s.onTrial()
			s.td.Status.Conditions[0].Reason = ReasonUpdatingUnhealthy
			s.report, s.now = nil, s.now.Add(longestStart)
		}, outcome{}, v1alpha1.StatePending, "NoReport", "UpToDate", "Unknown NoReport"},
		"volume too small": {func(*scene) {}, outcome{Ungrown: "no"}, v1alpha1.StateRunning, "Ready", "VolumeTooSmall", "True AsReported"},
		"live to paper with a position": {func(s *scene) {
			s.live()
			s.td.Spec.Mode = v1alpha1.ModePaper
			s.report.Position.Quantity = "1"
		},
			outcome{}, v1alpha1.StatePending, "ChangingMode", "ChangingMode", "True AsReported"},
		"invalid configuration": {func(s *scene) { s.td.Spec.Economics.TradeQuantity = "0" }, outcome{},
			v1alpha1.StateStalled, "InvalidConfig", "InvalidConfig", "True AsReported"},
		"name taken": {func(s *scene) { s.taken = []string{"Service x"} }, outcome{}, v1alpha1.StateStalled, "NameTaken", "UpToDate",
			"True AsReported"},
		"apply refused": {func(*scene) {}, outcome{Refused: &problem{ReasonApplyRefused, "too big"}, Err: errors.New("too big")},
			v1alpha1.StateStalled, "ApplyRefused", "UpToDate", "True AsReported"},
		"suspended, pod stopping": {func(s *scene) { s.td.Spec.Suspend = true }, outcome{}, v1alpha1.StatePending, "Stopping", "UpToDate",
			"Unknown Suspended"},
		"suspended": {func(s *scene) {
			s.td.Spec.Suspend, s.noPod = true, true
		}, outcome{}, v1alpha1.StateSuspended, "Suspended", "UpToDate",
			"Unknown Suspended"},
		"suspended, selling": {func(s *scene) { s.td.Spec.Suspend, s.td.Spec.OnStop = true, v1alpha1.StopFlatten }, outcome{},
			v1alpha1.StatePending, "Flattening", "UpToDate", "True AsReported"},
		"being deleted": {func(s *scene) { s.td.DeletionTimestamp = &metav1.Time{Time: s.now} }, outcome{},
			v1alpha1.StateDeleting, "Deleting", "UpToDate", "Unknown Suspended"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			test.given(s)
			o := s.observed()
			status := computeStatus(o, decide(o), test.done)
			if status.State != test.state {
				t.Errorf("state: expected %s, found %s", test.state, status.State)
			}
			found := func(kind string) metav1.Condition {
				if c := meta.FindStatusCondition(status.Conditions, kind); c != nil {
					return *c
				}
				return metav1.Condition{}
			}
			if c := found(v1alpha1.ConditionReady); c.Reason != test.reason {
				t.Errorf("Ready: expected the reason %s, found %s (%s)", test.reason, c.Reason, c.Message)
			}
			upToDate := metav1.ConditionFalse
			if test.upToDate == v1alpha1.ReasonUpToDate || test.upToDate == ReasonVolumeTooSmall {
				upToDate = metav1.ConditionTrue
			}
			if c := found(v1alpha1.ConditionUpToDate); c.Reason != test.upToDate || c.Status != upToDate {
				t.Errorf("UpToDate: expected %s, found %s %s (%s)", test.upToDate, c.Status, c.Reason, c.Message)
			}
			if c := found(v1alpha1.ConditionHealthy); string(c.Status)+" "+c.Reason != test.health {
				t.Errorf("Healthy: expected %s, found %s %s (%s)", test.health, c.Status, c.Reason, c.Message)
			}
			// The table of docs/running.md, which kstatus, Flux and Argo CD read.
			want := map[v1alpha1.State]string{
				"Running": "True", "Quarantined": "True", "Suspended": "True", "Unknown": "Unknown",
				"Pending": "False Reconciling", "Deleting": "False Reconciling", "Stalled": "False Stalled", "Halted": "False Stalled",
			}[test.state]
			got := string(found(v1alpha1.ConditionReady).Status)
			for _, kind := range []string{v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled} {
				if c := found(kind); c.Status == metav1.ConditionTrue {
					got += " " + kind
				} else if c.Type != "" {
					t.Errorf("%s: expected it only while it is True, found %s", kind, c.Status)
				}
			}
			if got != want {
				t.Errorf("Ready and what is True beside it: expected %s, found %s", want, got)
			}
			for _, c := range status.Conditions {
				if c.ObservedGeneration != s.td.Generation || !reasonForm.MatchString(c.Reason) {
					t.Errorf("%s: expected generation %d and a valid reason, found %+v", c.Type, s.td.Generation, c)
				}
			}
			if status.Ledger == nil || status.Ledger.Origin == ledgerBook().Origin && status.Ledger.Size < 9 {
				t.Errorf("ledger: expected it never to go back, found %+v", status.Ledger)
			}
		})
	}
}

// unhealthy makes the last tick one with an anomaly.
func unhealthy(s *scene) {
	s.report.Healthy, s.report.Anomaly = false, &v1alpha1.AnomalyReport{Code: "OracleStale", Detail: "1 of 3 sources agrees, 2 needed"}
}

// onTrial makes the agent run a new version that was not healthy yet.
func (s *scene) onTrial() {
	s.newOperator = true
	s.td.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionUpToDate, Status: metav1.ConditionFalse, Reason: ReasonUpdating}}
}

func TestNoConditionIsTrueOfWhatAStaleReportSaid(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s := newScene(t)
		s.report.Healthy = rapid.Bool().Draw(rt, "healthy")
		s.report.OracleFresh = rapid.Bool().Draw(rt, "fresh")
		s.report.Quarantine.Active = rapid.Bool().Draw(rt, "quarantine")
		s.report.OpenIntent = rapid.Bool().Draw(rt, "intent")
		s.report.Phase = rapid.SampledFrom([]v1alpha1.Phase{v1alpha1.PhaseRunning, v1alpha1.PhaseHalted, v1alpha1.PhaseStopped}).Draw(rt, "phase")
		switch rapid.IntRange(0, 2).Draw(rt, "why") {
		case 0:
			late := time.Duration(rapid.Int64Range(0, int64(24*time.Hour)).Draw(rt, "late"))
			s.now = s.now.Add(desired.LeaseDuration(s.td) + staleSlack + late)
		case 1:
			s.report.PodUID = "before"
		case 2:
			s.encoded = rapid.SampledFrom([]string{"{", "null", `{"version":2}`, `{"version":1,"phase":"Dreaming"}`}).Draw(rt, "garbage")
		}
		o := s.observed()
		status := computeStatus(o, decide(o), outcome{})
		for _, kind := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionHealthy, v1alpha1.ConditionQuarantined,
			v1alpha1.ConditionLedgerConsistent, v1alpha1.ConditionOracleFresh} {
			if meta.IsStatusConditionTrue(status.Conditions, kind) {
				rt.Errorf("%s: expected Unknown or False, found True", kind)
			}
		}
	})
}

func TestStatusOfTheSameObservationIsTheSame(t *testing.T) {
	s := newScene(t)
	o := s.observed()
	first := computeStatus(o, decide(o), outcome{})
	s.td.Status = *first
	s.now = s.now.Add(20 * time.Second)
	o = s.observed()
	second := computeStatus(o, decide(o), outcome{})
	if !equality.Semantic.DeepEqual(first, second) {
		t.Errorf("expected no difference 20 s later, found\n%+v\n%+v", first, second)
	}
	if notes := transitions(first, second); len(notes) != 0 {
		t.Errorf("expected no Event, found %v", notes)
	}
}

func TestFactsStayAsLastReportedWhileNoReportMayBeBelieved(t *testing.T) {
	s := newScene(t)
	s.report.Position = v1alpha1.PositionReport{Quantity: "2.5"}
	o := s.observed()
	s.td.Status = *computeStatus(o, decide(o), outcome{})
	s.report = nil
	o = s.observed()
	got := computeStatus(o, decide(o), outcome{})
	if got.Position.Quantity != "2.5" || got.Tick != 7 || got.Daemon.Epoch != 4 || got.Ledger.Size != 9 || got.Decision == "" {
		t.Errorf("expected the last facts, found %+v", got)
	}
}

func TestReportThatTheSchemaOfStatusWouldRefuseIsUndecodable(t *testing.T) {
	for name, encoded := range map[string]string{
		"no JSON":         `tick 7`,
		"other version":   `{"version":2,"phase":"Running"}`,
		"unknown phase":   `{"version":1,"phase":"Dreaming"}`,
		"unknown release": `{"version":1,"phase":"Running","quarantine":{"release":"Maybe"}}`,
		"negative size":   `{"version":1,"phase":"Running","ledger":{"origin":"o","size":-1,"head":""}}`,
		"endless key":     `{"version":1,"phase":"Running","ledger":{"origin":"o","size":1,"head":"","key":"` + strings.Repeat("a", 513) + `"}}`,
		"endless head":    `{"version":1,"phase":"Running","ledger":{"origin":"o","size":1,"head":"` + strings.Repeat("a", 129) + `"}}`,
		"too long":        `{"version":1,"phase":"Running","message":"` + strings.Repeat("a", v1alpha1.MaxReportBytes) + `"}`,
	} {
		if r, err := decodeReport(encoded); err == nil {
			t.Errorf("%s: expected an error, found %+v", name, r)
		}
	}
}

func FuzzDecodeReport(f *testing.F) {
	f.Add(`{"version":1,"podUID":"p","bootID":"b","epoch":1,"ms":1,"phase":"Running","tick":1,"healthy":true,"oracleFresh":true}`)
	f.Add(`{"version":1,"phase":"Halted","ledger":{"origin":"o","size":1,"head":"é"}}`)
	f.Fuzz(func(t *testing.T, encoded string) {
		r, err := decodeReport(encoded)
		if err != nil {
			return
		}
		s := newScene(t)
		r.PodUID, r.Epoch = "pod", 4
		s.report = r
		o := s.observed()
		if o.ReportState.Verdict == reportUndecodable {
			return // our own encoding of it may be longer than the limit
		}
		for _, c := range computeStatus(o, decide(o), outcome{}).Conditions {
			if !reasonForm.MatchString(c.Reason) {
				t.Errorf("%s: expected a valid reason, found %q", c.Type, c.Reason)
			}
		}
	})
}

func TestAgeOfAReportIsMeasuredOnTheOperatorsClock(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for name, test := range map[string]struct {
		start    memory
		encoded  string
		reported time.Time
		want     time.Time
	}{
		"after a restart the daemon's word counts":    {memory{}, "a", now.Add(-time.Minute), now.Add(-time.Minute)},
		"but not from the future":                     {memory{}, "a", now.Add(time.Hour), now},
		"none after a restart":                        {memory{}, "", time.Time{}, now},
		"a changed report is new, whatever its clock": {seenBefore("a", now.Add(-time.Hour)), "b", now.Add(-24 * time.Hour), now},
		"an unchanged report grows old":               {seenBefore("a", now.Add(-time.Hour)), "a", now, now.Add(-time.Hour)},
	} {
		t.Run(name, func(t *testing.T) {
			m := test.start
			m.sees(leaseReportAt(test.encoded, test.reported), now)
			if !m.reportSeen.Equal(test.want) {
				t.Errorf("expected %s, found %s", test.want, m.reportSeen)
			}
		})
	}
}

func seenBefore(encoded string, at time.Time) memory {
	m := memory{}
	m.sees(leaseReportAt(encoded, time.Time{}), at)
	return m
}

func leaseReportAt(encoded string, at time.Time) leaseReport {
	if at.IsZero() {
		return leaseReport{encoded: encoded}
	}
	return leaseReport{encoded: encoded, report: &v1alpha1.Report{UnixMilli: at.UnixMilli()}}
}

// strategyWaits gives the pod a strategy's container that waits, as the operator's cache has it.
func strategyWaits(reason string) func(*scene) {
	return func(s *scene) {
		s.pod.Status.ContainerStatuses = append([]corev1.ContainerStatus{{Name: "strategy",
			State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}}}, s.pod.Status.ContainerStatuses...)
		s.pod.Status = slimPod(s.pod).Status
	}
}

func TestTransitionsAreWhatChangedOfConsequence(t *testing.T) {
	status := func(change func(*scene)) *v1alpha1.TauDaemonStatus {
		s := newScene(t)
		change(s)
		o := s.observed()
		return computeStatus(o, decide(o), outcome{})
	}
	good := status(func(*scene) {})
	quarantined := status(func(s *scene) {
		s.report.Quarantine = v1alpha1.QuarantineReport{Active: true, Incident: "i-1", Reason: "OracleStale"}
	})
	again := quarantined.DeepCopy()
	again.Quarantine.Incident = "i-2"
	stale := status(func(s *scene) { s.now = s.now.Add(time.Hour) })
	for name, test := range map[string]struct {
		before, after *v1alpha1.TauDaemonStatus
		want          []string
	}{
		"another tick":                         {good, status(func(s *scene) { s.report.Tick = 99 }), nil},
		"the strategy crashes":                 {good, status(strategyWaits("CrashLoopBackOff")), []string{"StrategyDown"}},
		"the strategy stays down":              {status(strategyWaits("ErrImagePull")), status(strategyWaits("ImagePullBackOff")), nil},
		"quarantine begins":                    {good, quarantined, []string{"Quarantined"}},
		"halt while quarantined is no release": {quarantined, afterHalt(t, quarantined), []string{"Halted"}},
		"another incident follows":             {quarantined, again, []string{"Quarantined"}},
		"quarantine ends":                      {quarantined, good, []string{"Released", "Running"}},
		"report grows old":                     {good, stale, []string{"StaleReport"}},
		"halted":                               {good, status(func(s *scene) { s.report.Phase = v1alpha1.PhaseHalted }), []string{"Halted"}},
		"new boot":                             {good, status(func(s *scene) { s.report.Epoch = 5 }), []string{"Booted"}},
		"suspended":                            {good, status(func(s *scene) { s.td.Spec.Suspend, s.noPod = true, true }), []string{"Suspended"}},
		"another head is refused":              {good, status(func(s *scene) { s.shows(forged(), 20) }), []string{"LedgerProofInvalid"}},
		"the same refusal goes on":             {refusedFor(t, "halting"), refusedFor(t, "halted"), nil},
		"a refused ledger is believed again":   {refusedFor(t, "halted"), good, []string{"LedgerAccepted", "Running"}},
		"stalled":                              {good, status(func(s *scene) { s.taken = []string{"Service x"} }), []string{"NameTaken"}},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, n := range transitions(test.before, test.after) {
				got = append(got, n.Reason)
			}
			if !reflect.DeepEqual(got, test.want) {
				t.Errorf("expected %v, found %v", test.want, got)
			}
		})
	}
}

// refusedFor returns a status with a refusal in force. If then is "halted", the daemon has obeyed
// the order to halt.
func refusedFor(t *testing.T, then string) *v1alpha1.TauDaemonStatus {
	t.Helper()
	s := newScene(t)
	s.td.Status.RefusedHead = &v1alpha1.RefusedHead{Origin: "o", Size: 3, Epoch: 4, Reason: "LedgerRollback", Expected: "9", Found: "3"}
	if then == "halted" {
		s.report.Phase, s.report.Reason = v1alpha1.PhaseHalted, "HaltOrdered"
	}
	o := s.observed()
	return computeStatus(o, decide(o), outcome{})
}

// afterHalt returns the status after that daemon started again, halted, and knows nothing of its
// ledger.
func afterHalt(t *testing.T, before *v1alpha1.TauDaemonStatus) *v1alpha1.TauDaemonStatus {
	t.Helper()
	s := newScene(t)
	s.td.Status = *before.DeepCopy()
	s.report = &v1alpha1.Report{Version: 1, PodUID: "pod", BootID: "boot", Epoch: 4, Phase: v1alpha1.PhaseHalted, Reason: "LedgerDamaged",
		Message: "segment 1"}
	o := s.observed()
	after := computeStatus(o, decide(o), outcome{})
	if after.Position.Quantity != before.Position.Quantity || after.Tick != before.Tick || after.Ledger.Size != before.Ledger.Size ||
		after.Quarantine == nil {
		t.Errorf("halted: expected the last known facts, found %+v", after)
	}
	return after
}

func TestLiveObjectCoversWhatIsWantedOfIt(t *testing.T) {
	type m = map[string]any
	type l = []any
	for name, test := range map[string]struct {
		live, want m
		covers     bool
	}{
		"defaults of the server's":    {m{"a": 1, "default": true}, m{"a": 1}, true},
		"another value":               {m{"a": 2}, m{"a": 1}, false},
		"missing":                     {m{}, m{"a": 1}, false},
		"zero left out by the server": {m{}, m{"a": 0, "b": false, "c": ""}, true},
		"missing map":                 {m{}, m{"a": m{"b": 1}}, false},
		"another's container beside ours": {m{"containers": l{m{"name": "x"}, m{"name": "taud"}}},
			m{"containers": l{m{"name": "taud"}}}, true},
		"our container gone":                     {m{"containers": l{m{"name": "x"}}}, m{"containers": l{m{"name": "taud"}}}, false},
		"a rule too many in a list that is ours": {m{"rules": l{1, 2}}, m{"rules": l{1}}, false},
		"a port too many in a network policy":    {m{"ports": l{m{"port": 443}, m{"port": 22}}}, m{"ports": l{m{"port": 443}}}, false},
		"a rule changed":                         {m{"rules": l{1}}, m{"rules": l{2}}, false},
	} {
		got, err := covers(test.live, test.want)
		if err != nil || got != test.covers {
			t.Errorf("%s: expected %v, found %v, %v", name, test.covers, got, err)
		}
	}
}

func TestTheWaitOfALiveDaemonForItsLeaseShows(t *testing.T) {
	td := &v1alpha1.TauDaemon{}
	for released, expected := range map[bool]string{
		true:  "no report on the Lease yet",
		false: "no report on the Lease yet: the daemon first waits for a little more than 120 s, since another one may still act",
	} {
		lease := desired.BuildLease(td, 2*time.Minute, released)
		if found := judgeReport(td, lease, nil, leaseReport{}, time.Time{}, time.Time{}).Detail; found != expected {
			t.Errorf("released %t: expected %q, found %q", released, expected, found)
		}
	}
}

// TestAPodThatIsNotStartedNamesItsSecrets: a Secret that nobody made is the most common reason.
func TestAPodThatIsNotStartedNamesItsSecrets(t *testing.T) {
	secret := func(optional bool, keys ...corev1.KeyToPath) corev1.VolumeProjection {
		return corev1.VolumeProjection{Secret: &corev1.SecretProjection{LocalObjectReference: corev1.LocalObjectReference{Name: "kraken"},
			Optional: &optional, Items: keys}}
	}
	files := &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{
		secret(false, corev1.KeyToPath{Key: "api-key"}, corev1.KeyToPath{Key: "private-key"}),
		secret(true, corev1.KeyToPath{Key: "allowed-hosts"}),
	}}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "eth-taud-0"}}
	pod.Spec.Volumes = []corev1.Volume{{Name: "data"}, {Name: desired.SecretsVolume, VolumeSource: corev1.VolumeSource{Projected: files}}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "taud",
		State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}}}}
	const expected = "pod eth-taud-0: container taud is waiting: ContainerCreating " +
		"(it needs the Secret kraken with api-key, private-key; kubectl describe pod eth-taud-0 says what is missing)"
	cached := slimPod(pod)
	if found := podTrouble(cached); found != expected {
		t.Errorf("expected %q\nfound    %q", expected, found)
	}
	if len(cached.Spec.Volumes) != 1 {
		t.Errorf("expected a cache with no volume but the Secrets', found %v", cached.Spec.Volumes)
	}
}

func TestADaemonThatCannotSellOnItsWayToPaperShowsWhy(t *testing.T) {
	for name, test := range map[string]struct {
		given func(*scene)
		state v1alpha1.State
	}{
		"halted":         {func(s *scene) { s.report.Phase = v1alpha1.PhaseHalted }, v1alpha1.StateHalted},
		"ledger refused": {func(s *scene) { s.shows(forged(), 20); s.report.Phase = v1alpha1.PhaseHalted }, v1alpha1.StateHalted},
		"not heard":      {func(s *scene) { s.now = s.now.Add(time.Hour) }, v1alpha1.StateUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			s.live()
			s.td.Spec.Mode, s.report.Position.Quantity = v1alpha1.ModePaper, "1"
			test.given(s)
			o := s.observed()
			status := computeStatus(o, decide(o), outcome{})
			if status.State != test.state {
				t.Errorf("expected the state %s, found %s", test.state, status.State)
			}
			said := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionUpToDate).Message
			if !strings.Contains(said, "Other edits wait too") || !strings.Contains(said, "set mode back to Live") {
				t.Errorf("UpToDate: expected to read that edits wait, and the way out; found %q", said)
			}
		})
	}
}

func TestAPodThatWaitsForAMistypedStorageClassNamesTheWayOut(t *testing.T) {
	s := newScene(t)
	s.td.Spec.Ledger.Volume.StorageClassName = new("fsat")
	s.claim = &corev1.PersistentVolumeClaim{Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}}
	s.claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod}
	s.report, s.pod.Status = nil, corev1.PodStatus{Phase: corev1.PodPending}
	o := s.observed()
	said := meta.FindStatusCondition(computeStatus(o, decide(o), outcome{}).Conditions, v1alpha1.ConditionReady).Message
	if !strings.Contains(said, `"fsat"`) || !strings.Contains(said, "delete this resource and that claim") {
		t.Errorf("expected the class and the way out, found %q", said)
	}
}
