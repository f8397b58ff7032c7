package replay

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/trace"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file runs specs on recorded ticks: the recorded ones to show their streams, and edited ones to find
// what the edit would have changed.

// Trace returns the guards and the streams of the tick whose record is tick. It replays from the snapshot
// before it, takes no lock and writes nothing.
func Trace(dir string, tick *ledger.Record) (*trace.Tick, error) {
	r, err := upTo(dir, tick.Seq)
	if err != nil {
		return nil, fmt.Errorf("the specs' state before record %d can't be rebuilt: %w", tick.Seq, err)
	}
	if r.Follows() {
		return nil, fmt.Errorf("record %d has logic version %d, so only a taud of that version can run its specs",
			tick.Seq, r.Boot.LogicVersion)
	}
	// Replaying the tick on a copy shows that the streams are those that the daemon saw.
	checked := *r
	if err := checked.Apply(tick); err != nil {
		return nil, err
	}
	t, err := DecodeTick(tick)
	if err != nil {
		return nil, err
	}
	t.Obs.MS = tick.UnixMilli
	inside, err := trace.Of(r.specs, &r.Boot.Params, &r.State, t.Obs)
	if err == nil && t.NoVerdict != "" {
		inside.Specs = []trace.Spec{}
		inside.NoVerdict = t.NoVerdict
	}
	return inside, err
}

// upTo returns a Replayer that has applied the records before seq.
func upTo(dir string, seq uint64) (*Replayer, error) {
	r := &Replayer{}
	from := uint64(0)
	snapshot, err := ledger.Newest(dir, ledger.KindSnapshot, func(rec *ledger.Record) bool { return rec.Seq < seq })
	if err == nil && snapshot != nil {
		from = snapshot.Seq + 1
		err = r.restore(dir, snapshot)
	}
	if err != nil {
		return nil, err
	}
	for rec, err := range ledger.Scan(dir, from) {
		if err != nil || rec.Seq == seq {
			return r, err
		}
		if err := r.Apply(rec); err != nil {
			return nil, err
		}
	}
	return nil, errors.New("the ledger ends before it")
}

// Difference is the first tick at which edited specs decide otherwise.
type Difference struct {
	Tick uint64 `json:"tick"`
	// MS is the tick's Unix time in milliseconds.
	MS int64 `json:"ms"`
	// Recorded is the tick's record, and Edited what it would have been.
	Recorded *core.Tick `json:"recorded"`
	Edited   *core.Tick `json:"edited"`
	// Changes are the streams that differ at that tick.
	Changes []trace.Change `json:"changes"`
}

// Comparison is the result of [Edited].
type Comparison struct {
	// Ticks is how many ticks were compared. Pruned and Followed are as in [Result], and were not.
	Ticks    uint64  `json:"ticks"`
	Pruned   uint64  `json:"pruned"`
	Followed []Range `json:"followed,omitempty"`
	// Difference is nil if the edited specs decide as recorded at all those ticks.
	Difference *Difference `json:"difference"`
	// Symbol is BASE/QUOTE of the last boot record that was read, or empty.
	Symbol string `json:"-"`
}

// Edit provides what [Edited] tries on a ledger.
type Edit struct {
	// Specs returns the nine specs for the parameters of a boot record, which choose the kind of kernel.
	Specs func(*core.Params) ([contract.Count]core.Spec, error)
	// Rules returns the rules that replace those of a boot record.
	Rules func(*core.Boot) ([]rules.Rule, error)
	// Zone returns the time zone that one of those rules names.
	Zone func(name string) rules.Zone
}

// Edited replays the ledger in dir as [Ledger] does, and runs edited specs beside the recorded ones.
//
// The specs decide otherwise if the kernel buys, sells or burns otherwise, or if the tick has another order,
// exit or anomaly. Other streams may differ earlier without any effect.
func Edited(dir string, edited Edit, progress func(done, total int64)) (Comparison, error) {
	e := &edit{read: edited}
	r, err := run(&pass{dir: dir, edit: e}, progress)
	if errors.Is(err, errDiffers) {
		err = nil
	}
	return Comparison{e.ticks, r.Pruned, r.Followed, e.difference, r.Symbol}, err
}

// errDiffers ends a replay at the first difference.
var errDiffers = errors.New("the edited specs decide otherwise")

// edit runs edited specs on the ticks of a replay.
type edit struct {
	read Edit
	// rules are the edited rules for the boot record boot.
	rules editedRules
	// specs are the edited specs for the boot record boot.
	specs *engine.Set
	boot  *core.Boot
	// recorded and own are the state of the recorded and of the edited specs after the last tick.
	recorded, own specState
	ticks         uint64
	difference    *Difference
}

// specState is the part of core.State that the specs write.
type specState struct {
	words  core.Words
	kernel contract.KernelOutputs
}

// recordedTick is a tick that has replayed as it was recorded.
type recordedTick struct {
	*core.Tick
	facts    core.Facts
	verdicts core.Verdicts
	after    specState
}

// tick runs the edited specs on a tick. r has the state before it.
func (e *edit) tick(r *Replayer, t *recordedTick) error {
	if err := e.follow(r); err != nil {
		return err
	}
	p := &e.rules.params
	before := r.State
	obs := e.rules.prepare(&before, t.Obs)
	before.Words = e.own.words
	before.Kernel = e.own.kernel
	sameStart := before.Kernel == r.State.Kernel && !e.rules.differ
	facts := t.facts
	if !sameStart {
		facts = core.Assess(p, &before, obs)
	}
	if err := e.specs.Restore(before.Words); err != nil {
		return err
	}
	v := e.specs.Consult(context.Background(), p, &before, obs, &facts)
	e.ticks++
	e.recorded = t.after
	e.own = specState{v.Words, t.after.kernel}
	if sameStart && v.Out == t.verdicts.Out && v.In == t.verdicts.In && v.Monitors == t.verdicts.Monitors {
		return nil
	}
	next, decision := core.Decide(p, before, obs, facts, &v)
	e.rules.remember(&next)
	e.own.kernel = next.Kernel
	edited := core.NewTick(obs, &v, &next, &decision)
	if signalsAlike(p, &t.verdicts.Out, &v.Out) && decidesAlike(t.Tick, &edited) {
		return nil
	}
	was, errRecorded := trace.Of(r.specs, &r.Boot.Params, &r.State, t.Obs)
	is, errEdited := trace.Of(e.specs, p, &before, obs)
	if err := errors.Join(errRecorded, errEdited); err != nil {
		return err
	}
	e.difference = &Difference{t.Tick.Tick, t.Obs.MS, t.Tick, &edited, trace.Compare(was, is)}
	return errDiffers
}

// signalsAlike ignores the signal to burn for an agent that burns nothing.
func signalsAlike(p *core.Params, a, b *contract.KernelOutputs) bool {
	return a.Buy == b.Buy && a.Sell == b.Sell && (a.Burn == b.Burn || p.BurnShareBps == 0)
}

func decidesAlike(a, b *core.Tick) bool {
	sameCode := func(a, b core.Anomaly) bool { return a.Code == b.Code }
	sameAnomalies := slices.EqualFunc(a.Anomalies, b.Anomalies, sameCode)
	return sameAnomalies && a.Exit == b.Exit && reflect.DeepEqual(a.Act, b.Act)
}

// follow loads the edited specs for r's boot record. Wherever the recorded specs do not continue from the last
// tick, as after a reset or pruned records, the edited ones take over their state.
func (e *edit) follow(r *Replayer) error {
	otherKernel := e.boot == nil || (e.boot.Params.Strategy.Kind == "") != (r.Boot.Params.Strategy.Kind == "")
	if e.boot != r.Boot {
		if err := e.rules.load(&e.read, r.Boot); err != nil {
			return err
		}
	}
	e.boot = r.Boot
	if otherKernel {
		texts, err := e.read.Specs(&r.Boot.Params)
		if err != nil {
			return err
		}
		e.specs, err = engine.Embedded(texts)
		if err != nil {
			return err
		}
	}
	for id := range contract.Count {
		if words := r.State.Words[id]; otherKernel || !slices.Equal(words, e.recorded.words[id]) {
			e.own.words[id] = e.specs.Translate(id, r.specs, words)
		}
	}
	if otherKernel || r.State.Kernel != e.recorded.kernel {
		e.own.kernel = r.State.Kernel
	}
	return nil
}
