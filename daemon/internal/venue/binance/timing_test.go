package binance

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/hack/test/harness/timetest"
)

func TestTimesFitTogether(t *testing.T) {
	timetest.Below(t, "the lead of every exchange suffices", minWindow, venue.OrderLead)
	timetest.Below(t, "a slow order's life is not cut", venue.SlowLife, maxWindow)
	timetest.Below(t, "the client cuts no slow request short", 2*venue.SlowTimeout, requestTimeout)
}
