package desired_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// liveModel returns a Live resource with a strategy's container.
func liveModel(t *testing.T) *v1alpha1.TauDaemon {
	t.Helper()
	td := fromSample(t, onKraken)
	td.Spec.Strategy = &v1alpha1.StrategySpec{Every: 1, Program: &v1alpha1.ProgramStrategy{Image: "model:1"}}
	return td
}

func TestStrategySharesNothingWithTheDaemon(t *testing.T) {
	td := liveModel(t)
	td.Spec.Pod = v1alpha1.PodSpec{
		Labels:            map[string]string{"trusted": "yes"},
		Annotations:       map[string]string{"inject": "secrets"},
		PriorityClassName: "high",
		NodeSelector:      map[string]string{"gpu": "yes"},
	}
	agent := render(t, td)
	if c := agent.Template.Apply.Spec.Containers; len(c) != 1 || c[0].LivenessProbe == nil || c[0].StartupProbe == nil {
		t.Errorf("expected the daemon alone in its pod, with its probes, found %d containers", len(c))
	}
	got := configOf(t, agent).Strategy.HTTP
	want := "http://" + td.Name + "-strategy.trading.svc:8082"
	if got != want {
		t.Errorf("expected the daemon to call %s, found %s", want, got)
	}
	encoded, err := yaml.Marshal([]any{
		desired.BuildStrategyStatefulSet(td, agent, 1),
		desired.BuildStrategyService(td, agent, td.Name+"-strategy-0"),
		desired.BuildStrategyNetworkPolicy(td),
	})
	if err != nil {
		t.Fatal(err)
	}
	// Without the digest, an edit of the daemon's pod does not change the golden file.
	digest := agent.Template.Digest
	golden.Compare(t, "testdata/strategy.yaml", strings.NewReplacer(digest, "DIGEST", `"`+digest[:10]+`"`, "REVISION",
		digest[:10], "REVISION").Replace(string(encoded)))

	td.Spec.Strategy.Program.Command = []string{"--other"}
	if render(t, td).Template.Digest == digest {
		t.Error("expected an edit of the strategy to change the daemon's template, found the same")
	}
}

func TestStrategyAlwaysHasAMemoryLimit(t *testing.T) {
	memory := func(q string) v1alpha1.ResourceList {
		return v1alpha1.ResourceList{corev1.ResourceMemory: v1alpha1.Quantity(q)}
	}
	for name, test := range map[string]struct {
		given v1alpha1.Resources
		want  string
	}{
		"nothing": {v1alpha1.Resources{}, "512Mi"},
		"only a GPU": {v1alpha1.Resources{
			Limits: v1alpha1.ResourceList{"nvidia.com/gpu": "1"},
		}, "512Mi"},
		"a limit of zero": {v1alpha1.Resources{Limits: memory("0")}, "512Mi"},
		"a large request": {v1alpha1.Resources{Requests: memory("2Gi")}, "2Gi"},
		"a limit":         {v1alpha1.Resources{Limits: memory("100Mi")}, "100Mi"},
	} {
		td := liveModel(t)
		td.Spec.Strategy.Program.Resources = test.given
		if got := render(t, td).Strategy.Containers[0].Resources.Limits.Memory().String(); got != test.want {
			t.Errorf("%s: expected a limit of %s, found %s", name, test.want, got)
		}
	}
}

func TestSecretIsMountedOnlyForAUseThatItAllows(t *testing.T) {
	source := func(text string) string { return `oracle: {sources: [{name: a, ` + text + `}]}` }
	for spec, want := range map[string]string{
		`strategy: {inbox: {secretRef: {name: other}}}`:                                      "allowed-inbox token",
		`strategy: {http: {url: "https://a.test", secretRef: {name: other}}}`:                "allowed-hosts token",
		source(`http: {url: "https://a.test/$(dsn)", price: $.p, secretRef: {name: other}}`): "allowed-hosts dsn",
		source(`pyth: {url: "https://a.test", secretRef: {name: other}, feed: ` +
			strings.Repeat("a1", 32) + `}`): "allowed-hosts token",
	} {
		td := configtest.Resource(`{metadata: {name: a, namespace: b}, spec: {economics: {tradeQuantity: "1"}, ` +
			spec + `}}`)
		if got := secretFiles(t, render(t, td)); got != "/secrets/other: "+want {
			t.Errorf("%s: expected the required keys %s, found %q", spec, want, got)
		}
	}
}

func TestPodStartsWithoutTheSecretOfItsNotifications(t *testing.T) {
	td := configtest.Resource(
		`{metadata: {name: a, namespace: b}, spec: {economics: {tradeQuantity: "1"}, notifications: {
  receivers: [{format: Slack, secretRef: {name: other}}], heartbeat: {secretRef: {name: other}}}}}`)
	agent := render(t, td)
	if required := secretFiles(t, agent); required != "" {
		t.Errorf("expected no required Secret, found %q", required)
	}
	volumes := agent.Template.Apply.Spec.Volumes
	items := volumes[len(volumes)-1].Projected.Sources[0].Secret.Items
	got := *items[len(items)-2].Path + " " + *items[len(items)-1].Path
	if got != "other/heartbeat-url other/notify-url" {
		t.Errorf("expected the files of both URLs, found %s", got)
	}
}

func TestPrivilegedFieldNeedsTheOperatorsAllowList(t *testing.T) {
	lists := desired.Allowed{
		Images:          []string{"taud:2"},
		TauImages:       []string{"tau:1"},
		TauClaims:       []string{"trading/tau", "other/mine"},
		PriorityClasses: []string{"high"},
		Tolerations:     []string{"gpu"},
		PodLabels:       []string{"team", "mesh=off"},
		PodAnnotations:  []string{"note"},
	}
	const secret = `strategy: {inbox: {secretRef: {name: a}}}, `
	for spec, want := range map[string]string{
		`pod: {image: "taud:2", priorityClassName: high, tolerations: [{key: gpu}]}`: "",
		`pod: {labels: {team: a, mesh: "off"}, annotations: {note: a}}`:              "",
		`engine: {type: Tau, tau: {image: mine}}`:                                    "",
		secret + `engine: {type: Tau, tau: {image: "tau:1"}}`:                        "",
		secret + `engine: {type: Tau, tau: {claimName: tau}}`:                        "",
		secret + `engine: {type: Tau, tau: {image: mine}}`:                           "--allowed-tau-images=mine",
		secret + `engine: {type: Tau, tau: {image: "taud:2"}}`:                       "--allowed-tau-images=taud:2",
		secret +
			`engine: {type: Tau, tau: {claimName: mine}}`: "--allowed-tau-claims=trading/mine",
		`pod: {image: "tau:1"}`:                                  "--allowed-images=tau:1",
		`pod: {priorityClassName: other}`:                        "the chart's value allowedPriorityClasses ",
		`pod: {priorityClassName: system-node-critical}`:         "--allowed-priority-classes=system-node-critical",
		`pod: {tolerations: [{key: gpu}, {key: control-plane}]}`: "--allowed-tolerations=control-plane",
		`pod: {tolerations: [{operator: Exists}]}`:               "matches every taint",
		`pod: {labels: {mesh: "on"}}`:                            "--allowed-pod-labels=mesh",
		//nolint:lll // a raw string can't be wrapped
		`pod: {annotations: {sidecar.istio.io/proxyImage: mine}}`: "--allowed-pod-annotations=sidecar.istio.io/proxyImage",
	} {
		td := configtest.Resource(`{metadata: {name: a, namespace: trading}, spec: {economics: {tradeQuantity: "1"}, ` +
			spec + `}}`)
		err := lists.Check(td, &settings)
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: expected the error %q, found %v", spec, want, err)
		}
	}
}

func TestStrategyThatNoPodCanRunIsRejected(t *testing.T) {
	for want, s := range map[string]v1alpha1.StrategySpec{
		"spec.strategy: must set exactly one of": {},
		"spec.strategy.program.image: is required in a cluster,": {
			Program: &v1alpha1.ProgramStrategy{Command: []string{"a"}},
		},
	} {
		td := liveModel(t)
		td.Spec.Strategy = &s
		_, err := desired.Render(td, desired.Settings{Image: "taud"}, map[string]string{}, "")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("expected %q, found %v", want, err)
		}
	}
}

func TestKubeletExpandsNothingInAProgram(t *testing.T) {
	td := liveModel(t)
	td.Spec.Strategy.Program.Command = []string{"echo", "$(PORT)"}
	td.Spec.Strategy.Program.Env = []v1alpha1.EnvVar{{Name: "A", Value: "a$$b"}}
	c := render(t, td).Strategy.Containers[0]
	if c.Command[1] != "$$(PORT)" || *c.Env[0].Value != "a$$$$b" {
		t.Errorf("expected each $ doubled, found %q and %q", c.Command, *c.Env[0].Value)
	}
}

func TestResourcesThatAreNoQuantitiesAreNamed(t *testing.T) {
	for _, field := range []string{"pod", "strategy.program"} {
		td := liveModel(t)
		resources := &td.Spec.Pod.Resources
		if field != "pod" {
			resources = &td.Spec.Strategy.Program.Resources
		}
		resources.Limits = v1alpha1.ResourceList{"memory": "1e1.5"}
		want := "spec." + field + `.resources: limits.memory must be a quantity such as 500m or 128Mi, got "1e1.5"`
		if _, err := desired.Render(td, settings, tauSpecs, ""); err == nil || err.Error() != want {
			t.Errorf("expected the error %q, found %v", want, err)
		}
	}
}
