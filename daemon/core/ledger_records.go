package core

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the bodies of the ledger's records. They consist only of structs, encoded as by
// encoding/json, so equal values always produce equal bytes.

// LogicVersion is the version of the decision rules and record formats. Increment it with every change
// that makes an existing ledger replay to different bytes, and add the version's golden ledger: see
// books_format.go and CONTRIBUTING.md.
const LogicVersion = 27

// Boot is the body of a boot record. It describes everything that the process runs, so a ledger is
// all that a replay needs.
type Boot struct {
	// MS is the Unix time in milliseconds. It is stored in the record's header.
	MS int64 `json:"-"`
	// Version of the daemon.
	Version string `json:"version"`
	// LogicVersion is the daemon's [LogicVersion]. A record without it has version 0.
	LogicVersion int `json:"rules"`
	// Name is the agent's name. PodUID is empty outside Kubernetes. BootID is random.
	Name   string `json:"name"`
	PodUID string `json:"pod_uid,omitempty"`
	BootID string `json:"boot_id"`
	// LeaseMS is the lease duration in milliseconds, 0 outside Kubernetes. The next daemon waits at
	// least this long, even if the Lease was edited to show less.
	LeaseMS int64 `json:"lease_ms,omitzero"`
	// Mode is paper or live.
	Mode string `json:"mode"`
	// Prices is simulated or real in mode paper, and otherwise empty. A ledger has one kind of prices. A
	// backtest does not record it, nor did the releases up to 0.5.0.
	Prices string `json:"prices,omitempty"`
	// Market identifies where the position is held; empty on paper without spec.market. A ledger
	// covers one market.
	Market string `json:"market,omitempty"`
	// Symbol is spec.market, such as ETH/USD. It names the currencies in reports.
	Symbol string `json:"symbol,omitempty"`
	// IntervalMS is the time between two regular ticks. OnCloses is true if they follow the closes of
	// live candles, which lie at multiples of that time.
	IntervalMS int64 `json:"interval_ms,omitzero"`
	OnCloses   bool  `json:"on_closes,omitempty"`
	// Secret is the name of the Secret with an exchange's API key, which stands for the account.
	Secret string `json:"secret,omitempty"`
	// KeyDigest is the digest of that API key. No decision depends on it.
	KeyDigest string `json:"key_digest,omitempty"`
	// Sources is the digest of the price sources that were last accepted for this market, or "" if
	// they advance only with ticks. See watch.EditedSources.
	Sources string `json:"sources,omitempty"`
	// Oracle describes the price sources of this boot, for auditors. A backtest has none.
	Oracle Oracle `json:"oracle,omitzero"`
	// Config is the digest of the configuration file. Params is the part that affects decisions.
	Config string `json:"config"`
	Params Params `json:"params"`
	// Engine is the name and version of the kernel's engine. Binary is the digest of the Tau
	// binary, if one is used. Until the binary starts, Engine is "none"; the process writes another
	// boot record once it has. Specs is indexed by contract.ID.
	Engine string               `json:"engine"`
	Binary string               `json:"binary,omitempty"`
	Specs  [contract.Count]Spec `json:"specs"`
	// Baseline is the account's balance at this boot, for auditors. No decision depends on it.
	Baseline Account `json:"baseline"`
	// Torn is the size in bytes of the torn tail that this boot truncated. Kept is the file in
	// which the tail was saved.
	Torn int64  `json:"torn,omitempty"`
	Kept string `json:"torn_kept,omitempty"`
	// Archive names the Secret of the ledger's archive, if any. Restored is true if the earlier
	// records came from the archive, or if another daemon has held the Lease since they were
	// written. Records may then be missing, but every submitted buy is in the archive.
	Archive  string `json:"archive,omitempty"`
	Restored bool   `json:"restored,omitempty"`
	// EndsWait is why this boot ends the long that waits, or "": see entry_pending_long.go.
	EndsWait reason.Code `json:"ends_wait,omitempty"`
}

// Oracle is the list of price sources in a manifest. Digest changes with every edit of that list.
type Oracle struct {
	Digest  string        `json:"digest"`
	Sources []PriceSource `json:"sources"`
}

// PriceSource names a price source without its secrets.
type PriceSource struct {
	Name string `json:"name"`
	// Kind is exchange for an entry of oracle.exchanges, and otherwise the source's field, such as http.
	Kind string `json:"kind"`
	// Host is the host of its URL. It is empty if there is no URL, or if a Secret holds all of it.
	Host string `json:"host,omitempty"`
	// Feed is the ID of a feed, the address of a pool, or the name of a recorded series.
	Feed string `json:"feed,omitempty"`
}

// Spec is one spec that a boot runs: its file name, the digest of its bytes ("sha256:" and hex),
// and the bytes.
type Spec struct {
	Name   string `json:"name"`
	Digest string `json:"digest"`
	Text   string `json:"text"`
}

// SpecDigests returns the digest of each spec, as State.Specs has them.
func SpecDigests(specs [contract.Count]Spec) (digests [contract.Count]string) {
	for i := range specs {
		digests[i] = specs[i].Digest
	}
	return digests
}

// ApplyBoot returns the state after a boot.
//
// No boot resets a loss. For a change of capital, see capital_pnl.go.
//
// If any spec changed, all specs, the failure echo and the cooldown are reset. The kernel then
// considers itself flat, so an open position is sold. If the configuration changed, the signal's
// windows and the count of missed responses are cleared. After either change, the policy's verdict
// no longer applies.
func ApplyBoot(s State, b *Boot) State {
	s.applyCapital(b.Params.Capital)
	s.noteFirstStrategy(b)
	specs := SpecDigests(b.Specs)
	if s.Specs != specs || s.Config != b.Config {
		s.Policy = s.Policy.withoutVerdict()
	}
	if s.Specs != specs {
		s.Kernel = contract.KernelOutputs{}
		s.Words = Words{}
		s.Echo = guard.Echo{}
		s.Cooldown = guard.Cooldown{}
		s.CooldownRest = 0
		s.LateAnomaly = false
	}
	if s.Config != b.Config {
		s.Signal = signal.State{}
		s.Strategy.Silent = 0 // the silence of another strategy, or under another limit, must not sell
		s.restartCountdowns(&b.Params)
	}
	s.SetInterval(b.IntervalMS, b.OnCloses)
	// An edit may have lengthened a cooldown that has only just begun. None follows an unfilled buy.
	if s.CooldownRest > 0 && !s.CooldownConverted {
		s.CooldownRest = max(s.CooldownRest, s.Cooldown.Left+1)
	}
	s.Config = b.Config
	s.Specs = specs
	s.Request = nil
	s.DeniedUntil = 0
	s.Strategy.StartedMS = 0
	if b.OnCloses {
		s.Strategy.StartedMS = b.MS
	}
	s.endLong(b.EndsWait)
	return s
}

// restartCountdowns applies the newly configured length to a cooldown or failure echo that began in
// the last tick. The cross-check specs read the length only at the next tick, and would otherwise
// disagree.
func (s *State) restartCountdowns(p *Params) {
	if s.Kernel.Sell {
		s.Cooldown.Left = p.CooldownTicks
	}
	if s.LateAnomaly {
		s.Echo.Left = p.FailHoldTicks
	}
}

// Tick is the body of a tick record.
type Tick struct {
	// Tick is the tick's number, from 1.
	Tick uint64 `json:"tick"`
	// Obs is the observation, and Facts is what was computed from it before the kernel ran.
	Obs   *Observation `json:"obs"`
	Facts *Facts       `json:"facts"`
	// Monitors holds the outputs of specs 01 to 08. In and Out are the kernel's inputs and outputs.
	// All are strings of 0 and 1. If a verdict is missing, they are empty and NoVerdict holds the
	// reason.
	Monitors  []string `json:"monitors,omitempty"`
	In        string   `json:"in,omitempty"`
	Out       string   `json:"out,omitempty"`
	NoVerdict string   `json:"no_verdict,omitempty"`
	// Disagreement is true if the verdict is missing because two engines disagreed.
	Disagreement bool `json:"disagreement,omitempty"`
	// Health of the tick.
	Healthy    bool       `json:"healthy"`
	Anomalies  []Anomaly  `json:"anomalies,omitempty"`
	Quarantine Quarantine `json:"quarantine,omitzero"`
	// Position is the quantity held at the tick. Exit is the reason for a pending exit.
	Position fixed.Value `json:"position"`
	Exit     reason.Code `json:"exit,omitempty"`
	// Act is the intent. It is submitted once this record is durable. Cancel is an order's ID.
	Act    *Action `json:"act,omitempty"`
	Cancel string  `json:"cancel,omitempty"`
	// Change is as in Decision.
	Change *Action `json:"change,omitempty"`
	// Denied is why a wanted order was not submitted, and Blocked is why buying was not allowed.
	Denied  reason.Code `json:"denied,omitempty"`
	Blocked reason.Code `json:"blocked,omitempty"`
	// Request is the buy that waits for approval after the tick.
	Request *BuyRequest `json:"request,omitempty"`
	// Stop and Target are the strategy's stop and target prices after the tick. They are recorded
	// only for a pushed proposal or an approval, so that the reply to its sender can show them.
	Stop   fixed.Value `json:"stop,omitzero"`
	Target fixed.Value `json:"target,omitzero"`
}

// NewTick returns the record of a tick. next is the state after the tick.
func NewTick(o *Observation, v *Verdicts, next *State, d *Decision) Tick {
	t := Tick{
		Tick:         next.Tick,
		Obs:          o,
		Facts:        &d.Facts,
		NoVerdict:    v.Err,
		Disagreement: v.Disagreement,
		Healthy:      d.Healthy,
		Anomalies:    d.Anomalies,
		Quarantine:   next.Quarantine,
		Position:     next.Position.Qty,
		Exit:         next.Exit,
		Act:          d.Action,
		Cancel:       d.Cancel,
		Change:       d.Change,
		Denied:       d.Denied,
		Blocked:      d.Blocked,
		Request:      next.Request,
	}
	if next.Holds() && (len(o.Pushed) > 0 || d.Facts.Approved != "") {
		t.Stop = next.Strategy.Stop
		t.Target = next.Strategy.Target
	}
	if v.Err == "" {
		t.In = v.In.Bits()
		t.Out = v.Out.Bits()
		t.Monitors = make([]string, contract.Supporting)
		for id, bits := range v.Monitors {
			t.Monitors[id] = contract.ID(id).Text(bits)
		}
	}
	return t
}

// Outputs returns the kernel's outputs, or an error if there is no verdict or t.Out is malformed.
func (t *Tick) Outputs() (contract.KernelOutputs, error) {
	if t.NoVerdict != "" {
		return contract.KernelOutputs{}, fmt.Errorf("tick %d has no verdict: %s", t.Tick, t.NoVerdict)
	}
	return contract.ParseKernelOutputs(t.Out)
}

// Command is the body of a command record: an operator command, a manual request, or a change of
// the RiskPolicy.
type Command struct {
	// MS is the Unix time in milliseconds. It is stored in the record's header.
	MS int64 `json:"-"`
	// Control is the user's control command: see control_commands.go. It is empty in every other command.
	Control controlcmd.Name `json:"verb,omitempty"`
	// Incidents lists, with commas, the incidents that a resume or a write-off names.
	Incidents string `json:"incidents,omitempty"`
	// Halt is the reason for a halt by the user, the operator or the daemon itself.
	Halt string `json:"halt,omitempty"`
	// KeepShare is the share of the bought quantity that a reduce keeps, or 0 if it was refused.
	KeepShare fixed.Value `json:"hold,omitzero"`
	// OperatorFlatten is true while the operator orders the position closed, as before a deletion.
	OperatorFlatten bool `json:"operator_flatten,omitempty"`
	// Serial is the number of the annotation that delivered the control command, or 0.
	Serial int64 `json:"serial,omitzero"`
	// Unrecorded is true if the daemon has found an order that the ledger lacked, and OrderID is that
	// order's client order ID. The agent then pauses, or halts if Halt is set.
	Unrecorded bool   `json:"unrecorded,omitempty"`
	OrderID    string `json:"order_id,omitempty"`
	// Found is then the result of the trades that the ledger lacks, and FoundUntilMS the venue's Unix time of their
	// newest fill. Count has the trades whose loss a resume counts: see loss_unrecorded_trades.go.
	Found        UnrecordedTrades `json:"found,omitzero"`
	FoundUntilMS int64            `json:"found_until_ms,omitzero"`
	Count        UnrecordedTrades `json:"count,omitzero"`
	// Approval approves the open BuyRequest, and Denial drops it: see entry_approval.go.
	Approval *Approval `json:"approval,omitempty"`
	Denial   *Approval `json:"denial,omitempty"`
	// WriteOff is the missing or unsellable part of the position that a resume writes off: see
	// reconcile_write_off.go. For flatten --keep-coins it is the whole position, and Mark is the position's price
	// before the cap. Cancel is the ID of the exchange stop that is cancelled first: see flatten_keep_coins.go.
	WriteOff Fill        `json:"write_off,omitzero"`
	Mark     fixed.Value `json:"mark,omitzero"`
	Cancel   string      `json:"cancel,omitempty"`
	// Split is true if the daemon keeps the coins by itself: see reconcile_unlisted_change.go.
	Split bool `json:"split,omitempty"`
	// Policy replaces the policy in force: see risk_policy.go. It is nil if that is unchanged.
	Policy *Policy `json:"policy,omitempty"`
	// Violation describes, for PolicyViolated, which settings are outside the policy.
	Violation string `json:"violation,omitempty"`
	// OpeningBalances sets the opening books of a new or restored ledger: see opening_balances.go. Lost identifies
	// the lost ledger that this one replaces, if its head is known.
	OpeningBalances *OpeningBalances `json:"opening,omitempty"`
	Lost            LostLedger       `json:"lost,omitzero"`
	// Adopt is a sell found at the venue, which becomes the open intent: see reconcile_unrecorded_sell.go.
	Adopt *Adoption `json:"adopt,omitempty"`
	// Correction replaces an order's estimated cost: see reconcile_estimated_cost.go.
	Correction *Correction `json:"correction,omitempty"`
}

// ApplyCommand returns the state after a command. The end of a quarantine and OperatorFlatten take
// effect with the next tick's observation.
func ApplyCommand(s State, c *Command) State {
	if c.OpeningBalances != nil {
		return c.OpeningBalances.apply(&s, c.MS)
	}
	if c.Correction != nil {
		return s.corrected(c.Correction)
	}
	if c.Adopt != nil {
		s.adopt(c.Adopt, c.MS)
		return s
	}
	if stop := s.Stop(); stop != nil && stop.ID == c.Cancel && c.Cancel != "" {
		s.cancelStop()
		return s
	}
	s.applyControl(c)
	s.UnrecordedLosses.note(c)
	s.countUnrecorded(c.Count)
	s.applyApproval(c)
	if c.Policy != nil {
		s.takePolicy(c.Policy)
	}
	s.endLong(s.stoppedBy()) // a resume may follow before the next tick
	if c.Halt != "" {
		s.endLong(reason.AgentStopped)
	}
	if c.KeepsCoins() {
		s.keepCoins(c)
	}
	if c.WriteOff.Qty != 0 {
		next := s.writeOff(c.WriteOff)
		next.NoteEvents(&s, c.MS)
		return next
	}
	return s
}

// Snapshot is the body of a snapshot record: the core's whole state.
type Snapshot struct {
	// Boot is the sequence number of the current boot record.
	Boot  uint64 `json:"boot"`
	State State  `json:"state"`
	// LastFilled is the ID of the last filled order, if the boot record has a KeyDigest. It
	// identifies the account after that order's records are pruned, and shows a restored
	// ledger which of the venue's orders it has booked. Core never reads it.
	LastFilled string `json:"last_filled,omitempty"`
	// FilledKey is the Key of that order's outcome.
	FilledKey string `json:"filled_key,omitempty"`
}

// Shutdown is the body of a shutdown record.
type Shutdown struct {
	// Reason is a short description of why the daemon stopped.
	Reason string `json:"reason"`
	// Position is the quantity still held.
	Position fixed.Value `json:"position"`
	// Reconciling describes the orders that were still unresolved, as in Observation.
	Reconciling string `json:"reconciling,omitempty"`
}

// Encode returns the JSON encoding of a record body. Decoding and re-encoding it yields the same
// bytes. It fails if encoding/json can't encode body.
func Encode(body any) ([]byte, error) { return Append(nil, body) }

// Append appends what Encode returns to dst, so that a caller can reuse one buffer. It fails as
// [Encode] does.
func Append(dst []byte, body any) ([]byte, error) {
	buf := bytes.NewBuffer(dst)
	if err := json.NewEncoder(buf).Encode(body); err != nil {
		return nil, fmt.Errorf("encode %T: %w", body, err)
	}
	b := buf.Bytes()
	return append(b[:len(dst)], unescapeReplacementChar(b[len(dst):len(b)-1])...), nil // without the encoder's newline
}

// unescapeReplacementChar unescapes U+FFFD in the output of encoding/json. A venue or a source may send
// invalid UTF-8, which encoding/json replaces with an escaped U+FFFD. It does not escape that
// character when it re-encodes the decoded string, so a replay would produce different bytes.
func unescapeReplacementChar(b []byte) []byte {
	escaped := []byte(`\ufffd`)
	if !bytes.Contains(b, escaped) {
		return b
	}
	out := make([]byte, 0, len(b))
	for len(b) > 0 {
		n := 1
		switch {
		case bytes.HasPrefix(b, escaped):
			out = append(out, "\uFFFD"...)
			b = b[len(escaped):]
			continue
		case b[0] == '\\':
			n = 2 // skip the whole escape, so that \\ufffd is left alone
		}
		out = append(out, b[:n]...)
		b = b[n:]
	}
	return out
}
