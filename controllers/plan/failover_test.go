package plan_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

func TestOnlyUnexplainedSilenceGetsAStandby(t *testing.T) {
	type scene = plantest.Scene
	ago := func(s *scene, d time.Duration) metav1.Time { return metav1.NewTime(s.Now.Add(-d)) }
	ended := func(s *scene, phase v1alpha1.Phase) {
		s.Report.Phase = phase
		s.Holder = ""
	}
	crashing := func(s *scene) {
		s.Pod.Status.ContainerStatuses[0].State = corev1.ContainerState{
			Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"},
		}
	}
	starting := func(age time.Duration) func(*scene) {
		return func(s *scene) {
			s.Report.PodUID = "previous"
			s.Pod.CreationTimestamp = ago(s, age)
		}
	}
	unscheduled := func(age time.Duration, why string) func(*scene) {
		return func(s *scene) {
			starting(age)(s)
			s.Pod.Spec.NodeName = ""
			s.Pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Message: why}}
		}
	}
	restarted := func(ready bool) func(*scene) {
		return func(s *scene) {
			c := &s.Pod.Status.ContainerStatuses[0]
			c.Ready = ready
			c.State.Running.StartedAt = ago(s, time.Minute)
			c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{}
		}
	}
	terminating := func(overdue time.Duration) func(*scene) {
		return func(s *scene) {
			ended(s, v1alpha1.PhaseStopped)
			s.Pod.DeletionTimestamp = new(ago(s, overdue))
		}
	}
	for name, c := range map[string]struct {
		change func(*scene)
		want   int
	}{
		"two missed reports":     {func(*scene) {}, 1},
		"a moment less":          {func(s *scene) { s.Now = s.Now.Add(-time.Nanosecond) }, 0},
		"no witnessed archive":   {func(s *scene) { s.TD.Status.Archive = nil }, 0},
		"suspended":              {func(s *scene) { s.TD.Spec.Suspend = true }, 0},
		"just resumed":           {func(s *scene) { s.Replicas = 0 }, 0},
		"no pod":                 {func(s *scene) { s.NoPod = true }, 1},
		"crashing":               {crashing, 0},
		"restarting":             {restarted(false), 0},
		"restarted":              {restarted(true), 1},
		"starting":               {starting(139 * time.Second), 0},
		"starting for too long":  {starting(140 * time.Second), 1},
		"terminating":            {terminating(49 * time.Second), 0},
		"terminating for ever":   {terminating(50 * time.Second), 1},
		"shut down by its node":  {func(s *scene) { ended(s, v1alpha1.PhaseStopped) }, 1},
		"halted without a Lease": {func(s *scene) { ended(s, v1alpha1.PhaseHalted) }, 0},
		"halted with the Lease":  {func(s *scene) { s.Report.Phase = v1alpha1.PhaseHalted }, 1},
		"moved elsewhere":        {func(s *scene) { s.Report.Reason = string(fault.HaltSuperseded) }, 0},
		"drained":                {unscheduled(20*time.Second, "didn't match PersistentVolume's node affinity"), 1},
		"waiting for a node":     {unscheduled(139*time.Second, "Insufficient memory"), 0},
		"no node for too long":   {unscheduled(140*time.Second, "Insufficient memory"), 1},
		"deleted with a Live position": {func(s *scene) {
			s.Live()
			s.Report.Position.Quantity = "2"
			s.Delete()
		}, 1},
	} {
		s := plantest.Silent(t)
		c.change(s)
		if got := plan.Decide(s.Observed()).Failover.Standby; got != c.want {
			t.Errorf("%s: expected the standby %d, found %d", name, c.want, got)
		}
	}
}

func TestUniswapFailsOverOnlyAfterACleanStop(t *testing.T) {
	for _, c := range []struct {
		phase   v1alpha1.Phase
		archive *v1alpha1.ArchiveReport
		epoch   int32
		want    bool
	}{
		{v1alpha1.PhaseStopped, &v1alpha1.ArchiveReport{}, 4, true},
		{v1alpha1.PhaseStopped, &v1alpha1.ArchiveReport{}, 5, false},
		{v1alpha1.PhaseStopped, &v1alpha1.ArchiveReport{PendingRecords: 1}, 4, false},
		{v1alpha1.PhaseStopped, nil, 4, false},
		{v1alpha1.PhaseRunning, &v1alpha1.ArchiveReport{}, 4, false},
	} {
		s := plantest.Silent(t)
		s.Live()
		s.Report.Phase = c.phase
		s.Report.Archive = c.archive
		o := s.Observed()
		o.TauDaemon.Spec.Venue.UniswapV2 = &v1alpha1.UniswapV2Venue{}
		o.Lease.Spec.LeaseTransitions = &c.epoch
		if got := o.MayFailOver(); got != c.want {
			t.Errorf("%+v: found %t", c, got)
		}
	}
}

func TestLeaseDecidesAboutAStandby(t *testing.T) {
	type change func(*plan.Observed, *plan.Instance)
	reports := func(phase v1alpha1.Phase) change {
		return func(o *plan.Observed, _ *plan.Instance) {
			o.ReportState = plan.ReportState{Last: &v1alpha1.Report{PodUID: "standby", Phase: phase}}
		}
	}
	epoch := func(n int32) change {
		return func(o *plan.Observed, _ *plan.Instance) { o.Lease.Spec.LeaseTransitions = &n }
	}
	back := func(o *plan.Observed, _ *plan.Instance) { o.Memory.ReportSeen = o.Now }
	stopped := func(_ *plan.Observed, i *plan.Instance) { i.Set = nil }
	gone := func(_ *plan.Observed, i *plan.Instance) { *i = plan.Instance{Claim: i.Claim} }
	unbound := func(_ *plan.Observed, i *plan.Instance) { i.Claim.Spec.VolumeName = "" }
	pending := func(_ *plan.Observed, i *plan.Instance) { i.Pod.Status.ContainerStatuses = nil }
	unscheduled := func(message string) change {
		return func(_ *plan.Observed, i *plan.Instance) {
			i.Pod.Spec.NodeName = ""
			i.Pod.Status = corev1.PodStatus{Conditions: []corev1.PodCondition{
				{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: message},
			}}
		}
	}
	noRoom := unscheduled("1 Insufficient cpu")
	noVolume := unscheduled("1 node(s) had volume node affinity conflict")
	noProvisioner := unscheduled("pod has unbound immediate PersistentVolumeClaims")
	repels := func(o *plan.Observed, i *plan.Instance) {
		i.Pod.Spec.NodeName = "old"
		o.TauDaemon.Status.Daemon = &v1alpha1.DaemonStatus{Node: "old"}
		unscheduled("1 node(s) didn't satisfy existing pods anti-affinity rules")(o, &plan.Instance{Pod: o.Pod})
		o.Others = map[int]plan.Instance{1: *i}
		o.ObserveReport()
	}
	elsewhere := func(_ *plan.Observed, i *plan.Instance) { i.Pod.Spec.NodeName = "other" }
	evicted := func(o *plan.Observed, i *plan.Instance) { i.Pod.DeletionTimestamp = new(metav1.NewTime(o.Now)) }
	later := func(o *plan.Observed, _ *plan.Instance) { o.Now = o.Now.Add(time.Minute) }
	afterAnHour := func(o *plan.Observed, i *plan.Instance) {
		o.Now = o.Now.Add(time.Hour)
		i.Set.CreationTimestamp.Time = o.Now
	}
	edited := func(o *plan.Observed, _ *plan.Instance) { o.Applied.Digest = "next" }
	newLease := func(o *plan.Observed, _ *plan.Instance) { o.Lease.UID = "next" }
	overtaken := func(o *plan.Observed, _ *plan.Instance) { o.Instance = 2 }
	halts := reports(v1alpha1.PhaseHalted)
	ordered := func(o *plan.Observed, _ *plan.Instance) { o.ReportState.Last.Reason = string(fault.HaltOrdered) }
	moved := func(o *plan.Observed, _ *plan.Instance) { o.ReportState.Report.Reason = string(fault.HaltSuperseded) }
	lifted := func(o *plan.Observed, _ *plan.Instance) {
		o.ReportState.Last.Halt = &v1alpha1.HaltReport{By: v1alpha1.HaltByOperator}
	}
	keyInUse := func(o *plan.Observed, _ *plan.Instance) { o.APIKey.User = "another" }
	noPod := func(_ *plan.Observed, i *plan.Instance) { i.Pod = nil }
	noClaim := func(_ *plan.Observed, i *plan.Instance) { i.Claim = nil }
	deleted := func(o *plan.Observed, i *plan.Instance) { i.Claim.DeletionTimestamp = new(metav1.NewTime(o.Now)) }
	one := []int{1}
	for name, c := range map[string]struct {
		changes []change
		want    plan.Failover
	}{
		"it waits":                   {[]change{later}, plan.Failover{Standby: 1}},
		"it halts":                   {[]change{halts, epoch(1)}, plan.Failover{Standby: 1}},
		"the user's halt":            {[]change{halts, ordered}, plan.Failover{Standby: 1, Won: true}},
		"the operator's halt":        {[]change{halts, ordered, keyInUse}, plan.Failover{Standby: 1}},
		"that halt was just lifted":  {[]change{halts, ordered, lifted}, plan.Failover{Standby: 1}},
		"it runs":                    {[]change{reports(v1alpha1.PhaseRunning)}, plan.Failover{Standby: 1, Won: true}},
		"no kubelet yet":             {[]change{pending}, plan.Failover{Standby: 1}},
		"no kubelet in time":         {[]change{pending, later}, plan.Failover{Standby: 2, Stop: one}},
		"it waits for a node":        {[]change{noRoom, later}, plan.Failover{Standby: 1}},
		"an edit while it waits":     {[]change{noRoom, edited}, plan.Failover{Standby: 2, Stop: one}},
		"it gets no volume":          {[]change{noProvisioner, unbound, later}, plan.Failover{Standby: 2, Stop: one}},
		"it has the original's node": {[]change{repels}, plan.Failover{Stop: one}},
		"it has another node":        {[]change{repels, elsewhere}, plan.Failover{Standby: 1}},
		"its volume is stuck":        {[]change{noVolume, later}, plan.Failover{Standby: 2, Stop: one}},
		"its volume needs a node":    {[]change{noVolume, unbound, later}, plan.Failover{Standby: 1}},
		"a later one has longer":     {[]change{pending, afterAnHour, later}, plan.Failover{Standby: 1}},
		"its node dies":              {[]change{evicted, later}, plan.Failover{Standby: 2, Stop: one, Kept: one}},
		"an edit":                    {[]change{edited}, plan.Failover{Standby: 2, Stop: one}},
		"a later one has won":        {[]change{overtaken}, plan.Failover{Standby: 3, Stop: one}},
		"the original is back":       {[]change{back}, plan.Failover{Stop: one}},
		"the ledger has moved":       {[]change{moved}, plan.Failover{Stop: one}},
		"its pod still runs":         {[]change{back, stopped}, plan.Failover{}},
		"it never led":               {[]change{back, gone}, plan.Failover{Unused: one}},
		"the original rebooted":      {[]change{back, gone, epoch(1)}, plan.Failover{Unused: one}},
		"it led":                     {[]change{halts, gone, epoch(1)}, plan.Failover{Standby: 2, Kept: one}},
		"it may have led":            {[]change{back, gone, epoch(2)}, plan.Failover{Kept: one}},
		"the Lease is new":           {[]change{back, gone, newLease}, plan.Failover{Kept: one}},
		"it has no pod yet":          {[]change{noPod}, plan.Failover{Standby: 1}},
		"it has no claim":            {[]change{back, noClaim}, plan.Failover{Stop: one}},
		"its claim is deleted":       {[]change{back, gone, epoch(2), deleted}, plan.Failover{}},
		"it has no volume":           {[]change{back, gone, epoch(2), unbound}, plan.Failover{Unused: one}},
	} {
		o := plantest.Silent(t).Observed()
		standby := plan.Instance{Set: o.StatefulSet.DeepCopy(), Pod: o.Pod.DeepCopy()}
		standby.Set.CreationTimestamp.Time = o.Now
		standby.Pod.UID = "standby"
		standby.Claim = &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{VolumeName: "disk"}}
		standby.Claim.Annotations = map[string]string{desired.AnnotationSpareAt: o.StandbyAt(0)}
		for _, change := range c.changes {
			change(o, &standby)
		}
		o.Others = map[int]plan.Instance{1: standby}
		if diff := cmp.Diff(c.want, plan.Decide(o).Failover); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestSilenceIsCheckedWithoutAWatchEvent(t *testing.T) {
	for early, want := range map[time.Duration]time.Duration{15 * time.Second: 15 * time.Second, 0: 2 * time.Second} {
		s := plantest.Silent(t)
		s.Now = s.Now.Add(-early)
		o := s.Observed()
		if got := plan.RequeueAfter(o, plan.Decide(o), &o.Memory); got != want {
			t.Errorf("%s before a standby is due: expected a reconcile after %s, found %s", early, want, got)
		}
	}
}

func TestStandbyGetsNoAnchorOfAnEarlierPaperLedger(t *testing.T) {
	o := plantest.Silent(t).Observed()
	o.HeadState.Anchors = desired.Anchors{"paper": {}, "paper-BTC-USD": {}, "live-ETH-USD": {}}
	if diff := cmp.Diff(desired.Anchors{"paper": {}, "live-ETH-USD": {}}, o.AnchorsToMove()); diff != "" {
		t.Errorf("anchors (-want +got):\n%s", diff)
	}
}

func TestNoticeOfAStandbyConfirmsNoPosition(t *testing.T) {
	s := plantest.Silent(t)
	s.Report.PodUID = "standby"
	s.Report.Phase = v1alpha1.PhaseHalted
	s.Report.Position.Quantity = "2"
	if got := s.Observed().Position(&s.Report.Position).Quantity; got != v1alpha1.QuantityUnknown {
		t.Errorf("expected an unknown position while the original holds the Lease, found %s", got)
	}
}

func TestOnlyTheAgentsOwnReportEndsItsSilence(t *testing.T) {
	for pod, want := range map[string]time.Duration{"pod": 0, "standby": 20 * time.Second} {
		s := plantest.Silent(t)
		s.Pod.CreationTimestamp.Time = s.Now.Add(-time.Hour)
		o := s.Observed()
		s.Report.Tick++
		s.Report.PodUID = pod
		o.Lease = s.Observed().Lease
		o.ObserveReport()
		if got := o.Silence(); got != want {
			t.Errorf("after a report of %s: expected a silence of %s, found %s", pod, want, got)
		}
	}
}

func TestDrainedLiveAgentGetsAStandbyOfItsApprovedTemplate(t *testing.T) {
	s := plantest.Silent(t)
	s.Live()
	s.Pod.Spec.NodeName = ""
	s.Pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Message: "volume node affinity"}}
	s.TD.Status.Daemon.Node = "drained"
	o := s.Observed()
	if standby := plan.Decide(o).Failover.Standby; standby != 1 || o.Node() != "drained" {
		t.Errorf("expected the standby 1 to avoid the drained node, found %d and %q", standby, o.Node())
	}
	o.ConfigMaps = nil
	if standby := plan.Decide(o).Failover.Standby; standby != 0 {
		t.Errorf("expected no standby without the template's ConfigMap, found %d", standby)
	}
}

func TestOnlyTheNodeControllersMarkStrandsAPod(t *testing.T) {
	for condition, want := range map[corev1.PodCondition]bool{
		{Type: corev1.PodReady, Status: corev1.ConditionFalse}:                               true,
		{Type: corev1.PodReady, Status: corev1.ConditionFalse, Reason: "ContainersNotReady"}: false,
		{Type: corev1.PodReady, Status: corev1.ConditionTrue}:                                false,
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{condition}}}
		if got := new(plan.Observed).Stranded(pod); got != want {
			t.Errorf("%+v: expected %t, found %t", condition, want, got)
		}
	}
}

func TestSilenceEndsOnceItIsExplained(t *testing.T) {
	o := plantest.Silent(t).Observed()
	o.Pod.Status.ContainerStatuses[0].State = corev1.ContainerState{
		Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"},
	}
	before := o.Silence()
	if o.ObserveReport(); before != 20*time.Second || o.Silence() != 0 {
		t.Errorf("expected a silence of 20s and then none, found %s and %s", before, o.Silence())
	}
}

func TestLastReportOfAHolderStandsOnlyUntilTheNextEpoch(t *testing.T) {
	for epoch, want := range map[int32]string{4: "2", 5: v1alpha1.QuantityUnknown} {
		s := plantest.Silent(t)
		s.NoPod = true
		s.Holder = ""
		s.Report.Phase = v1alpha1.PhaseStopped
		s.Report.Position.Quantity = "2"
		o := s.Observed()
		o.Lease.Spec.LeaseTransitions = &epoch
		if got := o.Position(&s.Report.Position).Quantity; got != want {
			t.Errorf("in epoch %d: expected the position %s, found %s", epoch, want, got)
		}
	}
}
