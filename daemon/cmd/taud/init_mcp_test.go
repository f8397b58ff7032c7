package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// initMCP runs taud init --mcp, and returns its folder and how to read a file of it.
func initMCP(t *testing.T, flags ...string) (dir string, read func(name string) string) {
	t.Helper()
	dir = t.TempDir()
	code, out, stderr := runCLI(t, append([]string{"init", "--mcp", dir}, flags...)...)
	if code != 0 {
		t.Fatalf("init: exit %d, %s", code, stderr)
	}
	read = func(name string) string {
		t.Helper()
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSpace(string(text))
	}
	if !strings.Contains(out, read("mcp.json")) || strings.Contains(out, read("secrets/btc-inbox/token")) {
		t.Errorf("want the client's JSON and no token, got %s", out)
	}
	return dir, read
}

func TestInitWritesAValidAgentForAModelWithItsOwnToken(t *testing.T) {
	dir, read := initMCP(t)
	if _, other := initMCP(t); read("secrets/btc-inbox/token") == other("secrets/btc-inbox/token") {
		t.Error("two agents got the same token")
	}
	code, out, stderr := runCLI(t, "check", "--config", filepath.Join(dir, "agent.yaml"))
	if code != 0 || strings.Contains(out+stderr, "warning") {
		t.Errorf("want no warning, got exit %d, %s%s", code, out, stderr)
	}
}

// TestMCPClientTradesTwoMarketsLong runs the files of taud init, on simulated prices. Its ticks are
// hourly, so each proposal must start its own.
func TestMCPClientTradesTwoMarketsLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	dir, read := initMCP(t, "--markets", "BTC/USD,ETH/USD")
	put(t, dir, "agent.yaml", strings.NewReplacer("interval: 15s", "interval: 1h",
		"exchanges: [Coinbase, Kraken, Bitstamp]", "sources: [{name: a, simulated: {}}]").Replace(read("agent.yaml")))
	config := filepath.Join(dir, "agent.yaml")
	daemon := taud(t, "run", "--config", config, "--listen", "127.0.0.1:0", "--inbox-listen", "127.0.0.1:0")
	daemon.Stderr = t.Output()
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = daemon.Wait() }) // the test's context kills it

	var client struct {
		MCPServers struct{ Taud struct{ Args []string } }
	}
	if err := json.Unmarshal([]byte(read("mcp.json")), &client); err != nil {
		t.Fatal(err)
	}
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(),
		&sdk.CommandTransport{Command: taud(t, client.MCPServers.Taud.Args...)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = session.Close() }()
	await := func(tool, arguments, want string) { // every tool is idempotent
		t.Helper()
		call := &sdk.CallToolParams{Name: tool, Arguments: json.RawMessage(arguments)}
		var got string
		for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
			result, err := session.CallTool(t.Context(), call)
			if err != nil {
				t.Fatal(err)
			}
			if got = result.Content[0].(*sdk.TextContent).Text; regexp.MustCompile(want).MatchString(got) {
				return
			}
		}
		t.Fatalf("%s %s: want %s, got %s", tool, arguments, want, got)
	}
	const filled = `"status":"filled"`
	await("get_status", `{}`, `"total":{"equity":"1000"`)
	await("propose", `{"market": "BTC/USD", "want": "long", "id": "a", "why": "support"}`, filled)
	await("propose", `{"market": "ETH/USD", "want": "long", "id": "a", "why": "upgrade"}`, filled)
	await("get_status", `{}`, `"untrustedEntryWhy":"support".*"untrustedEntryWhy":"upgrade"`)
	await("propose", `{"market": "ETH/USD", "want": "flat", "id": "b", "why": "delayed"}`, filled)
	await("get_trades", `{}`, `"open".*"untrustedExitWhy":"delayed".*"total":{"realizedPnl":"-?\d`)

	want := regexp.MustCompile(`(?s)ETH/USD +closed.*strategy "delayed" +signal at tick 2 "upgrade"\n` +
		`BTC/USD +open.*tick 2 "support".*total +realized PnL`)
	if code, out, stderr := exited(t, taud(t, "trades", "--config", config)); code != 0 || !want.MatchString(out) {
		t.Errorf("trades: want %s, got exit %d, %s%s", want, code, out, stderr)
	}
	if code, out, stderr := exited(t, taud(t, "halt", "--config", config, "--agent", "eth")); code != 0 {
		t.Fatalf("halt: exit %d, %s%s", code, out, stderr)
	}
	await("get_status", `{}`, `"support".*{"error":"[^"]*halted.*"total":{"equity":"unknown"`)
	await("propose", `{"market": "BTC/USD", "want": "flat", "id": "b", "why": "done"}`, filled)
}
