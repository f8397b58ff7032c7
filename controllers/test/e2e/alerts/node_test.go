//go:build linux

package alerts

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr/testr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/hack/simulated"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// patience is how long the test waits for something that must happen, also on a busy machine. The
// slowest alert takes three and a half minutes.
const patience = 6 * time.Minute

const operatorNamespace = "taudaemon-system"

// until waits until something is so.
func until(t *testing.T, what string, so func() bool) {
	t.Helper()
	for begun := time.Now(); !so(); time.Sleep(200 * time.Millisecond) {
		if time.Since(begun) > patience {
			t.Fatalf("expected %s within %v", what, patience)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// node is a simulated node at a real API server.
type node struct {
	*simulated.Node
	api       client.Client
	server    string // HOST:PORT of the API server
	namespace string // of the agents
	dir       string
	// beforeStart has a func(*exec.Cmd) error for the names of some pods. The node calls it
	// before each start of that pod's container.
	beforeStart sync.Map
}

// newNode builds the programs, starts the node, and prepares a namespace for agents.
func newNode(t *testing.T) *node {
	t.Helper()
	access := envtest.Config(t)
	n := &node{
		api: envtest.Client(t), server: strings.Trim(strings.TrimPrefix(access.Host, "https://"), "/"),
		namespace: envtest.Namespace(t), dir: t.TempDir(),
	}
	programs := filepath.Join(n.dir, "bin")
	tier.Build(t, programs+"/", "../../../../daemon/cmd/taud", "../../../../controllers/cmd/manager")
	var err error
	n.Node, err = simulated.Start(t.Context(), access, simulated.Options{
		Dir: n.dir, Programs: programs, Log: testr.New(t),
		BeforeStart: func(pod *corev1.Pod, cmd *exec.Cmd) error {
			if change, found := n.beforeStart.Load(pod.Name); found {
				return change.(func(*exec.Cmd) error)(cmd)
			}
			return nil
		},
	})
	must(t, err)
	t.Cleanup(func() {
		n.Stop()
		logs, _ := filepath.Glob(filepath.Join(n.dir, "pods", "*", "log")) // The pattern is valid.
		for _, log := range logs {
			showIfFailed(t, log, log)
		}
	})
	return n
}

// showIfFailed logs the end of a file if the test has failed.
func showIfFailed(t *testing.T, title any, file string) {
	if text, err := os.ReadFile(file); err == nil && t.Failed() {
		t.Logf("%v: ... %s", title, text[max(0, len(text)-1500):])
	}
}

// start starts a process that is no pod, and that ends with the test.
func (n *node) start(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	log, err := os.CreateTemp(n.dir, "log")
	must(t, err)
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = simulated.ProcessAttributes()
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait() // it was killed
		showIfFailed(t, cmd.Args, log.Name())
	})
}

// operator installs the operator, with more arguments than its Deployment has. stop ends it.
func (n *node) operator(t *testing.T, arguments ...string) (stop func()) {
	t.Helper()
	kubectl := func(args ...string) {
		if _, said, err := envtest.Kubectl(t, args...); err != nil {
			t.Fatalf("kubectl %v: %v: %s", args, err, said)
		}
	}
	kubectl("apply", "--server-side", "-k", "config/default")
	for _, argument := range arguments {
		kubectl("patch", "deployment/taudaemon-manager", "--namespace", operatorNamespace, "--type=json", "--patch",
			fmt.Sprintf(`[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": %q}]`, argument))
	}
	kubectl("rollout", "status", "deployment/taudaemon-manager", "--namespace", operatorNamespace)
	return func() {
		kubectl("scale", "deployment/taudaemon-manager", "--namespace", operatorNamespace, "--replicas=0")
	}
}

// agent is a TauDaemon and its pod.
type agent struct {
	node            *node
	namespace, name string
	// cutOff ends its connection to the API server, where the test can do that.
	cutOff func()
}

// declare creates the TauDaemon. Its specs are YAML, and a later one counts more.
func (a *agent) declare(t *testing.T, specs ...string) {
	t.Helper()
	td := &v1alpha1.TauDaemon{ObjectMeta: metav1.ObjectMeta{Namespace: a.namespace, Name: a.name}}
	const usual = `{economics: {tradeQuantity: "1"}, tick: {interval: 1s, deadline: 5s}}`
	for _, spec := range append([]string{usual}, specs...) {
		must(t, yaml.UnmarshalStrict([]byte(spec), &td.Spec))
	}
	if len(td.Spec.Oracle.Sources) == 0 { // On calm prices, a disruption rarely meets an open position.
		const calm = `{sources: [{name: simulated, simulated: {stepBps: 20}}]}`
		must(t, yaml.UnmarshalStrict([]byte(calm), &td.Spec.Oracle))
	}
	must(t, a.node.api.Create(t.Context(), td))
}

func (a *agent) pod() string { return desired.PodName(a.name) }

// beforeStart lets the test change the daemon's process before each later start, or refuse that start.
func (a *agent) beforeStart(change func(*exec.Cmd) error) { a.node.beforeStart.Store(a.pod(), change) }

// neverStartAgain keeps the daemon's container waiting, once it has ended.
func (a *agent) neverStartAgain() {
	a.beforeStart(func(*exec.Cmd) error { return errors.New("the test keeps this container from starting") })
}

// useAPIServer makes the daemon reach the API server at another address.
func (a *agent) useAPIServer(address string) {
	a.beforeStart(func(cmd *exec.Cmd) error {
		host, port, err := net.SplitHostPort(address)
		cmd.Env = append(cmd.Env, "KUBERNETES_SERVICE_HOST="+host, "KUBERNETES_SERVICE_PORT="+port)
		return err
	})
}

// useSmallDisk gives the daemon a file system of its own, which the test can fill.
func useSmallDisk(t *testing.T, a *agent) {
	if os.Getenv(ownMounts) == "" {
		tier.Missing(t, "root, for a mount namespace")
	}
	disk := t.TempDir()
	must(t, syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=32m"))
	t.Cleanup(func() { _ = syscall.Unmount(disk, syscall.MNT_DETACH) })
	a.beforeStart(func(cmd *exec.Cmd) error {
		volume := variable(cmd, "TAUD_DATA_DIR")
		for i := range cmd.Env {
			cmd.Env[i] = strings.Replace(cmd.Env[i], volume, disk, 1)
		}
		return nil
	})
}

// daemon returns the daemon's process, once it has started.
func (a *agent) daemon(t *testing.T) (cmd *exec.Cmd) {
	t.Helper()
	until(t, "the daemon of "+a.name, func() bool {
		cmd, _ = a.node.Process(t.Context(), a.namespace, a.pod()) // It is nil after an error.
		return cmd != nil
	})
	return cmd
}

func variable(cmd *exec.Cmd, name string) string {
	i := slices.IndexFunc(cmd.Env, func(v string) bool { return strings.HasPrefix(v, name+"=") })
	return strings.TrimPrefix(cmd.Env[i], name+"=")
}

// ledger returns the folder of the agent's ledger.
func (a *agent) ledger(t *testing.T) string { return variable(a.daemon(t), agentspec.EnvLedgerDir) }

// restart ends the daemon, lets the test change the ledger's folder, and starts the daemon again.
func (a *agent) restart(t *testing.T, change func(ledger string)) {
	t.Helper()
	ended := make(chan struct{})
	changed := make(chan struct{})
	defer close(changed)
	once := sync.OnceFunc(func() { close(ended) })
	a.beforeStart(func(*exec.Cmd) error {
		once()
		<-changed
		return nil
	})
	must(t, a.daemon(t).Process.Signal(syscall.SIGTERM))
	<-ended
	change(a.ledger(t))
}

// door returns an address that leads to the API server until shut is called.
func (n *node) door(t *testing.T) (address string, shut func()) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	open, shut := context.WithCancel(t.Context())
	context.AfterFunc(open, func() { _ = listener.Close() })
	go func() {
		for {
			from, err := listener.Accept()
			if err != nil {
				return
			}
			to, err := net.Dial("tcp", n.server)
			if err != nil {
				_ = from.Close()
				continue
			}
			context.AfterFunc(open, func() { _ = from.Close() })
			go simulated.Splice(from, to)
		}
	}()
	return listener.Addr().String(), shut
}
