package tier_test

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestQuartersCoverEverySeedAndCaseOnce(t *testing.T) {
	type part struct {
		From, To int
		Cases    string
	}
	all := part{20, 30, "abcdef"}
	for _, c := range []struct {
		test, quarter, full string
		want                part
	}{
		{"TestXLong", "0", "", part{20, 22, "ae"}},
		{"TestXLong", "1", "", part{22, 25, "bf"}},
		{"TestXLong", "2", "", part{25, 27, "c"}},
		{"TestXLong", "3", "", part{27, 30, "d"}},
		{"TestXLong", "", "", all},
		{"TestXLong", "1", "1", all},
		{"TestX", "1", "", all},
	} {
		t.Setenv("TAUDAEMON_QUARTER", c.quarter)
		t.Setenv("TAUDAEMON_FULL", c.full)
		from, to := tier.Quarter(named{t, c.test}, 20, 30)
		cases := tier.QuarterOf(named{t, c.test}, []byte("abcdef"))
		if diff := cmp.Diff(c.want, part{from, to, string(cases)}); diff != "" {
			t.Errorf("%+v (-want +got):\n%s", c, diff)
		}
	}
}

func TestEachNameIsInOneQuarter(t *testing.T) {
	t.Setenv("TAUDAEMON_FULL", "")
	const names = 100
	runs := map[int]int{}
	for quarter := range 4 {
		t.Setenv("TAUDAEMON_QUARTER", strconv.Itoa(quarter))
		before := len(runs)
		for name := range names {
			if !tier.InQuarter(named{t, "TestX"}, strconv.Itoa(name)) {
				t.Errorf("expected a short test to run the case %d", name)
			}
			if tier.InQuarter(named{t, "TestXLong"}, strconv.Itoa(name)) {
				runs[name]++
			}
		}
		if own := len(runs) - before; own < names/5 {
			t.Errorf("quarter %d: expected about a quarter of %d cases, found %d", quarter, names, own)
		}
	}
	for name := range names {
		if runs[name] != 1 {
			t.Errorf("expected the case %d in one quarter, found it in %d", name, runs[name])
		}
	}
}

// failed is a test that has failed already.
type failed struct {
	named
	log string
}

func (*failed) Failed() bool                      { return true }
func (*failed) Cleanup(f func())                  { f() }
func (f *failed) Logf(format string, args ...any) { f.log += fmt.Sprintf(format, args...) }

func TestQuarterThatFailsLogsItsCommand(t *testing.T) {
	t.Setenv("TAUDAEMON_QUARTER", "2")
	t.Setenv("TAUDAEMON_FULL", "")
	test := &failed{named: named{t, "TestXLong/a"}}
	tier.Quarter(test, 0, 8)
	want := "to repeat this quarter: TAUDAEMON_QUARTER=2 go test ./hack/test/harness/tier -run '^TestXLong$'"
	if test.log != want {
		t.Errorf("expected %q, found %q", want, test.log)
	}
}
