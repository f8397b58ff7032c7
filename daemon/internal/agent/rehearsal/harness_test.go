package rehearsal_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/rehearsal"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/binance"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/kraken"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

const (
	key    = "KEYkeyKEYkey"
	secret = "U0VDUkVUc2VjcmV0"
	killed = "killed"
)

var val = fixed.MustParse

// change rewrites the responses to the requests that contain a text, from a step on.
type change struct{ from, request, pattern, with string }

// rig is a fake exchange on a virtual clock.
type rig struct {
	t         *testing.T
	name, dir string
	kraken    *krakentest.Server
	binance   *binancetest.Server
	key       string
	declines  bool
	stepBps   int64
	output    string
	// owners is the owner's ETH, at first 1.
	owners fixed.Value
	// calls has a word for each call of the exchange.
	calls     string
	successor core.Action
	// at is called before each step, and before and after each order.
	at func(point string)

	mu       sync.Mutex
	changes  []change
	changing bool
}

// pipes is a listener in memory.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	if c, ok := <-p; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (p pipes) Close() error { close(p); return nil }
func (pipes) Addr() net.Addr { return &net.TCPAddr{} }

func on(t *testing.T, exchange, name string, test func(*rig)) {
	t.Run(exchange+"/"+name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := &rig{t: t, name: exchange, dir: t.TempDir(), stepBps: 50, owners: fixed.One, at: func(string) {}}
			r.kraken = krakentest.New(krakentest.Options{
				Key: key, Secret: secret, Pair: "XETHZUSD", Base: "XETH", Quote: "ZUSD",
				LotDecimals: 8, PairDecimals: 2, FeeBps: 40, Calls: 15, CallsPerSecond: 0.33,
				Balances: map[string]fixed.Value{"XETH": fixed.One, "ZUSD": val("1000")},
			})
			r.binance = binancetest.New(key, secret, time.Now)
			r.binance.With(func(s *binancetest.State) { s.Balances["ETH"] = fixed.One })
			r.quote(val("2000"))
			listener := make(pipes)
			server := &http.Server{Handler: r}
			go server.Serve(listener)
			defer server.Close()
			dial := httpx.Dial
			defer func() { httpx.Dial = dial }()
			httpx.Dial = func(context.Context, string, string) (net.Conn, error) {
				ours, theirs := net.Pipe()
				listener <- theirs
				return ours, nil
			}
			test(r)
		})
	})
}

func onBoth(t *testing.T, name string, test func(*rig)) {
	on(t, "kraken", name, test)
	on(t, "binance", name, test)
}

func (r *rig) quote(bid fixed.Value) {
	ask := bid + fixed.One
	r.kraken.SetBook([]krakentest.Level{{Price: bid, Qty: fixed.One}}, []krakentest.Level{{Price: ask, Qty: fixed.One}})
	r.binance.With(func(s *binancetest.State) {
		s.Bid = bid
		s.Ask = ask
	})
}

func (r *rig) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	response := httptest.NewRecorder()
	map[string]http.Handler{"kraken": r.kraken, "binance": r.binance}[r.name].ServeHTTP(response, request)
	body := response.Body.String()
	r.mu.Lock()
	for _, c := range r.changes {
		if r.changing && strings.Contains(request.Method+" "+request.URL.Path, c.request) {
			body = regexp.MustCompile(c.pattern).ReplaceAllString(body, c.with)
		}
	}
	r.mu.Unlock()
	w.WriteHeader(response.Code)
	fmt.Fprint(w, body)
}

// set replaces the changes. All of them begin at the step of the first one.
func (r *rig) set(changes ...change) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.changes = changes
	r.changing = false
}

// watched checks that each order is recorded and printed before it is submitted.
type watched struct {
	rehearsal.Exchange
	*rig
}

func (w watched) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	journal, _ := os.ReadFile(rehearsal.JournalIn(w.dir))
	w.expect(string(journal), o.ID)
	w.expect(w.output, o.ID)
	w.expect(o.ID, venue.RehearsalPrefix)
	w.at("before an order")
	defer w.at("after an order")
	if o.Trigger == 0 {
		w.calls += string(o.Side) + " "
		return w.Exchange.Do(ctx, o)
	}
	w.calls += "stop "
	if w.successor.Trigger > 0 {
		w.successor.Expires = o.Expires
		w.expect(fmt.Sprint(o.Action), fmt.Sprint(w.successor))
	}
	return w.Exchange.Do(ctx, o)
}

func (w watched) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	call := "cancel"
	if o.Next.Side != "" && !o.Abandon {
		call = "change"
		journal, _ := os.ReadFile(rehearsal.JournalIn(w.dir))
		w.expect(string(journal), fmt.Sprint(o.Next.Expires))
		w.at("before an order")
		defer w.at("after an order")
	}
	w.calls += fmt.Sprintf("%s(urgent=%v,successor=%v) ", call, o.Urgent, o.Successor.Trigger > 0)
	w.successor = o.Successor
	return w.Exchange.Cancel(ctx, o)
}

func (w watched) Account(ctx context.Context) core.Account {
	w.calls += "balances "
	return w.Exchange.Account(ctx)
}

func (w watched) OpenOrders(ctx context.Context) ([]venue.OpenOrder, error) {
	w.calls += "list "
	return w.Exchange.OpenOrders(ctx)
}

func (w watched) Bid(ctx context.Context, qty fixed.Value) (fixed.Value, error) {
	w.calls += "bid "
	return w.Exchange.Bid(ctx, qty)
}

// own sets the owner's ETH.
func (r *rig) own(coins fixed.Value) {
	r.kraken.Add("XETH", coins-r.owners)
	r.binance.With(func(s *binancetest.State) { s.Balances["ETH"] = coins })
	r.owners = coins
}

// before calls f before a step.
func (r *rig) before(step string, f func()) {
	r.at = func(point string) {
		if point == step {
			f()
		}
	}
}

func (r *rig) freeLate(lag time.Duration) {
	r.kraken.Change(func(rules *krakentest.Rules) { rules.FreeLag = lag })
	r.binance.With(func(s *binancetest.State) { s.FreeLag = lag })
}

// changesAs sets how the exchange treats a change of an order.
func (r *rig) changesAs(behaviour string) {
	r.kraken.Change(func(rules *krakentest.Rules) { rules.Amends = behaviour })
	r.binance.With(func(s *binancetest.State) { s.Replaces = behaviour })
}

// passes expects a run to pass, to print these texts, and to leave nothing.
func (r *rig) passes(texts ...string) {
	r.t.Helper()
	r.expect(r.run(r.t.Context()), "passed")
	for _, text := range texts {
		r.expect(strings.Join(strings.Fields(r.output), " "), text)
	}
	r.expectClean()
	if n := r.kraken.Exceeded(); n > 0 {
		r.t.Errorf("want no call beyond the rate limit, got %d", n)
	}
}

func (r *rig) connect() (rehearsal.Exchange, error) {
	dir := credential.Dir(r.dir)
	os.WriteFile(string(dir.File(credential.APIKey)), []byte(key), 0o600)
	os.WriteFile(string(dir.File(credential.PrivateKey)), []byte(secret), 0o600)
	os.WriteFile(string(dir.File(credential.AllowedHosts)), []byte("127.0.0.1"), 0o600)
	c := config.ExchangeVenue{
		URL: "http://127.0.0.1", Pair: "ETHUSD", Market: "ETH/USDT",
		KeyFile: dir.File(credential.APIKey), SecretFile: dir.File(credential.PrivateKey),
	}
	clock := venue.Clock{Wall: time.Now, Boot: func() time.Duration { return time.Since(time.Unix(0, 0)) }}
	if r.name == "kraken" {
		return kraken.New(c, clock)
	}
	c.Pair = "ETHUSDT"
	r.binance.With(func(s *binancetest.State) { c.US = s.US })
	return binance.New(c, clock)
}

// run rehearses as a new process. It returns the error's text, "passed" or killed.
func (r *rig) run(ctx context.Context) (result string) {
	time.Sleep(time.Second)
	exchange, err := r.connect()
	if err != nil {
		r.t.Fatal(err)
	}
	record := transcript.New()
	exchange.(transcript.Recorder).Record(record)
	defer func() {
		if p := recover(); p != nil {
			result = fmt.Sprint(p)
		}
		r.output += result + "\n"
	}()
	err = rehearsal.Run(ctx, rehearsal.Options{
		Exchange: watched{exchange, r},
		Params: &core.Params{
			ChangesStop: true,
			Capital:     val("100"), StopStepBps: r.stepBps, Costs: guard.Costs{FeeBpsBuy: 40, FeeBpsSell: 40},
		},
		Units:   explain.UnitsOf("ETH/USD"),
		Dir:     r.dir,
		Key:     r.key,
		Print:   func(line string) { r.output += line + "\n" },
		Confirm: func(string) bool { return !r.declines },
		OnStep: func(name string) {
			r.mu.Lock()
			r.changing = r.changing || len(r.changes) > 0 && name == r.changes[0].from
			r.mu.Unlock()
			record.Step(name)
			r.at(name)
		},
	})
	if err != nil {
		return err.Error()
	}
	for _, c := range rehearsal.Assumptions(record.File()) {
		r.output += fmt.Sprintln(c.Verdict, c.Text)
	}
	return "passed"
}

func (r *rig) killAt(step string) {
	r.before(step, func() { panic(killed) })
	r.expect(r.run(r.t.Context()), killed)
	r.at = func(string) {}
}

// books returns the fake's count of orders, and whether one is open or more than dust is left.
func (r *rig) books() (orders int, left bool) {
	coins := r.kraken.Balance("XETH") - r.owners
	orders = len(r.kraken.Orders())
	left = coins >= val("0.00000001")
	for _, o := range r.kraken.Orders() {
		left = left || o.Closed.IsZero() && !o.Foreign
	}
	r.binance.With(func(s *binancetest.State) {
		coins += s.Balances["ETH"] - r.owners
		orders += len(s.Orders)
		left = left || coins >= s.Step
		for _, o := range s.Orders {
			left = left || o.Open() && o.PlacedAs != ""
		}
	})
	if coins < 0 {
		r.t.Fatalf("sold %s of the owner's coins:\n%s", -coins, r.output)
	}
	return orders, left
}

func (r *rig) expectClean() {
	r.t.Helper()
	if _, left := r.books(); left || rehearsal.Unfinished(r.dir) {
		r.t.Fatalf("want nothing left and no journal, got left=%v after:\n%s", left, r.output)
	}
}

func (r *rig) expectOrders(want int) {
	r.t.Helper()
	if got, _ := r.books(); got != want {
		r.t.Fatalf("want %d orders, got %d after:\n%s", want, got, r.output)
	}
}

func (r *rig) expect(got, want string) {
	r.t.Helper()
	if !strings.Contains(got, want) {
		r.t.Fatalf("want %q, got %q after:\n%s", want, got, r.output)
	}
}
