package controls

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var depth = flag.Int("causes", 3, "how many causes TestManyCausesTogetherLong combines")

func requireNoBreach(t *testing.T, depth int) {
	t.Helper()
	r := check(depth)
	t.Logf("%d of %d causes: %d ticks and steps", depth, r.Causes, r.Ticks)
	if b := r.Breach; b != nil {
		t.Errorf("%s: %s", b.Given(), b.Why)
	}
}

// TestEveryControlHolds checks that each limit and gate blocks the buy that it must.
func TestEveryControlHolds(t *testing.T) { requireNoBreach(t, 2) }

func TestManyCausesTogetherLong(t *testing.T) {
	tier.Long(t)
	race.Skip(t)
	requireNoBreach(t, *depth)
}

// A cause that loses its effect is what the check sees if core loses that control.
func TestEveryEffectIsChecked(t *testing.T) {
	table := causes
	t.Cleanup(func() { causes = table })
	for _, c := range table {
		if c.blocks == "" && c.exits == "" && c.traits&halts == 0 {
			continue
		}
		idle := c
		unexpected := c
		idle.set = func(*world) {}
		unexpected.blocks = ""
		unexpected.exits = ""
		unexpected.traits = c.traits &^ halts
		for _, wrong := range []cause{idle, unexpected} {
			causes = []cause{wrong}
			if check(1).Breach == nil {
				t.Errorf("%s: expected a breach if core and the table differ, found none", c.name)
			}
		}
	}
}

func listed() (names []string) {
	for _, gap := range gaps() {
		names = append(names, gap.Names...)
	}
	return names
}

// compare notes for each field below path whether it differs between a and b. It treats a struct in
// whole as one field.
func compare(varied map[string]bool, whole []string, path string, a, b reflect.Value) {
	if a.Kind() != reflect.Struct || slices.Contains(whole, path) {
		varied[path] = varied[path] || !reflect.DeepEqual(a.Interface(), b.Interface())
		return
	}
	for i := range a.NumField() {
		if field := a.Type().Field(i); field.IsExported() { // the others are no input
			compare(varied, whole, path+"."+field.Name, a.Field(i), b.Field(i))
		}
	}
}

// variedFields measures which fields the causes change.
func variedFields() map[string]bool {
	varied := map[string]bool{}
	whole := listed()
	for _, c := range causes {
		held := c.arises(true)
		before := baselineTick(held)
		after := baselineTick(held)
		c.set(after)
		compare(varied, whole, "Params", reflect.ValueOf(before.p), reflect.ValueOf(after.p))
		compare(varied, whole, "Observation", reflect.ValueOf(before.o), reflect.ValueOf(after.o))
		compare(varied, whole, "Policy", reflect.ValueOf(*before.s.Policy), reflect.ValueOf(*after.s.Policy))
	}
	return varied
}

// otherGroups begin the comments of the reason codes that neither block a buy nor order an exit.
var otherGroups = []string{
	"These codes say why the daemon did not submit", "These codes say why one of the daemon's checks failed",
	"These codes say why the agent did not follow", "Some anomalies have several possible causes",
}

// causedCodes returns all codes outside otherGroups, and whether a cause or a verdict has them.
func causedCodes(t *testing.T) map[string]bool {
	t.Helper()
	source, err := os.ReadFile("../../../core/reason/reason.go")
	if err != nil {
		t.Fatal(err)
	}
	used := []reason.Code{reason.PositionOpen, reason.RiskLimit} // the judge itself expects these
	for _, c := range causes {
		used = append(used, c.blocks, c.exits)
	}
	for _, v := range verdicts {
		used = append(used, v.blocks, v.exits)
	}
	caused := map[string]bool{}
	for group := range strings.SplitSeq(string(source), "\n)\n") {
		if slices.ContainsFunc(otherGroups, func(comment string) bool {
			return strings.HasPrefix(group, "\n// "+comment)
		}) {
			continue
		}
		for _, match := range regexp.MustCompile(`Code = "(\w+)"`).FindAllStringSubmatch(group, -1) {
			caused[match[1]] = slices.Contains(used, reason.Code(match[1]))
		}
	}
	return caused
}

func TestEveryFieldAndCodeHasACauseOrIsListed(t *testing.T) {
	gaps := listed()
	var all []string
	for _, covered := range []map[string]bool{variedFields(), causedCodes(t)} {
		for name, hasCause := range covered {
			all = append(all, name)
			if isListed := slices.Contains(gaps, name); hasCause == isListed {
				t.Errorf("%s: expected either a cause or an entry in gaps, found cause %t and entry %t",
					name, hasCause, isListed)
			}
		}
	}
	for _, name := range gaps {
		if !slices.Contains(all, name) {
			t.Errorf("%s: expected a field or a reason code, found it only in gaps", name)
		}
	}
	t.Logf("%d fields and codes, of which %d are listed", len(all), len(gaps))
}

func TestDocsListTheGaps(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/internals/testing.md")
	if err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	for _, gap := range gaps() {
		fmt.Fprintf(&table, "| %s | `%s` |\n", gap.Kind, strings.Join(gap.Names, "`, `"))
	}
	if !strings.Contains(string(page), table.String()) {
		t.Errorf("expected these rows in docs/internals/testing.md:\n%s", table.String())
	}
}
