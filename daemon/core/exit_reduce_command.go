package core

import (
	"cmp"

	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// This file holds the rule for the control command reduce, with which the owner sells a part of a position.
//
//   - The command names a share to hold. The next tick judges that share at its own price, exactly
//     as it judges the strategy's: see exit_partial.go. That also works with the built-in signal.
//   - The owner and the strategy lower the same target, so the lowest share counts. A sale names
//     the one who has set that share.
//   - The command neither begins nor ends a pause, a flatten or a halt.
//
// Package loop/control records a share only for the position that the owner has named.

// ask keeps the owner's share to hold for the next tick.
func (t *ScaleOut) ask(keepShare fixed.Value) { t.Asked = min(keepShare, cmp.Or(t.Asked, keepShare)) }

// reason returns the reason of a sell for this target.
func (t *ScaleOut) reason() reason.Code {
	if t.ByOwner {
		return reason.Reduce
	}
	return reason.ScaleOut
}

// applyReduce judges the share that the owner has asked for since the last tick, if any. Call it
// after applyHold.
func (f *Facts) applyReduce(p *Params, s *State, stop fixed.Value) {
	target := &f.strategy.ScaleOut
	keepShare := target.Asked
	if keepShare == 0 {
		return
	}
	target.Asked = 0
	before := *s
	before.Strategy.ScaleOut = *target
	f.applyHold(p, &before, keepShare, stop)
	if keepShare < cmp.Or(before.Strategy.ScaleOut.KeepShare, fixed.One) {
		f.PartialExit.ByOwner = f.PartialExit.KeepShare > 0
		target.ByOwner = target.ByOwner || target.KeepShare == keepShare
	}
}

// reduceBuiltIn judges the owner's share for a position under the built-in signal. It drops a
// target that an earlier strategy has left behind.
func (f *Facts) reduceBuiltIn(p *Params, s *State) {
	f.strategy.ScaleOut = s.Strategy.ScaleOut
	if s.Strategy.ScaleOut.ByOwner {
		f.applyHold(p, s, 0, 0)
	} else {
		f.strategy.ScaleOut.KeepShare = 0
	}
	f.applyReduce(p, s, 0)
}
