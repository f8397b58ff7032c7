package core

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the bodies of the ledger's records. They are encoded from structs alone, as
// encoding/json does it. So the same values always give the same bytes.

// Rules is the version of the decision rules and record formats. Raise it with every change after
// which an existing ledger would replay to other bytes.
const Rules = 1

// Boot is the body of a boot record: it says what the process runs. With it, a ledger can be
// replayed without anything else.
type Boot struct {
	// Version of the daemon.
	Version string `json:"version"`
	// Rules is the daemon's [Rules]. A record without it has version 0.
	Rules int `json:"rules"`
	// Name is the agent's name. PodUID is empty outside Kubernetes. BootID is random.
	Name   string `json:"name"`
	PodUID string `json:"pod_uid,omitempty"`
	BootID string `json:"boot_id"`
	// LeaseMS is the duration of the lease in milliseconds, 0 outside Kubernetes. The next daemon
	// waits for no less time, whatever somebody wrote into the Lease.
	LeaseMS int64 `json:"lease_ms,omitzero"`
	// Mode: paper or live.
	Mode string `json:"mode"`
	// Market is where the ledger's position is held; empty on paper. A ledger is of one market.
	Market string `json:"market,omitempty"`
	// Config is the digest of the configuration file. Params are the part of it that core decides
	// by.
	Config string `json:"config"`
	Params Params `json:"params"`
	// Engine names the kernel's engine and its version. Binary is the digest of the Tau binary, if
	// one runs. If it has not started, Engine is "none", and the same process writes another boot
	// record when it has. Specs are in the order of package contract.
	Engine string               `json:"engine"`
	Binary string               `json:"binary,omitempty"`
	Specs  [contract.Count]Spec `json:"specs"`
	// Baseline is the venue's balance at this boot. ApplyBoot defines when it counts.
	Baseline Account `json:"baseline"`
	// Torn is the size in bytes of the torn tail that this boot cut off. Kept is the file that
	// holds it.
	Torn int64  `json:"torn,omitempty"`
	Kept string `json:"torn_kept,omitempty"`
}

// Spec is one spec that a boot runs: its file name, the digest of its bytes ("sha256:" and hex),
// and the bytes.
type Spec struct {
	Name   string `json:"name"`
	Digest string `json:"digest"`
	Text   string `json:"text"`
}

// ApplyBoot returns the state after a boot.
//
// The venue's balance becomes the starting equity while the peak of equity is 0 or less, and
// nothing is held or ordered. That covers the first boot, and a restart after a late deposit. No
// other restart resets the loss limits.
//
// If any spec changed, all specs start from their initial states, and so do echo and cooldown. The
// kernel then does not believe that a position is held, so a held position is sold. If the
// configuration changed, the signal starts with empty windows.
func ApplyBoot(s State, b *Boot) State {
	if s.Peak <= 0 && s.Position.Qty == 0 && s.Open == nil && b.Baseline.Err == "" {
		funds := b.Baseline.Quote
		s.Cash, s.Peak, s.DayStart.Equity, s.DayStart.Last = funds, funds, funds, funds
	}
	var specs [contract.Count]string
	for i := range specs {
		specs[i] = b.Specs[i].Digest
	}
	if s.Specs != specs {
		s.Kernel, s.Words = contract.KernelOutputs{}, Words{}
		s.Echo, s.Cooldown, s.LateAnomaly = guard.Echo{}, guard.Cooldown{}, false
	}
	if s.Config != b.Config {
		s.Signal = signal.State{}
	}
	s.Config, s.Specs = b.Config, specs
	s.EverFresh = s.Position.Qty > 0
	s.LastMedian = 0 // the market moved while nobody looked
	return s
}

// Tick is the body of a tick record.
type Tick struct {
	// Tick is the tick's number, from 1.
	Tick uint64 `json:"tick"`
	// Obs is what was observed, and Facts are what was known before the kernel ran.
	Obs   *Observation `json:"obs"`
	Facts *Facts       `json:"facts"`
	// Monitors are the outputs of 01 to 08. In and Out are the kernel's inputs and outputs. All are
	// strings of 0 and 1. NoVerdict says instead which verdict is missing, and why.
	Monitors  []string `json:"monitors,omitempty"`
	In        string   `json:"in,omitempty"`
	Out       string   `json:"out,omitempty"`
	NoVerdict string   `json:"no_verdict,omitempty"`
	// Disagreement: the verdict is missing because two engines gave different answers.
	Disagreement bool `json:"disagreement,omitempty"`
	// Health of the tick.
	Healthy    bool       `json:"healthy"`
	Anomalies  []Anomaly  `json:"anomalies,omitempty"`
	Quarantine Quarantine `json:"quarantine"`
	// Position is held at the tick. Exit says why a sell is owed.
	Position fixed.Value `json:"position"`
	Exit     string      `json:"exit,omitempty"`
	// Act is the intent. It leaves the process once this record is durable.
	Act    *Action `json:"act,omitempty"`
	Cancel string  `json:"cancel,omitempty"`
	Denied string  `json:"refused,omitempty"`
}

// NewTick returns the record of a tick. next is the state after the tick.
func NewTick(o *Observation, v *Verdicts, next *State, d *Decision) Tick {
	t := Tick{
		Tick: next.Tick, Obs: o, Facts: &d.Facts, NoVerdict: v.Err, Disagreement: v.Disagreement, Healthy: d.Healthy, Anomalies: d.Anomalies,
		Quarantine: next.Quarantine, Position: next.Position.Qty, Exit: next.Exit, Act: d.Action, Cancel: d.Cancel, Denied: d.Denied,
	}
	if v.Err == "" {
		t.In, t.Out = v.In.Bits(), v.Out.Bits()
		t.Monitors = make([]string, contract.Supporting)
		for id, bits := range v.Monitors {
			t.Monitors[id] = contract.ID(id).Text(bits)
		}
	}
	return t
}

// Outputs returns the kernel's outputs, or an error if there is no verdict.
func (t *Tick) Outputs() (contract.KernelOutputs, error) {
	if t.NoVerdict != "" {
		return contract.KernelOutputs{}, fmt.Errorf("tick %d has no verdict: %s", t.Tick, t.NoVerdict)
	}
	return contract.ParseKernelOutputs(t.Out)
}

// Command is the body of a command record: a command of the operator or a request of a person.
type Command struct {
	// Incident names the quarantine to release; empty if that did not change.
	Incident string `json:"acknowledge,omitempty"`
	// Flatten says whether the position is to be sold, and nothing to be taken on.
	Flatten bool `json:"flatten"`
	// Halt says why the ticking is to end; empty if nobody ordered that.
	Halt string `json:"halt,omitempty"`
	// Release ends a halt or a sale that a person ordered.
	Release bool `json:"release,omitempty"`
	// Sell: a person ordered to sell the position, and to buy nothing until a release.
	Sell bool `json:"sell,omitempty"`
	// Local: the command came from a person on the daemon's machine, not from the operator. Such a
	// halt survives a restart.
	Local bool `json:"local,omitempty"`
	// WriteOff is the part of the position that the release gives up: see writeoff.go.
	WriteOff Fill `json:"write_off,omitzero"`
}

// ApplyCommand returns the state after a command. Incident and Flatten take effect with the next
// tick's observation.
func ApplyCommand(s State, c *Command) State {
	if c.Local && c.Halt != "" {
		s.Halted = c.Halt
	}
	s.Selling = s.Selling || c.Sell
	if c.Release {
		s.Halted, s.Selling = "", false
	}
	if c.WriteOff.Qty != 0 {
		return s.writeOff(c.WriteOff)
	}
	return s
}

// Snapshot is the body of a snapshot record: the core's whole state.
type Snapshot struct {
	// Boot is the sequence number of the boot record in force.
	Boot  uint64 `json:"boot"`
	State State  `json:"state"`
}

// Shutdown is the body of a shutdown record.
type Shutdown struct {
	// Reason of the end, in a few words.
	Reason string `json:"reason"`
	// Position is kept.
	Position fixed.Value `json:"position"`
	// Reconciling says what the venue had not answered yet, as in an Observation.
	Reconciling string `json:"asking,omitempty"`
}

// Encode returns the body's bytes. What is decoded from them encodes to the same bytes again.
func Encode(body any) ([]byte, error) {
	switch b := body.(type) {
	case Tick:
		return b.Append(nil), nil
	case Outcome:
		o := make(object, 0, 512)
		o.outcome(&b)
		return o, nil
	}
	b, err := json.Marshal(body)
	if err != nil {
		return nil, fmt.Errorf("encode %T: %w", body, err)
	}
	return plainReplacement(b), nil
}

// plainReplacement undoes one escape of encoding/json: it writes the replacement character as it
// is. A venue or a source may send bytes that are not UTF-8, and encoding/json escapes their
// replacement only the first time. Without this, a replay would give other bytes.
func plainReplacement(b []byte) []byte {
	escaped := []byte(`\ufffd`)
	if !bytes.Contains(b, escaped) {
		return b
	}
	out := make([]byte, 0, len(b))
	for len(b) > 0 {
		n := 1
		switch {
		case bytes.HasPrefix(b, escaped):
			out, b = append(out, "\uFFFD"...), b[len(escaped):]
			continue
		case b[0] == '\\':
			n = 2 // an escaped backslash before the letters is no escape of them
		}
		out, b = append(out, b[:n]...), b[n:]
	}
	return out
}
