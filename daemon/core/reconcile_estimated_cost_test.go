package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestCorrectionReplacesAnEstimateOnce(t *testing.T) {
	sell := func(qty string) func(core.State) core.State {
		return func(s core.State) core.State {
			s.Open = open(core.Sell, qty, "1").Open
			return apply(t, s, *outcomeOf(core.Sell, core.Filled, "0", fill(qty, "110", "0")))
		}
	}
	buyAgain := func(s core.State) core.State {
		s = sell("4")(s)
		s.Tick++
		s.Open = open(core.Buy, "1", "100").Open
		return apply(t, s, *outcomeOf(core.Buy, core.Filled, "0", fill("1", "100", "0")))
	}
	// The estimate is a buy of 4 at 101 with a fee of 2, and the price band ends at 90.
	for _, c := range []struct {
		name     string
		then     func(core.State) core.State
		reported core.Fill
		want     money
	}{
		{"held", nil, fill("4", "100", "1"), money{"4", "401", "100", 7, "599", "0", "0"}},
		{"dearer", nil, fill("4", "101", "3"), money{"4", "407", "101", 7, "593", "0", "0"}},
		{"half sold", sell("2"), fill("4", "100", "1"), money{"2", "200.5", "100", 7, "819", "19.5", "19.5"}},
		{"sold", sell("4"), fill("4", "100", "1"), money{"0", "0", "0", 0, "1039", "39", "34"}},
		{"a later trade", buyAgain, fill("4", "100", "1"), money{"1", "100", "100", 8, "939", "39", "0"}},
		{"outside the band", nil, fill("4", "1", "0"), money{"4", "360", "90", 7, "640", "0", "0"}},
		{"another quantity", nil, fill("3", "100", "1"), money{"4", "406", "101", 7, "594", "0", "0"}},
	} {
		s := open(core.Buy, "4", "101")
		s.Open.Best = val("90")
		s = apply(t, s, core.Outcome{Result: core.Filled, Fills: []core.Fill{fill("4", "101", "2")}, Estimated: true})
		if c.then != nil {
			s = c.then(s)
		}
		command := &core.Command{Correction: s.Estimates()[0].Correction(c.reported)}
		for range 2 {
			s = core.ApplyCommand(s, command)
			if got := moneyOf(s); got != c.want || len(s.Estimates()) != 0 {
				t.Errorf("%s: want %+v and no estimate, got %+v and %+v", c.name, c.want, got, s.Estimates())
			}
		}
	}
}
