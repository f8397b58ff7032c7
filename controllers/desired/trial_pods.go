package desired

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// This file builds the trial pods, which try a new template while the old pods keep running. The rules
// for a trial are in plan/trial_pods.go.

// neverReady is a readiness gate that nothing opens. A trial pod keeps the labels of the real pod, so
// that the same NetworkPolicies apply to it. As it is never ready, it does not count as a second
// guard in the PodDisruptionBudget. The Services select the real pods by name.
const neverReady = "taudaemon.io/never-ready"

// probeDelaySeconds is longer than a trial, so the kubelet never probes the daemon's trial pod,
// which serves nothing. The pod keeps its probes, because an admission policy may require them.
const probeDelaySeconds = 24 * 60 * 60

// DaemonTrialName returns the name of the pod that tries the daemon's template.
func DaemonTrialName(name string) string { return ChildName(name) + "-trial" }

// StrategyTrialName returns the name of the pod that tries the strategy's template.
func StrategyTrialName(name string) string { return StrategyName(name) + "-trial" }

// TrialChecks selects what the daemon's trial pod checks besides its configuration and its credentials.
// A check of a part that the spec lacks is skipped.
type TrialChecks struct {
	// Prices requires a quorum of the price sources.
	Prices bool
	// Sources requires the price sources to agree with the venue's own price.
	Sources bool
	// Venue requires the venue to serve the account, and to accept a test sell of Position unless that is "".
	Venue    bool
	Position string
	// StrategyIP is the address of the strategy's trial pod, which must answer one test call.
	StrategyIP string
	// URL requires a response from the strategy's URL.
	URL bool
	// EarlierURL is the strategy's URL before the edit, or "". The status 404 or 410 from the new
	// URL passes only if this URL responds with the same.
	EarlierURL string
	// Candles requires the exchange to serve the strategy's candles.
	Candles bool
	// Archive requires a response from the archive.
	Archive bool
	// Notifications requires the Secrets of the notifications.
	Notifications bool
}

// addTo passes the checks to the container that runs taud trial.
func (t TrialChecks) addTo(c *corev1.Container) {
	if !t.Prices {
		c.Args = append(c.Args, "--skip-prices")
	}
	var parts []string
	add := func(part string, wanted bool) {
		if wanted {
			parts = append(parts, part)
		}
	}
	add(agentspec.TrySources, t.Sources)
	add(agentspec.TryVenue, t.Venue)
	add(agentspec.TryProgram, t.StrategyIP != "")
	add(agentspec.TryURL, t.URL)
	add(agentspec.TryCandles, t.Candles)
	add(agentspec.TryArchive, t.Archive)
	add(agentspec.TryNotifications, t.Notifications)
	c.Env = append(c.Env, corev1.EnvVar{Name: agentspec.EnvTrialChecks, Value: strings.Join(parts, ",")})
	if t.EarlierURL != "" {
		c.Env = append(c.Env, corev1.EnvVar{Name: agentspec.EnvTrialEarlierURL, Value: literal(t.EarlierURL)})
	}
	if t.Position != "" {
		c.Env = append(c.Env, corev1.EnvVar{Name: agentspec.EnvTrialPosition, Value: literal(t.Position)})
	}
	host := t.StrategyIP
	if strings.Contains(host, ":") { // IPv6
		host = "[" + host + "]"
	}
	for i, v := range c.Env {
		if v.Name == agentspec.EnvStrategyAddress && t.StrategyIP != "" { // The Service leads to the old strategy.
			c.Env[i].Value = host + ":" + strconv.Itoa(agentspec.StrategyPort)
		}
	}
}

// BuildDaemonTrial returns the daemon's next pod, changed to run taud trial once, without the ledger
// and without any token. If nodes is not nil, the pod must also fit one of those nodes.
func BuildDaemonTrial(
	td *v1alpha1.TauDaemon, a *Agent, nodes *corev1.NodeSelector, checks TrialChecks,
) (*corev1.Pod, error) {
	pod, err := trialPod(td, DaemonTrialName(td.Name), a.Template.Apply)
	if err != nil {
		return nil, err
	}
	spec := &pod.Spec
	c := &spec.Containers[0]
	c.Args = []string{"trial", corev1.TerminationMessagePathDefault}
	checks.addTo(c)
	c.Ports = nil // Prometheus would report a port that does not respond as a daemon that is down.
	for _, p := range []*corev1.Probe{c.StartupProbe, c.ReadinessProbe, c.LivenessProbe} {
		p.InitialDelaySeconds = probeDelaySeconds
		p.HTTPGet.Port = intstr.FromInt32(HTTPPort) // The port's name is gone.
	}

	withheld := func(name string) bool { return name == dataVolume || name == tokenVolume || name == roleVolume }
	spec.Volumes = slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return withheld(v.Name) })
	c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return withheld(m.Name) })

	for i := range spec.TopologySpreadConstraints { // The next pod won't have the old one beside it.
		ignoreOwnPods(spec.TopologySpreadConstraints[i].LabelSelector, td)
	}
	if nodes != nil {
		own := ensure(&ensure(&ensure(&spec.Affinity).NodeAffinity).RequiredDuringSchedulingIgnoredDuringExecution)
		own.NodeSelectorTerms = intersect(own.NodeSelectorTerms, nodes.NodeSelectorTerms)
	}
	return pod, nil
}

// BuildStrategyTrial returns the next pod of a.Strategy, changed to start only once.
func BuildStrategyTrial(td *v1alpha1.TauDaemon, a *Agent) (*corev1.Pod, error) {
	return trialPod(td, StrategyTrialName(td.Name), BuildStrategyStatefulSet(td, a, 1).Spec.Template)
}

func trialPod(
	td *v1alpha1.TauDaemon, name string, template *applycore.PodTemplateSpecApplyConfiguration,
) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	err := convert(template, pod)
	pod.Namespace = td.Namespace
	pod.Name = name
	pod.OwnerReferences = []metav1.OwnerReference{ownerReference(td)}
	pod.Spec.RestartPolicy = corev1.RestartPolicyNever
	pod.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: neverReady}}
	// The pod has nothing to save. Without a grace period, its deletion frees its name and its quota at
	// once, even if its node is dead.
	pod.Spec.TerminationGracePeriodSeconds = new(int64(0))
	return pod, err
}

// OnlyNode returns the selector of the node with that name.
func OnlyNode(name string) *corev1.NodeSelector {
	return &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
		MatchFields: []corev1.NodeSelectorRequirement{
			{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{name}},
		},
	}}}
}

// intersect returns the terms that select the nodes which match both a and b. An empty a matches every
// node. The terms of a list are alternatives, so the result has a term for each pair.
func intersect(a, b []corev1.NodeSelectorTerm) (all []corev1.NodeSelectorTerm) {
	if len(a) == 0 {
		return b
	}
	for _, x := range a {
		for _, y := range b {
			all = append(all, corev1.NodeSelectorTerm{
				MatchExpressions: slices.Concat(x.MatchExpressions, y.MatchExpressions),
				MatchFields:      slices.Concat(x.MatchFields, y.MatchFields),
			})
		}
	}
	return all
}

// ignoreOwnPods narrows a selector, which may be nil, so that it matches no daemon of this agent.
func ignoreOwnPods(selector *metav1.LabelSelector, td *v1alpha1.TauDaemon) {
	if selector != nil {
		selector.MatchExpressions = append(selector.MatchExpressions, metav1.LabelSelectorRequirement{
			Key: LabelName, Operator: metav1.LabelSelectorOpNotIn, Values: []string{td.Name},
		})
	}
}
