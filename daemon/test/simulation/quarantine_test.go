package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/shadow"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var quarantineIntervals = []time.Duration{250 * time.Millisecond, 24 * time.Hour}

// quarantineCause is a fault that begins a quarantine.
type quarantineCause struct {
	name string
	code core.AnomalyCode
	// begin starts the fault. It needs a position if held is set, and otherwise meets a buy.
	begin func(*bench)
	held  bool
	// once is set for an event, which leaves nothing that a tick could see.
	once bool
	// lasts, if set, limits the fault's duration, because it would become another fault.
	lasts time.Duration
	spec  string
	edit  func(*config.Config)
}

var quarantineCauses = []quarantineCause{
	{name: "no prices", code: core.OracleStale, held: true, begin: func(b *bench) { b.noPrices = true }},
	{name: "an overflow", code: core.GuardError, begin: func(b *bench) { b.price = "9223372036.5" }},
	{name: "a dead engine", code: core.NoVerdict, held: true, begin: failsKernel(errors.New("gone"))},
	{name: "two engines", code: core.EngineDisagreement, held: true, begin: failsKernel(&shadow.DisagreementError{})},
	{name: "a witness", code: core.WitnessDisagreement, held: true, begin: inverts(contract.CooldownCrossCheck)},
	{name: "an invariant", code: core.InvariantBroken, held: true, begin: inverts(contract.InvariantMonitor)},
	{name: "a stall", code: core.Stalled, held: true, begin: inverts(contract.LivenessMonitor)},
	{name: "a buy above the limit", code: core.PreTradeDenied, once: true, begin: func(*bench) {},
		edit: func(c *config.Config) { c.Params.Risk.MaxPositionQty = fixed.One / 2 }},
	{name: "a rejected buy", code: core.OrderRejected, once: true, begin: responds(core.Rejected)},
	{name: "rejected sells", code: core.OrderRejected, held: true, begin: responds(core.Rejected)},
	{name: "a buy without a status", code: core.OrderAmbiguous, begin: losesResponses},
	{name: "a sell without a status", code: core.OrderAmbiguous, held: true, begin: losesResponses},
	{name: "a false resolution", code: core.ResolutionContradicted, once: true, begin: resolvesFalsely},
	{name: "a rejected stop", code: core.StopRejected, once: true, spec: "risk: {exchangeStop: true, stopLossBps: 300}",
		begin: changesStatus(func(o venue.Order, status *venue.OrderStatus) {
			if o.Trigger > 0 {
				*status = venue.OrderStatus{Result: core.Rejected, Reason: "not allowed"}
			}
		})},
	{name: "a fill beyond the limit", code: core.SlippageExceeded, once: true,
		begin: changesStatus(func(o venue.Order, status *venue.OrderStatus) { status.Fills[0].Price = o.Limit + 1 })},
	{name: "a buy that fills twice", code: core.SettlementMismatch, once: true, begin: fillsTwice},
	{name: "a reused ID", code: core.ReplayAlert, once: true,
		begin: changesStatus(func(_ venue.Order, status *venue.OrderStatus) { status.Replay = true })},
	{name: "sells that miss", code: core.PositionMismatch, held: true, begin: responds(core.Cancelled)},
	{name: "missing coins", code: core.BalanceLow, held: true, lasts: 45 * time.Second, begin: hidesCoins},
	{name: "coins that stay missing", code: core.PositionGone, held: true, begin: hidesCoins},
	{name: "a drawdown", code: core.RiskHalted, held: true, spec: "risk: {maxDrawdownBps: 50}",
		begin: func(b *bench) { b.price = "90" }},
}

func failsKernel(err error) func(*bench) {
	return func(b *bench) { b.kernelErr = err }
}

func inverts(monitor contract.ID) func(*bench) {
	return func(b *bench) {
		b.outputs = func(id contract.ID, out []uint64) {
			if id == monitor {
				out[0] ^= 1
			}
		}
	}
}

// responds lets the strategy sell any position, and gives every order that result without executing it.
func responds(result core.Result) func(*bench) {
	return func(b *bench) {
		if b.Holding() {
			b.want = core.Flat
		}
		b.do = func(venue.Order) venue.OrderStatus { return venue.OrderStatus{Result: result, Reason: "no"} }
	}
}

// changesStatus executes every order, and changes the response.
func changesStatus(change func(venue.Order, *venue.OrderStatus)) func(*bench) {
	return func(b *bench) {
		b.do = func(o venue.Order) venue.OrderStatus {
			status := b.Market.Do(b.T.Context(), o)
			change(o, &status)
			return status
		}
	}
}

func fillsTwice(b *bench) {
	changesStatus(func(o venue.Order, status *venue.OrderStatus) {
		if o.Side == core.Buy {
			o.ID += "again"
			status.Fills = append(status.Fills, b.Market.Do(b.T.Context(), o).Fills...)
		}
	})(b)
}

func losesResponses(b *bench) {
	responds(core.Ambiguous)(b)
	b.silent = true
}

// resolvesFalsely states too low a price for a buy whose status is unknown.
func resolvesFalsely(b *bench) {
	changesStatus(func(_ venue.Order, status *venue.OrderStatus) {
		*status = venue.OrderStatus{Result: core.Ambiguous}
	})(b)
	b.silent = true
	b.skipToTick()
	b.want = core.Keep
	b.pass(time.Minute)
	stated := core.Resolution{ID: b.State().Open.ID, By: "user"}
	stated.Total = core.Fill{Qty: fixed.One, Price: 95 * fixed.One}
	must(command.Submit(b.dataDir, command.Request{Resolve: stated}))
	b.skipToTick()
	b.benchFaults = benchFaults{}
	b.Restart() // A start asks the venue about the order at once.
	b.Tick(1)
}

func hidesCoins(b *bench) {
	responds(core.Rejected)(b)
	b.account = func(a *core.Account) { a.Base = 0 }
}

func TestEveryAnomalyHasAQuarantineCause(t *testing.T) {
	for _, code := range core.Codes() {
		onBench := slices.ContainsFunc(quarantineCauses, func(c quarantineCause) bool { return c.code == code })
		inWorld := slices.ContainsFunc(worldCauses, func(c worldCause) bool { return c.code == code })
		if !code.Warning() && !onBench && !inWorld {
			t.Errorf("expected a fault in quarantineCauses that leads to %s, found none", code)
		}
	}
}

// An outage follows each fault at once, so that no tick can see whether the fault is over.
func TestQuarantineOutlastsItsFault(t *testing.T) {
	outages := []struct {
		name   string
		faults benchFaults
	}{
		{"prices", benchFaults{noPrices: true}},
		{"balances", benchFaults{account: func(a *core.Account) { *a = core.Account{Err: "status 502"} }}},
	}
	for i, cause := range quarantineCauses {
		for j, interval := range quarantineIntervals {
			for k, outage := range outages {
				if tier.Runs(t, (i+j)%2 == k && interval > time.Second) {
					t.Run(fmt.Sprint(cause.name, "/", interval, "/no ", outage.name), func(t *testing.T) {
						cause.check(t, interval, outage.faults)
					})
				}
			}
		}
	}
}

func TestQuarantineOutlastsItsFaultLong(t *testing.T) {
	tier.Long(t)
	TestQuarantineOutlastsItsFault(t)
}

func (c *quarantineCause) check(t *testing.T, interval time.Duration, outage benchFaults) {
	// enough is some multiples of the time that ten clean ticks take.
	enough := min(40*interval, 3*time.Minute)
	b := newBench(t, fmt.Sprintf("tick: {interval: %v}", interval), c.spec)
	b.Edit = c.edit
	b.Start()
	b.Tick(1)
	b.want = core.Long
	if c.held {
		b.skipToTick()
		b.await("a position", 0, b.Holding)
	}
	c.begin(b)
	began := func() bool { return b.found[c.code] && b.State().Quarantine.Active }
	for ticks := 0; ticks < 4 && !began(); ticks++ {
		b.skipToTick()
	}
	b.await("the quarantine", 2*time.Minute, began)
	b.want = core.Keep
	forged := b.outputs != nil // A replay rightly rejects such outputs.

	b.mustLast = "as long as its fault"
	if !c.once {
		b.pass(cmp.Or(c.lasts, enough))
	}
	if !c.once && c.lasts == 0 {
		b.skipToTick()
	}
	b.mustLast = "through an outage"
	b.benchFaults = outage
	b.pass(enough)
	b.skipToTick()

	b.benchFaults = benchFaults{}
	if c.code.AlwaysManual() {
		b.mustLast = "until its release"
		b.pass(enough)
		b.skipToTick()
		b.await("the sale", time.Minute, b.Flat)
		b.skipToTick()
		b.mustLast = ""
		b.Acknowledge()
		b.skipToTick()
	}
	b.mustLast = ""
	b.await("the quarantine's end", enough+time.Minute, func() bool { return !b.State().Quarantine.Active })
	if !b.Flat() {
		t.Errorf("expected no position after the quarantine, found %s", b.State().Position.Qty)
	}
	if !forged {
		b.CheckReplay()
	}
}

// worldCause is a fault that begins a quarantine of the whole daemon.
type worldCause struct {
	code          core.AnomalyCode
	venue, events string
}

var worldCauses = []worldCause{
	{core.OracleStale, "kraken", "hold booked want=keep noquorum=1h"},
	{core.LedgerDamaged, "paper", "want=keep wait=5s diskrot=1h restart"},
	{core.ChainReorganized, chainVenue, "hold booked want=keep reorg=drop"},
}

func TestQuarantineOfTheWholeDaemonOutlastsItsFaultLong(t *testing.T) {
	tier.Long(t)
	for _, cause := range worldCauses {
		for _, interval := range quarantineIntervals {
			s := must(parse(fmt.Sprintf("%s %v: %s", cause.venue, interval, cause.events)))
			t.Run(fmt.Sprint(cause.code, "/", interval), func(t *testing.T) {
				// The invariants allow for neither a manual quarantine nor the sale after a reorganisation.
				r := runPrepared(t, s, s.command(), traceOutput(), func(w *world) { w.invariants = nil }, cause.check)
				if r.failure != nil {
					t.Errorf("%s\n%s", r.failure, s.command())
				}
			})
		}
	}
}

func (c worldCause) check(w *world) {
	w.await(5*time.Minute, func() bool { return w.quarantine.Reason == c.code })
	first := w.quarantine
	w.fail("begins", expect(first.Reason == c.code, "expected a quarantine for %s, found %+v", c.code, first))
	w.pass(time.Minute)
	w.fail("lasts", expect(w.quarantine.Since == first.Since, "expected %+v, found %+v", first, w.quarantine))
	clear(w.until)
	w.await(90*time.Second, func() bool { return !w.quarantine.Active })
	w.fail("ends", expect(w.quarantine.Active == c.code.AlwaysManual(),
		"expected only a manual quarantine to outlast its fault, found %+v", w.quarantine))
}
