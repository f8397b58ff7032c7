package strategy

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/bounded"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
)

// This file persists what can end a position until a tick has consumed it, even across a restart: a
// flat, a stop, a target and a share to hold. Their sender may send them only once, as TradingView
// does. A buy is not persisted, because a stale one must never open a position.

// The files are in the state folder, and have one savedProposal on each line. A flat has its own, so
// that no later keep can replace it while a tick is still working on it.
const (
	flatFile  = "pushed-flat.json"
	keepsFile = "pushed-keeps.json"
)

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
	var flats, keeps []savedProposal
	for _, a := range i.waiting {
		forPosition := a.Want == core.Keep || i.next.Held && a.Below == 0
		if a.Want == core.Flat {
			flats = append(flats, savedProposal{i.next.Tick, a.at, a.Proposal})
		} else if forPosition && (a.HasLevels() || a.Hold > 0) {
			keep := core.Proposal{Want: core.Keep, ID: a.ID, Why: a.Why, Stop: a.Stop, Target: a.Target, Hold: a.Hold}
			keeps = append(keeps, savedProposal{i.next.Tick, a.at, keep})
		}
	}
	switch newest := i.waiting[len(i.waiting)-1].ID; {
	case len(flats) > 0 && flats[0].Proposal.ID == newest: // One flat is as good as several.
		return i.write(flatFile, flats)
	case len(keeps) > 0 && keeps[len(keeps)-1].Proposal.ID == newest:
		return i.write(keepsFile, keeps)
	}
	return nil
}

func (i *Inbox) write(name string, all []savedProposal) error {
	var text bytes.Buffer
	for _, each := range all {
		if err := json.NewEncoder(&text).Encode(each); err != nil {
			return err
		}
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
func (i *Inbox) Restore(tick uint64, seen []string) {
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, name := range []string{keepsFile, flatFile} {
		all, err := readSaved(filepath.Join(i.stateDir, name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			i.log.Error(err, "the proposals saved before the restart can't be read", "file", name)
		}
		for _, each := range all {
			current := each.Tick == tick || each.Tick+1 == tick
			if current && !slices.Contains(seen, core.ProposalDigest(each.Proposal.ID)) {
				i.waiting = append(i.waiting, arrived{each.Proposal, each.At})
			}
		}
	}
}

func readSaved(path string) (all []savedProposal, _ error) {
	text, err := os.ReadFile(path)
	for line := range bytes.Lines(text) {
		var each savedProposal
		if err := json.Unmarshal(line, &each); err != nil {
			return nil, err
		}
		all = append(all, each)
	}
	return all, err
}

// HasBuy reports whether a long is queued that could open a position. A restart drops it.
func (i *Inbox) HasBuy() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return !i.next.Held && i.fold().Want == core.Long
}
