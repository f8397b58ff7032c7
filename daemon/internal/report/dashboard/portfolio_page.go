package dashboard

import (
	"cmp"
	_ "embed"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/chart"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

var (
	//go:embed portfolio.html
	portfolioLayout string
	//go:embed portfolio.js
	portfolioScript string

	portfolioDocument = sync.OnceValue(func() *document { return assemble(portfolioLayout, portfolioScript) })
)

// Member is an agent of a portfolio.
type Member struct {
	// Path is that of the agent's own page, such as /eth.
	Path   string
	Status func() report.Status
	// Page returns the agent's dashboard, or nil if it has none yet.
	Page func() *Page
}

// HandlePortfolio serves the page of a portfolio at /, its contents at /events, and its buttons at
// /control. There must be at least one member. missing explains why some agents in the manifest are
// not members, or is nil.
func HandlePortfolio(mux *http.ServeMux, members []Member, others func() []report.Other, missing error) {
	a := &portfolio{members: members, others: others, missing: missing}
	mux.Handle("GET /{$}", portfolioDocument())
	mux.Handle("GET /events", events(a.text))
	mux.HandleFunc("POST /control", a.controlAll)
}

type portfolio struct {
	members []Member
	others  func() []report.Other
	missing error

	former formerTrades
	day    lastDay
}

// overview is what the script of the portfolio's page shows.
type overview struct {
	answers
	Agents []agentRow `json:"agents"`
	// Curve has Unix seconds, and the summed equity at each.
	Curve [2][]float64 `json:"curve"`
	Units chart.Units  `json:"units"`
}

// agentRow is one market of an overview.
type agentRow struct {
	// URL leads to the agent's page.
	URL    string `json:"url"`
	Name   string `json:"name"`
	Market string `json:"market"`
	status.HealthVerdict
	Standing standing `json:"standing"`
	// Note names the stop of a position, or what the user must do.
	Note string `json:"note"`
	// Prices are those of the last 24 hours, as far as the agent's page has them.
	Prices []fixed.Value `json:"prices"`
	Cells  []fact        `json:"cells"`
	// Daily is the bar of the daily loss limit. It has only its text if that limit is unknown or not set.
	Daily bar `json:"daily"`
}

// text returns the overview as JSON, with times in the zone of now.
func (a *portfolio) text(_ bool, now time.Time) ([]byte, error) {
	return encodeLocal(a.overview(now), now)
}

func (a *portfolio) overview(now time.Time) *overview {
	var statuses []report.Status
	for _, m := range a.members {
		statuses = append(statuses, m.Status())
	}
	summary := report.Summarize(statuses, a.others()...)
	o := &overview{Units: chart.UnitsOf(explain.UnitsOf(statuses[0].Market)), answers: answers{
		Document: portfolioDocument().id,
		Name:     "Overview",
		Zone:     now.Format("MST"),
		Mode:     statuses[0].Mode,
		Money:    moneyOf(&summary, now),
		Others:   othersNotes(summary.Others),
	}}
	for i := range summary.Agents {
		o.Agents = append(o.Agents, rowOf("."+a.members[i].Path+"/", &summary.Agents[i], now))
	}
	o.HealthVerdict = verdictOfAll(o.Agents)
	o.Command = resumeAll(o.HealthVerdict, o.Agents, statuses[0].CommandFlags)
	if a.missing != nil {
		o.HealthVerdict = status.HealthVerdict{
			Level:    status.LevelBad,
			Action:   "Correct the file",
			Headline: "Not all agents are running",
			Text:     plain(strings.ReplaceAll(a.missing.Error(), "\n", "; ")),
			Command:  "taud check",
		}
	}
	if i := slices.IndexFunc(o.Agents, func(row agentRow) bool { return row.Level == status.LevelAsk }); i >= 0 {
		row := o.Agents[i]
		o.Request = requestOf(&summary.Agents[i].Status, row.URL)
		if o.Request != nil && o.Level != status.LevelAsk {
			o.Request.Terms = explain.Sentences(row.Market+" – "+row.Headline, row.Text, row.Action)
		}
	}
	a.addHistory(o, summary.Agents, now)
	a.former.addTo(&o.Trades, summary.Others, now)
	return o
}

func rowOf(url string, row *report.Row, now time.Time) agentRow {
	u := explain.UnitsOf(row.Market)
	own := moneyOf(new(report.Summarize([]report.Status{row.Status})), now)
	out := agentRow{
		URL:           url,
		Name:          row.Name,
		Market:        cmp.Or(row.Market, row.Name),
		HealthVerdict: verdictOf(&row.Status, now),
		Standing:      standingOf(&row.Status),
		Cells:         []fact{priceFact(u, &row.Status, now), openTrade(u, row), own.Facts[0], own.Facts[1]},
		Daily:         bar{Text: v1alpha1.QuantityUnknown},
	}
	for i := range out.Cells {
		out.Cells[i].Value = u.Bare(out.Cells[i].Value)
	}
	if own.Bars != nil {
		out.Daily = own.Bars[0]
		if losses, _ := lossesOf(row); status.Exceeds(losses.Reserved, "0") {
			out.Daily.Text += ", " + u.Bare(u.Money(losses.Reserved)) + " at risk"
		} else if r := row.Report.BuyRequest; r != nil && r.WorstLoss != "" {
			out.Daily.Text += ", " + u.Bare(u.Money(r.WorstLoss)) + " at risk if bought"
		}
	} else if row.Amounts.MaxLossPerDay == v1alpha1.Unlimited {
		out.Daily.Text = "no limit"
	}
	switch {
	case out.MustAct() || out.Level == status.LevelWarn:
		out.Note = out.Action
	case status.Exceeds(row.StopPrice, "0"):
		out.Note = "Stop at " + u.Price(row.StopPrice)
	case out.Daily.Level != "":
		out.Note = "Too little is left of its daily loss limit"
	}
	if names := unusedSources(&row.Status); names != nil {
		out.Note = explain.Sentences(out.Note, "no usable price from "+explain.List(names))
	}
	return out
}

// verdictOfAll counts the markets at each level, and gives the verdict on the most urgent one.
func verdictOfAll(agents []agentRow) (all status.HealthVerdict) {
	var counts []string
	for _, group := range []struct {
		level     status.Level
		one, many string
	}{
		{status.LevelBad, "needs attention", "need attention"},
		{status.LevelAsk, "waits for you", "wait for you"},
		{status.LevelWarn, "has a warning", "have warnings"},
		{status.LevelHeld, "is not buying", "are not buying"},
		{status.LevelIdle, "is starting", "are starting"},
		{status.LevelOK, "is trading", "are trading"},
	} {
		rows := slices.DeleteFunc(slices.Clone(agents), func(row agentRow) bool { return row.Level != group.level })
		if len(rows) == 0 {
			continue
		}
		noun := "market "
		verb := group.one
		if len(rows) > 1 {
			noun = "markets "
			verb = group.many
		}
		if counts == nil {
			all = rows[0].HealthVerdict
			// One market's amounts would seem to contradict the sums beside them.
			if !all.MustAct() && all.Level != status.LevelWarn {
				all.Text = ""
			}
			all.Text = explain.Sentences(rows[0].Market+" – "+all.Headline, all.Text)
			verb = noun + verb
		}
		counts = append(counts, fmt.Sprint(len(rows), " ", verb))
	}
	if all.Level == status.LevelOK {
		all.Text = "No loss limit or fault blocks buys in any market."
	}
	all.Headline = strings.Join(counts, ", ")
	return all
}

// addHistory adds what the agents' pages have read from their ledgers.
func (a *portfolio) addHistory(o *overview, rows []report.Row, now time.Time) {
	curves := make([][]point, len(rows))
	until := int64(math.MaxInt64)
	for i, m := range a.members {
		var list *trades.List
		if p := m.Page(); p != nil {
			o.RealMoney = o.RealMoney || p.RealMoney
			o.Controls = o.Controls || p.Token != nil
			if p.SimulatedPrices {
				o.Subtitle = "simulated prices"
			}
			curves[i], list, o.Agents[i].Prices = p.past(now)
			if closes := a.day.closes(m.Path, p.Hourly, now); closes != nil {
				o.Agents[i].Prices = closes
			}
		}
		if price, err := fixed.Parse(rows[i].Price.Value); err == nil {
			o.Agents[i].Prices = append(o.Agents[i].Prices, price)
		}
		if n := len(curves[i]); n > 0 && !rows[i].Status.Ready() { // its equity since then is unknown
			until = min(until, curves[i][n-1].ms)
		}
		curves[i] = withLatest(curves[i], &rows[i])
		o.Trades.add(cmp.Or(list, &trades.List{Name: rows[i].Name, Warnings: []string{unknownTrades}}), now)
	}
	for _, p := range sumCurves(curves, until) {
		o.Curve[0] = append(o.Curve[0], float64(p.ms)/1000)
		o.Curve[1] = append(o.Curve[1], float64(p.equity)/float64(fixed.One))
	}
}

// withLatest returns an agent's curve with its equity at the latest price, if both are known.
func withLatest(points []point, row *report.Row) []point {
	equity, err := fixed.Parse(row.Amounts.Equity)
	if err != nil || len(points) == 0 {
		return points
	}
	return append(points, point{max(row.Price.Time.UnixMilli(), points[len(points)-1].ms), equity})
}

// sparkPoints is about how many prices a market's row draws.
const sparkPoints = 24

// past returns copies of the equity curve and the trades, and some prices of the 24 hours before now. They
// are empty if no tick was read yet.
func (p *Page) past(now time.Time) (_ []point, _ *trades.List, prices []fixed.Value) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.last.Tick == nil {
		return nil, nil, nil
	}
	closes := p.plots.whole.Closes(now.Add(-24 * time.Hour).UnixMilli())
	for some := range slices.Chunk(closes, max(len(closes)/sparkPoints, 1)) {
		prices = append(prices, some[len(some)-1])
	}
	return slices.Clone(p.equity.points), p.tradeList(), prices
}
