package dashboard

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/report"
	"github.com/taudaemon/taudaemon/daemon/report/chart"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
	"github.com/taudaemon/taudaemon/daemon/venue/preflight"
)

// contents is what the page's script shows. Its texts are human-readable.
type contents struct {
	// Document identifies the version of the page's HTML, so that a browser reloads it after an
	// upgrade.
	Document string `json:"document"`
	Name     string `json:"name"`
	// RealMoney is false on paper, a demo or a testnet.
	RealMoney bool `json:"realMoney"`
	verdict
	// InAccount is Options.InAccount.
	InAccount bool `json:"inAccount"`
	// Why is what the strategy says, and when it is asked next.
	Why    string   `json:"why"`
	Money  *money   `json:"money"`
	Others []string `json:"others"`
	// Blocks are the reasons not to buy that the page's headline does not already give.
	Blocks     []check      `json:"blocks"`
	Sources    []check      `json:"sources"`
	Preflight  []check      `json:"preflight"`
	Activities []activity   `json:"activities"`
	Trades     *tradeTable  `json:"trades"`
	Details    []fact       `json:"details"`
	Audit      []fact       `json:"audit"`
	Chart      *chart.Chart `json:"chart"`
	Request    *request     `json:"request"`
	// Controls is false if no token can unlock the buttons.
	Controls bool `json:"controls"`
}

// request is the buy that waits for approval.
type request struct {
	ID       string `json:"id"`
	Terms    string `json:"terms"`
	Reason   string `json:"reason"`
	Expiry   string `json:"expiry"`
	Approved bool   `json:"approved"`
}

func requestOf(u explain.Units, r *v1alpha1.BuyRequest) *request {
	return &request{
		ID:       r.ID,
		Terms:    status.Terms(u, r),
		Reason:   explain.Quotation(r.Reason),
		Expiry:   r.Expires.UTC().Format("It lapses on 2 Jan at 15:04:05 UTC."),
		Approved: r.Approved,
	}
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

// activity is a signal and its outcome, over consecutive ticks with the same message.
type activity struct {
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
	// Since is the time of the first record.
	Since string `json:"since"`
	// Kind is idle, denied, an order's side, or the venue's result.
	Kind string `json:"kind"`
	Text string `json:"text"`
	// code is explain.Explanation.Code, or the ID of an outcome's order.
	code string
}

// addActivity adds an activity. If the last one has the same kind and code, it is extended.
func (p *Page) addActivity(s activity) {
	s.Text = plain(s.Text)
	s.Since = time.UnixMilli(p.recordMS).UTC().Format("2 Jan 15:04")
	if len(p.activities) > 0 && p.activities[0].Kind == s.Kind && p.activities[0].code == s.code {
		p.activities[0].To = s.To
		p.activities[0].Text = s.Text
		return
	}
	if len(p.activities) == maxActivities {
		p.activities = p.activities[:maxActivities-1]
	}
	p.activities = append([]activity{s}, p.activities...)
}

// longestText is the maximum length, in characters, of text from a strategy, a source or a venue.
const longestText = 400

// plain returns s without invisible or bidirectional control characters, and truncates long text.
func plain(s string) string {
	return clip.Chars(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Cf, r) {
			return -1
		}
		return r
	}, s), longestText)
}

// renewed is how long contents are cached.
const renewed = time.Second

// text returns the contents as JSON, rendered at most once a second for all clients.
func (p *Page) text(whole bool) ([]byte, error) {
	m := &p.made[0]
	if whole {
		m = &p.made[1]
	}
	m.Lock()
	defer m.Unlock()
	if m.text != nil && time.Since(m.at) < renewed {
		return m.text, nil
	}
	status := p.Status()
	var others []report.Other
	if p.Others != nil { // it may read ledgers
		others = p.Others()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.contents(&status, time.Now(), others...)
	c.Chart = p.plots.current(whole, *cmp.Or(p.warmUp.Load(), new([]chart.Point)), &status)
	c.Chart.Units = chart.UnitsOf(p.units)
	text, err := json.Marshal(c)
	m.at = time.Now()
	m.text = text
	return text, err
}

func (p *Page) contents(s *report.Status, now time.Time, others ...report.Other) *contents {
	s.Market = p.Market
	summary := report.Summarize([]report.Status{*s}, others...)
	c := &contents{
		Document:   agentDocument.id,
		Name:       p.Name,
		RealMoney:  p.RealMoney,
		verdict:    verdictOf(p.units, s),
		InAccount:  p.InAccount,
		Why:        p.why(s),
		Money:      moneyOf(&summary, now),
		Others:     othersNotes(others),
		Blocks:     furtherBlocks(s),
		Sources:    sources(p.units, s.Sources),
		Activities: p.activities,
		Trades:     p.tradeTable(s.OpenResult(now)),
		Details:    details(p.units, s.Report, now),
		Audit:      ledgerFacts(s),
		Controls:   p.Token != nil,
	}
	c.Money.Facts = append(c.Money.Facts, positionFact(p.units, &summary.Agents[0]), priceFact(p.units, s, now))
	for _, each := range s.Preflight {
		row := check{Name: each.Name, OK: each.Verdict == preflight.Pass, Text: plain(each.Text)}
		if !row.OK {
			row.Text = string(each.Verdict) + ". " + row.Text
		}
		c.Preflight = append(c.Preflight, row)
	}
	if r := s.Report; r != nil && r.BuyRequest != nil {
		c.Request = requestOf(p.units, r.BuyRequest)
	}
	return c
}

// why returns the strategy's last signal, and when it is asked next. It omits blocks, which the
// verdict shows. The caller holds p.mu.
func (p *Page) why(s *report.Status) string {
	var last string
	switch {
	case s.State() == status.StateBuyRequested: // a request has its own reason
		return ""
	case p.signal == nil:
	case s.State() == status.StateRunning && p.signal == p.last && p.last.Act == nil && p.last.Position == 0:
		last = p.units.Tick(p.last).Text()
	default: // the rest of that tick is out of date
		last = p.units.Signal(p.signal)
	}
	return explain.Sentences(plain(last), status.NextCandle(s.NextCandle))
}

// furtherBlocks returns the blocks of a buy that neither the verdict nor the position explains.
func furtherBlocks(s *report.Status) (all []check) {
	if !s.Ready() {
		return nil
	}
	named := s.State() == status.StatePaused || s.State() == status.StateNotBuying
	for i, b := range s.Report.Blocks {
		if (i > 0 || !named) && b.Code != string(reason.PositionOpen) {
			all = append(all, check{Name: plain(b.Cause()), Text: plain(b.Remedy)})
		}
	}
	return all
}

// sources returns each source's price at the last tick, and why the price is unusable, if it is.
func sources(u explain.Units, all []report.Source) []check {
	rows := make([]check, len(all))
	for i, s := range all {
		text := u.Price(s.Price)
		switch {
		case s.Price == "":
			text = s.Why
		case !s.OK:
			text += " is not used (" + s.Why + ")"
		case s.AgeMillis != nil:
			// A price that was published during the tick has a negative age.
			text += fmt.Sprintf(", %.1f s old", float64(max(*s.AgeMillis, 0))/1000)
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
