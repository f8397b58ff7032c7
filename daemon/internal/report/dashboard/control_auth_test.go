package dashboard_test

import (
	"bufio"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
)

// newToken returns a token, and the secret in the link that it prints.
func newToken() (token *dashboard.Token, secret string) {
	screen, terminal := io.Pipe()
	defer screen.Close()
	token = dashboard.NewToken(terminal)
	token.PrintLink(&net.TCPAddr{IP: net.IPv6unspecified, Port: 8080})
	for lines := bufio.NewScanner(screen); secret == "" && lines.Scan(); {
		_, secret, _ = strings.Cut(lines.Text(), "http://127.0.0.1:8080/#token=")
	}
	return token, secret
}

func TestControlNeedsTheTokenAndItsOwnOriginAndCountsOnce(t *testing.T) {
	const flatten = `{"action":"flatten"}`
	for name, c := range map[string]struct {
		body, header, value string
		readOnly            bool
		// queued is what reaches the agent.
		queued string
	}{
		"flatten":            {body: flatten, queued: "flatten//"},
		"pause":              {body: `{"action":"pause"}`, queued: "pause//"},
		"approve":            {body: `{"action":"approve","id":"a1"}`, queued: "/a1/"},
		"deny":               {body: `{"action":"deny","id":"a1"}`, queued: "//a1"},
		"resume":             {body: `{"action":"resume"}`},
		"no ID":              {body: `{"action":"approve"}`},
		"no token":           {body: flatten, header: "Authorization"},
		"another token":      {body: flatten, header: "Authorization", value: "Bearer x"},
		"a granted token":    {body: flatten, header: "Authorization", value: "Bearer new", queued: "flatten//"},
		"a replaced token":   {body: flatten, header: "Authorization", value: "Bearer old"},
		"read-only, granted": {body: flatten, readOnly: true, header: "Authorization", value: "Bearer new"},
		"no nonce":           {body: flatten, header: "Taud-Nonce"},
		"another origin":     {body: flatten, header: "Origin", value: "http://example.com:81"},
		"the same site":      {body: flatten, header: "Sec-Fetch-Site", value: "same-site"},
		"read-only":          {body: flatten, readOnly: true, header: "Authorization", value: "Bearer "},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				token, secret := newToken()
				if c.readOnly {
					token = nil
				}
				dir := t.TempDir()
				granted := errors.Join(command.Grant(dir, "old"), command.Grant(dir, "new"))
				time.Sleep(100 * 365 * 24 * time.Hour) // past the file's real time: a start removes old files
				inbox, err := command.Open(dir)
				if err := errors.Join(granted, err); err != nil {
					t.Fatal(err)
				}
				starting := func() report.Status { return report.Status{} }
				options := dashboard.Options{Token: token, StateDir: dir, Status: starting}
				for range 2 { // the replay goes to another page of the process
					r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(c.body))
					r.Header.Set("Authorization", "Bearer "+secret)
					r.Header.Set("Taud-Nonce", "1")
					r.Header.Set(c.header, c.value)
					dashboard.New(options).Control().
						ServeHTTP(httptest.NewRecorder(), r)
				}
				pending, err := inbox.Pending()
				var queued []string
				for _, r := range pending {
					queued = append(queued, string(r.Control)+"/"+r.Approve+"/"+r.Deny)
				}
				if err != nil || strings.Join(queued, " ") != c.queued {
					t.Errorf("expected %q in the queue, found %q, %v", c.queued, queued, err)
				}
			})
		})
	}
}

func TestControlOfAFaultedAgentIsQueuedAndAnsweredAtOnce(t *testing.T) {
	for body, want := range map[string]string{
		`{"action":"flatten","endsHalt":true}`:  "",
		`{"action":"flatten","endsHalt":false}`: controlcmd.UnlessHalted,
		`{"action":"flatten"}`:                  controlcmd.UnlessHalted,
	} {
		token, secret := newToken()
		dir := t.TempDir()
		faulted := func() report.Status {
			halt := &v1alpha1.HaltReport{By: v1alpha1.HaltByDaemon, EndsWith: v1alpha1.HaltEndsWithRetry}
			return report.Status{Report: &v1alpha1.Report{Phase: v1alpha1.PhaseHalted, Halt: halt}}
		}
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/sol/control", strings.NewReader(body))
		r.Header.Set("Authorization", "Bearer "+secret)
		r.Header.Set("Taud-Nonce", "1")
		w := httptest.NewRecorder()
		options := dashboard.Options{Token: token, StateDir: dir, Status: faulted, InPortfolio: true}
		dashboard.New(options).Control().ServeHTTP(w, r)
		if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), "stays halted") {
			t.Errorf("want 200 and the halt, got %d and %s", w.Code, w.Body)
		}
		inbox, err := command.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		if pending, err := inbox.Pending(); err != nil || len(pending) != 1 || pending[0].Argument != want {
			t.Errorf("%s: want a flatten with the argument %q, got %+v and %v", body, want, pending, err)
		}
	}
}
