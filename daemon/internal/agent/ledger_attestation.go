package agent

import (
	"encoding/base64"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Attest signs the ledger head in a report, and adds a consistency proof from the ledger size from.
// It adds no proof if from is 0, exceeds the ledger's size or lies in a pruned range. That can
// happen if from is the size of a previous ledger. Attest never signs the head of a different
// ledger. It implements lease.Options.Attest.
func Attest(l *ledger.Ledger, r *v1alpha1.Report, from int64) error {
	if from < 0 || from > r.Ledger.Size {
		from = 0
	}
	a, err := l.Attest(uint64(max(r.Ledger.Size, 0)), uint64(from))
	if errors.As(err, new(*ledger.PrunedError)) && from > 0 {
		return Attest(l, r, 0)
	}
	if err != nil {
		return err
	}
	if a.Origin != r.Ledger.Origin || a.Leaf.String() != r.Ledger.Head || a.Root.String() != r.Ledger.Root {
		return fmt.Errorf("the reported head at %d records: expected %s, root %s, of %s, found %s, root %s, of %s",
			a.Size, a.Leaf, a.Root, a.Origin, r.Ledger.Head, r.Ledger.Root, r.Ledger.Origin)
	}
	r.Ledger.Key = a.Key
	r.Ledger.Signature = a.Signature
	r.Ledger.Rotation = a.Rotation
	r.Proof = nil
	if from > 0 {
		r.Proof = &v1alpha1.ConsistencyProof{From: from}
		for _, h := range a.Proof {
			r.Proof.Hashes = append(r.Proof.Hashes, base64.StdEncoding.EncodeToString(h[:]))
		}
	}
	return nil
}

// attest signs a report. If no ledger is open, it does nothing: the report then repeats an earlier
// daemon's head, which is already signed.
func (d *daemon) attest(r *v1alpha1.Report, from int64) error {
	if d.ledger == nil {
		return nil
	}
	return Attest(d.ledger, r, from)
}
