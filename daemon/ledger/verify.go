package ledger

import (
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// VerifyOptions configure Verify. The zero value verifies everything in the folder against the
// checkpoint and the key in it.
type VerifyOptions struct {
	// Size, if not 0, ends the verification after that many records, to find an earlier head. A
	// ledger with fewer records is rejected.
	Size uint64
	// Known is an externally known head; see Options.Known.
	Known Head
	// Saved are an auditor's heads. The ledger must contain each of them. If they name keys and Key
	// is empty, the ledger must have one of those keys, or the key that one of them was rotated to.
	Saved []SavedHead
	// Key is the pinned verifier key (the content of ledger.pub). With it, the ledger must have the
	// key's origin and a checkpoint of that key, and is read up to that checkpoint even if Size is
	// smaller. Without it, Verify uses the folder's own key. That detects corruption, but not an
	// attacker who replaced the whole directory.
	Key string
	// SinceMS, in Unix milliseconds, skips the sealed segments whose records are all older. Verify
	// then takes their hashes from the tree files, which the signed checkpoint binds. 0 skips
	// nothing.
	SinceMS int64
	// Progress is called after each segment with the bytes of lines checked so far, and the total.
	// It may be nil.
	Progress Progress
}

// VerifyResult describes a ledger that Verify found intact.
type VerifyResult struct {
	Head       Head        `json:"head"`
	Origin     string      `json:"origin,omitempty"`     // "" when there is no record
	Key        string      `json:"key,omitempty"`        // the verifier key that the signatures were checked with
	Checkpoint *Checkpoint `json:"checkpoint,omitempty"` // the folder's checkpoint, nil if it has none
	// Number of records, at the end, that no verified signature covers.
	Unsigned uint64          `json:"unsigned"`
	Segments int             `json:"segments"` // number of segments; a pruned range counts as one
	Sealed   int             `json:"sealed"`   // number of compressed segments
	Bytes    int64           `json:"bytes"`    // bytes of the records that were read, LFs included
	ByKind   map[Kind]uint64 `json:"byKind"`   // number of records that were read, by kind
	From     uint64          `json:"from"`     // the first record that was read; not 0 with SinceMS
	Pruned   uint64          `json:"pruned"`   // records deleted by retention; the root still covers them
	TornTail *TornTail       `json:"tornTail,omitempty"`
	Matches  []Match         `json:"matches,omitempty"` // one for each of VerifyOptions.Saved
}

// Verify checks every byte of the ledger in dir, its signatures and its tree. It changes nothing,
// needs no lock and may run concurrently with the writer. A torn tail is not corruption, because
// the next Open truncates it; the result reports it, and the number of pruned records.
//
// Errors: [*CorruptionError] for corruption, [*SignatureError] for a given key that does not match,
// [*MismatchError] for a saved head that does not, [*PrunedError] for a given head or size inside a
// pruned range. It also fails if dir has no ledger, if o.Size is beyond the ledger or below a given
// head, if a saved head is provably wrong itself, and on a file system error.
func Verify(dir string, o VerifyOptions) (VerifyResult, error) {
	if o.Size != 0 && o.Known.Size > o.Size {
		return VerifyResult{}, fmt.Errorf("verify: Size: expected 0 or at least the known head's size %d, found %d",
			o.Known.Size, o.Size)
	}
	if len(o.Saved) > 0 {
		return readFolder(dir, func(f *folder) (VerifyResult, error) { return f.verifySaved(o) })
	}
	return readFolder(dir, func(f *folder) (VerifyResult, error) { return f.verify(o) })
}

func (f *folder) verify(o VerifyOptions) (VerifyResult, error) {
	if f.lostCheckpoint {
		return VerifyResult{}, &CorruptionError{Segment: checkpointName, Problem: "content lost",
			Expected: "a signed note (the next start of taud signs a new one)", Found: "no bytes, or NUL bytes"}
	}
	j := &joiner{dir: f.dir}
	j.knownHeads = append(j.knownHeads, o.Known.knownHead())
	key := f.public
	if o.Key != "" {
		key = o.Key
		if f.public != "" && f.public != o.Key {
			return VerifyResult{}, &SignatureError{publicName, "the key " + o.Key, f.public}
		}
	}
	var signed uint64 // the records that a checkpoint among the known heads covers
	if c := f.checkpoint; c != nil && (o.Size == 0 || c.Size <= o.Size) {
		signed = c.Size
		j.knownHeads = append(j.knownHeads, c.knownHead("signed checkpoint in the folder"))
	}
	for _, s := range o.Saved {
		j.knownHeads = append(j.knownHeads, knownHead{size: s.Size, leaf: s.Leaf, root: s.Root, by: s.Name, saved: &s})
	}
	if len(f.entries)+len(f.tail) == 0 && o.Known.Size == 0 && o.Size == 0 && f.checkpoint == nil {
		return VerifyResult{}, fmt.Errorf("no ledger in %s: expected a file such as %s, found none",
			f.dir, segmentName(0))
	}
	result := VerifyResult{Key: key, Checkpoint: f.checkpoint, ByKind: map[Kind]uint64{}}
	parts, err := f.parts(&o, j, &result)
	if err != nil {
		return VerifyResult{}, err
	}
	if err := runParts(parts, &o, j, &result); err != nil {
		return VerifyResult{}, err
	}
	if o.Size > j.tally.tree.size {
		return VerifyResult{}, f.endsBefore(o.Size, j)
	}
	if err := j.complete(); err != nil {
		return VerifyResult{}, err
	}
	if o.Size == 0 {
		if err := f.checkLength(j.tally.tree.size); err != nil {
			return VerifyResult{}, err
		}
	}
	result.Head = j.tally.head()
	if result.Head.Size > 0 {
		result.Origin = Origin(j.tally.founder)
	}
	result.Unsigned = result.Head.Size - signed
	if o.Key == "" {
		return result, nil
	}
	if c := f.checkpoint; c != nil && o.Size != 0 && c.Size > o.Size {
		// The checkpoint signs only the root at its own size, so verify up to that size to
		// authenticate the shorter prefix.
		o.Size = c.Size
		o.Known = result.Head
		if _, err := f.verify(o); err != nil {
			return VerifyResult{}, err
		}
		result.Unsigned = 0
		return result, nil
	}
	if signed == 0 {
		return VerifyResult{}, &SignatureError{checkpointName, "one signed by " + o.Key,
			fmt.Sprintf("none: no signature covers the %d records", result.Head.Size)}
	}
	return result, nil
}

// endsBefore returns the error for a ledger with fewer records than were requested. That is damage
// only if a checkpoint or a head shows that there were more.
func (f *folder) endsBefore(size uint64, j *joiner) error {
	if f.checkpoint != nil {
		j.knownHeads = append(j.knownHeads, f.checkpoint.knownHead("signed checkpoint in the folder"))
	}
	if err := j.complete(); err != nil {
		return err
	}
	return fmt.Errorf("you asked to verify %d records, but the ledger has only %d", size, j.tally.tree.size)
}

// parts returns the segments to check. With SinceMS, it skips the older segments and advances j
// past them.
func (f *folder) parts(o *VerifyOptions, j *joiner, result *VerifyResult) ([]*part, error) {
	limit := uint64(math.MaxUint64)
	if o.Size != 0 {
		limit = o.Size
	}
	entries := f.entries
	if o.SinceMS > 0 {
		n := 0
		for n < len(entries) && entries[n].ToMS < o.SinceMS && entries[n].next() <= limit {
			n++
		}
		if n > 0 && f.checkpoint == nil {
			return nil, missingFile(checkpointName,
				"a signed checkpoint, which is needed to authenticate the skipped segments")
		}
		if err := f.startAt(n, j); err != nil {
			return nil, err
		}
		entries = entries[n:]
		result.From = j.tally.tree.size
	}
	sizes := sizesOf(j.knownHeads)
	var parts []*part
	for i := range entries {
		e := &entries[i]
		if e.First >= limit {
			break
		}
		parts = append(parts, &part{
			dir:   f.dir,
			name:  packedName(e.First),
			first: e.First,
			entry: e,
			limit: limit,
			sizes: sizes,
		})
	}
	for i := range f.tail {
		s := &f.tail[i]
		if s.first >= limit {
			break
		}
		parts = append(parts, &part{
			dir:   f.dir,
			name:  s.name,
			first: s.first,
			plain: s,
			last:  i == len(f.tail)-1,
			limit: limit,
			sizes: sizes,
		})
	}
	return parts, nil
}

// startAt advances j past the first n sealed segments, using the manifest and the tree files
// instead of their records. It checks the known earlier heads in that range.
func (f *folder) startAt(n int, j *joiner) error {
	if n == 0 {
		return nil
	}
	last := &f.entries[n-1]
	h := f.hashes()
	var err error
	j.tally.tree, err = frontierAt(last.next(), h)
	if err != nil {
		return err
	}
	j.tally.leaf = last.Leaf
	j.tally.epoch = last.Epoch
	j.tally.founder, err = f.founderBefore(n, h)
	if err != nil {
		return err
	}
	for i := range j.knownHeads {
		if m := &j.knownHeads[i]; m.size > 0 && m.size <= last.next() {
			err := m.compareSealed(h, &j.tally.tree)
			if gone, pruned := errors.AsType[*PrunedError](err); pruned {
				return errUncheckable(m.size, gone)
			}
			if err != nil {
				return err
			}
		}
	}
	leaf, err := h.leaf(last.next() - 1)
	if err == nil && leaf != last.Leaf {
		err = &CorruptionError{Segment: treeName(last.First), Seq: last.next() - 1, Problem: "leaf hash",
			Expected: last.Leaf.String() + " (manifest)", Found: leaf.String()}
	}
	return err
}

// founderBefore returns the leaf hash of the newest founding record in the first n sealed
// segments.
func (f *folder) founderBefore(n int, h *hashes) (Hash, error) {
	for i := n - 1; i >= 0; i-- {
		if seq := f.entries[i].Founder; seq != nil {
			return h.leaf(*seq)
		}
	}
	return Hash{}, &CorruptionError{
		Segment:  manifestName,
		Problem:  "founding record",
		Expected: "record 0 in the first entry",
		Found:    "none",
	}
}

// runParts checks parts in parallel and joins them in order. It returns the first damage in the
// ledger's order.
func runParts(parts []*part, o *VerifyOptions, j *joiner, result *VerifyResult) error {
	var total, done int64
	for _, p := range parts {
		if p.plain != nil {
			total += p.plain.size
		} else if !p.entry.Pruned {
			total += p.entry.Bytes
		}
	}
	stop := make(chan struct{})
	results := make([]chan error, len(parts))
	for i := range results {
		results[i] = make(chan error, 1)
	}
	jobs := make(chan int)
	var running task.Group
	for range min(runtime.GOMAXPROCS(0), len(parts)) {
		running.Go(func() {
			for i := range jobs {
				if p := task.Catch(func() { results[i] <- parts[i].check() }); p != nil {
					results[i] <- p
				}
			}
		})
	}
	running.Go(func() {
		defer close(jobs)
		for i := range parts {
			select {
			case jobs <- i:
			case <-stop:
				return
			}
		}
	})
	defer running.Wait()
	defer close(stop)
	for i, p := range parts {
		if p.first != j.tally.tree.size {
			return gap(p.name, j.tally.tree.size)
		}
		err := <-results[i]
		if wrong := j.follows(p); wrong != nil {
			return wrong // this damage comes before any inside the part
		}
		if err != nil {
			return err
		}
		if err := j.join(p); err != nil {
			return err
		}
		result.take(p)
		done += p.read
		if o.Progress != nil {
			o.Progress(done, total)
		}
		parts[i] = nil
	}
	return nil
}

func (r *VerifyResult) take(p *part) {
	r.Segments++
	if p.entry != nil {
		r.Sealed++
	}
	if p.torn != nil {
		r.TornTail = p.torn
	}
	if p.entry != nil && p.entry.Pruned {
		r.Pruned += p.facts.Records
		return
	}
	r.Bytes += p.facts.Bytes
	for kind, n := range p.byKind {
		r.ByKind[kind] += n
	}
}

// sizesOf returns the distinct ledger sizes at which a known earlier head must be checked.
func sizesOf(knownHeads []knownHead) []uint64 {
	var sizes []uint64
	for _, m := range knownHeads {
		if m.size > 0 && !slices.Contains(sizes, m.size) {
			sizes = append(sizes, m.size)
		}
	}
	return sizes
}
