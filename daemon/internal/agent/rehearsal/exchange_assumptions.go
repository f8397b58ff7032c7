package rehearsal

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
)

// TranscriptShows is the privacy warning that is printed whenever the user is asked to share a
// transcript.
const TranscriptShows = "it shows the account's whole balance of both assets and its orders in this market, " +
	"so read it first"

// Assumptions reports what the transcript of a rehearsal that has passed shows of each assumption
// in docs/trading/exchanges.md. One that it does not show is Unknown.
func Assumptions(f transcript.File) preflight.Result {
	e := evidence(f.Calls)
	if f.Venue == "binance" {
		unknown := "no rehearsal can show what Binance does in an overload"
		if f.US {
			unknown = "no rehearsal can show what Binance.US does in an overload, or whether it drops a late order"
		}
		return preflight.Result{e.cancelledID(), assumption(preflight.Unknown, unknown)}
	}
	return preflight.Result{
		e.feeInCoins(), e.heldCoins(), e.lockedSell(), e.rateCounter(),
		assumption(preflight.Unknown, "no rehearsal can show an empty account, a delisted pair, "+
			"a limit-only market or an overload"),
	}
}

func assumption(v preflight.Verdict, text string) preflight.Check {
	return preflight.Check{Name: "assumption", Verdict: v, Text: text}
}

type evidence []transcript.Call

// bodies returns the responses of an endpoint during a step. An empty name matches all.
func (e evidence) bodies(step, endpoint string) (all [][]byte) {
	for _, c := range e {
		for _, r := range c.Requests {
			if (step == "" || c.Step == step) && strings.HasSuffix(r.Endpoint, endpoint) {
				all = append(all, r.Body)
			}
		}
	}
	return all
}

func mention(bodies [][]byte, text string) bool {
	return slices.ContainsFunc(bodies, func(b []byte) bool { return bytes.Contains(b, []byte(text)) })
}

// stop returns the ID and the quantity of the first stop that was accepted, or zero values.
func (e evidence) stop() (string, fixed.Value) {
	for _, c := range slices.Backward(e) {
		if c.Step == "place stop" && c.Order != nil {
			return c.Order.ID, c.Order.Qty
		}
	}
	return "", 0
}

func (e evidence) feeInCoins() preflight.Check {
	for _, c := range e {
		if c.Status != nil && slices.ContainsFunc(c.Status.Fills, func(f core.Fill) bool { return f.BaseFee > 0 }) {
			return assumption(preflight.Pass, "Kraken took a fee in coins, and the books match the balance")
		}
	}
	return assumption(preflight.Unknown, "Kraken reported no fee in coins, so this run does not show one")
}

// onHold returns what the last of Kraken's balance responses has on hold, by asset.
func onHold(bodies [][]byte) map[string]fixed.Value {
	held := map[string]fixed.Value{}
	for _, body := range bodies {
		var balances struct {
			Result map[string]struct {
				Held json.Number `json:"hold_trade"`
			} `json:"result"`
		}
		_ = json.Unmarshal(body, &balances) // what can't be read confirms nothing
		for asset, b := range balances.Result {
			held[asset], _ = venue.ParseBalance(b.Held.String())
		}
	}
	return held
}

func (e evidence) heldCoins() preflight.Check {
	_, qty := e.stop()
	all := e.bodies("", "/BalanceEx")
	owners := onHold(all[:min(len(all), 1)])
	bodies := e.bodies("find stop", "/BalanceEx")
	for asset, held := range onHold(bodies) {
		if held-owners[asset] == qty {
			return assumption(preflight.Pass, "Kraken shows the coins of a stop as on hold")
		}
	}
	if len(bodies) == 0 {
		return assumption(preflight.Unknown, "no balance was read next to a stop, to see if its coins are on hold")
	}
	return assumption(preflight.Warn, "Kraken does not show the coins of a stop as on hold; if Kraken reports a "+
		"cancel late, and the account has other coins of this kind, a sale must wait for that report")
}

func (e evidence) lockedSell() preflight.Check {
	bodies := e.bodies("exit", "/AddOrder")
	bodies = bodies[:min(len(bodies), 1)] // real orders follow the test
	switch {
	case mention(bodies, "Insufficient funds"):
		return assumption(preflight.Pass, "Kraken answers a test sell of a stop's coins with Insufficient funds")
	case mention(bodies, `"error":[]`):
		return assumption(preflight.Pass, "Kraken accepts a test sell of a stop's coins")
	}
	return assumption(preflight.Unknown, "this run does not show how Kraken answers a test sell of a stop's coins")
}

func (e evidence) rateCounter() preflight.Check {
	if mention(e.bodies("", ""), "EAPI:Rate limit") {
		return assumption(preflight.Warn, "Kraken's rate limit refused a call, which could delay an exit; "+
			"if nothing else has just used this key, send us the transcript ("+TranscriptShows+")")
	}
	return assumption(preflight.Pass, "Kraken's rate limit refused no call at the pace that we keep")
}

func (e evidence) cancelledID() preflight.Check {
	id, _ := e.stop()
	switch bodies := e.bodies("history", "/allOrders"); {
	case id == "":
	case mention(bodies, `"clientOrderId":"`+id):
		return assumption(preflight.Pass, "Binance lists a cancelled order under its own ID")
	case mention(bodies, id):
		return assumption(preflight.Pass, "Binance lists a cancelled order under the ID of the cancel")
	}
	return assumption(preflight.Unknown, "this run does not show how Binance lists a cancelled order")
}
