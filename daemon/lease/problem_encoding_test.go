package lease

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestProblemsCrowdNothingOutOfAFullReport(t *testing.T) {
	r := longest()
	r.Proof.Hashes = r.Proof.Hashes[:22]
	r.Books = strings.Repeat("b", 1260)
	r.Decision = strings.Repeat("d", 256)
	bare := v1alpha1.Problem{Code: "EngineUnavailable", Since: metav1.Unix(1.8e9, 0), NeedsFix: true, Endangers: true}
	whole := bare
	whole.Message = strings.Repeat("m", 130)
	whole.Detail = strings.Repeat("d", 260)
	r.Problems = slices.Repeat([]v1alpha1.Problem{whole}, v1alpha1.MaxProblems)

	encoded, err := encode(r)
	var got v1alpha1.Report
	if err == nil {
		err = json.Unmarshal([]byte(encoded), &got)
	}
	if err != nil || len(encoded) > v1alpha1.MaxEncodedReportBytes {
		t.Fatalf("want a report that fits, got %d bytes and %v", len(encoded), err)
	}
	if got.Books != r.Books || got.Proof == nil {
		t.Errorf("want the books and the proof, got %s", encoded)
	}
	want := []v1alpha1.Problem{whole, whole, whole, bare, bare, bare, bare, bare}
	if diff := cmp.Diff(want, got.Problems); diff != "" {
		t.Error(diff)
	}
}

func TestChangeOfProblemsIsUrgent(t *testing.T) {
	sent := &v1alpha1.Report{Problems: []v1alpha1.Problem{{Code: "ArchiveFailing"}}}
	for name, c := range map[string]struct {
		next []v1alpha1.Problem
		want bool
	}{
		"an end":            {nil, true},
		"a new one":         {[]v1alpha1.Problem{{Code: "ArchiveFailing"}, {Code: "NotListening"}}, true},
		"another code":      {[]v1alpha1.Problem{{Code: "DiskLow"}}, true},
		"the need of a fix": {[]v1alpha1.Problem{{Code: "ArchiveFailing", NeedsFix: true}}, true},
		"another detail":    {[]v1alpha1.Problem{{Code: "ArchiveFailing", Detail: "HTTP 502"}}, false},
	} {
		if got := urgent(sent, v1alpha1.Report{Problems: c.next}); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}

func TestRuleFilesGetOnlyTheSpaceThatIsLeft(t *testing.T) {
	file := v1alpha1.RuleFile{Name: strings.Repeat("n", 32), SHA256: strings.Repeat("a", 64)}
	problem := v1alpha1.Problem{Code: "ArchiveFailing", Detail: strings.Repeat("d", 260)}
	for _, c := range []struct{ problems, listed int }{{0, 12}, {1, 12}, {5, 0}} {
		r := longest()
		r.Proof.Hashes = r.Proof.Hashes[:22]
		r.Books = strings.Repeat("b", 1260)
		r.Message = `"specs":{`
		r.Problems = slices.Repeat([]v1alpha1.Problem{problem}, c.problems)
		r.Specs.RuleFiles = slices.Repeat([]v1alpha1.RuleFile{file}, 12)
		encoded, err := encode(r)
		var got v1alpha1.Report
		if err == nil {
			err = json.Unmarshal([]byte(encoded), &got)
		}
		if err != nil || len(encoded) > v1alpha1.MaxEncodedReportBytes || got.Books != r.Books {
			t.Fatalf("%+v: want a report that fits and has the books, got %s and %v", c, encoded, err)
		}
		counts := []int{len(got.Problems), len(got.Specs.RuleFiles), int(*got.Specs.RuleFileCount)}
		if diff := cmp.Diff([]int{c.problems, c.listed, 12}, counts); diff != "" {
			t.Errorf("problems, listed files and their count (-want +got):\n%s", diff)
		}
		if len(r.Specs.RuleFiles) != 12 {
			t.Error("want the list unchanged, because reports share it")
		}
	}
}
