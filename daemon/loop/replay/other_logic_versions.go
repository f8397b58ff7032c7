package replay

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file reads the records of another logic version. Nothing is recomputed: the state is taken
// from the books that those records contain. See core/books_format.go. Besides the books, every version
// keeps the format of the members that this file and Replayer.track read.

// Follows reports whether the records since the last boot have another logic version, so that their
// books are trusted instead of recomputed.
func (r *Replayer) Follows() bool { return r.Boot != nil && r.isOtherVersion(r.Boot) }

func (r *Replayer) isOtherVersion(b *core.Boot) bool {
	return b.LogicVersion != core.LogicVersion || r.FollowAll
}

// stableBoot returns the members of a boot record that every version has.
func stableBoot(rec *ledger.Record) (*core.Boot, error) {
	var b struct {
		Rules                        int
		Mode, Market, Secret, Config string
		PodUID                       string `json:"pod_uid"`
		KeyDigest                    string `json:"key_digest"`
		LeaseMS                      int64  `json:"lease_ms"`
		Torn                         int64
		Restored                     bool
		Archive, Sources, Prices     string
		Specs                        []core.Spec
	}
	if err := decode(rec, &b); err != nil {
		return nil, err
	}
	boot := &core.Boot{
		LogicVersion: b.Rules,
		Mode:         b.Mode,
		Market:       b.Market,
		Secret:       b.Secret,
		KeyDigest:    b.KeyDigest,
		Config:       b.Config,
		PodUID:       b.PodUID,
		LeaseMS:      b.LeaseMS,
		Torn:         b.Torn,
		Archive:      b.Archive,
		Sources:      b.Sources,
		Prices:       b.Prices,
		Restored:     b.Restored,
	}
	copy(boot.Specs[:], b.Specs)
	boot.Params.Strategy.Kind = strategyKind(rec)
	boot.Params.OwnerRules = ownerRules(rec)
	addLimits(boot, rec)
	return boot, nil
}

// addLimits copies the limits with which an edit is compared from a boot record of another version.
// They stay zero if that version has another format for them.
func addLimits(boot *core.Boot, rec *ledger.Record) {
	var b struct {
		IntervalMS int64 `json:"interval_ms"`
		Params     struct {
			Risk          guard.RiskLimits
			CooldownTicks uint64 `json:"cooldown_ticks"`
		}
	}
	if decode(rec, &b) == nil {
		boot.IntervalMS = b.IntervalMS
		boot.Params.Risk = b.Params.Risk
		boot.Params.CooldownTicks = b.Params.CooldownTicks
	}
}

// ownerRules returns the risk rules in a boot record of another version, or nil if they can't be
// read. An open position keeps them if this version refuses the configured ones. It would otherwise
// lose the rules that sell it.
func ownerRules(rec *ledger.Record) []rules.Rule {
	var b struct {
		Params struct {
			OwnerRules []rules.Rule `json:"owner_rules"`
		}
	}
	if decode(rec, &b) != nil {
		return nil
	}
	return b.Params.OwnerRules
}

// strategyKind returns the kind of strategy in a boot record of another version. Its parameters may have
// any format. If they can't be read, the kind is "unknown", because an empty one is the built-in signal.
func strategyKind(rec *ledger.Record) string {
	var b struct {
		Params struct{ Strategy struct{ Kind string } }
	}
	if err := decode(rec, &b); err != nil {
		return "unknown"
	}
	return b.Params.Strategy.Kind
}

// follow applies a record of another logic version.
func (r *Replayer) follow(rec *ledger.Record) error {
	switch rec.Kind {
	case ledger.KindSnapshot:
		return r.followSnapshot(rec)
	case ledger.KindTick:
		if err := r.followTick(rec); err != nil {
			return err
		}
	}
	stated := core.StatedBooks(rec.Body())
	if stated == nil {
		return nil
	}
	var books core.Books
	if err := json.Unmarshal(stated, &books); err != nil {
		return &DivergedError{rec.Seq, "books", "books that can be read", err.Error()}
	}
	before := r.State
	r.setBooks(&books, before.Strategy.Seen)
	r.State.Journal = before.Journal
	r.State.NoteEvents(&before, rec.UnixMilli)
	// The books in this record replace those of a ledger that was lost with its volume.
	if r.Opened {
		r.State.Journal = rules.Incomplete(rec.UnixMilli)
	}
	r.State = r.State.Named(rec.Seq, core.OrderIDAt(r.Boot.LogicVersion, rec.Leaf)).Authorized(rec.Seq)
	return nil
}

// followSnapshot reads the books and the journal of past trades from a snapshot of another logic
// version. If the snapshot has no journal, the trades before it are unknown.
func (r *Replayer) followSnapshot(rec *ledger.Record) error {
	var snapshot struct {
		State struct {
			core.Books
			Journal *rules.Journal
			Request *requestInAnyVersion
		}
	}
	if err := decode(rec, &snapshot); err != nil {
		return err
	}
	state := &snapshot.State
	r.setBooks(&state.Books, state.Strategy.Seen)
	r.State.Request = state.Request.current()
	switch {
	case state.Journal != nil:
		r.State.Journal = *state.Journal
	case state.Tick > 0:
		r.State.Journal = rules.Incomplete(rec.UnixMilli)
	}
	return nil
}

// requestInAnyVersion is as much of a request for approval as is needed to announce that a boot has
// dropped it.
type requestInAnyVersion struct {
	ID      string
	Qty     fixed.Value
	Expires int64
}

// current returns the request in this version's form. r may be nil.
func (r *requestInAnyVersion) current() *core.BuyRequest {
	if r == nil {
		return nil
	}
	return &core.BuyRequest{ID: r.ID, Qty: r.Qty, Expires: r.Expires}
}

// followTick applies what a tick changes even if its record has no books: its number, time, price and
// equity, its request for approval, and the IDs of the proposals that must not count twice.
func (r *Replayer) followTick(rec *ledger.Record) error {
	var t struct {
		Tick uint64
		Obs  struct {
			Extra  bool
			Pushed []struct{ ID string }
		}
		Facts   struct{ Price, Equity fixed.Value }
		Request *requestInAnyVersion
	}
	if err := decode(rec, &t); err != nil {
		return err
	}
	r.State.Tick = t.Tick
	if !t.Obs.Extra {
		r.State.RegularMS = rec.UnixMilli
	}
	r.State.Request = t.Request.current()
	r.State.LastPrice = t.Facts.Price
	r.State.DayStart.Last = t.Facts.Equity
	for _, proposal := range t.Obs.Pushed {
		r.State.Strategy.See(proposal.ID)
	}
	return nil
}

// setBooks replaces the state with books from a record of the current boot. seen holds the proposal
// digests to keep for deduplication.
func (r *Replayer) setBooks(books *core.Books, seen []string) {
	before := r.State
	r.State = books.State()
	r.State.RegularMS = cmp.Or(books.RegularMS, before.RegularMS) // not every version's books have it
	r.State.Request = before.Request
	r.State.Strategy.Seen = seen
	r.State.Config = r.Boot.Config
	r.State.IntervalMS = r.Boot.IntervalMS
	for i, spec := range r.Boot.Specs {
		r.State.Specs[i] = spec.Digest
	}
}

// bootInvariants holds the values that no boot of any version may change. Cash, peak equity and the
// day's baseline are relative to the capital, because a change of capital moves them all by the
// same amount.
type bootInvariants struct {
	Position                               core.Position
	Order, Fallback, Halted                string
	Gain, Peak, DayStart, Realized, Burned fixed.Value
	Quarantine                             core.Quarantine
	Flattened                              bool
}

func bootInvariantsOf(s *core.State) bootInvariants {
	c := bootInvariants{
		Position:   s.Position,
		Halted:     s.Halted,
		Quarantine: s.Quarantine,
		Flattened:  s.Latch.Flattened,
		Realized:   s.RealizedPnL,
		Burned:     s.Burned,
		Gain:       s.Cash - s.Capital,
		Peak:       s.Peak - s.Capital,
		DayStart:   s.DayStart.Equity - s.Capital,
	}
	// The count of clean ticks is ignored, because it changes without new books being written.
	c.Quarantine.Clean = 0
	// These are no money, and another version may not know them.
	c.Position.ExtraTicks = 0
	c.Position.SkippedTicks = 0
	c.Position.Missing = core.Shortfall{}
	c.Position.StopRetryGap = 0
	if s.Open != nil {
		c.Order = s.Open.ID
	}
	if s.Fallback != nil {
		c.Fallback = s.Fallback.ID
	}
	return c
}

// checkOpeningBooks returns an error if the books in a boot record differ from closing, the books just
// before that boot.
func (r *Replayer) checkOpeningBooks(boot *ledger.Record, closing bootInvariants) error {
	if opening := bootInvariantsOf(&r.State); opening != closing {
		return &DivergedError{boot.Seq, "opening books", fmt.Sprintf("%+v", closing), fmt.Sprintf("%+v", opening)}
	}
	return nil
}
