package audit_test

import (
	"context"
	"errors"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// spec buys 4 coins at 100. Their floor is 95.06, and they reserve 20.62.
const spec = `
economics: {tradeQuantity: "4", feeBpsBuy: 10, feeBpsSell: 10, slippageBpsLimit: 20}
risk: {maxLossPerDay: "30", maxTotalLoss: "150", stopLossBps: 300, emergencySlippageBps: 200}
`

// trade returns an agent that has bought at 100, and sold at the price.
func trade(t *testing.T, feeBps int64, price string) *agenttest.Agent {
	a := agenttest.New(t, spec)
	a.UseMarket(paper.Config{FeeBpsBuy: feeBps, FeeBpsSell: feeBps})
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Price = agenttest.At(price)
	a.Until("the exit", 10, func() bool { return !a.Holding() })
	return a
}

func run(records []*ledger.Record) (audit.Report, error) {
	a := audit.Auditor{LogicVersion: core.LogicVersion}
	for _, rec := range records {
		if err := a.Apply(rec); err != nil {
			return audit.Report{}, err
		}
	}
	return a.Report(), nil
}

func TestExcessNamesTheConditionThatFailed(t *testing.T) {
	for _, c := range []struct {
		name, price string
		feeBps      int64
		lost        string
		conditions  []string
	}{
		{"a sale at the stop", "97", 10, "12.788", nil},
		{"a gap within the amount", "93", 10, "28.772", nil},
		{"a gap", "90", 10, "40.76", []string{"a sale at 90 is below the lowest planned price of 95.06"}},
		{"high fees", "97", 300, "35.64", []string{"fees are 22.852 above the configured ones"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := run(trade(t, c.feeBps, c.price).Records())
			if err != nil || got.WorstDay.Lost != c.lost || got.Realized != "-"+c.lost || got.Orders != 2 {
				t.Fatalf("expected 2 orders and a loss of %s, found %+v, %v", c.lost, got, err)
			}
			var conditions []string
			for _, e := range got.Exceeded {
				conditions = append(conditions, e.Conditions...)
			}
			if !reflect.DeepEqual(conditions, c.conditions) {
				t.Errorf("expected the conditions %q, found %+v", c.conditions, got.Exceeded)
			}
		})
	}
}

// edited returns the records with a replacement in the first one that matches.
func edited(t *testing.T, records []*ledger.Record, pattern, replacement string) []*ledger.Record {
	t.Helper()
	re := regexp.MustCompile(pattern)
	for i, rec := range records {
		if re.Match(rec.Line) {
			changed := *rec
			changed.Line = re.ReplaceAll(rec.Line, []byte(replacement))
			return append(append(records[:i:i], &changed), records[i+1:]...)
		}
	}
	t.Fatalf("expected a record that matches %s, found none", pattern)
	return nil
}

// Each edit makes a record that a faulty core could have written.
func TestWrongRecordFailsTheAudit(t *testing.T) {
	a := trade(t, 10, "96")
	a.Tick(1) // dates the loss
	records := a.Records()
	const sell = `("act":\{"side":"sell","qty":"4","limit":)"[\d.]+"`
	for _, c := range []struct{ name, pattern, replacement, want string }{
		{"a fee is not paid", `"cash":"599.6"`, `"cash":"600"`, "books.cash: expected 599.6, found 600"},
		{"a cost is 1e-9 too low", `"cost":"400.4"`, `"cost":"400.399999999"`, "books.position.cost"},
		{"the entry price is wrong", `"entry":"100"`, `"entry":"99"`, "books.position.entry"},
		{"a loss is not realized", `"realized_pnl":"-16.784"`, `"realized_pnl":"0"`, "books.realized_pnl"},
		{"a boot changes the cash", `"cash":"1000"`, `"cash":"1001"`, "books.cash"},
		{"a loss is not remembered", `\{"amount":"16.784"\}`, `{}`, "expected 16.784 that no confirmed tick"},
		{"a loss counts twice", `\{"amount":"16.784"\}`, `{"amount":"33.568"}`, "expected 16.784 in all"},
		{"a loss is dated by its outcome", `\{"amount":"16.784"\}`, `{"ms":1,"amount":"16.784"}`, "no confirmed tick"},
		{"a loss is dated early", `\{"ms":\d+,"amount"`, `{"ms":1,"amount"`, "books.losses: expected 16.784 dated"},
		{"a buy is too large", `"trade_qty":"4"`, `"trade_qty":"3.999999999"`, "at most tradeQuantity"},
		{"a buy is above its share", `"trade_qty":"4"`, `"trade_share_bps":4000`, "at most tradeShareBps"},
		{"a buy is above the day's room", `"per_day":"30"`, `"per_day":"20"`, "worst case: expected at most the room"},
		{"a buy is above the total", `"total":"150"`, `"total":"20"`, "worst case: expected at most the room"},
		{"a buy ignores gas", `"gas":"0"`, `"gas":"1"`, "act.reserve.amount: expected at least"},
		{"a buy relies on a late stop", `"loss_bps":300\}`, `"trailing_bps":300},"trailing_start_bps":1`, "the room"},
		{"a buy's limit is too high", `"slippage_bps":20`, `"slippage_bps":19`, "the ask plus the slippage"},
		{"a stop is not kept", `("entry":"100".*?"stop_bps"):300`, `$1:301`, "books.position.reserve"},
		{"a stop is ignored", `"exit":"StopLoss",`, ``, "because the stop is at 97"},
		{"a sell is below the floor", sell, `$1"95.059999999"`, "expected at least the floor, which is 95.06"},
		{"a sell is too large", `"side":"sell","qty":"4"`, `"side":"sell","qty":"5"`, "at most the position"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := run(edited(t, records, c.pattern, c.replacement))
			if !errors.As(err, new(*audit.Error)) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("expected an error with %q, found %v", c.want, err)
			}
		})
	}
}

func TestSellAfterAGapKeepsTheEmergencySlippage(t *testing.T) {
	records := edited(t, trade(t, 10, "90").Records(), `"limit":"88.2"`, `"limit":"88.199999999"`)
	if _, err := run(records); err == nil || !strings.Contains(err.Error(), "less the slippage, which is 88.2") {
		t.Errorf("expected an error for the limit, found %v", err)
	}
}

func TestExchangeStopKeepsTheFloor(t *testing.T) {
	a := agenttest.New(t, spec, "risk: {exchangeStop: true}")
	a.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	a.Start()
	a.Until("a stop", 10, a.Protected)
	records := edited(t, a.Records(), `"limit":"95.06"`, `"limit":"95.059999999"`)
	if _, err := run(records); err == nil || !strings.Contains(err.Error(), "the floor, which is 95.06") {
		t.Errorf("expected an error for the limit, found %v", err)
	}
}

func TestOnlyAConfirmedTickMayForgetALoss(t *testing.T) {
	a := trade(t, 10, "96")
	a.Tick(1)
	a.Clock.Advance(24 * time.Hour)
	a.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote {
		q := guard.Quote{Source: "s", Price: 96 * fixed.One, Published: ms, Received: ms, Server: ms, Asked: ms}
		return []guard.Quote{q, q, q}
	}
	a.Restart()
	a.Tick(1)
	if _, err := run(a.Records()); err != nil || a.State().Losses.Lost() != 0 {
		t.Fatalf("expected the loss to be forgotten, found %s, %v", a.State().Losses.Lost(), err)
	}
	records := edited(t, a.Records(), `"srv":\d+`, `"srv":1700000000000`)
	if _, err := run(records); err == nil || !strings.Contains(err.Error(), "the room, which is 13.216") {
		t.Errorf("expected an error if the sources' clocks are a day behind, found %v", err)
	}
}

func TestBurnIsAtMostItsShare(t *testing.T) {
	a := trade(t, 10, "110")
	a.Until("a burn", 5, func() bool { return a.State().Burned > 0 })
	if got, err := run(a.Records()); err != nil || got.Realized != "39.16" || got.Burned != "3.916" ||
		got.Fees != "0.84" || got.WorstDay != nil {
		t.Fatalf("expected a gain of 39.16 less a tenth, found %+v, %v", got, err)
	}
	records := edited(t, a.Records(), `"burn_share_bps":1000`, `"burn_share_bps":999`)
	if _, err := run(records); err == nil || !strings.Contains(err.Error(), "the burn's share") {
		t.Errorf("expected an error for the burn, found %v", err)
	}
}

func TestBooksOfAnUnknownVersionAreTrusted(t *testing.T) {
	a := trade(t, 10, "96")
	a.Restart()
	a.Tick(1)
	records := edited(t, a.Records(), `"rules":\d+`, `"rules":1`)
	records = edited(t, records, `"cash":"599.6"`, `"cash":"600"`)
	if got, err := run(records); err != nil || got.Orders != 0 || got.Realized != "-16.784" {
		t.Errorf("expected no audited order and the stated loss, found %+v, %v", got, err)
	}
}
