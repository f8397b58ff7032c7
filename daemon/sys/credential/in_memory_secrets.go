package credential

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"sync"

	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// provided maps a Dir to the keys of its Secret.
var provided sync.Map

// Provide makes this process read the folder's credentials and limits from keys, and never from
// the disk. It is for a Secret that must not be written to this machine.
func (d Dir) Provide(keys map[string]string) { provided.Store(filepath.Clean(string(d)), keys) }

func providedKeys(dir string) (keys map[string]string, ok bool) {
	found, _ := provided.Load(dir)
	keys, ok = found.(map[string]string)
	return keys, ok
}

// readProvided is like read. ok is false unless the file's folder was provided.
func readProvided(path string) (text string, ok bool, err error) {
	keys, ok := providedKeys(filepath.Dir(path))
	if !ok {
		return "", false, nil
	}
	text, has := keys[filepath.Base(path)]
	if !has {
		return "", true, fmt.Errorf("expected the key %s in the Secret %s (%w)",
			filepath.Base(path), filepath.Base(filepath.Dir(path)), fs.ErrNotExist)
	}
	decoded, err := usertext.ReadAll(strings.NewReader(text), filepath.Base(path), longest)
	return strings.TrimSpace(string(decoded)), true, err
}
