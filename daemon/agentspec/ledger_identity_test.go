package agentspec_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

func FuzzAnIdentityIsOneFolderInsideTheDataFolder(f *testing.F) {
	for _, path := range []string{
		"eth/paper", "a.b/live-ETH-USD", "a/live-testnet-ETH-USDT", "../paper", "a/live-../..-X", "a/b/live", "a/liev",
	} {
		f.Add(path)
	}
	f.Fuzz(func(t *testing.T, path string) {
		id, ok := agentspec.ParseIdentity(path)
		if ok && (id.Path() != path || !filepath.IsLocal(path) || strings.Count(filepath.Clean(path), "/") != 1) {
			t.Errorf("%q was accepted as %+v", path, id)
		}
	})
}
