package evm

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"syscall"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// MaxResponseBytes is the largest response that a Client reads. It bounds the memory that a node
// can make the daemon allocate. The largest usual responses are headers of blocks with thousands
// of transactions.
const MaxResponseBytes = 1 << 20

// MaxBlockBytes replaces MaxResponseBytes for a Call of a whole block, with the data of all its transactions.
const MaxBlockBytes = 4 << 20

const (
	requestTimeout = 30 * time.Second // for a caller whose ctx has no deadline
)

// ErrorKind classifies a failed request by whether the node may have acted on it.
type ErrorKind string

const (
	// NotSent means that the request was never sent.
	NotSent ErrorKind = "not sent"
	// HTTPError means an HTTP status from 300 to 499, such as 401 or 429, unless it is an RPCError.
	// The node did not process the request.
	HTTPError ErrorKind = "HTTP error"
	// NoResponse means that the request may have arrived, but no usable response did. Whether the
	// node acted on it is not known.
	NoResponse ErrorKind = "no response"
	// RPCError means that the node returned a JSON-RPC error, with status 200 or 400.
	RPCError ErrorKind = "rejected"
)

// Error describes why a call has no result. It includes neither the node's URL nor the node's
// message.
type Error struct {
	Kind ErrorKind
	// Method is the call's method, such as eth_call. For a failed batch it is that of the first
	// call.
	Method string
	// Code is the node's error code or the HTTP status; 0 if there is none.
	Code int
	// Text describes the failure in our own words.
	Text string
	// Timeout reports whether there was no response in time, or no time left to send the request.
	Timeout bool
	// Credential is why a credential in the node's URL can't be used; nil if that is not the
	// reason.
	Credential error

	message string          // the node's, in lower case
	data    json.RawMessage // what the node added to it, such as the reason of a revert
}

// Error returns the method, the kind and the text.
func (e *Error) Error() string { return fmt.Sprintf("%s: %s: %s", e.Method, e.Kind, e.Text) }

// KindOf returns the kind of a Client's error, and NoResponse for any other error.
func KindOf(err error) ErrorKind {
	var e *Error
	if errors.As(err, &e) {
		return e.Kind
	}
	return NoResponse
}

// Refused reports whether the node turned a request down, so that a smaller one may succeed. Status
// 429 does not count: more requests would make it worse.
func Refused(err error) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok {
		return false
	}
	return e.Kind == RPCError ||
		e.Kind == HTTPError && e.Code >= http.StatusBadRequest && e.Code != http.StatusTooManyRequests
}

// MatchMessage returns the first of these phrases that the node's message contains, and "" if it
// contains none. The phrases are in lower case. This is the only way to inspect a node's message,
// which is never exposed.
func MatchMessage(err error, phrases ...string) string {
	var e *Error
	if !errors.As(err, &e) {
		return ""
	}
	for _, phrase := range phrases {
		if strings.Contains(e.message, phrase) {
			return phrase
		}
	}
	return ""
}

// Client is a JSON-RPC client for one node. It is safe for concurrent use.
type Client struct {
	url    string
	secret credential.Dir
	http   *http.Client
}

// Dial returns a client for the node at that URL, which must be https, or http on loopback. It
// connects at the first call. $(KEY) in the URL stands for a key of the Secret, which is read at
// each request.
func Dial(address string, secret credential.Dir) (*Client, error) {
	u, err := url.Parse(address)
	if !credential.IsKey(address) && (err != nil || u.Hostname() == "" || !credential.Private(address)) {
		// The error omits the address, which may contain an API key.
		return nil, errors.New("expected the https URL of a node (http on this machine only), found another text")
	}
	return &Client{url: address, secret: secret, http: &http.Client{
		Timeout: requestTimeout,
		// A redirect is treated like any other status and is never followed.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		// Each client has its own transport, so that a hanging node cannot starve another of
		// connections.
		Transport: httpx.NewTransport(),
	}}, nil
}

// Call is one JSON-RPC call.
type Call struct {
	Method string
	Args   []any
	// Result is a pointer that the response is decoded into.
	Result any
	// WholeBlock allows a response of up to MaxBlockBytes. It counts only for the first call of a batch.
	WholeBlock bool
	// Err is why there is no result. Do sets it to an *Error.
	Err error
}

// Do sends all calls in one batch, and sets each one's Err. It returns the first error, in the
// order of the calls. A batch that is too large for the node is sent again in halves, so it must
// hold only reads.
func (c *Client) Do(ctx context.Context, calls ...*Call) error {
	for _, call := range calls {
		call.Err = &Error{Method: call.Method, Kind: NoResponse, Text: "the batch response omits this call"}
	}
	if e := c.roundTrip(ctx, calls); e != nil {
		e.Method = calls[0].Method
		for _, call := range calls {
			call.Err = e
		}
	}
	if half := len(calls) / 2; half > 0 && batchTooLarge(calls[0].Err) {
		return cmp.Or(c.Do(ctx, calls[:half]...), c.Do(ctx, calls[half:]...))
	}
	for _, call := range calls {
		if call.Err != nil {
			return call.Err
		}
	}
	return nil
}

// batchTooLarge reports whether the node rejected a batch for its size. There is no standard code or
// status for that.
func batchTooLarge(err error) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok || e.Code == http.StatusTooManyRequests {
		return false
	}
	return e.Code == http.StatusRequestEntityTooLarge || strings.Contains(e.message, "batch")
}

// request is a call on the wire (JSON-RPC 2.0).
type request struct {
	Version string `json:"jsonrpc"`
	ID      int    `json:"id"`
	Method  string `json:"method"`
	Params  []any  `json:"params"`
}

// response is the node's response to a call. A null result is valid, and means not found.
type response struct {
	ID     int             `json:"id"`
	Result json.RawMessage `json:"result"`
	Error  *nodeError      `json:"error"`
}

// nodeError is a JSON-RPC error on the wire.
type nodeError struct {
	Code    int             `json:"code"`
	Message string          `json:"message"`
	Data    json.RawMessage `json:"data"`
}

// describe returns the error of a call of that method.
func (n *nodeError) describe(method string) *Error {
	return &Error{
		Method:  method,
		Kind:    RPCError,
		Code:    n.Code,
		Text:    fmt.Sprintf("error %d, with a message of %d bytes", n.Code, len(n.Message)),
		message: strings.ToLower(n.Message),
		data:    n.Data,
	}
}

// roundTrip sends one request and decodes the responses. An error applies to all calls.
func (c *Client) roundTrip(ctx context.Context, calls []*Call) *Error {
	if ctx.Err() != nil {
		return &Error{Kind: NotSent, Text: "the deadline had passed", Timeout: true}
	}
	requests := make([]request, len(calls))
	for i, call := range calls {
		requests[i] = request{"2.0", i + 1, call.Method, append([]any{}, call.Args...)}
	}
	var wire any = requests
	if len(requests) == 1 {
		wire = requests[0] // some nodes accept transactions only outside a batch
	}
	body, err := json.Marshal(wire)
	if err != nil {
		return &Error{Kind: NotSent, Text: "the call cannot be encoded"}
	}
	address, err := c.secret.URL(c.url)
	if err != nil {
		return &Error{Kind: NotSent, Text: err.Error(), Credential: err}
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address.Reveal(), bytes.NewReader(body))
	if err != nil {
		return &Error{Kind: NotSent, Text: "the URL cannot be used"}
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Accept", "application/json")
	req.Header.Set("User-Agent", "taud")
	ctx, end := httpx.Begin(ctx)
	resp, err := c.http.Do(req.WithContext(ctx))
	defer end(err == nil)
	if err != nil {
		return failure(err)
	}
	defer func() { _ = resp.Body.Close() }()
	limit := MaxResponseBytes
	if calls[0].WholeBlock {
		limit = MaxBlockBytes
	}
	body, err = io.ReadAll(io.LimitReader(resp.Body, int64(limit)+1))
	switch {
	case resp.StatusCode != http.StatusOK:
		return statusError(resp.StatusCode, body)
	case err != nil:
		return failure(err)
	case len(body) > limit:
		return &Error{
			Kind: NoResponse,
			Text: fmt.Sprintf("expected a response of at most %d bytes, found more", limit),
		}
	}
	return decode(body, calls)
}

// statusError describes a response whose status is not 200. Some providers send the node's own errors
// with status 400. With any other status, the status says more than the body.
func statusError(status int, body []byte) *Error {
	e := &Error{Kind: NoResponse, Code: status, Text: fmt.Sprintf("expected HTTP status 200, found %d", status)}
	if 300 <= status && status < 500 && status != http.StatusRequestTimeout {
		e.Kind = HTTPError
	}
	first := firstError(body)
	if first == nil {
		return e
	}
	if status == http.StatusBadRequest {
		return first.describe("")
	}
	e.message = strings.ToLower(first.Message)
	return e
}

// firstError returns the error of the first response in a body, or nil.
func firstError(body []byte) *nodeError {
	var r response
	first := bytes.TrimPrefix(bytes.TrimSpace(body), []byte("["))
	if json.NewDecoder(bytes.NewReader(first)).Decode(&r) != nil {
		return nil
	}
	return r.Error
}

// decode matches each call with its response. It decodes no more responses than there are calls.
func decode(body []byte, calls []*Call) *Error {
	malformed := &Error{
		Kind: NoResponse,
		Text: fmt.Sprintf("expected a JSON-RPC response to each call, found %d malformed bytes", len(body)),
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	list := bytes.HasPrefix(bytes.TrimSpace(body), []byte("["))
	if !list && len(calls) > 1 {
		if ofBatch := firstError(body); ofBatch != nil {
			return ofBatch.describe("")
		}
		return malformed
	}
	if list {
		_, _ = decoder.Token() // the bracket
	}
	for range calls {
		if list && !decoder.More() {
			break
		}
		var r response
		if decoder.Decode(&r) != nil {
			return malformed
		}
		if 1 <= r.ID && r.ID <= len(calls) {
			calls[r.ID-1].setResult(&r)
		}
	}
	return nil
}

func (call *Call) setResult(r *response) {
	switch {
	case r.Error != nil:
		call.Err = r.Error.describe(call.Method)
	case r.Result == nil || json.Unmarshal(r.Result, call.Result) != nil:
		call.Err = &Error{Method: call.Method, Kind: NoResponse,
			Text: fmt.Sprintf("expected a result of the method's type, found %d malformed bytes", len(r.Result))}
	default:
		call.Err = nil
	}
}

// failure describes an error of the HTTP client. It copies only known parts, because the error's
// own text contains the URL.
func failure(err error) *Error {
	var (
		lookup  *net.DNSError
		dial    *net.OpError
		number  syscall.Errno
		cert    *tls.CertificateVerificationError
		timeout interface{ Timeout() bool }
	)
	switch {
	case errors.As(err, &lookup):
		return &Error{Kind: NotSent, Text: "the host's name is not resolved"}
	case errors.As(err, &cert):
		return &Error{Kind: NotSent, Text: httpx.ErrCertificate.Error()}
	case errors.As(err, &dial) && dial.Op == "dial":
		text := "no connection"
		if errors.As(err, &number) {
			text += ": " + number.Error()
		}
		return &Error{Kind: NotSent, Text: text}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled), errors.As(err, &timeout) &&
		timeout.Timeout():
		return &Error{Kind: NoResponse, Text: "deadline exceeded", Timeout: true}
	case errors.As(err, &number):
		return &Error{Kind: NoResponse, Text: "the connection broke: " + number.Error()}
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return &Error{Kind: NoResponse, Text: "the response was truncated"}
	}
	return &Error{Kind: NoResponse, Text: httpx.ErrNoResponse.Error()}
}
