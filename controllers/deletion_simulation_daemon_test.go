package controllers

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/witness/witnesstest"
)

// This file plays the daemons for deletion_simulation_test.go. Like the real one, a daemon knows nothing of its
// resource. It obeys only its Lease, and learns of a command only when it reads that Lease.

// orderPhase is how far a trade has come.
type orderPhase string

const (
	orderFlat    orderPhase = "flat"
	orderBuying  orderPhase = "buying"
	orderHolding orderPhase = "holding"
	orderSelling orderPhase = "selling"
)

const (
	// fakeLeaseDuration is how long a daemon acts without its Lease.
	fakeLeaseDuration = 30 * time.Second
	// fakeKeyDigest is that of the one API key, which is in every Secret.
	fakeKeyDigest = "0123456789abcdef"
)

// fakeLedger is the truth about one mode of one agent. It outlives pods and resources, as the volume does.
type fakeLedger struct {
	agent, folder string
	live          bool
	book          *witnesstest.Book
	epoch         int64

	phase            orderPhase
	unresolved, lost bool
	// serial is that of the user's last command, which has halted the agent, or flattens it.
	serial           int64
	halted, flattens bool
	// reportedHalt: the last report was that of a halted daemon.
	reportedHalt bool

	// unguardedSince is since when a position has had no daemon, or zero.
	unguardedSince time.Time
	// mayBeStopped: a suspension has met a daemon that guarded nothing.
	mayBeStopped bool
}

// fakeDaemon is one process in a pod.
type fakeDaemon struct {
	w      *deletionWalk
	pod    *corev1.Pod
	ledger *fakeLedger
	// epoch is 0 until the process has acquired the Lease.
	epoch    int64
	commands v1alpha1.Commands
	// waitsSince is when it first found the Lease contested, and cutOffSince when it first could not renew it.
	waitsSince, cutOffSince time.Time
}

func eachDaemon(act func(*fakeDaemon)) func(*deletionWalk) {
	return func(w *deletionWalk) {
		for _, name := range walkNames {
			if d := w.daemons[name]; d != nil {
				act(d)
			}
		}
	}
}

// lease returns the daemon's Lease, or nil if the daemon can't use it.
func (d *fakeDaemon) lease() *coordinationv1.Lease {
	w := d.w.world
	name := desired.ChildName(d.ledger.agent)
	lease := lookUp[coordinationv1.Lease](w, name)
	if lease == nil || len(lease.OwnerReferences) == 0 || lookUp[corev1.ServiceAccount](w, name) == nil ||
		lookUp[rbacv1.Role](w, name) == nil || lookUp[rbacv1.RoleBinding](w, name) == nil {
		return nil
	}
	return lease
}

func (d *fakeDaemon) commandsOn(lease *coordinationv1.Lease) (c v1alpha1.Commands) {
	if text := lease.Annotations[v1alpha1.AnnotationCommands]; text != "" {
		d.w.must(json.Unmarshal([]byte(text), &c))
	}
	return c
}

// leads reports whether the daemon has acquired the Lease, and its deadline has not passed.
func (d *fakeDaemon) leads() bool {
	switch {
	case d.epoch == 0:
	case d.lease() != nil:
		d.cutOffSince = time.Time{}
	case d.cutOffSince.IsZero():
		d.cutOffSince = d.w.clock.Now()
	case d.w.clock.Since(d.cutOffSince) >= fakeLeaseDuration:
		d.epoch = 0
		d.cutOffSince = time.Time{}
	}
	return d.epoch > 0
}

func (d *fakeDaemon) hasAPIKey() bool { return d.ledger.live && d.w.spec.Venue.Kraken != nil }

func (d *fakeDaemon) isHalted() bool { return d.ledger.halted || d.commands.Halt != "" }

func (d *fakeDaemon) acts() bool { return d.leads() && !d.isHalted() }

// mayBuy reports whether the daemon would follow a signal to buy if it had read these commands.
func (d *fakeDaemon) mayBuy(c v1alpha1.Commands) bool {
	return d.acts() && !c.ReduceOnly && !c.Flatten && c.Halt == "" && !d.ledger.flattens
}

// read acquires the Lease if it may, and obeys the commands on it.
func (d *fakeDaemon) read() {
	lease := d.lease()
	if lease == nil || !d.leads() && !d.acquire(lease) {
		return
	}
	wasHalted := d.isHalted()
	d.commands = d.commandsOn(lease)
	d.obeyUser()
	if wasHalted && !d.isHalted() { // the end of a halt makes the daemon start over
		d.claim(lease)
	}
	if d.commands.Flatten || d.ledger.flattens {
		d.sell()
	}
}

func (d *fakeDaemon) obeyUser() {
	l := d.ledger
	var serial int64
	var verb string
	if _, err := fmt.Sscan(d.commands.Verb, &serial, &verb); err != nil || serial <= l.serial {
		return
	}
	l.serial = serial
	switch {
	case verb == "halt":
		l.halted = true
	case verb == "resume":
		l.halted = false
		l.flattens = false
	case verb == "flatten":
		l.flattens = true
	case l.phase == orderHolding && !d.isHalted(): // keep-coins
		l.phase = orderFlat
		l.flattens = true
	}
}

// acquire follows daemon/internal/lease/takeover_rules.go. A daemon with an API key first waits until it is cleared.
func (d *fakeDaemon) acquire(lease *coordinationv1.Lease) bool {
	cleared := strings.HasPrefix(d.commandsOn(lease).ClearedLease, v1alpha1.Clearance(lease.UID, ""))
	if d.hasAPIKey() && lease.Labels[v1alpha1.LabelAccount] != "" && !cleared {
		if lease.Annotations[v1alpha1.AnnotationKeyDigest] == "" {
			metav1.SetMetaDataAnnotation(&lease.ObjectMeta, v1alpha1.AnnotationKeyDigest, fakeKeyDigest)
			d.w.must(d.w.c.Update(d.w.ctx, lease))
		}
		return false
	}
	holder := ptr.Deref(lease.Spec.HolderIdentity, "")
	released := holder == "" && lease.Annotations[v1alpha1.AnnotationReleased] != ""
	if d.waitsSince.IsZero() {
		d.waitsSince = d.w.clock.Now()
	}
	silent := d.w.clock.Since(d.waitsSince) >= v1alpha1.TakeoverWait(fakeLeaseDuration)
	if !released && !silent && !strings.HasPrefix(holder, string(d.pod.UID)) {
		return false
	}
	d.claim(lease)
	return true
}

func (d *fakeDaemon) bootID() string { return fmt.Sprint("boot-", d.epoch) }

// claim begins a new epoch, without a report.
func (d *fakeDaemon) claim(lease *coordinationv1.Lease) {
	d.ledger.epoch = max(d.ledger.epoch, int64(ptr.Deref(lease.Spec.LeaseTransitions, 0))) + 1
	d.epoch = d.ledger.epoch
	d.waitsSince = time.Time{}
	d.markAsHeld(lease)
	d.w.must(d.w.c.Update(d.w.ctx, lease))
}

func (d *fakeDaemon) markAsHeld(lease *coordinationv1.Lease) {
	lease.Spec.HolderIdentity = new(string(d.pod.UID) + "/" + d.bootID())
	lease.Spec.LeaseTransitions = new(int32(d.epoch))
	metav1.SetMetaDataAnnotation(&lease.ObjectMeta, v1alpha1.AnnotationEpoch, strconv.FormatInt(d.epoch, 10))
	delete(lease.Annotations, v1alpha1.AnnotationReleased)
	if d.hasAPIKey() {
		lease.Annotations[v1alpha1.AnnotationKeyDigest] = fakeKeyDigest
	}
}

func (d *fakeDaemon) tick() {
	d.read()
	if d.isHalted() {
		d.publish(v1alpha1.PhaseHalted)
	} else {
		d.publish(v1alpha1.PhaseRunning)
	}
}

// publish writes a report, if the daemon can. The last one releases the Lease.
func (d *fakeDaemon) publish(phase v1alpha1.Phase) {
	lease := d.lease()
	if !d.leads() || lease == nil {
		return
	}
	encoded, err := json.Marshal(d.report(phase))
	d.w.must(err)
	if lease.Annotations[v1alpha1.AnnotationReport] == string(encoded) {
		return
	}
	d.markAsHeld(lease)
	lease.Annotations[v1alpha1.AnnotationReport] = string(encoded)
	if phase == v1alpha1.PhaseStopped {
		lease.Spec.HolderIdentity = new("")
		lease.Annotations[v1alpha1.AnnotationReleased] = lease.Annotations[v1alpha1.AnnotationEpoch]
	}
	d.w.must(d.w.c.Update(d.w.ctx, lease))
	d.ledger.reportedHalt = d.isHalted()
}

func (d *fakeDaemon) report(phase v1alpha1.Phase) *v1alpha1.Report {
	l := d.ledger
	d.w.book = l.book
	r := d.w.goodReport(d.pod)
	r.Proof = l.book.Prove(r.Ledger.Size, r.Ledger.Size)
	r.BootID = d.bootID()
	r.Epoch = d.epoch
	r.Phase = phase
	r.ReduceOnly = d.commands.ReduceOnly
	r.BanSerial = d.commands.BanSerial
	r.Draining = d.commands.Flatten
	r.Verb.Serial = l.serial
	r.OpenIntent = l.phase == orderBuying || l.phase == orderSelling
	r.Losses = &v1alpha1.LossReport{MaxLossPerDay: "30", MaxTotalLoss: "150", LostInTotal: "0", Left: "30"}
	if l.lost {
		r.Losses.LostInTotal = "5"
	}
	if l.phase == orderHolding || l.phase == orderSelling {
		r.Position.Quantity = "2"
	}
	if l.unresolved {
		r.UnresolvedOrder = &v1alpha1.UnresolvedOrder{ID: "3f9c", Side: "buy", Quantity: "2", Since: r.Time()}
		if l.phase == orderSelling {
			r.UnresolvedOrder.Side = "sell"
		}
	}
	if phase == v1alpha1.PhaseHalted {
		r.Healthy = false
		r.Reason = v1alpha1.ReasonHalted
		r.Halt = &v1alpha1.HaltReport{By: v1alpha1.HaltByUser, EndsWith: v1alpha1.HaltEndsWithResume}
	}
	return r
}

// buy obeys the commands that the daemon has read last, so it may cross a command on the Lease.
func (d *fakeDaemon) buy() {
	if d.mayBuy(d.commands) && d.ledger.phase == orderFlat {
		d.ledger.phase = orderBuying
	}
}

func (d *fakeDaemon) sell() {
	if d.acts() && d.ledger.phase == orderHolding {
		d.ledger.phase = orderSelling
	}
}

func (d *fakeDaemon) fill() {
	if !d.acts() {
		return
	}
	d.ledger.unresolved = false
	switch d.ledger.phase {
	case orderBuying:
		d.ledger.phase = orderHolding
	case orderSelling:
		d.ledger.phase = orderFlat
	}
}

func (d *fakeDaemon) fillAtALoss() {
	if d.acts() && d.ledger.phase == orderSelling {
		d.ledger.lost = true
	}
	d.fill()
}

func (d *fakeDaemon) loseTrackOfOrder() {
	if d.acts() && (d.ledger.phase == orderBuying || d.ledger.phase == orderSelling) {
		d.ledger.unresolved = true
	}
}
