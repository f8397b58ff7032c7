package engine_test

import (
	"context"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/specs"
)

// TestSetThatRemembersAnswersAsOneThatIsAskedEveryTime asks two sets the same random questions.
// Now and then both go back to an earlier state, as after a tick without a verdict.
func TestSetThatRemembersAnswersAsOneThatIsAskedEveryTime(t *testing.T) {
	for _, kernel := range []string{specs.KernelV35, specs.KernelLongHold} {
		set, err := engine.ReadTexts(specs.FS.ReadFile, specs.FS.ReadFile, kernel)
		if err != nil {
			t.Fatal(err)
		}
		asked, err := engine.Embedded(set)
		if err != nil {
			t.Fatal(err)
		}
		remembers, err := engine.Embedded(set)
		if err != nil {
			t.Fatal(err)
		}
		remembers.Remember() // it keeps what it learns from one check to the next
		rapid.Check(t, func(r *rapid.T) {
			flag := rapid.Bool()
			var p core.Params
			p.FailHoldTicks = rapid.Uint64Range(2, 63).Draw(r, "hold")
			p.CooldownTicks = rapid.Uint64Range(0, 1023).Draw(r, "cooldown")
			p.Risk.MaxPositionTicks = 3
			p.Freshness.MinQuorum = 1
			s := core.State{}
			earlier := s.Words
			for _, set := range []*engine.Set{asked, remembers} {
				if err := set.Restore(s.Words); err != nil {
					r.Fatal(err)
				}
			}
			for range rapid.IntRange(1, 60).Draw(r, "ticks") {
				if rapid.IntRange(0, 9).Draw(r, "back") == 0 {
					s.Words = earlier
					for _, set := range []*engine.Set{asked, remembers} {
						if err := set.Restore(s.Words); err != nil {
							r.Fatal(err)
						}
					}
				}
				var f core.Facts
				f.Fresh.OK = flag.Draw(r, "fresh")
				f.Profit.OK = flag.Draw(r, "profit")
				f.Risk.OK = flag.Draw(r, "risk")
				f.Market.BelowBand = flag.Draw(r, "low")
				f.Market.TrendUp = flag.Draw(r, "up")
				f.Market.VolumeHigh = flag.Draw(r, "volume")
				f.Market.AboveTarget = flag.Draw(r, "target")
				f.Cooldown = flag.Draw(r, "cool")
				f.Affordable = true
				o := core.Observation{Lease: core.LeaseHeld, Flatten: flag.Draw(r, "flatten")}
				a := asked.Consult(context.Background(), &p, &s, &o, &f)
				b := remembers.Consult(context.Background(), &p, &s, &o, &f)
				if !reflect.DeepEqual(a, b) {
					r.Fatalf("%s: expected %+v, found %+v", kernel, a, b)
				}
				if a.Err != "" || len(a.Words[contract.Kernel]) == 0 {
					r.Fatalf("expected verdicts and the kernel's state, found %+v", a)
				}
				earlier = s.Words
				s.Words = a.Words
				s.Kernel = a.Out
			}
		})
	}
}
