package simulation

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

// fullAllocation covers the agent's capital. Any other allocation that a script sets is too small.
const fullAllocation = "1000"

// cluster is what the API server holds for one agent.
type cluster struct {
	lease    *coordinationv1.Lease
	version  int
	watchers []*watch.RaceFreeFakeWatcher
	// expires is when the last renewal ends.
	expires time.Time
	// leader made that renewal. It is nil once that process may have to acquire the Lease again.
	leader *process
	// writeDelay is how long an admission webhook holds up each write.
	writeDelay time.Duration
	commands   v1alpha1.Commands
	// reportsLost keeps the old report on the Lease, as if its holder died before each one.
	reportsLost bool

	// serial counts the control commands in annotations. firstCommand is the first of them, which git still has.
	serial       int64
	firstCommand string

	// The RiskPolicy.
	// killSwitch is what the officer has set and not lifted. annotation is what the policy shows of it.
	killSwitch         v1alpha1.KillSwitch
	incident, recorded int64
	annotation         string
	allocation         v1alpha1.Decimal
	generation         int64
	limits             v1alpha1.PolicyLimits
}

func newCluster() *cluster {
	return &cluster{
		allocation: fullAllocation,
		generation: 1,
		lease: &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{
			UID:             "lease",
			OwnerReferences: []metav1.OwnerReference{{Kind: "TauDaemon", Name: "test"}}, ResourceVersion: "0",
			Annotations: map[string]string{v1alpha1.AnnotationEpoch: "0", v1alpha1.AnnotationReleased: "0"},
		}},
	}
}

// storeLease replaces the Lease. A watch that would miss the change ends.
func (w *world) storeLease(l *coordinationv1.Lease) {
	c := w.cluster
	c.version++
	c.lease = l.DeepCopy()
	c.lease.ResourceVersion = strconv.Itoa(c.version)
	for _, watcher := range c.watchers {
		if w.during(noAPI) {
			watcher.Stop()
		}
		watcher.Modify(c.lease.DeepCopy())
	}
}

// operate replaces the operator's commands.
func (w *world) operate(name string) {
	c := v1alpha1.Commands{Flatten: name == "flatten", ReduceOnly: name == "reduceonly"}
	c.Verb = w.cluster.commands.Verb
	c.Approve = w.cluster.commands.Approve
	switch name {
	case "halt":
		c.Halt = "the ledger is being examined"
	case "ack":
		c.Verb = w.nextCommand(controlcmd.Resume, cmp.Or(w.quarantine.Incident, "q0"))
	case "oldcommand":
		c.Verb = w.cluster.firstCommand
	}
	w.setCommands(c)
}

// setCommands writes the operator's commands to the Lease.
func (w *world) setCommands(c v1alpha1.Commands) {
	w.cluster.commands = c
	l := w.cluster.lease.DeepCopy()
	l.Annotations[v1alpha1.AnnotationCommands] = string(must(json.Marshal(c)))
	w.storeLease(l)
}

// nextCommand returns the annotation that delivers a new control command.
func (w *world) nextCommand(name controlcmd.Name, argument string) string {
	c := w.cluster
	c.serial++
	value := v1alpha1.ControlRequest{Serial: c.serial, Control: name, Argument: argument}.String()
	c.firstCommand = cmp.Or(c.firstCommand, value)
	return value
}

// setSwitch sets the kill switch, or lifts it with "off".
func (c *cluster) setSwitch(position string) {
	if position == "off" {
		c.killSwitch = ""
		c.annotation = fmt.Sprint("Off ", c.incident)
		return
	}
	c.incident++
	c.killSwitch = v1alpha1.KillSwitch(position)
	c.annotation = fmt.Sprint(position, " ", c.incident)
}

// loseSwitch lets a GitOps tool remove the annotation, or apply an old Off. Neither lifts a kill switch
// that the daemon has recorded. One that it has not seen yet would be lost, so that stays.
func (c *cluster) loseSwitch(how string) {
	if c.killSwitch == "" || c.recorded != c.incident {
		return
	}
	c.annotation = ""
	if how == "old" {
		c.annotation = fmt.Sprint("Off ", c.incident-1)
	}
}

// api is a process's lease.API.
type api struct{ *process }

// call runs f in the world, if the API server can be reached.
func call[T any](ctx context.Context, a api, f func(*cluster) (T, error)) (none T, _ error) {
	w := a.world
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sleep(2 * time.Millisecond)
	switch {
	case a.dead():
		return none, errDead
	case w.during(noAPI) && a.process == w.process: // a standby is on another node
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second) // a watch has no deadline
		defer cancel()
		w.wait(ctx.Done())
		return none, ctx.Err()
	}
	before, after := w.delays.next(apiServer)
	if err := a.linger(ctx, before); err != nil {
		return none, err
	}
	result, err := f(w.cluster)
	if err := a.linger(ctx, after); err != nil {
		return none, err
	}
	return result, err
}

func (a api) Get(ctx context.Context) (*coordinationv1.Lease, error) {
	return call(ctx, a, func(c *cluster) (*coordinationv1.Lease, error) { return c.lease.DeepCopy(), nil })
}

// linger holds a request up, and fails if the client gives up first.
func (a api) linger(ctx context.Context, delay time.Duration) error {
	if delay == 0 {
		return nil
	}
	over, cancel := context.WithTimeout(ctx, delay)
	defer cancel()
	a.world.wait(over.Done())
	if a.dead() {
		return errDead
	}
	return ctx.Err()
}

func (a api) Update(ctx context.Context, l *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	return call(ctx, a, func(c *cluster) (*coordinationv1.Lease, error) {
		sent := time.Now()
		if err := a.linger(ctx, c.writeDelay); err != nil {
			return nil, err
		}
		if l.ResourceVersion != c.lease.ResourceVersion {
			return nil, apierrors.NewConflict(coordinationv1.Resource("leases"), l.Name, errors.New("it was modified"))
		}
		w := a.world
		if !l.Spec.RenewTime.Equal(c.lease.Spec.RenewTime) { // a notice renews nothing
			c.expires = sent.Add(time.Duration(*l.Spec.LeaseDurationSeconds) * time.Second)
			c.leader = a.process
		}
		if c.reportsLost {
			l = l.DeepCopy()
			l.Annotations[v1alpha1.AnnotationReport] = c.lease.Annotations[v1alpha1.AnnotationReport]
		}
		w.storeLease(l)
		if text := l.Annotations[v1alpha1.AnnotationReport]; text != "" {
			var r v1alpha1.Report
			check(json.Unmarshal([]byte(text), &r))
			if r.Phase == v1alpha1.PhaseHalted {
				c.leader = nil
				w.halts = append(w.halts, &loop.HaltError{
					Reason: fault.HaltReason(r.Reason),
					Err:    errors.New(r.Message),
				})
			}
		}
		return c.lease.DeepCopy(), nil
	})
}

func (a api) Watch(ctx context.Context) (watch.Interface, error) {
	return call(ctx, a, func(c *cluster) (watch.Interface, error) {
		watcher := watch.NewRaceFreeFake()
		watcher.Add(c.lease.DeepCopy())
		context.AfterFunc(ctx, watcher.Stop)
		context.AfterFunc(a.life, watcher.Stop) //nolint:contextcheck // a crash ends the watch too
		c.watchers = append(c.watchers, watcher)
		return watcher, nil
	})
}

// Resource has no change that the operator has yet to deliver.
func (a api) Resource(ctx context.Context, _ string) (*lease.Resource, error) {
	return call(ctx, a, func(*cluster) (*lease.Resource, error) { return &lease.Resource{}, nil })
}

func (a api) RiskPolicy(ctx context.Context) (*v1alpha1.RiskPolicy, error) {
	return call(ctx, a, func(c *cluster) (*v1alpha1.RiskPolicy, error) {
		p := &v1alpha1.RiskPolicy{ObjectMeta: metav1.ObjectMeta{UID: "policy", Generation: c.generation}}
		p.Spec.Allocations = []v1alpha1.Allocation{{
			Name:      "test",
			Market:    a.config.Resource.Spec.Market,
			SecretRef: v1alpha1.SecretReference{Name: "exchange"},
			Capital:   c.allocation,
		}}
		p.Spec.Limits = c.limits
		if c.annotation != "" {
			p.Annotations = map[string]string{v1alpha1.AnnotationKillSwitch: c.annotation}
		}
		return p, nil
	})
}
