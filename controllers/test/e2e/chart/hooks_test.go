package chart

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

//nolint:lll // a raw string can't be wrapped
const stuck = `{apiVersion: taudaemon.io/v1alpha1, kind: TauDaemon, metadata: {name: stuck, finalizers: [taudaemon.io/flatten]}, spec: {
  onStop: Flatten, economics: {tradeQuantity: "1"}, oracle: {minQuorum: 1, sources: [{name: walk, simulated: {}}]}, venue: {paper: {}}}}`

// TestLastJobLetsTauDaemonsGoLong does what the Job does that Helm runs after the operator is gone.
// It has the rights that the chart gives to the Job, and no more.
func TestLastJobLetsTauDaemonsGoLong(t *testing.T) {
	tier.Long(t)
	for name, limit := range map[string]string{"for the whole cluster": "[]", "for one team": `["NAMESPACE"]`} {
		t.Run(name, func(t *testing.T) {
			namespace := envtest.Namespace(t)
			kubectl(t, "label", "namespace", namespace, "pod-security.kubernetes.io/warn=restricted")
			apply(t, namespace, stuck)
			hooks := objects(t,
				template(t, namespace, "watchNamespaces="+strings.ReplaceAll(limit, "NAMESPACE", namespace)))
			for _, o := range hooks {
				if o.GetAnnotations()["helm.sh/hook"] == "" {
					continue
				}
				text, err := json.Marshal(o)
				if err != nil {
					t.Fatal(err)
				}
				if said := apply(t, namespace, string(text)); strings.Contains(said, "PodSecurity") {
					t.Errorf("%s %s: expected a pod of the restricted profile: %s", o.GetKind(), o.GetName(), said)
				}
			}
			job := hooks["Job "+namespace+"/taudaemon-uninstall"]
			if job == nil {
				t.Fatal("expected the Job taudaemon-uninstall")
			}
			run(t, job, namespace)
			left := kubectl(t, "get", "taudaemon", "stuck", "-n", namespace, "-o", "jsonpath={.metadata.finalizers}")
			if left != "" {
				t.Errorf("expected no finalizer, found %s", left)
			}
		})
	}
}

func TestEveryPodGetsPodLabelsAndPodAnnotations(t *testing.T) {
	all := objects(t, template(t, "a", `podLabels={"mesh":"off"}`, `podAnnotations={"inject":"false"}`))
	for _, name := range []string{
		"Deployment a/taudaemon-manager", "Job a/taudaemon-check-agent-image", "Job a/taudaemon-uninstall",
		"Pod a/taudaemon-test",
	} {
		pod := all[name]
		if inner, found, _ := unstructured.NestedMap(pod.Object, "spec", "template"); found {
			pod = &unstructured.Unstructured{Object: inner}
		}
		if pod.GetLabels()["mesh"] != "off" || pod.GetAnnotations()["inject"] != "false" {
			t.Errorf("%s: expected mesh=off and inject=false, found %v", name, pod.Object["metadata"])
		}
	}
}

// run runs the program of the Job's container as the Job's ServiceAccount.
func run(t *testing.T, job *unstructured.Unstructured, namespace string) {
	t.Helper()
	access, err := clientcmd.LoadFromFile(envtest.KubeConfig(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, user := range access.AuthInfos {
		user.Impersonate = "system:serviceaccount:" + namespace + ":" + podSpec(t, job)["serviceAccountName"].(string)
	}
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := clientcmd.WriteToFile(*access, file); err != nil {
		t.Fatal(err)
	}
	manager := filepath.Join(t.TempDir(), "manager")
	tier.Build(t, manager, root+"/controllers/cmd/manager")
	var args []string
	for _, arg := range container(t, job)["args"].([]any) {
		args = append(args, arg.(string))
	}
	cmd := exec.CommandContext(t.Context(), manager, args...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+file)
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("manager %s: %v: %s", strings.Join(args, " "), err, said)
	}
}

func apply(t *testing.T, namespace, manifest string) (said string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "manifest.yaml")
	if err := os.WriteFile(file, []byte(manifest), 0o600); err != nil {
		t.Fatal(err)
	}
	return kubectl(t, "apply", "--namespace", namespace, "--validate=strict", "-f", file)
}

// kubectl returns what kubectl printed, warnings too.
func kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, said, err := envtest.Kubectl(t, args...)
	if err != nil {
		t.Fatalf("kubectl %s: %v: %s", strings.Join(args, " "), err, said)
	}
	return strings.TrimSpace(out + said)
}
