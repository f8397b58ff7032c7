package v1alpha1_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// TestWrongPolicyIsRefusedWithWhatToDo creates each policy of testdata/refused-policies.txt, and
// compares the API server's messages with the lines below it.
func TestWrongPolicyIsRefusedWithWhatToDo(t *testing.T) {
	const file = "testdata/refused-policies.txt"
	c := envtest.Client(t)
	ns := envtest.Namespace(t)
	expected, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var found strings.Builder
	for line := range strings.Lines(string(expected)) {
		text, isCase := strings.CutPrefix(line, "- ")
		if !isCase {
			continue
		}
		obj := &unstructured.Unstructured{}
		if err := yaml.UnmarshalStrict([]byte(text), &obj.Object); err != nil {
			t.Fatalf("%s: %s%v", file, line, err)
		}
		obj.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("RiskPolicy"))
		obj.SetNamespace(ns)
		obj.SetName(v1alpha1.RiskPolicyName)
		found.WriteString(line)
		for _, message := range refusals(t, line, c.Create(t.Context(), obj, strict, client.DryRunAll)) {
			fmt.Fprintf(&found, "    %s\n", message)
		}
	}
	golden.Compare(t, file, found.String())

	misnamed := policyWith(ns, "1")
	misnamed.Name = "desk"
	refused(t, c.Create(t.Context(), misnamed), "metadata.name must be default")
}

// policyWith returns a policy with one allocation for each capital.
func policyWith(ns string, budget v1alpha1.Decimal, capitals ...v1alpha1.Decimal) *v1alpha1.RiskPolicy {
	p := &v1alpha1.RiskPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: v1alpha1.RiskPolicyName}}
	p.Spec.Budget = budget
	for i, capital := range capitals {
		name := fmt.Sprint("agent-", i)
		p.Spec.Allocations = append(p.Spec.Allocations,
			v1alpha1.Allocation{
				Name:      name,
				Market:    "ETH/USD",
				SecretRef: v1alpha1.SecretReference{Name: name},
				Capital:   capital,
			})
	}
	return p
}

func TestBudgetIsExact(t *testing.T) {
	c := envtest.Client(t)
	ns := envtest.Namespace(t)
	const largest = "999999999.999999999"
	hundred := func(capital v1alpha1.Decimal) []v1alpha1.Decimal {
		return slices.Repeat([]v1alpha1.Decimal{capital}, 100)
	}
	for _, p := range []*v1alpha1.RiskPolicy{
		policyWith(ns, "0"), policyWith(ns, "0.3", "0.1", "0.2"), policyWith(ns, largest, "999999999", "0.999999999"),
		policyWith(ns, largest, largest), policyWith(ns, "5000", hundred("50.00")...),
	} {
		if err := c.Create(t.Context(), p, client.DryRunAll); err != nil {
			t.Errorf("budget %s: %v", p.Spec.Budget, err)
		}
	}
	for _, p := range []*v1alpha1.RiskPolicy{
		policyWith(ns, largest, largest, "0.000000001"), policyWith(ns, "5000", hundred("50.000000001")...),
		policyWith(ns, largest, hundred(largest)...),
	} {
		refused(t, c.Create(t.Context(), p, client.DryRunAll), "must not sum to more than the budget")
	}
}

func TestKubectlGetShowsAPolicy(t *testing.T) {
	c := envtest.Client(t)
	p := policyWith(envtest.Namespace(t), "5000", "4000")
	if err := c.Create(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	losses := v1alpha1.LossReport{
		MaxLossPerDay: "30",
		MaxTotalLoss:  "150",
		LostInDay:     "12",
		LostInTotal:   "41",
		Reserved:      "6.5",
		Left:          "11.5",
	}
	p.Status = v1alpha1.RiskPolicyStatus{
		KillSwitch:    v1alpha1.KillSwitchFlatten,
		Allocated:     "4000",
		PolicyFigures: v1alpha1.PolicyFigures{Exposure: "752.1", PnL: "41.7", PnLToday: "-12.4", Losses: losses},
		Conditions: []metav1.Condition{
			{
				Type:               v1alpha1.ConditionEnforced,
				Status:             "True",
				Reason:             v1alpha1.ReasonEnforced,
				LastTransitionTime: metav1.Now(),
			},
		},
	}
	if err := c.Status().Update(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	stdout, stderr, err := envtest.Kubectl(t, "get", "riskpolicy", "-n", p.Namespace, "-o", "wide")
	const expected = "NAME SWITCH ENFORCED BUDGET ALLOCATED EXPOSURE TODAY PNL AGE " +
		"LOST-24H MAX-24H LOST-TOTAL MAX-TOTAL RESERVED LEFT ROOM-BACK default Flatten True 5000 4000 752.1 -12.4 41.7 "
	found := strings.Join(strings.Fields(stdout), " ")
	if err != nil || !strings.HasPrefix(found, expected) || !strings.HasSuffix(found, " 12 30 41 150 6.5 11.5") {
		t.Errorf("expected %q, an age and the losses, found %q, %v: %s", expected, found, err, stderr)
	}
}

func TestOnlyARiskOfficerWritesAPolicy(t *testing.T) {
	text, err := os.ReadFile("../../config/crd/user_roles.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var readers, writers []string
	for document := range strings.SplitSeq(string(text), "\n---\n") {
		var role rbacv1.ClusterRole
		if err := yaml.UnmarshalStrict([]byte(document), &role); err != nil {
			t.Fatal(err)
		}
		for _, rule := range role.Rules {
			if !slices.Contains(rule.Resources, v1alpha1.RiskPolicyResource) {
				continue
			}
			if slices.Equal(rule.Verbs, []string{"get", "list", "watch"}) {
				readers = append(readers, role.Name)
			} else if writers = append(writers, role.Name); len(role.Labels) > 0 {
				t.Errorf("%s writes policies: expected no label that aggregates it, found %v", role.Name, role.Labels)
			}
		}
	}
	found := fmt.Sprint(readers, writers)
	expected := "[taudaemon-viewer taudaemon-editor] [taudaemon-risk-officer]"
	if found != expected {
		t.Errorf("readers and writers: expected %s, found %s", expected, found)
	}
}

func FuzzParseControl(f *testing.F) {
	for _, seed := range []string{
		"", "7 pause", "8 halt an audit", "9 resume m1,q4", "resume", "9 resume", "99999999999999999999 pause",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		v, err := v1alpha1.ParseControl(value)
		if err != nil || value == "" {
			if v != (v1alpha1.ControlRequest{}) {
				t.Errorf("%q: want no command, got %+v", value, v)
			}
			return
		}
		if again, err := v1alpha1.ParseControl(v.String()); err != nil || again != v {
			t.Errorf("%q: want %+v again, got %+v, %v", value, v, again, err)
		}
	})
}

func TestPolicyMayHaveWholeNumbers(t *testing.T) {
	c := envtest.Client(t)
	ns := envtest.Namespace(t)
	obj := &unstructured.Unstructured{}
	const text = "spec: {budget: 5000, allocations: [{name: a, market: A/USD, secretRef: {name: a}, capital: 5000}]}"
	if err := yaml.UnmarshalStrict([]byte(text), &obj.Object); err != nil {
		t.Fatal(err)
	}
	obj.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("RiskPolicy"))
	obj.SetNamespace(ns)
	obj.SetName(v1alpha1.RiskPolicyName)
	if err := c.Create(t.Context(), obj, strict); err != nil {
		t.Fatal(err)
	}
	var p v1alpha1.RiskPolicy
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(obj), &p); err != nil {
		t.Fatal(err)
	}
	if p.Spec.Budget != "5000" || p.Spec.Allocations[0].Capital != "5000" {
		t.Errorf("expected a budget and a capital of 5000, found %+v", p.Spec)
	}
}
