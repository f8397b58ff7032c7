package dashboard

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/trace"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/records"
)

// This file shows a tick as a pipeline, from the prices through the guards and the specs to the ledger.

// recordedTick is a tick with its place in the ledger. It is zero if there is none.
type recordedTick struct {
	*core.Tick
	seq  uint64
	hash string
	// kernel is the name of the kernel's spec, and budget the state of the loss limits after the tick. They are
	// zero if the page has not read the tick's boot record.
	kernel string
	budget *core.BudgetStatus
}

// pipeline is one tick, as the script shows it.
type pipeline struct {
	Record uint64  `json:"record"`
	When   string  `json:"when"`
	Says   string  `json:"says"`
	Stages []stage `json:"stages"`
	// Rules are all safety rules, which the page shows on request.
	Rules []item `json:"rules"`
}

// stage is one step of a pipeline.
type stage struct {
	Name   string `json:"name"`
	Result string `json:"result"`
	Note   string `json:"note"`
	Items  []item `json:"items"`
	// Level is set for the one stage that has stopped a buy, or has found a fault.
	Level status.Level `json:"level"`
}

// item is a source, a guard or a safety rule.
type item struct {
	Name  string       `json:"name"`
	Text  string       `json:"text"`
	Level status.Level `json:"level"`
}

// latestPipeline returns the latest tick. Its stages are a record of that time. Its sentence is that of taud
// status, which adds what has happened since, because the tick may be a day old. The caller holds p.mu.
func (p *Page) latestPipeline(s *report.Status, now time.Time) *pipeline {
	latest := p.last.pipeline(p.units, now)
	if latest == nil {
		return nil
	}
	current, ok := strings.CutPrefix(s.Why, fmt.Sprintf("tick %d: ", p.last.Tick.Tick))
	switch {
	case ok && s.Ready():
		latest.Says = explain.Sentences(visible(current), plain(status.UnusedSources(s.Report)))
	case p.last.Request != nil:
		latest.Says = explain.Sentences(latest.Says, plain(p.units.RequestOutcome(p.request.At(now.UnixMilli()))))
	}
	if open := requestOf(s, ""); open != nil && !open.Approved && p.last.Request != nil {
		latest.Stages[decisionStage].Result = "Waits for you"
		latest.Stages[decisionStage].Level = status.LevelAsk
	}
	return latest
}

// decisionStage is the index of the decision in pipeline.Stages.
const decisionStage = 5

// pipeline returns the tick's stages, with times in the zone of now. It returns nil without a tick.
func (t *recordedTick) pipeline(u explain.Units, now time.Time) *pipeline {
	if t.Tick == nil {
		return nil
	}
	at := time.UnixMilli(t.Obs.MS).In(now.Location())
	losses := status.DescribeBudget(u, t.budget, at)
	guards := t.guards(u)
	monitors := t.monitors()
	if monitors.Level != "" { // the guards only follow from a broken rule
		guards.Level = ""
	}
	strategy := t.strategy()
	decision := t.decision()
	unexplained := cmp.Or(guards.Level, strategy.Level, monitors.Level, decision.Level) == ""
	if why := u.Refusal(t.Tick); why != "" && unexplained { // as by a pause, which is no guard
		decision.Level = status.LevelHeld
		decision.Note = plain(explain.Sentences(why))
	}
	return &pipeline{
		Record: t.seq,
		When:   explain.WithDetail(fmt.Sprintf("%s, tick %d", status.Clock(at, now), t.Tick.Tick), status.Age(at, now)),
		Says:   plain(u.TickWithLosses(t.Tick, losses.NotBuying).Text()),
		Rules:  t.rules(),
		Stages: []stage{
			t.prices(u), guards, strategy, t.kernelStage(), monitors, decision,
			{Name: "Ledger", Result: fmt.Sprint("Record ", t.seq), Note: fmt.Sprintf("Hash %.12s", t.hash)},
		},
	}
}

func (t *recordedTick) prices(u explain.Units) stage {
	s := stage{Name: "Prices", Result: "No fresh price"}
	if t.Facts.Fresh.OK {
		s.Result = u.Bare(u.Price(t.Facts.Price.String()))
	}
	for i := range t.Obs.Quotes {
		q := &t.Obs.Quotes[i]
		source := item{Name: plain(q.Source), Text: u.Bare(u.Price(q.Price.String()))}
		if q.Err != "" {
			source.Text = "failed"
		}
		s.Items = append(s.Items, source)
	}
	return s
}

func (t *recordedTick) guards(u explain.Units) stage {
	f := t.Facts
	s := stage{Name: "Guards", Result: "All passed"}
	// add lists a guard that has passed with the text, or that blocks buys at that level.
	add := func(name string, passed bool, text string, level status.Level, block reason.Code) {
		if passed {
			s.Items = append(s.Items, item{name, text, status.LevelOK})
			return
		}
		s.Items = append(s.Items, item{name, plain(u.InTick(block, t.Tick)), level})
		if s.Level == "" || block == f.Decisive(t.Blocked) {
			s.Result = name + " blocks buying"
			s.Level = level
		}
	}
	add("Freshness", f.Fresh.OK, fmt.Sprintf("%d of %d agreed", f.Fresh.Quorum, len(t.Obs.Quotes)),
		status.LevelBad, reason.StalePrices)
	profit := item{"Profit", "none to take", status.LevelIdle} // it never blocks a buy
	if f.Profit.OK {
		profit = item{"Profit", u.PnL(f.Profit.Profit.String()), status.LevelOK}
	}
	s.Items = append(s.Items, profit)
	add("Failure echo", !f.Echo, "no recent fault", status.LevelBad, reason.FailureEcho)
	if t.Position > 0 {
		s.Items = append(s.Items, item{"Cooldown", "after the sale", status.LevelIdle})
	} else {
		add("Cooldown", f.CooldownLeft == 0, "finished", status.LevelHeld, reason.Cooldown)
	}
	level := status.LevelHeld
	if f.Risk.NoEntry == reason.MaxTotalLoss {
		level = status.LevelBad
	}
	withinLimits := f.Risk.OK && (f.Risk.NoEntry == "" || f.Risk.NoEntry == reason.EditWaits)
	add("Risk", withinLimits, "within limits", level, cmp.Or(f.Risk.NoEntry, reason.RiskLimit))
	return s
}

func (t *recordedTick) strategy() stage {
	s := stage{Name: "Strategy", Result: "No signal"}
	got := t.Signal()
	switch f := t.Facts; {
	case f.Market.AboveTarget:
		s.Result = "Wants to sell"
	case f.PartialExit.KeepShare > 0 && !f.PartialExit.ByOwner:
		s.Result = "Wants to scale out"
	case t.Position > 0:
		s.Result = "Wants to hold"
	case explain.WantsBuy(t.Tick), f.WantWhy == reason.StoppedOut:
		s.Result = "Wants to buy"
	case f.WantWhy == reason.AwaitingPrice:
		s.Result = "Waits for a price"
	case f.WantWhy == reason.StaleCandle:
		s.Result = "Wants to buy, but the candle is too old"
		s.Level = status.LevelHeld
	case got != nil && got.Want == core.Long:
		s.Result = "Wants to buy"
	case got != nil && got.Want == core.Flat:
		s.Result = "Wants no position"
	case got != nil && got.Want == core.Keep:
		s.Result = "Wants no change"
	}
	if got != nil {
		s.Note = quoted(got.Why)
	}
	return s
}

func (t *recordedTick) kernelStage() stage {
	s := stage{Name: "Tau kernel", Result: "Stay out", Note: t.kernel}
	switch out, err := t.Outputs(); {
	case err != nil:
		s.Result = "No verdict"
	case out.Buy:
		s.Result = "Buy"
	case out.Sell:
		s.Result = "Sell"
	case out.Holding:
		s.Result = "Hold"
	}
	return s
}

// safetyRules says what each invariant of spec 04 forbids. Each text must be true of every agent,
// whatever its settings.
var safetyRules = map[string]string{
	"exclusive":    "No buy and sale at once",
	"fresh_exec":   "No buy on stale prices",
	"burn_profit":  "No burn without a profit",
	"nonce_ok":     "No second buy in a trade",
	"timeout_exit": "No holding past a time limit",
	"fresh_exit":   "No holding on stale prices, unless your settings allow it",
	"echo_exit":    "No holding after a fault",
}

// monitors counts the safety rules, and lists only those that fail.
func (t *recordedTick) monitors() stage {
	rules := t.rules()
	if rules == nil {
		return stage{Name: "Monitors", Result: "No verdict", Level: status.LevelBad}
	}
	result := fmt.Sprintf("%d safety rules hold", len(rules))
	failed := slices.DeleteFunc(rules, func(rule item) bool { return rule.Level == status.LevelOK })
	if len(failed) == 0 {
		return stage{Name: "Monitors", Result: result}
	}
	return stage{Name: "Monitors", Result: failed[0].Text + " failed", Items: failed, Level: status.LevelBad}
}

// rules returns each safety rule with the name of its stream, or nil if the monitors gave no verdict.
func (t *recordedTick) rules() (all []item) {
	if len(t.Monitors) != int(contract.Supporting) {
		return nil
	}
	add := func(name, stream string, holds bool) {
		rule := item{name, stream, status.LevelOK}
		if !holds {
			rule.Level = status.LevelBad
		}
		all = append(all, rule)
	}
	bits := t.Monitors[contract.InvariantMonitor]
	for i := range min(len(bits), contract.InvariantMonitor.Width()) {
		if stream := contract.InvariantMonitor.Output(i); safetyRules[stream] != "" {
			add(safetyRules[stream], stream, bits[i] == '1')
		}
	}
	for _, name := range t.failedOwnRules() {
		add("Your own safety rule", name, false)
	}
	add("No stuck position", "liveness", strings.HasPrefix(t.Monitors[contract.LivenessMonitor], "0"))
	return all
}

// failedOwnRules names the invariants that the user has added to spec 04, and that fail at this tick.
func (t *recordedTick) failedOwnRules() (names []string) {
	for _, a := range t.Anomalies {
		if a.Reason != reason.InvariantViolated {
			continue
		}
		for name := range strings.SplitSeq(strings.TrimSuffix(a.Args.Name, ",all"), ",") {
			if safetyRules[name] == "" {
				names = append(names, name)
			}
		}
	}
	return names
}

func (t *recordedTick) decision() stage {
	s := stage{Name: "Decision", Result: "No order"}
	switch {
	case t.Exit != "":
		s.Result = "Sell"
	case t.Facts.PartialExit.Qty > 0:
		s.Result = "Scale out"
	case t.Act != nil && t.Act.Side == core.Buy:
		s.Result = "Buy"
	case t.Act != nil:
		s.Result = "Burn"
	case t.Request != nil && !t.Request.Approved:
		s.Result = "Asked you"
	case explain.Refusal(t.Tick) != "":
		s.Result = "No buy"
	}
	if t.Quarantine.Active {
		s.Note = "In quarantine"
	}
	return s
}

// Streams serves what each spec read and wrote, as taud why --specs prints it, for the tick whose record
// the query names. That takes a replay, so it serves only one request a second.
func (p *Page) Streams() http.Handler {
	var busy sync.Mutex
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !busy.TryLock() {
			http.Error(w, "The daemon is busy. Try again in a second.", http.StatusTooManyRequests)
			return
		}
		defer time.AfterFunc(renewed, busy.Unlock)
		lines, err := p.streams(r.Context(), r.FormValue("record"))
		if err != nil {
			http.Error(w, "The streams are not available here. Run taud why --specs.", http.StatusNotFound)
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = io.WriteString(w, strings.Join(lines, "\n")) // the client may be gone
	})
}

func (p *Page) streams(ctx context.Context, record string) ([]string, error) {
	seq, err := strconv.ParseUint(record, 10, 64)
	if err != nil {
		return nil, err
	}
	var inside *trace.Tick
	//nolint:contextcheck // Trace reads only local files
	err = records.Read(ctx, p.LedgerDir, records.Start{Seq: seq, Bare: true}, func(rec *records.Record) (err error) {
		if rec.Kind != ledger.KindTick {
			return nil
		}
		inside, err = replay.Trace(p.LedgerDir, rec.Raw.Whole())
		return cmp.Or(err, records.Stop)
	})
	if err != nil || inside == nil {
		return nil, cmp.Or(err, io.EOF)
	}
	return append([]string{fmt.Sprint("tick ", inside.Tick)}, inside.Lines()...), nil
}
