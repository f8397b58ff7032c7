package simulated

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os/exec"
	"sync"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Name is the name of the Node object.
const Name = "simulated"

const (
	// loopback is the address of the node and of every pod. macOS has no other loopback address.
	loopback = "127.0.0.1"
	// syncPeriod is how often the node compares its cache of the cluster with what should be.
	syncPeriod = 200 * time.Millisecond
)

// Options are the settings of a node. Dir and Programs are required.
type Options struct {
	// Dir is an absolute folder for the pods' volumes and logs.
	Dir string
	// Programs is an absolute folder that stands in for all images. A container's command, such as
	// /taud or python3, is the file of that name in it.
	Programs string
	// Certificate is the identity of the kubelet's server, and the only client that the server accepts.
	// The API server must have it as its kubelet client certificate. Without it, there is no server.
	Certificate *tls.Certificate
	// BeforeStart may change a container's process before each start. While it returns an error, the
	// container waits. It is called from several goroutines.
	BeforeStart func(*corev1.Pod, *exec.Cmd) error
	// Log receives the errors that the node retries.
	Log logr.Logger
}

// Node is a running simulated node.
type Node struct {
	options Options
	config  *rest.Config
	live    client.Client
	cached  client.Reader
	// life ends when the node stops, and running counts the goroutines that Stop waits for.
	life    context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup

	mu        sync.Mutex // guards the fields below
	workers   map[types.UID]*worker
	listeners map[string]string // the local address of each proxy and Service port
}

// Start registers the node with the API server, where config must be an administrator's. The node
// runs until [Node.Stop] is called, or ctx ends.
func Start(ctx context.Context, config *rest.Config, options Options) (*Node, error) {
	live, err := client.New(config, client.Options{})
	if err != nil {
		return nil, err
	}
	cached, err := cache.New(config, cache.Options{DefaultTransform: cache.TransformStripManagedFields()})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	n := &Node{
		options: options, config: config, live: live, cached: cached, life: ctx, cancel: cancel,
		workers: map[types.UID]*worker{}, listeners: map[string]string{},
	}
	n.running.Go(func() { n.retryLater(cached.Start(ctx)) })
	cached.WaitForCacheSync(ctx)
	if err := n.register(ctx); err != nil {
		n.Stop()
		return nil, fmt.Errorf("register the node: %w", err)
	}
	n.running.Go(func() { wait.UntilWithContext(ctx, n.sync, syncPeriod) })
	n.running.Go(func() { wait.UntilWithContext(ctx, n.collectGarbage, time.Second) })
	return n, nil
}

// Stop kills the pods' processes, and returns when they have ended.
func (n *Node) Stop() {
	n.cancel()
	n.running.Wait()
}

// register creates the Node object, which tells the API server where the kubelet's server is.
func (n *Node) register(ctx context.Context) error {
	node := &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: Name, Labels: map[string]string{corev1.LabelHostname: Name}},
		Status: corev1.NodeStatus{
			Addresses: []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: loopback}},
			Conditions: []corev1.NodeCondition{{
				Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "Simulated",
				Message: "This node is simulated. Its pods are local processes, and nothing isolates them.",
			}},
		},
	}
	if n.options.Certificate != nil {
		port, err := n.serveKubelet()
		if err != nil {
			return err
		}
		node.Status.DaemonEndpoints.KubeletEndpoint.Port = port
	}
	if err := n.live.Create(ctx, node); err != nil {
		return err
	}
	node.Spec.Taints = nil // The API server marks each new node as not ready.
	return n.live.Update(ctx, node)
}

func (n *Node) sync(ctx context.Context) {
	for _, step := range []func(context.Context) error{
		n.syncNamespaces, n.syncDeployments, n.syncStatefulSets, n.syncJobs, n.syncClaims, n.syncPods,
	} {
		n.retryLater(step(ctx))
	}
}

// retryLater logs an error, unless it only means that the cache lags or that the node is stopping.
func (n *Node) retryLater(err error) {
	stale := apierrors.IsConflict(err) || apierrors.IsNotFound(err) || apierrors.IsAlreadyExists(err)
	if err != nil && !stale && n.life.Err() == nil {
		n.options.Log.Error(err, "the simulated node will try again")
	}
}

// each calls do for every item, also after an error.
func each[T any](items []T, do func(*T) error) (err error) {
	for i := range items {
		err = errors.Join(err, do(&items[i]))
	}
	return err
}

// worker returns the worker of a pod on this node.
func (n *Node) worker(ctx context.Context, namespace, name string) (*worker, error) {
	pod := &corev1.Pod{}
	if err := n.cached.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, pod); err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if w := n.workers[pod.UID]; w != nil {
		return w, nil
	}
	return nil, fmt.Errorf("pod %s/%s has not started yet", namespace, name)
}

// Address returns where a port that a pod's container declares is on this machine, as HOST:PORT.
func (n *Node) Address(ctx context.Context, namespace, pod string, port int32) (string, error) {
	w, err := n.worker(ctx, namespace, pod)
	if err != nil {
		return "", err
	}
	if address, found := w.ports[port]; found {
		return address, nil
	}
	return "", fmt.Errorf("pod %s/%s declares no port %d", namespace, pod, port)
}

// Process returns the latest process of a pod's container, which may have ended. Its standard
// output is the file of the container's log.
func (n *Node) Process(ctx context.Context, namespace, pod string) (*exec.Cmd, error) {
	w, err := n.worker(ctx, namespace, pod)
	if err != nil {
		return nil, err
	}
	return w.process()
}
