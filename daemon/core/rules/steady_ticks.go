package rules

// SteadyUntil returns the Unix time in milliseconds before which further ticks only repeat the last one, unless an
// event occurs. Such ticks keep each rule's verdict, and the last of them alone leaves the same journal as all of
// them. So a backtest may omit the others.
//
// low and high are the last tick with the lowest and with the highest price that may follow. The result is their
// time if the next tick may differ already. It does not foresee a change of a time zone's offset.
func (j *Journal) SteadyUntil(all []Rule, low, high *Now) int64 {
	if j.Unseen > 0 || j.LostMS != 0 || len(j.Runs) != len(all) {
		return low.MS
	}
	now := j.at(low.MS)
	until := low.MS + dayMS - mod(low.MS, dayMS)
	for i := range all {
		if all[i].ReadsPrice() { // Each price may be a high that the journal must keep.
			return low.MS
		}
		r := j.newRunner(all, i, low)
		r.run = j.Runs[i]
		r.done = len(j.Events)
		if !r.repeats(now, high) {
			return low.MS
		}
		until = r.nextFactChange(now.MS, until, &r.run.Until)
	}
	return until
}

// repeats reports whether the rule can be evaluated, and whether another tick at the time of the last one would
// leave its memory as it is, at any price from its own to that of high.
func (r *runner) repeats(now Event, high *Now) bool {
	for i := range r.facts {
		if r.reachesLostPast(&r.facts[i], &now) {
			return false
		}
	}
	// A fact compares a level with a bound, so it has the same value between two prices at which it is equal.
	in, unknown := r.inputs(&now)
	r.now = *high
	if inAtHigh, unknownAtHigh := r.inputs(&now); in != inAtHigh || unknown != unknownAtHigh {
		return false
	}
	before := r.run
	r.step(now)
	return r.run == before
}
