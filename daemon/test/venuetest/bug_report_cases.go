package venuetest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr/funcr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// holdSpec holds a position until the test flattens it.
const holdSpec = `
strategy: {signal: null, http: {url: 'http://127.0.0.1:1/'}}
economics: {burnShareBps: 0}
`

// alwaysLong is a strategy that wants a position at every tick.
type alwaysLong struct{}

func (alwaysLong) WantsHistory() bool { return false }

func (alwaysLong) Ask(context.Context, *strategy.Request) core.Proposal {
	return core.Proposal{Want: core.Long}
}

// A report is a situation from a bug report. It gets an agent that has not started, and leaves it
// flat.
type report struct {
	name string
	run  func(*Venue, Fault)
	// stop runs it with an exchange stop.
	stop   bool
	faults []Fault
}

var reports = []report{
	{"from the start", (*Venue).fromTheStart, false, []Fault{
		FailedClockRead, EarnBalance, FeeInCoins, HugeBalance, CoarserTick, ClockAhead, ClockBehind, SharedKey,
	}},
	{"from the start, with a stop", (*Venue).fromTheStart, true,
		[]Fault{EarnBalance, FeeInCoins, CoarserTick, ClockAhead}},
	{"while holding", (*Venue).whileHolding, false, []Fault{
		FailedBalanceRead, FailedClockRead, Throttled, EarnBalance, HugeBalance, CoarserTick, ClockAhead, ClockBehind,
		SharedKey,
	}},
	{"under a trailing stop", (*Venue).underTrailingStop, true, []Fault{CoarserTick}},
	{"at a buy", (*Venue).roundedBuy, false, []Fault{RoundedBalance}},
	{"is logged", (*Venue).higherFee, false, []Fault{HigherFee}},
	{"blocks buys", (*Venue).blocksBuys, false, []Fault{EmptyAccount, MarketClosed}},
	{"delays the exit", (*Venue).delaysExit, false, []Fault{MarketClosed}},
	{"leaves dust", (*Venue).leavesDust, false, []Fault{RaisedMinimum}},
	{"is written off after a restart", (*Venue).writeOff, false, []Fault{Delisted}},
	{"is shown", (*Venue).unknownError, false, []Fault{UnknownError}},
}

// runReports runs the cases of the faults in exchange_quirks.go.
func runReports(t *testing.T, open func(*testing.T) *Venue, impossible map[Fault]string) {
	for _, r := range reports {
		for _, fault := range r.faults {
			if r.stop && impossible[StopTrigger] != "" {
				continue
			}
			t.Run(string(fault)+"/"+r.name, func(t *testing.T) {
				if why := impossible[fault]; why != "" {
					t.Skip(why)
				}
				t.Parallel()
				v := open(t)
				if v.Inject[fault] == nil {
					t.Fatalf("the venue must inject %q, or state why it is impossible", fault)
				}
				v.Spec += holdSpec
				v.Strategy = alwaysLong{}
				if r.stop {
					v.Spec += stopSpec
				}
				r.run(v, fault)
				v.checkBooks(fault)
			})
		}
	}
}

// checkBooks checks the books of a flat agent. Some faults cost coins or leave some behind, so what
// was bought and not sold then counts as dust.
func (v *Venue) checkBooks(fault Fault) {
	v.T.Helper()
	b := v.Books()
	if slices.Contains([]Fault{FeeInCoins, RoundedBalance, RaisedMinimum, Delisted}, fault) {
		left := b.Base
		bought := executions(b.Orders)[0].Executed
		if left < 0 || left > bought/100 && fault != RaisedMinimum && fault != Delisted {
			v.T.Errorf("want at most 1 %% of %s left at the venue, got %s", bought, left)
		}
		b.Base = 0
		for _, o := range b.Orders {
			if o.Side == core.Buy {
				b.Base += o.Executed
			} else {
				b.Base -= o.Executed
			}
		}
		b.Dust = b.Base
	}
	b.Check(v.Agent)
}

// enter starts the agent, and waits for its position.
func (v *Venue) enter() {
	v.T.Helper()
	v.Start()
	v.Until("a position", patience, func() bool { return v.Holding() && v.Resolved() })
}

// hold requires that the position stays, and that nothing after the tick since is an anomaly.
func (v *Venue) hold(since uint64) {
	v.T.Helper()
	v.Tick(4)
	if found := v.Anomalies(since); len(found) > 0 || !v.Holding() || v.executed() != 1 {
		v.T.Fatalf("want the position held without an anomaly, got %v, the orders %+v and %+v",
			found, v.Books().Orders, v.Outcomes())
	}
	if why := v.LastTick().Obs.Account.Err; why != "" {
		v.T.Fatalf("want the balances known, got %s", why)
	}
}

// exit requires that a flatten ends the position soon, and that nothing needs the user.
func (v *Venue) exit() {
	v.T.Helper()
	v.Lease.Command.Flatten = true
	v.Until("the exit", 4, func() bool { return v.Resolved() && v.Flat() })
	if v.Tick(1); v.State().Quarantine.Manual {
		v.T.Fatalf("want no manual release, got %+v", v.State().Quarantine)
	}
}

// fromTheStart: the agent buys, holds and sells as if nothing were amiss.
func (v *Venue) fromTheStart(fault Fault) {
	v.Inject[fault](core.Action{})
	v.enter()
	if v.hold(0); strings.HasSuffix(v.Spec, stopSpec) && !v.Protected() {
		v.T.Fatalf("want a working stop, got %+v", v.Outcomes())
	}
	v.exit()
}

// whileHolding: the fault sells nothing, and does not keep the agent from selling.
func (v *Venue) whileHolding(fault Fault) {
	v.enter()
	v.Inject[fault](core.Action{})
	if fault == CoarserTick {
		v.Move(10_010) // so that no limit is a multiple of the tick by chance
	}
	since := v.State().Tick
	if fault == SharedKey { // The first rejections may be a passing fault of the exchange.
		v.Tick(1)
		v.Idle(30 * time.Second)
	}
	v.hold(since)
	v.exit()
}

// underTrailingStop: the exchange stop is replaced, and the position is kept.
func (v *Venue) underTrailingStop(fault Fault) {
	v.enter()
	v.Until("a working stop", 2, v.Protected)
	first := v.State().Open.Trigger
	v.Inject[fault](core.Action{})
	v.Move(10_300)
	v.Until("a higher stop", 4, func() bool {
		v.Idle(15 * time.Second)
		return v.Protected() && v.State().Open.Trigger > first
	})
	v.hold(0)
	v.exit()
}

// roundedBuy: the coins that were not credited are no loss.
func (v *Venue) roundedBuy(fault Fault) {
	v.OnNextOrder(core.Buy, v.Inject[fault])
	v.enter()
	v.hold(0)
	v.exit()
}

// higherFee: the fee is booked as it was charged, and the log names the field to correct.
func (v *Venue) higherFee(fault Fault) {
	var log strings.Builder
	inner := v.Log
	v.Log = funcr.New(func(_, line string) { log.WriteString(line); inner.Info(line) }, funcr.Options{})
	v.OnNextOrder(core.Buy, v.Inject[fault])
	v.enter()
	v.hold(0)
	v.exit()
	for _, field := range []string{"economics.feeBpsBuy", "economics.feeBpsSell"} {
		if !strings.Contains(log.String(), field) {
			v.T.Errorf("want a warning about %s, got %s", field, log.String())
		}
	}
}

// blocksBuys: the agent starts, submits nothing, and buys once the fault has ended.
func (v *Venue) blocksBuys(fault Fault) {
	v.Inject[fault](core.Action{})
	v.Start()
	v.Tick(5)
	outcomes := v.Outcomes()
	found := v.Anomalies(0)
	account := v.LastTick().Obs.Account
	if len(outcomes)+len(found) > 0 || account.Err != "" {
		v.T.Fatalf("want known balances, no order and no anomaly, got %+v, %+v and %v", account, outcomes, found)
	}
	v.Heal()
	v.Until("a position", patience, v.Holding)
	v.exit()
}

// delaysExit: the exit stays pending, and completes once the fault has ended.
func (v *Venue) delaysExit(fault Fault) {
	v.enter()
	v.Inject[fault](core.Action{})
	v.Lease.Command.Flatten = true
	if v.Tick(3); !v.Holding() || v.State().Exit == "" {
		v.T.Fatalf("want the position with its exit pending, got %+v", v.State())
	}
	v.Heal()
	v.exit()
}

// leavesDust: what the venue's new minimum rules out is written off, not offered forever.
func (v *Venue) leavesDust(fault Fault) {
	v.enter()
	v.OnNextOrder(core.Sell, v.Inject[fault])
	v.exit()
	if outcomes := v.Outcomes(); outcomes[len(outcomes)-1].Result != core.Dust {
		v.T.Fatalf("want the position left as dust, got %+v", outcomes)
	}
}

// writeOff: even a process that never saw the market lets the user write the position off.
func (v *Venue) writeOff(fault Fault) {
	v.enter()
	v.Inject[fault](core.Action{})
	v.Lease.Command.Flatten = true
	v.Tick(1)
	v.Restart()
	v.UntilAnomaly(core.PositionGone, patience)
	v.Until("the write-off", 3, func() bool { v.Acknowledge(); return v.Flat() })
}

// unknownError: the ledger has the venue's words, and the exit is tried again.
func (v *Venue) unknownError(fault Fault) {
	v.enter()
	v.OnNextOrder(core.Sell, v.Inject[fault])
	v.Lease.Command.Flatten = true
	v.Tick(1)
	v.Heal()
	outcomes := v.Outcomes()
	if !slices.ContainsFunc(outcomes, func(o core.Outcome) bool { return strings.Contains(o.Reason, UnknownWords) }) {
		v.T.Fatalf("want an outcome that quotes %q, got %+v", UnknownWords, outcomes)
	}
	v.Until("the exit", patience, func() bool { return v.Resolved() && v.Flat() })
}
