package network_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/daemon/test/integration/network"
)

// disruption is one fault of the network during one order.
type disruption struct {
	name string
	// accepted happens after the exchange has accepted the order, and before its reply. leaving
	// happens before the order is sent. Exactly one is set.
	accepted, leaving func(l *network.Link)
	// reason is OrderRejected if the order is never sent. OrderAmbiguous starts a quarantine only if it
	// lasts. says is part of the first outcome.
	reason core.AnomalyCode
	says   string
	// arrives says that the order reaches the exchange later, which must refuse it.
	arrives bool
}

var disruptions = []disruption{
	{
		name:   "the reply is cut off after the order was accepted",
		reason: core.OrderAmbiguous,
		says:   "the response was truncated",
		accepted: func(l *network.Link) {
			l.Poison("reset_peer", network.FromServer, network.Attributes{"timeout": 0})
		},
	},
	{name: "the reply never comes", reason: core.OrderAmbiguous, says: "the request timed out",
		accepted: func(l *network.Link) { l.Poison("timeout", network.FromServer, network.Attributes{"timeout": 0}) }},
	{
		name:   "the reply takes longer than any timeout",
		reason: core.OrderAmbiguous,
		says:   "the request timed out",
		accepted: func(l *network.Link) {
			l.Poison("latency", network.FromServer, network.Attributes{"latency": 15_000})
		},
	},
	{name: "the reply trickles", reason: core.OrderAmbiguous, says: "the request timed out",
		accepted: func(l *network.Link) {
			l.Poison("slicer", network.FromServer, network.Attributes{"average_size": 1, "delay": 100_000})
		}},
	{
		name:     "the reply ends in the middle",
		reason:   core.OrderAmbiguous,
		says:     "the response was truncated",
		accepted: func(l *network.Link) { l.Poison("limit_data", network.FromServer, network.Attributes{"bytes": 40}) },
	},
	{
		name:    "the order takes longer than any order lives",
		reason:  core.OrderAmbiguous,
		says:    "the request timed out",
		arrives: true,
		leaving: func(l *network.Link) { l.Poison("latency", network.ToServer, network.Attributes{"latency": 25_000}) },
	},
	{name: "the connection breaks under the order", reason: core.OrderAmbiguous, says: "the response was truncated",
		leaving: func(l *network.Link) { l.Poison("reset_peer", network.ToServer, network.Attributes{"timeout": 0}) }},
	{name: "every new connection is reset", reason: core.OrderRejected, says: "not sent: ",
		leaving: func(l *network.Link) {
			l.Poison("reset_peer", network.ToServer, network.Attributes{"timeout": 0})
			l.Drop()
		}},
	{name: "nobody listens any more", reason: core.OrderRejected, says: "not sent: connection refused",
		leaving: (*network.Link).Down},
	{name: "the exchange's name is gone", reason: core.OrderRejected, says: "not sent: the host's name is not resolved",
		leaving: (*network.Link).Forget},
}

// TestOrderIsNeitherSentTwiceNorLostOnABadNetwork tries each fault at a buy and at
// a sell. It tries each again with the daemon killed meanwhile.
func TestOrderIsNeitherSentTwiceNorLostOnABadNetwork(t *testing.T) {
	t.Parallel()
	for _, tr := range disruptions {
		for _, side := range []core.Side{core.Buy, core.Sell} {
			for _, killed := range []bool{false, true} {
				name := fmt.Sprintf("%s, %s", tr.name, side)
				if killed {
					name += ", killed"
				}
				t.Run(name, func(t *testing.T) { tr.happen(startTrader(t), side, killed) })
			}
		}
	}
}

func (tr *disruption) happen(d *trader, side core.Side, killed bool) {
	d.T.Helper()
	d.await("a good start", d.well)
	if side == core.Sell {
		d.await("a position", func() bool { return d.held() && d.well() })
	}
	told := len(d.Outcomes())
	atExchange := len(d.exchange.Orders())
	if tr.accepted != nil {
		d.exchange.Fail(krakentest.Fault{Method: "AddOrder", After: func() { tr.accepted(d.kraken) }})
	} else {
		d.OnNextOrder(side, func(core.Action) { tr.leaving(d.kraken) })
	}
	d.await("an outcome", func() bool { return len(d.Outcomes()) > told })
	first := d.Outcomes()[told]
	if tr.reason == core.OrderRejected {
		if !first.Result.Final() || len(first.Fills) > 0 || d.State().Quarantine.Active && side == core.Buy {
			d.T.Errorf("expected an order that ended unfilled, and no quarantine for a buy, found %+v", first)
		}
	} else if first.Result != core.Ambiguous {
		d.T.Errorf("expected an ambiguous order, found %+v", first)
	}
	if first.Side != side || !strings.Contains(first.Reason, tr.says) {
		d.T.Errorf("expected a %s and %q, found %+v", side, tr.says, first)
	}
	if killed {
		d.Restart()
	}
	if tr.arrives {
		late := func(line string) bool {
			return strings.HasPrefix(line, "AddOrder ") && strings.Contains(line, first.ID) &&
				strings.HasSuffix(line, " EGeneral:Invalid arguments:deadline")
		}
		d.await("its arrival after its deadline", func() bool {
			return slices.ContainsFunc(d.exchange.Log(), late)
		})
	}
	if n := len(d.exchange.Orders()) - atExchange; tr.accepted != nil != (n == 1) || n > 1 {
		d.T.Errorf("expected the exchange to have it %t, found %d orders", tr.accepted != nil, n)
	}
	d.kraken.Heal()
	d.await("the exchange's word", d.settled)
	d.await("a flat position", d.flat)
	d.tradesAgain()
	d.reconcile()
}
