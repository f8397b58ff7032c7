package simulation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// limitPolicy takes a kill switch and the Unix time. It allows only a tiny stop.
const limitPolicy = `---
apiVersion: taudaemon.io/v1alpha1
kind: RiskPolicy
metadata: {name: default, annotations: {taudaemon.io/kill-switch: "%s %d"}}
spec:
  budget: "1000"
  limits: {stopLossBps: 30}
  allocations:
  - {name: eth, market: ETH/USDT, secretRef: {name: eth}, capital: "250",
     maxLossPerDay: "100000000", maxTotalLoss: "100000000"}
`

// limitEditor edits the limits of a Live holder on a host, which has bought ETH at 2000 with a stop
// of 3 %.
type limitEditor struct{ sourceEditor }

// do carries out one word of a script. An edit applies at the next "restart". Besides the words of
// sourceEditor.do, it knows these:
//
//	stop=BPS       edits risk.stopLossBps
//	drawdown=BPS   edits risk.maxDrawdownBps
//	policy=SWITCH  adds limitPolicy to the file, with that position of the kill switch
//	accept=LIMIT   sets --accept-limits, or removes that flag if LIMIT is empty
//	price=1990     sets the price of ETH, and lets 15 seconds pass
//	long           makes the strategy want to buy
//	restart        restarts the agent, and lets 30 seconds pass
func (e limitEditor) do(word string) {
	switch verb, value, _ := strings.Cut(word, "="); verb {
	case "stop":
		e.spec += "\nrisk: {stopLossBps: " + value + "}"
	case "drawdown":
		e.spec += "\nrisk: {maxDrawdownBps: " + value + "}"
	case "policy":
		e.edit = func(text string) string { return text + fmt.Sprintf(limitPolicy, value, time.Now().Unix()) }
	case "accept":
		e.machine.AcceptLimits = strings.Fields(value)
	case "price":
		e.setPrice(fixed.Value(number(value)), "ETH")
		time.Sleep(15 * time.Second)
	case "long":
		e.buying.Store(true)
	case "restart":
		e.stop()
		e.start("ETH")
		time.Sleep(30 * time.Second)
	default:
		e.sourceEditor.do(word)
	}
}

// The words of the scripts are listed at limitEditor.do.
func TestHolderOnAHostKeepsItsLimitsAfterAnEditInPercent(t *testing.T) {
	const (
		typo   = "price=1990 stop=3 restart holds "
		force  = "accept=stopLossBps=3 restart "
		forced = "price=2020 stop=3 " + force + "accept= "
		// The stop sells, and then the strategy wants to buy again.
		again = "price=1930 sold long 1m "
	)
	for name, script := range map[string]string{
		"it guards and buys nothing":    typo + again + "sold",
		"the drawdown":                  "price=1990 drawdown=5 restart holds",
		"a second edit":                 typo + "drawdown=8000 restart holds",
		"a revert":                      typo + "stop=300 restart holds " + again + "holds",
		"a deliberate stop":             "price=1960 holds stop=100 restart sold",
		"the flag forces it":            typo + force + "sold",
		"the flag forces no other":      typo + "drawdown=5 " + force + "holds drawdown=9000 stop=4 restart holds",
		"a forced value stays":          forced + "drawdown=8000 restart holds price=1990 sold",
		"the old strategy is shut down": "move stop=3 silence restart holds",
		"a policy's tiny stop waits":    typo + "policy=Off restart holds price=1930 sold",
		"the kill switch acts":          typo + "price=1998 policy=Flatten restart sold",
	} {
		if !tier.Runs(t, name == "a revert" || name == "the flag forces it") {
			continue
		}
		t.Run(name, func(t *testing.T) {
			runPortfolio(t, keying{venue: "binance"}, func(a *portfolioWorld) {
				a.spec = "strategy: {silentTicks: 2}"
				a.start("ETH")
				time.Sleep(20 * time.Second)
				a.buying.Store(false)
				for word := range strings.FieldsSeq("holds " + script) {
					limitEditor{sourceEditor{a}}.do(word)
				}
			})
		})
	}
}

func TestHolderOnAHostKeepsItsLimitsAfterAnEditInPercentLong(t *testing.T) {
	tier.Long(t)
	TestHolderOnAHostKeepsItsLimitsAfterAnEditInPercent(t)
}

func TestLimitInPercentForSeveralMarketsSendsNoOrder(t *testing.T) {
	runPortfolio(t, keying{venue: "binance"}, func(a *portfolioWorld) {
		orders := func() int { return strings.Count(a.logged(), " POST /api/v3/order ") }
		a.start("BTC", "ETH")
		time.Sleep(20 * time.Second)
		a.awaitHeld(2, 0)
		a.buying.Store(false)
		a.setPrice(1930, "BTC")
		a.setPrice(1990, "ETH")
		time.Sleep(30 * time.Second)
		a.awaitHeld(1, 0)
		a.stop()
		before := orders()
		a.spec = "risk: {stopLossBps: 3}"
		a.buying.Store(true)
		a.start("BTC", "ETH")
		time.Sleep(time.Minute)
		if got := orders(); got != before || before == 0 {
			t.Errorf("want the %d orders from before the edit, got %d", before, got)
		}
		a.expectLog("For 3 %, write 300. If you meant that, use taud run --accept-limits stopLossBps=3")
	})
}
