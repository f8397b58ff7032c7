package strategy

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

// This file persists proposals until a tick has consumed them, even across a restart. Their sender
// may send them only once, as TradingView does. A stale long can't buy, because it has expired: see
// core.PendingLong.

// savedFiles are in the state folder, and have one savedProposal on each line. Each want has its own, so
// that no later keep can replace a flat or a long while a tick is still working on it.
var savedFiles = map[core.Want]string{
	core.Flat: "pushed-flat.json",
	core.Keep: "pushed-keeps.json",
	core.Long: "pushed-longs.json",
}

// savedProposal was acknowledged to a sender. It may be in the ledger already.
type savedProposal struct {
	// Tick is the tick that was reported to the sender.
	Tick uint64 `json:"tick"`
	// At is when the proposal arrived.
	At       time.Time     `json:"at"`
	Proposal core.Proposal `json:"proposal"`
}

// save makes the newest queued proposal durable, as far as it must be. The caller holds mu.
func (i *Inbox) save() error {
	newest := &i.waiting[len(i.waiting)-1]
	if newest.changesNothing() {
		return nil
	}
	var all []savedProposal
	for _, a := range i.waiting {
		if a.Want == newest.Want && !a.changesNothing() {
			all = append(all, savedProposal{i.next.Tick, a.at, a.Proposal})
		}
	}
	return i.write(savedFiles[newest.Want], all)
}

func (a *arrived) changesNothing() bool {
	return a.Want == core.Keep && !a.HasLevels() && a.KeepShare == 0
}

func (i *Inbox) write(name string, all []savedProposal) error {
	var text bytes.Buffer
	for _, each := range all {
		line, err := stored.Marshal(each)
		if err != nil {
			return err
		}
		text.Write(append(line, '\n'))
	}
	path := filepath.Join(i.stateDir, name)
	return bounded.Run(path, bounded.FileTime, func() error { // the loop waits for the inbox's lock
		if err := durable.Replace(path, text.Bytes()); err != nil {
			return err
		}
		return durable.SyncFolder(i.stateDir)
	})
}

// Restore requeues what an earlier process saved just before it ended. tick is the ledger's next tick,
// and seen is as in Next. Only a proposal saved for that tick or the previous one is restored: one that
// arrives during a tick has that tick's number, but belongs to the next.
//
// lacksRecords is true if the ledger may have lost its last records. A long may then have bought
// already, and is restored as expired.
func (i *Inbox) Restore(tick uint64, seen []string, lacksRecords bool) {
	i.restoreRefusal()
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, want := range []core.Want{core.Flat, core.Long, core.Keep} { // in the order of their claim to room
		path := filepath.Join(i.stateDir, savedFiles[want])
		all, err := readSaved(path)
		all = slices.DeleteFunc(all, func(s savedProposal) bool {
			current := s.Tick == tick || s.Tick+1 == tick
			return !current || slices.Contains(seen, core.ProposalDigest(s.Proposal.ID))
		})
		if err == nil && want == core.Long && len(all) == 0 {
			err = os.Remove(path) // The ledger of another mode or market could reach the same tick.
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			i.log.Error(err, "the proposals saved before the restart can't be restored", "file", path)
		}
		room := max(maxQueued-len(i.waiting), 0)
		for _, each := range all[max(len(all)-room, 0):] {
			if lacksRecords && want == core.Long {
				each.At = each.At.Add(-MaxValid)
			}
			i.waiting = append(i.waiting, arrived{each.Proposal, each.At})
		}
	}
	slices.SortStableFunc(i.waiting, func(a, b arrived) int { return a.at.Compare(b.at) })
}

func readSaved(path string) (all []savedProposal, _ error) {
	text, err := os.ReadFile(path)
	for line := range bytes.Lines(text) {
		var each savedProposal
		if err := stored.Unmarshal(line, &each); err != nil {
			return nil, err
		}
		all = append(all, each)
	}
	return all, err
}
