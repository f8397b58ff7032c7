package venue

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/hack/test/harness/timetest"
)

func TestTimesFitTogether(t *testing.T) {
	const promised = 10 * time.Second
	timetest.Below(t, "a promised response arrives in time", promised, SlowTimeout)
	timetest.Below(t, "so does a handshake", promised, httpx.HandshakeTimeout)
	timetest.Below(t, "an order outlives its request", SlowTimeout+OrderLead+MaxSkew, SlowLife)
	timetest.Below(t, "the client cuts no slow request short", 2*SlowTimeout, httpx.LongestRequest)
	timetest.Below(t, "a series holds a whole swap", 6*SlowTimeout, longestSeries)
}
