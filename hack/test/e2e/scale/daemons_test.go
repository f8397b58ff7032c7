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
	"k8s.io/apimachinery/pkg/util/wait"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
	"github.com/taudaemon/taudaemon/daemon/agent/policy"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// cadence is the default interval of a daemon's renewals and reports, which share one request.
const cadence = 10 * time.Second

// reports and failedPolls count those of all daemons.
var reports, failedPolls atomic.Int64

// runPods does the work of the StatefulSet controller and a kubelet until the test ends, and counts the
// pods.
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

// runDaemons runs a simulated daemon in each pod, until the test ends.
func runDaemons(t *testing.T) (daemons []*daemon) {
	t.Helper()
	for _, pod := range items(t, &corev1.PodList{}) {
		api, err := lease.NewClient(envtest.Config(t), pod.GetNamespace(), metav1.GetControllerOf(pod).Name)
		must(t, err)
		daemons = append(daemons, &daemon{
			api:        api,
			agent:      client.ObjectKey{Namespace: pod.GetNamespace(), Name: pod.GetLabels()[desired.LabelName]},
			pod:        string(pod.GetUID()),
			book:       witnesstest.New(string(pod.GetUID())).Grow(100),
			quarantine: make(chan struct{}),
		})
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for i, d := range daemons {
		running.Go(func() {
			time.Sleep(cadence * time.Duration(i) / time.Duration(len(daemons)))
			running.Go(func() { wait.UntilWithContext(t.Context(), d.watch, time.Second) })
			running.Go(func() { wait.NonSlidingUntilWithContext(t.Context(), d.poll, policy.Interval) })
			if err := d.run(t.Context()); t.Context().Err() == nil {
				t.Errorf("report of %s: %v", d.agent, err)
			}
		})
	}
	return daemons
}

// daemon simulates a flat Live daemon that ticks once a second.
type daemon struct {
	api   lease.API
	agent client.ObjectKey
	pod   string
	book  *witnesstest.Book
	// lease is as last written, or nil if it must be read.
	lease *coordinationv1.Lease
	// A value on quarantine begins one, which is reported at once.
	quarantine  chan struct{}
	quarantined v1alpha1.QuarantineReport
}

// run reports until that fails.
func (d *daemon) run(ctx context.Context) error {
	for due := time.Tick(cadence); ; {
		if err := d.report(ctx); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
		case <-due:
		case <-d.quarantine:
			d.quarantined = v1alpha1.QuarantineReport{
				Active: true, Incident: "q1", Release: v1alpha1.ReleaseManual, SinceTick: d.book.Size() + 1,
			}
		}
	}
}

// watch only causes the load of a watch.
func (d *daemon) watch(ctx context.Context) {
	if w, err := d.api.Watch(ctx); err == nil {
		for range w.ResultChan() {
		}
	}
}

func (d *daemon) poll(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, policy.Interval)
	defer cancel()
	if _, err := d.api.RiskPolicy(ctx); err != nil {
		failedPolls.Add(1)
	}
}

// report renews the Lease with a new signed head. It proves that from the size that the operator
// asks for, or else from its last report.
func (d *daemon) report(ctx context.Context) error {
	if d.lease == nil {
		read, err := d.api.Get(ctx)
		if err != nil {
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
		Capital:    "1000",
		Quarantine: d.quarantined,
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
	d.lease, err = d.api.Update(ctx, l)
	switch {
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
		if !witnessed || begun.Sub(s.Daemon.ReportTime.Time) > v1alpha1.FigureInterval+3*cadence {
			behind = append(behind, s)
		}
	}
	fmt.Printf("%d of %d agents have a recently witnessed head\n", len(all.Items)-len(behind), len(all.Items))
	if len(behind) > 0 {
		t.Errorf("expected every agent to run with a recently witnessed head, found %d that do not, such as %+v",
			len(behind), behind[0])
	}
}

// timeQuarantines prints the longest of ten times from a quarantine to its status, which must have the
// head of that report.
func timeQuarantines(t *testing.T, daemons []*daemon) {
	t.Helper()
	c := envtest.Client(t)
	var longest time.Duration
	for i := range 10 {
		d := daemons[i*len(daemons)/10]
		begun := time.Now()
		d.quarantine <- struct{}{}
		td := &v1alpha1.TauDaemon{}
		for ; td.Status.Quarantine == nil; time.Sleep(20 * time.Millisecond) {
			must(t, c.Get(t.Context(), d.agent, td))
		}
		longest = max(longest, time.Since(begun))
		if s := &td.Status; s.Ledger.Size < s.Quarantine.SinceTick {
			t.Errorf("%s: expected a head after tick %d, found %d", d.agent, s.Quarantine.SinceTick, s.Ledger.Size)
		}
	}
	fmt.Printf("a quarantine reached the status within %v\n", longest.Round(10*time.Millisecond))
}
