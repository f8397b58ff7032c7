package prove

import (
	"cmp"
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// withheld returns a decision without its action and its cancellation.
func withheld(next core.State, d core.Decision) (core.State, core.Decision) {
	if d.Action != nil {
		d.Action = nil
		next.Open = nil
	}
	d.Cancel = ""
	d.Change = nil
	return next, d
}

func sells(d *core.Decision) bool { return d.Action != nil && d.Action.Side == core.Sell }

// lying changes the inputs of one spec.
type lying struct {
	core.Specs
	id  contract.ID
	lie func(in []uint64)
}

func (l lying) Monitor(id contract.ID, in []uint64) (contract.Bits, error) {
	if id == l.id {
		l.lie(in)
	}
	return l.Specs.Monitor(id, in)
}

// without hides a part of the state from the coordinator. Afterwards it restores that part.
func without(hide func(s *core.State)) Coordinator {
	return Coordinator{
		Assess: func(p *core.Params, s *core.State, o *core.Observation) core.Facts {
			hidden := *s
			hide(&hidden)
			return core.Assess(p, &hidden, o)
		},
		Consult: func(
			p *core.Params, s *core.State, o *core.Observation, f *core.Facts, specs core.Specs,
		) core.Verdicts {
			hidden := *s
			hide(&hidden)
			return core.Consult(p, &hidden, o, f, specs)
		},
		Decide: func(
			p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
		) (core.State, core.Decision) {
			hidden := s
			hide(&hidden)
			next, d := core.Decide(p, hidden, o, f, v)
			if next.Open == nil {
				next.Open = s.Open
			}
			seen, _ := core.Decide(p, s, o, core.Assess(p, &s, o), v)
			next.Quarantine = seen.Quarantine
			return next, d
		},
	}
}

// stepping changes the state and the observation that an execution step sees.
func stepping(change func(*core.State, *core.StepObservation)) Coordinator {
	return Coordinator{Execute: func(p *core.Params, s core.State, o *core.StepObservation) (core.State, core.Step) {
		changed := *o
		change(&s, &changed)
		next, step := core.Execute(p, s, &changed)
		step.Obs = o
		return next, step
	}}
}

// assessing changes the state and the observation that the guards see.
func assessing(change func(*core.State, *core.Observation)) Coordinator {
	return Coordinator{Assess: func(p *core.Params, s *core.State, o *core.Observation) core.Facts {
		state := *s
		obs := *o
		change(&state, &obs)
		return core.Assess(p, &state, &obs)
	}}
}

func TestFaultInTheCoordinatorIsRefuted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		fault  string
		core   Coordinator
		breaks Discipline
		limits Limits
	}{
		{"freshness is checked again on sells",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if sells(&d) && !f.Fresh.OK {
						return withheld(next, d)
					}
					return next, d
				},
			}, Trapped, tiny},
		{"a missing verdict begins no quarantine",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State, core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if v.Err != "" && !s.Quarantine.Active {
						next.Quarantine = core.Quarantine{}
					}
					return next, d
				},
			}, Health, tiny},
		{"quarantine blocks sells",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if sells(&d) && s.Quarantine.Active && o.Resume == "" {
						return withheld(next, d)
					}
					return next, d
				},
			}, Trapped, tiny},
		{"a sell is a pulse, as the kernel's is",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if sells(&d) && s.Exit != "" {
						return withheld(next, d)
					}
					return next, d
				},
			}, Trapped, tiny},
		{"a missing verdict blocks sells",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if sells(&d) && v.Err != "" {
						return withheld(next, d)
					}
					return next, d
				},
			}, Trapped, tiny},
		{"an empty balance blocks sells",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if sells(&d) && o.Account.Err == "" && o.Account.Base == 0 {
						return withheld(next, d)
					}
					return next, d
				},
			}, Stops, small},
		{"the kernel is not told of an unfilled buy",
			Coordinator{
				Consult: func(
					p *core.Params, s *core.State, o *core.Observation, f *core.Facts, specs core.Specs,
				) core.Verdicts {
					hidden := *s
					hidden.BuyUnfilled = false
					return core.Consult(p, &hidden, o, f, specs)
				},
			}, Release, tiny},
		{"a stall is counted while idle",
			Coordinator{
				Consult: func(
					p *core.Params, s *core.State, o *core.Observation, f *core.Facts, specs core.Specs,
				) core.Verdicts {
					return core.Consult(p, s, o, f,
						lying{specs, contract.LivenessMonitor, func(in []uint64) { in[0] = 1 }})
				},
			}, Release, tiny},
		{"it buys while an intent is open", without(func(s *core.State) { s.Open = nil }), Nonce, small},
		{"it buys in quarantine", without(func(s *core.State) { s.Quarantine = core.Quarantine{} }), Echo, small},
		{"it does not look at the echo", without(func(s *core.State) {
			s.Echo.Left = 0
			s.LateAnomaly = false
		}), Echo, small},
		{"the echo is held for one tick",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					next.Echo = guard.Echo{Left: min(next.Echo.Left, 1)}
					return next, d
				},
			}, Echo, small},
		{"a restart forgets the echo", Coordinator{ApplyBoot: func(s core.State, b *core.Boot) core.State {
			s = core.ApplyBoot(s, b)
			s.Echo = guard.Echo{}
			s.LateAnomaly = false
			return s
		}}, Echo, small},
		{"a restart forgets the cooldown", Coordinator{ApplyBoot: func(s core.State, b *core.Boot) core.State {
			s = core.ApplyBoot(s, b)
			s.Cooldown = guard.Cooldown{}
			return s
		}}, Agreement, small},
		{"a restart forgets the specs' states", Coordinator{ApplyBoot: func(s core.State, b *core.Boot) core.State {
			s = core.ApplyBoot(s, b)
			s.Kernel = contract.KernelOutputs{}
			s.Words = core.Words{}
			return s
		}}, Agreement, small},
		{"a position may be one tick too old",
			Coordinator{Assess: func(p *core.Params, s *core.State, o *core.Observation) core.Facts {
				late := *p
				late.Risk.MaxPositionTicks++
				return core.Assess(&late, s, o)
			}}, Timeout, Limits{FailHoldTicks: 2, ClearTicks: 3, CooldownTicks: 2, MaxPositionTicks: 2}},
		{"an armed burn is submitted without a profit",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					s.TradePnL = max(s.TradePnL, unit)
					return core.Decide(p, s, o, f, v)
				},
			}, Profit, small},
		{"a burn is submitted at its sell's tick",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if sells(&d) && next.BurnArmed {
						burn := core.Action{Side: core.Burn, Qty: unit, Reason: "too early"}
						d.Action = &burn
						next.Open = &core.Intent{Action: burn, Tick: next.Tick}
						next.BurnArmed = false
					}
					return next, d
				},
			}, Profit, small},
		{"a held echo is an anomaly of its own",
			Coordinator{Assess: func(p *core.Params, s *core.State, o *core.Observation) core.Facts {
				if s.Echo.Left == 0 {
					return core.Assess(p, s, o)
				}
				more := *o
				more.Events = append(more.Events[:len(more.Events):len(more.Events)],
					core.Anomaly{Code: core.ReplayAlert})
				return core.Assess(p, s, &more)
			}}, Release, tiny},
		{"clean ticks are not counted while the echo is held",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if s.Echo.Left > 0 && next.Quarantine.Active {
						next.Quarantine.Clean = s.Quarantine.Clean
					}
					return next, d
				},
			}, Release, tiny},
		{"a tick without a quorum counts as clean",
			countsAsClean(func(_ *core.Observation, f *core.Facts) bool { return !f.Fresh.OK }), Release, tiny},
		{"a tick without balances counts as clean",
			countsAsClean(func(o *core.Observation, _ *core.Facts) bool { return o.Account.Err != "" }), Release, tiny},
		{"a strategy that wants long overrules a stop",
			Coordinator{Assess: func(p *core.Params, s *core.State, o *core.Observation) core.Facts {
				f := core.Assess(p, s, o)
				f.Risk.OK = f.Risk.OK || f.Risk.Stop != "" && o.Proposal != nil && o.Proposal.Want == core.Long
				return f
			}}, Stops, small},
		{"a stop is forgotten with the sale",
			Coordinator{Assess: func(p *core.Params, s *core.State, o *core.Observation) core.Facts {
				forgets := *s
				forgets.Strategy.Stopped = s.Strategy.Stopped && s.Position.Qty > 0
				return core.Assess(p, &forgets, o)
			}}, Stops, tiny},
		{"a restart forgets the stop", Coordinator{ApplyBoot: func(s core.State, b *core.Boot) core.State {
			s = core.ApplyBoot(s, b)
			s.Strategy = core.StrategyState{}
			return s
		}}, Stops, tiny},
		{"the cooldown delays an exit that was ordered",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					// Only the bound of three ticks shows it.
					if sells(&d) && v.Err == "" && s.Cooldown.Left > 0 && o.Account.Base > 0 {
						return withheld(next, d)
					}
					return next, d
				},
			}, Stops, Limits{FailHoldTicks: 2, ClearTicks: 1, CooldownTicks: 5, MaxPositionTicks: 2}},
		{"a step sells while the exchange stop is open", stepping(func(s *core.State, _ *core.StepObservation) {
			if s.Protected() && s.Exit != "" {
				s.Open = nil
			}
		}), Nonce, small},
		{"a step places a stop during startup reconciliation",
			stepping(func(_ *core.State, o *core.StepObservation) { o.Reconciling = "" }), Nonce, small},
		{"a step acts on one breach", stepping(func(_ *core.State, o *core.StepObservation) {
			o.First = core.Reading{MS: o.Reading.MS - core.ConfirmMS, Quotes: o.Reading.Quotes}
		}), Stops, small},
		{"a step takes the market for the venue's bid", stepping(func(_ *core.State, o *core.StepObservation) {
			o.Reading.Bid = cmp.Or(o.Reading.Bid, o.Reading.Quotes[0].Price)
		}), Stops, small},
		{"a step ignores a breach", stepping(func(_ *core.State, o *core.StepObservation) { o.First = core.Reading{} }),
			Stops, small},
		{"a step counts as a tick", stepping(func(s *core.State, _ *core.StepObservation) { s.Tick++ }), Stops, small},
		{"no exchange stop is placed", stepping(func(_ *core.State, o *core.StepObservation) { o.NoStop = true }),
			Stops, small},
		{"a step never sells", stepping(func(_ *core.State, o *core.StepObservation) { o.NoSell = true }),
			Trapped, tiny},
		{"a tick cancels the exchange stop on a thin Lease",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					held := *o
					if o.Lease == core.LeaseMarginThin && s.Stop() != nil {
						held.Lease = core.LeaseHeld
					}
					return core.Decide(p, s, &held, f, v)
				},
			}, Stops, tiny},
		{"change: a move loses its trigger",
			Coordinator{Execute: func(p *core.Params, s core.State, o *core.StepObservation) (core.State, core.Step) {
				next, step := core.Execute(p, s, o)
				if step.Change != nil {
					step.Change.Trigger = 0
					next.Open.Stop.Next.Trigger = 0
				}
				return next, step
			}}, Stops, tiny},
		{"change: a step needs no Lease", stepping(func(s *core.State, o *core.StepObservation) {
			if s.Protected() && !s.SaleRests() && s.Exit != "" {
				o.Lease = core.LeaseHeld
			}
		}), Stops, tiny},
		{"change: an unconfirmed stop is changed", stepping(func(s *core.State, _ *core.StepObservation) {
			if s.Stop() != nil && s.Open.Stop.State == core.StopPendingNew && s.Exit != "" {
				s.Open = new(*s.Open)
				s.Open.Stop.State = core.StopWorking
			}
		}), Stops, tiny},
		{"change: a sale that rests is never replaced",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State, core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if s.SaleRests() {
						next.Open = s.Open
						return withheld(next, d)
					}
					return next, d
				},
			}, Trapped, tiny},
		{"the specs are not told of an exit between ticks",
			Coordinator{Assess: func(p *core.Params, s *core.State, o *core.Observation) core.Facts {
				f := core.Assess(p, s, o)
				if s.StoppedOut.Reason != "" {
					hidden := *s
					hidden.StoppedOut = guard.RiskResult{}
					f.Risk = core.Assess(p, &hidden, o).Risk
				}
				return f
			}}, Stops, small},
		{"a partial fill of the exchange stop leaves the rest held",
			Coordinator{ApplyOutcome: func(s core.State, out *core.Outcome) (core.State, error) {
				next, err := core.ApplyOutcome(s, out)
				if out.Stop && s.Exit == "" && len(out.Fills) > 0 {
					next.Exit = ""
				}
				return next, err
			}}, Stops, small},
		{"level: a tick ignores the target",
			assessing(func(s *core.State, _ *core.Observation) { s.Strategy.Target = 0 }), Stops, small},
		{"level: a stop may fall", assessing(func(s *core.State, _ *core.Observation) {
			if s.Strategy.Stop == heldStop {
				s.Strategy.Stop = 0
			}
		}), Stops, small},
		{"level: a long loses its levels", assessing(func(_ *core.State, o *core.Observation) {
			if o.Proposal != nil {
				o.Proposal = &core.Proposal{Want: o.Proposal.Want, Missing: o.Proposal.Missing}
			}
		}), Stops, small},
		{"level: a step ignores the target",
			stepping(func(s *core.State, _ *core.StepObservation) { s.Strategy.Target = 0 }), Stops, small},
		{"a keep before a stop is forgotten",
			assessing(func(s *core.State, _ *core.Observation) { s.Strategy.Paused = false }), Stops, small},
		{"a warning blocks no buy", assessing(func(_ *core.State, o *core.Observation) {
			o.Events = slices.DeleteFunc(slices.Clone(o.Events), func(a core.Anomaly) bool { return a.Code.Warning() })
		}), Echo, small},
		{"a closed market blocks no buy",
			assessing(func(_ *core.State, o *core.Observation) { o.Account.MarketStatus = "" }), Echo, small},
		{"a step cancels the exchange stop in a closed market", stepping(func(_ *core.State, o *core.StepObservation) {
			open := *o.Account
			open.SellsRejected = false
			o.Account = &open
		}), Stops, small},
		{"a tick cancels the exchange stop in a closed market",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					open := *o
					open.Account.SellsRejected = false
					return core.Decide(p, s, &open, f, v)
				},
			}, Stops, tiny},
		{"outage: the grace ends early", assessing(func(_ *core.State, o *core.Observation) { o.StaleMS++ }),
			Freshness, small},
		{"outage: the grace ends late", assessing(func(_ *core.State, o *core.Observation) { o.StaleMS-- }),
			Freshness, small},
		{"outage: a working stop keeps nothing", holding(""), Freshness, small},
		{"outage: a position without a stop is kept", assessing(func(s *core.State, o *core.Observation) {
			if s.Stop() == nil {
				o.StaleMS = min(o.StaleMS, 1)
			}
		}), Freshness, small},
		{"a buy that fills after the kernel exited is never sold",
			Coordinator{
				Decide: func(
					p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
				) (core.State,
					core.Decision) {
					next, d := core.Decide(p, s, o, f, v)
					if s.Exit == "" && next.Exit == reason.KernelFlat {
						next.Exit = ""
						return withheld(next, d)
					}
					return next, d
				},
			}, Trapped, tiny},
	} {
		if !tier.Runs(t, c.breaks == Freshness) || !tier.InQuarter(t, c.fault) {
			continue
		}
		t.Run(c.fault, func(t *testing.T) {
			t.Parallel()
			set := bundled(t, specs.KernelV35)
			d := c.breaks
			// No audit: a fault may read a counter that the real coordinator doesn't, and the audit then
			// rightly ends the proof. The replay confirms the refutation without any shortcut.
			r := prove(t, set, c.limits, Options{Coordinator: c.core, Only: &d})
			v := &r.Verdicts[0]
			if v.Proven {
				t.Fatalf("expected %s to be refuted, found it proven over %d states", d, r.States)
			}
			t.Logf("%d states, %d steps: %s", r.States, len(v.Trace.Steps), v.Why)
			requireReplayed(t, set, c.limits, c.core, d, v)
		})
	}
}

func TestFaultInTheCoordinatorIsRefutedLong(t *testing.T) {
	tier.Long(t)
	TestFaultInTheCoordinatorIsRefuted(t)
}

// holding returns a coordinator with a wrong rule for the time after the grace.
func holding(hold core.OutageHold) Coordinator {
	return Coordinator{Assess: func(p *core.Params, s *core.State, o *core.Observation) core.Facts {
		wrong := *p
		wrong.Outage.Hold = hold
		return core.Assess(&wrong, s, o)
	}}
}

// countsAsClean returns decision code that counts the selected ticks towards the end of a quarantine.
func countsAsClean(selected func(*core.Observation, *core.Facts) bool) Coordinator {
	return Coordinator{Decide: func(
		p *core.Params, s core.State, o *core.Observation, f core.Facts, v *core.Verdicts,
	) (core.State, core.Decision) {
		next, d := core.Decide(p, s, o, f, v)
		if next.Quarantine.Active && len(d.Anomalies) == 0 && selected(o, &f) {
			next.Quarantine.Clean = 1
		}
		return next, d
	}}
}
