package kraken

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/ratelimit"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// failure describes why a call returned no result.
type failure struct {
	// sent reports whether the request may have reached the exchange.
	sent bool
	// rejected reports whether the exchange itself confirmed that it did not execute the request.
	rejected bool
	// replay reports that the exchange has seen the client order ID before.
	replay bool
	// limited reports that the rate limit was exceeded.
	limited bool
	// noRoom reports that the call was not sent, to stay within the rate limit.
	noRoom bool
	// private reports that the call was signed, so that a rate limit is the key's.
	private bool
	// transient reports that the market accepts only some kinds of requests for now, or that this one
	// arrived too late.
	transient bool
	// gone reports that the order does not exist or is already closed.
	gone bool
	// undocumented reports that the exchange responded only with errors that we do not know.
	undocumented bool
	// unlisted reports that the exchange does not know what a query names.
	unlisted bool
	// staleNonce reports that the key has been used with a higher nonce.
	staleNonce bool
	// invalidKey reports that the exchange does not recognize the key: see rejected_key.go.
	invalidKey bool
	// overtaken reports that another market on the key has probably used that higher nonce.
	overtaken bool
	// timedOut reports that the call was given up.
	timedOut bool
	// tooLarge reports that the response exceeded maxResponseBytes, and tooManyOpen that it was the list of
	// all open orders.
	tooLarge, tooManyOpen bool
	// status is the HTTP status if it was not 200, or 0.
	status int
	// until is the end of a rate limit on the exchange's clock, if the error names one.
	until time.Time

	// text is our own wording, a documented error of the exchange, or one that venue.Quotable allows.
	text string
}

// Error implements error.
func (f *failure) Error() string { return f.text }

// Is matches venue.ErrHeld if the call was held back, and venue.ErrTooManyOpenOrders if that is the cause.
func (f *failure) Is(target error) bool {
	if f == nil {
		return false
	}
	return f.noRoom && errors.Is(target, errNoRoom) || f.tooManyOpen && errors.Is(target, venue.ErrTooManyOpenOrders)
}

// translate returns the failure as package spot knows it, or nil for nil.
func (f *failure) translate() *spot.Error {
	if f == nil {
		return nil
	}
	e := &spot.Error{Text: f.text, Limited: f.limited || f.noRoom, Replay: f.replay, TimedOut: f.timedOut}
	e.Unlisted = strings.HasPrefix(f.text, unknownName) && strings.Contains(f.text, "asset pair")
	switch {
	case !f.sent:
		e.Kind = spot.Unsent
	case f.gone:
		e.Kind = spot.Gone
	case f.undocumented:
		e.Kind = spot.Undocumented
	case !f.rejected:
	case f.staleNonce: // a proxy may have delivered the request twice, and this is the response to the copy
	case f.limited || f.transient:
		e.Kind = spot.TryLater
	case strings.HasPrefix(f.text, noFunds):
		e.Kind = spot.NoFunds
	case strings.Contains(f.text, " minimum not met"), strings.Contains(f.text, "rders limit exceeded"):
		e.Kind = spot.OutOfBounds
	case begins(f.text, badPrice) != "":
		e.Kind = spot.BadPrice
	default:
		e.Kind = spot.Rejected
		e.KeyRefused = strings.Contains(f.text, ":Permission denied")
	}
	return e
}

// waiting returns the error of a request that a rate limit holds up.
func waiting(err error) *spot.Error {
	return &spot.Error{Kind: spot.Unsent, Text: err.Error(), Limited: true}
}

// The lists below hold prefixes of the exchange's documented errors, grouped by what they mean for
// a request. An error in no list is uncertain: the order may have been executed anyway.
var (
	// rejections are the errors that guarantee that nothing was executed.
	rejections = []string{
		"EAPI:Bad request", "EAPI:Feature disabled", invalidKey, invalidNonce,
		"EAPI:Invalid signature", "EAPI:Permission denied", "EAccount:Invalid permissions",
		"EAuth:Account temporary disabled", "EAuth:Account unconfirmed", "EAuth:", "EBM:limit exceeded",
		lateDeadline, "EGeneral:Invalid arguments:volume", "EGeneral:Invalid arguments:price",
		"EGeneral:Invalid arguments", "EGeneral:Permission denied", "EGeneral:Unknown method",
		"EOrder:Cannot open opposing position", "EOrder:Cannot open position", "EOrder:Cost minimum not met", noFunds,
		"EOrder:Insufficient margin", "EOrder:Invalid price", "EOrder:Margin allowance exceeded",
		"EOrder:Margin level too low", "EOrder:Margin position size exceeded", "EOrder:Order minimum not met",
		"EOrder:Orders limit exceeded", "EOrder:Positions limit exceeded", "EOrder:Reduce only",
		"EOrder:Scheduled orders limit exceeded", "EOrder:Tick size check failed", "EOrder:Trading agreement required",
		"EQuery:Unknown asset pair", "EService:Market in cancel_only mode", "EService:Market in post_only mode",
		"EService:Market in limit_only mode", restrictedMode, "ETrade:Invalid request",
		// Errors of these categories concern the key, the account or the request, and precede matching.
		"EAPI:", "EAccount:", unknownName, "ETrade:",
	}
	// badPrice are the rejections of an order's limit or trigger.
	badPrice = []string{"EOrder:Invalid price", "EOrder:Tick size check failed", "EGeneral:Invalid arguments:price"}
	// gone are returned when canceling an order that is closed or never existed.
	gone = []string{"EOrder:Invalid order", "EOrder:Unknown order"}
	// uncertain come from a layer in front of the matching engine, which may have executed the
	// order.
	uncertain = []string{
		"EService:Unavailable", "EService:Busy", "EService:Timeout", "EService:Deadline elapsed",
		internalError,
	}
)

const (
	noFunds        = "EOrder:Insufficient funds"
	counterFull    = "EAPI:Rate limit exceeded"
	duplicateID    = "EGeneral:Invalid arguments:cl_ord_id not unique"
	internalError  = "EGeneral:Internal error"
	invalidKey     = "EAPI:Invalid key"
	lockout        = "EGeneral:Temporary lockout"
	invalidNonce   = "EAPI:Invalid nonce"
	lateDeadline   = "EGeneral:Invalid arguments:deadline" // as after a slow request
	restrictedMode = "EService:Market in"
	unknownName    = "EQuery:"
)

// errorCode matches the severity and the category with which the exchange's errors begin.
var errorCode = regexp.MustCompile(`^E[A-Z][A-Za-z]+:`)

// classify returns the combined meaning of a response's errors, or nil if there are none. Errors
// that begin with W are warnings. One uncertain error makes the whole response uncertain.
func classify(list []string) *failure {
	f := &failure{sent: true, rejected: true}
	var texts []string
	unknown := 0
	for _, each := range list {
		if strings.HasPrefix(each, "W") {
			continue
		}
		each = strings.ReplaceAll(each, ": ", ":") // the exchange writes both
		text := ratelimit.Kraken(each)
		switch {
		case strings.HasPrefix(each, duplicateID): // the order exists
			texts = append(texts, "a duplicate client order ID")
			f.rejected = false
			f.replay = true
			continue
		case text != "":
			f.limited = true
			seconds, err := strconv.ParseUint(strings.TrimPrefix(each, ratelimit.KrakenThrottled+":"), 10, 33)
			if err == nil {
				f.until = time.Unix(int64(seconds), 0)
			}
		case begins(each, gone) != "":
			text = begins(each, gone)
			f.gone = true
			f.rejected = false
		case begins(each, rejections) != "":
			text = begins(each, rejections)
			f.staleNonce = f.staleNonce || text == invalidNonce
			f.invalidKey = f.invalidKey || text == invalidKey
			f.transient = f.transient || strings.HasPrefix(text, restrictedMode) || text == lateDeadline
			f.unlisted = f.unlisted || strings.HasPrefix(text, unknownName)
		default:
			f.rejected = false
			if text = begins(each, uncertain); text == "" {
				unknown++
				text = fmt.Sprintf("an undocumented error of %d bytes", len(each))
			}
		}
		if errorCode.MatchString(each) && venue.Quotable(each) {
			text = each
		}
		texts = append(texts, text+cause(each))
	}
	f.undocumented = unknown == len(texts)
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

// cause returns what to add to an error whose own words would mislead, or "".
func cause(text string) string {
	switch {
	case strings.HasPrefix(text, "EAccount:") && strings.Contains(text, " trading restricted for "):
		return " (the coin is not offered in the account's country)"
	case strings.HasPrefix(text, "EAPI:Invalid signature"):
		return " (private-key is wrong, or the key has a two-factor password, which is not supported)"
	case strings.HasPrefix(text, lockout):
		return " (a client at this IP address may be sending a deleted or expired API key)"
	}
	return ""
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
