package browser_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// scenes are the states of the dashboard. Each edits the status of an agent without a position.
var scenes = []struct {
	name string
	edit func(*report.Status)
}{
	{"holding", hold},
	{"limit", func(s *report.Status) {
		s.Report.Losses.LostInDay = "10.4"
		s.Report.Losses.RoomBack = metav1.NewTime(time.Now().Add(20 * time.Hour))
		s.Report.Blocks = []v1alpha1.Block{{Code: "MaxDailyLoss", Kind: v1alpha1.BlockLimit}}
	}},
	{"spent", func(s *report.Status) {
		s.Equity = "432.6"
		s.Report.Position.PnL = "-67.4"
		s.Report.Position.PnLToday = "-15.1"
		s.Report.Losses.LostInDay = "15.1"
		s.Report.Losses.LostInTotal = "67.4"
		s.Report.Blocks = []v1alpha1.Block{{Code: "MaxTotalLoss", Kind: v1alpha1.BlockLimit}}
	}},
	{"request", func(s *report.Status) {
		s.Report.BuyRequest = &v1alpha1.BuyRequest{
			ID: "3f9c", Quantity: "0.0625", Price: "2256", WorstPrice: "2272", StopPrice: "2143.2", TargetPrice: "2500",
			WorstLoss: "12.5", Reason: "it broke out of its range", Expires: metav1.NewTime(time.Now().Add(time.Hour)),
		}
	}},
	{"outage", func(s *report.Status) {
		hold(s)
		s.Price.Time = s.Price.Time.Add(-7 * time.Minute)
		s.Report.Position.MarkTime = metav1.NewTime(s.Price.Time)
		s.Report.Blocks = []v1alpha1.Block{{
			Code: "StalePrices", Kind: v1alpha1.BlockLimit, Message: "no source has a fresh price",
			Detail: "the request failed for " + strings.Repeat("kraken (the host's name is not resolved), ", 4),
			Remedy: "check the network and spec.oracle",
		}}
	}},
	{"paused", func(s *report.Status) {
		s.Report.Blocks = []v1alpha1.Block{
			{Code: "Paused", Kind: v1alpha1.BlockPause, Message: "it is paused", Remedy: "run resume to trade again"},
			{Code: "Cooldown", Kind: v1alpha1.BlockTrade, Message: "the cooldown has 2 ticks left", Remedy: "it ends"},
		}
	}},
	{"quarantined", func(s *report.Status) {
		s.Report.Quarantine = v1alpha1.QuarantineReport{
			Active: true, Reason: "InvariantBroken", Spec: "04_invariant_monitor.tau", Invariant: "timeout_exit",
			Incident: "q6", Release: v1alpha1.ReleaseManual,
		}
		s.Report.Blocks = []v1alpha1.Block{
			{Code: "Quarantined", Kind: v1alpha1.BlockPause, Remedy: "review its cause, then run resume --incident q6"},
		}
	}},
	{"halted", func(s *report.Status) {
		s.NotReady.Code = status.Halted
		s.Report.Phase = v1alpha1.PhaseHalted
		s.Report.Message = "halted manually to change the strategy"
	}},
	{"long", func(s *report.Status) {
		hold(s)
		s.Name = strings.Repeat("w", 52)
		s.Market = "1000000BABYDOGE/USD"
		s.Equity = "123456789.12"
		s.Report.Blocks = []v1alpha1.Block{
			{Code: "Rule", Kind: v1alpha1.BlockLimit, Message: strings.Repeat("W", 200), Remedy: s.Name},
		}
	}},
	{"late", func(*report.Status) {}}, // see recordCandles
	{"starting", func(s *report.Status) {
		*s = report.Status{Name: s.Name, Mode: s.Mode, Market: s.Market,
			NotReady: status.NotReady{Code: status.Starting}}
	}},
}

func flat(name string) report.Status {
	return report.Status{
		Name: name, Mode: "Live", Market: "ETH/USD", Equity: "512.3",
		Price:      report.Price{Value: "2256", Time: time.Now()},
		NextCandle: time.Now().Truncate(time.Hour).Add(time.Hour),
		Sources:    []report.Source{{Name: "kraken", OK: true, Price: "2256"}, {Name: "coinbase", Why: "status 503"}},
		Report: &v1alpha1.Report{
			Phase: v1alpha1.PhaseRunning, Healthy: true, OracleFresh: true, Capital: "500",
			Position: v1alpha1.PositionReport{Quantity: "0", Value: "0", PnL: "12.3", PnLToday: "3.1",
				RealizedPnL: "12.3"},
			Losses: &v1alpha1.LossReport{
				MaxLossPerDay: "12.5", MaxTotalLoss: "62.5", LostInDay: "0", LostInTotal: "-12.3",
				Reserved: "0", Left: "12.5",
			},
		},
	}
}

func hold(s *report.Status) {
	s.Equity = "505.21"
	s.Limits = &report.Limits{EntryPrice: "2350", StopPrice: "2232.5", FloorPrice: "2187.85", TargetPrice: "2500"}
	s.Report.Losses.Reserved = "12.5"
	s.Report.Position = v1alpha1.PositionReport{
		Quantity: "0.0625", Cost: "148.09", Value: "141", PnL: "5.21", PnLToday: "-3.99", RealizedPnL: "12.3",
		StopPrice: "2232.5", MarkTime: metav1.Now(),
	}
}

// serveScenes serves the page of each scene at /NAME/, a portfolio of twenty markets at /, and one
// of three at /few/.
func serveScenes(t *testing.T) (url string) {
	mux := http.NewServeMux()
	var members []dashboard.Member
	for _, s := range scenes {
		current := func() report.Status {
			now := flat(s.name)
			s.edit(&now)
			return now
		}
		dir := t.TempDir()
		p := dashboard.New(dashboard.Options{
			Name: s.name, Market: current().Market, RealMoney: s.name != "limit", Candle: time.Hour, InPortfolio: true,
			LedgerDir: dir, Status: current, Token: dashboard.NewToken(nil),
		})
		go p.Run(t.Context())
		if s.name != "starting" {
			recordCandles(t, p, dir, current().Report)
		}
		mux.Handle("GET /"+s.name+"/{$}", p.Document())
		mux.Handle("GET /"+s.name+"/events", p.Events())
		members = append(members, dashboard.Member{Path: "/" + s.name, Status: current,
			Page: func() *dashboard.Page { return p }})
	}
	few := http.NewServeMux()
	mux.Handle("GET /few/", http.StripPrefix("/few", few))
	noOthers := func() []report.Other { return nil }
	dashboard.HandlePortfolio(few, []dashboard.Member{members[0], members[1], members[3]}, noOthers, nil)
	dashboard.HandlePortfolio(mux, slices.Repeat(members, 2)[:20], noOthers, nil)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// recordCandles commits 60 hourly ticks that end at about the price of flat. The last ones fit the report r.
func recordCandles(t *testing.T, p *dashboard.Page, dir string, r *v1alpha1.Report) {
	led, _, err := ledger.Open(dir, ledger.Options{Durability: ledger.AtSeal})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = led.Close() })
	to := p.Wrap(led)
	last := 2200 * fixed.One
	lines := indicator.Table{Lines: []indicator.Line{{Name: "EMA 12"}, {Name: "RSI 14", Pane: "RSI"}}}
	for n := range int64(60) {
		closed := time.Now().Truncate(time.Hour).Add(time.Duration(n-59) * time.Hour)
		price := fixed.Value(2200+2*n+n*n%47) * fixed.One
		tick := core.Tick{Tick: uint64(n + 1),
			Facts: &core.Facts{Price: price, Equity: 512 * fixed.One, Want: core.Keep}}
		tick.Facts.Fresh.OK = true
		tick.Facts.Risk.OK = true
		tick.Facts.Affordable = true
		tick.Obs = &core.Observation{Proposal: &core.Proposal{Want: core.Keep},
			Candles: &core.Candles{Candle: core.Candle{
				MS: closed.Add(-time.Hour).UnixMilli(), Open: last, Close: price,
				High: max(last, price) + 5*fixed.One, Low: min(last, price) - 5*fixed.One,
			}}}
		tick.Obs.Quotes = []guard.Quote{{Source: "kraken", Price: price}, {Source: "coinbase", Err: "status 503"}}
		tick.Facts.Fresh.Quorum = 1
		tick.Out = strings.Repeat("0", 18)
		tick.Monitors = slices.Repeat([]string{"00"}, int(contract.Supporting))
		tick.Monitors[contract.InvariantMonitor] = "11111111"
		switch {
		case n < 50:
		case p.Name == "late":
			tick.Facts.WantWhy = reason.StaleCandle
			tick.Obs.Proposal.Want = core.Long
		case r.HasBlock("Paused"):
			tick.Blocked = reason.Paused
			tick.Facts.Want = core.Long
			tick.Obs.Proposal.Want = core.Long
		case r.Quarantine.Active:
			tick.Blocked = reason.Quarantined
			tick.Monitors[contract.InvariantMonitor] = "11110110"
			tick.Quarantine = core.Quarantine{Active: true, Reason: core.InvariantBroken}
		case r.HasBlock("MaxDailyLoss"), r.HasBlock("MaxTotalLoss"):
			tick.Blocked = reason.Code(r.Blocked().Code)
			tick.Facts.Risk.NoEntry = tick.Blocked
			tick.Facts.Want = core.Long
			tick.Obs.Proposal.Want = core.Long
		}
		lines.Times = append(lines.Times, tick.Obs.Candles.Candle.MS)
		lines.Lines[0].Values = append(lines.Lines[0].Values, indicator.Value(2215+2*n))
		lines.Lines[1].Values = append(lines.Lines[1].Values, indicator.Value(30+n*n%47))
		last = price
		kind := ledger.KindTick
		text, err := json.Marshal(tick)
		if n == 0 {
			kind = ledger.KindBoot
			text, err = json.Marshal(core.Boot{Name: "eth", LogicVersion: core.LogicVersion})
		}
		if err == nil {
			_, err = to.Commit(kind, closed.UnixMilli(), 1, text)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	p.ShowLines(lines)
}
