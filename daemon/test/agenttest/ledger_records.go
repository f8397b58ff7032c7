package agenttest

import (
	"encoding/json"
	"reflect"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// Records returns all records of the ledger.
func (a *Agent) Records() (all []*ledger.Record) {
	a.T.Helper()
	for rec, err := range ledger.Scan(a.Dir, 0) {
		a.Must(err)
		all = append(all, rec)
	}
	return all
}

// Ticks returns the bodies of the tick records.
func (a *Agent) Ticks() []core.Tick { return bodies[core.Tick](a, ledger.KindTick) }

// Steps returns the bodies of the step records, without the recorded stop checks.
func (a *Agent) Steps() []core.Step {
	return slices.DeleteFunc(bodies[core.Step](a, ledger.KindStep), func(s core.Step) bool { return s.Obs == nil })
}

// Outcomes returns the bodies of the outcome records.
func (a *Agent) Outcomes() []core.Outcome { return bodies[core.Outcome](a, ledger.KindOutcome) }

// Commands returns the bodies of the command records.
func (a *Agent) Commands() []core.Command { return bodies[core.Command](a, ledger.KindCommand) }

func bodies[T any](a *Agent, kind ledger.Kind) (all []T) {
	a.T.Helper()
	for _, rec := range a.Records() {
		if rec.Kind == kind {
			var body T
			a.Must(json.Unmarshal(rec.Body(), &body))
			all = append(all, body)
		}
	}
	return all
}

// Anomalies returns the codes of the anomalies that were recorded after this tick, in order.
func (a *Agent) Anomalies(after uint64) (codes []core.AnomalyCode) {
	a.T.Helper()
	for _, tick := range a.Ticks() {
		for _, anomaly := range tick.Anomalies {
			if tick.Tick > after {
				codes = append(codes, anomaly.Code)
			}
		}
	}
	return codes
}

// UntilAnomaly ticks until a new anomaly with this code is recorded, at most limit times.
func (a *Agent) UntilAnomaly(code core.AnomalyCode, limit int) {
	a.T.Helper()
	since := a.State().Tick
	a.Until(string(code), limit, func() bool { return slices.Contains(a.Anomalies(since), code) })
}

// CheckQuarantine fails the test unless the agent is quarantined for this reason. The release must
// be manual exactly if the reason demands it.
func (a *Agent) CheckQuarantine(code core.AnomalyCode) {
	a.T.Helper()
	if q := a.State().Quarantine; !q.Active || q.Reason != code || q.Manual != code.AlwaysManual() {
		a.T.Fatalf("want a quarantine for %s (manual %t), got %+v and anomalies %+v",
			code, code.AlwaysManual(), q, a.LastTick().Anomalies)
	}
}

// CheckReplay fails the test unless the ledger replays to the loop's state and passes the audit,
// every intent has an order ID of its own, and another logic version would find the same money after
// every record.
func (a *Agent) CheckReplay() {
	a.T.Helper()
	var replayer replay.Replayer
	other := replay.Replayer{FollowAll: true}
	auditor := audit.Auditor{LogicVersion: core.LogicVersion}
	ids := map[string]bool{}
	for _, rec := range a.Records() {
		a.Must(replayer.Apply(rec))
		a.Must(auditor.Apply(rec))
		a.Must(other.Apply(rec))
		want := a.money(&replayer)
		got := a.money(&other)
		if got != want {
			a.T.Fatalf("after record %d (%s), another logic version would find\n%s\nwant\n%s",
				rec.Seq, rec.Kind, got, want)
		}
		if open := replayer.State.Open; open != nil && open.Seq == rec.Seq {
			lateBuy := rec.Kind == ledger.KindCommand && open.Side == core.Buy // It is adopted under its own ID.
			if ids[open.ID] && !lateBuy {
				a.T.Fatalf("two intents have the order ID %s", open.ID)
			}
			ids[open.ID] = true
		}
	}
	if !reflect.DeepEqual(&replayer.State, a.State()) {
		a.T.Fatalf("replay gives\n%+v\nthe loop had\n%+v", replayer.State, *a.State())
	}
}

// money describes what a replayer has found, without what may continue from an earlier tick.
func (a *Agent) money(r *replay.Replayer) string {
	s := &r.State
	b := r.State.BooksToRecord()
	b.Quarantine.Clean = 0
	fallback := core.FallbackExit{}
	if s.Fallback != nil {
		fallback = core.FallbackExit{
			Seq:         s.Fallback.Seq,
			ID:          s.Fallback.ID,
			Qty:         s.Fallback.Qty,
			ResendToken: s.Fallback.ResendToken,
		}
	}
	var resolved []any
	for _, order := range s.Resolved {
		resolved = append(resolved, order.ID, order.Estimated, order.Booked, order.EntryTick)
	}
	text, err := core.Encode([]any{
		b.Accounts, b.Open, fallback, b.Policy, append([]core.Anomaly{}, b.OutcomeAnomalies...), b.Strategy,
		s.Strategy.Seen, s.Tick, s.LastPrice, s.Kernel.Holding, s.Config, s.Specs, r.Stopped, r.Incomplete, r.SettledMS,
		r.OrderIDs, resolved,
	})
	a.Must(err)
	return string(text)
}
