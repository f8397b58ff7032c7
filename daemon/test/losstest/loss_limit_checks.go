package losstest

import (
	"fmt"
	"time"
)

// Terms are the settings at a buy. Amounts and prices are in quote units, quantities in base units.
type Terms struct {
	PerDay, Total float64
	// StopBps is 0 without a stop. EmergencyBps is the emergency slippage.
	StopBps, EmergencyBps int64
	// Step is the venue's increment of a quantity.
	Step float64
	// MaxQty is the position limit, up to which a remainder joins.
	MaxQty float64
}

// Tally counts what Books have seen.
type Tally struct {
	Trades int
	// AtDaily and AtTotal count the trades that left less than half a day's amount of that limit.
	AtDaily, AtTotal int
	// BelowFloor counts the trades with a fill below the floor. Excused counts those that exceeded
	// an amount, by no more than is excused.
	BelowFloor, Excused int
	// WorstDay and WorstTotal are the highest shares of an amount that were lost, less what is
	// excused.
	WorstDay, WorstTotal float64
}

// Add adds another tally.
func (t *Tally) Add(o Tally) {
	t.Trades += o.Trades
	t.AtDaily += o.AtDaily
	t.AtTotal += o.AtTotal
	t.BelowFloor += o.BelowFloor
	t.Excused += o.Excused
	t.WorstDay = max(t.WorstDay, o.WorstDay)
	t.WorstTotal = max(t.WorstTotal, o.WorstTotal)
}

// Books follow one agent. The zero value is empty. Times are since any fixed moment, and must not
// decrease.
type Books struct {
	// Err is the first loss above an amount.
	Err error

	closed           Tally // of the trades before the last
	trade            trade
	realized, burned float64
	// remainder is what sells have left, and has joined no position.
	remainder float64
	// history has realized PnL as it was just before each result of the last 24 hours.
	history []point
}

type point struct {
	until    time.Duration
	realized float64
}

type trade struct {
	Terms
	Tally
	bought, notional float64
	credited, joined float64
	held, cost       float64
	transactions     int
	excuse           float64
}

// Begin notes that a buy is submitted.
func (b *Books) Begin(t Terms) {
	b.closed = b.Tally()
	b.trade = trade{Terms: t}
}

// Tally returns the counts so far.
func (b *Books) Tally() Tally {
	sum := b.closed
	sum.Add(b.trade.Tally)
	return sum
}

// Held returns the quantity of the position.
func (b *Books) Held() float64 { return b.trade.held }

// LostInAll returns what was burned, less realized PnL.
func (b *Books) LostInAll() float64 { return b.burned - b.realized }

// Floor returns the lowest price that the last buy has reserved for, or 0.
func (b *Books) Floor() float64 {
	t := &b.trade
	if t.StopBps == 0 || t.bought == 0 {
		return 0
	}
	return t.notional / t.bought * (1 - float64(t.StopBps)/1e4) * (1 - float64(t.EmergencyBps)/1e4)
}

// Buy books a fill. credited is qty less a fee in coins, and fee is any other.
func (b *Books) Buy(qty, credited, price, fee float64) {
	t := &b.trade
	t.Trades = 1
	t.bought += qty
	t.notional += qty * price
	t.credited += credited
	// It is negative if this fill needs room that the remainder took after an earlier one.
	joins := min(b.remainder, max(t.MaxQty-t.credited, 0)-t.joined)
	b.remainder -= joins
	t.joined += joins
	t.held += credited + joins
	t.cost += qty*price + fee
}

// paidFor returns how much of qty the trade has bought.
func (t *trade) paidFor(qty float64) float64 {
	if t.joined == 0 {
		return qty
	}
	return qty * t.credited / (t.credited + t.joined)
}

// Sell books a fill. If less than a step remains, that is lost.
func (b *Books) Sell(at time.Duration, qty, price, fee float64) {
	t := &b.trade
	if floor := b.Floor(); price < floor*(1-1e-9) {
		t.BelowFloor = 1
		t.excuse += t.paidFor(qty) * (floor - price)
	}
	debited := min(qty, t.held)
	if t.held-qty < t.Step*(1-1e-6) {
		b.remainder += t.held - debited
		debited = t.held
	}
	b.realize(at, qty*price-fee-b.takeCost(debited))
}

// Abandon books the rest of the position as lost, because the venue takes no order for it.
func (b *Books) Abandon(at time.Duration) {
	b.trade.excuse += b.trade.paidFor(b.trade.held) * b.Floor()
	b.remainder += b.trade.held
	b.realize(at, -b.takeCost(b.trade.held))
}

// takeCost takes qty out of the position, and returns what it has cost.
func (b *Books) takeCost(qty float64) float64 {
	t := &b.trade
	if qty == 0 {
		return 0
	}
	cost := t.cost * qty / t.held
	t.cost -= cost
	t.held -= qty
	return cost
}

// Gas books a transaction, after its fills. The gas of a buy that was filled is part of its cost.
func (b *Books) Gas(at time.Duration, gas float64) {
	t := &b.trade
	t.transactions++
	if t.transactions > 3 {
		t.excuse += gas
	}
	if t.transactions == 1 && t.held > 0 {
		t.cost += gas
		return
	}
	b.realize(at, -gas)
}

// Burn books a burn, which is no loss of the day.
func (b *Books) Burn(at time.Duration, amount float64) {
	b.burned += amount
	b.realize(at, 0)
}

func (b *Books) realize(at time.Duration, result float64) {
	const rounding = 1e-6
	b.history = append(b.history, point{at, b.realized})
	for at-b.history[0].until >= 24*time.Hour {
		b.history = b.history[1:]
	}
	b.realized += result
	var inDay float64
	for _, p := range b.history {
		inDay = max(inDay, p.realized-b.realized)
	}
	inAll := b.LostInAll()

	t := &b.trade
	t.WorstDay = max(t.WorstDay, (inDay-t.excuse)/t.PerDay)
	t.WorstTotal = max(t.WorstTotal, (inAll-t.excuse)/t.Total)
	if inDay > t.PerDay/2 {
		t.AtDaily = 1
	}
	if inAll > t.Total-t.PerDay/2 {
		t.AtTotal = 1
	}
	switch excess := max(inDay-t.PerDay, inAll-t.Total); {
	case excess <= rounding:
	case excess <= t.excuse+rounding:
		t.Excused = 1
	case b.Err == nil:
		b.Err = fmt.Errorf("expected a loss of at most %.6g in 24 hours and %.6g in all, with %.6g excused, "+
			"found %.6g and %.6g", t.PerDay, t.Total, t.excuse, inDay, inAll)
	}
}
