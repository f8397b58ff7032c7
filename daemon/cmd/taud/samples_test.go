package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/invariants"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// missionFile is the original daemon's configuration, unchanged.
const missionFile = "../../../config/samples/19-original-daemon/tau_daemon.toml"

// samples is the folder of the strategies that the documentation names.
const samples = "../../../config/samples/strategies"

// strategist is a running daemon with a strategy of the user's own, on simulated prices.
type strategist struct {
	t        *testing.T
	dir, log string
	daemon   *exec.Cmd
}

// trading starts a daemon. strategy is the value of spec.strategy, and more are other settings.
func trading(t *testing.T, strategy string, more ...string) *strategist {
	t.Helper()
	dir := folder(t, append(more, "economics: {feeBpsBuy: 1, feeBpsSell: 1}",
		"risk: {cooldownTicks: 1, maxDrawdownBps: 10000}", "strategy: "+strategy)...)
	put(t, secretOf(dir), "token", "a-token-of-enough-characters")
	s := &strategist{t: t, dir: dir, log: filepath.Join(dir, "log")}
	out, err := os.Create(s.log)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	s.daemon = taud(t, "run", "--config", filepath.Join(dir, "agent.yaml"), "--inbox-listen", "127.0.0.1:0")
	s.daemon.Stdout = out
	s.daemon.Stderr = out
	if err := s.daemon.Start(); err != nil {
		t.Fatal(err)
	}
	waitFor(t, "a first tick", func() bool { return strings.Contains(s.read(s.log), `"ticking"`) })
	return s
}

func (s *strategist) read(file string) string {
	b, err := os.ReadFile(file)
	if err != nil {
		s.t.Fatal(err)
	}
	return string(b)
}

// orders returns the number of orders of a side so far.
func (s *strategist) orders(side string) int {
	return strings.Count(strings.Join(lines(s.t, s.ledger()), "\n"), `"act":{"side":"`+side+`"`)
}

// ledger returns the ledger's folder, whose path has the market if the agent names one.
func (s *strategist) ledger() string {
	found, err := filepath.Glob(filepath.Join(s.dir, "data", "test", "paper*", "ledger"))
	if len(found) != 1 {
		s.t.Fatalf("expected one ledger, found %q, %v", found, err)
	}
	return found[0]
}

// until pushes until there is one more order of a side. One push may come while a guard blocks.
func (s *strategist) until(what, side string, push func()) {
	s.t.Helper()
	before := s.orders(side)
	waitFor(s.t, what, func() bool {
		push()
		for range 20 {
			if s.orders(side) > before {
				return true
			}
			time.Sleep(10 * time.Millisecond)
		}
		return false
	})
}

// end ends the daemon. It checks the ledger, and replays it without the strategy.
func (s *strategist) end() {
	s.t.Helper()
	if err := s.daemon.Process.Signal(syscall.SIGTERM); err != nil {
		s.t.Fatal(err)
	}
	if err := s.daemon.Wait(); err != nil {
		s.t.Fatalf("%v: %s", err, s.read(s.log))
	}
	invariants.Check(s.t, s.ledger())
	if code, _, stderr := exited(s.t, taud(s.t, "replay", s.ledger())); code != 0 {
		s.t.Errorf("replay: exit %d: %s", code, stderr)
	}
}

// TestThoseWhoPushTradeWithTheirSamples sends what TradingView and push.sh send, with the
// samples as they are.
func TestThoseWhoPushTradeWithTheirSamples(t *testing.T) {
	t.Parallel()
	s := trading(t, "{inbox: {secretRef: {name: secret}}}", "market: ETH/USD")
	address := regexp.MustCompile(`trading signals.*(127\.0\.0\.1:[0-9]+)`).FindStringSubmatch(s.read(s.log))[1]
	token := strings.TrimSpace(s.read(filepath.Join(secretOf(s.dir), "token")))
	post := func(kind, url, body string) {
		t.Helper()
		response, err := http.Post(url, kind, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusAccepted {
			t.Fatalf("%s: status %d: %s", body, response.StatusCode, text)
		}
	}
	pushes := 0

	alert := s.read(filepath.Join(samples, "tradingview.json"))
	tradingView := func(position string) func() {
		return func() {
			pushes++
			post("application/json", "http://"+address+"/"+token, strings.NewReplacer("{{strategy.market_position}}",
				position, "{{timenow}}", fmt.Sprintf("2026-01-15T14:30:%02dZ", pushes), "{{ticker}}", "ETHUSD",
				"{{strategy.prev_market_position}}", "flat", "{{strategy.order.price}}", "67432.5").Replace(alert))
		}
	}
	s.until("a buy by TradingView", "buy", tradingView("long"))
	s.until("a sale by TradingView, which went short", "sell", tradingView("short"))

	if err := exec.CommandContext(t.Context(), "curl", "--fail-with-body", "--version").Run(); err != nil {
		tier.Missing(t, "curl 7.76 or later: %v", err)
	}
	script := func(want string) func() {
		return func() {
			c := exec.CommandContext(t.Context(), filepath.Join(samples, "push.sh"), want, "because of it")
			c.Env = append(os.Environ(), "TOKEN_FILE="+filepath.Join(secretOf(s.dir), "token"), "INBOX=http://"+address,
				"no_proxy=*")
			if out, err := c.CombinedOutput(); err != nil || !strings.Contains(string(out), `"message":`) {
				t.Fatalf("push.sh %s: %v: %s", want, err, out)
			}
		}
	}
	s.until("a buy by push.sh", "buy", script("long"))
	s.until("a sale by push.sh", "sell", script("flat"))
	s.end()
}

// TestServiceOfTheDockerfileTradesAndEndsInOrderLong runs the image's command as the first process
// of a container.
func TestServiceOfTheDockerfileTradesAndEndsInOrderLong(t *testing.T) {
	tier.Long(t)
	text, err := os.ReadFile(filepath.Join(samples, "Dockerfile"))
	if err != nil {
		t.Fatal(err)
	}
	var command []string
	_, entry, _ := strings.Cut(string(text), "ENTRYPOINT ")
	if err := json.Unmarshal([]byte(entry), &command); err != nil || len(command) != 2 || command[1] != "/breakout.py" {
		t.Fatalf("expected an entry point with /breakout.py, found %q, %v", command, err)
	}
	serviceTradesAndEnds(t, command[0], filepath.Join(samples, command[1]))
}

func TestScriptThatIsServedTradesAndEndsInOrderLong(t *testing.T) {
	tier.Long(t)
	serviceTradesAndEnds(t, "python3", filepath.Join(samples, "ema.py"), "2", "5")
}

// serviceTradesAndEnds runs a strategy's service until a daemon has bought by it.
func serviceTradesAndEnds(t *testing.T, python string, args ...string) {
	t.Helper()
	t.Parallel()
	tier.Program(t, python)
	address := port.Free(t)
	start := func(attributes *syscall.SysProcAttr) (*exec.Cmd, error) {
		c := exec.CommandContext(t.Context(), python, args...)
		c.Env = append(os.Environ(), "PORT="+address[strings.LastIndex(address, ":")+1:],
			"PYTHONPATH=../../internal/strategy/python")
		c.SysProcAttr = attributes
		return c, c.Start()
	}
	service, err := start(asPID1())
	if errors.Is(err, syscall.EPERM) { // without root it is a process like any other
		service, err = start(nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	waitFor(t, "a service", func() bool {
		c, err := net.Dial("tcp", address)
		if err == nil {
			_ = c.Close()
		}
		return err == nil
	})
	s := trading(t, "{http: {url: 'http://"+address+"/'}, history: 50}")
	s.until("a buy by the service", "buy", func() {})
	if err := service.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := service.Wait(); err != nil {
		t.Errorf("expected the service to end in order on SIGTERM, found %v", err)
	}
	s.end()
}
