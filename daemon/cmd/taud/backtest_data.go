package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// recording is the files of one key of --data.
type recording struct {
	// key is an agent's name, a market, or the seriesKey of a series.
	key, market string
	files       []string
	// read is their content, or nil before the first use.
	read       *candle.Series
	byInterval map[time.Duration]*candle.Series
}

// at returns the content, in candles of an interval if they can be made from it.
func (r *recording) at(interval time.Duration) (_ *candle.Series, err error) {
	if known := r.byInterval[interval]; known != nil {
		return known, nil
	}
	if r.read == nil || r.read.Aggregated {
		r.read, err = readRecording(r.files, interval)
		if err != nil {
			return nil, err
		}
	}
	s := r.read
	if s.Divides(interval) {
		s = s.Resampled(interval)
	}
	r.byInterval[interval] = s
	return s, nil
}

// mismatch returns the error for files that can't be resampled to interval. what names the setting
// or series that needs it.
func (r *recording) mismatch(what string, interval time.Duration) error {
	content := "a recording of trades"
	if r.read.Trades == nil {
		content = "candles of " + candle.IntervalName(r.read.Interval)
	}
	return fmt.Errorf("--data: expected candles of %s for %s, or shorter ones that divide them, found %s in %s",
		candle.IntervalName(interval), what, content, r.files[0])
}

// recordings are the values of --data, in their order.
type recordings []*recording

func (all recordings) find(key string) *recording {
	if i := slices.IndexFunc(all, func(r *recording) bool { return r.key == key }); i >= 0 {
		return all[i]
	}
	return nil
}

func (all *recordings) add(key, market string, files ...string) {
	r := all.find(key)
	if r == nil {
		r = &recording{key: key, market: market, byInterval: map[time.Duration]*candle.Series{}}
		*all = append(*all, r)
	}
	r.files = append(r.files, files...)
}

// seriesKey returns the key of --data that names the series of one agent.
func seriesKey(agentName, series string) string { return agentName + ":" + series }

// parseData sorts the values of --data by their keys. A value is KEY=FILE, where KEY is the name or
// the market of an agent in the file, or else of a series. A single agent needs no key.
func parseData(values []string, file *manifest.Portfolio, markets []*testedMarket) (all recordings, _ error) {
	for _, value := range values {
		key, path, keyed := strings.Cut(value, "=")
		at := slices.IndexFunc(file.Agents, func(f *manifest.File) bool { return f.Identity().Matches(key) })
		switch {
		case len(markets) == 1 && (!keyed || isPath(value)):
			id := markets[0].file.Identity()
			all.add(id.Name, string(id.Market), value)
		case path == "":
			return nil, unknownKey(value, file, markets)
		case at >= 0:
			id := file.Agents[at].Identity()
			all.add(id.Name, string(id.Market), expand(path)...)
		default:
			keys, market, err := seriesKeys(key, markets)
			if err != nil {
				return nil, err
			}
			if keys == nil && !isOfUntested(key, file, markets) {
				return nil, unknownKey(value, file, markets)
			}
			for _, own := range keys {
				all.add(own, market, expand(path)...)
			}
		}
	}
	return all, nil
}

// checkComplete returns an error unless each market has a recording.
func (all recordings) checkComplete(markets []*testedMarket) error {
	var missing []string
	for _, m := range markets {
		if all.find(m.name()) == nil {
			missing = append(missing, m.name())
		}
	}
	if missing != nil {
		return fmt.Errorf("--data: expected a file for each market, found none for %s; add --data %s=FILE, "+
			"or name one market with --agent", strings.Join(missing, ", "), missing[0])
	}
	return nil
}

// seriesKeys resolves a --data key, which names a candle series or its market, to recording keys.
// It fails if the matching series have different markets.
func seriesKeys(key string, markets []*testedMarket) (keys []string, market string, _ error) {
	for _, m := range markets {
		for _, s := range m.series() {
			own := seriesKey(m.name(), s.Name)
			switch {
			case strings.EqualFold(key, s.Market):
				return []string{s.Market}, s.Market, nil
			case key != s.Name && key != own:
			case market != "" && market != s.Market:
				return nil, "", fmt.Errorf("--data: expected the series %s to be of one market, found %s and %s; "+
					"use the key MARKET or AGENT:%s", key, market, s.Market, s.Name)
			case !slices.Contains(keys, own):
				market = s.Market
				keys = append(keys, own)
			}
		}
	}
	return keys, market, nil
}

// isOfUntested reports whether a key names a series of an agent that --agent has left out.
func isOfUntested(key string, file *manifest.Portfolio, markets []*testedMarket) bool {
	return slices.ContainsFunc(file.Agents, func(f *manifest.File) bool {
		return strings.HasPrefix(key, seriesKey(f.Identity().Name, "")) &&
			!slices.ContainsFunc(markets, func(m *testedMarket) bool { return m.file == f })
	})
}

func unknownKey(value string, file *manifest.Portfolio, markets []*testedMarket) error {
	var agents, series []string
	for _, f := range file.Agents {
		agents = append(agents, f.Identity().Name)
	}
	for _, m := range markets {
		for _, s := range m.series() {
			series = append(series, s.Name)
		}
	}
	known := "an agent (" + strings.Join(agents, ", ") + ")"
	if series != nil {
		slices.Sort(series)
		known += " or of a series (" + strings.Join(slices.Compact(series), ", ") + ")"
	}
	return fmt.Errorf("--data: expected KEY=FILE, with the name or the market of %s, found %q", known, value)
}

// load gives each candidate of a market its data, from one time to another. Candidates with the same
// interval and series share it.
func (all recordings) load(m *testedMarket, from, to time.Time) error {
	varied := slices.ContainsFunc(m.candidates, func(a backtest.Agent) bool {
		return a.Config.Tick.Interval != m.Config.Tick.Interval
	})
	own := all.find(m.name())
	own.market = string(m.Config.Resource.Spec.Market) // --set may have changed it
	for _, file := range own.files {
		m.files = append(m.files, filepath.Base(file))
	}
	loaded := map[string]*backtest.Data{}
	for i := range m.candidates {
		c := m.candidates[i].Config
		key := fmt.Sprint(c.Tick.Interval)
		if loaded[key] == nil {
			s, err := own.forTicks(c, varied)
			if err != nil {
				return err
			}
			loaded[key], err = backtest.NewData(s).Between(from, to)
			if err != nil {
				return fmt.Errorf("--from and --to: %w", err)
			}
		}
		data := loaded[key]
		for _, s := range c.Strategy.Series {
			if data.SpacingMS != c.Tick.Interval.Milliseconds() {
				return own.mismatch("the tick.interval of a strategy with series", c.Tick.Interval)
			}
			key += fmt.Sprintf(" %s %s %v %d", s.Name, s.Market, s.Interval, s.History)
			if loaded[key] == nil {
				extended, err := all.withSeries(data, m.name(), &s)
				if err != nil {
					return err
				}
				loaded[key] = extended
			}
			data = loaded[key]
		}
		m.candidates[i].Data = data
	}
	m.Agent = m.candidates[0]
	return nil
}

// forTicks returns an agent's own candles or trades. Candles that can't be resampled to its interval
// are tested as they are, with a warning, unless a search varies the interval.
func (r *recording) forTicks(c *config.Config, varied bool) (*candle.Series, error) {
	tick := c.Tick.Interval
	s, err := r.at(tick)
	switch {
	case err != nil || s.Trades != nil:
		return s, err
	case varied && s.Interval != tick:
		return nil, r.mismatch("--set tick.interval", tick)
	case !varied && backtest.PlaysRowPerTick(c):
		return r.read, nil
	case len(s.Candles) < 2:
		return nil, fmt.Errorf("--data: expected at least two whole candles of %s, which is spec.tick.interval, "+
			"found %d in %s; use a longer period, or --set tick.interval=%s",
			candle.IntervalName(tick), len(s.Candles), r.files[0], candle.IntervalName(r.read.Interval))
	}
	return s, nil
}

// withSeries returns an agent's data with one more series.
func (all recordings) withSeries(data *backtest.Data, agentName string, s *config.Series) (*backtest.Data, error) {
	r, err := all.sourceOf(agentName, s)
	if err != nil {
		return nil, err
	}
	content := r.byInterval[s.Interval]
	notes := content.Notes
	if r.key == agentName { // the data has the reader's notes already
		notes = nil
	}
	origin := fmt.Sprintf("%d candles of %s from %s",
		len(content.Candles), candle.IntervalName(s.Interval), strings.Join(r.files, ", "))
	data, err = data.WithSeries(strategy.Series{
		Name: s.Name, IntervalMS: s.Interval.Milliseconds(), History: int(s.History), Bars: content.Candles,
	}, append([]string{origin}, notes...))
	if err != nil {
		return nil, fmt.Errorf("--data: %w in %s", err, r.files[0])
	}
	return data, nil
}

// sourceOf reads and returns the recording for a series: the one that --data gives under the
// series' name, or else the coarsest recording of its market that can be resampled to its interval.
func (all recordings) sourceOf(agentName string, s *config.Series) (best *recording, _ error) {
	key := s.Name
	if all.find(key) != nil { // an agent has that name
		key = seriesKey(agentName, s.Name)
	}
	choices := all
	if named := all.find(seriesKey(agentName, s.Name)); named != nil {
		choices = recordings{named}
	}
	var unfit error
	for _, r := range choices {
		if r.market != s.Market {
			continue
		}
		switch content, err := r.at(s.Interval); {
		case err != nil:
			return nil, err
		case content.Interval != s.Interval:
			unfit = r.mismatch("the series "+s.Name, s.Interval)
		case best == nil || r.read.Interval > best.read.Interval:
			best = r
		}
	}
	if best != nil {
		return best, nil
	}
	none := fmt.Errorf("--data: expected candles of %s for the series %s, found none", s.Market, s.Name)
	return nil, fmt.Errorf("%w; pass them as --data %s=FILE, which taud download fetches", cmp.Or(unfit, none), key)
}

// checkUsed returns an error if the files of a series' market were never read.
func (all recordings) checkUsed() error {
	for _, r := range all {
		if r.key == r.market && r.read == nil {
			return fmt.Errorf("--data: %s=%s has no effect, because each series of that market has a file "+
				"under its name", r.key, r.files[0])
		}
	}
	return nil
}

func isPath(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// expand returns the files that match a pattern, which a shell leaves alone after KEY=.
func expand(pattern string) []string {
	if matches, _ := filepath.Glob(pattern); matches != nil && !isPath(pattern) { // none if it is malformed
		return matches
	}
	return []string{pattern}
}
