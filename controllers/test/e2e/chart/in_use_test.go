package chart

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	finalizer = "taudaemon.io/flatten"
	inUse     = "ValidatingAdmissionPolicy 'taudaemon-in-use'"
	collector = "system:serviceaccount:kube-system:generic-garbage-collector"
	liveSpec  = `{mode: Live, market: ETH/USD, oracle: {exchanges: [Kraken]}, strategy: {signal: {}},
	  economics: {capital: "1000", tradeQuantity: "1"}, risk: {maxLossPerDay: "30", maxTotalLoss: "150"},
	  venue: {kraken: {secretRef: {name: kraken}}}}`
	abandon = `{"metadata":{"finalizers":null}}`
	suspend = `{"spec":{"suspend":true}}`
	// The parts of a status.
	ranLive  = `"mode":"Live","daemon":{"pod":"eth-taud-0"},`
	running  = `"state":"Running","observedGeneration":1,`
	stopped  = `"state":"Suspended","observedGeneration":2,`
	waiting  = `"state":"Stalled","observedGeneration":2,`
	flat     = `"position":{"quantity":"0"}`
	holding  = `"position":{"quantity":"0.5"}`
	needsAll = `"internal":{"needs":["persistentvolumeclaims/tau","secrets/feed","secrets/sealed"]},`
)

// floor is a namespace for Live agents under the policy taudaemon-in-use. The API server judges a request
// by its cache of the agents, so each expectation may take a moment.
type floor struct {
	*desk
	namespace *corev1.Namespace
}

func newFloor(t *testing.T, admin client.Client) *floor {
	f := &floor{&desk{T: t, admin: admin}, &corev1.Namespace{}}
	f.namespace.GenerateName = "floor-"
	f.create(f.namespace)
	return f
}

func (f *floor) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: f.namespace.Name, Name: name}
}

// liveAgent creates an agent with the operator's finalizer and that status.
func (f *floor) liveAgent(name, status string) *v1alpha1.TauDaemon {
	f.Helper()
	td := configtest.Resource(configtest.Manifest(liveSpec))
	td.ObjectMeta = f.named(name)
	td.Finalizers = []string{finalizer}
	f.check(f.admin.Create(f.Context(), td))
	f.Cleanup(func() {
		err := f.admin.Patch(context.Background(), td, merge(abandon))
		f.check(client.IgnoreNotFound(err))
	})
	f.check(f.admin.Status().Patch(f.Context(), td, merge(`{"status":{`+status+`}}`)))
	return td
}

func (f *floor) create(o client.Object) client.Object {
	f.Helper()
	f.check(f.admin.Create(f.Context(), o))
	return o
}

// expect waits until a request is refused with that text, or is admitted if the text is "".
func (f *floor) expect(request, refusal string, send func() error) {
	f.Helper()
	f.eventually(fmt.Sprintf("%s: the refusal %q", request, refusal), func() error {
		switch err := send(); {
		case refusal == "":
			return err
		case says(err, inUse) && says(err, refusal):
			return nil
		default:
			return errors.Join(errors.New("another answer"), err)
		}
	})
}

// deletes returns a dry run of a deletion.
func (f *floor) deletes(as client.Client, o client.Object, options ...client.DeleteOption) func() error {
	return func() error { return as.Delete(f.Context(), o, append(options, client.DryRunAll)...) }
}

// as returns the client of an administrator with that name.
func (f *floor) as(name string) client.Client {
	config := envtest.Config(f)
	config.Impersonate.UserName = name
	config.Impersonate.Groups = []string{"system:masters"}
	c, err := client.New(config, client.Options{Scheme: envtest.Scheme(f)})
	f.check(err)
	return c
}

// TestInUsePolicy checks that Kubernetes refuses to delete what a Live agent needs to guard a position.
func TestInUsePolicy(t *testing.T) {
	kubectl(t, "apply", "--server-side", "-k", "config/admission")
	for name, run := range map[string]func(*floor){
		"the status decides":             statusDecides,
		"what the pod needs is kept":     podsNeedsAreKept,
		"only the collector is held off": onlyTheCollectorIsHeldOff,
	} {
		t.Run(name, func(t *testing.T) { run(newFloor(t, envtest.Client(t))) })
	}
}

func statusDecides(f *floor) {
	const (
		holds    = "the Live agent eth holds 0.5 ETH on ETH/USD"
		mayHold  = "the Live agent eth may hold a position on ETH/USD"
		lastHeld = "the Live agent eth last held 0.5 ETH on ETH/USD"
		mayBuy   = "the Live agent eth held nothing on ETH/USD at its last report, but may have bought since"
		resume   = `{"spec":{"suspend":false}}`
		paper    = `{"spec":{"mode":"Paper"}}`
	)
	for _, c := range []struct {
		name, status string
		// edits are patches that follow the status. Each one that changes the spec adds a generation.
		edits   []string
		deleted bool
		// refusal is that for the namespace, for orphans and for the venue's Secret.
		refusal string
	}{
		{name: "a holder", status: ranLive + running + holding, refusal: holds},
		{name: "flat", status: ranLive + running + flat, refusal: mayBuy},
		{
			name:    "a silent holder",
			status:  ranLive + `"position":{"quantity":"unknown","lastKnownQuantity":"0.5"}`,
			refusal: lastHeld,
		},
		{
			name:    "a buy in flight",
			status:  ranLive + `"position":{"quantity":"unknown","lastKnownQuantity":"0"}`,
			refusal: mayHold,
		},
		{name: "no position reported", status: ranLive + `"state":"Halted"`, refusal: mayHold},
		{name: "never reconciled"},
		{name: "never started", status: `"mode":"Live","state":"Stalled","observedGeneration":1`},
		{name: "cleared for its first buy", status: `"mode":"Live","internal":{"apiKeyID":"a"}`, refusal: mayHold},
		{name: "stopped and flat", status: ranLive + stopped + flat, edits: []string{suspend}},
		{name: "stopped, flat and deleted", status: ranLive + stopped + flat, edits: []string{suspend}, deleted: true},
		{name: "not stopped yet", status: ranLive + running + flat, edits: []string{suspend}, refusal: mayBuy},
		{name: "stopped without a proof", status: ranLive + waiting + flat, edits: []string{suspend}, refusal: mayBuy},
		{name: "resumed since", status: ranLive + stopped + flat, edits: []string{suspend, resume}, refusal: mayBuy},
		{
			name: "resumed and suspended since", status: ranLive + stopped + flat,
			edits: []string{suspend, resume, suspend}, refusal: mayBuy,
		},
		{
			name: "a stopped holder", status: ranLive + waiting + holding, edits: []string{suspend},
			refusal: holds,
		},
		{
			name: "an open stop order", status: ranLive + stopped + `"exchangeStop":{"state":"Working"},` + flat,
			edits: []string{suspend}, refusal: mayBuy,
		},
		{name: "switching to Live", status: `"mode":"Paper",` + running + holding, refusal: mayHold},
		{
			name: "switching to Paper", status: ranLive + running + holding, edits: []string{paper},
			refusal: holds,
		},
		{name: "on paper", status: `"mode":"Paper",` + running + holding, edits: []string{paper}},
		{name: "abandoned", status: ranLive + running + holding, edits: []string{abandon}},
	} {
		f.Run(c.name, func(t *testing.T) {
			f := newFloor(t, f.admin)
			td := f.liveAgent("eth", c.status)
			for _, edit := range c.edits {
				f.check(f.admin.Patch(f.Context(), td, merge(edit)))
			}
			if c.deleted {
				f.check(f.admin.Delete(f.Context(), td))
				f.check(f.admin.Get(f.Context(), client.ObjectKeyFromObject(td), td))
			}
			live := td.Spec.Mode == v1alpha1.ModeLive || td.Status.Mode == v1alpha1.ModeLive
			if live && len(td.Finalizers) > 0 && plan.Idle(td) != (c.refusal == "") {
				t.Errorf("expected the operator to agree with the policy, found the agent idle: %t", plan.Idle(td))
			}
			// Once the cache has a later write, an admitted request can't be due to its lag.
			later := newFloor(t, f.admin)
			later.liveAgent("eth", ranLive+holding)
			later.expect("a later holder's namespace", holds, later.deletes(f.admin, later.namespace))

			key := f.create(&corev1.Secret{ObjectMeta: f.named("kraken")})
			f.expect("namespace", c.refusal, f.deletes(f.admin, f.namespace))
			f.expect("orphan", c.refusal,
				f.deletes(f.admin, td, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
			f.expect("orphan all", c.refusal, func() error {
				return f.admin.DeleteAllOf(f.Context(), td, client.InNamespace(td.Namespace), client.DryRunAll,
					client.PropagationPolicy(metav1.DeletePropagationOrphan))
			})
			f.expect("key", c.refusal, f.deletes(f.admin, key))
			f.expect("all Secrets", c.refusal, func() error {
				return f.admin.DeleteAllOf(f.Context(), key, client.InNamespace(td.Namespace), client.DryRunAll)
			})
			f.expect("background", "", f.deletes(f.admin, td))
			f.expect("foreground", "",
				f.deletes(f.admin, td, client.PropagationPolicy(metav1.DeletePropagationForeground)))
		})
	}
}

func podsNeedsAreKept(f *floor) {
	f.liveAgent("btc", ranLive+running+flat)
	td := f.liveAgent("eth", ranLive+running+needsAll+holding)
	claim := func(name string) client.Object {
		c := &corev1.PersistentVolumeClaim{ObjectMeta: f.named(name)}
		c.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
		c.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: td.Spec.Ledger.Volume.Size}
		return c
	}
	elsewhere := newFloor(f.T, f.admin)
	sell := "To sell now, run kubectl tau flatten eth -n " + td.Namespace +
		". To keep the coins instead, add --keep-coins"
	const later = ". Delete it once the agent is gone, or runs without it. "
	feed := &corev1.Secret{ObjectMeta: f.named("feed")}
	for _, c := range []struct {
		object  client.Object
		refusal string
	}{
		{feed, "needs this Secret" + later + "To replace its content, run kubectl create secret ... " +
			"--dry-run=client -o yaml | kubectl apply -f -. " + sell},
		{claim("tau"), "needs this PersistentVolumeClaim" + later + sell},
		{claim("eth-taud"), ""},
		{&corev1.Secret{ObjectMeta: f.named("sealed"), Immutable: new(true)}, ""},
		{&corev1.Secret{ObjectMeta: f.named("tau")}, ""},
		{&corev1.ConfigMap{ObjectMeta: f.named("feed")}, ""},
		{&corev1.Secret{ObjectMeta: elsewhere.named("feed")}, ""},
	} {
		f.expect(fmt.Sprintf("%T %s", c.object, c.object.GetName()), c.refusal, f.deletes(f.admin, f.create(c.object)))
	}
	f.expect("another namespace", "", f.deletes(f.admin, elsewhere.namespace))
	f.expect("the namespace", "First run kubectl delete taudaemons --all -n "+td.Namespace,
		f.deletes(f.admin, f.namespace))
	f.expect("the old form of orphaning", "without --cascade=orphan",
		f.deletes(f.admin, td, &client.DeleteOptions{Raw: &metav1.DeleteOptions{
			OrphanDependents: new(true), //nolint:staticcheck // the API server still accepts it
		}}))
	f.check(f.admin.Patch(f.Context(), td, merge(suspend)))
	f.check(f.admin.Delete(f.Context(), td))
	f.expect("while a deletion waits", "set spec.suspend to false", f.deletes(f.admin, feed))
	f.check(f.admin.Status().Patch(f.Context(), td, merge(`{"status":{`+flat+`}}`)))
	f.expect("until the operator has confirmed the sale", "To stop the agent, delete or suspend it",
		f.deletes(f.admin, feed))
	f.check(f.admin.Patch(f.Context(), td, merge(abandon)))
	f.expect("after the agent", "", f.deletes(f.admin, feed))
}

func onlyTheCollectorIsHeldOff(f *floor) {
	td := f.liveAgent("eth", ranLive+running+holding)
	child := f.named("eth-taud")
	child.OwnerReferences = []metav1.OwnerReference{
		*metav1.NewControllerRef(td, v1alpha1.GroupVersion.WithKind("TauDaemon")),
	}
	set := &appsv1.StatefulSet{ObjectMeta: child}
	set.Spec.Template.Labels = map[string]string{"a": "b"}
	set.Spec.Selector = &metav1.LabelSelector{MatchLabels: set.Spec.Template.Labels}
	set.Spec.Template.Spec.Containers = []corev1.Container{{Name: "taud", Image: "taud"}}
	children := []client.Object{
		f.create(set),
		f.create(&coordinationv1.Lease{ObjectMeta: child}),
		f.create(&corev1.ConfigMap{ObjectMeta: child}),
	}
	gc := f.as(collector)
	operator := f.as("system:serviceaccount:taudaemon-system:taudaemon-manager")
	for _, o := range children {
		kind := fmt.Sprintf("%T", o)
		f.expect(kind, "belongs to the agent, and is deleted after it", f.deletes(gc, o))
		f.expect(kind, "holds 0.5 ETH", f.deletes(f.as("system:kube-controller-manager"), o))
		f.expect(kind+" by the operator", "", f.deletes(operator, o))
	}
	// A failover's old StatefulSet leaves its pod to the collector, and a drain or a trial ends a pod.
	f.expect("a pod", "", f.deletes(gc, f.create(&corev1.Pod{ObjectMeta: child, Spec: set.Spec.Template.Spec})))
	f.expect("another's object", "", f.deletes(gc, f.create(&corev1.ConfigMap{ObjectMeta: f.named("other")})))
	f.check(f.admin.Patch(f.Context(), td, merge(abandon)))
	for _, o := range children {
		f.expect(fmt.Sprintf("%T after the finalizer", o), "", f.deletes(gc, o))
	}
}

// The budget of CEL applies to each agent on its own. If it ran out, the error would admit the request.
func TestInUsePolicyFindsOneHolderAmongAHundredAgents(t *testing.T) {
	tier.Full(t)
	kubectl(t, "apply", "--server-side", "-k", "config/admission")
	f := newFloor(t, envtest.Client(t))
	others := []client.Object{
		f.create(&corev1.Secret{ObjectMeta: f.named("other")}),
		f.create(&corev1.ConfigMap{ObjectMeta: f.named("other")}),
	}
	measure := func(agents int) {
		const requests = 20
		for _, o := range others {
			begin := time.Now()
			for range requests {
				f.check(f.deletes(f.admin, o)())
			}
			t.Logf("with %d agents, the deletion of a %T takes %s", agents, o, time.Since(begin)/requests)
		}
	}
	measure(0)
	for i := range 99 {
		f.liveAgent(fmt.Sprint("agent-", i), ranLive+running+holding)
	}
	f.liveAgent("eth", ranLive+running+needsAll+holding)
	feed := f.create(&corev1.Secret{ObjectMeta: f.named("feed")})
	f.expect("a Secret", "the Live agent eth holds", f.deletes(f.admin, feed))
	measure(100)
}

// The API server looks for a missing CRD only every 30 seconds or more, so this test is slow.
func TestInUsePolicyRefusesNothingWithoutItsCRD(t *testing.T) {
	tier.Full(t)
	const crd = "taudaemons.taudaemon.io"
	kubectl(t, "apply", "--server-side", "-k", "config/admission")
	f := newFloor(t, envtest.Client(t))
	key := f.create(&corev1.Secret{ObjectMeta: f.named("kraken")})
	td := f.liveAgent("eth", ranLive+running+holding)
	f.expect("at first", "holds 0.5 ETH", f.deletes(f.admin, f.namespace))

	kubectl(t, "delete", "crd", crd, "--wait=false")
	f.eventually("the agent deleted with its CRD", func() error {
		err := f.admin.Get(t.Context(), client.ObjectKeyFromObject(td), td)
		if err != nil || td.DeletionTimestamp != nil {
			return err
		}
		return errors.New("no deletion")
	})
	f.expect("while the CRD waits for the agent", "holds 0.5 ETH", f.deletes(f.admin, key))
	all := &v1alpha1.TauDaemonList{}
	f.check(f.admin.List(t.Context(), all))
	for i := range all.Items {
		f.check(client.IgnoreNotFound(f.admin.Patch(t.Context(), &all.Items[i], merge(abandon))))
	}
	kubectl(t, "wait", "--for=delete", "crd", crd, "--timeout=2m")
	f.expect("the namespace without the CRD", "", f.deletes(f.admin, f.namespace))
	f.expect("the key without the CRD", "", f.deletes(f.admin, key))

	kubectl(t, "apply", "--server-side", "-f", "config/crd/bases/taudaemon.io_taudaemons.yaml")
	kubectl(t, "wait", "--for=condition=Established", "crd", crd)
	installed := time.Now()
	f.liveAgent("btc", ranLive+running+holding)
	f.expect("with the CRD installed again", "the Live agent btc", f.deletes(f.admin, f.namespace))
	t.Logf("the policy is in force %s after the CRD", time.Since(installed))
}
