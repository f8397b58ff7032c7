package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// binaryAgent runs taud as a process, on the real clock, with the double as its Tau binary. Its
// strategy always wants a position.
type binaryAgent struct {
	t   *testing.T
	dir string
	// flags are those of taud run and taud check.
	flags []string
	price atomic.Int64
}

// newBinaryAgent configures an agent whose tick deadline equals its interval. more is merged into
// its spec.
func newBinaryAgent(t *testing.T, runs string, intervalMS int, more string) *binaryAgent {
	t.Helper()
	a := &binaryAgent{t: t, dir: t.TempDir()}
	a.flags = []string{"--admitted", "--config", a.path("agent.yaml"), "--tau-bin", a.path("tau")}
	long := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var q struct{ Tick uint64 }
		_ = json.NewDecoder(r.Body).Decode(&q) // taud rejects the answer if the tick is wrong
		fmt.Fprintf(w, `{"tick":%d,"want":"long"}`, q.Tick)
	}))
	t.Cleanup(long.Close)
	a.price.Store(2000)
	feed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"p":"%d"}`, a.price.Load())
	}))
	t.Cleanup(feed.Close)
	put(t, a.dir, "agent.yaml",
		configtest.Admitted(fmt.Sprintf(`engine: {type: Both, tau: {image: tau, runs: %s, path: /bin/sh}}
tick: {interval: %dms, deadline: %[2]dms}
economics: {tradeQuantity: "1"}
strategy: {http: {url: %q}}
oracle: {maxAge: 1.5s, sources: [{name: feed, http: {url: %q, price: $.p}}]}
risk: {cooldownTicks: 0}
quarantine: {clearTicks: 2}
logLevel: debug
`, runs, intervalMS, long.URL, feed.URL), more))
	a.install()
	return a
}

func (a *binaryAgent) path(name string) string { return filepath.Join(a.dir, name) }

func (a *binaryAgent) must(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

// install builds the double. This test program can't serve as one: it does not start when confined.
func (a *binaryAgent) install() {
	tier.Build(a.t, a.path("built"), "../../test/faketau")
	a.must(os.Rename(a.path("built"), a.path("tau")))
}

// run runs taud until done accepts the ticks of this run. It returns those ticks and the log.
func (a *binaryAgent) run(what string, done func([]core.Tick) bool, env ...string) ([]core.Tick, string) {
	a.t.Helper()
	before := len(recordsOf[core.Tick](a, ledger.KindTick))
	ticks := func() []core.Tick { return recordsOf[core.Tick](a, ledger.KindTick)[before:] }
	c := taud(a.t, append([]string{"run"}, a.flags...)...)
	c.Env = append(c.Env, env...)
	var log strings.Builder
	c.Stdout = &log
	c.Stderr = &log
	a.must(c.Start())
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	waitFor(a.t, what, func() bool { return len(ended) > 0 || done(ticks()) })
	_ = c.Process.Signal(os.Interrupt) // it may have ended
	if err := <-ended; err != nil {
		a.t.Fatalf("%s: %v\n%s", what, err, &log)
	}
	return ticks(), log.String()
}

// recordsOf returns the bodies of the complete records of one kind.
func recordsOf[T any](a *binaryAgent, kind ledger.Kind) (all []T) {
	for rec, err := range ledger.Scan(ledgerOf(a.t, a.path("")), 0) {
		if err != nil {
			break
		}
		if rec.Kind == kind {
			var body T
			a.must(json.Unmarshal(rec.Body(), &body))
			all = append(all, body)
		}
	}
	return all
}

func (a *binaryAgent) replays() {
	a.t.Helper()
	if code, out, stderr := exited(a.t, taud(a.t, "replay", ledgerOf(a.t, a.path("")))); code != 0 {
		a.t.Errorf("replay: exit %d: %s %s", code, out, stderr)
	}
}

func holding(ticks []core.Tick) bool {
	return len(ticks) > 0 && ticks[len(ticks)-1].Position > 0 && ticks[len(ticks)-1].Exit == ""
}

func atLeast(n int) func([]core.Tick) bool {
	return func(ticks []core.Tick) bool { return len(ticks) >= n }
}

// onlyTau makes the binary's failure an anomaly.
const onlyTau = "engine: {type: Tau}\n"

// anomalous reports whether the tick's first anomaly is NoVerdict, with this cause.
func anomalous(k core.Tick, cause string) bool {
	return len(k.Anomalies) > 0 && k.Anomalies[0].Code == core.NoVerdict &&
		strings.Contains(k.Anomalies[0].Detail, cause)
}

func flat(ticks []core.Tick) bool { return len(ticks) > 0 && ticks[len(ticks)-1].Position == 0 }

// starting reports whether the binary's first start was still under way at this tick.
func starting(k core.Tick) bool {
	return slices.Contains(k.Obs.Blocks, core.Block{Code: reason.EngineStarting})
}

// The binary may take two minutes to start, and no tick has seen that start fail.
func TestExitsDoNotWaitForABinaryThatIsFrozenAtItsStartLong(t *testing.T) {
	tier.Long(t)
	for name, exit := range map[string]func(*binaryAgent){
		"flatten": func(a *binaryAgent) {
			if code, out, stderr := exited(a.t, taud(a.t, "flatten", "--data-dir", a.path("data"))); code != 0 {
				a.t.Errorf("flatten: exit %d: %s %s", code, out, stderr)
			}
		},
		"stop-loss": func(a *binaryAgent) { a.price.Store(1960) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newBinaryAgent(t, "Kernel", 1000, "risk: {stopLossBps: 100}")
			a.run("a position", holding)
			a.flags = append(a.flags, "--tau-start-deadline", "2m")
			once := sync.OnceFunc(func() { exit(a) })
			ticks, log := a.run("a sale", func(ticks []core.Tick) bool {
				if len(ticks) > 0 {
					once()
				}
				return flat(ticks)
			}, "TAU_DOUBLE_FAULT=never-start")
			if !holding(ticks[:1]) || !starting(ticks[0]) || !starting(ticks[len(ticks)-1]) {
				t.Errorf("want a position that is kept and then sold, all while the binary starts, got\n%s", log)
			}
			a.replays()
		})
	}
}

// On the real clock, a hung binary must not make the tick miss its deadline, which would sell.
func TestWithBothAKilledOrHungBinaryKeepsThePositionLong(t *testing.T) {
	tier.Long(t)
	for _, fault := range []double.Fault{double.Die, double.Hang} {
		t.Run(string(fault), func(t *testing.T) {
			t.Parallel()
			a := newBinaryAgent(t, "Kernel", 2000, "")
			a.run("a position", holding)
			failed := func(k core.Tick) bool { return len(k.Obs.Blocks) > 0 && !starting(k) }
			ticks, log := a.run("the binary's return", func(ticks []core.Tick) bool {
				return slices.ContainsFunc(ticks, failed) && len(ticks[len(ticks)-1].Obs.Blocks) == 0
			}, "TAU_DOUBLE_FAULT="+string(fault)+"@2") // each process fails in its third tick
			if slices.ContainsFunc(ticks, func(k core.Tick) bool {
				return !k.Healthy || k.Act != nil || k.Position == 0
			}) {
				t.Errorf("want no anomaly and no sell, got\n%s", log)
			}
			a.replays()
		})
	}
}

// The only tick after the kill is that of the command pause.
func TestBinaryThatIsKilledBetweenHourlyTicksIsBackForTheNextLong(t *testing.T) {
	tier.Long(t)
	a := newBinaryAgent(t, "Kernel", 1000, onlyTau)
	a.run("a position", holding)
	manifest, err := os.ReadFile(a.path("agent.yaml"))
	a.must(err)
	hourly := regexp.MustCompile(`(interval\W+)1000ms`).ReplaceAllString(string(manifest), "${1}1h")
	put(t, a.dir, "agent.yaml", hourly)
	killed := 0
	ticks, log := a.run("a tick after the kill", func(ticks []core.Tick) bool {
		if killed == 0 && holding(ticks) && !starting(ticks[len(ticks)-1]) {
			killed = len(ticks)
			a.killBinary()
			a.command("pause")
		}
		return killed > 0 && len(ticks) > killed
	}, "TAU_DOUBLE_START=1s")
	if last := ticks[len(ticks)-1]; !holding(ticks) || !last.Healthy {
		t.Errorf("want a healthy tick that keeps the position, got\n%s", log)
	}
	a.replays()
}

// command runs a command of taud for the running agent, and returns its output.
func (a *binaryAgent) command(args ...string) string {
	_, out, stderr := exited(a.t, taud(a.t, append(args, "--data-dir", a.path("data"))...))
	return out + stderr
}

// killBinary kills the binary's process, and waits until the status has shown its failure and its return.
func (a *binaryAgent) killBinary() {
	programs, _ := filepath.Glob("/proc/[0-9]*/exe")
	for _, link := range programs {
		if program, _ := os.Readlink(link); program == a.path("tau") {
			pid, err := strconv.Atoi(filepath.Base(filepath.Dir(link)))
			a.must(errors.Join(err, syscall.Kill(pid, syscall.SIGKILL)))
		}
	}
	failing := func() bool { return strings.Contains(a.command("status"), "the binary was killed") }
	waitFor(a.t, "the failure in the status", failing)
	waitFor(a.t, "the binary's return", func() bool { return !failing() })
}

func TestBinaryThatAlwaysHangsTrapsNoPositionLong(t *testing.T) {
	tier.Long(t)
	for name, agent := range map[string]func(*testing.T) *binaryAgent{
		"paper": func(t *testing.T) *binaryAgent { return newBinaryAgent(t, "Kernel", 1000, onlyTau) },
		"kraken": func(t *testing.T) *binaryAgent {
			value := fixed.MustParse
			exchange := krakentest.New(krakentest.Options{
				Key:          apiKey,
				Secret:       apiSecret,
				Pair:         "XETHZUSD",
				Base:         "XETH",
				Quote:        "ZUSD",
				LotDecimals:  8,
				PairDecimals: 2,
				FeeBps:       26,
				Balances:     map[string]fixed.Value{"XETH": 0, "ZUSD": value("100000")},
			})
			exchange.SetBook([]krakentest.Level{{Price: value("1999"), Qty: value("50")}},
				[]krakentest.Level{{Price: value("2001"), Qty: value("50")}})
			server := httptest.NewServer(exchange)
			t.Cleanup(server.Close)
			a := newBinaryAgent(t, "Kernel", 5000, onlyTau+fmt.Sprintf(krakenVenue, server.URL))
			put(t, secretOf(a.dir), credential.APIKey, apiKey)
			put(t, secretOf(a.dir), credential.PrivateKey, apiSecret)
			put(t, secretOf(a.dir), credential.AllowedHosts, "127.0.0.1")
			return a
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := agent(t)
			a.run("a position", holding)
			ticks, log := a.run("a sale", flat, "TAU_DOUBLE_FAULT=hang@0")
			if ticks[0].Position == 0 || !anomalous(ticks[len(ticks)-1], "found none") {
				t.Errorf("want a position that is sold for lack of a verdict, got\n%s", log)
			}
			a.replays()
		})
	}
}

func TestTenRestartsKeepThePositionLong(t *testing.T) {
	tier.Long(t)
	a := newBinaryAgent(t, "Kernel", 1000, "")
	a.run("a position", holding)
	for restart := range 10 {
		ticks, log := a.run("a tick of the binary", func(ticks []core.Tick) bool {
			return len(ticks) > 0 && !starting(ticks[len(ticks)-1])
		}, "TAU_DOUBLE_START=300ms")
		if slices.ContainsFunc(ticks, func(k core.Tick) bool {
			return k.Quarantine.Active || k.Act != nil || k.Position == 0
		}) {
			t.Fatalf("restart %d: want no quarantine and no sell, got\n%s", restart, log)
		}
		if n := strings.Count(log, "tau: process started"); n != 1 {
			t.Fatalf("restart %d: want one process, got %d\n%s", restart, n, log)
		}
	}
}

func TestAgentWhoseEngineDoesNotStartSellsAndBuysNothingLong(t *testing.T) {
	tier.Long(t)
	for fault, cause := range map[double.Fault]string{
		double.Crash: "the binary died", double.NeverStart: "more CPU", double.NoVersion: "--version",
	} {
		t.Run(string(fault), func(t *testing.T) {
			t.Parallel()
			a := newBinaryAgent(t, "Kernel", 1000, onlyTau)
			a.run("a position", holding)
			if fault != double.Crash {
				a.flags = append(a.flags, "--tau-start-deadline", "1s")
			}
			ticks, log := a.run("a sale", flat, "TAU_DOUBLE_FAULT="+string(fault))
			if last := ticks[len(ticks)-1]; ticks[0].Position == 0 || last.Act != nil || !anomalous(last, cause) {
				t.Errorf("want a sell, no buy, and the cause %q, got\n%s", cause, log)
			}
			a.replays()
		})
	}
}

func TestAgentTradesOnceItsMissingBinaryIsInstalledLong(t *testing.T) {
	tier.Long(t)
	a := newBinaryAgent(t, "All", 1000, "")
	a.must(os.Remove(a.path("tau")))
	code, _, stderr := exited(t, taud(t, append([]string{"check"}, a.flags...)...))
	if code != 2 || !strings.Contains(stderr, a.path("tau")) {
		t.Errorf("check: want exit 2 and the binary's path, got exit %d: %s", code, stderr)
	}
	installed := false
	ticks, _ := a.run("a position", func(ticks []core.Tick) bool {
		if len(ticks) > 1 && !installed {
			installed = true
			a.install()
		}
		return holding(ticks)
	})
	b := ticks[1].Obs.Blocks
	if len(b) != 1 || strings.Count(b[0].Detail, a.path("tau")) != 1 || ticks[1].Quarantine.Active {
		t.Errorf("want no quarantine, and a block that names the binary once, got %+v", b)
	}
	boots := recordsOf[core.Boot](a, ledger.KindBoot)
	if len(boots) != 2 {
		t.Fatalf("want a second boot record when the binary runs, got %d", len(boots))
	}
	before := boots[0]
	after := boots[1]
	if !strings.HasPrefix(before.Engine, "embedded") || before.Binary != "" ||
		!strings.Contains(after.Engine, double.Version) || after.Binary == "" {
		t.Errorf("want the embedded engine and then the binary, got %q %q and %q %q",
			before.Engine, before.Binary, after.Engine, after.Binary)
	}
	a.replays()
}

func TestBinaryMissingFromItsImageIsReportedByTheResourcesFieldsLong(t *testing.T) {
	tier.Long(t)
	a := newBinaryAgent(t, "All", 1000, onlyTau)
	a.flags = []string{"--admitted", "--config", a.path("agent.yaml"), "--tau-root", a.dir}
	ticks, _ := a.run("two ticks", atLeast(2))
	want := "the Tau image has no file /bin/sh; set spec.engine.tau.path"
	if !anomalous(ticks[1], want) {
		t.Errorf("want %q, got %+v", want, ticks[1].Anomalies)
	}
}
