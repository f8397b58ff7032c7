package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/mcp"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// bearer is a transport that adds a token to each request.
type bearer string

func (b bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+string(b))
	return http.DefaultTransport.RoundTrip(r)
}

func TestMCPIsServedOverHTTPAndOnStdioLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	const token = "a-token-of-enough-characters"
	addresses := [2]string{port.Free(t), port.Free(t)}
	// Slow ticks may cause an anomaly, which would deny the long. The test accepts either decision.
	dir := folder(t, "strategy: {signal: null, inbox: {secretRef: {name: inbox}}}")
	put(t, filepath.Join(dir, "secrets", "inbox"), "token", token)
	config := filepath.Join(dir, "agent.yaml")
	end := running(t, config, filepath.Join(ledgerOf(t, dir), strings.Repeat("0", 20)+".log"), "--listen", addresses[0],
		"--inbox-listen", addresses[1])

	byURL := &sdk.StreamableClientTransport{
		Endpoint: "http://" + addresses[1] + "/mcp", HTTPClient: &http.Client{Transport: bearer(token)},
	}
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(), byURL, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = session.Close() }()
	call := func(session *sdk.ClientSession, tool, arguments string) string {
		t.Helper()
		result, err := session.CallTool(t.Context(), &sdk.CallToolParams{
			Name:      tool,
			Arguments: json.RawMessage(arguments),
		})
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("error %v: %s", result.IsError, result.Content[0].(*sdk.TextContent).Text)
	}
	if got := call(session, "get_status", `{}`); !strings.Contains(got, `"acceptsProposals":true`) ||
		!strings.Contains(got, `"realMoney":false`) {
		t.Errorf("want a paper agent with an inbox, got %s", got)
	}
	got := call(session, "propose", `{"want": "long", "id": "a", "why": "a test"}`)
	if !strings.Contains(got, `"status":"filled"`) && !strings.Contains(got, `"outcome":"denied"`) {
		t.Errorf("want propose to wait for the decision, got %s", got)
	}
	byManifest := &sdk.CommandTransport{Command: taud(t, "mcp", "--config", config)}
	second, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(), byManifest, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = second.Close() }()
	if result, err := second.CallTool(t.Context(), &sdk.CallToolParams{Name: "get_status"}); err != nil ||
		result.IsError {
		t.Errorf("want the manifest to be enough too, got %+v, %v", result, err)
	}
	if code, out, stderr := exited(t, taud(t, "halt", "--config", config)); code != 0 {
		t.Fatalf("halt: exit %d, %s%s", code, out, stderr)
	}
	end()
	if got := call(second, "get_status", `{}`); !strings.HasPrefix(got, "error true: ") {
		t.Errorf("want an error without a daemon, got %s", got)
	}
}

func TestMCPMayStartBeforeTheAgent(t *testing.T) {
	dir := folder(t)
	flags := cli.AgentFlags{Selector: state.Selector{File: filepath.Join(dir, "agent.yaml")}}
	var o mcp.Options
	if err := findInbox(&flags, &o); err != nil {
		t.Fatal(err)
	}
	near, far := sdk.NewInMemoryTransports()
	if _, err := mcp.New(o).Connect(t.Context(), far, nil); err != nil {
		t.Fatal(err)
	}
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(), near, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = session.Close() }()
	expect := func(want string) {
		t.Helper()
		result, err := session.CallTool(t.Context(), &sdk.CallToolParams{Name: "get_status"})
		if err != nil {
			t.Fatal(err)
		}
		if got := result.Content[0].(*sdk.TextContent).Text; !strings.Contains(got, want) {
			t.Errorf("expected %q, found %s", want, got)
		}
	}
	expect("test, paper is not running")

	daemon := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }))
	defer daemon.Close()
	a, stop := standIn(t, flags.File, "test/paper")
	defer stop()
	address := daemon.Listener.Addr().String()
	a.Daemon.Listen = address
	a.Daemon.InboxListen = address
	a.Daemon.TokenFile = "token"
	if err := a.Record(); err != nil {
		t.Fatal(err)
	}
	expect("the agent is not trading")
}
