package config

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"k8s.io/utils/lru"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/sys/usertext"
)

// provenRules holds the latest results of newRules, so that the trials of a search share a proof.
var provenRules = lru.New(256)

// newRules returns the proven rules. They are shared, and must not be changed.
func newRules(s *v1alpha1.TauDaemonSpec, p *agentspec.Problems) []rules.Rule {
	key := agentspec.RulesInputs(s)
	if known, ok := provenRules.Get(key); ok {
		return known.([]rules.Rule)
	}
	proven, problems := agentspec.ProveRules(s.Risk.Rules, agentspec.RulesAgent(s), "--specs-dir")
	if len(problems) == 0 {
		provenRules.Add(key, proven)
	}
	*p = append(*p, problems...)
	return proven
}

// withRuleFiles returns a copy of s whose rules end with the machine's rule files.
func withRuleFiles(s *v1alpha1.TauDaemonSpec, m *Machine, p *agentspec.Problems) *v1alpha1.TauDaemonSpec {
	all := *s
	if m.SkipRuleFiles {
		return &all
	}
	files, err := ReadRuleFiles(m.SpecsDir, m.Kernel)
	if err != nil {
		p.Add("--specs-dir", "%v", err)
	}
	all.Risk.Rules = slices.Concat(s.Risk.Rules, files)
	return &all
}

// ReadRuleFiles returns the rule files that are directly in dir, unchecked. kernel is the file of the
// user's kernel, or "". A .tau file that can't be read is an error, because it may be a rule. A missing
// folder is left to Config.CheckFiles.
func ReadRuleFiles(dir, kernel string) ([]v1alpha1.Rule, error) {
	if !IsFolder(dir) {
		return nil, nil
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	kernelInfo, _ := os.Stat(kernel) // Without a kernel, no file is the same as it.
	texts := map[string]string{}
	for _, entry := range entries {
		file := filepath.Join(dir, entry.Name())
		info, err := os.Stat(file)
		if !agentspec.MayBeRuleFile(entry.Name()) || os.SameFile(info, kernelInfo) {
			continue
		}
		if err != nil || !info.Mode().IsRegular() {
			return nil, fmt.Errorf("expected a readable file at %s, found %s", file, found(info, err))
		}
		text, err := ReadTauFile(file)
		if err != nil {
			return nil, err
		}
		texts[entry.Name()] = string(text)
	}
	return agentspec.RuleFiles(texts), nil
}

// maxTauFileBytes bounds any .tau file. The parser has lower limits for a spec and for a rule.
const maxTauFileBytes = 1 << 20

// ReadTauFile returns the text of a spec or a rule that a user has saved.
func ReadTauFile(path string) ([]byte, error) { return usertext.ReadFile(path, maxTauFileBytes) }

// IsFolder reports whether there is a folder at path.
func IsFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
