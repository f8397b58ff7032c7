package ledger

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"

	"golang.org/x/mod/sumdb/note"
)

// This file gives an archive what it needs to copy an open ledger piece by piece. archive_import.go puts
// the pieces together again.

// Files are files of a ledger's folder, by name.
type Files map[string][]byte

// Lines returns the lines of the records from `from` to before `to`, and the number of the record
// after the last one returned. It stops early once it has `most` bytes. It reads the folder, and
// fails unless that has the records that were committed. Pruned records are a [*PrunedError].
// Damaged records are a [*CorruptionError].
func (l *Ledger) Lines(from, to uint64, most int) (lines []byte, next uint64, err error) {
	next = from
	var leaf Hash
	for r, err := range Scan(l.dir, from) {
		if err != nil {
			return nil, 0, err
		}
		lines = append(append(lines, r.Line...), '\n')
		next = r.Seq + 1
		leaf = r.Leaf
		if next >= to || len(lines) >= most {
			break
		}
	}
	if next != to && len(lines) < most {
		return nil, 0, fmt.Errorf("%s: expected the %d records that were committed, found %d", l.dir, to, next)
	}
	committed, err := l.Attest(next, 0)
	if err != nil {
		return nil, 0, err
	}
	if committed.Leaf != leaf {
		return nil, 0, fmt.Errorf("%s: expected record %d as it was committed, found another", l.dir, next-1)
	}
	return lines, next, nil
}

// Signed returns the head of the first size records, without its epoch, and the files that sign it:
// a checkpoint, the verifier key and its rotation. It fails as [Ledger.Attest] does.
func (l *Ledger) Signed(size uint64) (Head, Files, error) {
	a, err := l.Attest(size, 0)
	if err != nil {
		return Head{}, nil, err
	}
	checkpoint, err := a.sign(l.key)
	if err != nil {
		return Head{}, nil, err
	}
	files := Files{checkpointName: checkpoint, publicName: []byte(a.Key + "\n")}
	if a.Rotation != "" {
		files[rotationName] = []byte(rotationText(a.Origin, a.Key) + "\n— " + a.Origin + " " + a.Rotation + "\n")
	}
	return Head{Size: size, Leaf: a.Leaf, Root: a.Root}, files, nil
}

// ErrBusy reports that segments are being sealed or pruned. A later call may succeed.
var ErrBusy = errors.New("the ledger is being compressed or pruned")

// Base returns the manifest and the fewest segments needed to restore the ledger at size records
// and append to it. These are the files that Prune would keep. It returns [ErrBusy] while the
// ledger is being pruned or several segments wait to be compressed, and a [*CorruptionError] if a
// segment is damaged. Other errors are those of [Ledger.Attest], [Ledger.Lines] and the file
// system.
func (l *Ledger) Base(size uint64) (Files, error) {
	l.state.Lock()
	sealing := len(l.waiting) > 1 // after a restore there may be hundreds
	l.state.Unlock()
	if sealing || !l.pruning.TryLock() {
		return nil, ErrBusy
	}
	defer l.pruning.Unlock()
	head, err := l.Attest(size, 0)
	if err != nil {
		return nil, err
	}
	h, err := l.tree(size)
	if err != nil {
		return nil, err
	}
	entries, err := h.without(prunable(h.sealed[:entryOf(h.sealed, size)], size, math.MaxInt64), head.Checkpoint)
	if err != nil {
		return nil, err
	}
	entries = entries[:entryOf(entries, size)]
	files := Files{}
	sealed := &folder{dir: l.dir, entries: entries}
	for i := range entries {
		if err := sealed.checkSealed(i, nil); err != nil { // a base must not preserve damage
			return nil, err
		}
		for _, name := range entries[i].fileNames() {
			files[name], err = os.ReadFile(filepath.Join(l.dir, name))
			if err != nil {
				return nil, err
			}
		}
	}
	if len(entries) > 0 {
		text := string(manifestText(head.Origin, entries))
		files[manifestName], err = note.Sign(&note.Note{Text: text}, l.key.signer(head.Origin))
	}
	if from := sealed.sealedEnd(); err == nil && from < size {
		files[segmentName(from)], _, err = l.Lines(from, size, math.MaxInt)
	}
	return files, err
}

// HasPruned reports whether the folder lacks some of the ledger's records.
func (l *Ledger) HasPruned() bool { return collapsedRecords(l.sealed().entries) > 0 }

// SignsWith reports whether private is the ledger's signing key.
func (l *Ledger) SignsWith(private ed25519.PrivateKey) bool { return l.key.private.Equal(private) }

// UseKey sets the signing key of the ledger in dir, which must not be open. If the ledger has
// another key, it is rotated as by [RotateKey], unless mayRotate returns an error. UseKey returns
// that error, and otherwise fails as RotateKey does, except that it needs no checkpoint.
func UseKey(dir string, private ed25519.PrivateKey, mayRotate func() error) error {
	k := signingKey{private}
	rotates, err := writeFirstKey(dir, k)
	if err != nil || !rotates {
		return err
	}
	_, _, err = rotateKeyTo(dir, osDisk{}, func() (signingKey, error) { return k, mayRotate() })
	return err
}

// writeFirstKey writes k to a folder that has no key, or whose key has signed nothing yet. It
// reports whether the folder needs a key rotation instead.
func writeFirstKey(dir string, k signingKey) (rotates bool, err error) {
	lock, err := lockFolder(dir)
	if err != nil {
		return false, err
	}
	defer lock.Close()
	text, err := readOptional(dir, keyName)
	switch {
	case err != nil || bytes.Equal(text, k.text()):
		return false, err
	case text != nil && exists(filepath.Join(dir, checkpointName)):
		return true, nil
	}
	return false, replace(osDisk{}, dir, keyName, k.text(), keyPerm)
}
