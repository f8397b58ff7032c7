package backtest_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// probedSearch returns a search of 24 candidates, whose probes fail for the values in biased.
func probedSearch(t *testing.T, biased []string) *backtest.Search {
	t.Helper()
	s := searched(t, walk(t, 600), 3)
	for _, c := range slices.Clone(s.Candidates) { // These lose their ties, so no row shows them.
		own := *c.Agents[0].Config
		s.Candidates = append(s.Candidates,
			backtest.Candidate{Values: []string{c.Values[0], c.Values[1] + "b"}, Agents: agents(t, &own)})
	}
	values := map[*config.Config][]string{}
	for _, c := range s.Candidates {
		values[c.Agents[0].Config] = c.Values
	}
	var passed sync.Map
	s.Markets[0].Probe = func(_ context.Context, c *config.Config) error {
		if slices.Equal(values[c], biased) {
			return errors.New("look-ahead bias")
		}
		passed.Store(c, true)
		return nil
	}
	s.Markets[0].Probed = func(c *config.Config) *strategy.ProbeResult {
		if _, found := passed.Load(c); found {
			return &strategy.ProbeResult{Passed: true, Warning: fmt.Sprint(values[c])}
		}
		return &strategy.ProbeResult{}
	}
	return s
}

func TestSearchProbesTheFirstCandidateTheShownRowsAndTheChoices(t *testing.T) {
	s := probedSearch(t, nil)
	found, err := s.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var table, sheet strings.Builder
	if err := errors.Join(found.Print(&table), found.WriteCSV(&sheet)); err != nil {
		t.Fatal(err)
	}
	const shown = 10
	if want := "their probes: 1, 2, 3, 4, 5, 6, 7, 8, 9, 10;"; !strings.Contains(table.String(), want) {
		t.Errorf("want %q in the table, got\n%s", want, table.String())
	}
	lines := strings.Split(sheet.String(), "\n")
	if !strings.HasSuffix(lines[0], ",warning,probed,probe_warning") {
		t.Errorf("want the columns of the probes last, got %s", lines[0])
	}
	for i, tried := range found.Tried {
		isChosen := func(c backtest.Chosen) bool { return slices.Equal(c.Values, tried.Values) }
		isFirst := slices.Equal(tried.Values, s.Candidates[0].Values)
		want := ",false,"
		if i < shown || isFirst || slices.ContainsFunc(found.Chosen, isChosen) {
			want = fmt.Sprintf(",true,%v", tried.Values)
		}
		if !strings.HasSuffix(lines[i+1], want) {
			t.Errorf("row %d: want the end %q, got %s", i+1, want, lines[i+1])
		}
	}
	for name, biased := range map[string][]string{
		"the first candidate": s.Candidates[0].Values,
		"the last row":        found.Tried[shown-1].Values,
		"the first choice":    found.Chosen[0].Values,
	} {
		want := fmt.Sprintf("signal.bandBps=%s signal.targetBps=%s: look-ahead bias", biased[0], biased[1])
		if _, err := probedSearch(t, biased).Run(t.Context()); fmt.Sprint(err) != want {
			t.Errorf("%s: want the error %q, got %v", name, want, err)
		}
	}
}
