package main

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

//go:embed agent.yaml
var manifest string

//go:embed volume.yaml
var volumeManifest string

// user is the user and group that the daemon runs as.
const user = 65532

// agent is a TauDaemon with an exchange account and a volume of its own.
type agent struct {
	*cluster

	name      string
	volume    volume
	account   *account
	patient   bool   // its strategy keeps a position until the price falls
	python    bool   // that strategy is strategy.py
	soleGuard bool   // it has no exchange stop
	rival     *agent // another agent on the same account

	archive    string                    // the Secret of its archive, or ""
	before     *v1alpha1.TauDaemonStatus // its status once a head was archived
	otherDisks []string                  // folders with its ledger from before and after a lost volume

	podUID, podIP string // of the agent's first pod
	times
}

// volume says what a pod on the other node finds.
type volume int

const (
	// sharedLock: both nodes see the same files, and a lock holds on both.
	sharedLock volume = iota
	// ownCopy: the disk moves. The other node gets the files as they were at that moment. A process
	// that is left behind goes on with the files that it had.
	ownCopy
	// nodeLocal: the cluster provisions the volume, and no other node can mount it.
	nodeLocal
)

// path returns the volume's folder as a node's pods see it.
func (a *agent) path() string {
	if a.volume == sharedLock {
		return filepath.Join(a.dir, "pv", "chaos-"+a.name)
	}
	return "/var/lib/chaos-" + a.name
}

// folder returns the volume's folder of a node as this machine sees it.
func (a *agent) folder(node int) string {
	if a.volume == sharedLock {
		return a.path()
	}
	return filepath.Join(a.dir, fmt.Sprintf("node-%d", node), a.path())
}

// create makes the agent. Its account's Secret has the name of the first agent that used the
// account.
func (a *agent) create(ctx context.Context, secret, onStop string) error {
	for node := 1; node <= 2; node++ {
		if err := errors.Join(os.MkdirAll(a.folder(node), 0o770), os.Chown(a.folder(node), user, user)); err != nil {
			return err
		}
	}
	// For this signal the price is always low and the trend always up, so it trades every few
	// seconds.
	strategy := "{signal: {bandWindow: 2, bandBps: -5000, targetBps: 10, trendWindow: 0}}"
	if a.patient {
		strategy = fmt.Sprintf("{http: {url: %q}}", a.account.service+"/strategy")
	}
	if a.python {
		strategy = "{program: {image: 'python:3.13-slim', command: [python3, strategy.py], configMapRef: {name: long}}}"
		if err := a.createStrategy(ctx); err != nil {
			return err
		}
	}
	exchange, err := url.Parse(a.account.url)
	if err != nil {
		return err
	}
	objects := manifest
	class := "local"
	if a.volume != nodeLocal {
		objects = volumeManifest + "---\n" + manifest
		class = ""
	}
	archive := ""
	if a.archive != "" {
		archive = ", archive: {secretRef: {name: " + a.archive + "}}"
	}
	return a.apply(ctx, strings.NewReplacer(
		"CLASS", class, ", ARCHIVE", archive,
		"NAME", a.name, "ACCOUNT", secret, "STOP", onStop, "PROTECTED", strconv.FormatBool(!a.soleGuard),
		"VOLUME", a.path(), "SERVICE", a.account.service, "STRATEGY", strategy, "EXCHANGE", a.account.url,
		"HOST", exchange.Hostname(), "SECRET", exchangeSecret).Replace(objects))
}

func (a *agent) meta(suffix string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: a.name + suffix}
}

func (a *agent) resource() *v1alpha1.TauDaemon { return &v1alpha1.TauDaemon{ObjectMeta: a.meta("")} }
func (a *agent) lease() *coordinationv1.Lease {
	return &coordinationv1.Lease{ObjectMeta: a.meta("-taud")}
}

func (a *agent) pod(ctx context.Context) (*corev1.Pod, error) {
	pod := &corev1.Pod{ObjectMeta: a.meta("-taud-0")}
	return pod, a.Get(ctx, client.ObjectKeyFromObject(pod), pod)
}

// trades waits until a first order has arrived at the exchange.
func (a *agent) trades(ctx context.Context) error {
	if err := wait(ctx, 3*time.Minute, "a first order of "+a.name, func() bool {
		orders, _ := a.account.received()
		return len(orders) > 0
	}); err != nil {
		return err
	}
	pod, err := a.pod(ctx)
	a.podUID = string(pod.UID)
	a.podIP = pod.Status.PodIP
	return err
}

// holds waits until the agent has a position, with its stop order if it has one. The fault begins then.
func (a *agent) holds(ctx context.Context) error {
	err := wait(ctx, time.Minute, "a guarded position of "+a.name, func() bool {
		if a.soleGuard {
			return a.account.held() > 0
		}
		return len(a.account.exchange.Stops()) > 0
	})
	a.fault = time.Now()
	return err
}

// halted reports whether the status of the agent, or of its rival, is Halted.
func (a *agent) halted(ctx context.Context) bool {
	td := cmp.Or(a.rival, a).resource()
	return a.Get(ctx, client.ObjectKeyFromObject(td), td) == nil && td.Status.State == v1alpha1.StateHalted
}

// replacePod moves the volume to node 1 and deletes the pod by force. Its process lives on if the
// kubelet of node 2 does not hear of it.
func (a *agent) replacePod(ctx context.Context) error {
	if a.volume == ownCopy {
		if err := command(ctx, "", "cp", "-a", a.folder(2)+"/.", a.folder(1)); err != nil {
			return err
		}
	}
	pod, err := a.pod(ctx)
	if err != nil {
		return err
	}
	return a.Delete(ctx, pod, client.GracePeriodSeconds(0))
}

func (a *agent) deleteLease(ctx context.Context) error { return a.Delete(ctx, a.lease()) }

// editLease merges the JSON into the Lease's spec.
func (a *agent) editLease(ctx context.Context, spec string) error {
	return a.patch(ctx, a.lease(), `{"spec":`+spec+`}`)
}

// signal sends a signal to the daemon in the agent's first pod.
func (a *agent) signal(signal syscall.Signal) error {
	n, err := signalAll("POD_UID="+a.podUID, "taud", signal)
	if err == nil && n != 1 {
		err = fmt.Errorf("signal %v: expected one taud in pod %s, found %d", signal, a.podUID, n)
	}
	return err
}

// gather adds what the ledgers of the agent and of its rival say. Copies of one ledger begin with
// the same records.
func (a *agent) gather(e *evidence) error {
	if a.rival != nil {
		if err := a.rival.gather(e); err != nil {
			return err
		}
	}
	for _, disk := range append([]string{a.folder(1), a.folder(2)}, a.otherDisks...) {
		dir := liveLedger(disk)
		// After a partition, the old daemon may restore from the archive before its pod is gone. It then
		// sets its own records aside.
		setAside, _ := filepath.Glob(filepath.Join(dir, "damaged-*")) // The pattern is valid.
		for _, folder := range setAside {
			_ = e.read(folder) // An order whose record can't be read counts as one without a record.
		}
		err := e.read(dir)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("ledger of %s in %s: %w", a.name, disk, err)
		}
	}
	return nil
}

func (e *evidence) read(dir string) error {
	if _, err := os.Stat(dir); err != nil {
		return err
	}
	var current string
	bookings := map[string]int{}
	for record, err := range ledger.Scan(dir, 0) {
		if err != nil {
			return err
		}
		at := time.UnixMilli(record.UnixMilli)
		id := core.OrderID(record.Leaf)
		switch record.Kind {
		case ledger.KindBoot:
			var b struct {
				BootID string `json:"boot_id"`
			}
			if err := json.Unmarshal(record.Line, &b); err != nil {
				return err
			}
			current = b.BootID
			e.boots = append(e.boots, boot{current, at})
		case ledger.KindTick:
			e.ticks = append(e.ticks, at)
		case ledger.KindOutcome:
			var out core.Outcome
			if err := json.Unmarshal(record.Body(), &out); err != nil {
				return err
			}
			if len(out.Fills) > 0 {
				bookings[out.ID]++
				e.outcomes[fmt.Sprint(out.ID, " ", bookings[out.ID])] = out
			}
			if out.Side == core.Buy && out.NotSent {
				e.withheld = append(e.withheld, at)
			}
		}
		// Ticks and steps hold intents.
		var decision struct{ Act core.Action }
		if err := json.Unmarshal(record.Body(), &decision); err != nil {
			return err
		}
		id = decision.Act.Tagged(id)
		e.sender[id] = current
		e.sender[core.FallbackID(id)] = current
	}
	return nil
}

// remove deletes the agent and its rival without selling, and does not wait.
func (a *agent) remove(ctx context.Context) error {
	if a.rival != nil {
		if err := a.rival.remove(ctx); err != nil {
			return err
		}
	}
	td := a.resource()
	if err := a.Delete(ctx, td, client.PropagationPolicy(metav1.DeletePropagationBackground)); err != nil {
		return client.IgnoreNotFound(err)
	}
	return client.IgnoreNotFound(a.patch(ctx, td, `{"metadata":{"finalizers":null}}`))
}
