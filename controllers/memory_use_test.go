package controllers

import (
	"encoding/json"
	"fmt"
	"maps"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	"github.com/taudaemon/taudaemon/controllers/status"
	"github.com/taudaemon/taudaemon/controllers/witness"
)

// TestAgentTakesLittleOfTheOperatorsMemory measures all that the operator keeps of each agent:
// the objects in its cache, and what it remembers.
func TestAgentTakesLittleOfTheOperatorsMemory(t *testing.T) {
	const (
		agents = 500
		most   = 30 << 10
	)
	encoded := cachedObjects(t)
	w := withUnwrittenHead(t)
	remembered := w.r.memories.get(w.key(agentName), w.resource().UID)
	unwritten, err := json.Marshal(remembered.Unwritten)
	w.must(err)
	kept := make([]any, 0, agents*len(encoded))
	r := &TauDaemonReconciler{}
	before := heap()
	for i := range agents {
		for _, object := range encoded {
			into := object.kind()
			if err := json.Unmarshal(object.json, into); err != nil {
				t.Fatal(err)
			}
			into.SetNamespace(fmt.Sprint("team-", i))
			transform := slim
			if _, is := into.(*v1alpha1.TauDaemon); is {
				transform = slimTauDaemon
			}
			cached, err := transform(into)
			if err != nil {
				t.Fatal(err)
			}
			kept = append(kept, cached)
		}
		key := types.NamespacedName{Namespace: fmt.Sprint("team-", i), Name: agentName}
		m := remembered // what a real reconcile has left, with copies of all that it points to
		m.Compared = maps.Clone(m.Compared)
		m.Unwritten = nil
		w.must(json.Unmarshal(unwritten, &m.Unwritten))
		r.memories.put(key, m)
		r.trails.of.Store(key, make(witness.Trail, 32))
	}
	if remembered.Rendered.Apply != nil || remembered.Files.Specs.Own != 0 {
		t.Error("the memory has a whole template or specs, which this test does not copy")
	}
	each := (heap() - before) / agents
	runtime.KeepAlive(kept)
	runtime.KeepAlive(r)
	t.Logf("%.1f KiB an agent", float64(each)/1024)
	if each > most {
		t.Errorf("expected at most %d KiB an agent, found %d", most>>10, each>>10)
	}
}

func TestHugeResourceTakesLittleOfTheCache(t *testing.T) {
	const most = 64 << 10
	keys := map[string]string{}
	for i := range 50_000 {
		keys[fmt.Sprint(i)] = ""
	}
	for name, inflate := range map[string]func(*v1alpha1.TauDaemon){
		"affinity":    func(td *v1alpha1.TauDaemon) { withEmptyTerms(100_000)(&td.Spec) },
		"annotations": func(td *v1alpha1.TauDaemon) { td.Annotations = keys },
		"finalizers":  func(td *v1alpha1.TauDaemon) { td.Finalizers = make([]string, 100_000) },
		"owners":      func(td *v1alpha1.TauDaemon) { td.OwnerReferences = make([]metav1.OwnerReference, 10_000) },
		"a command": func(td *v1alpha1.TauDaemon) {
			td.Annotations = map[string]string{v1alpha1.AnnotationVerb: strings.Repeat("a", 250_000)}
		},
	} {
		td := &v1alpha1.TauDaemon{}
		inflate(td)
		encoded, err := json.Marshal(td)
		if err != nil {
			t.Fatal(err)
		}
		var cached [4]v1alpha1.TauDaemon
		before := heap()
		for i := range cached {
			if err := json.Unmarshal(encoded, &cached[i]); err != nil {
				t.Fatal(err)
			}
			if _, err := slimTauDaemon(&cached[i]); err != nil {
				t.Fatal(err)
			}
		}
		if each := (int(heap()) - int(before)) / len(cached); each > most {
			t.Errorf("%s: expected at most %d KiB in the cache, found %d", name, most>>10, each>>10)
		}
		runtime.KeepAlive(&cached)
		runtime.KeepAlive(encoded)
	}
}

// The daemon fills one text after the other, because the status keeps some of each report.
func TestHostileReportsKeepTheStatusSmall(t *testing.T) {
	const most = 64 << 10
	s := plantest.New(t)
	honest, err := json.Marshal(s.Report)
	if err != nil {
		t.Fatal(err)
	}
	members := []string{
		`"message":%q`, `"reason":%q`, `"decision":%q`, `"preflight":"PreflightWarning","preflightFindings":%q`,
		`"position":{"quantity":"1","cost":%q}`, `"losses":{"maxTotalLoss":%q}`, `"specs":{"digest":%q}`,
		`"exchangeStop":{"state":%q}`, `"unresolvedOrder":{"id":%q}`, `"verb":{"incident":"m1","leftOrder":%q}`,
		`"quarantine":{"active":true,"incident":%q}`, `"buyRequest":{"id":%q}`, `"approval":{"response":%q}`,
		`"policy":{"message":%q}`, `"archive":{"error":%q}`, `"sources":{"excluded":%q}`, `"settingWarnings":[%q]`,
		`"healthy":false,"anomaly":{"code":%q}`, `"blocks":[{"kind":"Pause","code":%q}]`,
		`"problems":[{"code":"A","since":"2026-01-01T00:00:00Z","detail":%q}]`,
	}
	largest := 0
	for _, size := range []int{3500, v1alpha1.MaxReportBytes - len(honest) - 100} {
		for _, phase := range []v1alpha1.Phase{v1alpha1.PhaseRunning, v1alpha1.PhaseHalted} {
			for _, member := range members {
				s.Encoded = fmt.Sprintf(`%s,"phase":%q,`+member+"}", honest[:len(honest)-1], phase,
					strings.Repeat("A", size))
				o := s.Observed()
				s.TD.Status = *status.Compute(o, plan.Decide(o), status.Result{})
				stored, _ := json.Marshal(s.TD.Status)
				largest = max(largest, len(stored))
				if len(stored) > most {
					t.Errorf("%s: expected a status of at most %d bytes, found %d", member, most, len(stored))
				}
				if refused := validation.ValidateConditions(s.TD.Status.Conditions, nil); len(refused) > 0 {
					t.Errorf("%s: expected valid conditions, found %.300v", member, refused)
				}
			}
		}
	}
	t.Logf("the largest status has %d bytes", largest)
}

func TestListOfTinyEntriesIsNotDecoded(t *testing.T) {
	const most = 256 << 10
	for member, entry := range map[string]string{
		`"blocks":[%s{}]`: "{},", `"problems":[%s{}]`: "{},", `"settingWarnings":[%s""]`: `"",`,
		`"proof":{"hashes":[%s""]}`: `"",`, `"specs":{"ruleFiles":[%s{}]}`: "{},",
	} {
		o := plantest.New(t).Observed()
		o.Lease.Annotations = map[string]string{
			v1alpha1.AnnotationReport: fmt.Sprintf(`{"version":1,"phase":"Running",`+member+"}",
				strings.Repeat(entry, 10_000)),
			v1alpha1.AnnotationTrades: "[" + strings.Repeat("{},", 10_000) + "{}]",
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		o.ObserveReport()
		new(trails).follow(o.Lease)
		status.Trading(o, &v1alpha1.TauDaemonStatus{})
		runtime.ReadMemStats(&after)
		used := after.TotalAlloc - before.TotalAlloc
		if used > most || o.ReportState.Verdict != plan.ReportUndecodable {
			t.Errorf("%s: expected an undecodable report and at most %d bytes allocated, found %s and %d",
				member, most, o.ReportState.Verdict, used)
		}
	}
}

func TestPaddedLeaseKeepsOnlyItsReportInTheCache(t *testing.T) {
	owner := metav1.NewControllerRef(plantest.New(t).TD, v1alpha1.GroupVersion.WithKind("TauDaemon"))
	want := metav1.ObjectMeta{
		Annotations:     map[string]string{v1alpha1.AnnotationReport: "{}"},
		Labels:          map[string]string{desired.LabelAccount: "a"},
		OwnerReferences: []metav1.OwnerReference{*owner},
	}
	lease := &coordinationv1.Lease{ObjectMeta: *want.DeepCopy()}
	for i := range 10_000 {
		lease.Annotations[fmt.Sprint(i)] = ""
		lease.Labels[fmt.Sprint(i)] = ""
		lease.Finalizers = append(lease.Finalizers, "")
		lease.OwnerReferences = append(lease.OwnerReferences, metav1.OwnerReference{})
	}
	cached, err := slim(lease)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, cached.(*coordinationv1.Lease).ObjectMeta); diff != "" {
		t.Errorf("metadata (-want +got):\n%.2000s", diff)
	}
}

type cachedObject struct {
	json []byte
	kind func() client.Object
}

// cachedObjects returns all objects of a running agent, as the API server sends them.
func cachedObjects(t *testing.T) (all []cachedObject) {
	t.Helper()
	s := plantest.New(t)
	plantest.OnKraken("kraken")(&s.TD.Spec)
	s.Running = s.TD.Spec.DeepCopy()
	s.Shows(plantest.LedgerBook(), 20)
	o := s.Observed()
	s.TD.Status = *status.Compute(o, plan.Decide(o), status.Result{})
	set, err := desired.BuildStatefulSet(s.TD, desired.ChildName(s.TD.Name), o.Wanted.Template, 1)
	if err != nil {
		t.Fatal(err)
	}
	set.WithAnnotations(map[string]string{
		desired.AnnotationInputs: plan.InputsOf(s.TD, &plan.UserFiles{}).String(),
	})
	anchors, err := desired.EncodeAnchors(desired.Anchors{"live-ETH-USD": {LedgerReport: *s.TD.Status.Ledger}})
	if err != nil {
		t.Fatal(err)
	}
	pod := &corev1.Pod{ObjectMeta: *s.Pod.ObjectMeta.DeepCopy(), Status: s.Pod.Status}
	pod.OwnerReferences = []metav1.OwnerReference{
		*metav1.NewControllerRef(&appsv1.StatefulSet{}, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))}
	lease := o.Lease.DeepCopy()
	lease.Name = desired.ChildName(agentName)
	lease.OwnerReferences = []metav1.OwnerReference{
		*metav1.NewControllerRef(s.TD, v1alpha1.GroupVersion.WithKind("TauDaemon"))}
	claim := desired.BuildVolumeClaim(s.TD, desired.ChildName(s.TD.Name), nil).
		WithAnnotations(map[string]string{desired.AnnotationAnchors: anchors})
	for _, object := range []struct {
		content any
		kind    func() client.Object
	}{
		{s.TD, func() client.Object { return &v1alpha1.TauDaemon{} }},
		{desired.BuildServiceAccount(s.TD), func() client.Object { return &corev1.ServiceAccount{} }},
		{desired.BuildRole(s.TD), func() client.Object { return &rbacv1.Role{} }},
		{desired.BuildRoleBinding(s.TD), func() client.Object { return &rbacv1.RoleBinding{} }},
		{desired.BuildService(s.TD, *set.Name, nil), func() client.Object { return &corev1.Service{} }},
		{desired.BuildNetworkPolicy(s.TD, o.Wanted.Addresses(), desired.Network{}, nil),
			func() client.Object { return &networkingv1.NetworkPolicy{} }},
		{o.Wanted.ConfigMap, func() client.Object { return &corev1.ConfigMap{} }},
		{set, func() client.Object { return &appsv1.StatefulSet{} }},
		{claim, func() client.Object { return &corev1.PersistentVolumeClaim{} }},
		{lease, func() client.Object { return &coordinationv1.Lease{} }},
		{pod, func() client.Object { return &corev1.Pod{} }},
	} {
		encoded, err := json.Marshal(object.content)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, cachedObject{encoded, object.kind})
	}
	return all
}

func TestCacheKeepsTheAgeOfAServiceAccount(t *testing.T) {
	td := plantest.New(t).TD
	account := &corev1.ServiceAccount{
		ObjectMeta: metav1.ObjectMeta{
			CreationTimestamp: metav1.Unix(1, 0),
			OwnerReferences: []metav1.OwnerReference{
				*metav1.NewControllerRef(td, v1alpha1.GroupVersion.WithKind("TauDaemon")),
			},
		},
	}
	cached, err := slim(account)
	if err != nil || cached.(client.Object).GetCreationTimestamp() != account.CreationTimestamp {
		t.Errorf("expected the creation time, by which a lost token is found; found %+v, %v", cached, err)
	}
}
