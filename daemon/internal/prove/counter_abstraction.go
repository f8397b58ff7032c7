package prove

import (
	"math/rand/v2"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// Long limits are abstracted to shorter ones, so that the time of a proof does not depend on them.
//
// Some counters only run toward an end, and no decision depends on how far away that is. One
// abstract value, the "far" value, represents all values that are far from the end. A tick then
// either keeps the far value, or moves on to the first "near" value, from which counting is exact.
// This over-approximates the runs with the real limits, so a property that holds in all abstract
// runs also holds with the real limits. A violation may be spurious, so it is searched for again
// with the real limits.
//
// Two counters belong to core: the clean ticks of a quarantine and the age of a position. Core only
// increments and compares them, so the argument above suffices. Spec 05 (liveness monitor), and
// spec 06 with the cooldown guard, keep their own counters. For them the prover computes a
// simulation relation between the two limits, for the given specs. If there is none, the real
// limits are explored. The audit uses states with the real limits.

// The search lowers longer tick limits to these values, to keep the state graph small. Each leaves
// room for three counter values: far from the limit, near it, and at it.
const (
	cutClear    = 2
	cutCooldown = 2
	cutPosition = 2
)

// shortened returns l with its long tick limits lowered, so that the search has fewer states.
func (l Limits) shortened() Limits {
	l.ClearTicks = min(l.ClearTicks, cutClear)
	l.CooldownTicks = min(l.CooldownTicks, cutCooldown)
	l.MaxPositionTicks = min(l.MaxPositionTicks, cutPosition)
	return l
}

// cuts records how the search lowered long tick limits to keep the state graph small. It maps an
// explored state back to the real states that it stands for. The zero value means that no limit was
// lowered.
type cuts struct {
	on bool
	// clean and age are the ticks by which the search lowered the length of a quarantine and the
	// maximum age of a position.
	clean, age uint32
	cooldown   *relation[cooldownState]
	stall      *relation[uint16]
	// farStall is the liveness monitor's state after one tick without progress, and nearStall its
	// state after two.
	farStall, nearStall uint16
}

// cooldownState is the joint state of the cooldown guard and of the spec that cross-checks it. sold
// remembers a sell by the kernel, which that spec receives one tick later.
type cooldownState struct {
	left, spec uint16
	sold       bool
}

func (n *node) cooldownState() cooldownState {
	return cooldownState{n.cooldown, n.cooldownSpec, n.sold}
}

// coolingStays and stallStays report whether a tick that advances a counter may instead leave it
// unchanged. The search merges all values far from a limit into one, so a counter with that value
// may keep it.

func (k *cuts) coolingStays(from, to cooldownState) bool {
	return from.left == cutCooldown-1 && to.left == from.left-1
}

func (k *cuts) stallStays(from, to uint16) bool { return from == k.farStall && to == k.nearStall }

// farSuccessors returns the other counter values that may follow a tick from c to to. The search
// merges all values far from a limit into one, so a counter with that value may also keep it.
func (k *cuts) farSuccessors(c, to *counts) []counts {
	if !k.on {
		return nil
	}
	list := []counts{*to}
	also := func(may bool, stay func(*counts)) {
		if !may {
			return
		}
		for _, v := range list {
			stay(&v)
			list = append(list, v)
		}
	}
	also(k.clean > 0 && c.quarantined && to.quarantined && !to.manual && c.clean == 0 && to.clean == 1,
		func(v *counts) { v.clean = 0 })
	also(k.age > 0 && c.age == 0 && to.age == 1, func(v *counts) { v.age = 0 })
	also(k.cooldown != nil && k.coolingStays(cooldownState{left: c.cooldown}, cooldownState{left: to.cooldown}),
		func(v *counts) {
			v.cooldown = c.cooldown
			v.cooldownSpec = c.cooldownSpec
		})
	also(k.stall != nil && k.stallStays(c.stallSpec, to.stallSpec), func(v *counts) { v.stallSpec = c.stallSpec })
	return list[1:]
}

// represents reports whether a state of the search, which lowers long tick limits, stands for the
// given state under the configured limits.
func (k *cuts) represents(explored, actual *node) bool {
	v := *actual
	v.clean -= min(v.clean, k.clean)
	v.age -= min(v.age, k.age)
	if k.cooldown != nil && k.cooldown.has(v.cooldownState(), explored.cooldownState()) {
		v.cooldown = explored.cooldown
		v.cooldownSpec = explored.cooldownSpec
	}
	if k.stall != nil && k.stall.has(v.stallSpec, explored.stallSpec) {
		v.stallSpec = explored.stallSpec
	}
	return v == *explored
}

// draw returns a random state under the configured tick limits, out of those that an explored state
// with lowered limits stands for.
func (k *cuts) draw(explored *node, rng *rand.Rand) node {
	v := *explored
	longer := func(n, cut uint32) uint32 {
		if n == 0 {
			return uint32(rng.Uint64N(uint64(cut) + 1))
		}
		return n + cut
	}
	if v.quarantined && !v.manual {
		v.clean = longer(v.clean, k.clean)
	}
	if v.qty > 0 {
		v.age = longer(v.age, k.age)
	}
	if k.cooldown != nil {
		c := k.cooldown.draw(v.cooldownState(), rng)
		v.cooldown = c.left
		v.cooldownSpec = c.spec
	}
	if k.stall != nil {
		v.stallSpec = k.stall.draw(v.stallSpec, rng)
	}
	return v
}

// relate maps the counters under the configured tick limits to those under the lowered limits that
// the search uses. It returns false if lowering a limit could hide a violation.
func (x *explorer) relate() (bool, error) {
	actual := x.actual.limits
	explored := x.explored.limits
	k := cuts{on: true, clean: uint32(actual.ClearTicks - explored.ClearTicks),
		age: uint32(actual.MaxPositionTicks - explored.MaxPositionTicks)}
	var err error
	if actual.CooldownTicks > explored.CooldownTicks {
		k.cooldown, err = simulate(2, cooldownState{}, k.coolingStays, x.coolingStep(&x.actual),
			x.coolingStep(&x.explored))
		if err != nil || k.cooldown == nil {
			return false, err
		}
	}
	if x.actual.limitBits[contract.LivenessMonitor] != x.explored.limitBits[contract.LivenessMonitor] {
		const counting = 1 // This input means that a position is held and makes no progress.
		step := x.stallStep(&x.explored)
		k.farStall, _, err = step(0, counting)
		if err != nil {
			return false, err
		}
		k.nearStall, _, err = step(k.farStall, counting)
		if err != nil {
			return false, err
		}
		k.stall, err = simulate(8, uint16(0), k.stallStays, x.stallStep(&x.actual), step)
		if err != nil || k.stall == nil {
			return false, err
		}
	}
	x.cuts = k
	return true, nil
}

// coolingStep returns the step function of the cooldown guard together with the spec that
// cross-checks it. Its input is whether the kernel sells. Its visible bits are whether the spec
// allows a buy, whether the guard blocks one, and the input that the spec received.
func (x *explorer) coolingStep(s *setting) stepFunc[cooldownState] {
	return func(c cooldownState, input int) (to cooldownState, visible uint32, err error) {
		row := s.limitBits[contract.CooldownCrossCheck]
		if c.sold {
			row |= 1
		}
		verdict, err := x.automata.peek(contract.CooldownCrossCheck, c.spec, row)
		if visible = verdict.out & 1; c.left > 0 {
			visible |= 2
		}
		if c.sold {
			visible |= 4
		}
		sells := input == 1
		left := guard.Cooldown{Left: uint64(c.left)}.Next(sells, s.limits.CooldownTicks).Left
		return cooldownState{uint16(left), verdict.next, sells}, visible, err
	}
}

// stallStep returns the step function of spec 05, the liveness monitor.
func (x *explorer) stallStep(s *setting) stepFunc[uint16] {
	return func(state uint16, input int) (to uint16, visible uint32, err error) {
		verdict, err := x.automata.peek(contract.LivenessMonitor, state,
			uint32(input)|s.limitBits[contract.LivenessMonitor])
		return verdict.next, verdict.out & 1, err
	}
}
