package mcp_test

import (
	"testing"
	"time"
)

func TestLongAwaitsApprovalAndIsThenOrderedOrDenied(t *testing.T) {
	r := newRig(t, "risk: {approval: {}, cooldownTicks: 0}")
	r.history.Now = r.Clock.Now
	r.decide("long", "withdrawn", `"outcome":"awaiting_approval"`)
	r.decide("flat", "no", `"outcome":"no_change"`)
	r.expect("get_proposal", `{"id": "withdrawn"}`, `"outcome":"denied"`, "has lapsed")

	r.decide("long", "expires", `"outcome":"awaiting_approval"`)
	r.Idle(10 * time.Minute)
	r.expect("get_proposal", `{"id": "expires"}`, `"outcome":"denied","tick"`, "has lapsed") // no reason code

	r.decide("long", "approved", `"outcome":"awaiting_approval"`)
	r.decide("long", "impatient", `"outcome":"superseded"`)
	r.expect("get_status", `{}`, `"buyRequest":{"approved":false,`)
	r.Lease.Command.Approve = r.State().Request.ID
	r.tick(2)
	r.expect("get_proposal", `{"id": "approved"}`, `"outcome":"ordered"`, `"status":"filled"`, "as approved")
	r.expect("get_proposal", `{"id": "approved"}`, ": Ordered a buy")
}
