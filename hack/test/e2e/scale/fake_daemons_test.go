package scale

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
	"github.com/taudaemon/taudaemon/daemon/agent/policy"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/lease"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

const (
	// cadence is the default interval of a daemon's renewals and reports, which share one request.
	cadence = 10 * time.Second
	// leaseDuration is the default of an agent with an exchange stop.
	leaseDuration = 30 * time.Second
)

// These count what all daemons did. Each write of a Lease but the first is a renewal with a report.
var (
	polls, writes outcomes
	lostLeases    atomic.Int64
)

// outcomes counts requests.
type outcomes struct{ succeeded, failed atomic.Int64 }

func (o *outcomes) count(err error) {
	switch {
	case err == nil:
		o.succeeded.Add(1)
	case apierrors.IsConflict(err): // The operator wrote first, and the daemon tries again at once.
	case errors.Is(err, context.Canceled): // The daemon is stopping.
	default:
		o.failed.Add(1)
	}
}

// take returns the counts since its last call.
func (o *outcomes) take() (failed, all int64) {
	failed = o.failed.Swap(0)
	return failed, failed + o.succeeded.Swap(0)
}

// countingAPI counts a daemon's polls and writes.
type countingAPI struct{ lease.API }

func (c countingAPI) RiskPolicy(ctx context.Context) (*v1alpha1.RiskPolicy, error) {
	read, err := c.API.RiskPolicy(ctx)
	polls.count(err)
	return read, err
}

func (c countingAPI) Update(ctx context.Context, l *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	stored, err := c.API.Update(ctx, l)
	writes.count(err)
	return stored, err
}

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
func newDaemons(t *testing.T) []*daemon {
	t.Helper()
	c := envtest.Client(t)
	pods := items(t, &corev1.PodList{})
	daemons := make([]*daemon, len(pods))
	inParallel(t, len(pods), func(i int) error {
		pod := pods[i].(*corev1.Pod)
		d := &daemon{
			agent:      &v1alpha1.TauDaemon{},
			pod:        pod,
			book:       witnesstest.New(string(pod.UID)),
			lost:       fmt.Sprint(5 * (i % 2)),
			quarantine: make(chan struct{}, 1),
		}
		daemons[i] = d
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
		api, err := lease.NewClient(config, pod.Namespace, metav1.GetControllerOf(pod).Name)
		if err != nil {
			return err
		}
		d.api = countingAPI{api}
		agent := client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[desired.LabelName]}
		return c.Get(t.Context(), agent, d.agent)
	})
	return daemons
}

// runDaemons starts the daemons within one cadence, and runs them until the test ends.
func runDaemons(t *testing.T, daemons []*daemon) {
	t.Helper()
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for i, d := range daemons {
		running.Go(func() {
			time.Sleep(cadence * time.Duration(i) / time.Duration(len(daemons)))
			for t.Context().Err() == nil {
				switch err := d.run(t.Context()); {
				case errors.Is(err, lease.ErrLost):
					lostLeases.Add(1)
				case t.Context().Err() == nil && !errors.Is(err, lease.ErrUnreachable):
					t.Errorf("%s: %v", d.pod.Name, err)
					return
				}
			}
		})
	}
}

// daemon simulates a flat Live daemon that ticks once a second. It polls its policy and holds its
// Lease with the code of the real daemon.
type daemon struct {
	api   lease.API
	agent *v1alpha1.TauDaemon
	pod   *corev1.Pod
	// poller and held are those of the latest run, or nil.
	poller atomic.Pointer[policy.Poller]
	held   atomic.Pointer[lease.Held]
	ticks  int64
	// lost is the ledger's total loss. Every other daemon has one, which the operator notes on its claim.
	lost string
	// A value on quarantine begins one, which is reported at once.
	quarantine  chan struct{}
	quarantined v1alpha1.QuarantineReport

	mu   sync.Mutex // guards book
	book *witnesstest.Book
}

// run ticks until the Lease is lost or unreachable. The real daemon then starts over too.
func (d *daemon) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	api := d.api
	poller := policy.NewPoller(policy.Options{Get: api.RiskPolicy, Agent: d.agent, Now: lease.Boottime})
	d.poller.Store(poller)
	go poller.Run(ctx)
	if _, err := new(lease.Retry).Await(ctx, api, func(error) {}); err != nil {
		return err
	}
	held, err := lease.Acquire(ctx, lease.Options{
		API: api, PodUID: string(d.pod.UID), BootID: lease.NewBootID(), LedgerLocked: true,
		Duration: leaseDuration, ReportInterval: cadence,
		Attest: d.attest, KeyDigest: func() string { return string(d.pod.UID) },
	})
	if err != nil {
		return err
	}
	d.held.Store(held)
	for due := time.Tick(time.Second); held.Err() == nil; {
		d.ticks++
		held.Publish(d.report(d.ticks, held.Commands()))
		select {
		case <-ctx.Done():
			return held.Yield(ctx)
		case <-due:
		case <-d.quarantine:
			d.quarantined = v1alpha1.QuarantineReport{
				Active: true, Incident: "q1", Release: v1alpha1.ReleaseManual, SinceTick: d.ticks + 1,
			}
		}
	}
	return held.Err()
}

// validPolicy returns the daemon's copy of the policy, or nil if it has no valid copy.
func (d *daemon) validPolicy() *core.Policy {
	if p := d.poller.Load(); p != nil && p.Latest().Expires > lease.Boottime() {
		return p.Latest().Policy
	}
	return nil
}

// paused reports whether the daemon has read the kill switch.
func (d *daemon) paused() bool {
	p := d.validPolicy()
	return p != nil && v1alpha1.KillSwitch(p.KillSwitch) == v1alpha1.KillSwitchPause
}

// trading reports whether the daemon holds its Lease, and has a valid policy without a kill switch.
func (d *daemon) trading() bool {
	held := d.held.Load()
	leads := held != nil && held.Err() == nil
	return leads && d.validPolicy() != nil && !d.paused()
}

// attest implements lease.Options.Attest.
func (d *daemon) attest(r *v1alpha1.Report, from int64) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	size := r.Ledger.Size
	r.Ledger = d.book.Grow(size).Head(size)
	r.Proof = d.book.Prove(from, size)
	return nil
}

// report returns the unsigned report of a ledger with this size. It acknowledges the commands,
// without which no deletion would finish.
func (d *daemon) report(size int64, commands v1alpha1.Commands) v1alpha1.Report {
	read := &v1alpha1.PolicyReport{Verdict: v1alpha1.PolicyUnreadable}
	if p := d.validPolicy(); p != nil {
		read = &v1alpha1.PolicyReport{
			UID: types.UID(p.UID), Generation: p.Generation, Verdict: v1alpha1.PolicyVerdict(p.Verdict),
			KillSwitch: v1alpha1.KillSwitch(p.KillSwitch), Incident: p.Incident,
		}
	}
	return v1alpha1.Report{
		UnixMilli:   time.Now().UnixMilli(),
		Phase:       v1alpha1.PhaseRunning,
		Engine:      "embedded",
		Tick:        size,
		Healthy:     true,
		OracleFresh: true,
		Sources:     v1alpha1.SourcesReport{Fresh: "kraken"},
		Preflight:   v1alpha1.PreflightPassed,
		ReduceOnly:  commands.ReduceOnly,
		BanSerial:   commands.BanSerial,
		Draining:    commands.Flatten,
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
			MaxLossPerDay: "30", MaxTotalLoss: "150", LostInDay: "0", LostInTotal: d.lost, Reserved: "0", Left: "30",
		},
		ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone},
		Policy:       read,
		Decision: fmt.Sprintf("tick %d: the signal did not want to buy, because the price was not low; nothing is held",
			size),
		Books:  fmt.Sprintf("%0400d", size),
		Ledger: &v1alpha1.LedgerReport{Size: size},
	}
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
		example, err := json.Marshal(behind[0])
		must(t, err)
		t.Errorf("expected every agent to run with a recently witnessed head at %v, found %d that do not, such as %s",
			begun.UTC(), len(behind), example)
	}
}

// timeQuarantines prints the longest of ten times from a quarantine to its status, which must have
// the head of that report.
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
			must(t, c.Get(t.Context(), client.ObjectKeyFromObject(d.agent), td))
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
