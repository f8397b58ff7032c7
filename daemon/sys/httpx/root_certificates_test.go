package httpx

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/x509roots/fallback/bundle"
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
	err := addCertificates(roots, dir)
	if err == nil || !strings.Contains(err.Error(), "broken: expected certificates in PEM") {
		t.Errorf("a file of another kind: expected an error with its name, found %v", err)
	}
}

func TestFolderAddsToTheMachinesRoots(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	get := func() error {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
		if err != nil {
			t.Fatal(err)
		}
		_, err = NewOnce(100).Send(request)
		return err
	}
	if err := get(); !errors.Is(err, ErrCertificate) {
		t.Errorf("without the folder: expected %v, found %v", ErrCertificate, err)
	}

	dir := t.TempDir()
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	if err := os.WriteFile(filepath.Join(dir, "corp.crt"), text, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { roots.Store(nil) })
	if err := extendRoots(dir); err != nil {
		t.Fatal(err)
	}
	if err := get(); err != nil {
		t.Errorf("with the folder: expected a response, found %v", err)
	}
	want, err := x509.SystemCertPool()
	if err != nil {
		t.Fatal(err)
	}
	want.AddCert(server.Certificate())
	if !want.Equal(NewTransport().current().TLSClientConfig.RootCAs) {
		t.Error("expected the machine's roots and the folder's, found others")
	}
}

func TestRotatedCAIsTrustedWithoutARestart(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	t.Cleanup(func() { roots.Store(nil) })
	rotated := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	recently := time.Now().Add(-rereadPause) // Older certificates would also be read in the background.
	for name, c := range map[string]struct {
		file   []byte
		readAt time.Time
		want   error
	}{
		"rotated":      {file: rotated, readAt: recently},
		"half written": {file: rotated[:100], readAt: recently, want: ErrCertificate},
		"just read":    {file: rotated, readAt: time.Now().Add(time.Hour), want: ErrCertificate},
	} {
		dir := t.TempDir()
		roots.Store(&trust{pool: x509.NewCertPool(), dir: dir, readAt: c.readAt})
		client := NewOnce(100)
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
		if err := errors.Join(err, os.WriteFile(filepath.Join(dir, "corp.crt"), c.file, 0o600)); err != nil {
			t.Fatal(err)
		}
		for i, want := range []error{ErrCertificate, c.want} {
			if _, err := client.Send(request); !errors.Is(err, want) {
				t.Errorf("%s, request %d: want %v, got %v", name, i, want, err)
			}
		}
	}
}

func TestNewRootOfTheMachineIsTrustedWithoutARestart(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux has its roots in a file")
	}
	server := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	t.Cleanup(func() { roots.Store(nil) })
	_, errPool := x509.SystemCertPool() // its only read
	file := filepath.Join(t.TempDir(), "bundle.crt")
	t.Setenv("SSL_CERT_FILE", file)
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
	if err := errors.Join(err, errPool, TrustFolder(""), os.WriteFile(file, text, 0o600)); err != nil {
		t.Fatal(err)
	}
	client := NewOnce(100)
	for i, want := range []error{ErrCertificate, nil} {
		if _, err := client.Send(request); !errors.Is(err, want) {
			t.Errorf("request %d: want %v, got %v", i, want, err)
		}
	}
}

func TestRemovedCAIsNoLongerTrustedWithoutARestart(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	t.Cleanup(func() { roots.Store(nil) })
	var other []byte
	for root := range bundle.Roots() {
		other = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})
	}
	dir := t.TempDir()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
	if err := errors.Join(err, os.WriteFile(filepath.Join(dir, "corp.crt"), other, 0o600)); err != nil {
		t.Fatal(err)
	}
	before := x509.NewCertPool()
	before.AddCert(server.Certificate())
	roots.Store(&trust{pool: before, dir: dir, readAt: time.Now().Add(-longestTrust)})
	client := NewOnce(100)
	for begun := time.Now(); err == nil && time.Since(begun) < longestTrust/2; { // The folder is read concurrently.
		_, err = client.Send(request)
	}
	if !errors.Is(err, ErrCertificate) {
		t.Errorf("want %v, got %v", ErrCertificate, err)
	}
}
