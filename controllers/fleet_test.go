package controllers

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/test/leasetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

func TestDaemonReadsTheWholePolicyOnlyAfterAChange(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	policy := policyFor(w.ns)
	w.must(w.c.Create(w.ctx, policy))
	w.running(liveOnKraken)
	gets := 0
	cfg := envtest.Config(t)
	cfg.Impersonate.UserName = "system:serviceaccount:" + w.ns + ":" + desired.ChildName(agentName)
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(req *http.Request) (*http.Response, error) {
			if strings.HasSuffix(req.URL.Path, "/default") {
				gets++
			}
			return next.RoundTrip(req)
		})
	})
	api := leasetest.NewPolicyReader(t, cfg, w.ns, desired.ChildName(agentName))
	(&fleet{t: t, ctx: w.ctx}).eventually("a poll without a get", func(ctx context.Context) (bool, error) {
		gets = 0
		_, err := api.RiskPolicy(ctx)
		return err == nil && gets == 0, nil
	})
	recreate := func() error {
		w.must(w.c.Delete(w.ctx, policy))
		policy.ResourceVersion = ""
		return w.c.Create(w.ctx, policy)
	}
	for i, change := range []func() error{
		recreate,
		func() error {
			policy.Annotations = map[string]string{v1alpha1.AnnotationKillSwitch: "Pause"}
			return w.c.Update(w.ctx, policy)
		},
		func() error {
			policy.Spec.Budget = "999999"
			return w.c.Update(w.ctx, policy)
		},
	} {
		w.must(change())
		if read, err := api.RiskPolicy(w.ctx); err != nil || read.ResourceVersion != policy.ResourceVersion {
			t.Errorf("change %d: expected the next poll to return %+v, found %+v, %v", i, policy, read, err)
		}
	}
	w.must(w.c.Delete(w.ctx, policy))
	if _, err := api.RiskPolicy(w.ctx); !apierrors.IsNotFound(err) {
		t.Errorf("expected NotFound after the deletion, found %v", err)
	}
}

func TestSlowOperatorLosesNoProof(t *testing.T) {
	t.Parallel()
	w := newWorldIn(t, envtest.Client(t), &Scope{}) // A manager writes too, so no response may be repeated.
	pod := w.running(nil)
	// The operator's first write of the status waits until three more reports have arrived.
	var writing sync.Once
	waiting := make(chan struct{})
	release := make(chan struct{})
	f := &fleet{t: t, ctx: w.ctx, ns: w.ns}
	sent := startManager(t, f, func(cfg *rest.Config) {
		cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
			return roundTripper(func(req *http.Request) (*http.Response, error) {
				if strings.HasSuffix(req.URL.Path, "/status") {
					writing.Do(func() {
						close(waiting)
						<-release
					})
				}
				return next.RoundTrip(req)
			})
		})
	})
	<-waiting // the report is stale on its clock
	for _, size := range []int64{12, 15, 20} {
		r := w.showing(pod, size)
		r.Quarantine = v1alpha1.QuarantineReport{Active: size == 20, Incident: "q20", Release: v1alpha1.ReleaseAuto}
		w.report(r)
	}
	time.Sleep(time.Second) // for its informer, which shows no sign of having them
	close(release)
	f.eventually("the quarantine", func(context.Context) (bool, error) {
		return w.resource().Status.Quarantine != nil, nil
	})
	w.expectHead(20)
	if all := sent.take(); slices.ContainsFunc(all, func(s string) bool { return strings.Contains(s, "/leases/") }) {
		t.Errorf("expected no request for a proof, found the writes %v", all)
	}
}

func TestAccountGoesToOneOfManyAgentsAcrossLeaders(t *testing.T) {
	t.Parallel()
	f := newFleet(t, 6)
	w := &world{t: t, ctx: f.ctx, c: f.c, ns: f.ns, book: f.book, clock: clocktesting.NewFakePassiveClock(time.Now())}
	sets := &appsv1.StatefulSetList{}
	t.Run("the first leader starts all of them", func(t *testing.T) {
		startManager(t, f)
		for i := range f.n {
			td := w.manifest()
			td.Name = f.name(i)
			onWallet(&td.Spec)
			f.must(f.c.Create(f.ctx, td))
		}
		f.eventually("the StatefulSets", func(ctx context.Context) (bool, error) {
			err := f.c.List(ctx, sets, client.InNamespace(f.ns))
			return len(sets.Items) == f.n, err
		})
	})
	for i := range sets.Items {
		r := w.goodReport(bootPod(t, f.ctx, f.c, &sets.Items[i]))
		encoded, err := json.Marshal(r)
		f.must(err)
		lease := &coordinationv1.Lease{}
		f.must(f.c.Get(f.ctx, client.ObjectKeyFromObject(&sets.Items[i]), lease))
		lease.Annotations[v1alpha1.AnnotationReport] = string(encoded)
		lease.Spec.HolderIdentity = new(r.PodUID + "/" + r.BootID)
		f.must(f.c.Update(f.ctx, lease))
	}
	startManager(t, f) // Its workers find all reports at once.
	f.eventually("all but one agent to be stopped", func(ctx context.Context) (bool, error) {
		err := f.c.List(ctx, sets, client.InNamespace(f.ns))
		running := slices.DeleteFunc(sets.Items, func(set appsv1.StatefulSet) bool { return *set.Spec.Replicas == 0 })
		leases := accountLeases(f)
		return len(running) == 1 && len(leases) == 1 && desired.Cleared(&leases[0]), err
	})
}

func accountLeases(f *fleet) []coordinationv1.Lease {
	leases := &coordinationv1.LeaseList{}
	f.must(f.c.List(f.ctx, leases, client.InNamespace(f.ns), client.HasLabels{desired.LabelAccount}))
	return leases.Items
}
