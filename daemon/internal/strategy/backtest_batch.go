package strategy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"runtime"
	"slices"
	"sync"
	"unsafe"

	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
)

// Batch gets all signals of a backtest from a program in one request, with the candles in columns.
// Results are cached by command line and environment. Commands that differ only in the script's
// arguments reuse a process. Each concurrent call, and each run that reviews signals, gets its own.
// A Batch is safe for concurrent use, and must be closed.
type Batch struct {
	// Candles are the whole recording. There is at least one.
	Candles []Bar
	// IntervalMS is the length of a candle. It is required with series.
	IntervalMS int64
	// Warn receives warnings for the user.
	Warn func(string)
	// Probes remembers the probes for look-ahead bias that have passed. The zero value remembers none.
	Probes ProbeCache
	// SendOnce lets each process keep the candles. That costs memory, and saves time in a search.
	SendOnce bool
	// ProbeSingleUse makes Unprobed probe a program whose process takes no other arguments. A later
	// probe would have to start that program again.
	ProbeSingleUse bool

	mu      sync.Mutex // guards the fields up to probed
	workers []*worker
	results map[string]*batchResult
	byAge   []*batchResult // the results, oldest first
	bytes   int64          // the sum of the results' bytes
	// probed has an entry for each program that has computed signals. It outlives their result.
	probed map[string]ProbeResult

	seriesHashes sync.Map   // of each barsID
	stderr       sync.Mutex // held while a worker prints
}

// batchResult is the result of one command line and environment.
type batchResult struct {
	key   string
	bytes int64 // about the size of signals; guarded by Batch.mu

	compute sync.Once
	signals *Signals
	err     error

	probeLater sync.Once
	probeErr   error
}

// Signals returns the program's signals for one run, which closes them. They are nil if it declares no
// window and must be asked candle by candle. Each series has its whole recording, which must not
// change. Signals returns an error if the program fails, or if a probe finds look-ahead bias.
func (b *Batch) Signals(ctx context.Context, p Program, series ...Series) (*Signals, error) {
	return b.signals(ctx, &p, series, true)
}

// Unprobed is Signals without the probes for look-ahead bias, which can cost more than the signals
// do. A later call of Signals makes up for them. A program with reviews is probed all the same,
// because reviews can be probed only during their run.
func (b *Batch) Unprobed(ctx context.Context, p Program, series ...Series) (*Signals, error) {
	return b.signals(ctx, &p, series, false)
}

// Probed returns what the probes of a program have found so far. It returns nil if the program has
// computed no signals in columns, so that there is nothing to probe.
func (b *Batch) Probed(p Program, series ...Series) *ProbeResult {
	return b.probeResult(b.key(&p, series))
}

func (b *Batch) probeResult(key string) *ProbeResult {
	b.mu.Lock()
	defer b.mu.Unlock()
	if result, found := b.probed[key]; found {
		return &result
	}
	return nil
}

func (b *Batch) signals(ctx context.Context, p *Program, series []Series, probe bool) (*Signals, error) {
	if len(series) > 0 && b.IntervalMS <= 0 {
		return nil, fmt.Errorf("further series need the candles' interval, got %d ms", b.IntervalMS)
	}
	r := b.result(b.key(p, series))
	r.compute.Do(func() {
		all := recording{candles: b.Candles, intervalMS: b.IntervalMS, series: series}
		r.signals, r.err = b.compute(ctx, p, r.key, all.upTo(len(b.Candles)-1), probe)
		b.weigh(r)
	})
	err := r.err
	if probe && r.signals != nil {
		r.probeLater.Do(func() { r.probeErr = b.probeLater(ctx, p, r.signals) })
		err = r.probeErr
	}
	if ctx.Err() != nil { // Its error says nothing about the program.
		b.mu.Lock()
		defer b.mu.Unlock()
		b.forget(r)
	}
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return nil, err
	}
	if r.signals != nil && r.signals.reviewed {
		return b.beginRun(ctx, p, r.key, r.signals)
	}
	return r.signals, nil
}

func (b *Batch) compute(ctx context.Context, p *Program, key string, all recording, probe bool) (*Signals, error) {
	w, err := b.worker(ctx, p, key, all)
	if err != nil {
		return nil, err
	}
	defer w.busy.Store(false)
	if w.Window() <= 0 {
		return nil, w.Close()
	}
	request := all
	request.offerKeep = b.SendOnce && w.last.Packed
	got, err := w.sendColumns(ctx, request)
	if err != nil {
		return nil, fmt.Errorf("the strategy failed on all %d candles at once: %w", len(b.Candles), err)
	}
	w.kept = w.kept || request.offerKeep && got.Kept
	w.loaded = key
	s, err := newSignals(all, &got, w.Window())
	if err != nil {
		return nil, err
	}
	if got.Plot != nil {
		s.lines = func(ctx context.Context, times []int64) (indicator.Table, error) {
			return b.lines(ctx, p, key, all, times)
		}
	}
	s.key = key
	s.reviewed = w.last.Review
	reply := got.digest()
	s.digest = sync.OnceValue(func() []byte { return b.Probes.digest(p, s, reply) })
	if probe || s.reviewed || b.ProbeSingleUse && len(w.last.Args) == 0 {
		if err := b.probe(ctx, p, s, func() (*worker, error) { return w, nil }); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// probeLater probes signals that were computed without their probes.
func (b *Batch) probeLater(ctx context.Context, p *Program, s *Signals) error {
	if b.probeResult(s.key).Passed {
		return nil
	}
	var w *worker
	err := b.probe(ctx, p, s, func() (_ *worker, err error) {
		w, err = b.worker(ctx, p, s.key, s.recording)
		return w, err
	})
	if w != nil {
		w.busy.Store(false)
	}
	return err
}

// barsID identifies a slice of bars without reading them.
type barsID struct {
	first *Bar
	count int
}

var seriesSeed = maphash.MakeSeed()

// key returns the cache key of a program. It has a hash of each series' candles, because a search may
// change their markets.
func (b *Batch) key(p *Program, series []Series) string {
	key := fmt.Appendf(nil, "%q %q", p.Command, p.Env)
	for _, s := range series {
		id := barsID{first: unsafe.SliceData(s.Bars), count: len(s.Bars)}
		sum, found := b.seriesHashes.Load(id)
		if !found {
			var h maphash.Hash
			h.SetSeed(seriesSeed)
			for _, bar := range s.Bars {
				maphash.WriteComparable(&h, bar)
			}
			sum = h.Sum64()
			b.seriesHashes.Store(id, sum)
		}
		key = fmt.Appendf(key, " %q %d %d %x", s.Name, s.IntervalMS, s.History, sum)
	}
	return string(key)
}

// maxKeptBytes bounds the cache of signals for later runs. One result per CPU core is kept
// regardless.
const (
	maxKeptBytes = 32 << 20
	rowBytes     = int64(unsafe.Sizeof(signalRow{}))
	signalBytes  = int64(unsafe.Sizeof(conditional{}))
)

// result returns the result for key, which may not be computed yet. A new one displaces the oldest.
func (b *Batch) result(key string) *batchResult {
	b.mu.Lock()
	defer b.mu.Unlock()
	if r := b.results[key]; r != nil {
		return r
	}
	if b.results == nil {
		b.results = map[string]*batchResult{}
		b.probed = map[string]ProbeResult{}
	}
	for b.bytes > maxKeptBytes && len(b.byAge) >= runtime.GOMAXPROCS(0) {
		b.forget(b.byAge[0])
	}
	r := &batchResult{key: key}
	b.results[key] = r
	b.byAge = append(b.byAge, r)
	return r
}

// weigh counts the signals that r has just got, and notes that they can be probed.
func (b *Batch) weigh(r *batchResult) {
	if r.signals == nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, found := b.probed[r.key]; !found {
		b.probed[r.key] = ProbeResult{}
	}
	if b.results[r.key] == r {
		r.bytes = int64(len(r.signals.rows))*rowBytes + int64(len(r.signals.distinct))*signalBytes
		b.bytes += r.bytes
	}
}

// forget removes r from the cache, if it is still there. The caller holds b.mu.
func (b *Batch) forget(r *batchResult) {
	if i := slices.Index(b.byAge, r); i >= 0 {
		b.byAge = slices.Delete(b.byAge, i, i+1)
		b.bytes -= r.bytes
		delete(b.results, r.key)
	}
}

// Close stops the programs. All runs must have ended.
func (b *Batch) Close() (err error) {
	for _, w := range b.workers {
		err = errors.Join(err, w.Close())
	}
	b.workers = nil
	return err
}
