package ledger

import (
	"fmt"
	"slices"
)

// This file words why a ledger fails against a saved head. A failure counts as the user's mistake
// only if the records prove it. Where a mistake and a forgery look the same, the check fails, and
// the message names both.

// MismatchError reports that a ledger is not the one that a [SavedHead] describes.
type MismatchError struct {
	Finding string // what differs
	Causes  string // what can lead to it
}

// Error returns the finding and its possible causes, a line each.
func (e *MismatchError) Error() string { return e.Finding + "\n" + e.Causes }

// missedHeadError ends a verification at a saved head. The caller replaces it by an explanation.
type missedHeadError struct {
	head    *SavedHead
	records uint64 // below the head's size if the ledger ends there
}

// Error names the head.
func (e *missedHeadError) Error() string { return "the ledger does not contain " + e.head.Name }

func (f *folder) explain(missed *missedHeadError) error {
	s := missed.head
	signed := s.Signature != "" || s.signedBy(f.public)
	if f.hasOtherOrigin(s) {
		return f.otherLedger(s)
	}
	if !signed {
		if err := f.copyingMistake(s); err != nil {
			return err
		}
	}
	if missed.records < s.Size {
		return &MismatchError{
			fmt.Sprintf("The ledger has only %d records, but %s covers %d.", missed.records, s.Name, s.Size),
			"If this copy is older than the head, make a new copy. Otherwise, records were removed from the ledger.",
		}
	}
	finding := fmt.Sprintf("The first %d records do not match %s.", s.Size, s.Name)
	if signed {
		return &MismatchError{finding, "The ledger was rewritten after that head was signed."}
	}
	return &MismatchError{finding,
		"Either that head was copied wrongly or from another agent, or the ledger was rewritten."}
}

func (f *folder) hasOtherOrigin(s *SavedHead) bool {
	return s.Origin != "" && f.origin() != "" && s.Origin != f.origin()
}

func (f *folder) otherLedger(s *SavedHead) error {
	const short = len(originPrefix) + 12
	return &MismatchError{
		fmt.Sprintf("This ledger is %.*s, but %s belongs to %.*s.", short, f.origin(), s.Name, short, s.Origin),
		"Check that both come from the same agent and mode. If they do, the ledger was replaced, " +
			"or restored from a backup.",
	}
}

func (f *folder) otherKey(s *SavedHead) error {
	if f.hasOtherOrigin(s) {
		return f.otherLedger(s)
	}
	return &MismatchError{
		fmt.Sprintf("The ledger is not signed by the key of %s.", s.Name),
		"If the key was rotated, add a head that you saved after the rotation. " +
			"Otherwise, the ledger's signature was replaced.",
	}
}

func (f *folder) explainPruned(s *SavedHead, gone *PrunedError) error {
	if f.hasOtherOrigin(s) {
		return f.otherLedger(s)
	}
	return fmt.Errorf("%s can't be checked, because %w. Pruning can hide a rewrite, so check that head against "+
		"the archive or an older copy", s.Name, gone)
}

// occurrence is where a hash occurs in a ledger. The zero value is nowhere.
type occurrence struct {
	size uint64
	root bool
}

// String describes the occurrence in a sentence.
func (p occurrence) String() string {
	switch {
	case p.size == 0:
		return "not in the ledger"
	case p.root:
		return fmt.Sprintf("the root of the first %d records", p.size)
	}
	return fmt.Sprintf("the head of the first %d records", p.size)
}

// copyingMistake returns an error if the ledger proves that the values of s don't belong together.
// Each record contains its own number, so a forger can't move a true hash to another place.
func (f *folder) copyingMistake(s *SavedHead) error {
	places := f.locate(s.Leaf, s.Root)
	whole := collapsedRecords(f.entries) == 0
	allFound := true
	confirmed := false // one hash proves the records, so the other one is mistyped
	text := ""
	for _, given := range []struct {
		name string
		hash Hash
	}{{"head", s.Leaf}, {"root", s.Root}} {
		if given.hash.IsZero() {
			continue
		}
		p := places[given.hash]
		allFound = allFound && p.size > 0
		confirmed = confirmed || p.size == s.Size && (p.root || whole)
		text += fmt.Sprintf(" The hash given as the %s is %s.", given.name, p)
	}
	if !allFound && !confirmed {
		return nil
	}
	// The records may be intact while the stored hashes are not, so blame the head only for a
	// ledger that verifies without it.
	if _, err := f.verify(VerifyOptions{}); err != nil {
		return err
	}
	return fmt.Errorf("the values of %s don't belong together. The size is given as %d.%s "+
		"Correct the values, and verify again", s.Name, s.Size, text)
}

// locate finds hashes among the heads that end in a readable record. It stops at any damage.
func (f *folder) locate(wanted ...Hash) map[Hash]occurrence {
	places := map[Hash]occurrence{}
	var tree frontier
	read := func() { // up to the next pruned range
		for r, err := range Scan(f.dir, tree.size) {
			if err != nil || r.Seq != tree.size {
				return
			}
			tree.push(r.Leaf)
			if root := tree.root(); slices.Contains(wanted, root) {
				places[root] = occurrence{size: tree.size, root: true}
			}
			if slices.Contains(wanted, r.Leaf) {
				places[r.Leaf] = occurrence{size: tree.size}
			}
		}
	}
	read()
	for i := range f.entries {
		if e := &f.entries[i]; e.Pruned && e.First == tree.size {
			pruned, _ := e.frontier(e.First, e.next())
			tree.join(&pruned, nil)
			read()
		}
	}
	return places
}
