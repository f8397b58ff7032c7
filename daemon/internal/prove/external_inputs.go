package prove

import "slices"

// conditions are the external inputs of one tick other than prices and signals, such as faults, the
// balance and the Lease. The search tries their combinations.
type conditions struct {
	event   uint8 // event is the kind of anomaly that the daemon found before the tick, if any.
	risk    uint8 // risk is the limit, stop or target that the tick reaches, if any.
	balance uint8 // balance is how much of the position the venue reports in the account.
	lease   uint8 // lease says whether the Lease is held, about to expire or lost.
	// verdict says whether the specs return a verdict, fail, or differ between two engines.
	verdict   uint8
	hindrance uint8 // hindrance is the warning or market closure that blocks orders, if any.
	flatten   bool
	released  bool // released is set if the user releases the current quarantine.
	noFunds   bool // noFunds is set if the account cannot pay for a buy.
	// reconciling is set while orders of a previous process are still being looked up.
	reconciling bool
	sellExpired bool // sellExpired is set if the open sell order has expired.
}

// An anomaly is classified by the kind of quarantine that it starts.
const (
	noAnomaly     = iota
	autoAnomaly   // The anomaly starts an Auto quarantine.
	manualAnomaly // The anomaly starts a Manual quarantine.
)

// These constants name the limit, stop or target that a simulated tick reaches.
const (
	riskFine = iota
	drawdown
	excess    // Part of the position is above its size limit, as after a change of the settings.
	stop      // The price hits a stop from the manifest.
	ownStop   // The price hits the strategy's own stop.
	ownTarget // The price reaches the strategy's own target.
	riskKinds
)
const (
	unhindered    = iota
	warning       // A fault blocks buys, but sells nothing.
	marketClosed  // The venue rejects buys.
	sellsRejected // The venue rejects both buys and sells.
	hindranceKinds
)
const (
	balanceWhole   = iota
	balanceHalf    // The account holds half a trade less than the position.
	balanceEmpty   // The account holds none of the position.
	balanceUnknown // The venue did not report the balance.
)
const (
	leaseHeld = iota
	leaseThin
	leaseLost
)
const (
	verdictGiven = iota
	verdictMissing
	enginesDisagree
)

// market holds the prices and the trading signal of one simulated tick. The fields below, above, up
// and vol are the built-in signal's conditions: a low price, a price above the target, a rising
// trend and enough volume. The field signal is what a user's strategy does, which may be anything
// at any price.
type market struct {
	fresh                         uint8
	below, above, up, vol, profit bool
	signal                        uint8
}

// These constants say how fresh a tick's prices are, and which rule for an outage applies.
const (
	noSource    = iota // No source responds, and the rule is the strict one.
	belowQuorum        // One too few responds. The grace is over, but an open stop keeps the position.
	fresh
	inGrace // No source responds, and the grace is about to end.
)

// These constants name what the strategy does at a simulated tick.
const (
	noStrategy     = iota // There is no strategy, so the built-in signal decides.
	signalKeep            // The strategy responds keep.
	signalLong            // The strategy responds long.
	signalFlat            // The strategy responds flat.
	signalNothing         // The strategy does not respond.
	signalTooLong         // The strategy has been silent for so long that a position is sold.
	signalSameLong        // The strategy still responds long, as it did before a stop was hit.
	pushesLong            // A new long proposal arrives in the inbox.
	pushesFlat            // A new flat proposal arrives in the inbox.
	pushesOld             // A long proposal arrives with an ID that was seen before.
	// This is the extra tick that resets the kernel after a sale. It asks no strategy.
	signalUnlock
	// The strategy responds long, with a stop that the price has already reached.
	signalBeyond
	signalNewLong // The strategy responds long, and its previous response was keep.
	signalPaused  // The strategy does not respond, and its last response was keep.
	signalKinds
)

// followsKeep reports whether the strategy's last response was keep.
func (m market) followsKeep() bool { return m.signal == signalNewLong || m.signal == signalPaused }

// needsNoStop reports whether the signal must be explored with State.Strategy.Stopped false, as if
// no stop had been hit. With that flag set, it would duplicate another signal.
func (m market) needsNoStop() bool {
	return m.signal == noStrategy || m.signal == signalLong || m.signal == signalBeyond || m.followsKeep()
}

// asSignal translates a strategy's proposal into the built-in signal's conditions, which are all
// that the specs read. Long becomes a low, rising price with volume, and flat a price above the
// target.
func (m market) asSignal() market {
	switch m.signal {
	case signalLong, signalNewLong, pushesLong:
		m.below = true
		m.up = true
		m.vol = true
	case signalFlat, signalTooLong, pushesFlat:
		m.above = true
	}
	return m
}

// move is a transition between two states, packed into one number so that the explorer can store
// one for each state. Its lowest bits are its kind, and the rest encode its external inputs.
type move uint32

const (
	moveTick move = iota
	moveResponse
	moveCrash
	moveFallback // The process crashes, and the venue then reports on the fallback exit.
	moveStep

	kindBits = 3
)

func (m move) kind() move { return m & (1<<kindBits - 1) }

func tickMove(o conditions, m market) move {
	v := moveTick
	at := kindBits
	put := func(n uint8, width int) { v |= move(n) << at; at += width }
	flag := func(b bool) {
		if b {
			put(1, 1)
		} else {
			put(0, 1)
		}
	}
	put(o.event, 2)
	put(o.risk, 3)
	put(o.balance, 2)
	put(o.lease, 2)
	put(o.verdict, 2)
	put(o.hindrance, 2)
	flag(o.flatten)
	flag(o.released)
	flag(o.noFunds)
	flag(o.reconciling)
	flag(o.sellExpired)
	put(m.fresh, 2)
	flag(m.below)
	flag(m.above)
	flag(m.up)
	flag(m.vol)
	flag(m.profit)
	put(m.signal, 4)
	return v
}

// moveBits is the number of bits that encode all external inputs of one tick.
const moveBits = kindBits + 13 + 5 + 2 + 5 + 4

func (m move) tick() (o conditions, k market) {
	at := kindBits
	get := func(width int) uint8 {
		v := uint8(m >> at & (1<<width - 1))
		at += width
		return v
	}
	flag := func() bool { return get(1) == 1 }
	o = conditions{event: get(2), risk: get(3), balance: get(2), lease: get(2), verdict: get(2), hindrance: get(2)}
	o.flatten = flag()
	o.released = flag()
	o.noFunds = flag()
	o.reconciling = flag()
	o.sellExpired = flag()
	k.fresh = get(2)
	k.below = flag()
	k.above = flag()
	k.up = flag()
	k.vol = flag()
	k.profit = flag()
	k.signal = get(4)
	return o, k
}

// canExit reports whether an exit must be possible: the Lease is held, the position is in the
// account, and startup reconciliation is complete. If there is an exchange stop to cancel first,
// the venue must also accept sells, and the Lease must not be about to expire, unless flatten is
// ordered.
func (o conditions) canExit(cancellable bool) bool {
	kept := cancellable && (o.lease == leaseThin && !o.flatten || o.hindrance == sellsRejected)
	return o.lease != leaseLost && !kept && (o.balance == balanceWhole || o.balance == balanceUnknown) && !o.reconciling
}

// closed reports whether the market is closed, at least for buys.
func (o conditions) closed() bool { return o.hindrance == marketClosed || o.hindrance == sellsRejected }

// faultFree reports whether the conditions and the market are free of faults that would cause an
// anomaly.
func (o conditions) faultFree(m market) bool {
	return o.event == noAnomaly && o.risk == riskFine && (o.balance == balanceWhole || o.balance == balanceUnknown) &&
		o.lease == leaseHeld && o.verdict == verdictGiven && m.fresh == fresh && !o.reconciling &&
		o.hindrance != sellsRejected
}

// allConditions returns every combination of a tick's faults, balances and user commands. The
// simplest come first, so that counterexamples use them.
func allConditions() (list []conditions) {
	for verdict := range uint8(3) {
		for lease := range uint8(3) {
			for balance := range uint8(4) {
				for risk := range uint8(riskKinds) {
					for event := range uint8(3) {
						for flags := range 32 {
							list = append(list, conditions{
								event:       event,
								risk:        risk,
								balance:     balance,
								lease:       lease,
								verdict:     verdict,
								flatten:     flags&1 > 0,
								released:    flags&2 > 0,
								noFunds:     flags&4 > 0,
								reconciling: flags&8 > 0,
								sellExpired: flags&16 > 0,
							})
						}
					}
				}
			}
		}
	}
	plain := list
	for hindrance := uint8(warning); hindrance < hindranceKinds; hindrance++ {
		for _, o := range plain {
			o.hindrance = hindrance
			list = append(list, o)
		}
	}
	return list
}

// allMarkets lists every combination of prices and signal, for each degree of price freshness.
// Those of the built-in signal come first.
var allMarkets = func() (all [inGrace + 1][]market) {
	for f := range all {
		for flags := range 32 {
			all[f] = append(all[f], market{
				fresh:  uint8(f),
				below:  flags&1 > 0,
				above:  flags&2 > 0,
				up:     flags&4 > 0,
				vol:    flags&8 > 0,
				profit: flags&16 > 0,
			})
		}
		for signal := uint8(signalLong); signal < signalKinds; signal++ {
			all[f] = append(all[f], market{fresh: uint8(f), signal: signal})
		}
	}
	return all
}()

// marketsOf returns every combination of prices and signal with the price freshness f. Specs that
// the user has edited may treat a strategy's signal differently while the position is in profit, so
// for them it adds that combination.
func marketsOf(f uint8, edited bool) []market {
	list := slices.Clip(allMarkets[f])
	if !edited {
		return list
	}
	for _, m := range allMarkets[f] {
		if m.signal != noStrategy {
			m.profit = true
			list = append(list, m)
		}
	}
	return list
}
