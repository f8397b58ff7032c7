package scale

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// cadence is the default interval of a daemon's renewals and reports, which share one request.
const cadence = 10 * time.Second

// reports counts those of all daemons.
var reports atomic.Int64

// runDaemons gives each StatefulSet a running pod and a simulated daemon, until the test ends.
func runDaemons(t *testing.T, own client.Reader) {
	t.Helper()
	c := envtest.Client(t)
	sets := &appsv1.StatefulSetList{}
	must(t, own.List(t.Context(), sets))
	var daemons []*daemon
	for i := range sets.Items {
		set := &sets.Items[i]
		daemons = append(daemons, &daemon{
			client: c,
			key:    client.ObjectKeyFromObject(set),
			pod:    runPod(t, c, set),
			book:   witnesstest.New(string(set.UID)).Grow(100),
		})
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for i, d := range daemons {
		running.Go(func() {
			time.Sleep(cadence * time.Duration(i) / time.Duration(len(daemons)))
			for due := time.Tick(cadence); t.Context().Err() == nil; <-due {
				if err := d.report(t.Context()); err != nil && t.Context().Err() == nil {
					t.Errorf("report of %s: %v", d.key, err)
				}
			}
		})
	}
}

// runPod does the work of the StatefulSet controller and a kubelet, and returns the pod's UID.
func runPod(t *testing.T, c client.Client, set *appsv1.StatefulSet) string {
	t.Helper()
	pod := &corev1.Pod{ObjectMeta: set.Spec.Template.ObjectMeta, Spec: set.Spec.Template.Spec}
	pod.Namespace = set.Namespace
	pod.Name = set.Name + "-0"
	pod.Spec.NodeName = "node"
	pod.OwnerReferences = []metav1.OwnerReference{
		*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet")),
	}
	must(t, c.Create(t.Context(), pod))
	pod.Status.Phase = corev1.PodRunning
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name:  desired.ContainerName,
		Ready: true,
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}},
	}}
	must(t, c.Status().Update(t.Context(), pod))
	return string(pod.UID)
}

// daemon simulates a flat Live daemon that ticks once a second.
type daemon struct {
	client client.Client
	key    client.ObjectKey
	pod    string
	book   *witnesstest.Book
	// lease is as last written, or nil if it must be read.
	lease *coordinationv1.Lease
}

// report renews the Lease with a new signed head. It proves that from the size that the operator
// asks for, or else from its last report.
func (d *daemon) report(ctx context.Context) error {
	if d.lease == nil {
		read := &coordinationv1.Lease{}
		if err := d.client.Get(ctx, d.key, read); err != nil {
			return err
		}
		d.lease = read
	}
	from := d.book.Size()
	if asked, _ := lease.WitnessedOn(d.lease); asked.Size > 0 {
		from = asked.Size
	}
	size := d.book.Size() + int64(cadence/time.Second)
	book := d.book.Clone().Grow(size)
	encoded, err := json.Marshal(v1alpha1.Report{
		Version:     1,
		PodUID:      d.pod,
		BootID:      "boot",
		Epoch:       1,
		UnixMilli:   time.Now().UnixMilli(),
		Phase:       v1alpha1.PhaseRunning,
		Engine:      "embedded",
		Tick:        size,
		Healthy:     true,
		OracleFresh: true,
		Sources:     v1alpha1.SourcesReport{Fresh: "kraken"},
		Preflight:   v1alpha1.PreflightPassed,
		Position: v1alpha1.PositionReport{
			Quantity:    "0",
			RealizedPnL: "0",
			Value:       "0",
			PnL:         "0",
			PnLToday:    "0",
			Burned:      "0",
		},
		Capital: "1000",
		Losses: &v1alpha1.LossReport{
			MaxLossPerDay: "30", MaxTotalLoss: "150", LostInDay: "0", LostInTotal: "0", Reserved: "0", Left: "30",
		},
		ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone},
		Policy:       &v1alpha1.PolicyReport{Verdict: v1alpha1.PolicyCompliant},
		Decision: fmt.Sprintf("tick %d: the signal did not want to buy, because the price was not low; nothing is held",
			size),
		Books:  fmt.Sprintf("%0400d", size),
		Ledger: book.Head(size),
		Proof:  book.Prove(from, size),
	})
	if err != nil {
		return err
	}
	l := d.lease
	metav1.SetMetaDataAnnotation(&l.ObjectMeta, v1alpha1.AnnotationReport, string(encoded))
	l.Annotations[v1alpha1.AnnotationEpoch] = "1"
	l.Annotations[v1alpha1.AnnotationKeyDigest] = d.pod
	l.Spec.HolderIdentity = new(d.pod + "/boot")
	l.Spec.RenewTime = new(metav1.NowMicro())
	switch err := d.client.Update(ctx, l); {
	case apierrors.IsConflict(err): // the operator has written its commands
		d.lease = nil
		return d.report(ctx)
	case err != nil:
		return err
	}
	d.book = book
	reports.Add(1)
	return nil
}

// expectWitnessed checks that the operator kept up, without which its figures would mean nothing.
func expectWitnessed(t *testing.T, own client.Reader) {
	t.Helper()
	all := &v1alpha1.TauDaemonList{}
	begun := time.Now()
	must(t, own.List(t.Context(), all))
	var behind []*v1alpha1.TauDaemonStatus
	for i := range all.Items {
		s := &all.Items[i].Status
		witnessed := s.State == v1alpha1.StateRunning &&
			meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionLedgerConsistent)
		if !witnessed || begun.Sub(s.Daemon.ReportTime.Time) > v1alpha1.FigureInterval+3*cadence {
			behind = append(behind, s)
		}
	}
	if len(behind) > 0 {
		t.Errorf("expected every agent to run with a recently witnessed head, found %d that do not, such as %+v",
			len(behind), behind[0])
	}
}
