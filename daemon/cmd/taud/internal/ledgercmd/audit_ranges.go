package ledgercmd

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// This file names the ranges of records that an audit has not replayed, and judges those whose money it
// has not audited either.

// printRanges prints a line for each range that was not replayed, and how to replay one.
func printRanges(p *terminal.Printer, r *replay.Result) {
	for _, gap := range r.Gaps {
		p.Linef("records %d to %d were neither audited nor replayed, because of the pruning", gap.First, gap.Last)
	}
	for _, f := range r.Followed {
		checked := "their money was audited, but their decisions, specs and rules were not replayed"
		if !f.MoneyAudited {
			checked = "their money was not audited, and their decisions were not replayed"
		}
		p.Linef("records %d to %d have %s: %s", f.First, f.Last, describeVersion(f), checked)
	}
	if slices.ContainsFunc(r.Followed, func(f replay.Range) bool { return f.Release != "" }) {
		p.Linef("to replay a range, run taud ledger export with its last record, and replay that copy with its release")
	}
}

func describeVersion(f replay.Range) string {
	switch {
	case f.Release != "":
		return fmt.Sprintf("logic version %d, of release %s", f.LogicVersion, f.Release)
	case f.LogicVersion > core.LogicVersion:
		return fmt.Sprintf("logic version %d, which is newer than this taud", f.LogicVersion)
	}
	return fmt.Sprintf("logic version %d, which no release has", f.LogicVersion)
}

// addUnauditedRanges judges the ranges whose money was not audited. An honest ledger may begin with a
// release that is too old for the audit, and that is a warning. Any other such range leaves the audit
// incomplete, because a forger could claim its version for exactly the records that hide a loss.
func (v *verdict) addUnauditedRanges(r *replay.Result) {
	audited := r.Money.Periods
	for _, f := range r.Followed {
		if f.MoneyAudited {
			continue
		}
		records := fmt.Sprintf("records %d to %d", f.First, f.Last)
		cause := "so their money can't be audited"
		switch {
		case f.Release == "":
		case len(audited) == 0:
			cause = "and the money can be audited only from release " + audit.Release(audit.OldestVersion) + " on"
		case audited[0].First < f.First:
			cause = "which is too old for the audit of the money, although they follow records of a later release"
		default:
			v.Warnings = append(v.Warnings,
				fmt.Sprintf("the money in %s was not audited, because release %s is too old", records, f.Release))
			continue
		}
		v.Incomplete = cmp.Or(v.Incomplete, fmt.Sprintf("%s have %s, %s", records, describeVersion(f), cause))
	}
}
