package scale

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers"
	riskpolicy "github.com/taudaemon/taudaemon/daemon/agent/policy"
	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

var resources = flag.Int("resources", 0, "how many resources each program gets")

const (
	// idle is how long the programs are watched with nothing to do.
	idle = 30 * time.Second
	// perNamespace is the most allocations that a RiskPolicy can have.
	perNamespace = 100
)

func TestMain(m *testing.M) {
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	os.Exit(envtest.Run(m))
}

// figures are what one program needed.
type figures struct {
	name              string
	took              time.Duration
	work, idle        time.Duration // processor time
	memory            int64         // bytes
	heap              int           // what the last garbage collection left, in MiB
	writtenByARestart int
}

func TestTheOperatorComparedWithTheStatefulSetController(t *testing.T) {
	if *resources == 0 {
		t.Skip("takes minutes: run make bench-scale")
	}
	root, err := programs.Root()
	must(t, err)
	manager := filepath.Join(t.TempDir(), "manager")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", manager, "./controllers/cmd/manager")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the operator: %v: %s", err, out)
	}
	kubeconfig := envtest.KubeConfig(t)
	t.Setenv("KUBECONFIG", kubeconfig) // for the operator
	args := []string{"--taud-image=registry.test/taud:1", "--leader-election-namespace=default", "--metrics-bind-address=0",
		"--health-probe-bind-address=0"}
	empty, log := start(t, manager, args)
	time.Sleep(idle / 3)
	emptyHeap := liveHeap(t, log)
	must(t, empty.Process.Signal(os.Interrupt)) // so that it releases its leadership
	_ = empty.Wait()                            // it was interrupted
	all := []figures{
		measure(t, "TauDaemon operator", desk, &appsv1.StatefulSetList{}, manager, args...),
		measure(t, "StatefulSet controller", statefulSets, &corev1.PodList{}, controllerManager(t), "--kubeconfig="+kubeconfig,
			"--controllers=statefulset-controller", "--leader-elect=false", "--secure-port=0"),
	}
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "%d resources\ttime\tCPU\tCPU, idle for %s\tmemory\theap\tobjects written by a restart\n", *resources, idle)
	for _, f := range all {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%d MiB\t%d MiB\t%d\n", f.name, f.took.Round(time.Second), f.work.Round(100*time.Millisecond),
			f.idle.Round(10*time.Millisecond), f.memory>>20, f.heap, f.writtenByARestart)
	}
	must(t, table.Flush())
	fmt.Printf("operator's heap: %d KiB for each Live agent, with a RiskPolicy for every %d; %d MiB without resources\n",
		(all[0].heap-emptyHeap)<<10 / *resources, perNamespace, emptyHeap)
	fmt.Printf("daemons' reads of their policy: %.0f requests a second (calculated, because no daemon runs here: one each in %s)\n",
		float64(*resources)/riskpolicy.Interval.Seconds(), riskpolicy.Interval)
	if all[0].writtenByARestart != 0 {
		t.Errorf("restart of the operator: expected no write, found %d objects written", all[0].writtenByARestart)
	}
}

// measure has a program handle the resources of several namespaces, and waits until there is a child
// for each. Then it watches the program idle, and restarts it.
func measure(t *testing.T, name string, objects func(ns string, n int) []client.Object, children client.ObjectList, program string,
	args ...string) (f figures) {
	t.Helper()
	fmt.Printf("%s: making %d resources, and waiting for their children; this takes minutes\n", name, *resources)
	c := envtest.Client(t)
	f.name = name
	var scope controllers.Scope
	for left := *resources; left > 0; left -= perNamespace {
		ns := envtest.Namespace(t)
		scope.Namespaces = append(scope.Namespaces, ns)
		for _, object := range objects(ns, min(left, perNamespace)) {
			must(t, c.Create(t.Context(), object))
		}
	}
	own := scope.Reader(c)
	cmd, log := start(t, program, args)
	begun := time.Now()
	// One namespace at a time, because listing them all would take processor time from the program.
	for i, ns := range scope.Namespaces {
		want := min(*resources-i*perNamespace, perNamespace)
		if err := wait.PollUntilContextTimeout(t.Context(), time.Second, 20*time.Minute, true, func(ctx context.Context) (bool, error) {
			err := c.List(ctx, children, client.InNamespace(ns))
			return meta.LenList(children) == want, err
		}); err != nil {
			t.Fatalf("%s: expected %d children in namespace %s, found %d: %v", name, want, ns, meta.LenList(children), err)
		}
	}
	f.took = time.Since(begun)
	fmt.Printf("%s: all children exist after %s; watching it idle and restart takes at least 90 s\n", name, f.took.Round(time.Second))
	settled(t, own)
	f.work, f.memory = used(t, cmd.Process.Pid)
	time.Sleep(idle)
	after, _ := used(t, cmd.Process.Pid)
	f.idle, f.heap = after-f.work, liveHeap(t, log)

	before := settled(t, own)
	must(t, cmd.Process.Kill())
	_ = cmd.Wait() // it was killed
	start(t, program, args)
	time.Sleep(idle)
	for object, version := range settled(t, own) {
		if before[object] != version {
			f.writtenByARestart++
		}
	}
	return f
}

// start starts a program, and returns the path of its log.
func start(t *testing.T, program string, args []string) (*exec.Cmd, string) {
	t.Helper()
	cmd := exec.Command(program, args...)
	log, err := os.Create(filepath.Join(t.TempDir(), filepath.Base(program)+".log"))
	must(t, err)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.Env = append(os.Environ(), "GODEBUG=gctrace=1", "GOGC=100")
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	return cmd, log.Name()
}

// liveHeap returns the size of the heap after the last garbage collection in a program's log.
func liveHeap(t *testing.T, log string) int {
	t.Helper()
	text, err := os.ReadFile(log)
	must(t, err)
	sizes := regexp.MustCompile(`\d+->\d+->(\d+) MB`).FindAllSubmatch(text, -1)
	if len(sizes) == 0 {
		t.Fatalf("expected a garbage collection in %s, found none", log)
	}
	size, err := strconv.Atoi(string(sizes[len(sizes)-1][1]))
	must(t, err)
	return size
}

// settled waits until no object changes for ten seconds, and returns their versions.
func settled(t *testing.T, c client.Reader) map[string]string {
	t.Helper()
	var last map[string]string
	err := wait.PollUntilContextTimeout(t.Context(), 10*time.Second, time.Hour, true, func(ctx context.Context) (bool, error) {
		now := map[string]string{}
		for _, list := range []client.ObjectList{&v1alpha1.TauDaemonList{}, &appsv1.StatefulSetList{}, &corev1.PodList{},
			&corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{}, &corev1.ConfigMapList{}, &v1alpha1.RiskPolicyList{}} {
			if err := c.List(ctx, list); err != nil {
				return false, err
			}
			for name, version := range versions(t, list) {
				now[fmt.Sprintf("%T %s", list, name)] = version
			}
		}
		same := len(now) == len(last)
		for object, version := range now {
			same = same && last[object] == version
		}
		last = now
		return same, nil
	})
	must(t, err)
	return last
}

// versions returns the resource versions of a list's objects, by namespace and name.
func versions(t *testing.T, list client.ObjectList) map[string]string {
	t.Helper()
	all := map[string]string{}
	must(t, meta.EachListItem(list, func(o runtime.Object) error {
		object := o.(client.Object)
		all[client.ObjectKeyFromObject(object).String()] = object.GetResourceVersion()
		return nil
	}))
	return all
}

// used returns the processor time and the memory of a process.
func used(t *testing.T, pid int) (cpu time.Duration, memory int64) {
	t.Helper()
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	must(t, err)
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
	const utime, stime, rss, ticks = 11, 12, 21, 100
	number := func(i int) int64 {
		n, err := strconv.ParseInt(fields[i], 10, 64)
		must(t, err)
		return n
	}
	return time.Duration(number(utime)+number(stime)) * time.Second / ticks, number(rss) * int64(os.Getpagesize())
}

// controllerManager returns the program that hack/cluster built.
func controllerManager(t *testing.T) string {
	t.Helper()
	found, err := programs.Kubernetes.Find(t.Context())
	must(t, err)
	return filepath.Join(found.Dir, "kube-controller-manager")
}

// desk returns n Live agents, and a RiskPolicy that allows them.
func desk(ns string, n int) (all []client.Object) {
	policy := &v1alpha1.RiskPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: v1alpha1.RiskPolicyName}}
	policy.Spec.Budget, policy.Spec.Limits.MaxDailyLossBps = "100000", new(int32(200))
	for i := range n {
		name := fmt.Sprint("agent-", i)
		a := v1alpha1.Allocation{Name: name, Market: "ETH/USD", SecretRef: v1alpha1.SecretReference{Name: name}, Capital: "1000"}
		policy.Spec.Allocations = append(policy.Spec.Allocations, a)
		all = append(all, &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}, Spec: v1alpha1.TauDaemonSpec{
			Mode: v1alpha1.ModeLive, Market: a.Market,
			Economics: v1alpha1.EconomicsSpec{Capital: a.Capital, TradeQuantity: "0.1"},
			Risk:      v1alpha1.RiskSpec{MaxDailyLossBps: policy.Spec.Limits.MaxDailyLossBps},
			Oracle:    v1alpha1.OracleSpec{Exchanges: []v1alpha1.Exchange{v1alpha1.ExchangeKraken}},
			Venue:     v1alpha1.VenueSpec{Kraken: &v1alpha1.KrakenVenue{SecretRef: &a.SecretRef}},
		}})
	}
	return append(all, policy)
}

func statefulSets(ns string, n int) (all []client.Object) {
	for i := range n {
		all = append(all, statefulSet(ns, i))
	}
	return all
}

func statefulSet(ns string, i int) client.Object {
	labels := map[string]string{"app": fmt.Sprint("set-", i)}
	return &appsv1.StatefulSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: labels["app"]},
		Spec: appsv1.StatefulSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "registry.test/c:1"}}}},
		},
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
