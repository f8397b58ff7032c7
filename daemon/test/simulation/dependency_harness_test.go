package simulation

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/test/candletest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
)

const candlesHost = "api.exchange.coinbase.com"

// dependencyRun is the world of one dependencyCase.
type dependencyRun struct {
	// pages is the metric taud_cannot_sell at pageTime.
	pages bool
	*world
	plan     dependencyCase
	ports    *twin
	operator *operatorView
	// statusOf has the HTTP status with which a broken host responds.
	statusOf    map[string]int
	readOnlyKey bool
	failsOrders bool
	delisted    bool
	portTaken   bool
	// otherAccount is that of otherAPIKey.
	otherAccount exchange
	// probesFail is true while they do. known is nil before that.
	probesFail bool
	known      *knownFault
}

// prepare turns a script's world into that of the case.
func (r *dependencyRun) prepare(w *world) {
	r.world = w
	r.statusOf = map[string]int{}
	r.otherAccount = newExchange(w)
	w.invariants = nil // They know only the faults of scripts.
	w.intercept = r.serve
	w.adjust = r.adjustConfig
	if !r.plan.holds() {
		w.want = core.Keep
	}
	r.repair()
	time.Sleep(untilMidnight() + time.Minute) // The last daily candle can still buy.
	r.operator = newOperatorView(w.t, r.plan.fault.spec == archiveSpec)
}

func untilMidnight() time.Duration {
	return time.Until(time.Now().Truncate(24 * time.Hour).Add(24 * time.Hour))
}

func (r *dependencyRun) adjustConfig(c *config.Config) {
	if c.Strategy.Inbox != nil {
		c.Strategy.Inbox.Listen = inboxAddress
	}
	if r.plan.fault.name == tauFault {
		// Virtual time stands still while a process runs, so each tick starts its own.
		c.Engine = config.Engine{Type: config.EngineBoth, FileProtocol: true, KernelOnly: true}
		c.Engine.StartDeadline = time.Minute
		c.Paths.TauBin = must(double.Path())
	}
}

func (*dependencyRun) crashTau() { check(os.Setenv("TAU_DOUBLE_FAULT", "crash")) }

func (r *dependencyRun) writeKey(path, value string) {
	(&portfolioWorld{dir: r.dir}).write("secrets/"+path, value)
}

func (r *dependencyRun) killStrategy() { r.deadHost = strategyHost }

func (r *dependencyRun) delist() {
	clear(r.until)
	r.delisted = true
}

// repair ends every fault.
func (r *dependencyRun) repair() {
	clear(r.until)
	clear(r.statusOf)
	r.deadHost = ""
	r.readOnlyKey = false
	r.failsOrders = false
	r.delisted = false
	r.portTaken = false
	r.basis = 0
	check(os.Unsetenv("TAU_DOUBLE_FAULT"))
	check(os.RemoveAll(r.dir + "/secrets/exchange/allowed-hosts"))
	r.writeSecrets(r.dir, storeHost)
	if r.venue == chainVenue {
		writeWallet(r.dir)
		r.chain().repair()
	}
	for path, value := range map[string]string{
		"inbox/token": inboxToken, "hook/notify-url": "https://" + secondHook,
		"strategy/token": inboxToken, "strategy/allowed-hosts": strategyHost,
		"source/token": inboxToken, "source/allowed-hosts": "a.example",
	} {
		r.writeKey(path, value)
	}
}

// serve is world.intercept.
func (r *dependencyRun) serve(rw http.ResponseWriter, request *http.Request, body []byte) bool {
	unauthorized := strings.Contains(request.Header.Get("Authorization")+request.URL.Path, wrongValue)
	failure := cmp.Or(r.statusOf[request.Host], r.statusOf[request.Host+request.URL.Path])
	parameters := request.URL.RawQuery + string(body)
	switch {
	case request.Host == r.deadHost: // on a connection that was already open
		panic(http.ErrAbortHandler)
	case r.probesFail && r.serveFailedProbe(rw, request):
	case failure != 0:
		rw.WriteHeader(failure)
	case r.delisted && strings.Contains(parameters, "symbol="):
		http.Error(rw, `{"code": -1121, "msg": "Invalid symbol."}`, http.StatusBadRequest)
	case r.delisted && strings.Contains(parameters, "pair="):
		fmt.Fprint(rw, `{"error": ["EQuery:Unknown asset pair"]}`)
	case unauthorized && request.Host == storeHost:
		http.Error(rw, "<Error><Code>InvalidAccessKeyId</Code></Error>", http.StatusForbidden)
	case unauthorized:
		rw.WriteHeader(http.StatusUnauthorized)
	case request.Host == strategyHost && !r.during(noStrategy):
		var asked struct{ Tick uint64 }
		check(json.Unmarshal(body, &asked))
		fmt.Fprintf(rw, `{"tick": %d, "want": %q}`, asked.Tick, r.want)
	case candlePath.MatchString(request.URL.Path):
		history := candletest.Exchange{Now: time.Now, At: func(ms int64) (candle.Candle, bool) {
			return candle.Candle{MS: ms, Open: r.price, High: r.price, Low: r.price, Close: r.price, Volume: "1"}, true
		}}
		history.ServeHTTP(rw, request)
	default:
		return r.serveFaultyKey(rw, request, body)
	}
	return true
}

// serveFaultyKey serves the requests of a key that can't trade now, or is of another account.
func (r *dependencyRun) serveFaultyKey(rw http.ResponseWriter, request *http.Request, body []byte) bool {
	switch key := cmp.Or(request.Header.Get("API-Key"), request.Header.Get("X-Mbx-Apikey")); {
	case key == otherAPIKey:
		request.Header.Set("API-Key", apiKey)
		request.Header.Set("X-Mbx-Apikey", apiKey)
		request.Body = io.NopCloser(bytes.NewReader(body))
		r.otherAccount.ServeHTTP(rw, request)
		return true
	case key == "" || !r.readOnlyKey && !r.failsOrders:
		return false
	}
	switch class, _ := classify(request, body); {
	case class == "read", class == "query":
		return false
	case r.failsOrders:
		rw.WriteHeader(http.StatusServiceUnavailable)
	case r.venue == "kraken":
		fmt.Fprint(rw, `{"error": ["EGeneral:Permission denied"]}`)
	default:
		http.Error(rw, `{"code": -2015, "msg": "Invalid API-key, IP, or permissions."}`, http.StatusUnauthorized)
	}
	return true
}

// bind is httpx.Bind. A daemon that can't use its configuration asks for the default port.
func (r *dependencyRun) bind(ctx context.Context, network, address string) (net.Listener, error) {
	if address != inboxAddress {
		address = pageAddress
	} else if r.portTaken {
		return nil, syscall.EADDRINUSE
	}
	return r.ports.bind(ctx, network, address)
}

// callDaemon sends a request to a port of the daemon. It returns nil if the daemon is down.
func (r *dependencyRun) callDaemon(method, url, body string) []byte {
	r.mu.Unlock()
	defer r.mu.Lock()
	response, _ := r.ports.call(method, url, body)
	return response
}

// warmUp lets the agent start, and buy if it is to hold a position.
func (r *dependencyRun) warmUp() {
	r.advance(10 * time.Second)
	if r.plan.fault.spec == pushedSpec && r.plan.holds() {
		r.callDaemon(http.MethodPost, inboxAddress+"/"+inboxToken, `{"want": "long"}`)
	}
	r.advance(30 * time.Second)
	r.want = core.Keep
	if r.plan.daily() && r.plan.fault.atTick { // The daemon is stopped for most of the day, to save CPU time.
		r.until[dead] = time.Now().Add(untilMidnight() - time.Minute)
		r.stop()
		r.sleep(untilMidnight() - 31*time.Second)
		r.advance(30 * time.Second)
	}
}

// advance lets time pass, and the operator reconcile.
func (r *dependencyRun) advance(d time.Duration) {
	for ; d > 0; d -= reconcileInterval {
		r.quote()
		r.sleep(reconcileInterval)
		r.operator.reconcile(r.cluster.lease)
	}
}
