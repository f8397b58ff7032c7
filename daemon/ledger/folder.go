package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"
)

// folder is what a reader found in a ledger's folder: which file holds which records, and the
// signed files that describe them. The signatures are checked, the records are not yet.
type folder struct {
	dir        string
	public     string // the verifier key in ledger.pub; "" if there is none
	entries    []entry
	tail       []segment   // the segments after the sealed ones, in order
	spare      []string    // files that a crash left; the next Open removes them
	missing    []entry     // sealed segments whose tree file is missing
	checkpoint *Checkpoint // nil if there is none
	signed     []byte      // the checkpoint's file
	manifest   []byte      // the manifest's file
}

// sealedEnd returns the sequence number after the last sealed record.
func (f *folder) sealedEnd() uint64 {
	if len(f.entries) == 0 {
		return 0
	}
	return f.entries[len(f.entries)-1].next()
}

// errFolderChanged reports that a writer changed the folder while it was listed.
var errFolderChanged = errors.New("the folder changed while it was being read")

// listAttempts is how many times a reader retries after errFolderChanged. Sealing takes
// milliseconds, once for each segment.
const listAttempts = 100

// openFolder reads the names in dir, the manifest and the checkpoint. Errors: *CorruptionError,
// or those of the file system.
func openFolder(dir string) (*folder, error) {
	for try := range listAttempts {
		f, err := tryFolder(dir)
		if !errors.Is(err, errFolderChanged) {
			return f, err
		}
		time.Sleep(time.Duration(try/10) * time.Millisecond)
	}
	return nil, fmt.Errorf("%s: %w: the writer changed the folder in each of %d attempts; try again", dir, errFolderChanged, listAttempts)
}

func tryFolder(dir string) (*folder, error) {
	f := &folder{dir: dir}
	// A writer writes the key, then the checkpoint, then the manifest, and then removes the sealed
	// segment. This function reads them in the opposite order, so whatever one of them names is
	// there.
	manifest, err := readOptional(dir, manifestName)
	if err != nil {
		return nil, err
	}
	if f.signed, err = readOptional(dir, checkpointName); err != nil {
		return nil, err
	}
	public, err := readOptional(dir, publicName)
	if err != nil {
		return nil, err
	}
	f.public = strings.TrimSuffix(string(public), "\n")
	f.manifest = manifest
	if err := f.checkSignatures(manifest); err != nil {
		return nil, err
	}
	found, err := f.list()
	if err == nil {
		err = f.arrange(found)
	}
	if err != nil {
		// The writer may have pruned a segment between the two reads.
		if now, again := readOptional(dir, manifestName); again == nil && string(now) != string(manifest) {
			return nil, errFolderChanged
		}
		return nil, err
	}
	return f, nil
}

// list finds the segments' files. The writer may be running, and a listing is not atomic: it may or
// may not show a file that is being created or removed. So list reads the folder twice, and then
// the manifest again.
//
// Segments that only the newer manifest has were sealed meanwhile. They are returned as plain
// segments, and openSegment finds them packed. Other plain segments are included up to the last one
// of the first listing: all of these were there before the second listing and have stayed. So no
// record is missing that was there before list began.
func (f *folder) list() (files, error) {
	first, err := listFiles(f.dir)
	if err != nil {
		return files{}, err
	}
	found, err := listFiles(f.dir)
	if err != nil {
		return files{}, err
	}
	last := uint64(0)
	if n := len(first.plain); n > 0 {
		last = first.plain[n-1].first
	}
	found.plain = slices.DeleteFunc(found.plain, func(s segment) bool { return s.first > last })
	now, err := readOptional(f.dir, manifestName)
	if err != nil || string(now) == string(f.manifest) {
		return found, err
	}
	verifier, err := note.NewVerifier(f.public)
	if err != nil {
		return files{}, errFolderChanged // the first manifest came with its key, after the key was read
	}
	entries, err := parseManifest(now, verifier)
	if err != nil {
		return files{}, err
	}
	for _, e := range entries[min(len(f.entries), len(entries)):] {
		if e.Pruned {
			return files{}, errFolderChanged
		}
		s := segment{name: segmentName(e.First), first: e.First, size: e.Bytes}
		if at, there := slices.BinarySearchFunc(found.plain, s, func(a, b segment) int { return cmp.Compare(a.first, b.first) }); there {
			found.plain[at] = s
		} else {
			found.plain = slices.Insert(found.plain, at, s)
		}
		sealed := func(s segment) bool { return s.first == e.First }
		found.packed, found.trees = slices.DeleteFunc(found.packed, sealed), slices.DeleteFunc(found.trees, sealed)
	}
	return found, nil
}

func (f *folder) checkSignatures(manifest []byte) error {
	if manifest == nil && f.signed == nil {
		return nil
	}
	if f.public == "" {
		return missingFile(publicName, "the public key for the signed files")
	}
	if f.signed == nil {
		return missingFile(checkpointName, "a checkpoint, because there is a manifest")
	}
	verifier, err := note.NewVerifier(f.public)
	if err != nil {
		return damagedFile(publicName, &SignatureError{publicName, "a note verifier key", quote([]byte(f.public))})
	}
	if manifest != nil {
		if f.entries, err = parseManifest(manifest, verifier); err != nil {
			return damagedFile(manifestName, err)
		}
	}
	c, err := ParseCheckpoint(f.signed, f.public)
	if err != nil {
		return damagedFile(checkpointName, err)
	}
	f.checkpoint = &c
	if c.Size < f.sealedEnd() {
		return &CorruptionError{Segment: checkpointName, Seq: c.Size, Problem: "checkpoint is older than the manifest",
			Expected: fmt.Sprintf("at least %d records", f.sealedEnd()), Found: fmt.Sprint(c.Size)}
	}
	return nil
}

// arrange sorts the files into sealed segments, the tail and leftovers.
func (f *folder) arrange(found files) error {
	f.spare = found.temps
	plain := map[uint64]bool{}
	for _, s := range found.plain {
		plain[s.first] = true
		if s.first < f.sealedEnd() {
			f.spare = append(f.spare, s.name) // a crash came between writing the manifest and removing the segment
		} else {
			f.tail = append(f.tail, s)
		}
	}
	trees := map[uint64]segment{}
	for _, s := range found.trees {
		trees[s.first] = s
	}
	packed := map[uint64]segment{}
	for _, s := range found.packed {
		packed[s.first] = s
	}
	for _, e := range f.entries {
		s, there := packed[e.First]
		switch {
		case !there && !e.Pruned:
			return &CorruptionError{Segment: packedName(e.First), Seq: e.First, Problem: "sealed segment missing",
				Expected: fmt.Sprintf("a file of %d bytes, as in the manifest", e.Packed), Found: "none"}
		case there && e.Pruned:
			f.spare = append(f.spare, s.name)
		case there && s.size != e.Packed:
			return &CorruptionError{Segment: s.name, Seq: e.First, Problem: "wrong length of sealed segment",
				Expected: fmt.Sprintf("%d bytes, as in the manifest", e.Packed), Found: fmt.Sprint(s.size)}
		}
		delete(packed, e.First)
		tree, there := trees[e.First]
		want := treeFileSize(e.First, e.next())
		switch {
		case !there && e.Pruned:
			return &CorruptionError{Segment: treeName(e.First), Seq: e.First, Problem: "tree file of a pruned segment missing",
				Expected: fmt.Sprintf("a file of %d bytes", want), Found: "none"}
		case !there:
			f.missing = append(f.missing, e)
		case tree.size != want:
			return &CorruptionError{Segment: tree.name, Seq: e.First, Problem: "wrong length of tree file",
				Expected: fmt.Sprintf("%d bytes, for %d records", want, e.Records), Found: fmt.Sprint(tree.size)}
		}
		delete(trees, e.First)
	}
	// The other files belong to a segment that was being sealed at a crash. Its plain file is still
	// there and is authoritative.
	for _, list := range [][]segment{found.packed, found.trees} {
		for _, s := range list {
			_, isPacked := packed[s.first]
			_, isTree := trees[s.first]
			if !(s.packed && isPacked || !s.packed && isTree) {
				continue
			}
			if !plain[s.first] {
				return &CorruptionError{Segment: s.name, Seq: s.first, Problem: "sealed segment not in the manifest",
					Expected: "an entry in the manifest, or the segment's uncompressed file", Found: "neither"}
			}
			f.spare = append(f.spare, s.name)
		}
	}
	return nil
}

// hashes returns a reader of the sealed records' tree.
func (f *folder) hashes() *hashes { return &hashes{dir: f.dir, sealed: f.entries} }

// readOptional returns a file's content, or nil if there is no such file.
func readOptional(dir, name string) ([]byte, error) {
	const most = 1 << 30 // a manifest of millions of segments
	path := filepath.Join(dir, name)
	if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > most) {
		return nil, fmt.Errorf("%s: expected a regular file of at most %d bytes, found %v with %d", path, most, info.Mode(), info.Size())
	}
	b, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	return b, err
}

func missingFile(name, expected string) error {
	return &CorruptionError{Segment: name, Problem: "file missing", Expected: expected, Found: "none"}
}

// damagedFile turns the error about a signed file into a CorruptionError.
func damagedFile(name string, err error) error {
	var bad *SignatureError
	if errors.As(err, &bad) {
		return &CorruptionError{Segment: name, Problem: "signature verification failed", Expected: bad.Expected, Found: bad.Found}
	}
	return err
}
