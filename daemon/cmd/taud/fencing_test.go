package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// testAPI is the environment variable that names a file with the way to a test's API server.
const testAPI = "TAUD_TEST_API"

// useTestAPI lets this process hold its Lease at the API server of a test.
func useTestAPI(file string) {
	leaseFromEnv = func(getenv func(string) string) (lease.API, string, error) {
		var cfg rest.Config
		b, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(b, &cfg.TLSClientConfig)
		}
		if err != nil {
			return nil, "", err
		}
		cfg.Host = getenv(testAPI + "_HOST")
		api, err := lease.NewClient(&cfg, getenv(lease.EnvNamespace), getenv(lease.EnvLease))
		return api, getenv(lease.EnvPodUID), err
	}
}

// TestDaemonThatHungStartsOverInItsProcessLong runs taud against a real API server. The process is
// stopped for longer than its Lease lasts, while another pod waits for the same volume. Then one of
// both goes on with a new epoch, and no process has ended.
func TestDaemonThatHungStartsOverInItsProcessLong(t *testing.T) {
	tier.Long(t)
	cfg := envtest.Config(t)
	admin := envtest.Client(t)
	ns := envtest.Namespace(t)
	tls, err := json.Marshal(cfg.TLSClientConfig)
	if err != nil {
		t.Fatal(err)
	}
	access := filepath.Join(t.TempDir(), "access")
	if err := os.WriteFile(access, tls, 0o600); err != nil {
		t.Fatal(err)
	}
	made := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{
		Namespace:   ns,
		Name:        "eth-usd-taud",
		Annotations: map[string]string{v1alpha1.AnnotationReleased: "0"},
		OwnerReferences: []metav1.OwnerReference{
			{APIVersion: v1alpha1.GroupVersion.String(), Kind: "TauDaemon", Name: "eth-usd", UID: "owner"},
		},
	}}
	if err := admin.Create(t.Context(), made); err != nil {
		t.Fatal(err)
	}
	dir := folder(t, "lease: {duration: 5s}")
	ledgerDir := ledgerOf(t, dir)
	start := func(pod string) (process *os.Process, end func() (int, string)) {
		c := taud(t, "run", "--config", filepath.Join(dir, "agent.yaml"))
		c.Env = append(c.Env, lease.EnvPodUID+"="+pod, lease.EnvNamespace+"="+ns, lease.EnvLease+"=eth-usd-taud",
			testAPI+"="+access, testAPI+"_HOST="+cfg.Host)
		var out bytes.Buffer
		c.Stdout = &out
		c.Stderr = &out
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		return c.Process, func() (int, string) {
			_ = c.Process.Signal(syscall.SIGTERM)
			_ = c.Wait()
			return c.ProcessState.ExitCode(), out.String()
		}
	}
	// ticks returns the epochs of the ledger's boot records, and the number of ticks after the last
	// one.
	ticks := func() (epochs []uint64, n int) {
		for rec, err := range ledger.Scan(ledgerDir, 0) {
			if err != nil { // the ledger is being written
				break
			}
			switch rec.Kind {
			case ledger.KindBoot:
				epochs = append(epochs, rec.Epoch)
				n = 0
				var b core.Boot
				if err := json.Unmarshal(rec.Body(), &b); err != nil || b.LeaseMS != 5000 {
					t.Fatalf("expected a boot record with a lease of 5000 ms, found %d, %v", b.LeaseMS, err)
				}
			case ledger.KindTick:
				n++
			}
		}
		return epochs, n
	}

	first, endFirst := start("pod1")
	waitFor(t, "the first daemon ticks", func() bool { _, n := ticks(); return n > 5 })
	if err := first.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	_, endSecond := start("pod2")
	time.Sleep(6 * time.Second) // longer than the Lease lasts
	if epochs, _ := ticks(); len(epochs) != 1 {
		t.Errorf("expected the second daemon to wait for the ledger's lock, found epochs %v", epochs)
	}
	if err := first.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	waitFor(t, "one of both ticks with the next epoch", func() bool {
		epochs, n := ticks()
		return len(epochs) == 2 && n > 5
	})
	for name, end := range map[string]func() (int, string){"first": endFirst, "second": endSecond} {
		if code, out := end(); code != 0 {
			t.Errorf("the %s daemon: expected it to run until it is told to end, found exit %d: %s", name, code, out)
		}
	}
	if epochs, _ := ticks(); fmt.Sprint(epochs[:2]) != "[1 2]" {
		t.Errorf("expected epochs 1 and 2, found %v", epochs)
	}
	for _, args := range [][]string{{"ledger", "verify", ledgerDir}, {"replay", ledgerDir}} {
		if code, out, stderr := exited(t, taud(t, args...)); code != 0 {
			t.Errorf("%v: exit %d: %s %s", args, code, out, stderr)
		}
	}
}
