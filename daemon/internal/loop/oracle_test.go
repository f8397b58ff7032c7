package loop_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// feed is the server of one source. It serves a price with its publish time, by the agent's clock.
type feed struct {
	mu    sync.Mutex
	nowMS int64
	feedState
}

type feedState struct {
	price    string
	oldMS    int64 // how old the publish time is
	frozenMS int64 // the publish time, if it does not advance
	aheadMS  int64 // by how much the server's clock is ahead of ours
	status   int   // 200 if 0
}

func (f *feed) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	w.Header().Set("Date", time.UnixMilli(f.nowMS+f.aheadMS).UTC().Format(http.TimeFormat))
	if f.status != 0 {
		w.WriteHeader(f.status)
		return
	}
	published := f.nowMS - f.oldMS
	if f.frozenMS != 0 {
		published = f.frozenMS
	}
	fmt.Fprintf(w, `{"price":"%s","time":%d}`, f.price, published)
}

func (f *feed) set(s feedState, nowMS int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.feedState = s
	f.nowMS = nowMS
}

// oracleAgent is an agent over three real http sources, each with a server of its own. Before every
// tick the test tells the servers the time and, by state, what to answer.
func oracleAgent(t *testing.T, limits string) (r *agenttest.Agent, state *[3]feedState) {
	r = agenttest.New(t)
	r.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	state = &[3]feedState{}
	var feeds [3]*feed
	var sources strings.Builder
	for i := range feeds {
		feeds[i] = &feed{}
		state[i].price = "100"
		server := httptest.NewServer(feeds[i])
		t.Cleanup(server.Close)
		fmt.Fprintf(&sources, "{name: s%d, http: {url: '%s', price: $.price, time: $.time}},", i, server.URL)
	}
	r.Spec += "oracle: {" + limits + ", sources: [" + sources.String() + "]}\n"
	c := configtest.New(t, r.Machine, r.Spec)
	made, err := oracle.New(c.Oracle.Sources)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Must(oracle.Close(made)) })
	r.Sources = func(ctx context.Context, tick uint64, ms int64) []guard.Quote {
		for i, f := range feeds {
			f.set(state[i], ms)
		}
		return oracle.Gather(ctx, made, tick, ms)
	}
	r.Start()
	go r.Server.Serve(t.Context())
	return r, state
}

// lastTick returns the record of the last tick.
func lastTick(r *agenttest.Agent) core.Tick {
	r.T.Helper()
	all := r.Ticks()
	return all[len(all)-1]
}

type sourceView struct {
	Name, Why string
	OK        bool
}

// sourceStatus returns the sources as /statusz shows them.
func sourceStatus(r *agenttest.Agent) []sourceView {
	r.T.Helper()
	response, err := http.Get("http://" + r.Server.Addr().String() + "/statusz")
	r.Must(err)
	defer response.Body.Close()
	var status struct{ Sources []sourceView }
	r.Must(json.NewDecoder(response.Body).Decode(&status))
	return status.Sources
}

// enter ticks until one unit is held.
func enter(r *agenttest.Agent) {
	r.T.Helper()
	for range 20 {
		r.Tick(1)
		if r.State().Position.Qty == fixed.One {
			return
		}
	}
	r.T.Fatalf("nothing was bought in twenty ticks: %+v", lastTick(r))
}

// TestEachFaultOfTheOracle breaks real sources behind a running loop. While a position is held, the
// exit is ordered at the first tick without a quorum. While nothing is held, the entry is only
// blocked. When the sources are well again, the agent trades again.
func TestEachFaultOfTheOracle(t *testing.T) {
	all := func(change func(*feedState)) func(*[3]feedState, int64) {
		return func(s *[3]feedState, _ int64) {
			for i := range s {
				change(&s[i])
			}
		}
	}
	for _, c := range []struct {
		name   string
		oracle string // table of the configuration
		fault  func(s *[3]feedState, nowMS int64)
		detail string    // of the anomaly
		why    [3]string // of each source, as /statusz says it; empty for one that counts
	}{
		{
			name: "all sources are stale", oracle: "minQuorum: 2", fault: all(func(f *feedState) { f.oldMS = 1501 }),
			detail: "0 of 3 price sources were fresh and agreed, but the agent needs 2",
			why: [3]string{
				"its price is 1.501 s old, and the limit is 1.5 s",
				"its price is 1.501 s old, and the limit is 1.5 s",
				"its price is 1.501 s old, and the limit is 1.5 s",
			},
		},
		{
			name: "the quorum is lost", oracle: "minQuorum: 2", fault: func(s *[3]feedState, _ int64) {
				s[0].status = 500
				s[2].status = 404
			},
			detail: "1 of 3 price sources were fresh and agreed, but the agent needs 2",
			why:    [3]string{"the reply was HTTP 500", "", "the reply was HTTP 404"},
		},
		{
			name:   "an outlier breaks a quorum of all",
			oracle: "minQuorum: 3",
			fault:  func(s *[3]feedState, _ int64) { s[1].price = "105" },
			detail: "2 of 3 price sources were fresh and agreed, but the agent needs 3",
			why:    [3]string{"", "oracle.toleranceBps allows only 0.5 %", ""},
		},
		{
			name: "the publish times of two sources are frozen", oracle: "minQuorum: 2",
			fault: func(s *[3]feedState, nowMS int64) {
				s[0].frozenMS = nowMS
				s[1].frozenMS = nowMS
			},
			detail: "1 of 3 price sources were fresh and agreed, but the agent needs 2",
			why: [3]string{
				"its price is 2 s old, and the limit is 1.5 s", "its price is 2 s old, and the limit is 1.5 s", "",
			},
		},
		{
			name: "our clock is behind that of every source", oracle: "minQuorum: 2, maxSkew: 2s",
			fault:  all(func(f *feedState) { f.aheadMS = 60_000 }),
			detail: "0 of 3 price sources were fresh and agreed, but the agent needs 2",
			why:    [3]string{"its clock is ", "its clock is ", "its clock is "},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, held := range []bool{true, false} {
				r, state := oracleAgent(t, c.oracle)
				if held {
					enter(r)
				} else {
					r.Tick(1) // it would buy at the third tick, when its windows are full
				}
				well := *state
				c.fault(state, r.Time.Wall().UnixMilli())
				r.Until("a tick without a quorum", 2, func() bool { return !lastTick(r).Facts.Fresh.OK })
				tick := lastTick(r)
				if held && (!has(tick, core.OracleStale) || explain.Anomaly(&tick.Anomalies[0]) != c.detail) {
					t.Fatalf("expected OracleStale: %s, found %v", c.detail, tick.Anomalies)
				}
				if q := tick.Quarantine; q.Active != held || q.Manual {
					t.Fatalf("held %t: expected an Auto quarantine only with a position, found %+v", held, q)
				}
				if (tick.Act != nil) != held || held && (!tick.Act.Forced || tick.Exit != reason.StalePrices) {
					t.Fatalf("held %t: expected a forced exit if anything is held, and no other order, "+
						"found %+v, exit %q", held, tick.Act, tick.Exit)
				}
				for i, s := range sourceStatus(r) {
					if s.OK != (c.why[i] == "") || !strings.HasPrefix(s.Why, c.why[i]) {
						t.Errorf("held %t: source %s: expected %q, found %+v", held, s.Name, c.why[i], s)
					}
				}
				r.Tick(1) // the fault goes on
				if tick := lastTick(r); tick.Act != nil || tick.Position != 0 {
					t.Fatalf("held %t: expected to be flat, found %+v", held, tick)
				}
				*state = well
				enter(r)
				if tick := lastTick(r); tick.Quarantine.Active || !tick.Healthy {
					t.Fatalf("held %t: expected to be well again, found %+v", held, tick)
				}
				r.Crash()
			}
		})
	}
}

// TestFaultThatTheRestOutvotesIsNoAnomaly: with a quorum of two, one of three sources may fail in
// any way.
func TestFaultThatTheRestOutvotesIsNoAnomaly(t *testing.T) {
	for name, c := range map[string]struct {
		fault func(f *feedState, nowMS int64)
		why   string
	}{
		"it is down": {func(f *feedState, _ int64) { f.status = 404 },
			"the reply was HTTP 404"},
		"it is stale": {func(f *feedState, _ int64) { f.oldMS = 60_000 }, "its price is 60 s old"},
		"it lies in the future": {func(f *feedState, _ int64) { f.oldMS = -60_000 },
			"its price is dated 60 s ahead of our clock"},
		"its price is an outlier": {func(f *feedState, _ int64) { f.price = "150" }, "oracle.toleranceBps allows"},
		"its price is none": {func(f *feedState, _ int64) { f.price = "-1" },
			"its price is unusable, expected above 0, found -1"},
		"its clock is another": {func(f *feedState, _ int64) { f.aheadMS = -60_000 }, "its clock is "},
		"its publish time is frozen": {func(f *feedState, nowMS int64) { f.frozenMS = nowMS - 60_000 },
			"its price is "},
		"it asks to be asked less often": {func(f *feedState, _ int64) { f.status = 429 },
			"it gets too many requests"},
	} {
		t.Run(name, func(t *testing.T) {
			r, state := oracleAgent(t, "minQuorum: 2, maxSkew: 2s, maxMoveBps: 500")
			defer r.Crash()
			c.fault(&state[1], r.Time.Wall().UnixMilli())
			enter(r)
			tick := lastTick(r)
			if !tick.Healthy || tick.Quarantine.Active || tick.Facts.Fresh.Quorum != 2 ||
				tick.Facts.Price != fixed.MustParse("100") {
				t.Fatalf("expected a quorum of the other two, found %+v, facts %+v", tick, tick.Facts)
			}
			if s := sourceStatus(r)[1]; s.OK != (c.why == "") || !strings.HasPrefix(s.Why, c.why) {
				t.Fatalf("expected %q, found %+v", c.why, s)
			}
		})
	}
}

// TestStatuszShowsWhatTheSourcesSaidAndWhatTheCostsMakeOfIt asks the running daemon, without and
// with a position.
func TestStatuszShowsWhatTheSourcesSaidAndWhatTheCostsMakeOfIt(t *testing.T) {
	r, state := oracleAgent(t, "minQuorum: 2")
	defer r.Crash()
	state[0].oldMS = 700
	state[0].aheadMS = 9000
	state[2].status = 404
	type solution struct {
		RoundTripBps, BreakEven, Target, Size, Why string
		TargetPasses                               bool
	}
	status := func() (s struct {
		Sources []struct {
			Name, Price, Why        string
			OK                      bool
			PublishedMs, ReceivedMs int64
			AgeMs, ClockAheadMs     *int64
		}
		Solver solution
	}) {
		t.Helper()
		answer, err := http.Get("http://" + r.Server.Addr().String() + "/statusz")
		r.Must(err)
		defer answer.Body.Close()
		r.Must(json.NewDecoder(answer.Body).Decode(&s))
		return s
	}
	r.Tick(1)
	s := status()
	// Fees are 10 bps each way, and the default slippage limit is 10 bps: 1.001^2 / 0.999^2. A unit
	// bought at 100 costs 100.2001, and the target is 101.
	want := solution{RoundTripBps: "40.09", BreakEven: "100.400801204", Target: "101", TargetPasses: true, Size: "1"}
	if s.Solver != want {
		t.Errorf("flat: expected %+v, found %+v", want, s.Solver)
	}
	now := r.Time.Wall().UnixMilli()
	a := s.Sources[0]
	if !a.OK || a.Price != "100" || a.PublishedMs != now-700 || *a.AgeMs != 700 || a.ReceivedMs < now ||
		*a.ClockAheadMs < 1 || *a.ClockAheadMs > 9000 {
		t.Errorf("source s0: found %+v", a)
	}
	if c := s.Sources[2]; c.OK || c.Why != "the reply was HTTP 404" || c.Price != "" || c.AgeMs != nil {
		t.Errorf("source s2: found %+v", c)
	}
	enter(r)
	// The paper venue sold it at 100, and it cost 100.1.
	got := status().Solver
	if want := (solution{RoundTripBps: "40.09", BreakEven: "100.300500703", Target: "101",
		TargetPasses: true}); got != want {
		t.Errorf("holding: expected %+v, found %+v", want, got)
	}
}
