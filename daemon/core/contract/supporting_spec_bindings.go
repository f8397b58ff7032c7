package contract

import (
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/tau"
)

// ID names one of the specs that run in a tick.
type ID int

// These are the specs of a tick, in the fixed order that records use. A cross-check recomputes a
// guard's bit independently, to detect a faulty guard.
const (
	// ProfitCrossCheck is spec 01, which checks that the profit is above the minimum.
	ProfitCrossCheck ID = iota
	// FreshnessCrossCheck is spec 02, which checks that enough recent prices agree.
	FreshnessCrossCheck
	// EchoCrossCheck is spec 03, which recomputes whether the failure echo is on.
	EchoCrossCheck
	// InvariantMonitor is spec 04, which checks that the kernel maintains its invariants.
	InvariantMonitor
	// LivenessMonitor is spec 05, which reports a position that is held too long without progress.
	LivenessMonitor
	// CooldownCrossCheck is spec 06, which checks that the cooldown after a sell has ended.
	CooldownCrossCheck
	// EntryAdapter is spec 07, which derives the kernel's conditions for buying.
	EntryAdapter
	// ExitAdapter is spec 08, which derives the kernel's conditions for selling.
	ExitAdapter
	// Kernel makes the trading decision. Its file name is configurable.
	Kernel
	// Count is the number of all specs.
	Count
	// Supporting is the number of supporting specs: all but the kernel.
	Supporting = Kernel
)

// These are the widths, in bits, of the numbers that specs read.
const (
	holdBits  = 6
	limitBits = 10
)

// streams lists a supporting spec's inputs and outputs.
type streams struct {
	file            string
	inputs, outputs []tau.Port
}

var supporting = [Supporting]streams{
	ProfitCrossCheck: {"01_profit_witness.tau", numbers("profit.in", "minimum.in"), bools("profit_ok.out")},
	FreshnessCrossCheck: {"02_freshness_witness.tau", numbers("quorum.in", "min_quorum.in", "age.in", "max_age.in"),
		bools("fresh.out")},
	EchoCrossCheck: {"03_failure_echo_kill_switch.tau",
		append(bools("anomaly_now.in", "anomaly_late.in"), digits("hold", holdBits)...), bools("echo.out")},
	InvariantMonitor: {
		"04_invariant_monitor_pack.tau",
		bools("buy.in", "sell.in", "state.in", "nonce.in", "profit.in", "burn.in", "fresh.in", "guard.in", "echo.in",
			"long_hold.in", "hold_expired.in"),
		bools("exclusive.out", "fresh_exec.out", "burn_profit.out", "nonce_ok.out", "timeout_exit.out",
			"fresh_exit.out", "echo_exit.out", "all.out"),
	},
	LivenessMonitor: {"05_liveness_monitor.tau",
		append(bools("held.in", "progress.in", "owed.in"), digits("limit", limitBits)...), bools("stalled.out")},
	CooldownCrossCheck: {"06_rate_limiter_cooldown.tau", append(bools("sold.in"), digits("ticks", limitBits)...),
		bools("allow.out")},
	EntryAdapter: {
		"07_entry_adapter.tau",
		bools("fresh.in", "volume_high.in", "holding.in", "trend_up.in", "below_band.in", "cooldown_ok.in",
			"risk_ok.in", "quarantined.in", "open_intent.in"),
		bools("volume.out", "trend.out", "entry_price.out"),
	},
	ExitAdapter: {
		"08_exit_adapter.tau",
		bools("holding.in", "above_target.in", "risk_breached.in", "entry_price.in", "profit_ok.in", "fresh.in",
			"position.in", "echo.in", "quarantined.in"),
		bools("price.out", "profit_guard.out", "failure_echo.out"),
	},
}

// bools declares a one-bit input or output of a spec for each file name.
func bools(files ...string) []tau.Port {
	var p []tau.Port
	for _, f := range files {
		p = append(p, tau.Port{File: f})
	}
	return p
}

// numbers declares a 64-bit input or output of a spec for each file name.
func numbers(files ...string) []tau.Port {
	p := bools(files...)
	for i := range p {
		p[i].Bits = 64
	}
	return p
}

// digits declares a number as one spec input for each of its bits, least significant first.
func digits(name string, width int) []tau.Port {
	var p []tau.Port
	for i := range width {
		p = append(p, tau.Port{File: name + "_b" + strconv.Itoa(i) + ".in"})
	}
	return p
}

// File returns the file name of a supporting spec.
func (id ID) File() string { return supporting[id].file }

// String returns the number of a supporting spec, 01 to 08, and "kernel" for the kernel.
func (id ID) String() string {
	if id == Kernel {
		return "kernel"
	}
	return supporting[id].file[:2]
}

// Width returns the number of a supporting spec's outputs.
func (id ID) Width() int { return len(supporting[id].outputs) }

// Output returns the name of a supporting spec's output i, such as "fresh_exit".
func (id ID) Output(i int) string {
	f := supporting[id].outputs[i].File
	return f[:len(f)-len(".out")]
}

// Bits are the outputs of a supporting spec, the first one in the lowest bit. After its
// outputs, spec 04 has a bit for each added invariant, which is 1 if that invariant fails.
type Bits uint32

// Has reports whether output i is 1.
func (b Bits) Has(i int) bool { return b>>i&1 == 1 }

// Text returns the outputs as a string of 0 and 1, in the contract's order. Records hold this form.
func (id ID) Text(b Bits) string { return texts[id][b&(1<<id.Width()-1)] }

// texts caches the text of every possible output, because every tick record needs one per spec.
var texts = func() (all [Supporting][]string) {
	for id := range all {
		width := len(supporting[id].outputs)
		for b := range 1 << width {
			s := make([]byte, width)
			for i := range s {
				s[i] = '0' + byte(b>>i&1)
			}
			all[id] = append(all[id], string(s))
		}
	}
	return all
}()

// Binding converts between the daemon's order of a spec's inputs and outputs, and the order in
// which the spec declares them. It is not safe for concurrent use.
type Binding struct {
	wiring *tau.Wiring
	out    []uint64
	added  []invariant // only for spec 04
}

// Bind matches the inputs and outputs that a spec declares with those that the daemon expects, and
// returns an error if they differ.
func (id ID) Bind(info tau.Info) (*Binding, error) {
	w, err := tau.Wire(info, supporting[id].inputs, supporting[id].outputs)
	if err != nil {
		return nil, err
	}
	b := &Binding{wiring: w, out: make([]uint64, id.Width())}
	if id == InvariantMonitor {
		b.added = addedInvariants(info, w)
	}
	return b, nil
}

// Encode copies the input values from in to dst, in the order in which the spec declares them.
func (b *Binding) Encode(in, dst []uint64) { b.wiring.Encode(in, dst) }

// Decode packs the spec's output values into Bits. It returns an error if they are malformed.
func (b *Binding) Decode(src []uint64) (Bits, error) {
	if err := b.wiring.Decode(src, b.out); err != nil {
		return 0, err
	}
	out := b.failedAdded(src)
	for i, v := range b.out {
		out |= Bits(v) << i
	}
	return out, nil
}
