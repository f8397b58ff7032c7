package backtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
)

// runAll fills in the results: those of a candidate's parts are adjacent.
func (s *Search) runAll(ctx context.Context, parts [][]part, results []Result) error {
	var done atomic.Int64
	order := s.bySignals()
	return s.inParallel(ctx, len(results), func(ctx context.Context, w worker, n int) (err error) {
		at, part := s.nthRun(n, s.width())
		candidate := order[at]
		c := &s.Candidates[candidate]
		results[candidate*(s.Folds+1)+part], err = w.run(ctx, s, c, parts[candidate][part])
		if err != nil {
			return fmt.Errorf("%s: %w", describe(s.Keys, c.Values), err)
		}
		if s.Progress != nil {
			s.Progress(int(done.Add(1)), len(results))
		}
		return nil
	})
}

// width returns the number of workers.
func (s *Search) width() int { return cmp.Or(s.Workers, runtime.GOMAXPROCS(0)) }

// inParallel lets the workers do the jobs 0 to count-1. An error cancels the other jobs. Of several
// errors, it returns that of the earliest job.
func (s *Search) inParallel(ctx context.Context, count int, job func(context.Context, worker, int) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	errs := make([]error, count)
	var next atomic.Int64
	var workers sync.WaitGroup
	for range s.width() {
		workers.Go(func() {
			w := worker{}
			for n := int(next.Add(1)) - 1; n < count && ctx.Err() == nil; n = int(next.Add(1)) - 1 {
				if errs[n] = job(ctx, w, n); errs[n] != nil {
					cancel()
				}
			}
		})
	}
	workers.Wait()
	for _, err := range errs {
		if err != nil && !errors.Is(err, context.Canceled) {
			return err
		}
	}
	return context.Cause(ctx)
}

// bySignals returns the candidates' indexes, grouped by strategy program. Only recent signals are
// cached, so this order computes each program's signals once.
func (s *Search) bySignals() []int {
	order := make([]int, len(s.Candidates))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int {
		a := &s.Candidates[i].Agents[0].Config.Strategy
		b := &s.Candidates[j].Agents[0].Config.Strategy
		return cmp.Or(slices.Compare(a.Exec, b.Exec), slices.Compare(a.Env, b.Env))
	})
	return order
}

// nthRun returns the candidate and the part of run n. Candidates run in batches of width, the
// number of workers, one part at a time. So workers compute different signals, and only one batch's
// signals must be cached.
func (s *Search) nthRun(n, width int) (candidate, part int) {
	first := n / (width * (s.Folds + 1)) * width
	n -= first * (s.Folds + 1)
	width = min(width, len(s.Candidates)-first)
	return first + n%width, n / width
}

// worker keeps the compiled specs from one run to the next, with their memoized outputs.
type worker map[[contract.Count]core.Spec]*engine.Set

// run returns a candidate's result in one part.
func (w worker) run(ctx context.Context, s *Search, c *Candidate, p part) (Result, error) {
	var r Result
	var ran []Market
	var idle fixed.Value
	var m checked
	for i, d := range p {
		own := MarketResult{Name: s.Markets[i].Name}
		if d == nil {
			idle = m.add(idle, c.Agents[i].Config.Params.Capital)
			r.Markets = append(r.Markets, own)
			continue
		}
		var equity track
		one, err := w.runMarket(ctx, &s.Markets[i], &Options{
			Config:          c.Agents[i].Config,
			Data:            d.withWarmUp(c.Agents[i].Config),
			Specs:           c.Agents[i].Specs,
			RestartStrategy: s.RestartStrategy,
			ReleaseAfter:    s.ReleaseAfter,
			InPortfolio:     len(p) > 1,
			noCurve:         true,
			track:           &equity,
		})
		if err != nil && len(p) > 1 {
			err = fmt.Errorf("%s: %w", own.Name, err)
		}
		if err != nil {
			return r, err
		}
		own.count(one)
		own.measure(one, &equity)
		if len(p) == 1 {
			r = own.Result
			r.Markets = []MarketResult{own}
			return r, nil
		}
		r.count(one)
		r.Markets = append(r.Markets, own)
		ran = append(ran, Market{Name: own.Name, Summary: one})
	}
	sum, err := addTotals(ran, idle)
	if err != nil {
		return r, err
	}
	equity, err := sum.addCurves()
	r.measure(sum, &equity)
	return r, cmp.Or(err, tooLarge(m.err))
}

func (w worker) runMarket(ctx context.Context, m *Recording, o *Options) (_ *Summary, err error) {
	specs := w[o.Specs]
	if specs == nil {
		specs, err = compiled(o.Specs)
		if err != nil {
			return nil, err
		}
		w[o.Specs] = specs
	}
	if m.NewStrategy != nil {
		var end func() error
		o.Strategy, end, err = m.NewStrategy(ctx, o.Config)
		if err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, end()) }()
	}
	return run(ctx, o, specs, &unrecorded{}, &replay.Replayer{})
}
