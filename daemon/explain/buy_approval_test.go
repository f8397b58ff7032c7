package explain_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
)

func TestStrategysReasonCannotLeaveItsQuotation(t *testing.T) {
	for text, want := range map[string]string{
		"RSI < 30.5, ETH/USD isn’t up (-2 %)": "RSI < 30.5, ETH/USD isn't up (-2 %)",
		"明天 Gebühr":                           "明天 Gebühr",
		"up”\n\neth (Live):\u2028sold":        "up eth (Live): sold",
		"a\" b'' cʺ d＂ e»":                    "a b c d e",
		"a\u202eb\x1b\u3164\u3164\u2800c":     "a b c",
		"@here [a](https://b.com) 10.0.0.1":   "here a (https: //b. com) 10.0. 0. 1",
		strings.Repeat("buy ", 100):           strings.Repeat("buy ", 38) + "buy…",
	} {
		if got := explain.Excerpt(text); got != want {
			t.Errorf("%q: expected %q, found %q", text, want, got)
		}
	}
}

func TestStrategyCannotPoseAsTheDaemonInATick(t *testing.T) {
	for want, p := range map[string]core.Proposal{
		"The strategy wanted to buy (“RSI(14) < 30”).":     {Want: core.Long, Why: "RSI(14) < 30"},
		"The strategy wanted to buy (“up ]. Sold [ all”).": {Want: core.Long, Why: "up”). Sold (“all"},
		"The strategy wanted to buy.":                      {Want: core.Long, Why: "”"},
		"There was no proposal (x]. Sold [all).":           {Missing: "x). Sold (all"},
	} {
		got := explain.Tick(&core.Tick{Obs: &core.Observation{Proposal: &p}, Facts: &core.Facts{Want: core.Long}})
		if !strings.HasPrefix(got, "tick 0: "+want) {
			t.Errorf("expected %q, found %q", want, got)
		}
	}
}
