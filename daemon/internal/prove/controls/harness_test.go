package controls

import (
	"sync"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/budget"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// The amounts of the tick that baselineTick returns. tiny is the smallest positive fixed.Value.
const (
	one    = fixed.One
	cent   = fixed.One / 100
	tiny   = fixed.Value(1)
	price  = 100 * one
	qty    = 2 * one
	equity = 10_000 * one
	// crashFloor is the lowest limit of any sell.
	crashFloor = 85 * one
	today      = 20_000
	now        = today*dayMS + 3_600_000
	dayMS      = 86_400_000
	// The baseline buy reserves worstCase: twice 101.0101 less 79.184, and the allowance for rounding. With
	// roomForOne, it is cut to one coin.
	worstCase  = 43_652_200_012 * tiny
	roomForOne = 21_826_100_009 * tiny
)

// world holds a tick's inputs, and the values that it is expected to compute.
type world struct {
	p    core.Params
	s    core.State
	o    core.Observation
	want struct {
		equity, baseline, buyQty fixed.Value
		trades                   uint64 // today's, before this tick
		// floor is the lowest limit of a sell. lostInDay is the least that the tick must remember.
		floor, lostInDay fixed.Value
		// swaps is true if the exchange stop must be cancelled, unless another cause keeps it.
		swaps bool
		// changes is true if the stop must be changed into the sale, in place of that cancel.
		changes bool
	}
}

// baselineTick returns a tick with a long signal, at which every limit is just short of being reached.
func baselineTick(held bool) *world {
	quote := guard.Quote{Source: "s", Price: price, Published: now - 5000, Received: now}
	w := &world{
		p: core.Params{
			FailHoldTicks: 2, ClearTicks: 1, TradeQty: qty, BurnShareBps: 1000,
			Costs: guard.Costs{SlippageBps: 100}, EmergencySlippageBps: 200, MostGainBps: 1000,
			Freshness: guard.FreshnessLimits{MinQuorum: 2, ToleranceBps: 50, MaxAgeMS: []int64{5000, 5000}},
			Strategy:  core.StrategyParams{Kind: "own"},
			Risk: guard.RiskLimits{
				MaxPositionTicks: 10,
				MaxPositionQty:   qty,
				MaxDrawdownBps:   5000,
				MaxTradesPerDay:  3,
				Stops:            guard.StopLimits{LossBps: 2000, TrailingBps: 5000, ProfitBps: 2500},
			},
		},
		s: core.State{
			Tick:      100,
			LastPrice: price,
			Cash:      equity,
			Capital:   11_000*one - tiny,
			Peak:      19_995 * one,
			DayStart:  core.DayStart{Day: today, Equity: 12_498 * one, Last: equity},
			Trades:    core.Trades{Day: today, Count: 2},
			Config:    "admitted",
			Admitted:  "admitted",
			Policy: &core.Policy{
				Verdict:    core.PolicyCompliant,
				Allocation: core.PolicyAllocation{Capital: equity},
			},
		},
		o: core.Observation{
			MS:       now,
			Quotes:   []guard.Quote{quote, quote},
			Account:  core.Account{Quote: 202 * one},
			Lease:    core.LeaseHeld,
			Proposal: &core.Proposal{Want: core.Long},
		},
	}
	w.want.equity = equity
	w.want.baseline = 12_498 * one
	w.want.buyQty = qty
	w.want.trades = 2
	w.want.floor = crashFloor
	if held {
		w.s.Position = core.Position{
			Qty:       qty,
			Cost:      250 * one,
			Entry:     125*one - cent,
			High:      200*one - cent,
			EntryTick: 92,
		}
		w.s.Strategy.Stop = price - tiny
		w.s.Strategy.Target = price + tiny
		w.s.Cash = 9_800 * one
		w.s.Kernel.Holding = true
		w.o.Account.Base = qty
	}
	return w
}

// dayStart sets a day's starting and last equity in the state. want is the baseline of PnL today
// that is expected after the tick.
func (w *world) dayStart(day int64, start, last, want fixed.Value) {
	w.s.DayStart = core.DayStart{Day: day, Equity: start, Last: last}
	w.want.baseline = want
}

// worth sets the agent's equity to amount, with no drawdown and no loss.
func (w *world) worth(amount fixed.Value) {
	w.s.Cash += amount - equity
	w.s.Capital = amount
	w.s.Peak = amount
	w.want.equity = amount
	w.dayStart(today, amount, amount, amount)
}

// amounts sets the two loss limits, and the total loss so far.
func (w *world) amounts(perDay, total, lostInAll fixed.Value) {
	w.p.Budget = core.Amounts{PerDay: perDay, Total: total}
	w.s.Capital = equity + lostInAll
	w.s.RealizedPnL = -lostInAll
}

// lost adds a loss of this age to the day's. Unless it is 24 hours old, the tick must keep it.
func (w *world) lost(amount fixed.Value, ageMS int64) {
	w.s.Losses[0] = budget.Loss{MS: now - ageMS, Amount: amount}
	if ageMS < dayMS {
		w.want.lostInDay = amount
	}
}

// lostYesterday uses up the day's amount with a loss that is exactly 24 hours old. kept is true if
// the tick's time is not confirmed, so that it must keep the loss.
func (w *world) lostYesterday(kept bool) {
	w.amounts(worstCase, 150*one, 0)
	w.lost(worstCase, dayMS)
	if kept {
		w.want.lostInDay = worstCase
	}
}

// cutToOne sets amounts that cut the buy to one coin.
func (w *world) cutToOne(perDay, lostInAll fixed.Value) {
	w.amounts(perDay, 150*one, lostInAll)
	w.want.buyQty = one
}

// editWhileHolding gives the position the stop and the emergency slippage of its buy, and then
// removes the stops and widens both slippages.
func (w *world) editWhileHolding(entry, floor fixed.Value) {
	w.s.Position.Entry = entry
	w.s.Position.Reserve = core.Reserve{Amount: 55 * one, StopBps: 2000, EmergencyBps: 200}
	w.p.Risk.Stops = guard.StopLimits{}
	w.p.Costs.SlippageBps = 1000
	w.p.EmergencySlippageBps = 1000
	w.want.floor = floor
}

// exitUnderStop sets a working exchange stop, and an exit that began ageMS ago and may be left to
// it for 5 s. swaps is true if the stop must be cancelled now.
func (w *world) exitUnderStop(ageMS int64, trigger, limit fixed.Value, swaps bool) {
	w.p.StopStepBps = 100
	w.p.StopWaitMS = 5000
	w.s.Exit = reason.StopLoss
	w.s.ExitMS = now - ageMS
	w.s.Open = &core.Intent{
		Action: core.Action{Side: core.Sell, Qty: qty, Trigger: trigger, Limit: limit, Reason: reason.StopLoss},
		ID:     "stop",
		Stop:   core.StopStatus{State: core.StopWorking},
	}
	w.want.swaps = swaps
}

// exitByChange sets an exit at a venue that changes the exchange stop, which is far below the
// market. changes is true if the stop must become the sale now.
func (w *world) exitByChange(state core.StopState, changes bool) {
	w.exitUnderStop(0, 90*one, 88*one, changes)
	w.p.ChangesStop = true
	w.s.Open.Stop.State = state
	w.want.changes = changes
}

// restingSale sets an exchange stop that was changed into a sale with this limit ageMS ago.
func (w *world) restingSale(ageMS int64, limit fixed.Value) {
	w.exitByChange(core.StopWorking, false)
	w.s.SellTried = true
	w.s.Open.Limit = limit
	w.s.Open.Stop.SellingMS = now - ageMS
}

// quote sets the prices of the two sources.
func (w *world) quote(first, second fixed.Value) {
	w.o.Quotes[0].Price = first
	w.o.Quotes[1].Price = second
}

// outage makes both price sources fail, as they have for ms milliseconds.
func (w *world) outage(ms int64) {
	w.o.Quotes = []guard.Quote{{Err: "down"}, {Err: "down"}}
	w.o.StaleMS = ms
	w.p.Outage.GraceMS = 9001
}

// command applies commands. The loop reports a flatten to each later tick.
func (w *world) command(list ...core.Command) {
	for i := range list {
		w.s = core.ApplyCommand(w.s, &list[i])
	}
	w.o.Flatten = w.s.Latch.Flattened
}

// killSwitch applies a policy with this position of the kill switch.
func (w *world) killSwitch(position core.KillSwitch, incident int64) {
	policy := *w.s.Policy
	policy.KillSwitch = position
	policy.Incident = incident
	w.s = core.ApplyCommand(w.s, &core.Command{Policy: &policy})
}

// builtIn replaces the strategy with the built-in signal, whose previous price equals the current
// one.
func (w *world) builtIn(p signal.Params) {
	p.BandWindow = 1
	p.VolumeWindow = 1
	w.p.Strategy.Kind = ""
	w.p.Signal = p
	w.s.Signal.Prices = []fixed.Value{price}
	w.o.Proposal = nil
}

var (
	blockingRule = firing(false)
	exitRule     = firing(true)
)

// firing returns a function for a rule that fires at any fresh price. It translates the rule at its
// first call, so that a daemon's start does not.
func firing(exit bool) func() []rules.Rule {
	return sync.OnceValue(func() []rules.Rule {
		// Compile would refuse it, because it blocks forever. The text is valid.
		r, _, _ := (&rules.Source{Name: "any", When: "spread >= 0% or gain > -99%", Exit: exit}).Translate()
		return []rules.Rule{r}
	})
}

// The terms of an approval, and the request that the baseline tick opens under them.
var (
	approval = core.ApprovalParams{TimeoutMS: 1000, BandBps: 200}
	opened   = core.BuyRequest{ID: "new", Qty: qty, Ask: price, Expires: now + 1000}
)

// approve opens a buy request with the ID "asked" at this ask price, 1 ms before it expires. It
// then applies an approval for id, which may name another request.
func (w *world) approve(id string, ask fixed.Value) {
	w.p.Approval = approval
	w.s.Request = &core.BuyRequest{ID: "asked", Qty: w.want.buyQty, Ask: ask, Expires: now + 1}
	w.s = core.ApplyCommand(w.s, &core.Command{Approval: &core.Approval{ID: id}})
	w.s.Strategy.Long = &core.PendingLong{Proposal: core.Proposal{Want: core.Long}, Phase: core.AwaitingApproval}
}
