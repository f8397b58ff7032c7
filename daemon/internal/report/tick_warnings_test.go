package report

import (
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

type emptyLedger struct{}

func (emptyLedger) Head() ledger.Head { return ledger.Head{} }
func (emptyLedger) Origin() string    { return "test" }

func TestWarningIsLoggedOnceAndCountedAtEachTick(t *testing.T) {
	for name, c := range map[string]struct {
		fresh    bool
		warnings []core.Anomaly
		code     core.AnomalyCode
		healthy  bool
	}{
		"one that blocks buys": {true, []core.Anomaly{{Code: core.DiskLow}}, core.DiskLow, false},
		"a slow tick":          {true, []core.Anomaly{{Code: core.TickOverrun}}, core.TickOverrun, true},
		"no quorum while flat": {false, nil, core.OracleStale, false},
	} {
		t.Run(name, func(t *testing.T) {
			var log strings.Builder
			server := start(t)
			r := NewReporter(server, lease.NewUnfenced(1), emptyLedger{}, &core.State{},
				funcr.New(func(_, line string) { log.WriteString(line) }, funcr.Options{}))
			r.Preflight = func() (preflight.Result, bool) { return nil, false }
			e := &loop.TickEvent{
				RunStatus: loop.RunStatus{State: &core.State{}, Boot: &core.Boot{}},
				Obs:       &core.Observation{},
				Decision:  &core.Decision{Healthy: true},
			}
			e.Decision.Facts.Fresh.OK = c.fresh
			e.Decision.Facts.Warnings = c.warnings
			r.Tick(e)
			r.Tick(e)

			if n := strings.Count(log.String(), string(c.code)); n != 1 {
				t.Errorf("expected %s once in the log, found %s", c.code, &log)
			}
			got := r.Report(e.RunStatus, v1alpha1.PhaseRunning)
			if got.Healthy != c.healthy || (got.Anomaly == nil) != c.healthy {
				t.Errorf("expected healthy to be %t, found %t and %+v", c.healthy, got.Healthy, got.Anomaly)
			}
			_, text := get(t, server, "/metrics")
			label := `{code="` + string(c.code) + `"}`
			for _, want := range []string{
				"taud_anomalies_total" + label + " 2",
				"taud_last_tick_anomaly" + label + " 1",
				"taud_unhealthy_ticks_total 2",
			} {
				if !strings.Contains(text, want) {
					t.Errorf("expected the metric %s, found none", want)
				}
			}
		})
	}
}

func TestTerminalGetsWarningsInSentences(t *testing.T) {
	var screen strings.Builder
	r := NewReporter(start(t), lease.NewUnfenced(1), emptyLedger{}, &core.State{}, logging.NewText(&screen, nil))
	r.Preflight = func() (preflight.Result, bool) { return nil, false }
	e := &loop.TickEvent{
		RunStatus: loop.RunStatus{State: &core.State{Cash: 900 * fixed.One}, Boot: &core.Boot{Symbol: "ETH/USD"}},
		Obs:       &core.Observation{},
		Decision:  &core.Decision{Facts: core.Facts{BuyQty: fixed.One, Price: 2000 * fixed.One}},
	}
	r.Tick(e)
	e.Decision.Facts.Fresh.OK = true
	e.State.Quarantine = core.Quarantine{Active: true, Incident: "q2"}
	e.Decision.Anomalies = []core.Anomaly{{Code: core.Stalled}}
	r.Tick(e)
	for _, want := range []string{
		"WARN 0 of 0 price sources were fresh",
		"An earlier warning is over (too few price sources agreed).\n",
		"WARN A quarantine begins. The sale of the position is overdue",
		"WARN It can't pay for 1 ETH at 2,000 USD. The account has 0 USD. The agent's own cash is 900 USD.\n",
	} {
		if !strings.Contains(screen.String(), want) {
			t.Errorf("expected %q, found\n%s", want, &screen)
		}
	}
}

func TestLastingOutageGetsNoAllClear(t *testing.T) {
	var screen strings.Builder
	r := NewReporter(start(t), lease.NewUnfenced(1), emptyLedger{}, &core.State{}, logging.NewText(&screen, nil))
	r.Preflight = func() (preflight.Result, bool) { return nil, false }
	s := loop.RunStatus{State: &core.State{}, Boot: &core.Boot{}}
	for _, anomalies := range [][]core.Anomaly{nil, {{Code: core.OracleStale}}, nil} {
		s.State.Quarantine.Active = anomalies != nil
		r.Tick(&loop.TickEvent{RunStatus: s, Obs: &core.Observation{}, Decision: &core.Decision{Anomalies: anomalies}})
	}
	const want = "The quarantine has ended. The agent has no fresh price, and buys nothing until it has one.\n"
	if got := screen.String(); strings.Contains(got, "is over") || !strings.Contains(got, want) {
		t.Errorf("expected %q and no all-clear, found\n%s", want, got)
	}
}

func TestDrawdownQuarantineNamesItsSetting(t *testing.T) {
	r := NewReporter(start(t), lease.NewUnfenced(1), emptyLedger{}, &core.State{}, logr.Discard())
	r.Preflight = func() (preflight.Result, bool) { return nil, false }
	s := loop.RunStatus{State: &core.State{}, Boot: &core.Boot{}}
	s.Boot.Params.Risk.MaxDrawdownBps = 500
	for code, want := range map[core.AnomalyCode]string{
		core.RiskHalted:    "the agent is quarantined (the drawdown limit is reached; risk.maxDrawdownBps is 500)",
		core.LedgerDamaged: "the agent is quarantined (the ledger is corrupted on disk)",
	} {
		s.State.Quarantine = core.Quarantine{Active: true, Reason: code}
		r.Tick(&loop.TickEvent{RunStatus: s, Obs: &core.Observation{}, Decision: &core.Decision{}})
		if got := r.Report(s, v1alpha1.PhaseRunning).Blocks[0].Message; got != want {
			t.Errorf("expected %q, found %q", want, got)
		}
	}
}

func TestReportShowsWhatGuardsAPosition(t *testing.T) {
	const one = fixed.One
	s := loop.RunStatus{State: &core.State{Position: core.Position{Qty: one, Entry: 2000 * one}}, Boot: &core.Boot{}}
	p := &s.Boot.Params
	p.StopStepBps = 100
	if stop := ExchangeStop(p, s.State); stop != nil {
		t.Errorf("without a stop price: expected no exchange stop to be missing, found %+v", stop)
	}

	p.Risk.Stops.LossBps = 300
	s.Mark = watch.Mark{Price: 1990 * one, Bid: 260 * one, MS: 5000}
	got := Mark(s)
	if got.Price != "1990" || Position(s).MarkTime.Unix() != 5 || Position(s).StopPrice != "1940" ||
		got.IgnoredBid != "260" {
		t.Errorf("expected a mark of 1990 at 5 s, a stop price of 1940 and an ignored bid of 260, found %+v", got)
	}
	if stop := ExchangeStop(p, s.State); stop == nil || stop.State != v1alpha1.ExchangeStopNone {
		t.Errorf("expected a missing exchange stop, found %+v", stop)
	}
	s.State.Exit = reason.FailureEcho
	s.State.Position.Missing.Qty = s.State.Position.Qty
	if got := Position(s); got.Missing != got.Quantity || got.StopPrice != "" || got.ExitPending {
		t.Errorf("with missing coins: expected no stop price and no sell to be due, found %+v", got)
	}
	s.State.Position.Missing.Qty--
	if got := Position(s); !got.ExitPending {
		t.Errorf("with some coins left: expected a pending exit, found %+v", got)
	}
	s.State.Open = &core.Intent{}
	s.State.Open.Stop.State = core.StopWorking
	s.StopConfirmed = time.Unix(7, 0)
	p.StopWaitMS = 5000
	if got := Position(s).StopConfirmTime; got.Unix() != 7 {
		t.Errorf("expected the stop to be confirmed at 7 s, found %v", got)
	}
	s.Mark.Bid = s.Mark.Price
	if got := Mark(s).IgnoredBid; got != "" {
		t.Errorf("expected a bid that is the mark to count, found %s ignored", got)
	}
}

func TestStatusNamesTheStreamsThatAreDown(t *testing.T) {
	s := start(t)
	s.NoteStream("kraken", false)
	s.NoteStream("coinbase", false)
	s.NoteStream("binance", false)
	s.NoteStream("coinbase", true)
	if got := strings.Join(s.Status().StreamsDown, " "); got != "binance kraken" {
		t.Errorf("expected binance and kraken, found %q", got)
	}
}

func TestLastDecisionSaysThatItsPositionIsClosed(t *testing.T) {
	r := NewReporter(start(t), lease.NewUnfenced(1), emptyLedger{}, &core.State{}, logr.Discard())
	r.Preflight = func() (preflight.Result, bool) { return nil, false }
	s := loop.RunStatus{State: &core.State{}, Boot: &core.Boot{}}
	r.Tick(&loop.TickEvent{RunStatus: s, Obs: &core.Observation{}, Decision: &core.Decision{}})
	s.Step = &core.Step{Position: fixed.One, Exit: reason.StopLoss}
	for held, closed := range map[fixed.Value]bool{0: true, fixed.One: false} {
		s.State.Position.Qty = held
		if got := r.why(s, &v1alpha1.Report{}); strings.Contains(got, "has since been closed") != closed {
			t.Errorf("with %s held: expected closed to be %t, found %q", held, closed, got)
		}
	}
}
