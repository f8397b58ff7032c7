package rules

// Proof is what is known about a rule that Compile accepted, beyond its claims. A statement that is
// false here is not proven, and may still be true.
//
// It is about the rule alone. The agent's strategy and its other limits may keep it from a history.
type Proof struct {
	// Fires is true if a simulation showed the rule blocking a buy or ordering an exit, for every
	// alignment of the ticks with the rule's times.
	Fires bool
	// Ends is true if the rule never blocks forever: after any history, an idle agent is eventually
	// allowed to buy, however the ticks are aligned.
	Ends bool
	// Brief names a pause or a time window that is short enough to fall between two ticks, or is
	// empty. The proofs of the rule's claims assume that a tick still observes it.
	Brief string
	// Overflows names the rule's longest time window, if more than MaxTrades trades fit in it. With
	// that many trades, the rule cannot be evaluated and blocks buys: see Verdict.Blind.
	Overflows string
}

// MaxTrades is how many trades the journal holds. A trade takes two events, and a quarantine takes
// one.
const MaxTrades = MaxEvents / 2

// Prove examines a rule that Compile accepted for the same agent. Its work is bounded.
func (r *Rule) Prove(a *Agent) Proof {
	s := newSubject(r, a)
	// Without fresh prices, the facts may take values that are otherwise impossible.
	found, err := newProver(s).survey(false)
	p := Proof{Fires: true, Ends: err == nil && s.pausesOnlyBlock(found.states)}
	toFire := maxTicks
	toEnd := maxTicks
	for _, phase := range s.phases() {
		// Require that the rule also fires with the ticks 1 ms later. Otherwise it may fire only
		// when a sale hits the very last millisecond of a between() range.
		p.Fires = p.Fires && s.findWitness(phase, &toFire) && s.findWitness(phase+1, &toFire)
		for _, i := range found.idle {
			p.Ends = p.Ends && s.idleEnds(i.state, phase, &toEnd) == yes
		}
	}
	longest := MaxTrades * a.TickMS
	for i := range r.facts {
		f := &r.facts[i]
		if (f.isWindow() || f.form == within) && f.length() <= a.TickMS {
			p.Brief = f.label()
		}
		if f.isWindow() && f.length() >= longest {
			longest = f.length()
			p.Overflows = f.text
		}
	}
	return p
}
