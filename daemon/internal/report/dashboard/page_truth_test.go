package dashboard

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/story"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// This file holds a property: whatever has happened to an agent that needs approvals, its page says what
// taud status, taud why and taud history say. The real loop runs on a virtual clock. An even seed ticks each
// hour, and an odd one each second.

func TestPageAgreesWithTheCommands(t *testing.T) { checkSeeds(t, 2) }

func TestPageAgreesWithTheCommandsLong(t *testing.T) {
	tier.Long(t)
	checkSeeds(t, 8)
}

func TestPageAgreesWithTheCommandsInFiftyRuns(t *testing.T) {
	tier.Full(t)
	checkSeeds(t, 50)
}

func checkSeeds(t *testing.T, seeds uint64) {
	for seed := range seeds {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				r := newWatchedRun(t, seed)
				defer func() { r.stop() }() // A restart replaces the function.
				for range 14 {
					r.drawEvent()
				}
			})
		})
	}
}

// watchedRun is a running agent, its page, and the user who looks at it.
type watchedRun struct {
	*agenttest.Agent
	page     *Page
	random   *rand.Rand
	interval time.Duration
	stateDir string
	// price is what the sources quote, and failing is how many of the three fail.
	price, failing atomic.Int64
	// stop ends the loop, and waits for that.
	stop func()
	// events is what has happened so far, and broken has each statement that was found to be false.
	events []string
	broken map[string]bool
}

// repeated is a strategy that gives the same response at every tick.
type repeated core.Proposal

func (repeated) WantsHistory() bool { return false }

func (r repeated) Ask(context.Context, *strategy.Request) core.Proposal { return core.Proposal(r) }

func newWatchedRun(t *testing.T, seed uint64) *watchedRun {
	r := &watchedRun{
		random: rand.New(rand.NewPCG(seed, 0)), interval: time.Hour, stateDir: t.TempDir(), broken: map[string]bool{},
	}
	if seed%2 == 1 {
		r.interval = time.Second
	}
	r.Agent = agenttest.New(t, fmt.Sprintf("tick: {interval: %v}", r.interval),
		"strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}",
		"risk: {approval: {timeout: 90s}, stopLossBps: 500}")
	began := time.Now()
	r.Time = loop.Clock{
		Wall: time.Now, Boot: func() time.Duration { return time.Since(began) }, Within: context.WithTimeout,
	}
	r.Strategy = repeated{Want: core.Long}
	r.Sources = r.quotes
	r.price.Store(100)
	r.start()
	r.wait(3 * time.Second)
	return r
}

func (r *watchedRun) quotes(_ context.Context, _ uint64, ms int64) []guard.Quote {
	quotes := make([]guard.Quote, 3)
	for i := range quotes {
		quotes[i] = guard.Quote{Source: fmt.Sprint("feed", i), Published: ms, Received: ms, Err: "scripted"}
		if int64(i) >= r.failing.Load() {
			quotes[i].Price = fixed.Value(r.price.Load()) * fixed.One
			quotes[i].Err = ""
		}
	}
	return quotes
}

// start starts a daemon with a new page.
func (r *watchedRun) start() {
	inbox, err := command.Open(r.stateDir)
	r.Must(err)
	r.Local = inbox
	r.Start()
	r.Server.SetFence(lease.NewUnfenced(1))
	r.page = New(Options{LedgerDir: r.Dir, Status: r.Server.Status})
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		err := r.Loop.Run(ctx)
		if _, halted := errors.AsType[*loop.HaltError](err); halted {
			r.Server.Set(report.Snapshot{Report: r.Report(v1alpha1.PhaseHalted)})
		} else if err != nil {
			r.T.Error(err)
		}
	}()
	r.stop = func() {
		cancel()
		<-ended
		r.Crash()
	}
}

func (r *watchedRun) drawEvent() {
	request := r.Server.Status().Report.BuyRequest
	events := []string{"wait", "next tick", "next tick", "outage", "restart", "halt", "pause", "fall"}
	if request != nil {
		events = append(events, "approve", "approve late", "approve late", "approve too late", "deny", "deny", "wait")
	}
	event := events[r.random.IntN(len(events))]
	r.events = append(r.events, event)
	switch event {
	case "wait":
		r.wait(100 * time.Second)
	case "next tick":
		r.wait(max(time.Until(r.Server.Status().NextTick), 0) + 3*time.Second)
	case "outage":
		r.failing.Store(2 + r.random.Int64N(2))
		r.wait(35 * time.Second)
		r.wait(time.Duration(r.random.IntN(120)) * time.Second)
		r.failing.Store(0)
		r.wait(time.Minute)
	case "fall":
		r.price.Store(r.price.Load() * 9 / 10)
		r.wait(40 * time.Second)
	case "restart":
		r.restart()
	case "halt":
		r.send(command.Request{Control: controlcmd.Halt, Argument: "a drill"})
		r.submit(command.Request{Control: controlcmd.Resume})
		r.restart()
	case "pause":
		r.send(command.Request{Control: controlcmd.Pause})
		r.send(command.Request{Control: controlcmd.Resume})
	case "deny":
		r.send(command.Request{Deny: request.ID})
	case "approve":
		r.send(command.Request{Approve: request.ID})
	default:
		r.approveAtAnotherPrice(request, event == "approve too late")
	}
}

// approveAtAnotherPrice approves a request while the price is outside its band. The price then returns.
func (r *watchedRun) approveAtAnotherPrice(request *v1alpha1.BuyRequest, afterExpiry bool) {
	r.price.Add(2)
	r.send(command.Request{Approve: request.ID})
	if afterExpiry {
		r.wait(100 * time.Second)
	}
	r.price.Add(-2)
	r.wait(30 * time.Second)
	open := r.Server.Status().Report.BuyRequest
	returned := open != nil && open.Approved && open.Price == fmt.Sprint(r.price.Load())
	r.expect("promise", !returned, "the price has been back for 30 s, and the approved buy still waits")
}

func (r *watchedRun) restart() {
	r.stop()
	time.Sleep(time.Duration(r.random.IntN(100)) * time.Second)
	r.start()
	r.wait(3 * time.Second)
}

func (r *watchedRun) submit(request command.Request) {
	_, err := command.Submit(r.stateDir, request)
	r.Must(err)
}

// send gives a command, and waits for the heartbeat that finds it.
func (r *watchedRun) send(request command.Request) {
	r.submit(request)
	r.wait(6 * time.Second)
}

// wait lets time pass, and then looks at the page.
func (r *watchedRun) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	r.page.catchUp(r.T.Context(), r.Ledger.Head().Size)
	s := r.Server.Status()
	c, _ := r.look(time.UTC)
	r.checkVerdict(c, &s)
	r.checkTick(c, &s)
	r.checkRequests(c, &s)
	r.checkSources(c, &s)
	_, text := r.look(time.FixedZone("CET", 3600))
	r.expect("zone", !strings.Contains(text, " UTC"), "a page in CET has %q", aroundUTC.FindString(text))
}

var aroundUTC = regexp.MustCompile(`[^"]* UTC`)

// look returns the data of the page, and its JSON.
func (r *watchedRun) look(zone *time.Location) (*contents, string) {
	text, err := r.page.text(false, time.Now().In(zone))
	r.Must(err)
	var c struct {
		contents
		Chart json.RawMessage `json:"chart"`
	}
	r.Must(json.Unmarshal(text, &c))
	return &c.contents, string(text)
}

// expect reports the first time that a kind of statement is false.
func (r *watchedRun) expect(kind string, holds bool, format string, args ...any) {
	if !holds && !r.broken[kind] {
		r.broken[kind] = true
		r.T.Errorf("[%s] with ticks of %v, after %q: %s", kind, r.interval, r.events, fmt.Sprintf(format, args...))
	}
}

// checkVerdict compares the top box with taud status.
func (r *watchedRun) checkVerdict(c *contents, s *report.Status) {
	want := s.Verdict(time.Now().UTC())
	same := c.Level == want.Level && c.Action == want.Action && strings.HasSuffix(c.Headline, want.Headline) &&
		strings.HasPrefix(c.Text, plain(want.Text))
	r.expect("verdict", same, "want %+v, got %+v", want, c.HealthVerdict)
	if c.Request != nil {
		open := s.Report.BuyRequest.At(time.Now())
		r.expect("verdict", open != nil && open.ID == c.Request.ID, "want %+v, got %+v", open, c.Request)
	}
}

// checkTick compares the box of the latest tick with taud why.
func (r *watchedRun) checkTick(c *contents, s *report.Status) {
	open := s.Report.BuyRequest
	asks := slices.ContainsFunc(c.Latest.Stages, func(s stage) bool { return s.Level == status.LevelAsk })
	r.expect("ended request", !asks || open != nil && !open.Approved, "nothing waits for the user, got %+v", c.Latest)
	r.expect("ended request", open != nil || !strings.Contains(c.Latest.Says, "buys if"), "got %q", c.Latest.Says)
	if !s.Ready() {
		return
	}
	tick := report.ExplainLatest(explain.UnitsAt(&r.page.boot), r.page.last.Tick, s.Report.Blocks)
	for _, want := range []string{tick.Text(), explain.Sentences(report.BlockedSince(tick, s.Report))} {
		r.expect("why", strings.Contains(c.Latest.Says, want), "want %q, got %q", want, c.Latest.Says)
	}
}

// checkRequests compares the rows of the requests for approval with taud history.
func (r *watchedRun) checkRequests(c *contents, s *report.Status) {
	history, err := story.Read(r.T.Context(), r.Dir, story.Query{Now: time.Now()})
	r.Must(err)
	// Only the events up to the next request belong to a request.
	var events []story.Entry
	newest := true
	for _, e := range slices.Backward(history.Entries) {
		if e.Kind != story.Approval || e.Code != "requested" {
			events = append(events, e)
			continue
		}
		if len(c.Activities) == maxActivities && e.MS <= c.Activities[maxActivities-1].Since {
			return
		}
		i := slices.IndexFunc(c.Activities, func(a activity) bool { return a.From == e.Tick && a.Since == e.MS })
		r.expect("row", i >= 0, "want a row for the request of tick %d, got %+v", e.Tick, c.Activities)
		if i >= 0 && (!newest || s.Report.BuyRequest == nil) {
			want := outcomeIn(events)
			r.expect("outcome", strings.Contains(c.Activities[i].Text, want),
				"want %q for the request of tick %d, got %q", want, e.Tick, c.Activities[i].Text)
		}
		events = nil
		newest = false
	}
}

// outcomeIn returns the words that a request's row must have, given the events that follow the request.
func outcomeIn(events []story.Entry) string {
	for _, e := range events {
		switch {
		case e.Kind == story.Bought:
			return "was approved"
		case e.Kind == story.Approval && e.Code == "denied":
			return "was denied"
		case e.Kind == story.Approval && e.Code == "lapsed":
			return e.Message
		}
	}
	return "an outcome that taud history has too"
}

// checkSources compares the price sources with taud status.
func (r *watchedRun) checkSources(c *contents, s *report.Status) {
	working := 0
	for i, source := range s.Sources {
		if !source.OK {
			named := c.Level != status.LevelBad || strings.Contains(c.Text, source.Name)
			r.expect("sources", named, "want %s in the alarm, got %+v", source.Name, c.HealthVerdict)
			continue
		}
		working++
		_, age, _ := strings.Cut(c.Sources[i].Text, ", ")
		price := c.Position[slices.IndexFunc(c.Position, func(f fact) bool { return f.Name == "Price" })]
		oneAge := price.Small == "" || age == price.Small
		r.expect("age", oneAge || r.failing.Load() > 0, "the price is %q, and %s is %q", price.Small, source.Name, age)
	}
	if guards := c.Latest.Stages[1]; working < 2 && s.Ready() {
		r.expect("sources", guards.Result != "All clear" && !strings.HasSuffix(guards.Items[0].Text, "agree"),
			"%d sources work, got %+v", working, guards)
	}
}
