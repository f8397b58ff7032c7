package chart

import (
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// pinnedImage matches an image with a tag or a digest.
var pinnedImage = regexp.MustCompile(`:[\w.-]+$`)

// commonRules are what the libraries of Gatekeeper and Kyverno, and the safeguards of AKS, commonly
// demand beyond the restricted Pod Security Standard. Those engines also judge a workload's
// template, so the rules get the template without the API server's defaults.
var commonRules = map[string]func(*corev1.PodTemplateSpec, *corev1.Container) bool{
	"a readiness and a liveness probe that check different things": func(
		_ *corev1.PodTemplateSpec, c *corev1.Container,
	) bool {
		return c.ReadinessProbe != nil && c.LivenessProbe != nil &&
			!equality.Semantic.DeepEqual(c.ReadinessProbe.ProbeHandler, c.LivenessProbe.ProbeHandler)
	},
	"requests for CPU and memory": func(_ *corev1.PodTemplateSpec, c *corev1.Container) bool {
		return !c.Resources.Requests.Cpu().IsZero() && !c.Resources.Requests.Memory().IsZero()
	},
	"a memory limit": func(_ *corev1.PodTemplateSpec, c *corev1.Container) bool {
		return !c.Resources.Limits.Memory().IsZero()
	},
	"an image with a tag other than latest": func(_ *corev1.PodTemplateSpec, c *corev1.Container) bool {
		return pinnedImage.MatchString(c.Image) && !strings.HasSuffix(c.Image, ":latest")
	},
	"a read-only root file system": func(_ *corev1.PodTemplateSpec, c *corev1.Container) bool {
		return c.SecurityContext != nil && ptr.Deref(c.SecurityContext.ReadOnlyRootFilesystem, false)
	},
	"no token of the default ServiceAccount": func(pod *corev1.PodTemplateSpec, _ *corev1.Container) bool {
		return pod.Spec.ServiceAccountName != "" || !ptr.Deref(pod.Spec.AutomountServiceAccountToken, true)
	},
	"a size limit for each emptyDir": func(pod *corev1.PodTemplateSpec, _ *corev1.Container) bool {
		return !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
			return v.EmptyDir != nil && v.EmptyDir.SizeLimit == nil
		})
	},
	"the label app.kubernetes.io/name": func(pod *corev1.PodTemplateSpec, _ *corev1.Container) bool {
		return pod.Labels["app.kubernetes.io/name"] != ""
	},
}

// TestEveryPodPassesTheCommonAdmissionPolicies covers the pods that we ship and those that the
// operator creates. The API server itself enforces the restricted Pod Security Standard.
func TestEveryPodPassesTheCommonAdmissionPolicies(t *testing.T) {
	namespace := envtest.Namespace(t)
	kubectl(t, "label", "namespace", namespace, "pod-security.kubernetes.io/enforce=restricted")
	api := envtest.Client(t)
	kustomized, problems, err := envtest.Kubectl(t, "kustomize", "config/default")
	if err != nil {
		t.Fatalf("kubectl kustomize: %v: %s", err, problems)
	}
	for source, c := range map[string]struct {
		pods    map[string]*corev1.PodTemplateSpec
		atLeast int
	}{
		"the chart":    {podsIn(t, template(t, namespace)), 4},
		"kustomize":    {podsIn(t, kustomized), 1},
		"the samples":  {podsOfTheSamples(t), 5},
		"the operator": {podsOfAnAgent(t, `strategy: {program: {image: "python:3.13-slim", command: [a]}}`), 5},
		"the operator, with limits and a Tau binary": {podsOfAnAgent(t, `
strategy: {program: {image: "model:1", resources: {limits: {cpu: "1", memory: 1Gi}}}}
pod: {resources: {limits: {cpu: "1", memory: 2Gi}}}
engine: {type: Tau, tau: {claimName: tau}}`), 5},
	} {
		if len(c.pods) < c.atLeast {
			t.Errorf("%s: expected at least %d pods, found %d", source, c.atLeast, len(c.pods))
		}
		for name, template := range c.pods {
			for _, container := range slices.Concat(template.Spec.InitContainers, template.Spec.Containers) {
				for rule, passes := range commonRules {
					if !passes(template, &container) {
						t.Errorf("%s, %s: expected %s", source, name, rule)
					}
				}
			}
			pod := &corev1.Pod{Spec: template.Spec}
			pod.Namespace = namespace
			pod.Name = "pod"
			if err := api.Create(t.Context(), pod, client.DryRunAll); err != nil {
				t.Errorf("%s, %s: expected the API server to admit the pod, found %v", source, name, err)
			}
		}
	}
}

// podsIn returns the pods and the pod templates of a manifest, by the name of their object.
func podsIn(t *testing.T, manifest string) map[string]*corev1.PodTemplateSpec {
	t.Helper()
	pods := map[string]*corev1.PodTemplateSpec{}
	for name, o := range objects(t, manifest) {
		for _, path := range []string{"", "spec template", "spec jobTemplate spec template"} {
			pod, _, _ := unstructured.NestedMap(o.Object, strings.Fields(path)...)
			if _, found, _ := unstructured.NestedSlice(pod, "spec", "containers"); found {
				pods[name] = asTemplate(t, pod)
			}
		}
	}
	return pods
}

func podsOfTheSamples(t *testing.T) map[string]*corev1.PodTemplateSpec {
	t.Helper()
	pods := map[string]*corev1.PodTemplateSpec{}
	samples := os.DirFS(root + "/config/samples")
	err := fs.WalkDir(samples, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".yaml" {
			return err
		}
		manifest, err := fs.ReadFile(samples, path)
		if strings.Contains(string(manifest), "containers:") {
			maps.Copy(pods, podsIn(t, string(manifest)))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pods
}

// podsOfAnAgent returns the pods that the operator creates for an agent with a strategy's program. A
// standby pod has the daemon's template.
func podsOfAnAgent(t *testing.T, spec string) map[string]*corev1.PodTemplateSpec {
	t.Helper()
	td := configtest.Resource(configtest.Manifest(`economics: {tradeQuantity: "1"}`, spec))
	settings := desired.Settings{Image: "taud:1"}
	agent, err := desired.Render(td, settings, map[string]string{}, "script")
	if err != nil {
		t.Fatal(err)
	}
	daemonTrial, err := desired.BuildDaemonTrial(td, agent, nil, desired.TrialChecks{})
	if err != nil {
		t.Fatal(err)
	}
	strategyTrial, err := desired.BuildStrategyTrial(td, agent)
	if err != nil {
		t.Fatal(err)
	}
	return map[string]*corev1.PodTemplateSpec{
		"daemon":           asTemplate(t, agent.Template.Apply),
		"daemon's trial":   asTemplate(t, daemonTrial),
		"strategy":         asTemplate(t, desired.BuildStrategyStatefulSet(td, agent, 1).Spec.Template),
		"strategy's trial": asTemplate(t, strategyTrial),
		"prover":           &desired.BuildProofJob(td, &settings, agent.ProofRequest(&td.Spec)).Spec.Template,
	}
}

// asTemplate converts any value that has the JSON form of a pod.
func asTemplate(t *testing.T, pod any) *corev1.PodTemplateSpec {
	t.Helper()
	encoded, err := json.Marshal(pod)
	if err != nil {
		t.Fatal(err)
	}
	template := &corev1.PodTemplateSpec{}
	if err := json.Unmarshal(encoded, template); err != nil {
		t.Fatal(err)
	}
	return template
}
