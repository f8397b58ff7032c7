package backtest

import (
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// printRules writes a row for each rule, of which the first has the topic.
func printRules(w io.Writer, topic string, all []trades.RuleEffect) {
	for i, e := range all {
		rows(w)(first(i, topic), "%s: %s", terminal.Line(e.Name), describeRule(e))
	}
}

func describeRule(e trades.RuleEffect) string {
	if e.Activations == 0 && e.Sales == 0 {
		return "did nothing, because it was not active at any tick"
	}
	text := "blocked " + counted(e.BlockedBuys, "buy")
	if e.Exit {
		text = "caused " + counted(e.Sales, "sale") + " and " + text
	}
	return fmt.Sprintf("%s; active %s, for %s in all", text, counted(e.Activations, "time"), span(e.ActiveMS))
}

// counted returns a number with its noun, such as "1 buy" or "2,020 buys".
func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return explain.Count(n) + " " + noun + "s"
}

// ruleNames returns the rules of all candidates.
func (f *SearchResult) ruleNames() (names []string) {
	for i := range f.Tried {
		for _, e := range f.Tried[i].InSample.Rules {
			if !slices.Contains(names, e.Name) {
				names = append(names, e.Name)
			}
		}
	}
	return names
}

// ruleFields returns the blocked buys and the sales of a rule for CSV. They are empty without that
// rule.
func (r *Result) ruleFields(name string) []string {
	for _, e := range r.Rules {
		if e.Name == name {
			return []string{strconv.Itoa(e.BlockedBuys), strconv.Itoa(e.Sales)}
		}
	}
	return []string{"", ""}
}
