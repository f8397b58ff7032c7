//go:build e2e

package e2e

import (
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/test/fake/archivetest"
)

// These cases of TestPositionStaysGuarded hold up the renewals of a Lease. Each fault hits only its
// own agent, so that other cases can run meanwhile.

const longLease = "lease: {duration: 5m}"

// dropAPIRequests is a packet filter for a pod's address. The destinations are the API server and its
// Service.
const dropAPIRequests = `table inet %s {
	chain in {
		type filter hook prerouting priority -300
		ip saddr %s ip daddr { 10.240.0.11, 10.96.0.1 } tcp dport { 443, 6443 } drop
	}
}
`

// leaseWebhook is called for each write to a Lease in the namespace of its name.
const leaseWebhook = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: %[1]s}
webhooks:
- name: hangs.example.com
  clientConfig: {url: "https://%[2]s/", caBundle: %[3]q}
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
  rules: [{apiGroups: [coordination.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [leases]}]
  failurePolicy: Ignore
  timeoutSeconds: 10
  sideEffects: None
  admissionReviewVersions: [v1]
`

// renewed returns when the last renewal of the agent's Lease was sent.
func (e *editor) renewed() time.Time {
	e.Helper()
	var lease coordinationv1.Lease
	if !e.has(e.name+"-taud", &lease) || lease.Spec.RenewTime == nil {
		e.Fatalf("expected a Lease that was renewed, found %+v", lease.Spec)
	}
	return lease.Spec.RenewTime.Time
}

// expectSaleAfterAJump lets the price jump past the exchange stop's floor, so that only the daemon can sell.
func (e *editor) expectSaleAfterAJump() {
	e.Helper()
	e.expectSamePod()
	jump := time.Now()
	e.setPrice(94)
	sale := e.awaitFilledSell()
	if sale.Trigger != 0 && !sale.AmendedToSell {
		e.Errorf("expected the daemon's own sell, found the exchange stop %+v", sale)
	}
	e.Logf("sold %.1f s after the jump (target 15 s)", sale.Closed.Sub(jump).Seconds())
}

// expectSaleInAnOutage cuts the pod off from the API server, and lets the price jump four minutes later.
func (e *editor) expectSaleInAnOutage() {
	e.Helper()
	var pod corev1.Pod
	e.has(e.name+"-taud-0", &pod)
	table := strings.ReplaceAll(e.namespace, "-", "_")
	rules := filepath.Join(e.TempDir(), "rules")
	if err := os.WriteFile(rules, fmt.Appendf(nil, dropAPIRequests, table, pod.Status.PodIP), 0o600); err != nil {
		e.Fatal(err)
	}
	network := "taudaemon-" + pod.Spec.NodeName
	shell(e.T, "ip", "netns", "exec", network, "nft", "-f", rules)
	defer shell(e.T, "ip", "netns", "exec", network, "nft", "delete", "table", "inet", table)
	until(e.T, 5*time.Minute, "four minutes without a renewal",
		func() bool { return time.Since(e.renewed()) >= 4*time.Minute }, nil)
	e.expectSaleAfterAJump()
}

func longOutage(e *editor) {
	e.begin(withField(longLease)...)
	e.expectSaleInAnOutage()
}

func longOutageWithAnArchive(e *editor) {
	e.serveArchive(new(archivetest.Store))
	e.begin(append(withField(longLease), withArchive...)...)
	e.expectSaleInAnOutage()
}

// delayWrites installs a webhook that never responds, and waits until the API server calls it.
func (e *editor) delayWrites() {
	e.Helper()
	var called atomic.Bool
	address := serve(e.T, "0", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		called.Store(true)
		_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that the client has gone
		<-r.Context().Done()
	}), withTLS)
	certificate := base64.StdEncoding.EncodeToString([]byte(mustRead(e.T, filepath.Join(root, "bin/exchange.crt"))))
	apply(e.T, fmt.Sprintf(leaseWebhook, e.namespace, address, certificate))
	e.Cleanup(func() { kubectl(e.T, "delete", "validatingwebhookconfiguration", e.namespace) })
	until(e.T, time.Minute, "a call of the webhook", called.Load, nil)
}

func slowWebhook(e *editor) {
	e.begin()
	e.delayWrites()
	if td := e.awaitTicks(45); epoch(td) != epoch(e.before) { // longer than the Lease lasts
		e.Errorf("expected the daemon to keep the epoch %d, found %d", epoch(e.before), epoch(td))
	}
	e.expectSaleAfterAJump()
}

func slowWebhookAndACrash(e *editor) {
	e.begin()
	e.delayWrites()
	if n := killTaud(e.T, string(e.pod)); n != 1 {
		e.Fatalf("expected one taud of pod %s, killed %d", e.pod, n)
	}
	e.await(e.name, "a later daemon", func(td v1alpha1.TauDaemon) bool { return epoch(td) > epoch(e.before) })
	e.expectSaleAfterAJump()
}
