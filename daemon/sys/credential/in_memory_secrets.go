package credential

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"sync"
)

// provided maps a Dir to the keys of its Secret.
var provided sync.Map

// Provide makes this process read the folder's credentials and limits from keys, and never from
// the disk. It is for a Secret that must not be written to this machine.
func (d Dir) Provide(keys map[string]string) { provided.Store(filepath.Clean(string(d)), keys) }

// readProvided is like read. ok is false unless the file's folder was provided.
func readProvided(path string) (text string, ok bool, err error) {
	found, _ := provided.Load(filepath.Dir(path))
	keys, ok := found.(map[string]string)
	if !ok {
		return "", false, nil
	}
	text, has := keys[filepath.Base(path)]
	if !has {
		err = fmt.Errorf("expected the key %s in the Secret %s (%w)",
			filepath.Base(path), filepath.Base(filepath.Dir(path)), fs.ErrNotExist)
	}
	return strings.TrimSpace(text), true, err
}
