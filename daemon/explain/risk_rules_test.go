package explain

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

func TestTickNamesTheRuleAndItsEnd(t *testing.T) {
	fired := []rules.Verdict{{Name: "two-losses", Since: 951350400000, Until: 952214400000, Because: "lost"}}
	tick := &core.Tick{Obs: &core.Observation{}, Facts: &core.Facts{Rules: fired}, Blocked: reason.OwnerRule}
	const want = "not buying, because rule two-losses fired at 2000-02-24 00:00 UTC (lost) " +
		"and lasts at most until 2000-03-05 00:00 UTC (OwnerRule)"
	if got := new(Units).result(tick).text; got != want {
		t.Errorf("expected %q, found %q", want, got)
	}
}

func TestMinuteAgreesWithPackageTime(t *testing.T) {
	for ms := int64(0); ms < 5e12; ms += 80_000_001 {
		got := minute(ms)
		want := time.UnixMilli(ms).UTC().Format("2006-01-02 15:04 UTC")
		if got != want {
			t.Fatalf("%d: expected %s, found %s", ms, want, got)
		}
	}
}
