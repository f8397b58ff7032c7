package venuetest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

const noExchangeStop = "risk: {exchangeStop: false}\n"

// losses are what an agent with a position does in the records that are then lost.
var losses = []struct {
	name string
	spec string
	lost func(*Venue)
	// sells is how many orders the restored agent sends. holds is true if it keeps the position.
	sells int
	holds bool
}{
	{"stop moves", "", func(v *Venue) { v.raiseStop(10_300, 10_600, 10_900); v.Move(10_700) }, 0, true},
	{"a stop that has filled", "", func(v *Venue) { v.raiseStop(10_300); v.Move(9950) }, 0, false},
	{"a sale", "", (*Venue).sellAll, 0, false},
	{"a sale that rests", "", (*Venue).crashWhileSaleRests, 0, false},
	{"a sale without a stop", noExchangeStop, (*Venue).sellAll, 0, false},
	{"a sale in parts", "", (*Venue).sellInParts, 0, false},
	{"a part of a sale", noExchangeStop, func(v *Venue) { v.trySell(v.Inject[PartialFill]) }, 1, false},
	{"an unfilled sell", noExchangeStop, func(v *Venue) {
		v.trySell(func(core.Action) { v.Move(9000) })
		v.Move(10_000)
	}, 1, false},
}

// RunLostRecords runs the cases of a ledger that lacks its last sells. They are a part of Run. An exchange
// repeats them for each way in which it may treat a change.
func RunLostRecords(t *testing.T, open func(*testing.T) *Venue) {
	begin := func(t *testing.T, spec string) *Venue {
		t.Parallel()
		v := open(t)
		v.Spec += stopSpec + spec
		v.Strategy = buysOnce{}
		v.Start()
		if _, lists := v.Loop.Executor.Venue.(venue.OrderLister); !lists {
			t.Skip("the venue has no list of orders")
		}
		return v
	}
	// start returns an agent with a position, and a copy of its ledger.
	start := func(t *testing.T, spec string) (*Venue, string) {
		v := begin(t, spec)
		v.Tick(2)
		return v, v.copyLedger()
	}
	for _, c := range losses {
		t.Run(c.name, func(t *testing.T) {
			v, archived := start(t, c.spec)
			c.lost(v)
			orders := len(v.Books().Orders)
			// The ledger's own stop has new terms. The owner may have set them, so the stop is swapped.
			if v.Books().Stops == 1 && orders == 2 {
				orders++
			}
			v.restore(archived)
			v.checkRecovered(orders+c.sells, c.holds)
		})
		if c.spec == noExchangeStop {
			continue
		}
		t.Run("the first stop and "+c.name, func(t *testing.T) {
			v := begin(t, c.spec)
			archived := v.copyLedgerAfterBuy()
			c.lost(v)
			orders := len(v.Books().Orders)
			v.restore(archived)
			v.checkRecovered(orders+c.sells, c.holds)
		})
	}
	t.Run("after a shutdown record", func(t *testing.T) {
		v, _ := start(t, "")
		v.Stop()
		archived := v.copyLedger()
		v.Wait()
		v.Start()
		v.sellAll()
		orders := len(v.Books().Orders)
		v.restore(archived)
		v.checkRecovered(orders, false)
	})
	t.Run("crashes while booking", func(t *testing.T) {
		v := begin(t, "")
		archived := v.copyLedgerAfterBuy()
		v.raiseStop(10_300, 10_600)
		orders := len(v.Books().Orders)
		v.restore(archived)
		v.crashAfterAdoption()
		v.PodUID = "another"
		v.Wait()
		v.Start()
		v.checkRecovered(orders, true)
	})
	t.Run("the ledger's stop still rests", func(t *testing.T) {
		v, archived := start(t, "")
		v.restore(archived)
		if !v.Resolved() || !v.Protected() {
			t.Errorf("want the stop confirmed at the start, got %q", v.Loop.Executor.Reconciling())
		}
	})
	t.Run("a takeover books the sale and pauses, also after a crash", func(t *testing.T) {
		v, stale := start(t, "")
		v.sellAll()
		v.Crash()
		v.Wait()
		v.Dir = stale
		v.PodUID = "another"
		v.Start()
		v.crashAfterAdoption()
		v.Wait()
		v.checkPauses()
		v.Books().Check(v.Agent)
	})
	t.Run("a restored backup books the sale, pauses, and trades after a resume", func(t *testing.T) {
		v, _ := start(t, "")
		backup := filepath.Join(t.TempDir(), "backup")
		v.Stop()
		_, err := ledger.Backup(v.Dir, backup, nil)
		v.Must(err)
		v.Wait()
		v.Start()
		v.sellAll()
		v.Crash()
		v.Wait()
		v.Dir = filepath.Join(t.TempDir(), "restored")
		_, _, err = ledger.Restore(backup, v.Dir, v.Clock.Now().UnixMilli(), nil)
		v.Must(err)
		data := t.TempDir()
		v.Local, err = command.Open(data)
		v.Must(err)
		v.checkPauses()
		v.Crash()
		v.Wait()
		_, err = command.Submit(data, command.Request{Control: controlcmd.Resume})
		v.Must(err)
		v.Start()
		v.Tick(2) // The sale counts as a stop, so only a new signal buys.
		v.Strategy = alwaysLong{}
		v.Restart()
		v.Until("another protected position", patience, v.Protected)
		v.sellAll()
		v.Books().Check(v.Agent)
	})
	t.Run("an old copy books the sale and pauses", func(t *testing.T) {
		v, _ := start(t, "")
		v.Stop()
		old := v.copyLedger()
		v.Wait()
		v.Start()
		v.sellAll()
		v.Stop()
		v.Wait()
		v.Dir = old
		v.checkPauses()
		v.Books().Check(v.Agent)
	})
	t.Run("an old copy adopts the moved stop and pauses", func(t *testing.T) {
		v, old := start(t, "")
		v.raiseStop(10_300)
		trigger := v.State().Open.Trigger
		v.Stop()
		v.Wait()
		v.Dir = old
		v.Start()
		v.Until("the pause", patience, func() bool { return v.State().Latch.Paused })
		v.Idle(15 * time.Second)
		if b := v.Books(); !v.Protected() || b.Stops != 1 || v.State().Open.Trigger < trigger-fixed.One/100 {
			t.Fatalf("want one stop at %s, got %+v and %+v", trigger, v.State().Open, b)
		}
		v.Move(9000)
		v.Until("the sale in a gap", patience, v.Flat)
	})
	t.Run("an old copy completes the sale that rests and pauses", func(t *testing.T) {
		v, old := start(t, "")
		v.crashWhileSaleRests()
		v.Wait()
		v.Dir = old
		v.Start()
		v.Until("the pause", patience, func() bool { return v.State().Latch.Paused })
		v.Until("the sale", patience, v.Flat)
		v.Books().Check(v.Agent)
	})
	t.Run("another agent's sell of the same quantity pauses", func(t *testing.T) {
		v, archived := start(t, noExchangeStop)
		id := core.OrderIDMark + strings.Repeat("a", 26)
		v.sellBehindTheLedger(id, v.State().Position.Qty)
		v.restore(archived)
		v.Until("the pause", patience, func() bool { return v.State().Latch.Unrecorded == id })
	})
	t.Run("a sell of the position that does not fit halts", func(t *testing.T) {
		v, archived := start(t, noExchangeStop)
		id := core.OrderIDMark + strings.Repeat("a", 18) + v.State().Fallback.ID[24:]
		v.sellBehindTheLedger(id, 2*v.State().Position.Qty)
		v.restore(archived)
		if err := v.TryTick(patience); err == nil || !strings.Contains(err.Error(), id) || !v.Holding() {
			t.Errorf("want a halt, and the position in the ledger, got %v and %+v", err, v.State().Position)
		}
	})
	t.Run("a buy pauses", func(t *testing.T) {
		v, archived := start(t, "")
		v.sellAll()
		v.Strategy = alwaysLong{}
		v.Wait()
		v.Restart()
		v.Until("another position", patience, v.Holding)
		v.Crash()
		v.Wait()
		v.Dir = archived
		v.Restored = true
		v.checkPauses()
	})
}

// copyLedger returns a copy of the ledger's folder.
func (v *Venue) copyLedger() string {
	dir := v.T.TempDir()
	v.Must(os.CopyFS(dir, os.DirFS(v.Dir)))
	return dir
}

// copyLedgerAfterBuy runs the first ticks, and returns a copy of the ledger that has the buy, but no stop.
func (v *Venue) copyLedgerAfterBuy() (dir string) {
	v.Disk.AfterCommit = func() {
		if dir == "" && len(v.Outcomes()) > 0 {
			dir = v.copyLedger()
		}
	}
	v.Tick(2)
	v.Disk = agenttest.Disk{}
	return dir
}

// restore crashes the process, and starts the next one as if it had fetched dir from the archive.
func (v *Venue) restore(dir string) {
	v.Crash()
	v.Wait()
	v.Dir = dir
	v.Restored = true
	v.Start()
}

// raiseStop lets the stop follow each price, in basis points of the first.
func (v *Venue) raiseStop(prices ...int64) {
	for _, bps := range prices {
		before := v.State().Stop().Trigger
		v.Move(bps)
		v.Until("a higher stop", patience, func() bool { return v.Protected() && v.State().Stop().Trigger > before })
	}
}

func (v *Venue) sellAll() {
	v.Lease.Command.Flatten = true
	v.Until("a flat position", patience, v.Flat)
	v.Lease.Command.Flatten = false
}

// flattenWith runs a tick that flattens, and calls fault once the change or the cancel of the stop is recorded.
// Each later record calls then.
func (v *Venue) flattenWith(fault, then func()) {
	v.Lease.Command.Flatten = true
	defer func() { v.Lease.Command.Flatten = false }()
	first := len(v.Steps())
	v.Disk.AfterCommit = func() {
		if ticks := v.Ticks(); ticks[len(ticks)-1].Cancel != "" || len(v.Steps()) > first {
			v.Disk = agenttest.Disk{BeforeCommit: then}
			fault()
		}
	}
	v.Tick(1)
}

// sellInParts flattens while the book is too thin for the first try.
func (v *Venue) sellInParts() {
	stop := v.State().Stop().Action
	stop.Reference = v.State().Position.Entry
	v.flattenWith(func() { v.Inject[PartialFill](stop) }, nil)
	v.sellAll()
}

// crashWhileSaleRests changes the stop into a sale that misses, and crashes before its outcome is recorded. The
// price is then between the stop's trigger and the sale's limit.
func (v *Venue) crashWhileSaleRests() {
	v.untilCrash(func() { v.flattenWith(func() { v.Move(9750) }, crashAt(1)) })
	if v.Books().Stops == 0 {
		v.T.Skip("the exchange has not changed the stop")
	}
	v.checkExecuted(0, 1)
}

// trySell sends one sell, which fault keeps from selling the whole position.
func (v *Venue) trySell(fault func(core.Action)) {
	v.OnNextOrder(core.Sell, fault)
	v.Lease.Command.Flatten = true
	v.Tick(1)
	v.Lease.Command.Flatten = false
	if !v.Holding() {
		v.T.Fatalf("want a sell that leaves a position, got %+v", v.Outcomes())
	}
}

// crashAfterAdoption ticks until a command record is durable, and crashes the process there.
func (v *Venue) crashAfterAdoption() {
	v.Disk.AfterCommit = func() {
		if all := v.Records(); all[len(all)-1].Kind == ledger.KindCommand {
			panic(crash{})
		}
	}
	v.untilCrash(func() { v.Until("an adoption", patience, func() bool { return false }) })
}

// untilCrash calls run, which must end in a crash of the process.
func (v *Venue) untilCrash(run func()) {
	defer func() {
		switch p := recover(); p {
		case nil: // the test has failed
		case crash{}:
			v.Disk = agenttest.Disk{}
			v.Crash()
		default:
			panic(p)
		}
	}()
	run()
	v.T.Fatalf("want a crash, got %+v", v.Outcomes())
}

// checkRecovered requires that the agent books what it lacks without an anomaly, and that the venue
// then has this many orders.
func (v *Venue) checkRecovered(orders int, holds bool) {
	since := v.State().Tick
	v.Until("the end of reconciliation", patience, v.Resolved)
	v.Tick(2)
	v.Idle(15 * time.Second)
	b := v.Books()
	found := v.Anomalies(since)
	if len(b.Orders) != orders || v.Protected() != holds || v.Holding() != holds || len(found) > 0 {
		v.T.Fatalf("want %d orders, a protected position: %t, and no anomaly, got %+v, %+v and %v",
			orders, holds, b, v.State(), found)
	}
	if s := v.State(); s.Kernel.Holding != holds {
		v.T.Errorf("want a kernel that knows the position, got %+v", s)
	}
	if events := v.State().Journal.Events; !holds && events[len(events)-1].Kind&rules.Stopped == 0 {
		v.T.Errorf("want the sale to count as stopped, got %+v", events)
	}
	v.sellAll()
	b = v.Books()
	// A stop that has ended without a fill gets no record.
	b.Orders = slices.DeleteFunc(b.Orders, func(o Order) bool { return o.Executed == 0 })
	b.Check(v.Agent)
}

// sellBehindTheLedger sells qty under that client order ID, without a record.
func (v *Venue) sellBehindTheLedger(id string, qty fixed.Value) {
	sell := venue.Order{ID: id, Action: v.State().Fallback.Action()}
	sell.Qty = qty
	v.Wait()
	sell.Expires = v.Clock.Now().Add(5 * time.Second).UnixMilli()
	if status := v.Loop.Executor.Venue.Do(v.T.Context(), sell); status.Result != core.Filled {
		v.T.Fatalf("want the sell filled, got %+v", status)
	}
}

// checkPauses starts a process, and requires that it books the sale and pauses without an order.
func (v *Venue) checkPauses() {
	orders := len(v.Books().Orders)
	v.Start()
	v.Until("the pause", patience, func() bool { return v.State().Latch.Unrecorded != "" })
	v.Tick(2)
	if s := v.State(); !s.Latch.Paused || s.Quarantine.Active || !v.Flat() || len(v.Books().Orders) != orders {
		v.T.Fatalf("want a pause, the sale booked and no order, got %+v and %+v", s, v.Books())
	}
}
