package report

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

// Summary is the status of any number of agents, and their sums. taud status --json prints it.
type Summary struct {
	Agents []Row `json:"agents"`
	// Others are the ledgers whose agents are not in the manifest. Their PnL counts toward Total if
	// the quote currency matches.
	Others []Other `json:"others,omitempty"`
	// Total is unknown if the agents differ in their mode or their quote currency.
	Total status.Amounts `json:"total"`
}

// Other is the PnL of a portfolio's ledger whose agent is not in the manifest. Amounts are decimals
// in the market's quote currency, or "unknown".
type Other struct {
	Name        string `json:"name"`
	Market      string `json:"market"`
	RealizedPnL string `json:"realizedPnL"`
	// PnLToday is 0 while the ledger has a position, whose value is not known here.
	PnLToday string `json:"pnlToday"`
	// LedgerDir is the folder of its ledger, which no client is told.
	LedgerDir string `json:"-"`
}

// OtherOf returns the result of a ledger that ends with s, which is nil if that is unknown.
func OtherOf(name, market string, s *core.State, now time.Time) Other {
	o := Other{Name: name, Market: market, RealizedPnL: v1alpha1.QuantityUnknown, PnLToday: v1alpha1.QuantityUnknown}
	if s == nil {
		return o
	}
	o.RealizedPnL = s.RealizedPnL.String()
	o.PnLToday = "0"
	ranToday := s.DayStart.Day == now.Unix()/(24*60*60)
	if pnl, err := s.PnL(s.LastPrice); err == nil && ranToday && s.Position.Qty == 0 {
		o.PnLToday = pnl.Today.String()
	}
	return o
}

// String returns the result in a sentence.
func (o Other) String() string {
	return explain.WithDetail(o.Name, o.Market) + " is not in the file. Its realized PnL is " +
		explain.UnitsOf(o.Market).PnL(o.RealizedPnL) + "."
}

// AddOthers adds to a the PnL of those others that have the quote currency.
func AddOthers(a *status.Amounts, others []Other, quote string) {
	for _, o := range others {
		if explain.UnitsOf(o.Market).Quote == quote {
			a.PnL = status.AddAmounts(a.PnL, o.RealizedPnL)
			a.PnLToday = status.AddAmounts(a.PnLToday, o.PnLToday)
		}
	}
}

// Row is one agent of a Summary: its whole status, and what follows from that.
type Row struct {
	Status
	State v1alpha1.State `json:"state"`
	// Ready is true if the daemon is ready, and the agent is not Stalled.
	Ready bool `json:"ready"`
	// Problem is why the daemon is not ready, or why the agent may not buy, for people.
	Problem string `json:"problem,omitempty"`
	// MustAct is true if the agent needs the user.
	MustAct bool           `json:"mustAct"`
	Amounts status.Amounts `json:"amounts"`
	// StopPrice is a decimal, "unknown", or "" if no price would reach a stop.
	StopPrice string `json:"stopPrice,omitempty"`
}

// Summarize returns the table of a portfolio's agents. For one that does not respond, pass a Status with
// only Name, Mode, Market and NotReady.
func Summarize(agents []Status, others ...Other) Summary {
	s := Summary{Others: others}
	units := map[[2]string]bool{}
	for i := range agents {
		row := rowOf(&agents[i])
		s.Total.Add(row.Amounts)
		s.Agents = append(s.Agents, row)
		units[[2]string{row.Mode, explain.UnitsOf(row.Market).Quote}] = true
	}
	if len(agents) > 0 {
		AddOthers(&s.Total, others, explain.UnitsOf(agents[0].Market).Quote)
	}
	if len(units) > 1 {
		s.Total = status.AmountsOf(nil, "")
	}
	return s
}

// Print writes the table of taud status.
func (s *Summary) Print(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	amounts := func(u explain.Units, a *status.Amounts) string { return strings.Join(a.Cells(u), "\t") }
	fmt.Fprintln(w, strings.Join(status.Columns, "\t"))
	var u explain.Units
	for _, row := range s.Agents {
		u = explain.UnitsOf(row.Market)
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", row.Name, row.Market, status.Mode(row.Mode), row.State,
			cmp.Or(u.Price(row.StopPrice), "none"), amounts(u, &row.Amounts))
	}
	for _, o := range s.Others {
		its := explain.UnitsOf(o.Market)
		fmt.Fprintf(w, "%s\t%s\t-\tnot in the file\t-\t-\t-\t-\t%s\t%s\t-\n",
			o.Name, o.Market, its.PnL(o.PnLToday), its.PnL(o.RealizedPnL))
	}
	fmt.Fprintf(w, "total\t\t\t\t\t%s\n", amounts(u, &s.Total))
	return w.Flush()
}

// rowOf returns an agent's row. The amounts of one that is not ready are unknown.
func rowOf(s *Status) Row {
	r := s.Report
	row := Row{
		Status:    *s,
		State:     s.State(),
		Ready:     s.Failure() == "",
		Problem:   s.NotReady.String(),
		StopPrice: v1alpha1.QuantityUnknown,
		MustAct:   s.Verdict(time.Now()).MustAct(),
		Amounts:   status.AmountsOf(nil, ""),
	}
	if !s.Ready() {
		return row
	}
	if b := r.Blocked(); b.Kind != "" {
		row.Problem = b.String()
	}
	row.Amounts = status.AmountsOf(r, s.Equity)
	if r.KnownQuantity() != v1alpha1.QuantityUnknown {
		row.StopPrice = r.Position.StopPrice
	}
	return row
}

// Failure returns why a health check of the agent must fail, or "". Unlike /readyz, which decides
// whether the pod receives webhooks, it also fails while the agent is Stalled.
func (s *Status) Failure() string {
	switch {
	case !s.Ready():
		return cmp.Or(s.NotReady.String(), "the daemon has made no report yet")
	case s.State() == v1alpha1.StateStalled:
		return "the agent is Stalled until you fix the cause"
	}
	return ""
}

// Verdict returns whether the user must act, with times in the zone of now.
func (s *Status) Verdict(now time.Time) status.HealthVerdict { return status.Judge(s.situation(now)) }

// FurtherBlocks returns the blocks of a ready agent that neither the verdict nor a problem
// explains.
func (s *Status) FurtherBlocks(now time.Time) []v1alpha1.Block {
	return s.situation(now).Told().With(s.Report.Problems).Blocks(s.Report)
}

// FurtherProblems returns the problems that are not the subject of the verdict.
func (s *Status) FurtherProblems(now time.Time) []v1alpha1.Problem {
	return status.FurtherProblems(s.situation(now))
}

func (s *Status) situation(now time.Time) *status.Situation {
	return &status.Situation{
		Units: explain.UnitsOf(s.Market), Report: s.Report, NotReady: s.NotReady, Now: now, Command: s.command,
	}
}

// command returns a command line for the agent. Only a daemon in a cluster has a Lease.
func (s *Status) command(name string, args ...string) string {
	if s.LeaseMarginMillis != nil {
		return strings.Join(append([]string{"kubectl tau", name, s.Name}, args...), " ") + s.CommandFlags
	}
	return strings.Join(append([]string{"taud", name}, args...), " ") + " --agent " + s.Name + s.CommandFlags
}

// OpenResult returns the result of the position for a list of trades, or "" if there is none or it is
// unknown.
func (s *Status) OpenResult(now time.Time) string {
	if !s.Ready() || s.Report.KnownQuantity() == v1alpha1.QuantityUnknown {
		return ""
	}
	p := &s.Report.Position
	return strings.TrimSpace(status.OpenResult(explain.UnitsOf(s.Market), p) + " " + status.OldPrice(p, now))
}
