package ledgercmd

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// printStatement prints what an investor needs to know: the terms of each period, the result, and what
// the owner has stated.
func printStatement(p *terminal.Printer, u explain.Units, m *audit.Report) {
	// The ledger's owner has chosen the names in these rows, and must not be able to add a line.
	row := func(label, format string, args ...any) {
		p.Linef("%-9s %s", label, terminal.Line(fmt.Sprintf(format, args...)))
	}
	for i := range m.Periods {
		printPeriod(row, &m.Periods[i])
	}
	unchecked, covered := coverage(m)
	row("trades", "%d closed%s", m.Trades, covered)
	row("result", "%s realized, after fees and before burns%s", u.PnL(m.Realized), unchecked)
	row("fees", "%s, including gas%s", u.Money(m.Fees), covered)
	row("burned", "%s%s", u.Money(m.Burned), unchecked)
	row("worst day", "%s%s", describeWorstDay(u, m.WorstDay), covered)
	row("open loss", "%s%s", describeOpenLoss(u, m.WorstOpenLoss), covered)
	if m.Unwatched != nil {
		row("unwatched", "%s%s", describeUnwatched(m.Unwatched), covered)
	}
	if m.Quarantines.Count > 0 {
		row("incidents", "%s%s", describeQuarantines(&m.Quarantines), covered)
	}
	row("position", "%s", describePosition(u, m.Position))
	if m.OpenOrder != "" {
		row("order", "the ledger ends before the result of a %s order", m.OpenOrder)
	}
	for _, at := range m.DrawdownReleases {
		row("released", "%s: the agent had reached its drawdown limit, and the owner let it go on", record(at))
	}
	for _, e := range m.Exceeded {
		row("exceeded", "%s: a loss of %s exceeds %s of %s, because %s",
			record(e.Moment), u.Money(e.Lost), e.Setting, u.Money(e.Amount), strings.Join(e.Conditions, ", and "))
	}
	for i := range m.Statements {
		label := "stated"
		if isUnusualFill(m.Statements[i]) {
			label = "unusual"
		}
		row(label, "%s: %s", record(m.Statements[i].Moment), describeStatement(u, &m.Statements[i]))
	}
	for _, at := range m.Downgrades {
		text := "the agent was rolled back to an earlier release"
		if slices.Contains(m.UnusualDowngrades, at) {
			text = "the logic version is lower than in the records before, and lower than after a rollback"
		}
		row("version", "%s: %s", record(at), text)
	}
	for _, version := range m.UnreleasedVersions {
		row("version", "no release has logic version %d", version)
	}
}

// printPeriod prints the terms of a period, and then its files in the format of sha256sum.
func printPeriod(row func(label, format string, args ...any), t *audit.TermsPeriod) {
	row("terms", "records %d to %d, %s to %s: %s",
		t.First, t.Last, minute(t.FirstMS), minute(t.LastMS), describeAgent(&t.Terms))
	if t.Venue != "backtest" {
		row("", "%s", describeSources(&t.Terms))
	}
	for _, line := range describeTerms(&t.Terms) {
		row("", "%s", line)
	}
	for _, rule := range t.Rules {
		if rules.IsFile(rule.Name) {
			row("", "%s  %s", rule.SHA256, rule.Name)
		}
	}
	for _, spec := range t.CustomSpecs {
		row("", "%s  %s", spec.SHA256, spec.Name)
	}
	first := record(audit.Moment{Seq: t.First, MS: t.FirstMS})
	if len(t.Looser) > 0 {
		row("looser", "than before, from %s: %s", first, strings.Join(t.Looser, ", "))
	}
	switch {
	case t.PositionOpen:
		row("edited", "%s: the owner changed the price sources while a position was open", first)
	case t.SourcesEdited:
		row("edited", "%s: the owner changed the price sources while no position was open", first)
	}
}

func describeSources(t *audit.Terms) string {
	limits := fmt.Sprintf("; a quorum of %d within %s, at most %s old", t.Quorum, explain.Percent(t.ToleranceBps),
		time.Duration(t.MaxPriceAgeMS)*time.Millisecond)
	if len(t.Sources) == 0 {
		return "unknown price sources, because releases before 0.7.0 did not record their names" + limits
	}
	var each []string
	for _, s := range t.Sources {
		text := quoted(s.Kind)
		if s.Feed != "" {
			text += " " + quoted(s.Feed)
		}
		switch {
		case s.Host != "":
			text += " at " + quoted(s.Host)
		case s.IsReal():
			text += " at a URL in a Secret"
		}
		each = append(each, quoted(s.Name)+" ("+text+")")
	}
	return "prices from " + strings.Join(each, ", ") + limits
}

func describeAgent(t *audit.Terms) string {
	agent := strings.Join([]string{quoted(t.Name), t.Mode, cmp.Or(t.Market, "no named market")}, ", ")
	if t.Venue != "" {
		agent += " (" + quoted(t.Venue) + ")"
	}
	if t.SimulatedPrices {
		agent += ", simulated prices"
	}
	return agent
}

// describeTerms returns one line each for the size, the limits, the exits and the rules.
func describeTerms(t *audit.Terms) []string {
	u := explain.UnitsOf(t.Market)
	size := u.Quantity(t.TradeQty)
	if t.TradeShareBps > 0 {
		size = explain.Percent(t.TradeShareBps) + " of equity"
	}
	limits := "no loss limits"
	if t.PerDay != "" {
		limits = fmt.Sprintf("loss limits of %s a day and %s in total", u.Money(t.PerDay), u.Money(t.Total))
	}
	if t.DrawdownBps > 0 {
		limits += ", drawdown limit " + explain.Percent(t.DrawdownBps)
	}
	slippage := fmt.Sprintf("slippage %s, or %s in a forced sale",
		explain.Percent(t.SlippageBps), explain.Percent(t.EmergencyBps))
	return []string{
		"capital " + u.Money(t.Capital) + ", buys of up to " + size,
		limits,
		describeStops(t) + "; " + slippage,
		describeRules(t),
	}
}

func describeRules(t *audit.Terms) string {
	text := "no rules"
	if len(t.Rules) > 0 {
		text = "rules " + names(t.Rules)
	}
	if len(t.CustomSpecs) > 0 {
		return text + "; custom specs " + names(t.CustomSpecs)
	}
	return text + "; bundled specs"
}

func describeStops(t *audit.Terms) string {
	text := "no stop-loss"
	if t.StopLossBps > 0 {
		text = "stop-loss " + explain.Percent(t.StopLossBps)
	}
	if t.TrailingBps > 0 {
		text += ", trailing stop " + explain.Percent(t.TrailingBps)
		if t.TrailingStartBps > 0 {
			text += " from a gain of " + explain.Percent(t.TrailingStartBps)
		}
	}
	if t.ExchangeStop {
		text += ", with a stop order at the exchange"
	}
	return text
}

var plainWord = regexp.MustCompile(`^[\w./-]{1,127}(:\d+)?$`)

// quoted returns a text of the owner's choice in a form that can't be taken for other terms.
func quoted(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return fmt.Sprintf("%.160q", text)
}

func names(all []audit.Digest) string {
	var each []string
	for _, d := range all {
		each = append(each, quoted(d.Name))
	}
	return strings.Join(each, ", ")
}

// coverage returns two clauses to append if the audit has not seen every trade. The first is for a figure
// that includes stated balances, and the second for one that leaves the unseen trades out.
func coverage(m *audit.Report) (unchecked, covered string) {
	if len(m.Trusted) == 0 {
		return "", ""
	}
	var ranges []string
	first := m.Periods[0].First
	for i := range m.Periods {
		last := m.Periods[i].Last
		if i+1 < len(m.Periods) && m.Periods[i+1].First == last+1 {
			continue
		}
		ranges = append(ranges, fmt.Sprintf("%d to %d", first, last))
		if i+1 < len(m.Periods) {
			first = m.Periods[i+1].First
		}
	}
	return " (includes the unchecked balances of " + record(m.Trusted[len(m.Trusted)-1]) + ")",
		" (only in records " + strings.Join(ranges, ", ") + ")"
}

func describeWorstDay(u explain.Units, w *audit.WorstDay) string {
	if w == nil {
		return "no realized loss"
	}
	limit := "without a daily limit"
	if w.Limit != "" {
		limit = "against a limit of " + u.Money(w.Limit)
	}
	return fmt.Sprintf("%s lost in the 24 hours up to %s, %s", u.Money(w.Lost), minute(w.MS), limit)
}

func describeOpenLoss(u explain.Units, l *audit.OpenLoss) string {
	if l == nil {
		return "none at a recorded price"
	}
	return fmt.Sprintf("%s at worst, at a price of %s in %s", u.Money(l.Lost), u.Price(l.Price), record(l.Moment))
}

func describeUnwatched(w *audit.Unwatched) string {
	var parts []string
	if w.TotalMS > 0 {
		parts = append(parts, fmt.Sprintf("%s at the longest, from %s to %s",
			length(w.Longest.MS()), minute(w.Longest.FromMS), minute(w.Longest.ToMS)))
	}
	switch {
	case length(w.TotalMS) != length(w.Longest.MS()):
		parts = append(parts, fmt.Sprintf("%s in all, at several times between %s and %s",
			length(w.TotalMS), minute(w.Within.FromMS), minute(w.Within.ToMS)))
	case w.TotalMS > 0:
		parts = append(parts, length(w.TotalMS)+" in all")
	}
	if w.UnknownMS > 0 {
		parts = append(parts, "unknown for "+length(w.UnknownMS)+
			", because releases before 0.7.0 recorded no prices between their ticks")
	}
	return cmp.Or(strings.Join(parts, "; "), "never, as far as the records show")
}

func describeQuarantines(q *audit.Quarantines) string {
	var each []string
	for _, reason := range slices.Sorted(maps.Keys(q.Reasons)) {
		each = append(each, fmt.Sprintf("%d %s", q.Reasons[reason], quoted(reason)))
	}
	text := fmt.Sprintf("%d quarantines", q.Count)
	if q.Count == 1 {
		text = "1 quarantine"
	}
	text += " (" + strings.Join(each, ", ") + ")"
	if q.Active {
		text += ", and the agent is still quarantined"
	}
	return text
}

func describePosition(u explain.Units, held *audit.Position) string {
	if held == nil {
		return "none"
	}
	text := fmt.Sprintf("%s that cost %s", u.Quantity(held.Qty), u.Money(held.Cost))
	if held.Unguarded {
		text += ", kept past its stop price or during a halt"
	}
	if held.LastPrice == nil {
		return text + "; its value is unknown, because the audited records have no price"
	}
	return fmt.Sprintf("%s; %s unrealized at the last recorded price, %s",
		text, u.PnL(held.Unrealized), describePrice(u, held.LastPrice))
}

func describeStatement(u explain.Units, s *audit.Statement) string {
	amount := u.Quantity(s.Qty) + " at " + u.Price(s.Price)
	var text string
	switch s.Kind {
	case audit.OpeningBalances:
		return "the owner set new balances, as after a lost ledger"
	case audit.WriteOff:
		text = "the owner wrote off " + amount
	case audit.ManualSale:
		text = "the owner sold " + amount + " manually"
	case audit.UnusualFill:
		text = fmt.Sprintf("a %s order is said to have filled %s, far better than the market", s.Side, amount)
	case audit.ManualResolution:
		text = fmt.Sprintf("the owner resolved a %s order manually, with %s", s.Side, amount)
		if s.Qty == "" {
			text = fmt.Sprintf("the owner resolved a %s order manually, without a fill", s.Side)
		}
	}
	before := "no price was recorded before it"
	if s.Before != nil {
		before = "the recorded price before was " + describePrice(u, s.Before)
	}
	after := "no price was recorded after it"
	if s.After != nil {
		after = "the next was " + describePrice(u, s.After)
	}
	return fmt.Sprintf("%s; %s, and %s", text, before, after)
}

func describePrice(u explain.Units, p *audit.Price) string {
	return u.Price(p.Price) + " (" + minute(p.MS) + ")"
}

func record(at audit.Moment) string { return fmt.Sprintf("record %d of %s", at.Seq, minute(at.MS)) }

func length(ms int64) string { return wholeSeconds(time.Duration(ms) * time.Millisecond).String() }

func minute(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04 UTC") }
