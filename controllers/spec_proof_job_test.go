package controllers

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// withEditedKernel returns a world in a restricted namespace, whose ConfigMap my-specs needs a proof.
func withEditedKernel(t *testing.T) *world {
	t.Helper()
	w := newWorld(t)
	ns := &corev1.Namespace{}
	w.must(w.c.Get(w.ctx, client.ObjectKey{Name: w.ns}, ns))
	ns.Labels["pod-security.kubernetes.io/enforce"] = "restricted"
	w.must(w.c.Update(w.ctx, ns))
	w.mySpecs(specs.Bundled()["v35_integrated.tau"] + "# mine\n")
	return w
}

var liveOnKraken = plantest.OnKraken("kraken")

func liveWithMySpecs(s *v1alpha1.TauDaemonSpec) {
	liveOnKraken(s)
	withMySpecs(s)
}

func (w *world) proofJob() *batchv1.Job {
	w.t.Helper()
	job := &batchv1.Job{}
	w.must(w.c.Get(w.ctx, w.key(desired.ProofName(agentName)), job))
	return job
}

func (w *world) deleteProofJob() {
	w.t.Helper()
	w.must(w.c.Delete(w.ctx, w.proofJob(), client.PropagationPolicy(metav1.DeletePropagationBackground)))
}

// proverPod makes a pod of the Job that has ended, as the Job controller and a kubelet would.
func (w *world) proverPod(job *batchv1.Job, owned bool, ended corev1.ContainerStateTerminated) {
	w.t.Helper()
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, GenerateName: "prover-", Labels: job.Spec.Template.Labels},
		Spec:       job.Spec.Template.Spec,
	}
	if owned {
		pod.OwnerReferences = []metav1.OwnerReference{
			*metav1.NewControllerRef(job, batchv1.SchemeGroupVersion.WithKind("Job")),
		}
	}
	w.must(w.c.Create(w.ctx, pod))
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{
		{Name: pod.Spec.Containers[0].Name, State: corev1.ContainerState{Terminated: &ended}},
	}
	w.must(w.c.Status().Update(w.ctx, pod))
}

func (w *world) resultOf(outcome proof.Outcome) corev1.ContainerStateTerminated {
	r := proof.Result{Digest: w.resource().Status.Proof.Digest, Outcome: outcome, Detail: "1  the first boot"}
	return corev1.ContainerStateTerminated{Message: string(r.JSON())}
}

func (w *world) finishProof(outcome proof.Outcome) {
	w.t.Helper()
	w.proverPod(w.proofJob(), true, w.resultOf(outcome))
	w.settle()
}

func (w *world) expectNoStatefulSet(when string) {
	w.t.Helper()
	if err := w.c.Get(w.ctx, w.key(desired.ChildName(agentName)), &appsv1.StatefulSet{}); !apierrors.IsNotFound(err) {
		w.t.Fatalf("%s: expected no StatefulSet, found %v", when, err)
	}
}

// provenDigest returns the digest that the template gives the daemon, or "".
func (w *world) provenDigest() string {
	env := w.set().Spec.Template.Spec.Containers[0].Env
	if i := slices.IndexFunc(env, func(v corev1.EnvVar) bool { return v.Name == proof.EnvProven }); i >= 0 {
		return env[i].Value
	}
	return ""
}

func TestLivePodStartsOnlyAfterTheProofOfItsSpecsAndLimits(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.create(liveWithMySpecs)
	w.settle()
	w.expectNoStatefulSet("while the proof runs")
	w.expectCondition(v1alpha1.ConditionSpecsProven, metav1.ConditionUnknown, v1alpha1.ReasonProving)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonProving)
	w.deleteProofJob()
	w.settle()
	w.finishProof(proof.Proven)
	found := w.provenDigest()
	want := w.resource().Status.Proof.Digest
	if found != want {
		t.Errorf("expected the proven digest %s in the template, found %q", want, found)
	}
	w.report(w.goodReport(w.startPod()))
	w.settle()

	w.deleteProofJob()
	w.restartOperator()
	if wrote := w.pass(); len(wrote) != 0 {
		t.Errorf("without the Job, after a restart: expected no write, found %v", wrote)
	}
	w.expectCondition(v1alpha1.ConditionSpecsProven, metav1.ConditionTrue, string(proof.Proven))

	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Quarantine.ClearTicks++ })
	w.expectReplaced("with another limit", false)
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, v1alpha1.ReasonProving)
	w.finishProof(proof.Proven)
	w.expectReplaced("after the second proof", true)
}

func TestSpecsThatAreNotProvenLeaveTheLivePodAloneLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	w := withEditedKernel(t)
	w.running(liveOnKraken)
	before := w.set().Generation
	w.edit(withMySpecs)
	for outcome, status := range map[proof.Outcome]metav1.ConditionStatus{
		proof.Refuted:    metav1.ConditionFalse,
		proof.Vacuous:    metav1.ConditionFalse,
		proof.Unfinished: metav1.ConditionUnknown,
	} {
		w.mySpecs(specs.Bundled()["v35_integrated.tau"] + "# " + string(outcome) + "\n")
		w.later(plan.FilesRefresh)
		w.settle()
		w.finishProof(outcome)
		w.expectReplaced(string(outcome), false)
		w.expectCondition(v1alpha1.ConditionSpecsProven, status, string(outcome))
		w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonSpecsNotProven)
		want := "the first boot"
		if outcome == proof.Refuted { // Its detail is a table, which stays in status.proof.
			want = "--details"
		}
		if m := w.condition(v1alpha1.ConditionSpecsProven).Message; !strings.Contains(m, want) {
			t.Errorf("%s: expected a message with %q, found %q", outcome, want, m)
		}
	}
	if orders, _ := w.commands(); !orders.ReduceOnly || w.set().Generation != before {
		t.Errorf("expected the agent to guard without buying, with generation %d, found %+v and %d",
			before, orders, w.set().Generation)
	}
}

func TestEditedFreshnessWitnessGetsNoJobAndNoLivePod(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	cm := &corev1.ConfigMap{}
	w.must(w.c.Get(w.ctx, w.key("my-specs"), cm))
	cm.Data = map[string]string{
		specs.FreshnessWitness: strings.ReplaceAll(specs.Bundled()[specs.FreshnessWitness], ">=", "="),
	}
	w.must(w.c.Update(w.ctx, cm))
	w.create(liveWithMySpecs)
	w.settle()
	td := w.resource()
	td.Status.Proof.Outcome = string(proof.Proven) // as an earlier prover found
	w.must(w.c.Status().Update(w.ctx, td))
	w.settle()
	w.expectNoStatefulSet("with an edited 02")
	w.expectCondition(v1alpha1.ConditionSpecsProven, metav1.ConditionFalse, string(proof.NotChecked))
	if err := w.c.Get(w.ctx, w.key(desired.ProofName(agentName)), &batchv1.Job{}); !apierrors.IsNotFound(err) {
		t.Errorf("expected no Job, found %v", err)
	}
}

func TestProofCannotBeForged(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.create(func(s *v1alpha1.TauDaemonSpec) {
		liveWithMySpecs(s)
		s.Pod.Image = "registry.test/mine:1"
		s.Pod.Annotations = map[string]string{"inject": "sidecar"}
	})
	w.r.Allowed = desired.Allowed{Images: []string{"registry.test/mine:1"}, PodAnnotations: []string{"inject"}}
	w.settle()
	job := w.proofJob()
	pod := job.Spec.Template
	if pod.Spec.Containers[0].Image != testImage || len(pod.Spec.Volumes)+len(pod.Annotations) > 0 ||
		ptr.Deref(pod.Spec.AutomountServiceAccountToken, true) || pod.Labels[desired.LabelName] != "" {
		t.Errorf("expected the operator's image, and nothing of the agent's pod, found %+v", pod)
	}
	policy := &networkingv1.NetworkPolicy{}
	w.must(w.c.Get(w.ctx, client.ObjectKeyFromObject(job), policy))
	if s := policy.Spec; len(s.PolicyTypes) != 2 || len(s.Ingress)+len(s.Egress) > 0 {
		t.Errorf("expected a policy that denies all traffic, found %+v", s)
	}

	w.proverPod(job, false, w.resultOf(proof.Proven))
	w.settle()
	w.expectNoStatefulSet("a pod with the Job's labels")

	w.deleteProofJob()
	forged := desired.BuildProofJob(w.resource(), &desired.Settings{Image: "registry.test/mine:1"}, &proof.Request{})
	w.must(w.c.Create(w.ctx, forged))
	w.proverPod(forged, true, w.resultOf(proof.Proven))
	w.settle()
	w.expectNoStatefulSet("a Job with our name and owner reference")

	other := proof.Result{Digest: "of other specs", Outcome: proof.Proven}
	w.proverPod(w.proofJob(), true, corev1.ContainerStateTerminated{Message: string(other.JSON())})
	w.settle()
	w.expectNoStatefulSet("the result of another request")
}

func TestOOMKilledProofIsUnknownAndCanBeRetried(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.create(liveWithMySpecs)
	w.settle()
	job := w.proofJob()
	w.proverPod(job, true, corev1.ContainerStateTerminated{
		ExitCode: 137,
		Reason:   "OOMKilled",
		Message:  w.resultOf(proof.Proven).Message,
	})
	job.Status.StartTime = ptr.To(metav1.Now())
	for _, kind := range []batchv1.JobConditionType{batchv1.JobFailureTarget, batchv1.JobFailed} {
		job.Status.Conditions = append(job.Status.Conditions, batchv1.JobCondition{
			Type:   kind,
			Status: corev1.ConditionTrue,
			Reason: "BackoffLimitExceeded",
		})
	}
	w.must(w.c.Status().Update(w.ctx, job))
	w.settle()
	w.expectNoStatefulSet("after the kill")
	c := w.condition(v1alpha1.ConditionSpecsProven)
	if c.Status != metav1.ConditionUnknown || !strings.Contains(c.Message, "OOMKilled") {
		t.Errorf("expected Unknown with the cause, found %+v", c)
	}
	w.deleteProofJob()
	w.settle()
	w.finishProof(proof.Proven)
	w.expectNo(v1alpha1.ConditionStalled)
}

func TestPaperRunsUnprovenSpecsAndCannotTakeThemLive(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.running(func(s *v1alpha1.TauDaemonSpec) {
		liveWithMySpecs(s)
		s.Mode = v1alpha1.ModePaper
	})
	w.finishProof(proof.Refuted)
	w.expectCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	m := w.condition(v1alpha1.ConditionSpecsProven).Message
	if !strings.Contains(m, "which only mode Live requires") {
		t.Errorf("expected a message that the specs run unproven, found %q", m)
	}
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Mode = v1alpha1.ModeLive })
	w.expectReplaced("going live", false)
	w.expectMayBuy("on paper", true)
	mode := w.resource().Status.Mode
	replicas := *w.set().Spec.Replicas
	if mode != v1alpha1.ModePaper || replicas != 1 {
		t.Errorf("expected the paper pod to stay, found mode %s with %d replicas", mode, replicas)
	}
}

func TestPositionWithoutAnApprovedTemplateGetsAPodThatCannotBuy(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.holding(liveOnKraken)
	w.edit(withMySpecs)
	w.settle()
	w.finishProof(proof.Refuted)
	w.must(w.c.Delete(w.ctx, new(w.configMaps()[w.configMap()])))
	w.must(w.c.Delete(w.ctx, w.set()))
	w.endPod()
	w.settle()
	digest := w.provenDigest()
	replicas := *w.set().Spec.Replicas
	if digest != "" || replicas != 1 {
		t.Errorf("expected one pod without a proven digest, found %d with %q", replicas, digest)
	}
	w.expectCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonSpecsNotProven)
}

func TestProverRunsOnTheAgentsNodesIfThatIsAllowed(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.running(liveOnKraken)
	w.edit(func(s *v1alpha1.TauDaemonSpec) {
		withMySpecs(s)
		s.Pod.NodeSelector = map[string]string{"pool": "trading"}
		s.Pod.Tolerations = []corev1.Toleration{{Key: "trading"}}
	})
	if w.settle(); w.resource().Status.Proof.JobUID != "" {
		t.Error("expected no Job with a toleration that is not allowed")
	}
	w.r.Allowed.Tolerations = []string{"trading"}
	w.settle()
	if pod := w.proofJob().Spec.Template.Spec; pod.NodeSelector["pool"] != "trading" || len(pod.Tolerations) != 1 {
		t.Errorf("expected the agent's node selector and toleration, found %v and %v",
			pod.NodeSelector, pod.Tolerations)
	}
}

// proveAgain has a new operator, whose prover ends with outcome, meet an agent that is running.
func (w *world) proveAgain(outcome proof.Outcome) {
	w.t.Helper()
	w.upgradeOperator(nextImage)
	w.expectMayBuy("while the new prover runs", false)
	w.finishProof(outcome)
}

func TestSpecsThatOnlyAnEarlierProverPassedBuyNothingAndSellNothingLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	for outcome, quantity := range map[proof.Outcome]string{
		proof.Refuted: "0", proof.Vacuous: "10", proof.NotChecked: "10",
	} {
		t.Run(string(outcome), func(t *testing.T) {
			t.Parallel()
			w := withEditedKernel(t)
			w.create(liveWithMySpecs)
			w.settle()
			w.finishProof(proof.Proven)
			report := w.goodReport(w.startPod())
			report.Position.Quantity = quantity
			w.report(report)
			w.settle()
			kernel := w.mountedKernel()
			generation := w.set().Generation
			expectGuard := func(when string) {
				t.Helper()
				w.settle()
				if orders, _ := w.commands(); !orders.ReduceOnly || orders.Flatten {
					t.Errorf("%s: expected neither buys nor a sale, found %+v", when, orders)
				}
				if w.set().Generation != generation || w.mountedKernel() != kernel {
					t.Errorf("%s: expected the same StatefulSet and kernel, found others", when)
				}
			}

			w.proveAgain(outcome)
			expectGuard("after the verdict")
			w.expectReplaced("after the verdict", false)
			w.expectStalled(v1alpha1.ReasonSpecsNotProven, "The agent buys nothing until")
			w.deleteProofJob()
			w.upgradeOperator(nextImage)
			w.endPod()
			expectGuard("after a restart of the operator and the pod")
			w.report(w.goodReport(w.startPod()))

			w.mySpecs("# accept: never a burn\n" + kernel)
			w.later(plan.FilesRefresh)
			expectGuard("while the specs with the comment are proven")
			var request proof.Request
			w.must(json.Unmarshal([]byte(w.proofJob().Spec.Template.Spec.Containers[0].Env[0].Value), &request))
			if !strings.HasPrefix(string(request.Specs[contract.Kernel]), "# accept: never a burn\n") {
				t.Error("expected a new Job whose kernel has the comment, found none")
			}
			w.finishProof(proof.Proven)
			w.expectReplaced("after the proof", true)
		})
	}
}

func TestAgentBuysAfterAnUpgradeOnlyOnceItsSpecsAreProvenAgain(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.create(liveWithMySpecs)
	w.settle()
	w.finishProof(proof.Proven)
	w.report(w.goodReport(w.startPod()))
	w.proveAgain(proof.Unfinished)
	w.expectMayBuy("without a new verdict", false)
	w.expectStalled(v1alpha1.ReasonSpecsNotProven, "The agent buys nothing until")
	w.deleteProofJob()
	w.settle()
	w.annotate(v1alpha1.AnnotationHoldUpgrades, "true") // An update would ban buys too.
	w.finishProof(proof.Proven)
	w.expectMayBuy("with the new verdict", true)
}

func TestAnotherProofDoesNotLiftTheBanOfRefutedSpecs(t *testing.T) {
	t.Parallel()
	w := withEditedKernel(t)
	w.create(liveWithMySpecs)
	w.settle()
	w.finishProof(proof.Proven)
	w.report(w.goodReport(w.startPod()))
	w.upgradeOperator(nextImage)
	w.settle()
	w.finishProof(proof.Refuted)
	w.edit(func(s *v1alpha1.TauDaemonSpec) { s.Quarantine.ClearTicks++ })
	w.expectMayBuy("while the same specs are proven with another setting", false)
}
