package httpx

import (
	"crypto/x509"
	"encoding/pem"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCertificatesOfAFolderAreTrusted(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	t.Cleanup(server.Close)
	certificate := server.Certificate()
	dir := t.TempDir()
	put := func(name string, content []byte) {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	roots := x509.NewCertPool()
	if err := addCertificates(roots, dir); err == nil || !strings.Contains(err.Error(), "found none") {
		t.Errorf("an empty folder: expected an error, found %v", err)
	}
	put("..data", []byte("what Kubernetes keeps next to a ConfigMap's keys"))
	put("corp.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}))
	if err := addCertificates(roots, dir); err != nil {
		t.Fatal(err)
	}
	if _, err := certificate.Verify(x509.VerifyOptions{DNSName: "example.com", Roots: roots}); err != nil {
		t.Errorf("expected the certificate trusted, found %v", err)
	}
	put("broken", []byte("no certificate"))
	if err := addCertificates(roots, dir); err == nil || !strings.Contains(err.Error(), "broken: expected certificates in PEM") {
		t.Errorf("a file of another kind: expected an error with its name, found %v", err)
	}
}
