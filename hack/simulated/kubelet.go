package simulated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

// This file stands in for the scheduler and the kubelet: it starts, probes, restarts and stops pods.

const (
	probePeriod  = 500 * time.Millisecond
	probeTimeout = 2 * time.Second
	// refreshPeriod is how often a running pod gets the present content of its ConfigMaps and Secrets,
	// and a new token.
	refreshPeriod = 30 * time.Second
	// longestPause bounds the pause between two starts of a container, which grows with each restart.
	longestPause = 10 * time.Second
)

// worker runs one pod, in a goroutine of its own.
type worker struct {
	node  *Node
	pod   *corev1.Pod // as it was when it came to the node
	dir   string
	ports map[int32]string // the local address of each port that the container declares
	// deleted is closed when the pod is deleted.
	deleted chan struct{}
	once    sync.Once
	// status belongs to the worker's goroutine.
	status corev1.ContainerStatus

	mu     sync.Mutex        // guards the fields below
	mounts map[string]string // the local folder of each mount path
	cmd    *exec.Cmd         // the latest process
}

// syncPods schedules every pod to this node and gives it a worker. It tells the worker when its pod is
// deleted.
func (n *Node) syncPods(ctx context.Context) error {
	var all corev1.PodList
	if err := n.cached.List(ctx, &all); err != nil {
		return err
	}
	err := each(all.Items, func(pod *corev1.Pod) error {
		switch {
		case pod.Spec.NodeName == "":
			binding := &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: Name}}
			binding.UID = pod.UID
			return n.live.SubResource("binding").Create(ctx, pod, binding)
		case pod.Spec.NodeName == Name:
			return n.startWorker(ctx, pod)
		}
		return nil
	})
	n.mu.Lock()
	defer n.mu.Unlock()
	for uid, w := range n.workers {
		i := slices.IndexFunc(all.Items, func(pod corev1.Pod) bool { return pod.UID == uid })
		if i < 0 || all.Items[i].DeletionTimestamp != nil {
			w.once.Do(func() { close(w.deleted) })
		}
		if i < 0 {
			delete(n.workers, uid)
		}
	}
	return err
}

// startWorker starts a worker for a pod, unless it has one.
func (n *Node) startWorker(ctx context.Context, pod *corev1.Pod) (err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.workers[pod.UID] != nil {
		return nil
	}
	w := &worker{
		node: n, pod: pod, dir: filepath.Join(n.options.Dir, "pods", fmt.Sprintf("%s-%.5s", pod.Name, pod.UID)),
		ports: map[int32]string{}, deleted: make(chan struct{}),
	}
	w.status = corev1.ContainerStatus{Name: w.container().Name, Image: w.container().Image}
	for _, declared := range w.container().Ports {
		if w.ports[declared.ContainerPort], err = port.Find(ctx); err != nil {
			return err
		}
	}
	n.workers[pod.UID] = w
	n.running.Go(func() { w.run(ctx) })
	return nil
}

func (w *worker) container() *corev1.Container { return &w.pod.Spec.Containers[0] }

// run runs the pod until it is deleted, and then removes it from the API server.
func (w *worker) run(ctx context.Context) {
	w.runContainer(ctx)
	select {
	case <-ctx.Done():
	case <-w.deleted:
		w.node.retryLater(w.node.live.Delete(ctx, w.pod, client.GracePeriodSeconds(0),
			client.Preconditions{UID: &w.pod.UID}))
	}
}

// runContainer starts the container again and again, as far as the pod's restart policy asks for that.
func (w *worker) runContainer(ctx context.Context) {
	for pause := time.Duration(0); w.sleep(ctx, pause); {
		pause = min(time.Duration(w.status.RestartCount+1)*time.Second, longestPause)
		cmd, err := w.start(ctx)
		if err != nil {
			w.reportWaiting(ctx, "ContainerCreating", err.Error())
			continue
		}
		if w.status.LastTerminationState.Terminated != nil {
			w.status.RestartCount++
		}
		ended := w.supervise(ctx, cmd)
		w.status.Ready = false
		if !w.restarts(ended.ExitCode) {
			w.status.State = corev1.ContainerState{Terminated: ended}
			w.report(ctx)
			return
		}
		w.status.LastTerminationState = corev1.ContainerState{Terminated: ended}
		w.reportWaiting(ctx, "CrashLoopBackOff", fmt.Sprintf("the container starts again in %v", pause))
	}
}

// sleep waits, and reports whether the pod should still run.
func (w *worker) sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-w.deleted:
	case <-time.After(duration):
	}
	return ctx.Err() == nil && !w.isDeleted()
}

func (w *worker) isDeleted() bool {
	select {
	case <-w.deleted:
		return true
	default:
		return false
	}
}

// restarts reports whether a container that has ended with this exit code starts again.
func (w *worker) restarts(code int32) bool {
	policy := w.pod.Spec.RestartPolicy
	wanted := policy == corev1.RestartPolicyAlways || policy == corev1.RestartPolicyOnFailure && code != 0
	return wanted && !w.isDeleted()
}

// supervise probes a process until it ends. If the pod is deleted, the process gets SIGTERM, and
// SIGKILL after the pod's grace period.
func (w *worker) supervise(ctx context.Context, cmd *exec.Cmd) *corev1.ContainerStateTerminated {
	started := metav1.Now()
	w.status.State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}}
	w.report(ctx)
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // The exit code is read below.
		close(ended)
	}()
	probes := time.Tick(probePeriod)
	refreshes := time.Tick(refreshPeriod)
	deleted := w.deleted
	var graceOver <-chan time.Time
	for {
		select {
		case <-probes:
			if ready := w.probe(ctx); ready != w.status.Ready {
				w.status.Ready = ready
				w.report(ctx)
			}
		case <-refreshes:
			w.node.retryLater(w.mount(ctx))
		case <-deleted:
			deleted = nil
			graceOver = time.After(time.Duration(*w.pod.Spec.TerminationGracePeriodSeconds) * time.Second)
			_ = cmd.Process.Signal(syscall.SIGTERM) // It may have ended already.
		case <-graceOver:
			_ = killGroup(cmd) // It may have ended already.
		case <-ended:
			_ = killGroup(cmd) // A container's other processes end with its first one. There may be none.
			return w.terminated(cmd.ProcessState, started)
		}
	}
}

func (w *worker) terminated(state *os.ProcessState, started metav1.Time) *corev1.ContainerStateTerminated {
	message, _ := os.ReadFile(w.terminationLog()) // Most programs write none.
	ended := &corev1.ContainerStateTerminated{
		ExitCode: int32(state.ExitCode()), Reason: "Error", Message: string(message),
		StartedAt: started, FinishedAt: metav1.Now(),
	}
	if status := state.Sys().(syscall.WaitStatus); status.Signaled() {
		ended.ExitCode = 128 + int32(status.Signal())
	}
	if state.Success() {
		ended.Reason = "Completed"
	}
	return ended
}

// probe reports whether the container is ready. A startup probe counts only until it first succeeds,
// and so does a readiness probe that may fail any number of times.
func (w *worker) probe(ctx context.Context) bool {
	c := w.container()
	probe := cmp.Or(c.ReadinessProbe, c.StartupProbe)
	staysReady := c.ReadinessProbe == nil || c.ReadinessProbe.FailureThreshold == math.MaxInt32
	if probe == nil || staysReady && w.status.Ready {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	switch {
	case probe.TCPSocket != nil:
		connection, err := new(net.Dialer).DialContext(ctx, "tcp", w.address(probe.TCPSocket.Port))
		return err == nil && connection.Close() == nil
	case probe.HTTPGet != nil:
		url := "http://" + w.address(probe.HTTPGet.Port) + probe.HTTPGet.Path
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return false
		}
		response, err := http.DefaultClient.Do(request)
		return err == nil && response.Body.Close() == nil && response.StatusCode < http.StatusBadRequest
	}
	return false
}

// address returns the local address of a port with this name or number, or "" if there is none.
func (w *worker) address(wanted intstr.IntOrString) string {
	for _, declared := range w.container().Ports {
		if wanted == intstr.FromString(declared.Name) || wanted == intstr.FromInt32(declared.ContainerPort) {
			return w.ports[declared.ContainerPort]
		}
	}
	return ""
}

func (w *worker) process() (*exec.Cmd, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cmd == nil {
		return nil, errors.New("the container has not started yet")
	}
	return w.cmd, nil
}

func (w *worker) reportWaiting(ctx context.Context, reason, message string) {
	w.status.State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}
	w.report(ctx)
}

// report writes the container's status into the pod's.
func (w *worker) report(ctx context.Context) {
	w.node.retryLater(retry.RetryOnConflict(retry.DefaultRetry, func() error {
		pod := &corev1.Pod{}
		if err := w.node.live.Get(ctx, client.ObjectKeyFromObject(w.pod), pod); err != nil || pod.UID != w.pod.UID {
			return err
		}
		status := *pod.Status.DeepCopy()
		status.Phase = phase(&w.status)
		status.HostIP = loopback
		status.PodIP = w.ip()
		status.StartTime = &w.pod.CreationTimestamp
		status.ContainerStatuses = []corev1.ContainerStatus{w.status}
		setReady(&status, w.status.Ready)
		return updateStatus(ctx, w.node.live, pod, &pod.Status, status)
	}))
}

func phase(container *corev1.ContainerStatus) corev1.PodPhase {
	switch ended := container.State.Terminated; {
	case ended != nil && ended.ExitCode == 0:
		return corev1.PodSucceeded
	case ended != nil:
		return corev1.PodFailed
	case container.State.Running == nil && container.LastTerminationState.Terminated == nil:
		return corev1.PodPending
	}
	return corev1.PodRunning
}

// setReady sets a pod's condition Ready, and keeps its time if it does not change.
func setReady(status *corev1.PodStatus, ready bool) {
	condition := corev1.PodCondition{
		Type: corev1.PodReady, Status: conditionStatus(ready), LastTransitionTime: metav1.Now(),
	}
	if !ready {
		condition.Reason = "ContainersNotReady" // Without this reason, the operator would suspect a dead node.
	}
	i := slices.IndexFunc(status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady })
	switch {
	case i < 0:
		status.Conditions = append(status.Conditions, condition)
	case status.Conditions[i].Status != condition.Status:
		status.Conditions[i] = condition
	}
}
