package kraken

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/hack/test/harness/timetest"
)

func TestTimesFitTogether(t *testing.T) {
	timetest.Below(t, "the lead of every exchange suffices", minLead-1, venue.OrderLead)
	timetest.Below(t, "a slow order's life is not cut", venue.SlowLife, maxLead)
	timetest.Below(t, "a slow order survives the turns of the other markets",
		(MarketsPerKey-1)*orderTurn+minLead, venue.SlowLife)
	timetest.Below(t, "the counter falls during an outage", counterDecay, outagePause)
}
