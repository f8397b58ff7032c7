package backtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/report/trades"
)

// Search runs many configurations over the recordings of a portfolio, without ledgers. The last part
// of the recordings is out of sample, and is split into folds that are run separately. This exposes
// results that are overfitted to the in-sample part. All markets are split at the same times, and a
// candidate is judged by their [Portfolio].
type Search struct {
	Markets []Recording
	// Keys are the settings that differ, such as risk.stopLossBps.
	Keys []string
	// Candidates are the configurations.
	Candidates []Candidate
	// HoldoutPercent is the share of the recording's time that is out of sample, 1 to 90. Folds is
	// the number of folds that it is split into, at least 1.
	HoldoutPercent int64
	Folds          int
	// Rank orders the candidates, and selects one before each fold. Empty means net.
	Rank Rank
	// Workers is the number of parallel runs; 0 means one per CPU.
	Workers int
	// RestartStrategy and ReleaseAfter are as in Options.
	RestartStrategy bool
	ReleaseAfter    time.Duration
	// Progress, if set, is called after each run with the number of runs so far and the total.
	// Calls may be concurrent.
	Progress func(done, all int)
}

// Recording is one market of a search.
type Recording struct {
	// Name is the agent's.
	Name string
	Data *Data
	// NewStrategy returns a candidate's strategy for one run, and a function that closes it. The
	// strategy is nil for the built-in signal. Without NewStrategy all candidates use that signal.
	NewStrategy func(context.Context, *config.Config) (proposal.Strategy, func() error, error)
}

// Candidate is one configuration in a search.
type Candidate struct {
	// Values are those of Search.Keys.
	Values []string
	// Agents has one for each of Search.Markets.
	Agents []Agent
}

// Agent is the configuration of one market.
type Agent struct {
	Config *config.Config
	// Specs are 01 to 08, and then the kernel.
	Specs [contract.Count]core.Spec
	// Data, if set, replaces that of the market: it has the interval and the series of Config.
	Data *Data
}

// SearchResult is the result of a search. It does not depend on the number of workers.
type SearchResult struct {
	Keys []string `json:"keys"`
	Rank Rank     `json:"rank"`
	// InSample is the in-sample part of the recording. OutOfSample are the out-of-sample folds
	// after it.
	InSample    Period   `json:"in_sample"`
	OutOfSample []Period `json:"out_of_sample"`
	// Tried are all candidates, the best out of sample first. The in-sample figure breaks a tie, and
	// then the order of Search.Candidates.
	Tried []Tried `json:"tried"`
	// Chosen are the walk-forward selections: for each fold, the best candidate on all earlier
	// data, or the first in a tie. WalkForward is their result in the folds, which estimates what
	// choosing parameters this way would earn.
	Chosen      []Chosen `json:"chosen"`
	WalkForward Result   `json:"walk_forward"`
	// Warnings are the reasons why these figures may be false. Result.Warning refers to their codes.
	Warnings []Warning `json:"warnings,omitempty"`
	// Notes are the caveats of any run, without those that every backtest has.
	Notes []string `json:"notes,omitempty"`

	// units has the quote currency, if all runs have the same.
	units explain.Units
}

// Period is a part of the recording, in Unix milliseconds.
type Period struct {
	FromMS int64 `json:"from_ms"`
	ToMS   int64 `json:"to_ms"`
}

func (p Period) union(o Period) Period { return Period{min(p.FromMS, o.FromMS), max(p.ToMS, o.ToMS)} }

// Tried is a candidate with its results.
type Tried struct {
	Values      []string `json:"values"`
	InSample    Result   `json:"in_sample"`
	OutOfSample Result   `json:"out_of_sample"`
}

// Result aggregates the runs over some parts of the recording. Each part starts with the capital, so
// Return is Net / capital. The ratios are as in [Statistics], over the days of all parts.
type Result struct {
	Net     fixed.Value `json:"net"`
	Fees    fixed.Value `json:"fees"`
	Return  float64     `json:"return"`
	Sharpe  *float64    `json:"sharpe"`
	Sortino *float64    `json:"sortino"`
	Calmar  *float64    `json:"calmar"`
	// BuyAndHold is the buy-and-hold PnL.
	BuyAndHold float64 `json:"hold,string"`
	Trades     int     `json:"trades"`
	Won        int     `json:"won"`
	// MaxDrawdownBps is the largest of all runs.
	MaxDrawdownBps int64 `json:"max_drawdown_bps"`
	// Ended counts the runs that a limit has [Stopped].
	Ended int `json:"ended"`
	// Warning has the codes of the warnings that touch a position, separated by commas.
	Warning string `json:"warning,omitempty"`
	// Rules has what each of the owner's rules did.
	Rules []trades.RuleEffect `json:"rules,omitempty"`
	// Markets has the result of each market.
	Markets []MarketResult `json:"markets,omitempty"`

	daily    returns
	drawdown float64
	notes    []string
}

// MarketResult is one market's part of a Result.
type MarketResult struct {
	Name string `json:"name"`
	Result
}

// Chosen is the candidate that was best before a fold, and its PnL in the fold.
type Chosen struct {
	Period
	Values []string    `json:"values"`
	Net    fixed.Value `json:"net"`
}

// Run runs all candidates over all parts.
func (s *Search) Run(ctx context.Context) (*SearchResult, error) {
	if err := s.Rank.Check(); err != nil {
		return nil, err
	}
	var parts [][]part // by candidate
	for i := range s.Candidates {
		own, err := s.parts(&s.Candidates[i])
		if err != nil {
			return nil, err
		}
		parts = append(parts, own)
	}
	results := make([]Result, len(s.Candidates)*(s.Folds+1))
	if err := s.runAll(ctx, parts, results); err != nil {
		return nil, err
	}
	f, err := s.found(parts[0], results)
	f.units = s.units()
	f.Warnings = s.warnings(parts, results)
	for i := range results {
		for _, note := range results[i].notes {
			if !slices.Contains(notes, note) && !slices.Contains(f.Notes, note) {
				f.Notes = append(f.Notes, note)
			}
		}
	}
	return f, err
}

// units returns the quote currency that all candidates and markets share, if there is one.
func (s *Search) units() explain.Units {
	var quotes []string
	for _, c := range s.Candidates {
		for i := range c.Agents {
			quotes = append(quotes, explain.UnitsOf(string(c.Agents[i].Config.Resource.Spec.Market)).Quote)
		}
	}
	if len(slices.Compact(quotes)) != 1 {
		return explain.Units{}
	}
	return explain.Units{Quote: quotes[0]}
}

// part has each market's data for one period. A market with fewer than two rows in it is nil.
type part []*Data

func (p part) period() Period {
	all := Period{FromMS: math.MaxInt64, ToMS: math.MinInt64}
	for _, d := range p {
		if d != nil {
			all = all.union(periodOf(d))
		}
	}
	return all
}

// parts splits the time of all recordings: first the in-sample part, then the folds. The lead-in of
// each is all that comes before it. The times are the same for all candidates.
func (s *Search) parts(c *Candidate) ([]part, error) {
	whole := Period{FromMS: math.MaxInt64, ToMS: math.MinInt64}
	for _, m := range s.Markets {
		rows := m.Data.Rows[m.Data.LeadIn:]
		whole = whole.union(Period{rows[0].MS, rows[len(rows)-1].MS})
	}
	span := whole.ToMS - whole.FromMS
	searched := span * (100 - s.HoldoutPercent) / 100
	var parts []part
	begin := whole.FromMS
	for i := range s.Folds + 1 {
		end := whole.FromMS + searched + (span-searched)*int64(i)/int64(s.Folds)
		if i == s.Folds {
			end++ // it includes the last row
		}
		p := make(part, len(s.Markets))
		most := 0
		for j, m := range s.Markets {
			d := cmp.Or(c.Agents[j].Data, m.Data)
			from := max(d.rowAt(begin-1)+1, d.LeadIn)
			to := d.rowAt(end-1) + 1
			most = max(most, to-from)
			if to-from >= 2 {
				p[j] = d.slice(0, to)
				p[j].LeadIn = from
			}
		}
		if most < 2 {
			return nil, fmt.Errorf("part %d of %d of the recording: expected at least 2 rows, found %d; "+
				"change the out-of-sample share, or use fewer folds",
				i+1, s.Folds+1, most)
		}
		parts = append(parts, p)
		begin = end
	}
	return parts, nil
}

// withWarmUp shortens the warm-up rows to what a newly started agent needs: the strategy's history,
// or the windows of the built-in signal. Otherwise every fold would run over all earlier data
// again.
func (d *Data) withWarmUp(c *config.Config) *Data {
	ticks := warmUpTicks(c)
	first := d.LeadIn - int(ticks)
	if d.Kind == Trades {
		first = d.rowAt(d.Rows[d.LeadIn].MS - ticks*c.Tick.Interval.Milliseconds())
	}
	first = min(max(first, 0), d.LeadIn)
	part := d.slice(first, len(d.Rows))
	part.LeadIn = d.LeadIn - first
	return part
}

// warmUpTicks returns the number of ticks that fill the strategy's history, or the windows of the built-in signal.
func warmUpTicks(c *config.Config) int64 {
	signal := &c.Params.Signal
	return max((c.Strategy.History+1)*max(c.Strategy.Every, 1),
		int64(max(signal.BandWindow, signal.TrendWindow, signal.VolumeWindow)))
}

// runAll fills in the results: those of a candidate's parts are adjacent.
func (s *Search) runAll(ctx context.Context, parts [][]part, results []Result) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	errs := make([]error, len(results))
	var next, done atomic.Int64
	var workers sync.WaitGroup
	width := cmp.Or(s.Workers, runtime.GOMAXPROCS(0))
	order := s.bySignals()
	for range width {
		workers.Go(func() {
			w := worker{}
			for n := int(next.Add(1)) - 1; n < len(results) && ctx.Err() == nil; n = int(next.Add(1)) - 1 {
				at, part := s.nthRun(n, width)
				candidate := order[at]
				i := candidate*(s.Folds+1) + part
				c := &s.Candidates[candidate]
				results[i], errs[i] = w.run(ctx, s, c, parts[candidate][part])
				if errs[i] != nil {
					errs[i] = fmt.Errorf("%s: %w", describe(s.Keys, c.Values), errs[i])
					cancel()
				}
				if n := int(done.Add(1)); s.Progress != nil {
					s.Progress(n, len(results))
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

// count adds the trades of one market's run.
func (r *Result) count(s *Summary) {
	r.Trades += len(s.Trades)
	r.Won += s.Won
	r.Rules = trades.AddEffects(r.Rules, s.Rules)
	r.notes = append(r.notes, s.Notes...)
	r.Warning = joinCodes(r.Warning, s.touching())
	if s.Stopped != nil {
		r.Ended++
	}
}

// measure takes the PnL and the curve of a run, or of a portfolio.
func (r *Result) measure(s *Summary, equity *track) {
	r.Net = s.PnL.Net
	r.Fees = s.PnL.Fees
	r.Return = float(s.PnL.Net) / float(s.EquityStart)
	r.BuyAndHold = s.BuyAndHold.Net
	r.MaxDrawdownBps = s.MaxDrawdownBps
	r.daily = equity.returns(s.Data.SpacingMS)
	r.drawdown = equity.drawdown
}

// found sorts the results, and makes the walk-forward selection.
func (s *Search) found(parts []part, results []Result) (*SearchResult, error) {
	f := &SearchResult{Keys: s.Keys, Rank: cmp.Or(s.Rank, "net"), InSample: parts[0].period()}
	var m checked
	before := make([]Result, len(s.Candidates)) // each candidate's result before a fold
	for i, c := range s.Candidates {
		own := results[i*len(parts):][:len(parts)]
		before[i].plus(&own[0], &m)
		t := Tried{Values: c.Values}
		t.InSample.plus(&own[0], &m)
		for _, r := range own[1:] {
			t.OutOfSample.plus(&r, &m)
		}
		f.Tried = append(f.Tried, t)
	}
	for fold := 1; fold < len(parts); fold++ {
		best := 0
		for i := range before {
			if f.Rank.compare(&before[i], &before[best]) < 0 {
				best = i
			}
		}
		p := parts[fold].period()
		result := &results[best*len(parts)+fold]
		f.OutOfSample = append(f.OutOfSample, p)
		f.Chosen = append(f.Chosen, Chosen{Period: p, Values: s.Candidates[best].Values, Net: result.Net})
		f.WalkForward.plus(result, &m)
		for i := range before {
			before[i].plus(&results[i*len(parts)+fold], &m)
		}
	}
	slices.SortStableFunc(f.Tried, func(a, b Tried) int {
		return cmp.Or(f.Rank.compare(&a.OutOfSample, &b.OutOfSample), f.Rank.compare(&a.InSample, &b.InSample))
	})
	return f, m.err
}

// periodOf returns what follows the lead-in, as --from and --to select it.
func periodOf(d *Data) Period {
	return Period{FromMS: d.openMS(d.LeadIn), ToMS: d.Rows[len(d.Rows)-1].MS}
}

// plus adds a run, and computes the ratios.
func (r *Result) plus(o *Result, m *checked) {
	for i := range o.Markets {
		if i == len(r.Markets) {
			r.Markets = append(r.Markets, MarketResult{Name: o.Markets[i].Name})
		}
		r.Markets[i].plus(&o.Markets[i].Result, m)
	}
	r.Net = m.add(r.Net, o.Net)
	r.Fees = m.add(r.Fees, o.Fees)
	r.Return += o.Return
	r.BuyAndHold += o.BuyAndHold
	r.Trades += o.Trades
	r.Won += o.Won
	r.Rules = trades.AddEffects(r.Rules, o.Rules)
	r.Ended += o.Ended
	r.Warning = joinCodes(r.Warning, o.Warning)
	r.MaxDrawdownBps = max(r.MaxDrawdownBps, o.MaxDrawdownBps)
	r.drawdown = max(r.drawdown, o.drawdown)
	r.daily = r.daily.plus(o.daily)
	r.Sharpe = r.daily.sharpe()
	r.Sortino = r.daily.sortino()
	_, r.Calmar = r.daily.annualGrowth(r.Return, r.drawdown)
}
