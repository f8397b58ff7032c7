package simulation

import (
	"net/http"
	"slices"
	"sync"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// twinChain is a chain for a twin run, whose goroutines share no lock. The owner of a wallet uses no app.
type twinChain struct {
	app // nil
	mu  sync.Mutex
	c   *chain
}

func (w *twin) openChain() {
	writeWallet(w.dir)
	shared := &twinChain{c: newChain(w.blockTime, twinDeposit, w.price(0, dayTime()), w.network.logf)}
	w.markets = []*twinMarket{{app: shared, coin: "ETH", step: 1}}
	w.exchange = shared
}

func (t *twinChain) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.c.ServeHTTP(rw, r)
}

func (t *twinChain) quote(bid, depth fixed.Value, status string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.c.quote(bid, depth, status)
}

func (t *twinChain) books() books {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.c.books()
}

func (t *twinChain) balance(string) fixed.Value { return t.books().coins }
func (*twinChain) transfer(string, fixed.Value) {}

// chainSetUps have the file of taud init for one market. No story has a stop at an exchange.
var chainSetUps = []setUp{{story: 3}, {story: 1}, {story: 3, daily: true}, {story: 0}}

// drawChainDay returns the events of a day at an exchange, without those that only an exchange has.
func drawChainDay(seed uint64) day {
	s := chainSetUps[seed%uint64(len(chainSetUps))]
	s.venue = chainVenue
	s.file = "one"
	s.blockTime = blockTimes[seed%uint64(len(blockTimes))]
	d := day{setUp: s}
	d.drawIncidents(seed, handSale{}, nil)
	d.incidents = slices.DeleteFunc(d.incidents, func(i incident) bool {
		return slices.Contains(swapDisruptions, i.spells[0].disruption)
	})
	return d
}

func TestTwinsOnChainsLong(t *testing.T) {
	tier.Long(t)
	from, to := seedRange(t, 4)
	if *seedsFlag == "" {
		from, to = tier.Quarter(t, from, to)
	}
	for seed := from; seed < to; seed++ {
		compareChainTwins(t, seed)
	}
}

// In seed 3, sources must not show as failed long after an outage. In seed 17, the pool must not be
// blamed for a rise during one. In seed 15, a node must not show as down while a sale waits for its
// confirmations. In seed 18, a repeated request just misses the strategy's return.
func TestTwinsOnChainsThatFoundFaultsLong(t *testing.T) {
	tier.Long(t)
	for _, seed := range []uint64{3, 15, 17, 18} {
		compareChainTwins(t, seed)
	}
}

func compareChainTwins(t *testing.T, seed uint64) {
	d := drawChainDay(seed)
	w, identical := compareTwins(t, d)
	t.Logf("seed %d has %d events and the trades %v; identical: %t", seed, d.events(), w.trades, identical)
	for _, f := range w.findings {
		t.Errorf("seed %d %v: %s: %s", seed, d.setUp, f.harm, f.text)
	}
}
