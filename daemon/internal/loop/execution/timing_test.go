package execution

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/hack/test/harness/timetest"
)

func TestTimesFitTogether(t *testing.T) {
	timetest.Below(t, "every exchange accepts a step's order", venue.OrderLead, stepOrderLife)
	timetest.Below(t, "no order counts as expired too early", venue.SlowLife, maxOrderLife)
	timetest.Below(t, "a stopping daemon can outwait a lost order",
		venue.SlowLife+venue.MaxSkew+venue.ListsLag, protectPolls*protectPause)
	timetest.Below(t, "a slow search fits the patience for a buy", 2*venue.SlowTimeout, buyPatience)
}

func TestStopIsSoonerOnlyInASteepFallAboveIt(t *testing.T) {
	for _, c := range []struct {
		before, mark, trigger fixed.Value
		want                  bool
	}{
		{10_200, 10_000, 9600, false},
		{10_201, 10_000, 9600, true},
		{10_010, 10_000, 9999, false},
		{10_011, 10_000, 9999, true},
		{11_000, 10_000, 10_000, false},
		{0, 10_000, 9999, false},
	} {
		if got := stopIsSooner(c.before, c.mark, c.trigger); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
