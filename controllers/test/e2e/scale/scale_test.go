package scale

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/test/leasetest"
	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

var (
	agents       = flag.Int("agents", 0, "the size of the fleet")
	perNamespace = flag.Int("per-namespace", 100, "the number of agents under one RiskPolicy, at most 100")
	starve       = flag.Duration("starve", 0, "for how long the operator gets a tenth of the CPU that it needs")
	freeze       = flag.Duration("freeze", 0, "for how long the API server is frozen")
	onlyWatch    = flag.Bool("only-watch", false, "be the informer that only watches the Leases")
)

const (
	// memoryLimit is that of the operator's chart.
	memoryLimit = 256 << 20
	// unlimited is more millicores than the operator can use.
	unlimited = 16_000
)

func TestMain(m *testing.M) {
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	if *onlyWatch {
		fmt.Println(watchLeases(context.Background()))
		os.Exit(1)
	}
	os.Exit(envtest.Run(m))
}

// watchLeases is the floor at rest.
func watchLeases(ctx context.Context) error {
	informers, err := cache.New(ctrl.GetConfigOrDie(),
		cache.Options{DefaultTransform: cache.TransformStripManagedFields()})
	if err != nil {
		return err
	}
	if _, err := informers.GetInformer(ctx, &coordinationv1.Lease{}); err != nil {
		return err
	}
	return informers.Start(ctx)
}

func TestFleetCost(t *testing.T) {
	if *agents == 0 {
		t.Skip("takes minutes: run make bench-scale")
	}
	useEtcd(t)
	t.Setenv("KUBECONFIG", envtest.KubeConfig(t)) // for the programs
	o := buildOperator(t)
	fill(t)
	pods := runPods(t)

	o.start()
	m := newMeter(t, map[string]int{"operator": o.cmd.Process.Pid})
	await(t, "a pod for each agent", func() bool { return pods.Load() >= int64(*agents) })
	o.awaitIdle()
	m.end("creating an agent", *agents)

	t.Run("with daemons", func(t *testing.T) {
		daemons := newDaemons(t)
		informer, _ := start(t, os.Args[0], "-only-watch")
		startTogether(t, o, daemons)
		atRest := watchReports(t, "at rest", o, informer.Process.Pid)
		expectWitnessed(t)
		upgrade(t, o, informer.Process.Pid, atRest)
		timeQuarantines(t, daemons)
		if *freeze > 0 {
			freezeAPIServer(t, o, daemons)
		}
		if *starve > 0 {
			o.limit(atRest.millicores/10, *starve)
			o.limit(unlimited, 2*time.Minute)
			expectWitnessed(t)
		}
		deleteAgents(t, daemons[:min(len(daemons)/2, 10)])
		o.stop()
	})
	comparePolls(t)
	createPlainly(t, pods)
}

// useEtcd starts the control plane with the benchmark's etcd. With the older one of the other tests,
// the API server could not answer a poll from its cache.
func useEtcd(t *testing.T) {
	t.Helper()
	found, err := programs.Etcd.Find(t.Context())
	must(t, err)
	etcd := filepath.Join(found.Dir, "etcd")
	t.Setenv("TEST_ASSET_ETCD", etcd)
	running := fmt.Sprintf("/proc/%d/exe", newMeter(t, nil).pids["etcd"])
	want, err := os.Stat(etcd)
	must(t, err)
	if got, err := os.Stat(running); err != nil || !os.SameFile(want, got) {
		t.Fatalf("expected the control plane to run %s, found another program: %v", etcd, err)
	}
	version, err := exec.CommandContext(t.Context(), etcd, "--version").Output()
	must(t, err)
	fmt.Printf("%.20s", version)
}

// fill creates the agents and their policies.
func fill(t *testing.T) {
	t.Helper()
	c := envtest.Client(t)
	for left := *agents; left > 0; left -= *perNamespace {
		all := desk(envtest.Namespace(t), min(left, *perNamespace))
		inParallel(t, len(all), func(i int) error { return c.Create(t.Context(), all[i]) })
	}
}

// comparePolls measures a get of a policy, and a daemon's reads of it.
func comparePolls(t *testing.T) {
	t.Helper()
	const reads = 100
	c := envtest.Client(t)
	policy := items(t, &v1alpha1.RiskPolicyList{})[0]
	m := newMeter(t, nil)
	inParallel(t, reads, func(int) error {
		return c.Get(t.Context(), client.ObjectKeyFromObject(policy), &v1alpha1.RiskPolicy{})
	})
	m.end("a get of a policy", reads)
	var clients []leasetest.PolicyReader
	for range reads {
		clients = append(clients, leasetest.NewPolicyReader(t, envtest.Config(t), policy.GetNamespace(), "unused"))
	}
	poll := func(title string) {
		m := newMeter(t, nil)
		inParallel(t, reads, func(i int) error {
			_, err := clients[i].RiskPolicy(t.Context())
			return err
		})
		m.end(title, reads)
	}
	poll("a daemon's first read of it")
	poll("a later poll")
	policy.SetAnnotations(map[string]string{v1alpha1.AnnotationKillSwitch: string(v1alpha1.KillSwitchFlatten)})
	must(t, c.Update(t.Context(), policy))
	poll("the poll after a kill switch")
}

// createPlainly is the floor of creation: one request for each child, and one for the status.
func createPlainly(t *testing.T, pods *atomic.Int64) {
	t.Helper()
	c := envtest.Client(t)
	left := items(t, &v1alpha1.TauDaemonList{})
	n := min(len(left), 100)
	var all []client.Object
	for _, list := range []client.ObjectList{
		&corev1.ServiceAccountList{}, &rbacv1.RoleList{}, &rbacv1.RoleBindingList{}, &corev1.ServiceList{},
		&networkingv1.NetworkPolicyList{}, &coordinationv1.LeaseList{}, &corev1.PersistentVolumeClaimList{},
		&corev1.ConfigMapList{}, &appsv1.StatefulSetList{},
	} {
		all = append(all, items(t, list, client.HasLabels{desired.LabelName})[:n]...)
	}
	all = append(all, left[:n]...)
	m := newMeter(t, nil)
	inParallel(t, len(all), func(i int) error {
		o := all[i]
		if td, is := o.(*v1alpha1.TauDaemon); is {
			td.Status.Operator = "plain"
			return c.Status().Update(t.Context(), td)
		}
		o.SetName(o.GetName() + "-copy")
		o.SetResourceVersion("")
		o.SetUID("")
		o.SetManagedFields(nil)
		return c.Create(t.Context(), o)
	})
	await(t, "the pods of the copies", func() bool { return pods.Load() >= int64(*agents+n) })
	m.end("creating an agent's objects with a plain client", n)
}

// operator is the operator's process.
type operator struct {
	t                     *testing.T
	program, metrics, log string
	cmd                   *exec.Cmd
	// version is the tag of the daemon's image.
	version int
}

func buildOperator(t *testing.T) *operator {
	t.Helper()
	o := &operator{t: t, program: filepath.Join(t.TempDir(), "manager"), metrics: port.Free(t)}
	root, err := programs.Root()
	must(t, err)
	build := exec.CommandContext(t.Context(), "go", "build", "-o", o.program, "./controllers/cmd/manager")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the operator: %v: %s", err, out)
	}
	return o
}

func (o *operator) start() {
	image := fmt.Sprint("--taud-image=registry.test/taud:", o.version)
	o.cmd, o.log = start(o.t, o.program, image, "--leader-election-namespace=default",
		"--metrics-bind-address="+o.metrics, "--health-probe-bind-address=0")
}

func (o *operator) stop() {
	must(o.t, o.cmd.Process.Signal(syscall.SIGTERM))
	_ = o.cmd.Wait() // it may have failed before
}

// revive restarts an operator that has lost its leadership and exited, as a kubelet does. It
// reports whether that was necessary.
func (o *operator) revive() bool {
	if _, memory := used(o.t, o.cmd.Process.Pid); memory > 0 {
		return false
	}
	_ = o.cmd.Wait() // it has failed
	o.start()
	return true
}

func (o *operator) metric(pattern string) float64 {
	return sum(o.t, get(http.DefaultClient, "http://"+o.metrics+"/metrics"), pattern)
}

// awaitIdle waits until the operator has worked off its queue.
func (o *operator) awaitIdle() {
	await(o.t, "an empty queue", func() bool {
		if o.revive() {
			o.t.Error("expected the operator to keep its leadership, found that it has exited")
		}
		return o.metric("leader_election_master_status") > 0 && o.metric(`workqueue_depth\{`) < 5
	})
}

// limit stops the operator whenever it has used more than its millicores, as a CPU limit does.
func (o *operator) limit(millicores float64, period time.Duration) {
	counted, most := used(o.t, o.cmd.Process.Pid)
	var spent time.Duration
	restarts := 0
	for begun := time.Now(); time.Since(begun) < period; time.Sleep(5 * time.Millisecond) {
		cpu, memory := used(o.t, o.cmd.Process.Pid)
		spent += cpu - counted
		counted = cpu
		most = max(most, memory)
		if o.revive() {
			counted = 0
			restarts++
		}
		signal := syscall.SIGCONT
		if float64(spent.Milliseconds()) > millicores*time.Since(begun).Seconds() {
			signal = syscall.SIGSTOP
		}
		must(o.t, o.cmd.Process.Signal(signal))
	}
	must(o.t, o.cmd.Process.Signal(syscall.SIGCONT))
	fmt.Printf("with %.0f millicores for %v, the operator took at most %d MiB, and restarted %d times\n",
		millicores, period, most>>20, restarts)
	if most > memoryLimit {
		o.t.Errorf("expected at most %d MiB", memoryLimit>>20)
	}
}

// start starts a program, and returns the path of its log.
func start(t *testing.T, program string, args ...string) (*exec.Cmd, string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	log, err := os.Create(filepath.Join(t.TempDir(), filepath.Base(program)+".log"))
	must(t, err)
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.Env = append(os.Environ(), "GODEBUG=gctrace=1", "GOGC=100")
	must(t, cmd.Start())
	return cmd, log.Name()
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	err := wait.PollUntilContextTimeout(t.Context(), time.Second, 15*time.Minute, false,
		func(context.Context) (bool, error) { return done(), nil })
	if err != nil {
		t.Fatalf("waiting for %s: %v", what, err)
	}
}

// inParallel calls do for 0 to n-1, four at a time.
func inParallel(t *testing.T, n int, do func(int) error) {
	t.Helper()
	workqueue.ParallelizeUntil(t.Context(), 4, n, func(i int) {
		if err := do(i); err != nil {
			t.Error(err)
		}
	})
}

func items(t *testing.T, list client.ObjectList, options ...client.ListOption) (all []client.Object) {
	t.Helper()
	must(t, envtest.Client(t).List(t.Context(), list, options...))
	objects, err := meta.ExtractList(list)
	must(t, err)
	for _, o := range objects {
		all = append(all, o.(client.Object))
	}
	return all
}

// desk returns n Live agents, and a RiskPolicy that allows them.
func desk(ns string, n int) (all []client.Object) {
	policy := &v1alpha1.RiskPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: v1alpha1.RiskPolicyName}}
	policy.Spec.Budget = "100000"
	for i := range n {
		name := fmt.Sprint("agent-", i)
		a := v1alpha1.Allocation{
			Name:          name,
			Market:        "ETH/USD",
			SecretRef:     v1alpha1.SecretReference{Name: name},
			Capital:       "1000",
			MaxLossPerDay: "30",
			MaxTotalLoss:  "150",
		}
		policy.Spec.Allocations = append(policy.Spec.Allocations, a)
		all = append(all, &v1alpha1.TauDaemon{
			ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name},
			Spec: v1alpha1.TauDaemonSpec{
				Mode: v1alpha1.ModeLive, Market: a.Market,
				Economics: v1alpha1.EconomicsSpec{Capital: a.Capital, TradeQuantity: "0.1"},
				Risk:      v1alpha1.RiskSpec{MaxLossPerDay: a.MaxLossPerDay, MaxTotalLoss: a.MaxTotalLoss},
				Strategy:  &v1alpha1.StrategySpec{Signal: &v1alpha1.SignalStrategy{}},
				Oracle:    v1alpha1.OracleSpec{Exchanges: []v1alpha1.Exchange{v1alpha1.ExchangeKraken}},
				Venue:     v1alpha1.VenueSpec{Kraken: &v1alpha1.KrakenVenue{SecretRef: &a.SecretRef}},
			},
		})
	}
	return append(all, policy)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
