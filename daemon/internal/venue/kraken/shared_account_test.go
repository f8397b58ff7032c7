package kraken

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// TestTwoAgentsShareAnAccountThroughACrash: one crashes in a buy and tears its ledger's tail. The
// other keeps trading, and has a stop order resting at the first one's boots.
func TestTwoAgentsShareAnAccountThroughACrash(t *testing.T) {
	eth := newTrader(t, func(o *krakentest.Options) {
		o.Balances["XETH"] = 0
		o.Balances["XXBT"] = 0
		o.Balances["ZUSD"] = val("2000")
	})
	btc := newTrader(t, func(o *krakentest.Options) {
		o.SameAccount = eth.server
		o.Key = "another"
		o.Now = eth.Clock.Now
		o.Pair = "XXBTZUSD"
		o.Base = "XXBT"
	})
	btc.Clock = eth.Clock
	btc.Spec += "market: BTC/USD\n"
	for _, d := range []*trader{eth, btc} {
		d.Spec += "risk: {stopLossBps: 300, exchangeStop: true}"
		d.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
			return d.quote(val("2000"), val("5"), ms)
		}
	}
	btc.Start()
	btc.Until("a working stop", 10, btc.Protected)
	eth.Start()
	eth.CrashAtOrder(core.Buy, agenttest.AfterSend)
	eth.TearTail()
	btc.Until("a sale", 20, btc.Flat)
	btc.Until("another working stop", 10, btc.Protected)

	eth.Start()
	eth.Wait = func() { btc.Tick(1) }
	eth.Until("the lost buy, with a working stop", 20, eth.Protected)
	eth.Lease.Command.Flatten = true
	btc.Lease.Command.Flatten = true
	eth.Until("two flat positions", 5, func() bool { return eth.Flat() && btc.Flat() })
	for _, d := range []*trader{eth, btc} {
		if found := d.Anomalies(0); len(found) > 0 {
			t.Errorf("expected no anomaly, found %v", found)
		}
		d.Stop()
		d.CheckReplay()
	}
	s := eth.server
	cash := eth.State().Cash + btc.State().Cash
	if s.Balance("XETH") != 0 || s.Balance("XXBT") != 0 || len(s.Stops()) > 0 || s.Balance("ZUSD") != cash {
		t.Errorf("expected only both ledgers' cash of %s, found %s USD, %s ETH, %s BTC and %+v",
			cash, s.Balance("ZUSD"), s.Balance("XETH"), s.Balance("XXBT"), s.Stops())
	}
}

func TestAnotherSecretHaltsUnlessTheAgentIsFlat(t *testing.T) {
	const another = "venue: {kraken: {secretRef: {name: another}}}"
	for name, expose := range map[string]func(*trader){
		"a position":    func(d *trader) { d.Until("a position", 10, d.Holding); d.Crash() },
		"an open order": func(d *trader) { d.CrashAtOrder(core.Buy, agenttest.AfterSend) },
	} {
		t.Run(name, func(t *testing.T) {
			d := startTrader(t)
			expose(d)
			records := len(d.Records())
			d.Spec = liveSpec + another
			err := d.TryStart()
			halt, ok := errors.AsType[*loop.HaltError](err)
			if !ok || halt.Reason != fault.HaltAnotherSecret || len(d.Records()) != records {
				t.Fatalf("expected a halt and no record, found %v and %d records", err, len(d.Records())-records)
			}
			d.Spec = liveSpec
			d.Lease.Command.Flatten = true
			d.Restart()
			d.Until("a flat position", 12, d.Flat)
			d.Spec = liveSpec + another
			d.Restart()
			d.Stop()
		})
	}
}

func TestOrdersSinceEndsAlthoughANeighbourKeepsTrading(t *testing.T) {
	m := newMarket(t, func(o *krakentest.Options) {
		o.Calls = 15
		o.CallsPerSecond = 0.33
	})
	since := m.clock.Now().UnixMilli()
	m.do(m.order(core.Buy, "0.01", "2005"))
	for range 10 {
		for i := range 500 { // more than the rate limit lets one call read
			m.server.Place(krakentest.Order{
				ClientID: fmt.Sprintf("%032x", i),
				Pair:     "XBTUSD",
				Side:     "buy",
				Status:   "closed",
			})
		}
		if got, err := m.venue.OrdersSince(m.ctx(), since); err == nil && len(got) == 1 {
			return
		}
		m.clock.Advance(2 * time.Minute)
	}
	t.Error("expected our order within ten calls, found no complete list")
}

func TestAnotherAgentsTradeHidesNoFeeInCoins(t *testing.T) {
	for _, c := range []struct {
		inCoins                 bool
		otherCash, fee, baseFee string
	}{
		{true, "-225", "0", "0.00026"},
		{true, "225", "0", "0.00026"},
		{true, "-0.52026", "0", "0.00026"},
		{false, "-225", "0.52026", "0"},
		{false, "0.52026", "0.52026", "0"},
	} {
		m := newMarket(t, nil)
		m.server.Change(func(r *krakentest.Rules) { r.FeeInCoins = c.inCoins })
		m.venue.Account(m.ctx())
		m.server.Add("ZUSD", val(c.otherCash))
		fills := m.do(m.order(core.Buy, "0.1", "2002")).Fills
		if len(fills) != 1 || fills[0].Fee != val(c.fee) || fills[0].BaseFee != val(c.baseFee) {
			t.Errorf("expected %+v, found %+v", c, fills)
		}
	}
}
