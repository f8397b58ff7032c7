package backtest

import (
	"bytes"
	"compress/gzip"
	"context"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"html/template"
	"io"
	"math"
	"slices"
	"strconv"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/report/chart"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

var (
	//go:embed report.html
	reportPage string
	//go:embed report.css
	reportStyle string
	//go:embed report.js
	reportScript string
)

// reportColumns is the most candles that a report's chart holds. A longer run is downsampled, which
// keeps the chart's data to a few megabytes.
const reportColumns = 1 << 17

// Report writes the result of [Run] or [FromLedger] as one HTML page that needs no network and no other file. Equal
// runs give equal pages.
func Report(w io.Writer, name string, s *Summary) error {
	if len(s.Markets) == 1 { // Its own report has the candles too, but not what the sum has left out.
		only := *s.Markets[0].Summary
		only.Notes = s.Notes
		s = &only
	}
	if len(s.Curve) == 0 {
		return fmt.Errorf("report of %s: the run has no candle to show", name)
	}
	page, err := template.New("report").Funcs(template.FuncMap{
		"percent": percent, "share": share, "amount": amount, "change": change, "tone": tone, "heat": heat,
		"money": s.money, "gain": s.gain, "clock": s.clock,
		"describeCosts": s.describeCosts, "meaning": explain.Meaning,
		"price": func(t *sale, v fixed.Value) string { return s.runOf(&t.Trade).price(v) },
		"held":  func(t *sale) string { return s.runOf(&t.Trade).held(t) },
		"sales": s.sales, "terms": s.terms, "describeTested": s.describeTested, "dataNotes": s.dataNotes,
		"marketTable": s.marketTable, "describeMarkets": s.describeMarkets,
		"span": span, "withSetting": withSetting, "pushed": func() bool { return s.pushed },
		"comparisons": s.comparisons,
		"exit":        trades.ExitLabel,
	}).Parse(reportPage)
	if err != nil {
		return err
	}
	data, err := pack(s.chart())
	if err != nil {
		return err
	}
	panes := chart.HTML
	if s.Markets != nil {
		panes = chart.PortfolioHTML
	}
	style := chart.Style(reportStyle)
	script := chart.Script(reportScript)
	return page.Execute(w, struct {
		*Summary
		Name, Headline, Subtitle, Policy, Chart string
		Tiles, Figures                          []figure
		Years                                   []year
		Style                                   template.CSS
		Charts                                  template.HTML
		Script                                  template.JS
	}{
		s, name, s.headline(), s.describeData() + "; measured from " + s.describePeriod(),
		chart.Policy(style, script), data, s.tiles(), append(s.budgetFigures(), s.otherFigures()...),
		s.years(), template.CSS(style), template.HTML(panes), template.JS(script),
	})
}

// plot is the chart of the points from a time on.
type plot struct {
	chart  *chart.Chart
	fromMS int64
}

func newPlot(fromMS int64) *plot { return &plot{chart.New(reportColumns), fromMS} }

// add draws a point. drawdown is a fraction of the peak of equity.
func (c *plot) add(p *Point, drawdown float64) {
	if p.MS < c.fromMS {
		return
	}
	volume, _ := strconv.ParseFloat(p.Volume.String(), 64) // the reader has checked it
	c.chart.Add(&chart.Point{
		Tick:       p.Tick,
		MS:         p.MS,
		Open:       p.Open,
		High:       p.High,
		Low:        p.Low,
		Close:      p.Close,
		Equity:     p.Equity.Rounded(),
		Drawdown:   int64(math.Round(drawdown * 1e6)),
		Stop:       p.Stop,
		TakeProfit: p.Target,
		Quarantine: p.Quarantine,
		Volume:     volume,
	})
}

// DrawLines adds the lines of the run's strategy to the chart, if the run has one. If that kind of
// strategy can't draw in a backtest, the chart says so. of is nil for the built-in signal.
func (s *Summary) DrawLines(ctx context.Context, of proposal.Strategy) (err error) {
	if s.plot == nil || of == nil {
		return nil
	}
	c := s.plot.chart
	signals, ok := of.(*strategy.Signals)
	if !ok {
		c.Note = "A strategy's own lines are not drawn when it is tested over HTTP or candle by candle."
		return nil
	}
	c.Lines, err = signals.Lines(ctx, c.Times())
	return err
}

func (s *Summary) chart() *chart.Chart {
	drawn := s.plot
	if drawn == nil {
		drawn = newPlot(s.Curve[0].MS)
		s.drawdowns(drawn.add)
	}
	c := drawn.chart
	c.Units = chart.UnitsOf(s.units)
	if s.Markets != nil {
		if s.hasBenchmark() {
			c.BuyAndHold = &chart.BuyAndHold{Qty: fixed.One} // the price of a portfolio is its benchmark's equity
		}
		return c
	}
	if s.BuyAndHold.Qty > 0 {
		c.BuyAndHold = &chart.BuyAndHold{Capital: s.EquityStart, Qty: s.BuyAndHold.Qty, Entry: s.BuyAndHold.Entry}
	}
	markPartialExits := func(parts []trades.Trade) {
		for part := range slices.Values(parts) {
			c.Mark(part.ExitMS, chart.Order{Side: core.Sell, Price: part.Exit, Qty: part.Sold, Reason: part.Reason})
		}
	}
	for i := range s.Trades {
		t := &s.Trades[i]
		c.Mark(t.EntryMS, chart.Order{Side: core.Buy, Price: t.Entry, Qty: t.Qty, Reason: fmt.Sprint("trade ", i+1)})
		markPartialExits(t.PartialExits)
		rest := t.Rest()
		c.Mark(t.ExitMS, chart.Order{
			Side:   core.Sell,
			Price:  rest.Exit,
			Qty:    rest.Qty,
			Reason: trades.ExitLabel(t.Reason) + ", " + change(t.Return),
		})
		if t.Burned > 0 {
			c.Mark(t.ExitMS, chart.Order{Side: core.Burn, Qty: t.Burned})
		}
	}
	if s.OpenQty > 0 {
		c.Mark(s.OpenMS, chart.Order{Side: core.Buy, Price: s.OpenEntry, Qty: s.openBought(), Reason: "still open"})
		markPartialExits(s.OpenPartialExits)
	}
	return c
}

// held formats a trade's duration. A trade within one candle is shown as less than the candle's
// length.
func (s *Summary) held(t *sale) string {
	if t.EntryMS == 0 {
		return "unknown"
	}
	if t.UntilMS <= t.EntryMS && s.Data.SpacingMS > 0 {
		return "< " + span(s.Data.SpacingMS)
	}
	return span(t.UntilMS - t.EntryMS)
}

// pack returns the chart's JSON, gzipped and in URL-safe base64, as report.js unpacks it.
func pack(c *chart.Chart) (string, error) {
	text, err := c.MarshalJSON() // an Encoder would copy the megabytes again
	if err != nil {
		return "", err
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, err = z.Write(append(text, '\n'))
	err = errors.Join(err, z.Close())
	return base64.RawURLEncoding.EncodeToString(packed.Bytes()), err
}

// tone returns the CSS class of a gain or a loss.
func tone(f *float64) string {
	switch {
	case f == nil || *f == 0:
		return ""
	case *f > 0:
		return "up"
	}
	return "down"
}

// heat returns the CSS class of a month's return. It is stronger from 1 % and from 5 %.
func heat(f *float64) string {
	switch {
	case tone(f) == "":
		return ""
	case math.Abs(*f) >= 0.05:
		return tone(f) + " heat3"
	case math.Abs(*f) >= 0.01:
		return tone(f) + " heat2"
	}
	return tone(f) + " heat1"
}
