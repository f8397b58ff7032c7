package main

import (
	"context"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

const lastDecision = "tick 4711: the strategy wanted to buy; nothing was bought (quarantined)"

// deciding returns an agent whose last report has that decision.
func deciding(td *v1alpha1.TauDaemon, decision string) *view {
	return &view{TauDaemon: td, report: v1alpha1.Report{Decision: decision}}
}

// giveDecision creates the Lease of the agent eth, with a report of tick 4711.
func giveDecision(t *testing.T, p *plugin, decision string) {
	t.Helper()
	err := p.client.Create(t.Context(), leaseOf(t, "eth", func(r *v1alpha1.Report) {
		r.Tick = 4711
		r.Decision = decision
	}))
	if err != nil {
		t.Fatal(err)
	}
}

func TestNewestFiguresComeFromTheLease(t *testing.T) {
	for name, c := range map[string]struct {
		epoch           int64
		quantity        string
		decision, today bool
	}{
		"the same daemon":                  {0, "2", true, true},
		"a position that the status lacks": {0, "3", true, false},
		"another daemon":                   {1, "2", false, false},
	} {
		p := clusterOf(t, interceptor.Funcs{}, live("eth", 0), leaseOf(t, "eth", func(r *v1alpha1.Report) {
			r.Epoch = c.epoch
			r.Decision = lastDecision
			r.Position = v1alpha1.PositionReport{Quantity: c.quantity, PnLToday: "12.34"}
		}))
		for _, command := range []string{"status eth", "status", "status -A", "why eth"} {
			if out := expect(t, p, command, true); strings.Contains(out, lastDecision) != c.decision {
				t.Errorf("%s, %s: expected the decision: %t, found:\n%s", name, command, c.decision, out)
			}
		}
		if out := expect(t, p, "status eth", true); strings.Contains(out, "12.34") != c.today {
			t.Errorf("%s: expected today's PnL: %t, found:\n%s", name, c.today, out)
		}
	}
}

func TestWithoutTheLeaseTheDecisionIsUnknown(t *testing.T) {
	forbidden := apierrors.NewForbidden(schema.GroupResource{Resource: "leases"}, "", nil)
	p := clusterOf(t, interceptor.Funcs{
		Get: func(
			ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption,
		) error {
			if _, is := o.(*coordinationv1.Lease); is {
				return forbidden
			}
			return c.Get(ctx, key, o)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, _ ...client.ListOption) error {
			if _, is := list.(*coordinationv1.LeaseList); is {
				return forbidden
			}
			return c.List(ctx, list)
		},
	}, live("eth", 0))
	for _, command := range []string{"status eth", "status", "why eth", "why eth -o json"} {
		expect(t, p, command, true, "Running", "unknown, because the Lease with the daemon's report can't be read")
	}
}

// The status alone would pass as current for another minute, because its figures may lag that long.
func TestExpiredReportOnTheLeaseMakesTheStatusStale(t *testing.T) {
	td := live("eth", 0)
	var age time.Duration
	for !expired(td, time.Now().Add(-age), time.Now()) {
		age += time.Second
	}
	p := clusterOf(t, interceptor.Funcs{}, live("eth", age), leaseOf(t, "eth", func(r *v1alpha1.Report) {
		r.UnixMilli = time.Now().Add(-age).UnixMilli()
		r.Decision = lastDecision
	}))
	for _, command := range []string{"status eth", "status", "why eth", "why eth -o json"} {
		expect(t, p, command, true, "no operator has updated this status")
	}
}
