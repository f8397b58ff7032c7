package core_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
)

// inputSpy keeps the inputs of each monitor. All of its outputs are 0.
type inputSpy map[contract.ID][]uint64

func (s inputSpy) Monitor(id contract.ID, in []uint64) (contract.Bits, error) {
	s[id] = slices.Clone(in)
	return 0, nil
}

func (inputSpy) Kernel(contract.KernelInputs) (contract.KernelOutputs, error) {
	return contract.KernelOutputs{}, nil
}

func (inputSpy) FailedInvariants(contract.Bits) []string { return nil }

func (inputSpy) LongHold() bool            { return false }
func (inputSpy) Words() core.Words         { return core.Words{} }
func (inputSpy) Buffer() *core.InputBuffer { return new(core.InputBuffer) }

func TestWaitForTheVenueDoesNotCountTowardsAStall(t *testing.T) {
	w := protected(t)
	for name, c := range map[string]struct {
		seen   core.Observation
		counts bool
	}{
		"no wait":        {counts: true},
		"reconciling":    {seen: core.Observation{Reconciling: "open orders"}},
		"outage":         {seen: core.Observation{Account: core.Account{Err: "down"}}},
		"sells rejected": {seen: core.Observation{Account: core.Account{SellsRejected: true}}},
		"coins on hold":  {seen: core.Observation{BalanceUnsettled: true, Account: core.Account{Assumed: true}}},
	} {
		spy := inputSpy{}
		core.Consult(&w.params, &w.state, &c.seen, &core.Facts{}, spy)
		want := contract.LivenessInputs{Held: c.counts, LimitTicks: core.StallLimit}.Append(nil)
		if diff := cmp.Diff(want, spy[contract.LivenessMonitor]); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
