package notify

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

const hidden = "T000/B000/s3cr3t"

// service responds with these statuses in turn, and then with 200.
type service struct {
	*httptest.Server
	mu       sync.Mutex
	statuses []int
	taken    []Notification
	asked    int
	hold     chan struct{} // holds every response until it is closed; nil for none
}

func serve(t *testing.T, statuses ...int) *service {
	s := &service{statuses: statuses}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.hold != nil {
			<-s.hold
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		var notification Notification
		if err := json.NewDecoder(r.Body).Decode(&notification); err != nil || r.URL.Path != "/services/"+hidden || r.Method != http.MethodPost {
			t.Errorf("expected a notification at the hook, found %s %s, %v", r.Method, r.URL, err)
		}
		s.asked++
		if len(s.statuses) > 0 {
			w.WriteHeader(s.statuses[0])
			s.statuses = s.statuses[1:]
			return
		}
		s.taken = append(s.taken, notification)
	}))
	t.Cleanup(s.Close)
	return s
}

// logged is what the notifier logs.
type logged struct {
	mu   sync.Mutex
	text string
}

func (l *logged) add(prefix, args string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text += prefix + args + "\n"
}

func (l *logged) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text
}

// notifier has the service's URL in a Secret with these allowed hosts.
func notifier(t *testing.T, url, hosts string) (*webhook, *logged) {
	t.Helper()
	dir, l := t.TempDir(), &logged{}
	for name, text := range map[string]string{"url": url + "/services/" + hidden, credential.AllowedHosts: hosts} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return start(&webhook{secret: credential.Dir(dir), url: "$(url)", log: funcr.New(l.add, funcr.Options{}), pause: time.Millisecond}), l
}

func TestNotificationsArriveInOrderAlsoAfterFailures(t *testing.T) {
	s := serve(t, 500, 429, 503)
	n, l := notifier(t, s.URL, "127.0.0.1")
	for i := range 3 {
		n.Send(Notification{Text: fmt.Sprint("event ", i), Event: "opened", Agent: "eth"})
	}
	n.Close(time.Minute)
	if len(s.taken) != 3 || s.taken[0].Text != "event 0" || s.taken[2].Text != "event 2" || s.taken[1].Agent != "eth" || s.asked != 6 {
		t.Errorf("expected three notifications in order after three failures, found %+v after %d requests, %s", s.taken, s.asked, l)
	}
}

func TestAPermanentRejectionIsNotRetriedAndNoURLIsLogged(t *testing.T) {
	s := serve(t, 404)
	n, l := notifier(t, s.URL, "127.0.0.1")
	n.Send(Notification{Event: "opened"})
	n.Send(Notification{Event: "closed"})
	n.Close(time.Minute)
	if len(s.taken) != 1 || s.taken[0].Event != "closed" || s.asked != 2 || !strings.Contains(l.String(), "expected status 200, found 404") {
		t.Errorf("expected one rejection and the next notification, found %+v after %d requests, %s", s.taken, s.asked, l)
	}
	for name, c := range map[string]struct{ url, hosts, want string }{
		"a host that the Secret does not allow": {s.URL, "hooks.slack.com", "expected the host of that URL in allowed-hosts"},
		"nobody there":                          {"http://127.0.0.1:1", "127.0.0.1", "connection refused"},
	} {
		n, l := notifier(t, c.url, c.hosts)
		n.Send(Notification{Event: "opened"})
		n.Close(2 * time.Second)
		if text := l.String(); !strings.Contains(text, c.want) || strings.Contains(text, "s3cr3t") || strings.Contains(text, "T000") {
			t.Errorf("%s: expected %q and no part of the URL, found %s", name, c.want, text)
		}
	}
	if s.asked != 2 {
		t.Errorf("expected no request to a host that is not allowed, found %d", s.asked-2)
	}
}

func TestAnUnresponsiveServiceBlocksNothing(t *testing.T) {
	s := serve(t)
	s.hold = make(chan struct{})
	n, l := notifier(t, s.URL, "127.0.0.1")
	sent := make(chan struct{})
	go func() {
		for range queueSize + 10 {
			n.Send(Notification{Event: "opened"})
		}
		close(sent)
	}()
	select {
	case <-sent:
	case <-time.After(time.Minute):
		t.Fatal("expected Send to return at once, found it waiting for a minute")
	}
	if !strings.Contains(l.String(), "the queue is full") {
		t.Errorf("expected a dropped notification in the log, found %s", l)
	}
	close(s.hold)
	n.Close(time.Minute)
	if len(s.taken) < queueSize || len(s.taken) > queueSize+1 {
		t.Errorf("expected the notifications that had room, found %d", len(s.taken))
	}
}
