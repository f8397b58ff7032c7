package simulation

import (
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var longLeaseFlag = flag.Bool("longlease", false, "run every seed in a cluster, with a Lease of five minutes")

const (
	// longLeaseEvery is how many seeds in a cluster there are for each one with a long Lease.
	longLeaseEvery = 7
	// lastStretch is the end of a Lease, in which the daemon keeps its exchange stop.
	lastStretch = 10 * time.Second
)

// addLongLease gives a script a Lease of five minutes. It adds an outage of the API server, in which
// the price jumps past the exchange stop's floor, and more than exitTime passes.
func (s *script) addLongLease(r *rand.Rand) {
	s.traits = append(s.traits, "longlease")
	s.events = slices.Insert(s.events, 1+r.IntN(len(s.events)),
		event{name: "hold"},
		event{string(noAPI), pick(r, "3m", "4m", "6m")},
		event{"wait", pick(r, "25s", "1m")},
		event{"fall", "700"},
		event{"wait", "100s"})
}

// longerTakeover returns how much longer than 35 s a new pod waits for the Lease.
func (s *script) longerTakeover() time.Duration {
	if s.has("longlease") {
		return 297 * time.Second
	}
	return 0
}

// lacksLease reports whether the running process may not sell because of the Lease, through no fault
// of its own. exitTime allows for the last 35 s of a takeover.
func (w *world) lacksLease() bool {
	c := w.cluster
	if w.during(noAPI) {
		return c.leader != w.process || time.Until(c.expires) <= lastStretch
	}
	holder := c.lease.Spec.HolderIdentity
	contested := holder != nil && *holder != "" && !strings.HasPrefix(*holder, w.podUID+"/")
	return contested && min(time.Since(w.process.started), time.Since(w.until[noAPI])) < w.longerTakeover()
}

// fills lists the orders that were filled, each as "buy", "sell" or "stop".
func (w *world) fills() string {
	var all []string
	for _, o := range w.exchange.books().orders {
		switch {
		case o.total.Qty == 0:
		case o.stop:
			all = append(all, "stop")
		default:
			all = append(all, string(o.side))
		}
	}
	return strings.Join(all, " ")
}

// awaitRenewal returns just after the next renewal, so that a test knows when the Lease ends.
func (w *world) awaitRenewal() {
	before := w.cluster.expires
	w.await(time.Minute, func() bool { return w.cluster.expires.After(before) })
}

// TestDaemonSellsForAsLongAsItsLeaseLasts begins with a position of 200 USD, which the strategy keeps.
// A fall of 6 % jumps past the exchange stop's floor, so that only the daemon can sell.
func TestDaemonSellsForAsLongAsItsLeaseLasts(t *testing.T) {
	type outcome struct {
		Fills string
		Stops int
	}
	const (
		jump    = " fall=600 wait=25s"
		webhook = 10100 * time.Millisecond
	)
	sold := outcome{"buy sell", 0}
	kept := outcome{"buy", 1}
	for name, c := range map[string]struct {
		traits     string
		writeDelay time.Duration
		events     string
		want       outcome
	}{
		"four minutes into an outage":  {"longlease", 0, "noapi=1h wait=4m" + jump, sold},
		"with an archive":              {"longlease archive", 0, "noapi=1h wait=4m" + jump, sold},
		"before the last 10 s":         {"longlease", 0, "noapi=1h wait=282s" + jump, sold},
		"in the last 10 s":             {"longlease", 0, "noapi=1h wait=290s" + jump, kept},
		"after the Lease":              {"", 0, "noapi=1h wait=40s" + jump, kept},
		"a fall to the exchange stop":  {"", 0, "noapi=1h wait=40s fall=400 wait=5s", outcome{"buy stop", 0}},
		"a slow webhook":               {"", webhook, "wait=2m" + jump, sold},
		"a slow webhook and a crash":   {"", webhook, "wait=20s crash=clean wait=1m" + jump, sold},
		"no fall":                      {"longlease", 0, "noapi=320s wait=6m", kept},
		"no fall under a slow webhook": {"", webhook, "wait=2m", kept},
	} {
		for _, venue := range []string{"kraken", "binance"} {
			if !tier.Runs(t, venue == "kraken" && c.traits == "") {
				continue
			}
			var got outcome
			setup := venue + " 5s cluster stop foreign " + c.traits + ": "
			r := runWith(t, must(parse(setup+"hold want=keep wait=15s")), nil, func(w *world) {
				w.awaitRenewal()
				w.cluster.writeDelay = c.writeDelay
				for _, e := range must(parse(setup + c.events)).events {
					w.apply(e)
				}
				got = outcome{w.fills(), len(w.exchange.books().open())}
			})
			if diff := cmp.Diff(c.want, got); diff != "" || r.failure != nil {
				t.Errorf("%s, %s: failure %v (-want +got):\n%s", name, venue, r.failure, diff)
			}
		}
	}
}

func TestDaemonSellsForAsLongAsItsLeaseLastsLong(t *testing.T) {
	tier.Long(t)
	TestDaemonSellsForAsLongAsItsLeaseLasts(t)
}

// TestHolderRetakesItsLeaseSoonAfterAnOutage: a flat daemon backs off, but a holder can't sell until it
// has its Lease again. One attempt takes up to 6 s.
func TestHolderRetakesItsLeaseSoonAfterAnOutage(t *testing.T) {
	for _, events := range []string{"noapi=60s", "noapi=67s", "noapi=63s crash=clean", "noapi=70s crash=clean"} {
		const setup = "kraken 5s cluster stop: "
		var delay time.Duration
		r := runWith(t, must(parse(setup+"hold want=keep wait=15s")), nil, func(w *world) {
			w.awaitRenewal()
			for _, e := range must(parse(setup + events)).events {
				w.apply(e)
			}
			w.pass(time.Until(w.until[noAPI]))
			w.awaitRenewal()
			delay = time.Since(w.until[noAPI])
		})
		if delay > 7*time.Second || r.failure != nil {
			t.Errorf("%s: expected the Lease within 7s of the outage's end, found %v and %v", events, delay, r.failure)
		}
	}
}

// TestOverdueRenewalBlocksBuys holds up only writes, because an unreadable RiskPolicy blocks buys too.
func TestOverdueRenewalBlocksBuys(t *testing.T) {
	var got []string
	runWith(t, must(parse("kraken 5s cluster stop longlease: want=flat wait=15s")), nil, func(w *world) {
		w.cluster.writeDelay = time.Hour
		w.pass(21 * time.Second)
		w.want = core.Long
		w.pass(time.Minute)
		got = append(got, w.fills())
		w.cluster.writeDelay = 0
		w.pass(30 * time.Second)
		got = append(got, w.fills())
	})
	if diff := cmp.Diff([]string{"", "buy"}, got); diff != "" {
		t.Errorf("fills before and after the next renewal (-want +got):\n%s", diff)
	}
}

// TestSuccessorBooksASaleThatWasMadeWhileItWaitedLong cuts the original off from the API server for
// seven minutes. The price jumps after four.
func TestSuccessorBooksASaleThatWasMadeWhileItWaitedLong(t *testing.T) {
	tier.Long(t)
	type outcome struct {
		FillsOfTheOriginal, Fills, Report string
		// Handovers counts the acquisitions of the Lease after the original has returned.
		Handovers int32
	}
	for trait, want := range map[string]outcome{
		"archive": {"buy sell", "buy sell", "standby Running, flat", 0},
		"":        {"buy sell", "buy sell", "standby Running, paused, flat", 0},
	} {
		for _, venue := range []string{"kraken", "binance"} {
			var got outcome
			text := venue + " 5s cluster stop foreign longlease " + trait + ": hold want=keep wait=15s noapi=7m"
			runWith(t, must(parse(text)), nil, func(w *world) {
				w.finished = true
				defer w.startStandby(nil)()
				w.sleep(4 * time.Minute)
				w.drop(600)
				w.sleep(20 * time.Second)
				got.FillsOfTheOriginal = w.fills()
				w.sleep(time.Until(w.until[noAPI]))
				epoch := *w.cluster.lease.Spec.LeaseTransitions
				w.sleep(6 * time.Minute) // longer than the original would wait for a silent Lease
				got.Fills = w.fills()
				got.Report = w.reported()
				got.Handovers = *w.cluster.lease.Spec.LeaseTransitions - epoch
			})
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s (-want +got):\n%s", text, diff)
			}
		}
	}
}
