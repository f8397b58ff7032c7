package controllers

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// This file installs config/admission for deletion_simulation_test.go. The policies bind only the namespaces of
// those walks, because the other tests share the API server.

const admissionLabel = "test/admission"

// admissionProbe reveals which version of an agent the policies have as their parameter. It refuses a LimitRange
// with the agent's name. It is installed last, so the other policies are in force once it responds.
const admissionProbe = `
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: probe}
spec:
  paramKind: {apiVersion: taudaemon.io/v1alpha1, kind: TauDaemon}
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [limitranges], operations: [CREATE]}
  validations:
  - expression: object.metadata.name != params.metadata.name
    messageExpression: "'resource version ' + params.metadata.resourceVersion"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: probe}
spec:
  policyName: probe
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  validationActions: [Deny]
`

func installAdmission(t *testing.T) {
	text, err := os.ReadFile("../config/admission/admission.yaml")
	c := envtest.Client(t)
	for documents := yaml.NewYAMLToJSONDecoder(strings.NewReader(string(text) + admissionProbe)); err == nil; {
		o := &unstructured.Unstructured{}
		err = documents.Decode(o)
		if err == nil && o.GetKind() == "ValidatingAdmissionPolicyBinding" {
			err = unstructured.SetNestedField(o.Object, "true",
				"spec", "matchResources", "namespaceSelector", "matchLabels", admissionLabel)
		}
		if err == nil {
			err = c.Create(t.Context(), o)
		}
	}
	if !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
}

func (w *deletionWalk) enableAdmission() {
	label := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"`+admissionLabel+`":"true"}}}`))
	w.must(w.c.Patch(w.ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.ns}}, label))
}

// awaitPolicies waits until the policies know the agents as they are stored. The API server gives them copies
// from a watch, whose lag would make a walk unrepeatable.
func (w *deletionWalk) awaitPolicies() {
	for _, name := range walkNames {
		var stored string
		if td := w.agent(name); td != nil {
			stored = td.ResourceVersion
		}
		if stored == w.admissionKnows[name] || w.namespaceIsDeleted { // That would refuse the probe.
			continue
		}
		w.must(wait.PollUntilContextTimeout(w.ctx, 20*time.Millisecond, time.Minute, true,
			func(ctx context.Context) (bool, error) {
				probe := &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: w.ns, Name: name}}
				err := w.c.Create(ctx, probe, client.DryRunAll)
				if stored == "" {
					return err == nil, nil
				}
				return err != nil && strings.HasSuffix(err.Error(), "resource version "+stored), nil
			}))
		w.admissionKnows[name] = stored
	}
}
