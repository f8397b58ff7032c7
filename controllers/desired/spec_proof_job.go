package desired

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// labelProof holds the TauDaemon's name on the prover's pod. That pod must not have LabelName, which
// the agent's Service and NetworkPolicy select.
const labelProof = "taudaemon.io/proof"

// proofTTLSeconds is how long a finished Job is kept. A proof without a verdict then runs again.
const proofTTLSeconds = 3600

// ProofName returns the name of the prover's Job and of its NetworkPolicy.
func ProofName(name string) string { return ChildName(name) + "-proof" }

// ProofRequest returns the request to prove the specs in the agent's ConfigMap under the limits in
// s. The daemon derives the same request from what it has loaded.
func (a *Agent) ProofRequest(s *v1alpha1.TauDaemonSpec) *proof.Request {
	r := &proof.Request{Limits: agentspec.ProofLimits(s)}
	files := a.ConfigMap.Data
	for id := range contract.Supporting {
		r.Specs[id] = []byte(files[id.File()])
	}
	r.Specs[contract.Kernel] = []byte(files[kernelOf(files)])
	return r
}

// MarkProven gives the daemon the digest of its proven request. Without it, a Live daemon with a
// user's specs guards its position and never buys.
func (t *Template) MarkProven(digest string) error {
	t.Proven = true
	return t.setEnv(proof.EnvProven, digest)
}

// setEnv sets a variable of the daemon's container, and updates the template's digest.
func (t *Template) setEnv(name, value string) error {
	for i := range t.Apply.Spec.Containers {
		if c := &t.Apply.Spec.Containers[i]; *c.Name == ContainerName {
			c.Env = slices.DeleteFunc(c.Env, func(v applycore.EnvVarApplyConfiguration) bool { return *v.Name == name })
			c.WithEnv(applycore.EnvVar().WithName(name).WithValue(value))
		}
	}
	return t.setDigest()
}

// BuildProofJob returns the Job that proves a request, and writes the result as its termination
// message. The request is part of the Job's immutable template, and the pod has no volume and no
// token. Of spec.pod it takes only the image pull secrets, the node selector, the tolerations and
// the labels that the administrator names, so an editor cannot influence the result.
func BuildProofJob(td *v1alpha1.TauDaemon, settings *Settings, r *proof.Request) *batchv1.Job {
	pod := corev1.PodSpec{
		RestartPolicy:                corev1.RestartPolicyNever,
		NodeSelector:                 td.Spec.Pod.NodeSelector,
		Tolerations:                  td.Spec.Pod.Tolerations,
		AutomountServiceAccountToken: ptr.To(false),
		EnableServiceLinks:           ptr.To(false),
		SecurityContext: &corev1.PodSecurityContext{
			RunAsNonRoot:   ptr.To(true),
			SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
		Containers: []corev1.Container{{
			Name: "prover", Image: settings.Image,
			Command: []string{"/taud", "spec", "gate", corev1.TerminationMessagePathDefault},
			Env:     []corev1.EnvVar{{Name: proof.EnvRequest, Value: r.JSON()}},
			Resources: corev1.ResourceRequirements{
				Requests: corev1.ResourceList{
					corev1.ResourceCPU:    resource.MustParse("100m"),
					corev1.ResourceMemory: resource.MustParse("384Mi"),
				},
				Limits: corev1.ResourceList{
					corev1.ResourceCPU:    resource.MustParse("1"),
					corev1.ResourceMemory: *resource.NewQuantity(proof.MaxMemoryBytes, resource.BinarySI),
				},
			},
			ReadinessProbe: idleProbe(idleReadinessPort),
			LivenessProbe:  idleProbe(idleLivenessPort),
			SecurityContext: &corev1.SecurityContext{
				AllowPrivilegeEscalation: ptr.To(false), ReadOnlyRootFilesystem: ptr.To(true),
				Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
			},
		}},
	}
	if !settings.PlatformUser {
		pod.SecurityContext.RunAsUser = ptr.To(nonRoot)
		pod.SecurityContext.RunAsGroup = ptr.To(nonRoot)
	}
	for _, name := range settings.pullSecrets(&td.Spec.Pod) {
		pod.ImagePullSecrets = append(pod.ImagePullSecrets, corev1.LocalObjectReference{Name: name})
	}
	labels := settings.PodLabels.Resolve(td.Spec.Pod.Labels)
	labels[labelApp] = appName + "-prover"
	labels[labelProof] = td.Name
	return &batchv1.Job{ObjectMeta: proofMeta(td), Spec: batchv1.JobSpec{
		BackoffLimit:            ptr.To[int32](0),
		ActiveDeadlineSeconds:   ptr.To(int64(proof.MaxDuration.Seconds())),
		TTLSecondsAfterFinished: ptr.To[int32](proofTTLSeconds),
		// A drained node is no failure of the proof, so the Job starts another pod.
		PodFailurePolicy: &batchv1.PodFailurePolicy{Rules: []batchv1.PodFailurePolicyRule{{
			Action: batchv1.PodFailurePolicyActionIgnore,
			OnPodConditions: []batchv1.PodFailurePolicyOnPodConditionsPattern{
				{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue},
			},
		}}},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       pod,
		},
	}}
}

// BuildProofNetworkPolicy returns the policy that denies the prover's pod all traffic.
func BuildProofNetworkPolicy(td *v1alpha1.TauDaemon) *networkingv1.NetworkPolicy {
	return &networkingv1.NetworkPolicy{ObjectMeta: proofMeta(td), Spec: networkingv1.NetworkPolicySpec{
		PodSelector: metav1.LabelSelector{MatchLabels: map[string]string{labelProof: td.Name}},
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress},
	}}
}

func proofMeta(td *v1alpha1.TauDaemon) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace:       td.Namespace,
		Name:            ProofName(td.Name),
		Labels:          Labels(td.Name),
		OwnerReferences: []metav1.OwnerReference{ownerReference(td)},
	}
}
