package trades

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// List is the trades of a ledger. It is also the body of /trades on the status port.
type List struct {
	// Name and Mode are those of the newest boot record. Mode is paper, live, demo, testnet or
	// backtest.
	Name string `json:"name"`
	Mode string `json:"mode"`
	// Base and Quote are the currencies of quantities and of all other amounts; empty if the newest
	// boot record does not name them.
	Base  string  `json:"base"`
	Quote string  `json:"quote"`
	Rows  []Trade `json:"trades"`
	// Period is zero unless the list covers only a part of the ledger: see period.go.
	Period records.Period `json:"period,omitzero"`
	// Held is that of the newest books. RealizedPnL and Burned are what the books gained in the period.
	Held        fixed.Value `json:"held"`
	RealizedPnL fixed.Value `json:"realized_pnl"`
	Burned      fixed.Value `json:"burned"`
	// Fees and Gas are those of the period's records. Fees include those taken in coins.
	Fees fixed.Value `json:"fees"`
	Gas  fixed.Value `json:"gas"`
	// Behind is true if the newest books may not have been read, so that the sums are unknown.
	Behind bool `json:"behind,omitempty"`
	// Warnings describe what is missing from the list of trades.
	Warnings []string `json:"warnings,omitempty"`
}

// List returns the trades so far.
func (r *Reader) List() *List {
	boot := cmp.Or(r.boot, &core.Boot{})
	l := &List{
		Name:        boot.Name,
		Mode:        modeOf(boot),
		Rows:        r.Rows(),
		Held:        r.State.Position.Qty,
		RealizedPnL: r.State.RealizedPnL - r.opening.realized,
		Burned:      r.State.Burned - r.opening.burned,
		Fees:        r.totals.Fees,
		Gas:         r.totals.Gas,
		Behind:      !r.Current(),
	}
	l.Base, l.Quote, _ = strings.Cut(boot.Symbol, "/")
	if r.dropped > 0 {
		l.Warnings = append(l.Warnings, fmt.Sprintf("%d older rows are not shown; taud trades lists all", r.dropped))
	}
	advice := ". With an archive, fetch all records (see taud ledger fetch --help) and run taud trades FOLDER"
	if r.Skipped != "" {
		advice = ""
	}
	for i := range l.Rows {
		if row := &l.Rows[i]; row.Status == Missing {
			until := time.UnixMilli(row.ExitMS).UTC().Format(time.DateTime)
			l.Warnings = append(l.Warnings, "the history is incomplete until "+until+" UTC: "+row.Note+advice)
		}
	}
	if warning := unwatchedWarning(l.Rows); warning != "" {
		l.Warnings = append(l.Warnings, warning)
	}
	if r.gap != "" {
		l.Warnings = append(l.Warnings, "the history is incomplete at its end: "+r.gap)
	}
	if open := r.State.Open; open != nil && (open.Trigger == 0 || open.IsSale() || open.Ambiguous) {
		l.Warnings = append(l.Warnings, fmt.Sprintf("a %s has no final status yet, so it may have more fills",
			open.Side))
	}
	return l
}

// ShowOpenResult gives the open trade, if there is one, its result at the latest mark, in words. Only a
// running daemon knows that.
func (l *List) ShowOpenResult(text string) {
	if n := len(l.Rows); n > 0 && l.Rows[n-1].Status == Open {
		l.Rows[n-1].unrealized = text
	}
}

// Title returns the agent's name and mode, and its market if that is known.
func (l *List) Title() string {
	title := cmp.Or(l.Name, "unknown agent") + ", " + cmp.Or(l.Mode, "unknown mode")
	if l.Quote != "" {
		title += ", " + l.Base + "/" + l.Quote
	}
	return title
}

func modeOf(b *core.Boot) string {
	switch {
	case b.BootID == BacktestBootID:
		return "backtest"
	case slices.Contains(strings.Fields(b.Market), "testnet"):
		return "testnet"
	case slices.Contains(strings.Fields(b.Market), "demo"):
		return "demo"
	}
	return b.Mode
}
