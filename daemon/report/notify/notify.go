package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/cenkalti/backoff/v5"
	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

const (
	// queueSize is the capacity of the queue.
	queueSize = 64
	// tryFor is how long one notification is retried.
	tryFor = 15 * time.Minute
	// postTimeout bounds one request.
	postTimeout = 15 * time.Second
)

// Notification is one message, posted as JSON.
type Notification struct {
	// Text describes the event in one sentence. Slack and Telegram show this member.
	Text string `json:"text"`
	// Event is a one-word type, such as quarantined.
	Event string `json:"event"`
	// Agent is the agent's name.
	Agent string `json:"agent"`
	// Time is when the event happened.
	Time time.Time `json:"time"`
}

// webhook posts notifications to one URL, in order.
type webhook struct {
	secret  credential.Dir
	url     string
	headers map[string]string
	log     logr.Logger
	client  *http.Client
	pause   time.Duration // before the first retry
	queue   chan Notification
	ended   chan struct{}
	stop    context.CancelFunc
	failed  error // of the last notification; read it only after ended is closed
}

// newWebhook starts a webhook. url and headers may have a $(KEY) of the Secret, which is read at
// every request.
func newWebhook(secret credential.Dir, url string, headers map[string]string, log logr.Logger) *webhook {
	return start(&webhook{secret: secret, url: url, headers: headers, log: log, pause: time.Second})
}

func start(w *webhook) *webhook {
	var ctx context.Context
	ctx, w.stop = context.WithCancel(context.Background())
	w.client, w.queue, w.ended = httpx.NewClient(), make(chan Notification, queueSize), make(chan struct{})
	go func() {
		defer close(w.ended)
		for notification := range w.queue {
			if w.failed = w.deliver(ctx, &notification); w.failed != nil {
				w.log.Info("a notification was not delivered", "event", notification.Event, "why", w.failed.Error())
			}
		}
	}()
	return w
}

// Send queues a notification. It never blocks.
func (w *webhook) Send(notification Notification) {
	select {
	case w.queue <- notification:
	default:
		w.log.Info("a notification was dropped, because the queue is full", "event", notification.Event, "queued", queueSize)
	}
}

// Close waits for at most d until the queue is drained, and reports whether the last one arrived.
// Send must not be called afterwards.
func (w *webhook) Close(d time.Duration) (arrived bool) {
	close(w.queue)
	select {
	case <-w.ended:
	case <-time.After(d):
	}
	w.stop()
	<-w.ended
	return w.failed == nil
}

// deliver posts a notification until the service accepts it or rejects it permanently.
func (w *webhook) deliver(ctx context.Context, notification *Notification) error {
	body, err := json.Marshal(notification)
	if err != nil {
		return err
	}
	pauses := &backoff.ExponentialBackOff{InitialInterval: w.pause, RandomizationFactor: 0.5, Multiplier: 2, MaxInterval: time.Minute}
	_, _ = backoff.Retry(ctx, func() (struct{}, error) {
		last := w.post(ctx, body)
		if last == nil || err == nil || ctx.Err() == nil { // an interrupted attempt has no useful error
			err = last
		}
		return struct{}{}, last
	}, backoff.WithBackOff(pauses), backoff.WithMaxElapsedTime(tryFor))
	return err
}

// post sends one request. Its errors include neither the URL nor the service's response.
func (w *webhook) post(ctx context.Context, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, postTimeout)
	defer cancel()
	address, header, err := w.secret.Request(w.url, w.headers)
	if err != nil {
		return err // the owner of the Secret may fix it meanwhile
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address.Reveal(), bytes.NewReader(body))
	if err != nil {
		return backoff.Permanent(errors.New("--notify-url: expected a URL, found another text"))
	}
	request.Header = header.Reveal()
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "taud")
	response, err := w.client.Do(request)
	if err != nil {
		return httpx.Cause(err)
	}
	_ = response.Body.Close()
	switch status := response.StatusCode; {
	case status/100 == 2:
		return nil
	case status/100 == 4 && status != http.StatusTooManyRequests && status != http.StatusRequestTimeout:
		return backoff.Permanent(fmt.Errorf("expected status 200, found %d", status))
	default:
		return fmt.Errorf("expected status 200, found %d", status)
	}
}
