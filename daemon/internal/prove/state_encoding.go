package prove

import (
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// These phases say what happens next in a state: a tick, a venue response or an execution step.
const (
	atStart   = iota // A tick begins, and first queries the venue about any open order.
	atSettled        // The venue has responded about the open order, and the tick can run.
	atAct            // A record is durable, and its order, burn or cancellation is submitted next.
	atStep           // An exit is pending, and its next execution step follows at once.
)

// These constants are the states of an exchange stop.
const (
	noStop = iota
	stopPendingNew
	stopWorking
	stopPendingCancel // A change or a cancel is recorded, and the venue has not confirmed it.
	stopSelling       // The stop has been changed into the sale, which rests.
)

var stopStates = [...]core.StopState{
	"", core.StopPendingNew, core.StopWorking, core.StopPendingCancel, core.StopWorking,
}

// node is an abstract state of the whole system, without amounts, names or times. It has two
// halves, the trading state and the tick counters, which interact only through a few bits. So a
// tick runs once for each trading state and value of those bits, not once for each node.
type node struct {
	book
	counts
}

// book is the trading state: the position, the orders, and the kernel's view of them.
type book struct {
	phase uint8
	// tried holds the kinds of order that this run of execution steps has already attempted.
	tried uint8
	specs specStates // specs holds the state of each spec, except the three that count ticks.

	// priced is set once a tick has had a price.
	priced bool

	qty            uint8 // qty is the position in units.
	exitPending    bool
	openSide       uint8 // openSide is an index into sides.
	openQty        uint8
	stop           uint8 // stop is the state of the open order, if it is an exchange stop.
	breach         bool  // An exit began between ticks, and the specs have not seen it yet.
	buyUnfilled    bool  // A buy was cancelled unfilled, and the kernel has not reset yet.
	partialExit    bool  // The open order sells a part of the position.
	ambiguous      bool
	burnArmed      bool
	profitable     bool // The last trade made a profit. It is kept only while a burn waits.
	pendingAnomaly uint8
	stopped        bool // stopped is core's Strategy.Stopped, if explorer.fullState is set.

	// These are the kernel's outputs from the last tick that the next tick reads.
	holding, sold, nonce, burned bool

	trade
}

// counts holds everything that counts ticks: the guards' counters, the quarantine, and the specs
// that monitor the failure echo, liveness and the cooldown.
type counts struct {
	// age is the number of ticks since the position was opened, capped by its limit.
	age                               uint32
	clean                             uint32
	echo, cooldown                    uint16
	echoSpec, cooldownSpec, stallSpec uint16
	late                              bool
	quarantined, riskHalted, manual   bool
	// echoDue is the number of ticks for which the kernel must still get the failure echo.
	echoDue uint8
}

var sides = [...]core.Side{"", core.Buy, core.Sell, core.Burn}

// cancellable reports whether an exchange stop rests at the venue, so that it may be changed or
// cancelled.
func (b *book) cancellable() bool { return b.stop == stopWorking || b.stop == stopSelling }

// states returns the states of all specs.
func (n *node) states() specStates {
	all := n.specs
	all[contract.EchoCrossCheck] = n.echoSpec
	all[contract.CooldownCrossCheck] = n.cooldownSpec
	all[contract.LivenessMonitor] = n.stallSpec
	return all
}

// situation returns the part of the state that decides which external inputs are equivalent.
func (n *node) situation(fullState, edited bool) situation {
	// Core compares the kernel's position with the ledger's only if no order is open, or only a
	// working exchange stop with no exit pending.
	compared := n.openSide == 0 || n.cancellable() && !n.exitPending
	return situation{
		qty:             n.qty,
		open:            n.openSide != 0,
		openSell:        sides[n.openSide] == core.Sell && n.stop == noStop,
		burnArmed:       n.burnArmed,
		hasStop:         n.stop != noStop,
		cancellable:     n.cancellable(),
		breach:          n.breach,
		kernelDisagrees: compared && !n.breach && !n.buyUnfilled && n.holding != (n.qty > 0),
		filledLate:      n.qty > 0 && !n.holding && !n.exitPending,
		holds:           n.qty > 0 || sides[n.openSide] == core.Buy,
		quarantined:     n.quarantined,
		riskHalted:      n.riskHalted,
		pendingAnomaly:  n.pendingAnomaly,
		fullState:       fullState,
		edited:          edited,
		stopped:         n.stopped,
	}
}

// nowTick is the last tick of every core.State that the explorer makes. It is larger than any age.
const nowTick = 1 << 40

// template returns a core.State with the position and orders of b. toState adds the tick counters.
func (x *explorer) template(b *book) core.State {
	s := core.State{
		Tick:        nowTick,
		Kernel:      contract.KernelOutputs{Holding: b.holding, Sell: b.sold, Nonce: b.nonce, HasBurned: b.burned},
		Cash:        cash,
		Capital:     cash,
		Peak:        1,
		BurnArmed:   b.burnArmed,
		TradePnL:    -unit,
		Config:      bootDigest,
		Specs:       x.digests,
		Strategy:    core.StrategyState{Stopped: b.stopped},
		BuyUnfilled: b.buyUnfilled,
	}
	if b.breach {
		s.StoppedOut = stoppedOut
	}
	if b.priced {
		s.LastPrice = price
	}
	if b.profitable {
		s.TradePnL = 1000 * unit
	}
	if b.qty > 0 {
		s.Position.Qty = fixed.Value(b.qty) * unit
		s.Position.Entry = price
		s.Fallback = &core.FallbackExit{
			Seq:       1,
			ID:        fallbackID,
			Qty:       s.Position.Qty,
			Limit:     saleLimit,
			Reference: price,
		}
	}
	if b.exitPending {
		s.Exit = reason.Kernel
	}
	if side := sides[b.openSide]; side != "" {
		open := core.Intent{
			Action: core.Action{
				Side:      side,
				Qty:       fixed.Value(b.openQty) * unit,
				Reference: price,
				Expires:   nowMS,
				Reason:    "why",
			},
			Seq: 1, ID: orderID, Ambiguous: b.ambiguous,
		}
		switch side {
		case core.Buy:
			open.Limit = price + unit
		case core.Sell:
			open.Limit = saleLimit
		}
		if b.partialExit {
			open.Reason = reason.ScaleOut
		}
		if b.stop != noStop {
			open.Trigger = stopTrigger
			open.Reason = stoppedOut.Reason
			open.Stop = core.StopStatus{State: stopStates[b.stop]}
		}
		if b.stop == stopSelling {
			open.Stop.SellingMS = changedMS
		}
		s.Open = &open
	}
	switch b.pendingAnomaly {
	case autoAnomaly:
		s.OutcomeAnomalies = []core.Anomaly{{Code: core.OrderRejected}}
	case manualAnomaly:
		s.OutcomeAnomalies = []core.Anomaly{{Code: core.LedgerDamaged}}
	}
	return s
}

// toState sets s to a concrete core.State that the node represents.
func (x *explorer) toState(s *core.State, n *node, template *core.State) {
	*s = *template
	s.Words = x.automata.words(n.states())
	s.Echo = guard.Echo{Left: uint64(n.echo)}
	s.Cooldown = guard.Cooldown{Left: uint64(n.cooldown)}
	s.LateAnomaly = n.late
	if n.quarantined {
		s.Quarantine = core.Quarantine{
			Active:     true,
			Incident:   incident,
			Reason:     core.OracleStale,
			Since:      1,
			Clean:      uint64(n.clean),
			Manual:     n.manual,
			RiskHalted: n.riskHalted,
		}
		if n.manual { // Any reason that requires a manual release will do.
			s.Quarantine.Reason = core.InvariantBroken
		}
	}
	if n.qty > 0 {
		s.Position.EntryTick = nowTick - uint64(n.age)
	}
}

// toNode sets n to the abstraction of the core.State s.
func (x *explorer) toNode(in *setting, n *node, s *core.State, phase uint8, hist history) error {
	all, err := x.automata.find(&s.Words)
	if err != nil {
		return err
	}
	*n = node{
		book{
			phase:          phase,
			specs:          all,
			priced:         s.LastPrice > 0,
			qty:            units(s.Position.Qty),
			exitPending:    s.Exit != "",
			burnArmed:      s.BurnArmed,
			breach:         s.StoppedOut.Reason != "",
			buyUnfilled:    s.BuyUnfilled,
			pendingAnomaly: class(s.OutcomeAnomalies),
			holding:        s.Kernel.Holding,
			sold:           s.Kernel.Sell,
			nonce:          s.Kernel.Nonce,
			burned:         s.Kernel.HasBurned,
			stopped:        s.Strategy.Stopped,
			trade:          hist.trade,
		},
		counts{
			echo:         uint16(s.Echo.Left),
			cooldown:     uint16(s.Cooldown.Left),
			late:         s.LateAnomaly,
			echoDue:      hist.echoDue,
			echoSpec:     all[contract.EchoCrossCheck],
			cooldownSpec: all[contract.CooldownCrossCheck],
			stallSpec:    all[contract.LivenessMonitor],
		},
	}
	if !x.fullState {
		n.stopped = false
		n.stillLong = false
	}
	n.specs[contract.EchoCrossCheck] = 0
	n.specs[contract.CooldownCrossCheck] = 0
	n.specs[contract.LivenessMonitor] = 0
	if q := &s.Quarantine; q.Active {
		n.quarantined = true
		n.manual = q.Manual
		n.riskHalted = q.RiskHalted
		// Clean ticks do not end a Manual quarantine, so they are not counted in one.
		if !n.manual {
			n.clean = uint32(min(q.Clean, in.limits.ClearTicks))
		}
	}
	if n.qty > 0 {
		// The age is capped one below the limit, because the next tick adds one.
		n.age = uint32(min(s.Tick-s.Position.EntryTick, in.limits.MaxPositionTicks-1))
	} else if n.burnArmed {
		n.profitable = s.TradePnL > 0
	}
	if s.Fallback == nil && n.qty > 0 || s.Fallback != nil && s.Fallback.Qty != s.Position.Qty {
		return fmt.Errorf("%w: expected a fallback exit of %s, found %+v", errAbstraction, s.Position.Qty, s.Fallback)
	}
	if o := s.Open; o != nil {
		for i, side := range sides {
			if side == o.Side {
				n.openSide = uint8(i)
			}
		}
		n.stop = uint8(slices.Index(stopStates[:], o.Stop.State))
		// While a change is pending, the old and the new terms are dropped. No decision reads them,
		// and the venue's next response may leave the order as either a stop or a sale.
		if s.SaleRests() {
			n.stop = stopSelling
		}
		// No decision depends on whether an exchange stop's status is unknown, so that is dropped.
		n.ambiguous = o.Ambiguous && n.stop == noStop
		n.partialExit = o.IsPartialExit()
		n.openQty = 1
		if o.Side != core.Burn { // The amount of a burn affects no decision, so it is not kept.
			n.openQty = units(o.Qty)
		}
		// A sell above the position can't be filled, so the size of the excess does not matter.
		if o.Side == core.Sell {
			n.openQty = min(n.openQty, n.qty+1)
		}
	}
	return nil
}

// units converts a quantity to the model's units, capped at 3. A full buy is 2 units.
func units(q fixed.Value) uint8 { return uint8(min(max(q, 0)/unit, 3)) }

// class returns the worst kind of anomaly in the list: none, Auto quarantine or Manual quarantine.
func class(list []core.Anomaly) uint8 {
	c := uint8(noAnomaly)
	for _, a := range list {
		c = max(c, autoAnomaly)
		if a.Code.AlwaysManual() {
			c = manualAnomaly
		}
	}
	return c
}

// countFlags holds the bits of the tick counters that can change a tick's decision, such as whether
// a cooldown is running.
type countFlags uint32

// Each flag is one fact about the tick counters that can change a decision.
const (
	flagQuarantined countFlags = 1 << iota
	flagRiskHalted
	flagEcho
	flagCooldown
	flagExpired
	flagSpecs // The bits from here on hold the outputs of the three specs that count ticks.
	flagBits  = 5 + 2 + 2 + 8
	// flagEchoIfClean is the output of the spec that cross-checks the failure echo if the tick has
	// no anomaly before the kernel runs, and flagEchoIfAnomaly its output if it has one.
	flagEchoIfClean   = flagSpecs
	flagEchoIfAnomaly = flagSpecs << 1
)

// countFlagsOf returns the bits of the tick counters c that can change a decision. They include the
// outputs, for each possible input, of the three specs that count ticks.
func (x *explorer) countFlagsOf(c *counts) (r countFlags, err error) {
	for i, on := range [...]bool{c.quarantined, c.riskHalted, c.echo > 0, c.cooldown > 0,
		uint64(c.age)+1 >= x.explored.limits.MaxPositionTicks} {
		if on {
			r |= 1 << i
		}
	}
	at := flagSpecs
	ask := func(id contract.ID, state uint16, row uint32) {
		s, e := x.automata.peek(id, state, row|x.explored.limitBits[id])
		if e != nil {
			err = e
		}
		if s.out&1 == 1 {
			r |= at
		}
		at <<= 1
	}
	late := uint32(0)
	if c.late {
		late = 2
	}
	// The input bit says whether an anomaly is known before the kernel runs.
	for known := range uint32(2) {
		ask(contract.EchoCrossCheck, c.echoSpec, known|late)
	}
	for sold := range uint32(2) {
		ask(contract.CooldownCrossCheck, c.cooldownSpec, sold)
	}
	// The three input bits say that a position is held, progress is made, and an exit is pending.
	for held := range uint32(8) {
		ask(contract.LivenessMonitor, c.stallSpec, held)
	}
	return r, err
}

// rowBits masks the input bits that vary between ticks, for the three specs that count ticks. The
// higher bits encode a constant limit.
var rowBits = [contract.Supporting]uint32{
	contract.EchoCrossCheck:     3,
	contract.CooldownCrossCheck: 1,
	contract.LivenessMonitor:    7,
}
