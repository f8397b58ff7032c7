package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// failoverBound is how long a busy machine may take from a fault to a standby that guards and has a signal.
const failoverBound = 150 * time.Second

// movable gives a round the agent of a failover: a holder with a local volume, an archive and a
// strategy in a pod.
func movable(r round) round {
	r.volume = nodeLocal
	r.archives = true
	r.patient = true
	r.python = true
	return r
}

// createStrategy creates the ConfigMap with strategy.py, unless it exists.
func (c *cluster) createStrategy(ctx context.Context) error {
	files := map[string]string{}
	for _, path := range []string{"controllers/test/e2e/chaos/strategy.py", "daemon/internal/strategy/python/taud.py"} {
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		files[filepath.Base(path)] = string(text)
	}
	name := metav1.ObjectMeta{Namespace: namespace, Name: "long"}
	return client.IgnoreAlreadyExists(c.Create(ctx, &corev1.ConfigMap{ObjectMeta: name, Data: files}))
}

// failsOver waits for a standby, and checks by its ledger when it began to guard and to get signals.
func failsOver(a *agent, ctx context.Context) error {
	if err := restoresItself(a, ctx); err != nil {
		return err
	}
	var guards, responds time.Duration
	err := wait(ctx, failoverBound, "a response of the strategy", func() bool {
		for record, err := range ledger.Scan(a.currentLedger(ctx), 0) {
			if err != nil { // it is being written
				return false
			}
			var tick core.Tick
			if record.Kind != ledger.KindTick || int64(record.Epoch) <= a.before.Daemon.Epoch ||
				json.Unmarshal(record.Body(), &tick) != nil {
				continue
			}
			responds = time.UnixMilli(record.UnixMilli).Sub(a.fault)
			if guards == 0 && tick.Obs.Reconciling == "" {
				guards = responds
			}
			if p := tick.Obs.Proposal; guards > 0 && p != nil && p.Missing == "" {
				return true
			}
		}
		return false
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(os.Stderr, "chaos: %s may sell after %.1f s, and has a signal after %.1f s\n",
		a.name, guards.Seconds(), responds.Seconds())
	if responds > failoverBound {
		return fmt.Errorf("expected a guard and a signal within %v, found them after %v", failoverBound, responds)
	}
	return nil
}

// disks returns the folders of this machine that hold the agent's provisioned volumes, by their claims'
// names. It is empty if they can't be listed.
func (a *agent) disks(ctx context.Context) map[string]string {
	claims := &corev1.PersistentVolumeClaimList{}
	_ = a.List(ctx, claims, client.InNamespace(namespace), client.MatchingLabels{desired.LabelName: a.name})
	disks := map[string]string{}
	for _, claim := range claims.Items {
		disks[claim.Name] = filepath.Join(a.dir, "pv", claim.Spec.VolumeName)
	}
	return disks
}

// findDisks gives the judge every provisioned volume. An order whose only record was deleted then
// counts as one without a record.
func findDisks(a *agent, ctx context.Context) error {
	if a.volume != nodeLocal {
		return nil
	}
	for _, disk := range a.disks(ctx) {
		a.otherDisks = append(a.otherDisks, disk)
	}
	return nil
}

// currentLedger returns the folder of the ledger of the pod in the agent's status, or "".
func (a *agent) currentLedger(ctx context.Context) string {
	d := a.status(ctx).Daemon
	if d == nil {
		return ""
	}
	return liveLedger(a.disks(ctx)[strings.TrimSuffix(d.Pod, "-0")])
}

// liveLedger returns the folder of an agent's ledger on a volume.
func liveLedger(disk string) string { return filepath.Join(disk, "ledger", "live-ETH-USD") }

// leavesClaims waits until the agent has n claims and one daemon's pod, and its status shows any kept claim.
func leavesClaims(n int) action {
	return func(a *agent, ctx context.Context) error {
		return wait(ctx, 2*time.Minute, fmt.Sprintf("%d claims and one pod of %s", n, a.name), func() bool {
			pods := &corev1.PodList{}
			err := a.List(ctx, pods, client.InNamespace(namespace), client.MatchingLabels{desired.LabelName: a.name})
			kept := meta.IsStatusConditionTrue(a.status(ctx).Conditions, v1alpha1.ConditionVolumeKept)
			return err == nil && len(pods.Items) == 1 && len(a.disks(ctx)) == n && kept == (n > 1)
		})
	}
}

// bookedOnce checks that the current ledger has the sale of exactly one position.
func bookedOnce(a *agent, ctx context.Context) error {
	e := a.account.evidence()
	if err := e.read(a.currentLedger(ctx)); err != nil {
		return err
	}
	var booked fixed.Value
	for _, out := range e.outcomes {
		for _, fill := range out.Fills {
			if out.Side == core.Sell {
				booked += fill.Qty
			}
		}
	}
	if booked != positionLimit {
		return fmt.Errorf("expected a booked sale of %s, found %s", positionLimit, booked)
	}
	return nil
}

// sells raises the price to where strategy.py wants to be flat, and waits for the sale.
func sells(a *agent, ctx context.Context) error {
	a.account.fall(-3 * fixed.One)
	return awaitSale(a, ctx)
}

func awaitSale(a *agent, ctx context.Context) error {
	err := wait(ctx, failoverBound, "a sale by "+a.name, func() bool { return a.account.held() == 0 })
	if err == nil {
		fmt.Fprintf(os.Stderr, "chaos: %s has sold after %.1f s\n", a.name, time.Since(a.fault).Seconds())
	}
	return err
}

// crash lowers the price to below the stop-loss.
func crash(a *agent, _ context.Context) error {
	a.account.fall(5 * fixed.One)
	return nil
}

func flatten(a *agent, ctx context.Context) error {
	return command(ctx, "", "bin/kubectl-tau", "flatten", a.name, "-n", namespace)
}

func storeDown(down bool) action {
	return func(a *agent, _ context.Context) error {
		a.storeDown.Store(a.name, down)
		return nil
	}
}

// withoutStore cuts the agent's first pod off from the store for as long as do takes.
func withoutStore(do action) action {
	return func(a *agent, ctx context.Context) error {
		table := "store_" + a.name
		const rule = "chain in { type filter hook prerouting priority -300; ip saddr %s tcp dport %d drop; }"
		if err := filter(ctx, table, fmt.Sprintf(rule, a.podIP, a.storePort)); err != nil {
			return err
		}
		err := do(a, ctx)
		return errors.Join(err, unfilter(ctx, table))
	}
}

// shortPartition lasts long enough for a standby to start, but not for it to get the Lease.
func shortPartition(a *agent, ctx context.Context) error {
	return cutOffDuring(sleep(35*time.Second))(a, ctx)
}

// evict evicts the agent's pods from the cordoned node 2, as kubectl drain does.
func evict(a *agent, ctx context.Context) error {
	for _, suffix := range []string{"-taud-0", "-strategy-0"} {
		pod := &corev1.Pod{ObjectMeta: a.meta(suffix)}
		evicted := func() bool { return a.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{}) == nil }
		if err := wait(ctx, time.Minute, "the eviction of "+pod.Name, evicted); err != nil {
			return err
		}
	}
	return nil
}

func editSpec(a *agent, ctx context.Context) error {
	return a.patch(ctx, a.resource(), `{"spec":{"quarantine":{"clearTicks":7}}}`)
}

// mistypeArchive makes an edit that fails its trial.
func mistypeArchive(a *agent, ctx context.Context) error {
	if err := a.patch(ctx, a.resource(), `{"spec":{"ledger":{"archive":{"secretRef":{"name":"typo"}}}}}`); err != nil {
		return err
	}
	return wait(ctx, failoverBound, "a failed trial of "+a.name, func() bool {
		c := meta.FindStatusCondition(a.status(ctx).Conditions, v1alpha1.ConditionStalled)
		return c != nil && c.Reason == v1alpha1.ReasonTrialFailed
	})
}

func revertArchive(a *agent, ctx context.Context) error {
	const patch = `{"spec":{"ledger":{"archive":{"secretRef":{"name":%q}}}}}`
	return a.patch(ctx, a.resource(), fmt.Sprintf(patch, a.before.Archive.WitnessedIn))
}

func recreate(a *agent, ctx context.Context) error {
	return all((*agent).archived, (*agent).remove, sleep(10*time.Second), makeAgain)(a, ctx)
}
