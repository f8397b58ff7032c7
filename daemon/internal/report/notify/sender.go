package notify

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/cenkalti/backoff/v5"
	"golang.org/x/time/rate"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
)

// This file holds the rule for delivery. A process has one sender for each URL, because a service counts the
// requests of all agents together, and bans an address that ignores its refusals.
//
//  1. One request is under way at a time. A chat service gets at most one a second, which has all the
//     notifications that fit: see message_queue.go. If it also limits the requests of a minute, the sender
//     keeps some of those for a shutdown.
//  2. After a failure, the sender backs off, and waits at least as long as Retry-After says.
//  3. A notification is retried until it arrives, no longer applies, or is pushed out of a full queue.
//  4. A receiver that has responded with an error is tried until it accepts a request, because only that shows
//     its repair.
//  5. A shutdown has only seconds. It ends a pause that the service has not named, and agents whose
//     notifications can't be joined send them concurrently.

const (
	// gatherTime lets the notifications of one moment share a request.
	gatherTime = 100 * time.Millisecond
	// chatPause is the least time between two requests to a chat service, as Telegram and Slack demand it.
	chatPause = time.Second
	// After busyBurst requests, Telegram and Discord get one for each busyPause. That makes at most 15 in a minute,
	// which leaves a shutdown 5 of the 20 that a group of Telegram accepts.
	busyBurst = 5
	busyPause = 6 * time.Second
	// outagePause is the longest pause while a service is down, so that an all-clear arrives within a minute.
	outagePause = 20 * time.Second
	// quotaPause is the shortest pause after a 429 without Retry-After, and longestPause the longest one after
	// any refusal.
	quotaPause   = time.Minute
	longestPause = 5 * time.Minute
	// longestRetryAfter bounds the wait that a wrong response can cause.
	longestRetryAfter = time.Hour
)

// sender delivers the notifications of all agents of a process to one URL. It is safe for concurrent use.
type sender struct {
	endpoint

	// lifecycle guards the start and the end of the goroutine, which runs while the sender has receivers.
	lifecycle sync.Mutex
	stop      context.CancelFunc
	running   task.Group

	// mu guards all that follows. It is never held during a request, because the agents' loops take it.
	mu        sync.Mutex
	receivers []*receiver
	queue
	// failure is nil if the last request has succeeded.
	failure   *failure
	pauses    backoff.ExponentialBackOff
	notBefore time.Time
	// allowance is nil unless the service limits the requests of a minute.
	allowance *rate.Limiter
	// drainUntil is when the last shutdown stops waiting.
	drainUntil time.Time
	// deliveryWarning is the latest warning that notifications fail. One agent's warning is enough.
	deliveryWarning *alarm
	// changed is closed and replaced whenever the queue or notBefore changes.
	changed chan struct{}
}

func newSender(e endpoint) *sender {
	s := &sender{endpoint: e, changed: make(chan struct{}), pauses: backoff.ExponentialBackOff{
		InitialInterval: time.Second, RandomizationFactor: 0.5, Multiplier: 2, MaxInterval: longestPause,
	}}
	if e.Format == v1alpha1.FormatTelegram || e.Format == v1alpha1.FormatDiscord {
		s.allowance = rate.NewLimiter(rate.Every(busyPause), busyBurst)
	}
	return s
}

// update calls change with the lock held, and wakes the goroutines that wait for a change.
func (s *sender) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	close(s.changed)
	s.changed = make(chan struct{})
}

// attach adds an agent's receiver. The sender goes on after ctx is done.
func (s *sender) attach(ctx context.Context, r *receiver) {
	s.lifecycle.Lock()
	defer s.lifecycle.Unlock()
	s.update(func() { s.receivers = append(s.receivers, r) })
	if s.stop == nil {
		ctx, s.stop = context.WithCancel(context.WithoutCancel(ctx))
		s.running.OnPanic = task.Supervisor(ctx)
		s.running.Go(func() { s.run(ctx) })
	}
}

// detach removes a receiver. What still waits after the last one is sent by the next run, if there is one.
func (s *sender) detach(r *receiver) {
	s.lifecycle.Lock()
	defer s.lifecycle.Unlock()
	if len(s.receivers) == 1 { // The list changes only with lifecycle held.
		s.stop()
		s.running.Wait()
		s.stop = nil
		s.client.CloseIdleConnections()
	}
	s.update(func() {
		s.receivers = slices.DeleteFunc(s.receivers, func(other *receiver) bool { return other == r })
		s.deliveryWarning = nil // It may be this agent's, which would never end.
		if lost := len(s.waiting) + s.dropped; lost > 0 && len(s.receivers) == 0 {
			logging.Warn(r.log, "some notifications were not delivered", "count", lost)
		}
	})
}

// drain returns once nothing waits, or ctx is done.
func (s *sender) drain(ctx context.Context) {
	s.update(func() {
		if s.draining() {
			return
		}
		s.drainUntil = time.Now().Add(drainTime)
		if s.failure != nil && s.failure.status().retryAfter == 0 {
			s.notBefore = time.Time{}
		}
	})
	for ctx.Err() == nil {
		s.mu.Lock()
		empty := len(s.waiting) == 0
		changed := s.changed
		s.mu.Unlock()
		if empty {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// draining reports whether an agent waits for its last notifications. The caller holds s.mu.
func (s *sender) draining() bool { return time.Now().Before(s.drainUntil) }

// lastFailure returns the present run of failed requests, or nil.
func (s *sender) lastFailure() *failure {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failure
}

// forgetFailure lets the next request begin at once. The caller holds s.mu.
func (s *sender) forgetFailure() {
	s.failure = nil
	s.pauses.Reset()
	s.notBefore = time.Time{}
}

func (s *sender) run(ctx context.Context) {
	for s.awaitTurn(ctx) {
		requests := task.Group{OnPanic: task.Supervisor(ctx)}
		s.update(func() {
			s.tidy()
			for _, batch := range s.nextRequests() {
				joined := s.joined(s.Format, batch, time.Now())
				requests.Go(func() { s.deliver(ctx, batch, joined) })
			}
		})
		requests.Wait()
	}
}

// nextRequests returns the notifications of each request that begins now. The caller holds s.mu.
func (s *sender) nextRequests() [][]*queued {
	switch failing := s.failure != nil; {
	case len(s.waiting) == 0:
		return nil
	case s.draining() && !joins(s.Format) && !failing:
		return s.oldestOfEachAgent()
	case failing && s.failure.status().mayBlameText():
		return [][]*queued{{s.leastRejected()}}
	default:
		return [][]*queued{s.next(s.Format, joins(s.Format) || failing, time.Now())}
	}
}

// deliver makes the request for a batch, and notes its result.
func (s *sender) deliver(ctx context.Context, batch []*queued, joined Notification) {
	if err := s.post(ctx, joined, batch[0].buttons); err == nil {
		saveArrivals(batch)
		s.update(func() { s.noteArrival(batch) })
	} else if ctx.Err() == nil {
		failed := s.failedAgain(s.lastFailure(), err) // It reads a file, so no loop may wait for it.
		s.update(func() { s.noteFailure(batch, failed) })
	}
}

// awaitTurn waits until a notification waits and a request is allowed. It returns false once ctx is done.
func (s *sender) awaitTurn(ctx context.Context) bool {
	for ctx.Err() == nil {
		s.mu.Lock()
		changed := s.changed
		var due <-chan time.Time
		if len(s.waiting) > 0 {
			at := s.notBefore
			if gathered := s.waiting[0].Time.Add(gatherTime); joins(s.Format) && gathered.After(at) {
				at = time.Now().Add(min(time.Until(gathered), gatherTime)) // The wall clock may have been set back.
			}
			due = time.After(max(time.Until(at), s.untilAllowed()))
		}
		s.mu.Unlock()
		select {
		case <-due:
			return true
		case <-changed:
		case <-ctx.Done():
		}
	}
	return false
}

// untilAllowed returns how long the next request must wait for the allowance. The caller holds s.mu.
func (s *sender) untilAllowed() time.Duration {
	if s.allowance == nil || s.draining() {
		return 0
	}
	return time.Duration((1 - s.allowance.Tokens()) * float64(busyPause))
}

// tidy removes the notifications that no longer apply, and adds the sender's own. The caller holds s.mu.
func (s *sender) tidy() {
	s.waiting = slices.DeleteFunc(s.waiting, func(m *queued) bool { return s.isStale(m.Notification) })
	if len(s.waiting) > 0 || s.failure == nil {
		return
	}
	if s.failure.status().status != 0 {
		s.addNotice()
	} else { // The network may have been down. Nothing is missing, and the next request may be a day away.
		s.forgetFailure()
	}
}

// addNotice queues a notification about the delivery itself, which reports any losses. The caller holds s.mu.
func (s *sender) addNotice() {
	text := "This receiver had refused the notifications, and accepts them again."
	if s.dropped > 0 {
		text = "Notifications that could not be delivered, and were dropped: " + explain.Count(s.dropped) +
			". The status shows what still lasts."
		s.dropped = 0
	}
	s.add(&queued{Notification: s.receivers[0].complete(Notification{Event: Delivery, Text: text})})
}

// post makes one request. b may be nil.
func (s *sender) post(ctx context.Context, n Notification, b *buttons) error {
	contentType, body := encode(s.Format, n)
	return s.request(ctx, http.MethodPost, body, func(request *http.Request) {
		request.Header.Set("Content-Type", contentType)
		if s.Format == v1alpha1.FormatDiscord { // Without wait, Discord reports no error for a message that it loses.
			query := request.URL.Query()
			query.Set("wait", "true")
			request.URL.RawQuery = query.Encode()
		}
		if s.Format == v1alpha1.FormatNtfy && n.Event == Approval {
			request.Header.Set("X-Title", n.question)
			request.Header.Set("X-Priority", "high")
		}
		if b != nil {
			request.Header.Set("X-Actions", b.actions(request.URL))
		}
	})
}

// noteArrival notes that the service has accepted a batch. The caller holds s.mu.
func (s *sender) noteArrival(batch []*queued) {
	s.forgetFailure()
	if joins(s.Format) {
		s.notBefore = time.Now().Add(chatPause)
	}
	if s.allowance != nil {
		s.allowance.Reserve()
	}
	s.arrived(batch)
	for _, m := range batch {
		if m.alarm != nil {
			m.alarm.warned.Store(s.destination(), true)
		}
		if m.buttons != nil {
			close(m.buttons.arrived)
		}
	}
	if s.dropped > 0 && len(s.waiting) < queueSize {
		s.addNotice()
	}
}

// noteFailure notes that the request with a batch has failed, and sets the pause. The caller holds s.mu.
func (s *sender) noteFailure(batch []*queued, failed *failure) {
	if failed.isNews(s.failure) {
		logging.Warn(s.receivers[0].log, "a request of spec.notifications failed", "why", failed.err.Error())
	}
	s.failure = failed
	pause := s.pauses.NextBackOff()
	status := failed.status()
	switch {
	case status.retryAfter > 0:
		pause = max(min(status.retryAfter, longestRetryAfter), min(pause, quotaPause))
	case !status.refuses():
		pause = min(pause, outagePause)
	case status.limits():
		pause = min(max(pause, quotaPause), longestPause)
	default:
		pause = min(pause, longestPause)
	}
	if status.mayBlameText() {
		s.rejected(batch, status.refuses())
	}
	s.notBefore = time.Now().Add(pause)
	s.tidy()
}
