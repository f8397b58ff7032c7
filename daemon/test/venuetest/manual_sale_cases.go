package venuetest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// Owner is what the account's owner does in the exchange's app. The account begins with 1 coin of
// theirs.
type Owner struct {
	// Cancel cancels the agent's stop.
	Cancel func()
	// Sell places a limit sell that rests until it fills, and reports whether it was accepted.
	Sell func(qty, limit fixed.Value) bool
	// Retract cancels the owner's open sells.
	Retract func()
	// Deposit adds coins, or withdraws them.
	Deposit func(qty fixed.Value)
	// Amend edits the agent's stop under its IDs.
	Amend func(edit func(qty, trigger, limit *fixed.Value))
}

// handCases get an agent whose position of 0.1 has a stop. Each step is one of handSteps, a
// duration in which the agent runs, or a quantity that the owner sells.
var handCases = []struct {
	steps string
	// own is what the owner has at first, and ownLeft is what the account has beyond the position
	// afterwards. Both are 0 by default.
	own, ownLeft string
	// position is what the agent has afterwards.
	position   string
	quarantine core.AnomalyCode
	// ownSale is set if the owner has sold coins that they had deposited, or has kept the position.
	ownSale bool
}{
	// While the available balance covers the position, it keeps its stop.
	{steps: "cancel 15s guarded", position: "0.1"},
	{steps: "no-history cancel 15s guarded", position: "0.1"},
	{steps: "cancel offer 15s guarded tick 1m", own: "1", ownLeft: "1", position: "0.1"},
	{steps: "crash cancel offer start 1m guarded flatten 15s", own: "1", ownLeft: "1", position: "0"},
	{steps: "0.5 1s cancel 15s guarded 1m", own: "1", ownLeft: "0.5", position: "0.1"},
	{steps: "cancel empty 40s heal guarded", position: "0.1"},

	// After a cancel, a sale of about the position is booked, although the owner's coins cover the position.
	{steps: "cancel 0.1 15s paused fall 30s", own: "1", ownLeft: "1", position: "0"},
	{steps: "cancel 9m 0.1 5s paused fall 30s", own: "1", ownLeft: "1", position: "0"},
	{steps: "cancel 9m cancel 9m 0.1 5s paused", own: "1", ownLeft: "1", position: "0"},
	{steps: "cancel 15s crash 0.1 start 15s paused", own: "1", ownLeft: "1", position: "0"},
	{steps: "crash cancel 0.1 hours start 1m paused", own: "1", ownLeft: "1", position: "0"},
	{steps: "cancel 0.04 20s 0.06 15s paused", own: "1", ownLeft: "1", position: "0"},
	{steps: "cancel 0.092 15s paused guarded", own: "1", ownLeft: "1", position: "0.008"},
	{steps: "cancel 0.092 15s 0.008 15s paused", own: "1", ownLeft: "1", position: "0"},
	{steps: "cancel 0.108 15s paused", own: "1", ownLeft: "0.992", position: "0"},
	{steps: "cancel 0.1 15s paused", own: "0.03", ownLeft: "0.03", position: "0"},
	{steps: "lag cancel 0.1 1m paused", own: "0.03", ownLeft: "0.03", position: "0"},
	{steps: "lag cancel 15s 0.1 30s paused", own: "1", ownLeft: "1", position: "0"},
	{steps: "no-history cancel 0.1 1m guarded heal 1m paused", own: "1", ownLeft: "1", position: "0"},
	{steps: "cancel 0.5 15s paused", own: "1", ownLeft: "0.6", position: "0"},
	{steps: "cancel 0.111 15s paused", own: "1", ownLeft: "0.989", position: "0"},
	{steps: "cancel 0.05 15s paused guarded", own: "1", ownLeft: "1", position: "0.05"},
	{steps: "cancel 0.03 15s 0.03 15s paused guarded", own: "1", ownLeft: "1", position: "0.04"},
	{steps: "lag cancel 0.05 1m paused guarded", own: "1", ownLeft: "1", position: "0.05"},
	{steps: "cancel 0.05 15s paused", own: "0.03", ownLeft: "0.03", position: "0.05"},
	{steps: "deposit cancel 15s crash 0.1 start 15s paused", ownLeft: "0.1", position: "0"},

	// Nothing else is.
	{steps: "0.1 1s cancel 1m guarded", own: "1", ownLeft: "0.9", position: "0.1"},
	{steps: "cancel withdraw 1m guarded", own: "1", ownLeft: "0.9", position: "0.1"},
	{steps: "cancel 0.1 deposit 1m guarded", own: "1", ownLeft: "1", position: "0.1", ownSale: true},
	{steps: "cancel 601s 0.1 1m guarded", own: "1", ownLeft: "0.9", position: "0.1"},

	// A cancel that is confirmed in error traps no position.
	{steps: "no-changes ignore-cancel flatten 20s", position: "0"},

	// flatten --keep-coins ends the position, and no later fall sells the owner's coins.
	{steps: "keep fall 30s", ownLeft: "0.1", position: "0", ownSale: true},
	{steps: "rise tick 1m keep tick fall 30s", own: "1", ownLeft: "1.1", position: "0", ownSale: true},
	{steps: "0.1 15s guarded keep fall 30s", own: "1", ownLeft: "1", position: "0", ownSale: true},
	{steps: "halt rise cancel 0.1 ask-keep start fall 30s", own: "1", ownLeft: "1", position: "0", ownSale: true},
	{steps: "crash cancel 0.1 fall ask-keep start 1m tick", own: "1", ownLeft: "1", position: "0", ownSale: true},
	{steps: "ignore-cancel keep 1m tick fall 30s", ownLeft: "0.1", position: "0", ownSale: true},

	// A listed sale that explains a shortfall is booked.
	{steps: "cancel 0.1 15s", position: "0"},
	{steps: "cancel 0.1 15s deposit 1m", ownLeft: "0.1", position: "0"},
	{steps: "cancel 0.05 15s guarded unrejected", position: "0.05"},
	{steps: "cancel 0.03 0.03 15s guarded", position: "0.04"},
	{steps: "cancel 0.099 15s", position: "0"},
	{steps: "cancel 0.05 tick 1m", position: "0.05"},
	{steps: "cancel 0.05 flatten 15s", position: "0"},
	{steps: "tick cancel 0.1 flatten 15s", position: "0"},
	{steps: "tick cancel 1.05 5s quick-tick 1m", own: "1", ownLeft: "0.05", position: "0"},
	{steps: "cancel 0.05 fall 30s", position: "0"},
	{steps: "cancel 0.03 1m cancel 0.03 1m", position: "0.04"},
	{steps: "crash cancel rise 0.1 start 1m", position: "0"},
	{steps: "cancel 0.03 crash-while-booking 0.03 start 1m", position: "0.04"},
	{steps: "lag cancel 0.1 tick 1m", position: "0"},
	{steps: "lag cancel 0.05 tick 1m", position: "0.05"},
	{steps: "lag cancel 0.05 flatten 1m", position: "0"},
	{steps: "5m no-history cancel 0.1 1m no-anomaly heal 1m", position: "0"},
	{steps: "no-history cancel 0.1 15s quick-tick 15s quick-tick 15s quick-tick heal 15s", position: "0"},
	{steps: "no-history cancel 0.05 15s fall 30s sold heal 1m", position: "0"},
	{steps: "0.5 1s cancel 0.55 15s paused", own: "1", ownLeft: "0.05", position: "0"},
	{steps: "offer 5m tick rise 1m cancel 0.05 15s guarded", own: "0.1", position: "0.05"},

	// A manual sale counts towards a share to hold, even if the tick had cached responses.
	{steps: "quick-tick cancel 0.05 hold-half 1m", position: "0.05"},
	{steps: "quick-tick cancel 0.03 hold-half 2m", position: "0.05"},
	{steps: "lag quick-tick cancel 0.05 hold-half 1m", position: "0.05"},
	{steps: "quick-tick cancel hold-half 2m", position: "0.05"},

	// After any other shortfall, the agent sells what is available and asks for a write-off.
	{steps: "cancel withdraw 25s", ownLeft: "-0.1", position: "0.1", quarantine: core.BalanceLow},
	{steps: "cancel withdraw 150s", ownLeft: "-0.1", position: "0.1", quarantine: core.PositionGone},
	{steps: "cancel withdraw 150s deposit 15s", position: "0", quarantine: core.PositionGone},
	{steps: "cancel offer 150s", position: "0.1", quarantine: core.PositionGone},
	{steps: "cancel offer 150s retract 15s", position: "0", quarantine: core.PositionGone},
	{steps: "cancel offer 150s rise 1m", position: "0", quarantine: core.PositionGone},
	{steps: "cancel offer-half 150s", position: "0.05", quarantine: core.PositionGone},
	{steps: "no-history cancel 0.1 5m heal 1m", position: "0", quarantine: core.PositionGone},

	// Balances that lack the coins of a stop which still rests are unknown, and sell nothing.
	{steps: "empty tick 40s tick 40s tick no-anomaly guarded heal 1m", position: "0.1"},

	// A sell that ended while our stop rested was not the position's, whatever the balance reads later.
	{steps: "deposit 0.1 5s empty tick 15s tick heal 2m", position: "0.1", ownSale: true},
	{steps: "deposit 0.1 5s crash cancel empty start 30s heal 1m", position: "0.1", ownSale: true},

	// An edited stop is replaced, and its fills are booked up to the position.
	{steps: "lower-trigger 20s guarded fall 1s sold 15s", position: "0"},
	{steps: "lower-limit 20s replaced", position: "0.1"},
	{steps: "crash lower-limit start 20s replaced", position: "0.1"},
	{steps: "lower-quantity 20s replaced", position: "0.1"},
	{steps: "lower-quantity 0.05 1m guarded", position: "0.05"},
	{steps: "crash lower-quantity fall start 1m", position: "0"},
	{steps: "raise-quantity 20s replaced", own: "1", ownLeft: "1", position: "0.1"},
	{steps: "crash raise-quantity fall start 1m", own: "1", ownLeft: "0.9", position: "0"},
	{steps: "raise-trigger 20s replaced tick crash dip sold start 1m", position: "0"},

	// A raised trigger is kept, even if only the stop's cancel shows it. A change would overwrite it unseen.
	{steps: "quick-tick raise-trigger hold-half 15s raised", position: "0.05"},
	{steps: "no-changes quick-tick raise-trigger climb quick-tick 15s raised", position: "0.1"},
	{steps: "raise-trigger cancel 20s raised", position: "0.1"},
	{steps: "quick-tick lower-trigger hold-half 15s fall 1s sold 15s", position: "0"},
}

var handSteps = map[string]func(*Venue){
	"cancel":     func(v *Venue) { v.Owner.Cancel() },
	"offer":      func(v *Venue) { v.Owner.Sell(fixed.One/10, 2100*fixed.One) },
	"offer-half": func(v *Venue) { v.Owner.Sell(fixed.One/20, 2100*fixed.One) },
	"retract":    func(v *Venue) { v.Owner.Retract() },
	"withdraw":   func(v *Venue) { v.Owner.Deposit(-fixed.One / 10) },
	"deposit":    func(v *Venue) { v.Owner.Deposit(fixed.One / 10) },
	"empty":      func(v *Venue) { v.Inject[EmptyAccount](core.Action{}) },
	"dip":        func(v *Venue) { v.Move(9850) },
	"climb":      func(v *Venue) { v.Move(10_150) },
	"rise":       func(v *Venue) { v.Move(12_000) },
	"fall":       func(v *Venue) { v.Move(9600) },
	"lag":        func(v *Venue) { v.Inject[LaggingLists](core.Action{}) },
	"no-history": func(v *Venue) { v.Inject[NoHistory](core.Action{}) },
	"no-changes": (*Venue).rejectChanges,
	"heal":       func(v *Venue) { v.Heal() },
	"tick":       func(v *Venue) { v.Tick(1) },
	"crash":      func(v *Venue) { v.Crash() },
	"guarded":    func(v *Venue) { v.within(0, "a stop", v.Protected) },

	"lower-trigger": amend(func(_, trigger, limit *fixed.Value) {
		*trigger = 1700 * fixed.One
		*limit = 1650 * fixed.One
	}),
	"raise-trigger":  amend(func(_, trigger, _ *fixed.Value) { *trigger = 1980 * fixed.One }),
	"lower-limit":    amend(func(_, _, limit *fixed.Value) { *limit = 1650 * fixed.One }),
	"lower-quantity": amend(func(qty, _, _ *fixed.Value) { *qty /= 2 }),
	"raise-quantity": amend(func(qty, _, _ *fixed.Value) { *qty *= 2 }),
	"replaced": func(v *Venue) {
		v.within(0, "a second stop", func() bool { return v.Protected() && len(v.Books().Orders) == 3 })
	},
	"raised": func(v *Venue) {
		v.within(0, "a stop at the raised trigger", func() bool {
			return v.Protected() && v.State().Stop().Trigger == 1980*fixed.One
		})
	},
	"unrejected": func(v *Venue) {
		v.within(0, "no rejected order", func() bool {
			return !slices.ContainsFunc(v.Outcomes(), func(o core.Outcome) bool { return o.Result == core.Rejected })
		})
	},
	"no-anomaly": func(v *Venue) { v.within(0, "no anomaly", func() bool { return len(v.Anomalies(0)) == 0 }) },
	"sold": func(v *Venue) {
		v.within(0, "an account without coins", func() bool { return v.Books().Base == -fixed.One })
	},
	"paused": func(v *Venue) {
		v.within(0, "a pause for the sale", func() bool { return v.State().Latch.Paused && v.State().Latch.ManualSale })
	},
	"hours":      func(v *Venue) { v.Clock.Advance(3 * time.Hour) },
	"quick-tick": func(v *Venue) { v.Must(v.Loop.Tick(v.T.Context())) },

	"hold-half":           (*Venue).holdHalf,
	"crash-while-booking": (*Venue).crashAfterAdoption,
	"start": func(v *Venue) {
		v.Clock.Advance(time.Minute)
		v.Start()
		v.Tick(1)
	},
	"ignore-cancel": func(v *Venue) { v.Inject[IgnoredCancel](core.Action{}) },
	"ask-keep":      (*Venue).askToKeepCoins,
	"keep": func(v *Venue) {
		v.askToKeepCoins()
		v.Tick(1)
	},
	"halt": func(v *Venue) {
		v.Lease.Give(controlcmd.Halt, "to sell manually")
		if v.TryTick(1) == nil {
			v.T.Fatal("want a halt, got a tick")
		}
		v.Crash()
	},
	"flatten": func(v *Venue) {
		v.Lease.Command.Flatten = true
		v.Tick(1)
	},
}

func (v *Venue) askToKeepCoins() {
	v.Lease.Give(controlcmd.KeepCoins, v.State().PositionID().Argument())
}

// scalesOut is buysOnce with a share to hold, which is 0 at first.
type scalesOut struct {
	buysOnce
	hold fixed.Value
}

func (s *scalesOut) Ask(ctx context.Context, q *strategy.Request) core.Proposal {
	p := s.buysOnce.Ask(ctx, q)
	p.KeepShare = s.hold
	return p
}

// holdHalf runs a tick at once, at which the strategy asks to hold half of the position.
func (v *Venue) holdHalf() {
	v.Strategy.(*scalesOut).hold = fixed.One / 2
	v.Must(v.Loop.Tick(v.T.Context()))
}

func amend(edit func(qty, trigger, limit *fixed.Value)) func(*Venue) {
	return func(v *Venue) { v.Owner.Amend(edit) }
}

// handResult is the end of a case. Others and Stops are the exchange's figures.
type handResult struct {
	Position, Others string
	Stops            int
	Quarantine       core.AnomalyCode
}

func runManualSales(t *testing.T, open func(*testing.T) *Venue) {
	for _, c := range handCases {
		t.Run(c.steps, func(t *testing.T) {
			t.Parallel()
			v := open(t)
			v.Spec += stopSpec + "tick: {interval: 10m}\n"
			v.Strategy = &scalesOut{}
			own, _ := fixed.Parse(c.own) // 0 if it is empty
			ownLeft, _ := fixed.Parse(c.ownLeft)
			v.Owner.Deposit(own - fixed.One)
			v.protect()
			v.play(c.steps)
			want := handResult{Position: c.position, Others: ownLeft.String(), Quarantine: c.quarantine}
			if c.position != "0" && c.quarantine == "" {
				want.Stops = 1
			}
			v.checkHand(want, ownLeft >= own && !c.ownSale)
			v.Tick(2)
			v.checkHand(want, ownLeft >= own && !c.ownSale)
			v.CheckReplay()
		})
	}
}

func (v *Venue) play(steps string) {
	for step := range strings.FieldsSeq(steps) {
		switch d, err := time.ParseDuration(step); {
		case handSteps[step] != nil:
			handSteps[step](v)
		case minimumSteps[step] != nil:
			minimumSteps[step](v)
		case err == nil:
			v.Idle(d)
		case !v.Owner.Sell(fixed.MustParse(step), 1700*fixed.One):
			v.T.Fatalf("want the owner's sell of %s accepted, got %+v", step, v.Books())
		}
	}
}

func (v *Venue) checkHand(want handResult, sameCash bool) {
	v.T.Helper()
	b := v.Books()
	s := v.State()
	got := handResult{
		Position:   s.Position.Qty.String(),
		Others:     (fixed.One + b.Base - s.Position.Qty - s.Remainder).String(),
		Stops:      b.Stops,
		Quarantine: s.Quarantine.Reason,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		v.T.Fatalf("(-want +got):\n%s\nafter %+v", diff, v.Outcomes())
	}
	if sameCash && s.Cash != b.Quote {
		v.T.Fatalf("want the exchange's cash of %s, got %s", b.Quote, s.Cash)
	}
}
