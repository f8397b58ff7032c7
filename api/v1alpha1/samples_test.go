package v1alpha1_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/template"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const samplesDir = "../../config/samples"

// sampleLines is how many lines each step of each sample has, without comments.
var sampleLines = map[string]int{
	"01-first-try/agent.yaml":                        7,
	"02-recorded-prices/agent.yaml":                  9,
	"03-live-kraken/agent.yaml":                      14,
	"04-live-uniswap/agent.yaml":                     21,
	"05-dry-run-then-live/1-dry-run.yaml":            14,
	"05-dry-run-then-live/2-live.yaml":               14,
	"06-own-model/agent.yaml":                        14,
	"07-tradingview/agent.yaml":                      23,
	"08-production-patch/prod":                       35, // as kustomize writes it
	"09-five-pairs":                                  65,
	"10-private-registry-and-proxy/agent.yaml":       12,
	"11-openshift/agent.yaml":                        7,
	"12-release-a-quarantine/agent.yaml":             7,
	"13-pause-at-night/agent.yaml":                   10,
	"14-restore-a-ledger/0-upload.yaml":              22,
	"14-restore-a-ledger/1-suspend-and-restore.yaml": 28,
	"14-restore-a-ledger/2-resume.yaml":              7,
	"15-tau-binary/from-image.yaml":                  9,
	"15-tau-binary/from-claim.yaml":                  9,
	"15-tau-binary/claim.yaml":                       61,
	"16-binance-demo/agent.yaml":                     14,
	"17-risk-policy/1-capital.yaml":                  12,
	"17-risk-policy/2-one-account-btc.yaml":          12,
	"17-risk-policy/2-one-account-eth.yaml":          12,
	"17-risk-policy/3-policy.yaml":                   15,
	"17-risk-policy/3-roles.yaml":                    11,
	"17-risk-policy/5-another-market.yaml":           12,
	"17-risk-policy/5-another-name.yaml":             12,
	"17-risk-policy/5-higher-limit.yaml":             12,
	"18-freqtrade-protections/agent.yaml":            26,
	"19-original-daemon/agent.yaml":                  21,
	"20-ai-model/agent.yaml":                         15,
	"20-ai-model/client.yaml":                        25,
	"20-ai-model/network-policy.yaml":                12,
}

// TestSamplesAreAccepted applies every sample to the API server, as its reader would. It counts
// their lines, so that a field that everybody needs does not come back unseen.
func TestSamplesAreAccepted(t *testing.T) {
	steps := samples(t, samplesDir)
	for step, text := range steps {
		t.Run(step, func(t *testing.T) {
			if found := countLines(text); found != sampleLines[step] {
				t.Errorf("expected %d lines, found %d", sampleLines[step], found)
			}
			apply(t, envtest.Namespace(t), text, "--server-side", "--validate=strict")
		})
	}
	if len(steps) != len(sampleLines) {
		t.Errorf("expected %d steps in %s, found %d", len(sampleLines), samplesDir, len(steps))
	}
}

// TestAppliedTwiceIsAppliedOnce applies every sample twice as each tool does. The second time
// changes nothing, so a GitOps tool never fights with the API server over a default.
func TestAppliedTwiceIsAppliedOnce(t *testing.T) {
	serverSide := func(manager string) func(*testing.T, string, string) {
		c := envtest.Client(t)
		return func(t *testing.T, ns, text string) {
			for _, object := range ourResources(t, text) {
				object.SetNamespace(ns)
				err := c.Apply(context.Background(), client.ApplyConfigurationFromUnstructured(object),
					client.FieldOwner(manager), client.ForceOwnership)
				if err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	for tool, applyWith := range map[string]func(t *testing.T, ns, text string){
		"kubectl": serverSide("kubectl"),
		"Flux":    serverSide("kustomize-controller"),
		"Argo CD": serverSide("argocd-controller"),
		"client-side kubectl": func(t *testing.T, ns, text string) {
			if said := apply(t, ns, text); strings.Contains(said, "configured") {
				t.Errorf("expected nothing configured, found %s", said)
			}
		},
	} {
		if !tier.Runs(t, tool == "kubectl") {
			continue
		}
		t.Run(tool, func(t *testing.T) {
			for step, text := range samples(t, samplesDir) {
				if len(ourResources(t, text)) == 0 {
					continue
				}
				ns := envtest.Namespace(t)
				applyWith(t, ns, text)
				seenByTheOperator(t, ns)
				before := resources(t, ns)
				applyWith(t, ns, text)
				if after := resources(t, ns); !slices.Equal(before, after) {
					t.Errorf("%s: expected the versions %q, found %q", step, before, after)
				}
			}
		})
	}
}

func TestAppliedTwiceIsAppliedOnceLong(t *testing.T) {
	tier.Long(t)
	TestAppliedTwiceIsAppliedOnce(t)
}

// TestManifestMovesToServerSideApplyLong takes the usual way into GitOps: a manifest is applied by hand,
// and then by a tool that takes over its fields. An empty object would become null there.
func TestManifestMovesToServerSideApplyLong(t *testing.T) {
	tier.Long(t)
	readme, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, first, _ := strings.Cut(string(readme), "```yaml title=\"agent.yaml\"\n")
	first, _, _ = strings.Cut(first, "```")
	steps := samples(t, samplesDir)
	steps["README.md"] = first
	var all []string
	for _, text := range steps {
		for _, object := range ourResources(t, text) {
			if object.GetKind() == "TauDaemon" {
				object.SetName(fmt.Sprint("agent-", len(all)))
			}
			object.SetNamespace("")
			document, err := yaml.Marshal(object.Object)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, string(document))
		}
	}
	// Each of these objects selects something by being there, and may be empty.
	//nolint:lll // a raw string can't be wrapped
	const choices = `{apiVersion: taudaemon.io/v1alpha1, kind: TauDaemon, metadata: {name: kraken}, spec: {economics: {tradeQuantity: "1"},
  oracle: {sources: [{name: walk, simulated: {%s}}]}, strategy: {signal: {%s}}, venue: {kraken: {%s}}, market: ETH/USD}}
---
{apiVersion: taudaemon.io/v1alpha1, kind: TauDaemon, metadata: {name: binance}, spec: {economics: {tradeQuantity: "1"},
  oracle: {exchanges: [Binance]}, venue: {binance: {%s}}, market: ETH/USDT, risk: {approval: {%s}}}}`
	filled := fmt.Sprintf(choices, "seed: 7", "bandBps: 1", "secretRef: {name: key}",
		"secretRef: {name: key}", "bandBps: 1")
	emptied := fmt.Sprintf(choices, "", "", "", "", "")
	ns := envtest.Namespace(t)
	text := strings.Join(all, "---\n") + "---\n"
	apply(t, ns, text+filled)
	apply(t, ns, text+filled, "--server-side")
	apply(t, ns, text+emptied, "--server-side")

	ns = envtest.Namespace(t)
	for _, text := range []string{filled, emptied, emptied} {
		apply(t, ns, text, "--server-side")
	}
	var td v1alpha1.TauDaemon
	if err := envtest.Client(t).Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "binance"}, &td); err != nil ||
		td.Spec.Risk.Approval == nil {
		t.Errorf("expected approval: {} to stay, found %+v, %v", td.Spec.Risk, err)
	}
}

// ourResources returns the TauDaemons and RiskPolicies of a manifest.
func ourResources(t *testing.T, text string) (all []*unstructured.Unstructured) {
	t.Helper()
	for document := range strings.SplitSeq(text, "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.UnmarshalStrict([]byte(document), &object.Object); err != nil {
			t.Fatal(err)
		}
		if object.GetAPIVersion() == v1alpha1.GroupVersion.String() {
			all = append(all, object)
		}
	}
	return all
}

// apply applies a text with kubectl and returns what kubectl says.
func apply(t *testing.T, ns, text string, flags ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "sample.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, err := envtest.Kubectl(t, append([]string{"apply", "-n", ns, "-f", file}, flags...)...)
	if err != nil {
		t.Fatalf("%v: %s", err, stderr)
	}
	return stdout
}

// seenByTheOperator writes a first status, as the operator does within seconds.
func seenByTheOperator(t *testing.T, ns string) {
	t.Helper()
	var list v1alpha1.TauDaemonList
	c := envtest.Client(t)
	if err := c.List(context.Background(), &list, client.InNamespace(ns)); err != nil {
		t.Fatal(err)
	}
	for i := range list.Items {
		list.Items[i].Status.ObservedGeneration = list.Items[i].Generation
		if err := c.Status().Update(context.Background(), &list.Items[i]); err != nil {
			t.Fatal(err)
		}
	}
	var policies v1alpha1.RiskPolicyList
	if err := c.List(context.Background(), &policies, client.InNamespace(ns)); err != nil {
		t.Fatal(err)
	}
	for i := range policies.Items {
		policies.Items[i].Status.ObservedGeneration = policies.Items[i].Generation
		if err := c.Status().Update(context.Background(), &policies.Items[i]); err != nil {
			t.Fatal(err)
		}
	}
}

// resources returns name and resource version of each TauDaemon and RiskPolicy.
func resources(t *testing.T, ns string) []string {
	t.Helper()
	var all []string
	for _, kind := range []string{"TauDaemonList", "RiskPolicyList"} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
		if err := envtest.Client(t).List(context.Background(), list, client.InNamespace(ns)); err != nil {
			t.Fatal(err)
		}
		for i := range list.Items {
			all = append(all, list.Items[i].GetName()+" "+list.Items[i].GetResourceVersion())
		}
	}
	if len(all) == 0 {
		t.Fatal("expected resources, found none")
	}
	return all
}

// countLines returns the number of lines that are no comments and not empty.
func countLines(text string) (n int) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			n++
		}
	}
	return n
}

// samples returns the manifests of every step in dir by its path: a file, an overlay, or a chart.
func samples(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	folders, err := filepath.Glob(dir + "/[0-9]*")
	if err != nil {
		t.Fatal(err)
	}
	for _, folder := range folders {
		name := filepath.Base(folder)
		if _, err := os.Stat(folder + "/Chart.yaml"); err == nil {
			all[name] = chart(t, folder)
			continue
		}
		if _, err := os.Stat(folder + "/prod"); err == nil {
			overlay, err := filepath.Abs(folder + "/prod") // kubectl runs in another folder
			if err != nil {
				t.Fatal(err)
			}
			stdout, stderr, err := envtest.Kubectl(t, "kustomize", overlay)
			if err != nil {
				t.Fatalf("%v: %s", err, stderr)
			}
			all[name+"/prod"] = stdout
			continue
		}
		files, err := filepath.Glob(folder + "/*.yaml")
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			all[name+"/"+filepath.Base(file)] = string(data)
		}
	}
	return all
}

// chart renders a chart that needs no more of Helm than these three functions.
func chart(t *testing.T, folder string) string {
	t.Helper()
	data, err := os.ReadFile(folder + "/values.yaml")
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]any{}
	if err := yaml.UnmarshalStrict(data, &values); err != nil {
		t.Fatal(err)
	}
	functions := template.FuncMap{
		"replace": func(from, to, text string) string { return strings.ReplaceAll(text, from, to) },
		"lower":   strings.ToLower,
		"quote":   func(text string) string { return `"` + text + `"` },
	}
	parsed, err := template.New("agents.yaml").Funcs(functions).ParseFiles(folder + "/templates/agents.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := parsed.Execute(&out, map[string]any{"Values": values}); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestKustomizationOfTheSamplesCreatesOnePaperAgent(t *testing.T) {
	stdout, stderr, err := envtest.Kubectl(t, "apply", "-k", "config/samples", "--dry-run=server",
		"--namespace", envtest.Namespace(t), "-o", "jsonpath={.kind} {.spec.mode}")
	if want := "TauDaemon Paper"; err != nil || stdout != want {
		t.Errorf("expected %q, found %q, error %v: %s", want, stdout, err, stderr)
	}
}
