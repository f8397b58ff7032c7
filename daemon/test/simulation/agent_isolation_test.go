package simulation

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/sys/task"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	threeSiblings = `apiVersion: v1
kind: List
items:
- &agent
  apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata: {name: btc}
  spec: &spec
    market: BTC/USD
    tick: {interval: 10s}
    oracle: {sources: [{name: one, http: {url: "http://localhost/price", price: $.p}}]}
    economics: {capital: "1000", tradeQuantity: "1"}
    risk: {stopLossBps: 300, stopCheckInterval: 2s}
    strategy: {http: {url: "http://localhost/strategy"}}
    notifications:
      receivers: [{format: JSON, url: "http://localhost/notify"}]
      heartbeat: {url: "http://localhost/beat"}
- {<<: *agent, metadata: {name: sol}, spec: {<<: *spec, market: SOL/USD}}
- {<<: *agent, metadata: {name: ada}, spec: {<<: *spec, market: ADA/USD}}
`
	fourSiblings = threeSiblings + "- {<<: *agent, metadata: {name: eth}, spec: {<<: *spec, market: ETH/USD}}\n"
)

// siblings is a process with four paper agents, as their owner sees it. Faults hit only eth.
type siblings struct {
	dir  string
	stop func() error
	// over is closed at the end of the test.
	over chan struct{}

	mu    sync.Mutex
	price int
	beats int
	// heard has "AGENT EVENT REASON" of each notification.
	heard []string
	// eth's next write panics, or its next tick hangs.
	panics, hangs bool
	// supervisor is that of eth's latest run.
	supervisor task.Handler
}

func (s *siblings) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var body struct {
		notify.Notification
		Tick uint64
		Time any `json:"time"`
	}
	_ = json.NewDecoder(r.Body).Decode(&body) // Some requests have none.
	s.mu.Lock()
	defer s.mu.Unlock()
	switch r.URL.Path {
	case "/price":
		fmt.Fprintf(w, `{"p": %d}`, s.price)
	case "/strategy":
		fmt.Fprintf(w, `{"tick": %d, "want": "long"}`, body.Tick)
	case "/beat":
		s.beats++
	case "/notify":
		s.heard = append(s.heard, fmt.Sprint(body.Agent, " ", body.Event, " ", body.Reason))
	}
}

func (s *siblings) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// heardOf returns the agents that have sent a notification such as "sold StopLoss".
func (s *siblings) heardOf(what string) string {
	var names []string
	s.locked(func() {
		for _, line := range s.heard {
			if name, rest, _ := strings.Cut(line, " "); strings.HasPrefix(rest, what) {
				names = append(names, name)
			}
		}
	})
	slices.Sort(names)
	return strings.Join(names, " ")
}

func (s *siblings) ethDir() string { return filepath.Join(s.dir, "data", "eth", "paper-ETH-USD") }

func (s *siblings) start(text string) {
	file := filepath.Join(s.dir, "agent.yaml")
	check(os.WriteFile(file, []byte(text), 0o600))
	options := agent.Options{
		Manifest: file,
		Warnings: func(ctx context.Context, setup *agent.Setup) []string {
			if setup.Config.Name == "eth" {
				s.locked(func() { s.supervisor = task.Supervisor(ctx) })
			}
			return nil
		},
		Lease: func(func(string) string) (lease.API, string, error) { return nil, "", nil },
		Host: agent.Host{
			Log:        io.Discard,
			WrapLedger: func(l loop.Ledger) loop.Ledger { return &siblingLedger{Ledger: l, of: s} },
			Clock: &loop.Clock{
				Wall: time.Now,
				Boot: func() time.Duration { return time.Duration(time.Now().UnixNano()) },
			},
		},
	}
	ctx, cancel := context.WithCancel(context.Background())
	machine := config.Machine{Listen: pageAddress, SegmentBytes: segmentBytes}
	run := task.Async(func() error { return portfolio.Run(ctx, machine, options) })
	s.stop = func() error {
		cancel()
		return run.Wait()
	}
}

func (s *siblings) restart(text string) {
	check(s.stop())
	s.start(text)
}

// siblingLedger runs the faults of eth's ledger.
type siblingLedger struct {
	loop.Ledger
	of    *siblings
	isEth bool
}

func (*siblingLedger) Space() (ledger.Space, error) { return ledger.Space{}, nil }

func (l *siblingLedger) Commit(kind ledger.Kind, ms int64, epoch uint64, body []byte) (ledger.Receipt, error) {
	l.of.locked(func() {
		l.isEth = l.isEth || strings.Contains(string(body), `"name":"eth"`)
		if l.isEth && l.of.panics {
			l.of.panics = false
			panic("test")
		}
	})
	return l.Ledger.Commit(kind, ms, epoch, body)
}

// SealError is the call that hangs, because a write has a timeout.
func (l *siblingLedger) SealError() error {
	hangs := false
	l.of.locked(func() { hangs = l.isEth && l.of.hangs })
	if hangs {
		<-l.of.over
	}
	return nil
}

func TestOneAgentsFaultLeavesTheOthersTheirGuard(t *testing.T) {
	const all = "ada btc eth sol"
	const others = "ada btc sol"
	t.Setenv(lease.EnvPodUID, "")
	for _, c := range []struct {
		name  string
		fault func(*siblings)
		// The price falls this long after the fault.
		after time.Duration
		// told is what the owner hears of eth, and sold are the agents that sell in the fall.
		told, sold string
		// beats is the number of heartbeats in the 30 s after the fall.
		beats int
	}{
		{"none", func(*siblings) {}, 0, "bought", all, 1},
		{"a halt", func(s *siblings) {
			must(command.Submit(s.ethDir(), command.Request{Control: controlcmd.Halt, Argument: "test"}))
		}, 10 * time.Second, "halted HaltOrdered", others, 0},
		{"a panic in a tick", func(s *siblings) {
			s.locked(func() { s.panics = true })
		}, 22 * time.Second, "halted Panicked", all, 1},
		{"a panic in the background", func(s *siblings) {
			s.locked(func() { task.Go(s.supervisor, func() { panic("test") }) })
		}, 12 * time.Second, "halted Panicked", all, 1},
		{"a hang", func(s *siblings) {
			s.locked(func() { s.hangs = true })
		}, 80 * time.Second, "problem Hung", others, 0},
		{"a damaged ledger", func(s *siblings) {
			check(s.stop())
			for _, file := range must(filepath.Glob(filepath.Join(s.ethDir(), "ledger", "*.log"))) {
				text := must(os.ReadFile(file))
				check(os.WriteFile(file, []byte(strings.Replace(string(text), `"tick":1,`, `"tick":7,`, 1)), 0o600))
			}
			s.start(fourSiblings)
		}, 5 * time.Second, "halted LedgerDamaged", others, 0},
		{"a removed market", func(s *siblings) { s.restart(threeSiblings) }, 5 * time.Second, "stopped", all, 1},
		{"a renamed agent", func(s *siblings) {
			s.restart(strings.Replace(fourSiblings, "name: eth", "name: ether", 1))
		}, 5 * time.Second, "stopped", all, 0},
		{"a mistyped Secret, twice", func(s *siblings) {
			mistyped := strings.Replace(fourSiblings, `"http://localhost/price"`,
				`"https://localhost/price", headers: {A: $(token)}, secretRef: {name: typo}`, 1)
			s.restart(mistyped)
			time.Sleep(5 * time.Second)
			s.restart(mistyped)
		}, 15 * time.Second, "stopped", all, 1},
		{"an invalid file", func(s *siblings) { s.restart("items: [") }, 5 * time.Second, "stopped", all, 0},
	} {
		if !tier.Runs(t, c.name == "a panic in a tick") {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			withSiblings(t, fourSiblings, all, func(t *testing.T, s *siblings) {
				c.fault(s)
				time.Sleep(c.after)
				if sold := s.heardOf("sold"); sold != "" {
					t.Errorf("want no sale before the fall, got those of %q", sold)
				}
				s.locked(func() {
					s.price = 96
					s.beats = 0
				})
				time.Sleep(8 * time.Second)
				if !strings.Contains(s.heardOf(c.told), "eth") || s.heardOf("sold") != c.sold {
					s.locked(func() { t.Errorf("want eth %s and sales of %q, got %q", c.told, c.sold, s.heard) })
				}
				time.Sleep(22 * time.Second)
				s.locked(func() {
					if s.beats != c.beats {
						t.Errorf("want %d heartbeats, got %d", c.beats, s.beats)
					}
				})
			})
		})
	}
}

func TestOneAgentsFaultLeavesTheOthersTheirGuardLong(t *testing.T) {
	tier.Long(t)
	TestOneAgentsFaultLeavesTheOthersTheirGuard(t)
}

// withSiblings calls test on virtual time, once the named agents of a file hold a position.
func withSiblings(t *testing.T, file, names string, test func(*testing.T, *siblings)) {
	runtime.GC() // see runWith
	runtime.GC()
	synctest.Test(t, func(t *testing.T) {
		s := &siblings{dir: t.TempDir(), price: 100, over: make(chan struct{})}
		listener := newListener()
		server := &http.Server{Handler: s}
		go server.Serve(listener) // it ends with Close
		httpx.Dial = func(context.Context, string, string) (net.Conn, error) {
			ours, theirs := net.Pipe()
			listener.accepted <- theirs
			return ours, nil
		}
		s.start(file)
		time.Sleep(15 * time.Second)
		if bought := s.heardOf("bought"); bought != names {
			t.Errorf("want buys of %q, got those of %q, and %v", names, bought, s.stop())
		} else {
			test(t, s)
		}
		_ = s.stop() // An agent that hangs is an error.
		close(s.over)
		time.Sleep(gracePeriod)
		check(server.Close())
		time.Sleep(time.Hour) // for idle connections
	})
}
