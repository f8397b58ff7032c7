package trades_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

var val = fixed.MustParse

// sheet is a parsed CSV, with the text that came on stderr.
type sheet struct {
	rows     []map[string]string
	text     string
	warnings string
}

func parse(t testing.TB, list *trades.List) *sheet {
	t.Helper()
	var out, warn bytes.Buffer
	if err := list.WriteCSV(&out, &warn); err != nil {
		t.Fatal(err)
	}
	s := &sheet{text: out.String(), warnings: warn.String()}
	records, err := csv.NewReader(&out).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, record := range records[1:] {
		row := map[string]string{}
		for i, name := range records[0] {
			row[name] = record[i]
		}
		s.rows = append(s.rows, row)
	}
	return s
}

func (s *sheet) sum(column string) (total fixed.Value) {
	for _, row := range s.rows {
		total += val(row[column])
	}
	return total
}

func (s *sheet) expect(t *testing.T, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(s.warnings+s.text, text) {
			t.Errorf("want %q in\n%s%s", text, s.warnings, s.text)
		}
	}
}

// export returns the CSV of the agent's ledger, and checks its sums against the ledger.
func export(t *testing.T, a *agenttest.Agent) *sheet {
	t.Helper()
	list, err := trades.Read(t.Context(), a.Dir)
	a.Must(err)
	s := parse(t, list)
	head, err := replay.Head(a.Dir)
	a.Must(err)
	want := map[string]fixed.Value{"pnl": head.State.RealizedPnL, "burned": head.State.Burned}
	if !strings.Contains(s.warnings, "retention") {
		for _, out := range a.Outcomes() {
			want["gas"] += out.Gas
			for _, f := range out.Fills {
				want["fees"] += f.Fee + f.OtherFee
				want["base_fees"] += f.BaseFee
			}
		}
	}
	for column, total := range want {
		if got := s.sum(column); got != total {
			t.Errorf("want the column %s to sum to the ledger's %s, got %s in\n%s", column, total, got, s.text)
		}
	}
	for _, row := range s.rows {
		went := val(row["sold"]) + val(row["base_fees"]) + val(row["left"]) + val(row["written_off"])
		if row["status"] != "missing" && went != val(row["bought"])+val(row["joined"]) {
			t.Errorf("want every coin accounted for, got %v", row)
		}
		rest := val(cmp.Or(row["proceeds"], "0")) - val(row["cost"]) - val(row["fees"]) - val(row["gas"])
		if row["status"] == "closed" && rest != val(row["pnl"]) {
			t.Errorf("want pnl to be proceeds less cost, fees and gas, which is %s, got %v", rest, row)
		}
	}
	open := len(s.rows) > 0 && s.rows[len(s.rows)-1]["status"] == "open"
	if held := head.State.Position.Qty; open != (held > 0) {
		t.Errorf("want an open row if and only if a position is held (%s), got\n%s", held, s.text)
	}
	return s
}

func TestCSVSumsToTheLedgerAfterPartialFillsBurnsAndRestarts(t *testing.T) {
	a := agenttest.New(t, `economics: {gasUnitCost: "0.003"}`)
	a.UseMarket(paper.Config{
		FeeBpsBuy:   7,
		FeeBpsSell:  9,
		SlippageBps: 3,
		Gas:         val("0.003"),
		PartialBps:  4000,
		RejectBps:   500,
		Seed:        1,
	})
	a.Price = agenttest.Wave
	a.Start()
	a.Tick(150)
	export(t, a)
	a.Spec += `economics: {capital: "900"}` + "\n"
	a.Restart()
	a.Tick(150)
	a.Until("a position", 50, a.Holding)
	s := export(t, a)
	s.expect(t, "\r\nadjustment,", "a burn", "\r\nopen,")
	partial := false
	for _, out := range a.Outcomes() {
		partial = partial || out.Result != core.Filled && len(out.Fills) > 0
	}
	if !partial || s.sum("burned") == 0 {
		t.Errorf("want a partial fill and a burn in the run, got %t and %s", partial, s.sum("burned"))
	}
}

// editedVenue changes the responses of a market.
type editedVenue struct {
	*agenttest.Market
	edit func(venue.Order, *venue.OrderStatus)
}

func (v *editedVenue) edited(o venue.Order, status venue.OrderStatus) venue.OrderStatus {
	v.edit(o, &status)
	return status
}

func (v *editedVenue) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	return v.edited(o, v.Market.Do(ctx, o))
}

func (v *editedVenue) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	return v.edited(o, v.Market.Query(ctx, o))
}

func (v *editedVenue) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	return v.edited(o, v.Market.Cancel(ctx, o))
}

func editedAgent(t *testing.T, edit func(venue.Order, *venue.OrderStatus)) *agenttest.Agent {
	a := agenttest.New(t)
	a.UseVenue(&editedVenue{a.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10}), edit})
	return a
}

func TestDustAndFeesInOtherAssetsAreInTheTrade(t *testing.T) {
	a := editedAgent(t, func(o venue.Order, s *venue.OrderStatus) {
		switch {
		case o.Side == core.Buy:
			s.Fills = []core.Fill{{Qty: fixed.One, Price: val("100"), BaseFee: val("0.001")}}
		case o.Qty > val("0.9"):
			*s = venue.OrderStatus{
				Result: core.Partial,
				Fills:  []core.Fill{{Qty: val("0.99"), Price: val("100"), OtherFee: val("0.07")}},
			}
		default:
			*s = venue.OrderStatus{Result: core.Dust}
		}
	})
	a.Market.Foreign = 0 // the market itself fills each sell in full
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Until("the exit", 20, a.Flat)
	export(t, a).expect(t, ",1,0.99,100,100,100,99,0.07,0.001,0,-1.07,0,", ",0,0.009,0\r\n")

	list, err := trades.Read(t.Context(), a.Dir)
	a.Must(err)
	list.Base = "BTC"
	list.Quote = "USDT"
	var screen strings.Builder
	a.Must(trades.Merge([]*trades.List{list}).Print(&screen))
	for _, want := range []string{
		"0.17  -1.07", "0.90 USDT of BTC was too little to sell, and joins the next trade", "fees paid 0.17 USDT",
	} {
		if !strings.Contains(screen.String(), want) {
			t.Errorf("want %q in\n%s", want, &screen)
		}
	}
}

func TestManualResolutionAndItsCorrectionAreListed(t *testing.T) {
	lost := true
	a := editedAgent(t, func(o venue.Order, s *venue.OrderStatus) {
		if lost && o.Side == core.Sell {
			*s = venue.OrderStatus{Result: core.Ambiguous, Reason: "status 520"}
		}
	})
	data := t.TempDir()
	inbox, err := command.Open(data)
	a.Must(err)
	a.Local = inbox
	a.Start()
	a.Tick(30)
	export(t, a).expect(t, "warning: a sell has no final status yet")
	stated := core.Resolution{ID: a.State().Open.ID, By: "ada", Total: core.Fill{Qty: fixed.One, Price: val("100")}}
	_, err = command.Submit(data, command.Request{Resolve: stated})
	a.Must(err)
	a.Tick(1)
	export(t, a).expect(t, stated.ID, "stated manually")
	lost = false
	a.Clock.Advance(time.Hour)
	a.Tick(3)
	export(t, a).expect(t, ",-0.1,0,,,,", "the venue's report corrected an earlier order")
}

func TestWriteOffEndsATrade(t *testing.T) {
	a := agenttest.New(t)
	m := a.UseMarket(paper.Config{})
	a.Start()
	a.Until("a position", 10, a.Holding)
	m.Venue.Do(t.Context(), venue.Order{
		ID:     "manual",
		Action: core.Action{Side: core.Sell, Qty: 6 * fixed.One, Reference: val("100")},
	})
	m.Foreign = 0
	a.Price = agenttest.At("99")
	a.Tick(70)
	a.Lease.Resume(a.State().Quarantine.Incident)
	a.Until("the write-off", 3, a.Flat)
	export(t, a).expect(t, "\r\nwritten-off,", ",100,,0,0,0,-1,0,written off,")
}

func TestSaleAtTheDrawdownLimitSaysSo(t *testing.T) {
	a := agenttest.New(t, "risk: {maxDrawdownBps: 25}")
	a.Start()
	a.Until("a position", 10, a.Holding)
	a.Price = agenttest.At("97")
	a.Until("the exit", 2, a.Flat)
	export(t, a).expect(t, ",drawdown limit,")
}

func TestTradesOfTheGoldenLedgersContinue(t *testing.T) {
	for _, rules := range []int{19, core.LogicVersion} {
		t.Run(fmt.Sprint(rules), func(t *testing.T) {
			a := agenttest.New(t, "strategy: {signal: null, inbox: {secretRef: {name: inbox}}}",
				"risk: {stopLossBps: 300, exchangeStop: true}")
			m := a.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
			a.Must(os.CopyFS(a.Dir, os.DirFS(fmt.Sprint("../internal/loop/testdata/rules-", rules))))
			export(t, a).expect(t,
				"\r\nclosed,2023-11-14T22:13:21.000Z,2023-11-14T22:13:23.000Z,,,1,1,100,99,100,99,0.199,0,0,-1.199,0,strategy,",
				"\r\nopen,")

			before, err := replay.Head(a.Dir)
			a.Must(err)
			a.Specs = &before.Boot.Specs
			m.Foreign -= fixed.One
			m.SetPrice(100*fixed.One, 100*fixed.One)
			m.Venue.Do(t.Context(), venue.OrderOf(before.State.Stop()))
			a.Clock.Advance(time.Minute)
			a.Price = agenttest.At("96.9")
			a.Start()
			a.Until("the stop-loss", 5, a.Flat)
			if s := export(t, a); len(s.rows) != 2 || s.rows[1]["pnl"] != "-3.2969" {
				t.Errorf("want two trades, the second with a PnL of -3.2969, got\n%s", s.text)
			}
		})
	}
}

func TestPrunedRecordsHaveARowAndAWarning(t *testing.T) {
	a := agenttest.New(t)
	a.Price = agenttest.Wave
	a.LedgerOptions.SegmentBytes = 40_000
	a.Start()
	a.Tick(120)
	a.Restart() // all that is full is sealed
	// An open ledger may still write while the test's folder is being removed.
	defer a.Crash()
	head := a.Ledger.Head()
	_, err := a.Ledger.Prune(t.Context(), ledger.PruneOptions{
		BeforeMS: a.Clock.Now().UnixMilli() - 50_000,
		Anchor:   ledger.Checkpoint{Origin: a.Ledger.Origin(), Size: head.Size, Root: head.Root},
	})
	a.Must(err)
	export(t, a).expect(t, "warning: the history is incomplete until 20", " UTC: records ", "were deleted by retention",
		"taud trades FOLDER", "\r\nmissing,", "\r\nclosed,")
}

// TestAnyGapKeepsTheSums leaves out each run of records in turn.
func TestAnyGapKeepsTheSums(t *testing.T) {
	a := agenttest.New(t)
	a.Price = agenttest.Wave
	a.Start()
	a.Tick(30)
	a.Stop()
	all := a.Records()
	for from := range len(all) - 10 {
		var r trades.Reader
		for i, rec := range all {
			if i < from || i > from+from%7 {
				a.Must(r.Take(&records.Record{Seq: rec.Seq, Kind: rec.Kind, MS: rec.UnixMilli, Body: rec.Body()}))
			}
		}
		list := r.List()
		s := parse(t, list)
		s.expect(t, "the history is incomplete")
		if list.RealizedPnL == 0 || s.sum("pnl") != list.RealizedPnL || s.sum("burned") != list.Burned {
			t.Errorf("gap at %d: want a PnL of %s and %s burned, got\n%s", from, list.RealizedPnL, list.Burned, s.text)
		}
	}
}

func TestCurrenciesComeFromTheBootRecord(t *testing.T) {
	for members, want := range map[string]string{
		`"market":"kraken https://api.kraken.com XBTUSD","symbol":"BTC/USD"`:               "a, live, BTC/USD",
		`"market":"binance testnet https://testnet.example ETHFDUSD","symbol":"ETH/FDUSD"`: "a, testnet, ETH/FDUSD",
		`"market":"kraken https://api.kraken.com APYUSD"`:                                  "a, live",
	} {
		var r trades.Reader
		boot := &records.Record{Kind: ledger.KindBoot, Body: []byte(`{"name":"a","mode":"live",` + members + `}`)}
		err := errors.Join(new(records.Decoder).Note(boot), r.Take(boot))
		if got := r.List().Title(); err != nil || got != want {
			t.Errorf("%s: want %s, got %s, %v", members, want, got, err)
		}
	}
}

func TestMoneyIsInCentsUnlessTradesAreSmall(t *testing.T) {
	for _, c := range []struct{ cost, fees, net, row, total string }{
		{"4768.97", "0.949923", "-39.6817", "0.95 -39.68", "realized PnL -39.68; fees paid 0.95"},
		{"40", "0.6", "1200", "0.60 1,200.00", "realized PnL 1,200.00; fees paid 0.60"},
		{"0.02", "0.00004", "-0.00031", "0.00004 -0.00031", "realized PnL -0.00031; fees paid 0.00004"},
	} {
		var row trades.Trade
		row.Cost = val(c.cost)
		row.Fees = val(c.fees)
		row.Net = val(c.net)
		list := trades.List{Rows: []trades.Trade{row}}
		list.RealizedPnL = val(c.net)
		list.Fees = val(c.fees)
		if got := strings.Join(list.Table()[1][6:8], " "); got != c.row {
			t.Errorf("want the fees and PnL %s, got %s", c.row, got)
		}
		var out strings.Builder
		if err := list.Print(&out); err != nil || !strings.HasSuffix(out.String(), c.total+"\n") {
			t.Errorf("want %s, got %s, %v", c.total, &out, err)
		}
	}
}

func FuzzNoCellIsAFormula(f *testing.F) {
	for _, text := range []string{"=1+1", " @SUM(A1)", "-2", "+2", "\t=1", "a\r\n=1", `a;=1`, `",=1`} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		row := trades.Trade{Status: trades.RowStatus(text), Reason: text, BuyOrders: text, SellOrders: text, Note: text}
		s := parse(t, &trades.List{Name: text, Mode: text, Base: text, Quote: text, Rows: []trades.Trade{row}})
		for column, cell := range s.rows[0] {
			for part := range strings.SplitSeq(cell, ";") {
				if strings.IndexAny(strings.TrimLeft(part, " "), "=+-@") == 0 || strings.ContainsAny(part, "\t\r\n") {
					t.Errorf("%s: want no formula and no control character, got %q", column, cell)
				}
			}
		}
	})
}

func FuzzAForgedRecordDoesNotPanic(f *testing.F) {
	f.Add(`{"side":"buy","fills":[{"qty":"1","px":"2"}],"books":{"position":{"qty":"1"}}}`,
		`{"side":"sell","fills":[{"qty":"1"}]}`)
	f.Add(`{"side":"sell","fills":[{"qty":"-1"}],"books":{}}`, `{"books":null}`)
	f.Fuzz(func(t *testing.T, first, second string) {
		var r trades.Reader
		for i, body := range []string{first, second} {
			if !json.Valid([]byte(body)) { // the ledger checks that
				return
			}
			_ = r.Take(&records.Record{Seq: uint64(i), Kind: ledger.KindOutcome, Body: []byte(body)})
		}
		parse(t, r.List())
	})
}

func TestApprovedEntryHasTheReasonThatOpenedItsRequest(t *testing.T) {
	var j trades.Journal
	for _, id := range []string{"first", "second"} {
		j.Decided(&core.Tick{
			Obs:     &core.Observation{RequestID: id, Proposal: &core.Proposal{Want: core.Long, Why: id + " reason"}},
			Facts:   &core.Facts{},
			Request: &core.BuyRequest{ID: "first"},
		})
	}
	buy := core.Action{Side: core.Buy, Qty: val("1"), Limit: val("100")}
	j.Decided(&core.Tick{Obs: &core.Observation{}, Facts: &core.Facts{Approved: "first"}, Act: &buy})
	filled := &core.Outcome{Side: core.Buy, Result: core.Filled, Fills: []core.Fill{{Qty: val("1"), Price: val("100")}}}
	after := trades.BooksOf(&core.State{Position: core.Position{Qty: val("1"), Cost: val("100")}})
	j.Outcome(1, &core.Intent{Action: buy}, filled, &after)
	if got := j.Rows(); len(got) != 1 || got[0].EntryWhy != "first reason" {
		t.Errorf("want one trade with the first reason, got %+v", got)
	}
}

func TestRemainderIsFollowedFromRowToRow(t *testing.T) {
	var j trades.Journal
	books := func(held, remainder string) *trades.Books {
		return new(trades.BooksOf(&core.State{Position: core.Position{Qty: val(held)}, Remainder: val(remainder)}))
	}
	fill := func(side core.Side, qty, fee string, after *trades.Books) {
		fills := []core.Fill{{Qty: val(qty), Price: fixed.One, BaseFee: val(fee)}}
		j.Outcome(1, &core.Intent{}, &core.Outcome{Side: side, Fills: fills}, after)
	}
	fill(core.Buy, "10", "0.1", books("9.9", "0"))
	fill(core.Sell, "9", "0", books("0", "0.9"))
	fill(core.Buy, "10", "0.15", books("10.7", "0")) // the balance is rounded down
	fill(core.Sell, "10", "0", books("0", "0.7"))
	j.Change(1, books("0", "0.2"))
	fill(core.Buy, "10", "0", books("10.2", "0"))
	var got []string
	for _, row := range parse(t, &trades.List{Rows: j.Rows()}).rows {
		got = append(got, row["status"]+" "+row["joined"]+" "+row["left"]+" "+row["written_off"])
	}
	want := []string{"closed 0 0.9 0", "closed 0.9 0.7 0.05", "adjustment 0.5 0 0.5", "open 0.2 10.2 0"}
	if !slices.Equal(got, want) {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestManualSaleHasItsOwnTime(t *testing.T) {
	a := agenttest.New(t, "risk: {stopLossBps: 300, exchangeStop: true}")
	m := a.UseOwnersMarket()
	a.Start()
	a.Until("a stop", 10, a.Protected)
	m.SellManually("1", "101")
	sold := trades.Time(a.Clock.Now().UnixMilli())
	a.Clock.Advance(48 * time.Hour)
	a.Tick(1)
	export(t, a).expect(t, "Z,"+sold+",", ",1,0,sold manually,", "you sold 1 at the exchange on "+sold)
}

func TestWriteOffIsTheExitReasonAfterASaleThatFailed(t *testing.T) {
	books := func(held string) *trades.Books {
		return new(trades.BooksOf(&core.State{Position: core.Position{Qty: val(held)}}))
	}
	fills := func(qty string) []core.Fill { return []core.Fill{{Qty: val(qty), Price: fixed.One}} }
	sell := &core.Intent{Action: core.Action{Side: core.Sell, Reason: reason.FailureEcho}}
	for left, sale := range map[string]*core.Outcome{
		"10": {Side: core.Sell, Result: core.Rejected},
		"9":  {Side: core.Sell, Result: core.Partial, Fills: fills("1")},
	} {
		var j trades.Journal
		j.Outcome(1, &core.Intent{}, &core.Outcome{Side: core.Buy, Fills: fills("10")}, books("10"))
		j.Outcome(2, sell, sale, books(left))
		j.Change(3, books("0"))
		if got := j.Rows()[0].Reason; got != "written off" {
			t.Errorf("%s: want the reason written off, got %q", sale.Result, got)
		}
	}
}
