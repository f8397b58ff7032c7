package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
)

func TestCommandsFollowTheAgentAfterAFailover(t *testing.T) {
	td := live("eth", time.Hour)
	td.Status.Daemon.Pod = "eth-taud-2-0"
	strategy := func(name string, created int64) *corev1.Pod {
		pod := &corev1.Pod{ObjectMeta: named(name)}
		pod.Labels = map[string]string{desired.LabelName: "eth_strategy"}
		pod.CreationTimestamp = metav1.Unix(created, 0)
		return pod
	}
	p := clusterOf(t, interceptor.Funcs{}, td, strategy("eth-strategy-0", 1), strategy("eth-strategy-1", 2),
		&corev1.Pod{ObjectMeta: named("eth-taud-0")}, &corev1.Pod{ObjectMeta: named("eth-taud-2-0")},
		&appsv1.StatefulSet{ObjectMeta: named("eth-taud-2")})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, r.URL.Path)
	}))
	defer server.Close()
	p.rest = &rest.Config{Host: server.URL}
	expect(t, p, "status eth", true, "kubectl exec -n agents eth-taud-2-0 --")
	expect(t, p, "logs eth", true, "/eth-taud-2-0/log")
	expect(t, p, "logs eth --strategy", true, "/eth-strategy-1/log")
	expect(t, p, "restart eth --wait=0", true, "its pod is being replaced")
	expect(t, p, "logs eth", false, "eth has no pod")
}

func TestFlattenWaitsForThePodThatTakesOver(t *testing.T) {
	lease := leaseOf(t, "eth", func(*v1alpha1.Report) {})
	annotations := make(chan string, 1)
	deliver := func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch,
		_ ...client.PatchOption) error {
		if err := c.Patch(ctx, o, patch); err != nil {
			return err
		}
		annotation := o.GetAnnotations()[v1alpha1.AnnotationVerb]
		lease.Annotations[v1alpha1.AnnotationCommands] = fmt.Sprintf(`{"verb":%q}`, annotation)
		err := c.Update(ctx, lease)
		annotations <- annotation
		return err
	}
	p := clusterOf(t, interceptor.Funcs{Patch: deliver}, live("eth", 0), lease,
		&corev1.Pod{ObjectMeta: named("eth-taud-0")})
	cluster := p.client
	ctx := t.Context()
	// The next pod responds while the request to the dead node hangs.
	deadNode := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		if len(annotations) == 0 {
			return
		}
		given, _ := v1alpha1.ParseControl(<-annotations)
		next := leaseOf(t, "eth", func(r *v1alpha1.Report) {
			r.PodUID = "next"
			r.Verb = v1alpha1.ControlReport{Serial: given.Serial, Done: true, Response: "nothing is held"}
		})
		next.ResourceVersion = lease.ResourceVersion
		if err := cluster.Update(ctx, next); err != nil {
			t.Error(err)
		}
		<-ctx.Done()
	}))
	t.Cleanup(deadNode.Close)
	p.rest = &rest.Config{Host: deadNode.URL}
	p.silence = 1
	expect(t, p, "flatten eth", true, "also reaches a pod that takes over", "eth: nothing is held")
}
