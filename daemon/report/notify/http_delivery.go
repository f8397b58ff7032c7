package notify

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/cenkalti/backoff/v5"
	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/loop/command"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/sys/logging"
)

const (
	// queueSize is the capacity of a receiver's queue.
	queueSize = 64
	// tryFor is how long one notification is retried.
	tryFor = 15 * time.Minute
	// requestTimeout bounds one request.
	requestTimeout = 15 * time.Second
)

// endpoint makes requests to one URL.
type endpoint struct {
	config.Endpoint
	client *http.Client
	log    logr.Logger
	// failure is the error of the last request, or "".
	failure string
	// undelivered is shared by the agents that take turns to send a heartbeat.
	undelivered *lastFailure
}

// lastFailure holds the last delivery or heartbeat if that has failed, and otherwise nil.
type lastFailure = atomic.Pointer[failedDelivery]

// failedDelivery is a request that has failed. address is the result of addressDigest after it.
type failedDelivery struct {
	err     error
	address [sha256.Size]byte
}

// addressDigest identifies the endpoint's present URL. It is zero if that can't be read.
func (e *endpoint) addressDigest() (digest [sha256.Size]byte) {
	if address, err := e.Address(); err == nil {
		digest = sha256.Sum256([]byte(address.Reveal()))
	}
	return digest
}

func newEndpoint(c config.Endpoint, log logr.Logger) *endpoint {
	client := httpx.NewClient()
	// A redirect may turn a POST into a GET, which succeeds and delivers nothing.
	client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &endpoint{Endpoint: c, client: client, log: log.WithValues("to", c.Field), undelivered: new(lastFailure)}
}

// request makes one request, which prepare may change first, and logs a failure.
func (e *endpoint) request(ctx context.Context, method string, body []byte, prepare func(*http.Request)) error {
	limited, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := e.open(limited, method, body, prepare)
	if err == nil {
		_ = response.Close() // nothing was read
		e.undelivered.Store(nil)
	} else if ctx.Err() == nil {
		e.undelivered.Store(&failedDelivery{err, e.addressDigest()})
	}
	e.note(ctx, err)
	return err
}

// note logs the failure of a request, unless the last one failed in the same way.
func (e *endpoint) note(ctx context.Context, err error) {
	switch {
	case err == nil:
		e.failure = ""
	case ctx.Err() == nil && err.Error() != e.failure:
		e.failure = err.Error()
		logging.Warn(e.log, "a request of spec.notifications failed", "why", e.failure)
	}
}

// open makes one request, and returns the response's body. Its errors include neither the URL nor the
// response.
func (e *endpoint) open(
	ctx context.Context, method string, body []byte, prepare func(*http.Request),
) (io.ReadCloser, error) {
	address, err := e.Address()
	if err != nil {
		return nil, err // the owner of the Secret may fix it meanwhile
	}
	request, err := http.NewRequestWithContext(ctx, method, address.Reveal(), bytes.NewReader(body))
	if err != nil {
		return nil, backoff.Permanent(errors.New("expected a URL, found another text"))
	}
	request.Header.Set("User-Agent", "taud")
	if prepare != nil {
		prepare(request)
	}
	response, err := e.client.Do(request)
	if err != nil {
		return nil, httpx.Cause(err)
	}
	if response.StatusCode/100 == 2 {
		return response.Body, nil
	}
	_ = response.Body.Close() // nothing was read
	switch status := response.StatusCode; {
	case status >= 500 || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout:
		return nil, fmt.Errorf("expected status 200, found %d", status)
	default:
		return nil, backoff.Permanent(fmt.Errorf("expected status 200, found %d: check the URL and the format", status))
	}
}

// DeliveryFailure returns why the last request to a receiver or to the heartbeat's URL has failed,
// or "". A receiver is never probed, because the owner would get each probe as a message.
func (n *Notifier) DeliveryFailure() string {
	if n == nil {
		return ""
	}
	for _, e := range n.endpoints {
		if failed := e.undelivered.Load(); failed != nil {
			return fmt.Sprintf("%s: %v", e.Field, failed.err)
		}
	}
	return ""
}

// ForgetReplacedURLs ends the DeliveryFailure of each URL that its Secret no longer has, because the
// next message may be days away. It reads files. Any goroutine may call it.
func (n *Notifier) ForgetReplacedURLs() {
	if n == nil {
		return
	}
	for _, e := range n.endpoints {
		if failed := e.undelivered.Load(); failed != nil && failed.address != e.addressDigest() {
			e.undelivered.CompareAndSwap(failed, nil)
		}
	}
}

// receiver posts the notifications of its queue in order.
type receiver struct {
	*endpoint
	queue chan Notification
	// arrived reports whether the last notification was accepted. Read it after run has returned.
	arrived bool
	// answer sends a pressed button's approval or denial to the agent. It is nil if the receiver
	// has no buttons.
	answer func(context.Context, command.Request) Notification
}

// send queues a notification. It never blocks.
func (r *receiver) send(n Notification) {
	select {
	case r.queue <- n:
	default:
		logging.Warn(r.log, "a notification was dropped, because the queue is full", "event", string(n.Event))
	}
}

// run delivers notifications until the queue is closed. Once ctx is done, it only logs them.
func (r *receiver) run(ctx context.Context) {
	defer r.client.CloseIdleConnections()
	var last *buttons
	defer func() { last.close() }()
	for n := range r.queue {
		var b *buttons
		if n.Event == Approval && r.answer != nil {
			last.close()
			b = r.newButtons(ctx, n)
			last = b
		}
		r.arrived = ctx.Err() == nil && r.deliver(ctx, n, b)
		switch {
		case r.arrived && n.alarm != nil:
			n.alarm.warned.Store(r.destination(), true)
		case r.isStale(n):
			r.log.Info("a notification was dropped, because its problem ended before the warning was delivered",
				"event", string(n.Event), "reason", n.Reason)
		case !r.arrived:
			logging.Warn(r.log, "a notification was not delivered", "event", string(n.Event))
		}
	}
}

// deliver retries a notification until it is accepted, rejected for good, or stale. b may be nil.
func (e *endpoint) deliver(ctx context.Context, n Notification, b *buttons) (accepted bool) {
	contentType, body := encode(e.Format, n)
	prepare := func(request *http.Request) {
		request.Header.Set("Content-Type", contentType)
		if e.Format == v1alpha1.FormatNtfy && n.Event == Approval {
			request.Header.Set("X-Title", n.question)
			request.Header.Set("X-Priority", "high")
		}
		if b != nil {
			request.Header.Set("X-Actions", b.actions(request.URL))
		}
	}
	post := func() (struct{}, error) {
		if e.isStale(n) {
			e.forgetOutage()
			return struct{}{}, backoff.Permanent(errors.New("the problem is over"))
		}
		return struct{}{}, e.request(ctx, http.MethodPost, body, prepare)
	}
	pauses := &backoff.ExponentialBackOff{
		InitialInterval:     time.Second,
		RandomizationFactor: 0.5,
		Multiplier:          2,
		MaxInterval:         20 * time.Second, // so that an all-clear arrives within a minute
	}
	_, err := backoff.Retry(ctx, post, backoff.WithBackOff(pauses), backoff.WithMaxElapsedTime(tryFor))
	return err == nil
}

// forgetOutage ends the DeliveryFailure when a notification has become stale, because nothing is
// missing, and the next request may be a day away. A receiver's rejection stays, because it would
// meet that request too.
func (e *endpoint) forgetOutage() {
	if failed := e.undelivered.Load(); failed != nil && !errors.As(failed.err, new(*backoff.PermanentError)) {
		e.undelivered.Store(nil)
	}
}

// ping sends a request for each heartbeat, without retries: a late one would not prove liveness. It
// uses GET, the one method that all versions of Uptime Kuma accept. Each request opens a new
// connection, because an outage may have silently broken the old one.
func (e *endpoint) ping(ctx context.Context, beats <-chan struct{}) {
	for range beats {
		if ctx.Err() == nil {
			_ = e.request(ctx, http.MethodGet, nil, func(r *http.Request) { r.Close = true }) // it logs
		}
	}
}
