package audit_test

import (
	"context"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// scalesOut buys for at most 300 at or below 100, and then holds half.
type scalesOut struct{ alwaysLong }

func (scalesOut) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	if q.Position != nil {
		return core.Proposal{Want: core.Keep, KeepShare: fixed.One / 2}
	}
	return core.Proposal{Want: core.Long, Amount: 300 * fixed.One, Below: 100 * fixed.One, ValidMS: 1000}
}

func TestOrderThatNoSignalAskedForFailsTheAudit(t *testing.T) {
	a := agenttest.New(t, spec, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}")
	a.Strategy = scalesOut{}
	a.Start()
	a.Tick(3)
	a.CheckReplay()
	for _, c := range []struct{ pattern, replacement, want string }{
		{`"amount":"300"`, `"amount":"299"`, "at most the long's amount"},
		{`"below":"100"`, `"below":"99.99"`, "the price that the long waited for"},
		{`"valid_ms":1000`, `"valid_ms":0`, "after the long expired"},
		{`"want":"long"`, `"want":"flat"`, "no buy after a flat"},
		{`"keep","hold":"0.5"`, `"keep"`, "no sell without an exit or a share"},
		{`"keep","hold":"0.5"`, `"keep","hold":"0.51"`, "at least the share to hold"},
	} {
		expectFailure(t, edited(t, a.Records(), c.pattern, c.replacement), c.want)
	}
}

// pushesLate responds with a long that was pushed just under five minutes ago.
type pushesLate struct{ alwaysLong }

func (pushesLate) Ask(context.Context, *strategy.Request) core.Proposal {
	return core.Proposal{Want: core.Long, ID: "a", AgeMS: 299_999}
}

func TestBuyFiveMinutesAfterItsPushFailsTheAudit(t *testing.T) {
	a := agenttest.New(t, spec, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}")
	a.Strategy = pushesLate{}
	a.Start()
	a.Tick(1)
	a.CheckReplay()
	records := edited(t, a.Records(), `"facts":\{`, `"facts":{"counted":"a",`)
	expectFailure(t, edited(t, records, `"age":299999`, `"age":300000`), "5 minutes after the long arrived")
}
