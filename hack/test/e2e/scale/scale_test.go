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
	"github.com/taudaemon/taudaemon/hack/programs"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

var resources = flag.Int("resources", 0, "how many resources each program gets")

// idle is how long the programs are watched with nothing to do.
const idle = 30 * time.Second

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
	heap              string        // what the last garbage collection left, in MiB
	writtenByARestart int
}

func TestTheOperatorBesideTheStatefulSetController(t *testing.T) {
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
	all := []figures{
		measure(t, "TauDaemon operator", agent, &appsv1.StatefulSetList{}, manager, "--taud-image=registry.test/taud:1",
			"--leader-election-namespace=default", "--metrics-bind-address=0", "--health-probe-bind-address=0"),
		measure(t, "StatefulSet controller", statefulSet, &corev1.PodList{}, controllerManager(t), "--kubeconfig="+kubeconfig,
			"--controllers=statefulset-controller", "--leader-elect=false", "--secure-port=0"),
	}
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "%d resources\ttime\tCPU\tCPU, idle for %s\tmemory\theap\tobjects written by a restart\n", *resources, idle)
	for _, f := range all {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%d MiB\t%s MiB\t%d\n", f.name, f.took.Round(time.Second), f.work.Round(100*time.Millisecond),
			f.idle.Round(10*time.Millisecond), f.memory>>20, f.heap, f.writtenByARestart)
	}
	must(t, table.Flush())
	if all[0].writtenByARestart != 0 {
		t.Errorf("restart of the operator: expected no write, found %d objects written", all[0].writtenByARestart)
	}
}

// measure has a program handle the resources of a namespace, and waits until there is a child for
// each. Then it watches the program idle, and restarts it.
func measure(t *testing.T, name string, resource func(ns string, i int) client.Object, children client.ObjectList, program string,
	args ...string) (f figures) {
	t.Helper()
	fmt.Printf("%s: making %d resources, and waiting for their children; this takes minutes\n", name, *resources)
	c, ns := envtest.Client(t), envtest.Namespace(t)
	for i := range *resources {
		must(t, c.Create(t.Context(), resource(ns, i)))
	}
	f.name = name
	cmd, log := start(t, program, args)
	begun := time.Now()
	err := wait.PollUntilContextTimeout(t.Context(), time.Second, time.Hour, true, func(ctx context.Context) (bool, error) {
		err := c.List(ctx, children, client.InNamespace(ns), client.Limit(int64(*resources)))
		return len(versions(t, children)) == *resources, err
	})
	must(t, err)
	f.took = time.Since(begun)
	settled(t, c, ns)
	f.work, f.memory = used(t, cmd.Process.Pid)
	time.Sleep(idle)
	after, _ := used(t, cmd.Process.Pid)
	f.idle, f.heap = after-f.work, liveHeap(t, log)

	before := settled(t, c, ns)
	must(t, cmd.Process.Kill())
	_ = cmd.Wait() // it was killed
	start(t, program, args)
	time.Sleep(idle)
	for object, version := range settled(t, c, ns) {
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
	cmd.Env = append(os.Environ(), "GODEBUG=gctrace=1")
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	return cmd, log.Name()
}

// liveHeap returns the size of the heap after the last garbage collection in a program's log.
func liveHeap(t *testing.T, log string) string {
	t.Helper()
	text, err := os.ReadFile(log)
	must(t, err)
	sizes := regexp.MustCompile(`\d+->\d+->(\d+) MB`).FindAllSubmatch(text, -1)
	if len(sizes) == 0 {
		t.Fatalf("expected a garbage collection in %s, found none", log)
	}
	return string(sizes[len(sizes)-1][1])
}

// settled waits until no object of the namespace changes for ten seconds, and returns their
// versions.
func settled(t *testing.T, c client.Client, ns string) map[string]string {
	t.Helper()
	var last map[string]string
	err := wait.PollUntilContextTimeout(t.Context(), 10*time.Second, time.Hour, true, func(ctx context.Context) (bool, error) {
		now := map[string]string{}
		for _, list := range []client.ObjectList{&v1alpha1.TauDaemonList{}, &appsv1.StatefulSetList{}, &corev1.PodList{},
			&corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{}, &corev1.ConfigMapList{}} {
			if err := c.List(ctx, list, client.InNamespace(ns)); err != nil {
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

// versions returns the resource versions of a list's objects, by name.
func versions(t *testing.T, list client.ObjectList) map[string]string {
	t.Helper()
	all := map[string]string{}
	must(t, meta.EachListItem(list, func(o runtime.Object) error {
		object := o.(client.Object)
		all[object.GetName()] = object.GetResourceVersion()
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

func agent(ns string, i int) client.Object {
	td := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: fmt.Sprint("agent-", i)}}
	td.Spec.Economics.TradeQuantity = "1"
	return td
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
