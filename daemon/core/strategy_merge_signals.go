package core

import (
	"cmp"
	"slices"
)

// This file holds the complete rule for the proposals that are pushed between two ticks. They are
// folded into one, oldest first:
//
//   - A proposal whose ID was seen before is ignored.
//   - A flat overrides all others, whether they come before or after it. But a flat with nothing left to
//     do may be queued for a day, so a long that arrives more than simultaneousMS later replaces it.
//   - A keep takes nothing away from an earlier proposal. It adds its stop, its target and its
//     share to hold. The highest stop, the newest target and the lowest share count.
//   - With a position, a long adds its stop and target in the same way. A long that would wait for
//     a price is denied, and adds nothing.
//   - Without a position, a long replaces all before it. An earlier keep may be hours old, and its
//     stop was not meant for this buy.
//   - A keep also adds its stop and target to the long of an earlier tick that still awaits its
//     price, its approval or another try. The response of a strategy that is asked does not,
//     because such a strategy can repeat its stop once it has the position.

// simultaneousMS is the time within which the order of two proposals may be an accident of the network.
const simultaneousMS = 1000

// Folded is the one proposal that several pushed ones amount to.
type Folded struct {
	// Proposal has the ID and the reason of the flat or long that counts, or else of the newest
	// keep. It is zero if no proposal is new.
	Proposal
	// Members are the proposals that it is made of.
	Members PushedSet
	// Keeps has the stop and target of the keeps alone, for the long of an earlier tick.
	Keeps Proposal
}

// PushedSet is a subset of a tick's pushed proposals. Bit i stands for the one at index i.
type PushedSet uint32

// Has reports whether the proposal at index i is in the set.
func (s PushedSet) Has(i int) bool { return s&(1<<i) != 0 }

// Fold folds at most MaxPushed proposals, oldest first, into one. seen holds the [ProposalDigest]
// of each earlier ID. holds is [State.KeepsPosition].
func Fold(pushed []Proposal, seen []string, holds bool) (f Folded) {
	denied := func(p *Proposal) bool { return holds && p.Below > 0 }
	for i := range pushed {
		next := &pushed[i]
		repeated := slices.ContainsFunc(pushed[:i], func(p Proposal) bool { return p.ID == next.ID })
		if repeated && next.ID != "" || slices.Contains(seen, ProposalDigest(next.ID)) {
			continue
		}
		if next.Want == Keep {
			f.Keeps.AddLevels(next)
		}
		switch {
		case f.Want == "", next.Want == Flat, denied(&f.Proposal):
			f.replace(i, next)
		case f.Want == Flat && f.AgeMS-next.AgeMS <= simultaneousMS:
		case next.Want == Long && !holds:
			f.replace(i, next)
		case f.Want == Flat, denied(next):
		default:
			f.add(i, next)
		}
	}
	return f
}

// FoldOvertaken folds the response to an earlier candle, which no tick has taken, into the response to
// the next candle. earlier may be zero. The rule is that of [Fold], except that the newer candle decides
// on a long: an earlier long only adds its stop and target, and a newer long withdraws an earlier flat.
func FoldOvertaken(earlier, next Proposal, holds bool) Proposal {
	if earlier.Want == Flat && next.Want == Long {
		return next
	}
	if earlier.Want == Long {
		earlier.Want = Keep
	}
	return Fold([]Proposal{earlier, next}, nil, holds).Proposal
}

// replace makes next, which has the index i, the only member.
func (f *Folded) replace(i int, next *Proposal) {
	f.Proposal = *next
	f.Members = 1 << i
}

// add makes next, which has the index i, a further member.
func (f *Folded) add(i int, next *Proposal) {
	sum := f.Proposal
	sum.AddLevels(next)
	if f.Want != Long || next.Want == Long {
		f.Proposal = *next
	}
	f.Stop = sum.Stop
	f.Target = sum.Target
	f.KeepShare = lowestSet(sum.KeepShare, next.KeepShare)
	f.Members |= 1 << i
}

// AddLevels adopts the stop of a later proposal if it is higher, and its target if it has one.
func (p *Proposal) AddLevels(later *Proposal) {
	p.Stop = max(p.Stop, later.Stop)
	p.Target = cmp.Or(later.Target, p.Target)
}

// HasLevels reports whether the proposal names a stop or a target.
func (p *Proposal) HasLevels() bool { return p.Stop > 0 || p.Target > 0 }

// amendEarlierLong adds the stop and target of the pushed keeps to the long of an earlier tick.
func (f *Facts) amendEarlierLong(s *State, o *Observation) {
	if len(o.Pushed) == 0 || f.Long == nil {
		return
	}
	if keeps := Fold(o.Pushed, s.Strategy.Seen, false).Keeps; keeps.HasLevels() {
		f.Long = new(*f.Long)
		f.Long.AddLevels(&keeps)
	}
}

// Signal returns the proposal that arrived at the tick and counted, or nil. Of several pushed
// proposals, it returns the one into which they were folded.
func (t *Tick) Signal() *Proposal {
	var f Folded
	for i := range t.Obs.Pushed {
		if t.Counts(i) {
			f.add(i, &t.Obs.Pushed[i])
		}
	}
	if f.Want == "" {
		return t.Obs.Proposal
	}
	return new(f.Proposal)
}

// Counts reports whether the pushed proposal at index i is a part of the tick's signal.
func (t *Tick) Counts(i int) bool {
	if t.Facts.Folded != 0 {
		return t.Facts.Folded.Has(i)
	}
	return t.Obs.Pushed[i].ID == t.Facts.Counted
}
