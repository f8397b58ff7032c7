package ledger

import (
	"errors"
	"fmt"
	"slices"

	"golang.org/x/mod/sumdb/note"

	"github.com/taudaemon/taudaemon/daemon/sys/interrupt"
)

// CopyPrefix copies the records 0 to last of the ledger in dir to the new directory out, as a ledger
// that ends there. It returns the head of the copy, after it has verified that the copy and the whole
// ledger both have that head. It needs no lock and may run concurrently with the writer.
//
// A reader accepts sealed and pruned segments only with a signed manifest, and the ledger's own manifest
// and checkpoint cover later records too. So a new key signs both files for the copy, and is then
// discarded. Those signatures reveal damage, but only the head ties the copy to the ledger.
//
// It fails as [Backup] does, and if the ledger has no record last. If that record is pruned, the error
// is a [*PrunedError].
func CopyPrefix(dir, out string, last uint64, progress Progress) (Head, error) {
	m := &meter{progress: progress}
	head, err := readFolder(dir, func(f *folder) (Head, error) { return f.copyPrefix(out, last, m) })
	if err != nil {
		return Head{}, err
	}
	defer interrupt.Remove(out)() // An unverified copy must not stay.
	_, err = Verify(out, VerifyOptions{Known: head, Progress: m.step()})
	return head, err
}

func (f *folder) copyPrefix(out string, last uint64, m *meter) (Head, error) {
	m.total = 3 * f.lines() // at most: the ledger, its prefix, and the copy
	whole, err := f.verify(VerifyOptions{Progress: m.step()})
	if err != nil {
		return Head{}, err
	}
	if last >= whole.Head.Size {
		return Head{}, fmt.Errorf("last record: expected a number below %d, which is the ledger's size, found %d",
			whole.Head.Size, last)
	}
	before, cut, err := f.cutAfter(last)
	if err != nil {
		return Head{}, err
	}
	prefix, err := f.verify(VerifyOptions{Size: last + 1, Progress: m.step()})
	if err != nil {
		return Head{}, err
	}
	files, err := signPrefix(Checkpoint{prefix.Origin, prefix.Head.Size, prefix.Head.Root}, before.entries)
	if err != nil {
		return Head{}, err
	}
	fill := func(put putFile) error {
		for _, file := range append(files, cut) {
			if err := file.putTo(put); err != nil {
				return err
			}
		}
		return before.copySegments(put, new(meter))
	}
	return prefix.Head, f.copyInto(out, new(meter), func(put putFile) error {
		return before.sparingDisk(out, put, fill)
	})
}

// cutAfter returns the segments before the one with the record last, and that segment up to the record.
// The cut segment is never compressed, because a ledger's last segment is never sealed.
func (f *folder) cutAfter(last uint64) (before *folder, cut smallFile, err error) {
	i := entryOf(f.entries, last)
	before = &folder{dir: f.dir, entries: f.entries[:i]}
	first := before.sealedEnd()
	if i == len(f.entries) {
		begun := slices.DeleteFunc(slices.Clone(f.tail), func(s segment) bool { return s.first > last })
		before.tail = begun[:len(begun)-1]
		first = begun[len(begun)-1].first
	}
	cut.name = segmentName(first)
	err = f.scan(first, func(r *Record) error {
		cut.content = append(append(cut.content, r.Line...), '\n')
		if r.Seq == last {
			return errStop
		}
		return nil
	})
	if errors.Is(err, errStop) {
		err = nil
	}
	return before, cut, err
}

// signPrefix returns the public key, the checkpoint and, if there are entries, the manifest of a copy.
func signPrefix(c Checkpoint, entries []entry) ([]smallFile, error) {
	key, err := newSigningKey()
	if err != nil {
		return nil, err
	}
	public, err := key.verifierKey(c.Origin)
	if err != nil {
		return nil, err
	}
	checkpoint, err := c.sign(key)
	if err != nil {
		return nil, err
	}
	files := []smallFile{{publicName, []byte(public + "\n")}, {checkpointName, checkpoint}}
	if len(entries) == 0 {
		return files, nil
	}
	signed, err := note.Sign(&note.Note{Text: string(manifestText(c.Origin, entries))}, key.signer(c.Origin))
	return append(files, smallFile{manifestName, signed}), err
}
