package main

import (
	"context"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// asking returns an agent whose request has that much time left. Its last control command is still annotated.
func asking(left time.Duration) *v1alpha1.TauDaemon {
	td := live("eth", 0)
	td.Annotations = map[string]string{v1alpha1.AnnotationVerb: "7 resume m1"}
	td.Status.BuyRequest = &v1alpha1.BuyRequest{
		ID:         "3f9c",
		Quantity:   "0.5",
		Price:      "2000",
		WorstPrice: "2020",
		Expires:    metav1.NewTime(time.Now().Add(left)),
	}
	return td
}

func TestApprovePrintsTheDaemonsResponse(t *testing.T) {
	responds := func(r v1alpha1.ApprovalReport) func(*v1alpha1.TauDaemonStatus) {
		return func(s *v1alpha1.TauDaemonStatus) {
			s.BuyRequest = nil
			s.Approval = r
		}
	}
	for name, c := range map[string]struct {
		id     string
		left   time.Duration
		daemon func(*v1alpha1.TauDaemonStatus) // nil if no annotation may be written
		done   bool
		want   string
	}{
		"bought": {"3f9c", time.Hour, responds(v1alpha1.ApprovalReport{ID: "3f9c", Response: "bought", Done: true}),
			true, "eth: bought\n"},
		"not bought": {"3f9c", time.Hour, responds(v1alpha1.ApprovalReport{ID: "3f9c", Response: "stale prices"}),
			false, "stale prices"},
		"lapsed first": {"3f9c", time.Hour,
			responds(v1alpha1.ApprovalReport{ID: "older", Response: "bought", Done: true}), false, "It lapsed first"},
		"no operator": {"3f9c", time.Hour, func(*v1alpha1.TauDaemonStatus) {}, false, "-- /taud approve 3f9c"},
		"another ID":  {"3f9d", time.Hour, nil, false, "nothing was approved"},
		"expired":     {"3f9c", 0, nil, false, "nothing was approved"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := clusterOf(t, interceptor.Funcs{
					Create: func(
						_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption,
					) error {
						o.(*authenticationv1.SelfSubjectReview).Status.UserInfo.Username = "ada"
						return nil
					},
					Patch: func(
						ctx context.Context, cluster client.WithWatch, o client.Object, patch client.Patch,
						options ...client.PatchOption,
					) error {
						if err := cluster.Patch(ctx, o, patch, options...); err != nil {
							return err
						}
						want := map[string]string{
							v1alpha1.AnnotationVerb:    "7 resume m1",
							v1alpha1.AnnotationApprove: "3f9c ada",
						}
						if c.daemon == nil || !maps.Equal(o.GetAnnotations(), want) {
							t.Fatalf("unexpected annotations %v", o.GetAnnotations())
						}
						td := o.DeepCopyObject().(*v1alpha1.TauDaemon)
						c.daemon(&td.Status)
						return cluster.Update(ctx, td)
					},
				}, asking(c.left))
				expect(t, p, "approve eth "+c.id, c.done, c.want)
			})
		})
	}
}

func TestStatusShowsARequestUntilItExpires(t *testing.T) {
	td := asking(time.Minute)
	expires := td.Status.BuyRequest.Expires.Time
	for now, shown := range map[time.Time]bool{expires.Add(-time.Second): true, expires: false} {
		var out strings.Builder
		err := describe(&out, &view{TauDaemon: td}, now)
		if err != nil || strings.Contains(out.String(), "kubectl tau approve eth 3f9c") != shown {
			t.Errorf("expected the request to be shown: %t, found %v:\n%s", shown, err, out.String())
		}
	}
}

func TestDenySucceedsOnlyIfTheDaemonHasDenied(t *testing.T) {
	for want, last := range map[string]v1alpha1.ApprovalReport{
		"eth: denied\n":   {ID: "3f9c", Response: "denied", Denied: true},
		"came too late":   {ID: "3f9c", Response: "bought", Done: true},
		"It lapsed first": {ID: "older"},
	} {
		td := asking(time.Hour)
		td.Status.BuyRequest.Approved = true
		p := clusterOf(t, interceptor.Funcs{Patch: func(
			ctx context.Context, cluster client.WithWatch, o client.Object, patch client.Patch, _ ...client.PatchOption,
		) error {
			if err := cluster.Patch(ctx, o, patch); err != nil || o.GetAnnotations()["taudaemon.io/deny"] != "3f9c" {
				t.Fatalf("want the denial in the annotations, got %v and %v", o.GetAnnotations(), err)
			}
			td := o.DeepCopyObject().(*v1alpha1.TauDaemon)
			td.Status.BuyRequest = nil
			td.Status.Approval = last
			return cluster.Update(ctx, td)
		}}, td)
		expect(t, p, "deny eth 3f9c", last.Denied, want)
	}
}
