package browser_test

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
)

// TestButtonsInABrowser opens the printed link, and presses each button on the overview and on a
// market's page.
func TestButtonsInABrowser(t *testing.T) {
	b, until := start(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	inbox, err := command.Open(dir)
	must(err)
	screen, terminal := io.Pipe()
	defer screen.Close()
	status := func() report.Status {
		request := &v1alpha1.BuyRequest{ID: "a1", Quantity: "112", Price: "2", Reason: strings.Repeat("W", 160)}
		return report.Status{Report: &v1alpha1.Report{Phase: v1alpha1.PhaseRunning, BuyRequest: request}}
	}
	p := dashboard.New(dashboard.Options{Market: "XRP/USD", Status: status, Token: dashboard.NewToken(terminal),
		StateDir: dir})
	mux := http.NewServeMux()
	member := dashboard.Member{Path: "/xrp", Status: status, Page: func() *dashboard.Page { return p }}
	dashboard.HandlePortfolio(mux, []dashboard.Member{member}, func() []report.Other { return nil }, nil)
	mux.Handle("GET /xrp/", p.Document())
	mux.Handle("GET /xrp/events", p.Events())
	mux.Handle("POST /xrp/control", p.Control())
	server := httptest.NewServer(mux)
	defer server.Close()
	p.Token.PrintLink(server.Listener.Addr())
	var link string
	for lines := bufio.NewScanner(screen); !strings.HasPrefix(link, "http") && lines.Scan(); {
		link = strings.TrimSpace(lines.Text())
	}

	must(b.Open(server.URL+"/xrp/", 390, 800, false))
	until(`document.title.endsWith("Buy 224 USD of XRP?") && !document.getElementById("approve").checkVisibility()`)
	must(b.Open(link, 390, 800, false))
	until(`location.hash === ""`)
	for path, width := range map[string]int64{"/": 390, "/xrp/": 1280} {
		must(b.Open(server.URL+path, width, 800, false))
		must(b.Eval(`void (window.confirm = () => true)`))
		for id, want := range map[string]string{
			"approve": "/a1/", "deny": "//a1", "pause": "pause//", "flatten": "flatten//",
		} {
			until(fmt.Sprintf(`document.querySelector("#%s:enabled")?.checkVisibility()`, id))
			must(b.Eval(fmt.Sprintf(`document.getElementById(%q).click()`, id)))
			r := nextRequest(t, inbox)
			if got := string(r.Control) + "/" + r.Approve + "/" + r.Deny; got != want {
				t.Errorf("%s: expected the request %q, found %q", id, want, got)
			}
			if skips := id == "flatten" && path == "/"; (r.Argument == controlcmd.UnlessHalted) != skips {
				t.Errorf("%s on %s: expected to skip a halted agent: %t, found %+v", id, path, skips, r)
			}
			must(inbox.Done(r, command.Response{Done: true, Text: "taken"}))
			until(`document.getElementById("result").textContent.endsWith(": Taken")`)
		}
		until(fmt.Sprint(`document.documentElement.scrollWidth <= `, width))
	}
}

func nextRequest(t *testing.T, inbox *command.Inbox) command.Request {
	t.Helper()
	for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(10 * time.Millisecond) {
		if pending, _ := inbox.Pending(); len(pending) > 0 {
			return pending[0]
		}
	}
	t.Fatal("expected a request, found none")
	return command.Request{}
}
