package command

import (
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"os"
	"path/filepath"

	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
)

// grantFile holds the SHA-256 of the dashboard's token. It is in the folder of the requests, so only
// a user who can make one can write it. Reading it reveals nothing.
const grantFile = "dashboard.sha256"

// Grant lets the holder of a random token make requests through the dashboard of the daemon that uses
// stateDir. That lasts until the next Grant or Revoke.
func Grant(stateDir, token string) error {
	digest := sha256.Sum256([]byte(token))
	if err := place(stateDir, fmt.Sprintf("%x", digest[:4]), grantFile, digest[:]); err != nil {
		return fmt.Errorf("expected the rights of the user who runs the daemon: %w", err)
	}
	return nil
}

// Revoke ends the last Grant. A daemon calls it before it serves its dashboard. While the daemon
// was down, another program may have listened on its port and read the token from the browser.
func Revoke(stateDir string) {
	path := filepath.Join(stateDir, folder, grantFile)
	// Ignore the error: if the folder is not writable, the token can't queue a request either.
	_ = bounded.Run(path, bounded.FileTime, func() error { return os.Remove(path) })
}

// Granted reports whether token is that of the last Grant.
func Granted(stateDir, token string) bool {
	path := filepath.Join(stateDir, folder, grantFile)
	granted, err := bounded.Do(path, bounded.FileTime, func() ([]byte, error) { return os.ReadFile(path) })
	digest := sha256.Sum256([]byte(token))
	return err == nil && subtle.ConstantTimeCompare(granted, digest[:]) == 1
}
