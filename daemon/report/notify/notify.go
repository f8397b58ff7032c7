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

	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/oracle/remote"
)

const (
	// waiting is the capacity of the queue.
	waiting = 64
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

// Notifier posts notifications to one URL, in order.
type Notifier struct {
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

// New returns a notifier. url and headers may have a $(KEY) of the Secret, which is read at every
// request.
func New(secret credential.Dir, url string, headers map[string]string, log logr.Logger) *Notifier {
	return start(&Notifier{secret: secret, url: url, headers: headers, log: log, pause: time.Second})
}

func start(n *Notifier) *Notifier {
	var ctx context.Context
	ctx, n.stop = context.WithCancel(context.Background())
	n.client, n.queue, n.ended = remote.NewClient(), make(chan Notification, waiting), make(chan struct{})
	go func() {
		defer close(n.ended)
		for notification := range n.queue {
			if n.failed = n.deliver(ctx, &notification); n.failed != nil {
				n.log.Info("news were not delivered", "event", notification.Event, "why", n.failed.Error())
			}
		}
	}()
	return n
}

// Send queues a notification. It never blocks.
func (n *Notifier) Send(notification Notification) {
	select {
	case n.queue <- notification:
	default:
		n.log.Info("news were dropped, because too many wait", "event", notification.Event, "waiting", waiting)
	}
}

// Close waits for at most d until the queue is drained, and reports whether the last one arrived.
// Send must not be called afterwards.
func (n *Notifier) Close(d time.Duration) (arrived bool) {
	close(n.queue)
	select {
	case <-n.ended:
	case <-time.After(d):
	}
	n.stop()
	<-n.ended
	return n.failed == nil
}

// deliver posts a notification until the service accepts it or rejects it permanently.
func (n *Notifier) deliver(ctx context.Context, notification *Notification) error {
	body, err := json.Marshal(notification)
	if err != nil {
		return err
	}
	pauses := &backoff.ExponentialBackOff{InitialInterval: n.pause, RandomizationFactor: 0.5, Multiplier: 2, MaxInterval: time.Minute}
	_, _ = backoff.Retry(ctx, func() (struct{}, error) {
		last := n.post(ctx, body)
		if last == nil || err == nil || ctx.Err() == nil { // an interrupted attempt has no useful error
			err = last
		}
		return struct{}{}, last
	}, backoff.WithBackOff(pauses), backoff.WithMaxElapsedTime(tryFor))
	return err
}

// post sends one request. Its errors include neither the URL nor the service's response.
func (n *Notifier) post(ctx context.Context, body []byte) error {
	ctx, cancel := context.WithTimeout(ctx, postTimeout)
	defer cancel()
	address, header, err := n.secret.Request(n.url, n.headers)
	if err != nil {
		return err // the owner of the Secret may fix it meanwhile
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return backoff.Permanent(errors.New("notify.url: expected a URL, found another text"))
	}
	header.Set("Content-Type", "application/json")
	header.Set("User-Agent", "taud")
	request.Header = header
	response, err := n.client.Do(request)
	if err != nil {
		return remote.Worded(err)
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
