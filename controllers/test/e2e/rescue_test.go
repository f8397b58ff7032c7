//go:build e2e

package e2e

import (
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// These subtests of TestUpgrades give the exchange of a sole guard a certificate that its daemon does not trust.

// privateCA is a self-signed certificate for hostIP.
type privateCA struct {
	text string
	pair tls.Certificate
}

func newPrivateCA(t *testing.T, name string) *privateCA {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	out, err := exec.CommandContext(t.Context(), "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
		"ec_paramgen_curve:P-256", "-nodes", "-days", "1", "-subj", "/CN="+name, "-addext", "subjectAltName=IP:"+hostIP,
		"-keyout", file+".key", "-out", file+".crt").CombinedOutput()
	if err != nil {
		t.Fatalf("openssl: %v: %s", err, out)
	}
	pair, err := tls.LoadX509KeyPair(file+".crt", file+".key")
	if err != nil {
		t.Fatal(err)
	}
	return &privateCA{text: mustRead(t, file+".crt"), pair: pair}
}

// proxied is a sole guard with an operator of its own, whose exchange can change its certificate.
type proxied struct {
	*editor
	serves atomic.Pointer[tls.Certificate]
}

func newProxied(t *testing.T, namespace string) *proxied {
	t.Helper()
	d := openDesk(t, namespace)
	p := &proxied{editor: &editor{desk: d, holder: &holder{market: d.open("sole", "ETH/USD"), name: "sole"}}}
	p.url = "https://" + serve(t, "0", p.market, func(s *http.Server, l net.Listener) error {
		// Each request must meet the latest certificate, and some handshakes are meant to fail.
		s.SetKeepAlivesEnabled(false)
		s.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
		s.TLSConfig = &tls.Config{
			GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return p.serves.Load(), nil },
		}
		return s.ServeTLS(l, "", "")
	})
	return p
}

func (p *proxied) upgrade(values string) {
	p.Helper()
	helm(p.T, "upgrade", p.namespace, "charts/taudaemon", "--namespace", p.namespace, "--install", "--wait",
		"--timeout", "3m", "--reset-then-reuse-values", "--set", values)
}

// install installs the operator with more values, and waits for the agent's position.
func (p *proxied) install(values string) {
	p.Helper()
	p.upgrade("watchNamespaces={" + p.namespace + "},crds.install=false," + values)
	p.Cleanup(func() { helm(p.T, "uninstall", p.namespace, "--namespace", p.namespace, "--wait") })
	apply(p.T, p.manifest(p.name, p.holder.edits()...))
	p.skipTakeover(p.name)
	p.before = p.await(p.name, "a position", p.guards)
	p.orders = p.Orders()
	p.pod = p.podUID("taud")
}

// publish puts certificates into the ConfigMap corp-ca.
func (p *proxied) publish(certificates string) {
	p.Helper()
	apply(p.T, fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: corp-ca, namespace: %s}, "+
		"data: {ca.crt: %q}}", p.namespace, certificates))
}

// refreshVolumes makes the kubelets update their pods' ConfigMaps now, and not within a minute and a half.
func (p *proxied) refreshVolumes() {
	p.kubectl("annotate", "pods", "--all", "--overwrite", fmt.Sprint("refresh=", time.Now().UnixNano()))
}

// starts returns how often the containers of each pod in the namespace have been started, by the pod's UID.
func (p *proxied) starts() string {
	return p.kubectl("get", "pods", "--field-selector=status.phase=Running", "-o",
		"jsonpath={range .items[*]}{.metadata.uid}={.status.containerStatuses[*].restartCount} {end}")
}

func aRenewedCARestartsNothing(t *testing.T) {
	t.Parallel()
	first := newPrivateCA(t, "first")
	next := newPrivateCA(t, "next")
	p := newProxied(t, "renewed-ca")
	p.serves.Store(&first.pair)
	p.publish(first.text)
	p.install("agentCA=corp-ca")
	before := p.starts()
	if v := p.before.Status.Daemon; v.Version == "" || v.ChartVersion != "" {
		t.Errorf("expected the daemon's version, and no other one of the chart; found %+v", v)
	}

	p.publish(first.text + next.text)
	p.refreshVolumes()
	until(t, 3*time.Minute, "the next CA in the agent's ConfigMap", func() bool {
		var cm corev1.ConfigMap
		return p.has("sole-taud-ca", &cm) && strings.Contains(cm.Data["operator-ca.pem"], next.text)
	}, nil)
	p.refreshVolumes()
	p.awaitTicks(3)

	p.serves.Store(&next.pair)
	p.setPrice(90)
	p.awaitFilledSell()
	td := p.await(p.name, "no position", func(td v1alpha1.TauDaemon) bool { return td.Status.Position.Quantity == "0" })
	if after := p.starts(); after != before || epoch(td) != epoch(p.before) {
		t.Errorf("expected the pods %s and the epoch %d, found %s and %d", before, epoch(p.before), after, epoch(td))
	}
}

// aHolderThatCannotSellGetsTheFix installs one version that does not help, and then one that does.
func aHolderThatCannotSellGetsTheFix(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	file := filepath.Join(root, "bin/exchange")
	trusted, err := tls.LoadX509KeyPair(file+".crt", file+".key")
	if err != nil {
		t.Fatal(err)
	}
	private := newPrivateCA(t, "private")
	p := newProxied(t, "rescue")
	p.serves.Store(&trusted)
	p.publish(private.text)
	p.install("logLevel=debug")

	p.serves.Store(&private.pair)
	p.setPrice(90)
	p.upgrade("agentImage.tag=next")
	p.await(p.name, "a version that does not help", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionUpToDate).Reason == plan.ReasonUpdateWouldNotHelp
	})
	p.expectSamePod()

	begun := time.Now()
	p.upgrade("agentCA=corp-ca")
	p.await(p.name, "a new daemon", func(td v1alpha1.TauDaemon) bool { return epoch(td) > epoch(p.before) })
	t.Logf("the new daemon runs %.0f s after the upgrade began", time.Since(begun).Seconds())
	p.awaitFilledSell()
}
