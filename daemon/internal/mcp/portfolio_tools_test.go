package mcp_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/mcp"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestOneServerCoversAllMarketsAndALostOneIsARow(t *testing.T) {
	btc := newRig(t)
	eth := newRig(t)
	client := &rig{Agent: btc.Agent, options: mcp.Options{
		Markets: []string{"BTC/USD", "ETH/USD"},
		Others: func() []report.Other {
			return []report.Other{{Market: "XRP/USD", RealizedPnL: "-2"}, {Market: "XRP/EUR", RealizedPnL: "7"}}
		},
		Find: func(market string) (mcp.Link, error) {
			return map[string]*rig{"BTC/USD": btc, "ETH/USD": eth}[market].link, nil
		},
	}}
	client.connect()
	client.propose("long", "a", "error: ", "market")
	client.expect("get_proposal", `{"id": "a"}`, "error: ", "market")
	client.expect("get_candles", `{}`, "error: ", "market")
	client.expect("explain_tick", `{"market": "SOL/USD"}`, "error: ", "enum")
	client.expect("propose", `{"market": "ETH/USD", "want": "long", "id": "a", "why": "a test"}`, "pending")
	btc.tick(1)
	eth.tick(1)
	if !btc.Flat() || eth.Flat() {
		t.Fatalf("want only ETH bought, got %+v and %+v", btc.State().Position, eth.State().Position)
	}
	client.expect("get_status", `{"market": "BTC/USD"}`, `"position":"0"`, `"pnl":"0","pnlToday":"0"}}`)
	btc.decide("long", "a")
	btc.decide("flat", "b")
	eth.decide("flat", "b")
	client.expect("get_trades", `{}`, `"total":{"realizedPnl":"-2.4"}`)
	client.expect("get_status", `{}`, `"pnl":"-2.4"`)

	btc.status.Store(&report.Status{NotReady: status.NotReady{Code: status.Halted, Detail: "Manual"}})
	client.expect("get_status", `{}`, `{"error":"the agent is not trading (halted`, `"position":"0"`,
		`"pnl":"unknown","pnlToday":"unknown"}}`)
	btc.port.Close()
	client.expect("get_trades", `{}`, `{"error":"the agent is unreachable`, `"status":"closed"`,
		`"total":{"realizedPnl":"unknown"}`)
}

func TestTradeCarriesTheReasonsOfTheProposalsThatMadeIt(t *testing.T) {
	r := newRig(t, "risk: {approval: {}, cooldownTicks: 0, stopLossBps: 100}")
	say := func(want, why string) {
		r.expect("propose", `{"want": "`+want+`", "id": "`+why+`", "why": "`+why+`"}`, "pending")
		r.tick(1)
	}
	say("long", "support")
	r.Lease.Command.Approve = r.State().Request.ID
	say("long", "impatient")
	r.expect("get_status", `{}`, `"entryTick":5`, `"untrustedEntryWhy":"support"}`)
	say("flat", "resistance")
	r.expect("get_trades", `{}`, `"untrustedEntryWhy":"support","untrustedExitWhy":"resistance"`)

	r.tick(2)
	say("long", "again")
	r.Lease.Command.Approve = r.State().Request.ID
	r.tick(1)
	r.Price = agenttest.At("98")
	say("flat", "late")
	r.expect("get_trades", `{"count": 1}`, `"exitReason":"stop-loss"`, `"untrustedEntryWhy":"again"}`)
}

func TestStatusShowsACooldownFromTheSaleToItsLastTick(t *testing.T) {
	r := newRig(t, "risk: {cooldownTicks: 2}")
	r.decide("long", "a")
	r.decide("flat", "b")
	r.expect("get_status", `{}`, `"canBuy":false`, "has 2 seconds left")
	r.tick(1)
	r.propose("long", "c", `"reason":"Cooldown"`)
	r.tick(1)
	r.expect("get_status", `{}`, `"canBuy":true`)
	r.decide("long", "d", `"outcome":"ordered"`)
}
