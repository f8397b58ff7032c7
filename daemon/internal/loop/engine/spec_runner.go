package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"k8s.io/utils/lru"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/shadow"
	"github.com/taudaemon/taudaemon/daemon/tau"
)

// Set holds the engine of each spec of a tick, indexed by contract.ID. It implements core.Specs.
type Set struct {
	engines  engines
	initial  core.Words
	words    int // words is the total size of all specs' saved states, in 64-bit values.
	monitors [contract.Supporting]*contract.Binding
	kernel   *contract.KernelBinding
	in, out  [contract.Count][]uint64
	// caches holds each spec's memoized steps, or nil if it is not memoized.
	caches  [contract.Count]*stepCache
	repeats [contract.Count]*repeat // nil unless a spec reads numbers, has no state and is memoized
	stepped [contract.Count]bool
	ctx     context.Context
	buffer  core.InputBuffer

	binary    *binary // binary is nil if the specs run only in the embedded engine.
	launch    *launch // launch is set while the Tau binary is starting or being restarted.
	history   *history
	failed    chan struct{} // failed is the result of Failed.
	slowTicks int           // slowTicks counts the latest ticks for which it took longer than the interval.
	renewal   *launch       // renewal is set while a process that has grown is being replaced.
}

// engines holds an engine for each spec.
type engines = [contract.Count]tau.Engine

// New returns a Set of engines indexed by contract.ID. It fails if a spec lacks a required stream.
// The Set owns the engines, and they are closed on error too.
func New(engines [contract.Count]tau.Engine) (*Set, error) {
	s := &Set{engines: engines}
	var errs []error
	for i, e := range engines {
		info := e.Info()
		var err error
		if i == int(contract.Kernel) {
			s.kernel, err = contract.BindKernel(info)
		} else {
			s.monitors[i], err = contract.ID(i).Bind(info)
		}
		errs = append(errs, err)
		s.initial[i] = e.Snapshot()
		s.words += len(s.initial[i])
		s.in[i] = make([]uint64, len(info.Inputs))
		s.out[i] = make([]uint64, len(info.Outputs))
	}
	if err := errors.Join(errs...); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// ReadTexts reads the texts of all specs: the supporting ones by their file names, the kernel by
// kernelName. An error is the reader's own, with the spec's name.
func ReadTexts(
	supporting, kernel func(name string) ([]byte, error), kernelName string,
) (set [contract.Count]core.Spec, err error) {
	for i := range set {
		read := kernel
		path := kernelName
		if i != int(contract.Kernel) {
			read = supporting
			path = contract.ID(i).File()
		}
		text, err := read(path)
		if err != nil {
			return set, fmt.Errorf("spec %s: %w", filepath.Base(path), err)
		}
		set[i] = core.Spec{Name: filepath.Base(path), Digest: tau.Digest(text), Text: string(text)}
	}
	return set, nil
}

// compiled has an unused engine for each spec that this process has compiled lately. The agents of
// a file share their specs, and a replay meets them again in each boot record.
var compiled = lru.New(4 * int(contract.Count))

// newEmbedded returns an embedded engine for a spec, in its initial state.
func newEmbedded(spec core.Spec) (*tau.Embedded, error) {
	if known, found := compiled.Get(spec); found {
		return known.(*tau.Embedded).Fresh(), nil
	}
	e, err := tau.NewEmbedded(spec.Name, []byte(spec.Text))
	if err != nil {
		return nil, err
	}
	compiled.Add(spec, e)
	return e.Fresh(), nil
}

// Embedded returns a Set that runs every spec in the embedded engine.
func Embedded(set [contract.Count]core.Spec) (*Set, error) {
	var engines [contract.Count]tau.Engine
	var errs []error
	for i, spec := range set {
		e, err := newEmbedded(spec)
		errs = append(errs, err)
		engines[i] = e
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	texts := make([]string, len(set))
	stateValues := 0
	for i, e := range engines {
		texts[i] = set[i].Text
		stateValues += len(e.Info().State)
	}
	if err := contract.CheckSize(texts, stateValues); err != nil {
		return nil, err
	}
	return New(engines)
}

// Info describes the engine that runs the kernel now.
func (s *Set) Info() tau.Info { return s.engines[contract.Kernel].Info() }

// Close closes all engines.
func (s *Set) Close() error {
	if s.launch != nil {
		s.launch.abandon()
	}
	if s.renewal != nil {
		s.renewal.abandon()
	}
	return closeAll(s.engines)
}

func closeAll(all engines) error {
	var errs []error
	for _, e := range all {
		if e != nil {
			errs = append(errs, e.Close())
		}
	}
	return errors.Join(errs...)
}

// Restore sets each engine to its snapshot in words. A spec without a snapshot starts from its
// initial state. A Set with a Tau binary accepts only the state that it already has.
func (s *Set) Restore(words core.Words) error {
	if s.binary == nil {
		return s.restoreAll(words)
	}
	before := s.Words()
	if err := s.restoreAll(words); err != nil {
		return err
	}
	if after := s.Words(); !slices.EqualFunc(before[:], after[:], slices.Equal) {
		return fmt.Errorf("the specs' state: expected %v, from which the Tau binary continues, found %v", before, after)
	}
	return nil
}

// StartFrom restores the specs' saved state, words, before the first tick. A Tau binary that is
// starting is restarted from that state.
func (s *Set) StartFrom(words core.Words) error {
	if err := s.restoreAll(words); err != nil || !s.Away() {
		return err
	}
	s.launch.abandon()
	s.launch = newLaunch(s.binary, s.history, s.Words())
	s.launch.begin(engines{})
	return nil
}

func (s *Set) restoreAll(words core.Words) error {
	var errs []error
	for i := range s.engines {
		if len(words[i]) == 0 && len(s.initial[i]) == 0 { // It has no state.
			continue
		}
		if err := s.restore(i, words[i]); err != nil {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (s *Set) restore(i int, w []uint64) error {
	if len(w) == 0 {
		w = s.initial[i]
	}
	if t := s.caches[i]; t != nil {
		if t.returnTo(w) {
			return nil
		}
		t.setState(w)
	}
	return s.engines[i].Restore(w)
}

// Consult runs the specs for one tick. Only the Tau binary heeds ctx. If a verdict is missing, the
// engines are rolled back to st. If the binary was running, the embedded engine then takes over: see
// [Set.Away].
func (s *Set) Consult(
	ctx context.Context, p *core.Params, st *core.State, o *core.Observation, f *core.Facts,
) core.Verdicts {
	if s.binary != nil && !s.Away() {
		return s.consultBinary(ctx, p, st, o, f)
	}
	s.ctx = ctx
	s.stepped = [contract.Count]bool{}
	v := core.Consult(p, st, o, f, s)
	if v.Err == "" {
		if s.Away() {
			s.launch.record(&s.in, v.Words)
		}
		return v
	}
	for i, stepped := range s.stepped {
		if !stepped {
			continue
		}
		if err := s.restore(i, st.Words[i]); err != nil {
			v.Err += fmt.Sprintf("; and %s could not be rolled back: %v", s.engines[i].Info().SpecName, err)
		}
	}
	return v
}

// Monitor runs one step of a spec other than the kernel, and returns its outputs.
func (s *Set) Monitor(id contract.ID, in []uint64) (contract.Bits, error) {
	t := s.caches[id]
	if t == nil {
		return s.stateless(id, in)
	}
	row := rowOf(in)
	if a := t.recall(row); a != nil {
		s.stepped[id] = true
		return a.bits, nil
	}
	a, err := s.learn(int(id), row, func() (result, error) {
		out, err := s.monitor(id, in)
		return result{bits: out}, err
	})
	return a.bits, err
}

func (s *Set) monitor(id contract.ID, in []uint64) (contract.Bits, error) {
	s.monitors[id].Encode(in, s.in[id])
	if err := s.step(int(id)); err != nil {
		return 0, err
	}
	return s.monitors[id].Decode(s.out[id])
}

// FailedInvariants implements core.Specs.
func (s *Set) FailedInvariants(verdict contract.Bits) []string {
	return s.monitors[contract.InvariantMonitor].FailedInvariants(verdict)
}

// Kernel runs one step of the kernel, and returns its outputs.
func (s *Set) Kernel(in contract.KernelInputs) (contract.KernelOutputs, error) {
	if s.caches[contract.Kernel] == nil {
		return s.askKernel(in)
	}
	row := in.Row()
	if a := s.caches[contract.Kernel].recall(row); a != nil {
		s.stepped[contract.Kernel] = true
		return a.kernel, nil
	}
	a, err := s.learn(int(contract.Kernel), row, func() (result, error) {
		out, err := s.askKernel(in)
		return result{kernel: out}, err
	})
	return a.kernel, err
}

func (s *Set) askKernel(in contract.KernelInputs) (contract.KernelOutputs, error) {
	s.kernel.Encode(in, s.in[contract.Kernel])
	if err := s.step(int(contract.Kernel)); err != nil {
		return contract.KernelOutputs{}, err
	}
	return s.kernel.Decode(s.out[contract.Kernel])
}

func (s *Set) step(i int) error {
	err := s.engines[i].Step(s.ctx, s.in[i], s.out[i])
	if s.stepped[i] = err == nil; s.stepped[i] {
		return nil
	}
	if errors.As(err, new(*shadow.DisagreementError)) {
		err = fmt.Errorf("%w: %w", core.ErrDisagreement, err)
	}
	return err
}

// LongHold reports whether the daemon tells the kernel when a position is too old. Otherwise the
// kernel uses its own timer.
func (s *Set) LongHold() bool { return s.kernel.LongHold() }

// Buffer returns scratch space that core reuses for the specs' inputs.
func (s *Set) Buffer() *core.InputBuffer { return &s.buffer }

// Words returns the internal state of every spec after the steps so far.
func (s *Set) Words() (w core.Words) {
	var buf []uint64
	for i, e := range s.engines {
		if t := s.caches[i]; t != nil {
			w[i] = t.at.words
			continue
		}
		if len(s.initial[i]) > 0 && buf == nil {
			// The states of all embedded engines share one allocation.
			buf = make([]uint64, 0, s.words)
		}
		embedded, ok := e.(*tau.Embedded)
		if !ok {
			w[i] = e.Snapshot()
			continue
		}
		from := len(buf)
		// A spec without state keeps nil, to match how ledger records store it.
		if buf = embedded.AppendSnapshot(buf); len(buf) > from {
			w[i] = buf[from:len(buf):len(buf)]
		}
	}
	return w
}

// LastStep describes a spec, and returns what it read and wrote at its last step, in the order of its streams.
// The Set must not be memoized. The slices are valid until the next step.
func (s *Set) LastStep(id contract.ID) (info tau.Info, in, out []uint64) {
	return s.engines[id].Info(), s.in[id], s.out[id]
}

// Translate returns the state of spec id that corresponds to words, the state of that spec in another Set. An
// output is matched by its file, and one that the other spec does not remember has its initial value.
func (s *Set) Translate(id contract.ID, from *Set, words []uint64) []uint64 {
	if len(words) == 0 {
		return nil
	}
	known := slotFiles(from.engines[id].Info())
	own := slices.Clone(s.initial[id])
	for i, slot := range slotFiles(s.engines[id].Info()) {
		if j := slices.Index(known, slot); j >= 0 {
			own[i] = words[j]
		}
	}
	return own
}

// slotFiles returns the slots of a spec's state, with the file name of each output in place of its name.
func slotFiles(info tau.Info) []tau.Slot {
	slots := slices.Clone(info.State)
	for i, slot := range slots {
		output := slices.IndexFunc(info.Outputs, func(s tau.Stream) bool { return s.Name == slot.Output })
		slots[i].Output = filepath.Base(cmp.Or(info.Outputs[output].Path, slot.Output))
	}
	return slots
}
