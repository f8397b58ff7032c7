package httpx

import (
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// EnvCADir names a folder with certificates that are trusted besides the public ones. The
// operator sets it.
const EnvCADir = "TAUD_CA_DIR"

// SetRoots sets the process's root certificates: the public ones, and those in dir if it is not
// empty. The image is empty, so the public ones are embedded in the program. These roots are used
// only if the machine has none of its own.
func SetRoots(dir string) error {
	roots := x509.NewCertPool()
	for root := range bundle.Roots() {
		certificate, err := x509.ParseCertificate(root.Certificate)
		if err != nil {
			return fmt.Errorf("public root certificates: %w", err)
		}
		if root.Constraint == nil {
			roots.AddCert(certificate)
		} else {
			roots.AddCertWithConstraint(certificate, root.Constraint)
		}
	}
	if dir != "" {
		if err := addCertificates(roots, dir); err != nil {
			return fmt.Errorf("%s: %w", EnvCADir, err)
		}
	}
	x509.SetFallbackRoots(roots)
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
