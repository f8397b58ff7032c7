package replay

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// Replayer applies records in order, and compares each with the recomputed record byte for byte.
// The zero value starts at an empty ledger.
type Replayer struct {
	// State is the core's state after the last record.
	State core.State
	// Boot is the current boot record, nil before the first. BootSeq is its sequence number. For
	// another logic version, Boot has only the fields that all versions share.
	Boot    *core.Boot
	BootSeq uint64
	// Stopped is true if the last record is a shutdown with no startup reconciliation outstanding.
	Stopped bool
	// ShutDown is true if the last record is any shutdown.
	ShutDown bool

	// OrderIDs are the client order IDs of the latest orders, and of the fallback exit.
	OrderIDs []string
	// LastFilled is the ID of the last order for which the venue reported a fill, or "" if unknown.
	LastFilled string
	// FilledKey is the digest of an API key whose account has that order, or "" if unknown.
	FilledKey string
	// SettledMS is the Unix time in milliseconds up to which the ledger is known to have every
	// order. It is usually the time of the last outcome, and stops advancing while the ledger is
	// Incomplete.
	SettledMS int64
	// Incomplete is true if the ledger may lack orders, and startup reconciliation is not known to
	// have ended since. That happens after a restore, after a torn last record, after a takeover
	// from a pod that did not shut down, and after a start has found an order that the ledger lacked.
	Incomplete bool
	// FromArchive is true if the ledger is Incomplete since a restore from its archive. Adopted is the
	// ID of the last order that was adopted while it is Incomplete, or "".
	FromArchive bool
	Adopted     string
	// Restored is true after a restore from a backup. Opened is true after a lost ledger was
	// restarted from the last reported books. The next tick clears both.
	Restored, Opened bool
	// PausedByRecovery is true if the last pause began when the ledger adopted the reported books. It is false
	// if the replay has started after that record.
	PausedByRecovery bool

	// FollowAll trusts the books in every record instead of recomputing them, as for another logic
	// version. Tests use it to see what such a version would find.
	FollowAll bool

	// firstSettledMS is what SettledMS was set to at the first boot, if the replay has seen that.
	firstSettledMS int64

	// decoder reads the records of other logic versions. converted is true if it converts those of the current
	// boot, and afterConverted if it did for the boot before.
	decoder                   records.Decoder
	converted, afterConverted bool

	specs *engine.Set
	// edit and tau are told of each tick, unless they are nil.
	edit *edit
	tau  *tauCheck
	// ticks is set for a whole ledger. It would not pay off for the few ticks after a snapshot.
	ticks *records.TickDecoder
}

// MayLackOrders reports whether the records before the boot b may be missing orders. That is so if
// they came from the archive, if the boot truncated a torn tail, or if it takes over from another pod
// that did not shut down. That pod may have kept trading after its volume was moved or cloned.
func (r *Replayer) MayLackOrders(b *core.Boot) bool {
	return b.Restored || b.Torn > 0 || r.Boot != nil && r.Boot.PodUID != b.PodUID && !r.Stopped
}

// SettledAtFirstBoot returns Replayer.SettledMS for a ledger that begins at the Unix time ms. That is a
// day earlier, because the losses of a ledger that was deleted would still count towards the daily limit.
func SettledAtFirstBoot(ms int64) int64 {
	const dayMS = 24 * 60 * 60_000
	return max(ms-dayMS, 1)
}

// IsNew reports whether nothing in the ledger shows that it was ever compared with the venue's orders.
func (r *Replayer) IsNew() bool { return r.SettledMS == r.firstSettledMS }

// EndsWait returns why the boot b must end the pending long, or "" if there is none or it goes on.
func (r *Replayer) EndsWait(b *core.Boot) reason.Code {
	switch {
	case r.State.Strategy.Long == nil:
	case r.Restored || r.MayLackOrders(b):
		return reason.LedgerRestored
	case r.Boot.Params.Strategy.Kind != b.Params.Strategy.Kind:
		return reason.StrategyChanged
	}
	return ""
}

// Apply replays the next record. It returns a *DivergedError if the record does not match.
func (r *Replayer) Apply(rec *ledger.Record) (err error) {
	// A forged ledger can make core panic, because core assumes validated parameters and a state
	// that it computed itself.
	defer func() {
		if p := recover(); p != nil {
			err = &DivergedError{rec.Seq, "values", "ones that a daemon can write", fmt.Sprint("others: ", p)}
		}
	}()
	if err := r.track(rec); err != nil {
		return err
	}
	if !r.Incomplete {
		r.FromArchive = false
		r.Adopted = ""
	}
	if r.Follows() {
		err = r.follow(rec)
	} else {
		err = r.recompute(rec)
	}
	r.noteOrders()
	return err
}

// track updates the fields that show how the last process ended, and whether the ledger may lack
// orders. It reads records of any logic version.
func (r *Replayer) track(rec *ledger.Record) error {
	r.ShutDown = rec.Kind == ledger.KindShutdown
	if rec.Kind == ledger.KindBoot {
		before := *r
		if err := r.useBoot(rec); err != nil {
			return err
		}
		if r.SettledMS == 0 {
			r.SettledMS = SettledAtFirstBoot(rec.UnixMilli)
			r.firstSettledMS = r.SettledMS
		}
		r.Stopped = false
		r.Incomplete = r.Incomplete || before.MayLackOrders(r.Boot)
		r.FromArchive = r.FromArchive || r.Boot.Restored
		return nil
	}
	if r.Boot == nil {
		return &DivergedError{rec.Seq, "kind", "boot", string(rec.Kind)}
	}
	r.Stopped = false
	switch rec.Kind {
	case ledger.KindTick:
		r.Restored = false
		r.Opened = false
	case ledger.KindOutcome:
		if !r.Incomplete {
			r.SettledMS = rec.UnixMilli
		}
		return r.noteFill(rec)
	case ledger.KindSnapshot:
		// A snapshot shows that no order is missing, because none is written during startup
		// reconciliation.
		r.Incomplete = false
		return r.noteFill(rec)
	case ledger.KindShutdown:
		var end struct{ Reconciling string }
		if err := decode(rec, &end); err != nil {
			return err
		}
		r.Stopped = end.Reconciling == ""
		r.Incomplete = r.Incomplete && !r.Stopped
	case ledger.KindCommand:
		var c struct {
			Unrecorded bool
			Verb       string
			// Restore is present if the ledger was restored from a backup.
			Restore json.RawMessage
			Opening *struct{ MS int64 }
			Adopt   struct {
				ID         string
				ManualSale *struct{} `json:"by_hand"`
			}
		}
		if err := decode(rec, &c); err != nil {
			return err
		}
		r.Incomplete = r.Incomplete && !c.Unrecorded || c.Restore != nil
		// This command pauses or halts the daemon for orders that the ledger lacks. So orders before it
		// need not be compared with the ledger again.
		if c.Unrecorded {
			r.SettledMS = rec.UnixMilli
		}
		r.Restored = r.Restored || c.Restore != nil
		r.PausedByRecovery = r.PausedByRecovery && c.Verb == ""
		r.FromArchive = r.FromArchive && c.Restore == nil && c.Opening == nil
		if c.Adopt.ID != "" && c.Adopt.ManualSale == nil {
			r.Adopted = c.Adopt.ID
			r.Incomplete = true
		}
		if c.Opening != nil {
			r.noteOpeningBalances(c.Opening.MS)
		}
	}
	return nil
}

// noteFill updates LastFilled from an outcome or a snapshot of any logic version. A snapshot's
// value always wins, to match the daemon that wrote it, which may not have seen the earlier
// outcome.
func (r *Replayer) noteFill(rec *ledger.Record) error {
	var body struct {
		ID         string
		Fills      []struct{}
		Resolution *struct{}
		Manual     bool   `json:"by_hand"`
		LastFilled string `json:"last_filled"`
		Key        string
		FilledKey  string `json:"filled_key"`
	}
	err := decode(rec, &body)
	if rec.Kind == ledger.KindSnapshot {
		r.LastFilled = body.LastFilled
		r.FilledKey = body.FilledKey
	} else if len(body.Fills) > 0 && body.Resolution == nil && !body.Manual {
		r.LastFilled = body.ID
		r.FilledKey = body.Key
	}
	return err
}

// noteOpeningBalances notes that a lost ledger was restarted from the last reported books. Those cover
// every order up to the Unix time ms.
func (r *Replayer) noteOpeningBalances(ms int64) {
	r.Opened = true
	r.PausedByRecovery = true
	r.Incomplete = true
	r.Stopped = false
	r.SettledMS = ms
}

// AfterOpeningBalances returns the Replayer that results from the boot record b and the adoption of a lost
// ledger's books. The books date from the Unix time ms, and s is the resulting state. The result
// can apply no further record.
func (r *Replayer) AfterOpeningBalances(b core.Boot, s core.State, ms int64) *Replayer {
	after := &Replayer{State: s, Boot: &b, OrderIDs: slices.Clone(r.OrderIDs)}
	after.noteOpeningBalances(ms)
	after.noteOrders()
	return after
}

// recompute applies a record of this logic version, and compares it with what it should be.
func (r *Replayer) recompute(rec *ledger.Record) error {
	switch rec.Kind {
	case ledger.KindBoot:
		return r.boot(rec)
	case ledger.KindTick:
		return r.tick(rec)
	case ledger.KindStep:
		return r.step(rec)
	case ledger.KindOutcome:
		return r.outcome(rec)
	case ledger.KindCommand:
		return r.command(rec)
	case ledger.KindSnapshot:
		want := core.Snapshot{Boot: r.BootSeq, State: r.State, LastFilled: r.LastFilled, FilledKey: r.FilledKey}
		return compare(rec, want, nil)
	}
	return compareBooks(rec, nil)
}

func (r *Replayer) boot(rec *ledger.Record) error {
	r.Boot.MS = rec.UnixMilli
	r.State = core.ApplyBoot(r.State, r.Boot)
	if err := compareBooks(rec, r.State.BooksToRecord()); err != nil {
		return err
	}
	return r.specs.Restore(r.State.Words)
}

func (r *Replayer) command(rec *ledger.Record) error {
	var c core.Command
	if err := decode(rec, &c); err != nil {
		return err
	}
	c.MS = rec.UnixMilli
	before := r.State
	next := core.ApplyCommand(before, &c)
	r.State = next.Named(rec.Seq, core.OrderID(rec.Leaf))
	return compareBooks(rec, core.ChangedBooks(&before, &next))
}

// useBoot activates a boot record's parameters and loads its specs into the embedded engine. It
// does not change the state.
func (r *Replayer) useBoot(rec *ledger.Record) error {
	boot, err := records.StableBoot(rec)
	if err != nil {
		return err
	}
	if !r.isOtherVersion(boot) {
		if err := decode(rec, boot); err != nil {
			return err
		}
		if err := r.loadSpecs(rec.Seq, boot); err != nil {
			return err
		}
	} else {
		r.specs = nil
	}
	r.afterConverted = r.converted
	r.converted = false
	r.BootSeq = rec.Seq
	r.Boot = boot
	return nil
}

func (r *Replayer) loadSpecs(seq uint64, boot *core.Boot) error {
	for i, spec := range boot.Specs {
		if got := tau.Digest([]byte(spec.Text)); got != spec.Digest {
			return &DivergedError{seq, fmt.Sprintf("specs[%d].digest", i), got, spec.Digest}
		}
	}
	if r.Boot != nil && !r.Follows() && r.Boot.Specs == boot.Specs {
		return nil // These specs are already compiled.
	}
	specs, err := engine.Embedded(boot.Specs)
	if err != nil {
		return &DivergedError{seq, "specs", "specs that compile", err.Error()}
	}
	r.specs = specs
	return nil
}

func (r *Replayer) step(rec *ledger.Record) error {
	var s core.Step
	if err := decode(rec, &s); err != nil {
		return err
	}
	if s.Obs == nil {
		return r.stopCheck(rec)
	}
	for _, reading := range []core.Reading{s.Obs.First, s.Obs.Reading} {
		got := len(reading.Quotes)
		want := len(r.Boot.Params.Freshness.MaxAgeMS)
		if got != 0 && got != want {
			return &DivergedError{rec.Seq, "quotes of a reading", strconv.Itoa(want), strconv.Itoa(got)}
		}
	}
	next, step := core.Execute(&r.Boot.Params, r.State, s.Obs)
	if step.Idle() {
		return &DivergedError{rec.Seq, "step", "no record, because the step does nothing", "one"}
	}
	if err := compare(rec, step, core.ChangedBooks(&r.State, &next)); err != nil {
		return err
	}
	r.State = next.Named(rec.Seq, core.OrderID(rec.Leaf))
	return nil
}

func (r *Replayer) stopCheck(rec *ledger.Record) error {
	var c core.StopCheck
	if err := decode(rec, &c); err != nil {
		return err
	}
	if !r.State.Keeps(&r.Boot.Params, c) {
		return &DivergedError{rec.Seq, "obs", "an observation, or the price of a position that may be kept", "none"}
	}
	return compare(rec, c, nil)
}

// keptOrderIDs bounds OrderIDs. The older IDs are needed if the venue's clock is ahead of ours: it
// then lists earlier orders as newer than the last outcome.
const keptOrderIDs = 32

// noteOrders adds the open intent and the fallback exit to OrderIDs. Every order starts as one of
// the two, so none is missed.
func (r *Replayer) noteOrders() {
	if open := r.State.Open; open != nil {
		r.noteOrder(open.ID)
	}
	if exit := r.State.Fallback; exit != nil {
		r.noteOrder(exit.ID)
	}
}

func (r *Replayer) noteOrder(id string) {
	if !slices.Contains(r.OrderIDs, id) {
		r.OrderIDs = append(r.OrderIDs, id)
	}
	if !r.Incomplete {
		r.OrderIDs = r.OrderIDs[max(0, len(r.OrderIDs)-keptOrderIDs):]
	}
}

// outcome replays an outcome record. Its fallback exit is recomputed only if the record has one.
func (r *Replayer) outcome(rec *ledger.Record) error {
	var out core.Outcome
	if err := decode(rec, &out); err != nil {
		return err
	}
	out.MS = rec.UnixMilli
	next, err := core.ApplyOutcome(r.State, &out)
	if err != nil {
		return &DivergedError{rec.Seq, "outcome", "one of the open intent", err.Error()}
	}
	if out.Fallback != nil {
		out.Fallback, err = core.AuthorizeExit(&r.Boot.Params, &r.State, &next, &out, out.Fallback.ResendToken)
		if err != nil {
			return &DivergedError{rec.Seq, "outcome", "a fallback exit", err.Error()}
		}
	}
	if err := compare(rec, out, next.BooksToRecord()); err != nil {
		return err
	}
	r.State = next.Authorized(rec.Seq)
	return nil
}

func decode(rec *ledger.Record, into any) error {
	if err := json.Unmarshal(rec.Body(), into); err != nil {
		return fmt.Errorf("record %d: %s: %w", rec.Seq, rec.Kind, err)
	}
	return nil
}
