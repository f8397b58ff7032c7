// The simulated servers take only X25519. Other key shares would cost a fifth of the CPU time.
//
//go:debug tlsmlkem=0
//go:debug tlsdemote256ecc=0
//go:debug x509usefallbackroots=1

package simulation

import (
	"context"
	"crypto/x509"
	"flag"
	"fmt"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
	"github.com/taudaemon/taudaemon/daemon/test/losstest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var (
	seedsFlag   = flag.String("seeds", "", "run the seeds `FROM-TO`, without TO, in place of the fixed ones")
	scriptFlag  = flag.String("script", "", "run this `script` with a trace")
	limitsFlag  = flag.Bool("limits", false, "give every seed loss limits that it can reach, not only a third")
	archiveFlag = flag.Bool("archive", false, "give every seed an archive, and lose its disk")
	freeLagFlag = flag.String("freelag", "", "free the coins of a cancelled order this `late` in every seed")
	shrinkFlag  = flag.Bool("shrink", true, "shrink a failing script")
)

// The fixed seeds are those below these numbers.
const (
	shortSeeds = 20
	longSeeds  = 340
)

// pageAddress is where the daemon listens.
const pageAddress = "127.0.0.1:8080"

func TestMain(m *testing.M) {
	if double.Asked() {
		double.Main()
	}
	// Waiting on a real socket would stop virtual time.
	httpx.Bind = func(context.Context, string, string) (net.Listener, error) { return newListener(), nil }
	roots := x509.NewCertPool()
	roots.AddCert(certificate.Leaf)
	x509.SetFallbackRoots(roots)
	runtime.GOMAXPROCS(1)     // goroutines then run in nearly the same order each time
	debug.SetGCPercent(1000)  // the heap is small
	debug.SetTraceback("all") // for the watchdog
	m.Run()
	if testing.Verbose() {
		fmt.Print(guardSummary())
	}
}

// seedRange returns the seeds of the flag, or else the first n.
func seedRange(t *testing.T, n uint64) (from, to uint64) {
	if *seedsFlag == "" {
		return 0, n
	}
	if _, err := fmt.Sscanf(*seedsFlag, "%d-%d", &from, &to); err != nil {
		t.Fatalf("-seeds: expected FROM-TO, found %q", *seedsFlag)
	}
	return from, to
}

// TestSimulation checks that the exchange's books keep every invariant under random faults. For
// example, they have no order twice.
func TestSimulation(t *testing.T) {
	from, to := seedRange(t, shortSeeds)
	runSeeds(t, from, to)
}

func TestSimulationWithMoreSeedsLong(t *testing.T) {
	tier.Long(t)
	if *seedsFlag != "" {
		t.Skip("-seeds replaces the fixed seeds")
	}
	from, to := tier.Quarter[uint64](t, shortSeeds, longSeeds)
	runSeeds(t, from, to)
}

// runSeeds reports every seed that fails, and shrinks the first for each invariant and venue.
func runSeeds(t *testing.T, from, to uint64) {
	shrunk := map[string]bool{}
	var orders, limited, atLimit, excused int
	var losses losstest.Tally
	var judged, parts, waits int
	sales := map[cause]int{}
	archives := map[string]int{}
	for seed := from; seed < to; seed++ {
		s := draw(seed)
		r := run(t, s, nil)
		orders += len(r.orders)
		parts += r.parts
		waits += r.waits
		for _, c := range r.sales {
			sales[c]++
		}
		if len(r.sales) > 0 && !s.has("signal") {
			judged++
		}
		for what := range r.archive {
			archives[what]++
		}
		if s.has("limits") {
			limited++
			atLimit += min(r.losses.AtDaily+r.losses.AtTotal, 1)
			excused += min(r.losses.Excused, 1)
			losses.Add(r.losses)
		}
		found := r.failure
		if found == nil {
			continue
		}
		if key := found.invariant + s.venue; *shrinkFlag && !shrunk[key] {
			shrunk[key] = true
			s = shrink(s, func(less script) bool {
				f := run(t, less, nil).failure
				if f == nil || f.invariant != found.invariant {
					return false
				}
				found = f
				return true
			})
		}
		t.Errorf("seed %d: %s\n%s", seed, found, s.command())
	}
	t.Logf("%d seeds, %d orders; %d sell a part, and %d buys waited for their price", to-from, orders, parts, waits)
	t.Logf("%d seeds have a sale that is judged; the causes: %v", judged, sales)
	t.Logf("%d seeds with limits, %d reach one, %d are excused: %+v", limited, atLimit, excused, losses)
	t.Logf("the seeds with %v", archives)
	if to-from >= shortSeeds && uint64(judged) < (to-from)/4 {
		t.Errorf("expected a sale that is judged in a quarter of the %d seeds, found it in %d", to-from, judged)
	}
	if limited >= 6 && atLimit < limited/3 {
		t.Errorf("expected a third of the %d seeds with limits to reach one, found %d", limited, atLimit)
	}
}

// TestRegressions runs the shrunk scripts of bugs.
func TestRegressions(t *testing.T) {
	for name, text := range map[string]string{
		"the log blocks": "kraken 5s: hold blocklog",
		"the clock is set forward while a buy is in flight": "binance 10s: " +
			"late=order/4s wait=2s clock=30s crash=clean wait=5s",
		"a halted holder restarts": "kraken 5s stop: hold wait=10s halt wait=10s crash=clean wait=20s",
		"connections go silent":    "binance 5s: hold silence",
		"the clock is corrected during a restart": "binance 5s: " +
			"hold clock=1h crash=clean noqueries=20s wait=10s clock=0s",
		"the clock is set back in a rate limit":              "binance 5s: hold limited=read wait=5s clock=-1h",
		"the operator withdraws a halt while it is recorded": "paper 5m cluster: hold diskslow=20s operator=halt",
		"the paper venue keeps its stop in a clock step":     "paper 5m stop: hold clock=-1h",

		"the clock is stepped while a tick has no quorum": "binance 5s: " +
			"hold wait=3s noquorum=20s stepback=1s slow=read wait=15s",

		"a daemon is stopped while it waits for its first quorum": "binance 5s: " +
			"hold wait=5s restart noquorum=8s wait=4s restart wait=20s",

		"a daemon is stopped while its restored ledger takes over": "kraken 5s archive: " +
			"hold storeslow=1m disklost=now wait=25s restart",

		"the report has a fallback exit that the ledger lacks": "binance 10s stop cluster approval: diskkept=2 hold",

		"restarts leave Kraken's counter fuller than its model": "kraken 5s stop signal lowtier: " +
			"hold wait=20s wait=1m want=long fall=700 release blocklog closed=40s edit=stop100 wait=1s wait=1s " +
			"closed=40s wait=10s hold slow=order wait=5s",

		"streams, faults and a blocked log hang the run": "binance 10s stop trailing cluster foreign streams: " +
			"hold wait=1s stream=denied gitops=old drop wait=10s wait=20s fall=350 usercancel killswitch=Pause " +
			"crash=clean gitops=prune wait=1s diskkept=2 drop wait=3s fall=350 wait=10s stream=late lostreply=query " +
			"pause wait=2s wait=5s wait=5s wait=1s wait=1s stream=ok stream=crossed limited=cancel wait=20s blocklog " +
			"diebefore=3 lostreply=query wait=5s lostrequest=read wait=1m",
	} {
		t.Run(name, func(t *testing.T) {
			s := must(parse(text))
			if f := run(t, s, nil).failure; f != nil {
				t.Errorf("%s\n%s", f, s.command())
			}
		})
	}
}

// TestApprovals runs scripts in which a request outlasts a fault, or an approval its request.
func TestApprovals(t *testing.T) {
	for _, text := range []string{
		"kraken 5s cluster approval: hold away=90s fall=700 wait=30s oldapproval=lease wait=20s " +
			"oldapproval=file wait=20s",
		"binance 5m approval: away=20s wait=10s crash=torn hold oldapproval=file",
		"paper 10s approval: dieafter=0 hold away=90s restart oldapproval=file wait=1m",
	} {
		s := must(parse(text))
		if f := run(t, s, nil).failure; f != nil {
			t.Errorf("%s\n%s", f, s.command())
		}
	}
}

func TestShrinkKeepsOnlyWhatFails(t *testing.T) {
	s := must(parse("kraken 5s stop foreign cluster: hold wait=1s silence rise=20 wait=5s fall=700 release"))
	got := shrink(s, func(less script) bool {
		return less.has("foreign") && slices.Contains(less.events, event{"silence", ""}) &&
			slices.Contains(less.events, event{"fall", "700"})
	})
	if want := "kraken 5s foreign: silence fall=700"; got.String() != want {
		t.Errorf("expected %q, found %q", want, got)
	}
}

func TestScript(t *testing.T) {
	if *scriptFlag == "" {
		t.Skip("needs -script")
	}
	s, err := parse(*scriptFlag)
	if err != nil {
		t.Fatal(err)
	}
	if slices.Contains(s.events, event{name: "fork"}) {
		traceFall(t, s)
	} else if f := run(t, s, os.Stdout).failure; f != nil {
		t.Error(f)
	}
}
