package controllers

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/status"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
)

// observeProof sets o.Proof. A verdict is kept in status, which only the operator writes, so it
// outlives both the operator and the Job. A failed read shows in the SpecsProven condition: failing
// the reconcile would also hold up commands and stops.
func (r *TauDaemonReconciler) observeProof(ctx context.Context, o *plan.Observed) {
	td := o.TauDaemon
	p := &o.Proof
	if o.Wanted == nil {
		p.Status = td.Status.Proof.DeepCopy()
		return
	}
	if o.Wanted.IsOutline() {
		return // only bundled specs have one, and they need no proof
	}
	p.Request = o.Wanted.ProofRequest(&td.Spec)
	if td.Spec.Engine.Specs == nil || p.Request.Bundled() {
		return
	}
	s := &v1alpha1.ProofStatus{Digest: p.Request.Digest(), Image: r.Settings.Image}
	if err := p.Request.Checkable(); err != nil {
		s.Outcome = string(proof.NotChecked)
		s.Detail = err.Error()
	} else if was := td.Status.Proof; was != nil && was.Digest == s.Digest && was.Image == s.Image {
		*s = *was
	}
	p.Status = s
	if proof.Outcome(s.Outcome).Final() {
		return
	}
	job := &batchv1.Job{}
	name := desired.ProofName(td.Name)
	switch err := r.Live.Get(ctx, client.ObjectKey{Namespace: td.Namespace, Name: name}, job); {
	case apierrors.IsNotFound(err):
		p.Start = true
	case err != nil:
		s.Detail = fmt.Sprintf("get Job %s: %v", name, err)
	case ownership(td, job) == foreign:
		s.Outcome = string(proof.Unfinished)
		s.Detail = fmt.Sprintf("Job %s already exists and is not owned by this resource: delete it", name)
	case job.UID != s.JobUID:
		// The Job is for other specs, or another user made it: an owner reference can be forged.
		p.Start = true
		p.Stale = job.UID
	case s.Outcome == "":
		pods := &corev1.PodList{}
		err := r.Live.List(ctx, pods, client.InNamespace(td.Namespace), client.MatchingLabels{
			batchv1.ControllerUidLabel: string(job.UID),
		})
		if err != nil {
			s.Detail = fmt.Sprintf("list the pods of Job %s: %v", name, err)
			break
		}
		outcome, detail := outcomeOf(job, pods.Items, s.Digest)
		s.Outcome = string(outcome)
		s.Detail = detail
	}
}

// outcomeOf returns the outcome of the Job for the request with that digest, or "" while it runs.
func outcomeOf(job *batchv1.Job, pods []corev1.Pod, digest string) (outcome proof.Outcome, detail string) {
	cause := ""
	for i := range pods {
		pod := &pods[i]
		if !metav1.IsControlledBy(pod, job) {
			continue
		}
		for _, c := range pod.Status.InitContainerStatuses {
			if !c.Ready && (c.State.Waiting == nil || plan.Stuck(c.State.Waiting)) {
				cause = fmt.Sprintf(": the init container %s, which your cluster has added, has not succeeded", c.Name)
			}
		}
		for _, c := range pod.Status.ContainerStatuses {
			switch ended := c.State.Terminated; {
			case c.Name != job.Spec.Template.Spec.Containers[0].Name:
			case ended != nil && ended.ExitCode == 0:
				result := proof.ParseResult([]byte(ended.Message), digest)
				return result.Outcome, result.Detail
			case ended != nil:
				cause = fmt.Sprintf(": the prover exited with code %d (%s)", ended.ExitCode, ended.Reason)
			case plan.Stuck(c.State.Waiting):
				cause = ": the prover is waiting: " + c.State.Waiting.Reason
			}
		}
	}
	for _, c := range job.Status.Conditions {
		if c.Status == corev1.ConditionTrue && (c.Type == batchv1.JobFailed || c.Type == batchv1.JobComplete) {
			return proof.Unfinished, fmt.Sprintf("Job %s ended without a result (%s)%s; it runs again in an hour, "+
				"or when you delete it", job.Name, c.Reason, cause)
		}
	}
	return "", "waiting for Job " + job.Name + cause
}

// startProof creates the prover's Job if one is due. A failure shows in the SpecsProven condition,
// and holds up nothing else.
func (a *applier) startProof(ctx context.Context) status.Result {
	p := &a.observed.Proof
	if !p.Start {
		return status.Result{}
	}
	s := &v1alpha1.ProofStatus{Digest: p.Status.Digest, Image: p.Status.Image}
	if a.observed.NotAllowed != nil { // the Job would get the spec's tolerations
		s.Detail = "waiting until the operator allows the manifest"
		return status.Result{Proof: s}
	}
	job := desired.BuildProofJob(a.observed.TauDaemon, &a.Settings, p.Request)
	err := a.createProofJob(ctx, job)
	if err == nil {
		s.JobUID = job.UID
		s.Detail = "waiting for Job " + job.Name
	} else {
		s.Detail = fmt.Sprintf("create Job %s: %v", job.Name, err)
	}
	if rejected(err) {
		s.Outcome = string(proof.Unfinished)
	}
	return status.Result{Wrote: true, Proof: s, Learned: plan.Learned{ProofStarted: s.Outcome == ""}}
}

func (a *applier) createProofJob(ctx context.Context, job *batchv1.Job) error {
	uncached := client.DisableReadYourWritesConsistency
	if stale := a.observed.Proof.Stale; stale != "" {
		err := a.Client.Delete(ctx, job, client.Preconditions{UID: &stale},
			client.PropagationPolicy(metav1.DeletePropagationBackground), uncached)
		if client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	err := a.createChild(ctx, desired.BuildProofNetworkPolicy(a.observed.TauDaemon), uncached)
	if client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	return a.createChild(ctx, job, uncached)
}
