package core_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestChainStateFollowsTheOutcomes(t *testing.T) {
	first := core.Receipt{Tx: "0x1", Block: 7}
	second := core.Receipt{Tx: "0x2", Block: 9}
	twelve := core.Hashes("a b c d e f g h i j k l")
	for name, c := range map[string]struct{ before, outcome, want core.ChainState }{
		"an order that was not sent": {
			before: core.ChainState{Receipt: first, Abandoned: "a"},
			want:   core.ChainState{Receipt: first, Abandoned: "a"},
		},
		"an order that has expired": {
			before:  core.ChainState{Receipt: first, Abandoned: "a"},
			outcome: core.ChainState{Abandoned: "b c"},
			want:    core.ChainState{Receipt: first, Abandoned: "b c a"},
		},
		"one more than the state keeps": {
			before:  core.ChainState{Abandoned: twelve},
			outcome: core.ChainState{Abandoned: "m"},
			want:    core.ChainState{Abandoned: "m " + core.Hashes(strings.TrimSuffix(string(twelve), " l"))},
		},
		"a receipt": {
			before:  core.ChainState{Receipt: first, Abandoned: "a"},
			outcome: core.ChainState{Receipt: second},
			want:    core.ChainState{Receipt: second},
		},
	} {
		s := core.State{Chain: c.before, Open: &core.Intent{Action: core.Action{Side: core.Buy}}}
		got, err := core.ApplyOutcome(s, &core.Outcome{Side: core.Buy, Result: core.Cancelled, Chain: c.outcome})
		if diff := cmp.Diff(c.want, got.Chain); diff != "" || err != nil {
			t.Errorf("%s: %v (-want +got):\n%s", name, err, diff)
		}
	}
}
