package main

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	shareLog.Do(func() { klog.SetLogger(logr.Discard()) }) // before anything uses it
	os.Exit(envtest.Run(m))
}

func TestManagerAnswersItsProbesLeadsAndStopsInOrder(t *testing.T) {
	config := envtest.Config(t)
	o := options{
		leaderNamespace: envtest.Namespace(t), image: "registry.test/taud:1",
		metricsAddress: port.Free(t), probeAddress: port.Free(t),
	}
	mgr, err := newManager(t.Context(), config, o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	for _, url := range []string{
		"http://" + o.probeAddress + "/healthz",
		"http://" + o.probeAddress + "/readyz",
		"http://" +
			o.metricsAddress + "/metrics",
	} {
		err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, time.Minute, true,
			func(context.Context) (bool, error) {
				resp, err := http.Get(url)
				if resp == nil {
					t.Log("not yet:", err)
					return false, nil
				}
				return resp.StatusCode == http.StatusOK, resp.Body.Close()
			})
		if err != nil {
			t.Errorf("%s: expected 200: %v", url, err)
		}
	}
	select {
	case <-mgr.Elected():
	case <-time.After(time.Minute):
		t.Error("expected to be elected")
	}
	stop()
	if err := <-ended; err != nil {
		t.Errorf("expected an orderly end, found %v", err)
	}
}

func TestAgentsGetTheOperatorsProxyAndCertificatesAndTheClustersUser(t *testing.T) {
	t.Setenv("HTTPS_PROXY", "http://proxy.test:3128")
	kind := schema.GroupVersionKind{Group: "security.openshift.io", Version: "v1", Kind: "SecurityContextConstraints"}
	cluster := meta.NewDefaultRESTMapper([]schema.GroupVersion{kind.GroupVersion()})
	s, err := agentSettings(cluster, options{image: "taud:1", agentCAFile: "ca.crt"})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(s.Proxy, v1alpha1.EnvVar{Name: "HTTPS_PROXY", Value: "http://proxy.test:3128"}) ||
		!s.HasCA {
		t.Errorf("expected the operator's proxy and certificates, found %+v", s)
	}
	if s.PlatformUser {
		t.Error("expected the operator to choose the agents' user outside of OpenShift")
	}
	cluster.Add(kind, meta.RESTScopeRoot)
	if s, err = agentSettings(cluster, options{image: "taud:1"}); err != nil || !s.PlatformUser {
		t.Errorf("expected OpenShift to choose the agents' user, found %+v, error %v", s, err)
	}
}

func TestBadFlagsAreRefusedBeforeAnythingStarts(t *testing.T) {
	t.Setenv(imageVariable, "")
	for name, test := range map[string]struct {
		args []string
		want string
	}{
		"no image":          {nil, "--taud-image"},
		"unknown log level": {[]string{"--taud-image=x", "--log-level=loud"}, `found "loud"`},
		"unknown flag":      {[]string{"--taud-imag=x"}, "-taud-imag"},
		"no leader":         {[]string{"--taud-image=x", "--leader-elect=false"}, "-leader-elect"},
		"a bad extra rule": {[]string{"--taud-image=x", "--agent-extra-egress=[{ports: [{port: 0}]}]"},
			"-agent-extra-egress: rule 1: port"},
		"a missing kubeconfig": {[]string{"--taud-image=x", "--kubeconfig=/missing"}, "stat /missing"},
		"an argument":          {[]string{"run"}, "run"},
	} {
		t.Run(name, func(t *testing.T) {
			err := execute(t.Context(), test.args, io.Discard)
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("expected an error about %s, found %v", test.want, err)
			}
		})
	}
}

func TestLogNamesAnEventSource(t *testing.T) {
	var out strings.Builder
	log := slog.New(slog.NewJSONHandler(&out, &slog.HandlerOptions{ReplaceAttr: encodable}))
	watch := source.Kind(nil, &v1alpha1.RiskPolicy{}, handler.TypedFuncs[*v1alpha1.RiskPolicy, ctrl.Request]{})
	log.Info("starting", "source", watch, "ports", []int{1})
	if want := `"source":"kind source: *v1alpha1.RiskPolicy","ports":[1]`; !strings.Contains(out.String(), want) {
		t.Errorf("expected %s, found %s", want, out.String())
	}
}

func TestLeaseNamespaceIsThePodsOrThatOfADefaultInstallation(t *testing.T) {
	file := filepath.Join(t.TempDir(), "namespace")
	if got := ownNamespace(file); got != "taudaemon-system" {
		t.Errorf("expected taudaemon-system outside a pod, found %q", got)
	}
	if err := os.WriteFile(file, []byte("team"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := ownNamespace(file); got != "team" {
		t.Errorf("expected the pod's namespace team, found %q", got)
	}
}
