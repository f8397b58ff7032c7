package gitops

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/fluxcd/pkg/apis/kustomize"
	"github.com/fluxcd/pkg/runtime/cel"
	lua "github.com/yuin/gopher-lua"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
)

const config = "../../../../config/health/"

// argoCD is Argo CD's word for what kstatus calls otherwise.
var argoCD = map[status.Status]string{
	status.InProgressStatus: "Progressing", status.CurrentStatus: "Healthy", status.FailedStatus: "Degraded",
}

// TestEveryToolJudgesAStateAlike has each tool judge a TauDaemon in each of its states.
func TestEveryToolJudgesAStateAlike(t *testing.T) {
	flux := fluxsEvaluator(t, "TauDaemon")
	script := argoCDsScript(t, "TauDaemon")
	for state, want := range map[string]status.Status{
		"no-operator":     status.InProgressStatus,
		"unseen-edit":     status.InProgressStatus,
		"pending":         status.InProgressStatus,
		"running":         status.CurrentStatus,
		"quarantined":     status.CurrentStatus,
		"suspended":       status.CurrentStatus,
		"update-held":     status.CurrentStatus,
		"apply-failed":    status.InProgressStatus,
		"live-to-paper":   status.InProgressStatus,
		"stalled":         status.FailedStatus,
		"halted":          status.FailedStatus,
		"strategy-starts": status.InProgressStatus,
		"strategy-down":   status.FailedStatus,
		"report-too-old":  status.InProgressStatus,
		// A rename leaves these two.
		"deleted-holder":    status.InProgressStatus,
		"waiting-successor": status.FailedStatus,
		// The first one still guards its position, so it must not hold up a sync.
		"suspended-holder": status.CurrentStatus,
		"stopped-holder":   status.FailedStatus,
	} {
		t.Run(state, func(t *testing.T) {
			td := &unstructured.Unstructured{}
			decode(t, filepath.Join("testdata", state+".yaml"), &td.Object)
			if got, err := status.Compute(td); err != nil || got.Status != want {
				t.Errorf("kstatus: expected %s, found %+v, error %v", want, got, err)
			}
			// Flux has a copy of kstatus.
			if got, err := flux.Evaluate(t.Context(), td); err != nil || string(got.Status) != string(want) {
				t.Errorf("Flux: expected %s, found %+v, error %v", want, got, err)
			}
			if got, message := argoCDsHealth(t, script, td); got != argoCD[want] || message == "" {
				t.Errorf("Argo CD: expected %s with a message, found %q with %q", argoCD[want], got, message)
			}
		})
	}
}

func TestPolicyIsHealthyOnceItIsEnforced(t *testing.T) {
	flux := fluxsEvaluator(t, "RiskPolicy")
	script := argoCDsScript(t, "RiskPolicy")
	for seen, want := range map[string]status.Status{
		`{observedGeneration: -1}`: status.InProgressStatus,
		`{observedGeneration: 1, conditions: [{type: Enforced, status: "True", message: m}]}`:  status.InProgressStatus,
		`{observedGeneration: 2, conditions: [{type: Enforced, status: "False", message: m}]}`: status.InProgressStatus,
		`{observedGeneration: 2, conditions: [{type: Enforced, status: "True", message: m}]}`:  status.CurrentStatus,
	} {
		policy := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("kind: RiskPolicy\nmetadata: {generation: 2}\nstatus: "+seen),
			&policy.Object); err != nil {
			t.Fatal(err)
		}
		if got, err := flux.Evaluate(t.Context(), policy); err != nil || string(got.Status) != string(want) {
			t.Errorf("Flux, %s: expected %s, found %+v, error %v", seen, want, got, err)
		}
		if got, message := argoCDsHealth(t, script, policy); got != argoCD[want] || message == "" {
			t.Errorf("Argo CD, %s: expected %s with a message, found %q with %q", seen, argoCD[want], got, message)
		}
	}
}

func decode(t *testing.T, file string, into any) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err == nil {
		err = yaml.Unmarshal(text, into)
	}
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
}

func fluxsEvaluator(t *testing.T, kind string) *cel.StatusEvaluator {
	t.Helper()
	var kustomization struct {
		Spec struct {
			HealthCheckExprs []kustomize.CustomHealthCheck `json:"healthCheckExprs"`
		} `json:"spec"`
	}
	decode(t, config+"flux.yaml", &kustomization)
	checks := kustomization.Spec.HealthCheckExprs
	i := slices.IndexFunc(checks, func(c kustomize.CustomHealthCheck) bool { return c.Kind == kind })
	if i < 0 {
		t.Fatalf("expected a health check for %s, found none", kind)
	}
	evaluator, err := cel.NewStatusEvaluator(&checks[i].HealthCheckExpressions)
	if err != nil {
		t.Fatal(err)
	}
	return evaluator
}

func argoCDsScript(t *testing.T, kind string) string {
	t.Helper()
	var settings struct {
		Data map[string]string `json:"data"`
	}
	decode(t, config+"argocd.yaml", &settings)
	return settings.Data["resource.customizations.health.taudaemon.io_"+kind]
}

// argoCDsHealth runs the script with the libraries that Argo CD gives to a script from its
// settings: the basic one and that for tables.
func argoCDsHealth(t *testing.T, script string, td *unstructured.Unstructured) (health, message string) {
	t.Helper()
	l := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer l.Close()
	for name, open := range map[string]lua.LGFunction{lua.BaseLibName: lua.OpenBase, lua.TabLibName: lua.OpenTable} {
		if err := l.CallByParam(lua.P{Fn: l.NewFunction(open), Protect: true}, lua.LString(name)); err != nil {
			t.Fatal(err)
		}
	}
	l.SetGlobal("obj", luaValue(l, td.Object))
	if err := l.DoString(script); err != nil {
		t.Fatalf("Argo CD's script: %v", err)
	}
	answer, is := l.Get(-1).(*lua.LTable)
	if !is {
		t.Fatalf("Argo CD's script: expected a table, found %s", l.Get(-1).Type())
	}
	return lua.LVAsString(answer.RawGetString("status")), lua.LVAsString(answer.RawGetString("message"))
}

func luaValue(l *lua.LState, value any) lua.LValue {
	switch value := value.(type) {
	case map[string]any:
		table := l.NewTable()
		for key, item := range value {
			table.RawSetString(key, luaValue(l, item))
		}
		return table
	case []any:
		table := l.NewTable()
		for _, item := range value {
			table.Append(luaValue(l, item))
		}
		return table
	case string:
		return lua.LString(value)
	case bool:
		return lua.LBool(value)
	case int64:
		return lua.LNumber(value)
	case float64:
		return lua.LNumber(value)
	default:
		return lua.LNil
	}
}
