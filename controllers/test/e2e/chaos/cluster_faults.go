package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/s3server"
)

const (
	namespace = "chaos"
	// apiServer and apiService are where node 1 serves the API, and the address that pods use for
	// it.
	apiServer  = "10.240.0.11"
	apiService = "10.96.0.1"
)

// cluster is a cluster of hack/cluster with two nodes. Agents start on node 2. The API server and
// the operator run on node 1.
type cluster struct {
	client.Client

	dir string // the cluster's folder on this machine

	store     *s3server.Store // nil until a round needs an archive
	storePort int
	storeDown sync.Map // whether the store is down, by an agent's name
}

func connect(kubeconfig string) (*cluster, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	config.QPS = 200
	config.Burst = 400
	config.Timeout = 20 * time.Second
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return nil, err
	}
	c, err := client.New(config, client.Options{Scheme: scheme})
	return &cluster{Client: c, dir: filepath.Dir(kubeconfig)}, err
}

// apply creates the objects of a manifest that do not exist yet.
func (c *cluster) apply(ctx context.Context, manifest string) error {
	decoder := yaml.NewYAMLOrJSONDecoder(strings.NewReader(manifest), 4096)
	for {
		o := &unstructured.Unstructured{}
		if err := decoder.Decode(o); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := c.Create(ctx, o); err != nil && !apierrors.IsAlreadyExists(err) {
			return fmt.Errorf("create %s %s: %w", o.GetKind(), o.GetName(), err)
		}
	}
}

func (c *cluster) patch(ctx context.Context, o client.Object, merge string) error {
	return c.Patch(ctx, o, client.RawPatch(types.MergePatchType, []byte(merge)))
}

// placeOn makes the scheduler put new pods on these nodes only.
func (c *cluster) placeOn(ctx context.Context, nodes ...int) error {
	for n := 1; n <= 2; n++ {
		o := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("node-%d", n)}}
		if err := c.patch(ctx, o,
			fmt.Sprintf(`{"spec":{"unschedulable":%t}}`, !slices.Contains(nodes, n))); err != nil {
			return err
		}
	}
	return nil
}

// command runs a program of this machine and returns its output in an error if it fails.
func command(ctx context.Context, stdin, name string, args ...string) error {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stdin = strings.NewReader(stdin)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, out)
	}
	return nil
}

// filter installs a packet filter in the network of node 2, and unfilter removes it.
func filter(ctx context.Context, name, rules string) error {
	return command(ctx, fmt.Sprintf("table inet %s {\n%s\n}\n", name, rules), "ip", "netns", "exec", "taudaemon-node-2",
		"nft", "-f", "-")
}

func unfilter(ctx context.Context, name string) error {
	return command(ctx, "", "ip", "netns", "exec", "taudaemon-node-2", "nft", "delete", "table", "inet", name)
}

// cutNode cuts node 2 off from the API server: its pods, its kubelet, and connections that are
// open.
func cutNode(ctx context.Context) error {
	//nolint:lll // a raw string can't be wrapped
	return filter(ctx, "cut_node", fmt.Sprintf(`
		chain out { type filter hook output priority -300; ip daddr { %[1]s, %[2]s } drop; }
		chain in { type filter hook prerouting priority -300; ip daddr { %[1]s, %[2]s } drop; ip saddr %[1]s tcp sport 6443 drop; }`,
		apiServer, apiService))
}

// cutPod cuts one pod of node 2 off from the API server.
func cutPod(ctx context.Context, name, podIP string) error {
	return filter(ctx, name, fmt.Sprintf(`
		chain in {
			type filter hook prerouting priority -300
			ip saddr %[1]s ip daddr { %[2]s, %[3]s } drop
			ip saddr %[2]s ip daddr %[1]s drop
		}`, podIP, apiServer, apiService))
}

// signalAll sends a signal to all processes whose environment holds the variable, and whose program
// has the name. It returns how many there were.
func signalAll(variable, program string, signal syscall.Signal) (int, error) {
	files, err := filepath.Glob("/proc/[0-9]*/environ")
	if err != nil {
		return 0, err
	}
	found := 0
	for _, file := range files {
		environ, err := os.ReadFile(file)
		if err != nil || !bytes.Contains(append([]byte{0}, environ...), []byte("\x00"+variable+"\x00")) {
			continue // the process has ended, or is another
		}
		name, err := os.ReadFile(filepath.Join(filepath.Dir(file), "comm"))
		if err != nil || strings.TrimSpace(string(name)) != program {
			continue
		}
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		if err != nil {
			return found, err
		}
		if err := syscall.Kill(pid, signal); err != nil {
			return found, fmt.Errorf("signal %v to %s: %w", signal, program, err)
		}
		found++
	}
	return found, nil
}

// signalControlPlane sends a signal to a program of the control plane, on node 1.
func signalControlPlane(program string, signal syscall.Signal) error {
	n, err := signalAll("TAUDAEMON_NODE=1", program, signal)
	if err == nil && n != 1 {
		err = fmt.Errorf("signal %v: expected one %s on node 1, found %d", signal, program, n)
	}
	return err
}

// scaleOperator changes how many operators there are, and waits until it is so.
func (c *cluster) scaleOperator(ctx context.Context, replicas int32) error {
	operator := &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: "taudaemon-system", Name: "taudaemon-manager"},
	}
	if err := c.patch(ctx, operator, fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas)); err != nil {
		return err
	}
	return wait(ctx, time.Minute, fmt.Sprintf("%d operators", replicas), func() bool {
		pods := &corev1.PodList{}
		if err := c.List(ctx, pods, client.InNamespace(operator.Namespace)); err != nil {
			return false
		}
		ready := 0
		for i := range pods.Items {
			if isReady(pods.Items[i].Status.Conditions) {
				ready++
			}
		}
		return ready == int(replicas) && len(pods.Items) == int(replicas)
	})
}

func isReady(conditions []corev1.PodCondition) bool {
	for _, c := range conditions {
		if c.Type == corev1.PodReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}

// power pulls the plug of node 2, or puts it back and waits until the node is Ready.
func (c *cluster) power(ctx context.Context, on bool) error {
	if !on {
		return command(ctx, "", "hack/cluster/cluster", "node-off", "2")
	}
	begun := time.Now().Add(-time.Second) // a heartbeat's time is rounded down to whole seconds
	if err := command(ctx, "", "hack/cluster/cluster", "node-on", "2"); err != nil {
		return err
	}
	return wait(ctx, 2*time.Minute, "node 2 to be Ready", func() bool {
		node := &corev1.Node{}
		if err := c.Get(ctx, client.ObjectKey{Name: "node-2"}, node); err != nil {
			return false
		}
		for _, condition := range node.Status.Conditions {
			if condition.Type == corev1.NodeReady {
				return condition.Status == corev1.ConditionTrue && condition.LastHeartbeatTime.After(begun)
			}
		}
		return false
	})
}

// wait returns when done does, or with an error after the limit.
func wait(ctx context.Context, limit time.Duration, what string, done func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	for !done() {
		select {
		case <-ctx.Done():
			return fmt.Errorf("expected %s within %v, waited in vain", what, limit)
		case <-time.After(100 * time.Millisecond):
		}
	}
	return nil
}

// pause waits for a time, or until ctx ends.
func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
