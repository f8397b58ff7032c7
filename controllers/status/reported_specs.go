package status

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

var (
	ruleFileName = regexp.MustCompile(`^[\w.-]+\.tau$`)
	ruleFileHash = regexp.MustCompile(`^[0-9a-f]{64}$`)
)

// reportedSpecs returns status.specs after a report. The rule files are never taken from the earlier
// status, because they may have been removed since. A malformed list makes them unknown, and does not
// hide the rest of the report.
func reportedSpecs(reported, earlier *v1alpha1.SpecsReport) *v1alpha1.SpecsReport {
	s := cmp.Or(reported, earlier).DeepCopy()
	if s != nil && (reported == nil || !hasValidRuleFiles(s)) {
		s.RuleFileCount = nil
		s.RuleFiles = nil
	}
	return s
}

func hasValidRuleFiles(s *v1alpha1.SpecsReport) bool {
	count := s.RuleFileCount
	if count == nil || int(*count) != len(s.RuleFiles) || *count > rules.MaxRules {
		return false
	}
	return !slices.ContainsFunc(s.RuleFiles, isMalformedRuleFile)
}

func isMalformedRuleFile(f v1alpha1.RuleFile) bool {
	return len(f.Name) > rules.MaxName || !ruleFileName.MatchString(f.Name) || !ruleFileHash.MatchString(f.SHA256)
}
