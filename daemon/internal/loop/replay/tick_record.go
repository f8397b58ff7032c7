package replay

import (
	"context"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// DecodeTick returns the body of a tick record. It returns a [*DivergedError] if the observation or
// the facts are missing.
func DecodeTick(rec *ledger.Record) (*core.Tick, error) {
	var t core.Tick
	switch err := decode(rec, &t); {
	case err != nil:
		return nil, err
	case t.Obs == nil:
		return nil, &DivergedError{rec.Seq, "obs", "an observation", "none"}
	case t.Facts == nil:
		return nil, &DivergedError{rec.Seq, "facts", "the tick's facts", "none"}
	}
	t.Obs.MS = rec.UnixMilli // Only the record's header has the time.
	return &t, nil
}

// decodeTick is DecodeTick, which is several times faster with a TickDecoder. A fault of that decoder can't
// make a record pass, because the tick is encoded again and compared with the record's bytes.
func (r *Replayer) decodeTick(rec *ledger.Record) (*core.Tick, error) {
	if r.ticks != nil {
		if t := r.ticks.Decode(rec); t != nil {
			return t, nil
		}
	}
	return DecodeTick(rec)
}

func (r *Replayer) tick(rec *ledger.Record) error {
	t, err := r.decodeTick(rec)
	if err != nil {
		return err
	}
	got := len(t.Obs.Quotes)
	want := len(r.Boot.Params.Freshness.MaxAgeMS)
	if got != want {
		return &DivergedError{rec.Seq, "obs.quotes", strconv.Itoa(want), strconv.Itoa(got)}
	}
	t.Obs.MS = rec.UnixMilli
	p := &r.Boot.Params
	facts := core.Assess(p, &r.State, t.Obs)
	verdicts := core.Verdicts{Err: t.NoVerdict, Disagreement: t.Disagreement}
	if t.NoVerdict == "" {
		verdicts = r.specs.Consult(context.Background(), p, &r.State, t.Obs, &facts)
		if verdicts.Err != "" {
			return &DivergedError{rec.Seq, "the specs' verdicts", verdicts.Err, t.Out}
		}
	}
	if r.tau != nil {
		if err := r.tau.tick(r, t, &facts); err != nil {
			return err
		}
	}
	next, decision := core.Decide(p, r.State, t.Obs, facts, &verdicts)
	if err := compare(rec, core.NewTick(t.Obs, &verdicts, &next, &decision),
		core.ChangedBooks(&r.State, &next)); err != nil {
		return err
	}
	if r.edit != nil && t.NoVerdict == "" {
		if err := r.edit.tick(r, &recordedTick{t, facts, verdicts, specState{next.Words, next.Kernel}}); err != nil {
			return err
		}
	}
	r.State = next.Named(rec.Seq, core.OrderID(rec.Leaf))
	return nil
}
