package replay

import (
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Result says what Ledger replayed. Each counted record is, byte by byte, what its predecessors
// lead to.
type Result struct {
	// Records that were replayed, and how many of them are ticks.
	Records uint64 `json:"records"`
	Ticks   uint64 `json:"ticks"`
	// Pruned records were deleted by retention.
	Pruned uint64 `json:"pruned"`
	// Passed records follow a gap, and come before the snapshot at which the replay goes on. Only
	// their hash chain was checked.
	Passed uint64 `json:"passed"`
	// Trusted lists the sequence numbers of snapshots that were taken as they are, because the
	// records that led to them are pruned. The ledger's tree binds the pruned records to them.
	Trusted []uint64 `json:"trusted,omitempty"`
}

// Ledger replays the ledger in dir from its records alone. It needs no lock, so it may run beside
// the writer. Behind pruned records it goes on at the next snapshot. Ledger calls progress now and
// then, if it is not nil. It gets the bytes read so far, and those that there were at the start.
//
// A record that does not follow is a [*DivergedError], and damage is a [*ledger.CorruptionError].
// A ledger of another rules version is a [*RulesError].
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
	started  bool // the replayer has a state to go on from
	result   Result
	// done and reported count bytes.
	done, reported int64
}

// stretch replays the records from sequence number from on, up to the ledger's end or a pruned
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
