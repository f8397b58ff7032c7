package backtest

import (
	"context"
	"fmt"
)

// probeRecommended probes the candidates that a user would choose: the rows of the table, which
// include the walk-forward selections. Look-ahead bias that only some settings have flatters those
// settings, and so puts them here. It then notes in each of f.Tried whether that candidate was probed.
func (s *Search) probeRecommended(ctx context.Context, f *SearchResult) error {
	var recommended []int
	for _, i := range f.shown() {
		recommended = append(recommended, f.Tried[i].candidate)
	}
	err := s.inParallel(ctx, len(recommended), func(ctx context.Context, _ worker, n int) error {
		return s.probe(ctx, &s.Candidates[recommended[n]])
	})
	if err != nil {
		return err
	}
	for i := range f.Tried {
		s.noteProbes(&f.Tried[i])
	}
	return nil
}

// probe probes a candidate's strategy in each market in which it has not passed its probes yet.
func (s *Search) probe(ctx context.Context, c *Candidate) error {
	for i, m := range s.Markets {
		if m.Probe == nil {
			continue
		}
		if known := m.Probed(c.Agents[i].Config); known != nil && known.Passed {
			continue
		}
		if err := m.Probe(ctx, c.Agents[i].Config); err != nil {
			return fmt.Errorf("%s: %s%w", describe(s.Keys, c.Values), s.prefix(&m), err)
		}
	}
	return nil
}

// noteProbes sets t.Probed and t.ProbeWarning. Candidates that differ only in settings that the
// strategy does not see, such as a stop-loss, share their signals and so their probes.
func (s *Search) noteProbes(t *Tried) {
	for i, m := range s.Markets {
		if m.Probed == nil {
			continue
		}
		found := m.Probed(s.Candidates[t.candidate].Agents[i].Config)
		if found == nil {
			continue
		}
		if t.Probed == nil || *t.Probed {
			t.Probed = &found.Passed
		}
		if t.ProbeWarning == "" && found.Warning != "" {
			t.ProbeWarning = s.prefix(&m) + found.Warning
		}
	}
}

// prefix begins a message about a market. It is empty if the search has only one.
func (s *Search) prefix(m *Recording) string {
	if len(s.Markets) == 1 {
		return ""
	}
	return m.Name + ": "
}
