package main

import (
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestChangedStopSurvivesUpgradeAndRollbackLong hands a Live agent's data folder back and forth between
// this version and release 0.8.0, which can't change a stop. The account also holds 1 ETH of the owner's.
func TestChangedStopSurvivesUpgradeAndRollbackLong(t *testing.T) {
	tier.Long(t)
	tier.Full(t)
	previous := buildRelease(t, "b2c420e0")
	current := filepath.Join(t.TempDir(), "taud")
	tier.Build(t, current, ".")

	// rollBack moves the stop to 1,995, and hands it to 0.8.0. Where a query finds the cancelled predecessor,
	// 0.8.0 replaces the stop with an equal one.
	rollBack := func(a *liveAgent, signal syscall.Signal) {
		a.buy()
		a.moveStop(2100)
		a.stop(signal)
		a.start(previous)
		a.moveStop(2100)
	}
	scenarios := map[string]func(*liveAgent){
		"upgrade": func(a *liveAgent) {
			a.start(previous)
			a.buy()
			id := a.resting()[0].id
			a.stop(syscall.SIGTERM)
			a.start(current)
			a.moveStop(2100)
			a.propose("flat")
			a.awaitSale()
			if sales := a.sales(); sales[0].id != id {
				a.t.Errorf("want a sale under the stop's ID %s, got %+v", id, sales)
			}
		},
		"rollback": func(a *liveAgent) {
			a.start(current)
			rollBack(a, syscall.SIGTERM)
			a.moveStop(2200)
			a.setPrice(2080)
		},
		"crash": func(a *liveAgent) {
			a.start(current)
			rollBack(a, syscall.SIGKILL)
			a.setPrice(1980)
		},
		"lost buy": func(a *liveAgent) {
			a.start(current)
			a.intercept.Store(new(func(r *http.Request) bool { return r.Method == http.MethodPost && isNewOrder(r) }))
			a.propose("long")
			a.await("a lost buy", a.recorded(func(o core.Outcome) bool { return o.Lost }))
			a.intercept.Store(nil)
			rollBack(a, syscall.SIGTERM)
			a.setPrice(1980)
		},
		"resting sale": func(a *liveAgent) {
			a.start(current)
			a.buy()
			a.leaveRestingSale()
			a.start(previous)
		},
		"stop sells meanwhile": func(a *liveAgent) {
			a.start(current)
			a.buy()
			a.moveStop(2100)
			a.stop(syscall.SIGTERM)
			a.setPrice(1980)
			a.start(previous)
		},
	}
	// The cases mostly wait, so they all run at once, whatever -parallel allows.
	var cases sync.WaitGroup
	defer cases.Wait()
	for _, exchange := range []string{"kraken", "binance", "binance oldest", "binance keepid"} {
		for name, scenario := range scenarios {
			if name == "stop sells meanwhile" && strings.HasPrefix(exchange, "binance ") {
				continue // 0.8.0 finds only the cancelled predecessor, and sells again from the owner's coins.
			}
			cases.Go(func() {
				t.Run(exchange+"/"+name, func(t *testing.T) {
					a := newLiveAgent(t, current, exchange, fixed.One,
						"interval: 15s", "interval: 3s", "stopLossBps: 500", "trailingStopBps: 500")
					scenario(a)
					a.expectOneAuditedSale(current)
				})
			})
		}
	}
}

// expectOneAuditedSale waits for the sale, returns to program, and checks the ledger and the account.
func (a *liveAgent) expectOneAuditedSale(program string) {
	a.t.Helper()
	a.awaitSale()
	a.stop(syscall.SIGTERM)
	a.start(program)
	a.stop(syscall.SIGTERM)
	a.run("ledger", "verify")
	a.run("replay")
	if left := a.coins(); len(a.sales()) != 1 || left < fixed.One || len(a.resting()) > 0 {
		a.t.Errorf("want one sale that leaves 1 ETH and no order, got %s ETH after %+v", left, a.sells())
	}
}

func isNewOrder(r *http.Request) bool {
	return r.URL.Path == "/0/private/AddOrder" || r.URL.Path == "/api/v3/order"
}

func isChange(r *http.Request) bool {
	return r.URL.Path == "/0/private/AmendOrder" || r.URL.Path == "/api/v3/order/cancelReplace"
}

// liveAgent is the agent of taud init --mcp, made Live at a fake exchange.
type liveAgent struct {
	t   *testing.T
	dir string
	// One of the exchanges is set.
	kraken  *krakentest.Server
	binance *binancetest.Server
	price   atomic.Int64 // a fixed.Value
	// intercept, if set, selects the requests that get a 502 and are not executed.
	intercept atomic.Pointer[func(*http.Request) bool]

	program, inbox string
	daemon         *exec.Cmd
}

// newLiveAgent writes the agent's files, and starts its exchange with the owner's coins. exchange is kraken,
// or binance and an optional value of Replaces. edits are pairs of old and new text in the manifest.
func newLiveAgent(t *testing.T, program, exchange string, owned fixed.Value, edits ...string) *liveAgent {
	t.Helper()
	a := &liveAgent{t: t, dir: t.TempDir(), program: program}
	venue, replaces, _ := strings.Cut(exchange, " ")
	var handler http.Handler
	if venue == "kraken" {
		a.run("init", "--mcp", "--markets", "ETH/USD")
		a.kraken = krakentest.New(krakentest.Options{
			Key: apiKey, Secret: apiSecret, Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD",
			LotDecimals: 8, PairDecimals: 2, FeeBps: 80, Calls: 15, CallsPerSecond: 0.33,
			Balances: map[string]fixed.Value{"ZUSD": 1000 * fixed.One}, Foreign: owned,
		})
		handler = a.kraken
	} else {
		a.run("init", "--mcp", "--markets", "ETH/USDT")
		a.binance = binancetest.New(apiKey, apiSecret, time.Now)
		a.binance.With(func(s *binancetest.State) {
			s.Replaces = replaces
			s.Balances["ETH"] = owned
		})
		handler = a.binance
	}
	a.setPrice(2000)
	server := httptest.NewTLSServer(a.serve(handler))
	t.Cleanup(server.Close)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	put(t, a.dir, "ca.pem", string(certificate))
	put(t, filepath.Join(a.dir, "secrets", venue), credential.APIKey, apiKey)
	put(t, filepath.Join(a.dir, "secrets", venue), credential.PrivateKey, apiSecret)
	put(t, filepath.Join(a.dir, "secrets", venue), credential.AllowedHosts, "127.0.0.1")

	edits = append(edits, "mode: Paper", "mode: Live")
	edits = append(edits, "{"+venue+": {", fmt.Sprintf("{%s: {url: %q, ", venue, server.URL))
	manifest := strings.NewReplacer(edits...).Replace(readText(t, filepath.Join(a.dir, "agent.yaml")))
	feed := fmt.Sprintf(`sources: [{name: feed, http: {url: "%s/price", price: $.p}}]`, server.URL)
	put(t, a.dir, "agent.yaml", regexp.MustCompile(`exchanges: \[.*`).ReplaceAllLiteralString(manifest, feed))
	t.Cleanup(func() {
		if a.daemon != nil {
			_ = a.daemon.Wait() // The test's context has killed it.
		}
	})
	return a
}

// serve adds the price source to the exchange, and checks after each request that at most one sell rests.
func (a *liveAgent) serve(exchange http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch intercept := a.intercept.Load(); {
		case r.URL.Path == "/price":
			_, _ = fmt.Fprintf(w, `{"p":%s}`, fixed.Value(a.price.Load()))
		case intercept != nil && (*intercept)(r):
			w.WriteHeader(http.StatusBadGateway)
		default:
			exchange.ServeHTTP(w, r)
		}
		if resting := a.resting(); len(resting) > 1 {
			a.t.Errorf("want at most one resting sell, got %+v", resting)
		}
	}
}

// setPrice moves the price source and the exchange's book to a whole number of USD.
func (a *liveAgent) setPrice(usd fixed.Value) {
	price := usd * fixed.One
	a.price.Store(int64(price))
	if a.kraken != nil {
		book := []krakentest.Level{{Price: price, Qty: 50 * fixed.One}}
		a.kraken.SetBook(book, book)
		return
	}
	a.binance.With(func(s *binancetest.State) {
		s.Bid = price
		s.Ask = price
	})
}

// sellOrder is a sell as either exchange has it.
type sellOrder struct {
	id                       string
	open                     bool
	trigger, limit, executed fixed.Value
}

func (a *liveAgent) sells() (all []sellOrder) {
	if a.kraken != nil {
		for _, o := range a.kraken.Orders() {
			if o.Side == "sell" {
				all = append(all, sellOrder{o.ClientID, o.Status == "open", o.Trigger, o.Limit, o.Executed})
			}
		}
		return all
	}
	a.binance.With(func(s *binancetest.State) {
		for _, o := range s.Orders {
			if o.Side == "SELL" {
				all = append(all, sellOrder{o.PlacedAs, o.Open(), o.Trigger, o.Price, o.Executed})
			}
		}
	})
	return all
}

func (a *liveAgent) resting() []sellOrder {
	return slices.DeleteFunc(a.sells(), func(o sellOrder) bool { return !o.open })
}

func (a *liveAgent) sales() []sellOrder {
	return slices.DeleteFunc(a.sells(), func(o sellOrder) bool { return o.executed == 0 })
}

// coins returns all ETH in the account.
func (a *liveAgent) coins() (total fixed.Value) {
	if a.kraken != nil {
		return a.kraken.Balance("XETH")
	}
	a.binance.With(func(s *binancetest.State) { total = s.Balances["ETH"] })
	return total
}

func (a *liveAgent) command(args ...string) *exec.Cmd {
	c := exec.CommandContext(a.t.Context(), a.program, args...)
	c.Dir = a.dir
	c.Env = append(os.Environ(), "SSL_CERT_FILE="+filepath.Join(a.dir, "ca.pem"))
	return c
}

// run runs a command that must succeed.
func (a *liveAgent) run(args ...string) {
	a.t.Helper()
	code, stdout, stderr := exited(a.t, a.command(args...))
	a.t.Logf("taud %s: %s%s", strings.Join(args, " "), stdout, stderr)
	if code != 0 {
		a.t.Errorf("taud %s: want exit code 0, got %d", args[0], code)
	}
}

func (a *liveAgent) status() string {
	_, stdout, stderr := exited(a.t, a.command("status", "--details"))
	return stdout + stderr
}

// await waits until a condition holds. A lost buy takes two minutes, which waitFor does not allow.
func (a *liveAgent) await(what string, holds func() bool) {
	a.t.Helper()
	for begun := time.Now(); !holds(); time.Sleep(250 * time.Millisecond) {
		if time.Since(begun) > 4*time.Minute {
			a.t.Fatalf("want %s, got the sells %+v and the status\n%s", what, a.sells(), a.status())
		}
	}
}

// recorded returns the condition that the ledger has such an outcome.
func (a *liveAgent) recorded(matches func(core.Outcome) bool) func() bool {
	dir := ledgerOf(a.t, a.dir)
	return func() bool { return slices.ContainsFunc(outcomes(a.t, dir), matches) }
}

// start runs a daemon, and gives it some ticks in which to compare its ledger with the exchange.
func (a *liveAgent) start(program string) {
	a.t.Helper()
	a.program = program
	a.inbox = port.Free(a.t)
	a.daemon = a.command("run", "--inbox-listen", a.inbox)
	a.daemon.Stdout = a.t.Output()
	a.daemon.Stderr = a.daemon.Stdout
	if err := a.daemon.Start(); err != nil {
		a.t.Fatal(err)
	}
	a.await("a running daemon", func() bool {
		connection, err := new(net.Dialer).DialContext(a.t.Context(), "tcp", a.inbox)
		return err == nil && connection.Close() == nil
	})
	time.Sleep(12 * time.Second)
}

// stop ends the daemon, which must not have paused.
func (a *liveAgent) stop(signal syscall.Signal) {
	a.t.Helper()
	status := a.status()
	a.t.Logf("before %s: the sells %+v, and the status\n%s", signal, a.sells(), status)
	// After a crash, 0.8.0 waits so long that a slow machine makes the sale overdue. That ends by itself.
	overdue := strings.Contains(status, "(Stalled")
	if regexp.MustCompile(`(?i)pause|halt`).MatchString(status) || strings.Contains(status, "uarantine") && !overdue {
		a.t.Errorf("want an agent that trades, got\n%s", status)
	}
	if err := a.daemon.Process.Signal(signal); err != nil {
		a.t.Fatal(err)
	}
	if err := a.daemon.Wait(); err != nil && signal != syscall.SIGKILL {
		a.t.Errorf("want a clean exit, got %v", err)
	}
	a.daemon = nil
}

// propose sends a signal to the inbox.
func (a *liveAgent) propose(want string) {
	a.t.Helper()
	body := strings.NewReader(fmt.Sprintf(`{"want":%q,"id":"%d"}`, want, time.Now().UnixMilli()))
	request, _ := http.NewRequestWithContext(a.t.Context(), http.MethodPost, "http://"+a.inbox, body) // It is valid.
	token := readText(a.t, filepath.Join(a.dir, "secrets", "eth-inbox", "token"))
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(token))
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		a.t.Fatal(err)
	}
	_ = response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		a.t.Fatalf("want the signal %s to be accepted, got %s", want, response.Status)
	}
}

// buy opens a position with its stop. It repeats the signal, because the agent drops one that it can't follow.
func (a *liveAgent) buy() {
	a.t.Helper()
	before := a.coins()
	a.await("a buy", func() bool {
		a.propose("long")
		time.Sleep(3 * time.Second)
		return a.coins() > before
	})
	a.await("a stop", a.recorded(func(o core.Outcome) bool { return o.Stop }))
}

// moveStop raises the price, and waits until the stop trails it by 5 %.
func (a *liveAgent) moveStop(usd fixed.Value) {
	a.t.Helper()
	a.setPrice(usd)
	a.await("a higher stop", func() bool {
		resting := a.resting()
		return len(resting) == 1 && resting[0].trigger == usd*fixed.One/100*95
	})
}

// leaveRestingSale lets a sale miss, and kills the daemon before another request reaches the exchange.
func (a *liveAgent) leaveRestingSale() {
	a.t.Helper()
	var missed atomic.Bool
	a.intercept.Store(new(func(r *http.Request) bool {
		if !isChange(r) {
			return missed.Load()
		}
		a.setPrice(1960)
		return missed.Swap(true)
	}))
	a.propose("flat")
	a.await("a change", a.recorded(func(o core.Outcome) bool { return o.Changed != nil }))
	a.stop(syscall.SIGKILL)
	a.intercept.Store(nil)
	if resting := a.resting(); len(resting) != 1 || resting[0].limit != 1990*fixed.One {
		a.t.Fatalf("want a sale that rests at 1,990, got %+v", a.sells())
	}
}

// awaitSale waits until the ledger has the sale.
func (a *liveAgent) awaitSale() {
	a.t.Helper()
	a.await("a sale", a.recorded(func(o core.Outcome) bool { return o.Side == core.Sell && len(o.Fills) > 0 }))
}
