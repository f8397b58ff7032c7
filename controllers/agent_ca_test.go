package controllers

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/controllers/plan"
)

// writeCertificate writes a new certificate to the file, and returns its PEM.
func (w *world) writeCertificate(file string) string {
	w.t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	w.must(err)
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, private)
	w.must(err)
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	w.must(os.WriteFile(file, text, 0o600))
	return string(text)
}

func TestRenewedCAReachesAHolderInPlace(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	file := filepath.Join(t.TempDir(), "ca.crt")
	want := w.writeCertificate(file)
	ca, err := ReadAgentCA(file)
	w.must(err)
	start := func() {
		w.restartOperator()
		w.r.CA = ca
		w.r.Settings.HasCA = true
	}
	configMap := func() *corev1.ConfigMap { return lookUp[corev1.ConfigMap](w, desired.CAName(agentName)) }
	expect := func(when string) {
		t.Helper()
		w.expectReplaced(when, false)
		if cm := configMap(); cm == nil || cm.Data["operator-ca.pem"] != want {
			t.Fatalf("%s: expected the latest certificate, found %v", when, cm)
		}
	}
	start()
	w.holding(liveOnKraken)
	expect("at first")
	if label := configMap().Labels[desired.LabelName]; label == agentName {
		t.Errorf("expected a label that the operator of 0.7.0 does not prune after a rollback, found %s", label)
	}
	orphan := configMap()
	orphan.OwnerReferences = nil
	w.must(w.c.Update(w.ctx, orphan))
	expect("as an orphan")
	if !metav1.IsControlledBy(configMap(), w.resource()) {
		t.Error("expected the orphaned ConfigMap to be adopted")
	}

	want = w.writeCertificate(file)
	w.must(ca.read())
	expect("after a renewal")
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionTrue, v1alpha1.ReasonUpToDate)

	w.must(os.WriteFile(file, []byte("a typo"), 0o600))
	if ca.read() == nil {
		t.Error("expected an error for a file without a certificate")
	}
	expect("after a mistake")

	forged := configMap()
	forged.Data["operator-ca.pem"] = "another CA"
	w.must(w.c.Update(w.ctx, forged))
	expect("after a manual edit")

	start()
	if wrote := w.pass(); len(wrote) > 0 {
		t.Errorf("after a restart of the operator: expected no write, found %v", wrote)
	}

	w.r.Settings.Image = nextImage
	want = w.writeCertificate(file)
	w.must(ca.read())
	expect("while an upgrade waits")

	w.restartOperator()
	expect("while the pod waits to lose the CA")
	w.expectCondition(v1alpha1.ConditionUpToDate, metav1.ConditionFalse, plan.ReasonHoldsPosition)
}
