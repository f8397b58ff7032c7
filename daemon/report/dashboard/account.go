package dashboard

import (
	_ "embed"
	"encoding/json"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/report"
	"github.com/taudaemon/taudaemon/daemon/report/chart"
	"github.com/taudaemon/taudaemon/daemon/report/trades"
)

var (
	//go:embed account.html
	accountLayout string
	//go:embed account.css
	accountStyle string
	//go:embed account.js
	accountScript string

	accountDocument = sync.OnceValue(func() *document { return assemble(accountLayout, accountStyle, accountScript) })
)

// latestTrades is how many finished trades the account's page shows, at least.
const latestTrades = 20

// Member is an agent of an account.
type Member struct {
	// Path is that of the agent's own page, such as /eth.
	Path   string
	Status func() report.Status
	// Page returns the agent's dashboard, or nil if it has none yet.
	Page func() *Page
}

// HandleAccount serves the page of an account at / and its contents at /events. There must be at
// least one member. missing explains why some agents in the manifest are not members, or is nil.
func HandleAccount(mux *http.ServeMux, members []Member, others func() []report.Other, missing error) {
	a := &account{members: members, others: others, missing: missing}
	mux.Handle("GET /{$}", accountDocument())
	mux.Handle("GET /events", events(a.text))
}

type account struct {
	members []Member
	others  func() []report.Other
	missing error

	mu     sync.Mutex
	made   []byte
	madeAt time.Time
}

// overview is what the script of the account's page shows. Its fields are as in contents.
type overview struct {
	Document  string `json:"document"`
	Name      string `json:"name"`
	RealMoney bool   `json:"realMoney"`
	Controls  bool   `json:"controls"`
	verdict
	Money    *money      `json:"money"`
	Requests []link      `json:"requests"`
	Agents   []agentRow  `json:"agents"`
	Others   []string    `json:"others"`
	Trades   *tradeTable `json:"trades"`
	// Curve has Unix seconds, and the summed equity at each.
	Curve [2][]float64 `json:"curve"`
	Units chart.Units  `json:"units"`
}

// link leads to an agent's page.
type link struct {
	URL   string `json:"url"`
	Text  string `json:"text"`
	Small string `json:"small"`
}

type agentRow struct {
	link
	verdict
	Why   string `json:"why"`
	Cells []fact `json:"cells"`
	// Bars show how much of each of the agent's loss limits is used.
	Bars []bar `json:"bars"`
}

// text returns the overview as JSON, rendered at most once a second for all clients.
func (a *account) text(bool) (_ []byte, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.made == nil || time.Since(a.madeAt) >= renewed {
		a.made, err = json.Marshal(a.overview(time.Now()))
		a.madeAt = time.Now()
	}
	return a.made, err
}

func (a *account) overview(now time.Time) *overview {
	var statuses []report.Status
	for _, m := range a.members {
		statuses = append(statuses, m.Status())
	}
	summary := report.Summarize(statuses, a.others()...)
	o := &overview{
		Document: accountDocument().id,
		Name:     "All markets, " + statuses[0].Mode,
		Units:    chart.UnitsOf(explain.UnitsOf(statuses[0].Market)),
		Money:    moneyOf(&summary, now),
		Others:   othersNotes(summary.Others),
	}
	u := explain.UnitsOf(statuses[0].Market)
	o.Money.Facts = append(o.Money.Facts,
		fact{Name: "Open trades", Value: u.PnL(summary.Total.OpenPnL)},
		fact{Name: "Held in coins", Value: u.Money(summary.Total.Held)})
	for i := range summary.Agents {
		o.addAgent("."+a.members[i].Path+"/", &summary.Agents[i], now)
	}
	o.verdict = verdictOfAll(o.Agents)
	if a.missing != nil {
		o.Level = bad
		o.Todo = "Run taud check."
		o.State = "Not all agents are running (" + plain(strings.ReplaceAll(a.missing.Error(), "\n", "; ")) + ")."
	}
	a.addHistory(o, summary.Agents, now)
	return o
}

func (o *overview) addAgent(url string, row *report.Row, now time.Time) {
	u := explain.UnitsOf(row.Market)
	s := &row.Status
	o.Agents = append(o.Agents, agentRow{
		link:    link{URL: url, Text: row.Name, Small: row.Market},
		verdict: verdictOf(u, s),
		Cells: []fact{
			priceFact(u, s, now),
			positionFact(u, row),
			{Name: "Today", Value: u.PnL(row.Amounts.PnLToday)},
			{Name: "In total", Value: u.PnL(row.Amounts.PnL)},
			{Name: "Equity", Value: u.Money(row.Amounts.Equity)},
		},
		Bars: moneyOf(new(report.Summarize([]report.Status{*s})), now).Bars,
	})
	if !row.Ready {
		return
	}
	if r := s.Report.BuyRequest; r != nil && !r.Approved {
		o.Requests = append(o.Requests,
			link{URL: url, Text: u.Question(r.Quantity, r.Price), Small: explain.Quotation(r.Reason)})
	}
}

// addHistory adds what the agents' pages have read from their ledgers.
func (a *account) addHistory(o *overview, rows []report.Row, now time.Time) {
	o.Trades = &tradeTable{}
	curves := make([][]point, len(rows))
	until := int64(math.MaxInt64)
	var lists []*trades.List
	for i, m := range a.members {
		var list *trades.List
		if p := m.Page(); p != nil {
			o.RealMoney = o.RealMoney || p.RealMoney
			o.Controls = o.Controls || p.Token != nil
			curves[i], list, o.Agents[i].Why = p.past(&rows[i].Status)
		}
		if n := len(curves[i]); n > 0 && !rows[i].Ready { // its equity since then is unknown
			until = min(until, curves[i][n-1].ms)
		}
		curves[i] = withLatest(curves[i], &rows[i])
		warnings := []string{"its trades are not known here, so run taud trades"}
		if list != nil {
			list.ShowOpenResult(rows[i].OpenResult(now))
			lists = append(lists, list)
			warnings = list.Warnings
		}
		for _, w := range warnings {
			o.Trades.Warnings = append(o.Trades.Warnings, "For "+rows[i].Name+", "+w)
		}
	}
	for _, p := range sumCurves(curves, until) {
		o.Curve[0] = append(o.Curve[0], float64(p.ms)/1000)
		o.Curve[1] = append(o.Curve[1], float64(p.equity)/float64(fixed.One))
	}
	table := trades.Merge(lists).Table()
	slices.Reverse(table[1:])
	o.Trades.Rows = table[:min(len(table), 1+len(rows)+latestTrades)] // each agent may have an open one
}

// withLatest returns an agent's curve with its equity at the latest price, if both are known.
func withLatest(points []point, row *report.Row) []point {
	equity, err := fixed.Parse(row.Amounts.Equity)
	if err != nil || len(points) == 0 {
		return points
	}
	return append(points, point{max(row.Price.Time.UnixMilli(), points[len(points)-1].ms), equity})
}

// past returns copies of the equity curve and the trades, and what the strategy said. They are empty
// if no tick was read yet.
func (p *Page) past(s *report.Status) (_ []point, _ *trades.List, why string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.last == nil {
		return nil, nil, ""
	}
	return slices.Clone(p.equity.points), p.trades.List(), p.why(s)
}
