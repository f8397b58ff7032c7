package strategy

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
)

// This file persists a pushed flat until a tick has consumed it, even across a restart. Its sender
// may send it only once, as TradingView does. A long is not persisted, because a stale one must
// never open a position.

// savedFlat is the last flat that was acknowledged to a sender. It may be in the ledger already.
type savedFlat struct {
	// Tick is the tick that was reported to the sender.
	Tick uint64 `json:"tick"`
	// At is when the flat arrived.
	At       time.Time     `json:"at"`
	Proposal core.Proposal `json:"proposal"`
}

// keep makes a flat durable. It replaces an earlier one, which asked for the same.
func (i *Inbox) keep(a *arrived) error {
	b, err := json.Marshal(savedFlat{i.next.Tick, a.at, a.Proposal})
	if err != nil {
		return err
	}
	return bounded.Run(i.kept, bounded.FileTime, func() error { // the loop waits for the inbox's lock
		if err := durable.Replace(i.kept, b); err != nil {
			return err
		}
		return durable.SyncFolder(filepath.Dir(i.kept))
	})
}

// Restore requeues the flat that an earlier process accepted just before it ended. tick is the
// ledger's next tick. Only a flat saved for that tick or the previous one is restored: one that
// arrives during a tick has that tick's number, but belongs to the next. If it was already
// processed, core recognizes its ID.
func (i *Inbox) Restore(tick uint64) {
	b, err := os.ReadFile(i.kept)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	var k savedFlat
	if err == nil {
		err = json.Unmarshal(b, &k)
	}
	if err != nil {
		i.log.Error(err, "the flat saved before the restart can't be read", "file", i.kept)
		return
	}
	if k.Tick != tick && k.Tick+1 != tick {
		return
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.waiting = append(i.waiting, arrived{k.Proposal, k.At})
}
