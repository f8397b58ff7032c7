package httpx

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/crypto/x509roots/fallback/bundle"

	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// EnvCADir names a folder with certificates that are trusted besides the machine's. The operator
// sets it.
const EnvCADir = "TAUD_CA_DIR"

// MaxCertificatesBytes bounds a file of certificates. All public roots together have about 250 KiB.
const MaxCertificatesBytes = 16 << 20

// rereadPause is the least time between two reads of the folder.
const rereadPause = 2 * time.Second

// longestTrust is how old the certificates of the folder may be before a request has them read again, so
// that a removed one is no longer trusted.
const longestTrust = time.Minute

// trust holds the machine's root certificates plus those in dir, as of readAt.
type trust struct {
	pool   *x509.CertPool
	dir    string
	readAt time.Time
}

// roots are the root certificates of every Transport; nil means the machine's.
var roots atomic.Pointer[trust]

// SetRoots sets the root certificates of all clients: the machine's, and those in dir if it is not
// empty. Both are read again when a certificate is not trusted, and with a dir also after longestTrust. On
// a machine without any, such as our image, the public ones that are embedded in the program stand in. Call
// it once.
func SetRoots(dir string) error {
	public := x509.NewCertPool()
	for root := range bundle.Roots() {
		certificate, err := x509.ParseCertificate(root.Certificate)
		if err != nil {
			return fmt.Errorf("public root certificates: %w", err)
		}
		if root.Constraint == nil {
			public.AddCert(certificate)
		} else {
			public.AddCertWithConstraint(certificate, root.Constraint)
		}
	}
	x509.SetFallbackRoots(public)
	return TrustFolder(dir)
}

// TrustFolder is SetRoots without the embedded certificates. It may be called again.
func TrustFolder(dir string) error {
	if dir == "" {
		roots.Store(&trust{})
		return nil
	}
	if err := extendRoots(dir); err != nil {
		return fmt.Errorf("%s: %w", EnvCADir, err)
	}
	return nil
}

// extendRoots sets roots to the machine's and those in dir.
func extendRoots(dir string) error {
	pool, err := x509.SystemCertPool()
	if err != nil {
		return err
	}
	pool.AppendCertsFromPEM(machineBundle())
	if dir != "" {
		if err := addCertificates(pool, dir); err != nil {
			return err
		}
	}
	roots.Store(&trust{pool: pool, dir: dir, readAt: time.Now()})
	return nil
}

// machineBundle returns the machine's root certificates as they are now, or nil. On Linux, crypto/x509
// reads them only once. macOS is asked at each verification.
func machineBundle() []byte {
	if runtime.GOOS != "linux" {
		return nil
	}
	files := []string{
		"/etc/ssl/certs/ca-certificates.crt", // Debian, Alpine, Arch
		"/etc/pki/tls/certs/ca-bundle.crt",   // Red Hat
		"/etc/ssl/ca-bundle.pem",             // SUSE
	}
	if file := os.Getenv("SSL_CERT_FILE"); file != "" {
		files = []string{file}
	}
	for _, file := range files {
		if text, err := usertext.ReadFile(file, MaxCertificatesBytes); err == nil {
			return text
		}
	}
	return nil
}

// rereadRoots reads the certificates again, because a CA may have been rotated.
func rereadRoots() {
	last := roots.Load()
	if last == nil || time.Since(last.readAt) < rereadPause {
		return
	}
	if roots.CompareAndSwap(last, &trust{pool: last.pool, dir: last.dir, readAt: time.Now()}) {
		// If the read fails, as during an update of the folder, the old roots stay. The request's
		// own error mentions the folder.
		_ = bounded.Run(last.dir, bounded.FileTime, func() error { return extendRoots(last.dir) })
	}
}

// Transport is an http.RoundTripper that picks up changed root certificates. Create one with
// NewTransport.
type Transport struct {
	// Settings may be changed before the first request.
	Settings *http.Transport

	mu sync.Mutex
	// active is Settings, or a copy that trusts the roots in pool. A copy is needed because an
	// http.Transport's roots can't change once it is in use.
	active *http.Transport
	pool   *x509.CertPool
}

// current returns the transport that has the latest roots.
func (t *Transport) current() *http.Transport {
	t.mu.Lock()
	defer t.mu.Unlock()
	latest := roots.Load()
	if latest == nil || latest.pool == t.pool {
		return t.active
	}
	if !latest.pool.Equal(t.pool) { // The old transport's idle connections expire by themselves.
		t.active = t.Settings.Clone()
		t.active.TLSClientConfig.RootCAs = latest.pool
	}
	t.pool = latest.pool
	return t.active
}

// RoundTrip implements http.RoundTripper. It does not repeat a request whose certificate was refused.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if last := roots.Load(); last != nil && last.dir != "" && time.Since(last.readAt) >= longestTrust {
		task.Go(task.Supervisor(r.Context()), rereadRoots) // No order may wait for a disk.
	}
	response, err := t.current().RoundTrip(r)
	if errors.As(err, new(*tls.CertificateVerificationError)) {
		rereadRoots()
	}
	return response, err
}

// CloseIdleConnections is that of http.Transport.
func (t *Transport) CloseIdleConnections() { t.current().CloseIdleConnections() }

// addCertificates adds the certificates of every file in a folder. It skips hidden files, which
// Kubernetes creates in a ConfigMap mount.
func addCertificates(to *x509.CertPool, dir string) error {
	files, err := filepath.Glob(filepath.Join(dir, "[^.]*"))
	if err != nil || len(files) == 0 {
		return errors.Join(fmt.Errorf("expected files with certificates in %s, found none", dir), err)
	}
	for _, file := range files {
		text, err := usertext.ReadFile(file, MaxCertificatesBytes)
		if err != nil {
			return err
		}
		if !to.AppendCertsFromPEM(text) {
			return fmt.Errorf("%s: expected certificates in PEM, found none", file)
		}
	}
	return nil
}
