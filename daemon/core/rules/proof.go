package rules

// Proof is what is known about a rule that Compile accepted, beyond its claims. A statement that is
// false here is not proven, and may still be true.
//
// It is about the rule alone. The agent's strategy and its other limits may keep it from a history.
type Proof struct {
	// Fires is true if the rule has blocked a buy or ordered an exit in a run, for each way in
	// which the ticks can fall among the rule's times.
	Fires bool
	// Ends is true if after every history, a run without a buy or a quarantine leads to a tick that
	// allows a buy, however the ticks fall.
	Ends bool
	// Brief names a pause or a window that can begin and end between two ticks, if there is one.
	// The claims assume that the next tick comes in time to see it.
	Brief string
	// Overflows names the longest window, if the agent can make more than MaxTrades within it. The
	// rule is then blind: see Verdict.Blind.
	Overflows string
}

// MaxTrades is how many trades the journal holds. A quarantine takes the room of half a trade.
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
		// At the phase itself, a sale just before a tick may meet the last moment of a between().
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
