package loop

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/hack/test/harness/timetest"
)

func TestTimesFitTogether(t *testing.T) {
	c := &config.Config{Tick: config.Tick{Interval: time.Minute, Deadline: 5 * time.Second}}
	c.Report.LeaseDuration = 30 * time.Second
	d := Deps{Config: c}
	// No renewal begins during a request, so this much of a healthy Lease is always left.
	left := c.Report.LeaseDuration - max(venue.SlowTimeout, v1alpha1.LongestRenewal)
	timetest.Below(t, "a healthy Lease allows a slow order", venue.SlowTimeout+venue.OrderLead, left)
	timetest.Below(t, "a healthy Lease allows a cancel", thinMargin(c), left)
	timetest.Below(t, "a hung disk leaves time for the fallback exit",
		CommitTimeout(c)+venue.OrderLead, c.Report.LeaseDuration-v1alpha1.LongestRenewal)
	timetest.Below(t, "the second reading waits longer", readingTime, d.InputTime())
	timetest.Below(t, "the third reading waits longer", d.InputTime(), venue.SlowTimeout)
	timetest.Below(t, "a tick's reads leave time for the strategy", d.gatherTime(), d.InputTime())
	timetest.Below(t, "a slow exchange stays listed between two probes", probeInterval, httpx.ResponseMemory)
}
