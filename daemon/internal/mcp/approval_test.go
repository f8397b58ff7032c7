package mcp_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestLongAwaitsApprovalAndIsThenOrderedOrDenied(t *testing.T) {
	r := newRig(t, "risk: {approval: {}, cooldownTicks: 0}")
	r.history.Now = r.Clock.Now
	r.decide("long", "withdrawn", `"outcome":"awaiting_approval"`)
	r.decide("flat", "no", `"outcome":"no_change"`)
	r.expect("get_proposal", `{"id": "withdrawn"}`, `"outcome":"denied"`, `"reason":"LongWithdrawn"`)

	r.decide("long", "expires", `"outcome":"awaiting_approval"`)
	r.Idle(10 * time.Minute)
	r.publish()
	r.expect("get_status", `{}`, `"canBuy":true`)
	r.expect("get_proposal", `{"id": "expires"}`, `"outcome":"denied"`, "has lapsed")
	r.tick(1)

	r.signal("first", `"want": "long", "size": 0.5`, `"outcome":"awaiting_approval"`)
	r.decide("long", "approved", `"outcome":"awaiting_approval"`, "keeps the smaller size or amount")
	r.expect("get_proposal", `{"id": "first"}`, `"outcome":"denied"`, `"reason":"NewerLong"`)
	r.expect("get_status", `{}`, `"buyRequest":{"approved":false,`)
	r.Lease.Command.Approve = r.State().Request.ID
	r.tick(2)
	r.expect("get_proposal", `{"id": "approved"}`, `"outcome":"ordered"`, `"status":"filled"`, "bought 0.5 ETH")
}

func TestApprovedBuyWaitsForItsPriceAndNotForApproval(t *testing.T) {
	r := newRig(t, "risk: {approval: {}}")
	r.history.Now = r.Clock.Now
	r.decide("long", "buy", `"outcome":"awaiting_approval"`)
	r.Price = agenttest.At("103")
	r.Lease.Command.Approve = r.State().Request.ID
	r.tick(2)
	r.expect("get_proposal", `{"id": "buy"}`, `"outcome":"awaiting_price"`, "the buy is approved")
	r.expect("get_status", `{}`, `"code":"AwaitingPrice"`)
}
