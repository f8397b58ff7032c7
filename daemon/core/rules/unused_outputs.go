package rules

import (
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/tau/lang"
)

// UnreadOutputs returns a warning for each output that neither ofire nor a within reads, unless it
// only repeats an input.
func UnreadOutputs(all []Rule) (warnings []string) {
	for i := range all {
		r := &all[i]
		used := []int{r.fire}
		for _, f := range r.facts {
			if f.form == within && f.inner == nil {
				used = append(used, f.watched)
			}
		}
		equations := r.program.Equations()
		for _, o := range lang.Unread(equations, used) {
			if !equations[o].Mirror {
				warnings = append(warnings, fmt.Sprintf(
					"rule %s: the output %.32s has no effect: read it in the equation of ofire, or remove it",
					r.Name, r.program.Info().Outputs[o].Name))
			}
		}
	}
	return warnings
}

// HeldLongerThan returns the facts that are true only for a position older than ms, each as
// "rule NAME: FACT".
func HeldLongerThan(all []Rule, ms int64) (found []string) {
	for i := range all {
		for _, f := range all[i].facts {
			if f.form == held && f.op[0] == '>' && f.bound > ms {
				found = append(found, fmt.Sprintf("rule %s: %s", all[i].Name, f.text))
			}
		}
	}
	return found
}
