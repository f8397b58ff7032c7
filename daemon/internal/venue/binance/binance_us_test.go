package binance_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func newUSMarket(t *testing.T) *market {
	m := newMarket(t)
	m.With(binancetest.AsUS)
	m.config.US = true
	m.restart()
	return m
}

func usAgent(t *testing.T) *venuetest.Venue { return newUSMarket(t).agent() }

func TestUSConformanceLong(t *testing.T) {
	tier.Long(t)
	venuetest.RunPart(t, usAgent, impossible, false)
	venuetest.RunSpot(t, usAgent)
}

func TestUSInterruptionsLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	venuetest.Run(t, usAgent, impossible)
}

func TestUSPreflightTakesTheFeeFromTheAccount(t *testing.T) {
	m := newUSMarket(t)
	if got := m.preflight("0.1").Summary(); got != "could not check permissions, withdrawals" {
		t.Errorf("want only the key's rights unknown, got %q", got)
	}
	if n := m.requests("GET /api/v3/referencePrice"); n > 0 {
		t.Errorf("want no request for a reference price, got %d", n)
	}
	m.mentions(m.preflight("0.1", func(p *core.Params) { p.Costs.FeeBpsBuy = 1 }).Summary(), "feeBpsBuy: 2 ")

	m.proxy.Add(venuetest.Edit{Replace: "commissionRates", With: "other"})
	m.restart()
	m.mentions(m.preflight("0.1").Summary(), "fee: the request failed")
}

func TestUSIsDialledOverIPv4(t *testing.T) {
	m := newUSMarket(t)
	defer func() { httpx.Dial = nil }()
	httpx.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		m.With(func(s *state) { s.IPv6 = network != "tcp4" })
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	m.restart()
	m.do(m.buy(), core.Filled)

	m.With(func(s *state) { s.IPv6 = true }) // as behind a proxy
	m.mentions(m.do(m.sell(), core.Rejected).Reason, "connect over IPv4")
}

func TestUSExplainsAnEd25519Key(t *testing.T) {
	m := newUSMarket(t)
	m.useEd25519()
	m.mentions(m.Account(t.Context()).Err, "only HMAC")
}

func TestUSDaemonSellsWhenTheBidFallsWithoutATrade(t *testing.T) {
	for name, market := range map[string]string{"everywhere": "1930", "only at the venue": "2000"} {
		t.Run(name, func(t *testing.T) {
			m := newUSMarket(t)
			m.With(func(s *state) { s.Last = val("2000") })
			v := m.agent()
			v.Spec += "risk: {stopLossBps: 300, exchangeStop: true}\ntick: {interval: 1m}\n"
			v.Start()
			v.Until("a working stop", 30, v.Protected)
			v.Idle(20 * time.Second)
			if !v.Protected() {
				t.Fatalf("want no sale before the fall, got %+v", v.Outcomes())
			}
			m.With(func(s *state) { s.Bid = val("1930") })
			v.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
				return []guard.Quote{{Source: "feed", Price: val(market), Published: ms, Received: ms}}
			}
			v.Idle(20 * time.Second)
			if b := v.Books(); b.Base != 0 || b.Stops != 0 {
				t.Errorf("want the stop replaced by a sell within 20 s, got %+v after %+v", b, v.Outcomes())
			}
			m.With(func(s *state) {
				if stop := s.Orders[1]; stop.Executed != 0 {
					t.Errorf("want a stop that has not triggered, got %+v", stop)
				}
			})
		})
	}
}
