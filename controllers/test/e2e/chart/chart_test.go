package chart

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/diff"
	"k8s.io/apimachinery/pkg/util/yaml"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	root  = "../../../.."
	chart = root + "/charts/taudaemon"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(envtest.Run(m))
}

var findHelm = sync.OnceValues(func() (programs.Found, error) { return programs.Helm.Find(context.Background()) })

func helm(t *testing.T, args ...string) (stdout, stderr string, err error) {
	t.Helper()
	found, err := findHelm()
	if err != nil {
		t.Fatal(err)
	}
	tier.Reads(t, root+"/charts", root+"/config/samples")
	cmd := exec.CommandContext(t.Context(), filepath.Join(found.Dir, "helm"), args...)
	var out, said bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &said
	err = cmd.Run()
	return out.String(), said.String(), err
}

// must runs helm, and fails the test if helm fails.
func must(t *testing.T, args ...string) string {
	t.Helper()
	out, said, err := helm(t, args...)
	if err != nil {
		t.Fatalf("helm %s: %v: %s", strings.Join(args, " "), err, said)
	}
	return out
}

func template(t *testing.T, namespace string, values ...string) string {
	t.Helper()
	args := []string{"template", "taudaemon", chart, "--namespace", namespace}
	for _, v := range values {
		args = append(args, "--set-json", v)
	}
	return must(t, args...)
}

// rendered returns what the chart makes with these values, by kind, namespace and name. The hooks
// are left out.
func rendered(t *testing.T, namespace string, values ...string) map[string]*unstructured.Unstructured {
	t.Helper()
	all := objects(t, template(t, namespace, values...))
	for name, o := range all {
		if o.GetAnnotations()["helm.sh/hook"] != "" {
			delete(all, name)
		}
	}
	return all
}

func objects(t *testing.T, text string) map[string]*unstructured.Unstructured {
	t.Helper()
	all := map[string]*unstructured.Unstructured{}
	decoder := yaml.NewYAMLOrJSONDecoder(strings.NewReader(text), 4096)
	for {
		o := &unstructured.Unstructured{}
		if err := decoder.Decode(o); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		if len(o.Object) > 0 {
			all[strings.TrimSpace(o.GetKind()+" "+o.GetNamespace()+"/"+o.GetName())] = o
		}
	}
}

// TestChartMakesWhatKustomizeMakes compares the chart with the folders of config/. Both must
// install the same operator with the same rights, for the whole cluster or for one team, and the
// same monitoring.
func TestChartMakesWhatKustomizeMakes(t *testing.T) {
	for folders, test := range map[string]struct {
		namespace string
		values    []string
		atLeast   int
	}{
		"default": {"taudaemon-system", nil, 10},
		"team":    {"team-a", []string{`watchNamespaces=["team-a"]`, `crds.install=false`}, 7},

		"default monitoring": {"taudaemon-system", []string{`monitoring.enabled=true`}, 14},
		"default service-monitors": {"taudaemon-system",
			[]string{`monitoring={"enabled":true,"monitorKind":"ServiceMonitor"}`}, 15},
	} {
		t.Run(folders, func(t *testing.T) {
			text := ""
			for _, folder := range strings.Fields(folders) {
				made, problems, err := envtest.Kubectl(t, "kustomize", "config/"+folder)
				if err != nil {
					t.Fatalf("kubectl kustomize config/%s: %v: %s", folder, err, problems)
				}
				text += made + "\n---\n"
			}
			// Kustomize has the operator read its namespace from its pod. Helm knows the namespace.
			text = strings.ReplaceAll(text, "$(NAMESPACE)", test.namespace)
			want := objects(t, text)
			got := rendered(t, test.namespace, test.values...)
			delete(want, "Namespace /taudaemon-system") // Helm makes it with --create-namespace
			if len(want) < test.atLeast {
				t.Fatalf("expected at least %d objects in %s, found %d", test.atLeast, folders, len(want))
			}
			for name, o := range got {
				if want[name] == nil {
					t.Errorf("%s: only the chart makes it", name)
					continue
				}
				// Helm's own: who installed it, and that the CRD stays.
				o.SetLabels(want[name].GetLabels())
				annotations := o.GetAnnotations()
				delete(annotations, "helm.sh/resource-policy")
				o.SetAnnotations(annotations)
				if o.GetKind() == "Deployment" {
					container(t, want[name])["env"] = container(t, want[name])["env"].([]any)[:1]
				}
				if !equality.Semantic.DeepEqual(o, want[name]) {
					t.Errorf("%s differs:\n%s", name, diff.Diff(want[name], o))
				}
				delete(want, name)
			}
			for name := range want {
				t.Errorf("%s: the chart does not make it", name)
			}
		})
	}
}

// podSpec returns the spec of a Deployment's pods.
func podSpec(t *testing.T, deployment *unstructured.Unstructured) map[string]any {
	t.Helper()
	spec, found, err := unstructured.NestedFieldNoCopy(deployment.Object, "spec", "template", "spec")
	if !found || err != nil {
		t.Fatalf("expected a Deployment's pod, found %v, error %v", spec, err)
	}
	return spec.(map[string]any)
}

func container(t *testing.T, deployment *unstructured.Unstructured) map[string]any {
	t.Helper()
	return podSpec(t, deployment)["containers"].([]any)[0].(map[string]any)
}

func TestValuesReachTheirPlace(t *testing.T) {
	digest := "sha256:" + strings.Repeat("0a", 32)
	values := []string{
		`image={"repository":"registry.example/tau","digest":"` + digest + `","pullPolicy":"Always"}`,
		`agentImage={"repository":"registry.example/taud","tag":"1"}`, `imagePullSecrets=[{"name":"registry"}]`,
		`replicas=2`,
		`allowedImages=["registry.example/tau:1","registry.example/tau:2"]`,
		`allowedTauImages=["tau:1"]`, `allowedTauClaims=["a/tau"]`, `allowedPriorityClasses=["high"]`,
		`agentPodLabels=["team","cost=7"]`,
		`allowedTolerations=["gpu"]`, `allowedPodLabels=["team","mesh=off"]`, `allowedPodAnnotations=["note"]`,
		`scraperNamespace="monitoring"`, `logLevel="debug"`,
		`agentNetworkPolicy={"enabled":false,"extraIngress":[{"ports":[{"port":15008}]}],"extraEgress":[{"ports":[{"port":15012}]}]}`,
		`requirePolicy=true`, `watchNamespaces=["a","b"]`, `env=[{"name":"HTTPS_PROXY","value":"http://proxy:3128"}]`,
		`extraArgs=["--api-server-ports=8443"]`, `agentCA="corp-ca"`, `archiveRoles={"a":{"url":"s3://ledgers/a"}}`,
		`priorityClassName="high"`, `labels={"team":"quant"}`, `podAnnotations={"note":"x"}`,
		`monitoring={"enabled":true,"interval":"15s","labels":{"release":"prometheus"}}`,
		`serviceAccount.annotations={"role":"tau"}`, `podLabels={"mesh":"off","app.kubernetes.io/name":"other"}`,
		`topologySpreadConstraints=[{"topologyKey":"zone"}]`, `nodeSelector={"disk":"ssd"}`,
		`tolerations=[{"key":"a","operator":"Exists"}]`, `affinity={"nodeAffinity":{}}`, `crds.install=false`,
	}
	text := template(t, "taudaemon-system", values...)
	if again := template(t, "taudaemon-system", values...); again != text {
		t.Errorf("expected the same values to give the same text, found a difference:\n%s", diff.Diff(text, again))
	}
	if strings.Contains(text, "runAsUser") {
		t.Error("expected no pod to name its user, because OpenShift chooses one")
	}
	got := rendered(t, "taudaemon-system", values...)
	for name := range got {
		if strings.Contains(name, " /") {
			t.Errorf("watchNamespaces without crds.install: expected nothing outside of namespaces, found %s", name)
		}
	}
	for _, name := range []string{"Role a/taudaemon-manager", "RoleBinding b/taudaemon-manager",
		"PodMonitor taudaemon-system/taudaemon-agents", "PodDisruptionBudget taudaemon-system/taudaemon-manager"} {
		if got[name] == nil {
			t.Errorf("expected the chart to make %s", name)
		}
	}
	deployment := got["Deployment taudaemon-system/taudaemon-manager"]
	if deployment == nil {
		t.Fatal("expected the operator's Deployment")
	}
	pod := podSpec(t, deployment)
	manager := container(t, deployment)
	template := deployment.Object["spec"].(map[string]any)["template"].(map[string]any)["metadata"].(map[string]any)
	ingress := got["NetworkPolicy taudaemon-system/taudaemon-manager"].Object["spec"].(map[string]any)["ingress"]
	monitor := got["PodMonitor taudaemon-system/taudaemon-manager"]
	for _, c := range []struct {
		name      string
		got, want any
	}{
		{"replicas", deployment.Object["spec"].(map[string]any)["replicas"], int64(2)},
		{"image", manager["image"], "registry.example/tau@" + digest},
		{"pull policy", manager["imagePullPolicy"], "Always"},
		{"arguments", manager["args"].([]any)[2:], []any{
			"--watch-namespaces=a,b",
			"--allowed-images=registry.example/tau:1,registry.example/tau:2", "--allowed-tau-images=tau:1",
			"--allowed-tau-claims=a/tau", "--allowed-priority-classes=high", "--allowed-tolerations=gpu",
			"--agent-pull-secrets=registry", "--agent-pod-labels=team,cost=7",
			"--allowed-pod-labels=team,mesh=off", "--allowed-pod-annotations=note",
			"--require-policy", "--scraper-namespace=monitoring", "--no-agent-network-policy",
			`--agent-extra-ingress=[{"ports":[{"port":15008}]}]`, `--agent-extra-egress=[{"ports":[{"port":15012}]}]`,
			"--log-level=debug", "--agent-ca-file=/etc/agent-ca/ca.crt",
			`--archive-roles={"a":{"url":"s3://ledgers/a"}}`, "--api-server-ports=8443",
		}},
		{"certificates for the agents", pod["volumes"], []any{map[string]any{
			"name": "agent-ca", "configMap": map[string]any{"name": "corp-ca"}}}},
		{"the agents' image and the environment", manager["env"], []any{
			map[string]any{"name": "TAUD_IMAGE", "value": "registry.example/taud:1"},
			map[string]any{"name": "HTTPS_PROXY", "value": "http://proxy:3128"}}},
		{"ways in to the metrics", len(ingress.([]any)), 1},
		{"pull secrets", pod["imagePullSecrets"], []any{map[string]any{"name": "registry"}}},
		{"priority", pod["priorityClassName"], "high"},
		{"node selector", pod["nodeSelector"], map[string]any{"disk": "ssd"}},
		{"tolerations", pod["tolerations"].([]any)[0], map[string]any{"key": "a", "operator": "Exists"}},
		{"the toleration for failovers", pod["tolerations"].([]any)[1].(map[string]any)["key"],
			"node.kubernetes.io/unreachable"},
		{"affinity", pod["affinity"], map[string]any{"nodeAffinity": map[string]any{}}},
		{"label of the Deployment", deployment.GetLabels()["team"], "quant"},
		{"label of the pods", template["labels"].(map[string]any)["team"], "quant"},
		{"annotations of the pods", template["annotations"], map[string]any{"note": "x"}},
		{"label by which Prometheus selects", monitor.GetLabels()["release"], "prometheus"},
		{"label of the pods alone", []any{template["labels"].(map[string]any)["mesh"], deployment.GetLabels()["mesh"]},
			[]any{"off", ""}},
		{"label that the selector needs", template["labels"].(map[string]any)["app.kubernetes.io/name"], "taudaemon"},
		{"spread of the pods", pod["topologySpreadConstraints"], []any{map[string]any{"topologyKey": "zone"}}},
		{"annotation of the ServiceAccount",
			got["ServiceAccount taudaemon-system/taudaemon-manager"].GetAnnotations()["role"], "tau"},
		{"monitors with the interval", strings.Count(text, "\n    interval: 15s\n"), 2},
	} {
		if !equality.Semantic.DeepEqual(c.got, c.want) {
			t.Errorf("%s: expected %v, found %v", c.name, c.want, c.got)
		}
	}
}

func TestNetworkPolicyCanBeLeftOut(t *testing.T) {
	text := template(t, "taudaemon-system", "networkPolicy.enabled=false")
	if strings.Contains(text, "\nkind: NetworkPolicy") {
		t.Error("expected no NetworkPolicy, found one")
	}
}

func TestOldKubernetesIsRefused(t *testing.T) {
	must(t, "template", "taudaemon", chart, "--kube-version", "1.34.1-eks-0a1b2c")
	_, said, err := helm(t, "template", "taudaemon", chart, "--kube-version", "1.33.9")
	if err == nil || !strings.Contains(said, "1.34") {
		t.Errorf("expected a refusal that names 1.34, found %v: %s", err, said)
	}
}

func TestEveryObjectAndPodHasTheLabels(t *testing.T) {
	text := template(t, "taudaemon-system", `labels={"team":"quant"}`, `replicas=2`,
		`monitoring={"enabled":true,"monitorKind":"ServiceMonitor"}`)
	for name, o := range objects(t, text) {
		if o.GetLabels()["team"] != "quant" {
			t.Errorf("%s: expected the label team, found %v", name, o.GetLabels())
		}
		pods := o.GetLabels()
		if _, makesPods, _ := unstructured.NestedMap(o.Object, "spec", "template"); makesPods {
			if pods, _, _ = unstructured.NestedStringMap(o.Object, "spec", "template",
				"metadata", "labels"); pods["team"] != "quant" {
				t.Errorf("%s: expected pods with the label team, found %v", name, pods)
			}
		}
		if o.GetAnnotations()["helm.sh/hook"] != "" && pods["app.kubernetes.io/component"] == "manager" {
			t.Errorf("%s: expected a hook that no selector takes for the operator, found the labels %v", name, pods)
		}
	}
}

func TestEachOperatorHasAnAlertOfItsOwn(t *testing.T) {
	text := template(t, "team-a", `monitoring.enabled=true`)
	for _, expected := range []string{
		`taudaemon_operator_working{namespace=\"team-a\"}`,
		`{"namespace":"team-a","severity"`,
	} {
		if !strings.Contains(text, expected) {
			t.Errorf("expected a rule with %s, found none", expected)
		}
	}
}

// TestVersionWithARevisionGivesAValidLabel: Flux adds the source's revision to a chart's version.
func TestVersionWithARevisionGivesAValidLabel(t *testing.T) {
	dir := t.TempDir()
	must(t, "package", chart, "--version", "1.2.3+0a1b2c", "--destination", dir)
	const expected = "helm.sh/chart: taudaemon-1.2.3_0a1b2c"
	text, said, err := helm(t, "template", dir+"/taudaemon-1.2.3+0a1b2c.tgz")
	if err != nil || !strings.Contains(text, expected) {
		t.Errorf("expected the label %q, found none: %v: %s", expected, err, said)
	}
}

func TestWrongValueIsRefusedByItsName(t *testing.T) {
	for value, name := range map[string]string{
		`replicas="two"`:           "replicas",
		`image.tagg="x"`:           "tagg",
		`image.digest="sha256:1"`:  "digest",
		`logLevel="loud"`:          "logLevel",
		`image.tag=""`:             "image.tag",
		`agentImage.tag=""`:        "agentImage.tag",
		`crd={}`:                   "crd",
		`watchNamespaces=["A"]`:    "watchNamespaces",
		`monitoring.interval="15"`: "interval",
	} {
		_, said, err := helm(t, "template", "taudaemon", chart, "--set-json", value)
		if err == nil || !strings.Contains(said, name) {
			t.Errorf("%s: expected an error that names %s, found %v: %s", value, name, err, said)
		}
	}
}

// TestChartIsADependencyWithACondition puts the chart into a parent chart, which switches it off
// and on.
func TestChartIsADependencyWithACondition(t *testing.T) {
	parent := t.TempDir()
	if err := os.CopyFS(filepath.Join(parent, "charts", "taudaemon"), os.DirFS(chart)); err != nil {
		t.Fatal(err)
	}
	about := "{apiVersion: v2, name: platform, version: 1.0.0, dependencies: [{name: taudaemon, version: '*', " +
		"condition: taudaemon.enabled}]}"
	if err := os.WriteFile(filepath.Join(parent, "Chart.yaml"), []byte(about), 0o600); err != nil {
		t.Fatal(err)
	}
	for value, makes := range map[string]bool{"taudaemon.enabled=true": true, "taudaemon.enabled=false": false} {
		text := must(t, "template", "platform", parent, "--set", value, "--set", "global.registry=x")
		if found := strings.Contains(text, "kind: Deployment"); found != makes {
			t.Errorf("%s: expected an operator: %t, found one: %t", value, makes, found)
		}
	}
}

func TestReleaseIsUpgradedToAnotherVersion(t *testing.T) {
	access := []string{"--kubeconfig", envtest.KubeConfig(t), "--namespace", "taudaemon-system"}
	// The Jobs of the hooks would need a cluster with nodes.
	release := func(args ...string) { must(t, slices.Concat(args, access, []string{"--no-hooks"})...) }
	release("install", "taudaemon", chart, "--create-namespace", "--set", "crds.install=false")
	// The version is in labels, so the API server rejects the upgrade if one of them is in a selector.
	dir := t.TempDir()
	must(t, "package", chart, "--version", "9.0.0", "--app-version", "9.0.0", "--destination", dir)
	release("upgrade", "taudaemon", dir+"/taudaemon-9.0.0.tgz", "--reset-then-reuse-values",
		"--set", "image.tag=next")
	release("uninstall", "taudaemon")
}

// TestRenderedChartIsAdopted follows the advice of hack/deploy, which looks for the text of this refusal.
func TestRenderedChartIsAdopted(t *testing.T) {
	namespace := envtest.Namespace(t)
	release := []string{
		"taudaemon", chart, "--kubeconfig", envtest.KubeConfig(t), "--namespace", namespace, "--no-hooks",
		"--set", "crds.install=false,watchNamespaces={" + namespace + "}",
	}
	apply(t, namespace, must(t, slices.Concat([]string{"template"}, release)...))
	const refusal = "invalid ownership metadata"
	_, said, err := helm(t, slices.Concat([]string{"upgrade", "--install", "--dry-run=server"}, release)...)
	if err == nil || !strings.Contains(said, refusal) {
		t.Fatalf("expected a refusal with %q, found %v: %s", refusal, err, said)
	}
	must(t, slices.Concat([]string{"install", "--take-ownership", "--force-conflicts"}, release)...)
	must(t, slices.Concat([]string{"upgrade", "--install", "--dry-run=server"}, release)...)
}

// TestTeamInstallsWithoutRightsInTheCluster installs the chart as the administrator
// of one namespace. A cluster administrator created the operator's rights there.
func TestTeamInstallsWithoutRightsInTheCluster(t *testing.T) {
	team := envtest.Namespace(t)
	access := envtest.KubeConfig(t)
	// Without a controller-manager the role admin stays empty. These are the roles that it sums up.
	for _, role := range []string{"admin", "edit", "view"} {
		_, said, err := envtest.Kubectl(t, "create", "rolebinding", role, "-n", team,
			"--clusterrole=system:aggregate-to-"+role, "--user=alice")
		if err != nil {
			t.Fatal(said)
		}
	}
	install := func(values string) error {
		_, said, err := helm(t, "install", "taudaemon", chart, "--kubeconfig", access, "--namespace", team,
			"--kube-as-user", "alice", "--kube-as-group", "system:authenticated", "--set", values, "--no-hooks")
		if err != nil {
			return errors.New(said)
		}
		return nil
	}
	if err := install("crds.install=false"); err == nil || !strings.Contains(err.Error(), "forbidden") {
		t.Errorf("an operator for the whole cluster: expected the API server to forbid it, found %v", err)
	}
	must(t, "uninstall", "taudaemon", "--kubeconfig", access, "--namespace", team, "--no-hooks", "--ignore-not-found")
	if err := install("crds.install=false,rbac.create=false,watchNamespaces={" + team + "}"); err != nil {
		t.Errorf("an operator for the team's namespace: %v", err)
	}
}

// TestCRDOutlivesTheOperator matters because all agents are deleted with their CRD. The policy that
// protects them stays as well. The test of kustomize above shows that config/ has the same mark for Flux.
func TestCRDOutlivesTheOperator(t *testing.T) {
	keeping := rendered(t, "taudaemon-system")
	notKeeping := rendered(t, "taudaemon-system", "crds.keep=false")
	for _, crd := range []string{
		"CustomResourceDefinition /taudaemons.taudaemon.io",
		"CustomResourceDefinition /riskpolicies.taudaemon.io",
		"ValidatingAdmissionPolicy /taudaemon-in-use",
		"ValidatingAdmissionPolicyBinding /taudaemon-in-use",
	} {
		kept := keeping[crd].GetAnnotations()
		notKept := notKeeping[crd].GetAnnotations()
		for key, value := range map[string]string{
			"helm.sh/resource-policy":           "keep",
			"kustomize.toolkit.fluxcd.io/prune": "disabled",
		} {
			if kept[key] != value {
				t.Errorf("%s: expected the annotation %s=%s, found %q", crd, key, value, kept[key])
			}
			if notKept[key] != "" {
				t.Errorf("%s with crds.keep=false: expected no annotation %s, found %q", crd, key, notKept[key])
			}
		}
	}
}

func TestTagMayHaveOnlyDigits(t *testing.T) {
	text := must(t, "template", chart, "--set", "image.tag=5176135", "--set-json", "agentImage.tag=5176136")
	for _, want := range []string{"localhost/taudaemon:5176135\n", "localhost/taud:5176136\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("expected the image %q, found none", want)
		}
	}
}
