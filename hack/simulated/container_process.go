package simulated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	corev1 "k8s.io/api/core/v1"
)

// This file turns a container into a process of this machine.

func (w *worker) log() string            { return filepath.Join(w.dir, "log") }
func (w *worker) terminationLog() string { return filepath.Join(w.dir, "termination-log") }

// start prepares the pod's volumes and starts its container. The log of the container before is kept
// with the suffix ".previous".
func (w *worker) start(ctx context.Context) (*exec.Cmd, error) {
	c := w.container()
	if len(w.pod.Spec.Containers)+len(w.pod.Spec.InitContainers) > 1 || len(c.Command) == 0 {
		return nil, errors.New("the simulated node runs only pods that have one container, with a command")
	}
	if err := w.mount(ctx); err != nil {
		return nil, err
	}
	words := slices.Concat(c.Command, c.Args)
	if words[0] == "/manager" {
		// The operator reads its namespace from a fixed path, which a local process does not have.
		words = append(words, "--leader-election-namespace="+w.pod.Namespace)
	}
	cmd, err := w.command(ctx, words)
	if err == nil && w.node.options.BeforeStart != nil {
		err = w.node.options.BeforeStart(w.pod, cmd)
	}
	if err != nil {
		return nil, err
	}
	_ = os.Rename(w.log(), w.log()+".previous") // There is none at the first start.
	log, err := os.Create(w.log())
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cmd = cmd
	return cmd, nil
}

// command returns a command that runs in the container: with its variables and its working folder.
// The command has a process group of its own, which is killed when ctx ends.
func (w *worker) command(ctx context.Context, words []string) (*exec.Cmd, error) {
	program := filepath.Join(w.node.options.Programs, path.Base(words[0]))
	if _, err := exec.LookPath(program); err != nil {
		return nil, fmt.Errorf("the simulated node has no images, and no program %s in their place: %w", words[0], err)
	}
	cmd := exec.CommandContext(ctx, program)
	for _, word := range words[1:] {
		flag := ""
		if name, value, found := strings.Cut(word, "="); found && strings.HasPrefix(name, "--") {
			flag = name + "="
			word = value
		}
		local, err := w.localize(word)
		if err != nil {
			return nil, err
		}
		cmd.Args = append(cmd.Args, flag+local)
	}
	var err error
	cmd.Env, err = w.environment()
	cmd.Dir = cmp.Or(w.localPath(w.container().WorkingDir), w.dir)
	cmd.SysProcAttr = ProcessAttributes()
	cmd.Cancel = func() error { return killGroup(cmd) }
	return cmd, err
}

func killGroup(cmd *exec.Cmd) error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }

// environment returns the container's variables. It has none of the user's.
func (w *worker) environment() (env []string, err error) {
	fields := map[string]string{
		"metadata.uid": string(w.pod.UID), "metadata.name": w.pod.Name, "metadata.namespace": w.pod.Namespace,
		"spec.nodeName": Name, "status.podIP": loopback,
	}
	for _, v := range w.container().Env {
		value := v.Value
		switch {
		case v.ValueFrom != nil && v.ValueFrom.FieldRef != nil:
			value = fields[v.ValueFrom.FieldRef.FieldPath]
		case v.ValueFrom != nil && v.ValueFrom.ResourceFieldRef != nil: // The simulated node enforces no limit.
		case v.ValueFrom != nil:
			err = fmt.Errorf("variable %s: the simulated node takes a value only from a field of the pod", v.Name)
		case v.Name == "HOST": // a strategy must not listen on the machine's other addresses
			value = loopback
		case v.Name == "PORT":
			_, value, err = net.SplitHostPort(w.localAddress(":" + value))
		default:
			value, err = w.localize(value)
		}
		if err != nil {
			return nil, err
		}
		env = append(env, v.Name+"="+value)
	}
	server, err := url.Parse(w.node.config.Host)
	if err != nil {
		return nil, err
	}
	env = append(env, "KUBERNETES_SERVICE_HOST="+server.Hostname(), "KUBERNETES_SERVICE_PORT="+server.Port())
	if w.hasKubeconfig() {
		// The operator would pass a proxy on to its agents' templates, and needs none itself.
		return append(env, "KUBECONFIG="+filepath.Join(w.dir, kubeconfigFile)), nil
	}
	// These come last, so that they replace a proxy that the pod names.
	proxy, err := w.node.proxy(w.pod.Namespace)
	return append(env, "HTTP_PROXY="+proxy, "HTTPS_PROXY="+proxy, "NO_PROXY=", "no_proxy="), err
}

// localize returns what a path in a volume, a port to listen on, or the address of a Service or a
// pod is on this machine. It returns any other text unchanged.
func (w *worker) localize(text string) (string, error) {
	if host, _, err := net.SplitHostPort(text); err == nil && strings.HasSuffix(host, ".svc") {
		return w.node.forwarder(w.pod.Namespace, text)
	}
	return w.localPath(w.localAddress(w.node.podAddress(text))), nil
}

// localAddress replaces an address such as ":8080", if the container declares that port.
func (w *worker) localAddress(text string) string {
	for number, address := range w.ports {
		if text == ":"+strconv.Itoa(int(number)) {
			return address
		}
	}
	return text
}

// localPath replaces a path that lies in a volume. Of nested volumes, the innermost counts.
func (w *worker) localPath(text string) string {
	if text == corev1.TerminationMessagePathDefault {
		return w.terminationLog()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for dir := text; path.IsAbs(dir) && dir != "/"; dir = path.Dir(dir) {
		if local, found := w.mounts[dir]; found {
			return local + strings.TrimPrefix(text, dir)
		}
	}
	return text
}
