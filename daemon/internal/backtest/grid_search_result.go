package backtest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// SearchResult is the result of a search. It does not depend on the number of workers.
type SearchResult struct {
	Keys []string `json:"keys"`
	Rank Rank     `json:"rank"`
	// Where has the conditions that the candidates meet, and Markets what they ran on.
	Where   []string         `json:"where,omitempty"`
	Markets []SearchedMarket `json:"markets"`
	// InSample is the in-sample part of the recording. OutOfSample are the out-of-sample folds
	// after it.
	InSample    Period   `json:"in_sample"`
	OutOfSample []Period `json:"out_of_sample"`
	// Tried are all candidates, the best out of sample first. The in-sample figure breaks a tie, and
	// then the order of Search.Candidates.
	Tried []Tried `json:"tried"`
	// Chosen are the walk-forward selections: for each fold, the best candidate on all earlier
	// data, or the first in a tie. WalkForward is their result in the folds, which estimates what
	// choosing parameters this way would earn. The first selection is "the chosen setting", which
	// depends on the in-sample part alone.
	Chosen      []Chosen `json:"chosen"`
	WalkForward Result   `json:"walk_forward"`
	// Warnings are the reasons why these figures may be false. Result.Warning refers to their codes.
	Warnings []Warning `json:"warnings,omitempty"`
	// Notes are the caveats of any run, without those that every backtest has.
	Notes []string `json:"notes,omitempty"`

	// units has the quote currency, if all runs have the same.
	units explain.Units
	// endsAtRow is set if a period ends at its last trade or tick, and not at the end of a candle.
	endsAtRow bool
}

// SearchedMarket is a market of a search. Its Settings are those of the chosen setting.
type SearchedMarket struct {
	Name     string    `json:"name"`
	Settings []Setting `json:"settings"`
	// Files, Kind, Rows and Digest are as in [DataSummary]. Rows leaves out the lead-in.
	Files  []string `json:"files,omitempty"`
	Kind   Kind     `json:"kind"`
	Rows   int      `json:"rows"`
	Digest string   `json:"digest,omitempty"`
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
	// Probed is true if the strategy has passed the probes for look-ahead bias in every market, and
	// false if it was not probed. It is nil if the strategy never sees a later candle, as the built-in
	// signal and a strategy that is asked candle by candle don't.
	Probed *bool `json:"probed"`
	// ProbeWarning is a reason that a probe found why the signals can differ in live trading.
	ProbeWarning string `json:"probe_warning,omitempty"`

	candidate int // an index of Search.Candidates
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
	// Row is the candidate's place in SearchResult.Tried, from 1.
	Row int `json:"row"`
	// Before is its result on all data before the fold, for which it was chosen. InFold is its result
	// in the fold.
	Before Result `json:"before"`
	InFold Result `json:"in_fold"`

	candidate int // an index of Search.Candidates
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
	f := &SearchResult{Keys: s.Keys, Where: s.Where, Rank: cmp.Or(s.Rank, "net"), InSample: parts[0].period()}
	f.endsAtRow = !slices.ContainsFunc(s.Markets, func(m Recording) bool { return m.Data.Kind == Candles })
	var m checked
	before := make([]Result, len(s.Candidates)) // each candidate's result before a fold
	for i, c := range s.Candidates {
		own := results[i*len(parts):][:len(parts)]
		before[i].plus(&own[0], &m)
		t := Tried{Values: c.Values, candidate: i}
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
		chosen := Chosen{Period: p, Values: s.Candidates[best].Values, Net: result.Net, candidate: best}
		chosen.Before.plus(&before[best], &m)
		chosen.InFold.plus(result, &m)
		f.Chosen = append(f.Chosen, chosen)
		f.WalkForward.plus(result, &m)
		for i := range before {
			before[i].plus(&results[i*len(parts)+fold], &m)
		}
	}
	slices.SortStableFunc(f.Tried, func(a, b Tried) int {
		return cmp.Or(f.Rank.compare(&a.OutOfSample, &b.OutOfSample), f.Rank.compare(&a.InSample, &b.InSample))
	})
	for i := range f.Chosen {
		c := &f.Chosen[i]
		c.Row = 1 + slices.IndexFunc(f.Tried, func(t Tried) bool { return t.candidate == c.candidate })
	}
	if flaw := f.Rank.flaw(&f.Chosen[0].Before); flaw != "" {
		f.Warnings = []Warning{{
			Code: poorChoice, Message: fmt.Sprintf("the chosen setting has no good result in sample (%s)", flaw),
		}}
	}
	return f, m.err
}

// poorChoice is the code of the warning that the best setting in sample has a [flaw].
const poorChoice = "choice"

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
