package strategy_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// offline returns an inbox without a port, and its token's file.
func offline(t *testing.T) (*strategy.Inbox, string) {
	t.Helper()
	dir := t.TempDir()
	file := filepath.Join(dir, "token")
	if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	return strategy.MountInbox(&httpx.Mount{}, credential.File(file), dir, time.Second, logr.Discard()), file
}

func postTo(t *testing.T, i *strategy.Inbox, path, authorization, body string) string {
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, path, strings.NewReader(body))
	r.Header.Set("Authorization", authorization)
	w := httptest.NewRecorder()
	i.ServeHTTP(w, r)
	return fmt.Sprint(w.Code, " ", w.Body)
}

func TestMCPNeedsItsPathAndTheCurrentTokenInTheHeader(t *testing.T) {
	const rotated = "another-token-of-enough-characters"
	i, file := offline(t)
	i.OnSignal = func(refusal string) { t.Errorf("want no webhook signal, got one with the refusal %q", refusal) }
	i.MCP = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		code, _ := i.Push([]byte(`{"want": "keep"}`))
		fmt.Fprintf(w, "pushed %d, saw %q", code, r.Header.Get("Authorization"))
	})
	for _, c := range []struct{ secret, path, authorization, want string }{
		{token, "/mcp", "Bearer " + token, `200 pushed 202, saw ""`},
		{token, "/mcp/", "Bearer " + token, "200"},
		{token, "/mcp", "", "401"},
		{token, "/mcp", token, "401"},
		{token, "/mcp/" + token, "", "401"},
		{token, "/" + token + "/mcp", "", "401"},
		{token, "/inbox/" + token, "", "404"},
		{token, "/inbox/mcp", "Bearer " + token, "404"},
		{token, "/inbox/../mcp", "Bearer " + token, "404"},
		{token, "/", "Bearer " + token, `404 {"error":"this path takes webhooks. MCP is at /mcp`},
		{rotated, "/mcp", "Bearer " + token, "401"},
		{rotated, "/mcp", "Bearer " + rotated, "200"},
		{"", "/mcp", "Bearer ", "503"},
	} {
		if err := os.WriteFile(file, []byte(c.secret), 0o600); err != nil {
			t.Fatal(err)
		}
		got := postTo(t, i, c.path, c.authorization, `{"jsonrpc": "2.0", "id": 1, "method": "ping"}`)
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s with %q: want %s, got %s", c.path, c.authorization, c.want, got)
		}
	}
}

func TestWebhookFloodIsSlowedDownButItsFlatIsNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, _ := offline(t)
		for range 112 { // 12 are queued
			postTo(t, i, "/"+token, "", "want=keep")
		}
		for _, c := range []struct{ body, want string }{{"want=flat", "0s 202"}, {"want=keep", "1s 429"}} {
			began := time.Now()
			response := postTo(t, i, "/"+token, "", c.body)
			if got := fmt.Sprint(time.Since(began), " ", response); !strings.HasPrefix(got, c.want) {
				t.Errorf("%s: want %s, got %s", c.body, c.want, got)
			}
		}
	})
}

func TestFloodOfKeepsLeavesRoomForAStopALongAndAFlat(t *testing.T) {
	i, _ := offline(t)
	for _, body := range []string{"want=keep", "want=keep&stop=90", "want=long", "want=flat"} {
		if status, reply := i.Push([]byte(body)); status != 202 {
			t.Errorf("%s: want 202, got %d and %+v", body, status, reply)
		}
		for range 20 {
			i.Push([]byte(body))
		}
	}
}
