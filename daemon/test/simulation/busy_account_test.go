package simulation

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// addOpenOrders gives a Kraken account resting buys in another market.
func (w *world) addOpenOrders(count int) {
	for range count {
		w.exchange.(kraken).Place(krakentest.Order{Pair: "SOLUSD", Side: "buy", Volume: fixed.One, Limit: fixed.One})
	}
}

// Kraken lists all open orders of the account in one response.
func TestAgentSellsWhateverElseIsOpenOnKraken(t *testing.T) {
	type trial struct {
		count        int
		traits, then string
	}
	for _, c := range tier.Share(t, 3, []trial{
		{6000, "stop", "crash=clean wait=5s flatten wait=10s"},
		{700, "stop", "crash=clean wait=5s flatten wait=10s"},
		{6000, "stop", "crash=torn wait=5s flatten wait=45s"},
		{6000, "", "crash=torn wait=5s flatten wait=45s"},
		{6000, "stop", "usercancel crash=clean wait=5s flatten wait=45s"},
		{6000, "stop", "lostrequest=cancel flatten wait=15s"},
	}) {
		s := must(parse("kraken 1m lowtier " + c.traits + ": hold want=keep wait=12s"))
		r := runWith(t, s, traceOutput(), func(w *world) {
			w.addOpenOrders(c.count)
			for _, e := range must(parse("kraken 1m: " + c.then)).events {
				w.apply(e)
			}
			if got := w.fills(); got != "buy sell" {
				t.Errorf("%+v: expected a sale, found the fills %q", c, got)
			}
		})
		if r.failure != nil {
			t.Errorf("%+v: %s", c, r.failure)
		}
	}
}

func TestAgentSellsWhateverElseIsOpenOnKrakenLong(t *testing.T) {
	tier.Long(t)
	TestAgentSellsWhateverElseIsOpenOnKraken(t)
}

func TestNewAgentBesideManyOpenOrdersOnKrakenLong(t *testing.T) {
	tier.Long(t)
	for count, want := range map[int]string{700: "", 6000: "TooManyOpenOrders"} {
		playTrial(t, must(parseTrial("kraken ppp stay none;; tick.interval=1m")), traceOutput(), func(s *swarmWorld) {
			s.addOpenOrders(count)
			s.sleep(2 * time.Minute)
			var codes []string
			for _, p := range s.blockers().Problems {
				codes = append(codes, p.Code)
			}
			if got := strings.Join(codes, " "); got != want || s.holds() != (want == "") {
				t.Errorf("with %d open orders: expected the problem %q, and a buy only without one; found %q and %q",
					count, want, got, s.fills())
			}
		})
	}
}
