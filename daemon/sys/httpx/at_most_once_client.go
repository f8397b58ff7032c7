package httpx

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// ErrTimeout is the error of a request that was given up before its response had arrived.
var ErrTimeout = errors.New("the request timed out")

// ErrTooLarge is wrapped by the error of a response whose body exceeds the limit of NewOnce.
var ErrTooLarge = errors.New("the response is too large")

// Once sends requests that must reach their server at most once, such as orders. It never repeats
// a request, and follows no redirect. Create one with NewOnce.
type Once struct {
	transport *Transport
	limit     int64
	standby   standby
	latency   latencyLog
}

// NewOnce returns a Once with a connection of its own, which reads at most limit bytes of a body.
func NewOnce(limit int64) *Once {
	t := NewTransport()
	t.Settings.IdleConnTimeout = orderIdleTimeout
	return &Once{transport: t, limit: limit}
}

// UseIPv4 rules out connections over IPv6. Call it before the first request.
func (o *Once) UseIPv4() {
	dial := o.transport.Settings.DialContext
	o.transport.Settings.DialContext = func(ctx context.Context, _, address string) (net.Conn, error) {
		return dial(ctx, "tcp4", address)
	}
}

// Reply is what is known of a request after Send.
type Reply struct {
	// Sent is true if the server may have received the request, which it may once there is a
	// connection.
	Sent bool
	// Status is 0 if no response arrived.
	Status int
	Header http.Header
	Body   []byte

	// last is true if the server closes the connection after this response.
	last bool
}

// Send sends a request for JSON. The error is why Reply.Body is missing or incomplete. It quotes
// neither the URL nor the server.
//
// Send returns when the request's context ends. If the request is slow and was written already, its
// response is still awaited in the background, and then dropped. Only that can tell a slow server
// from a dead one, and it saves the next request a slow handshake.
func (o *Once) Send(r *http.Request) (_ Reply, err error) {
	caller, end := Begin(r.Context())
	defer func() { end(err == nil) }()
	if caller.Err() != nil {
		return Reply{}, ErrTimeout
	}
	type result struct {
		reply Reply
		err   error
	}
	var written atomic.Bool
	var connecting atomic.Int64 // how long the request has waited for its connection, in nanoseconds
	begun := time.Now()
	ctx, abort := context.WithTimeout(context.WithoutCancel(caller), LongestRequest)
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn:      func(httptrace.GotConnInfo) { connecting.Store(int64(time.Since(begun))) },
		WroteRequest: func(info httptrace.WroteRequestInfo) { written.Store(info.Err == nil) },
	})
	defer o.latency.noteWait(begun)
	pending := task.Async(func() result {
		defer abort()
		reply, err := o.sendOnBestConnection(r.WithContext(ctx))
		if err == nil && reply.Status < http.StatusInternalServerError {
			handshake := time.Duration(connecting.Load())
			o.latency.noteResponse(max(handshake, time.Since(begun)-handshake))
		}
		return result{reply, err}
	})
	select {
	case <-pending.Done():
	case <-caller.Done():
		if written.Load() && time.Since(begun) >= slowRequest {
			o.standby.used(false)
			return Reply{Sent: true}, ErrTimeout
		}
		abort()
	}
	done := pending.Wait()
	return done.reply, done.err
}

// sendOnBestConnection prefers the connection that Warm has opened.
func (o *Once) sendOnBestConnection(r *http.Request) (Reply, error) {
	conn := o.standby.take()
	if conn == nil {
		reply, err := o.send(o.transport, r)
		o.standby.used(err == nil && !reply.last)
		return reply, err
	}
	o.transport.CloseIdleConnections() // they are older, and no likelier to work if conn does not
	reply, err := o.send(conn, r)
	reply.Sent = true
	reusable := err == nil && !reply.last
	o.standby.used(reusable)
	if !reusable {
		_ = conn.Close() // the request's error matters more
		return reply, err
	}
	o.standby.put(conn)
	return reply, nil
}

func (o *Once) send(via http.RoundTripper, r *http.Request) (Reply, error) {
	var connected atomic.Bool
	r = r.WithContext(httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	}))
	r.Header.Set("Accept", "application/json")
	r.Header.Set("User-Agent", "taud")
	response, err := via.RoundTrip(r)
	if err != nil {
		return Reply{Sent: connected.Load()}, readable(err)
	}
	defer response.Body.Close()
	reply := Reply{Sent: true, Status: response.StatusCode, Header: response.Header, last: response.Close}
	reply.Body, err = io.ReadAll(io.LimitReader(response.Body, o.limit+1))
	if err != nil {
		return reply, readable(err)
	}
	if int64(len(reply.Body)) > o.limit {
		return reply, fmt.Errorf("%w: it exceeds %d bytes", ErrTooLarge, o.limit)
	}
	return reply, nil
}

// readable is Cause, with a timeout in words for the user.
func readable(err error) error {
	err = Cause(err)
	if errors.Is(err, context.DeadlineExceeded) {
		return ErrTimeout
	}
	return err
}
