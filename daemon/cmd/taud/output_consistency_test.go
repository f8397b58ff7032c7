package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// screens is a Live daemon with hourly ticks and no terminal, and all that shows its money.
type screens struct {
	*newcomer
	exchange *krakentest.Server
	price    atomic.Int64
	model    *sdk.ClientSession
	log      bytes.Buffer
	stop     func()
}

func newScreens(t *testing.T) *screens {
	s := &screens{newcomer: newNewcomer(t), exchange: krakentest.New(krakentest.Options{
		Key: apiKey, Secret: apiSecret, Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD",
		LotDecimals: 8, PairDecimals: 2, FeeBps: 80, Balances: map[string]fixed.Value{"ZUSD": 500 * fixed.One},
	})}
	s.setPrice(2000)
	world := http.NewServeMux()
	world.Handle("/0/", s.exchange)
	world.HandleFunc("/price", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `{"p":%d}`, s.price.Load())
	})
	server := httptest.NewServer(world)
	t.Cleanup(server.Close)
	put(t, s.dir, "agent.yaml", configtest.Admitted(fastSpec, fmt.Sprintf(krakenVenue, server.URL), fmt.Sprintf(`
tick: {interval: 1h, deadline: 20s}
oracle: {sources: [{name: feed, http: {url: "%s/price", price: $.p}}]}
strategy: {signal: null, inbox: {secretRef: {name: inbox}}}
economics: {capital: "500", tradeQuantity: "0.1", feeBpsBuy: 80, feeBpsSell: 80}
risk: {maxLossPerDay: "20", maxTotalLoss: "100", stopLossBps: 500, exchangeStop: true, stopCheckInterval: 1s}
`, server.URL)))
	put(t, secretOf(s.dir), credential.APIKey, apiKey)
	put(t, secretOf(s.dir), credential.PrivateKey, apiSecret)
	put(t, secretOf(s.dir), credential.AllowedHosts, "127.0.0.1")
	put(t, filepath.Join(s.dir, "secrets", "inbox"), "token", "a-token-of-enough-characters")
	s.start()
	var err error
	s.model, err = sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(),
		&sdk.CommandTransport{Command: taud(t, "mcp", "--config", filepath.Join(s.dir, "agent.yaml"))}, nil)
	s.must(err)
	t.Cleanup(func() { _ = s.model.Close() })
	return s
}

func (s *screens) start() {
	t := s.t
	daemon := taud(t, append([]string{"run", "--inbox-listen", port.Free(t)}, s.flags()...)...)
	daemon.Stdout = &s.log
	daemon.Stderr = &s.log
	s.must(daemon.Start())
	s.stop = func() {
		s.must(daemon.Process.Signal(syscall.SIGTERM))
		s.must(daemon.Wait())
	}
	waitFor(t, "a first tick", func() bool { return strings.Contains(s.get("/events"), `"equity":"500"`) })
}

func (s *screens) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *screens) setPrice(to int64) {
	s.price.Store(to)
	level := []krakentest.Level{{Price: fixed.Value(to) * fixed.One, Qty: 50 * fixed.One}}
	s.exchange.SetBook(level, level)
}

func (s *screens) tool(name, arguments string) string {
	s.t.Helper()
	result, err := s.model.CallTool(s.t.Context(),
		&sdk.CallToolParams{Name: name, Arguments: json.RawMessage(arguments)})
	s.must(err)
	return result.Content[0].(*sdk.TextContent).Text
}

func (s *screens) command(args ...string) string {
	_, stdout, stderr := runCLI(s.t, append(args, "--config", filepath.Join(s.dir, "agent.yaml"))...)
	return strings.Join(strings.Fields(stdout+stderr), " ")
}

// pause presses that button of the dashboard, and returns the HTTP status.
func (s *screens) pause(token string) int {
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, "http://"+s.listen+"/control",
		strings.NewReader(`{"action":"pause"}`))
	s.must(err)
	request.Header.Set("Authorization", "Bearer "+token)
	request.Header.Set("Taud-Nonce", token)
	response, err := http.DefaultClient.Do(request)
	s.must(err)
	defer response.Body.Close()
	return response.StatusCode
}

func (s *screens) expect(screen, got string, want ...string) {
	s.t.Helper()
	for _, text := range want {
		if !strings.Contains(got, text) {
			s.t.Errorf("%s: want %s, got %s", screen, text, got)
		}
	}
}

// TestScreensAgreeWithTheExchangeBetweenTwoTicksLong checks that every screen shows the exchange's
// books at the latest mark.
func TestScreensAgreeWithTheExchangeBetweenTwoTicksLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	s := newScreens(t)
	s.expect("propose", s.tool("propose", `{"want": "long", "id": "a", "why": "", "stop": 1500}`),
		`"status":"filled"`, `"stop":"1900"`)
	s.setPrice(1920)
	waitFor(t, "the new mark", func() bool { return strings.Contains(s.get("/events"), `"value":"1,920 USD"`) })
	worth, err := s.exchange.Balance("XETH").Mul(1920*fixed.One, fixed.Floor)
	s.must(err)
	if equity := s.exchange.Balance("ZUSD") + worth; equity != fixed.MustParse("490.4") {
		t.Fatalf("want 490.4 in the exchange's books, got %s", equity)
	}

	s.expect("status", s.command("status"), "open PnL -9.60 USD (-4.76 %)", "price 1,920 USD",
		"PnL today -9.60 USD", "equity 490.40 USD capital")
	s.expect("status --json", s.command("status", "--json"),
		`"total":{"equity":"490.4","held":"192","openPnl":"-9.6","pnlToday":"-9.6","pnl":"-9.6"`)
	s.expect("the operator's report", s.get("/statusz"), `"value": "192"`, `"pnl": "-9.6"`, `"markTime"`)
	s.expect("report", s.command("report"), "-9.60")
	s.expect("trades", s.command("trades"), "-9.60 USD (-4.76 %)")
	s.expect("dashboard", s.get("/events"), `"equity":"490.40"`, `"name":"Today","value":"-9.60"`,
		`"name":"Open trade","value":"-9.60 USD","small":"0.1 ETH (-4.76 %)"`, `,490.4],`,
		`"levels":{"entry":"2000","stop":"1900"`)
	s.expect("metrics", s.get("/metrics"), "taud_equity_quote 490.4\n", "taud_pnl_today_quote -9.6\n",
		"taud_position_quote 192\n", "\ntaud_position_mark_timestamp_seconds ")
	s.expect("get_status", s.tool("get_status", `{}`), `"price":"1920"`, `"equity":"490.4"`, `"pnl":"-9.6"`,
		`"pnlToday":"-9.6"`, `"openPnl":"-9.6"`)
	s.expect("propose", s.tool("propose", `{"want": "flat", "id": "b", "why": ""}`), `"side":"sell"`,
		`"status":"filled"`)
	s.stop()
}

func TestDashboardLinkUnlocksTheButtonsAndIsStoredNowhereLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	s := newScreens(t)
	_, old, _ := strings.Cut(s.command("dashboard"), s.listen+"/#token=")
	_, token, _ := strings.Cut(s.command("dashboard"), s.listen+"/#token=")
	if got := [2]int{s.pause(old), s.pause(token)}; token == "" || got != [2]int{401, 200} {
		t.Fatalf("want only the newer of %q and %q to pause, got %v", old, token, got)
	}
	shown := s.command("status", "--json") + s.get("/events") + s.get("/ticks") + s.tool("get_status", `{}`)
	s.stop()
	s.start()
	if got := s.pause(token); got != http.StatusUnauthorized {
		t.Errorf("want a restart to end the link, got the status %d", got)
	}
	s.stop()
	s.must(filepath.WalkDir(s.dir, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			text, _ := os.ReadFile(path)
			shown += string(text)
		}
		return err
	}))
	if strings.Contains(shown+s.log.String(), token) || strings.Contains(s.log.String(), "token=") {
		t.Error("want the token in no status, file or log, got it")
	}
	s.expect("dashboard", s.command("dashboard"), "no daemon is running")
}
