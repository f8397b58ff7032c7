package loop

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
)

// This file finds out whether the price sources were edited. watch.EditedSources says what follows.

// ErrWrongSources means that edited price sources are too far from the venue's own price.
var ErrWrongSources = errors.New("the edited sources in spec.oracle seem to quote another market")

// ErrDeadSources means that edited price sources have not had a quorum yet.
var ErrDeadSources = errors.New("the edited sources in spec.oracle have given no quorum yet; " +
	"try them with taud check --venue, or undo the edit")

// unknownSources is the core.Boot.Sources of a ledger whose accepted sources were never recorded.
const unknownSources = "unknown"

// checkSources compares edited sources with the venue, and notes the accepted ones for the boot record.
// last is the previous boot record, or nil. The error is that of wrongSources, and is returned only if
// the caller has other sources with which to guard the position.
func (l *Loop) checkSources(ctx context.Context, last *core.Boot) error {
	if l.Check == nil {
		return nil
	}
	l.boot.Sources = l.Config.Oracle.Digest
	if last == nil || last.Sources == l.boot.Sources || last.Sources == "" && last.Config == l.boot.Config {
		return nil
	}
	l.prices.edited = watch.EditedSources{
		Unconfirmed: l.Executor.HasBid(), NoQuorum: true, LastPrice: l.state.LastPrice,
	}
	ctx, cancel := l.Clock.WithTimeout(ctx, l.InputTime())
	defer cancel()
	r := l.prices.newReading()
	bid := async(l.Clock, func() fixed.Value { return l.prices.askBid(ctx) })
	r.Quotes = l.Check(ctx, r.MS)
	r.Bid = bid()
	l.prices.vet(r)
	l.Leadership.Progress()
	if !l.prices.edited.Settled() {
		l.boot.Sources = cmp.Or(last.Sources, unknownSources)
	}
	if l.HasEarlierSources && l.state.Holds() {
		return l.wrongSources()
	}
	return nil
}

// vet withholds the prices of edited sources from a reading, as far as they must not be used. The
// reading's bid must be the venue's own, or 0.
func (p *prices) vet(r core.Reading) {
	if p.edited.Settled() {
		return
	}
	r.Bid = cmp.Or(r.Bid, p.quotedBid(r, r.Consensus(p.params)))
	if p.params.Pool && !p.state.Holds() { // A pool has no bid then, and there is nothing to protect.
		p.edited = watch.EditedSources{}
	}
	p.edited.Vet(p.params.Freshness, r, p.state.Holds())
}

// wrongSources returns an error that wraps ErrWrongSources while the sources are rejected,
// ErrDeadSources until they have had a quorum, or else nil.
func (l *Loop) wrongSources() error {
	if l.prices.edited.Settled() {
		return nil
	}
	if e := &l.prices.edited; e.NoQuorum && e.Mismatch.Source == "" {
		return ErrDeadSources
	}
	return WrongSources(l.prices.edited.Mismatch, explain.UnitsAt(&l.boot))
}

// WrongSources returns an error that wraps ErrWrongSources and describes m, or nil if m is zero.
func WrongSources(m watch.Mismatch, u explain.Units) error {
	if m.Source == "" {
		return nil
	}
	return fmt.Errorf("%w, because %s gives %s where the venue bids %s; correct them, or undo the edit",
		ErrWrongSources, m.Source, u.Price(m.Price.String()), u.Price(m.Bid.String()))
}
