package remote

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// script answers each request with its next line: a delay, then a price or a failure.
type script struct {
	lines []line
	asked []time.Duration // since the script's start
	began time.Time
}

type line struct {
	takes   time.Duration
	failure *Failure
}

func (s *script) Name() string { return "kraken" }

func (s *script) Fetch(ctx context.Context, nowMS int64) (guard.Quote, *Failure) {
	if s.began.IsZero() {
		s.began = time.Now()
	}
	s.asked = append(s.asked, time.Since(s.began))
	l := line{failure: &Failure{Code: Internal, Detail: "asked more often than the script has lines"}}
	if len(s.lines) > 0 {
		l = s.lines[0]
		s.lines = s.lines[1:]
	}
	select {
	case <-time.After(l.takes):
	case <-ctx.Done():
		return guard.Quote{Received: nowMS}, &Failure{Code: Deadline}
	}
	if l.failure != nil {
		return guard.Quote{Received: nowMS, Server: 77}, l.failure
	}
	return guard.Quote{Price: 5, Published: nowMS, Received: nowMS}, nil
}

var (
	broken  = &Failure{Code: Connect, Detail: "connection reset by peer", Passing: true}
	down    = &Failure{Code: Status, Detail: "the reply was HTTP 404"}
	unsure  = &Failure{Code: Confidence, Detail: "too wide", Responded: true}
	later   = &Failure{Code: RateLimit, Detail: "the reply was HTTP 429", After: 7 * time.Second}
	forever = line{takes: time.Hour}
)

// exact returns a source whose pauses are not random.
func exact(a Fetcher) *Source {
	s := New(a)
	s.jitter = 0
	return s
}

// poll asks with a deadline. It returns the quote and the time that it took.
func poll(s *Source, deadline time.Duration) (guard.Quote, time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	began := time.Now()
	q := s.Poll(ctx, 1, 1000)
	return q, time.Since(began)
}

func TestFailureThatMayPassIsTriedAgainWithinTheTick(t *testing.T) {
	for _, c := range []struct {
		name     string
		deadline time.Duration
		lines    []line
		want     string // the reason, or nothing for a price
		asked    string
		took     time.Duration
	}{
		{"a price at once", time.Second, []line{{}}, "", "[0s]", 0},
		{"a broken connection, and then a price", time.Second, []line{{failure: broken}, {}}, "", "[0s 50ms]",
			50 * time.Millisecond},
		{"pauses grow", time.Second, []line{{failure: broken}, {failure: broken}, {}}, "", "[0s 50ms 200ms]",
			200 * time.Millisecond},
		{"no more than three tries", time.Second, []line{{failure: broken}, {failure: broken}, {failure: broken}, {}},
			broken.Error(), "[0s 50ms 200ms]", 200 * time.Millisecond},
		{"what will not pass is not tried again", time.Second, []line{{failure: down}, {}}, down.Error(), "[0s]", 0},
		{"a pause that ends after the deadline is not begun", 40 * time.Millisecond, []line{{failure: broken}, {}},
			broken.Error(), "[0s]", 0},
		{"a try that the deadline cuts says so", 100 * time.Millisecond, []line{{failure: broken}, forever}, "deadline",
			"[0s 50ms]", 100 * time.Millisecond},
		{"one that hangs takes what the caller gives and no more", 300 * time.Millisecond, []line{forever}, "deadline",
			"[0s]", 300 * time.Millisecond},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a := &script{lines: c.lines}
				q, took := poll(exact(a), c.deadline)
				if q.Err != c.want || (q.Price == 5) != (c.want == "") || took != c.took ||
					fmt.Sprint(a.asked) != c.asked {
					t.Fatalf("expected %q, asked at %s, after %v\nfound    %+v, asked at %v, after %v",
						c.want, c.asked, c.took, q, a.asked, took)
				}
			})
		})
	}
}

func TestTimesOfATryAreItsOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, _ := poll(exact(&script{lines: []line{{failure: broken}, {}}}), time.Second)
		if q.Received != 1050 { // the time of the tick and the pause
			t.Fatalf("expected to be received 50 ms later, found %+v", q)
		}
	})
}

func TestServerClockOfAFailedResponseIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, _ := poll(exact(&script{lines: []line{{failure: down}}}), time.Second)
		if q.Server != 77 || q.Source != "kraken" ||
			q.Err != down.Error() {
			t.Fatalf("%+v", q)
		}
	})
}

func TestNoRequestIsSentBeforeTheServersRetryTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := &script{lines: []line{{failure: later}, {}}}
		s := exact(a)
		if q, took := poll(s, time.Second); q.Err != later.Error() || took != 0 {
			t.Fatalf("%+v after %v", q, took)
		}
		time.Sleep(2 * time.Second)
		q, took := poll(s, time.Second)
		if q.Err != "ratelimit: backing off for another 5s, as the source requested ("+later.Error()+")" ||
			took != 0 {
			t.Fatalf("%+v after %v", q, took)
		}
		time.Sleep(5 * time.Second)
		if q, _ := poll(s, time.Second); q.Err != "" || fmt.Sprint(a.asked) != "[0s 7s]" {
			t.Fatalf("expected to be asked again after 7 s, found %+v, asked at %v", q, a.asked)
		}
	})
}

func TestOnlyARateLimitRestsASource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := exact(&script{lines: []line{forever, forever, forever, forever, {}}})
		for range 4 {
			poll(s, time.Second)
		}
		if q, _ := poll(s, time.Second); q.Err != "" {
			t.Fatalf("expected a price at the first poll after the outage, found %q", q.Err)
		}
	})
}
