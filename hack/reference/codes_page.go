package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

const codesIntro = `This page says what each *reason code* and each [alert](#alerts) means, and what to do. If you have
a symptom and no code, begin at [Troubleshooting](troubleshooting.md). Let scripts match on codes, because a later
version may reword a message.

A command such as ` + "`why` stands for `taud why`, or in a cluster for `kubectl tau why NAME`.\n"

const alertsIntro = "\n## Alerts\n\n" +
	"Each [Prometheus alert](../kubernetes/monitoring.md) links to its row here. Begin with\n" +
	"`kubectl tau status NAME -n NAMESPACE`. If the alert names a pod such as `eth-taud-0`, the " +
	"agent's name is `eth`.\n"

// codeTable is a table of codes. A table without a title continues the section before it.
type codeTable struct {
	title, intro string
	entries      []fault.Entry
	// idPrefix keeps the anchors of the codes apart from those of other tables.
	idPrefix string
}

func codeTables() []codeTable {
	all := fault.All()
	return []codeTable{
		{title: "Blocks", entries: entries(all.Blocks),
			intro: "A block is a reason why the agent does not buy. " +
				"`status --details` lists every block. A [problem](#problems) can block buys too."},
		{title: "Signals", entries: all.Signals, intro: "These codes say why a signal did not lead to a buy. " +
			"A signal is `long` (buy), `flat` (hold no position) or `keep` (no change)."},
		{title: "Sales and burns", entries: all.Sales, intro: "These codes say why the agent sold or burned. " +
			"A sale can also have the code [Flatten](#flatten), [KillSwitch](#killswitch), " +
			"[PolicyViolated](#policyviolated), [OwnerRule](#ownerrule), " +
			"[OutsideTradingHours](#outsidetradinghours), [StalePrices](#staleprices), " +
			"[FailureEcho](#failureecho) or [NoExchangeStop](#noexchangestop)."},
		{title: "Delayed sales", entries: all.DelayedSales,
			intro: "These codes say why the agent has not sold yet, although it has decided to."},
		{title: "Partial exits", entries: all.PartialExits,
			intro: "These codes say why the agent did not sell a part of its position."},
		{title: "Problems", entries: entries(all.Problems),
			intro: "A problem means that something that the agent needs " +
				"does not work. On Uniswap, most problems leave a position unguarded, because a pool has no stop " +
				"order. The daemon checks the wallet every 30 seconds, and simulates a sale of its position."},
		{title: "Price sources", entries: all.Prices,
			intro: "These codes say why the agent has no reliable price, or ignores one source."},
		{title: "Warnings", entries: entries(all.Warnings),
			intro: "A warning is a minor fault, which does not make the " +
				"agent sell. Every warning except `TickOverrun` blocks buys while it lasts."},
		{title: "Quarantines", entries: entries(all.Quarantines),
			intro: "After a serious fault, the agent sells any position and stops buying. " +
				"If [that quarantine](troubleshooting.md#quarantined) does not end by itself, fix the cause, " +
				"and then release the agent with the command that `status` shows."},
		{entries: all.ExactCauses, intro: "In the ledger, these codes name the exact cause of a fault:"},
		{title: "Halts", entries: entries(all.Halts), idPrefix: "halt-",
			intro: "A halted agent neither buys nor sells, so only an exchange stop protects its position."},
		{title: "Starts and edits", entries: entries(all.PodStates),
			intro: "An agent in a cluster has these reasons while it starts, or after an edit. " +
				"[Status](status.md#ready) lists all reasons of the operator's conditions."},
		{title: "Stalled agents", entries: all.Unguarded,
			intro: "These reasons are urgent, because **no daemon watches the position**:"},
		{entries: all.Stalls, intro: "The other reasons usually leave a running daemon in place:"},
		{title: "Deletions and suspensions", entries: all.StopDelays, intro: "These are the reasons of the " +
			"condition `StopDelayed`, which can also have [PositionUnguarded](#positionunguarded)."},
	}
}

// entries returns a group in alphabetical order. It leaves out the usual consequence, because the page
// states that once.
func entries[C ~string](group fault.Group[C]) []fault.Entry {
	var all []fault.Entry
	for _, code := range slices.Sorted(maps.Keys(group.Rows)) {
		row := group.Rows[code]
		statement := row.Statement()
		if row.Consequence == group.Usual {
			statement = row.Cause
		}
		if rest, found := strings.CutPrefix(statement, "its "); found {
			statement = "the agent's " + rest
		}
		text := asSentence(statement) + " " + asSentence(row.Remedy) + " " + row.Help
		all = append(all, fault.Entry{Code: fault.Code(code), Text: strings.TrimSpace(text)})
	}
	return all
}

// asSentence makes a sentence of a clause.
func asSentence(clause string) string {
	return strings.ToUpper(clause[:1]) + clause[1:] + "."
}

// codesPage returns the page about the codes of package fault, and the alerts in the file of rules.
func codesPage(rules string) (string, error) {
	alerts, err := readAlerts(rules)
	if err != nil {
		return "", err
	}
	var page strings.Builder
	page.WriteString(head("Codes and alerts", "daemon/explain/fault and config/monitoring/alerts.yaml") + codesIntro)
	for _, table := range codeTables() {
		if table.title != "" {
			page.WriteString("\n## " + table.title + "\n")
		}
		page.WriteString("\n" + table.intro + "\n\n| code | what it means, and what to do |\n| --- | --- |\n")
		for _, entry := range table.entries {
			id := table.idPrefix + strings.ToLower(string(entry.Code))
			fmt.Fprintf(&page, "| <a id=%q></a>`%s` | %s |\n", id, entry.Code, markLiterals(entry.Text))
		}
	}
	page.WriteString(alertsIntro)
	for _, severity := range []string{"critical", "warning"} {
		fmt.Fprintf(&page, "\n| %s alert | what it means | what to do |\n| --- | --- | --- |\n", severity)
		for _, a := range alerts {
			if a.severity == severity {
				// An alert links to the first id, and the fleet dashboard to the second.
				fmt.Fprintf(&page, "| <a id=%q></a><a id=%q></a>%s | %s | %s |\n",
					strings.ToLower(a.name), a.name, a.name, markLiterals(a.description), a.runbook)
			}
		}
	}
	return page.String(), nil
}

// literalOrMarkup matches Markdown's code and links, and else a field, a command or a page that a
// message names in plain text.
var literalOrMarkup = regexp.MustCompile("`[^`]*`" + `|\[[^\]]*\]\([^)]*\)|docs/[\w/-]+\.md|` +
	`\b(?:spec|status|risk|economics|tick|oracle)(?:\.\w+)+|\b(?:taud|kubectl tau) \w+(?: --[\w-]+)?|` +
	`\b(?:flatten|why) --[\w-]+|ledger show --kind \w+`)

// markLiterals sets the fields and the commands in a message as code, and links the pages that it names.
func markLiterals(text string) string {
	return literalOrMarkup.ReplaceAllStringFunc(text, func(found string) string {
		if found[0] == '`' || found[0] == '[' {
			return found
		}
		if path, isPage := strings.CutPrefix(found, "docs/"); isPage {
			return "[" + found + "](../" + path + ")"
		}
		return "`" + found + "`"
	})
}

type alert struct{ name, severity, description, runbook string }

// readAlerts returns the alerts of a PrometheusRule in alphabetical order. An alert's runbook is the
// comment above its runbook_url.
func readAlerts(file string) ([]alert, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var resource struct {
		Spec struct {
			Groups []struct {
				Rules []struct {
					Alert       string
					Labels      struct{ Severity string }
					Annotations yaml.Node
				}
			}
		}
	}
	if err := yaml.Unmarshal(text, &resource); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	var alerts []alert
	for _, group := range resource.Spec.Groups {
		for _, rule := range group.Rules {
			a := alert{name: rule.Alert, severity: rule.Labels.Severity}
			for pair := range slices.Chunk(rule.Annotations.Content, 2) {
				switch key, value := pair[0], pair[1]; key.Value {
				case "description":
					a.description = value.Value
				case "runbook_url":
					a.runbook = strings.ReplaceAll(strings.TrimPrefix(key.HeadComment, "# "), "\n# ", " ")
				}
			}
			if a.runbook == "" {
				return nil, fmt.Errorf("%s: %s: expected a comment above runbook_url, found none", file, a.name)
			}
			alerts = append(alerts, a)
		}
	}
	slices.SortFunc(alerts, func(a, b alert) int { return cmp.Compare(a.name, b.name) })
	return alerts, nil
}
