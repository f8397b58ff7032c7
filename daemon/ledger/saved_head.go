package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"
)

// SavedHead is a head that an auditor has kept outside the ledger. It needs a Size, and a Leaf or a
// Root. The other fields are optional.
type SavedHead struct {
	// Name describes the head in a sentence, such as "the head in monday.json".
	Name   string `json:"name"`
	Origin string `json:"origin,omitempty"`
	Size   uint64 `json:"size"`
	Leaf   Hash   `json:"leaf,omitzero"`
	Root   Hash   `json:"root,omitzero"`
	// Key and Signature are those of an [Attestation].
	Key       string `json:"-"`
	Signature string `json:"-"`

	checkpoint []byte // the signed note that the head was read from, if any
}

// SavedCheckpoint reads the head of a checkpoint file, and reports whether signed is such a file.
// The file does not contain its key, so the signature is left to [Verify].
func SavedCheckpoint(signed []byte) (SavedHead, bool) {
	end := bytes.LastIndex(signed, []byte("\n\n— "))
	c, err := parseCheckpointText(string(signed[:end+1]))
	return SavedHead{Origin: c.Origin, Size: c.Size, Root: c.Root, checkpoint: signed}, err == nil
}

// validate checks the head by itself. No ledger has a say in this, so a forged ledger can't pass
// its own failure off as a fault of the head.
func (s *SavedHead) validate(limit uint64) error {
	switch {
	case s.Size == 0, s.Leaf.IsZero() && s.Root.IsZero():
		return fmt.Errorf("%s needs a size and a hash that are not zero", s.Name)
	case limit != 0 && s.Size > limit:
		return fmt.Errorf("%s covers %d records, but you asked to verify only %d", s.Name, s.Size, limit)
	case s.Signature != "" && !s.signedBy(s.Key):
		return fmt.Errorf("%s does not match its own signature, so the ledger was not checked. "+
			"Use the status as it was saved, without edits", s.Name)
	}
	return nil
}

func (s *SavedHead) signedBy(key string) bool {
	if s.checkpoint != nil {
		_, err := ParseCheckpoint(s.checkpoint, key)
		return err == nil
	}
	a := Attestation{Checkpoint: Checkpoint{Origin: s.Origin, Size: s.Size, Root: s.Root}, Leaf: s.Leaf}
	return hasSigned(key, a.Text(), s.Signature)
}

// hasSigned reports whether signature, from a note's signature line, is that of key over text.
func hasSigned(key, text, signature string) bool {
	verifier, err := note.NewVerifier(key)
	if err != nil {
		return false
	}
	opened, err := openNote("head", []byte(text+"\n— "+verifier.Name()+" "+signature+"\n"), verifier)
	return err == nil && opened == text
}

func (s SavedHead) namesKey() bool { return s.Key != "" || s.checkpoint != nil }

// verifySaved verifies the folder, and compares it with each of o.Saved. A head that can't be
// checked is reported last, so that pruning hides no other failure.
func (f *folder) verifySaved(o VerifyOptions) (VerifyResult, error) {
	if err := f.checkNotEmpty(); err != nil && f.signed == nil {
		return VerifyResult{}, err
	}
	all := o.Saved
	o.Saved = nil
	var unchecked error
	for _, s := range all {
		if err := s.validate(o.Size); err != nil {
			return VerifyResult{}, err
		}
		if gone := f.prunedAround(s.Size); gone != nil {
			unchecked = errors.Join(unchecked, f.explainPruned(&s, gone))
			continue
		}
		o.Saved = append(o.Saved, s)
	}
	result, err := f.verify(o)
	if missed, ok := errors.AsType[*missedHeadError](err); ok {
		err = f.explain(missed)
	}
	if err == nil && o.Key == "" {
		err = f.checkKey(all)
	}
	if err != nil {
		return VerifyResult{}, err
	}
	for _, s := range o.Saved {
		unchecked = errors.Join(unchecked, f.addMatch(&result, s))
	}
	if unchecked != nil {
		return VerifyResult{}, unchecked
	}
	return result, nil
}

// Match is a saved head that the ledger contains.
type Match struct {
	SavedHead
	// Unread is how many of the head's records were pruned or skipped. Only their hashes match.
	Unread uint64 `json:"unread"`
}

func (f *folder) addMatch(r *VerifyResult, s SavedHead) error {
	m := Match{SavedHead: s, Unread: min(r.From, s.Size)}
	for i := range f.entries {
		if e := &f.entries[i]; e.Pruned && e.First >= r.From && e.First < s.Size {
			m.Unread += e.Records
		}
	}
	// A leaf covers the earlier records through the chain, and the chain ends at an unread record.
	if m.Unread > 0 && s.Root.IsZero() {
		return fmt.Errorf("%s can't be checked without its root, because %d of its records were pruned or skipped",
			s.Name, m.Unread)
	}
	if s.signedBy(r.Key) {
		r.Unsigned = min(r.Unsigned, r.Head.Size-s.Size)
	}
	r.Matches = append(r.Matches, m)
	return nil
}

// prunedAround returns the pruned range inside which the ledger had that size, or nil.
func (f *folder) prunedAround(size uint64) *PrunedError {
	for i := range f.entries {
		if e := &f.entries[i]; e.Pruned && e.First < size && size < e.next() {
			return &PrunedError{From: e.First, To: e.next()}
		}
	}
	return nil
}

// checkKey requires that one of the heads has the folder's key, or the key that signed its rotation.
// Otherwise anyone could replace the records after the heads, and sign them with a new key.
func (f *folder) checkKey(heads []SavedHead) error {
	at := slices.IndexFunc(heads, SavedHead.namesKey)
	if at < 0 {
		return nil
	}
	origin, _, _ := strings.Cut(f.public, "+")
	rotation, err := loadRotation(f.dir, origin, f.public)
	if err != nil {
		return err
	}
	for _, s := range heads {
		same := s.Key != "" && s.Key == f.public || s.signedBy(f.public)
		if same || hasSigned(s.Key, rotationText(origin, f.public), rotation) {
			return nil
		}
	}
	return f.otherKey(&heads[at])
}
