package contract_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/specs"
)

func engine(t *testing.T, file string) *tau.Embedded {
	t.Helper()
	src, err := specs.FS.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	e, err := tau.NewEmbedded(file, src)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// runner returns a function that runs a bundled spec by its contract.
func runner(t *testing.T, id contract.ID) func(in []uint64) string {
	t.Helper()
	e := engine(t, id.File())
	b, err := id.Bind(e.Info())
	if err != nil {
		t.Fatal(err)
	}
	return func(in []uint64) string {
		t.Helper()
		i := make([]uint64, len(e.Info().Inputs))
		out := make([]uint64, len(e.Info().Outputs))
		b.Encode(in, i)
		if err := e.Step(context.Background(), i, out); err != nil {
			t.Fatal(err)
		}
		bits, err := b.Decode(out)
		if err != nil {
			t.Fatal(err)
		}
		return id.Text(bits)
	}
}

// TestContractIsWhatTheBundledSpecsMean sets one input at a time, and reads the verdict by its
// place. It fails if inputs or outputs are in the wrong order.
func TestContractIsWhatTheBundledSpecsMean(t *testing.T) {
	type step struct {
		in   []uint64
		want string
	}
	echo := func(now, late bool) []uint64 {
		return contract.EchoInputs{AnomalyNow: now, AnomalyLate: late, HoldTicks: 2}.Append(nil)
	}
	live := func(held, progress, pending bool) []uint64 {
		return contract.LivenessInputs{Held: held, Progress: progress, ExitPending: pending, LimitTicks: 2}.Append(nil)
	}
	sold := func(sold bool) []uint64 { return contract.CooldownInputs{Sold: sold, Ticks: 2}.Append(nil) }
	for id, steps := range map[contract.ID][]step{
		contract.ProfitCrossCheck: {
			{contract.ProfitInputs{Profit: -1, Minimum: -2}.Append(nil), "1"},
			{contract.ProfitInputs{Profit: -2, Minimum: -1}.Append(nil), "0"},
			{contract.ProfitInputs{Profit: 1, Minimum: 1}.Append(nil), "0"},
			{contract.ProfitInputs{Profit: 1, Minimum: -1}.Append(nil), "1"},
		},
		contract.FreshnessCrossCheck: {
			{contract.FreshnessInputs{Quorum: 2, MinQuorum: 2, AgeMS: 9, MaxAgeMS: 9}.Append(nil), "1"},
			{contract.FreshnessInputs{Quorum: 1, MinQuorum: 2, AgeMS: 9, MaxAgeMS: 9}.Append(nil), "0"},
			{contract.FreshnessInputs{Quorum: 3, MinQuorum: 2, AgeMS: 10, MaxAgeMS: 9}.Append(nil), "0"},
		},
		contract.EchoCrossCheck: {
			{echo(false, false), "0"}, {echo(true, false), "1"}, {echo(false, false), "1"}, {echo(false, false), "1"},
			{echo(false, false), "0"}, {echo(false, true), "1"}, {echo(false, false), "1"}, {echo(false, false), "0"},
		},
		contract.InvariantMonitor: {
			{contract.InvariantInputs{}.Append(nil), "11111111"},
			{contract.InvariantInputs{Buy: true, Sell: true, State: true, Nonce: true, Fresh: true}.Append(nil),
				"01111110"},
			{contract.InvariantInputs{State: true, Nonce: true}.Append(nil), "10111010"},
		},
		contract.LivenessMonitor: {
			{live(true, false, false), "0"}, {live(true, false, false), "1"}, {live(true, true, false), "0"},
			{live(true, true, true), "0"}, {live(true, true, true), "1"}, {live(false, false, true), "0"},
		},
		contract.CooldownCrossCheck: {{sold(false), "1"}, {sold(true), "0"}, {sold(false), "0"}, {sold(false), "1"}},
		contract.EntryAdapter: {
			{contract.EntryInputs{
				Fresh:      true,
				VolumeHigh: true,
				TrendUp:    true,
				BelowBand:  true,
				CooldownOK: true,
				RiskOK:     true,
			}.Append(nil), "110"},
			{contract.EntryInputs{
				Fresh:      true,
				Holding:    true,
				TrendUp:    true,
				CooldownOK: true,
				RiskOK:     true,
			}.Append(nil), "110"},
			{contract.EntryInputs{
				Fresh:       true,
				TrendUp:     true,
				CooldownOK:  true,
				RiskOK:      true,
				Quarantined: true,
			}.Append(nil), "001"},
			{contract.EntryInputs{
				VolumeHigh: true,
				TrendUp:    true,
				BelowBand:  true,
				CooldownOK: true,
				RiskOK:     true,
				OpenIntent: true,
			}.Append(nil),
				"000"},
		},
		contract.ExitAdapter: {
			{contract.ExitInputs{
				Holding:     true,
				AboveTarget: true,
				ProfitOK:    true,
				Fresh:       true,
				Position:    true,
			}.Append(nil), "110"},
			{contract.ExitInputs{Holding: true, RiskBreached: true, ProfitOK: true, Fresh: true}.Append(nil), "100"},
			{contract.ExitInputs{
				AboveTarget:  true,
				RiskBreached: true,
				ProfitOK:     true,
				Fresh:        true,
				Position:     true,
				FailureEcho:  true,
			}.Append(nil),
				"001"},
			{contract.ExitInputs{
				EntryPrice:  true,
				ProfitOK:    true,
				Fresh:       true,
				Position:    true,
				Quarantined: true,
			}.Append(nil), "101"},
		},
	} {
		run := runner(t, id)
		for i, s := range steps {
			if got := run(s.in); got != s.want {
				t.Errorf("spec %s step %d: expected %s, found %s", id, i+1, s.want, got)
			}
		}
	}
}

func TestSpecThatLacksAStreamIsRejected(t *testing.T) {
	for id := range contract.Supporting {
		info := engine(t, id.File()).Info()
		if id.File()[:2] != id.String() || !slices.Contains(specs.Supporting, id.File()) {
			t.Errorf("spec %s is %s", id, id.File())
		}
		for i := range info.Inputs {
			cut := info
			cut.Inputs = slices.Delete(slices.Clone(info.Inputs), i, i+1)
			_, err := id.Bind(cut)
			if err == nil || !strings.Contains(err.Error(), "no input stream reads "+info.Inputs[i].Path) {
				t.Errorf("spec %s without %s: %v", id, info.Inputs[i].Path, err)
			}
		}
	}
}

func TestNumberThatDoesNotFitIsTheLongestThereIs(t *testing.T) {
	got := (contract.CooldownInputs{Ticks: 5000}).Append(nil)
	if !slices.Equal(got[1:], []uint64{1, 1, 1, 1, 1, 1, 1, 1, 1, 1}) {
		t.Fatal(got)
	}
	if got := (contract.EchoInputs{HoldTicks: 5}).Append(nil); !slices.Equal(got[2:], []uint64{1, 0, 1, 0, 0, 0}) {
		t.Fatal(got)
	}
}
