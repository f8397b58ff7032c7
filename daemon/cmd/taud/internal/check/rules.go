package check

import (
	"fmt"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

// ruleLines describes rule i and what is proven of it, as lines of taud check.
func ruleLines(c *config.Config, i int) [][2]string {
	r := &c.Resource.Spec.Risk.Rules[i]
	text := r.Name + ": blocks buys"
	if r.Then == v1alpha1.RuleExit {
		text = r.Name + ": sells, and blocks buys"
	}
	switch when := strings.Join(strings.Fields(r.When), " "); {
	case r.Tau != "":
		text += " while its Tau spec fires"
	case r.For != "":
		text += " for " + r.For + " after " + when
	default:
		text += " while " + when
	}
	lines := [][2]string{{"rule", text}}
	state := func(proven bool, statement, doubt string) {
		if proven {
			lines = append(lines, [2]string{"  proven", statement})
		} else {
			lines = append(lines, [2]string{"  unknown", "whether " + doubt})
		}
	}
	proof := c.Params.OwnerRules[i].Prove(agentspec.RulesAgent(&c.Resource.Spec))
	ticks := fmt.Sprintf("ticks are %s apart", c.Resource.Spec.Tick.Interval)
	state(proof.Fires, "it can fire",
		"it can fire. It may never, or only if a tick falls at the right time; "+ticks)
	state(proof.Ends, "it never blocks forever",
		"its block always ends. It may not, or only if a tick falls at the right time; "+ticks)
	for _, claim := range r.Prove {
		state(proof.Brief == "", claim,
			fmt.Sprintf("%q holds, because %s can run out unseen; %s", claim, proof.Brief, ticks))
	}
	if proof.Overflows != "" {
		lines = append(lines, [2]string{"  note", fmt.Sprintf(
			"above %d trades in the window of %s, it blocks buys and sells nothing", rules.MaxTrades, proof.Overflows)})
	}
	return lines
}
