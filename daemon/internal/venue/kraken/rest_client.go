package kraken

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/ratelimit"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// maxResponseBytes bounds a response before it is decoded. Only the list of open orders can exceed it,
// because that has no filter by pair. About 4,000 orders fit. Its pages are not used, because each has
// at most 100 orders and costs a call, so that 1,500 orders would take all the calls that an exit has.
const maxResponseBytes = 2 << 20

// client signs a request, sends it once, and decodes the response. It makes one call at a time.
type client struct {
	url                 string
	keyFile, secretFile credential.File
	last                credentials // the last credentials that were read successfully
	nonces              *nonces
	counter             *counter
	countFile           countFile
	rejected            *rejectedKey
	machine             venue.Clock
	http                *httpx.Once
	tap                 *transcript.Tap
	access              spot.AccessLog

	// These are for a shared key: see shared_api_key.go. key is nil otherwise.
	key        *Key
	pair       string
	need       need
	acceptedAt time.Time // of the last signed call that succeeded
	lackedRoom bool      // whether the last read failed for that
	body       []byte    // of the last response
}

func newClient(url string, keyFile, secretFile credential.File, machine venue.Clock) (*client, error) {
	last, err := readCredentials(url, keyFile, secretFile)
	if err != nil {
		return nil, err
	}
	return &client{
		url:        url,
		keyFile:    keyFile,
		secretFile: secretFile,
		last:       last,
		nonces:     new(nonces),
		counter:    new(counter),
		rejected:   new(rejectedKey),
		machine:    machine,
		http:       httpx.NewOnce(maxResponseBytes),
	}, nil
}

// now returns the monotonic time, on which the venue measures every wait and age.
func (c *client) now() time.Time { return c.machine.Monotonic() }

// public calls a method that needs no key.
func (c *client) public(ctx context.Context, method string, query url.Values, into any) *failure {
	target := c.url + "/0/public/" + method
	if len(query) > 0 {
		target += "?" + query.Encode()
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return &failure{text: "invalid URL"}
	}
	return c.send(request, "", into)
}

// call calls a signed method. If the exchange rejects the nonce, the call is repeated with a
// higher one. The first repetition keeps the scale, because the request may merely have been
// overtaken, and a higher scale cannot be undone. The type nonces has the rule for further
// repetitions.
//
// An order is never repeated: a proxy may have delivered it twice, and the rejection may be that of
// the copy. The balances are queried instead, to find a nonce for the next order.
func (c *client) call(ctx context.Context, keep reserve, method string, form url.Values, into any) *failure {
	for first := true; ; first = false {
		f := c.signed(ctx, keep, method, form, into)
		switch {
		case f == nil:
			c.acceptedAt = c.now()
			c.nonces.accept()
			return nil
		case !f.staleNonce:
			return f
		case c.mayBeOvertaken(): // A repetition needs a new turn, or it could overtake an order itself.
			f.overtaken = true
			return f
		case isOrder(method, form):
			_ = c.call(ctx, keep, "BalanceEx", nil, new(balances))
			return f
		case first && !c.nonces.keepFailing(): // Kraken locks a key out after too many rejections.
			continue
		}
		raised, exhausted := c.nonces.raise(c.now())
		if exhausted {
			f.text += " (if this lasts, another program has used this API key; create a new key for the agent alone)"
			c.noteAccess(method, form, &spot.Error{Kind: spot.Rejected, Text: f.text, KeyRefused: true})
		}
		if !raised {
			return f
		}
	}
}

// isOrder reports whether a call places an order.
func isOrder(method string, form url.Values) bool {
	return method == "AddOrder" && !form.Has("validate")
}

// allows reports whether the rate limit has room for calls of that cost: see rate_limit.go.
func (c *client) allows(cost int, keep reserve) bool { return c.counter.allows(c.now(), cost, keep) }

// signed calls a signed method once, if the rate limit has room.
func (c *client) signed(ctx context.Context, keep reserve, method string, form url.Values, into any) *failure {
	inDoubt := c.need == flat && costOf(method) > 0 && c.counter.mayLackRoom(c.now())
	if inDoubt || !c.allows(costOf(method), keep) {
		return &failure{noRoom: true, text: errNoRoom.Error()}
	}
	current, err := readCredentials(c.url, c.keyFile, c.secretFile)
	var denied *credential.DeniedError
	switch {
	case err == nil:
		c.last = current
	case errors.As(err, &denied):
		c.noteAccess(method, form, &spot.Error{Kind: spot.Rejected, Text: err.Error()})
		return &failure{text: err.Error()}
	}
	probe, err := c.admitKey(method, form)
	if err != nil {
		c.noteAccess(method, form, &spot.Error{Kind: spot.Rejected, Text: err.Error(), KeyRefused: true})
		return &failure{text: err.Error()}
	}
	c.nonces.use(c.last.key)
	nonce := strconv.FormatInt(c.nonces.next(c.machine.Wall()), 10)
	values := url.Values{"nonce": {nonce}}
	maps.Copy(values, form)
	path := "/0/private/" + method
	body := values.Encode()
	// The transport repeats a POST on another connection only if it wrote nothing to the first one.
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url+path, strings.NewReader(body))
	if err != nil {
		return &failure{text: "invalid URL"}
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("API-Key", c.last.key.Reveal())
	request.Header.Set("API-Sign", c.last.sign(path, nonce, body))
	c.saveCount(costOf(method))
	if c.shared() { // the turn may lapse before the response
		c.counter.add(c.now().Add(travel), costOf(method))
	}
	f := c.send(request, body, into)
	// The exchange can't count a call for a key that it does not recognize.
	switch counted := f == nil || f.sent && !f.invalidKey; {
	case counted && !c.shared():
		c.counter.add(c.now(), costOf(method))
	case !counted && c.shared():
		c.counter.add(c.now(), -costOf(method))
	}
	if f != nil {
		f.private = true
	}
	c.noteKeyResult(f, probe)
	if f != nil && strings.HasPrefix(f.text, counterFull) {
		c.counter.noteFull(c.now())
	}
	if method == "OpenOrders" && len(form) == 0 && (f == nil || f.tooLarge) {
		c.access.NoteOpenOrders(c.now(), f != nil)
		c.noteAccess(method, form, nil) // The exchange has served the request.
		if f != nil {
			f.tooManyOpen = true
			f.text = venue.ErrTooManyOpenOrders.Error()
		}
		return f
	}
	c.noteAccess(method, form, f.translate())
	return f
}

// tradingMethods are the private methods that a trade needs. A good key may be refused any other.
var tradingMethods = []string{
	"AddOrder", "AmendOrder", "CancelOrder", "BalanceEx", "OpenOrders", "ClosedOrders", "QueryOrders",
}

// showsAccess reports whether a signed call belongs in the access log. The preflight's query of an
// unknown order is left out, because it is meant to fail.
func showsAccess(method string, form url.Values) bool {
	return slices.Contains(tradingMethods, method) && form.Get("txid") != unknownTxID
}

// noteAccess logs the result of a signed call.
func (c *client) noteAccess(method string, form url.Values, err *spot.Error) {
	if !showsAccess(method, form) {
		return
	}
	switch {
	case method == "AmendOrder": // After a rejected amend, a cancel and a sell may still succeed.
		method = spot.BuyOrStop
		if err != nil && strings.HasPrefix(err.Text, nothingToAmend) {
			err = nil
		}
	case method == "AddOrder" && (form.Get("type") == "buy" || form.Get("ordertype") != "limit"):
		method = spot.BuyOrStop
	case form.Has("validate"):
		method = "ValidateOrder"
	}
	c.access.NotePrivate(c.now(), method, err)
}

// AccessLog implements spot.Driver.
func (d *driver) AccessLog() *spot.AccessLog { return &d.client.access }

// send sends the request, whose body is form, and decodes its result into into.
func (c *client) send(request *http.Request, form string, into any) *failure {
	reply, err := c.tap.Send(c.http, request, form)
	if reply.Status != 0 && reply.Status != http.StatusOK {
		f := &failure{sent: true, status: reply.Status}
		f.text = fmt.Sprintf("expected status 200, found %d", reply.Status)
		if name := ratelimit.Name(reply.Status, reply.Body); name != "" {
			f.limited = true
			f.text = f.text + ": " + name
		}
		return f
	}
	if err != nil {
		return &failure{
			sent:     reply.Sent,
			timedOut: errors.Is(err, httpx.ErrTimeout),
			tooLarge: errors.Is(err, httpx.ErrTooLarge),
			text:     err.Error(),
		}
	}
	c.body = reply.Body
	return decode(reply.Body, into)
}
