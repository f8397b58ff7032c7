package scale

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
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
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers"
	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

var (
	resources = flag.Int("resources", 0, "how many resources each program gets")
	operator  = flag.String("operator", "", "an operator's binary to measure, instead of this tree's")
)

const (
	// watched is how long the operator is watched at rest. Each status is written twice in that time.
	watched = 2 * (v1alpha1.FigureInterval + cadence/2)
	// perNamespace is the most allocations that a RiskPolicy can have.
	perNamespace = 100
)

func TestMain(m *testing.M) {
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	os.Exit(envtest.Run(m))
}

func TestTheOperatorComparedWithTheStatefulSetController(t *testing.T) {
	if *resources == 0 {
		t.Skip("takes minutes: run make bench-scale")
	}
	manager := cmp.Or(*operator, filepath.Join(t.TempDir(), "manager"))
	if *operator == "" {
		root, err := programs.Root()
		must(t, err)
		build := exec.CommandContext(t.Context(), "go", "build", "-o", manager, "./controllers/cmd/manager")
		build.Dir = root
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("build the operator: %v: %s", err, out)
		}
	}
	kubeconfig := envtest.KubeConfig(t)
	t.Setenv("KUBECONFIG", kubeconfig) // for the operator

	// The StatefulSet controller runs first and alone. Otherwise it would also serve the operator's sets.
	sets := create(t, "StatefulSet controller", statefulSets, &corev1.PodList{}, controllerManager(t),
		"--kubeconfig="+kubeconfig, "--controllers=statefulset-controller", "--leader-elect=false", "--secure-port=0",
		"--kube-api-qps=500", "--kube-api-burst=500")
	must(t, sets.cmd.Process.Kill())

	metrics := port.Free(t)
	args := []string{
		"--taud-image=registry.test/taud:1", "--leader-election-namespace=default", "--metrics-bind-address=" + metrics,
		"--health-probe-bind-address=0",
	}
	agents := create(t, "operator", desk, &appsv1.StatefulSetList{}, manager, args...)
	fmt.Printf("CPU for each object written, operator to StatefulSet controller: %.2f\n",
		float64(agents.perObject)/float64(sets.perObject))

	must(t, agents.cmd.Process.Signal(os.Interrupt)) // so that it releases its leadership
	_ = agents.cmd.Wait()                            // it was interrupted
	restarted, log := start(t, manager, args)
	time.Sleep(15 * time.Second)
	if after := settled(t, agents.reader); !maps.Equal(after, agents.versions) {
		t.Error("restart of the operator: expected no write, found changed objects")
	}

	runDaemons(t, agents.reader)
	time.Sleep(12 * cadence) // each first report causes a status, an anchor, commands and Events
	before := count(t, restarted, metrics)
	time.Sleep(watched)
	after := count(t, restarted, metrics)
	seconds := after.at.Sub(before.at).Seconds()
	fmt.Printf("operator at rest: %.0f millicores, %d MiB, heap %d MiB; a second: %.1f reports, "+
		"%.1f API requests, %.1f status writes\n", float64((after.cpu-before.cpu).Milliseconds())/seconds,
		after.memory>>20, liveHeap(t, log), (after.reports-before.reports)/seconds,
		(after.requests-before.requests)/seconds, (after.statusWrites-before.statusWrites)/seconds)
	expectWitnessed(t, agents.reader)
}

// created is a program that has created its children.
type created struct {
	cmd *exec.Cmd
	// reader reads its namespaces, and versions are those of all their objects.
	reader   client.Reader
	versions map[string]string
	// perObject is its processor time for each object that it created or changed.
	perObject time.Duration
}

// create has a program handle the resources of several namespaces, and waits until there is a child
// for each and nothing changes any more.
func create(
	t *testing.T, name string, objects func(ns string, n int) []client.Object, children client.ObjectList,
	program string, args ...string,
) (done created) {
	t.Helper()
	c := envtest.Client(t)
	var scope controllers.Scope
	for left := *resources; left > 0; left -= perNamespace {
		ns := envtest.Namespace(t)
		scope.Namespaces = append(scope.Namespaces, ns)
		for _, object := range objects(ns, min(left, perNamespace)) {
			must(t, c.Create(t.Context(), object))
		}
	}
	done.reader = scope.Reader(c)
	done.cmd, _ = start(t, program, args)
	begun := time.Now()
	// One namespace at a time, because listing them all would take processor time from the program.
	for i, ns := range scope.Namespaces {
		want := min(*resources-i*perNamespace, perNamespace)
		if err := wait.PollUntilContextTimeout(t.Context(), time.Second, 20*time.Minute, true,
			func(ctx context.Context) (bool, error) {
				err := c.List(ctx, children, client.InNamespace(ns))
				return meta.LenList(children) == want, err
			}); err != nil {
			t.Fatalf("%s: expected %d children in namespace %s, found %d: %v",
				name, want, ns, meta.LenList(children), err)
		}
	}
	took := time.Since(begun)
	done.versions = settled(t, done.reader) // the program has created each of them, or written its status
	cpu, memory := used(t, done.cmd.Process.Pid)
	done.perObject = cpu / time.Duration(len(done.versions))
	fmt.Printf("%s: %d resources in %s, with %s of CPU and %d MiB; %d objects written, at %s each\n", name, *resources,
		took.Round(time.Second), cpu, memory>>20, len(done.versions), done.perObject.Round(10*time.Microsecond))
	return done
}

// counters are totals at one time. cpu, memory and requests are the operator's.
type counters struct {
	at                              time.Time
	cpu                             time.Duration
	memory                          int64
	reports, requests, statusWrites float64
}

func count(t *testing.T, operator *exec.Cmd, metrics string) (c counters) {
	t.Helper()
	server, stderr, err := envtest.Kubectl(t, "get", "--raw", "/metrics")
	if err != nil {
		t.Fatalf("read the API server's metrics: %v: %s", err, stderr)
	}
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+metrics+"/metrics", nil)
	must(t, err)
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer response.Body.Close()
	own, err := io.ReadAll(response.Body)
	must(t, err)
	c.at = time.Now()
	c.reports = float64(reports.Load())
	c.cpu, c.memory = used(t, operator.Process.Pid)
	c.requests = sum(t, string(own), `rest_client_requests_total\{`)
	c.statusWrites = sum(t, server, `apiserver_request_total\{.*group="taudaemon.io".*subresource="status"`)
	return c
}

// sum adds the samples whose lines begin with the pattern.
func sum(t *testing.T, metrics, pattern string) (total float64) {
	t.Helper()
	for _, sample := range regexp.MustCompile(`(?m)^`+pattern+`.* (\S+)$`).FindAllStringSubmatch(metrics, -1) {
		value, err := strconv.ParseFloat(sample[1], 64)
		must(t, err)
		total += value
	}
	return total
}

// start starts a program, and returns the path of its log.
func start(t *testing.T, program string, args []string) (*exec.Cmd, string) {
	t.Helper()
	cmd := exec.Command(program, args...)
	log, err := os.Create(filepath.Join(t.TempDir(), filepath.Base(program)+".log"))
	must(t, err)
	cmd.Stdout = log
	cmd.Stderr = log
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
	err := wait.PollUntilContextTimeout(t.Context(), 10*time.Second, time.Hour, true,
		func(ctx context.Context) (bool, error) {
			now := map[string]string{}
			for _, list := range []client.ObjectList{
				&v1alpha1.TauDaemonList{}, &appsv1.StatefulSetList{}, &corev1.PodList{},
				&corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{}, &corev1.ConfigMapList{},
				&v1alpha1.RiskPolicyList{}, &corev1.ServiceAccountList{}, &rbacv1.RoleList{}, &rbacv1.RoleBindingList{},
				&networkingv1.NetworkPolicyList{}, &coordinationv1.LeaseList{}, &appsv1.ControllerRevisionList{},
			} {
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
	const (
		utime = 11
		stime = 12
		rss   = 21
		ticks = 100
	)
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
