package prove

import (
	"encoding/binary"
	"slices"
	"strconv"
	"sync"
)

// situation is the part of a state that decides which external inputs of a tick are equivalent.
type situation struct {
	qty            uint8 // qty is the position's size, in halves of a trade.
	open, openSell bool
	// These say whether an exchange stop is open, and whether it rests at the venue.
	hasStop, cancellable bool
	// kernelDisagrees is set if the kernel is wrong about holding a position, and no unresolved
	// order explains that.
	kernelDisagrees         bool
	filledLate              bool // filledLate is core.State.FilledLate.
	burnArmed               bool
	breach                  bool // breach is set if an exit began since the last tick.
	holds                   bool // holds is set if a position is held or a buy is open.
	quarantined, riskHalted bool
	pendingAnomaly          uint8
	// fullState is set if states keep the flags that a burn has happened and a stop was hit.
	fullState bool
	edited    bool // edited is set if the user has changed a bundled spec.
	// stopped is set if a stop was hit. It is tracked only with fullState.
	stopped bool
}

// reduce maps a tick's external inputs to one representative of all inputs with the same result in
// this situation, so that the search runs only that one. Pending anomalies count as anomalies of
// the tick.
//
// Each rule states why it is sound, and random spot checks test the rules. Only asBundled relies on
// what the specs do. Every other rule must leave the inputs of the kernel and of the non-arithmetic
// specs (03 to 08) unchanged, so that it holds for any specs.
func reduce(s situation, o conditions, m market) (conditions, market) {
	// With an exchange stop open, the liveness monitor does not count a venue outage as a stall.
	// Remember the outage, because the reductions below could erase it from the inputs.
	venueDown := s.hasStop && (o.balance == balanceUnknown || o.closed())
	// Unknown balances also keep a tick in quarantine from being clean.
	blind := o.balance == balanceUnknown && s.mayCountAsClean(o, m.fresh)
	if !isolated(o, m.fresh) {
		o, m.fresh = s.common(o, m.fresh)
	}
	if m.signal == signalTooLong && s.keeps(m.fresh) { // An outage counts no silence.
		m.signal = signalNothing
	}
	switch {
	case s.triesAllProposals(o, m.fresh):
	case s.edited:
		m = s.byTarget(o, m)
	default:
		o, m = s.asBundled(o, m)
	}
	// A release ends the quarantine. If a drawdown started it, the release also resets the
	// drawdown.
	halted := s.riskHalted
	if !s.quarantined {
		o.released = false
	}
	if o.released {
		if halted && o.risk == drawdown {
			o.risk = riskFine
		}
		halted = false
	}
	// A tick treats anomalies from order outcomes like those that the loop found.
	o.event = max(o.event, s.pendingAnomaly)
	// With an unknown balance there are no funds for a buy, and an exit tries to sell the whole
	// position.
	if o.balance == balanceUnknown {
		o.noFunds = true
		o.balance = balanceWhole
	}
	// A Lease about to expire blocks a buy, just as insufficient funds do. It blocks nothing
	// else, except the cancel of an exchange stop.
	if o.lease == leaseThin {
		o.noFunds = true
		if !s.cancellable || o.flatten || o.reconciling {
			o.lease = leaseHeld
		}
	}
	// Drop the inputs that cannot matter. An open intent already blocks new orders, so reconciling
	// then matters only if there is an exchange stop to cancel. sellExpired matters only if a sell
	// is open.
	o.reconciling = o.reconciling && (!s.open || s.cancellable)
	o.sellExpired = o.sellExpired && s.openSell
	// The balance matters only with a position, and only if no order is unresolved. The smallest
	// simulated position cannot be halved, so half of it counts as empty.
	switch {
	case s.qty == 0 || s.open && !s.cancellable || o.reconciling:
		o.balance = balanceWhole
	case s.qty == 1 && o.balance == balanceHalf:
		o.balance = balanceEmpty
	}
	// No order is submitted without the Lease, or while an exchange stop is open. A low balance
	// then only causes an anomaly.
	if (o.lease == leaseLost || s.cancellable) && o.balance != balanceWhole {
		o.event = max(o.event, autoAnomaly)
		o.balance = balanceWhole
	}
	// Startup reconciliation blocks everything that a lost Lease blocks.
	if o.reconciling && o.lease == leaseLost {
		o.noFunds = true
		o.lease = leaseHeld
	}
	// If there is no position and no pending burn, a lost Lease blocks only a buy.
	if o.lease == leaseLost && s.qty == 0 && !s.burnArmed {
		o.noFunds = true
		o.lease = leaseHeld
	}
	// After an exit between ticks, the position is being sold and buys are blocked. Of the other
	// risks, only a drawdown changes the result.
	if s.breach {
		o.flatten = false
		o.noFunds = true
		if o.risk != drawdown {
			o.risk = riskFine
		}
	}
	// Ignore risks that cannot apply. One unit never exceeds the position limit, flatten sells any
	// excess anyway, and a stop needs a position.
	if o.risk == excess && (s.qty < 2 || o.flatten) || o.risk >= stop && s.qty == 0 {
		o.risk = riskFine
	}
	// Without a position, a breached limit has the effect of flatten.
	if s.qty == 0 && o.risk != riskFine {
		o.flatten = false
	}
	// A stale tick decides by the last good price alone. Without a position there is no target and
	// no profit.
	if m.fresh != fresh {
		m.below = false
		m.up = false
		m.vol = false
		m.above = false
	}
	if s.qty == 0 {
		m.above = false
		m.profit = false
	}
	// A lost Lease, flatten and a breached limit each block a buy as a lack of funds does, both in
	// the entry spec and in the pre-trade check.
	if o.lease == leaseLost || o.flatten || o.risk != riskFine {
		o.noFunds = true
	}
	// Without a verdict there is no buy, the market does not matter, and the whole position must be
	// sold. The missing verdict is an anomaly itself.
	if o.verdict != verdictGiven {
		m = market{fresh: m.fresh, signal: m.signal}
		o.noFunds = false
		o.flatten = o.flatten && s.filledLate
		if o.risk == excess {
			o.risk = riskFine
		}
		o.reconciling = o.reconciling && (s.qty > 0 || s.burnArmed || s.kernelDisagrees)
	}
	// Of several anomalies only the worst one matters.
	switch {
	case o.verdict == enginesDisagree, o.risk == drawdown && !halted:
		o.event = noAnomaly
	case o.event == autoAnomaly &&
		(o.verdict == verdictMissing || o.balance != balanceWhole || s.mismatch(o) ||
			s.stale(m.fresh)):
		o.event = noAnomaly
	}
	if (blind || venueDown && !o.closed()) && o.verdict == verdictGiven {
		o.balance = balanceUnknown
	}
	return o, m
}

// mayCountAsClean reports whether a tick with known balances could count towards the end of a
// quarantine.
func (s situation) mayCountAsClean(o conditions, f uint8) bool {
	resolved := !o.reconciling && (!s.open || s.cancellable)
	calm := o.event == noAnomaly && s.pendingAnomaly == noAnomaly
	return s.quarantined && !o.released && f == fresh && resolved && calm
}

// asBundled merges the inputs that the bundled specs treat alike. For those specs, hitting a stop
// has the same effect as reaching the profit target, and also blocks a buy.
func (s situation) asBundled(o conditions, m market) (conditions, market) {
	if o.risk >= stop {
		o.risk = riskFine
		o.noFunds = true
		m = market{fresh: m.fresh, profit: m.profit, signal: signalFlat}
	}
	if m.signal != noStrategy {
		m = s.asSignal(m)
	}
	return o, m
}

// byTarget replaces a strategy's signal with one representative for each target position: long,
// flat or none. A signal without a target gives the specs the same inputs as an idle built-in
// signal.
func (s situation) byTarget(o conditions, m market) market {
	if m.signal == noStrategy {
		return m
	}
	bits := m.asSignal()
	// A proposal whose stop is already hit blocks a new buy, but still counts as long for a
	// position that is held.
	long := bits.below || m.signal == signalBeyond && s.holds
	mayLackPrice := s.qty == 0 && m.fresh != fresh
	switch {
	// In these cases core ignores some kinds of long proposal and not others, so each is explored.
	case long && (s.breach || o.risk >= stop || mayLackPrice):
	case long:
		m.signal = signalLong
	case bits.above:
		m.signal = signalFlat
	default:
		m.signal = noStrategy
	}
	return m
}

// isolated reports whether a tick has at most one unusual input: a stop or target is reached, buys
// are blocked by a warning or closed market, or a tolerated price outage. The search runs such a
// tick unreduced, with every signal.
func isolated(o conditions, f uint8) bool {
	if f == inGrace || f == belowQuorum {
		return o == conditions{}
	}
	reached := o.risk >= stop && o == conditions{risk: o.risk}
	return f == fresh && (reached || o == conditions{hindrance: o.hindrance})
}

// common replaces rare inputs of a tick with common ones that have the same effect.
func (s situation) common(o conditions, f uint8) (conditions, uint8) {
	// A warning or a closed market blocks a buy, as a lack of funds does. Rejected sells also keep
	// an exchange stop from being cancelled.
	if o.hindrance != unhindered {
		o.noFunds = true
	}
	if o.hindrance != sellsRejected || !s.cancellable {
		o.hindrance = unhindered
	}
	if o.risk == ownStop {
		o.risk = stop
	}
	return o, s.commonOutage(f)
}

// commonOutage merges equivalent outages. Only whether an outage forces a sale matters, and not which
// rule decides that.
func (s situation) commonOutage(f uint8) uint8 {
	switch {
	case f == fresh, f == noSource:
	case s.hasStop:
		return belowQuorum
	case f == belowQuorum || !s.holds:
		return noSource
	}
	return f
}

// stale reports whether a position must be sold for lack of a quorum, which is an anomaly.
func (s situation) stale(f uint8) bool { return s.qty > 0 && f != fresh && !s.keeps(f) }

// keeps reports whether a position or an open buy is kept without a quorum.
func (s situation) keeps(f uint8) bool {
	return s.holds && (f == inGrace || f == belowQuorum && s.hasStop)
}

// triesAllProposals reports whether every possible proposal is explored under these conditions.
// Otherwise one proposal for each target position represents the others.
func (s situation) triesAllProposals(o conditions, f uint8) bool {
	return s.fullState || isolated(o, f)
}

// asSignal replaces a strategy's signal with an equivalent representative. On fresh prices that is
// a built-in signal with the same target position. On stale prices the built-in signal has no
// target, so a plain long or flat is used.
func (s situation) asSignal(m market) market {
	asSignal := m.asSignal()
	switch {
	case m.fresh == fresh:
		m = asSignal
		m.signal = noStrategy
	case asSignal.below:
		m.signal = signalLong
	case asSignal.above && s.qty > 0:
		m.signal = signalFlat
	default:
		m.signal = noStrategy
	}
	return m
}

// options is one class of equivalent tick conditions, such as faults and the balance, with the
// prices and signals to try under them.
type options struct {
	conditions conditions
	// raw is the simplest member of the class, which counterexamples show.
	raw     conditions
	markets []market
	// marketsID is the same for all options that try the same prices and signals.
	marketsID uint32
	// distinct caches the markets that remain once equivalent ones are removed.
	distinct           map[[4]uint32][]market
	canExit, faultFree bool
	known              bool // known is set if the tick finds an anomaly before the kernel runs.
	// triesAllProposals is set if every proposal is tried, not just one each for long, flat and
	// none.
	triesAllProposals bool
	edited            bool // edited is set if the user has changed a bundled spec.
}

// marketsKey returns a string that is equal for options that try the same prices and signals.
func (o *options) marketsKey() string {
	key := strconv.AppendBool(nil, o.triesAllProposals)
	for _, m := range o.markets {
		key = binary.LittleEndian.AppendUint32(key, uint32(tickMove(conditions{}, m)))
	}
	return string(key)
}

// commonConditions lists the tick conditions that the search must try, without the rare ones that a
// common one stands for. The key is whether an exchange stop can be cancelled.
var commonConditions = sync.OnceValue(func() map[bool][]conditions {
	lists := map[bool][]conditions{}
	for _, cancellable := range []bool{false, true} {
		lists[cancellable] = slices.DeleteFunc(allConditions(), func(o conditions) bool {
			stands, _ := situation{cancellable: cancellable}.common(o, fresh)
			// Each of these blocks a buy, with or without funds.
			blocked := o.verdict != verdictGiven || o.lease != leaseHeld || o.flatten || o.balance == balanceUnknown
			return stands != o && !isolated(o, fresh) || o.noFunds && blocked && o.hindrance == unhindered
		})
	}
	return lists
})

// optionsIn returns one entry for each class of equivalent tick inputs in a situation. Fault-free
// inputs come first, then those that allow an exit. A transition takes its flags from the first
// inputs that produce it, so it is marked as fault-free if any of them is.
func optionsIn(s situation) (list []options) {
	all := commonConditions()[s.cancellable]
	seen := map[move]bool{}
	for _, rank := range []struct{ faultFree, canExit bool }{{true, true}, {false, true}, {false, false}} {
		for _, o := range all {
			if o.canExit(s.cancellable) != rank.canExit || o.released && !s.quarantined ||
				o.sellExpired && !s.openSell || o.reconciling && s.open && !s.cancellable ||
				o.risk == excess && s.qty < 2 || o.risk >= stop && s.qty == 0 {
				// Skip conditions that another pass of the outer loop handles, or that have the
				// same effect as simpler ones.
				continue
			}
			for _, f := range []uint8{fresh, noSource, belowQuorum, inGrace} {
				plain := market{fresh: f}
				// Another kind of outage may stand for this one.
				merged := s.commonOutage(f) != f && !isolated(o, f)
				if merged || o.faultFree(plain) != rank.faultFree {
					continue
				}
				r, _ := reduce(s, o, plain)
				k := tickMove(r, plain)
				if seen[k] {
					continue
				}
				seen[k] = true
				list = append(list, options{
					conditions:        r,
					raw:               o,
					markets:           marketsIn(s, o, f),
					canExit:           rank.canExit,
					faultFree:         rank.faultFree,
					known:             known(s, r, f),
					triesAllProposals: s.triesAllProposals(o, f),
					edited:            s.edited,
				})
			}
		}
	}
	return list
}

// mismatch reports whether a tick raises PositionMismatch.
func (s situation) mismatch(o conditions) bool {
	return s.kernelDisagrees && !o.reconciling && (!s.filledLate || !o.flatten)
}

// known reports whether a tick finds an anomaly before the kernel runs.
func known(s situation, o conditions, f uint8) bool {
	coinsMissing := o.balance == balanceHalf || o.balance == balanceEmpty
	return o.event > noAnomaly || coinsMissing || o.risk == drawdown && (o.released || !s.riskHalted) ||
		s.mismatch(o) || s.stale(f)
}

func marketsIn(s situation, o conditions, fresh uint8) (list []market) {
	for _, m := range marketsOf(fresh, s.edited) {
		// Only an agent with a strategy remembers that a stop was hit.
		if s.stopped && m.signal == noStrategy {
			continue
		}
		if _, r := reduce(s, o, m); r == m {
			list = append(list, m)
		}
	}
	return list
}
