package backtest

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// Search runs many configurations over the recordings of a portfolio, without ledgers. The last part
// of the recordings is out of sample, and is split into folds that are run separately. This exposes
// results that are overfitted to the in-sample part. All markets are split at the same times, and a
// candidate is judged by their [Portfolio].
type Search struct {
	Markets []Recording
	// Keys are the settings that differ, such as risk.stopLossBps.
	Keys []string
	// Where has the conditions that the candidates meet. The search only reports them.
	Where []string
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
	// Files are the names of the price files. The search only reports them.
	Files []string
	// NewStrategy returns a candidate's strategy for one run, and a function that closes it. The
	// strategy is nil for the built-in signal. Without NewStrategy all candidates use that signal.
	NewStrategy func(context.Context, *config.Config) (proposal.Strategy, func() error, error)
	// Probe returns an error if a candidate's strategy has look-ahead bias. Probed returns what the
	// probes of that strategy have found so far, or nil if it never sees a later candle. Both are nil
	// if no strategy needs a probe.
	Probe  func(context.Context, *config.Config) error
	Probed func(*config.Config) *strategy.ProbeResult
}

// Candidate is one configuration in a search.
type Candidate struct {
	// Values are those of Search.Keys, as the outputs name them: see Shown.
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

// Run runs all candidates over all parts. It probes the first candidate for look-ahead bias before the
// runs, so that the search fails early, and the candidates that it recommends after the runs.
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
	if err := s.probe(ctx, &s.Candidates[0]); err != nil {
		return nil, err
	}
	if err := s.runAll(ctx, parts, results); err != nil {
		return nil, err
	}
	f, err := s.found(parts[0], results)
	if err != nil {
		return nil, err
	}
	if err := s.probeRecommended(ctx, f); err != nil {
		return nil, err
	}
	f.units = s.units()
	f.Markets = s.tested(&s.Candidates[f.Chosen[0].candidate])
	f.Warnings = append(s.warnings(parts, results), f.Warnings...)
	for i := range results {
		for _, note := range results[i].notes {
			if !slices.Contains(notes, note) && !slices.Contains(f.Notes, note) {
				f.Notes = append(f.Notes, note)
			}
		}
	}
	return f, nil
}

// tested describes the markets with a candidate's settings.
func (s *Search) tested(c *Candidate) (all []SearchedMarket) {
	for i, m := range s.Markets {
		d := cmp.Or(c.Agents[i].Data, m.Data)
		all = append(all, SearchedMarket{
			Name:     m.Name,
			Settings: settings(c.Agents[i].Config),
			Files:    m.Files,
			Kind:     d.Kind,
			Rows:     len(d.Rows) - d.LeadIn,
			Digest:   d.Digest,
		})
	}
	return all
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
