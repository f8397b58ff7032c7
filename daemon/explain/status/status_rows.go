package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// Agent is what both commands know of an agent. Amounts are decimals, and "" if they are unknown.
type Agent struct {
	// Market is BASE/QUOTE, or "".
	Market string
	// Verdict is zero if the daemon has no current report. The warnings are those of the report.
	Verdict                                      HealthVerdict
	LimitWarning, StrategyWarning, SecretWarning string
	// SourceFaults names the price sources that fail or disagree, unless the cause or a problem does.
	SourceFaults string
	// Told is what the row "cause" tells. Only Details repeats it.
	Told Told
	// Problems are those that no other row describes: see FurtherProblems.
	Problems []v1alpha1.Problem
	// Blocks has a sentence for each thing that blocks buys.
	Blocks []string
	// Decision summarizes the last tick.
	Decision    string
	BuyRequest  *v1alpha1.BuyRequest
	WaitingLong *v1alpha1.WaitingLongReport
	ScaleOut    *v1alpha1.ScaleOutReport
	// Position has the quantity v1alpha1.QuantityUnknown if no daemon can confirm it.
	Position        v1alpha1.PositionReport
	Mark            v1alpha1.MarkReport
	ExchangeStop    *v1alpha1.ExchangeStopReport
	UnresolvedOrder *v1alpha1.UnresolvedOrder
	// AnotherAccount is true if the API key is not of the position's account.
	AnotherAccount bool
	Capital        string
	// Losses is nil if they are unknown.
	Losses *v1alpha1.LossReport
	// Specs is nil if they are unknown.
	Specs *v1alpha1.SpecsReport
	// Quarantine is nil if there is none.
	Quarantine *v1alpha1.QuarantineStatus
	// Incident is the pause, flatten or halt in force, or "".
	Incident string
	// Archive is nil if the ledger has none.
	Archive *v1alpha1.ArchiveReport
	// Engine runs the specs now, such as "embedded". It is "" if that is unknown.
	Engine string
	// Details asks for all rows, also those that repeat the cause or follow from it.
	Details bool
	// Command returns the command line that runs a subcommand, such as resume, on this agent.
	Command func(name string, args ...string) string
}

// Row is one line of a status. A row without a topic continues the one before it.
type Row struct{ Topic, Text string }

// String returns the indented line. Newlines in the text are escaped, so it cannot forge a row.
func (r Row) String() string { return fmt.Sprintf("  %-14s %s", r.Topic, terminal.Line(r.Text)) }

// table collects rows.
type table []Row

// add adds a row for each line, with the topic on the first. It adds nothing if that line is empty.
func (t *table) add(topic string, lines ...string) {
	if lines[0] == "" {
		return
	}
	for _, line := range lines {
		if line != "" {
			*t = append(*t, Row{topic, line})
		}
		topic = ""
	}
}

// Judge sets the verdict, and the problems and the faults of sources that it leaves out.
func (a *Agent) Judge(s *Situation) {
	a.Verdict = Judge(s)
	a.Told = s.Told()
	a.Problems = FurtherProblems(s)
	isCause := a.Verdict.MustAct() && slices.Contains(a.Told, string(reason.StalePrices))
	isProblem := slices.ContainsFunc(s.problems(), func(p v1alpha1.Problem) bool {
		return fault.Of(p.Code).NamesSources
	})
	if s.Report != nil && s.NotReady.Code == "" && !isCause && !isProblem {
		a.SourceFaults = s.Report.Sources.Faults
	}
}

// UnusedSources returns a sentence with the price sources that fail or disagree although the last tick had its
// quorum, or "". The explanation of a tick without a quorum names them itself.
func UnusedSources(r *v1alpha1.Report) string {
	if !r.OracleFresh || r.Sources.Faults == "" {
		return ""
	}
	return explain.Sentences("price " + r.Sources.Faults)
}

// omits reports whether a row about that code would repeat the cause or a problem.
func (a *Agent) omits(code reason.Code) bool { return !a.Details && a.Told.With(a.Problems).Has(code) }

// Explained returns what the cause and the rows of problems, a quarantine and a pause tell.
func (a *Agent) Explained() Told {
	told := a.Told.With(a.Problems)
	if q := a.Quarantine; q != nil {
		told = append(told, string(reason.Quarantined), q.Reason)
	}
	if a.Incident != "" {
		told = append(told, string(reason.Paused))
	}
	return told
}

// BlocksOf returns Agent.Blocks for a report, once the other fields are set. Of the routine blocks
// it has only those that can last days, and have no row of their own.
func (a *Agent) BlocksOf(r *v1alpha1.Report) (all []string) {
	blocks := r.Blocks
	if !a.Details {
		blocks = a.Explained().Blocks(r)
	}
	for _, b := range blocks {
		if b.Kind != v1alpha1.BlockTrade || waits[b.Code] != "" || b.Code == string(reason.EditWaits) {
			b.Remedy = Remedy(r, b, a.Command)
			if b.Kind == v1alpha1.BlockTrade && explain.Line(b.Remedy) == a.Verdict.Action { // "to do" has it.
				b.Remedy = ""
			}
			all = append(all, b.String())
		}
	}
	return all
}

// Rows returns the agent's decision, position, orders, money, quarantine, archive and engine, as of now.
func Rows(a *Agent, now time.Time) []Row {
	var t table
	t.add("cause", a.Verdict.Cause())
	t.add("to do", a.Verdict.NextStep())
	a.addQuarantine(&t)
	for _, p := range a.Problems {
		t.add("problem", Problem(&p))
	}
	t.add("price sources", a.SourceFaults)
	if a.Verdict.Level != LevelHeld { // or else the cause ends with it
		t.add("warning", a.StrategyWarning)
	}
	t.add("warning", a.SecretWarning)
	a.addDecision(&t, now)
	a.addPosition(&t, now)
	a.addExit(&t, now)
	a.addMoney(&t, now)
	a.addLosses(&t, now)
	if a.Incident != "" && !a.omits(reason.Paused) {
		t.add("paused", "until you run "+a.Command("resume")+" (the ID of this pause is "+a.Incident+")")
	}
	a.addArchive(&t, now)
	if a.Details {
		t.add("engine", a.Engine)
	}
	a.addSpecs(&t)
	return t
}

func (a *Agent) addArchive(t *table, now time.Time) {
	r := a.Archive
	if r == nil {
		return
	}
	lag := "no record is waiting"
	if r.PendingRecords > 0 {
		lag = fmt.Sprintf("records waiting: %d", r.PendingRecords)
	}
	if !r.PendingSince.IsZero() {
		lag += fmt.Sprintf(", the oldest for %d s", max(now.Sub(r.PendingSince.Time), 0)/time.Second)
	}
	t.add("archive", lag)
	if r.Error != "" && !a.omits(reason.NotArchived) {
		t.add("", explain.WithDetail("failing, so nothing is bought", r.Error))
	}
}

// decisionRepeats reports whether the last decision would only tell the cause again. That of a
// pending exit adds why the agent sells, and why it has not sold yet.
func (a *Agent) decisionRepeats() bool {
	return a.Quarantine != nil || len(a.Told) > 0 && !a.Position.ExitPending
}

func (a *Agent) addDecision(t *table, now time.Time) {
	for _, block := range a.Blocks {
		t.add("buys blocked", block)
	}
	if a.Details || !a.decisionRepeats() {
		t.add("last decision", a.Decision)
	}
	t.add("waiting buy", WaitingLong(explain.UnitsOf(a.Market), a.WaitingLong, now))
	if r := a.BuyRequest.At(now); r != nil {
		u := explain.UnitsOf(a.Market)
		t.add("request", Request(u, r), Terms(u, r))
		if !r.Approved {
			t.add("", "Run "+a.Command("approve", r.ID)+", or refuse the buy with "+a.Command("deny", r.ID))
		}
		t.add("", explain.Quotation(r.Reason))
	}
}

// Request returns what a buy waits for, and until when, in whole sentences.
func Request(u explain.Units, r *v1alpha1.BuyRequest) string {
	until := r.Expires.UTC().Format("2 Jan 15:04:05 UTC")
	if r.Approved {
		return "The buy is approved, but the price has moved too far. The agent buys if the price returns before " +
			until + "."
	}
	return u.Question(r.Quantity, r.Price) + " It waits for approval until " + until + "."
}

// Caveat returns the clause that the first line of a status needs if the position is unknown, or "".
func (a *Agent) Caveat() string {
	unknown := a.Position.Quantity == "" || a.Position.Quantity == v1alpha1.QuantityUnknown
	if unknown && !a.UnresolvedOrder.Progresses() {
		return ", and its position is unknown"
	}
	return ""
}

func (a *Agent) addPosition(t *table, now time.Time) {
	p := &a.Position
	u := explain.UnitsOf(a.Market)
	switch p.Quantity {
	case "":
		t.add("position", "unknown: no daemon has reported it yet")
	case v1alpha1.QuantityUnknown:
		text := "unknown: it was " + u.Quantity(p.LastKnownQuantity) + " when last confirmed"
		if a.UnresolvedOrder.Progresses() {
			text = u.Quantity(p.LastKnownQuantity) + ", until the transaction is final"
		}
		t.add("position", text)
	case "0":
		t.add("position", "none")
	default:
		cost := cmp.Or(u.Money(p.Cost), "-")
		t.add("position", fmt.Sprintf("%s, bought at tick %d for %s with the fee",
			u.Quantity(p.Quantity), p.EntryTick, cost))
		t.add("open PnL", OpenResult(u, p))
		t.add("partial sale", ScaleOut(u, a.ScaleOut))
	}
	if p.Remainder != "" {
		t.add("remainder", u.Quantity(p.Remainder)+", "+explain.RemainderNote)
	}
	if m := &a.Mark; m.Price != "" {
		note := u.MarkNote(now.Sub(p.MarkTime.Time).Milliseconds(), p.StopPrice, m.IgnoredBid)
		t.add("price", u.Price(m.Price)+", "+note)
	}
	holds := cmp.Or(p.LastKnownQuantity, p.Quantity, "0") != "0"
	if stop := a.ExchangeStop; stop.Open() {
		t.add("exchange stop", Stop(u, stop, p, a.UnresolvedOrder, now))
	} else if stop != nil && holds && p.Missing == "" {
		t.add("exchange stop", NoStop(stop))
	}
}

func isSlowVenue(p v1alpha1.Problem) bool { return p.Code == string(fault.VenueSlow) }

// addExit adds what stands between the position and its sale.
func (a *Agent) addExit(t *table, now time.Time) {
	p := &a.Position
	u := explain.UnitsOf(a.Market)
	isCause := !a.Details && a.Told.Has(reason.OrderUnresolved) && a.Verdict.Command != ""
	if text := Transaction(a.UnresolvedOrder); text != "" {
		if text != a.Verdict.Text || a.Verdict.Cause() == "" {
			t.add("transaction", text)
		}
	} else if o := a.UnresolvedOrder; o != nil && !isCause {
		rounded := *o
		rounded.Quantity = u.Quantity(o.Quantity)
		if isStop(o, a.ExchangeStop) {
			rounded.Side = "the exchange stop"
		}
		advice := "if that lasts, look it up at the exchange, then run " + a.Command("resolve", o.ID)
		switch {
		case a.AnotherAccount:
			advice = "the agent reads its status again once the right API key is back"
		case a.Told.Has(fault.VenueSlow), slices.ContainsFunc(a.Problems, isSlowVenue):
			advice = "the exchange is slow, and the agent keeps asking for the status"
		}
		t.add("unresolved", rounded.Describe(now), advice)
	}
	if !a.omits(reason.CoinsMissing) {
		t.add("unguarded", Unguarded(u, p))
	}
	if p.ExitPending && !a.UnresolvedOrder.Progresses() && !a.omits(fault.ExitPending) {
		t.add("exit pending", "the agent keeps trying until the position is sold")
	}
}

func (a *Agent) addMoney(t *table, now time.Time) {
	p := &a.Position
	u := explain.UnitsOf(a.Market)
	if p.RealizedPnL != "" {
		t.add("realized PnL", u.PnL(p.RealizedPnL)+", after all costs"+u.Burned(p.Burned))
	}
	if p.Quantity == v1alpha1.QuantityUnknown { // and so is all that includes its value
		p = &v1alpha1.PositionReport{}
		t.add("equity", v1alpha1.QuantityUnknown)
	}
	t.add("PnL today", u.PnL(p.PnLToday)+explain.Share(p.PnLToday, a.Capital))
	if equity := Equity(a.Capital, p); equity != "" {
		t.add("equity", explain.WithDetail(u.Money(equity), OldPrice(p, now)))
	}
	t.add("capital", u.Money(a.Capital))
}

func (a *Agent) addLosses(t *table, now time.Time) {
	u := explain.UnitsOf(a.Market)
	text := DescribeLosses(u, a.Losses, now.UTC(), a.Command("flatten"))
	if a.omits(reason.MaxDailyLoss) {
		text.Day = ""
	} else if a.omits(reason.MaxTotalLoss) {
		text.Total = ""
	}
	t.add("loss limits", text.Lines()...)
	if text.Unknown == "" && a.Losses.Reserved != "0" && a.Position.StopPrice != "" {
		t.add("", u.Gap(a.Position.Value))
	}
	if !a.brief() {
		t.add("warning", a.LimitWarning)
	}
}

// Equity returns the capital plus the PnL, less what was burned, or "" if that is unknown. It is the
// inverse of core.State.PnL.
func Equity(capitalText string, p *v1alpha1.PositionReport) string {
	capital, errCapital := fixed.Parse(capitalText)
	pnl, errPnL := fixed.Parse(p.PnL)
	burned, errBurned := fixed.Parse(cmp.Or(p.Burned, "0"))
	beforeBurns, errSum := capital.Add(pnl)
	rest, errRest := beforeBurns.Sub(burned)
	if cmp.Or(errCapital, errPnL, errBurned, errSum, errRest) != nil {
		return ""
	}
	return rest.String()
}

// Stop describes the open exchange stop of a position, and when the exchange last confirmed it.
// unresolved is the order whose status is unknown, or nil.
func Stop(
	u explain.Units, stop *v1alpha1.ExchangeStopReport, p *v1alpha1.PositionReport,
	unresolved *v1alpha1.UnresolvedOrder, now time.Time,
) string {
	state := string(stop.State)
	switch {
	case stop.State == v1alpha1.ExchangeStopSelling:
		return fmt.Sprintf("Changed into a sell order: sells %s at %s or more, order %s",
			u.Quantity(stop.Quantity), u.Price(stop.Trigger), stop.OrderID)
	case isStop(unresolved, stop):
		state = "Unconfirmed"
	case stop.State == v1alpha1.ExchangeStopWorking:
		state = "In place"
	case stop.State == v1alpha1.ExchangeStopPendingNew:
		state = "Being placed"
	case stop.State == v1alpha1.ExchangeStopPendingCancel:
		state = "Being cancelled, but may still be active"
	}
	text := fmt.Sprintf("%s: sells %s if the price falls to %s, order %s",
		state, u.Quantity(stop.Quantity), u.Price(stop.Trigger), stop.OrderID)
	if at := p.StopConfirmTime.Time; !at.IsZero() {
		text += fmt.Sprintf("; confirmed %d s ago", max(now.Sub(at), 0)/time.Second)
	}
	return text
}

// isStop reports whether the unresolved order is the exchange stop. Either may be nil.
func isStop(order *v1alpha1.UnresolvedOrder, stop *v1alpha1.ExchangeStopReport) bool {
	return order != nil && stop.Open() && stop.OrderID == order.ID
}

// NoStop describes a position that has no stop order at the exchange.
func NoStop(stop *v1alpha1.ExchangeStopReport) string {
	if stop.Skipped {
		return "none is placed, so nothing sells while taud is down; the loss limits cover the whole position"
	}
	return "none: nothing guards the position while taud is down"
}
