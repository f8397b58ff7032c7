package status

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

func TestReadyShowsWhyThePodDoesNotRun(t *testing.T) {
	oomKilled := func(s *scene) {
		c := &s.Pod.Status.ContainerStatuses[0]
		c.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
		c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "OOMKilled"}
	}
	exited := func(s *scene) {
		s.Pod.Status.ContainerStatuses[0].State = corev1.ContainerState{
			Terminated: &corev1.ContainerStateTerminated{ExitCode: 2},
		}
	}
	pending := func(s *scene) { s.Pod.Status = corev1.PodStatus{Phase: corev1.PodPending} }
	after := func(d time.Duration, failure func(*scene)) func(*scene) {
		return func(s *scene) {
			failure(s)
			s.Now = s.Now.Add(d)
		}
	}
	for want, c := range map[string]struct {
		given func(*scene)
		done  Result
	}{
		"Pending WaitingForPod: in pod eth-usd-taud-0, container taud exited with code 137 (OOMKilled)": {oomKilled,
			Result{}},
		"Pending WaitingForPod: in pod eth-usd-taud-0, container taud exited": {after(119*time.Second, oomKilled),
			Result{}},
		"Stalled PodFailed: in pod eth-usd-taud-0, container taud exited with code 137": {
			after(2*time.Minute, oomKilled),
			Result{}},
		"Stalled PodFailed: in pod eth-usd-taud-0, container taud exited with code 2": {after(2*time.Minute, exited),
			Result{}},
		"Pending WaitingForPod: pod eth-usd-taud-0 is Pending": {after(119*time.Second, pending),
			Result{}},
		"Stalled PodFailed: pod eth-usd-taud-0 is Pending": {after(2*time.Minute, pending),
			Result{}},
		"Pending WaitingForPod: in pod eth-usd-taud-0, container": {func(s *scene) { // an old pod's first crash
			oomKilled(s)
			s.Pod.CreationTimestamp.Time = s.Now.Add(-time.Hour)
		}, Result{}},
		"Stalled PodRejected: the agent is not running, because the Kubernetes API server rejects its pod (quota)": {
			func(s *scene) { s.NoPod = true }, Result{PodRejected: "quota"}},
		"Pending OnTrial: the new configuration is being tried": {func(s *scene) {
			s.ChangeEconomics()
			s.Untried = true
		}, Result{}},
		"Pending Rolling: pod eth-usd-taud-0": {after(time.Hour, func(s *scene) { // an edit may correct a stall
			pending(s)
			s.ChangeEconomics()
			s.Untried = true
		}), Result{}},
		"Stalled NoQuorum: too few sources have had a fresh price since the daemon started, so it can't buy. " +
			"Source a failed: no such host. Check spec.oracle": {after(2*time.Minute, func(s *scene) {
			s.Report.OracleFresh = false
			s.Report.Sources.Faults = "source a failed: no such host"
			s.Reporting = true
		}), Result{}},
		"Pending WaitingForLease: the daemon waits to start until about ": {func(s *scene) {
			s.Report = nil
			s.Holder = ""
		}, Result{}},
		"Pending WaitingForPod: pod eth-usd-taud-0 is Pending (the cluster has no default storage class": {
			func(s *scene) {
				pending(s)
				s.Claim = &corev1.PersistentVolumeClaim{}
				s.Claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOncePod}
				s.Claim.Status.Phase = corev1.ClaimPending
			}, Result{}},
		"Stalled ApplyRejected: no Service": {func(*scene) {}, Result{OptionalRejected: "no Service"}},
		"Halted Halted": {func(s *scene) { s.Report.Phase = v1alpha1.PhaseHalted },
			Result{OptionalRejected: "no Service"}},
	} {
		s := plantest.New(t)
		c.given(s)
		o := s.Observed()
		status := Compute(o, plan.Decide(o), c.done)
		ready := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady)
		plain.Check(t, ready.Message)
		got := string(status.State) + " " + ready.Reason + ": " + ready.Message
		if !strings.HasPrefix(got, want) || ready.Status != "False" {
			t.Errorf("want Ready False with %q, got %s with %q", want, ready.Status, got)
		}
	}
}

func TestUnboundClaimNamesTheAccessMode(t *testing.T) {
	scheduler := func(message string) func(*scene) {
		return func(s *scene) {
			s.Claim.Name = "eth-usd-taud"
			s.Pod.Status.Conditions = []corev1.PodCondition{
				{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: message},
			}
		}
	}
	for name, c := range map[string]struct {
		given func(*scene)
		want  bool
	}{
		"another claim":      {scheduler(`0/3 nodes are available: persistentvolumeclaim "typo" not found.`), false},
		"no room":            {scheduler("0/3 nodes are available: 3 Insufficient memory."), false},
		"a taint":            {scheduler("0/1 nodes are available: 1 node(s) had untolerated taint {a: b}."), false},
		"unbound":            {scheduler("pod has unbound immediate PersistentVolumeClaims."), true},
		"no volume":          {scheduler("3 node(s) didn't find available persistent volumes to bind."), true},
		"no provisioner":     {scheduler(`running PreBind plugin "VolumeBinding": binding volumes: timed out`), true},
		"the ledger's claim": {scheduler(`provisioning failed for PVC "eth-usd-taud"`), true},
		"no class":           {func(*scene) {}, true},
		"the default class":  {func(s *scene) { s.Claim.Spec.StorageClassName = new("standard") }, true},
		"a class by name":    {func(s *scene) { s.TD.Spec.Ledger.Volume.StorageClassName = new("fast") }, true},
		"a bound claim":      {func(s *scene) { s.Claim.Status.Phase = corev1.ClaimBound }, false},
		"ReadWriteOnce":      {func(s *scene) { s.TD.Spec.Ledger.Volume.AccessMode = corev1.ReadWriteOnce }, false},
		"it has run before":  {func(s *scene) { s.TD.Status.Ledger = &v1alpha1.LedgerReport{} }, false},
	} {
		s := plantest.New(t)
		s.TD.Status.Ledger = nil
		s.Pod.Spec.NodeName = ""
		s.Claim = &corev1.PersistentVolumeClaim{}
		s.Claim.Status.Phase = corev1.ClaimPending
		c.given(s)
		advice := unboundClaim(s.Observed())
		plain.Check(t, advice)
		if strings.Contains(advice, "spec.ledger.volume.accessMode: ReadWriteOnce") != c.want {
			t.Errorf("%s: want advice on the access mode: %t, got %q", name, c.want, advice)
		}
	}
}

func TestReadyNamesARecreatedServiceAccount(t *testing.T) {
	s := plantest.New(t)
	s.AccountAfterPod = time.Second
	s.Now = s.Now.Add(40 * time.Second)
	o := s.Observed()
	ready := meta.FindStatusCondition(Compute(o, plan.Decide(o), Result{}).Conditions, v1alpha1.ConditionReady)
	if ready.Status != "Unknown" || !strings.Contains(ready.Message, "its ServiceAccount was recreated") {
		t.Errorf("want Ready Unknown with its cause, got %+v", ready)
	}
}

func TestStalledPodIsNotedForTheNextOperator(t *testing.T) {
	s := plantest.New(t)
	s.NoPod = true
	s.Now = s.Now.Add(plan.LongestFailure)
	pass(s)
	next := plantest.New(t) // its operator has only just seen that the pod is missing
	next.NoPod = true
	next.TD.Status.Internal = s.TD.Status.Internal
	pass(next)
	if got := next.TD.Status.State; got != "Stalled" {
		t.Errorf("want Stalled, got %s", got)
	}
}
