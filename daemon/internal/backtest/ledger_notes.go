package backtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// Limit is a reason why a run on a ledger can't repeat a trade, even with the agent's own manifest.
type Limit string

// The limits that apply at certain ticks.
const (
	Edited         Limit = "Edited"
	OtherRelease   Limit = "OtherRelease"
	BacktestLedger Limit = "BacktestLedger"
	OtherSpecs     Limit = "OtherSpecs"
	OtherSignal    Limit = "OtherSignal"
	ManualChange   Limit = "ManualChange"
	CutShort       Limit = "CutShort"
)

// limitNotes has the note of each Limit, in the order of printing. That of an edit and that of a signal have figures.
var limitNotes = []struct {
	limit Limit
	text  string
}{
	{Edited, ""},
	{OtherRelease, "another release of taud has written records of this period, and it may have decided otherwise"},
	{BacktestLedger, "a backtest has written this ledger, and has filled its orders at prices that the ledger lacks"},
	{OtherSpecs, "the position at the start was bought under other specs, so this run sells it, as an edit would"},
	{OtherSignal, ""},
	{ManualChange, "write-offs, manual sales, orders that you resolved, and restores are not repeated"},
	{CutShort, "the agent's process ended just before an order, which this run has placed"},
}

// listed is the most edits or ticks that a note lists. The JSON has the limit of every difference.
const listed = 20

// notes returns what the run could not repeat, as far as it applies to this ledger.
func (r *rerun) notes(differences []Difference) []string {
	all := []string{}
	for _, n := range limitNotes {
		text := n.text
		switch {
		case n.limit == Edited:
			text = r.findings.editNote()
		case n.limit == OtherSignal:
			text = r.signals.note()
		case !r.findings.wasHit(n.limit):
			text = ""
		}
		if text != "" {
			all = append(all, text+tradesOf(n.limit, differences))
		}
	}
	return slices.Concat(all, r.signals.warmUpNotes(), r.generalNotes())
}

// tradesOf returns a sentence that names the trades to which a limit has applied, or "".
func tradesOf(limit Limit, differences []Difference) string {
	var ticks []string
	for i := range differences {
		if d := &differences[i]; d.Limit == limit {
			ticks = append(ticks, strconv.FormatUint(d.Tick(), 10))
		}
	}
	switch len(ticks) {
	case 0:
		return ""
	case 1:
		return ". That applies to the trade of tick " + ticks[0]
	}
	return ". That applies to the trades of ticks " + firstOf(ticks, ", ")
}

func firstOf(items []string, separator string) string {
	text := strings.Join(items[:min(len(items), listed)], separator)
	if more := len(items) - listed; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

func (f *findings) editNote() string {
	if len(f.edits) == 0 {
		return ""
	}
	return "one manifest covers the whole period, although " + firstOf(f.edits, ", and ") +
		". To compare only the time after an edit, add --from"
}

func (s *recordedSignals) note() string {
	if s.asked == nil {
		return ""
	}
	return fmt.Sprintf("the strategy was asked again, and %s of its %s responses differ from the recorded ones",
		explain.Count(s.different), explain.Count(s.compared))
}

func (s *recordedSignals) warmUpNotes() (all []string) {
	if s.lacking > 0 {
		all = append(all, fmt.Sprintf("the ledger has only a digest of %s with which the strategy warmed up, so the "+
			"first signals may differ. Fetch them with taud download, and add a second --data FILE",
			counted(s.lacking, "candle")))
	}
	if s.altered > 0 {
		all = append(all, "the warm-up candles of this run do not have the digest in the ledger, so the first "+
			"signals may differ. Use the candles of the exchange that strategy.candles names")
	} else if s.verified > 0 && len(s.o.Data.Candles) > 0 {
		all = append(all, "the warm-up candles of this run have the digest in the ledger")
	}
	return all
}

// generalNotes returns the limits that apply to the whole period.
func (r *rerun) generalNotes() (all []string) {
	add := func(applies bool, text string) {
		if applies {
			all = append(all, text)
		}
	}
	f := &r.findings
	p := &r.config.Params
	live := r.boot.Mode == string(config.ModeLive)
	mayDiffer := f.everChanged || live || r.signals.asked != nil
	add(r.o.Data.ledger.pruned, "earlier records were pruned, so the period begins at "+second(r.o.Data.Rows[0].MS))
	add(r.first > r.o.Data.seqs[r.o.Data.LeadIn], "the period begins later than asked, at "+
		second(r.accounts.data.FirstMS)+", because an order's status was unknown until then, as it is after a crash. "+
		"To include a trade that ended meanwhile, give an earlier --from")
	add(f.heldAtStart, "the period begins with the position that the agent held then")
	add(f.otherSources, "the ledger has another number of price sources than the manifest, so the recorded quorum "+
		"and ages of prices apply")
	add(f.otherInterval, "the ticks are the recorded ones, although the manifest has another tick.interval")
	add(r.signals.asked == nil && p.Strategy.Kind != "" && p.Strategy.Kind != core.Inbox,
		"the recorded signals stand in for the strategy, so they can't react to another position or to an edit of "+
			"its code. To ask the strategy again, add --candle-by-candle")
	add(mayDiffer && p.Strategy.Kind == core.Inbox, "the recorded proposals can't react to another position")
	add(r.signals.asked != nil && len(r.o.Data.Series) > 0,
		"the ledger lacks the candles of strategy.series, so those of your files can't be checked")
	add(mayDiffer && r.config.Tick.StopCheck > 0 && r.config.Tick.StopCheck < r.config.Tick.Interval,
		"between two ticks, the ledger has prices only where the agent sold, and every few minutes while it held a "+
			"position. So a stop that the agent did not have may sell late, or miss a short dip")
	add(live, "this run fills each order in full at the recorded price, with the manifest's fees and slippage")
	add(mayDiffer && p.Approval.Required(), "nobody approves a buy that the agent did not ask you about")
	return all
}
