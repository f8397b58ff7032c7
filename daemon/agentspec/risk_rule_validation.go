package agentspec

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // the operator and the daemon must know the same zones

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/specs"
)

// IsRuleFile reports whether a file next to the specs is a rule, valid or not. The daemon asks this
// about its folder, and the operator about a ConfigMap.
func IsRuleFile(name, text string) bool { return MayBeRuleFile(name) && ResemblesRule(text) }

var (
	comment    = regexp.MustCompile(`#.*`)
	fireOutput = regexp.MustCompile(`(?i)\bofire\b|"fire"`)
	inputPath  = regexp.MustCompile(`\bin\s+file\s*\(\s*"([^"]*)"`)
)

// ResemblesRule reports whether a text is meant as a rule: it mentions the output ofire, reads a fact,
// or is empty but for comments. The text need not parse, because a typo or an interrupted write must
// make a rule invalid, and not turn it into an unrelated file that blocks nothing.
func ResemblesRule(text string) bool {
	code := strings.TrimSpace(comment.ReplaceAllString(text, ""))
	readsFact := slices.ContainsFunc(inputPath.FindAllStringSubmatch(code, -1), func(match []string) bool {
		return rules.IsFact(match[1])
	})
	unreadable := strings.Contains(text, "\x00") // as in UTF-16 without a byte order mark
	return code == "" || unreadable || readsFact || fireOutput.MatchString(code)
}

// MayBeRuleFile reports whether a rule file can have this name. Hidden files, which editors leave
// behind, don't count.
func MayBeRuleFile(name string) bool {
	return rules.IsFile(name) && !strings.HasPrefix(name, ".") && !IsSpecFile(name)
}

// IsSpecFile reports whether name is reserved for one of the nine specs.
func IsSpecFile(name string) bool {
	for id := range contract.Supporting {
		if name == id.File() {
			return true
		}
	}
	return name == "kernel.tau" || name == path.Base(specs.KernelV35) || name == path.Base(specs.KernelLongHold)
}

// RuleFiles returns the rule files among files, which maps names to texts, sorted by name. Callers
// append them to spec.risk.rules, and from then on they are ordinary rules that only block buys.
func RuleFiles(files map[string]string) (found []v1alpha1.Rule) {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if IsRuleFile(name, files[name]) {
			found = append(found, v1alpha1.Rule{Name: name, Tau: files[name]})
		}
	}
	return found
}

// RuleSources converts rules for package rules.
func RuleSources(given []v1alpha1.Rule) []rules.Source {
	sources := make([]rules.Source, len(given))
	for i, r := range given {
		sources[i] = rules.Source{
			Name: r.Name,
			When: r.When,
			For:  r.For,
			Tau:  r.Tau,
			Exit: r.Then == v1alpha1.RuleExit,
		}
	}
	return sources
}

// ProveRules translates and proves rules. It returns them, or a problem for each one that is refused.
// filesFrom is the flag or the field that has named the rule files. ProveRules is bounded but slow, so
// callers should cache the result: see RulesInputs.
func ProveRules(given []v1alpha1.Rule, a *rules.Agent, filesFrom string) (_ []rules.Rule, p Problems) {
	proven, refused := rules.Compile(RuleSources(given), a)
	for _, e := range refused {
		if rules.IsFile(e.Name) {
			p.Add(filesFrom, "%v", e)
			continue
		}
		mistake, values, found := strings.Cut(e.Err.Error(), "\n") // A failed example lists the rule's values.
		message := fmt.Sprintf("the rule %q has a mistake (%s)", e.Name, mistake)
		if found {
			message += "\n" + values
		}
		p.Add(fmt.Sprintf("spec.risk.rules[%d].%s", e.Index, e.Field), "%s", message)
	}
	return proven, p
}

// RulesAgent returns the agent's settings that the proofs of its rules depend on.
func RulesAgent(s *v1alpha1.TauDaemonSpec) *rules.Agent {
	return &rules.Agent{
		TickMS:       max(s.Tick.Interval.Value().Milliseconds(), 1), // Validate reports an invalid one
		MaxSpreadBps: max(500, int64(s.Oracle.ToleranceBps)),         // as guard.FreshnessLimits.MaxSpreadBps
		Zone:         LoadZone,
	}
}

// RulesInputs returns all that ProveRules reads, for a caller that remembers its result.
func RulesInputs(s *v1alpha1.TauDaemonSpec) string {
	a := RulesAgent(s)
	return fmt.Sprintf("%q %d %d", s.Risk.Rules, a.TickMS, a.MaxSpreadBps)
}

// LoadZone returns the time zone with an IANA name, or nil if there is none.
func LoadZone(name string) rules.Zone {
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil
	}
	return func(ms int64) int16 {
		_, seconds := time.UnixMilli(ms).In(zone).Zone()
		return int16(seconds / 60)
	}
}

// CheckRulesFit returns an error if proven rules do not fit a boot record beside the nine specs with
// these texts.
func CheckRulesFit(proven []rules.Rule, texts []string) error {
	if len(proven) == 0 || contract.CheckSize(append(rules.Specs(proven), texts...), 0) == nil {
		return nil
	}
	return &Error{
		Path: "spec.risk.rules",
		Message: fmt.Sprintf("the rules' Tau and the nine specs must have at most %d bytes together: "+
			"remove a rule, or lower a count with since; taud spec show prints their Tau", contract.MaxTextBytes),
	}
}

// RuleWarnings returns a warning for each part of spec.risk.rules that has another effect
// than it seems to have.
func RuleWarnings(s *v1alpha1.TauDaemonSpec) (all []string) {
	sources := RuleSources(s.Risk.Rules)
	for i := range sources {
		if err := checkLookback(&sources[i]); err != nil {
			all = append(all, fmt.Sprintf("spec.risk.rules[%d].tau: %v", i, err))
		}
	}
	return all
}

func checkLookback(s *rules.Source) error {
	if s.Tau == "" {
		return nil
	}
	if r, _, err := s.Translate(); err == nil { // ProveRules reports an invalid rule.
		return r.CheckLookback()
	}
	return nil
}
