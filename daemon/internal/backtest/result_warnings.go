package backtest

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// Warning is a reason why a result may be false. Unlike a note, it is shown next to the return.
type Warning struct {
	// Agent is the name of the agent that it is about, if there are several.
	Agent string `json:"agent,omitempty"`
	// Code is a short name. It also marks the trades: see trades.Trade.Warning.
	Code    string `json:"code"`
	Message string `json:"message"`
	// Count is the number of candles or fills, and First describes the first.
	Count int    `json:"count,omitempty"`
	First string `json:"first,omitempty"`
	// Trades lists the closed trades that the warning affects, numbered from 1. Open is set if it
	// affects the position still open at the end.
	Trades []int `json:"trades,omitempty"`
	Open   bool  `json:"open_position,omitempty"`
}

// These warning codes are used in addition to the values of candle.WarningKind.
const (
	otherInterval = "interval"
	aboveVolume   = "above volume"
	noData        = "no data"
	flatCandle    = "flat candle"
	seriesGap     = "series gap"
	shortWindow   = "short window"
)

// These warning codes are for a fault that is not in the prices.
const (
	// OfStrategy marks a warning about the strategy, such as signals that would differ in live trading.
	OfStrategy = "strategy"
	// OfSettings marks a warning about the manifest, the specs or the command's environment.
	OfSettings = "settings"
	// ofLedger marks what a ledger's list of trades lacks.
	ofLedger = "ledger"
)

var warningMessages = map[string]string{
	string(candle.Jump):    "it may be a split or another symbol, and counts as a real move",
	string(candle.BadOpen): "a candle that opens far from the prices before and after it was skipped",
	string(candle.BadHigh): "a high of at least twice the open and close was ignored",
	string(candle.Spike):   "a position was traded or valued in a candle whose high or low may be wrong",
	string(candle.Widened): "a position was traded or valued in a candle whose open or close is outside " +
		"its low to high",
	string(candle.Columns): "a file without a header fits another order of its columns better; add a header",
	seriesGap:              "nothing could be bought while a series lacked its latest candle",
	shortWindow:            "a rule could not see a fall since the candle before; lengthen its window",
	noData:                 "the market has fewer than 2 rows in a part of the search, and counts as cash there",
	aboveVolume:            "an order filled more than its candle's whole volume",
	flatCandle:             "an order filled in a flat candle without volume, when the market may have been closed",
}

// String returns the warning as one line.
func (w Warning) String() string {
	text := w.Code + ": " + w.Message
	if w.Agent != "" {
		text = w.Agent + ", " + text
	}
	if w.Count > 1 {
		text += fmt.Sprintf(" (%d times, first %s)", w.Count, w.First)
	} else if w.First != "" {
		text += " (" + w.First + ")"
	}
	const listed = 5
	var touched []string
	for _, n := range w.Trades[:min(listed, len(w.Trades))] {
		touched = append(touched, fmt.Sprint("#", n))
	}
	if more := len(w.Trades) - listed; more > 0 {
		touched = append(touched, fmt.Sprint(more, " more trades"))
	}
	if w.Open {
		touched = append(touched, "the open position")
	}
	if touched != nil {
		text += "; touches " + strings.Join(touched, ", ")
	}
	return text
}

// PlaysRowPerTick reports whether the agent replays one row at each tick, whatever its interval.
func PlaysRowPerTick(c *config.Config) bool {
	return slices.ContainsFunc(c.Oracle.Sources, func(s config.Source) bool {
		return s.Replay != nil
	})
}

// warn sets the warnings of a run over d, and marks the trades.
func (s *Summary) warn(d *Data, c *config.Config) {
	if d.Kind != Candles {
		return
	}
	tick := c.Tick.Interval
	if d.SpacingMS != tick.Milliseconds() && !PlaysRowPerTick(c) {
		s.Warnings = append(s.Warnings, Warning{Code: otherInterval, Message: fmt.Sprintf(
			"tested on candles of %s, but spec.tick.interval is %s, so the agent will trade differently",
			span(d.SpacingMS), span(tick.Milliseconds()))})
	}
	warnings := slices.SortedStableFunc(slices.Values(d.QualityWarnings), func(a, b candle.QualityWarning) int {
		return cmp.Compare(a.MS, b.MS)
	})
	lastMS := d.openMS(max(d.rowAt(s.Period.ToMS), 0))
	for _, warning := range warnings {
		inRun := warning.MS >= s.Period.FromMS && warning.MS < s.Period.ToMS
		if warning.Kind == candle.Columns {
			s.addWarning(string(warning.Kind), "")
		} else if inRun {
			s.warnOfCandle(warning, warning.MS == lastMS)
		}
	}
	s.warnOfSeries(d)
	s.warnOfWindows(d, c)
	hasRanges := slices.ContainsFunc(d.Candles, func(c candle.Candle) bool { return c.High != c.Low })
	for i := range s.Trades {
		t := &s.Trades[i]
		s.warnOfFill(d, i, t.EntryMS, t.Qty, hasRanges)
		for sale := range t.Sales() {
			s.warnOfFill(d, i, sale.ExitMS, sale.Sold, hasRanges)
		}
	}
	if s.OpenQty > 0 {
		s.warnOfFill(d, len(s.Trades), s.OpenMS, s.openBought(), hasRanges)
	}
}

// warnOfWindows warns of each candle that is further from the one before than a rule on the price looks
// back, as after a stock market's weekend.
func (s *Summary) warnOfWindows(d *Data, c *config.Config) {
	for _, rule := range c.Params.OwnerRules {
		for i := 1; i < len(d.Rows) && rule.ReadsPrice(); i++ {
			ms := d.openMS(i)
			inRun := ms > s.Period.FromMS && ms < s.Period.ToMS
			if inRun && rule.MissesFall(d.Rows[i].MS-d.Rows[i-1].MS, d.SpacingMS) {
				s.addWarning(shortWindow, s.clock(ms)+": "+rule.Name)
			}
		}
	}
}

// warnOfCandle warns of a suspect candle. A single bad price, such as a spike, affects only the
// fills in that candle, and the open position's value if isLast. Any other defect affects every
// position held at that time, and the benchmark.
func (s *Summary) warnOfCandle(warning candle.QualityWarning, isLast bool) {
	onlyFills := warning.Kind == candle.Spike || warning.Kind == candle.Widened
	var touched []int
	i := sort.Search(len(s.Trades), func(i int) bool { return s.Trades[i].ExitMS >= warning.MS })
	for ; i < len(s.Trades) && s.Trades[i].EntryMS <= warning.MS; i++ {
		sold := slices.ContainsFunc(s.Trades[i].PartialExits, func(t trades.Trade) bool {
			return t.ExitMS == warning.MS
		})
		if !onlyFills || s.Trades[i].EntryMS == warning.MS || s.Trades[i].ExitMS == warning.MS || sold {
			touched = append(touched, i)
		}
	}
	if s.OpenQty > 0 && (isLast || s.OpenMS == warning.MS || !onlyFills && s.OpenMS < warning.MS) {
		touched = append(touched, len(s.Trades))
	}
	if touched != nil || !onlyFills {
		s.addWarning(string(warning.Kind), fmt.Sprintf("%s: %s against %s",
			s.clock(warning.MS), amount(warning.Price), amount(warning.Reference)), touched...)
	}
}

// warnOfFill checks a fill of a trade against its candle. hasRanges is false for a file of closes.
func (s *Summary) warnOfFill(d *Data, trade int, ms int64, qty fixed.Value, hasRanges bool) {
	if qty < d.leastVolume {
		return
	}
	i := min(d.rowsBefore(time.UnixMilli(ms)), len(d.Candles)-1)
	c := &d.Candles[i]
	volume := d.Rows[i].Volume
	repeatsClose := i > 0 && c.High == c.Low && c.Close == d.Candles[i-1].Close
	switch {
	case d.BaseVolume && qty > volume:
		s.addWarning(aboveVolume, fmt.Sprintf("%s: %s against %s", s.clock(ms), amount(qty), amount(volume)), trade)
	case hasRanges && repeatsClose && volume == 0:
		s.addWarning(flatCandle, s.clock(ms), trade)
	}
}

// addWarning counts one occurrence of a warning, and marks the trades at the indexes in touched.
// The index len(s.Trades) stands for the open position.
func (s *Summary) addWarning(code, detail string, touched ...int) {
	at := slices.IndexFunc(s.Warnings, func(w Warning) bool { return w.Code == code })
	if at < 0 {
		at = len(s.Warnings)
		s.Warnings = append(s.Warnings, Warning{Code: code, Message: warningMessages[code], First: detail})
	}
	w := &s.Warnings[at]
	w.Count++
	for _, i := range touched {
		if i == len(s.Trades) {
			w.Open = true
		} else if t := &s.Trades[i]; !strings.Contains(t.Warning, code) {
			w.Trades = append(w.Trades, i+1)
			t.Warning = joinCodes(t.Warning, code)
		}
	}
}

// touching returns the codes of the warnings that touch a position.
func (s *Summary) touching() (codes string) {
	for _, w := range s.Warnings {
		if w.Trades != nil || w.Open {
			codes = joinCodes(codes, w.Code)
		}
	}
	return codes
}

// joinCodes returns the union of two lists of codes, which are separated by commas.
func joinCodes(a, b string) string {
	all := slices.Concat(strings.Split(a, ", "), strings.Split(b, ", "))
	slices.Sort(all)
	return strings.TrimPrefix(strings.Join(slices.Compact(all), ", "), ", ")
}

// warnings returns a search's warnings without duplicates: defects in the recordings, markets that
// lack data for a tested period, and any other code that affected a candidate's trades.
func (s *Search) warnings(parts [][]part, results []Result) (all []Warning) {
	type reading struct {
		data *Data
		tick time.Duration
	}
	for i, m := range s.Markets {
		seen := map[reading]bool{}
		for j := range s.Candidates {
			a := &s.Candidates[j].Agents[i]
			own := reading{cmp.Or(a.Data, m.Data), a.Config.Tick.Interval}
			if seen[own] {
				continue
			}
			seen[own] = true
			whole := Summary{Data: DataSummary{SpacingMS: own.data.SpacingMS}, Period: periodOf(own.data)}
			whole.warn(own.data, a.Config)
			for _, p := range parts[j] {
				if p[i] == nil {
					whole.addWarning(noData, p.period().String())
				}
			}
			for _, w := range whole.Warnings {
				if len(s.Markets) > 1 {
					w.Agent = m.Name
				}
				if !slices.ContainsFunc(all, func(other Warning) bool { return other.String() == w.String() }) {
					all = append(all, w)
				}
			}
		}
	}
	codes := ""
	for i := range results {
		codes = joinCodes(codes, results[i].Warning)
	}
	for code := range strings.SplitSeq(codes, ", ") {
		if code != "" && !slices.ContainsFunc(all, func(w Warning) bool { return w.Code == code }) {
			all = append(all, Warning{Code: code, Message: warningMessages[code]})
		}
	}
	return all
}
