package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/taudaemon/taudaemon/daemon/agent"
	"github.com/taudaemon/taudaemon/daemon/backtest"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/oracle/series"
)

// mostCombinations bounds a search: each combination is held in memory.
const mostCombinations = 100_000

// combinations are the values that --set gives to some keys. Their product is searched.
type combinations struct {
	keys   []string
	values [][]any
}

// combine reads the flags --set.
func combine(sets []string) (c combinations, err error) {
	for _, set := range sets {
		key, text, found := strings.Cut(set, "=")
		if !found || key == "" || text == "" {
			return c, fmt.Errorf("--set: expected KEY=VALUES such as signal.band_bps=10..100/10, found %q", set)
		}
		values, err := readValues(text)
		if err != nil {
			return c, fmt.Errorf("--set %s: %w", key, err)
		}
		c.keys, c.values = append(c.keys, key), append(c.values, values)
		if c.count() > mostCombinations {
			return c, fmt.Errorf("--set: expected at most %d combinations, found more", mostCombinations)
		}
	}
	return c, nil
}

// readValues reads a range such as 10..100/10, or a list as in TOML. Texts need no quotes.
func readValues(text string) ([]any, error) {
	if from, rest, isRange := strings.Cut(text, ".."); isRange && !strings.ContainsAny(text, `"'[,`) {
		return readRange(from, rest)
	}
	var list struct{ V []any }
	if err := toml.Unmarshal([]byte("V = ["+text+"]"), &list); err != nil {
		for each := range strings.SplitSeq(text, ",") {
			list.V = append(list.V, each)
		}
		return list.V, nil
	}
	for i, v := range list.V {
		if f, isFloat := v.(float64); isFloat { // the configuration has amounts as texts
			list.V[i] = strconv.FormatFloat(f, 'f', -1, 64)
		}
	}
	return list.V, nil
}

func readRange(from, rest string) (values []any, err error) {
	to, by, _ := strings.Cut(rest, "/")
	var n [3]fixed.Value
	for i, text := range []string{from, to, by} {
		if n[i], err = fixed.Parse(text); err != nil {
			return nil, fmt.Errorf("expected FROM..TO/STEP such as 10..100/10, found %q", from+".."+rest)
		}
	}
	if n[2] <= 0 || n[0] > n[1] || (n[1]-n[0])/n[2] >= mostCombinations {
		return nil, fmt.Errorf("expected FROM..TO/STEP with 1 to %d values, found %q", mostCombinations, from+".."+rest)
	}
	for v := n[0]; v <= n[1]; v += n[2] {
		if v%fixed.One == 0 {
			values = append(values, int64(v/fixed.One))
		} else {
			values = append(values, v.String())
		}
	}
	return values, nil
}

// count returns the number of combinations. It is 1 without any key.
func (c *combinations) count() int {
	n := 1
	for _, v := range c.values {
		n *= len(v)
	}
	return n
}

// settings returns combination i. The last key varies fastest.
func (c *combinations) settings(i int) []config.Setting {
	all := make([]config.Setting, len(c.keys))
	for k := len(c.keys) - 1; k >= 0; k-- {
		v := c.values[k]
		all[k] = config.Setting{Key: c.keys[k], Value: v[i%len(v)]}
		i /= len(v)
	}
	return all
}

// search runs all combinations and prints the table.
func search(ctx context.Context, out, warn io.Writer, f *backtestFlags, c combinations, data *backtest.Data) error {
	if f.ledger != "" || f.report != "" {
		return fmt.Errorf("--ledger and --report: expected one value for each --set, found %d combinations", c.count())
	}
	holdout, err := strconv.ParseInt(strings.TrimSuffix(f.holdout, "%"), 10, 64)
	if err != nil || holdout < 1 || holdout > 90 {
		return fmt.Errorf("--holdout: expected 1%% to 90%%, found %q", f.holdout)
	}
	if f.folds < 1 || f.folds > 100 {
		return fmt.Errorf("--folds: expected 1 to 100, found %d", f.folds)
	}
	s := backtest.Search{Data: data, HoldoutPercent: holdout, Folds: f.folds, RestartStrategy: f.restart,
		ReleaseAfter: f.releaseAfter, Progress: searchProgress(warn)}
	for k, key := range c.keys {
		if len(c.values[k]) > 1 {
			s.Keys = append(s.Keys, key)
		}
	}
	shipped := slices.Contains(series.Names(), f.data)
	for i := range c.count() {
		settings := c.settings(i)
		one, err := config.Load(f.config, settings...)
		if err != nil {
			return err
		}
		if shipped && i > 0 && one.Tick.Interval != s.Candidates[0].Config.Tick.Interval {
			return fmt.Errorf("--set tick.interval_ms: expected one value, because each price of %s lasts a tick; found several", f.data)
		}
		candidate := backtest.Candidate{Config: one}
		if candidate.Specs, err = agent.ReadSpecs(one); err != nil {
			return err
		}
		for _, set := range settings {
			if slices.Contains(s.Keys, set.Key) {
				candidate.Values = append(candidate.Values, valueText(set.Value))
			}
		}
		s.Candidates = append(s.Candidates, candidate)
	}
	s.NewStrategy = func(c *config.Config) (loop.Strategy, func() error) {
		own := backtestStrategy(c, io.Discard)
		if own == nil {
			return nil, func() error { return nil }
		}
		return own, own.Close
	}
	result, err := s.Run(ctx)
	switch {
	case err != nil:
		return err
	case f.json:
		return json.NewEncoder(out).Encode(result)
	case f.csv:
		return result.WriteCSV(out)
	}
	return result.Print(out)
}

// valueText returns a setting's value for the table.
func valueText(v any) string {
	if list, isList := v.([]any); isList {
		texts := make([]string, len(list))
		for i, each := range list {
			texts[i] = valueText(each)
		}
		return strings.Join(texts, " ")
	}
	return fmt.Sprint(v)
}

// searchProgress prints a search's progress, at most every two seconds.
func searchProgress(w io.Writer) func(done, all int) {
	var one sync.Mutex
	begun := time.Now()
	last := begun
	return func(done, all int) {
		one.Lock()
		defer one.Unlock()
		now := time.Now()
		if now.Sub(last) < 2*time.Second {
			return
		}
		last = now
		left := now.Sub(begun) / time.Duration(done) * time.Duration(all-done)
		fmt.Fprintf(w, "%d of %d runs, %v left\n", done, all, left.Round(time.Second))
	}
}
