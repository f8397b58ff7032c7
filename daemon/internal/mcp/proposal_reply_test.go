package mcp_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/report/history"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestReplyNamesATargetThatLosesMoney(t *testing.T) {
	r := newRig(t)
	r.history.Now = r.Clock.Now
	const loses = "That target loses money, because the price that breaks even after all costs is 100.20 USD."
	r.signal("waits", `"want": "long", "below": 99.99, "target": 100.1`,
		"loses money", "pending has the target 100.10 USD")
	r.signal("buy", `"want": "long", "target": 100.1`,
		"This proposal bought 1 ETH at 100 USD, for a fee of 0.10 USD. ", loses, `"breakEven":"100.2"`)
	r.signal("higher", `"want": "keep", "target": 101`,
		"set the target 101 USD. The agent now holds 1 ETH, with the target 101 USD.")
}

func TestReplySaysThatTheStopHasSoldSince(t *testing.T) {
	r := newRig(t)
	r.decide("long", "buy")
	r.signal("stop", `"want": "keep", "stop": 99`, `"outcome":"levels_set"`)
	r.Price = agenttest.At("98")
	r.tick(1)
	r.expect("get_proposal", `{"id": "stop"}`, `"position":"0"`,
		"This proposal made no order, and set the stop 99 USD. "+
			"No position is held now. The last position was closed (stop-loss), at an average sale price of 98 USD "+
			"and a result of -2.20 USD")
}

func TestLowerStopIsAnsweredAtOnce(t *testing.T) {
	r := newRig(t)
	r.signal("buy", `"want": "long", "stop": 95`)
	want := []string{`"outcome":"no_change"`, "This proposal changed nothing. Your stop of 90 USD was ignored, " +
		"because a stop is never lowered. The agent now holds 1 ETH, with the stop 95 USD."}
	r.expect("propose", `{"want": "keep", "id": "low", "why": "a test", "stop": 90}`, want...)
	r.tick(1)
	r.expect("get_proposal", `{"id": "low"}`, want...)
}

func TestReplyNamesAnAmountThatWasNotSpent(t *testing.T) {
	r := newRig(t)
	r.signal("buy", `"want": "long", "amount": 500`, "The buy was reduced, because the amount is more")
}

func TestReplyNamesTheLevelThatWasReachedAlready(t *testing.T) {
	r := newRig(t)
	r.signal("stop", `"want": "long", "stop": 101`, "the price of 100 USD has already reached the stop of 101 USD")
	r.signal("target", `"want": "long", "target": 99`, "the price of 100 USD has already reached the target of 99 USD")
}

func TestReplyAdmitsThatItLacksTheDetailsOfAnOrder(t *testing.T) {
	r := newRig(t)
	incomplete := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"ticks": [{"tick": 7, "proposals": [{"id": "a", "want": "flat", "outcome": "ordered"}]}]}`)
	}))
	t.Cleanup(incomplete.Close)
	r.link.StatusURL = incomplete.URL
	r.expect("get_proposal", `{"id": "a"}`, "The details of this outcome are unknown", `"position":"unknown"`)
}

// books are the venue's balances of coins and of the quote currency.
type books struct{ base, quote fixed.Value }

// parsedReply is the part of a reply that a test compares with the venue's books.
type parsedReply struct {
	Outcome               history.Outcome
	Explanation, Position string
	Order                 *history.Order
}

// ask returns the reply for a proposal, or nil if the agent has refused or dropped it at once.
func (r *rig) ask(id string) *parsedReply {
	result := r.call("get_proposal", fmt.Sprintf(`{"id": %q}`, id))
	if result.IsError {
		return nil
	}
	expectPlain(r.T, result.StructuredContent)
	got := &parsedReply{}
	r.Must(json.Unmarshal([]byte(result.Content[0].(*sdk.TextContent).Text), got))
	return got
}

// moved returns by how much the order of a reply says that it has changed the venue's books.
func (s *parsedReply) moved() (change books) {
	if s == nil || s.Order == nil || len(s.Order.Fills) == 0 {
		return change
	}
	quantity, price := s.Order.Filled()
	worth, _ := quantity.Mul(price, fixed.Floor)
	fee := fixed.MustParse(s.Order.Fee)
	if s.Order.Side == core.Buy {
		return books{quantity, -worth - fee}
	}
	return books{-quantity, worth - fee}
}

// expectTrue checks the sentences of a reply against its fields, and its position against the venue's.
func (s *parsedReply) expectTrue(t *testing.T, held fixed.Value) {
	t.Helper()
	u := explain.UnitsOf("ETH/USD")
	now := "The agent now holds " + u.Quantity(held.String()) + ","
	if held == 0 {
		now = "No position is held now."
	}
	if s.Position != held.String() || !strings.Contains(s.Explanation, now) {
		t.Errorf("want %q, got %+v", now, s)
	}
	var did string
	switch moved := s.moved().base; {
	case moved > 0:
		did = "This proposal bought " + u.Quantity(moved.String())
	case moved < 0:
		did = "This proposal sold " + u.Quantity((-moved).String())
	}
	if !strings.HasPrefix(s.Explanation, did) || did == "" && strings.Contains(s.Explanation, "for a fee of") {
		t.Errorf("want the reply to begin with %q, got %+v", did, s)
	}
}

// TestRepliesMatchTheVenuesBooks draws calls and price moves. Only proposals trade while the price stands
// still, so their replies must explain each change of the venue's balances. Earlier replies are read again.
func TestRepliesMatchTheVenuesBooks(t *testing.T) {
	for seed := range uint64(tier.Size(t, 2, 40)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { drawCalls(t, rand.New(rand.NewPCG(seed, 118))) })
	}
}

func TestRepliesMatchTheVenuesBooksLong(t *testing.T) {
	tier.Long(t)
	TestRepliesMatchTheVenuesBooks(t)
}

func drawCalls(t *testing.T, random *rand.Rand) {
	pick := func(all ...string) string { return all[random.IntN(len(all))] }
	r := newRig(t, "risk: {stopLossBps: 300, maxDrawdownBps: 9000, cooldownTicks: 0, "+
		"exchangeStop: "+pick("true", "false")+"}", "economics: {burnShareBps: 0}")
	r.Stop()
	market := r.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	r.Start()
	r.history.Now = r.Clock.Now
	venue := func() books { return books{market.Held(), market.Account(t.Context()).Quote} }
	settle := func() {
		r.tick(4)
		r.Idle(3 * time.Second)
		r.publish()
	}
	var ids []string
	for i := range 14 {
		r.Price = agenttest.At(pick("100", "100", "100", "101", "98", "96"))
		settle()
		before := venue()
		id := fmt.Sprint("call-", i)
		r.call("propose", fmt.Sprintf(`{"id": %q, "why": "a test", %s}`, id, pick(
			`"want": "long"`, `"want": "long", "size": 0.5, "stop": 95`, `"want": "long", "amount": 50, "target": 102`,
			`"want": "flat"`, `"want": "keep", "hold": 0.5`, `"want": "keep", "hold": 0.25, "stop": 95.5`,
			`"want": "keep", "stop": 97.5`, `"want": "keep", "stop": 90`, `"want": "keep", "target": 100.5`,
		)))
		settle()
		after := venue()
		if got, want := r.ask(id).moved(), (books{after.base - before.base, after.quote - before.quote}); got != want {
			t.Errorf("%s: want a change of %v, got %v in %+v", id, want, got, r.ask(id))
		}
		ids = append(ids, id)
		for _, earlier := range ids[max(0, len(ids)-4):] {
			if got := r.ask(earlier); got != nil {
				got.expectTrue(t, after.base)
			}
		}
	}
}
