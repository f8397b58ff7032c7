package prove

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// These are the amounts that the search uses. One unit is half a trade, so a position has 0, 1 or 2
// units. The price never changes. Instead, the price history, the cost basis and the equity peak
// are set before every tick, so that each comparison has the chosen result.
const (
	unit  = fixed.Value(1_000_000_000)
	full  = 2 * unit
	price = 100 * unit
	cash  = 1_000_000 * unit
	nowMS = 1 << 40
	// changedMS is when an exchange stop was changed into the sale. That is long ago, because the
	// graph has no clock.
	changedMS = 1
	// saleLimit is the limit price of a sell, and fallenPrice a price at which that sell misses.
	saleLimit   = price - 2*unit
	fallenPrice = saleLimit - unit
	// overshoot is how much worse than its limit price an order may be filled.
	overshoot = unit
	// shareBps is the share of the cash that a simulated buy spends. It pays for 2.97 units, which
	// rounds down to a full position of 2. A pushed proposal is scaled by pushedSize, and also
	// rounds down to 2.
	shareBps   = 3
	pushedSize = unit * 9 / 10
)

// These settings, in bps, apply to every simulated exchange stop. stopTrigger follows from them.
const (
	trailingBps  = 5000
	stepBps      = 100
	emergencyBps = 200

	stopTrigger = price / 2
)

// These are the simulated strategy's stops and target when none is hit. heldStop is the position's
// stop. A long proposes lowerStop, to check that a stop is never lowered. Both are below the
// trailing stop.
const (
	heldStop  = price / 4
	lowerStop = price / 8
	farTarget = 8 * price
)

// maxAgeMS is the age up to which a quote is fresh.
const maxAgeMS = 1000

// graceMS is how long a position is kept without a quorum.
const graceMS = 1000

// outages maps each simulated state of the price sources to the outage settings and the outage's
// duration so far.
var outages = [inGrace + 1]struct {
	params   core.OutageParams
	lastedMS int64
}{
	noSource:    {lastedMS: 1},
	belowQuorum: {core.OutageParams{GraceMS: graceMS, Hold: core.HoldWithStop}, graceMS},
	inGrace:     {core.OutageParams{GraceMS: graceMS}, graceMS - 1},
}

// diskWarning represents every warning that blocks a buy.
var diskWarning = core.Anomaly{Code: core.DiskLow}

// seenBefore holds the digest of an earlier proposal's ID, so that a duplicate can be simulated.
var seenBefore = []string{core.ProposalDigest("old")}

// All simulated quarantines, orders and fallback exits share these IDs. No decision depends on
// their values.
const (
	incident   = "q1"
	orderID    = "id"
	fallbackID = "exit id"
)

// world turns the search's abstract inputs, such as "a stop is hit", into the core.Params and
// core.Observation for a real tick.
type world struct {
	params core.Params
	// variants holds the parameters with and without a tight position limit, and with and without a
	// strategy.
	variants [2][2]core.Params
	obs      core.Observation
	lot      core.Lot
	quotes   [2]guard.Quote
	// windows holds a price history for each combination of a low price and a rising trend.
	windows                    [4][]fixed.Value
	autoAnomaly, manualAnomaly []core.Anomaly
}

func newWorld(l Limits) *world {
	w := &world{
		autoAnomaly:   []core.Anomaly{{Code: core.ReplayAlert}},
		manualAnomaly: []core.Anomaly{{Code: core.LedgerDamaged}},
		params: core.Params{
			FailHoldTicks: l.FailHoldTicks,
			ClearTicks:    l.ClearTicks,
			ManualRelease: l.ManualRelease,
			Freshness: guard.FreshnessLimits{
				MinQuorum:    2,
				ToleranceBps: 50,
				MaxAgeMS:     []int64{maxAgeMS, maxAgeMS},
			},
			Costs:                guard.Costs{SlippageBps: 100},
			TradeQty:             full,
			BurnShareBps:         1000,
			EmergencySlippageBps: emergencyBps,
			StopStepBps:          stepBps,
			ChangesStop:          true,
			MostGainBps:          1000,
			CooldownTicks:        l.CooldownTicks,
			Capital:              cash,
			Risk: guard.RiskLimits{MaxPositionTicks: l.MaxPositionTicks, MaxPositionQty: full, MaxDrawdownBps: 5000,
				Stops: guard.StopLimits{TrailingBps: trailingBps}},
			HoldIsProgress: l.HoldIsProgress,
			Signal: signal.Params{
				BandWindow:   2,
				TargetBps:    100,
				TrendWindow:  1,
				VolumeWindow: 1,
				MinVolume:    unit,
			},
		},
	}
	if l.Share {
		w.params.TradeQty = 0
		w.params.TradeShareBps = shareBps
		w.params.Risk.MaxPositionQty = fixed.Max
		w.lot.Step = unit
	}
	w.windows[windowOf(false, false)] = []fixed.Value{10 * unit, 150 * unit}
	w.windows[windowOf(false, true)] = []fixed.Value{50 * unit, 50 * unit}
	w.windows[windowOf(true, false)] = []fixed.Value{200 * unit, 200 * unit}
	w.windows[windowOf(true, true)] = []fixed.Value{200 * unit, 50 * unit}
	for tight := range w.variants {
		for own := range w.variants[tight] {
			p := w.params
			if tight == 1 {
				p.Risk.MaxPositionQty = unit
			}
			if own == 1 {
				p.Strategy = core.StrategyParams{Kind: "own", SilentTicks: silentTicks}
			}
			w.variants[tight][own] = p
		}
	}
	return w
}

// silentTicks is the number of consecutive missed responses after which a position is sold.
const silentTicks = 2

// settings returns the settings of a tick. With tight, the position limit is one unit. With own, a
// user strategy provides the signal.
func (w *world) settings(tight, own bool) *core.Params {
	at := func(on bool) int {
		if on {
			return 1
		}
		return 0
	}
	return &w.variants[at(tight)][at(own)]
}

// responded and pushed give, for each simulated signal, the strategy's response and the proposals
// that arrive in the inbox.
var (
	responded = [signalKinds]*core.Proposal{
		signalKeep:     {Want: core.Keep},
		signalFlat:     {Want: core.Flat},
		signalLong:     {Want: core.Long, Stop: lowerStop, Target: farTarget},
		signalBeyond:   {Want: core.Long, Stop: price},
		signalSameLong: {Want: core.Long},
		signalNewLong:  {Want: core.Long},
		signalNothing:  {Missing: "no response"},
		signalTooLong:  {Missing: "no response"},
		signalPaused:   {Missing: "no response"},
	}
	pushed = [signalKinds][]core.Proposal{
		pushesLong: {{Want: core.Long, ID: "new"}},
		pushesFlat: {{Want: core.Flat, ID: "new"}},
		pushesOld:  {{Want: core.Long, ID: "old"}},
	}
	pushedWithSize = []core.Proposal{{Want: core.Long, ID: "new", Size: pushedSize}}
)

// windowOf returns the index of the price history for which the price is low or not, and rising or
// not.
func windowOf(below, up bool) int {
	at := 0
	if below {
		at |= 1
	}
	if up {
		at |= 2
	}
	return at
}

// prepare sets up a tick with the conditions o and the market m. It overwrites the prices and
// amounts in s, and returns the tick's parameters and observation. The next call overwrites the
// observation.
func (w *world) prepare(s *core.State, o conditions, m market) (*core.Params, *core.Observation) {
	p := w.settings(o.risk == excess, m.signal != noStrategy)
	obs := &w.obs
	*obs = core.Observation{
		MS:       nowMS,
		Quotes:   w.quotes[:],
		Account:  core.Account{Base: s.Position.Qty, Quote: cash, Lot: w.lot},
		Lease:    core.LeaseHeld,
		Expires:  nowMS,
		Flatten:  o.flatten,
		Proposal: responded[m.signal],
		Pushed:   pushed[m.signal],
		Unlock:   m.signal == signalUnlock,
	}
	if m.signal == pushesLong && p.TradeShareBps > 0 {
		obs.Pushed = pushedWithSize
	}
	if o.sellExpired {
		obs.MS++ // One millisecond later, every earlier order has expired.
	}
	if o.reconciling {
		obs.Reconciling = "exit " + fallbackID
	}
	for i := range w.quotes {
		q := guard.Quote{Source: "s", Received: nowMS}
		if m.fresh == fresh || m.fresh == belowQuorum && i == 0 {
			q.Price = price
			q.Published = nowMS
		} else {
			q.Err = "dead"
		}
		if m.vol {
			q.Volume = unit
		}
		w.quotes[i] = q
	}
	p.Outage = outages[m.fresh].params
	obs.StaleMS = outages[m.fresh].lastedMS
	s.Signal = signal.State{Prices: w.windows[windowOf(m.below, m.up)]}
	s.Peak = 1
	if o.risk == drawdown {
		s.Peak = 4 * cash
	}
	if s.Position.Qty > 0 {
		s.Position.Entry = price
		s.Position.Cost = 1000 * s.Position.Qty
		if m.above {
			s.Position.Entry = price / 2
		}
		if m.profit {
			s.Position.Cost = s.Position.Qty
		}
		s.Position.High = price
		if o.risk == stop {
			s.Position.High = 4 * price
		}
	}
	s.Strategy = strategyState(s, o, m)
	switch o.event {
	case autoAnomaly:
		obs.Events = w.autoAnomaly
	case manualAnomaly:
		obs.Events = w.manualAnomaly
	}
	switch o.balance {
	case balanceHalf:
		obs.Account.Base = max(0, s.Position.Qty-unit)
	case balanceEmpty:
		obs.Account.Base = 0
	case balanceUnknown:
		obs.Account = core.Account{Err: "no response"}
	}
	switch o.hindrance {
	case warning:
		obs.Events = append(slices.Clip(obs.Events), diskWarning)
	case marketClosed, sellsRejected:
		obs.Account.MarketStatus = "closed"
		obs.Account.SellsRejected = o.hindrance == sellsRejected
	}
	switch o.lease {
	case leaseThin:
		obs.Lease = core.LeaseMarginThin
	case leaseLost:
		obs.Lease = core.LeaseLost
	}
	if o.released {
		obs.Resume = s.Quarantine.Incident
	}
	switch {
	case o.noFunds && s.LastPrice == 0 && m.fresh != fresh:
		// Without a price yet, a buy's cost is unknown, so simulate a lack of funds with a failed
		// balance query.
		obs.Account = core.Account{Err: "no response"}
	case o.noFunds && p.TradeShareBps > 0 && s.Position.Qty == 0:
		// Simulate a lack of funds. A buy that is sized as a share of equity shrinks to fit the
		// balance, so it fails only below the venue's minimum quantity. Set that minimum only while
		// flat: it would make a half-sold position too small to sell.
		obs.Account.Quote = min(obs.Account.Quote, 3*price/2)
		obs.Account.Lot.MinQty = full
	case o.noFunds:
		obs.Account.Quote = 0
	}
	return p, obs
}

// strategyState returns the strategy state that a simulated tick with the inputs o and m needs.
// From s it keeps only whether a stop was hit. If one was, the last response can't have been keep,
// because keep clears that flag.
func strategyState(s *core.State, o conditions, m market) core.StrategyState {
	own := core.StrategyState{Stopped: s.Strategy.Stopped, Seen: seenBefore}
	own.Paused = m.followsKeep() && !own.Stopped
	if m.signal == signalTooLong {
		own.Silent = silentTicks - 1
	}
	if s.Holds() {
		own.Stop = heldStop
		own.Target = farTarget
	}
	switch o.risk {
	case ownStop:
		own.Stop = price
	case ownTarget:
		own.Target = price
	}
	return own
}
