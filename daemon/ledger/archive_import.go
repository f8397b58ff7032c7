package ledger

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Builder puts a ledger together in an empty folder, from what [Ledger.Base], [Ledger.Lines] and
// [Ledger.Signed] have returned. It checks each piece as it is added, and no piece can change an
// earlier one. A piece that does not fit is a [*CorruptionError]. Other errors come from the file
// system. After an error, the folder is of no use.
type Builder struct {
	Dir string

	tally    tally
	expected map[uint64][]knownHead // the heads that the ledger has not reached yet, by size
	first    uint64                 // the number of the first record in lines
	lines    bytes.Buffer
}

// Head returns the head of the records so far, without its epoch.
func (b *Builder) Head() Head {
	return Head{Size: b.tally.tree.size, Leaf: b.tally.leaf, Root: b.tally.tree.root()}
}

// Expect requires the ledger to pass through head. by names the head's source in errors. Call
// Expect before adding any piece.
func (b *Builder) Expect(head Head, by string) {
	if b.expected == nil {
		b.expected = map[uint64][]knownHead{}
	}
	m := knownHead{size: head.Size, leaf: head.Leaf, root: head.Root, by: by}
	b.expected[m.size] = append(b.expected[m.size], m)
}

// Begin starts the ledger from a base and the files that sign its head. It can only be the first
// piece. It returns the number of expected heads that can't be checked, because the base has pruned
// their records.
func (b *Builder) Begin(base, signatures Files) (unchecked int, err error) {
	if b.tally.tree.size > 0 {
		return 0, b.misfit("records that continue the ledger", "a base")
	}
	if err := b.write(base, isBaseFile); err != nil {
		return 0, err
	}
	if err := b.write(signatures, isSignatureFile); err != nil {
		return 0, err
	}
	f, err := openFolder(b.Dir)
	if err != nil {
		return 0, err
	}
	j := &joiner{dir: b.Dir}
	for size, knownHeads := range b.expected {
		if f.hasPruned(size - 1) {
			unchecked += len(knownHeads)
		} else {
			j.knownHeads = append(j.knownHeads, knownHeads...)
		}
	}
	result := VerifyResult{ByKind: map[Kind]uint64{}}
	parts, err := f.parts(&VerifyOptions{}, j, &result)
	if err != nil {
		return 0, err
	}
	if err := runParts(parts, &VerifyOptions{}, j, &result); err != nil {
		return 0, err
	}
	if result.TornTail != nil || len(f.leftovers) > 0 {
		return 0, b.misfit("a base with only the ledger's records", "other bytes too")
	}
	b.tally = j.tally
	maps.DeleteFunc(b.expected, func(size uint64, _ []knownHead) bool { return size <= b.tally.tree.size })
	return unchecked, nil
}

func (f *folder) hasPruned(seq uint64) bool {
	i := entryOf(f.entries, seq)
	return i < len(f.entries) && f.entries[i].Pruned
}

// Append adds the lines of one or more records that continue the ledger, and calls visit with each
// record.
func (b *Builder) Append(lines []byte, visit func(*Record)) error {
	if !bytes.HasSuffix(lines, []byte("\n")) {
		return b.misfit("whole records", "no LF at the end")
	}
	if b.lines.Len()+len(lines) > DefaultSegmentBytes {
		if err := b.endSegment(); err != nil {
			return err
		}
	}
	if b.lines.Len() == 0 {
		b.first = b.tally.tree.size
	}
	c := chain{next: b.tally.tree.size, leaf: b.tally.leaf, epoch: b.tally.epoch}
	for line := range bytes.Lines(lines) {
		r, bad := c.accept(line[:len(line)-1])
		if bad != nil {
			return damagedLine(segmentName(b.first), int64(b.lines.Len()), c.next, bad)
		}
		b.tally.push(&r, nil)
		for _, m := range b.expected[c.next] {
			if err := m.compare(r.Leaf, b.tally.tree.root()); err != nil {
				return err
			}
		}
		delete(b.expected, c.next)
		b.lines.Write(line)
		visit(&r)
	}
	return nil
}

// Finish writes the last records, and the files that sign them. It fails if the ledger has not
// reached an expected head. It checks no signature, so [Verify] must follow.
func (b *Builder) Finish(signatures Files) error {
	if sizes := slices.Sorted(maps.Keys(b.expected)); len(sizes) > 0 {
		return b.misfit(fmt.Sprintf("%d records (%s)", sizes[0], b.expected[sizes[0]][0].by), "the ledger's end")
	}
	if err := b.endSegment(); err != nil {
		return err
	}
	return b.write(signatures, isSignatureFile)
}

func (b *Builder) endSegment() error {
	if b.lines.Len() == 0 {
		return nil
	}
	defer b.lines.Reset()
	return replace(osDisk{}, b.Dir, segmentName(b.first), b.lines.Bytes(), filePerm)
}

func (b *Builder) write(files Files, allowed func(name string) bool) error {
	for name, content := range files {
		if !allowed(name) {
			return b.misfit("the name of a ledger's file", quote([]byte(name)))
		}
		if err := replace(osDisk{}, b.Dir, name, content, filePerm); err != nil {
			return err
		}
	}
	return nil
}

func (b *Builder) misfit(expected, found string) error {
	return &CorruptionError{Seq: b.tally.tree.size, Problem: "content", Expected: expected, Found: found}
}

func isBaseFile(name string) bool {
	first, _, _ := parseName(name)
	return slices.Contains([]string{manifestName, segmentName(first), packedName(first), treeName(first)}, name)
}

func isSignatureFile(name string) bool {
	return name == checkpointName || name == publicName || name == rotationName
}

// Signer returns the verifier key by which the files sign head. It returns a [*SignatureError]
// unless they are what [Ledger.Signed] returns for that head.
func (files Files) Signer(head Head) (string, error) {
	for name := range files {
		if !isSignatureFile(name) {
			return "", &SignatureError{"files", "only a checkpoint and its key", quote([]byte(name))}
		}
	}
	key := strings.TrimSuffix(string(files[publicName]), "\n")
	c, err := ParseCheckpoint(files[checkpointName], key)
	if err != nil {
		return "", err
	}
	empty := head.Size == 0 || head.Leaf.IsZero() || head.Root.IsZero()
	if empty || c.Size != head.Size || c.Root != head.Root {
		return "", &SignatureError{checkpointName, fmt.Sprintf("the stated head of %d records", head.Size), "another"}
	}
	return key, nil
}
