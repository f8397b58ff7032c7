package ledgercmd

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func TestAuditWarnsOfLateRecords(t *testing.T) {
	for want, delay := range map[string]archive.Arrivals{
		"The audit passed: ":              {Order: 10 * time.Second, Record: 2 * time.Minute},
		"warning: an order arrived 13s":   {Order: 13 * time.Second, Record: time.Hour},
		"warning: a record arrived 3m0s ": {Record: 3 * time.Minute},
	} {
		var v verdict
		v.addArchive(&archive.Audited{Arrivals: delay})
		var got strings.Builder
		err := v.print(terminal.NewPrinter(&got), "one history")
		if err != nil || !strings.Contains(got.String(), want) {
			t.Errorf("%v: expected %q, found %q, %v", delay, want, &got, err)
		}
	}
}

func TestFiguresOfAPrunedLedgerSayWhatTheyCover(t *testing.T) {
	r := replay.Result{Records: 30, Pruned: 80, Passed: 10, Money: audit.Report{
		Periods:  []audit.TermsPeriod{{First: 0, Last: 4}, {First: 5, Last: 9}, {First: 100, Last: 119}},
		Trusted:  []audit.Moment{{Seq: 100, MS: 60_000}},
		Realized: "5", Fees: "1", Burned: "0",
	}}
	r.Gaps = []replay.Gap{{First: 10, Last: 99}}
	var got strings.Builder
	p := terminal.NewPrinter(&got)
	printReplayed(p, &r, replayedTheSame)
	v := verdictOn(&r)
	_ = v.print(p, "it adds up")
	for _, want := range []string{
		"records 10 to 99 were neither audited nor replayed",
		"before burns (includes the unchecked balances of record 100 of 1970-01-01 00:01 UTC)\n",
		"worst day no realized loss (only in records 0 to 9, 100 to 119)\n",
		"warning: the balances after the pruned records could not be checked. " +
			"It adds up, but the decisions of 90 records were not replayed.",
	} {
		if !strings.Contains(got.String(), want) {
			t.Errorf("expected %q, found\n%s", want, &got)
		}
	}
}

func TestUnusualFillIsNotCalledTheOwnersStatement(t *testing.T) {
	r := replay.Result{Money: audit.Report{
		Periods: []audit.TermsPeriod{{First: 0, Last: 9}},
		Statements: []audit.Statement{
			{Moment: audit.Moment{Seq: 7}, Kind: audit.UnusualFill, Side: "sell", Qty: "1", Price: "110"},
		},
	}}
	var got strings.Builder
	p := terminal.NewPrinter(&got)
	printReplayed(p, &r, replayedTheSame)
	v := verdictOn(&r)
	_ = v.print(p, "it adds up")
	for _, want := range []string{
		"\nunusual   record 7 of 1970-01-01 00:00 UTC: a sell order",
		"with a warning: a fill is far better than the recorded prices. It adds up",
	} {
		if !strings.Contains(got.String(), want) {
			t.Errorf("expected %q, found\n%s", want, &got)
		}
	}
}

func TestLastLineNamesWhatLimitsTheResult(t *testing.T) {
	live := audit.TermsPeriod{Terms: audit.Terms{Mode: "live"}}
	edited := live
	edited.SourcesEdited = true
	editedWhileOpen := edited
	editedWhileOpen.PositionOpen = true
	gaps := func(longestMS, hourMS int64) audit.Report {
		return audit.Report{
			Unwatched: &audit.Unwatched{Longest: audit.Span{ToMS: longestMS}, WorstHourMS: hourMS, TotalMS: 900_000},
		}
	}
	const passed = "The audit passed: it adds up, and every decision replays."
	const warning = "The audit passed with a warning: "
	const meaning = ", with neither a current price nor a resting stop order"
	const rest = ". It adds up, and every decision replays."
	for _, c := range []struct {
		name   string
		period audit.TermsPeriod
		money  audit.Report
		want   string
	}{
		{"nothing", live, audit.Report{}, passed},
		{"paper", audit.TermsPeriod{Terms: audit.Terms{Mode: "paper"}}, audit.Report{},
			passed + " These are paper trades, without real money."},
		{"short gaps far apart", live, gaps(299_999, 299_999), passed},
		{"short gaps in a row", live, gaps(100_000, 300_000),
			warning + "a position was unwatched for 5m0s within one hour" + meaning + rest},
		{"a long gap", live, gaps(300_000, 300_000), warning + "a position was unwatched for 5m0s" + meaning + rest},
		{"an open position", live, audit.Report{Position: &audit.Position{}},
			passed + " The records end at 1970-01-01 00:00 UTC with an open position."},
		{"an older release", live, audit.Report{Unwatched: &audit.Unwatched{UnknownMS: 300_000}},
			passed + " Whether its positions were always watched is unknown."},
		{"a release", live, audit.Report{DrawdownReleases: []audit.Moment{{}}},
			warning + "the owner released the drawdown limit" + rest},
		{"an edit while flat", edited, audit.Report{}, passed},
		{"an edit with a position", editedWhileOpen, audit.Report{},
			warning + "the price sources were edited while a position was open" + rest},
	} {
		c.money.Periods = []audit.TermsPeriod{c.period}
		v := verdictOn(&replay.Result{Money: c.money})
		var got strings.Builder
		if err := v.print(terminal.NewPrinter(&got), "it adds up"); err != nil || got.String() != c.want+"\n" {
			t.Errorf("%s: want %q, got %q and %v", c.name, c.want, &got, err)
		}
	}
}

func TestSilentArchiveWarnsOnlyWithAPosition(t *testing.T) {
	for _, c := range []struct {
		held    *audit.Position
		silence time.Duration
		want    int
	}{
		{nil, time.Hour, 0},
		{&audit.Position{NextRecordWithin: 4 * time.Minute}, 299 * time.Second, 0},
		{&audit.Position{NextRecordWithin: 4 * time.Minute}, 300 * time.Second, 1},
		{&audit.Position{NextRecordWithin: 24 * time.Hour}, time.Hour, 0},
	} {
		var v verdict
		if v.addSilence(c.held, c.silence); len(v.Warnings) != c.want {
			t.Errorf("%+v after %v: want %d warnings, got %q", c.held, c.silence, c.want, v.Warnings)
		}
	}
}

func TestStatementDatesTheUnwatchedTimeAndNamesTheSources(t *testing.T) {
	const hour = 3_600_000
	terms := audit.Terms{Quorum: 2, ToleranceBps: 50, MaxPriceAgeMS: 60_000, Sources: []audit.Source{
		{Name: "kraken", Kind: "http", Host: "127.0.0.1:8000"},
		{Name: "a (exchange), b", Kind: "chainlink", Feed: "0xAB"},
		{Name: "old", Kind: "replay", Feed: "sp500-daily"},
	}}
	r := replay.Result{Money: audit.Report{
		Periods: []audit.TermsPeriod{{}, {First: 5, FirstMS: hour, Terms: terms, SourcesEdited: true}},
		Trades:  6,
		Unwatched: &audit.Unwatched{
			Longest: audit.Span{FromMS: 2 * hour, ToMS: 3 * hour},
			Within:  audit.Span{FromMS: hour, ToMS: 4 * hour}, TotalMS: hour + 1000, UnknownMS: 60_000,
		},
		WorstOpenLoss:    &audit.OpenLoss{Moment: audit.Moment{Seq: 7, MS: hour}, Lost: "274", Price: "1400"},
		DrawdownReleases: []audit.Moment{{Seq: 8, MS: hour}},
	}}
	var got strings.Builder
	printReplayed(terminal.NewPrinter(&got), &r, replayedTheSame)
	for _, want := range []string{
		"unknown price sources, because",
		`prices from kraken (http at 127.0.0.1:8000), "a (exchange), b" (chainlink 0xAB at a URL in a Secret), ` +
			"old (replay sp500-daily); a quorum of 2 within 0.5 %, at most 1m0s old\n",
		"edited    record 5 of 1970-01-01 01:00 UTC: the owner changed the price sources while no position was open\n",
		"trades    6 closed\n",
		"open loss 274 at worst, at a price of 1,400 in record 7 of 1970-01-01 01:00 UTC\n",
		"unwatched 1h0m0s at the longest, from 1970-01-01 02:00 UTC to 1970-01-01 03:00 UTC; " +
			"1h0m1s in all, at several times between 1970-01-01 01:00 UTC and 1970-01-01 04:00 UTC; unknown for 1m0s,",
		"released  record 8 of 1970-01-01 01:00 UTC: the agent had reached its drawdown limit",
	} {
		if !strings.Contains(got.String(), want) {
			t.Errorf("want %q, got\n%s", want, &got)
		}
	}
}

func TestLedgerMustBelongToItsURL(t *testing.T) {
	live := audit.Terms{Name: "btc", Mode: "live", Market: "BTC/USD"}
	for _, c := range []struct {
		path  string
		first audit.Terms
		fits  bool
	}{
		{"btc/live-BTC-USD", live, true},
		{"btc/live-BTC-USD/", live, true},
		{"wbtc/live-BTC-USD", live, false},
		{"btc/live-BTC-USDT", live, false},
		{"btc/live-BTC-USD/more", live, false},
		{"btc/live-BTC-USD", audit.Terms{Name: "btc", Mode: "paper", Market: "BTC/USD"}, false},
		{"btc/live-BTC-USD", audit.Terms{Name: "btc", Mode: "live-demo", Market: "BTC/USD"}, false},
		{"btc/live-BTC-USD", audit.Terms{Name: "team/btc", Mode: "live", Market: "BTC/USD"}, true},
		{"btc/live-BTC-USD", audit.Terms{Name: "btc/eth", Mode: "live", Market: "BTC/USD"}, false},
	} {
		periods := []audit.TermsPeriod{{Terms: c.first}, {Terms: live}}
		err := checkURL("https://s3.example.com/audit/2027/"+c.path, periods)
		if failed := errors.As(err, new(cli.CheckError)); failed == c.fits || c.fits && err != nil {
			t.Errorf("%+v: found %v", c, err)
		}
	}
}

func TestRecordIsBlamedIfBothEnginesAgree(t *testing.T) {
	for want, m := range map[string]engine.Mismatch{
		"the record of tick 29 is wrong":    {Recorded: new(uint64(1))},
		"the Tau binary differs at tick 29": {Tau: 1, Recorded: new(uint64(0))},
	} {
		err := differenceError(&replay.TauDifference{Tick: 29, Streams: []engine.Mismatch{m}})
		if !strings.HasPrefix(err.Error(), want) {
			t.Errorf("expected %q, found %v", want, err)
		}
	}
}
