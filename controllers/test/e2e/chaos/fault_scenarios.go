package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// group is a fault of the whole cluster, or none, and the rounds that run concurrently during
// it.
type group struct {
	name       string
	lasts      time.Duration
	begin, end func(context.Context, *cluster) error
	rounds     []round
}

// round is what happens to one agent.
type round struct {
	name     string
	few      bool // make e2e runs this round too
	volume   volume
	flatten  bool // the resource says onStop: Flatten
	patient  bool // the agent keeps its position until the price falls, so it holds when the fault begins
	noStop   bool // it has no exchange stop
	falls    bool // the price falls, and the agent must then buy again
	archives bool // its ledger has an archive
	ends     ending
	python   bool // its strategy is a Python program in a pod, which is patient too
	// first runs before the group's fault begins, and last after it has ended. Both may be nil.
	first, do, last action
}

// action does something to an agent, and returns when that is over.
type action func(*agent, context.Context) error

// cutOff is longer than a lease and the wait of a successor together.
const cutOff = 80 * time.Second

// longerThanTheLease is how long a single agent's fault lasts.
const longerThanTheLease = leaseDuration + 15*time.Second

var groups = []group{
	{
		name: "node 2 is cut off from the API server", lasts: cutOff,
		begin: func(ctx context.Context, _ *cluster) error { return cutNode(ctx) },
		end:   func(ctx context.Context, _ *cluster) error { return unfilter(ctx, "cut_node") },
		rounds: []round{
			{name: "nothing else happens", do: nothing},
			{name: "the Lease is deleted", do: (*agent).deleteLease},
			{name: "the pod is replaced", volume: ownCopy, ends: halts, do: (*agent).replacePod},
			{name: "the pod is replaced, and nodes share a lock", do: (*agent).replacePod},
			{name: "the Lease is deleted, and the pod replaced", few: true, volume: ownCopy, ends: halts,
				do: all((*agent).deleteLease, (*agent).replacePod)},
			{name: "the Lease is deleted, the pod replaced, and nodes share a lock",
				do: all((*agent).deleteLease, (*agent).replacePod)},
			{name: "the holder is taken off the Lease, and the pod replaced", volume: ownCopy, ends: halts,
				do: all(edit(`{"holderIdentity":""}`), (*agent).replacePod)},
			{name: "the Lease's duration becomes a second, and the pod is replaced", volume: ownCopy, ends: halts,
				do: all(edit(`{"leaseDurationSeconds":1}`), (*agent).replacePod)},
			{
				name:   "the Lease's epoch becomes the highest number, and the pod is replaced",
				volume: ownCopy,
				ends:   halts,
				do:     all(edit(`{"leaseTransitions":2147483647}`), (*agent).replacePod),
			},
			{
				name:   "the process stops, and resumes while its successor runs",
				few:    true,
				volume: ownCopy,
				first:  all((*agent).holds, send(syscall.SIGSTOP)), // It buys nothing once its node is cut off.
				do:     all((*agent).replacePod, sleep(cutOff-20*time.Second), send(syscall.SIGCONT)),
			},
			{name: "another resource takes the account", few: true, volume: ownCopy, ends: halts, do: passAccount},
			movable(round{name: "a standby takes over after an unarchived sale", few: true,
				do: withoutStore(all(sells, failsOver)), last: all(bookedOnce, leavesClaims(2))}),
			movable(round{name: "a standby takes over during a slow sale", few: true,
				first: beginSlowSale(5 * time.Second), do: takesOverSlowSale, last: soldOnce}),
			movable(round{name: "a standby finishes a slow sale",
				do: all(slowGap(8*time.Second), takesOverSlowSale), last: soldOnce}),
		},
	}, {
		name: "nothing happens to the cluster",
		rounds: []round{
			{name: "the process stops for longer than the lease", few: true,
				do: all((*agent).holds, send(syscall.SIGSTOP), sleep(longerThanTheLease), send(syscall.SIGCONT))},
			{
				name: "the process stops, and the Lease is deleted",
				do: all((*agent).holds, send(syscall.SIGSTOP), (*agent).deleteLease, sleep(longerThanTheLease),
					send(syscall.SIGCONT)),
			},
			{name: "the pod is cut off from the API server", few: true, do: whileCutOff(nothing)},
			{
				name:    "a holder is cut off from the API server",
				few:     true,
				patient: true,
				ends:    keeps,
				do:      whileCutOff(nothing),
			},
			{
				name:    "a sole guard is cut off from the API server",
				few:     true,
				patient: true,
				noStop:  true,
				ends:    keeps,
				do:      whileCutOff(nothing),
			},
			{name: "the pod is cut off, and the Lease is deleted", do: whileCutOff((*agent).deleteLease)},
			{
				name: "the pod is cut off, and the Lease names another holder",
				do:   whileCutOff(edit(`{"holderIdentity":"other/boot"}`)),
			},
			{name: "another client edits the Lease every second", few: true, do: editForever},
			{
				name: "the Lease's duration becomes a day, and the process is killed",
				do: all((*agent).holds, edit(`{"leaseDurationSeconds":86400}`), send(syscall.SIGKILL),
					sleep(10*time.Second)),
			},
			{name: "the pod moves to the other node", do: all((*agent).holds, (*agent).drain)},
			movable(round{name: "a standby takes over after a drain", few: true, ends: keeps,
				do: all(evict, failsOver), last: leavesClaims(2)}),
			movable(round{name: "the resource is made again after a standby took over", ends: keeps,
				do: all(evict, failsOver, recreate), last: all(restoresItself, leavesClaims(2))}),
			movable(round{name: "no standby stays after two short partitions", ends: keeps,
				do: all(shortPartition, sleep(20*time.Second), shortPartition), last: leavesClaims(1)}),
			{name: "no standby stays after a deleted pod and an edit", archives: true, patient: true, ends: keeps,
				do:   all((*agent).drain, restoresItself, (*agent).archived, editSpec, restoresItself),
				last: leavesClaims(1)},
			{name: "a holder's volume is lost", archives: true, patient: true, ends: keeps,
				do: all(emptyVolume, restoresItself, sleep(5*tickInterval))},
			{name: "a trader's volume is lost", archives: true,
				do: all((*agent).holds, emptyVolume, restoresItself, sleep(5*tickInterval))},
			{name: "the exchange is away", do: all((*agent).holds, exchangeAway(20*time.Second, nothing))},
			{name: "the resource is deleted in the background", few: true, flatten: true, ends: sold,
				do: all((*agent).holds, remove(metav1.DeletePropagationBackground))},
			{name: "the resource is deleted in the foreground", flatten: true, ends: sold,
				do: all((*agent).holds, remove(metav1.DeletePropagationForeground))},
			{name: "the resource is deleted in the background, and the exchange is away", flatten: true, ends: sold,
				do: all((*agent).holds, exchangeAway(6*time.Second, remove(metav1.DeletePropagationBackground)))},
			{
				name:    "the resource is deleted in the foreground, and the exchange is away",
				few:     true,
				flatten: true,
				ends:    sold,
				do:      all((*agent).holds, exchangeAway(6*time.Second, remove(metav1.DeletePropagationForeground))),
			},
		},
	}, {
		name: "etcd is frozen", lasts: longerThanTheLease,
		begin: func(context.Context, *cluster) error { return signalControlPlane("etcd", syscall.SIGSTOP) },
		end:   func(context.Context, *cluster) error { return signalControlPlane("etcd", syscall.SIGCONT) },
		rounds: []round{
			{name: "nothing else happens", do: nothing},
			{name: "the process is killed", patient: true, do: send(syscall.SIGKILL)},
			{
				name:    "the process stops for a while",
				patient: true,
				do:      all(send(syscall.SIGSTOP), sleep(leaseDuration), send(syscall.SIGCONT)),
			},
		},
	}, {
		name: "the API server is stopped", lasts: longerThanTheLease,
		begin: func(context.Context, *cluster) error { return signalControlPlane("kube-apiserver", syscall.SIGSTOP) },
		end:   func(context.Context, *cluster) error { return signalControlPlane("kube-apiserver", syscall.SIGCONT) },
		rounds: []round{
			{name: "nothing else happens", do: nothing},
			{name: "a position is held", patient: true, ends: keeps, do: nothing},
			movable(round{name: "no standby stays", ends: keeps, do: nothing,
				last: all(sleep(leaseDuration), restoresItself, leavesClaims(1))}),
			{name: "a sole guard holds a position", patient: true, noStop: true, ends: keeps, do: nothing},
			{name: "the process is killed", patient: true, do: send(syscall.SIGKILL)},
		},
	}, {
		name: "the operator is away", lasts: longerThanTheLease,
		begin: func(ctx context.Context, c *cluster) error { return c.scaleOperator(ctx, 0) },
		end:   func(ctx context.Context, c *cluster) error { return c.scaleOperator(ctx, 1) },
		rounds: []round{
			{name: "the Lease is deleted", do: all((*agent).holds, (*agent).deleteLease)},
			{name: "the pod is replaced", do: all((*agent).holds, (*agent).replacePod)},
			{name: "the resource is deleted in the background", flatten: true, ends: sold,
				do: all((*agent).holds, remove(metav1.DeletePropagationBackground))},
			{name: "the resource is deleted in the foreground", flatten: true, ends: sold,
				do: all((*agent).holds, remove(metav1.DeletePropagationForeground))},
		},
	}, {
		name: "node 2 has no power", lasts: longerThanTheLease,
		begin: func(ctx context.Context, c *cluster) error { return c.power(ctx, false) },
		end:   func(ctx context.Context, c *cluster) error { return c.power(ctx, true) },
		rounds: []round{
			{name: "nothing else happens", patient: true, do: nothing},
			movable(round{name: "a standby takes over", few: true, ends: keeps, do: failsOver, last: leavesClaims(2)}),
			movable(round{name: "a standby takes over after a failed trial", ends: keeps,
				first: mistypeArchive, do: failsOver, last: all(revertArchive, leavesClaims(2))}),
			movable(round{name: "a standby obeys a flatten", do: all(flatten, awaitSale), last: leavesClaims(2)}),
			movable(round{name: "a standby sells for a sole guard", noStop: true, do: all(crash, awaitSale)}),
			movable(round{name: "a standby sells for a deleted agent", few: true, ends: sold,
				first: all(remove(metav1.DeletePropagationForeground), waitsIn(v1alpha1.StateDeleting)),
				do:    sellsAfterAJump, last: goesAway}),
			movable(round{name: "a standby sells for an agent that is deleted meanwhile", ends: sold,
				do: all(remove(metav1.DeletePropagationBackground), sellsAfterAJump), last: goesAway}),
			movable(round{name: "a standby sells for a suspended agent", ends: sold,
				first: all(suspend, waitsIn(v1alpha1.StatePaused)),
				do:    sellsAfterAJump, last: waitsIn(v1alpha1.StateSuspended)}),
			movable(round{name: "a standby waits for the store, and books a sale", ends: books,
				first: all(storeDown(true), sells),
				do:    all(sleep(longerThanTheLease), storeDown(false), restoresItself),
				last:  all(bookedOnce, leavesClaims(2))}),
			movable(round{name: "a standby without the store gives way", do: all(storeDown(true), sleep(cutOff)),
				last: all(sells, storeDown(false), leavesClaims(1))}),
			{
				name:    "the Lease is deleted, and the pod replaced",
				patient: true,
				do:      all((*agent).deleteLease, (*agent).replacePod),
			},
			{
				name:    "the price falls through the exchange stop",
				few:     true,
				patient: true,
				falls:   true,
				do:      fallThroughTheStop,
			},
		},
	}, {
		name: "two faults at once",
		rounds: []round{
			{name: "the process stops, and the exchange is away",
				do: all((*agent).holds, exchangeAway(0, all(sleep(10*time.Second), whileStopped(claimsNothing))))},
			{name: "the process stops, and the Lease names another holder",
				do: all((*agent).holds, whileStopped(all(edit(`{"holderIdentity":"other/boot"}`), claimsNothing)))},
			{name: "the process stops, and the price falls through the exchange stop", patient: true, falls: true,
				do: whileStopped(all(fallThroughTheStop, claimsNothing))},
			{
				name: "the pod is cut off, and the exchange is away",
				do:   all((*agent).holds, exchangeAway(0, cutOffDuring(claimsNothing))),
			},
			{name: "the pod is cut off, and the process is killed",
				do: all((*agent).holds, cutOffDuring(all(send(syscall.SIGKILL), claimsNothing)))},
			{name: "the pod is cut off, and the price falls through the exchange stop", patient: true, falls: true,
				do: cutOffDuring(all(claimsNothing, fallThroughTheStop))},
		},
	},
}

func nothing(*agent, context.Context) error { return nil }

// all does one action after the other, and skips any that is nil.
func all(actions ...action) action {
	return func(a *agent, ctx context.Context) error {
		for _, do := range actions {
			if do == nil {
				continue
			}
			if err := do(a, ctx); err != nil {
				return err
			}
		}
		return nil
	}
}

func sleep(d time.Duration) action {
	return func(_ *agent, ctx context.Context) error { pause(ctx, d); return ctx.Err() }
}

func send(s syscall.Signal) action {
	return func(a *agent, _ context.Context) error { return a.signal(s) }
}

func edit(spec string) action {
	return func(a *agent, ctx context.Context) error { return a.editLease(ctx, spec) }
}

func editForever(a *agent, ctx context.Context) error {
	for i := range int(longerThanTheLease / time.Second) {
		spec := fmt.Sprintf(`{"holderIdentity":"other/%d","leaseDurationSeconds":%d,"leaseTransitions":0}`, i, 1+i%100)
		if err := all(edit(spec), sleep(time.Second))(a, ctx); err != nil {
			return err
		}
	}
	return nil
}

// whileCutOff cuts the agent's pod off from the API server, and does something else meanwhile.
func whileCutOff(do action) action { return cutOffDuring(all(do, sleep(longerThanTheLease))) }

// cutOffDuring cuts the agent's pod off from the API server for as long as do takes.
func cutOffDuring(do action) action {
	return func(a *agent, ctx context.Context) error {
		table := "cut_" + a.name
		if err := cutPod(ctx, table, a.podIP); err != nil {
			return err
		}
		err := do(a, ctx)
		return errors.Join(err, unfilter(ctx, table))
	}
}

// whileStopped stops the agent's process for as long as do takes.
func whileStopped(do action) action { return all(send(syscall.SIGSTOP), do, send(syscall.SIGCONT)) }

// claimsNothing waits until the last report of a silent daemon has expired. The status must then not
// show the agent as ready, healthy, protected or flat, because nobody knows that.
func claimsNothing(a *agent, ctx context.Context) error {
	pause(ctx, longerThanTheLease)
	td := a.resource()
	if err := a.Get(ctx, client.ObjectKeyFromObject(td), td); err != nil {
		return err
	}
	for _, kind := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionHealthy, v1alpha1.ConditionProtected} {
		if meta.IsStatusConditionTrue(td.Status.Conditions, kind) {
			return fmt.Errorf("expected %s not to be True after %v without a report, found it True",
				kind, longerThanTheLease)
		}
	}
	if p := td.Status.Position; p != nil && p.Quantity == "0" {
		return fmt.Errorf("expected an unknown or open position after %v without a report, found 0", longerThanTheLease)
	}
	return nil
}

// exchangeAway does something else while the exchange does not answer the agent.
func exchangeAway(d time.Duration, do action) action {
	return func(a *agent, ctx context.Context) error {
		a.account.setAway(true)
		defer a.account.setAway(false)
		return all(do, sleep(d))(a, ctx)
	}
}

// slowGap holds up each further request to the exchange, and drops the price below the stop order's limit.
func slowGap(delay time.Duration) action {
	return func(a *agent, _ context.Context) error {
		a.account.delay.Store(int64(delay))
		a.account.fall(8 * fixed.One)
		return nil
	}
}

// beginSlowSale lets the price crash at a slow exchange, and returns while the agent's sale is on its way.
func beginSlowSale(delay time.Duration) action {
	return all(slowGap(delay), func(a *agent, ctx context.Context) error {
		return wait(ctx, 2*time.Minute, "a change of the stop", a.account.slowChange.Load)
	})
}

// takesOverSlowSale keeps the exchange slow until a new daemon knows that the position is sold. That daemon can
// be healthy only afterwards.
func takesOverSlowSale(a *agent, ctx context.Context) error {
	err := wait(ctx, 6*time.Minute, "a new daemon of "+a.name+" without a position", func() bool {
		s := a.status(ctx)
		flat := s.Position != nil && s.Position.Quantity == "0" && a.account.held() == 0
		return flat && s.Daemon != nil && s.Daemon.Epoch > a.before.Daemon.Epoch
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "chaos: %s has a new daemon and no position after %.1f s\n",
		a.name, time.Since(a.fault).Seconds())
	a.account.delay.Store(0)
	return restoresItself(a, ctx)
}

// soldOnce waits until the current ledger has the sale, and checks that the exchange's books have no other.
func soldOnce(a *agent, ctx context.Context) error {
	booked := func() bool { return bookedOnce(a, ctx) == nil }
	if err := wait(ctx, 2*failoverBound, "a booked sale", booked); err != nil {
		return err
	}
	sales := 0
	for _, o := range a.account.exchange.Orders() {
		if o.Side == "sell" && o.Executed > 0 {
			sales++
		}
	}
	if sales != 1 {
		return fmt.Errorf("expected one sale, found %d", sales)
	}
	return nil
}

// fallThroughTheStop lowers the price by a tenth, in steps that the range of the stop-limit order
// catches. The exchange must sell on its own.
func fallThroughTheStop(a *agent, _ context.Context) error {
	before := a.account.held()
	for range 40 {
		a.account.fall(fixed.One / 4)
	}
	if after := a.account.held(); before != positionLimit || after != 0 {
		return fmt.Errorf("expected the exchange to sell a position of %s, found %s before and %s after the fall",
			positionLimit, before, after)
	}
	return nil
}

func remove(how metav1.DeletionPropagation) action {
	return func(a *agent, ctx context.Context) error {
		return a.Delete(ctx, a.resource(), client.PropagationPolicy(how))
	}
}

// drain deletes the pod in order. Node 2 takes no new pods, so the next pod starts on node 1.
func (a *agent) drain(ctx context.Context) error {
	pod, err := a.pod(ctx)
	if err != nil {
		return err
	}
	if err := a.Delete(ctx, pod); err != nil {
		return err
	}
	return sleep(10*time.Second)(a, ctx)
}

func makeAgain(a *agent, ctx context.Context) error { return a.create(ctx, a.name, "Keep") }

// passAccount removes the resource and its pod by force while the process lives on, and makes another
// resource that names the same account.
func passAccount(a *agent, ctx context.Context) error {
	if err := a.remove(ctx); err != nil {
		return err
	}
	if err := a.replacePod(ctx); err != nil {
		return err
	}
	a.rival = &agent{cluster: a.cluster, name: a.name + "-rival", account: a.account}
	return a.rival.create(ctx, a.name, "Keep")
}
