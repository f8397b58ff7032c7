package loop_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/tau"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// says makes the kernel report a bit of a stream, whatever it computed.
func (l *lab) says(stream string, bit uint64) {
	l.T.Helper()
	e := l.engines[contract.Kernel]
	i := slices.IndexFunc(e.Info().Outputs, func(s tau.Stream) bool { return strings.HasSuffix(s.Path, stream) })
	if i < 0 {
		l.T.Fatalf("no stream %s", stream)
	}
	before := e.change
	e.change = func(out []uint64) {
		if before != nil {
			before(out)
		}
		out[i] = bit
	}
}

// story returns a run as its records tell it, one event a line, such as "03 buy Kernel", "04
// OracleStale" or "outcome sell filled".
func (l *lab) story() (lines []string) {
	l.T.Helper()
	say := func(parts ...string) { lines = append(lines, strings.Join(parts, " ")) }
	for _, rec := range l.Records() {
		switch rec.Kind {
		case ledger.KindTick:
			var t core.Tick
			l.Must(json.Unmarshal(rec.Body(), &t))
			n := fmt.Sprintf("%02d", t.Tick)
			for _, a := range t.Anomalies {
				say(n, string(a.Code))
			}
			if t.Act != nil {
				say(n, string(t.Act.Side), string(t.Act.Reason))
			}
			if t.Denied != "" {
				say(n, "denied", string(t.Denied))
			}
		case ledger.KindOutcome:
			var o core.Outcome
			l.Must(json.Unmarshal(rec.Body(), &o))
			say("outcome", string(o.Side), string(o.Result))
		}
	}
	return lines
}

// quarantined returns the reason of the last quarantine; empty if there was none.
func (l *lab) quarantined() (why core.AnomalyCode) {
	l.T.Helper()
	for _, t := range l.Ticks() {
		if t.Quarantine.Active {
			why = t.Quarantine.Reason
		}
	}
	return why
}

// checkReplay replays the records. They must give the same bytes, up to the tick at which the
// kernel first lied.
func (l *lab) checkReplay(lied bool) {
	l.T.Helper()
	if !lied {
		l.CheckReplay()
		return
	}
	var replayer replay.Replayer
	for _, rec := range l.Records() {
		if err := replayer.Apply(rec); err != nil {
			if diverged := new(replay.DivergedError); !errors.As(err, &diverged) || rec.Kind != ledger.KindTick {
				l.T.Fatalf("expected the lie to be found, found %v", err)
			}
			return
		}
	}
	l.T.Fatal("the kernel lied, and replay finds nothing")
}

// staysOut checks that nothing is bought any more under a kernel whose streams contradict each
// other, whoever acknowledges what. Other specs start from their initial state.
func (l *lab) staysOut() {
	l.T.Helper()
	for range 12 {
		l.Lease.Resume(l.State().Quarantine.Incident)
		if t := l.step(); bought(t) || !t.Quarantine.Active {
			l.T.Fatalf("expected it to stay out, found %+v %+v", t.Act, t.Quarantine)
		}
	}
}

// TestFiveFaultClasses lets each class of faults happen through the loop: from outside, and from
// a kernel that lies about it. The records must tell the expected story, and must replay. The
// quarantine ends as it must, and the agent trades again, unless the kernel goes on lying.
func TestFiveFaultClasses(t *testing.T) {
	const bought = "03 buy Kernel; outcome buy filled"
	for _, c := range []struct {
		name   string
		edit   []string // of the configuration
		prices []string // of ticks 1, 2, ...: the last one stays
		inject func(l *lab, tick int)
		story  string
		reason core.AnomalyCode // of the quarantine; empty for none
		stays  bool             // no acknowledgement ends it: 04 has seen a buy and never the sell
	}{
		{
			name:   "1 oracle stale, while a position is held",
			prices: []string{"100"},
			inject: func(l *lab, tick int) {
				if tick == 4 {
					l.quotes = func(q []guard.Quote) {
						for i := range q {
							q[i].Published -= 10_000
						}
					}
				}
			},
			story:  bought + "; 04 OracleStale; 04 sell StalePrices; outcome sell filled",
			reason: core.OracleStale,
		},
		{
			name: "1 oracle missing, while a position is held", prices: []string{"100", "100", "100", ""},
			story:  bought + "; 04 OracleStale; 04 sell StalePrices; outcome sell filled",
			reason: core.OracleStale,
		},
		{
			name: "1 oracle missing, from the start: nothing is bought, and nothing is wrong yet", prices: []string{""},
			story: "",
		},
		{
			name:   "1 a kernel that holds on while the oracle is stale: the position leaves by the word of 04",
			prices: []string{"100", "100", "100", ""},
			inject: func(l *lab, tick int) {
				if tick >= 4 {
					l.says("sell_signal.out", 0)
					l.says("holding.out", 1)
					l.says("state.out", 1)
				}
			},
			story: bought + "; 04 OracleStale; 04 InvariantBroken; 04 sell StalePrices; outcome sell filled; " +
				"05 PositionMismatch; 05 InvariantBroken; " +
				"06 PositionMismatch; 06 InvariantBroken; 07 PositionMismatch; 07 InvariantBroken",
			reason: core.InvariantBroken, stays: true,
		},
		{
			name: "2 profit guard false at the sell: no burn", prices: []string{"100", "100", "100", "100", "99.9"},
			story: bought + "; 06 sell KernelTimeout; outcome sell filled",
		},
		{
			name:   "2 profit guard true at the sell: a burn, after it is final",
			prices: []string{"100", "100", "100", "102"},
			story: bought + "; 04 sell PriceTarget; outcome sell filled; 05 burn RealizedProfit; " +
				"outcome burn filled; 06 buy Kernel; outcome buy filled",
		},
		{
			name:   "2 profit guard true at the sell, which is filled at a loss: the burn is cancelled",
			prices: []string{"100", "100", "100", "102"},
			inject: func(l *lab, tick int) {
				l.do = nil
				if tick == 4 {
					l.do = func(m *agenttest.Market, o venue.Order) venue.OrderStatus {
						a := m.Do(context.Background(), o)
						a.Fills[0].Price = fixed.MustParse("99")
						return a
					}
				}
			},
			story:  bought + "; 04 sell PriceTarget; outcome sell filled; 05 SlippageExceeded; 05 denied NothingToBurn",
			reason: core.SlippageExceeded,
		},
		{
			name:   "2 a kernel that burns although the profit guard is false",
			prices: []string{"100", "100", "100", "100", "99.9"},
			inject: func(l *lab, tick int) {
				if tick == 6 {
					l.says("burn_event.out", 1)
				} else {
					l.engines[contract.Kernel].change = nil
				}
			},
			story: bought + "; 06 InvariantBroken; 06 sell KernelTimeout; outcome sell filled; " +
				"07 denied NothingToBurn",
			reason: core.InvariantBroken,
		},
		{
			name: "3 failure echo of a refused order: no entry while it is held", prices: []string{"100"},
			inject: func(l *lab, tick int) {
				l.do = nil
				if tick == 3 {
					l.answers(venue.OrderStatus{Result: core.Rejected, Reason: "no"})
				}
			},
			story:  "03 buy Kernel; outcome buy rejected; 04 OrderRejected",
			reason: core.OrderRejected,
		},
		{
			name: "3 failure echo while a position is held: it leaves", prices: []string{"100"},
			inject: func(l *lab, tick int) {
				if tick == 4 {
					l.Loop.Damage() <- errors.New("a bit is another")
				}
			},
			story:  bought + "; 04 LedgerDamaged; 04 sell FailureEcho; outcome sell filled",
			reason: core.LedgerDamaged,
		},
		{
			name: "3 a kernel that buys under a failure echo", prices: []string{"100"},
			inject: func(l *lab, tick int) {
				l.engines[contract.Kernel].change = nil
				switch tick {
				case 2:
					l.Loop.Damage() <- errors.New("a bit is another")
				case 3:
					l.says("buy_signal.out", 1)
				}
			},
			story: "02 LedgerDamaged; 03 InvariantBroken; 03 PreTradeDenied; 03 denied Quarantined; " +
				"04 InvariantBroken; 05 InvariantBroken; 06 InvariantBroken; 07 InvariantBroken",
			reason: core.InvariantBroken, stays: true,
		},
		{
			name: "4 a buy that is replayed: the venue knows the id", prices: []string{"100"},
			inject: func(l *lab, tick int) {
				l.do = nil
				if tick == 3 {
					l.answers(venue.OrderStatus{Result: core.Rejected, Reason: "duplicate", Replay: true})
				}
			},
			story:  "03 buy Kernel; outcome buy rejected; 04 ReplayAlert; 04 OrderRejected",
			reason: core.ReplayAlert,
		},
		{
			name: "4 a kernel that buys a second time", prices: []string{"100"},
			inject: func(l *lab, tick int) {
				l.engines[contract.Kernel].change = nil
				if tick == 4 {
					l.says("buy_signal.out", 1)
				}
			},
			story: bought + "; 04 InvariantBroken; 04 PreTradeDenied; 04 sell KernelFault; 04 denied PositionOpen; " +
				"outcome sell filled; 05 PositionMismatch",
			reason: core.InvariantBroken,
		},
		{
			name:   "5 timeout of a position: it is sold by the kernel's own count, and nothing is wrong",
			prices: []string{"100"},
			story:  bought + "; 06 sell KernelTimeout; outcome sell filled",
		},
		{
			name: "5 a kernel that does not see that a position's time is up", prices: []string{"100"},
			inject: func(l *lab, tick int) {
				l.engines[contract.Kernel].change = nil
				if tick == 6 {
					l.says("sell_signal.out", 0)
					l.says("holding.out", 1)
				}
			},
			story: bought + "; 06 InvariantBroken; 06 sell KernelFault; outcome sell filled; 07 PositionMismatch; " +
				"07 InvariantBroken",
			reason: core.InvariantBroken, stays: true,
		},
		{
			name:   "5 timeout of an order: it is asked for, never sent again, and blocks the next",
			prices: []string{"100"},
			edit:   []string{"oracle: {maxAge: 500ms}"},
			inject: func(l *lab, tick int) {
				l.do = nil
				if tick == 3 {
					l.answers(venue.OrderStatus{Result: core.Ambiguous, Reason: "no reply"})
					l.silent = true
				}
			},
			story:  "03 buy Kernel; outcome buy ambiguous; 07 OrderAmbiguous",
			reason: core.OrderAmbiguous,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newLab(t, c.edit...)
			l.Price = func(tick uint64) string { return c.prices[min(int(tick), len(c.prices))-1] }
			for tick := 1; tick <= 7; tick++ {
				if c.inject != nil {
					c.inject(l, tick)
				}
				l.Tick(1)
			}
			if got := strings.Join(l.story(), "; "); got != c.story {
				t.Fatalf("expected the records to say\n%s\nfound\n%s", c.story, got)
			}
			if why := l.quarantined(); why != c.reason {
				t.Fatalf("expected a quarantine for %q, found %q", c.reason, why)
			}
			l.checkReplay(strings.Contains(c.name, " a kernel that "))
			switch l.heal(); {
			case c.stays:
				l.staysOut()
			case c.reason != "":
				l.recovers(c.reason)
			}
		})
	}
}
