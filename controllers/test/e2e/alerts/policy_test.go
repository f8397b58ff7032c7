//go:build linux

package alerts

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// forbidPolicies puts a proxy between a daemon and the API server, which forbids every request for a
// policy.
func forbidPolicies(t *testing.T, a *agent) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(envtest.Config(t).CAData)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "https", Host: a.node.server})
	proxy.Transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, v1alpha1.RiskPolicyResource) {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	a.useAPIServer(server.Listener.Addr().String())

	ca := &corev1.ConfigMap{}
	until(t, "the cluster's CA", func() bool {
		key := client.ObjectKey{Namespace: a.namespace, Name: "kube-root-ca.crt"}
		return a.node.api.Get(t.Context(), key, ca) == nil
	})
	ca.Data["ca.crt"] += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	must(t, a.node.api.Update(t.Context(), ca))
}

// newDesk prepares a second namespace, because a RiskPolicy covers all Live agents of its own.
func (n *node) newDesk(t *testing.T) (namespace string) {
	t.Helper()
	namespace = envtest.Namespace(t)
	for _, name := range []string{"switched", "forbidden"} {
		must(t, n.api.Create(t.Context(), &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
			StringData: map[string]string{
				credential.APIKey:       apiKey,
				credential.PrivateKey:   apiSecret,
				credential.AllowedHosts: "127.0.0.1",
			},
		}))
	}
	return namespace
}

// engageKillSwitch creates a policy with a kill switch, and without an allocation.
func engageKillSwitch(t *testing.T, a *agent) {
	must(t, a.node.api.Create(t.Context(), &v1alpha1.RiskPolicy{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: a.namespace, Name: v1alpha1.RiskPolicyName,
			Annotations: map[string]string{v1alpha1.AnnotationKillSwitch: string(v1alpha1.KillSwitchFlatten)},
		},
		Spec: v1alpha1.RiskPolicySpec{Budget: "1000"},
	}))
}
