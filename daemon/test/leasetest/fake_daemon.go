package leasetest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/policy"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
)

const (
	// Cadence is the default interval of a daemon's renewals and reports, which share one request.
	Cadence = 10 * time.Second
	// LeaseDuration is the default of an agent with an exchange stop.
	LeaseDuration = 30 * time.Second
)

// These count what all daemons did. Each write of a Lease but the first is a renewal with a report.
var (
	Polls      Outcomes
	Writes     Outcomes
	LostLeases atomic.Int64
)

// Outcomes counts requests.
type Outcomes struct{ succeeded, failed atomic.Int64 }

func (o *Outcomes) count(err error) {
	switch {
	case err == nil:
		o.succeeded.Add(1)
	case apierrors.IsConflict(err): // The operator wrote first, and the daemon tries again at once.
	case errors.Is(err, context.Canceled): // The daemon is stopping.
	default:
		o.failed.Add(1)
	}
}

// Take returns the counts since its last call.
func (o *Outcomes) Take() (failed, all int64) {
	failed = o.failed.Swap(0)
	return failed, failed + o.succeeded.Swap(0)
}

// Succeeded returns the successes since the last call of Take.
func (o *Outcomes) Succeeded() int64 { return o.succeeded.Load() }

// countingAPI counts a daemon's polls and writes.
type countingAPI struct{ lease.API }

func (c countingAPI) RiskPolicy(ctx context.Context) (*v1alpha1.RiskPolicy, error) {
	read, err := c.API.RiskPolicy(ctx)
	Polls.count(err)
	return read, err
}

func (c countingAPI) Update(ctx context.Context, l *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	stored, err := c.API.Update(ctx, l)
	Writes.count(err)
	return stored, err
}

// Run starts the daemons within one cadence, and runs them until the test ends.
func Run(t *testing.T, daemons []*Daemon) {
	t.Helper()
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for i, d := range daemons {
		running.Go(func() {
			time.Sleep(Cadence * time.Duration(i) / time.Duration(len(daemons)))
			for t.Context().Err() == nil {
				switch err := d.run(t.Context()); {
				case errors.Is(err, lease.ErrLost):
					LostLeases.Add(1)
				case t.Context().Err() == nil && !errors.Is(err, lease.ErrUnreachable):
					t.Errorf("%s: %v", d.pod.Name, err)
					return
				}
			}
		})
	}
}

// Daemon simulates a flat Live daemon that ticks once a second. It polls its policy and holds its
// Lease with the code of the real daemon.
type Daemon struct {
	api   lease.API
	Agent *v1alpha1.TauDaemon
	pod   *corev1.Pod
	// poller and held are those of the latest run, or nil.
	poller atomic.Pointer[policy.Poller]
	held   atomic.Pointer[lease.Held]
	ticks  int64
	// lost is the ledger's total loss.
	lost string
	// A value on quarantine begins one, which is reported at once.
	quarantine  chan struct{}
	quarantined v1alpha1.QuarantineReport

	mu   sync.Mutex // guards book
	book *witnesstest.Book
}

// NewDaemon returns the daemon of a pod, whose ledger has a total loss of lost.
func NewDaemon(config *rest.Config, pod *corev1.Pod, agent *v1alpha1.TauDaemon, lost string) (*Daemon, error) {
	api, err := lease.NewClient(config, pod.Namespace, metav1.GetControllerOf(pod).Name)
	if err != nil {
		return nil, err
	}
	return &Daemon{
		api:        countingAPI{api},
		Agent:      agent,
		pod:        pod,
		book:       witnesstest.New(string(pod.UID)),
		lost:       lost,
		quarantine: make(chan struct{}, 1),
	}, nil
}

// Quarantine begins a quarantine, which is reported at once.
func (d *Daemon) Quarantine() { d.quarantine <- struct{}{} }

// run ticks until the Lease is lost or unreachable. The real daemon then starts over too.
func (d *Daemon) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	api := d.api
	poller := policy.NewPoller(policy.Options{Get: api.RiskPolicy, Agent: d.Agent, Now: lease.Boottime})
	d.poller.Store(poller)
	go poller.Run(ctx)
	if _, err := new(lease.Retry).Await(ctx, api, func(error) {}); err != nil {
		return err
	}
	held, err := lease.Acquire(ctx, lease.Options{
		API: api, PodUID: string(d.pod.UID), BootID: lease.NewBootID(), LedgerLocked: true,
		Duration: LeaseDuration, ReportInterval: Cadence,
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
func (d *Daemon) validPolicy() *core.Policy {
	if p := d.poller.Load(); p != nil && p.Latest().Expires > lease.Boottime() {
		return p.Latest().Policy
	}
	return nil
}

// Paused reports whether the daemon has read the kill switch.
func (d *Daemon) Paused() bool {
	p := d.validPolicy()
	return p != nil && v1alpha1.KillSwitch(p.KillSwitch) == v1alpha1.KillSwitchPause
}

// Trading reports whether the daemon holds its Lease, and has a valid policy without a kill switch.
func (d *Daemon) Trading() bool {
	held := d.held.Load()
	leads := held != nil && held.Err() == nil
	return leads && d.validPolicy() != nil && !d.Paused()
}

// attest implements lease.Options.Attest.
func (d *Daemon) attest(r *v1alpha1.Report, from int64) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	size := r.Ledger.Size
	r.Ledger = d.book.Grow(size).Head(size)
	r.Proof = d.book.Prove(from, size)
	return nil
}

// report returns the unsigned report of a ledger with this size. It acknowledges the commands,
// without which no deletion would finish.
func (d *Daemon) report(size int64, commands v1alpha1.Commands) v1alpha1.Report {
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
