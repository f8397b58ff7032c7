package prove

import (
	"context"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/specs"
)

// misreading changes the request that the guards see.
func misreading(change func(*core.BuyRequest, *core.Observation)) Coordinator {
	return assessing(func(s *core.State, o *core.Observation) {
		if s.Request != nil {
			s.Request = new(*s.Request)
			change(s.Request, o)
		}
	})
}

// deciding changes the result of each tick.
func deciding(change func(p *core.Params, before, next *core.State, d *core.Decision)) Coordinator {
	return Coordinator{Decide: func(p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts) (core.State, core.Decision) {
		next, d := core.Decide(p, s, o, f, v)
		change(p, &s, &next, &d)
		return next, d
	}}
}

func TestAFaultInTheRuleForApprovalsIsRefuted(t *testing.T) {
	t.Parallel()
	const invalid = "without an approval that is still valid"
	for fault, c := range map[string]struct {
		core Coordinator
		why  string
	}{
		"a request counts as approved": {misreading(func(r *core.BuyRequest, _ *core.Observation) { r.Approved = true }), invalid},
		"a request never expires":      {misreading(func(r *core.BuyRequest, o *core.Observation) { r.Expires = o.MS + 1 }), invalid},
		"the band follows the price":   {misreading(func(r *core.BuyRequest, o *core.Observation) { r.Ask = o.Quotes[0].Price }), "outside the band"},
		"the quantity is not capped":   {misreading(func(r *core.BuyRequest, _ *core.Observation) { r.Qty = fixed.Max }), "larger than"},
		"an approval survives a restart": {Coordinator{ApplyBoot: func(s core.State, b *core.Boot) core.State {
			next := core.ApplyBoot(s, b)
			next.Request = s.Request
			return next
		}}, invalid},
		"a request never lapses": {deciding(func(_ *core.Params, before, next *core.State, _ *core.Decision) {
			if next.Request == nil {
				next.Request = before.Request
			}
		}), invalid},
		"a sell waits": {deciding(func(p *core.Params, _, next *core.State, d *core.Decision) {
			if p.Approval.Required() && sells(d) {
				*next, *d = withheld(*next, *d)
			}
		}), "a sell differs"},
	} {
		t.Run(fault, func(t *testing.T) {
			r := prove(t, bundled(t, specs.KernelLongHold), tiny, Options{Only: new(Approval), Coordinator: c.core})
			if v := &r.Verdicts[0]; v.Proven || !strings.Contains(v.Why, c.why) || len(v.Trace.Steps) < 3 {
				t.Errorf("expected a trace to %q, found %+v", c.why, v)
			}
		})
	}
}

func TestBothKernelsBuyWithAnApprovalAndOnlyThen(t *testing.T) {
	t.Parallel()
	for _, kernel := range []string{specs.KernelV35, specs.KernelLongHold} {
		if v := prove(t, bundled(t, kernel), tiny, Options{Only: new(Approval)}).Verdicts[0]; !v.Proven || v.Vacuous {
			t.Errorf("%s: expected a proof in which a buy happens, found %+v", kernel, v)
		}
	}
}

func BenchmarkApproval(b *testing.B) {
	set := bundled(b, specs.KernelV35)
	for b.Loop() {
		if _, err := Prove(context.Background(), set, defaults, Options{Only: new(Approval)}); err != nil {
			b.Fatal(err)
		}
	}
}
