package records

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file derives the books of the first release, whose records state none. It takes each decision
// from its record, and books each fill with core, whose arithmetic is still that of the first release.
// Each tick states its position and equity, and the derived books must agree with both.

// derivation follows the books from the first record, or from a snapshot.
type derivation struct {
	// state is nil while the books are unknown, as after pruned records. It is replaced, and never changed.
	state *core.State
	// next is the sequence number of the record that follows state.
	next uint64
}

// addBooks appends the books to the records that would state them today.
func (d *derivation) addBooks(r *Record) error {
	before := d.state
	switch {
	case r.Seq == 0 || r.Kind == ledger.KindSnapshot:
		before = &core.State{}
	case r.Seq != d.next:
		before = nil
	}
	*d = derivation{next: r.Seq + 1}
	if before == nil {
		return nil
	}
	s := *before
	if err := derive(&s, r); err != nil {
		return err
	}
	s.Remainder = 0 // That release left its dust to the account's owner.
	d.state = &s
	r.derived = s.BooksToRecord()
	always := r.Kind == ledger.KindBoot || r.Kind == ledger.KindOutcome
	if r.Kind == ledger.KindSnapshot || !always && core.ChangedBooks(before, &s) == nil {
		return nil
	}
	body, err := core.AppendBooks(r.Body, r.derived) // rename has made Body a copy.
	r.Body = body
	return err
}

// Derived returns the books after the record if they were derived, and otherwise nil. Their Words and
// Echo hold only in a snapshot, because no other record shows the specs' state.
func (r *Record) Derived() *core.Books { return r.derived }

func derive(s *core.State, r *Record) error {
	switch r.Kind {
	case ledger.KindBoot:
		deriveBoot(s, r.Boot())
	case ledger.KindSnapshot:
		books, err := r.Books()
		if err != nil || books == nil {
			return err
		}
		*s = core.StateOf(books)
		s.Specs = core.SpecDigests(r.Boot().Specs)
	case ledger.KindTick:
		return deriveTick(s, r)
	case ledger.KindStep:
		return deriveStep(s, r)
	case ledger.KindOutcome:
		out := core.Outcome{MS: r.MS}
		if err := json.Unmarshal(r.Body, &out); err != nil {
			return err
		}
		next, err := core.ApplyOutcome(*s, &out)
		*s = next.Authorized(r.Seq)
		return err
	case ledger.KindCommand:
		return deriveCommand(s, r)
	}
	return nil
}

func deriveBoot(s *core.State, b *core.Boot) {
	change := b.Params.Capital - s.Capital
	s.Capital += change
	s.Cash += change
	s.Peak += change
	s.DayStart.Equity += change
	s.DayStart.Last += change
	if specs := core.SpecDigests(b.Specs); specs != s.Specs {
		s.Specs = specs
		s.Kernel = contract.KernelOutputs{}
		s.Cooldown = guard.Cooldown{}
	}
}

func deriveTick(s *core.State, r *Record) error {
	t, err := r.Tick()
	if err != nil {
		return err
	}
	p := &r.Boot().Params
	f := t.Facts
	if equity, err := s.Equity(f.Price); err == nil && equity != f.Equity {
		return fmt.Errorf("expected the equity %s that follows from the fills, found %s", equity, f.Equity)
	}
	s.Tick = t.Tick
	s.OutcomeAnomalies = nil
	s.Echo = guard.Echo{}
	s.LateAnomaly = false
	deriveLimits(s, p, t)
	if p.Strategy.Kind != "" {
		deriveStrategy(s, t)
	}
	if f.Fresh.OK {
		s.LastPrice = f.Price
	}
	if account := &t.Obs.Account; account.Err == "" {
		s.Precision = core.Precision{Step: account.Lot.Step, BaseUnit: account.BaseUnit}
	}
	if f.Rounding < s.Position.Qty {
		s.Position.Qty -= f.Rounding
	} else {
		*s = core.ApplyCommand(*s, &core.Command{MS: r.MS, WriteOff: core.Fill{Qty: f.Rounding}})
	}
	if s.Position.Qty != t.Position {
		return fmt.Errorf("expected the position %s that follows from the fills, found %s", s.Position.Qty, t.Position)
	}
	if t.NoVerdict == "" {
		s.Kernel, err = contract.ParseKernelOutputs(t.Out)
		if err != nil {
			return err
		}
		if s.Holds() && s.Exit == "" && s.Kernel.Sell {
			s.BurnArmed = s.Kernel.Burn && s.StoppedOut.Reason == ""
		}
		s.Cooldown = s.Cooldown.Next(s.Kernel.Sell, p.CooldownTicks)
		s.StoppedOut = guard.RiskResult{}
		s.BuyUnfilled = false
	}
	if !s.Holds() && s.Open == nil && t.Obs.Reconciling == "" && t.Denied != reason.LeaseLost {
		s.BurnArmed = false // This tick has burned, or has found nothing to burn.
	}
	s.Exit = t.Exit
	deriveOrder(s, r, t.Act, t.Cancel)
	return nil
}

// deriveLimits updates what the risk limits remember of a tick.
func deriveLimits(s *core.State, p *core.Params, t *core.Tick) {
	equity := t.Facts.Equity
	s.Peak = max(s.Peak, equity)
	if s.Quarantine.RiskHalted && s.Quarantine.Since != t.Quarantine.Since { // The user has released it.
		s.Peak = equity
	}
	s.Quarantine = t.Quarantine
	s.Losses.Advance(t.Obs.MS)
	today := t.Obs.MS / (24 * time.Hour).Milliseconds()
	if today > s.DayStart.Day {
		s.DayStart = core.DayStart{Day: today, Equity: s.DayStart.Last}
	}
	s.DayStart.Last = equity
	if p.Risk.MaxTradesPerDay > 0 && today > s.Trades.Day {
		s.Trades = core.Trades{Day: today}
	}
	if s.Holds() && p.Risk.Stops.TrailingBps > 0 {
		s.Position.High = max(s.Position.High, s.Position.Entry, t.Facts.Price)
	}
}

// deriveStrategy notes whether a stop-loss bars the strategy's long, and whether a pushed flat is in effect.
func deriveStrategy(s *core.State, t *core.Tick) {
	own := &s.Strategy
	pushed := t.Facts.Counted != ""
	response := t.Obs.Proposal
	switch {
	case t.Facts.Risk.Stop != "" || t.Facts.WantWhy == reason.StoppedOut:
		own.Stopped = true
	case pushed && t.Facts.Want != core.Keep, response != nil && response.Missing == "" && response.Want != core.Long:
		own.Stopped = false
	}
	own.Exiting = (own.Exiting || pushed) && t.Facts.Want == core.Flat && (s.Holds() || s.Open != nil)
}

func deriveStep(s *core.State, r *Record) error {
	step, err := As[core.Step](r)
	if err != nil {
		return err
	}
	s.LastPrice = step.Price
	s.Exit = step.Exit
	if step.Began {
		s.StoppedOut = guard.RiskResult{Reason: step.Exit}
		if step.Exit == reason.StopLoss || step.Exit == reason.TrailingStop {
			s.StoppedOut.Stop = step.Exit
		}
	}
	deriveOrder(s, r, step.Act, step.Cancel)
	return nil
}

// deriveOrder applies the intent and the cancellation of a tick or a step.
func deriveOrder(s *core.State, r *Record, act *core.Action, cancel string) {
	if stop := s.Stop(); stop != nil && stop.ID == cancel {
		s.Open = new(*stop)
		s.Open.Stop.State = core.StopPendingCancel
	}
	if act == nil {
		return
	}
	s.Open = &core.Intent{Action: *act, Seq: r.Seq, ID: r.OrderID(), Tick: s.Tick}
	if act.Trigger > 0 {
		s.Open.Stop.State = core.StopPendingNew
	}
}

func deriveCommand(s *core.State, r *Record) error {
	var c struct {
		core.Command
		Release, Local bool
	}
	if err := json.Unmarshal(r.Body, &c); err != nil {
		return err
	}
	if (c.Local || c.Unrecorded) && c.Halt != "" {
		s.Halted = c.Halt
	}
	s.Latch.Flattened = s.Latch.Flattened || c.Control == controlcmd.Flatten
	if c.Release {
		s.Halted = ""
		s.Latch.Flattened = false
	}
	*s = core.ApplyCommand(*s, &core.Command{MS: r.MS, Policy: c.Policy, WriteOff: c.WriteOff, Count: c.Count})
	return nil
}
