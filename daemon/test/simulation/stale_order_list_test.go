package simulation

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// staleList is an exchange whose list of open orders stays as it was when it first had a stop.
type staleList struct {
	exchange
	frozen []byte
}

func (x *staleList) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	if !strings.HasSuffix(strings.ToLower(r.URL.Path), "/openorders") {
		x.exchange.ServeHTTP(rw, r)
		return
	}
	response := httptest.NewRecorder()
	x.exchange.ServeHTTP(response, r)
	list := response.Body.Bytes()
	if x.frozen == nil && strings.Contains(string(list), core.OrderIDMark) {
		x.frozen = list
	}
	if x.frozen != nil {
		list = x.frozen
	}
	_, _ = rw.Write(list) // The daemon may have given up.
}

// Binance has listed cancelled orders as open for minutes (ccxt issue 8507).
func TestCancelledStopThatStaysListedPreventsNoBuy(t *testing.T) {
	for _, venue := range []string{"kraken", "binance"} {
		for _, restart := range []string{"", "restart"} {
			// The torn tail makes the daemon list its orders while the stop rests.
			s := must(parse(venue + " 5s stop: hold wait=5s crash=torn wait=40s want=flat wait=90s " + restart +
				" want=long wait=1m"))
			var stale *staleList
			prepare := func(w *world) {
				stale = &staleList{exchange: w.exchange}
				w.exchange = stale
			}
			r := runPrepared(t, s, s.command(), traceOutput(), prepare, func(w *world) {
				if got := w.fills(); got != "buy sell buy" || stale.frozen == nil {
					t.Errorf("%s: expected a stale list and a second buy, found %q and the fills %q",
						s, stale.frozen, got)
				}
			})
			if r.failure != nil {
				t.Errorf("%s: %s", s, r.failure)
			}
		}
	}
}
