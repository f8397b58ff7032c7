package core

import "github.com/taudaemon/taudaemon/daemon/fixed"

// This file holds the rule for the losses of trades that the venue shows and the ledger lacks. Package
// execution computes them.
//
//   - The command that pauses the agent states the result of those trades. The books keep it until a resume.
//   - A resume counts the loss against both loss limits, unless the user asks for a new budget. A gain
//     is not counted, so that it frees no room. Cash and realized PnL stay those of the ledger's own trades.
//   - The books remember the time of the newest such fill. No older fill is stated again, so no loss is
//     counted twice, and none comes back after a new budget.

// UnrecordedTrades is the result of trades that the ledger lacks. Amounts are in quote units.
type UnrecordedTrades struct {
	// PnL is after fees, and negative for a loss.
	PnL fixed.Value `json:"pnl,omitzero"`
	// LostInDay is their loss of the last 24 hours. LossMS is the venue's Unix time of the newest part of
	// it, or 0 if that part is still open.
	LostInDay fixed.Value `json:"lost_in_day,omitzero"`
	LossMS    int64       `json:"loss_ms,omitzero"`
	// Unsold is what they have bought and not sold, in base units. PnL includes its loss so far.
	Unsold fixed.Value `json:"unsold,omitzero"`
	// Partial is true if the venue may have more such trades than it has shown.
	Partial bool `json:"partial,omitempty"`
}

// Lost returns the net loss, or 0 after a gain.
func (t UnrecordedTrades) Lost() fixed.Value { return max(-t.PnL, 0) }

// HasLoss reports whether the trades count towards either loss limit.
func (t UnrecordedTrades) HasLoss() bool { return t.Lost() > 0 || t.LostInDay > 0 }

// UnrecordedLosses is what the books keep of the trades that the ledger lacks.
type UnrecordedLosses struct {
	// Found awaits the next resume.
	Found UnrecordedTrades `json:"found,omitzero"`
	// Counted is the loss that resumes have added to the total loss, in quote units.
	Counted fixed.Value `json:"counted,omitzero"`
	// UntilMS is the venue's Unix time of the newest fill that was ever found.
	UntilMS int64 `json:"until_ms,omitzero"`
}

// note adds what the command has found.
func (l *UnrecordedLosses) note(c *Command) {
	l.UntilMS = max(l.UntilMS, c.FoundUntilMS)
	l.Found.PnL = saturatingSum(l.Found.PnL, c.Found.PnL)
	l.Found.Unsold = saturatingSum(l.Found.Unsold, c.Found.Unsold)
	l.Found.Partial = l.Found.Partial || c.Found.Partial
	if c.Found.LostInDay > 0 {
		l.Found.LostInDay = saturatingSum(l.Found.LostInDay, c.Found.LostInDay)
		l.Found.LossMS = c.Found.LossMS
	}
}

// countUnrecorded adds the trades' loss to both loss limits.
func (s *State) countUnrecorded(t UnrecordedTrades) {
	s.UnrecordedLosses.Counted = saturatingSum(s.UnrecordedLosses.Counted, t.Lost())
	if t.LostInDay <= 0 {
		return
	}
	s.Losses.Book(-t.LostInDay)
	if t.LossMS > 0 { // The venue's clock confirms that time.
		s.Losses.Advance(t.LossMS)
	}
}

// saturatingSum returns a + b, but stays so far from an overflow that the ledger's own losses can be added.
func saturatingSum(a, b fixed.Value) fixed.Value {
	const most = fixed.Max / 4
	return min(max(a+min(max(b, -most), most), -most), most)
}
