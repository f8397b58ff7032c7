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
)

const (
	// orderIdleTimeout is how long an exchange's idle connection may be reused. If the exchange
	// closed it during a submission, the order's status would be unknown.
	orderIdleTimeout = 15 * time.Second
	// orderTimeout is for a request whose context has no earlier deadline.
	orderTimeout = 30 * time.Second
)

// Once sends requests that must reach their server at most once, such as orders. It never repeats
// a request, and follows no redirect. Create one with NewOnce.
type Once struct {
	transport *Transport
	limit     int64
	standby   standby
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
func (o *Once) Send(r *http.Request) (Reply, error) {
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

func (o *Once) send(via http.RoundTripper, r *http.Request) (_ Reply, err error) {
	var connected atomic.Bool
	ctx, end := Begin(r.Context())
	defer func() { end(err == nil) }()
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	r = r.WithContext(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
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
		return reply, fmt.Errorf("the response exceeds %d bytes", o.limit)
	}
	return reply, nil
}

// readable is Cause, with a timeout in words for the user.
func readable(err error) error {
	err = Cause(err)
	if errors.Is(err, context.DeadlineExceeded) {
		return errors.New("the request timed out")
	}
	return err
}
