package dashboard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/chart"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// answers is what the pages of an agent and of a portfolio both show. Its texts are human-readable.
type answers struct {
	// Document identifies the version of the page's HTML, so that a browser reloads it after an
	// upgrade.
	Document string `json:"document"`
	Name     string `json:"name"`
	Subtitle string `json:"subtitle"`
	// Zone names the time zone of the texts, such as CET.
	Zone string `json:"zone"`
	// Mode is the manifest's. RealMoney is false on paper, a demo or a testnet.
	Mode      string `json:"mode"`
	RealMoney bool   `json:"realMoney"`
	// Controls is false if no token can unlock the buttons.
	Controls bool `json:"controls"`
	status.HealthVerdict
	Money   *money     `json:"money"`
	Others  []string   `json:"others"`
	Trades  tradeTable `json:"trades"`
	Request *request   `json:"request"`
}

// contents is what the script of an agent's page shows.
type contents struct {
	answers
	Standing standing `json:"standing"`
	// InPortfolio is Options.InPortfolio.
	InPortfolio bool `json:"inPortfolio"`
	// Why is what the strategy says and when it is asked next, or how a trade has exceeded its plan.
	Why string `json:"why"`
	// Spent is set once the total loss limit is reached.
	Spent    bool   `json:"spent"`
	Position []fact `json:"position"`
	// Latest is the latest tick, and Blocked the latest that blocked a buy. Each may be nil.
	Latest  *pipeline `json:"latest"`
	Blocked *pipeline `json:"blocked"`
	// Problems are those that the headline does not name.
	Problems []check `json:"problems"`
	// Blocks are the reasons not to buy, unless the headline or the position gives the only one.
	Blocks     []check      `json:"blocks"`
	Sources    []check      `json:"sources"`
	Preflight  []check      `json:"preflight"`
	Activities []activity   `json:"activities"`
	Details    []fact       `json:"details"`
	Audit      []fact       `json:"audit"`
	Chart      *chart.Chart `json:"chart"`
}

// request is the buy that waits for approval. The verdict has its terms.
type request struct {
	ID       string `json:"id"`
	Reason   string `json:"reason"`
	Approved bool   `json:"approved"`
	// Terms are set only if the page's verdict is about another market.
	Terms string `json:"terms,omitempty"`
	// URL is that of the agent's page, relative to the page that shows the request.
	URL string `json:"url"`
}

// requestOf returns the request of the agent whose page is at url, or nil.
func requestOf(s *report.Status, url string) *request {
	if s.Topic() != status.TopicBuyRequested {
		return nil
	}
	r := s.Report.BuyRequest
	return &request{ID: r.ID, Reason: explain.Quotation(r.Reason), Approved: r.Approved, URL: url}
}

type fact struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	Small string `json:"small,omitempty"`
}

// check is a block of a buy, a line of the preflight, or whether a source's price is usable.
type check struct {
	Name string `json:"name"`
	OK   bool   `json:"ok"`
	Text string `json:"text"`
}

// longestText is the maximum length, in characters, of text from a strategy, a source or a venue.
const longestText = 400

// plain returns s without invisible or bidirectional control characters, and truncates long text.
func plain(s string) string { return clip.Chars(visible(s), longestText) }

// visible returns s without invisible or bidirectional control characters.
func visible(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, s)
}

// text returns the contents as JSON, with times in the zone of now.
func (p *Page) text(whole bool, now time.Time) ([]byte, error) {
	status := p.Status()
	var others []report.Other
	if p.Others != nil { // it may read ledgers
		others = p.Others()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.contents(&status, now, others...)
	c.Chart = p.plots.current(whole, *cmp.Or(p.warmUp.Load(), new([]chart.Point)), &status)
	if lines := p.lines.Load(); lines != nil {
		c.Chart.Lines = lines.table
		c.Chart.Note = lines.note
	}
	if whole {
		c.Chart.Note = cmp.Or(p.whole.note(), c.Chart.Note)
	}
	wake(p.viewed)
	c.Chart.Units = chart.UnitsOf(p.units)
	return encodeLocal(c, now)
}

func (p *Page) contents(s *report.Status, now time.Time, others ...report.Other) *contents {
	s.Market = p.Market
	summary := report.Summarize([]report.Status{*s}, others...)
	list := p.tradeList()
	c := &contents{
		answers: answers{
			Document:      agentDocument().id,
			Name:          cmp.Or(p.Market, p.Name),
			Subtitle:      p.subtitle(s),
			Zone:          now.Format("MST"),
			Mode:          s.Mode,
			RealMoney:     p.RealMoney,
			Controls:      p.Token != nil,
			HealthVerdict: verdictOf(s, now),
			Money:         moneyOf(&summary, now),
			Others:        othersNotes(others),
			Request:       requestOf(s, ""),
		},
		InPortfolio: p.InPortfolio,
		Standing:    standingOf(s),
		Why:         explain.Sentences(p.recentEvent(s, list, now), p.why(s, now)),
		Spent:       s.Ready() && s.Report.HasBlock(string(reason.MaxTotalLoss)),
		Position:    positionFacts(p.units, &summary.Agents[0], now),
		Latest:      p.latestPipeline(s, now),
		Blocked:     p.blocked.pipeline(p.units, now),
		Blocks:      furtherBlocks(s, now),
		Sources:     sources(p.units, s, now),
		Activities:  p.activitiesAt(now),
		Details:     details(p.units, s.Report, now),
		Audit:       ledgerFacts(s),
	}
	c.Trades.add(list, now)
	if status.Exceeds(summary.Agents[0].Amounts.Held, "0") {
		c.Position = append(c.Position, purchase(list, now)...)
	}
	if summary.Total.Held == "0" { // the latest sales take the place of a position's levels
		for _, t := range c.Trades.Rows[:min(len(c.Trades.Rows), 4)] {
			c.Position = append(c.Position, fact{"Sold", t.Result, t.Sold})
		}
	}
	p.former.addTo(&c.Trades, others, now)
	for _, each := range s.FurtherProblems(now) {
		c.Problems = append(c.Problems, check{Name: plain(each.Message), Text: plain(each.Detail)})
	}
	for _, each := range s.Preflight {
		row := check{Name: each.Name, OK: each.Verdict == preflight.Pass, Text: plain(each.Text)}
		if !row.OK {
			row.Text = string(each.Verdict) + ". " + row.Text
		}
		c.Preflight = append(c.Preflight, row)
	}
	return c
}

// verdictOf returns the verdict on an agent, without the characters that could disguise a quoted text.
// Its headline begins with the agent's state.
func verdictOf(s *report.Status, now time.Time) status.HealthVerdict {
	v := s.Verdict(now)
	v.Text = plain(v.Text)
	unnamed := func(name string) bool { return !strings.Contains(v.Text, name) }
	if v.Level == status.LevelBad && slices.ContainsFunc(unusedSources(s), unnamed) {
		v.Text = explain.Sentences(v.Text, plain("price "+s.Report.Sources.Faults))
	}
	v.Headline = string(s.State()) + ". " + v.Headline
	return v
}

// unusedSources names the price sources of a ready agent that failed or disagreed at the latest reading.
func unusedSources(s *report.Status) (names []string) {
	for _, source := range s.Sources {
		if !source.OK && s.Ready() {
			names = append(names, plain(source.Name))
		}
	}
	return names
}

// subtitle names the agent, its pace and any prices that are not real. The caller holds p.mu.
func (p *Page) subtitle(s *report.Status) string {
	text := strings.TrimSpace("Agent " + s.Name)
	if p.units.TickMS > 0 {
		text += " · " + p.units.Span(1) + " between ticks"
	}
	if p.SimulatedPrices {
		text += " · simulated prices"
	}
	if p.Freezes {
		text += ", which stop when the daily limit blocks a buy"
	}
	return text
}

// why returns what the verdict can't know: the strategy's last signal and when it is asked next, or the
// trade that has exceeded a limit. The caller holds p.mu.
func (p *Page) why(s *report.Status, now time.Time) string {
	switch {
	case !s.Ready():
		return ""
	case status.LossesOf(p.units, s.Report, now).Exceeded != "":
		return p.lastTrade.overrun(p.units)
	case s.Topic() != status.TopicTrading || p.signal == nil:
		return ""
	}
	var late string
	if p.signal.Facts.WantWhy == reason.StaleCandle && p.signal.Position == 0 {
		late = "that signal came too late for a buy"
	}
	return explain.Sentences(plain(p.units.Signal(p.signal)), late, status.NextCandle(s.NextCandle.In(now.Location())))
}

// recentFor is the least time for which the top box mentions an event. With slower ticks, it is their interval.
const recentFor = 10 * time.Minute

// recentEvent says how a flat agent's last request has lapsed, or why its last position was sold, if that was
// recently. The verdict alone would hide both from a user who comes back. The caller holds p.mu.
func (p *Page) recentEvent(s *report.Status, list *trades.List, now time.Time) string {
	if !s.Ready() || s.Report.KnownQuantity() != "0" || s.Report.BuyRequest != nil {
		return ""
	}
	sinceMS := now.UnixMilli() - max(recentFor.Milliseconds(), p.units.TickMS)
	if request := p.request.At(now.UnixMilli()); request.End == explain.RequestLapsed && request.EndMS > sinceMS {
		return plain(p.units.RequestOutcome(request))
	}
	if len(list.Rows) == 0 {
		return ""
	}
	last := &list.Rows[len(list.Rows)-1]
	if last.ExitMS <= sinceMS || last.Reason == "" {
		return ""
	}
	sold := "the last position was closed at " + status.Clock(time.UnixMilli(last.ExitMS), now)
	return plain(explain.WithDetail(sold, trades.ExitLabel(last.Reason)))
}

// furtherBlocks returns the blocks of a buy that neither the verdict nor a problem explains.
func furtherBlocks(s *report.Status, now time.Time) (all []check) {
	if !s.Ready() {
		return nil
	}
	for _, b := range s.FurtherBlocks(now) {
		if b.Kind != v1alpha1.BlockTrade {
			all = append(all, check{Name: plain(b.Cause()), Text: plain(b.Remedy)})
		}
	}
	return all
}

// sources returns each source's latest price, and why the price is unusable, if it is. An agent that is not
// ready has no rows, because it reads no prices.
func sources(u explain.Units, agent *report.Status, now time.Time) []check {
	if !agent.Ready() {
		return nil
	}
	rows := make([]check, len(agent.Sources))
	for i, s := range agent.Sources {
		age := status.Age(time.UnixMilli(s.PublishedMillis), now)
		text := u.Price(s.Price)
		switch {
		case s.Price == "":
			text = s.Why
		case !s.OK:
			text += " is not used (" + s.Why + ")"
		case s.PublishedMillis != 0 && age != "":
			text += ", " + age
		}
		if s.Since != "" {
			text = explain.Sentences(text, "this has lasted since "+s.Since, s.Remedy)
		}
		rows[i] = check{Name: plain(s.Name), OK: s.OK, Text: plain(text)}
	}
	return rows
}

func ledgerFacts(s *report.Status) []fact {
	if s.Report == nil || s.Report.Ledger == nil {
		return nil
	}
	l := s.Report.Ledger
	// The daemon can't tell whether the operator is running and witnessing its ledger, because the
	// operator sends nothing back while it accepts the reports. So the text is conditional.
	witness := "no known witness. Store this head elsewhere, and check the ledger against it with taud ledger verify"
	if s.LeaseMarginMillis != nil {
		witness = "the operator, if it is running and accepts the head. " +
			"kubectl tau status shows the last witnessed head"
	}
	return []fact{
		{Name: "Ledger records", Value: fmt.Sprint(l.Size)},
		{Name: "Ledger head", Value: l.Head},
		{Name: "Witnessed by", Value: witness},
		{Name: "Ledger origin", Value: l.Origin},
	}
}
