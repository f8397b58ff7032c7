package witness

import (
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Trail lists the latest reported heads, oldest first. Each is proven to extend all before it. So a proof
// from any of them also holds for those before, and a caller that judges only some reports loses no
// proof. Its heads need no signature, because only the signed head at the end of a proof is accepted.
// A Trail never changes, and nil is empty.
type Trail []tlog.Tree

// maxTrail is the number of heads in a full Trail. At a report every 10 s, they span five minutes.
const maxTrail = 32

// Extend returns the trail that ends with head. If proof, which may be nil, does not show that head
// extends one of t's heads, the result contains only head.
func (t Trail) Extend(head *v1alpha1.LedgerReport, proof *v1alpha1.ConsistencyProof) Trail {
	next, err := parse(head)
	if err != nil {
		return t
	}
	if len(t) > 0 && t[len(t)-1] == next.tree() {
		return t
	}
	from := t.indexOf(proof)
	if from < 0 || t[from].N >= next.size || prove(t[from], next, proof) != nil {
		return Trail{next.tree()}
	}
	return slices.Concat(t[max(from+2-maxTrail, 0):from+1], Trail{next.tree()})
}

// indexOf returns the index of the head from which proof starts, or -1.
func (t Trail) indexOf(proof *v1alpha1.ConsistencyProof) int {
	return slices.IndexFunc(t, func(head tlog.Tree) bool { return proof != nil && head.N == proof.From })
}

// start returns the head from which proof starts. ok is true only if that head equals known, or
// follows it in the trail.
func (t Trail) start(known tlog.Tree, proof *v1alpha1.ConsistencyProof) (_ tlog.Tree, ok bool) {
	if proof.From == known.N {
		return known, true
	}
	from := t.indexOf(proof)
	if from < 0 || !slices.Contains(t[:from], known) {
		return tlog.Tree{}, false
	}
	return t[from], true
}
