package loop

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/logging"
	"github.com/taudaemon/taudaemon/daemon/report"
)

// lastTick holds the details of the last tick that reports need besides the state.
type lastTick struct {
	healthy, fresh bool
	sources        []report.Source
	breakEven      *breakEvenView
	equity         string
	record         core.Tick
}

// reportTick publishes the tick to the log, the metrics, /statusz and the operator, and queues
// TickOverrun if it missed its deadline. Without a server, only OnTick sees the tick.
func (l *Loop) reportTick(obs *core.Observation, d *core.Decision, v *core.Verdicts, took time.Duration) {
	if took > l.Config.Tick.Deadline {
		l.events = append(l.events, core.Anomaly{Code: core.TickOverrun, Detail: fmt.Sprintf("tick %d took %v, at most %v expected",
			l.state.Tick, took.Round(time.Millisecond), l.Config.Tick.Deadline)})
	}
	if l.OnTick != nil {
		l.OnTick(obs, d, &l.state)
	}
	if l.Server == nil {
		return
	}
	wasQuarantined := l.last.record.Quarantine.Active
	l.last = lastTick{
		healthy: d.Healthy, fresh: d.Facts.Fresh.OK, equity: d.Facts.Equity.String(),
		sources: l.sources(obs), breakEven: newBreakEvenView(&l.boot.Params, &l.state, obs, &d.Facts), record: core.NewTick(obs, v, &l.state, d),
	}
	q := l.state.Quarantine
	switch {
	case q.Active && !wasQuarantined:
		logging.Warn(l.Log, "quarantined", "reason", string(q.Reason), "tick", l.state.Tick, "incident", q.Incident, "manual", q.Manual,
			"anomalies", d.Anomalies)
		l.Server.Metrics().Quarantine(string(q.Reason))
	case !q.Active && wasQuarantined:
		l.Log.Info("released from quarantine", "tick", l.state.Tick)
	}
	if l.state.Position.Qty == 0 && d.Facts.Fresh.OK && obs.Account.Err == "" { // otherwise unknown or irrelevant
		if poor := !d.Facts.Affordable; poor && !l.poor {
			logging.Warn(l.Log, "the account can't pay for a buy", "quantity", l.boot.Params.TradeQty.String(), "price", d.Facts.Price.String(),
				"has", obs.Account.Quote.String())
		} else if !poor && l.poor {
			l.Log.Info("the account can pay for a buy again", "has", obs.Account.Quote.String())
		}
		l.poor = !d.Facts.Affordable
	}
	l.Log.V(1).Info("tick", "tick", l.state.Tick, "in", l.last.record.In, "out", l.last.record.Out, "price", d.Facts.Price.String(),
		"fresh", d.Facts.Fresh.OK, "quorum", d.Facts.Fresh.Quorum, "profit", d.Facts.Profit.Profit.String(), "breakEven", l.last.breakEven,
		"echo", d.Facts.Echo,
		"healthy", d.Healthy, "refused", d.Denied, "took", took.String())
	for _, a := range d.Anomalies {
		l.Server.Metrics().Anomaly(string(a.Code))
	}
	l.Server.Metrics().Tick(took, d.Healthy)
	l.publish()
}

// sources returns each source's status, including why it is stale.
func (l *Loop) sources(obs *core.Observation) []report.Source {
	out := make([]report.Source, len(obs.Quotes))
	freshness := l.boot.Params.FreshnessAt(&l.state)
	for i := range obs.Quotes {
		q := &obs.Quotes[i]
		why := freshness.WhyStale(i, q, obs.MS)
		out[i] = report.Source{Name: q.Source, OK: why == "", Why: why, ReceivedMillis: q.Received}
		if q.Server != 0 {
			out[i].ClockAheadMillis = new(q.Clock().AheadMS())
		}
		if q.Err != "" {
			l.Server.Metrics().SourceFailed(q.Source, q.Err)
			continue
		}
		out[i].Price, out[i].PublishedMillis, out[i].AgeMillis = q.Price.String(), q.Published, new(obs.MS-q.Published)
		if q.Confidence != 0 {
			out[i].Confidence = q.Confidence.String()
		}
	}
	return out
}

// publish passes the current status to the server and to Leadership, which sends it to the operator
// when a report is due.
func (l *Loop) publish() {
	r := l.Report(v1alpha1.PhaseRunning)
	s := report.Snapshot{Report: r, Equity: l.last.equity, Sources: l.last.sources, Solver: l.last.breakEven, Detail: &l.last.record,
		DiskLow: l.diskLow}
	for _, a := range l.last.record.Anomalies {
		s.Anomalies = append(s.Anomalies, string(a.Code))
	}
	if l.last.record.Obs != nil { // this process has ticked
		s.Why = l.last.record.Why()
	}
	l.Server.Set(s)
	l.Leadership.Publish(r)
}

// reportedText is the maximum length in bytes of each free-text field in a report. It leaves room
// for the consistency proof.
const reportedText = 256

// Report returns the daemon's current status. Only a tick can buy, and every tick rereads the
// commands, so a report with ReduceOnly set stays accurate until the operator withdraws the command.
func (l *Loop) Report(phase v1alpha1.Phase) v1alpha1.Report {
	s := &l.state
	r := v1alpha1.Report{
		UnixMilli: l.Clock.Wall().UnixMilli(), Phase: phase, Epoch: l.Leadership.Epoch(),
		ConfigDigest: l.boot.Config, SpecDigest: l.boot.Specs[contract.Kernel].Digest, Engine: l.boot.Engine,
		Tick: int64(s.Tick), Healthy: l.last.healthy, OracleFresh: l.last.fresh,
		Quarantine: quarantineReport(s.Quarantine), Position: positionReport(s),
		Ledger:     LedgerHead(l.Ledger),
		OpenIntent: s.Open != nil, Draining: l.flatten, Acknowledged: s.Released, ReduceOnly: l.Leadership.Commands().ReduceOnly,
	}
	if l.last.record.Obs == nil { // no tick yet in this process
		return r
	}
	r.Decision = clip(l.last.record.Why())
	if len(l.last.record.Anomalies) > 0 {
		a := &l.last.record.Anomalies[0]
		r.Anomaly = &v1alpha1.AnomalyReport{Code: string(a.Code), Detail: clip(a.Detail)}
	}
	r.FreshSources = clip(freshSources(l.last.sources))
	return r
}

// freshSources lists the fresh sources, followed by each stale one with its reason.
func freshSources(sources []report.Source) string {
	var fresh []string
	others := ""
	for i := range sources {
		if s := &sources[i]; s.OK {
			fresh = append(fresh, s.Name)
		} else {
			others += fmt.Sprintf("%s%s (%s)", v1alpha1.SourceNotFresh, s.Name, s.Why)
		}
	}
	return cmp.Or(strings.Join(fresh, ", "), "none") + others
}

func clip(text string) string { return strings.ToValidUTF8(text[:min(reportedText, len(text))], "") }

func quarantineReport(q core.Quarantine) v1alpha1.QuarantineReport {
	if !q.Active {
		return v1alpha1.QuarantineReport{}
	}
	release := v1alpha1.ReleaseAuto
	if q.Manual {
		release = v1alpha1.ReleaseManual
	}
	return v1alpha1.QuarantineReport{
		Active: true, Incident: q.Incident, Reason: string(q.Reason), SinceTick: int64(q.Since), Release: release, CleanTicks: int64(q.Clean),
	}
}

func positionReport(s *core.State) v1alpha1.PositionReport {
	p := v1alpha1.PositionReport{
		Quantity: s.Position.Qty.String(), RealizedPnL: s.RealizedPnL.String(), Burned: s.Burned.String(), ExitPending: s.Exit != "",
	}
	if s.Position.Qty > 0 {
		p.Cost, p.EntryTick = s.Position.Cost.String(), int64(s.Position.EntryTick)
	}
	return p
}

// LedgerHead returns the ledger's head in the form of a report, not signed yet.
func LedgerHead(l Ledger) *v1alpha1.LedgerReport {
	head := l.Head()
	leaf := head.Leaf.String()
	return &v1alpha1.LedgerReport{Origin: l.Origin(), Size: int64(head.Size), Head: leaf, ShortHead: leaf[:12], Root: head.Root.String()}
}

// Attest signs the ledger head in a report, and adds a consistency proof from ledger size from. It
// adds no proof if from is 0 or exceeds the ledger's size. It never signs the head of a different
// ledger. It is used as lease.Options.Attest.
func Attest(l *ledger.Ledger, r *v1alpha1.Report, from int64) error {
	if from < 0 || from > r.Ledger.Size {
		from = 0
	}
	a, err := l.Attest(uint64(max(r.Ledger.Size, 0)), uint64(from))
	if err != nil {
		return err
	}
	if a.Origin != r.Ledger.Origin || a.Leaf.String() != r.Ledger.Head || a.Root.String() != r.Ledger.Root {
		return fmt.Errorf("the reported head at %d records: expected %s, root %s, of %s, found %s, root %s, of %s",
			a.Size, a.Leaf, a.Root, a.Origin, r.Ledger.Head, r.Ledger.Root, r.Ledger.Origin)
	}
	r.Ledger.Key, r.Ledger.Signature, r.Ledger.Rotation = a.Key, a.Signature, a.Rotation
	if r.Proof = nil; from > 0 {
		r.Proof = &v1alpha1.ConsistencyProof{From: from}
		for _, h := range a.Proof {
			r.Proof.Hashes = append(r.Proof.Hashes, base64.StdEncoding.EncodeToString(h[:]))
		}
	}
	return nil
}
