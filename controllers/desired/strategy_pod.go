package desired

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	applyapps "k8s.io/client-go/applyconfigurations/apps/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	applymeta "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworking "k8s.io/client-go/applyconfigurations/networking/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// This file builds the pod of spec.strategy.program, with its StatefulSet, Service and
// NetworkPolicy. The strategy is untrusted, so it shares no network namespace, cgroup or volume
// with the daemon.

const (
	// strategyLabelSuffix follows the resource's name in LabelName on a strategy's pod. The daemon's
	// selectors then don't match that pod, and no resource can have such a name.
	strategyLabelSuffix = "_strategy"
	// labelRevision holds, on a strategy's pod, the start of the digest of the daemon's template. The
	// Service selects by it, so that a new daemon never sends its history to the previous strategy.
	labelRevision = "taudaemon.io/revision"
	// annotationStrategy holds, on the daemon's pod, the digest of the strategy's pod spec. An edit of
	// the strategy thus changes the daemon's template, and both pods are replaced together.
	annotationStrategy = "taudaemon.io/strategy-digest"
	// annotationScript holds, on the daemon's pod, the name of the ConfigMap with the strategy's files.
	annotationScript = "taudaemon.io/strategy-files"
)

const (
	// strategyDir is the working folder, with the files of configMapRef.
	strategyDir = "/strategy"

	strategyTempBytes    = 64 << 20
	strategyMemory       = "128Mi"
	strategyMemoryAtMost = "512Mi"
	strategyStopSeconds  = 5
	// strategyStartSeconds is the time that a strategy has to listen, for example to load a model.
	strategyStartSeconds = 1800
)

// StrategyName returns the name of the strategy's StatefulSet, Service and NetworkPolicy.
func StrategyName(name string) string { return name + "-strategy" }

// StrategyLabel returns the value of LabelName on the pod of spec.strategy.program.
func StrategyLabel(name string) string { return name + strategyLabelSuffix }

// ResourceName returns the name of the TauDaemon that an object with these labels belongs to.
func ResourceName(labels map[string]string) string {
	return strings.TrimSuffix(ChildOf(labels), strategyLabelSuffix)
}

// HasStrategyPod reports whether the spec runs a strategy's program.
func HasStrategyPod(td *v1alpha1.TauDaemon) bool {
	return td.Spec.Strategy != nil && td.Spec.Strategy.Program != nil
}

// ScriptSource returns the name of the user's ConfigMap with the strategy's files, or "".
func ScriptSource(td *v1alpha1.TauDaemon) string {
	if !HasStrategyPod(td) || td.Spec.Strategy.Program.ConfigMapRef == nil {
		return ""
	}
	return td.Spec.Strategy.Program.ConfigMapRef.Name
}

// strategyPod returns the spec of the strategy's pod. It has no token and no Secret. Of spec.pod it
// takes only what selects a node and pulls an image: labels, annotations and a priority could give
// it the daemon's privileges. Only the administrator can share a label: see PodLabels.
func strategyPod(
	td *v1alpha1.TauDaemon, settings *Settings, script string,
) (*applycore.PodSpecApplyConfiguration, error) {
	c := td.Spec.Strategy.Program
	p := &td.Spec.Pod
	if c.Image == "" {
		return nil, errors.New("spec.strategy.program.image: is required in a cluster, such as python:3.13-slim; " +
			"configMapRef supplies the program's files")
	}
	resources, err := c.Resources.Requirements()
	if err != nil {
		return nil, fieldError("strategy.program.resources", err)
	}
	container := applycore.Container().
		WithName(StrategyContainerName).
		WithImage(c.Image).
		WithPorts(containerPort(StrategyContainerName, agentspec.StrategyPort)).
		WithResources(strategyResources(resources)).
		WithSecurityContext(restricted()).
		WithStartupProbe(tcpProbe(agentspec.StrategyPort).WithPeriodSeconds(1).
			WithFailureThreshold(strategyStartSeconds)).
		// Admission policies demand the other two probes. A single-threaded server accepts no
		// connection while the daemon's occupies it, so no failure of a probe may count. The
		// readiness probe must still run, or the pod would never become ready.
		WithReadinessProbe(tcpProbe(agentspec.StrategyPort).WithFailureThreshold(never)).
		WithLivenessProbe(tcpProbe(idleLivenessPort).WithInitialDelaySeconds(never)).
		WithVolumeMounts(applycore.VolumeMount().WithName("tmp").WithMountPath("/tmp"))
	for _, word := range c.Command {
		container.WithCommand(literal(word))
	}
	for _, v := range c.Env {
		container.WithEnv(applycore.EnvVar().WithName(v.Name).WithValue(literal(v.Value)))
	}
	if !slices.ContainsFunc(c.Env, func(v v1alpha1.EnvVar) bool { return v.Name == "HOST" }) {
		container.WithEnv(fieldEnv("HOST", "status.podIP")) // 0.0.0.0 would be unreachable on IPv6
	}
	container.WithEnv(applycore.EnvVar().WithName("PORT").WithValue(strconv.Itoa(agentspec.StrategyPort)))
	spec := applycore.PodSpec()
	if script != "" {
		container.WithWorkingDir(strategyDir)
		container.WithVolumeMounts(applycore.VolumeMount().WithName("program").WithMountPath(strategyDir).
			WithReadOnly(true))
		// The files are executable, because the strategy's command may be one of them.
		files := applycore.ConfigMapVolumeSource().WithName(script).WithDefaultMode(0o555)
		spec.WithVolumes(applycore.Volume().WithName("program").WithConfigMap(files))
	}
	spec.
		WithAutomountServiceAccountToken(false).
		WithEnableServiceLinks(false).
		WithTerminationGracePeriodSeconds(strategyStopSeconds).
		WithSecurityContext(podSecurity(settings)).
		WithContainers(container).
		// Linux enforces the size limit of an in-memory volume. On a disk, the kubelet only checks
		// it periodically.
		WithVolumes(applycore.Volume().WithName("tmp").WithEmptyDir(applycore.EmptyDirVolumeSource().
			WithMedium(corev1.StorageMediumMemory).
			WithSizeLimit(*resource.NewQuantity(strategyTempBytes, resource.BinarySI))))
	err = place(spec, p, settings)
	if p.Affinity != nil && p.Affinity.NodeAffinity != nil {
		err = errors.Join(err, convert(corev1.Affinity{NodeAffinity: p.Affinity.NodeAffinity}, &spec.Affinity))
	}
	return spec, err
}

// literal escapes $, so that the kubelet does not expand $(NAME) or $$. The program then gets the
// same text as outside Kubernetes.
func literal(text string) string { return strings.ReplaceAll(text, "$", "$$") }

// strategyResources returns r with defaults for CPU and memory. There is always a memory limit.
func strategyResources(r corev1.ResourceRequirements) *applycore.ResourceRequirementsApplyConfiguration {
	if r.Requests.Cpu().IsZero() && r.Limits.Cpu().IsZero() {
		r.Requests[corev1.ResourceCPU] = resource.MustParse(ownCPU)
		delete(r.Limits, corev1.ResourceCPU)
	}
	if r.Limits.Memory().IsZero() { // to the kubelet, a limit of 0 is no limit
		if r.Requests.Memory().IsZero() {
			r.Requests[corev1.ResourceMemory] = resource.MustParse(strategyMemory)
		}
		r.Limits[corev1.ResourceMemory] = slices.MaxFunc([]resource.Quantity{
			resource.MustParse(strategyMemoryAtMost), *r.Requests.Memory(),
		},
			func(a, b resource.Quantity) int { return a.Cmp(b) })
	}
	// Kubernetes gives a pod these requests too, but an admission policy may judge the StatefulSet.
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		if _, requested := r.Requests[name]; !requested {
			r.Requests[name] = r.Limits[name]
		}
	}
	return requirements(r)
}

func strategySelector(td *v1alpha1.TauDaemon) map[string]string {
	return map[string]string{LabelName: StrategyLabel(td.Name)}
}

func (a *Agent) revision() map[string]string {
	return map[string]string{labelRevision: a.Template.Digest[:digestDigits]}
}

// BuildStrategyStatefulSet returns the StatefulSet that runs a.Strategy in replicas pods, 0 or 1.
// The pod has the digest of the daemon's template, so the two pods are replaced together.
func BuildStrategyStatefulSet(
	td *v1alpha1.TauDaemon, a *Agent, replicas int32,
) *applyapps.StatefulSetApplyConfiguration {
	name := StrategyName(td.Name)
	return applyapps.StatefulSet(name, td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithSpec(applyapps.StatefulSetSpec().
			WithReplicas(replicas).
			WithServiceName(name).
			WithPodManagementPolicy(appsv1.ParallelPodManagement).
			WithRevisionHistoryLimit(2).
			WithUpdateStrategy(applyapps.StatefulSetUpdateStrategy().WithType(appsv1.OnDeleteStatefulSetStrategyType)).
			WithSelector(applymeta.LabelSelector().WithMatchLabels(strategySelector(td))).
			WithTemplate(applycore.PodTemplateSpec().
				WithLabels(a.podLabels).
				WithLabels(map[string]string{labelApp: appName + "-strategy"}).
				WithLabels(strategySelector(td)).
				WithLabels(a.revision()).
				WithAnnotations(map[string]string{
					AnnotationTemplateDigest:   a.Template.Digest,
					annotationDefaultContainer: StrategyContainerName,
				}).
				WithSpec(a.Strategy)))
}

// BuildStrategyService returns the Service through which the daemon calls its strategy. It has a
// cluster IP, so that a new pod is reachable without waiting for a DNS cache.
//
// The Service also publishes a pod that is not ready. The pod may connect to nothing, so an
// injected sidecar may never become ready, while the strategy works.
// So it selects the current pod by name, and neither a trial pod nor a pod on a dead node.
func BuildStrategyService(td *v1alpha1.TauDaemon, a *Agent, pod string) *applycore.ServiceApplyConfiguration {
	return applycore.Service(StrategyName(td.Name), td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithSpec(applycore.ServiceSpec().
			WithSelector(strategySelector(td)).
			WithSelector(a.revision()).
			WithSelector(map[string]string{appsv1.StatefulSetPodNameLabel: pod}).
			WithPublishNotReadyAddresses(true).
			WithPorts(servicePort(StrategyContainerName, agentspec.StrategyPort)))
}

// BuildStrategyNetworkPolicy returns the policy for the strategy's pod. Only the daemon may connect
// to it, and it may connect to nothing. Policies are additive, so a user can open more.
func BuildStrategyNetworkPolicy(td *v1alpha1.TauDaemon) *applynetworking.NetworkPolicyApplyConfiguration {
	return applynetworking.NetworkPolicy(StrategyName(td.Name), td.Namespace).
		WithLabels(Labels(td.Name)).
		WithOwnerReferences(owner(td)).
		WithSpec(applynetworking.NetworkPolicySpec().
			WithPodSelector(applymeta.LabelSelector().WithMatchLabels(strategySelector(td))).
			WithPolicyTypes(networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress).
			WithIngress(applynetworking.NetworkPolicyIngressRule().
				WithFrom(podsWith(map[string]string{LabelName: td.Name})).
				WithPorts(policyPorts(corev1.ProtocolTCP, []int32{agentspec.StrategyPort})...)))
}
