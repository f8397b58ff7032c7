package notify

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// ntfy is a server with a cache, which ends each subscription at once.
type ntfy struct {
	mu      sync.Mutex
	actions []struct{ Label, URL, Body string }
	last    string            // the last message to the owner
	replies map[string]string // by the URL of a subscription
}

func (s *ntfy) RoundTrip(r *http.Request) (*http.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.Method == http.MethodPost {
		body, _ := io.ReadAll(r.Body)
		s.last = string(body)
		_ = json.Unmarshal([]byte(r.Header.Get("X-Actions")), &s.actions) // most messages have none
	}
	cached := s.replies["https://"+r.URL.Host+r.URL.RequestURI()]
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(cached))}, nil
}

// publish sends lines to the reply topic. A button's label stands for its secret.
func (s *ntfy) publish(lines string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, a := range s.actions {
		lines = strings.ReplaceAll(lines, a.Label, a.Body)
		s.replies = map[string]string{a.URL + "/raw?since=all": lines}
	}
}

func TestOnlyTheFirstPressOfAButtonCounts(t *testing.T) {
	for name, c := range map[string]struct {
		after               time.Duration
		lines, queued, last string
	}{
		"approve":  {time.Minute, "\nApprove\nApprove\nDeny\n", "a1/", "): Done."},
		"deny":     {time.Minute, "Deny\nApprove\n", "/a1", "): Done."},
		"guesses":  {time.Minute, "\na1\napprove a1\n", "", "taud approve a1"},
		"too late": {11 * time.Minute, "Approve\n", "", "taud approve a1"},
	} {
		t.Run(name, func(t *testing.T) {
			conf := configtest.New(t, config.Machine{}, "economics: {tradeQuantity: '1'}")
			conf.Paths.StateDir = t.TempDir()
			file := filepath.Join(t.TempDir(), credential.NotifyURL)
			if err := os.WriteFile(file, []byte("https://:s3cr3t@ntfy.example/topic?tags=x"), 0o600); err != nil {
				t.Fatal(err)
			}
			conf.Notify.Receivers = []config.Endpoint{{Format: v1alpha1.FormatNtfy, File: credential.File(file)}}
			inbox, err := command.Open(conf.Paths.StateDir)
			if err != nil {
				t.Fatal(err)
			}
			synctest.Test(t, func(t *testing.T) {
				server := &ntfy{}
				n := New(t.Context(), conf, &Shared{}, logr.Discard())
				n.receivers[0].client.Transport = server
				request := &core.BuyRequest{ID: "a1", Expires: 600_000}
				n.post(n.describeRequest(asking(request, "court”\nruling"), 0))
				time.Sleep(c.after)
				server.publish(c.lines)
				var queued []string
				for range 5 {
					time.Sleep(resubscribeAfter)
					pending, _ := inbox.Pending()
					for _, r := range pending {
						queued = append(queued, r.Approve+"/"+r.Deny)
						_ = inbox.Done(r, command.Response{Done: true, Text: "done"})
					}
				}
				n.Close()
				if strings.Join(queued, " ") != c.queued || !strings.HasSuffix(server.last, c.last) {
					t.Errorf("expected %q and %q, found %q and %q", c.queued, c.last, queued, server.last)
				}
			})
		})
	}
}

func TestTopicThatAStrategyCanReadGetsNoButtons(t *testing.T) {
	server := &ntfy{}
	n, _ := connect(t, &service{})
	n.receivers[0].client.Transport = server
	n.post(n.describeRequest(asking(&core.BuyRequest{ID: "a1", Expires: 600_000}, ""), 0))
	n.Close()
	if len(server.actions) > 0 || !strings.Contains(server.last, "taud approve a1") {
		t.Errorf("expected a request without buttons, found %q with %v", server.last, server.actions)
	}
}

func TestButtonOfAWithdrawnRequestAnnouncesTheOpenOne(t *testing.T) {
	conf := configtest.New(t, config.Machine{}, "economics: {tradeQuantity: '1'}")
	conf.Paths.StateDir = t.TempDir()
	file := filepath.Join(t.TempDir(), credential.NotifyURL)
	if err := os.WriteFile(file, []byte("https://ntfy.example/topic"), 0o600); err != nil {
		t.Fatal(err)
	}
	conf.Notify.Receivers = []config.Endpoint{{Format: v1alpha1.FormatNtfy, File: credential.File(file)}}
	inbox, err := command.Open(conf.Paths.StateDir)
	if err != nil {
		t.Fatal(err)
	}
	boot := &core.Boot{Params: core.Params{Approval: core.ApprovalParams{TimeoutMS: 600_000}}}
	synctest.Test(t, func(t *testing.T) {
		server := &ntfy{}
		n := New(t.Context(), conf, &Shared{}, logr.Discard())
		n.receivers[0].client.Transport = server
		see := func(id string) {
			request := &core.BuyRequest{ID: id, Expires: 600_000}
			n.Observe(loop.RunStatus{State: &core.State{}, Boot: boot, Request: request}, &v1alpha1.Report{})
			time.Sleep(resubscribeAfter)
		}
		see("a1")
		server.publish("Approve\n")
		for range 5 {
			see("b2")
			pending, _ := inbox.Pending()
			for _, r := range pending {
				_ = inbox.Done(r, command.Response{Text: "lapsed"})
			}
		}
		see("c3") // b2 has no answer yet
		n.Close()
		if !strings.HasSuffix(server.last, "taud approve b2") {
			t.Errorf("want the request b2 last, got %q", server.last)
		}
	})
}
