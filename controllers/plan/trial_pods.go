package plan

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// This file holds the rules for a trial. A running agent gets a new template only after a pod of that
// template has passed beside the old pod. A mistake in an edit therefore takes nothing away, and nothing
// has to be rolled back.
//
//  1. A strategy whose pod has changed gets a trial pod first, which must listen. The daemon's trial pod
//     then tries what the edit has changed, and passes by exiting with code 0.
//  2. The approved template is the only record of a pass. Until then, every new pod and every standby gets
//     the old template.
//  3. After a failure, the next attempt gets new pods, with a back-off. A pod that is only late counts as
//     failed, but it stays while it can still pass.
//  4. The trial of a new version needs a rollout slot. A failure gives up the slot and the pods.
//     rescue.go has the exception.

const (
	// RejectionRetry is the first delay before the failed trial of an edit is repeated, and the delay before
	// a rejected object is applied again. No watch event reports that a quota, a Secret or a registry has changed.
	RejectionRetry = 30 * time.Second
	// NewVersionRetry is the first delay for a new version. It is longer, so that agents that keep failing
	// leave the rollout slots to the others.
	NewVersionRetry = 3 * time.Minute
	// LongestRetry is the limit of those delays, which double with each failed trial.
	LongestRetry = 5 * time.Minute
)

// Trial is the state of a trial, and the plan for its pods. Each one that exists and is not in Keep is
// deleted.
type Trial struct {
	v1alpha1.TrialStatus
	// Create is the name of the pod to create, or "".
	Create string
	Keep   []string
}

// fail records a failure of the current attempt.
func (t *Trial) fail(o *Observed, cause string) {
	t.LastFailure = cause
	if !t.RetryTime.IsZero() {
		return // this attempt has been counted
	}
	delay := RejectionRetry
	if o.NewVersion() && !o.NeedsRescue() {
		delay = NewVersionRetry
	}
	for n := t.Failures; n > 0 && delay < LongestRetry; n-- {
		delay *= 2
	}
	t.Failures++
	t.RetryTime.Time = o.Now.Add(min(delay, LongestRetry)).Truncate(time.Second)
}

// AwaitsRetry reports whether the trial has failed, and may not be repeated yet.
func (t *Trial) AwaitsRetry(now time.Time) bool { return now.Before(t.RetryTime.Time) }

// FirstAttempt reports whether the trial has begun, and has not failed yet.
func (t *Trial) FirstAttempt() bool { return t.Digest != "" && t.LastFailure == "" }

// StoredTrial returns the trial in the status, or zero if its template is approved or no longer wanted. A
// trial stays on record while something else interrupts it, such as an invalid spec or a sole guard.
// But a failure in an outage says nothing about the time after it, and no earlier failure may delay a rescue.
func (o *Observed) StoredTrial() *Trial {
	stored := o.TauDaemon.Status.Rollout.Trial
	superseded := o.Wanted != nil && o.Wanted.Template.Digest != stored.Digest
	otherChecks := (stored.Cures == "") != (o.mustCure() == "")
	if superseded || otherChecks || o.Applied != nil && o.Applied.Digest == stored.Digest {
		return &Trial{}
	}
	return &Trial{TrialStatus: stored}
}

// needsTrial reports whether the wanted template would replace one that works. An agent that is stopped,
// has never ticked, or whose pod can't start has nothing to lose. But the failure of a pod may pass, so it
// does not let a template through whose trial may have begun, nor one that skips the rollout slots.
func (o *Observed) needsTrial(p *Plan) bool {
	statusLost := o.TauDaemon.Status.ObservedGeneration <= 0 || o.TauDaemon.Undecoded.Status != ""
	begun := statusLost || o.StoredTrial().Digest != "" || slices.ContainsFunc(o.TrialPods, o.hasWanted)
	broken := failsToRun(o.Pod) || o.Memory.Daemon.Stalled && PodFailure(o.Pod) != ""
	return !o.wantedIsApproved() && !p.Stopped && (begun || o.mustCure() != "" || !broken && !o.neverTicked())
}

// hasWanted reports whether the pod was made from the wanted template.
func (o *Observed) hasWanted(pod *corev1.Pod) bool {
	return pod.Annotations[desired.AnnotationTemplateDigest] == o.Wanted.Template.Digest
}

// decideTrial plans the trial of the wanted template, and returns why that template must still wait. It
// returns nil if the template has passed, or needs no trial.
func decideTrial(o *Observed, p *Plan) *Cause {
	if !o.needsTrial(p) {
		return nil
	}
	if o.RescuesInPlace() {
		return o.NoSlot
	}
	t := o.StoredTrial()
	t.Digest = o.Wanted.Template.Digest
	t.Cures = o.mustCure()
	if o.NoSlot != nil && t.FirstAttempt() {
		return o.NoSlot
	}
	if o.NoSlot == nil && t.advance(o) && !o.awaitsConfirmation() {
		p.Trial.Keep = t.Keep // the pods are the only proof until the template is approved
		return nil
	}
	if o.NewVersion() && t.AwaitsRetry(o.Now) {
		t.Keep = nil
	}
	p.Trial = *t
	return o.trialProblem(t)
}

// advance judges the trial pods, and chooses which to create and which to keep. A pod is created when the
// one before it has passed. advance reports whether all have passed.
func (t *Trial) advance(o *Observed) (passed bool) {
	passed = true
	failed := false
	for _, name := range o.trialNames() {
		result := trialRunning
		pod := o.TrialPod(name)
		switch {
		case pod != nil && o.hasWanted(pod):
			result = o.judgeTrial(pod)
			t.Keep = append(t.Keep, name)
		case pod == nil && passed && !t.AwaitsRetry(o.Now):
			t.Create = name
		}
		if result == trialLate || result == trialFailed {
			t.fail(o, o.describeTrialFailure(pod))
		}
		passed = passed && result == trialPassed
		failed = failed || result == trialFailed
	}
	if failed && !t.AwaitsRetry(o.Now) {
		t.Keep = nil
	}
	if t.Create != "" {
		t.RetryTime.Reset()
	}
	return passed
}

// trialNames returns the names of the pods that must pass, in order. A strategy that has not changed needs
// no trial, so an edit of a limit neither waits for a second GPU, nor for a strategy that is broken already.
// A rescue waits for no strategy, because the daemon guards its position without one.
func (o *Observed) trialNames() (names []string) {
	strategy := o.Wanted.Template.Strategy
	changed := o.Applied == nil || o.Applied.Strategy != strategy || o.programEdited()
	if strategy != "" && changed && !o.NeedsRescue() {
		names = append(names, desired.StrategyTrialName(o.TauDaemon.Name))
	}
	return append(names, desired.DaemonTrialName(o.TauDaemon.Name))
}

func (o *Observed) programEdited() bool { return o.editedFrom().program != o.Inputs.program }

// PodEdited reports whether the user has edited spec.pod since the approved template.
func (o *Observed) PodEdited() bool { return o.editedFrom().pod != o.Inputs.pod }

// TrialPod returns the trial pod with that name, or nil.
func (o *Observed) TrialPod(name string) *corev1.Pod {
	if i := slices.IndexFunc(o.TrialPods, func(pod *corev1.Pod) bool { return pod.Name == name }); i >= 0 {
		return o.TrialPods[i]
	}
	return nil
}

// trialResult is the verdict on one trial pod.
type trialResult int

const (
	trialRunning trialResult = iota
	trialPassed
	trialLate
	trialFailed
)

// judgeTrial reads the container and not the pod's phase, because an injected sidecar can keep a
// pod running, or make it fail.
func (o *Observed) judgeTrial(pod *corev1.Pod) trialResult {
	c := Container(pod)
	ended := c.State.Terminated
	patience := LongestFailure
	// A Tau binary needs minutes to start. So may a strategy, and a new version would never pass if its
	// late pods were deleted each time. An autoscaler needs minutes too, and removes a node that nothing waits for.
	startsTau := c.Name == desired.ContainerName && o.TauDaemon.Spec.Engine.Tau != nil
	if c.State.Running != nil && startsTau || o.NewVersion() && (c.State.Running != nil || unschedulable(pod)) {
		patience = LongestStart
	}
	age := o.Now.Sub(pod.CreationTimestamp.Time)
	switch {
	case pod.Status.Phase == corev1.PodFailed && (ended == nil || pod.Status.Reason != ""), initFails(pod):
		return trialFailed
	case c.Name == desired.ContainerName && ended != nil && ended.ExitCode == 0:
		return trialPassed
	case c.Name == desired.StrategyContainerName && c.Ready && pod.Status.PodIP != "":
		return trialPassed
	case ended != nil || Stuck(c.State.Waiting):
		return trialFailed
	case age < patience:
		return trialRunning
	case c.State.Running != nil && !o.Stranded(pod),
		(c.State.Waiting != nil || unschedulable(pod)) && age < LongestStart:
		return trialLate
	}
	return trialFailed // it may be tied to a node that has died, or that the daemon has left
}

// describeTrialFailure describes a trial pod that has failed or is late.
func (o *Observed) describeTrialFailure(pod *corev1.Pod) string {
	failure := PodFailure(pod)
	daemon := pod.Name == desired.DaemonTrialName(o.TauDaemon.Name)
	ended := Container(pod).State.Terminated
	switch {
	case daemon && ended != nil && ended.Reason == "Error" && ended.Message != "":
		return lastWords(ended) // The check has failed, and not its pod.
	case failure == "" && daemon:
		return fmt.Sprintf("pod %s has not finished its checks in time, and may have too little CPU", pod.Name)
	case failure == "":
		return fmt.Sprintf("pod %s is not listening on $HOST:$PORT; see kubectl logs %[1]s", pod.Name)
	case !daemon && ended != nil:
		return failure + "; see kubectl logs " + pod.Name
	case daemon && pod.Spec.NodeName == "" && !o.MayFailOver():
		return fmt.Sprintf("%s. It needs a node that can mount the ledger's volume, which is on node %s",
			failure, o.Node())
	}
	return failure
}

// trialProblem returns the reason and the message of UpToDate while the wanted template waits for a trial.
func (o *Observed) trialProblem(t *Trial) *Cause {
	if t.Cures != "" {
		return o.cureProblem(t)
	}
	problem := &Cause{v1alpha1.ReasonOnTrial, "the new configuration is being tried in a separate pod. " +
		"Until it has passed, the agent keeps its earlier configuration and buys nothing"}
	if t.LastFailure != "" {
		problem = &Cause{v1alpha1.ReasonTrialFailed, fmt.Sprintf("the new configuration was tried in a separate "+
			"pod, and failed: %s. The agent keeps its earlier configuration until you correct that", t.LastFailure)}
	}
	// Skipping the trial is worth its risk only if a position waits for a new limit, such as a
	// tighter stop.
	if t.LastFailure != "" && o.limitsWait() && LastHeld(o.Position(o.TauDaemon.Status.Position)) != "" {
		problem.Message += ". " + o.skipTrial()
	}
	return problem
}

// skipTrial returns the sentences that tell the user how to install the wanted template without a trial.
func (o *Observed) skipTrial() string {
	return fmt.Sprintf("To skip the trial, run kubectl tau halt %[1]s, set spec.suspend to true, "+
		"and to false once the pod is gone. Then run kubectl tau resume %[1]s", o.TauDaemon.Name)
}

// TrialChecks returns what the daemon's trial pod must try. That is only what the change can have broken, so
// that a tighter stop gets through an outage of anything else.
//
// approved is the spec of the approved template, so a mistake still counts when a second edit
// follows it. If that spec is lost, approved is nil, and an edit counts as one of all candles.
func (o *Observed) TrialChecks(approved *v1alpha1.TauDaemonSpec) desired.TrialChecks {
	wanted := &o.TauDaemon.Spec
	if approved == nil || o.SpecSetAside {
		approved = wanted
		if o.Edited() {
			approved = &v1alpha1.TauDaemonSpec{}
		}
	}
	was := o.editedFrom()
	checks := desired.TrialChecks{
		Sources:       was.sources != o.Inputs.sources,
		URL:           was.url != o.Inputs.url,
		Archive:       was.archive != o.Inputs.archive,
		Notifications: was.notifications != o.Inputs.notifications,
		Candles:       agentspec.NeedsNewCandles(approved, wanted),
	}
	if earlier := agentspec.Strategy(approved).HTTP; checks.URL && earlier != nil {
		checks.EarlierURL = earlier.URL
	}
	// Another image, proxy, node, label or deadline can cut a pod off from sources that the daemon reaches now.
	otherImage := o.Applied != nil && o.Applied.Image != o.Wanted.Template.Image
	otherPod := otherImage || !o.Edited() || o.PodEdited()
	r := o.ReportState.Current()
	checks.Prices = checks.Sources || otherPod && r != nil && r.OracleFresh
	o.requireCure(&checks)
	strategy := o.TrialPod(desired.StrategyTrialName(o.TauDaemon.Name))
	if strategy != nil && o.hasWanted(strategy) && o.programEdited() {
		checks.StrategyIP = strategy.Status.PodIP
	}
	return checks
}
