package rules

import "github.com/taudaemon/taudaemon/daemon/fixed"

// This file searches for a witness: a simulated history in which a rule blocks a buy or sells. The
// histories are pseudo-random, with values near the rule's thresholds. They are realistic: the
// agent ticks on schedule, buys only when the rule allows it, and computes gain and day_loss from
// its books.

// findWitness reports whether it found a history in which the rule blocks a buy or sells, with the
// ticks at the given phase.
func (s *subject) findWitness(phase int64, budget *int) bool {
	gains := []int64{0}
	for _, percent := range []int64{-50, -10, -1, 1, 10, 100} {
		gains = append(gains, percent*int64(fixed.One)/100)
	}
	capitals := []int64{10_000 * int64(fixed.One)}
	for i := range s.facts {
		switch f := &s.facts[i]; {
		case f.of == "profit":
			size := min(max(f.bound, -f.bound, int64(fixed.One)), int64(fixed.Max)/100)
			capitals = append(capitals, size, 30*size)
		case f.form == gain, f.form == sum:
			gains = append(gains, s.samples(f)...)
		case f.form == dayLoss, f.form == fall:
			for _, loss := range s.samples(f) {
				gains = append(gains, -loss)
			}
		}
	}
	spreads := s.spreads()
	for d := dice(0); *budget > 0; {
		w := witness{
			trial:    s.newTrial(referenceMS+d.below(yearMS), phase, budget),
			dice:     &d,
			cash:     fixed.Value(d.pick(capitals...)),
			share:    fixed.Value(d.pick(1, 100, 100)) * fixed.One / 100,
			gains:    []int64{d.pick(gains...), d.pick(gains...), d.pick(gains...)}[:1+d.below(3)],
			spreads:  spreads,
			sells:    d.pick(20, 50, 100),
			stops:    d.pick(0, 50, 100),
			failures: d.pick(0, 0, 20, 100),
			waits:    d.pick(0, 20, 50),
		}
		w.dayStart = w.cash
		w.lastEquity = w.cash
		if w.run(int(d.pick(10, 10, 10, 30, 30, 3*maxCount))) {
			return true
		}
	}
	return false
}

// witness is a trial that simulates an agent's trades and cash. Its probabilities are fixed for the
// whole trial, so that long streaks occur.
type witness struct {
	trial
	*dice
	gains, spreads []int64
	share          fixed.Value // of the cash, for each buy
	// These are the probabilities per turn, in percent, of a sale, of that sale being a stop, of a
	// quarantine, and of waiting longer than a tick.
	sells, stops, failures, waits int64

	cash, cost, gain     fixed.Value
	dayStart, lastEquity fixed.Value
	overflow             bool
}

// run plays some turns, and reports whether the rule acted.
func (w *witness) run(turns int) bool {
	for ; turns > 0 && *w.budget > 0; turns-- {
		w.now.Spread = Level{fixed.Value(w.pick(w.spreads...)), true}
		w.movePrice()
		if w.runUntil(w.now.MS+w.wait(), w.tick) {
			return !w.overflow
		}
		if w.chance(w.failures) {
			w.journal.Note(Event{MS: w.now.MS, Kind: Quarantined})
		}
		if !w.now.Holding && !w.blocked && w.chance(90) {
			w.buy()
		}
		if w.now.Holding && w.chance(w.sells) {
			w.sell()
		}
	}
	return false
}

// wait returns how long the simulated agent stays idle: one tick, or until about when one of the
// rule's facts changes.
func (w *witness) wait() int64 {
	if len(w.facts) == 0 || !w.chance(w.waits) {
		return 0
	}
	length := dayMS - mod(w.now.MS, dayMS)
	switch f := &w.facts[w.below(int64(len(w.facts)))]; {
	case f.form == between:
		r := runner{offset: int64(w.offsetAt(w.now.MS)) * minuteMS}
		length = mod(w.pick(f.from, f.to)-r.local(f, w.now.MS), f.span)
	case f.form == held:
		length = f.bound
	case f.span > 0:
		length = f.span
	}
	return length + w.pick(-1, 0, 1)*w.TickMS
}

func (w *witness) movePrice() { w.gain = max(fixed.Value(w.pick(w.gains...)), 1-fixed.One) }

func (w *witness) buy() {
	w.cost = w.keep(w.cash.Mul(w.share, fixed.Floor))
	w.now.Holding = true
	w.journal.Note(Event{MS: w.now.MS, Kind: Bought})
}

// sell closes the position at this tick, or just before the next one.
func (w *witness) sell() {
	w.movePrice()
	e := Event{MS: w.now.MS + w.pick(0, w.TickMS-1), Kind: Lost, Profit: w.profit(), Gain: w.gain}
	if e.Profit > 0 {
		e.Kind = Won
	}
	if w.chance(w.stops) {
		e.Kind |= Stopped
	}
	w.cash = w.keep(w.cash.Add(e.Profit))
	w.cost = 0
	w.now.Holding = false
	w.journal.Note(e)
}

func (w *witness) profit() fixed.Value { return w.keep(w.cost.Mul(w.gain, fixed.Ceil)) }

// tick computes day_loss and gain as core does, and reports whether the rule acts or an amount
// overflows.
func (w *witness) tick() bool {
	equity := w.keep(w.cash.Add(w.profit()))
	if midnights(w.now.MS-w.TickMS, w.now.MS) > 0 {
		w.dayStart = max(w.lastEquity, equity)
	}
	w.lastEquity = equity
	w.now.DayLoss = Level{w.keep((w.dayStart - equity).Div(w.dayStart, fixed.Floor)), true}
	w.now.Gain = Level{w.gain, true}
	return w.evaluate() && (w.Exit || !w.now.Holding) || w.overflow
}

func (w *witness) keep(v fixed.Value, err error) fixed.Value {
	w.overflow = w.overflow || err != nil
	return v
}

// dice is the generator SplitMix64. A pure package cannot import math/rand.
type dice uint64

func (d *dice) below(n int64) int64 {
	*d += 0x9e3779b97f4a7c15
	z := uint64(*d)
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return int64((z ^ z>>31) % uint64(n))
}

func (d *dice) pick(of ...int64) int64    { return of[d.below(int64(len(of)))] }
func (d *dice) chance(percent int64) bool { return d.below(100) < percent }
