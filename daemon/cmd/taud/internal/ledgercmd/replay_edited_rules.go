package ledgercmd

import (
	"cmp"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
)

// replaceRuleFiles returns the rules of a boot record, with files in place of its rule files. It
// refuses a file that the recorded agent would have refused. A file that the agent ran as it is needs
// no check, so a ledger replays with its own files even if they would be refused today.
func replaceRuleFiles(b *core.Boot, files []v1alpha1.Rule) ([]rules.Rule, error) {
	recorded := &rules.Agent{
		TickMS:       max(b.IntervalMS, 1),
		MaxSpreadBps: b.Params.Freshness.MaxSpreadBps(),
		Zone:         agentspec.LoadZone,
	}
	ran := slices.DeleteFunc(slices.Clone(b.Params.OwnerRules), func(r rules.Rule) bool {
		return !slices.Contains(files, v1alpha1.Rule{Name: r.Name, Tau: r.Spec}) || !rules.IsFile(r.Name)
	})
	edited := slices.DeleteFunc(slices.Clone(files), func(f v1alpha1.Rule) bool {
		return slices.ContainsFunc(ran, func(r rules.Rule) bool { return r.Name == f.Name })
	})
	proven, problems := agentspec.ProveRules(edited, recorded, "--specs-dir")
	all := slices.Concat(ran, proven)
	slices.SortFunc(all, func(a, b rules.Rule) int { return cmp.Compare(a.Name, b.Name) }) // as files are
	return append(withoutRuleFiles(b.Params.OwnerRules), all...), problems.Err(agentspec.Origin{})
}

func withoutRuleFiles(all []rules.Rule) []rules.Rule {
	return slices.DeleteFunc(slices.Clone(all), func(r rules.Rule) bool { return rules.IsFile(r.Name) })
}

// hasUntriedRules reports whether the command has a manifest whose rules are not the latest ones of
// the ledger in dir. triesFiles is set if the replay tries the rule files.
func hasUntriedRules(a *cli.AgentFlags, dir string, triesFiles bool) bool {
	portfolio, err := a.Portfolio()
	if err != nil {
		return a.FileGiven
	}
	agents := portfolio.Agents
	if i := slices.IndexFunc(agents, func(f *manifest.File) bool { return ownsLedger(f, dir) }); i >= 0 {
		agents = agents[i : i+1]
	} else if !a.FileGiven {
		return false
	}
	head, err := replay.Head(dir)
	if err != nil || head.Boot == nil {
		return false // The replay reports what is wrong with the ledger.
	}
	return slices.ContainsFunc(agents, func(f *manifest.File) bool {
		return !hasRules(f, head.Boot.Params.OwnerRules, triesFiles)
	})
}

func ownsLedger(f *manifest.File, dir string) bool {
	td, err := f.Unvalidated()
	if err != nil {
		return false
	}
	_, own := f.Machine.Folders(agentspec.IdentityOf(td))
	return own == dir
}

// hasRules reports whether a manifest has exactly the recorded rules. Rule files count only if the
// manifest names their folder, as a TOML file can, and ignoreFiles is not set.
func hasRules(f *manifest.File, recorded []rules.Rule, ignoreFiles bool) bool {
	td, err := f.Unvalidated()
	if err != nil {
		return false
	}
	var files []v1alpha1.Rule
	if ignoreFiles || f.Machine.SpecsDir == "" {
		recorded = withoutRuleFiles(recorded)
	} else if files, err = config.ReadRuleFiles(f.Machine.SpecsDir, f.Machine.Kernel); err != nil {
		return false
	}
	sources := agentspec.RuleSources(slices.Concat(td.Spec.Risk.Rules, files))
	return slices.EqualFunc(sources, recorded, func(s rules.Source, was rules.Rule) bool {
		is, _, err := s.Translate()
		return err == nil && rules.Equal(is, was)
	})
}
