package mcp_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// signal proposes the members of a signal, runs a tick, and checks the outcome.
func (r *rig) signal(id, members string, want ...string) {
	r.T.Helper()
	r.expect("propose", fmt.Sprintf(`{"id": %q, "why": "the %[1]s", %s}`, id, members), `"outcome":"pending"`)
	r.tick(1)
	r.expect("get_proposal", fmt.Sprintf(`{"id": %q}`, id), want...)
}

func TestPartialExitReturnsItsFillOrItsDenial(t *testing.T) {
	r := newRig(t, "risk: {stopLossBps: 300, exchangeStop: true}")
	r.signal("early", `"want": "keep", "hold": 0.5`, `"outcome":"denied"`, `"reason":"NoPosition"`)
	r.decide("long", "buy")
	r.signal("half", `"want": "keep", "hold": 0.5`,
		`"outcome":"ordered"`, `"quantity":"0.5"`, `"status":"filled"`, "sold 0.5 ETH at 100 USD")
	r.signal("again", `"want": "keep", "hold": 0.5`, `"outcome":"no_change"`)
	r.expect("get_status", `{}`, `"position":"0.5"`, "keeps 50 % of what it bought")
}

func TestWaitingLongIsFollowedToItsEnd(t *testing.T) {
	r := newRig(t)
	r.Clock.Advance(time.Since(r.Clock.Now()))
	r.history.Now = r.Clock.Now
	r.signal("first", `"want": "long", "below": 90, "valid": "7d"`, `"outcome":"awaiting_price"`, "no order rests")
	r.expect("get_status", `{}`, `"waitingLong":"Waiting to buy at or below 90 USD`)
	r.signal("second", `"want": "long", "below": 90, "valid": "1m"`, `"outcome":"awaiting_price"`)
	r.expect("get_proposal", `{"id": "first"}`, `"outcome":"denied"`, `"reason":"NewerLong"`)
	r.Clock.Advance(time.Minute)
	r.expect("get_proposal", `{"id": "second"}`, `"outcome":"denied"`, `"reason":"LongExpired"`)
	r.signal("dip", `"want": "long", "below": 99`, `"outcome":"awaiting_price"`)
	r.expect("get_proposal", `{"id": "second"}`, `"reason":"LongExpired"`)
	r.Price = agenttest.At("99")
	r.tick(1)
	r.expect("get_proposal", `{"id": "dip"}`, `"outcome":"ordered"`, `"status":"filled"`)
	r.expect("get_trades", `{}`, `"untrustedEntryWhy":"the dip"`)
}

func TestMisplacedTermIsRefused(t *testing.T) {
	r := newRig(t)
	for members, want := range map[string]string{
		`"want": "flat", "hold": 0.5`:                  "hold: expected only with want keep",
		`"want": "long", "hold": 0.5`:                  "hold: expected only with want keep",
		`"want": "flat", "amount": 50`:                 "amount: expected only with want long",
		`"want": "keep", "hold": 0.5, "below": 9`:      "below: expected only with want long",
		`"want": "keep"`:                               "keep needs hold",
		`"want": "long", "valid": "1h"`:                "valid: expected only together with below",
		`"want": "long", "below": 9, "valid": "169h"`:  "at most 7d, found a longer",
		`"want": "long", "below": 9, "valid": "7d1s"`:  "at most 7d, found a longer",
		`"want": "long", "below": 9, "valid": "today"`: "s, m, h or d, from 1s to 7d",
		`"want": "long", "below": 9, "stop": 9`:        "stop: expected a price under below",
		`"want": "long", "below": 9, "target": 9`:      "target: expected a price over below",
	} {
		r.expect("propose", `{"id": "a", "why": "", `+members+`}`, "error: nothing was proposed", want)
	}
}

func TestStatusShowsAQueuedProposalAndThenWhatIsHeld(t *testing.T) {
	r := newRig(t)
	r.decide("long", "buy")
	r.expect("propose", `{"want": "keep", "hold": 0.5, "id": "half", "why": ""}`, `"outcome":"pending"`)
	r.expect("get_status", `{}`, `"queued":[{"id":"half","tick":`)
	r.tick(2)
	r.expect("get_status", `{}`, `"quantity":"0.5"`, `"position":"0.5"`)
}
