package replay

import (
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// deriveWords sets the specs' state after a record whose books were derived, by running the specs on
// the recorded inputs. A kernel in its initial state would seem flat, and sell the position.
// before is the state before the record.
func (r *Replayer) deriveWords(rec *records.Record, before *core.State) error {
	r.State.Words = core.Words{}
	if r.State.Specs == before.Specs {
		r.State.Words = before.Words
	}
	if rec.Kind != ledger.KindTick {
		return nil
	}
	t, err := rec.Tick()
	if err != nil {
		return err
	}
	// No record shows which anomalies the failure echo has counted. So its spec restarts, as its guard does.
	defer func() { r.State.Words[contract.EchoCrossCheck] = nil }()
	if t.NoVerdict != "" {
		return nil
	}
	if r.specs == nil {
		r.specs, err = engine.Embedded(r.Boot.Specs)
		if err != nil {
			return &DivergedError{r.BootSeq, "specs", "specs that compile", err.Error()}
		}
	}
	in, err := contract.ParseKernelInputs(t.In)
	if err != nil {
		return &DivergedError{rec.Seq, "in", "the kernel's inputs", err.Error()}
	}
	if err := r.specs.Restore(before.Words); err != nil {
		return err
	}
	v := core.Consult(&rec.Boot().Params, before, t.Obs, t.Facts, recordedInputs{r.specs, in})
	if v.Err != "" || v.Out != r.State.Kernel {
		return &DivergedError{rec.Seq, "out", v.Out.Bits() + v.Err, t.Out}
	}
	r.State.Words = v.Words
	return nil
}

// recordedInputs gives the kernel the inputs that a tick has recorded, whatever today's rules would give it.
type recordedInputs struct {
	core.Specs
	in contract.KernelInputs
}

func (s recordedInputs) Kernel(contract.KernelInputs) (contract.KernelOutputs, error) {
	return s.Specs.Kernel(s.in)
}
