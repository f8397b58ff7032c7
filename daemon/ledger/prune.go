package ledger

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"
)

// PruneOptions select which segments Prune may delete.
type PruneOptions struct {
	// BeforeMS permits segments whose records are all older than this time, in Unix milliseconds.
	BeforeMS int64
	// Anchor is a checkpoint of this ledger that is stored externally. Only segments that it covers
	// are deleted, so their content cannot be repudiated later. The caller must have checked its
	// signature; Prune compares it with the ledger's tree.
	Anchor Checkpoint
	// BytesPerSecond limits the read rate, so that ticks are not starved of disk I/O. 0 means no
	// limit.
	BytesPerSecond int64
}

// Pruned is the result of Prune.
type Pruned struct {
	Segments int    `json:"segments"`
	Records  uint64 `json:"records"`
	Bytes    int64  `json:"bytes"` // disk space that the files used
}

// Prune deletes the sealed segments that o permits, with their tree files. Each run of deleted
// segments becomes one entry of the signed manifest, which keeps the hashes that roots and proofs
// of the other records need.
//
// Prune always keeps what startup needs: the segments from the newest sealed snapshot on, and those
// of the boot records that belong to it. Without a sealed snapshot it keeps all. It checks each
// segment as Scrub does before it deletes one: a corrupt segment is evidence and is kept. Commit
// does not wait for Prune.
//
// Errors, with nothing deleted: [*SignatureError] for an anchor of another ledger,
// [*CorruptionError] for corruption, and ctx's error. After a file system error, files of deleted
// segments may remain until the next Open.
func (l *Ledger) Prune(ctx context.Context, o PruneOptions) (Pruned, error) {
	l.pruning.Lock()
	defer l.pruning.Unlock()
	if err := l.anchored(o.Anchor); err != nil {
		return Pruned{}, err
	}
	f := l.sealed()
	gone := prunable(f.entries, o.Anchor.Size, o.BeforeMS)
	slow := slowly(ctx, o.BytesPerSecond)
	for _, i := range gone {
		if err := f.checkSealed(i, slow); err != nil {
			return Pruned{}, err
		}
	}
	if err := ctx.Err(); err != nil || len(gone) == 0 {
		return Pruned{}, err
	}
	return l.prune(gone, o.Anchor)
}

// anchored checks that the ledger is consistent with the anchor.
func (l *Ledger) anchored(anchor Checkpoint) error {
	if origin := l.Origin(); anchor.Origin != origin {
		return &SignatureError{"anchor", "the origin " + origin, anchor.Origin}
	}
	h, err := l.tree(anchor.Size)
	if err != nil {
		return err
	}
	root, err := h.root(anchor.Size)
	if err != nil {
		return err
	}
	if root != anchor.Root {
		return &SignatureError{"anchor",
			"the root " + root.String() + " at size " + segmentName(anchor.Size)[:nameDigits], anchor.Root.String()}
	}
	return nil
}

// prunable returns the indexes in entries of the segments that may be deleted. They end before
// record `before`, are older than beforeMS, and startup does not need them.
func prunable(entries []entry, before uint64, beforeMS int64) (gone []int) {
	snapshot := 0
	boot := -1
	underSnapshot := -1
	for i := range entries {
		if entries[i].Snapshot != nil {
			// Recovery needs the last boot record before the snapshot. This segment's boot record
			// may come after the snapshot, so also keep the previous segment that has one.
			snapshot = i
			underSnapshot = boot
		}
		if entries[i].Boot != nil {
			boot = i
		}
	}
	for i := range entries[:snapshot] {
		e := &entries[i]
		needed := i == boot || i == underSnapshot
		expired := e.next() <= before && e.ToMS < beforeMS
		if expired && !needed && !e.Pruned {
			gone = append(gone, i)
		}
	}
	return gone
}

// prune deletes the segments at these indexes. The manifest is updated durably before any file is
// removed.
func (l *Ledger) prune(places []int, anchor Checkpoint) (done Pruned, err error) {
	l.manifest.Lock()
	defer l.manifest.Unlock()
	h, err := l.tree(anchor.Size)
	if err != nil {
		return Pruned{}, err
	}
	entries, err := h.without(places, anchor)
	if err != nil {
		return Pruned{}, err
	}
	if err := l.writeManifest(entries); err != nil {
		return Pruned{}, err
	}
	l.treeFiles.Lock()
	l.state.Lock()
	l.entries = entries
	l.state.Unlock()
	l.treeFiles.Unlock()
	for _, i := range places {
		e := &h.sealed[i]
		done.Bytes += e.fileBytes()
		done.Segments++
		done.Records += e.Records
		for _, name := range e.fileNames() {
			err = errors.Join(err, removeIfThere(l.disk, filepath.Join(l.dir, name)))
		}
	}
	return done, err
}

// without returns the entries that remain when the segments at these ascending indexes are deleted.
// Deleted segments collapse with each other and with the collapsed entries next to them.
func (h *hashes) without(places []int, anchor Checkpoint) ([]entry, error) {
	gone := func(i int) bool {
		_, now := slices.BinarySearch(places, i)
		before := h.sealed[i].Pruned && h.sealed[i].next() <= anchor.Size
		return now || before
	}
	var entries []entry
	for i := 0; i < len(h.sealed); {
		if !gone(i) {
			entries = append(entries, h.sealed[i])
			i++
			continue
		}
		first := i
		for i < len(h.sealed) && gone(i) {
			i++
		}
		e, err := h.collapse(h.sealed[first:i], anchor)
		if err != nil {
			return nil, err
		}
		entries = append(entries, e)
	}
	return entries, nil
}

// slowly returns a function that a reader calls with the number of bytes it has read. The function
// blocks to limit the rate to bytesPerSecond; 0 means no limit. It returns ctx's error when ctx is
// done.
func slowly(ctx context.Context, bytesPerSecond int64) func(int) error {
	begun := time.Now()
	read := int64(0)
	return func(n int) error {
		read += int64(n)
		if bytesPerSecond <= 0 {
			return ctx.Err()
		}
		due := time.Duration(read/bytesPerSecond)*time.Second +
			time.Duration(read%bytesPerSecond)*time.Second/time.Duration(bytesPerSecond)
		wait := time.NewTimer(due - time.Since(begun))
		defer wait.Stop()
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-wait.C:
			return nil
		}
	}
}
