package loop_test

import (
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/losstest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// The price moves once a slot, and the daemon checks its stops as often.
const (
	slot        = 10 * time.Minute
	slotsPerDay = int(24 * time.Hour / slot)
	daysPerLife = 50
)

var daysFlag = flag.Int("days", 0, "simulate this many random `days`, in place of the tier's number")

// climate is a kind of life.
type climate string

const (
	// calm: the daemon always runs, and no slot's move exceeds the emergency slippage. The sources
	// differ, lag and fail, and the venue has a price of its own. No fill may be below the floor.
	calm climate = "calm"
	// rough: the price has gaps, and the daemon is dead for up to two days.
	rough climate = "rough"
	// stopless: no buy has a stop. The price has gaps of up to 99.9 %, and the daemon is dead for
	// up to ten days. Nothing is excused but gas.
	stopless climate = "stopless"
)

// TestNoLossExceedsItsAmount checks that no run loses more than either loss limit, under the
// guarantee's conditions. It runs the loop on random markets, with hostile strategies, restarts,
// resumes, edits, deposits, withdrawals, and clocks that are a day off. The venue fills in parts
// and at the limit, and takes fees in coins. Package losstest judges its fills.
func TestNoLossExceedsItsAmount(t *testing.T) {
	days := tier.Size(t, 900, 20_000)
	lives := cmp.Or(*daysFlag, days) / daysPerLife
	born := newLives(t)
	climates := []climate{calm, rough, stopless}
	tallies := make([]tally, len(climates))
	from, to := tier.Quarter(t, 0, lives)
	for seed := from; seed < to; seed++ {
		l := born(seed)
		l.climate = climates[seed%len(climates)]
		l.tally = &tallies[seed%len(climates)]
		l.run()
	}
	var all losstest.Tally
	for i, got := range tallies {
		all.Add(got.Tally)
		t.Logf("%s: %+v", climates[i], got)
		if got.LivesAtLimit < got.Lives/3 {
			t.Errorf("%s: expected a third of the lives to reach a limit", climates[i])
		}
	}
	if all.WorstDay < 0.95 || all.WorstTotal < 0.9 {
		t.Errorf("expected losses near both amounts, found %+v", all)
	}
}

func TestNoLossExceedsItsAmountLong(t *testing.T) {
	tier.Long(t)
	TestNoLossExceedsItsAmount(t)
}

// newLives returns a function that makes the life of a seed.
func newLives(t *testing.T) func(seed int) *life {
	set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, specs.KernelLongHold)
	if err != nil {
		t.Fatal(err)
	}
	engines, err := engine.Embedded(set)
	if err != nil {
		t.Fatal(err)
	}
	engines.Remember()
	base := configtest.New(t, config.Machine{}, configtest.Simulated, `
strategy: {http: {url: "http://127.0.0.1:1/"}}
quarantine: {clearTicks: 1}
risk: {cooldownTicks: 0}`)
	return func(seed int) *life {
		return &life{
			t:       t,
			seed:    seed,
			rng:     rand.New(rand.NewPCG(24, uint64(seed))),
			set:     set,
			engines: engines,
			config:  *base,
			tally:   &tally{},
			lease:   agenttest.Lease{Unfenced: lease.NewUnfenced(1), TimeLeft: time.Hour},
		}
	}
}

// tally counts what happened in some lives.
type tally struct {
	Lives, LivesAtLimit, LivesExcused int
	losstest.Tally
	Fills, Restarts, Edits, EditsWhileHolding, Resumes, WrongClocks, Transfers int
}

// life is one agent on one market. It is also the agent's venue, strategy and ledger.
type life struct {
	loop.Ledger // the loop calls only the methods below

	t       *testing.T
	seed    int
	climate climate // empty in a test that sets its own prices
	rng     *rand.Rand
	tally   *tally

	set     [contract.Count]core.Spec
	engines *engine.Set
	config  config.Config
	lease   agenttest.Lease
	loop    *loop.Loop
	records uint64
	now     time.Duration // since a midnight

	// The market: moveBps bounds a slot's move, and drift is its mean, as a share of that.
	// price is the bid, and the ask is spreadBps above it.
	price, drift                float64
	moveBps, slipBps, spreadBps int64
	temper                      int // selects the strategy
	// past holds the prices of the last slots, oldest first.
	past []float64
	// disruption is what is wrong now, if anything. clockStep is how far the wall clock has been set.
	disruption disruption
	clockStep  time.Duration

	// witness is what reports the true time.
	witness int

	// The venue. With gas it is a chain: it fills all or nothing, and a failed order costs gas too.
	costs guard.Costs
	// feeAsset is what a fee is paid in: quote, the coins of a buy, or a third asset.
	feeAsset    int
	base, quote fixed.Value
	stop        *restingStop
	books       losstest.Books
}

// The values of life.witness.
const (
	publishTimes = iota + 1
	sourceClocks
	venueClock
)

// The values of life.feeAsset.
const (
	feeInQuote = iota
	feeInCoins
	feeInOther
)

// restingStop is the last exchange stop.
type restingStop struct {
	venue.Order
	triggered bool
	status    venue.OrderStatus
}

func float(v fixed.Value) float64    { return float64(v) / float64(fixed.Scale) }
func decimal(f float64) fixed.Value  { return fixed.Value(f * float64(fixed.Scale)) }
func (l *life) one(in int) bool      { return l.rng.IntN(in) == 0 }
func pick[T any](l *life, of ...T) T { return of[l.rng.IntN(len(of))] }

func (l *life) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatalf("seed %d at %v: %v", l.seed, l.now, err)
	}
}

func (l *life) run() {
	every := pick(l, 1, 3, 6, 24, slotsPerDay/2, slotsPerDay) // slots between two ticks
	l.config.Tick.Interval = time.Duration(every) * slot
	l.config.Tick.StopCheck = slot
	l.price = 100
	l.moveBps = pick[int64](l, 10, 50, 150)
	l.slipBps = pick[int64](l, 0, 10)
	l.temper = l.rng.IntN(4)
	l.witness = pick(l, publishTimes, sourceClocks, venueClock)
	l.feeAsset = pick(l, feeInQuote, feeInCoins, feeInOther)
	l.costs = guard.Costs{
		FeeBpsBuy:  pick[int64](l, 0, 5, 80),
		FeeBpsSell: pick[int64](l, 0, 5, 80),
		Gas:        pick[fixed.Value](l, 0, 0, 0, fixed.One/2),
	}
	l.base = foreignCoins
	l.quote = pick[fixed.Value](l, 1000, 100_000) * fixed.One
	l.config.Params.Outage.GraceMS = pick(l, time.Minute, 5*slot).Milliseconds()
	l.edit()

	// The next tick's slot, and whether a boot must precede it.
	next := l.rng.IntN(every)
	down := true
	for at := next; at < daysPerLife*slotsPerDay; at++ {
		l.now = time.Duration(at) * slot
		l.move()
		l.workStop()
		l.disturb()
		if at == next && (down || l.one(1+2*slotsPerDay/every) || l.books.Held() > 0 && l.one(1+30/every)) {
			l.restart()
			down = false
		}
		if at == next {
			l.scheduledTick()
			next += every
			down = l.climate != calm && l.one(1+4*slotsPerDay/every)
			if down {
				next += l.outage()
			}
		}
		if !down {
			l.idle()
		}
		l.must(l.books.Err)
	}
	l.count()
}

// outage draws for how many slots the daemon is dead.
func (l *life) outage() int {
	if l.climate == stopless && l.one(5) {
		return l.rng.IntN(10 * slotsPerDay)
	}
	return l.rng.IntN(pick(l, slotsPerDay/4, 2*slotsPerDay))
}

// disturb sometimes changes the sources, the clock or the account's balance.
func (l *life) disturb() {
	if l.one(6) {
		l.disruption = l.sourceDisruption()
	}
	if l.one(3 * slotsPerDay) {
		l.misadjustClock()
	} else if l.one(18) {
		l.clockStep = 0
	}
	if l.one(2 * slotsPerDay) { // a deposit or a withdrawal
		l.quote = pick(l, 0, l.quote/2, 1000*fixed.One, 100_000*fixed.One, 100_000*fixed.One, 100_000*fixed.One)
		l.tally.Transfers++
	}
}

func (l *life) misadjustClock() {
	l.clockStep = time.Duration(pick(l, 24, -24, 25, 9, -9)) * time.Hour
	l.tally.WrongClocks++
}

// restart starts the next process, sometimes with other settings or a wrong clock.
func (l *life) restart() {
	if l.loop != nil && l.one(2) {
		l.edit()
		l.tally.Edits++
		if l.books.Held() > 0 {
			l.tally.EditsWhileHolding++
		}
	}
	if l.one(4) {
		l.misadjustClock()
	}
	l.boot()
}

// count adds the finished life to the tally.
func (l *life) count() {
	got := l.books.Tally()
	if l.climate == calm && got.BelowFloor > 0 {
		l.t.Errorf("seed %d: expected no fill below the floor in a calm market, found %d", l.seed, got.BelowFloor)
	}
	l.tally.Add(got)
	l.tally.Lives++
	l.tally.LivesAtLimit += min(got.AtDaily+got.AtTotal, 1)
	l.tally.LivesExcused += min(got.Excused, 1)
}

// idle does the work between ticks until the slot ends.
func (l *life) idle() {
	end := l.now - l.now%slot + slot
	for task := l.loop.Next(); task.At < end; task = l.loop.Next() {
		l.now = max(l.now, task.At)
		l.must(l.loop.Between(l.t.Context()))
	}
}

// disruption changes what the daemon sees. The zero value changes nothing.
type disruption struct {
	quotes  func([]guard.Quote)
	account func(*core.Account)
	bid     func(price float64) (float64, error)
}

// showing makes each source show its own price, and fail if that is 0.
func (l *life) showing(prices func() [3]float64) disruption {
	return disruption{quotes: func(quotes []guard.Quote) {
		for i, price := range prices() {
			quotes[i].Price = decimal(price)
			quotes[i].Ask = decimal(price * l.ask() / l.price)
			if price == 0 {
				quotes[i].Err = "down"
			}
		}
	}}
}

// times makes each source show a multiple of the venue's price.
func (l *life) times(a, b, c float64) disruption {
	return l.showing(func() [3]float64 { return [3]float64{l.price * a, l.price * b, l.price * c} })
}

// sourceDisruption draws how the sources behave for a while.
func (l *life) sourceDisruption() disruption {
	apart := pick(l, 0.006, 0.06)
	differ := l.times(1-apart, 1, 1+apart)
	lag := l.showing(func() [3]float64 { return [3]float64{l.past[0], l.past[0], l.past[len(l.past)/2]} })
	from := l.price
	stand := l.showing(func() [3]float64 { // only the venue moves, by up to a tenth
		market := min(max(from, l.price*0.9), l.price*1.1)
		return [3]float64{market, market, market}
	})
	return pick(l, disruption{}, disruption{}, disruption{}, differ, lag, stand, stand,
		l.times(0, 1, 1), l.times(0, 0, 1),
		l.times(0, 0, 0))
}

// move moves the price, in trends that last some hours.
func (l *life) move() {
	switch {
	case l.price < 20:
		l.drift = 1
	case l.price > 500:
		l.drift = -1
	case l.one(30):
		l.drift = pick(l, -1, -0.3, 0, 0.3, 1)
	}
	l.price *= 1 + min(max(l.drift+l.rng.NormFloat64()/2, -1), 1)*float64(l.moveBps)/1e4
	switch {
	case l.climate == calm:
	case l.price < 10: // it would take days to come back
		l.price *= pick[float64](l, 1, 1, 1, 1, 10)
	case l.climate == rough && l.one(2*slotsPerDay):
		l.price *= pick(l, 0.5, 0.8, 0.95, 1.1, 1.5)
	case l.climate == stopless && l.one(slotsPerDay/2):
		l.price *= pick(l, 0.001, 0.1, 0.3, 0.5, 0.8, 1.5, 3)
	}
	if l.seed%4 >= 2 && l.one(10) {
		l.spreadBps = pick[int64](l, 0, 5, 5, 30, 150, 450)
	}
	l.past = append(l.past[max(len(l.past)-3, 0):], l.price)
}

// edit draws new settings. The configured fees and gas are those of the venue.
func (l *life) edit() {
	p := &l.config.Params
	lost := decimal(max(l.books.LostInAll(), 0))
	if p.Capital == 0 || l.one(2) { // sometimes with a top-up for the losses so far
		p.Capital = pick[fixed.Value](l, 300, 1000, 10_000)*fixed.One + pick[fixed.Value](l, 0, 1, 1)*lost
	}
	if !p.Budget.IsSet() || l.one(2) {
		p.Budget.PerDay = pick[fixed.Value](l, 15, 30, 100) * fixed.One
		p.Budget.Total = lost + pick[fixed.Value](l, 1, 2, 5, 50)*p.Budget.PerDay
	}
	p.TradeQty = 0
	p.TradeShareBps = pick[int64](l, 5000, 10_000, 10_000)
	p.Risk.MaxPositionQty = fixed.Max
	if l.one(4) {
		p.TradeQty = pick[fixed.Value](l, 2, 8) * fixed.One
		p.TradeShareBps = 0
	}
	p.Costs = l.costs
	p.Costs.SlippageBps = l.slipBps + pick[int64](l, 1, 20)
	p.EmergencySlippageBps = l.moveBps + p.Costs.SlippageBps + l.slipBps + pick[int64](l, 0, 0, 100, 1000)
	p.StopStepBps = 0
	if l.costs.Gas == 0 && l.one(2) {
		p.StopStepBps = p.EmergencySlippageBps / 2
	}
	p.BurnShareBps = pick[int64](l, 0, 0, 100, 10_000)
	p.Risk.MaxDrawdownBps = pick[int64](l, 300, 2000, 10_000)
	p.Risk.Stops = pick(l, guard.StopLimits{}, guard.StopLimits{LossBps: 100}, guard.StopLimits{LossBps: 500},
		guard.StopLimits{TrailingBps: 300}, guard.StopLimits{LossBps: 2000, TrailingBps: 200})
	p.Risk.TrailingStartBps = pick[int64](l, 0, 0, 100)
	if l.climate == stopless {
		p.Risk.Stops.LossBps = 0
		p.Risk.TrailingStartBps = 100
	}
	l.config.Digest = fmt.Sprint(l.now)
}

// boot starts a process from a snapshot of the last one.
func (l *life) boot() {
	recovered := &replay.Replayer{}
	if l.loop != nil {
		status := l.loop.Status()
		snapshot, err := core.Encode(status.State)
		l.must(err)
		l.must(json.Unmarshal(snapshot, &recovered.State))
		recovered.Boot = status.Boot
		recovered.Stopped = l.one(2)
		l.tally.Restarts++
	}
	var err error
	l.loop, err = loop.New(l.t.Context(), loop.Deps{
		Config:     new(l.config),
		Specs:      l.engines,
		Strategy:   l,
		Ledger:     l,
		Unrecorded: true,
		Leadership: &l.lease,
		Log:        logr.Discard(),
		Gather:     func(_ context.Context, _ uint64, ms int64) []guard.Quote { return l.quotes(ms) },
		Check:      func(_ context.Context, ms int64) []guard.Quote { return l.quotes(ms) },
		NewVenue:   func(*core.State) (venue.Venue, error) { return l, nil },
		Boot:       core.Boot{Specs: l.set},
		Clock: loop.Clock{
			Wall: func() time.Time { return firstMidnight.Add(l.now + l.clockStep) },
			Boot: func() time.Duration { return l.now },
			Within: func(ctx context.Context, _ time.Duration) (context.Context, context.CancelFunc) {
				return ctx, func() {}
			},
		},
	}, recovered)
	l.must(err)
}

var firstMidnight = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func (l *life) trueMS() int64 { return firstMidnight.Add(l.now).UnixMilli() }

func (l *life) ask() float64 { return l.price * (1 + float64(l.spreadBps)/1e4) }

func (l *life) quotes(ms int64) []guard.Quote {
	q := guard.Quote{Price: decimal(l.price), Ask: decimal(l.ask()), Published: ms, Received: ms}
	switch l.witness {
	case publishTimes:
		q.Published = l.trueMS()
	case sourceClocks:
		q.Asked = ms
		q.Server = l.trueMS()
	}
	quotes := []guard.Quote{q, q, q}
	if l.disruption.quotes != nil {
		l.disruption.quotes(quotes)
	}
	return quotes
}

func (l *life) Bid(context.Context, fixed.Value) (fixed.Value, error) {
	if l.disruption.bid == nil {
		return decimal(l.price), nil
	}
	price, err := l.disruption.bid(l.price)
	return decimal(price), err
}

// scheduledTick runs a tick, before which the user releases any quarantine.
func (l *life) scheduledTick() {
	if incident := l.loop.Status().State.Quarantine.Incident; incident != "" {
		l.lease.Resume(incident)
		l.tally.Resumes++
	}
	l.must(l.loop.Tick(l.t.Context()))
}

// Ask is a strategy that wants to lose: it holds forever, churns, acts at random, or buys into
// falls. The last temper is always long.
func (l *life) Ask(_ context.Context, q *strategy.Request) core.Proposal {
	long := []bool{!l.one(10) || q.Position != nil, q.Position == nil, l.one(2), l.drift < 0, true}[l.temper]
	switch {
	case !long:
		return core.Proposal{Want: core.Flat}
	case l.climate != "" && l.one(10): // its own stop must not make the buy larger
		return core.Proposal{Want: core.Long, Stop: decimal(l.price * 0.995)}
	case l.one(5):
		return core.Proposal{Want: core.Long, Size: decimal(l.rng.Float64())}
	}
	return core.Proposal{Want: core.Long}
}

func (*life) WantsHistory() bool { return false }

// foreignCoins are in the account, and do not belong to the agent.
const foreignCoins = 5 * fixed.One

func (*life) Name() string { return "test" }

// The venue's rules for an order.
const (
	lotStep     = fixed.One / 1000
	minNotional = 5 * fixed.One
)

func (l *life) Account(context.Context) core.Account {
	a := core.Account{Base: l.base, Quote: l.quote, Lot: core.Lot{Step: lotStep, MinNotional: minNotional}}
	if l.witness == venueClock {
		a.Server = l.trueMS()
		a.Asked = a.Server + l.clockStep.Milliseconds()
		a.Received = a.Asked
	}
	if l.disruption.account != nil {
		l.disruption.account(&a)
	}
	return a
}

// terms returns the settings that a buy relies on now.
func (l *life) terms() losstest.Terms {
	p := &l.config.Params
	t := losstest.Terms{
		PerDay: float(p.Budget.PerDay), Total: float(p.Budget.Total), Step: float(lotStep),
		StopBps: p.Risk.Stops.LossBps, EmergencyBps: p.EmergencySlippageBps, MaxQty: float(p.Risk.MaxPositionQty),
	}
	if trailing := p.Risk.Stops.TrailingBps; trailing > 0 && p.Risk.TrailingStartBps == 0 {
		t.StopBps = min(cmp.Or(t.StopBps, trailing), trailing)
	}
	return t
}

// Do lets an exchange stop rest, and executes any other order at once or not at all.
func (l *life) Do(_ context.Context, o venue.Order) venue.OrderStatus {
	s := venue.OrderStatus{Result: core.Filled}
	switch o.Side {
	case core.Burn:
		l.quote = max(l.quote-o.Qty, 0)
		l.books.Burn(l.now, float(o.Qty))
	case core.Buy:
		l.books.Begin(l.terms())
		s = l.match(&o)
	case core.Sell:
		l.checkSellLimit(&o)
		o.Qty -= o.Qty % lotStep
		if o.Trigger > 0 {
			l.stop = &restingStop{Order: o, status: venue.OrderStatus{Result: core.Pending}}
			return l.stop.status
		}
		if float(o.Qty)*float(o.Reference) < float(minNotional) {
			l.books.Abandon(l.now)
			return venue.OrderStatus{Result: core.Dust}
		}
		s = l.match(&o)
	}
	if l.costs.Gas > 0 {
		s.Gas = l.costs.Gas
		l.quote -= s.Gas
		l.books.Gas(l.now, float(s.Gas))
	}
	return s
}

// checkSellLimit fails if a limit is below the floor. Only a sell that is no exchange stop may be,
// and only while the venue or a source shows such a price.
func (l *life) checkSellLimit(o *venue.Order) {
	floor := l.books.Floor() * (1 - 1e-6)
	lowest := l.price
	for _, q := range l.quotes(0) {
		if q.Err == "" {
			lowest = min(lowest, float(q.Price))
		}
	}
	if float(o.Limit) < floor && (o.Trigger > 0 || lowest > l.books.Floor()*(1+1e-6)) {
		l.must(fmt.Errorf("expected a limit of at least %f at a price of %f, found %+v", floor, lowest, o))
	}
}

// match fills an order at the bid or the ask with slippage, or at its limit. It may fill in two
// parts, or only one of them.
func (l *life) match(o *venue.Order) venue.OrderStatus {
	price := decimal(l.ask() * (1 + float64(l.slipBps)/1e4))
	missed := price > o.Limit
	if o.Side == core.Sell {
		price = decimal(l.price * (1 - float64(l.slipBps)/1e4))
		missed = price < o.Limit
	}
	if missed {
		return venue.OrderStatus{Result: core.Cancelled}
	}
	last := pick(l, price, o.Limit)
	part := o.Qty / 2
	part -= part % lotStep
	if l.climate == "" || l.costs.Gas > 0 || part == 0 || !l.one(3) {
		return venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{l.fill(o.Side, o.Qty, last)}}
	}
	s := venue.OrderStatus{Result: core.Partial, Fills: []core.Fill{l.fill(o.Side, part, price)}}
	if l.one(2) {
		s.Result = core.Filled
		s.Fills = append(s.Fills, l.fill(o.Side, o.Qty-part, last))
	}
	return s
}

// fill books one execution.
func (l *life) fill(side core.Side, qty, price fixed.Value) core.Fill {
	f := core.Fill{Qty: qty, Price: price}
	notional := float(qty) * float(price)
	feeBps := l.costs.FeeBpsSell
	if side == core.Buy {
		feeBps = l.costs.FeeBpsBuy
	}
	switch fee := decimal(notional * float64(feeBps) / 1e4); {
	case l.feeAsset == feeInCoins && side == core.Buy:
		f.BaseFee = qty * fixed.Value(feeBps) / 10_000
	case l.feeAsset == feeInOther:
		f.OtherFee = fee
	default:
		f.Fee = fee
	}
	if side == core.Buy {
		l.base += qty - f.BaseFee
		l.quote -= decimal(notional) + f.Fee
		l.books.Buy(float(qty), float(qty-f.BaseFee), float(price), float(f.Fee+f.OtherFee))
	} else {
		l.base -= qty
		l.quote += decimal(notional) - f.Fee
		l.books.Sell(l.now, float(qty), float(price), float(f.Fee+f.OtherFee))
	}
	l.tally.Fills++
	if l.base < foreignCoins {
		l.t.Fatalf("seed %d at %v: foreign coins were sold", l.seed, l.now)
	}
	return f
}

// workStop triggers the exchange stop, and fills it at its limit.
func (l *life) workStop() {
	s := l.stop
	if s == nil || s.status.Result.Final() {
		return
	}
	s.triggered = s.triggered || l.price <= float(s.Trigger)
	if s.triggered && l.price >= float(s.Limit) {
		s.status = venue.OrderStatus{Result: core.Filled, Fills: []core.Fill{l.fill(core.Sell, s.Qty, s.Limit)}}
	}
}

func (l *life) Query(_ context.Context, o venue.Order) venue.OrderStatus {
	if l.stop == nil || l.stop.ID != o.ID {
		return venue.OrderStatus{Result: core.NotFound} // a fallback exit
	}
	return l.stop.status
}

func (l *life) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	if l.Query(ctx, o).Result == core.Pending {
		l.stop.status.Result = core.Cancelled
	}
	return l.Query(ctx, o)
}

// OpenOrders is asked only by a new ledger.
func (*life) OpenOrders(context.Context) ([]venue.OpenOrder, error) { return nil, nil }

// Commit returns a unique leaf, from which an order's ID is derived.
func (l *life) Commit(ledger.Kind, int64, uint64, []byte) (r ledger.Receipt, _ error) {
	l.records++
	r.Seq = l.records
	binary.BigEndian.PutUint64(r.Leaf[:], l.records)
	return r, nil
}

func (*life) SealError() error { return nil }
