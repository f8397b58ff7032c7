package report

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

func TestOutagePlanPromisesOnlyASaleThatCanHappen(t *testing.T) {
	noBid := core.Account{SellsRejected: true, Gap: core.PriceGap{NoBid: true}}
	for _, c := range []struct {
		mode    string
		graceMS int64
		exit    reason.Code
		account core.Account
		want    string
	}{
		{"live", 0, "", core.Account{}, "sells the position at once"},
		{"live", 25_000, "", core.Account{}, "sells the position once the outage has lasted 25 seconds"},
		{"live", 25_000, "", core.Account{Err: "down", Bid: 1}, "once the outage has lasted 25 seconds"},
		{"live", 25_000, "", core.Account{Err: "down"}, "keeps the position meanwhile, because the exchange can't"},
		{"live", 25_000, reason.Flatten, core.Account{Err: "down"}, "keeps trying to sell"},
		{"paper", 25_000, "", noBid, "keeps the position meanwhile, because paper trading can't sell"},
		{"paper", 25_000, "", core.Account{}, "after 25 seconds with too few sources, if paper trading has a price"},
		{"paper", 25_000, reason.Flatten, noBid, "sells the position once it has a price"},
		{"paper", 0, "", core.Account{}, "filled when paper trading has a price"},
	} {
		boot := core.Boot{Mode: c.mode, Params: core.Params{Outage: core.OutageParams{GraceMS: c.graceMS}}}
		if got := outagePlan(&boot, &core.State{Exit: c.exit}, &c.account); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
