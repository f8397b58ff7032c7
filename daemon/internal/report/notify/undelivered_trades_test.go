package notify

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

// inbox is a receiver that responds with 500 to each request that contains the text refused.
type inbox struct {
	chat
	refused string
}

const (
	everything = " "
	nothing    = "no request has this text"
)

func newInbox(refused string) *inbox {
	i := &inbox{refused: refused}
	i.refuse = func(_ http.ResponseWriter, body string) (int, string) {
		if strings.Contains(body, i.refused) {
			return http.StatusInternalServerError, ""
		}
		return 0, ""
	}
	return i
}

func (i *inbox) refuseOnly(text string) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.refused = text
}

// takeTrades waits for the retries, and returns the trades that have arrived since its last call.
func (i *inbox) takeTrades(t *testing.T) (all []Notification) {
	time.Sleep(time.Minute)
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, body := range i.accepted {
		var m Notification
		if err := json.Unmarshal([]byte(body), &m); err != nil {
			t.Fatal(err)
		}
		if m.Event == Bought || m.Event == Sold || strings.Contains(m.Text, "not announced") {
			all = append(all, m)
		}
	}
	i.accepted = nil
	return all
}

func (i *inbox) expect(t *testing.T, want string) {
	t.Helper()
	var got []string
	for _, m := range i.takeTrades(t) {
		plain.Check(t, m.Text)
		got = append(got, m.Agent+":"+string(m.Event))
	}
	if found := strings.Join(got, " "); found != want {
		t.Errorf("expected the messages %q, found %q", want, found)
	}
}

// trader is an agent with a real loop and ledger, whose Notifier has a receiver for each inbox.
type trader struct {
	*agenttest.Agent
	name, stateDir string
	format         v1alpha1.NotificationFormat
	inboxes        []*inbox
	notifier       *Notifier
}

// newTrader must be called on virtual time, which it moves to that of the agent's clock.
func newTrader(t *testing.T, name string, inboxes ...*inbox) *trader {
	a := &trader{Agent: agenttest.New(t), name: name, stateDir: t.TempDir(), inboxes: inboxes}
	a.format = v1alpha1.FormatJSON
	time.Sleep(time.Until(a.Clock.Now()))
	a.Wait = func() {
		time.Sleep(time.Second)
		a.Clock.Advance(time.Since(a.Clock.Now()))
	}
	a.Observers = []loop.Observer{{
		Outcome: func(o venue.Order, out *core.Outcome) { a.notifier.Observer().Outcome(o, out) },
		Tick: func(e *loop.TickEvent) {
			a.notifier.Observer().Tick(e)
			a.notifier.announceTrades(e.State)
		},
	}}
	return a
}

// start begins a run in the process that has shared.
func (a *trader) start(shared *Shared) {
	var receivers string
	for i := range a.inboxes {
		receivers += fmt.Sprintf("{format: %s, url: 'https://chat.example/%d'},", a.format, i)
	}
	c := configtest.New(a.T, config.Machine{}, "market: ETH/USD\neconomics: {tradeQuantity: '1'}",
		"notifications: {receivers: ["+receivers+"]}")
	c.Name = a.name
	c.Paths.StateDir = a.stateDir
	for i, to := range c.Notify.Receivers {
		e := newEndpoint(to)
		e.client.Transport = &a.inboxes[i].chat
		entry(shared, &shared.senders, e.destination(), func() *sender { return newSender(e) })
	}
	a.notifier = NewActive(a.T.Context(), c, shared, logr.Discard())
	a.Start()
	a.notifier.ResendTrades(a.T.Context(), a.Dir, a.Ledger)
	a.notifier.Started(a.State(), "")
	synctest.Wait()
}

func (a *trader) stop() {
	a.notifier.Close()
	a.Crash()
}

func (a *trader) restart() {
	a.stop()
	a.start(&Shared{})
}

func (a *trader) trade(count int) {
	for range count {
		a.Until("a buy", 20, a.Holding)
		a.Until("a sale", 20, a.Flat)
	}
}

func TestResentTradesAreThoseThatAWorkingReceiverGot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		working := newInbox(nothing)
		down := newInbox(everything)
		a := newTrader(t, "eth", working, down)
		a.Price = agenttest.Wave
		a.start(&Shared{})
		a.trade(4)
		want := working.takeTrades(t)
		a.restart() // The receiver is still down.
		a.stop()
		down.refuseOnly(nothing)
		a.start(&Shared{})
		diff := cmp.Diff(want, down.takeTrades(t), cmp.AllowUnexported(Notification{}, outcomeRecord{}))
		if diff != "" || len(want) != 8 {
			t.Errorf("expected 8 trades, found %d that differ by:\n%s", len(want), diff)
		}
		a.restart()
		working.expect(t, "")
		down.expect(t, "")
		a.stop()
	})
}

func TestStartSendsOnlyWhatTheReceiverLacks(t *testing.T) {
	for name, c := range map[string]struct {
		trades int
		// refused is what the receiver refuses during the trades, and between is done while the agent is stopped.
		refused string
		between func(*trader)
		want    string
	}{
		"all has arrived":                {1, nothing, func(*trader) {}, ""},
		"the sale is refused":            {1, "Sold", func(*trader) {}, "eth:sold"},
		"the sale has overtaken its buy": {1, "Bought", func(*trader) {}, "eth:bought"},
		"too many": {6, everything, func(*trader) {},
			"eth:delivery" + strings.Repeat(" eth:bought eth:sold", 5)},
		"almost too old": {1, everything, func(*trader) { time.Sleep(resentAge - time.Hour) }, "eth:bought eth:sold"},
		"too old":        {1, everything, func(*trader) { time.Sleep(resentAge) }, ""},
		"no cursor":      {1, everything, func(a *trader) { a.stateDir = a.T.TempDir() }, ""},
		"a damaged cursor": {1, everything, func(a *trader) {
			files, _ := filepath.Glob(filepath.Join(a.stateDir, "notified-trades-*"))
			a.Must(os.Truncate(files[0], 20))
		}, ""},
		"a restored ledger": {1, everything, func(a *trader) {
			restored := filepath.Join(a.T.TempDir(), "restored")
			_, _, err := ledger.Restore(a.Dir, restored, time.Now().UnixMilli(), nil)
			a.Must(err)
			a.Dir = restored
		}, ""},
		"a new ledger": {1, everything, func(a *trader) { a.Dir = a.T.TempDir() }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				owner := newInbox(c.refused)
				a := newTrader(t, "eth", owner)
				a.start(&Shared{})
				a.trade(c.trades)
				owner.takeTrades(t)
				a.stop()
				c.between(a)
				owner.refuseOnly(nothing)
				a.start(&Shared{})
				owner.expect(t, c.want)
				a.restart()
				owner.expect(t, "")
				a.stop()
			})
		})
	}
}

func TestTradeThatWasNeverQueuedIsSentWithItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		owner := newInbox(nothing)
		a := newTrader(t, "eth", owner)
		a.format = v1alpha1.FormatNtfy
		a.Observers[0].Tick = nil // The process ends between the outcome and its message.
		a.start(&Shared{})
		a.Until("a buy", 20, a.Holding)
		a.notifier.advanceCursors()
		a.restart()
		a.stop()
		const want = "Delayed from 14 Nov 22:13:23 UTC – eth (Paper ETH/USD): Bought 1 ETH at 100 USD for 100 USD."
		if got := strings.Join(owner.accepted, separator); !slices.Contains(strings.Split(got, separator), want) {
			t.Errorf("expected %q, found %q", want, got)
		}
	})
}

func TestMarketsWithOneReceiverHaveACursorEach(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		owner := newInbox(`"agent":"btc"`)
		all := []*trader{newTrader(t, "btc", owner), newTrader(t, "eth", owner)}
		for _, want := range []string{"eth:bought eth:sold", "btc:bought btc:sold"} {
			shared := &Shared{}
			for _, a := range all {
				a.start(shared)
				if owner.refused != nothing {
					a.trade(1)
				}
			}
			time.Sleep(10 * time.Minute)
			owner.expect(t, want)
			for _, a := range all {
				a.stop()
			}
			owner.refuseOnly(nothing)
		}
	})
}

func TestNewRunOfTheSameProcessSendsEachTradeOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		owner := newInbox(everything)
		a := newTrader(t, "eth", owner)
		shared := &Shared{}
		a.start(shared)
		a.trade(1)
		a.stop()
		owner.refuseOnly(nothing)
		a.start(shared)
		// A message that the receiver has refused lets the other one go first, so either order is right.
		if got := owner.takeTrades(t); len(got) != 2 || got[0].Event == got[1].Event {
			t.Errorf("expected the buy and the sale once each, found %+v", got)
		}
		a.restart()
		owner.expect(t, "")
		a.stop()
	})
}

func TestCursorIsNotSavedBeforeTheEarlierTradesAreQueued(t *testing.T) {
	c := &cursor{file: filepath.Join(t.TempDir(), "cursor")}
	c.queued(outcomeRecord{"origin", 9})
	c.arrived(outcomeRecord{"origin", 9})
	for _, want := range []delivered{{}, {Origin: "origin", Size: 10, Waiting: []uint64{4}}} {
		c.save()
		got, err := c.load()
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Errorf("%v\n%s", err, diff)
		}
		c.queued(outcomeRecord{"origin", 4})
		c.markComplete()
	}
}
