package kraken

import (
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// failure says why a call has no result.
type failure struct {
	// sent reports whether the request may have reached the exchange.
	sent bool
	// rejected reports whether the exchange itself said that it did not do what was asked.
	rejected bool
	// replay reports that the exchange has seen the nonce or the client order ID before.
	replay bool
	// limited reports that the exchange was asked too often.
	limited bool
	// gone reports that there is no such order, or no longer.
	gone bool
	// tooSmall reports that the order is below the least that the exchange takes.
	tooSmall bool

	// text is in our words and those of the exchange's documentation, never in those of an answer.
	text string
}

// Error implements error.
func (f *failure) Error() string { return f.text }

// answer returns what an order's failure says of the order. The order is refused only if the
// request did not leave, or if the exchange said for certain that it did nothing.
func (f *failure) answer() venue.Answer {
	switch {
	case !f.sent:
		return venue.Answer{Result: core.Rejected, Reason: "not sent: " + f.text}
	case f.rejected:
		return venue.Answer{Result: core.Rejected, Reason: f.text, Replay: f.replay}
	}
	return venue.Answer{Result: core.Ambiguous, Reason: f.text, Replay: f.replay}
}

// The lists below have the beginnings of the exchange's documented errors, by what they mean for a
// request. An error in no list is uncertain: the order may have been carried out in spite of it.
var (
	// rejections mean that nothing was done.
	rejections = []string{
		"EAPI:Bad request", "EAPI:Feature disabled", "EAPI:Invalid key", invalidNonce, "EAPI:Invalid signature", "EAPI:Permission denied",
		"EAccount:Invalid permissions", "EAuth:Account temporary disabled", "EAuth:Account unconfirmed", "EAuth:", "EBM:limit exceeded",
		"EGeneral:Invalid arguments:deadline", "EGeneral:Invalid arguments:volume", "EGeneral:Invalid arguments:price",
		"EGeneral:Invalid arguments", "EGeneral:Permission denied", "EGeneral:Unknown method",
		"EOrder:Cannot open opposing position", "EOrder:Cannot open position", "EOrder:Cost minimum not met", "EOrder:Insufficient funds",
		"EOrder:Insufficient margin", "EOrder:Invalid price", "EOrder:Margin allowance exceeded", "EOrder:Margin level too low",
		"EOrder:Margin position size exceeded", "EOrder:Order minimum not met", "EOrder:Orders limit exceeded", "EOrder:Positions limit exceeded",
		"EOrder:Reduce only", "EOrder:Scheduled orders limit exceeded", "EOrder:Tick size check failed", "EOrder:Trading agreement required",
		"EQuery:Unknown asset pair", "EService:Market in cancel_only mode", "EService:Market in post_only mode",
		"EService:Market in limit_only mode",
		"EService:Market in", "ETrade:Invalid request",
	}
	// minimums are those of the refusals that say that an order is too small.
	minimums = []string{"EOrder:Cost minimum not met", "EOrder:Order minimum not met"}
	// limits are refusals of a caller that asks too often. Asking on would make them last longer.
	limits = []string{
		"EAPI:Rate limit exceeded", "EAuth:Rate limit exceeded", "EAuth:Too many requests", "EGeneral:Temporary lockout",
		"EGeneral:Too many requests",
		"EOrder:Domain rate limit exceeded", "EOrder:Rate limit exceeded", "EService:Throttled",
	}
	// gone answer the cancelling of an order that is closed, or never was.
	gone = []string{"EOrder:Invalid order", "EOrder:Unknown order"}
	// uncertain come from between us and the exchange's engine, which may have carried out the order.
	uncertain = []string{
		"EService:Unavailable", "EService:Busy", "EService:Timeout", "EService:Deadline elapsed", "EGeneral:Internal error",
	}
)

const invalidNonce = "EAPI:Invalid nonce"

// classify returns what the errors of an answer mean together, and nil if there are none. Errors
// that begin with W are warnings. One uncertain error makes the whole answer uncertain.
func classify(list []string) *failure {
	f := &failure{sent: true, rejected: true}
	var texts []string
	for _, each := range list {
		if strings.HasPrefix(each, "W") {
			continue
		}
		text := begins(each, limits)
		switch {
		case strings.Contains(each, "uplicate"): // the order is there
			text, f.rejected, f.replay = "a duplicate client order ID", false, true
		case text != "":
			f.limited = true
		case begins(each, gone) != "":
			text, f.gone, f.rejected = begins(each, gone), true, false
		case begins(each, rejections) != "":
			text = begins(each, rejections)
			f.replay = f.replay || text == invalidNonce
			f.tooSmall = f.tooSmall || slices.Contains(minimums, text)
		default:
			f.rejected = false
			if text = begins(each, uncertain); text == "" {
				text = fmt.Sprintf("an error of %d bytes that is not in the exchange's documentation", len(each))
			}
		}
		texts = append(texts, text)
	}
	if texts == nil {
		return nil
	}
	const most = 4
	if len(texts) > most {
		texts = append(texts[:most], "...")
	}
	f.text = strings.Join(texts, ", ")
	return f
}

// begins returns the first of the list that text begins with, and "" if there is none.
func begins(text string, list []string) string {
	for _, each := range list {
		if strings.HasPrefix(text, each) {
			return each
		}
	}
	return ""
}
