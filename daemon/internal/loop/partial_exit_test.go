package loop_test

import (
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// pusher is an agent with an inbox, a stop of 3 % and a venue whose terms the test sets. A full buy is 4 coins.
type pusher struct {
	*agenttest.Agent
	venue *strictVenue
	data  string
	push  func(body string) string
}

// strictVenue is a paper venue with an exchange's minimums and faults.
type strictVenue struct {
	*agenttest.Market
	// edit changes what the venue reports of the account.
	edit func(*core.Account)
	// answer, if it has a Result, is the response to any order but a stop.
	answer venue.OrderStatus
	// sells counts the sells other than stops.
	sells int
}

func (v *strictVenue) Account(ctx context.Context) core.Account {
	a := v.Market.Account(ctx)
	a.Lot = core.Lot{Step: fixed.MustParse("0.01"), MinNotional: 10 * fixed.One}
	a.StopBandBps = 2000
	v.edit(&a)
	return a
}

func (v *strictVenue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if o.Side == core.Sell && o.Trigger == 0 {
		v.sells++
	}
	if v.answer.Result != "" && o.Trigger == 0 {
		return v.answer
	}
	return v.Market.Do(ctx, o)
}

func newPusher(t *testing.T, spec ...string) *pusher {
	a := &pusher{}
	a.Agent, a.data = ordering(t)
	a.Spec += withInbox + "economics: {tradeQuantity: '4', burnShareBps: 0}\n" +
		"risk: {stopLossBps: 300, maxDrawdownBps: 9000, exchangeStop: true, cooldownTicks: 0}\n" +
		strings.Join(spec, "\n") + "\n"
	a.venue = &strictVenue{Market: a.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})}
	a.venue.edit = func(*core.Account) {}
	a.UseVenue(a.venue)
	a.push = openInbox(a.Agent)
	a.Start()
	a.Tick(2)
	return a
}

// send pushes signals in the form encoding, runs a tick, and returns the response to the last one.
func (a *pusher) send(signals ...string) (response string) {
	for _, signal := range signals {
		response = a.push("want=" + signal)
	}
	a.Tick(1)
	return response
}

// tickAt runs a tick at a new price.
func (a *pusher) tickAt(price string) {
	a.Price = agenttest.At(price)
	a.Tick(1)
}

// expectHeld checks the position, its exchange stop and the ledger.
func (a *pusher) expectHeld(qty string) {
	a.T.Helper()
	s := a.State()
	if s.Position.Qty.String() != qty || s.Stop() != nil && s.Stop().Qty != s.Position.Qty {
		a.T.Errorf("want a position of %s, got %s and the order %+v: %s",
			qty, s.Position.Qty, s.Open, a.Report(v1alpha1.PhaseRunning).Decision)
	}
	a.CheckReplay()
}

func TestShareToHoldOnlyFallsAndEndsWithThePosition(t *testing.T) {
	t.Parallel()
	for _, spec := range []string{"", "risk: {exchangeStop: false}"} {
		a := newPusher(t, spec)
		for _, step := range []struct{ signals, held string }{
			{"keep&hold=0.5", "0"},
			{"long", "4"},
			{"keep&hold=1", "4"},
			{"keep&hold=0.5", "2"},
			{"keep&hold=0.5", "2"},
			{"keep&hold=0.9", "2"},
			{"long", "2"},
			{"keep&hold=0.25 keep&hold=0.4 long&stop=98", "1"},
			{"keep&hold=0.1 flat", "0"},
			{"keep", "0"},
			{"long", "4"},
			{"keep&hold=0.75", "3"},
		} {
			a.send(strings.Fields(step.signals)...)
			a.expectHeld(step.held)
		}
		if found := a.Anomalies(0); found != nil || a.Protected() != (spec == "") {
			t.Errorf("%q: want no anomaly and the configured stop, got %v and %+v", spec, found, a.State().Open)
		}
	}
}

func TestShareThatCannotBeServedIsDeniedAndForgotten(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		spec, price, hold, held string
		denied                  reason.Code
	}{
		{"", "100", "0.9999", "4", reason.PartTooSmall},
		{"", "100", "0.975", "4", reason.PartTooSmall}, // 10 at the price, and less at the limit
		{"", "100", "0.9725", "3.89", ""},
		{"", "110", "0.025", "4", reason.RestTooSmall}, // 11 at the price, and less at the stop
		{"", "110", "0.0275", "0.11", ""},
		{"", "121", "0.5", "2", ""},
		{"", "122", "0.5", "4", reason.StopNotReplaceable},
		{"", "122", "0.5&stop=110", "2", ""},
		{"risk: {trailingStopBps: 600}", "122", "0.5", "2", ""},
		{"risk: {exchangeStop: false}", "122", "0.5", "2", ""},
		{"economics: {gasUnitCost: '0.01'}", "100", "0.5", "4", reason.PartNeedsGas},
	} {
		a := newPusher(t, c.spec)
		a.send("long")
		a.Price = agenttest.At(c.price)
		a.send("keep&hold=" + c.hold)
		if got := a.LastTick().Facts.PartialExit.Denied; got != c.denied {
			t.Errorf("%+v: got the denial %q", c, got)
		}
		if told := a.send("keep&hold=" + c.hold); !strings.Contains(told, explain.Reason(c.denied)) {
			t.Errorf("%+v: the sender was told %s", c, told)
		}
		a.tickAt("116")
		a.expectHeld(c.held)
	}
}

func TestReplyToAShareCountsTheStopThatComesWithIt(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.send("long")
	a.tickAt("125")
	for _, c := range []struct{ signal, reply, held string }{
		{"keep&hold=0.5", "raise your stop first", "4"},
		{"keep&hold=0.5&stop=120", "sells 2,", "2"},
		{"keep&hold=0.5", "sells no part", "2"},
	} {
		if told := a.send(c.signal); !strings.Contains(told, c.reply) {
			t.Errorf("%s: want a reply with %q, got %s", c.signal, c.reply, told)
		}
		a.expectHeld(c.held)
	}
}

func TestRejectedPartialExitIsTriedSixteenTimesAndDelaysNoExit(t *testing.T) {
	t.Parallel()
	for _, spec := range []string{"", "risk: {exchangeStop: false}"} {
		a := newPusher(t, spec)
		a.send("long")
		a.venue.answer.Result = core.Rejected
		a.send("keep&hold=0.5")
		var tries []int
		for _, seconds := range []int{29, 1, 30, 30} {
			a.Wait = func() { a.Clock.Advance(time.Duration(seconds) * time.Second) }
			a.send("keep&hold=0.5")
			tries = append(tries, a.venue.sells)
		}
		a.Tick(13)
		if diff := cmp.Diff([]int{1, 2, 3, 4, 16}, append(tries, a.venue.sells)); diff != "" {
			t.Errorf("%q: the tries differ (-want +got):\n%s", spec, diff)
		}
		if got := a.LastTick().Facts.PartialExit.Denied; got != reason.TooManyParts || a.Anomalies(0) != nil {
			t.Errorf("%q: want a denial and no anomaly, got %q and %v", spec, got, a.Anomalies(0))
		}
		if got := a.Report(v1alpha1.PhaseRunning).ScaleOut; got != nil {
			t.Errorf("%q: want the target forgotten, got %+v", spec, got)
		}
		a.venue.answer.Result = ""
		a.Wait = func() { a.Clock.Advance(time.Second) }
		a.send("flat")
		a.expectHeld("0")
	}
}

func TestPartialExitThatFindsItsCoinsOnHoldUsesOneTry(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.send("long")
	a.venue.answer = venue.OrderStatus{Result: core.Cancelled, Transient: true}
	a.Wait = func() { a.Clock.Advance(time.Second) }
	a.send("keep&hold=0.5")
	a.Tick(18)
	a.venue.answer = venue.OrderStatus{}
	a.Tick(1)
	a.expectHeld("2")
	if tries := a.State().Strategy.ScaleOut.Tries; tries != 1 || a.venue.sells != 20 {
		t.Errorf("want 20 offers in one try, got %d in %d", a.venue.sells, tries)
	}
}

func TestPartialExitWaitsWithItsStopUntilAFaultEnds(t *testing.T) {
	t.Parallel()
	account := func(edit func(*core.Account)) func(*pusher) { return func(a *pusher) { a.venue.edit = edit } }
	for name, begin := range map[string]func(*pusher){
		"no quorum":        func(a *pusher) { a.Price = agenttest.At("") },
		"a thin Lease":     func(a *pusher) { a.Lease.TimeLeft = time.Millisecond },
		"a closed market":  account(func(a *core.Account) { a.MarketStatus = "post_only" }),
		"no sells":         account(func(a *core.Account) { a.SellsRejected = true }),
		"unknown balances": account(func(a *core.Account) { a.Err = "down" }),
	} {
		t.Run(name, func(t *testing.T) {
			a := newPusher(t, "oracle: {maxAgeHeld: 1m}")
			a.send("long")
			stop := a.State().Open.ID
			begin(a)
			a.send("keep&hold=0.5")
			want := &v1alpha1.ScaleOutReport{Hold: "0.5", Unsold: "2"}
			if got := a.Report(v1alpha1.PhaseRunning); !cmp.Equal(got.ScaleOut, want) || a.State().Open.ID != stop {
				t.Errorf("want %+v and the first stop, got %+v and %+v", want, got.ScaleOut, got.ExchangeStop)
			}
			a.venue.edit = func(*core.Account) {}
			a.Lease.TimeLeft = time.Hour
			a.tickAt("100")
			a.expectHeld("2")
		})
	}
}

func TestEachPartialExitHasItsOwnLineInTheExport(t *testing.T) {
	t.Parallel()
	a := newPusher(t, "risk: {maxPositionTicks: 100000}")
	a.send("long&why=in")
	a.Price = agenttest.At("110")
	a.send("keep&hold=0.75&why=some")
	a.Clock.Advance(3 * time.Hour)
	a.Price = agenttest.At("99")
	a.send("flat&why=out")
	list, err := trades.Read(t.Context(), a.Dir)
	a.Must(err)
	var text strings.Builder
	a.Must(list.WriteCSV(&text, io.Discard))
	lines, err := csv.NewReader(strings.NewReader(text.String())).ReadAll()
	a.Must(err)
	var got []string
	for _, l := range lines {
		got = append(got, fmt.Sprintf("%s %.10s %s %s %s", l[0], l[2], l[5:12], l[14], l[23:25]))
	}
	want := []string{
		"status exit_time [bought sold entry_price exit_price cost proceeds fees] pnl [entry_why exit_why]",
		"part 2023-11-14 [1 1 100 110 100 110 0.21] 9.79 [in some]",
		"closed 2023-11-15 [3 3 100 99 300 297 0.597] -3.597 [in out]",
	}
	if diff := cmp.Diff(want, got); diff != "" || len(list.Rows) != 1 {
		t.Errorf("want one trade, got %d, and these lines (-want +got):\n%s", len(list.Rows), diff)
	}
}
