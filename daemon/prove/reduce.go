package prove

import (
	"encoding/binary"
	"slices"
	"strconv"
	"sync"
)

// situation is the part of a state that decides which choices have the same result.
type situation struct {
	qty                     uint8 // the position: 0, 1 or 2 units
	open, openSell          bool
	cancellable, working    bool // the state of the exchange stop
	differs                 bool // the kernel's view and the position differ with no order unresolved: an anomaly, unless reconciling is set
	armed                   bool
	breach                  bool // see book.breach
	holds                   bool // see core.State.Holds
	quarantined, riskHalted bool
	pending                 uint8
	whole                   bool // see explorer.whole
	edited                  bool // see explorer.edited
	stopped                 bool // core remembers that a stop was hit; only if whole is set
}

// reduce returns one choice that stands for all choices with the same result. Pending anomalies
// count as anomalies of the tick. Each rule gives its reason; explorer.audit checks the rules.
//
// Only situation.asBundled relies on what the specs do. Every other rule must leave each input of 03 to 08
// and of the kernel as it is, so that it holds for any specs.
func reduce(s situation, o conditions, m market) (conditions, market) {
	if m.fresh == carried { // a carried quorum has no volume
		m.vol = false
	}
	if !alone(o, m.fresh) {
		o, m.fresh = s.common(o, m.fresh)
	}
	switch {
	case s.triesAll(o, m.fresh):
	case s.edited:
		m = s.byTarget(o, m)
	default:
		o, m = s.asBundled(o, m)
	}
	// A released quarantine is over. If a drawdown started it, drawdown is measured from here.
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
	// A tick treats anomalies of outcomes and anomalies of the shell alike.
	o.event = max(o.event, s.pending)
	// With an unknown balance there are no funds for a buy, and the whole position is offered.
	if o.balance == balanceUnknown {
		o.noFunds, o.balance = true, balanceWhole
	}
	// A Lease about to expire blocks a buy, just as insufficient funds do. It blocks nothing
	// else, except the cancel of an exchange stop.
	if o.lease == leaseThin {
		if o.noFunds = true; !s.cancellable || o.flatten || o.reconciling {
			o.lease = leaseHeld
		}
	}
	// If an intent is open, a second unknown order only keeps an exchange stop from being cancelled.
	// Only an open sell can expire.
	o.reconciling = o.reconciling && (!s.open || s.cancellable)
	o.lapsed = o.lapsed && s.openSell
	// The balance matters only for a position, and only if no order is unresolved. One unit has no
	// half.
	switch {
	case s.qty == 0 || s.open && !s.working || o.reconciling:
		o.balance = balanceWhole
	case s.qty == 1 && o.balance == balanceHalf:
		o.balance = balanceEmpty
	}
	// No order is submitted without the Lease or with a stop open, so the balance matters only as an
	// anomaly.
	if (o.lease == leaseLost || s.working) && o.balance != balanceWhole {
		o.event, o.balance = max(o.event, autoAnomaly), balanceWhole
	}
	// An unknown order blocks everything that a lost Lease blocks.
	if o.reconciling && o.lease == leaseLost {
		o.noFunds, o.lease = true, leaseHeld
	}
	// Without a position and a waiting burn, a lost Lease blocks only a buy.
	if o.lease == leaseLost && s.qty == 0 && !s.armed {
		o.noFunds, o.lease = true, leaseHeld
	}
	// After an exit between ticks a limit is breached already, and only a drawdown adds to that.
	if s.breach {
		if o.flatten, o.noFunds = false, true; o.risk != drawdown {
			o.risk = riskFine
		}
	}
	// One unit is within the limit. If everything is sold anyway, the excess does not matter. A stop
	// needs a position.
	if o.risk == excess && (s.qty < 2 || o.flatten) || o.risk >= stop && s.qty == 0 {
		o.risk = riskFine
	}
	// Without a position, a breached limit has the effect of flatten.
	if s.qty == 0 && o.risk != riskFine {
		o.flatten = false
	}
	// A stale tick decides by the last good price alone. Without a position there is no target and no
	// profit.
	if !s.hasQuorum(m.fresh) {
		m.below, m.up, m.vol, m.above = false, false, false, false
	}
	if s.qty == 0 {
		m.above, m.profit = false, false
	}
	// Each of these blocks a buy, in 07 and in the pre-trade check.
	if o.lease == leaseLost || o.flatten || o.risk != riskFine {
		o.noFunds = true
	}
	// Without a verdict there is no buy, the market does not matter, and the whole position must be
	// sold. The missing verdict is an anomaly itself.
	if o.verdict != verdictGiven {
		m = market{fresh: m.fresh, signal: m.signal}
		o.noFunds, o.flatten = false, false
		if o.risk == excess {
			o.risk = riskFine
		}
		o.reconciling = o.reconciling && (s.qty > 0 || s.armed || s.differs)
	}
	// Of several anomalies only the worst one matters.
	switch {
	case o.verdict == enginesDisagree, o.risk == drawdown && !halted:
		o.event = noAnomaly
	case o.event == autoAnomaly &&
		(o.verdict == verdictMissing || o.balance != balanceWhole || s.differs && !o.reconciling || s.stale(m.fresh)):
		o.event = noAnomaly
	}
	return o, m
}

// asBundled merges the choices that the bundled specs treat alike. For them a stop has the same effect
// as the target, and blocks a buy.
func (s situation) asBundled(o conditions, m market) (conditions, market) {
	if o.risk >= stop {
		o.risk, o.noFunds = riskFine, true
		m = market{fresh: m.fresh, profit: m.profit, signal: signalFlat}
	}
	if m.signal != noStrategy {
		m = s.asSignal(m)
	}
	return o, m
}

// byTarget returns the market with one proposal for each target of a strategy. No target gives the
// specs the same inputs as a built-in signal that has no bit set.
func (s situation) byTarget(o conditions, m market) market {
	if m.signal == noStrategy {
		return m
	}
	bits := m.asSignal()
	long := bits.below || m.signal == signalBeyond && s.holds // a stop that is reached voids only an entry
	mayLackPrice := s.qty == 0 && m.fresh != fresh
	switch {
	case long && (s.breach || o.risk >= stop || mayLackPrice): // that voids only some of these proposals, so each is tried
	case long:
		m.signal = signalLong
	case bits.above:
		m.signal = signalFlat
	default:
		m.signal = noStrategy
	}
	return m
}

// alone reports whether nothing happens at a tick but at most one of these: a stop or a level is
// reached, something hinders a buy, or the quorum is carried. Such a tick is run as it is.
func alone(o conditions, f uint8) bool {
	if f == carried {
		return o == conditions{}
	}
	reached := o.risk >= stop && o == conditions{risk: o.risk}
	return f == fresh && (reached || o == conditions{hindrance: o.hindrance})
}

// common replaces the rare choices with the common ones that have the same effect.
func (s situation) common(o conditions, f uint8) (conditions, uint8) {
	// Each hindrance blocks a buy. Rejected sells also keep an exchange stop from being cancelled.
	if o.hindrance != unhindered {
		o.noFunds = true
	}
	if o.hindrance != sellsRejected || !s.cancellable {
		o.hindrance = unhindered
	}
	if o.risk == ownStop {
		o.risk = stop
	}
	// A carried quorum counts only for a position, or for an open buy.
	switch {
	case f == carried && s.holds:
		f = fresh
	case f == carried:
		f = noSource
	}
	return o, f
}

// hasQuorum reports whether a tick of this freshness has a quorum, its own or a carried one.
func (s situation) hasQuorum(f uint8) bool { return f == fresh || f == carried && s.holds }

// stale reports whether a position is held without a quorum, which is an anomaly.
func (s situation) stale(f uint8) bool { return s.qty > 0 && !s.hasQuorum(f) }

// triesAll reports whether every possible proposal is tried under these conditions. Otherwise one
// proposal per target represents the others.
func (s situation) triesAll(o conditions, f uint8) bool {
	return s.whole || alone(o, f)
}

// asSignal returns the representative of a strategy's target. On fresh prices the built-in signal
// can produce the same target. On stale prices only a strategy has one.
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

// options is a choice that has its own result, with the markets to try.
type options struct {
	conditions    conditions
	raw           conditions // the simplest choice that it stands for
	markets       []market
	marketsID     uint32                 // equal for options with equal markets and triesAll
	distinct      map[[4]uint32][]market // by the rows and states of 07 and 08: see distinctMarkets
	canExit, calm bool
	known         bool // an anomaly is known before the kernel runs
	triesAll      bool // see situation.triesAll
	edited        bool // see explorer.edited
}

// marketsKey returns a text that identifies the option's markets and triesAll.
func (o *options) marketsKey() string {
	key := strconv.AppendBool(nil, o.triesAll)
	for _, m := range o.markets {
		key = binary.LittleEndian.AppendUint32(key, uint32(tickMove(conditions{}, m)))
	}
	return string(key)
}

// commonConditions lists the conditions that no common ones stand for, by situation.cancellable.
var commonConditions = sync.OnceValue(func() map[bool][]conditions {
	lists := map[bool][]conditions{}
	for _, cancellable := range []bool{false, true} {
		lists[cancellable] = slices.DeleteFunc(allConditions(), func(o conditions) bool {
			stands, _ := situation{cancellable: cancellable}.common(o, fresh)
			return stands != o && !alone(o, fresh)
		})
	}
	return lists
})

// optionsIn returns the options of a situation. Each has the markets of one freshness. Calm choices
// come first, then those that allow an exit. So an edge is marked as calm if any of its choices is.
func optionsIn(s situation) (list []options) {
	all := commonConditions()[s.cancellable]
	seen := map[move]bool{}
	for _, rank := range []struct{ calm, canExit bool }{{true, true}, {false, true}, {false, false}} {
		for _, o := range all {
			if o.canExit(s.cancellable) != rank.canExit || o.released && !s.quarantined || o.lapsed && !s.openSell ||
				o.reconciling && s.open && !s.cancellable || o.risk == excess && s.qty < 2 || o.risk >= stop && s.qty == 0 {
				continue // it belongs to another rank, or another choice stands for it
			}
			for _, f := range []uint8{fresh, noSource, belowQuorum, carried} {
				plain := market{fresh: f}
				if o.calm(plain) != rank.calm || f == carried && !alone(o, f) {
					continue
				}
				r, _ := reduce(s, o, plain)
				k := tickMove(r, plain)
				if seen[k] {
					continue
				}
				seen[k] = true
				list = append(list, options{
					conditions: r, raw: o, markets: marketsIn(s, o, f), canExit: rank.canExit, calm: rank.calm, known: known(s, r, f),
					triesAll: s.triesAll(o, f), edited: s.edited, distinct: map[[4]uint32][]market{},
				})
			}
		}
	}
	return list
}

// known reports whether a tick finds an anomaly before the kernel runs.
func known(s situation, o conditions, f uint8) bool {
	return o.event > noAnomaly || o.balance != balanceWhole || o.risk == drawdown && (o.released || !s.riskHalted) ||
		s.differs && !o.reconciling || s.stale(f)
}

func marketsIn(s situation, o conditions, fresh uint8) (list []market) {
	for _, m := range marketsOf(fresh, s.edited) {
		if s.stopped && m.signal == noStrategy { // only a strategy's state remembers a stop
			continue
		}
		if _, r := reduce(s, o, m); r == m {
			list = append(list, m)
		}
	}
	return list
}
