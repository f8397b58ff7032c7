package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/volume"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// This file holds all the rules for a failover. The operator can't know whether a node is dead, or
// whether the archive will respond, so it takes nothing away until a successor runs.
//
//  1. An agent with a witnessed archive that misses two reports gets a standby: a second instance, on
//     another node. Only silence that this operator has watched counts.
//  2. The Lease decides. If the original reports again, the standby stops. If the standby reports Running,
//     its claim gets the anchors, which makes it the agent, and the original stops.
//  3. No claim is deleted whose daemon may have held the Lease, and no pod is force-deleted.
//  4. A standby is replaced if its node does not start it in time, or if the template changes. It may wait
//     for a node for any time, because an autoscaler adds one only for a pod that keeps waiting.
//  5. A standby repels the original's pod. If it has taken that pod's node, it stops, and the original goes first.
//  6. KeptPerDay kept claims that are younger than a day stop further standbys.

const (
	// standbyStart is how long the first standby may wait for a kubelet to accept its pod. The standby's
	// node may be dead too.
	standbyStart = time.Minute
	// standbyPoll is how often a failover is reconciled without a watch event.
	standbyPoll = 2 * time.Second
	// KeptPerDay limits the volume claims that failovers may leave behind in a day, in case a fault
	// recurs on every standby.
	KeptPerDay = 5
	// terminationSlack is how long a kubelet may need to remove a pod after its grace period.
	terminationSlack = 30 * time.Second
	// haltSuperseded is the reason of a daemon whose ledger has moved to another cluster or host.
	haltSuperseded = "Superseded"
)

// Instance is a StatefulSet, its pod and its claim. Each may be nil.
type Instance struct {
	Set   *appsv1.StatefulSet
	Pod   *corev1.Pod
	Claim *corev1.PersistentVolumeClaim
}

// WaitsForNode reports whether the instance's pod fits no node, although its volume would go along. Once the
// scheduler has chosen a node for the volume, the pod waits for that node, which may be dead.
func (i Instance) WaitsForNode() bool {
	pod := i.Pod
	if pod == nil || i.Claim == nil || !unschedulable(pod) || schedulerSays(pod, "unbound immediate") {
		return false
	}
	tiedByVolume := i.Claim.Spec.VolumeName != "" && slices.ContainsFunc(pod.Status.Conditions, blamesVolume)
	return !tiedByVolume && i.Claim.Annotations[volume.AnnotationSelectedNode] == ""
}

// displaces reports whether another instance's pod keeps the agent's own pod off its node. That happens if
// the agent's pod was absent when the standby was scheduled. The standby may be unable to restore the ledger.
func (o *Observed) displaces(i Instance) bool {
	return o.Pod != nil && schedulerSays(o.Pod, "existing pods anti-affinity") &&
		i.Pod != nil && i.Pod.Spec.NodeName != "" && i.Pod.Spec.NodeName == o.Node()
}

// schedulerSays reports whether the pod has no node, and the scheduler's reasons include that text. The
// scheduler has no codes for them.
func schedulerSays(pod *corev1.Pod, text string) bool {
	return pod.Spec.NodeName == "" && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && strings.Contains(c.Message, text)
	})
}

// unschedulable reports whether the scheduler has found no node for the pod.
func unschedulable(pod *corev1.Pod) bool { return schedulerSays(pod, "") }

// Failover is the plan for the standby and for earlier instances, by their numbers in
// Observed.Others.
type Failover struct {
	// Standby is the number of the instance that must exist as a standby, or 0. If Won is set, it
	// becomes the active instance.
	Standby int
	Won     bool
	// Limited is true if only KeptPerDay prevents a standby.
	Limited bool
	// Stop lists the instances whose StatefulSet is deleted, and Unused those whose claim is. The
	// claims in Kept stay until the user deletes them.
	Stop, Unused, Kept []int
}

func decideFailover(o *Observed, p *Plan) (f Failover) {
	back := o.ReportState.LeaseHeld && o.Now.Sub(o.Memory.ReportSeen) < o.patience()
	own := o.ReportState.Report
	moved := own != nil && own.Reason == haltSuperseded // a standby would take the ledger back
	wanted := p.Replicas > 0 && o.Approved() != nil && o.Lease != nil && !back && !moved
	recent := 0
	for _, n := range slices.Sorted(maps.Keys(o.Others)) {
		i := o.Others[n]
		standby := i.Set != nil && n > o.Instance
		switch {
		case standby && tookOver(o.ReportOf(i.Pod), p):
			f.Standby = n
			f.Won = true
		case standby && f.Standby == 0 && wanted && o.mayStillWin(i) && !o.displaces(i):
			f.Standby = n
		case i.Set != nil:
			f.Stop = append(f.Stop, n)
		}
		switch {
		case n == f.Standby && standby || i.Claim == nil || i.Claim.DeletionTimestamp != nil:
		case !o.neverLed(i.Claim) || o.Stranded(i.Pod):
			f.Kept = append(f.Kept, n)
			if o.Now.Sub(i.Claim.CreationTimestamp.Time) < 24*time.Hour {
				recent++
			}
		case i.Set == nil && i.Pod == nil:
			f.Unused = append(f.Unused, n)
		}
	}
	if f.Standby == 0 && wanted && o.MayFailOver() && o.Silence() >= o.patience() {
		f.Limited = recent >= KeptPerDay
		if !f.Limited {
			f.Standby = o.freeInstance()
		}
	}
	return f
}

// tookOver reports whether a standby's report, which may be nil, shows that the standby has taken over
// the ledger. A manual halt counts too, because that state was restored with the ledger.
func tookOver(r *v1alpha1.Report, p *Plan) bool {
	if r == nil {
		return false
	}
	// The operator's halt comes before the restore, and its report outlasts the command.
	manual := r.Reason == string(fault.HaltOrdered) && r.HaltedBy() != v1alpha1.HaltByOperator
	return r.Phase == v1alpha1.PhaseRunning || manual && p.Commands.Halt == ""
}

// InstanceName returns the name of the agent's StatefulSet and claim.
func (o *Observed) InstanceName() string { return desired.InstanceName(o.TauDaemon.Name, o.Instance) }

func (o *Observed) freeInstance() int {
	for n := o.Instance + 1; ; n++ {
		if _, used := o.Others[n]; !used {
			return n
		}
	}
}

// ReportOf returns the report on the Lease if that pod made it, or nil. pod may be nil.
func (o *Observed) ReportOf(pod *corev1.Pod) *v1alpha1.Report {
	if r := o.ReportState.Last; r != nil && pod != nil && r.PodUID == string(pod.UID) {
		return r
	}
	return nil
}

// MayFailOver reports whether a standby could restore the ledger without missing a sell. Uniswap has
// no order history, so there the last daemon must have stopped with all its records archived.
func (o *Observed) MayFailOver() bool {
	last := o.ReportState.Last
	if !o.Restorable() || last != nil && last.Reason == haltSuperseded {
		return false
	}
	if o.mode() != v1alpha1.ModeLive || o.TauDaemon.Spec.Venue.UniswapV2 == nil {
		return true
	}
	return last != nil && last.Phase == v1alpha1.PhaseStopped && last.Archive != nil &&
		last.Archive.PendingRecords == 0 && !o.leaseTakenAfter(last.Epoch)
}

// patience returns how long a daemon may be silent before it gets a standby: two report intervals.
func (o *Observed) patience() time.Duration { return 2 * reportInterval(o.TauDaemon, o.Lease) }

// Silence returns how long the operator has been waiting for a report from the active pod.
func (o *Observed) Silence() time.Duration {
	if o.Memory.silentSince.IsZero() {
		return 0
	}
	return o.Now.Sub(o.Memory.silentSince)
}

// observeSilence starts or restarts the clock of Silence.
func (o *Observed) observeSilence() {
	m := &o.Memory
	displaced := false
	for _, i := range o.Others {
		if i.WaitsForNode() {
			m.standbyWaited = o.Now
		}
		displaced = displaced || o.displaces(i)
	}
	switch {
	case o.LiveReplicas() == 0 || displaced || o.silenceExplained():
		m.silentSince = time.Time{}
	case m.silentSince.IsZero():
		m.silentSince = o.Now
	case o.ReportState.Report != nil && m.ReportSeen.After(m.silentSince):
		m.silentSince = m.ReportSeen
	}
}

// silenceExplained reports whether the pod is silent for a reason that a failover would not fix,
// such as starting or crashing.
func (o *Observed) silenceExplained() bool {
	pod := o.Pod
	if pod == nil || o.Stranded(pod) {
		return false
	}
	recent := func(t time.Time) bool { return o.Now.Sub(t) < LongestFailure }
	if pod.Spec.NodeName == "" { // after an edit, an autoscaler may have to add a node
		return recent(pod.CreationTimestamp.Time) && !slices.ContainsFunc(pod.Status.Conditions, blamesVolume)
	}
	restarting := slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		last := c.LastTerminationState.Terminated
		return !c.Ready && last != nil && c.State.Running != nil && recent(c.State.Running.StartedAt.Time)
	})
	r := o.ReportState.Report
	starting := r == nil && recent(pod.CreationTimestamp.Time)
	halted := r != nil && r.Phase == v1alpha1.PhaseHalted && !r.Retrying && !o.ReportState.LeaseHeld
	stopping := r != nil && r.Phase == v1alpha1.PhaseStopped && pod.DeletionTimestamp != nil
	return starting || stopping || restarting || halted || failsToRun(pod) || exited(pod) || o.LostToken()
}

// blamesVolume reports whether the scheduler names a volume as a reason why the pod has no node. It
// has no code for that, and the wording differs between versions.
func blamesVolume(c corev1.PodCondition) bool {
	return c.Type == corev1.PodScheduled && strings.Contains(strings.ToLower(c.Message), "volume")
}

// Stranded reports whether a pod's node has stopped responding. It infers this from the pod, which
// may be nil: either the node lifecycle controller has marked it as not ready, or its deletion is
// overdue.
func (o *Observed) Stranded(pod *corev1.Pod) bool {
	if pod == nil {
		return false
	}
	if end := pod.DeletionTimestamp; end != nil && o.Now.Sub(end.Time) >= terminationSlack {
		return true
	}
	return slices.ContainsFunc(pod.Status.Conditions, markedNotReady)
}

// markedNotReady reports whether the node lifecycle controller set c. A kubelet gives a reason of its own.
func markedNotReady(c corev1.PodCondition) bool {
	return c.Type == corev1.PodReady && c.Status == corev1.ConditionFalse &&
		(c.Reason == "" || c.Reason == "NodeNotReady")
}

// mayStillWin reports whether a standby is worth keeping: it has the approved template, and a kubelet
// has accepted its pod or still has time to. That time begins when the pod no longer waits for a node. It
// doubles with each standby, so that slow storage succeeds.
func (o *Observed) mayStillWin(standby Instance) bool {
	template, err := desired.ApprovedTemplate(standby.Set)
	if err != nil || template.Digest != o.Applied.Digest || standby.Pod != nil && standby.Pod.DeletionTimestamp != nil {
		return false
	}
	accepted := standby.Pod != nil && len(standby.Pod.Status.ContainerStatuses) > 0
	waited := min(o.Now.Sub(standby.Set.CreationTimestamp.Time), o.Now.Sub(o.Memory.standbyWaited))
	return accepted || standby.WaitsForNode() || waited < max(standbyStart, o.Silence()/2)
}

// AnchorsToMove returns the anchors to copy to a standby that took over. The standby restored only the
// current ledger. The anchors of other Live ledgers are copied too, so that those can't restart
// empty. Those of other Paper ledgers are dropped.
func (o *Observed) AnchorsToMove() desired.Anchors {
	moved := desired.Anchors{}
	for folder, anchor := range o.HeadState.Anchors {
		if folder == o.ledger() || desired.ModeOf(folder) == v1alpha1.ModeLive {
			moved[folder] = anchor
		}
	}
	return moved
}

// StandbyAt returns the value of desired.AnnotationSpareAt for a claim created epochsAgo epochs
// before the Lease's current one.
func (o *Observed) StandbyAt(epochsAgo int32) string {
	return fmt.Sprintf("%s/%d", o.Lease.UID, ptr.Deref(o.Lease.Spec.LeaseTransitions, 0)-epochsAgo)
}

// neverLed reports whether nothing can have been recorded on a standby's claim: it has no volume, or only
// the agent's daemon has acquired the Lease since the claim was created.
func (o *Observed) neverLed(claim *corev1.PersistentVolumeClaim) bool {
	at := claim.Annotations[desired.AnnotationSpareAt]
	if at == "" || claim.Annotations[desired.AnnotationAnchors] != "" || o.Lease == nil {
		return false
	}
	return claim.Spec.VolumeName == "" || at == o.StandbyAt(0) || at == o.StandbyAt(1) && o.ReportState.LeaseHeld
}

// Node returns the node of the agent's pod, or else of its last report, or "".
func (o *Observed) Node() string {
	if o.Pod != nil && o.Pod.Spec.NodeName != "" {
		return o.Pod.Spec.NodeName
	}
	return ptr.Deref(o.TauDaemon.Status.Daemon, v1alpha1.DaemonStatus{}).Node
}
