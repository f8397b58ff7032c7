package fencing

import (
	"testing"

	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// runFailover explores a failover with all rules, as changed by change.
func runFailover(t *testing.T, change func(*failoverModel), only string) result {
	t.Helper()
	race.Skip(t)
	m := failoverModel{
		leaseFence:   true,
		archiveFence: true,
		reopen:       true,
		relist:       true,
		rejoin:       true,
		countEpochs:  true,
		podGone:      true,
		freshLease:   true,
		only:         only,
	}
	change(&m)
	found := explore(m, m.start())
	t.Log(found)
	return found
}

func TestFailoverHoldsInEveryStateLong(t *testing.T) {
	tier.Long(t)
	if found := runFailover(t, func(*failoverModel) {}, ""); found.wrong != "" || !found.complete {
		t.Errorf("expected all states explored and none wrong, found %q", found.wrong)
	}
}

func TestFailoverNeedsItsRulesLong(t *testing.T) {
	tier.Long(t)
	for _, c := range []struct {
		name  string
		drop  func(*failoverModel)
		wrong string
	}{
		{"leaseFence for buys", func(m *failoverModel) { m.leaseFence = false }, boughtTwice},
		{"leaseFence for sales", func(m *failoverModel) { m.leaseFence = false }, soldTwice},
		{"archiveFence", func(m *failoverModel) { m.archiveFence = false }, boughtTwice},
		{"relist", func(m *failoverModel) { m.relist = false }, soldTwice},
		{"rejoin", func(m *failoverModel) { m.rejoin = false }, unguarded},
		{"countEpochs", func(m *failoverModel) { m.countEpochs = false }, recordLost},
		{"podGone", func(m *failoverModel) { m.podGone = false }, recordLost},
		{"freshLease", func(m *failoverModel) { m.freshLease = false }, recordLost},
	} {
		t.Run(c.name, func(t *testing.T) { wantWrong(t, runFailover(t, c.drop, c.wrong), c.wrong) })
	}
}

// TestFailoverDoesNotCoverForcedDeletion names a limit: a daemon that outlives its pod's object can
// take the Lease after its claim was deleted as unused.
func TestFailoverDoesNotCoverForcedDeletion(t *testing.T) {
	wantWrong(t, runFailover(t, func(m *failoverModel) { m.forced = true }, recordLost), recordLost)
}
