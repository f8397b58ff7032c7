package simulated

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

// oneSecret is an API server in which every Secret has the same entries.
type oneSecret struct {
	client.Client

	entries files
}

func (s oneSecret) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if secret, ok := into.(*corev1.Secret); ok {
		secret.Data = s.entries
	}
	return nil
}

// liveWorker returns the worker of the Kraken sample's pod, whose Secret has the named entries.
func liveWorker(t *testing.T, entries ...string) *worker {
	t.Helper()
	text, err := os.ReadFile("../../config/samples/03-live-kraken/agent.yaml")
	if err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(string(text), "\n---\n")
	agent, err := desired.Render(configtest.Resource(first), desired.Settings{Image: "taud"}, specs.Bundled(), "script")
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := json.Marshal(agent.Template.Apply)
	if err != nil {
		t.Fatal(err)
	}
	secret := files{}
	for _, name := range entries {
		secret[name] = []byte("0 USD")
	}
	w := &worker{node: &Node{live: oneSecret{entries: secret}}, pod: &corev1.Pod{}, dir: t.TempDir()}
	if err := json.Unmarshal(encoded, w.pod); err != nil {
		t.Fatal(err)
	}
	// The other volumes need a cluster.
	w.pod.Spec.Containers[0].VolumeMounts = slices.DeleteFunc(w.container().VolumeMounts,
		func(m corev1.VolumeMount) bool { return !strings.Contains(m.Name, "secret") })
	return w
}

func TestMisnamedLimitReachesALivePodAndBlocksBuys(t *testing.T) {
	for entry, want := range map[string]string{
		"Max-Order":     "Max-Order: expected the name max-order",
		"max_order.txt": "max_order.txt: expected the name max-order",
		"rotated-at":    "<nil>",
	} {
		w := liveWorker(t, credential.APIKey, credential.PrivateKey, credential.AllowedHosts, entry)
		if err := w.mount(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, v := range w.container().Env {
			t.Setenv(v.Name, w.localPath(v.Value))
		}
		key := credential.Dir(os.Getenv("TAUD_SECRETS_DIR") + "/kraken").File(credential.APIKey)
		err := credential.SpendLimit{Key: key, Market: "ETH/USD"}.Allow(50 * fixed.One)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: want %q, got %v", entry, want, err)
		}
	}
}

func TestNoVolumeOfALivePodShowsASecretWithoutTheOptIn(t *testing.T) {
	w := liveWorker(t, credential.APIKey, credential.PrivateKey)
	for _, m := range w.container().VolumeMounts {
		i := slices.IndexFunc(w.pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })
		const want = "the key allowed-hosts is missing"
		if _, err := w.volume(t.Context(), &w.pod.Spec.Volumes[i]); fmt.Sprint(err) != want {
			t.Errorf("volume %s: want %q, got %v", m.Name, want, err)
		}
	}
}
