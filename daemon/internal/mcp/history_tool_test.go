package mcp_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestHistoryKeepsOutsideTextApartFromItsSentences(t *testing.T) {
	r := newRig(t)
	r.Price = agenttest.At("")
	r.tick(6)
	r.expect("get_history", `{"since": "2023-11-14"}`, `"kind":"Started"`, `"message":"Source s0 failed."`,
		`"untrustedDetail":"scripted"`, `"result":"In this period it broke even.`)
	r.expect("get_history", `{}`, `"events":[]`, "the agent's state is unknown")
	r.expect("get_history", `{"since": "last night"}`, "since: expected an age such as 12h")
}
