package tier_test

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

type named struct {
	testing.TB
	name string
}

func (n named) Name() string { return n.name }

func TestShareGivesEachCaseToOneTier(t *testing.T) {
	for name, want := range map[string][]int{
		"TestX":         {0, 3},
		"TestX/TooLong": {0, 3},
		"TestXLong":     {1, 2, 4},
		"TestXLong/a":   {1, 2, 4},
	} {
		if diff := cmp.Diff(want, tier.Share(named{t, name}, 3, []int{0, 1, 2, 3, 4})); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

var (
	testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\((?:.*\}$|(?s:.*?)^\})`)
	otherTiers   = regexp.MustCompile(`^(hack/image/|daemon/test/integration/|controllers/test/e2e/[^/]*$)`)
	samples      = regexp.MustCompile(`tier\.(Runs|Share|Size)\(t,`)
)

// A mistake here would run a test in both tiers, or most of its cases in none.
func TestNamesMatchTheirTiers(t *testing.T) {
	project := os.DirFS("../../../..")
	err := fs.WalkDir(project, ".", func(path string, _ fs.DirEntry, err error) error {
		if path == "bin" || path == "hack/test/harness/tier" {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(project, path)
		for _, test := range testFunction.FindAllStringSubmatch(string(text), -1) {
			name := test[1]
			if strings.HasSuffix(name, "Long") != strings.Contains(test[0], "tier.Long(t)") {
				t.Errorf("%s: %s must call tier.Long if its name ends in Long, and only then", path, name)
			}
			if strings.HasSuffix(name, "Long") && otherTiers.MatchString(path) {
				t.Errorf("%s: %s would never run, because no tier selects this folder's tests by name", path, name)
			}
			if samples.MatchString(test[0]) && !strings.Contains(string(text), "func "+name+"Long(") {
				t.Errorf("%s: %s runs a sample, so %[2]sLong must run the rest", path, name)
			}
			if strings.Contains(test[0], "testing.Short()") {
				t.Errorf("%s: %s must use tier.Share or tier.Size, and not testing.Short", path, name)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
