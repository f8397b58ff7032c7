package main

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// printRuleFiles prints the rule files of each period in the format of sha256sum, and how they differ
// from those of the period before.
func printRuleFiles(p *terminal.Printer, periods []replay.RuleFilePeriod) {
	for i, period := range periods {
		before := periods[max(i-1, 0)].Files
		if len(period.Files) == 0 {
			p.Linef("records %d to %d were written without custom rule files",
				period.First, period.Last)
		} else {
			p.Linef("records %d to %d had these rule files:", period.First, period.Last)
		}
		for _, file := range period.Files {
			p.Linef("  %s  %s%s", file.SHA256, terminal.Line(file.Name), ruleFileChange(before, file))
		}
		for _, file := range before {
			if !hasRuleFile(period.Files, file.Name) {
				p.Linef("  %s was removed", terminal.Line(file.Name))
			}
		}
	}
}

func ruleFileChange(before []replay.RuleFile, file replay.RuleFile) string {
	switch {
	case slices.Contains(before, file):
		return ""
	case hasRuleFile(before, file.Name):
		return " (edited)"
	}
	return " (added)"
}

func hasRuleFile(files []replay.RuleFile, name string) bool {
	return slices.ContainsFunc(files, func(f replay.RuleFile) bool { return f.Name == name })
}
