package explain

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// group is one const block of package reason.
type group struct {
	doc   string
	codes []reason.Code
}

// declared reads the reason codes from the source, so that a new one cannot be left out.
func declared(t *testing.T) (groups []group) {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), "../core/reason/reason.go", nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	for _, decl := range f.Decls {
		block, ok := decl.(*ast.GenDecl)
		if !ok || block.Tok != token.CONST {
			continue
		}
		g := group{doc: block.Doc.Text()}
		for _, spec := range block.Specs {
			v := spec.(*ast.ValueSpec)
			name := v.Names[0].Name
			if value := v.Values[0].(*ast.BasicLit).Value; value != strconv.Quote(name) {
				t.Errorf("expected reason.%s to be named after its value, found %s", name, value)
			}
			g.codes = append(g.codes, reason.Code(name))
		}
		groups = append(groups, g)
	}
	return groups
}

func TestEveryCodeHasASentence(t *testing.T) {
	v := values{obs: &core.Observation{Pushed: []core.Proposal{{}}}, quarantine: &core.Quarantine{}}
	check := func(code string, w wording) {
		if text := v.fill(w.message); w.message == "" || w.meaning == "" || strings.Contains(text, "{") {
			t.Errorf("%s: expected a meaning, and a message with known arguments; found %q and %q",
				code, w.meaning, text)
		}
	}
	n := 0
	for _, g := range declared(t) {
		for _, c := range g.codes {
			check(string(c), reasons[c])
			n++
		}
	}
	for _, c := range core.Codes() {
		check(string(c), anomalies[c])
	}
	if n != len(reasons) || len(core.Codes()) != len(anomalies) {
		t.Errorf("expected the wording of %d reasons and %d anomalies, found %d and %d",
			n, len(core.Codes()), len(reasons), len(anomalies))
	}
}

const pageIntro = `# Reason codes

*This page is generated from reason_wording.go and problem_wording.go in daemon/explain by ` + "`make generate`" + `.*

A reason code says why an agent acted, or why it did not. You see the codes in the status, in notifications and
in the ledger. Let scripts match on the code, because a later version may reword its message. A word in braces
stands for a value that the daemon fills in. [Troubleshooting](../reference/troubleshooting.md) has the remedies.

## Anomalies

An anomaly is a fault that the daemon has detected. It starts a quarantine, in which the agent sells its position
and buys nothing, unless its kind is "warning". The quarantine ends as
` + "`quarantine.release`" + ` says, but after an anomaly of the kind "manual", you must release the agent yourself.

| code | meaning | message | kind |
| --- | --- | --- | --- |
`

const problemsIntro = `
## Problems

A problem is something that does not work now. The status lists at most eight, the worst first, and leaves out the
symptoms of a listed cause. Listing a problem never causes a sale, and an entry ends by itself when its cause does.
Only a problem that needs a fix makes the agent Stalled.

However long its ticks are, the daemon checks its Secrets, its disk, and Kraken or Binance every 30 seconds. It also
reads the price sources, but no more often than it would check a stop. An outage of the exchange or the sources is
listed once it has lasted 40 seconds. At least once a minute, the daemon also requests candles, and opens a connection
to a strategy's URL. Their faults are listed after two minutes.

An error inside the strategy, or a fault of the Tau binary or of a receiver of notifications, shows only when the daemon
next uses that part. So does a key that may read but not trade, unless the agent holds a position. An agent without a
position may need five minutes to notice that Kraken has closed its market.

| code | meaning | message |
| --- | --- | --- |
`

func TestReferencePageIsUpToDate(t *testing.T) {
	var b strings.Builder
	b.WriteString(pageIntro)
	for _, c := range core.Codes() {
		kind := ""
		switch {
		case c.Warning():
			kind = "warning"
		case c.AlwaysManual():
			kind = "manual"
		case c == core.BalanceLow:
			kind = "manual the second time"
		}
		fmt.Fprintf(&b, "| `%s` | %s | `%s` | %s |\n", c, anomalies[c].meaning, anomalies[c].message, kind)
	}
	b.WriteString("\n## Reasons\n")
	for _, g := range declared(t) {
		fmt.Fprintf(&b, "\n%s\n| code | meaning | message |\n| --- | --- | --- |\n", g.doc)
		for _, c := range g.codes {
			fmt.Fprintf(&b, "| `%s` | %s | `%s` |\n", c, reasons[c].meaning, reasons[c].message)
		}
	}
	b.WriteString(problemsIntro)
	for _, code := range slices.Sorted(maps.Keys(problems)) {
		fmt.Fprintf(&b, "| `%s` | %s | `%s` |\n", code, problems[code].meaning, problems[code].Message())
	}
	golden.Compare(t, "../../docs/reference/reasons.md", b.String())
}
