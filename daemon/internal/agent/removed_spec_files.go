package agent

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// This file keeps a start from silently dropping the user's rule files and edited specs, which may
// hold limits. It compares them with those of the last boot record.

// checkSpecsDirGiven returns an error if the last start had rule files or edited specs, and this start on
// a host names no folder for them. Unlike an edit of a manifest or of that folder, a missing flag is no sign
// that the user wants to remove a limit. The error recurs at each such start: a flat agent writes no boot
// record, and one with a position records the earlier files again.
func (d *daemon) checkSpecsDirGiven() error {
	if _, pod := d.platform.(inPod); pod || !d.noSpecsDir {
		return nil
	}
	last := d.replayed.lastBoot
	files := slices.Concat(ruleFileNames(last.Params.OwnerRules), revertedSpecs(&last.Specs, &d.Texts))
	if len(files) == 0 {
		return nil
	}
	return fmt.Errorf("restart with --specs-dir, because the agent last ran with your own files (%s); "+
		"name their folder to keep them, or an empty folder to remove them", strings.Join(files, ", "))
}

// checkRuleFilesIntact returns an error if a rule file of the last start is now too damaged to look like a
// rule. The agent would otherwise take it for an unrelated file, and trade without that limit.
func (d *daemon) checkRuleFilesIntact() error {
	if _, pod := d.platform.(inPod); pod || d.noSpecsDir {
		return nil
	}
	for _, name := range ruleFileNames(d.replayed.lastBoot.Params.OwnerRules) {
		file := filepath.Join(d.Config.Paths.SpecsRoot, name)
		if text, err := config.ReadTauFile(file); err == nil && !agentspec.ResemblesRule(string(text)) {
			return fmt.Errorf("%s: expected the rule that the agent last ran with, found no rule; "+
				"restore the file, or delete it to remove the rule", file)
		}
	}
	return nil
}

// warnOfRemovedFiles names the rule files and the edited specs of the last start that this run lacks.
func (d *daemon) warnOfRemovedFiles(active *settings) {
	last := d.replayed.lastBoot
	kept := ruleFileNames(active.config.Params.OwnerRules)
	for _, name := range ruleFileNames(last.Params.OwnerRules) {
		if !slices.Contains(kept, name) {
			logging.Warn(d.log, "the rule "+name+" no longer applies, because its file is not among the specs")
		}
	}
	for _, name := range revertedSpecs(&last.Specs, &active.specs) {
		logging.Warn(d.log, "your edit of "+name+" no longer applies, because the agent now runs the bundled spec")
	}
}

func ruleFileNames(all []rules.Rule) (names []string) {
	for _, rule := range all {
		if rules.IsFile(rule.Name) {
			names = append(names, rule.Name)
		}
	}
	return names
}

// revertedSpecs names the specs that were edited before, and are bundled ones now. A boot record does not
// say where a spec came from. So a release that changes a bundled spec must exempt its earlier text here.
func revertedSpecs(before, now *[contract.Count]core.Spec) (names []string) {
	was := textsOf(before)
	is := textsOf(now)
	for id := range contract.Count {
		changed := before[id].Text != "" && before[id].Text != now[id].Text
		if changed && was.Edited(id) && !is.Edited(id) {
			names = append(names, before[id].Name)
		}
	}
	return names
}

func textsOf(specs *[contract.Count]core.Spec) *proof.Request {
	var texts proof.Request
	for i, spec := range specs {
		texts.Specs[i] = []byte(spec.Text)
	}
	return &texts
}
