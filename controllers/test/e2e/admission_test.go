//go:build e2e

package e2e

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
)

// companyAdmission requires the label team in one namespace, and calls a webhook for each new pod.
const companyAdmission = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    resourceRules:
    - {apiGroups: ["*"], apiVersions: ["*"], operations: [CREATE, UPDATE], resources: ["*"], scope: Namespaced}
    excludeResourceRules:
    - {apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [events, taudaemons]}
  matchConditions:
  - name: not-the-users-own
    expression: "!(request.name in ['script', 'default', 'kube-root-ca.crt'])"
  validations:
  - expression: "has(object.metadata.labels) && 'team' in object.metadata.labels"
    message: a team is required
  - expression: >-
      request.resource.resource != 'pods' ||
      object.spec.containers.all(c, c.name == 'proxy' || has(c.livenessProbe) && has(c.readinessProbe))
    message: probes are required
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: %[1]s}
webhooks:
- name: inject.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {url: "https://%[2]s/", caBundle: %[3]s}
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
`

// injection adds an init container that exits with a given code. It also puts a sidecar first, which
// never ends by itself and never becomes ready.
const injection = `[
{"op": "add", "path": "/spec/initContainers", "value": [{"name": "setup",
  "image": "docker.io/library/python:3.13-slim", "command": ["python3", "-c", "raise SystemExit(%d)"]}]},
{"op": "add", "path": "/spec/containers/0", "value": {"name": "proxy",
  "image": "docker.io/library/python:3.13-slim", "readinessProbe": {"tcpSocket": {"port": 1}},
  "command": ["python3", "-c", "import signal; signal.signal(15, lambda *_: None); signal.pause()"]}}]`

func injector(t *testing.T, exitCode *atomic.Int32) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			t.Error(err)
			return
		}
		review.Response = &admissionv1.AdmissionResponse{
			UID:       review.Request.UID,
			Allowed:   true,
			PatchType: new(admissionv1.PatchTypeJSONPatch),
			Patch:     fmt.Appendf(nil, injection, exitCode.Load()),
		}
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(review); err != nil {
			t.Error(err)
		}
	}
}

func TestAgentWorksWithRequiredLabelsAndInjectedContainers(t *testing.T) {
	t.Parallel()
	const name = "company"
	d := openDesk(t, name)
	e := &editor{desk: d, holder: &holder{market: d.open(name, "ETH/USD"), name: name}}
	var exitCode atomic.Int32
	certificate := base64.StdEncoding.EncodeToString([]byte(mustRead(t, filepath.Join(root, "bin/exchange.crt"))))
	apply(t, fmt.Sprintf(companyAdmission, name, serve(t, "0", injector(t, &exitCode), withTLS), certificate))
	defer kubectl(t, "delete",
		"validatingadmissionpolicybinding,validatingadmissionpolicy,mutatingwebhookconfiguration", name)
	until(t, time.Minute, "the policy to refuse an object without a team", func() bool {
		_, err := tryKubectl("", "-n", name, "create", "configmap", "bare", "--dry-run=server")
		return err != nil && strings.Contains(err.Error(), "a team is required")
	}, nil)

	e.begin(withField("pod: {labels: {team: a}}")...)
	e.switchToScript()
	for pod, want := range map[string]string{"taud": "setup proxy taud", "strategy": "setup proxy strategy"} {
		got := e.kubectl("get", "pod", name+"-"+pod+"-0", "-o",
			"jsonpath={.spec.initContainers[*].name} {.spec.containers[*].name}")
		if got != want {
			t.Errorf("expected the containers %q, found %q", want, got)
		}
	}
	var why string
	until(t, time.Minute, "a response of the strategy", func() bool {
		why = e.kubectl("exec", name+"-taud-0", "--", "/taud", "why")
		return strings.Contains(why, "strategy wanted to ")
	}, func() string { return why })

	exitCode.Store(3)
	e.fails("pod: {labels: {team: b}}", "the init container setup")
	e.fails("pod: {labels: null}", "a team is required")
	e.kubectl("annotate", "taudaemon", name, "taudaemon.io/verb=1798300800 flatten")
	e.awaitSale()
}
