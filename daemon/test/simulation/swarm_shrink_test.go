package simulation

import (
	"slices"
	"strings"
	"testing"
)

// shrinkTrial simplifies a trial for as long as it still fails.
func shrinkTrial(c trial, fails func(trial) bool) trial {
	// try adopts a change if the trial still fails with it.
	try := func(change func(*trial)) bool {
		simpler := c
		change(&simpler)
		if simpler.String() == c.String() || !fails(simpler) {
			return false
		}
		c = simpler
		return true
	}
	for before := ""; before != c.String(); {
		before = c.String()
		try(func(c *trial) { c.sources = strings.Repeat("p", len(c.sources)) })
		shorten(c.settings, func(less []setting) bool { return try(func(c *trial) { c.settings = less }) })
		shorten(c.options, func(less []string) bool { return try(func(c *trial) { c.options = less }) })
		shorten(c.faults, func(less []swarmFault) bool { return try(func(c *trial) { c.faults = less }) })
		for n := len(c.sources) - 1; n >= 0 && len(c.sources) > 1; n-- {
			try(func(c *trial) { c.removeSource(n) })
		}
		try(func(c *trial) { c.exit = noExit })
		try(func(c *trial) { c.move = "stay" })
	}
	return c
}

// removeSource removes source n and its faults.
func (c *trial) removeSource(n int) {
	c.sources = c.sources[:n] + c.sources[n+1:]
	c.faults = slices.DeleteFunc(slices.Clone(c.faults), func(f swarmFault) bool { return f.source == n })
	for i := range c.faults {
		if c.faults[i].source > n {
			c.faults[i].source--
		}
	}
}

// shrinkFailure returns the simplest valid trial that breaks the same property, and its violation.
func shrinkFailure(t *testing.T, c trial, found *violation) (trial, *violation) {
	c = shrinkTrial(c, func(simpler trial) bool {
		if _, err := simpler.load(t); err != nil {
			return false
		}
		v := runTrial(t, simpler, nil)
		again := v.failure()
		if again == nil || again.property != found.property {
			return false
		}
		found = again
		return true
	})
	return c, found
}

func TestSwarmShrinkKeepsOnlyWhatFails(t *testing.T) {
	c := must(parseTrial("kraken KCt gap flatten second policy; down@1 stuck@2 silence; " +
		"oracle.maxAge=10s; risk.stopLossBps=300"))
	got := shrinkTrial(c, func(simpler trial) bool {
		stuck := slices.ContainsFunc(simpler.faults, func(f swarmFault) bool { return f.name == "stuck" })
		return stuck && simpler.move == "gap" && simpler.value("risk.stopLossBps") != ""
	})
	if want := "kraken p gap none; stuck@0; risk.stopLossBps=300"; got.String() != want {
		t.Errorf("want %q, got %q", want, got)
	}
}
