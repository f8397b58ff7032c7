package loop_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/invariants"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// keeper is a strategy that proposes no change and records its requests.
type keeper struct{ asked []strategy.Request }

func (k *keeper) WantsHistory() bool { return len(k.asked) == 0 }

func (k *keeper) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	k.asked = append(k.asked, *q)
	return core.Proposal{Want: core.Keep}
}

// TestFirstQuestionHasTheBarsFromBeforeTheRestart asks every third tick. A new process must know
// the same bars as the one before it.
func TestFirstQuestionHasTheBarsFromBeforeTheRestart(t *testing.T) {
	r := agenttest.New(t)
	r.Spec += "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}, every: 3, history: 10}\n"
	r.Price = func(tick uint64) string { return fmt.Sprint(100 + float64(tick%7)/10) }
	before := &keeper{}
	r.Strategy = before
	r.Start()
	r.Tick(44)
	r.Crash()
	if n := len(before.asked); n != 14 || len(before.asked[0].History) != 0 {
		t.Fatalf("expected 14 questions, and no history at the first, found %d, %+v", n, before.asked[0].History)
	}
	after := &keeper{}
	r.Strategy = after
	r.Start()
	r.Tick(4)
	r.Crash()
	if len(after.asked) != 2 || after.asked[0].Tick != 45 || after.asked[1].History != nil {
		t.Fatalf("expected questions at the ticks 45 and 48, the second without history, found %+v", after.asked)
	}
	var want []strategy.Bar
	for _, q := range before.asked[4:] {
		want = append(want, q.Bar)
	}
	if found := after.asked[0].History; fmt.Sprint(found) != fmt.Sprint(want) {
		t.Errorf("expected the last 10 bars\n%v\nfound\n%v", want, found)
	}
	number := fixed.MustParse
	if b := after.asked[0].Bar; b.Open != number("100.1") || b.Close != number("100.3") {
		t.Errorf("expected a bar of the ticks 43 to 45, found %+v", b)
	}
}

func TestRecordedStopChecksDoNotShortenTheHistoryAfterARestart(t *testing.T) {
	r := agenttest.New(t, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}, history: 10}",
		"tick: {interval: 1h}", "risk: {stopLossBps: 300, stopCheckInterval: 30s}")
	r.Strategy = &alwaysLong{}
	r.Start()
	r.Until("a position", 10, r.Holding)
	r.Crash()
	after := &keeper{}
	r.Strategy = after
	r.Start()
	for range 12 {
		r.Tick(1)
		r.Idle(time.Hour)
	}
	after.asked = nil
	r.Restart()
	r.Tick(1)
	if got := len(after.asked[0].History); got != 10 || len(r.Records()) < 200 {
		t.Errorf("want 10 bars from at least 200 records, got %d from %d", got, len(r.Records()))
	}
}

// The loop reuses a tick's memory, while a request for /statusz may still be encoding it.
func TestPublishedTickIsNotOverwrittenByTheNext(t *testing.T) {
	r := agenttest.New(t, "strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}")
	r.Strategy = numbered{}
	r.Price = agenttest.Wave
	r.Start()
	defer r.Stop()
	r.Tick(3)
	published := r.Server.Status()
	before, err := json.Marshal(published)
	r.Must(err)
	r.Tick(2)
	after, _ := json.Marshal(published)
	if string(after) != string(before) || !strings.Contains(string(before), "response 3") {
		t.Errorf("expected tick 3 twice, found\n%s\n%s", before, after)
	}
}

// numbered is a strategy whose responses all differ.
type numbered struct{}

func (numbered) WantsHistory() bool { return false }

func (numbered) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	return core.Proposal{Want: core.Keep, Why: fmt.Sprint("response ", q.Tick)}
}

// withInbox replaces the built-in signal with pushed proposals.
const withInbox = "strategy: {signal: null, inbox: {secretRef: {name: inbox}}}\n"

const pushToken = "a-token-of-enough-characters"

// openInbox gives the agent's next run an inbox, and returns how to push to it.
func openInbox(r *agenttest.Agent) (push func(body string) string) {
	r.T.Helper()
	file := filepath.Join(r.T.TempDir(), "token")
	r.Must(os.WriteFile(file, []byte(pushToken), 0o600))
	inbox, err := strategy.NewInbox("127.0.0.1:0", credential.File(file), filepath.Dir(r.Dir), time.Second,
		logr.Discard())
	r.Must(err)
	r.T.Cleanup(func() { _ = inbox.Close() })
	r.Inbox = inbox
	return func(body string) string {
		r.T.Helper()
		response, err := http.Post("http://"+inbox.Listener().Addr().String()+"/"+pushToken, "text/plain",
			strings.NewReader(body))
		r.Must(err)
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		r.Must(err)
		return string(text)
	}
}

// TestProposalCountsOnceAlsoAfterACrash: the sender got no answer before the crash, and tries
// again.
func TestProposalCountsOnceAlsoAfterACrash(t *testing.T) {
	r := agenttest.New(t)
	r.Spec += withInbox
	push := openInbox(r)
	r.Start()
	r.Tick(1)
	push(`{"want":"long","id":"once"}`)
	r.Tick(1)
	push(`{"want":"flat","id":"enough"}`)
	r.Tick(10) // recovery begins at the snapshot of tick 10
	if r.State().Position.Qty != 0 || r.State().RealizedPnL == 0 {
		t.Fatalf("expected a position that was bought and sold, found %+v", r.State().Position)
	}
	r.Crash()
	push = openInbox(r)
	r.Start()
	r.Tick(1)
	if told := push(`{"want":"long","id":"once"}`); !strings.Contains(told, "duplicate id") {
		t.Errorf("expected the sender to be told that the id came before, found %s", told)
	}
	r.Tick(3)
	if held := r.State().Position.Qty; held != 0 {
		t.Errorf("the same proposal bought %s again", held)
	}
	if push(`{"want":"long","id":"another"}`); r.TryTick(1) != nil || r.State().Position.Qty == 0 {
		t.Error("a new proposal bought nothing")
	}
	r.CheckReplay()
	r.Crash()
}

// TestFlatThatWasAcceptedCountsAlsoAfterARestart: its sender was told 202, and never says it
// again. The process ends before the next tick.
func TestFlatThatWasAcceptedCountsAlsoAfterARestart(t *testing.T) {
	for _, orderly := range []bool{true, false} {
		t.Run(fmt.Sprint("orderly ", orderly), func(t *testing.T) {
			r := agenttest.New(t)
			r.Spec += withInbox
			push := openInbox(r)
			r.Start()
			r.Tick(1)
			restart := func() {
				t.Helper()
				if orderly {
					r.Must(r.Shutdown())
				}
				r.Crash()
				push = openInbox(r)
				r.Start()
				r.Tick(10)
			}
			push("want=long")
			r.Tick(1)
			if restart(); r.State().Position.Qty == 0 {
				t.Fatal("expected a position that a restart keeps, found none")
			}
			push("want=flat")
			if restart(); r.State().Position.Qty != 0 {
				t.Fatalf("expected the flat to sell the position, found %s", r.State().Position.Qty)
			}
			push("want=long")
			r.Tick(1)
			if restart(); r.State().Position.Qty == 0 {
				t.Error("the old flat sold a later position")
			}
			invariants.Check(t, r.Dir)
			r.CheckReplay()
			r.Crash()
		})
	}
}

// sender pushes to an inbox until ctx ends: lies, repeats, reorders, and halves of requests.
type sender struct {
	random *rand.Rand
	client http.Client
	ids    []string
}

func (s *sender) flood(ctx context.Context, name, address string) {
	for n := 0; ctx.Err() == nil; n++ {
		id := fmt.Sprint(name, n)
		s.ids = append(s.ids, id)
		if len(s.ids) > 10 {
			s.ids = s.ids[1:]
		}
		want := []string{"long", "long", "long", "flat", "keep", "short", "everything"}[s.random.IntN(7)]
		body := fmt.Sprintf(`{"want":%q,"id":%q,"why":"<b>\u0000"}`, want, id)
		switch s.random.IntN(20) {
		case 0: // a wrong token, without waiting for the delayed response
			if c, err := new(net.Dialer).DialContext(ctx, "tcp", address); err == nil {
				_, _ = fmt.Fprintf(c, "POST /wrong%s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s",
					pushToken, len(body), body)
				_ = c.Close()
			}
			continue
		case 1:
			body = body[:len(body)/2]
		case 2, 3, 4, 5, 6:
			body = fmt.Sprintf(`{"want":"long","id":%q}`, s.ids[s.random.IntN(len(s.ids))])
		case 7: // a body that never ends
			if c, err := new(net.Dialer).DialContext(ctx, "tcp", address); err == nil {
				_, _ = fmt.Fprintf(c, "POST /%s HTTP/1.1\r\nHost: x\r\nContent-Length: 99\r\n\r\n{", pushToken)
				defer c.Close()
			}
			continue
		}
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+address+"/"+pushToken,
			strings.NewReader(body))
		if err != nil {
			return
		}
		if response, err := s.client.Do(r); err == nil {
			_, _ = io.Copy(io.Discard, response.Body)
			_ = response.Body.Close()
		}
	}
}

// TestHostileSendersBreakNoDisciplineLong lets three senders who have the token do their worst, over
// three runs of the daemon. Then it reads the ledger, and replays it without them.
func TestHostileSendersBreakNoDisciplineLong(t *testing.T) {
	tier.Long(t)
	r := agenttest.New(t)
	r.Spec += "risk: {cooldownTicks: 2}\n" + withInbox
	r.Price = agenttest.Wave
	var found invariants.Found
	begun := time.Now()
	for run := 0; run < 3 || found.Buys < 30 || found.Pushed < 300; run++ {
		if time.Since(begun) > 5*time.Minute {
			t.Fatalf("expected 30 buys and 300 proposals within five minutes, found %+v", found)
		}
		openInbox(r)
		r.Start()
		r.Tick(1)
		ctx, stop := context.WithCancel(t.Context())
		var senders sync.WaitGroup
		for n := range 3 {
			s := &sender{random: rand.New(rand.NewPCG(uint64(run), uint64(n)))}
			senders.Go(func() { s.flood(ctx, fmt.Sprintf("%d-%d-", run, n), r.Inbox.Listener().Addr().String()) })
		}
		for ticking := time.Now(); time.Since(ticking) < time.Second; {
			r.Tick(1)
			time.Sleep(time.Millisecond) // the senders need the processor too
		}
		stop()
		senders.Wait()
		r.Must(r.Inbox.Close())
		r.Crash()
		found = invariants.Check(t, r.Dir)
	}
	r.CheckReplay()
	t.Logf("%+v: no discipline broke", found)
}
