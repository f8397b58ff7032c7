package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/controllers/desired"
)

// This file reads the status of a daemon's or a strategy's pod.

// Container returns the status of the daemon's or the strategy's container. It is zero if pod is nil, or
// if no kubelet has reported on it. An injected container does not count, because it stops neither.
//
// A strategy counts as ready once its startup probe has passed. A restarted kubelet needs its
// readiness probe to pass again, which may never happen while the daemon's connection occupies a
// single-threaded server.
func Container(pod *corev1.Pod) corev1.ContainerStatus {
	if pod != nil {
		for _, c := range pod.Status.ContainerStatuses {
			switch c.Name {
			case desired.ContainerName:
				return c
			case desired.StrategyContainerName:
				c.Ready = c.Ready || ptr.Deref(c.Started, false)
				return c
			}
		}
	}
	return corev1.ContainerStatus{}
}

// blockingInit returns the init container for which the pod's own container waits, or nil. Our pods
// have none, unless an admission webhook has added it.
func blockingInit(pod *corev1.Pod) *corev1.ContainerStatus {
	if own := Container(pod).State.Waiting; own == nil || Stuck(own) {
		return nil
	}
	// Init containers start in order, and a sidecar among them keeps running. So the last one that
	// has begun is the one that counts.
	for _, c := range slices.Backward(pod.Status.InitContainerStatuses) {
		switch {
		case c.Ready:
			return nil
		case c.State.Waiting == nil || Stuck(c.State.Waiting):
			return &c
		}
	}
	return nil
}

// initFails reports whether an injected init container has crashed, or can't start.
func initFails(pod *corev1.Pod) bool {
	c := blockingInit(pod)
	return c != nil && (c.State.Running == nil || c.RestartCount > 0)
}

// InitFailure describes the injected init container that holds the pod up, or returns "". The text
// begins with "pod".
func InitFailure(pod *corev1.Pod) string {
	c := blockingInit(pod)
	if c == nil {
		return ""
	}
	state := "is still running"
	next := fmt.Sprintf("kubectl logs -n %s %s -c %s", pod.Namespace, pod.Name, c.Name)
	if ended := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated); ended != nil {
		state = fmt.Sprintf("exited with code %d", ended.ExitCode)
	} else if c.State.Waiting != nil {
		state = fmt.Sprintf("can't start (%s)", c.State.Waiting.Reason)
		next = fmt.Sprintf("kubectl describe pod -n %s %s", pod.Namespace, pod.Name)
	}
	return fmt.Sprintf("pod %s waits for the init container %s, which your cluster has added. "+
		"That container %s; see %s", pod.Name, c.Name, state, next)
}

// startMemory is the memory in bytes below which a container runtime may fail to start any process.
const startMemory = 16 << 20

// MemoryFailure names the memory limit if that limit has ended the pod's own container, or keeps it
// from starting. Otherwise it returns "". The text begins with "pod".
func MemoryFailure(pod *corev1.Pod) string {
	c := Container(pod)
	limits := ownLimits(pod)
	limit := limits.Memory()
	ended := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated, &corev1.ContainerStateTerminated{})
	// A runtime that runs out of memory reports anything, such as "cannot start a stopped process".
	neverStarted := ended.Reason == "StartError" || ended.Reason == "" && c.State.Waiting != nil
	tooLow := ended.Reason == "OOMKilled" || neverStarted && limit.Value() < startMemory
	if limit.IsZero() || !tooLow {
		return ""
	}
	field := "spec.pod"
	if c.Name == desired.StrategyContainerName {
		field = "spec.strategy.program"
	}
	return fmt.Sprintf("pod %s needs more memory than its limit of %s (%s); raise %s.resources.limits.memory",
		pod.Name, limit, cmp.Or(ended.Reason, "not started"), field)
}

func ownLimits(pod *corev1.Pod) corev1.ResourceList {
	for _, c := range pod.Spec.Containers {
		if c.Name == Container(pod).Name {
			return c.Resources.Limits
		}
	}
	return nil
}

// failsToRun reports whether the container is stuck, as after crashes or for an image that can't be pulled.
func failsToRun(pod *corev1.Pod) bool { return Stuck(Container(pod).State.Waiting) }

// exited reports whether the container has ended, as between a crash and its back-off.
func exited(pod *corev1.Pod) bool { return Container(pod).State.Terminated != nil }

// Stuck reports whether a container is waiting for something other than its normal startup.
func Stuck(w *corev1.ContainerStateWaiting) bool {
	return w != nil && w.Reason != "ContainerCreating" && w.Reason != "PodInitializing"
}

// pullsImage reports whether the container only waits for its image. A missing Secret has the same
// reason, ContainerCreating, but the kubelet mounts all volumes before it is ready to start containers.
func pullsImage(pod *corev1.Pod) bool {
	waiting := Container(pod).State.Waiting
	return waiting != nil && !Stuck(waiting) && !initFails(pod) &&
		slices.ContainsFunc(pod.Status.Conditions, readyToStart)
}

func readyToStart(c corev1.PodCondition) bool {
	return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionTrue
}

func failsToPull(w *corev1.ContainerStateWaiting) bool {
	return w != nil && (w.Reason == "ErrImagePull" || w.Reason == "ImagePullBackOff")
}

// pullAdvice says what to check after a failed pull. The operator may not read Secrets, so it can't
// tell whether they exist.
func pullAdvice(pod *corev1.Pod) string {
	var names []string
	for _, secret := range pod.Spec.ImagePullSecrets {
		names = append(names, secret.Name)
	}
	if names == nil {
		return "check the image's name, and set spec.pod.imagePullSecrets if the registry needs a login"
	}
	return fmt.Sprintf("check the image's name, and that the namespace %s has the pull Secret %s", pod.Namespace,
		strings.Join(names, " or "))
}

// PodFailure returns why the pod's container is not running, or "" if it is. pod may be nil.
func PodFailure(pod *corev1.Pod) string {
	if pod == nil {
		return "the pod has not been created yet"
	}
	c := Container(pod)
	in := fmt.Sprintf("in pod %s, container %s", pod.Name, c.Name)
	known := cmp.Or(InitFailure(pod), MemoryFailure(pod))
	switch last := c.LastTerminationState.Terminated; {
	case pod.Status.Reason == "Evicted":
		return fmt.Sprintf("pod %s was evicted (%s)", pod.Name, strings.Trim(pod.Status.Message, ". "))
	case pod.Status.Phase == corev1.PodSucceeded && pod.Spec.RestartPolicy == corev1.RestartPolicyAlways &&
		pod.DeletionTimestamp == nil:
		// If the container stops gracefully, the kubelet leaves the cause only in an Event.
		return fmt.Sprintf("pod %s was evicted by its node, for example for its ephemeral-storage limit; "+
			"see kubectl events --for pod/%[1]s", pod.Name)
	case pod.Status.Phase == corev1.PodFailed && pod.Status.Message != "":
		return fmt.Sprintf("pod %s has failed (%s)", pod.Name, strings.Trim(pod.Status.Message, ". "))
	case c.State.Running != nil:
		return ""
	case known != "":
		return known
	case failsToPull(c.State.Waiting):
		return fmt.Sprintf("pod %s can't pull its image (%s); %s. The node reports: %s", pod.Name,
			c.State.Waiting.Reason, pullAdvice(pod), c.State.Waiting.Message)
	case c.State.Waiting != nil && last != nil:
		return fmt.Sprintf("%s %s, and is waiting: %s", in, exit(c.Name, last), c.State.Waiting.Reason)
	case secretsNeeded(pod) != "":
		return secretsNeeded(pod)
	case c.State.Waiting != nil:
		return strings.TrimSpace(fmt.Sprintf("%s is waiting: %s %s", in, c.State.Waiting.Reason,
			c.State.Waiting.Message))
	case c.State.Terminated != nil:
		return in + " " + exit(c.Name, c.State.Terminated)
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return fmt.Sprintf("pod %s is not scheduled (%s)", pod.Name, c.Message)
		}
	}
	return fmt.Sprintf("pod %s is %s", pod.Name, pod.Status.Phase)
}

// exit describes how a container ended. A strategy is untrusted, so a message that it may have written is
// left out. The message of a StartError comes from the container runtime.
func exit(container string, ended *corev1.ContainerStateTerminated) string {
	cause := ended.Reason
	if ended.Message != "" && (container == desired.ContainerName || ended.Reason == "StartError") {
		cause = lastWords(ended)
	}
	return fmt.Sprintf("exited with code %d (%s)", ended.ExitCode, cause)
}

// lastWords returns a container's termination message in one line.
func lastWords(ended *corev1.ContainerStateTerminated) string {
	return strings.ReplaceAll(strings.TrimSpace(ended.Message), "\n", "; ")
}

// secretsNeeded names the Secrets that the pod needs to start, with the commands that create them.
// It returns "" unless the pod waits for its volumes, and needs a Secret. The operator may not read
// Secrets, so it can't tell whether they exist.
func secretsNeeded(pod *corev1.Pod) string {
	waiting := Container(pod).State.Waiting
	if waiting == nil || Stuck(waiting) || slices.ContainsFunc(pod.Status.Conditions, readyToStart) {
		return ""
	}
	var names, commands []string
	for _, v := range pod.Spec.Volumes {
		if v.Name != desired.SecretsVolume || v.Projected == nil {
			continue
		}
		for _, source := range v.Projected.Sources {
			if source.Secret == nil || source.Secret.Optional != nil && *source.Secret.Optional {
				continue
			}
			keys := make([]string, len(source.Secret.Items))
			for i, item := range source.Secret.Items {
				keys[i] = item.Key
			}
			name := source.Secret.Name
			names = append(names, "the Secret "+name+" with the keys "+strings.Join(keys, ", "))
			commands = append(commands, "kubectl create secret generic "+name+" --from-file=secrets/"+name)
		}
	}
	if names == nil {
		return ""
	}
	state := "has not started"
	if waiting.Message != "" {
		state += " (" + waiting.Message + ")"
	}
	return fmt.Sprintf("pod %s %s, and needs %s. If a Secret is missing, put each of its keys in a file, and run %s. "+
		"Otherwise, see kubectl describe pod %[1]s",
		pod.Name, state, strings.Join(names, ", and "), strings.Join(commands, ", or "))
}

// SlimPod returns the parts of pod that this package and package status read. The operator caches
// only these.
func SlimPod(pod *corev1.Pod) *corev1.Pod {
	bare := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace:         pod.Namespace,
		Name:              pod.Name,
		UID:               pod.UID,
		ResourceVersion:   pod.ResourceVersion,
		CreationTimestamp: pod.CreationTimestamp,
		DeletionTimestamp: pod.DeletionTimestamp,
		OwnerReferences:   pod.OwnerReferences,
		Labels:            map[string]string{desired.LabelName: pod.Labels[desired.LabelName]},
		Annotations: map[string]string{
			desired.AnnotationTemplateDigest: pod.Annotations[desired.AnnotationTemplateDigest],
			desired.AnnotationLedger:         pod.Annotations[desired.AnnotationLedger],
		},
	}}
	bare.Spec.NodeName = pod.Spec.NodeName
	bare.Spec.RestartPolicy = pod.Spec.RestartPolicy
	bare.Status.Phase = pod.Status.Phase
	bare.Status.PodIP = pod.Status.PodIP
	bare.Status.Reason = pod.Status.Reason
	bare.Status.Message = pod.Status.Message
	c := Container(pod)
	if c.Name != "" {
		bare.Status.ContainerStatuses = []corev1.ContainerStatus{{
			Name:                 c.Name,
			State:                c.State,
			Ready:                c.Ready,
			RestartCount:         c.RestartCount,
			LastTerminationState: c.LastTerminationState,
		}}
	}
	if blocking := blockingInit(pod); blocking != nil {
		bare.Status.InitContainerStatuses = []corev1.ContainerStatus{*blocking}
	}
	if MemoryFailure(pod) != "" {
		bare.Spec.Containers = []corev1.Container{
			{Name: c.Name, Resources: corev1.ResourceRequirements{Limits: ownLimits(pod)}},
		}
	}
	if failsToPull(c.State.Waiting) {
		bare.Spec.ImagePullSecrets = pod.Spec.ImagePullSecrets
	}
	waits := c.State.Waiting != nil
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled || markedNotReady(c) || waits && readyToStart(c) {
			bare.Status.Conditions = append(bare.Status.Conditions, c)
		}
	}
	for _, v := range pod.Spec.Volumes {
		if waits && v.Name == desired.SecretsVolume { // see secretsNeeded
			bare.Spec.Volumes = []corev1.Volume{v}
		}
	}
	return bare
}
