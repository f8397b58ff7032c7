package rehearsal_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const (
	movesByChange = "ok way to move on this account, an agent moves its stop order by changing it"
	movesByCancel = "warning way to move the exchange did not accept the change, so on this account an agent cancels"
	sellsByChange = "ok way to sell on this account, an agent sells by changing its stop order"
	sellsByCancel = "warning way to sell the exchange did not accept the change, so on this account an agent cancels"
	sellsLate     = "warning way to sell the exchange accepted the change, but had not sold after 3 seconds"
)

var behaviours = map[string][]string{"kraken": krakentest.AmendBehaviours, "binance": binancetest.ReplaceBehaviours}

func TestRehearsalReportsHowTheAccountMovesAndSells(t *testing.T) {
	ways := map[string][]string{
		"":            {movesByChange, sellsByChange},
		"none":        {movesByCancel, sellsByCancel},
		"below":       {movesByChange, sellsByCancel},
		"untriggered": {movesByChange, sellsByChange},
		"limit":       {movesByChange, sellsByChange},
		"nexttrade":   {movesByChange, sellsLate},
		"firstprices": {movesByChange, sellsByChange},
		"counted":     {movesByChange, sellsByChange},
		"newid":       {movesByCancel, sellsByCancel},
		"keepid":      {movesByChange, sellsByChange},
		"oldest":      {movesByChange, sellsByChange},
	}
	for exchange, all := range behaviours {
		for _, behaviour := range all {
			for _, owners := range []string{"0", "1"} {
				on(t, exchange, behaviour+" with other coins "+owners, func(r *rig) {
					r.own(val(owners))
					r.changesAs(behaviour)
					r.expect(r.run(r.t.Context()), "passed")
					r.expectClean()
					for _, want := range ways[behaviour] {
						r.expect(strings.Join(strings.Fields(r.output), " "), want)
					}
					if r.kraken.Exceeded() > 0 {
						r.expect(behaviour, "counted")
						r.expect(r.output, "warning Kraken's rate limit refused a call")
					}
				})
			}
		}
	}
}

func TestRehearsalThatIsKilledAtAChangeIsCleanedUp(t *testing.T) {
	for exchange, all := range behaviours {
		for _, behaviour := range all {
			for _, call := range []string{move, sale} {
				on(t, exchange, fmt.Sprint(behaviour, " ", call), func(r *rig) {
					r.changesAs(behaviour)
					r.before("after an order", func() {
						if strings.HasSuffix(r.calls, call) {
							panic(killed)
						}
					})
					r.expect(r.run(r.t.Context()), killed)
					r.at = func(string) {}
					r.expect(r.run(r.t.Context()), "only cleaned up")
					r.expectClean()
				})
			}
		}
	}
}

func TestSaleThatMissesIsCancelledAndSold(t *testing.T) {
	onBoth(t, "the price falls", func(r *rig) {
		r.before("before an order", func() {
			if strings.Contains(r.output, "changing") && strings.Contains(r.output, "last stop") {
				r.quote(val("1970"))
			}
		})
		r.passes("unknown way to sell the exchange accepted the change, but the buyers at its limit were gone")
	})
}

func TestChangeWithAnUnclearResponseSellsOnce(t *testing.T) {
	for exchange, endpoint := range map[string]string{"kraken": "AmendOrder", "binance": "cancelReplace"} {
		for _, step := range []string{"move stop", "sell"} {
			on(t, exchange, step, func(r *rig) {
				r.set(change{step, endpoint, `(?s).+`, "<html>"})
				r.passes()
			})
		}
	}
}
