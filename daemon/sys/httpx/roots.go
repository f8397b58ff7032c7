package httpx

import (
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// EnvCADir names a folder with certificates that are trusted besides the machine's. The operator
// sets it.
const EnvCADir = "TAUD_CA_DIR"

// roots are the root certificates of every transport; nil means the machine's.
var roots *x509.CertPool

// SetRoots sets the root certificates of each client that is created from now on: the machine's, and
// those in dir if it is not empty. On a machine without any, such as our image, the public ones that
// are embedded in the program stand in. Call it once.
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
	if dir == "" {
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
	if err := addCertificates(pool, dir); err != nil {
		return err
	}
	roots = pool
	return nil
}

// addCertificates adds the certificates of every file in a folder, as Kubernetes mounts a
// ConfigMap: hidden names are its own.
func addCertificates(to *x509.CertPool, dir string) error {
	files, err := filepath.Glob(filepath.Join(dir, "[^.]*"))
	if err != nil || len(files) == 0 {
		return errors.Join(fmt.Errorf("expected files with certificates in %s, found none", dir), err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if !to.AppendCertsFromPEM(text) {
			return fmt.Errorf("%s: expected certificates in PEM, found none", file)
		}
	}
	return nil
}
