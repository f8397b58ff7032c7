package prove

import (
	"math/rand/v2"

	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// Long limits are abstracted to shorter ones, so that the time of a proof does not depend on them.
//
// Some counters only run down to zero, and no decision depends on their distance from it. While
// such a counter is far from zero, one abstract state represents all its values. A tick then either
// stays in that far state or moves to the first near one. This over-approximates the runs with the
// real limits, so a property that holds in all abstract runs also holds with the real limits. A
// violation may be spurious, so it is searched for again with the real limits.
//
// Two counters belong to core: the clean ticks of a quarantine and the age of a position. Core only
// increments and compares them, so the argument above suffices. 05, and 06 with the cooldown guard,
// keep their own counters. For them the prover computes a simulation relation between the two
// limits, for the given specs. If there is none, the real limits are explored. The audit uses
// states with the real limits.

// The limits that longer ones are replaced by. They leave room for a far, a near and a last value.
const (
	cutClear    = 2
	cutCooldown = 2
	cutPosition = 2
)

// cut returns the shorter limits.
func (l Limits) cut() Limits {
	l.ClearTicks, l.CooldownTicks, l.MaxPositionTicks = min(l.ClearTicks, cutClear), min(l.CooldownTicks, cutCooldown),
		min(l.MaxPositionTicks, cutPosition)
	return l
}

// cuts maps an explored state to the states with the real limits that it represents. The zero value
// is for limits that were not shortened.
type cuts struct {
	on bool
	// How many ticks of a quarantine and of a position are left out.
	clean, age uint32
	cooldown   *relation[cooling]
	stall      *relation[uint16]
	// The state of 05 at the first tick that it counts, and the state after that.
	farStall, nearStall uint16
}

// cooling is the state of the cooldown guard and of 06. 06 sees the kernel's sell one tick later.
type cooling struct {
	left, spec uint16
	sold       bool
}

func (n *node) cooling() cooling { return cooling{n.cooldown, n.cooldownSpec, n.sold} }

// coolingStays and stallStays report whether a tick between these states may also stay in the first
// one.

func (k *cuts) coolingStays(from, to cooling) bool {
	return from.left == cutCooldown-1 && to.left == from.left-1
}

func (k *cuts) stallStays(from, to uint16) bool { return from == k.farStall && to == k.nearStall }

// stays returns the other counts that the same tick may lead to. In each, some far count stays
// where it is.
func (k *cuts) stays(c, to *counts) []counts {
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
	also(k.clean > 0 && c.quarantined && to.quarantined && !to.manual && c.clean == 0 && to.clean == 1, func(v *counts) { v.clean = 0 })
	also(k.age > 0 && c.age == 0 && to.age == 1, func(v *counts) { v.age = 0 })
	also(k.cooldown != nil && k.coolingStays(cooling{left: c.cooldown}, cooling{left: to.cooldown}),
		func(v *counts) { v.cooldown, v.cooldownSpec = c.cooldown, c.cooldownSpec })
	also(k.stall != nil && k.stallStays(c.stallSpec, to.stallSpec), func(v *counts) { v.stallSpec = c.stallSpec })
	return list[1:]
}

// represents reports whether the explored node stands for the real one.
func (k *cuts) represents(explored, meant *node) bool {
	v := *meant
	v.clean, v.age = v.clean-min(v.clean, k.clean), v.age-min(v.age, k.age)
	if k.cooldown != nil && k.cooldown.has(v.cooling(), explored.cooling()) {
		v.cooldown, v.cooldownSpec = explored.cooldown, explored.cooldownSpec
	}
	if k.stall != nil && k.stall.has(v.stallSpec, explored.stallSpec) {
		v.stallSpec = explored.stallSpec
	}
	return v == *explored
}

// draw returns a random real node that the explored one stands for.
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
		c := k.cooldown.draw(v.cooling(), rng)
		v.cooldown, v.cooldownSpec = c.left, c.spec
	}
	if k.stall != nil {
		v.stallSpec = k.stall.draw(v.stallSpec, rng)
	}
	return v
}

// relate connects the real limits with the explored ones. It returns false if a count cannot be
// shortened.
func (x *explorer) relate() (bool, error) {
	meant, explored := x.meant.limits, x.explored.limits
	k := cuts{on: true, clean: uint32(meant.ClearTicks - explored.ClearTicks),
		age: uint32(meant.MaxPositionTicks - explored.MaxPositionTicks)}
	var err error
	if meant.CooldownTicks > explored.CooldownTicks {
		k.cooldown, err = simulate(2, cooling{}, k.coolingStays, x.coolingStep(&x.meant), x.coolingStep(&x.explored))
		if err != nil || k.cooldown == nil {
			return false, err
		}
	}
	if x.meant.asks[contract.LivenessMonitor] != x.explored.asks[contract.LivenessMonitor] {
		const counting = 1 // a position is held and makes no progress
		step := x.stallStep(&x.explored)
		if k.farStall, _, err = step(0, counting); err != nil {
			return false, err
		}
		if k.nearStall, _, err = step(k.farStall, counting); err != nil {
			return false, err
		}
		k.stall, err = simulate(8, uint16(0), k.stallStays, x.stallStep(&x.meant), step)
		if err != nil || k.stall == nil {
			return false, err
		}
	}
	x.cuts = k
	return true, nil
}

// coolingStep steps the cooldown guard and 06 together. The input is whether the kernel sells. The
// result shows whether each of them allows a buy, and the input that 06 received.
func (x *explorer) coolingStep(s *setting) stepOf[cooling] {
	return func(c cooling, input int) (to cooling, sees uint32, err error) {
		row := s.asks[contract.CooldownCrossCheck]
		if c.sold {
			row |= 1
		}
		verdict, err := x.automata.peek(contract.CooldownCrossCheck, c.spec, row)
		if sees = verdict.out & 1; c.left > 0 {
			sees |= 2
		}
		if c.sold {
			sees |= 4
		}
		sells := input == 1
		left := guard.Cooldown{Left: uint64(c.left)}.Next(sells, s.limits.CooldownTicks).Left
		return cooling{uint16(left), verdict.next, sells}, sees, err
	}
}

// stallStep steps 05.
func (x *explorer) stallStep(s *setting) stepOf[uint16] {
	return func(state uint16, input int) (to uint16, sees uint32, err error) {
		verdict, err := x.automata.peek(contract.LivenessMonitor, state, uint32(input)|s.asks[contract.LivenessMonitor])
		return verdict.next, verdict.out & 1, err
	}
}
