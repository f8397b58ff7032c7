package simulated_test

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/testr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/taudaemon/taudaemon/hack/simulated"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestMain(m *testing.M) {
	ctrllog.SetLogger(logr.Discard())
	os.Exit(envtest.Run(m))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

const workloads = `
{apiVersion: v1, kind: ConfigMap, metadata: {name: files}, data: {message: hello}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: copy}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - {name: c, image: any, command: [cp, /files/message, /dev/termination-log],
         volumeMounts: [{name: files, mountPath: /files}]}
      volumes: [{name: files, configMap: {name: files}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: sleeper}
spec:
  selector: {matchLabels: {app: sleeper}}
  template:
    metadata: {labels: {app: sleeper}}
    spec:
      automountServiceAccountToken: false
      containers:
      - {name: c, image: any, command: [sleep, "600"], ports: [{containerPort: 8082}],
         env: [{name: HTTPS_PROXY, value: "http://proxy.example"}]}
`

// TestNodeLong covers what `make demo` does not check: the limits of the node, and its cleanup.
func TestNodeLong(t *testing.T) {
	tier.Long(t)
	programs := t.TempDir()
	for _, name := range []string{"cp", "sleep"} {
		must(t, os.Symlink(tier.Program(t, name), filepath.Join(programs, name)))
	}
	node, err := simulated.Start(t.Context(), envtest.Config(t),
		simulated.Options{Dir: t.TempDir(), Programs: programs, Certificate: certificate(t), Log: testr.New(t)})
	must(t, err)
	defer node.Stop()
	namespace := envtest.Namespace(t)
	kubectl := func(t *testing.T, args ...string) string {
		t.Helper()
		out, problems, err := envtest.Kubectl(t, append(args, "--namespace", namespace)...)
		if err != nil {
			t.Fatalf("kubectl %v: %v: %s", args, err, problems)
		}
		return out
	}
	manifest := filepath.Join(t.TempDir(), "workloads.yaml")
	must(t, os.WriteFile(manifest, []byte(workloads), 0o600))
	kubectl(t, "apply", "-f", manifest)
	kubectl(t, "wait", "statefulset/sleeper", "--for=jsonpath={.status.readyReplicas}=1", "--timeout=5m")
	sleeper, err := node.Process(t.Context(), namespace, "sleeper-0")
	must(t, err)

	t.Run("a Job reads its volume, and goes with its pod", func(t *testing.T) {
		kubectl(t, "wait", "job/copy", "--for=condition=Complete", "--timeout=5m")
		message := kubectl(t, "get", "pods", "--selector=job-name=copy",
			"--output=jsonpath={.items[0].status.containerStatuses[0].state.terminated.message}")
		if message != "hello" {
			t.Errorf("expected the termination message hello, found %q", message)
		}
		kubectl(t, "delete", "job/copy")
		kubectl(t, "wait", "pods", "--selector=job-name=copy", "--for=delete", "--timeout=5m")
	})
	t.Run("the IP of a pod leads to that pod", func(t *testing.T) {
		ip := kubectl(t, "get", "pod/sleeper-0", "--output=jsonpath={.status.podIP}")
		kubectl(t, "run", "caller", "--image=any", "--env=PEER="+ip+":8082", "--command",
			`--overrides={"spec":{"automountServiceAccountToken":false}}`, "sleep", "600")
		kubectl(t, "wait", "pod/caller", "--for=condition=Ready", "--timeout=5m")
		caller, err := node.Process(t.Context(), namespace, "caller")
		must(t, err)
		want, err := node.Address(t.Context(), namespace, "sleeper-0", 8082)
		if err != nil || !slices.Contains(caller.Env, "PEER="+want) {
			t.Errorf("expected PEER=%s, found %q, %v", want, caller.Env, err)
		}
	})
	t.Run("a pod reaches no host outside the cluster", func(t *testing.T) {
		env := sleeper.Environ()
		i := slices.IndexFunc(env, func(v string) bool { return strings.HasPrefix(v, "HTTPS_PROXY=") })
		proxy, err := url.Parse(strings.TrimPrefix(env[i], "HTTPS_PROXY="))
		must(t, err)
		through := &http.Client{Transport: &http.Transport{Proxy: http.ProxyURL(proxy)}}
		// The API server stands for a host that this machine can reach.
		if err := get(through, envtest.Config(t).Host); err == nil || !strings.Contains(err.Error(), "Bad Gateway") {
			t.Errorf("expected the node's proxy to refuse the request, found %v", err)
		}
	})
	t.Run("the kubelet's server refuses another client", func(t *testing.T) {
		object := &corev1.Node{}
		must(t, envtest.Client(t).Get(t.Context(), client.ObjectKey{Name: simulated.Name}, object))
		stranger := &http.Client{Timeout: time.Minute, Transport: &http.Transport{
			TLSClientConfig: &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{*certificate(t)}},
		}}
		port := object.Status.DaemonEndpoints.KubeletEndpoint.Port
		err := get(stranger, fmt.Sprintf("https://127.0.0.1:%d/containerLogs/%s/sleeper-0/c", port, namespace))
		if err == nil {
			t.Error("expected the handshake to fail, found a response")
		}
	})
	node.Stop()
	if err := syscall.Kill(sleeper.Process.Pid, 0); err == nil {
		t.Error("expected Stop to end the pod's process, found it running")
	}
}

func certificate(t *testing.T) *tls.Certificate {
	public, private, err := cert.GenerateSelfSignedCertKey("test", nil, nil)
	must(t, err)
	pair, err := tls.X509KeyPair(public, private)
	must(t, err)
	return &pair
}

// get returns nil if a request gets any response.
func get(c *http.Client, address string) error {
	response, err := c.Get(address)
	if err != nil {
		return err
	}
	return response.Body.Close()
}
