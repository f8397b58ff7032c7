package agent

import (
	"net/http"
	"strings"
	"testing"
)

func TestMetricsCountWhatEachRuleDid(t *testing.T) {
	d, _ := runWithInbox(t, "127.0.0.1:0", "risk: {cooldownTicks: 0, rules: ["+
		"{name: leave, when: holding, for: 1h, then: Exit}, {name: idle, when: burned, for: 1h}]}")
	await := func(line string) {
		t.Helper()
		waitFor(t, line, func() bool {
			_, metrics := call(t, http.MethodGet, "http://"+d.server.Addr().String()+"/metrics", "")
			return strings.Contains(metrics, "\n"+line+"\n")
		})
	}
	push := func() {
		call(t, http.MethodPost, "http://"+d.pushes.Listener().Addr().String()+"/"+inboxToken, "want=long")
	}
	await(`taud_rule_sales_total{rule="leave"} 0`)
	push()
	await(`taud_rule_sales_total{rule="leave"} 1`)
	push()
	await(`taud_rule_blocked_buys_total{rule="leave"} 1`)
	await(`taud_rule_active{rule="leave"} 1`)
	await(`taud_rule_blocked_buys_total{rule="idle"} 0`)
}
