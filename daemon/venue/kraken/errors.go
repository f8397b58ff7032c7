package kraken

import (
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/venue"
)

// failure describes why a call returned no result.
type failure struct {
	// sent reports whether the request may have reached the exchange.
	sent bool
	// rejected reports whether the exchange itself confirmed that it did not execute the request.
	rejected bool
	// replay reports that the exchange has seen the nonce or the client order ID before.
	replay bool
	// limited reports that the rate limit was exceeded.
	limited bool
	// transient reports that the market accepts only some kinds of requests for now, or that this one
	// arrived too late.
	transient bool
	// gone reports that the order does not exist or is already closed.
	gone bool
	// tooSmall reports that the order is below the exchange's minimum size.
	tooSmall bool

	// text is our own wording or a documented error of the exchange, never text from a response.
	text string
}

// Error implements error.
func (f *failure) Error() string { return f.text }

// orderStatus converts the failure to a status. The order is Rejected only if the request was
// never sent, or if the exchange stated definitively that it did nothing.
func (f *failure) orderStatus() venue.OrderStatus {
	switch {
	case !f.sent:
		return venue.OrderStatus{Result: core.Rejected, Reason: "not sent: " + f.text, Transient: true}
	case f.rejected:
		return venue.OrderStatus{Result: core.Rejected, Reason: f.text, Replay: f.replay, Transient: f.limited || f.transient}
	}
	return venue.OrderStatus{Result: core.Ambiguous, Reason: f.text, Replay: f.replay}
}

// The lists below hold prefixes of the exchange's documented errors, grouped by what they mean for
// a request. An error in no list is uncertain: the order may have been executed anyway.
var (
	// rejections are the errors that guarantee that nothing was executed.
	rejections = []string{
		"EAPI:Bad request", "EAPI:Feature disabled", "EAPI:Invalid key", invalidNonce, "EAPI:Invalid signature", "EAPI:Permission denied",
		"EAccount:Invalid permissions", "EAuth:Account temporary disabled", "EAuth:Account unconfirmed", "EAuth:", "EBM:limit exceeded",
		lateDeadline, "EGeneral:Invalid arguments:volume", "EGeneral:Invalid arguments:price",
		"EGeneral:Invalid arguments", "EGeneral:Permission denied", "EGeneral:Unknown method",
		"EOrder:Cannot open opposing position", "EOrder:Cannot open position", "EOrder:Cost minimum not met", "EOrder:Insufficient funds",
		"EOrder:Insufficient margin", "EOrder:Invalid price", "EOrder:Margin allowance exceeded", "EOrder:Margin level too low",
		"EOrder:Margin position size exceeded", "EOrder:Order minimum not met", "EOrder:Orders limit exceeded", "EOrder:Positions limit exceeded",
		"EOrder:Reduce only", "EOrder:Scheduled orders limit exceeded", "EOrder:Tick size check failed", "EOrder:Trading agreement required",
		"EQuery:Unknown asset pair", "EService:Market in cancel_only mode", "EService:Market in post_only mode",
		limitOnlyMode,
		restrictedMode, "ETrade:Invalid request",
	}
	// minimums are the rejections of an order below the minimum size.
	minimums = []string{"EOrder:Cost minimum not met", "EOrder:Order minimum not met"}
	// limits are rate-limit errors. Further calls would prolong the limit.
	limits = []string{
		"EAPI:Rate limit exceeded", "EAuth:Rate limit exceeded", "EAuth:Too many requests", "EGeneral:Temporary lockout",
		"EGeneral:Too many requests",
		"EOrder:Domain rate limit exceeded", "EOrder:Rate limit exceeded", "EService:Throttled",
	}
	// gone are returned when canceling an order that is closed or never existed.
	gone = []string{"EOrder:Invalid order", "EOrder:Unknown order"}
	// uncertain come from a layer in front of the matching engine, which may have executed the
	// order.
	uncertain = []string{
		"EService:Unavailable", "EService:Busy", "EService:Timeout", "EService:Deadline elapsed", "EGeneral:Internal error",
	}
)

const (
	invalidNonce   = "EAPI:Invalid nonce"
	lateDeadline   = "EGeneral:Invalid arguments:deadline" // as after a slow request
	restrictedMode = "EService:Market in"
	limitOnlyMode  = restrictedMode + " limit_only mode"
)

// classify returns the combined meaning of a response's errors, or nil if there are none. Errors
// that begin with W are warnings. One uncertain error makes the whole response uncertain.
func classify(list []string) *failure {
	f := &failure{sent: true, rejected: true}
	var texts []string
	for _, each := range list {
		if strings.HasPrefix(each, "W") {
			continue
		}
		text := begins(each, limits)
		switch {
		case strings.Contains(each, "uplicate"): // the order exists
			text, f.rejected, f.replay = "a duplicate client order ID", false, true
		case text != "":
			f.limited = true
		case begins(each, gone) != "":
			text, f.gone, f.rejected = begins(each, gone), true, false
		case begins(each, rejections) != "":
			text = begins(each, rejections)
			f.replay = f.replay || text == invalidNonce
			f.transient = f.transient || strings.HasPrefix(text, restrictedMode) || text == lateDeadline
			f.tooSmall = f.tooSmall || slices.Contains(minimums, text)
		default:
			f.rejected = false
			if text = begins(each, uncertain); text == "" {
				text = fmt.Sprintf("an undocumented error of %d bytes", len(each))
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

// begins returns the first list entry that is a prefix of text, or "".
func begins(text string, list []string) string {
	for _, each := range list {
		if strings.HasPrefix(text, each) {
			return each
		}
	}
	return ""
}
