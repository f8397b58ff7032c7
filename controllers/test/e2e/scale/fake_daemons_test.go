package scale

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/test/leasetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// runPods does the work of the StatefulSet controller and a kubelet until the test ends, and counts
// the pods.
func runPods(t *testing.T) *atomic.Int64 {
	t.Helper()
	c := envtest.Client(t)
	var count atomic.Int64
	informers, err := cache.New(envtest.Config(t), cache.Options{})
	must(t, err)
	sets, err := informers.GetInformer(t.Context(), &appsv1.StatefulSet{})
	must(t, err)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	_, err = sets.AddEventHandler(toolscache.ResourceEventHandlerFuncs{AddFunc: func(set any) {
		running.Go(func() {
			if err := runPod(t.Context(), c, set.(*appsv1.StatefulSet).DeepCopy()); err != nil {
				t.Error(err)
			}
			count.Add(1)
		})
	}})
	must(t, err)
	running.Go(func() { _ = informers.Start(t.Context()) })
	return &count
}

func runPod(ctx context.Context, c client.Client, set *appsv1.StatefulSet) error {
	pod := &corev1.Pod{ObjectMeta: set.Spec.Template.ObjectMeta, Spec: set.Spec.Template.Spec}
	pod.Namespace = set.Namespace
	pod.Name = set.Name + "-0"
	pod.Spec.NodeName = "node"
	pod.OwnerReferences = []metav1.OwnerReference{
		*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet")),
	}
	if err := c.Create(ctx, pod); err != nil {
		return err
	}
	pod.Status.Phase = corev1.PodRunning
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name:  desired.ContainerName,
		Ready: true,
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}},
	}}
	return c.Status().Update(ctx, pod)
}

// newDaemons returns a daemon for each pod, with a token that is bound to that pod.
func newDaemons(t *testing.T) []*leasetest.Daemon {
	t.Helper()
	c := envtest.Client(t)
	pods := items(t, &corev1.PodList{})
	daemons := make([]*leasetest.Daemon, len(pods))
	inParallel(t, len(pods), func(i int) error {
		pod := pods[i].(*corev1.Pod)
		config := rest.AnonymousClientConfig(envtest.Config(t))
		// As in a pod, a proxy function keeps client-go from sharing connections between clients.
		config.Proxy = http.ProxyURL(nil)
		account := &corev1.ServiceAccount{
			ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: pod.Spec.ServiceAccountName},
		}
		request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{
			BoundObjectRef: &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name},
		}}
		if err := c.SubResource("token").Create(t.Context(), account, request); err != nil {
			return err
		}
		config.BearerToken = request.Status.Token
		agent := &v1alpha1.TauDaemon{}
		key := client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[desired.LabelName]}
		err := c.Get(t.Context(), key, agent)
		if err == nil {
			// Every other daemon has a loss, which the operator notes on its claim.
			daemons[i], err = leasetest.NewDaemon(config, pod, agent, fmt.Sprint(5*(i%2)))
		}
		return err
	})
	return daemons
}

// expectWitnessed checks that the operator kept up, without which its figures would mean nothing.
func expectWitnessed(t *testing.T) {
	t.Helper()
	all := &v1alpha1.TauDaemonList{}
	begun := time.Now()
	must(t, envtest.Client(t).List(t.Context(), all))
	var behind []*v1alpha1.TauDaemonStatus
	for i := range all.Items {
		s := &all.Items[i].Status
		witnessed := (s.State == v1alpha1.StateRunning || s.Quarantine != nil) &&
			meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionLedgerConsistent)
		if !witnessed || begun.Sub(s.Daemon.ReportTime.Time) > v1alpha1.FigureInterval+3*leasetest.Cadence {
			behind = append(behind, s)
		}
	}
	fmt.Printf("%d of %d agents have a recently witnessed head\n", len(all.Items)-len(behind), len(all.Items))
	if len(behind) > 0 {
		example, err := json.Marshal(behind[0])
		must(t, err)
		t.Errorf("expected every agent to run with a recently witnessed head at %v, found %d that do not, such as %s",
			begun.UTC(), len(behind), example)
	}
}

// timeQuarantines prints the longest of ten times from a quarantine to its status, which must have
// the head of that report.
func timeQuarantines(t *testing.T, daemons []*leasetest.Daemon) {
	t.Helper()
	c := envtest.Client(t)
	var longest time.Duration
	for i := range 10 {
		d := daemons[i*len(daemons)/10]
		begun := time.Now()
		d.Quarantine()
		td := &v1alpha1.TauDaemon{}
		for ; td.Status.Quarantine == nil; time.Sleep(20 * time.Millisecond) {
			must(t, c.Get(t.Context(), client.ObjectKeyFromObject(d.Agent), td))
			if time.Since(begun) > patience {
				t.Fatalf("%s: expected a quarantine in the status, found none after %v", td.Name, patience)
			}
		}
		longest = max(longest, time.Since(begun))
		if s := &td.Status; s.Ledger.Size < s.Quarantine.SinceTick {
			t.Errorf("%s: expected a head after tick %d, found %d", td.Name, s.Quarantine.SinceTick, s.Ledger.Size)
		}
	}
	fmt.Printf("a quarantine reached the status within %v\n", longest.Round(10*time.Millisecond))
}
