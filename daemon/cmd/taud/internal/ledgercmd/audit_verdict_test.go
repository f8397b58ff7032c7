package ledgercmd

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/audit"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/ledger/archive"
	"github.com/taudaemon/taudaemon/daemon/loop/engine"
	"github.com/taudaemon/taudaemon/daemon/loop/replay"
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
		Trusted:  []uint64{100},
		Realized: "5", Fees: "1", Burned: "0",
	}}
	var got strings.Builder
	p := terminal.NewPrinter(&got)
	printReplayed(p, &r, replayedTheSame)
	v := verdictOn(&r)
	_ = v.print(p, "it adds up")
	for _, want := range []string{
		"+5 realized, after fees and before burns (includes the unchecked balances of record 100)\n",
		"worst day no realized loss (only in records 0 to 9, 100 to 119)\n",
		"warning: the balances after the pruned records could not be checked. " +
			"It adds up, but the decisions of 90 records were not replayed.\n",
	} {
		if !strings.Contains(got.String(), want) {
			t.Errorf("expected %q, found\n%s", want, &got)
		}
	}
}

func TestUnusualFillIsNotCalledTheOwnersStatement(t *testing.T) {
	r := replay.Result{Money: audit.Report{
		Periods:    []audit.TermsPeriod{{First: 0, Last: 9}},
		Statements: []audit.Statement{{Seq: 7, Kind: audit.UnusualFill, Side: "sell", Qty: "1", Price: "110"}},
	}}
	var got strings.Builder
	p := terminal.NewPrinter(&got)
	printReplayed(p, &r, replayedTheSame)
	v := verdictOn(&r)
	_ = v.print(p, "it adds up")
	for _, want := range []string{
		"\nunusual   record 7: a sell order",
		"with a warning: a fill is far better than the recorded prices. It adds up",
	} {
		if !strings.Contains(got.String(), want) {
			t.Errorf("expected %q, found\n%s", want, &got)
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
