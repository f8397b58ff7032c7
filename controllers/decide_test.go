package controllers

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
)

// scene is what a pass finds, for tests without an API server. At first a daemon ticks, and the
// operator has nothing to do.
type scene struct {
	t  *testing.T
	td *v1alpha1.TauDaemon
	// running is the spec that the StatefulSet and the pod were made from.
	running *v1alpha1.TauDaemonSpec
	noPod   bool
	noSet   bool
	// replicas of the live StatefulSet. unseen: its controller has not seen the spec yet.
	replicas int32
	unseen   bool
	// oldPod: the pod was made from an earlier template than the StatefulSet's.
	oldPod bool
	pod    *corev1.Pod
	claim  *corev1.PersistentVolumeClaim
	report *v1alpha1.Report
	// encoded replaces the report's JSON, unless it is "".
	encoded string
	holder  string
	now     time.Time
	// reported is when the operator first saw the report, and flattenSince when it first ordered to
	// sell.
	reported, flattenSince time.Time
	taken, leaving         []string
	imageRefused           string
	// image is the operator's default for the daemons. newOperator: no person changed the spec.
	image       string
	newOperator bool
	turn        *problem
}

func newScene(t *testing.T) *scene {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	td := &v1alpha1.TauDaemon{
		ObjectMeta: metav1.ObjectMeta{Name: agentName, Namespace: "trading", UID: "td", Generation: 3},
		Spec: v1alpha1.TauDaemonSpec{
			Mode: v1alpha1.ModePaper, OnStop: v1alpha1.StopKeep, UpdatePolicy: v1alpha1.UpdateAutomatic, LogLevel: "info",
			Tick:       v1alpha1.TickSpec{Interval: "1s"},
			Quarantine: v1alpha1.QuarantineSpec{ClearTicks: 10, FailHoldTicks: 2, Release: v1alpha1.ReleaseAuto},
			Engine:     v1alpha1.EngineSpec{Type: v1alpha1.EngineEmbedded},
			Oracle:     v1alpha1.OracleSpec{MaxAge: "2s", ToleranceBps: 50},
			Economics:  v1alpha1.EconomicsSpec{TradeQuantity: "10", BurnShareBps: new(int32)},
			Ledger: v1alpha1.LedgerSpec{Volume: v1alpha1.VolumeSpec{
				Size: resource.MustParse("10Gi"), AccessMode: corev1.ReadWriteOncePod, OnDelete: v1alpha1.VolumeRetain}},
			Lease: v1alpha1.LeaseSpec{OnRisk: v1alpha1.LeaseRiskExit},
		},
		Status: v1alpha1.TauDaemonStatus{ObservedGeneration: 3, Mode: v1alpha1.ModePaper, Daemon: &v1alpha1.DaemonStatus{Epoch: 4},
			Ledger: ledgerBook().Head(9)},
	}
	return &scene{
		t: t, td: td, running: td.Spec.DeepCopy(), replicas: 1, now: now, reported: now, holder: "pod/boot", image: testImage,
		report: &v1alpha1.Report{
			Version: 1, PodUID: "pod", BootID: "boot", Epoch: 4, UnixMilli: now.UnixMilli(), Phase: v1alpha1.PhaseRunning,
			Tick: 7, Healthy: true, OracleFresh: true, Position: v1alpha1.PositionReport{Quantity: "0"}, Decision: "tick 7: nothing",
			Ledger: ledgerBook().Head(9),
		},
		pod: &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: desired.PodName(agentName), UID: "pod", CreationTimestamp: metav1.NewTime(now),
				Annotations: map[string]string{}},
			Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{
				{Name: desired.ContainerName, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}},
		},
	}
}

// testSpecs are the specs of the tests' agents.
var testSpecs = map[string]string{"v35_integrated.tau": "# kernel\n"}

// observed returns what observe would return for the scene.
func (s *scene) observed() *observed {
	s.t.Helper()
	o := &observed{TauDaemon: s.td, Now: s.now, Stop: stopOf(s.td), Claim: s.claim, Taken: s.taken, Leaving: s.leaving,
		ImageRefused: s.imageRefused, NotYet: s.turn}
	o.Wanted, o.WantedErr = desired.Render(s.td, desired.Settings{Image: s.image}, testSpecs)
	old := s.td.DeepCopy()
	old.Spec = *s.running
	agent, err := desired.Render(old, desired.Settings{Image: testImage}, testSpecs)
	if err != nil {
		s.t.Fatal(err)
	}
	o.ConfigMaps = []corev1.ConfigMap{{ObjectMeta: metav1.ObjectMeta{Name: agent.Template.ConfigMap}}}
	if !s.noSet {
		set, err := desired.BuildStatefulSet(old, agent.Template, s.replicas)
		if err != nil {
			s.t.Fatal(err)
		}
		o.StatefulSet = &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Annotations: set.Annotations},
			Spec: appsv1.StatefulSetSpec{Replicas: &s.replicas}}
		if o.Inputs = inputsOf(s.td, 0); !s.newOperator {
			o.StatefulSet.Annotations[desired.AnnotationInputs] = inputs{}.String()
		}
		o.StatefulSet.Generation, o.StatefulSet.Status.ObservedGeneration = 2, 2
		if s.unseen {
			o.StatefulSet.Status.ObservedGeneration = 1
		}
	}
	o.readTemplate()
	if !s.noPod {
		s.pod.Annotations[desired.AnnotationTemplateDigest] = agent.Template.Digest
		if s.oldPod {
			s.pod.Annotations[desired.AnnotationTemplateDigest] = "before"
		}
		o.Pod = s.pod
	}
	encoded := s.encoded
	if encoded == "" && s.report != nil {
		b, err := json.Marshal(s.report)
		if err != nil {
			s.t.Fatal(err)
		}
		encoded = string(b)
	}
	o.Lease = &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: &s.holder}}
	if encoded != "" {
		o.Lease.Annotations = map[string]string{v1alpha1.AnnotationReport: encoded}
	}
	o.memory = memory{uid: s.td.UID, flattenSince: s.flattenSince}
	o.ReportState = judgeReport(s.td, o.Lease, o.Pod, readReport(o.Lease), s.reported, s.now)
	o.witness(true)
	return o
}

// ledgerBook returns the ledger of every scene.
func ledgerBook() *witnesstest.Book { return witnesstest.New("o").Grow(20) }

// shows makes the daemon report another head, with a correct proof.
func (s *scene) shows(b *witnesstest.Book, size int64) {
	s.report.Ledger, s.report.Proof = b.Head(size), b.Prove(s.td.Status.Ledger.Size, size)
}

// forged returns a ledger of the scene's origin and key, with other records from number 5 on.
func forged() *witnesstest.Book {
	b := ledgerBook().Cut(5)
	for b.Size() < 20 {
		b.Append(fmt.Sprintf("forged %d", b.Size()))
	}
	return b
}

func (s *scene) changeEconomics() { s.td.Spec.Economics.FeeBpsBuy = ptr.To(int32(1)) }
func (s *scene) policy(p v1alpha1.UpdatePolicy) {
	s.td.Spec.UpdatePolicy, s.running.UpdatePolicy = p, p
	s.changeEconomics()
}

// applied puts the new template into the StatefulSet, while the pod still has the old one.
func (s *scene) applied(p v1alpha1.UpdatePolicy) {
	s.policy(p)
	s.running, s.oldPod = s.td.Spec.DeepCopy(), true
}

// upgrade gives the operator another image for the daemons.
func (s *scene) upgrade(p v1alpha1.UpdatePolicy) {
	s.td.Spec.UpdatePolicy, s.running.UpdatePolicy = p, p
	s.image, s.newOperator = "registry.test/taud:2", true
	s.td.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionHealthy, Status: metav1.ConditionTrue}}
}

// live makes the agent run and want mode Live.
func (s *scene) live() {
	onKraken("kraken")(&s.td.Spec)
	s.running, s.td.Status.Mode = s.td.Spec.DeepCopy(), v1alpha1.ModeLive
}

// waiting sets since when the pod is not up to date.
func (s *scene) waiting(d time.Duration) {
	s.td.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionUpToDate, Status: metav1.ConditionFalse, Reason: ReasonHoldsPosition,
		LastTransitionTime: metav1.NewTime(s.now.Add(-d))}}
}

func (s *scene) terminating() { s.pod.DeletionTimestamp = &metav1.Time{Time: s.now} }

func TestTemplateChangesOnlyWhenUpdatePolicyAllows(t *testing.T) {
	const (
		wanted   = "wanted"
		approved = "approved"
		none     = "none"
	)
	for name, test := range map[string]struct {
		given    func(*scene)
		template string
		deletes  bool
		held     string
		rest     bool
	}{
		"nothing changed: the same, no delete": {func(*scene) {}, wanted, false, "", false},
		"first template: at once": {func(s *scene) {
			s.noSet, s.noPod = true, true
			s.policy(v1alpha1.UpdateManual)
		}, wanted, false, "", false},
		"Automatic: at once, and the pod stays for now": {func(s *scene) {
			s.policy(v1alpha1.UpdateAutomatic)
		}, wanted, false, "", true},
		"Automatic, position held: an edit is at once all the same": {func(s *scene) {
			s.policy(v1alpha1.UpdateAutomatic)
			s.report.Position.Quantity = "1"
		}, wanted, false, "", true},
		"Automatic, template not seen by its controller": {func(s *scene) { s.applied(v1alpha1.UpdateAutomatic); s.unseen = true },
			wanted, false, "", true},
		"Automatic, template seen: the pod goes": {func(s *scene) { s.applied(v1alpha1.UpdateAutomatic) }, wanted, true, "", true},
		"Automatic, pod terminating already: no second delete": {func(s *scene) { s.applied(v1alpha1.UpdateAutomatic); s.terminating() },
			wanted, false, "", true},
		"Automatic, suspended: the StatefulSet ends the pod": {func(s *scene) {
			s.applied(v1alpha1.UpdateAutomatic)
			s.td.Spec.Suspend = true
		}, wanted, false, "", true},
		"Automatic, flattening before a stop: no delete": {func(s *scene) {
			s.applied(v1alpha1.UpdateAutomatic)
			s.td.Spec.Suspend, s.td.Spec.OnStop = true, v1alpha1.StopFlatten
		}, wanted, false, "", true},
		"OnQuiet, quiet: it rests first": {func(s *scene) { s.policy(v1alpha1.UpdateOnQuiet) }, approved, false, "buy nothing", true},
		"OnQuiet, at rest": {func(s *scene) {
			s.policy(v1alpha1.UpdateOnQuiet)
			s.report.Resting = true
		}, wanted, false, "", true},
		"OnQuiet, still at rest": {func(s *scene) {
			s.applied(v1alpha1.UpdateOnQuiet)
			s.report.Resting = true
		}, wanted, true, "", true},
		"OnQuiet, no longer quiet, or the operator was away": {func(s *scene) {
			s.applied(v1alpha1.UpdateOnQuiet)
			s.report.Position.Quantity = "1"
		}, approved, false, "position of 1", false},
		"OnQuiet, position held": {func(s *scene) {
			s.policy(v1alpha1.UpdateOnQuiet)
			s.report.Position.Quantity = "0.5"
		}, approved, false, "position of 0.5", false},
		"OnQuiet, intent open": {func(s *scene) { s.policy(v1alpha1.UpdateOnQuiet); s.report.OpenIntent = true },
			approved, false, "outcome of an order", false},
		"OnQuiet, quarantine": {func(s *scene) {
			s.policy(v1alpha1.UpdateOnQuiet)
			s.report.Quarantine.Active = true
		}, approved, false, "quarantine", false},
		"OnQuiet, no report of a pod that has a ledger": {func(s *scene) { s.policy(v1alpha1.UpdateOnQuiet); s.report = nil }, approved,
			false, "report", false},
		"OnQuiet, stale report": {func(s *scene) { s.policy(v1alpha1.UpdateOnQuiet); s.now = s.now.Add(time.Hour) }, approved, false,
			"report", false},
		"OnQuiet, pod that never had a ledger": {func(s *scene) {
			s.policy(v1alpha1.UpdateOnQuiet)
			s.report, s.td.Status.Ledger = nil, nil
		}, wanted, false, "", true},
		"OnQuiet, suspended and gone": {func(s *scene) {
			s.policy(v1alpha1.UpdateOnQuiet)
			s.td.Spec.Suspend, s.noPod, s.replicas = true, true, 0
		}, wanted, false, "", false},
		"OnQuiet, pod gone with its node": {func(s *scene) {
			s.policy(v1alpha1.UpdateOnQuiet)
			s.noPod = true
		}, approved, false, "report",
			false},
		"Manual, pod runs":            {func(s *scene) { s.policy(v1alpha1.UpdateManual) }, approved, false, "delete pod", false},
		"Manual, pod deleted by hand": {func(s *scene) { s.policy(v1alpha1.UpdateManual); s.terminating() }, wanted, false, "", true},
		"Manual, pod evicted": {func(s *scene) {
			s.policy(v1alpha1.UpdateManual)
			s.terminating()
			s.pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}}
		}, approved, false, "delete pod", false},
		"Manual, pod gone unseen": {func(s *scene) { s.policy(v1alpha1.UpdateManual); s.noPod = true }, approved, false,
			"delete pod", false},

		"new version, flat: it rests first": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
		}, approved, false, "buy nothing", true},
		"new version, at rest": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Resting = true
		}, wanted, false, "", true},
		"new version, it bought before it rested": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Resting, s.report.Position.Quantity = true, "1"
		}, approved, false, "position of 1", false},
		"new version, position held": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Position.Quantity = "1"
		}, approved, false,
			"from 2026-01-03T03:04:05Z on the agent does not wait for that, and keeps its position", false},
		"new version, position held for a day less a second": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Position.Quantity = "1"
			s.waiting(longestWait - time.Second)
		}, approved, false, "position of 1", false},
		"new version, position held for a day": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Position.Quantity = "1"
			s.waiting(longestWait)
		}, wanted, false, "", true},
		"new version, others are first": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Resting, s.turn = true, &problem{ReasonOthersFirst, "others are first"}
		}, approved, false, "others are first", false},
		"new version, halted with a position": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Phase, s.report.Position.Quantity = v1alpha1.PhaseHalted, "1"
		}, wanted, false, "", true},
		"new version, daemon that can't start": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report = nil
			s.pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
		}, wanted, false, "", true},
		"new version, not heard for an hour": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.now = s.now.Add(time.Hour)
		}, approved,
			false, "report", false},
		"new version, unhealthy with the one before": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Position.Quantity = "1"
			s.waiting(time.Minute)
			s.td.Status.Conditions[0].Reason = ReasonUpdateFailed
		}, wanted, false, "", true},
		"new version, pod deleted by hand": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Position.Quantity = "1"
			s.terminating()
		}, wanted, false, "", true},
		"new version, Manual": {func(s *scene) { s.upgrade(v1alpha1.UpdateManual) }, approved, false, "delete pod", false},
		"new version and an edit: at once": {func(s *scene) {
			s.upgrade(v1alpha1.UpdateAutomatic)
			s.report.Position.Quantity, s.newOperator = "1", false
		}, wanted, false, "", true},

		"invalid configuration: the approved one": {func(s *scene) {
			s.td.Spec.Economics.TradeQuantity = "0"
		}, approved, false, "", false},
		"invalid configuration, nothing approved": {func(s *scene) {
			s.td.Spec.Economics.TradeQuantity = "0"
			s.noSet, s.noPod = true, true
		}, none, false, "", false},
		"earlier resource still leaving, no StatefulSet": {func(s *scene) {
			s.noSet, s.noPod = true, true
			s.leaving = []string{"StatefulSet x"}
		}, none, false, "", false},
		"Service taken: edits go on": {func(s *scene) {
			s.applied(v1alpha1.UpdateAutomatic)
			s.taken = []string{"Service x"}
		}, wanted, true, "", true},
		"ServiceAccount taken: the pod stays": {func(s *scene) {
			s.applied(v1alpha1.UpdateAutomatic)
			s.taken = []string{"ServiceAccount x"}
		}, approved, false, "", false},
		"name taken, nothing runs yet": {func(s *scene) { s.noSet, s.noPod = true, true; s.taken = []string{"Service x"} },
			none, false, "", false},
		"image not allowed": {func(s *scene) { s.policy(v1alpha1.UpdateAutomatic); s.imageRefused = "evil" },
			approved, false, "", false},
		"image not allowed, and the Service taken too": {func(s *scene) {
			s.policy(v1alpha1.UpdateAutomatic)
			s.imageRefused, s.taken = "evil", []string{"Service x"}
		}, approved, false, "", false},
		"claim being deleted: the pod, which still holds it, stays": {func(s *scene) {
			s.applied(v1alpha1.UpdateAutomatic)
			s.claim = &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: &metav1.Time{Time: s.now}}}
		}, approved, false, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			test.given(s)
			o := s.observed()
			p := decide(o)
			got := none
			switch {
			case p.Template == nil:
			case o.Wanted != nil && p.Template == o.Wanted.Template:
				got = wanted
			default:
				got = approved
			}
			if got != test.template {
				t.Errorf("template: expected %s, found %s", test.template, got)
			}
			if (p.DeletePod != "") != test.deletes {
				t.Errorf("delete of the pod: expected %v, found %q", test.deletes, p.DeletePod)
			}
			held := ""
			if p.Held != nil {
				held = p.Held.Message
			}
			if (held != "") != (test.held != "") || !strings.Contains(held, test.held) {
				t.Errorf("held: expected %q, found %q", test.held, held)
			}
			if p.Commands.Rest != test.rest {
				t.Errorf("rest: expected %v, found %v", test.rest, p.Commands.Rest)
			}
		})
	}
}

// TestAnotherModeOrMarketBeginsOnlyWhenNothingRuns: two daemons never share a volume, and no live
// position is left alone.
func TestAnotherModeOrMarketBeginsOnlyWhenNothingRuns(t *testing.T) {
	toLive := func(s *scene) { onKraken("kraken")(&s.td.Spec) }
	toPaper := func(s *scene) { s.live(); s.td.Spec.Mode = v1alpha1.ModePaper }
	gone := func(s *scene) { s.noPod, s.replicas = true, 0 }
	for name, test := range map[string]struct {
		given         func(*scene)
		replicas      int32
		newLedger     bool
		rest, flatten bool
		held          string
	}{
		"paper to live: the pod stops": {toLive, 0, false, false, false, "the pod stops"},
		"paper to live with a simulated position": {func(s *scene) {
			toLive(s)
			s.report.Position.Quantity = "1"
		}, 0, false, false, false, "the pod stops"},
		"paper to live, pod terminating": {func(s *scene) {
			toLive(s)
			s.terminating()
			s.replicas = 0
		}, 0, false, false, false, "the pod stops"},
		"paper to live, nothing runs": {func(s *scene) { toLive(s); gone(s) }, 1, true, false, false, ""},
		"paper to live, the volume would go with the resource": {func(s *scene) {
			toLive(s)
			gone(s)
			s.claim = &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "ledger", OwnerReferences: []metav1.OwnerReference{
				*metav1.NewControllerRef(s.td, v1alpha1.GroupVersion.WithKind("TauDaemon"))}}}
			s.claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{s.td.Spec.Ledger.Volume.AccessMode}
		}, 0, false, false, false, "PersistentVolumeClaim ledger"},
		"paper to live, its controller has not seen it": {func(s *scene) {
			toLive(s)
			gone(s)
			s.unseen = true
		}, 0, false, false, false, "the pod stops"},
		"paper to live, Manual": {func(s *scene) {
			toLive(s)
			s.td.Spec.UpdatePolicy = v1alpha1.UpdateManual
		}, 1, false, false, false, "delete pod"},
		"another market on paper": {func(s *scene) {
			s.td.Spec.Market = "BTC/USD"
		}, 0, false, false, false, "the pod stops"},
		"live to paper: it rests first": {toPaper, 1, false, true, false, "not confirmed"},
		"live to paper with a position": {func(s *scene) {
			toPaper(s)
			s.report.Resting, s.report.Position.Quantity = true, "1"
		}, 1, false, true, false, "holds 1"},
		"live to paper with a position, onStop Flatten": {func(s *scene) {
			toPaper(s)
			s.td.Spec.OnStop = v1alpha1.StopFlatten
			s.report.Position.Quantity = "1"
		}, 1, false, true, true, "holds 1"},
		"live to paper with an open order": {func(s *scene) {
			toPaper(s)
			s.report.Resting, s.report.OpenIntent = true, true
		}, 1, false, true, false, "holds"},
		"live to paper, not heard": {func(s *scene) {
			toPaper(s)
			s.now = s.now.Add(time.Hour)
		}, 1, false, true, false, "last report"},
		"live to paper, sold": {func(s *scene) {
			toPaper(s)
			s.report.Resting = true
		}, 0, false, true, false, "the pod stops"},
		"live to paper, sold and gone": {func(s *scene) {
			toPaper(s)
			s.report.Resting = true
			gone(s)
		}, 1, true, true, false, ""},
		"live to paper, stopped with a position": {func(s *scene) {
			toPaper(s)
			s.report.Position.Quantity = "1"
			s.td.Spec.Suspend = true
			gone(s)
		}, 0, false, true, false, "is stopped"},
		"live to paper, gone with its node and position": {func(s *scene) {
			toPaper(s)
			s.report.Position.Quantity = "1"
			s.noPod = true
		}, 1, false, true, false, "holds 1"},
		"live to paper, the Lease's report lost, was flat": {func(s *scene) {
			toPaper(s)
			s.report = nil
			gone(s)
		}, 1, false, true, false, "is lost"},
		"live to paper, the Lease's report lost, held": {func(s *scene) {
			toPaper(s)
			s.td.Status.Position = &v1alpha1.PositionReport{Quantity: "1"}
			s.report = nil
			gone(s)
		}, 1, false, true, false, "held 1"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			test.given(s)
			o := s.observed()
			if o.WantedErr != nil {
				t.Fatal(o.WantedErr)
			}
			p := decide(o)
			held := ""
			if p.Held != nil {
				held = p.Held.Message
			}
			if p.Replicas != test.replicas || p.NewLedger != test.newLedger || p.Commands.Rest != test.rest || p.Commands.Flatten != test.flatten ||
				!strings.Contains(held, test.held) || (held == "") != (test.held == "") {
				t.Errorf("expected %+v, found replicas %d, new ledger %v, rest %v, flatten %v, held %q", test, p.Replicas, p.NewLedger,
					p.Commands.Rest, p.Commands.Flatten, held)
			}
			if (p.Template == o.Wanted.Template) != test.newLedger {
				t.Errorf("expected the new template only with the new ledger, found %+v", p.Template)
			}
		})
	}
}

func TestStopSellsFirstOnlyWithFlattenAndOnlyForSoLong(t *testing.T) {
	suspend := func(s *scene) { s.td.Spec.Suspend, s.td.Spec.OnStop = true, v1alpha1.StopFlatten }
	annotated := func(value string) func(*scene) {
		return func(s *scene) { s.td.Annotations = map[string]string{v1alpha1.AnnotationStop: value} }
	}
	deletion := func(s *scene) {
		s.td.DeletionTimestamp, s.td.Spec.OnStop = &metav1.Time{Time: s.now}, v1alpha1.StopFlatten
		s.td.Finalizers = []string{Finalizer}
	}
	for name, test := range map[string]struct {
		given      func(*scene)
		replicas   int32
		flatten    bool
		flattening bool
		gaveUp     bool
		release    bool
	}{
		"running":                       {func(*scene) {}, 1, false, false, false, false},
		"suspend with Keep":             {func(s *scene) { s.td.Spec.Suspend = true }, 0, false, false, false, false},
		"suspend with Flatten":          {suspend, 1, true, true, false, false},
		"flat, but the order not heard": {func(s *scene) { suspend(s); s.report.Draining = false }, 1, true, true, false, false},
		"heard, position left": {func(s *scene) { suspend(s); s.report.Draining = true; s.report.Position.Quantity = "1" }, 1, true,
			true, false, false},
		"heard, outcome open": {func(s *scene) { suspend(s); s.report.Draining = true; s.report.OpenIntent = true }, 1, true, true,
			false, false},
		"heard and flat": {func(s *scene) { suspend(s); s.report.Draining = true }, 0, true, false, false, false},
		"stale report": {func(s *scene) { suspend(s); s.report.Draining = true; s.now = s.now.Add(time.Hour) }, 1, true, true,
			false, false},
		"time is over": {func(s *scene) {
			suspend(s)
			s.flattenSince = s.now.Add(-flattenLimit(s.td))
		}, 0, true, false, true, false},
		"halted daemon": {func(s *scene) {
			suspend(s)
			s.report.Phase = v1alpha1.PhaseHalted
		}, 0, true, false, true, false},
		"pod gone":                  {func(s *scene) { suspend(s); s.noPod = true }, 0, false, false, false, false},
		"scaled to zero, pod going": {func(s *scene) { suspend(s); s.replicas = 0 }, 0, true, false, false, false},
		"deletion with Flatten":     {deletion, 1, true, true, false, false},
		"deletion, sold": {func(s *scene) {
			deletion(s)
			s.report.Draining = true
		}, 0, true, false, false, true},
		"deletion, time is over": {func(s *scene) {
			deletion(s)
			s.flattenSince = s.now.Add(-flattenLimit(s.td))
		}, 0, true, false, true, true},
		"deletion of a suspended one": {func(s *scene) {
			deletion(s)
			s.noPod, s.replicas = true, 0
		}, 0, false, false, false, true},
		"deletion with Keep": {func(s *scene) {
			deletion(s)
			s.td.Spec.OnStop = v1alpha1.StopKeep
		}, 0, false, false, false, true},
		"annotation Keep":    {annotated("Keep"), 0, false, false, false, false},
		"annotation Flatten": {annotated("Flatten"), 1, true, true, false, false},
		"annotation Keep beside suspend with Flatten": {func(s *scene) {
			suspend(s)
			annotated("Keep")(s)
		}, 0, false, false, false, false},
		"annotation with a typing error stops and keeps": {func(s *scene) {
			s.td.Spec.OnStop = v1alpha1.StopFlatten
			annotated("flaten")(s)
		}, 0, false,
			false, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			test.given(s)
			p := decide(s.observed())
			if p.Replicas != test.replicas || p.Commands.Flatten != test.flatten || p.Flattening != test.flattening ||
				(p.GaveUp != "") != test.gaveUp || p.ReleaseFinalizer != test.release {
				t.Errorf("expected %+v, found replicas %d, flatten %v, flattening %v, gave up %q, release %v",
					test, p.Replicas, p.Commands.Flatten, p.Flattening, p.GaveUp, p.ReleaseFinalizer)
			}
		})
	}
}

func TestAdoptedClaimThatCannotBeWhatTheSpecAsksStalls(t *testing.T) {
	for name, test := range map[string]struct {
		given func(*scene)
		want  string
	}{
		"as asked":          {func(*scene) {}, ""},
		"other class":       {func(s *scene) { s.td.Spec.Ledger.Volume.StorageClassName = ptr.To("fast") }, "storageClassName"},
		"other access mode": {func(s *scene) { s.td.Spec.Ledger.Volume.AccessMode = corev1.ReadWriteOnce }, "accessModes"},
		"class left open":   {func(s *scene) { s.claim.Spec.StorageClassName = ptr.To("any") }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			s.claim = &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod}, StorageClassName: ptr.To("slow")}}
			test.given(s)
			p := decide(s.observed())
			if (p.Stalled != nil) != (test.want != "") || p.Stalled != nil && (p.Stalled.Reason != ReasonVolumeMismatch ||
				!strings.Contains(p.Stalled.Message, test.want)) {
				t.Errorf("expected a stall about %q, found %+v", test.want, p.Stalled)
			}
		})
	}
}

func TestADaemonOnAnAccountInUseIsStopped(t *testing.T) {
	s := newScene(t)
	s.live()
	o := s.observed()
	o.AccountUser = "TauDaemon other/agent"
	if p := decide(o); p.Replicas != 0 || p.HandsOff || p.Stalled == nil || p.Stalled.Reason != v1alpha1.ReasonAccountInUse {
		t.Errorf("running: expected 0 replicas and AccountInUse, found %d and %+v", p.Replicas, p.Stalled)
	}
	s.noSet, s.noPod = true, true
	o = s.observed()
	o.AccountUser = "TauDaemon other/agent"
	if p := decide(o); !p.HandsOff || p.Template != nil {
		t.Errorf("not running: expected nothing applied, found %+v", p)
	}
}

func TestAnAgentOnPaperGoesOnWhileTheAccountIsTaken(t *testing.T) {
	s := newScene(t)
	onKraken("kraken")(&s.td.Spec)
	o := s.observed()
	o.AccountUser = "TauDaemon other/agent"
	if p := decide(o); p.Replicas != 1 || p.Template != o.Applied || p.Stalled == nil || p.Stalled.Reason != v1alpha1.ReasonAccountInUse {
		t.Errorf("expected the paper pod and AccountInUse, found %d replicas and %+v", p.Replicas, p.Stalled)
	}
}

// TestOnlyADaemonThatBuysNoMoreProvesThatNothingIsHeld: a daemon may buy after its last report, and
// then die with its node.
func TestOnlyADaemonThatBuysNoMoreProvesThatNothingIsHeld(t *testing.T) {
	for name, test := range map[string]struct {
		given     func(*scene)
		lastEpoch int32
		paper     bool
	}{
		"it shut down in order":         {func(s *scene) { s.report.Phase = v1alpha1.PhaseStopped }, 4, true},
		"it halted":                     {func(s *scene) { s.report.Phase = v1alpha1.PhaseHalted }, 4, true},
		"it rested":                     {func(s *scene) { s.report.Resting = true }, 4, true},
		"it was free to buy":            {func(*scene) {}, 4, false},
		"its report is lost":            {func(s *scene) { s.report = nil }, 4, false},
		"a later daemon took the Lease": {func(s *scene) { s.report.Phase = v1alpha1.PhaseStopped }, 5, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			s.live()
			s.td.Spec.Mode, s.td.Spec.Suspend, s.noPod, s.replicas = v1alpha1.ModePaper, true, true, 0
			s.td.Status.Position = &v1alpha1.PositionReport{Quantity: "0"}
			test.given(s)
			o := s.observed()
			o.Lease.Spec.LeaseTransitions = &test.lastEpoch
			p := decide(o)
			if p.NewLedger != test.paper {
				t.Fatalf("mode Paper begins: expected %t, found %t", test.paper, p.NewLedger)
			}
			if !test.paper && !(strings.Contains(p.Held.Message, "spec.suspend") && strings.Contains(p.Held.Message, "run again")) {
				t.Errorf("expected a message that names the stop and the way out, found %q", p.Held.Message)
			}
		})
	}
}

func TestAnEvictionDoesNotCancelAFlatten(t *testing.T) {
	for name, test := range map[string]struct {
		given         func(*scene)
		waits, gaveUp bool
	}{
		"shut down with a position": {func(*scene) {}, true, false},
		"gone before status showed the position": {func(s *scene) {
			s.noPod = true
		}, true, false},
		"shut down with an open order": {func(s *scene) {
			s.report.Position.Quantity, s.report.OpenIntent = "0", true
		}, true, false},
		"shut down without a position": {func(s *scene) { s.report.Position.Quantity = "0" }, false, false},
		"the time for the sale is over": {func(s *scene) {
			s.flattenSince = s.now.Add(-flattenLimit(s.td))
		}, false, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			s.td.Spec.Suspend, s.td.Spec.OnStop = true, v1alpha1.StopFlatten
			s.report.Phase, s.report.Position.Quantity = v1alpha1.PhaseStopped, "1"
			s.terminating()
			test.given(s)
			p := decide(s.observed())
			if p.Flattening != test.waits || (p.Replicas == 1) != test.waits || (p.GaveUp != "") != test.gaveUp {
				t.Errorf("expected a next pod that sells: %t, and giving up: %t; found %d replicas and %q", test.waits, test.gaveUp,
					p.Replicas, p.GaveUp)
			}
		})
	}
}

func TestWithOnQuietAnEditReachesAnAgentThatCannotStart(t *testing.T) {
	silent := func(s *scene) { s.report.PodUID, s.report.Phase = "before", v1alpha1.PhaseStopped }
	halts := func(quantity string) func(*scene) {
		return func(s *scene) { s.report.Phase, s.report.Position.Quantity = v1alpha1.PhaseHalted, quantity }
	}
	for name, test := range map[string]struct {
		given     func(*scene)
		lastEpoch int32
		waits     bool
	}{
		"the pod before held nothing":         {silent, 4, false},
		"the pod before held a position":      {func(s *scene) { silent(s); s.report.Position.Quantity = "1" }, 4, true},
		"the pod before was free to buy":      {func(s *scene) { s.report.PodUID = "before" }, 4, true},
		"the silent daemon took the Lease":    {silent, 5, true},
		"it halted before it read its ledger": {halts(""), 4, false},
		"it halted with a position":           {halts("1"), 4, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			s.policy(v1alpha1.UpdateOnQuiet)
			test.given(s)
			o := s.observed()
			o.Lease.Spec.LeaseTransitions = &test.lastEpoch
			held := decide(o).Held
			if (held != nil) != test.waits {
				t.Fatalf("expected the edit to wait: %t, found %+v", test.waits, held)
			}
			if held != nil && !strings.Contains(held.Message, "delete pod") {
				t.Errorf("expected a message that names the way out, found %q", held.Message)
			}
		})
	}
}
