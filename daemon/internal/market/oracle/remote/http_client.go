package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/sys/ratelimit"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// MaxDocumentBytes is the largest response that is read.
const MaxDocumentBytes = 64 << 10

// requestTimeout applies to a caller whose ctx has no deadline.
const requestTimeout = 30 * time.Second

// LongestWait caps the delay that a server can request.
const LongestWait = 10 * time.Minute

// DefaultWait is the wait after "too many requests" without Retry-After. Hermes sends no such
// header, and blocks the client for a minute.
const DefaultWait = time.Minute

// Document is a response with status 200.
type Document struct {
	Body   []byte
	Header http.Header
	// ServerMS is the server's clock by its Date header, in Unix milliseconds. It is 0 if no header gives
	// the time of the response.
	ServerMS int64
}

// Get fetches a document. After a failure, the result still has ServerMS if a response has arrived.
func Get(ctx context.Context, client *http.Client, address string, header http.Header) (Document, *Failure) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, serverMS, f := Open(ctx, client, address, header)
	d := Document{ServerMS: serverMS}
	if f != nil {
		return d, f
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(response.Body, MaxDocumentBytes+1))
	if err != nil {
		return d, Worded(err)
	}
	if len(body) > MaxDocumentBytes {
		return d, &Failure{Code: Size, Detail: fmt.Sprintf("expected at most %d bytes, found more", MaxDocumentBytes)}
	}
	if f := Limited(response, body); f != nil {
		return d, f
	}
	d.Body = body
	d.Header = response.Header
	return d, nil
}

// Limited returns the failure for a response that reports a rate limit, or nil. Some exchanges do so
// with status 200, so a caller of Open must ask it once it has the body.
func Limited(r *http.Response, body []byte) *Failure {
	name := ratelimit.Name(r.StatusCode, body)
	if name == "" {
		return nil
	}
	wait, asked := ratelimit.RetryAfter(r.Header)
	if !asked {
		wait = DefaultWait
	}
	if r.StatusCode != http.StatusOK {
		name = fmt.Sprintf("the reply was HTTP %d", r.StatusCode)
	}
	return &Failure{Code: RateLimit, Detail: name, After: min(max(wait, 0), LongestWait)}
}

// Open is Get without reading the body. The response has status 200, ends with ctx, and must be
// closed.
func Open(
	ctx context.Context, client *http.Client, address string, header http.Header,
) (*http.Response, int64, *Failure) {
	response, f := Send(ctx, client, address, header)
	if f != nil {
		return nil, 0, f
	}
	serverMS := serverClock(response.Header)
	if response.StatusCode != http.StatusOK {
		defer func() { _ = response.Body.Close() }()
		return nil, serverMS, StatusFailure(response)
	}
	return response, serverMS, nil
}

// Send is Open for a response of any status.
func Send(ctx context.Context, client *http.Client, address string, header http.Header) (*http.Response, *Failure) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, &Failure{Code: Connect, Detail: "the URL is not usable"}
	}
	request.Header.Set("Accept", "application/json")
	request.Header.Set("User-Agent", "taud")
	for name, values := range header {
		request.Header[name] = values
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, Worded(err)
	}
	return response, nil
}

// serverClock reads the Date header. It returns 0 for a cached response, whose date is stale.
func serverClock(h http.Header) int64 {
	if age := h.Get("Age"); age != "" && age != "0" {
		return 0
	}
	date, err := http.ParseTime(h.Get("Date"))
	if err != nil {
		return 0
	}
	return date.UnixMilli()
}

// statusText returns a status for a message, and explains 451.
func statusText(status int) string {
	if status == http.StatusUnavailableForLegalReasons {
		return "451, so " + httpx.CountryNotServed
	}
	return strconv.Itoa(status)
}

// StatusFailure returns the failure for a status other than 200.
func StatusFailure(r *http.Response) *Failure {
	var body []byte
	if r.StatusCode == http.StatusBadRequest { // the only other status whose meaning depends on the body
		body, _ = io.ReadAll(io.LimitReader(r.Body, MaxDocumentBytes)) // a part of it names no limit
	}
	if f := Limited(r, body); f != nil {
		return f
	}
	f := &Failure{Code: StatusCode(r.StatusCode), Detail: "the reply was HTTP " + statusText(r.StatusCode),
		Passing: r.StatusCode >= http.StatusInternalServerError}
	if wait, asked := ratelimit.RetryAfter(r.Header); asked {
		f.Code = RateLimit
		f.Passing = false
		f.After = min(max(wait, 0), LongestWait)
	}
	return f
}

// Worded converts an HTTP client's error to a failure that does not contain the URL.
func Worded(err error) *Failure {
	var redirect httpx.RedirectError
	switch err = httpx.Cause(err); {
	case errors.As(err, &redirect):
		return &Failure{Code: Redirect, Detail: string(redirect)}
	case errors.Is(err, context.DeadlineExceeded):
		return &Failure{Code: Deadline}
	}
	return &Failure{Code: Connect, Detail: err.Error(), Passing: true}
}
