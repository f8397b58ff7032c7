package desired_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

func daemonTrial(t *testing.T, td *v1alpha1.TauDaemon, s desired.Settings, nodes *corev1.NodeSelector) *corev1.Pod {
	t.Helper()
	agent, err := desired.Render(td, s, tauSpecs, "")
	if err != nil {
		t.Fatal(err)
	}
	pod, err := desired.BuildDaemonTrial(td, agent, nodes, desired.TrialChecks{})
	if err != nil {
		t.Fatal(err)
	}
	return pod
}

func TestTrialPodHasTheSecretsButNoLedgerAndNoToken(t *testing.T) {
	td := fromSample(t, onKraken)
	td.Spec.Ledger.Archive.SecretRef.Name = "archive"
	pod := daemonTrial(t, td, desired.Settings{Image: "taud", ArchiveRoles: desired.ArchiveRoles{
		td.Namespace: {URL: "s3://bucket", RoleARN: "arn:aws:iam::1:role/archive"},
	}}, nil)
	var volumes, mounts []string
	for _, v := range pod.Spec.Volumes {
		volumes = append(volumes, v.Name)
	}
	c := pod.Spec.Containers[0]
	for _, m := range c.VolumeMounts {
		mounts = append(mounts, m.Name)
	}
	kept := []string{"config", "secrets", "whole-venue-secret"}
	want := [][]string{kept, kept, {"trial", "/dev/termination-log", "--skip-prices"}}
	if diff := cmp.Diff(want, [][]string{volumes, mounts, c.Args}); diff != "" {
		t.Errorf("volumes, mounts and arguments (-want +got):\n%s", diff)
	}
	if *pod.Spec.AutomountServiceAccountToken || len(pod.Spec.ReadinessGates) != 1 || len(c.Ports) > 0 {
		t.Errorf("expected no token, no port and a readiness gate, found %+v", pod.Spec)
	}
}

func TestTrialPodKeepsProbesThatNeverRun(t *testing.T) {
	c := daemonTrial(t, sample(), settings, nil).Spec.Containers[0]
	for _, p := range []*corev1.Probe{c.StartupProbe, c.ReadinessProbe, c.LivenessProbe} {
		if p == nil || p.InitialDelaySeconds != 86400 || p.HTTPGet.Port.IntVal != desired.HTTPPort {
			t.Errorf("expected a probe of a numeric port after a day, found %v", p)
		}
	}
}

// trialPods returns an agent with a program, and the trial pods of its daemon and its strategy.
func trialPods(t *testing.T, checks desired.TrialChecks) (td *v1alpha1.TauDaemon, daemon, strategy *corev1.Pod) {
	t.Helper()
	td = fromSample(t, onKraken)
	agent, err := desired.Render(td, settings, tauSpecs, "")
	if err == nil {
		daemon, err = desired.BuildDaemonTrial(td, agent, nil, checks)
	}
	if err == nil {
		strategy, err = desired.BuildStrategyTrial(td, agent)
	}
	if err != nil {
		t.Fatal(err)
	}
	return td, daemon, strategy
}

func TestTrialPodGetsItsChecksInVariables(t *testing.T) {
	for checks, want := range map[*desired.TrialChecks]string{
		{Prices: true}:                                     "",
		{Prices: true, Sources: true, URL: true}:           "sources,url",
		{Prices: true, Archive: true, Notifications: true}: "archive,notifications",
		{Prices: true, StrategyIP: "10.0.0.7"}:             "10.0.0.7:8082 program",
		{Prices: true, StrategyIP: "fd00::7"}:              "[fd00::7]:8082 program",

		{Prices: true, Candles: true}:                          "candles",
		{Prices: true, URL: true, EarlierURL: "http://a/$(B)"}: "url http://a/$$(B)",
	} {
		_, pod, _ := trialPods(t, *checks)
		c := pod.Spec.Containers[0]
		words := c.Args[2:]
		for _, v := range c.Env {
			forTrial := strings.HasPrefix(v.Name, "TAUD_TRIAL_")
			if forTrial || v.Name == "TAUD_STRATEGY_ADDRESS" && checks.StrategyIP != "" {
				words = append(words, v.Value)
			}
		}
		if got := strings.Join(words, " "); got != want {
			t.Errorf("%+v: want %q, got %q", checks, want, got)
		}
	}
}

func TestPoliciesAdmitTheTestCallOfAFirstProgram(t *testing.T) {
	td, daemon, strategy := trialPods(t, desired.TrialChecks{StrategyIP: "10.0.0.7"})
	withoutProgram, _, _ := openTo(t, "", nil)
	encoded, err := json.Marshal([]any{
		desired.BuildNetworkPolicy(td, "", desired.Network{}, withoutProgram), desired.BuildStrategyNetworkPolicy(td),
	})
	var policies []networkingv1.NetworkPolicy
	if err := errors.Join(err, json.Unmarshal(encoded, &policies)); err != nil {
		t.Fatal(err)
	}
	for selector, pod := range map[*metav1.LabelSelector]*corev1.Pod{
		&policies[0].Spec.PodSelector: daemon, policies[0].Spec.Egress[2].To[0].PodSelector: strategy,
		&policies[1].Spec.PodSelector: strategy, policies[1].Spec.Ingress[0].From[0].PodSelector: daemon,
	} {
		if !labels.SelectorFromSet(selector.MatchLabels).Matches(labels.Set(pod.Labels)) {
			t.Errorf("expected %v to select %s, found the labels %v", selector, pod.Name, pod.Labels)
		}
	}
}

func TestOldPodAndTrialPodDoNotRepelEachOther(t *testing.T) {
	agents := &metav1.LabelSelector{MatchLabels: map[string]string{"app.kubernetes.io/name": "taudaemon"}}
	td := sample()
	td.Spec.Pod.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{LabelSelector: agents}},
	}}
	td.Spec.Pod.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{LabelSelector: agents}}
	pod := daemonTrial(t, td, settings, nil)
	for name, s := range map[string]*metav1.LabelSelector{
		"anti-affinity": pod.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0].
			LabelSelector,
		"spread": pod.Spec.TopologySpreadConstraints[0].LabelSelector,
	} {
		selector, err := metav1.LabelSelectorAsSelector(s)
		other := labels.Set(desired.Labels("other"))
		if err != nil || selector.Matches(labels.Set(pod.Labels)) || !selector.Matches(other) {
			t.Errorf("%s: expected a selector of only the other agents, found %v, %v", name, selector, err)
		}
	}
	if len(agents.MatchExpressions) > 0 {
		t.Errorf("expected the resource to be left as it is, found %v", agents)
	}
}

func TestTrialPodMustMatchItsOwnNodesAndThoseOfTheVolume(t *testing.T) {
	td := sample()
	td.Spec.Pod.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{
				{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "a", Operator: "Exists"}}},
				{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "b", Operator: "Exists"}}},
			},
		},
	}}
	pod := daemonTrial(t, td, settings, desired.OnlyNode("n"))
	got, err := json.Marshal(pod.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution)
	const node = `"matchFields":[{"key":"metadata.name","operator":"In","values":["n"]}]`
	want := `{"nodeSelectorTerms":[{"matchExpressions":[{"key":"a","operator":"Exists"}],NODE},` +
		`{"matchExpressions":[{"key":"b","operator":"Exists"}],NODE}]}`
	if want = strings.ReplaceAll(want, "NODE", node); string(got) != want {
		t.Errorf("want %s, got %s, %v", want, got, err)
	}
}

func TestScriptIsNamedByAllItsFiles(t *testing.T) {
	names := map[string]bool{}
	for _, own := range []corev1.ConfigMap{
		{Data: map[string]string{"a": "1"}},
		{Data: map[string]string{"a": "2"}},
		{BinaryData: map[string][]byte{"a": []byte("1")}},
		{BinaryData: map[string][]byte{"a": []byte("2")}},
	} {
		names[*desired.BuildScript(sample(), &own).Name] = true
	}
	if len(names) != 4 {
		t.Errorf("expected four names, found %v", names)
	}
}
