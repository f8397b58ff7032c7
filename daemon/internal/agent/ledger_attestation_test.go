package agent_test

import (
	"errors"
	"testing"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// The operator may ask for a proof from the size of another ledger, when the user accepts a new
// origin. Without a signature it could never accept the head.
func TestHeadIsSignedWithoutAProofFromAPrunedSize(t *testing.T) {
	dir := t.TempDir()
	options := ledger.Options{SegmentBytes: 40_000, Durability: ledger.AtSeal}
	l, _, err := ledger.Open(dir, options)
	if err != nil {
		t.Fatal(err)
	}
	_, err = l.Commit(ledger.KindBoot, 1, 1, nil)
	for range 1500 {
		_, failed := l.Commit(ledger.KindSnapshot, 1, 1, nil)
		err = errors.Join(err, failed)
	}
	if err := errors.Join(err, l.Close()); err != nil { // Close seals
		t.Fatal(err)
	}
	l, found, err := ledger.Open(dir, options)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	head := found.Head
	anchor := ledger.Checkpoint{Origin: found.Origin, Size: head.Size, Root: head.Root}
	if _, err := l.Prune(t.Context(), ledger.PruneOptions{BeforeMS: 2, Anchor: anchor}); err != nil {
		t.Fatal(err)
	}
	r := v1alpha1.Report{Ledger: &v1alpha1.LedgerReport{
		Origin: found.Origin, Size: int64(head.Size), Head: head.Leaf.String(), Root: head.Root.String(),
	}}
	if err := agent.Attest(l, &r, 601); err != nil || r.Ledger.Signature == "" || r.Proof != nil {
		t.Errorf("expected a signature and no proof, found %+v, %+v, %v", r.Ledger, r.Proof, err)
	}
}
