package controllers

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/lease"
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
	api, err := lease.NewClient(cfg, w.ns, desired.ChildName(agentName))
	w.must(err)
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
	f := newFleet(t, 20)
	var created atomic.Int64
	// Each leader sees half of the agents arrive. Within one second, each counts as older than all before.
	for half := range 2 {
		t.Run("leader", func(t *testing.T) {
			startManager(t, f)
			var creating sync.WaitGroup
			for range f.n / 2 {
				creating.Go(func() {
					td := (&world{t: t, ns: f.ns}).manifest()
					td.Name = f.name(99 - int(created.Add(1)))
					onUniswap("0x" + strings.Repeat("c4", 20))(&td.Spec)
					if err := f.c.Create(f.ctx, td); err != nil {
						t.Error(err)
					}
				})
			}
			creating.Wait()
			f.eventually("the statuses", func(ctx context.Context) (bool, error) {
				all := &v1alpha1.TauDaemonList{}
				err := f.c.List(ctx, all, client.InNamespace(f.ns))
				pending := slices.ContainsFunc(all.Items, func(td v1alpha1.TauDaemon) bool {
					return td.Status.State == ""
				})
				return half == 0 && len(accountLeases(f)) > 0 || !pending, err // the first leader ends at work
			})
		})
	}
	if leases := accountLeases(f); len(leases) != 1 {
		t.Errorf("expected one Lease of the account, found %d", len(leases))
	}
}

func accountLeases(f *fleet) []coordinationv1.Lease {
	leases := &coordinationv1.LeaseList{}
	f.must(f.c.List(f.ctx, leases, client.InNamespace(f.ns), client.HasLabels{desired.LabelAccount}))
	return leases.Items
}
