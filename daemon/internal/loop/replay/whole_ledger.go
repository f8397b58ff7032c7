package replay

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// Result summarizes a replay by Ledger. Every replayed record matches, byte for byte, the one
// recomputed from its predecessors.
type Result struct {
	// Records is the number of records that were replayed, and Ticks how many of them are ticks.
	Records uint64 `json:"records"`
	Ticks   uint64 `json:"ticks"`
	// Pruned is the number of records that retention has deleted.
	Pruned uint64 `json:"pruned"`
	// Passed counts the records between a pruned gap and the snapshot at which replay resumes. Only
	// their hash chain was verified.
	Passed uint64 `json:"passed"`
	// Gaps lists the records that Pruned and Passed count. Their logic version is unknown.
	Gaps []Gap `json:"gaps,omitempty"`
	// Trusted lists the sequence numbers of snapshots that were accepted without replay, because
	// the records before them are pruned. The ledger's Merkle tree still commits to the pruned
	// records.
	Trusted []uint64 `json:"trusted,omitempty"`
	// Followed lists the records of other logic versions. Only the program of such a version can
	// replay their decisions.
	Followed []Range `json:"followed,omitempty"`
	// Money is the result of the audit.
	Money audit.Report `json:"money"`
	// State is the state after the last record.
	State *core.State `json:"-"`
	// Symbol is BASE/QUOTE of the last audited boot record, or empty.
	Symbol string `json:"-"`
}

// OtherVersions returns the number of records in Followed.
func (r *Result) OtherVersions() (count uint64) {
	for _, f := range r.Followed {
		count += f.Last - f.First + 1
	}
	return count
}

// Range is a run of records with one logic version. First and Last are sequence numbers.
type Range struct {
	LogicVersion int    `json:"rules"`
	First        uint64 `json:"first"`
	Last         uint64 `json:"last"`
	// Head is the leaf hash of the record Last. It identifies the ledger up to the end of the range.
	Head ledger.Hash `json:"head"`
	// Release is the first release with that logic version, or empty if this program knows of none.
	Release string `json:"release,omitempty"`
	// MoneyAudited is false if the version is too old or too new for the audit of the money.
	MoneyAudited bool `json:"money_audited"`
}

// Gap is a run of records that were neither replayed nor audited, because they or the records before
// them are pruned. First and Last are sequence numbers.
type Gap struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// addGap adds the records from first to last to Gaps.
func (r *Result) addGap(first, last uint64) {
	if n := len(r.Gaps); n > 0 && r.Gaps[n-1].Last+1 == first {
		r.Gaps[n-1].Last = last
		return
	}
	r.Gaps = append(r.Gaps, Gap{First: first, Last: last})
}

// Ledger replays and audits the ledger in dir, using only its records. It takes no lock, so it can run
// concurrently with the writer. After pruned records it resumes at the next snapshot. If progress
// is not nil, it is called periodically with the bytes read so far and the total at the start.
//
// It returns a [*DivergedError] for a record that does not replay, an [*audit.Error] for one whose
// money is wrong, and a [*ledger.CorruptionError] for corruption.
func Ledger(dir string, progress func(done, total int64)) (Result, error) {
	return run(&pass{dir: dir}, progress)
}

// run is Ledger, for a new pass that may also run edited specs or the Tau binary.
func run(a *pass, progress func(done, total int64)) (Result, error) {
	dir := a.dir
	total, err := ledger.Bytes(dir)
	if err != nil {
		return Result{}, err
	}
	a.started = true
	a.auditor = audit.Auditor{LogicVersion: core.LogicVersion}
	read := func(n int) {
		a.done += int64(n)
		if progress != nil && a.done-a.reported >= progressBytes {
			a.reported = a.done
			progress(a.done, max(total, a.done))
		}
	}
	for from := uint64(0); ; {
		err := a.replayFrom(from, read)
		if err == nil && len(a.result.Followed) > 0 {
			// Records of other logic versions were not replayed, so verify the signatures. Damage
			// can make a record look like one of another version, and the hash chain does not
			// protect the last record.
			_, err = ledger.Verify(dir, ledger.VerifyOptions{})
		}
		var gap *ledger.PrunedError
		if !errors.As(err, &gap) {
			switch {
			case err != nil || a.result.Records > 0 || len(a.result.Followed) > 0:
			case a.result.Pruned == 0:
				err = fmt.Errorf("%s is not a ledger: expected records in it, found none", dir)
			default:
				err = fmt.Errorf("replay of %s: expected a snapshot behind the pruned records, found none", dir)
			}
			a.result.Money = a.auditor.Report()
			a.result.State = &a.replayer.State
			if periods := a.result.Money.Periods; len(periods) > 0 {
				a.result.Symbol = periods[len(periods)-1].Market
			}
			return a.result, err
		}
		a.result.Pruned += gap.To - gap.From
		a.result.addGap(gap.From, gap.To-1)
		a.replayer = Replayer{}
		a.started = false
		from = gap.To
	}
}

// progressBytes is the number of bytes read between two calls of a progress function.
const progressBytes = 1 << 20

// pass is one reading of a ledger from its start to its end.
type pass struct {
	dir      string
	edit     *edit
	tau      *tauCheck
	ticks    records.TickDecoder
	replayer Replayer
	auditor  audit.Auditor
	started  bool // started is set once the replayer has a state to continue from.
	result   Result
	// done is the number of bytes read, and reported its value at the last progress report.
	done, reported int64
}

// replayFrom replays records starting at sequence number from, until the end of the ledger or a
// pruned record.
func (a *pass) replayFrom(from uint64, read func(int)) error {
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
		if err := a.apply(rec); err != nil {
			return err
		}
	}
	return nil
}

func (a *pass) apply(rec *ledger.Record) error {
	a.replayer.edit = a.edit
	a.replayer.tau = a.tau
	a.replayer.ticks = &a.ticks
	closing := bootInvariantsOf(&a.replayer.State)
	if err := a.replayer.Apply(rec); err != nil {
		return err
	}
	a.count(rec)
	if rec.Kind == ledger.KindBoot {
		if err := a.replayer.checkOpeningBooks(rec, closing); err != nil {
			return err
		}
	}
	if err := a.auditor.Apply(rec); err != nil {
		return err
	}
	if !a.replayer.Follows() {
		if err := checkMembers(rec); err != nil {
			return err
		}
	}
	if a.tau != nil && rec.Kind == ledger.KindTick {
		return a.tau.applied(&a.replayer, rec.Seq)
	}
	return nil
}

// checkMembers returns an error if a record of inputs has a member that this logic version does not know,
// and that would therefore mislead a reader. Every other record is recomputed byte for byte.
func checkMembers(rec *ledger.Record) error {
	var known any
	switch rec.Kind {
	case ledger.KindBoot:
		known = new(struct {
			core.Boot
			Books json.RawMessage
		})
	case ledger.KindCommand:
		known = new(struct {
			core.Command
			Restore *ledger.Restored
			Books   json.RawMessage
		})
	case ledger.KindShutdown:
		known = new(core.Shutdown)
	default:
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(rec.Body()))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(known); err != nil {
		return &DivergedError{rec.Seq, "members", "those of a " + string(rec.Kind) + " record", err.Error()}
	}
	return nil
}

// count adds a record to the result.
func (a *pass) count(rec *ledger.Record) {
	r := &a.result
	switch last := len(r.Followed) - 1; {
	case !a.replayer.Follows():
		r.Records++
		if rec.Kind == ledger.KindTick {
			r.Ticks++
		}
	case last >= 0 && r.Followed[last].LogicVersion == a.replayer.Boot.LogicVersion &&
		r.Followed[last].Last+1 == rec.Seq:
		r.Followed[last].Last = rec.Seq
		r.Followed[last].Head = rec.Leaf
	default:
		version := a.replayer.Boot.LogicVersion
		r.Followed = append(r.Followed, Range{
			LogicVersion: version,
			First:        rec.Seq,
			Last:         rec.Seq,
			Head:         rec.Leaf,
			Release:      audit.Release(version),
			MoneyAudited: a.auditor.Covers(version),
		})
	}
}

// start resumes the replay after a pruned gap, if rec is a snapshot whose boot record still exists.
func (a *pass) start(rec *ledger.Record) error {
	if rec.Kind != ledger.KindSnapshot {
		a.result.Passed++
		a.result.addGap(rec.Seq, rec.Seq)
		return nil
	}
	err := a.replayer.restore(a.dir, rec)
	if errors.As(err, new(*ledger.PrunedError)) {
		a.replayer = Replayer{}
		a.result.Passed++
		a.result.addGap(rec.Seq, rec.Seq)
		return nil
	}
	if err != nil {
		return err
	}
	a.started = true
	a.count(rec)
	a.result.Trusted = append(a.result.Trusted, rec.Seq)
	for boot, err := range ledger.Scan(a.dir, a.replayer.BootSeq) {
		if err != nil {
			return err
		}
		return a.auditor.Resume(boot, rec)
	}
	return nil
}
