package mcp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestEveryToolTakesNullsAndDecimalStrings(t *testing.T) {
	r := newRig(t)
	r.decide("long", "7")
	for _, c := range []struct{ tool, arguments, want string }{
		{"get_status", `{"market": null}`, `"canBuy"`},
		{"get_trades", `null`, `"status":"open"`},
		{"get_trades", `{"count": null}`, `"status":"open"`},
		{"get_trades", `{"count": "101"}`, "count must be at most 100, got 101"},
		{"get_candles", `{"count": "1", "intervalSeconds": null}`, `"candles":[{`},
		{"explain_tick", `{"tick": null}`, `"tick":4`},
		{"explain_tick", `{"tick": "2"}`, `"tick":2`},
		{"explain_tick", `{"tick": "2.5"}`, `tick must be a whole number, got "2.5"`},
		{"get_proposal", `{"id": "7", "market": null}`, `"outcome":"ordered"`},
	} {
		r.expect(c.tool, c.arguments, c.want)
	}
}

func TestSaleIsNotPreventedByANullOrALongReason(t *testing.T) {
	const nulls = `"id": null, "why": null, "market": null, "size": null, "amount": null, "below": null,
		"valid": null, "stop": null, "target": null, "unknown": null`
	const blanks = `"id": "", "why": "", "market": "", "size": 0, "amount": 0.0, "below": "0",
		"valid": "", "stop": "", "target": 0`
	for _, c := range []struct{ members, reply, left string }{
		{`"want": "flat", "hold": 0, ` + blanks, "pending", "0"},
		{`"want": "keep", "hold": 0.5, ` + blanks, "pending", "0.5"},
		{`"want": "flat", "hold": null, ` + nulls, "pending", "0"},
		{`"want": "keep", "hold": "0.5", ` + nulls, "pending", "0.5"},
		{`"Want": " SELL", "id": 1736000000, "why": 5, "confidence": 0.9, "market": "ethusd"`, "pending", "0"},
		{`"want": "flat", "id": "exit of today"`, "pending", "0"},
		{`"want": "flat", "size": "1", "why": "` + strings.Repeat("é", 20_000) + `"`, "cut to 280 characters", "0"},
	} {
		r := newRig(t)
		r.decide("long", "buy")
		r.expect("propose", "{"+c.members+"}", c.reply)
		r.tick(1)
		r.expect("get_status", `{}`, fmt.Sprintf(`"position":%q`, c.left))
	}
}

func TestLongKeepsTheTermsThatComeAsStrings(t *testing.T) {
	r := newRig(t)
	why := strings.Repeat("é", 280)
	r.expect("propose", `{"want": "long", "id": "1", "why": "`+why+`", "size": "0.5", "amount": "0.01",
		"below": "99.50", "stop": "90", "target": null, "valid": "2d"}`, "pending")
	want := []core.Proposal{{
		Want: core.Long, ID: "1", Why: why, Size: fixed.One / 2, Amount: fixed.One / 100,
		Below: fixed.MustParse("99.5"), Stop: 90 * fixed.One, ValidMS: 172_800_000,
	}}
	got := r.Inbox.Take()
	for i := range got {
		got[i].AgeMS = 0
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("queued (-want +got):\n%s", diff)
	}
}

func TestDoubtfulProposalIsRefused(t *testing.T) {
	r := newRig(t)
	for _, name := range []string{"amount", "below", "stop", "size"} {
		for _, value := range []string{`""`, `"null"`, `"0"`, `"-1"`, `"1,000"`, `"1 USD"`, `"NaN"`, `false`, `1e-10`} {
			r.expect("propose", fmt.Sprintf(`{"want": "long", "id": "a", "why": "", %q: %s}`, name, value),
				"error: nothing was", name)
		}
	}
	for members, want := range map[string]string{
		`"want": null, "id": "a"`:                    "want",
		`"want": "long", "id": null`:                 `"id"`,
		`"want": "long", "id": "a", "amount": 0.009`: "less than 0.01 USD. The amount is in USD, not in ETH",
		`"want": "long", "id": "a", "size": 0.00009`: "less than 0.01 USD",
		`"want": "keep", "want": "flat"`:             "want",
		`"want": "flat", "percent": 50`:              "percent",
		`"want": "flat", "market": "ETHUSDT"`:        "market must be ETH/USD",
		`"want": "flat", "stop": "90"`:               "takes no stop or target",
		`"want": "flat", "target": "120"`:            "takes no stop or target",
		`"want": "flat", "hold": "0.5"`:              "hold: expected only with want keep",
		`"want": "flat", "size": "0.5"`:              "a flat sells everything",
		`"want": "keep", "stop": 90, "hold": 0`:      "hold must be above 0",
		`"want": "keep", "stop": null`:               "keep needs hold, stop or target",
		`"want": "keep", "stop": 90, "size": 0.5`:    "takes no size",
	} {
		r.expect("propose", `{"why": "", `+members+`}`, "error: ", want)
	}
	if queued := r.Inbox.Take(); len(queued) > 0 {
		t.Errorf("want nothing queued, got %v", queued)
	}
}

func TestKeepMovesTheStopAndTheTarget(t *testing.T) {
	r := newRig(t)
	r.signal("early", `"want": "keep", "stop": 90`, `"outcome":"no_change"`,
		"changed nothing, because no position was held")
	r.decide("long", "buy")
	r.expect("propose", `{"want": "keep", "stop": "100"}`, "error: ", "would sell the position at once")
	r.signal("target", `"want": "keep", "target": 120`, `"outcome":"levels_set"`, `"target":"120"`)
	r.signal("stop", `"want": "keep", "stop": 99.5`, `"outcome":"levels_set"`, `"stop":"99.5"`)
	r.Price = agenttest.At("99.4")
	r.tick(1)
	r.expect("explain_tick", `{}`, "Ordered a sell", "stop-loss")
}
