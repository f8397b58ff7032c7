package status

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func withRuleFiles(count int32, files ...v1alpha1.RuleFile) *v1alpha1.SpecsReport {
	return &v1alpha1.SpecsReport{Digest: "d", RuleFileCount: &count, RuleFiles: files}
}

func TestRuleFilesAreUnknownUnlessReportedAndValid(t *testing.T) {
	file := v1alpha1.RuleFile{Name: "My_rule-1.tau", SHA256: strings.Repeat("a", 64)}
	unknown := &v1alpha1.SpecsReport{Digest: "d"}
	for name, c := range map[string]struct{ reported, want *v1alpha1.SpecsReport }{
		"a list":           {withRuleFiles(1, file), withRuleFiles(1, file)},
		"none":             {withRuleFiles(0), withRuleFiles(0)},
		"a dropped list":   {withRuleFiles(12), unknown},
		"no count":         {unknown, unknown},
		"no specs":         {nil, unknown},
		"a partial list":   {withRuleFiles(2, file), unknown},
		"a negative count": {withRuleFiles(-1), unknown},
		"too many":         {withRuleFiles(13), unknown},
		"a forged row":     {withRuleFiles(1, v1alpha1.RuleFile{Name: "a\nb.tau", SHA256: file.SHA256}), unknown},
		"a short hash":     {withRuleFiles(1, v1alpha1.RuleFile{Name: "a.tau", SHA256: "aa"}), unknown},
	} {
		if diff := cmp.Diff(c.want, reportedSpecs(c.reported, withRuleFiles(1, file))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
