package backtest_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/backtest"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// TestReportShowsEveryPartAndEscapesText also executes each optional part of the template,
// because the compiler does not check its field names.
func TestReportShowsEveryPartAndEscapesText(t *testing.T) {
	s, err := backtest.Run(t.Context(), backtest.Options{
		Config:  handConfig(t),
		Data:    readFile(t, "testdata/trades.csv"),
		Dir:     t.TempDir(),
		Version: "test",
		Specs:   bundled(t),
	})
	if err != nil {
		t.Fatal(err)
	}
	const markup = "<img src=x>"
	s.Ended = markup
	s.Notes = []string{markup}
	s.Strategy = &backtest.StrategyStats{Requests: 3, Missing: 1, Why: markup}
	s.Data.Notes = []string{markup}
	s.MissedEntries = []backtest.MissedEntries{{Reason: markup, Setting: markup, Buys: 2, Signals: 7}}
	s.Rules = []trades.RuleEffect{
		{Name: markup, Exit: true, BlockedBuys: 8, Sales: 9, Activations: 3, ActiveMS: 60_000},
	}
	s.Rejections = []backtest.Rejections{{Reason: markup, Setting: "a is 1", Buys: 3, Sells: 1}}
	s.Releases = 2
	s.RejectedOrders = 4
	s.OpenQty = val("1.5")
	s.Burned = val("0.25")
	s.Quarantines = []backtest.Quarantines{{Reason: "OracleStale", Incidents: 5, Ticks: 6}}
	s.Trades[0].Reason = markup
	s.Trades[0].EntryWhy = markup
	s.Trades[0].Forced = true
	s.Trades[0].Burned = s.Burned

	var page strings.Builder
	if err := backtest.Report(&page, markup, s); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(page.String(), markup) {
		t.Errorf("expected %s to be escaped, found it in the page", markup)
	}
	if strings.Contains(page.String(), "strategy at exit") {
		t.Error("expected no column for the reasons that the strategy never gave, found one")
	}
	if strings.Contains(page.String(), "unsafe-") {
		t.Error("expected a policy of hashes, found one that allows unsafe sources")
	}
	for _, want := range []string{
		"<h1>&lt;img src=x&gt;: backtest", "Ended early", "1.5 still open, 4 orders rejected",
		"5 because too few price sources agreed (6 ticks)",
		"2 quarantines", "3 requests, 1 without a response", "forced</span>", "<td>0.25",
		s.Ledger.Head, "strategy at entry",
		"<dt>Sharpe</dt><dd class=\"\">n/a<small>less than a day of data", "<dt>economics.capital</dt>", "<td>7</td>",
		"&lt;img src=x&gt;</td><td>8</td><td>9</td><td>3</td><td>1m</td>",
		"3 buys and 1 sell, because &lt;img src=x&gt;; a is 1",
		"Copyright (c) 2022 Leon Sorokin",
	} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("expected %q in the page, found none", want)
		}
	}
}
