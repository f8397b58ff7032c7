package kraken

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/taudaemon/taudaemon/daemon/credential"
)

const (
	// maxResponseBytes bounds a response before it is decoded. The longest, 50 closed orders, has
	// about 50 KiB.
	maxResponseBytes = 256 << 10
	connectTimeout   = 5 * time.Second
	// requestTimeout is for a caller whose context has no deadline.
	requestTimeout = 30 * time.Second
	// idleTimeout is how long an idle connection may be reused. If the exchange closed it during a
	// submission, the order's status would be unknown.
	idleTimeout = 15 * time.Second
)

// client signs a request, sends it once, and decodes the response. It makes one call at a time.
type client struct {
	url                 string
	keyFile, secretFile credential.File
	last                credentials // the last credentials that were read successfully
	nonces              nonces
	now                 func() time.Time
	http                *http.Client
}

func newClient(url string, keyFile, secretFile credential.File, now func() time.Time) (*client, error) {
	last, err := readCredentials(url, keyFile, secretFile)
	if err != nil {
		return nil, err
	}
	return &client{url: url, keyFile: keyFile, secretFile: secretFile, last: last, now: now, http: &http.Client{
		Timeout: requestTimeout,
		// A redirect would send a signed order to a host outside the allowlist.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			Proxy:                  http.ProxyFromEnvironment,
			DialContext:            (&net.Dialer{Timeout: connectTimeout}).DialContext,
			TLSHandshakeTimeout:    connectTimeout,
			MaxResponseHeaderBytes: 64 << 10,
			MaxIdleConns:           2,
			IdleConnTimeout:        idleTimeout,
		},
	}}, nil
}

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
	return c.send(request, into)
}

// private calls a signed method. If the exchange rejects the nonce, the call is repeated with a
// higher one. The first repetition keeps the scale, because the request may merely have been
// overtaken, and a higher scale cannot be undone.
//
// An order is never repeated: a proxy may have delivered it twice, and the rejection may be that of
// the copy. The balances are queried instead, to find a nonce for the next order.
func (c *client) private(ctx context.Context, method string, form url.Values, into any) *failure {
	for first := true; ; first = false {
		switch f := c.signed(ctx, method, form, into); {
		case f == nil || !f.staleNonce:
			return f
		case method == "AddOrder":
			_ = c.private(ctx, "BalanceEx", nil, new(balances))
			return f
		case !first && !c.nonces.raise():
			return f
		}
	}
}

// signed calls a signed method, once.
func (c *client) signed(ctx context.Context, method string, form url.Values, into any) *failure {
	fresh, err := readCredentials(c.url, c.keyFile, c.secretFile)
	var denied *credential.DeniedError
	switch {
	case err == nil:
		c.last = fresh
	case errors.As(err, &denied):
		return &failure{text: err.Error()}
	}
	nonce := strconv.FormatInt(c.nonces.next(c.now()), 10)
	values := url.Values{"nonce": {nonce}}
	maps.Copy(values, form)
	path, body := "/0/private/"+method, values.Encode()
	// The transport repeats a POST on another connection only if it wrote nothing to the first one.
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url+path, strings.NewReader(body))
	if err != nil {
		return &failure{text: "invalid URL"}
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("API-Key", c.last.key.Reveal())
	request.Header.Set("API-Sign", c.last.sign(path, nonce, body))
	return c.send(request, into)
}

// send sends the request and decodes its result into into. A request counts as sent once it has a
// connection.
func (c *client) send(request *http.Request, into any) *failure {
	var sent atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { sent.Store(true) }}
	request = request.WithContext(httptrace.WithClientTrace(request.Context(), trace))
	request.Header.Set("Accept", "application/json")
	request.Header.Set("User-Agent", "taud")
	response, err := c.http.Do(request)
	if err != nil {
		return &failure{sent: sent.Load(), text: reason(err)}
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		_, _ = io.CopyN(io.Discard, response.Body, 4<<10) // so that the connection can be reused
		return &failure{sent: true, limited: response.StatusCode == http.StatusTooManyRequests, text: fmt.Sprintf("expected status 200, found %d",
			response.StatusCode)}
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes+1))
	if err != nil {
		return &failure{sent: true, text: "the response was truncated: " + reason(err)}
	}
	if len(body) > maxResponseBytes {
		return &failure{sent: true, text: fmt.Sprintf("the response exceeds %d bytes", maxResponseBytes)}
	}
	return decode(body, into)
}

// reason returns why the HTTP client failed. It copies only known parts of the error.
func reason(err error) string {
	var (
		inner  *url.Error
		lookup *net.DNSError
		number syscall.Errno
	)
	if errors.As(err, &inner) {
		err = inner.Err
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded), isTimeout(err):
		return "the request timed out"
	case errors.Is(err, context.Canceled):
		return "cancelled"
	case errors.As(err, &lookup):
		return "the host name cannot be resolved"
	case errors.As(err, &number):
		return number.Error()
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return "the connection was closed"
	}
	return "the request failed (" + strings.TrimPrefix(fmt.Sprintf("%T", err), "*") + ")"
}

func isTimeout(err error) bool {
	var t interface{ Timeout() bool }
	return errors.As(err, &t) && t.Timeout()
}
