package contract

import (
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/tau"
)

// KernelInputs are the bits that the kernel reads at a tick.
type KernelInputs struct {
	// PriceHigh means "the price is not low enough to buy" while flat. With an open position it
	// means "above the target, or the risk guard requires an exit".
	PriceHigh bool
	// VolumeFresh is set if prices are fresh, and volume is high or a position is open. The kernel
	// exits when it is false.
	VolumeFresh bool
	// TrendUp is set if the trend is up, and nothing blocks an entry. The kernel reads it for
	// entries only.
	TrendUp bool
	// ProfitGuard is set if selling now would realize a profit after all costs, prices are fresh,
	// and the failure echo is off.
	ProfitGuard bool
	// FailureEcho is set if there was a recent anomaly, or the agent is quarantined.
	FailureEcho bool
	// HoldExpired is set if the maximum holding time is reached. A kernel with its own timer does
	// not read it.
	HoldExpired bool
}

// KernelOutputs are the kernel's raw output bits of a tick.
type KernelOutputs struct {
	State, Buy, Sell, Holding, Lock, OracleFresh               bool
	TimerB0, TimerB1, Nonce, EntryPrice                        bool
	Profit, Burn, HasBurned, Progress                          bool
	ObsActionExcl, ObsFreshExec, ObsBurnProfit, ObsNonceEffect bool
}

// Expired reports whether the kernel's two-bit timer has run out. The kernel then exits at the next
// tick.
func (o *KernelOutputs) Expired() bool { return o.TimerB0 && o.TimerB1 }

// kernelInputs and kernelOutputs name the kernel's input and output streams, in the order in which
// ledger records list their bits.
var (
	kernelInputs = []struct {
		port tau.Port
		get  func(*KernelInputs) *bool
	}{
		{tau.Port{File: "price.in"}, func(i *KernelInputs) *bool { return &i.PriceHigh }},
		{tau.Port{File: "volume.in"}, func(i *KernelInputs) *bool { return &i.VolumeFresh }},
		{tau.Port{File: "trend.in"}, func(i *KernelInputs) *bool { return &i.TrendUp }},
		{tau.Port{File: "profit_guard.in"}, func(i *KernelInputs) *bool { return &i.ProfitGuard }},
		{tau.Port{File: "failure_echo.in"}, func(i *KernelInputs) *bool { return &i.FailureEcho }},
		{tau.Port{File: "hold_expired.in", Optional: true}, func(i *KernelInputs) *bool { return &i.HoldExpired }},
	}
	kernelOutputs = []struct {
		port tau.Port
		get  func(*KernelOutputs) *bool
	}{
		{tau.Port{File: "state.out"}, func(o *KernelOutputs) *bool { return &o.State }},
		{tau.Port{File: "buy_signal.out"}, func(o *KernelOutputs) *bool { return &o.Buy }},
		{tau.Port{File: "sell_signal.out"}, func(o *KernelOutputs) *bool { return &o.Sell }},
		{tau.Port{File: "holding.out"}, func(o *KernelOutputs) *bool { return &o.Holding }},
		{tau.Port{File: "lock.out"}, func(o *KernelOutputs) *bool { return &o.Lock }},
		{tau.Port{File: "oracle_fresh.out"}, func(o *KernelOutputs) *bool { return &o.OracleFresh }},
		{tau.Port{File: "timer_b0.out"}, func(o *KernelOutputs) *bool { return &o.TimerB0 }},
		{tau.Port{File: "timer_b1.out"}, func(o *KernelOutputs) *bool { return &o.TimerB1 }},
		{tau.Port{File: "nonce.out"}, func(o *KernelOutputs) *bool { return &o.Nonce }},
		{tau.Port{File: "entry_price.out"}, func(o *KernelOutputs) *bool { return &o.EntryPrice }},
		{tau.Port{File: "profit.out"}, func(o *KernelOutputs) *bool { return &o.Profit }},
		{tau.Port{File: "burn_event.out"}, func(o *KernelOutputs) *bool { return &o.Burn }},
		{tau.Port{File: "has_burned.out"}, func(o *KernelOutputs) *bool { return &o.HasBurned }},
		{tau.Port{File: "progress_flag.out"}, func(o *KernelOutputs) *bool { return &o.Progress }},
		{tau.Port{File: "obs_action_excl.out"}, func(o *KernelOutputs) *bool { return &o.ObsActionExcl }},
		{tau.Port{File: "obs_fresh_exec.out"}, func(o *KernelOutputs) *bool { return &o.ObsFreshExec }},
		{tau.Port{File: "obs_burn_profit.out"}, func(o *KernelOutputs) *bool { return &o.ObsBurnProfit }},
		{tau.Port{File: "obs_nonce_effect.out"}, func(o *KernelOutputs) *bool { return &o.ObsNonceEffect }},
	}
)

// holdExpiredAt is the index of HoldExpired among the inputs.
const holdExpiredAt = 5

// KernelBinding converts between the daemon's structs and the order in which a kernel declares its
// inputs and outputs. It is not safe for concurrent use.
type KernelBinding struct {
	wiring  *tau.Wiring
	in, out []uint64
}

// BindKernel matches the inputs and outputs that a kernel declares with those that the daemon
// expects, and returns an error if they differ. The input hold_expired.in may be missing: such a
// kernel times its position itself.
func BindKernel(info tau.Info) (*KernelBinding, error) {
	var in, out []tau.Port
	for _, i := range kernelInputs {
		in = append(in, i.port)
	}
	for _, o := range kernelOutputs {
		out = append(out, o.port)
	}
	w, err := tau.Wire(info, in, out)
	if err != nil {
		return nil, err
	}
	return &KernelBinding{wiring: w, in: make([]uint64, len(in)), out: make([]uint64, len(out))}, nil
}

// LongHold reports whether the kernel reads HoldExpired, instead of timing its position itself.
func (b *KernelBinding) LongHold() bool { return b.wiring.Has(holdExpiredAt) }

// Encode writes the inputs to dst in the spec's order. dst must have one element per input.
func (b *KernelBinding) Encode(in KernelInputs, dst []uint64) {
	for k := range kernelInputs {
		b.in[k] = bit(*kernelInputs[k].get(&in))
	}
	b.wiring.Encode(b.in, dst)
}

// Decode reads the spec's output values. A value that is neither 0 nor 1, or a wrong number of
// values, is an error that names the stream.
func (b *KernelBinding) Decode(src []uint64) (KernelOutputs, error) {
	if err := b.wiring.Decode(src, b.out); err != nil {
		return KernelOutputs{}, err
	}
	var o KernelOutputs
	for k := range kernelOutputs {
		*kernelOutputs[k].get(&o) = b.out[k] == 1
	}
	return o, nil
}

func bit(v bool) uint64 {
	if v {
		return 1
	}
	return 0
}

// Row packs the inputs into an integer, with the first field in the lowest bit.
func (i KernelInputs) Row() uint64 {
	return bit(i.PriceHigh) | bit(i.VolumeFresh)<<1 | bit(i.TrendUp)<<2 | bit(i.ProfitGuard)<<3 |
		bit(i.FailureEcho)<<4 | bit(i.HoldExpired)<<5
}

// Bits returns the inputs as a string of 0 and 1, in the order of the fields. Records hold this
// form.
func (i KernelInputs) Bits() string {
	s := make([]byte, len(kernelInputs))
	for k := range kernelInputs {
		s[k] = '0' + byte(bit(*kernelInputs[k].get(&i)))
	}
	return string(s)
}

// Bits returns the outputs as a string of 0 and 1, in the order of the fields. Records hold this
// form.
func (o KernelOutputs) Bits() string {
	s := make([]byte, len(kernelOutputs))
	for k := range kernelOutputs {
		s[k] = '0' + byte(bit(*kernelOutputs[k].get(&o)))
	}
	return string(s)
}

// Names returns the names of the streams that are 1, such as "volume trend".
func (i KernelInputs) Names() string {
	var names []string
	for _, stream := range kernelInputs {
		if *stream.get(&i) {
			names = append(names, strings.TrimSuffix(stream.port.File, ".in"))
		}
	}
	return strings.Join(names, " ")
}

// Names returns the names of the streams that are 1, such as "state holding lock".
func (o KernelOutputs) Names() string {
	var names []string
	for _, stream := range kernelOutputs {
		if *stream.get(&o) {
			names = append(names, strings.TrimSuffix(stream.port.File, ".out"))
		}
	}
	return strings.Join(names, " ")
}

// ParseKernelOutputs parses the format of KernelOutputs.Bits. It fails unless s has exactly one 0
// or 1 for each output.
func ParseKernelOutputs(s string) (KernelOutputs, error) {
	var o KernelOutputs
	if len(s) != len(kernelOutputs) {
		return o, fmt.Errorf("kernel outputs: expected %d bits, found %q", len(kernelOutputs), s)
	}
	for k := range kernelOutputs {
		if s[k] != '0' && s[k] != '1' {
			return KernelOutputs{}, fmt.Errorf("kernel outputs: expected 0 or 1 at place %d, found %q", k+1, s)
		}
		*kernelOutputs[k].get(&o) = s[k] == '1'
	}
	return o, nil
}

// ParseKernelInputs is the inverse of [KernelInputs.Bits]. It fails for any other text.
func ParseKernelInputs(s string) (KernelInputs, error) {
	var i KernelInputs
	for k := range min(len(s), len(kernelInputs)) {
		*kernelInputs[k].get(&i) = s[k] == '1'
	}
	if i.Bits() != s {
		return KernelInputs{}, fmt.Errorf("kernel inputs: expected %d bits, found %q", len(kernelInputs), s)
	}
	return i, nil
}

// MarshalText returns Bits, so that the outputs are a short string in JSON. It never fails.
func (o KernelOutputs) MarshalText() ([]byte, error) { return []byte(o.Bits()), nil }

// UnmarshalText is the inverse of MarshalText. It fails as [ParseKernelOutputs] does.
func (o *KernelOutputs) UnmarshalText(b []byte) (err error) {
	*o, err = ParseKernelOutputs(string(b))
	return err
}
