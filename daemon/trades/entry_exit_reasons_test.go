package trades_test

import (
	"context"
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// standing is a strategy that gives the same response to every request.
type standing struct{ response core.Proposal }

func (s *standing) Ask(context.Context, *strategy.Request) core.Proposal { return s.response }

func (*standing) WantsHistory() bool { return false }

func TestExitReasonTellsSilenceFromARequestToSell(t *testing.T) {
	const spec = "strategy: {signal: null, silentTicks: 2, http: {url: 'https://strategy.example'}}"
	for name, stop := range map[string]string{
		"without an exchange stop": "risk: {exchangeStop: false}",
		"with an exchange stop":    "risk: {stopLossBps: 300, exchangeStop: true}",
	} {
		t.Run(name, func(t *testing.T) {
			own := &standing{}
			a := agenttest.New(t, spec, stop)
			a.Strategy = own
			a.Price = agenttest.At("100")
			a.Start()
			for _, exit := range []core.Proposal{{Missing: "Timeout"}, {Want: core.Flat}} {
				own.response = core.Proposal{Want: core.Long}
				a.Until("a position", 20, a.Holding)
				own.response = exit
				a.Until("the exit", 5, a.Flat)
			}
			var got []string
			for _, row := range export(t, a).rows {
				got = append(got, row["exit_reason"])
			}
			want := []string{"the strategy missed too many responses in a row", "strategy"}
			if !slices.Equal(got, want) {
				t.Errorf("want the exit reasons %q, got %q", want, got)
			}
		})
	}
}
