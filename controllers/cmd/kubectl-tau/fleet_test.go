package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name, Namespace: "agents"} }

// live returns a running Live agent whose status has a report of that age.
func live(name string, age time.Duration) *v1alpha1.TauDaemon {
	td := &v1alpha1.TauDaemon{ObjectMeta: named(name)}
	// A slow machine must not expire a report.
	td.Spec.Mode = v1alpha1.ModeLive
	td.Spec.Tick.Deadline = "150s"
	td.Status = v1alpha1.TauDaemonStatus{
		State:      v1alpha1.StateRunning,
		Mode:       v1alpha1.ModeLive,
		Position:   &v1alpha1.PositionReport{Quantity: "2"},
		Daemon:     &v1alpha1.DaemonStatus{ReportTime: &metav1.Time{Time: time.Now().Add(-age)}},
		Conditions: []metav1.Condition{{Type: v1alpha1.ConditionHealthy, Status: metav1.ConditionTrue}},
	}
	return td
}

// leaseOf returns an agent's Lease with the report of a running, flat daemon, edited by change.
func leaseOf(t *testing.T, name string, change func(*v1alpha1.Report)) *coordinationv1.Lease {
	t.Helper()
	r := &v1alpha1.Report{
		PodUID:    "pod",
		BootID:    "boot",
		UnixMilli: time.Now().UnixMilli(),
		Phase:     v1alpha1.PhaseRunning,
		Position:  v1alpha1.PositionReport{Quantity: "0"},
	}
	change(r)
	encoded, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	lease := &coordinationv1.Lease{ObjectMeta: named(desired.ChildName(name))}
	lease.Labels = map[string]string{desired.LabelName: name}
	lease.Annotations = map[string]string{v1alpha1.AnnotationReport: string(encoded)}
	lease.Spec.HolderIdentity = new(r.PodUID + "/boot")
	return lease
}

func clusterOf(t *testing.T, funcs interceptor.Funcs, objects ...client.Object) plugin {
	t.Helper()
	return plugin{
		namespace: "agents",
		client: fake.NewClientBuilder().WithScheme(envtest.Scheme(t)).WithObjects(objects...).
			WithInterceptorFuncs(funcs).Build(),
	}
}

// expect runs a command. Its output, warnings and error must contain each text.
func expect(t *testing.T, p plugin, command string, succeeds bool, texts ...string) string {
	t.Helper()
	var out strings.Builder
	root := newRoot(&p)
	root.SetOut(&out)
	root.SetErr(&out)
	root.SetArgs(strings.Fields(command))
	err := root.ExecuteContext(t.Context())
	all := fmt.Sprint(out.String(), err)
	plain.Check(t, all)
	if (err == nil) != succeeds {
		t.Errorf("%s: expected success %t, found:\n%s", command, succeeds, all)
	}
	for _, text := range texts {
		if !strings.Contains(all, text) {
			t.Errorf("%s: expected %q, found:\n%s", command, text, all)
		}
	}
	return all
}

func riskPolicy() *v1alpha1.RiskPolicy {
	policy := &v1alpha1.RiskPolicy{ObjectMeta: named(v1alpha1.RiskPolicyName)}
	policy.UID = "policy"
	return policy
}

// farIncident is later than any that the plugin begins.
const farIncident = 1 << 39

func saw(s v1alpha1.KillSwitch) *v1alpha1.PolicyReport {
	return &v1alpha1.PolicyReport{
		UID:        "policy",
		KillSwitch: s,
		Incident:   farIncident,
		Verdict:    v1alpha1.PolicyCompliant,
	}
}

func TestKillSwitchIsConfirmedByEachDaemonsLease(t *testing.T) {
	type report = v1alpha1.Report
	const no = "NOT CONFIRMED, as "
	for name, c := range map[string]struct {
		change         func(*report)
		pause, flatten string
	}{
		"flat": {func(*report) {}, "confirmed, flat", "confirmed, flat"},
		"holding": {func(r *report) { r.Position.Quantity = "2" }, "confirmed, position 2",
			no + "it buys nothing and is selling"},
		"an open order": {func(r *report) { r.OpenIntent = true }, "confirmed, position unknown",
			no + "it buys nothing and is selling"},
		"stopped": {func(r *report) {
			r.Phase = v1alpha1.PhaseStopped
			r.Policy = nil
			r.UnixMilli = 0
		}, "is stopped, flat", "is stopped, flat"},
		"halted": {func(r *report) {
			r.Phase = v1alpha1.PhaseHalted
			r.Position.Quantity = "2"
		},
			"is halted, position 2", no + "it is halted, so it can't sell"},
		"not seen": {func(r *report) { r.Policy.KillSwitch = "" },
			no + "its daemon has not reported the change", no},
		"another policy": {func(r *report) { r.Policy.UID = "deleted" },
			no + "its daemon has not reported the change", no},
		"unreadable": {func(r *report) { r.Policy.Verdict = v1alpha1.PolicyUnreadable },
			no + "its daemon can't read", no},
		"an old image":  {func(r *report) { r.Policy = nil }, no + "its daemon reports no policy", no},
		"silent":        {func(r *report) { r.UnixMilli -= 3_600_000 }, no + "its daemon has not reported for 1h", no},
		"a predecessor": {func(r *report) { r.BootID = "earlier" }, no + "the holder of Lease eth-taud", no},
	} {
		for s, want := range map[v1alpha1.KillSwitch]string{
			v1alpha1.KillSwitchPause:   c.pause,
			v1alpha1.KillSwitchFlatten: c.flatten,
		} {
			t.Run(name+"/"+string(s), func(t *testing.T) {
				// The statuses are an hour old, as without an operator.
				p := clusterOf(t, interceptor.Funcs{}, riskPolicy(), live("eth", time.Hour), live("btc", time.Hour),
					&v1alpha1.TauDaemon{ObjectMeta: named("paper")},
					leaseOf(t, "eth", func(r *report) { r.Policy = saw(s); c.change(r) }),
					leaseOf(t, "btc", func(r *report) { r.Policy = saw(s) }))
				texts := []string{"is " + string(s), "eth: " + want, "btc: confirmed"}
				confirmed := !strings.HasPrefix(want, no)
				if !confirmed {
					texts = append(texts, "stored, but: not confirmed within 1ms by eth")
				}
				all := expect(t, p, "kill-switch --wait=1ms "+string(s), confirmed, texts...)
				if strings.Contains(all, "paper") {
					t.Errorf("expected no line about a paper agent, found:\n%s", all)
				}
			})
		}
	}
}

func TestKillSwitchIsSetShownAndLifted(t *testing.T) {
	expect(t, clusterOf(t, interceptor.Funcs{}), "kill-switch Flatten", false, "no RiskPolicy", "flatten --all")
	expect(t, clusterOf(t, interceptor.Funcs{}, riskPolicy()), "kill-switch", true, "is not set", "no Live agent")
	p := clusterOf(t, interceptor.Funcs{}, riskPolicy(), live("eth", 0),
		leaseOf(t, "eth", func(r *v1alpha1.Report) { r.Policy = saw("") }))
	expect(t, p, "kill-switch flatten --wait=0", true)
	expect(t, p, "kill-switch of", false, "expected Pause, Flatten or Off")
	expect(t, p, "kill-switch", true, "is Flatten", "eth: NOT CONFIRMED")
	expect(t, p, "kill-switch Off", true, "is Off", "eth: confirmed")
	expect(t, p, "kill-switch lift", false, "now Off")

	// The annotation is lost, and only the daemon knows the incident.
	p = clusterOf(t, interceptor.Funcs{}, riskPolicy(), live("eth", 0),
		leaseOf(t, "eth", func(r *v1alpha1.Report) { r.Policy = saw("Pause") }))
	expect(t, p, "kill-switch", true, "Pause is still latched as incident 549755813888")
	expect(t, p, "kill-switch Off --wait=0", true)
	policy, err := p.policy(t.Context())
	if err != nil || policy.Annotations[v1alpha1.AnnotationKillSwitch] != "Off 549755813888" {
		t.Errorf("expected an Off that names the incident, found %+v, %v", policy, err)
	}

	unstarted := live("new", 0)
	unstarted.Status = v1alpha1.TauDaemonStatus{}
	p = clusterOf(t, interceptor.Funcs{}, riskPolicy(), live("eth", 0), unstarted)
	expect(t, p, "kill-switch Pause --wait=1ms", false, "new: has not started",
		"eth: NOT CONFIRMED, as its Lease has no report")
}

func TestFlattenIsNotConfirmedForAPositionThatItsAgentLeftBehind(t *testing.T) {
	policy := riskPolicy()
	eth := live("eth", 0)
	sol := live("sol", 0)
	eth.Spec.Market = "ETH/USD"
	sol.Spec.Market = "DOGE/USD"
	policy.Status.Agents = []v1alpha1.PolicyAgent{{Name: "unused"}}
	for name, market := range map[string]string{"eth": "ETH/USD", "btc": "BTC/USD", "sol": "SOL/USD"} {
		policy.Status.Agents = append(policy.Status.Agents,
			v1alpha1.PolicyAgent{Name: name, Market: market, PolicyFigures: v1alpha1.PolicyFigures{Exposure: "750"}})
	}
	flat := func(r *v1alpha1.Report) { r.Policy = saw(v1alpha1.KillSwitchFlatten) }
	expect(t, clusterOf(t, interceptor.Funcs{}, policy, eth, sol, leaseOf(t, "eth", flat), leaseOf(t, "sol", flat)),
		"kill-switch Flatten --wait=1ms", false, "eth: confirmed, flat",
		"btc: NOT CONFIRMED, as no daemon can sell its position in BTC/USD", "within 1ms by btc, sol")
}

func TestKillSwitchWaitsForALateAgent(t *testing.T) {
	reads := 0
	p := clusterOf(t, interceptor.Funcs{
		Get: func(
			ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption,
		) error {
			if _, lease := o.(*coordinationv1.Lease); lease {
				if reads++; reads == 1 {
					return errors.New("timeout")
				}
			}
			return c.Get(ctx, key, o)
		},
	}, riskPolicy(), live("eth", 0), leaseOf(t, "eth", func(r *v1alpha1.Report) {
		r.Policy = saw(v1alpha1.KillSwitchFlatten)
	}))
	expect(t, p, "kill-switch Flatten --wait=1m", true, "eth: confirmed")
}

func TestWithoutAccessToLeasesOnlyACurrentStatusConfirms(t *testing.T) {
	current := live("eth", 0)
	old := live("btc", time.Hour)
	current.Status.Policy = saw(v1alpha1.KillSwitchPause)
	old.Status.Policy = saw(v1alpha1.KillSwitchPause)
	p := clusterOf(t, interceptor.Funcs{
		Get: func(
			ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption,
		) error {
			if _, lease := o.(*coordinationv1.Lease); lease {
				return apierrors.NewForbidden(coordinationv1.Resource("leases"), key.Name, errors.New("no role"))
			}
			return c.Get(ctx, key, o)
		},
	}, riskPolicy(), current, old)
	expect(t, p, "kill-switch Pause --wait=1ms", false, "eth: confirmed, position 2",
		"btc: NOT CONFIRMED, as its status has no current report")
}

func TestBatchContinuesPastAFailureAndHasAResultForEachAgent(t *testing.T) {
	var agents []client.Object
	for name, desk := range map[string]string{"ada": "a", "btc": "a", "eth": "a", "sol": "b"} {
		td := live(name, 0)
		td.Labels = map[string]string{"desk": desk}
		agents = append(agents, td)
	}
	p := clusterOf(t, interceptor.Funcs{
		Patch: func(
			ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, _ ...client.PatchOption,
		) error {
			if o.GetName() == "ada" {
				return errors.New("denied by a webhook")
			}
			if err := c.Patch(ctx, o, patch); err != nil {
				return err
			}
			td := o.DeepCopyObject().(*v1alpha1.TauDaemon)
			responds(true)(td)
			return c.Update(ctx, td)
		},
	}, agents...)
	expect(t, p, "flatten -l desk=a", false, "ada FAILED: denied by a webhook", "btc: took flatten",
		"eth: took flatten", "failed for 1 of 3 agents: ada")
	if all := expect(t, p, "status -l desk=b", true, "sol ", "Running"); strings.Contains(all, "eth") {
		t.Errorf("expected only sol, found:\n%s", all)
	}
	expect(t, p, "resume --all", true, "ada skipped: ", "btc: took resume m1", "eth: took resume m1", "sol skipped: ")
	for _, command := range []string{
		"flatten", "flatten eth --all", "halt --all -l desk=a", "pause eth btc", "pause --selector=",
	} {
		expect(t, p, command, false, "expected exactly one of NAME")
	}
	expect(t, p, "flatten -l desk=c", false, "no TauDaemon is selected")
	expect(t, p, "flatten -l desk=(", false, "--selector")
	expect(t, p, "resume --all --incident=q1", false, "were all set")
}

func TestStaleStatusIsMarked(t *testing.T) {
	unknown := live("ada", time.Hour) // the operator runs, and the daemon does not
	unknown.Status.State = v1alpha1.StateUnknown
	unknown.Status.Conditions[0].Status = metav1.ConditionUnknown
	p := clusterOf(t, interceptor.Funcs{}, live("eth", time.Hour), live("btc", 0), unknown)
	for _, command := range []string{"status eth", "why eth"} {
		expect(t, p, command, true, "eth: Running (stale)", "no operator has updated",
			"kubectl exec -n agents eth-taud-0 -- /taud flatten")
	}
	all := expect(t, p, "status", true, "Running (stale)", "no operator has updated")
	if strings.Count(all, "stale") != 1 {
		t.Errorf("expected only eth to be stale, found:\n%s", all)
	}
}

func TestFlattenWithoutAnOperatorSellsInThePod(t *testing.T) {
	for name, c := range map[string]struct{ age, silence time.Duration }{
		"a stale status": {time.Hour, time.Hour},
		"no response":    {0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			commands := make(chan string, 9)
			p := withPod(t, live("eth", c.age), func(command string) string {
				commands <- command
				return `{"done":true,"text":"nothing is held"}`
			})
			p.silence = c.silence
			expect(t, *p, "flatten eth --wait=5m", true, "the operator has not delivered", "eth: nothing is held")
			td, err := p.agent(t.Context(), "eth")
			if err != nil {
				t.Fatal(err)
			}
			serial := strings.TrimSuffix(td.Annotations[v1alpha1.AnnotationVerb], " flatten")
			if len(commands) != 1 || <-commands != "/taud flatten --json --serial="+serial {
				t.Errorf("expected one flatten in the pod with the serial %s, found other commands", serial)
			}
		})
	}
	p := clusterOf(t, interceptor.Funcs{}, live("eth", time.Hour))
	expect(t, p, "flatten eth --wait=1ms", false, "eth has no pod",
		"kubectl exec -n agents eth-taud-0 -- /taud flatten", "remains in effect")
	expect(t, p, "halt eth --wait=0", true, "no operator is responding", "/taud halt")
	expect(t, p, "resume eth", false, "has not taken the last command")
}

func TestRestartReplacesPodsUntilOneDoesNotReturn(t *testing.T) {
	pod := func(name, uid string) *corev1.Pod {
		pod := &corev1.Pod{ObjectMeta: named(desired.PodName(name))}
		pod.UID = types.UID(uid)
		return pod
	}
	suspended := live("ada", 0)
	suspended.Spec.Suspend = true
	for _, c := range []struct {
		next    v1alpha1.Phase // of the next daemon, or "" if there is none
		deleted int
		texts   []string
	}{
		{v1alpha1.PhaseRunning, 2, []string{"btc: restarted", "eth: restarted", "ada skipped: "}},
		{v1alpha1.PhaseHalted, 1, []string{"the new daemon is Halted", "not restarted, because"}},
		{"", 1, []string{"no new daemon has reported", "not restarted, because"}},
	} {
		deleted := 0
		p := clusterOf(t, interceptor.Funcs{
			Delete: func(ctx context.Context, k client.WithWatch, o client.Object, _ ...client.DeleteOption) error {
				name := strings.TrimSuffix(o.GetName(), "-taud-0")
				if deleted++; c.next == "" {
					return k.Delete(ctx, o)
				}
				lease := leaseOf(t, name, func(r *v1alpha1.Report) {
					r.PodUID = "next"
					r.Phase = c.next
				})
				return errors.Join(k.Delete(ctx, o), k.Delete(ctx, lease), k.Create(ctx, pod(name, "next")),
					k.Create(ctx, lease))
			},
		}, suspended, live("btc", 0), live("eth", 0), pod("btc", "pod"), pod("eth", "pod"), setOf("btc"), setOf("eth"),
			leaseOf(t, "btc", func(*v1alpha1.Report) {}), leaseOf(t, "eth", func(*v1alpha1.Report) {}))
		if expect(t, p, "restart --all --wait=1ms", c.next == v1alpha1.PhaseRunning, c.texts...); deleted != c.deleted {
			t.Errorf("next daemon %q: expected %d deleted pods, found %d", c.next, c.deleted, deleted)
		}
	}
}

func setOf(name string) *appsv1.StatefulSet {
	return &appsv1.StatefulSet{ObjectMeta: named(desired.ChildName(name))}
}
