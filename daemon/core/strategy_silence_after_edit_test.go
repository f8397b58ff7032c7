package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestEditDuringAnUpgradeSuspendsSilentTicks(t *testing.T) {
	boot := &core.Boot{Config: "new"}
	boot.Params.Strategy = core.StrategyParams{Kind: "http", SilentTicks: 1, Digest: "a"}
	for earlier, want := range map[string]bool{"": false, "new": false, "old": true} {
		s := core.ApplyBoot(core.State{Config: earlier, Position: core.Position{Qty: one}}, boot)
		if got := s.SuspendsSilentTicks(&boot.Params); got != want {
			t.Errorf("after the configuration %q: want %t, got %t", earlier, want, got)
		}
	}
}
