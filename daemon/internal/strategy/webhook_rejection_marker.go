package strategy

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
)

// refusalFile is in the state folder while the last pushed signal was a refused one. That signal may
// have been an exit, so a restart must not turn the status green. The file has the first refusal
// since a valid signal, so that a flood of invalid ones writes nothing.
const refusalFile = "pushed-refusal.txt"

// noteSignal reports and saves why a signal was refused, or "" if it was accepted.
func (i *Inbox) noteSignal(refusal string) {
	i.refusalMu.Lock()
	defer i.refusalMu.Unlock()
	if i.closed {
		return
	}
	if i.OnSignal != nil {
		i.OnSignal(refusal)
	}
	if i.refused == (refusal != "") {
		return
	}
	i.refused = refusal != ""
	path := filepath.Join(i.stateDir, refusalFile)
	err := bounded.Run(path, bounded.FileTime, func() error {
		if refusal == "" {
			return os.RemoveAll(path)
		}
		return durable.Replace(path, []byte(refusal))
	})
	if err != nil {
		i.log.Error(err, "the result of a pushed signal could not be saved for a restart", "file", path)
	}
}

// restoreRefusal reports the refusal that an earlier process has saved.
func (i *Inbox) restoreRefusal() {
	i.refusalMu.Lock()
	defer i.refusalMu.Unlock()
	path := filepath.Join(i.stateDir, refusalFile)
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		i.log.Error(err, "it is unknown whether the last pushed signal was refused", "file", path)
	}
	i.refused = len(text) > 0
	if i.refused && i.OnSignal != nil {
		i.OnSignal(string(text))
	}
}
