package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

const statusIntro = `This page describes what the operator reports about an agent: the [columns](#columns) of
kubectl get, the [states](#states), the [conditions](#conditions), the [Events](#events) and the [fields](#fields).
[Codes and alerts](codes.md) says what to do about each problem.

A change of state shows at once, and a trade within about ten seconds. The other figures are refreshed about
once a minute. While the operator is down, the status does not change, and status.daemon.reportTime shows its age.
`

const conditionsIntro = `
## Conditions

Each condition has a *reason*, which is a code for scripts, and a message for people. While no daemon has reported a
decision, Healthy, CanBuy and Protected are Unknown, with one of the reasons of Ready. Besides the reasons below, Ready,
Healthy and CanBuy can have the code of a fault or of a block. [Codes and alerts](codes.md) lists those codes.

**In a script, [wait for the condition Ready](../kubernetes/agents.md#change-it)** after you create or edit an agent.
Ready is True for a Running, Paused, Quarantined or Suspended agent, and Unknown if the state is. In any other state it
is False. Each condition has an observedGeneration, so that a wait does not pass on the status from before your edit.

Flux and Helm 4 judge an agent by Ready, Reconciling and Stalled, and so does Argo CD once you have added
[its health check](../kubernetes/gitops.md). So pausing an agent does not block your other changes, but a Stalled or
Halted agent fails a sync.

If a setting, a Secret or the strategy is wrong, the agent is Pending, so a sync waits. After two minutes the agent is
Stalled, and the sync fails. An outage that a running daemon meets, such as an exchange's maintenance, does not fail a
sync, because the agent stays Ready. In both cases, Healthy becomes False after those two minutes, and
status.problems names the cause.
`

const eventsIntro = `
## Events

An Event marks a change, and kubectl describe shows the latest ones. Besides the Events in the table,
an agent gets an Event with the reason of [a condition](#conditions) when it stalls, halts, fails over or stops
reporting, when its ledger is rejected, and when an upgrade waits or fails. Each entry of
[status.problems](#statusproblems) becomes a warning with the problem's code.

Events are not a complete list of trades. Kubernetes deletes them after an hour, and a crash can lose one. After a burst
of 20 trades, only the newest one of each 30 seconds becomes an Event. Warnings are not thinned out. For all trades, run
kubectl tau trades, and for all that happened in a period, run kubectl tau history.
`

// statusPackages declare the states, the conditions, their reasons and the Events.
var statusPackages = []string{"api/v1alpha1", "controllers/plan", "controllers/status", "controllers/witness"}

// conditionOfFile has the condition of the reasons in a file, if it is not Ready.
var conditionOfFile = map[string]string{
	"can_buy_condition.go": "CanBuy", "riskpolicy_types.go": "Enforced", "verify_ledger_head.go": "LedgerConsistent",
}

var (
	termName = regexp.MustCompile(`^(State|Condition|[Rr]eason|Event)[A-Z]`)
	// termComment matches "ReasonFlat (Protected): its meaning." The parentheses are optional.
	termComment = regexp.MustCompile(`^\w+(?: \(([\w, ]+)\))?: (.+)$`)
	// literalText matches the commands and the paths of fields in a sentence.
	literalText = regexp.MustCompile(
		`\b(?:spec|status)(?:\.\w+)+|kubectl (?:tau \w+|get|describe|rollout restart)|taud check`)
)

// term is a string constant that the status shows.
type term struct {
	// kind is state, condition, reason or event.
	kind, value, meaning string
	// of has a reason's conditions, or an Event's type.
	of []string
}

// statusPage returns the page about the status, from the CRD and the Go files in tree.
func statusPage(tree string) (string, error) {
	crd, err := readCRD(filepath.Join(tree, "config/crd/bases/taudaemon.io_taudaemons.yaml"))
	if err != nil {
		return "", err
	}
	terms, err := readTerms(tree)
	if err != nil {
		return "", err
	}
	status := withoutRequired(crd.Schema.OpenAPIV3Schema.Properties["status"])
	delete(status.Properties, "internal")

	var page strings.Builder
	page.WriteString(head("Status", "the comments in api/v1alpha1 and controllers") + withCode(statusIntro))
	page.WriteString(columnsTable(crd.AdditionalPrinterColumns))
	page.WriteString("\n## States\n\n| state | meaning |\n| --- | --- |\n")
	for _, state := range slices.Backward(terms["state"]) { // Running comes first.
		fmt.Fprintf(&page, "| `%s` | %s |\n", state.value, state.meaning)
	}
	page.WriteString(withCode(conditionsIntro))
	for _, condition := range terms["condition"] {
		fmt.Fprintf(&page, "\n### %s\n\n%s\n%s", condition.value, condition.meaning,
			reasonsTable(condition.value, terms["reason"]))
	}
	page.WriteString(withCode(eventsIntro) + "\n| reason | type | meaning |\n| --- | --- | --- |\n")
	for _, event := range terms["event"] {
		fmt.Fprintf(&page, "| `%s` | %s | %s |\n", event.value, strings.Join(event.of, ", "), event.meaning)
	}
	page.WriteString("\n## Fields\n" + descriptions{}.fields("status", status))
	return page.String(), nil
}

func columnsTable(columns []apiextensionsv1.CustomResourceColumnDefinition) string {
	var table strings.Builder
	table.WriteString("\n## Columns\n\n| column | what it shows |\n| --- | --- |\n")
	for _, column := range columns {
		name := "`" + strings.ToUpper(column.Name) + "`"
		if column.Priority > 0 {
			name += ", with `-o wide`"
		}
		fmt.Fprintf(&table, "| %s | %s |\n", name, escape(column.Description))
	}
	return table.String()
}

// reasonsTable lists a condition's reasons in alphabetical order. It returns "" if there are none.
func reasonsTable(condition string, reasons []term) string {
	var rows []string
	for _, reason := range reasons {
		if slices.Contains(reason.of, condition) {
			rows = append(rows, fmt.Sprintf("| `%s` | %s |\n", reason.value, reason.meaning))
		}
	}
	if len(rows) == 0 {
		return ""
	}
	slices.Sort(rows)
	return "\n| reason | meaning |\n| --- | --- |\n" + strings.Join(rows, "")
}

// withCode sets the commands and the paths of fields in text as code.
func withCode(text string) string { return literalText.ReplaceAllString(text, "`$0`") }

// withoutRequired returns a schema in which no field is required, because no user writes a status.
func withoutRequired(object schema) schema {
	object.Required = nil
	for name, field := range object.Properties {
		object.Properties[name] = withoutRequired(field)
	}
	if object.Items != nil {
		*object.Items.Schema = withoutRequired(*object.Items.Schema)
	}
	return object
}

// readTerms returns the terms of statusPackages by their kind, in the order of their declarations.
func readTerms(tree string) (map[string][]term, error) {
	terms := map[string][]term{}
	for _, folder := range statusPackages {
		files, _ := filepath.Glob(filepath.Join(tree, folder, "*.go")) // The pattern is valid.
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			found, err := termsIn(file)
			if err != nil {
				return nil, err
			}
			for _, t := range found {
				terms[t.kind] = append(terms[t.kind], t)
			}
		}
	}
	return terms, nil
}

func termsIn(file string) (terms []term, err error) {
	parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	for _, declaration := range parsed.Decls {
		group, is := declaration.(*ast.GenDecl)
		if !is || group.Tok != token.CONST {
			continue
		}
		for _, spec := range group.Specs {
			constant := spec.(*ast.ValueSpec)
			name := constant.Names[0].Name
			kind := termName.FindStringSubmatch(name)
			if kind == nil || len(constant.Values) == 0 {
				continue
			}
			literal, is := constant.Values[0].(*ast.BasicLit)
			if !is || literal.Kind != token.STRING {
				continue
			}
			comment := strings.Join(strings.Fields(cmp.Or(constant.Doc, group.Doc).Text()), " ")
			parts := termComment.FindStringSubmatch(comment)
			if parts == nil {
				return nil, fmt.Errorf("%s: expected a comment such as %q, found %q",
					file, name+": its meaning.", comment)
			}
			terms = append(terms, term{
				kind:    strings.ToLower(kind[1]),
				value:   strings.Trim(literal.Value, `"`),
				meaning: sentence(parts[2]),
				of:      strings.Split(cmp.Or(parts[1], conditionOfFile[filepath.Base(file)], "Ready"), ", "),
			})
		}
	}
	return terms, nil
}

// sentence capitalizes the first letter of a comment's text, unless the text begins with code.
func sentence(comment string) string {
	text := withCode(escape(comment))
	return strings.ToUpper(text[:1]) + text[1:]
}
