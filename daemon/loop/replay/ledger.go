package replay

import (
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Result summarizes a replay by Ledger. Every replayed record matches, byte for byte, the one
// recomputed from its predecessors.
type Result struct {
	// Records that were replayed, and how many of them are ticks.
	Records uint64 `json:"records"`
	Ticks   uint64 `json:"ticks"`
	// Pruned records were deleted by retention.
	Pruned uint64 `json:"pruned"`
	// Passed records lie between a pruned gap and the snapshot at which replay resumes. Only their
	// hash chain was verified.
	Passed uint64 `json:"passed"`
	// Trusted lists the sequence numbers of snapshots that were accepted without replay, because
	// the records before them are pruned. The ledger's Merkle tree still commits to the pruned
	// records.
	Trusted []uint64 `json:"trusted,omitempty"`
}

// Ledger replays the ledger in dir, using only its records. It takes no lock, so it can run
// concurrently with the writer. After pruned records it resumes at the next snapshot. If progress
// is not nil, it is called periodically with the bytes read so far and the total at the start.
//
// It returns a [*DivergedError] for a record that does not replay, a [*ledger.CorruptionError] for
// corruption, and a [*RulesError] for an intact ledger with a different rules version.
func Ledger(dir string, progress func(done, total int64)) (Result, error) {
	total, err := ledger.Bytes(dir)
	if err != nil {
		return Result{}, err
	}
	a := audit{dir: dir, started: true}
	read := func(n int) {
		if a.done += int64(n); progress != nil && a.done-a.reported >= progressBytes {
			a.reported = a.done
			progress(a.done, max(total, a.done))
		}
	}
	for from := uint64(0); ; {
		err := a.stretch(from, read)
		if errors.As(err, new(*RulesError)) {
			// A damaged boot record can look like one of another version: only later hashes cover it.
			if _, damage := ledger.Verify(dir, ledger.VerifyOptions{}); damage != nil {
				return a.result, damage
			}
		}
		var gap *ledger.PrunedError
		if !errors.As(err, &gap) {
			if err == nil && a.result.Records == 0 {
				err = fmt.Errorf("replay of %s: expected a snapshot behind the pruned records, found none", dir)
			}
			return a.result, err
		}
		a.result.Pruned += gap.To - gap.From
		a.replayer, a.started, from = Replayer{}, false, gap.To
	}
}

// progressBytes are read between two calls of a progress function.
const progressBytes = 1 << 20

type audit struct {
	dir      string
	replayer Replayer
	started  bool // the replayer has a state to continue from
	result   Result
	// done and reported count bytes.
	done, reported int64
}

// stretch replays records starting at sequence number from, until the end of the ledger or a pruned
// record.
func (a *audit) stretch(from uint64, read func(int)) error {
	for rec, err := range ledger.Scan(a.dir, from) {
		if err != nil {
			return err
		}
		read(len(rec.Line) + 1)
		if !a.started {
			if err := a.start(rec); err != nil {
				return err
			}
			continue
		}
		if err := a.replayer.Apply(rec); err != nil {
			return err
		}
		a.result.Records++
		if rec.Kind == ledger.KindTick {
			a.result.Ticks++
		}
	}
	return nil
}

// start begins at the record if it is a snapshot whose boot record still exists.
func (a *audit) start(rec *ledger.Record) error {
	if rec.Kind != ledger.KindSnapshot {
		a.result.Passed++
		return nil
	}
	err := a.replayer.restore(a.dir, rec)
	if errors.As(err, new(*ledger.PrunedError)) {
		a.replayer = Replayer{}
		a.result.Passed++
		return nil
	}
	if err != nil {
		return err
	}
	a.started = true
	a.result.Records++
	a.result.Trusted = append(a.result.Trusted, rec.Seq)
	return nil
}
