package records

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file is the edge between what other releases have stored and today's types. Besides the audit,
// it is the only one that names a logic version.

const (
	// booksDerived is the version whose records state no books: see derived_books.go.
	booksDerived = 4
	// lastWithOldNames is the last version that has the members which rename replaces.
	lastWithOldNames = 7
	// firstWithMarkedIDs is the first version whose order IDs begin with core.OrderIDMark.
	firstWithMarkedIDs = 20
	// The boot records of these two versions show the kind of prices only by their Sources. The first has
	// no Prices, and the second calls recorded prices real.
	withoutPrices, withWrongPrices = 23, 24
	// lastWithHoldingCap is the last version that CapsHolding is true for.
	lastWithHoldingCap = 25
)

// ErrOtherFormat is wrapped by the error for a record that another release has written in a format that
// this one can't decode. Any other decoding error is damage or a bug, and no reader may ignore it.
var ErrOtherFormat = errors.New("another release has written it in another format")

// upgrade gives a record of any release the form that this release writes, or returns why it can't. It
// must see the records in order, from the first one or from a snapshot.
func (d *Decoder) upgrade(r *Record) error {
	if !r.Converted() {
		return nil
	}
	err := rename(r)
	if err == nil && d.boot.LogicVersion == booksDerived {
		err = d.derivation.addBooks(r)
	}
	if err != nil {
		return fmt.Errorf("record %d: %s of logic version %d: %w", r.Seq, r.Kind, d.boot.LogicVersion, err)
	}
	return nil
}

// Converted reports whether Body may differ from the stored record, because its release had other
// members.
func (r *Record) Converted() bool {
	boot := r.Boot()
	return boot != nil && boot.LogicVersion >= booksDerived && boot.LogicVersion <= lastWithOldNames
}

// rename gives the members of a record today's names. No text in the record can match a name, because
// its quotes are escaped.
func rename(r *Record) error {
	r.Body = bytes.ReplaceAll(r.Body, []byte(`"ticket":`), []byte(`"resend_token":`))
	// A second member "latch" is merged with this one.
	r.Body = bytes.ReplaceAll(r.Body, []byte(`"selling":true`), []byte(`"latch":{"flattened":true}`))
	r.books = nil
	if r.Kind != ledger.KindCommand {
		return nil
	}
	var old struct {
		Acknowledge, Halt                    string
		Flatten, Release, Pause, Sell, Local bool
	}
	if err := json.Unmarshal(r.Body, &old); err != nil {
		return err
	}
	c := core.Command{Incidents: old.Acknowledge, OperatorFlatten: old.Flatten}
	switch {
	case old.Release || old.Acknowledge != "":
		c.Control = controlcmd.Resume
	case old.Sell:
		c.Control = controlcmd.Flatten
	case old.Pause:
		c.Control = controlcmd.Pause
	case old.Local && old.Halt != "":
		c.Control = controlcmd.Halt
	case !old.Flatten:
		return nil
	}
	added, err := core.Encode(c)
	if err != nil {
		return err
	}
	end := len(r.withoutBooks()) - len("}")
	r.Body = slices.Concat(r.Body[:end], []byte(","), added[1:len(added)-1], r.Body[end:])
	r.books = nil
	return nil
}

// OrderID returns the client order ID of the intent in a record that was read from a folder.
func (r *Record) OrderID() string {
	leaf := ledger.LeafOf(r.Raw.Line)
	if boot := r.Boot(); boot != nil && boot.LogicVersion < firstWithMarkedIDs {
		return hex.EncodeToString(leaf[:16])
	}
	return core.OrderID(leaf)
}

// CapsHolding reports whether the release of a boot record gave a manifest without a holding limit the
// highest limit that a manifest can set.
func CapsHolding(b *core.Boot) bool { return b.LogicVersion <= lastWithHoldingCap }

// correctPrices sets the kind of prices in a boot record whose release did not state it correctly.
func correctPrices(b *core.Boot) {
	if b.Mode != "paper" || b.LogicVersion != withoutPrices && b.LogicVersion != withWrongPrices {
		return
	}
	b.Prices = "simulated"
	if b.Sources != "" { // Only sources that are polled over a network have left a digest.
		b.Prices = "real"
	}
}

// StableBoot returns the members of a boot record that a daemon may rely on, whichever release has
// written it. It fails if the books of that release can be neither read nor derived, because a daemon
// would then find no position although one is held.
func StableBoot(rec *ledger.Record) (*core.Boot, error) {
	var b struct {
		Rules                              int
		Name, Mode, Market, Secret, Config string
		PodUID                             string `json:"pod_uid"`
		KeyDigest                          string `json:"key_digest"`
		LeaseMS                            int64  `json:"lease_ms"`
		Torn                               int64
		Restored                           bool
		Archive, Sources, Prices           string
		Specs                              []core.Spec
	}
	body := rec.Body()
	if err := json.Unmarshal(body, &b); err != nil {
		return nil, fmt.Errorf("record %d: %s: %w", rec.Seq, rec.Kind, err)
	}
	if b.Rules != core.LogicVersion && b.Rules != booksDerived && core.StatedBooks(body) == nil {
		return nil, fmt.Errorf("boot record %d of logic version %d: expected it to state the books, found none; "+
			"close its position with the taud that wrote it, and start a new ledger", rec.Seq, b.Rules)
	}
	boot := &core.Boot{
		LogicVersion: b.Rules,
		Name:         b.Name,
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
	correctPrices(boot)
	boot.Params.Strategy.Kind = strategyKind(body)
	boot.Params.OwnerRules = ownerRules(body)
	addLimits(boot, body)
	return boot, nil
}

// addLimits copies the limits with which an edit is compared from a boot record of another version.
// They stay zero if that version has another format for them.
func addLimits(boot *core.Boot, body []byte) {
	var b struct {
		IntervalMS int64 `json:"interval_ms"`
		Params     struct {
			Risk          guard.RiskLimits
			CooldownTicks uint64 `json:"cooldown_ticks"`
		}
	}
	if json.Unmarshal(body, &b) == nil {
		boot.IntervalMS = b.IntervalMS
		boot.Params.Risk = b.Params.Risk
		boot.Params.CooldownTicks = b.Params.CooldownTicks
	}
}

// ownerRules returns the risk rules in a boot record of another version, or nil if they can't be
// read. An open position keeps them if this version refuses the configured ones. It would otherwise
// lose the rules that sell it.
func ownerRules(body []byte) []rules.Rule {
	var b struct {
		Params struct {
			OwnerRules []rules.Rule `json:"owner_rules"`
		}
	}
	if json.Unmarshal(body, &b) != nil {
		return nil
	}
	return b.Params.OwnerRules
}

// strategyKind returns the kind of strategy in a boot record of another version. Its parameters may have
// any format. If they can't be read, the kind is "unknown", because an empty one is the built-in signal.
func strategyKind(body []byte) string {
	var b struct {
		Params struct{ Strategy struct{ Kind string } }
	}
	if json.Unmarshal(body, &b) != nil {
		return "unknown"
	}
	return b.Params.Strategy.Kind
}
