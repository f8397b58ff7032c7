package loop_test

import (
	"bytes"
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// holdingOnPaper returns an agent that has bought at 100, and whose venue has only the prices of its sources.
func holdingOnPaper(t *testing.T, spec ...string) *agenttest.Agent {
	a := agenttest.New(t, append([]string{withStrategy}, spec...)...)
	a.Strategy = &alwaysLong{}
	a.Price = agenttest.At("100")
	a.Start()
	a.Until("a position", 10, a.Holding)
	return a
}

func TestExitOnPaperIsOrderedOnceAndFilledAtTheFirstPrice(t *testing.T) {
	for name, c := range map[string]struct {
		spec   string
		orders int
	}{
		"without a stop order": {"risk: {exchangeStop: false}", 1},
		"with a stop order":    {"risk: {exchangeStop: true, stopLossBps: 500}", 0},
	} {
		a := holdingOnPaper(t, c.spec, "oracle: {maxAgeHeld: 0s}")
		a.Price = agenttest.At("")
		orders := 0
		for range 36 {
			a.Tick(1)
			tick := a.LastTick()
			if tick.Act != nil {
				orders++
			}
			if tick.Exit != reason.StalePrices || has(*tick, core.PositionMismatch) {
				t.Fatalf("%s: want a pending exit and no mismatch, got %+v", name, tick)
			}
		}
		if denied := a.LastTick().Denied; orders != c.orders || denied != reason.NoBid || !a.Holding() {
			t.Errorf("%s: want a position after %d orders, and NoBid, got %d and %q", name, c.orders, orders, denied)
		}
		a.Price = agenttest.At("99")
		a.Tick(1)
		a.Crash()
		a.CheckReplay()
		expectUnwatchedSale(t, a, "99")
	}
}

// expectUnwatchedSale checks the only trade in every form in which it is listed.
func expectUnwatchedSale(t *testing.T, a *agenttest.Agent, price string) {
	t.Helper()
	list, err := trades.Read(t.Context(), a.Dir)
	a.Must(err)
	if len(list.Rows) != 1 || list.Rows[0].Exit != fixed.MustParse(price) {
		t.Fatalf("want one sale at %s, got %v", price, list.Table())
	}
	var table, csv, warnings bytes.Buffer
	a.Must(list.Print(&table))
	a.Must(list.WriteCSV(&csv, &warnings))
	asJSON, err := json.Marshal(list)
	a.Must(err)
	const note = "unwatched: it was kept through an outage"
	for _, c := range [][2]string{
		{table.String(), note}, {csv.String(), note}, {string(asJSON), `"unwatched":true`},
		{warnings.String(), "may differ from that with real money"},
	} {
		if !strings.Contains(c[0], c[1]) {
			t.Errorf("want %q, got %s", c[1], c[0])
		}
	}
}

func TestPaperSellsAtNeitherOfTwoPricesThatDisagree(t *testing.T) {
	a := holdingOnPaper(t, "oracle: {maxAgeHeld: 5s}")
	frozen := true
	a.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
		quotes := []guard.Quote{
			{Source: "s0", Price: fixed.MustParse("95"), Published: ms},
			{Source: "s1", Price: fixed.MustParse("95"), Published: ms},
			{Source: "s2", Err: "down"},
		}
		if frozen {
			quotes[1].Price = fixed.MustParse("100")
		}
		return quotes
	}
	a.Tick(20)
	if exit := a.State().Exit; exit != "" || !a.Holding() {
		t.Fatalf("want the position kept beyond the grace, got the exit %q", exit)
	}
	a.Lease.Command.Flatten = true
	a.Tick(20)
	if got := a.Anomalies(0); len(got) > 0 {
		t.Errorf("want no anomaly while the sale waits for a price, got %v", got)
	}
	frozen = false
	a.Tick(1)
	a.Crash()
	expectUnwatchedSale(t, a, "95")
}
