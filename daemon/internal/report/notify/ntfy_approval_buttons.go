package notify

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"path"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

// This file holds ntfy's Approve and Deny buttons, which need no open port. Each publishes a secret of
// its own to a reply topic, to which the daemon subscribes. The topic and both secrets are random, and
// appear only in that one notification. The first press counts, and ends the subscription.
//
// See https://docs.ntfy.sh/publish/#send-http-request and https://docs.ntfy.sh/subscribe/api/.

const (
	// replyPrefix begins each reply topic, so that one access rule of a server can cover them all.
	replyPrefix = "taud-reply-"
	// longestSilence ends a subscription that has missed a keepalive. ntfy sends one every 45 s.
	longestSilence = time.Minute
	// resubscribeAfter is within ntfy's default rate limit of a request in 5 s.
	resubscribeAfter = 10 * time.Second
)

// buttons are the Approve and Deny buttons of one approval request, at one ntfy receiver.
type buttons struct {
	request, topic string
	// approve and deny are the secrets.
	approve, deny string
	// arrived is closed once the service has accepted the request, so that a button can be pressed.
	arrived chan struct{}
}

// buttonMaker returns the function that makes the buttons of r's requests. They work until their request
// expires, the next one is made, or ctx is done.
func (n *Notifier) buttonMaker(ctx context.Context, r *receiver, stateDir string) func(Notification) *buttons {
	disable := func() {}
	return func(m Notification) *buttons {
		disable()
		b := &buttons{
			request: m.Request, topic: replyPrefix + rand.Text(), approve: rand.Text(), deny: rand.Text(),
			arrived: make(chan struct{}),
		}
		open, cancel := context.WithDeadline(ctx, m.expires)
		disable = cancel
		n.background.Go(func() {
			defer cancel()
			if pressed, ok := b.awaitPress(open, r); ok {
				result := answer(ctx, stateDir, pressed)
				n.pressed.Store(result.Request)
				r.send(n.complete(result))
			}
		})
		return b
	}
}

// awaitPress subscribes until a button is pressed, and returns its request. ok is false once ctx is done.
func (b *buttons) awaitPress(ctx context.Context, r *receiver) (pressed command.Request, ok bool) {
	select {
	case <-b.arrived:
	case <-ctx.Done():
	}
	for logged := false; ctx.Err() == nil; {
		pressed, err := b.listen(ctx, &r.endpoint)
		if pressed != nil {
			return *pressed, true
		}
		pause := resubscribeAfter
		if status, ok := errors.AsType[*statusError](err); ok && status.limits() {
			pause = max(quotaPause, status.retryAfter)
		}
		if err != nil && ctx.Err() == nil && !logged {
			logged = true
			logging.Warn(r.log, "the buttons need access to the topics "+replyPrefix+"*", "why", err.Error())
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
	return pressed, false
}

// replyURL returns the reply topic on the server of the owner's topic. It has no credentials, because
// a reader of notifications must not learn the daemon's access token.
func (b *buttons) replyURL(topic *url.URL) *url.URL {
	return &url.URL{Scheme: topic.Scheme, Host: topic.Host, Path: path.Join("/", topic.Path, "..", b.topic)}
}

// actions returns the value of the header X-Actions.
func (b *buttons) actions(topic *url.URL) string {
	reply := b.replyURL(topic).String()
	text, _ := json.Marshal([]map[string]any{ // strings and booleans never fail
		{"action": "http", "label": "Approve", "method": "POST", "url": reply, "body": b.approve, "clear": true},
		{"action": "http", "label": "Deny", "method": "POST", "url": reply, "body": b.deny, "clear": true},
	})
	return string(text)
}

// listen subscribes once, and returns the request of the first button that was pressed, even before
// the subscription. It returns nil if the subscription ends without one.
func (b *buttons) listen(ctx context.Context, e *endpoint) (*command.Request, error) {
	subscription, cancel := context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(longestSilence, cancel)
	defer silence.Stop()
	stream, err := e.open(subscription, http.MethodGet, nil, func(r *http.Request) {
		r.URL.Path = b.replyURL(r.URL).Path + "/raw"
		// Any other parameter of the owner's URL would filter the messages.
		r.URL.RawQuery = url.Values{"since": {"all"}, "auth": r.URL.Query()["auth"]}.Encode()
	})
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	for lines := bufio.NewScanner(stream); lines.Scan(); {
		silence.Reset(longestSilence)
		switch {
		case subtle.ConstantTimeCompare(lines.Bytes(), []byte(b.approve)) == 1:
			return &command.Request{Approve: b.request, By: "ntfy"}, nil
		case subtle.ConstantTimeCompare(lines.Bytes(), []byte(b.deny)) == 1:
			return &command.Request{Deny: b.request, By: "ntfy"}, nil
		}
	}
	return nil, nil //nolint:nilnil // Nobody has pressed a button.
}

// answer sends the approval or denial of a pressed button to the agent, and returns a notification
// of the result.
func answer(ctx context.Context, stateDir string, pressed command.Request) Notification {
	response, err := command.Ask(ctx, stateDir, pressed, nil)
	switch {
	case err != nil:
		response.Text = "the agent did not confirm your answer (" + err.Error() + ")"
	case !response.Done && pressed.Approve != "": // the cause may quote the strategy
		response.Text = explain.Sentences("your approval bought nothing", seeStatus)
	}
	id := cmp.Or(pressed.Approve, pressed.Deny)
	return Notification{Event: Answered, Request: id, Text: explain.Sentences(response.Text)}
}
