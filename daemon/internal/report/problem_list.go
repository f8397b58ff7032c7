package report

import (
	"cmp"
	"errors"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/proposal"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// This file holds the complete rule for Report.Problems. The list is made at each heartbeat, so no
// entry waits for a tick, and no decision reads it.
//
// A listed problem ends only when a reading shows that it is over. A reading that fails or is
// missing leaves it as it is, and so does a cause that hides it for a while.

const (
	// outageDelay outlasts the time between two of the loop's probes, so that a single failed request
	// is no problem.
	outageDelay = 40 * time.Second
	// symptomDelay outlasts an ordinary exit, and the outageDelay of a cause.
	symptomDelay = time.Minute
	// slowResponse is the response time from which an exchange is listed as slow. It lies just below the
	// timeout of the routine queries, which then begin to fail.
	slowResponse = 1500 * time.Millisecond
	// slowOrderDelay replaces outageDelay while an order waits. The slow response itself counts towards it.
	slowOrderDelay = 3 * time.Second
	// maxSuspected bounds Report.Suspected.
	maxSuspected = 3
)

// check is one possible problem at one heartbeat.
type check struct {
	code fault.Code
	// The problem is present if failed is set, or if it has a detail.
	failed bool
	detail string
	// unknown is true if the latest reading can't show the problem or its end.
	unknown bool
	// recurred is true if the problem is an event that has just happened, so that it counts from now.
	recurred bool
	// room is the most bytes of the detail, or 0 for the usual length.
	room int

	// needsFix and endangers are for a problem whose row can't say so, because it depends on the case.
	needsFix, endangers bool
	// delay is how long the problem must be present before it is listed. age is how long it has lasted
	// when it is first found.
	delay, age time.Duration
}

func (c *check) present() bool { return c.failed || c.detail != "" }

// problemTimes has each present problem, by its code.
type problemTimes map[fault.Code]sighting

// sighting is what earlier heartbeats have found of a problem.
type sighting struct {
	since time.Time
	// listed is true once the problem has been listed, and detail is the last one that it had.
	listed bool
	detail string
}

// list sets the problems and the suspected faults of out from the checks, in their order, and updates the
// times. exposed is true if a position is held, or an order is open.
func (times problemTimes) list(checks []check, exposed bool, now time.Time, out *v1alpha1.Report) {
	explained := slices.Clip(fault.Of(out.Quarantine.Reason).Explains)
	for _, c := range checks {
		seen := times[c.code]
		switch {
		case c.present():
			seen.detail = c.detail
		case c.unknown && seen.listed:
		default:
			delete(times, c.code)
			continue
		}
		hidden := slices.Contains(explained, c.code)
		switch {
		case hidden && !seen.listed:
			seen.since = now // A symptom gets its whole delay to end after its cause.
		case seen.since.IsZero(), c.recurred:
			seen.since = now.Add(-c.age)
		}
		seen.listed = seen.listed || !hidden && now.Sub(seen.since) >= c.delay
		times[c.code] = seen
		if hidden {
			continue
		}
		if !seen.listed {
			out.Suspected = append(out.Suspected, string(c.code))
			continue
		}
		row := fault.Of(c.code)
		explained = append(explained, row.Explains...)
		out.Problems = append(out.Problems, v1alpha1.Problem{
			Code:      string(c.code),
			Since:     metav1.NewTime(seen.since.Round(0)),
			Message:   row.Message(""),
			Detail:    explain.Enclosed(clip.Sentences(seen.detail, cmp.Or(c.room, reportedText))),
			NeedsFix:  c.needsFix || row.Ends == fault.ByUser,
			Endangers: c.endangers || exposed && row.Consequence.Endangers,
		})
	}
	out.Problems = out.Problems[:min(len(out.Problems), v1alpha1.MaxProblems)]
	out.Suspected = out.Suspected[:min(len(out.Suspected), maxSuspected)]
}

// UnusableSecrets has why a Secret can't be used, or "", for each of three groups. The archive
// reports its own Secret.
type UnusableSecrets struct {
	Strategy, Notifications, Other string
	// UnusedEntries is Report.SecretWarning. It is no problem, because such entries may be harmless.
	UnusedEntries string
}

// NoteSecrets sets the problems with Secrets for the next reports. Any goroutine may call it.
func (r *Reporter) NoteSecrets(s UnusableSecrets) { r.secrets.Store(&s) }

// Continue takes the last report of an earlier daemon, and the digest of the present configuration.
// Without an edit, a restart changes no diagnosis: a strategy that was down stays down until it
// responds, and price sources that have worked are in an outage rather than misconfigured.
func (r *Reporter) Continue(last *v1alpha1.Report, digest string) {
	r.fault = last.Quarantine
	if last.ConfigDigest != "sha256:"+digest {
		return
	}
	r.earlierStrategyDown = last.Problem(v1alpha1.ReasonStrategyDown)
	r.hadQuorum = last.OracleFresh || last.QuorumLost
}

// addProblems adds all that does not work now to out, the worst first.
func (r *Reporter) addProblems(status loop.RunStatus, deps *loop.Dependencies, out *v1alpha1.Report) {
	room := make([]check, 0, 32) // on the stack, so that no heartbeat allocates the checks
	exposed := status.State.Position.Qty > 0 || status.State.Open != nil
	r.problemTimes.list(r.appendChecks(room, status, deps, out), exposed, time.Now(), out)
}

// logProblems logs each problem that has entered or left the list with the report next.
func (r *Reporter) logProblems(next *v1alpha1.Report) {
	for _, p := range next.Problems {
		if !slices.ContainsFunc(r.listed, func(known v1alpha1.Problem) bool { return known.Code == p.Code }) {
			logging.Warn(logging.Narrated(r.log), p.Message, "problem", p.Code, "error", p.Detail)
		}
	}
	for _, p := range r.listed {
		if next.Problem(p.Code) == nil {
			logging.Narrated(r.log).Info("a problem is no longer listed", "problem", p.Code)
		}
	}
	r.listed = next.Problems
}

// editCheck reports an edit that is held back. An edit that suspends the agent is in force, and is no mistake.
func (r *Reporter) editCheck() check {
	if errors.Is(r.HeldEdit, config.ErrSuspended) {
		return check{code: fault.SuspendedOnHost, failed: true}
	}
	return check{code: fault.EditHeld, detail: errorText(r.HeldEdit)}
}

// appendChecks appends all possible problems, the worst first. It reads the position, the unresolved
// order and the archive from out, and sets out.Probing.
func (r *Reporter) appendChecks(
	all []check, status loop.RunStatus, deps *loop.Dependencies, out *v1alpha1.Report,
) []check {
	out.Probing = out.Preflight != "" && !deps.Probed
	secrets := ptr.Deref(r.secrets.Load(), UnusableSecrets{})
	all = append(all, r.listingCheck(&status, deps))
	return append(r.appendExitChecks(all, status, deps, out),
		check{code: fault.TooManyOpenOrders, failed: deps.Venue.TooManyOpenOrders && !status.State.Holds()},
		r.editCheck(),
		r.strategyCheck(&status, secrets.Strategy),
		check{code: fault.SecretUnusable, detail: secrets.Other},
		r.candlesCheck(status.Strategy),
		check{code: fault.CandlesLate, detail: status.Strategy.LateCandles},
		r.engineCheck(&status),
		check{code: fault.DiskLow, detail: deps.DiskFull},
		r.archiveCheck(out.Archive),
		r.notificationsCheck(secrets.Notifications),
		r.sources.check(time.Now()),
		r.server.takeRefusal(),
		check{code: fault.NotListening, detail: r.server.NotListening()},
	)
}

// appendExitChecks appends the checks of all that a sale depends on.
func (r *Reporter) appendExitChecks(
	all []check, status loop.RunStatus, deps *loop.Dependencies, out *v1alpha1.Report,
) []check {
	exiting := out.Position.ExitPending
	unresolved := ptr.Deref(out.UnresolvedOrder, v1alpha1.UnresolvedOrder{})
	checks := []check{
		{code: reason.AnotherAccount, failed: deps.AnotherAccount},
		{code: fault.RestrictedLocation, failed: deps.Venue.Restricted},
		{code: reason.SellNotPermitted, detail: deps.Venue.Refusal},
		{code: fault.MarketDelisted, failed: deps.Venue.Unlisted && status.State.Holds(), delay: outageDelay},
		{code: fault.VenueUnavailable, detail: deps.Venue.Outage, delay: outageDelay},
		slowCheck(deps.Venue.ResponseTime, exiting || status.State.Open != nil && !status.State.Protected()),
		floorCheck(status, exiting),
		{code: reason.OrderUnresolved, detail: unresolved.LastError, delay: symptomDelay},
		{code: fault.ExitPending, failed: exiting, delay: symptomDelay},
		r.outageCheck(deps.Prices.Outage),
	}
	if status.Boot.Params.Pool {
		checks = append(chainChecks(status, deps), checks...)
	}
	return append(all, checks...)
}

// outageCheck takes whether the last reading was an outage of the prices.
func (r *Reporter) outageCheck(outage bool) check {
	c := check{code: reason.StalePrices, delay: outageDelay, room: v1alpha1.MaxLongTextBytes}
	if outage {
		c.detail = cmp.Or(r.sources.faults.String(), explain.Reason(reason.VenueDisagrees))
	}
	return c
}

// slowCheck takes the exchange's response time, and whether a sale or an order waits for the exchange.
func slowCheck(response time.Duration, waiting bool) check {
	c := check{code: fault.VenueSlow, delay: outageDelay}
	if response >= slowResponse {
		c.detail = "a response takes up to " + response.Round(time.Second).String()
	}
	if response > venue.SlowTimeout {
		c.detail += ", which is too slow for the daemon to sell; if you must sell, use the exchange's app"
	}
	if waiting {
		c.delay = slowOrderDelay
		c.age = response
	}
	return c
}

func floorCheck(status loop.RunStatus, exiting bool) check {
	c := check{code: fault.ExitBelowFloor, unknown: exiting && status.BidUnknown}
	if bid := IgnoredBid(status); exiting && bid > 0 {
		units := explain.UnitsAt(status.Boot)
		c.detail = "the bid is " + units.Price(bid.String()) +
			", and the market is at " + units.Price(status.Mark.Price.String())
	}
	return c
}

// strategyCheck takes why the Secret with the strategy's token can't be used, or "".
func (r *Reporter) strategyCheck(status *loop.RunStatus, secret string) check {
	c := check{code: fault.StrategyDown, detail: secret, needsFix: true}
	testCall := ptr.Deref(r.testCall.Load(), "")
	switch h := strategyHealth(status); {
	case h.Condition == proposal.Down:
		c.failed = true
		c.detail = cmp.Or(secret, h.Error)
		c.age = v1alpha1.StrategyDownAfter
	case h.Responded:
	case r.earlierStrategyDown != nil && missedResponse(&status.State.Strategy):
		c.failed = true
		c.detail = cmp.Or(secret, h.Error, r.earlierStrategyDown.Detail)
	case testCall != "", r.startedSilent: // A host has no earlier report, but its ledger counts the silence.
		c.detail = cmp.Or(secret, h.Error, testCall)
		// A correct script can fail on made-up bars, and then its next response ends the problem.
		c.needsFix = secret != "" || h.Error != "" || r.startedSilent
	}
	if !c.present() {
		c.detail = ptr.Deref(r.strategyProbe.Load(), "")
		c.delay = v1alpha1.StrategyDownAfter
	}
	return c
}

// missedResponse reports whether the ledger shows that the strategy has not answered its last request.
func missedResponse(s *core.StrategyState) bool { return s.Silent > 0 || s.Awaits() }

// candleFailure returns why the strategy's candles, or else their last probe, have failed. It may be nil.
func (r *Reporter) candleFailure(h proposal.Health) error {
	if h.Condition == proposal.NoCandles {
		return h.CandleErr
	}
	return ptr.Deref(r.candleProbe.Load(), nil)
}

// candlesCheck lists a failed probe too, although no signal is late yet. But if the same exchange fails as a price
// source, the status names it already, and its maintenance is no problem until a candle is overdue.
func (r *Reporter) candlesCheck(h proposal.Health) check {
	if f := r.sources.faults.Of(r.CandleSource); f != nil && f.Failure != "" && h.Condition != proposal.NoCandles {
		return check{code: fault.NoCandles, unknown: r.candleFailure(h) != nil}
	}
	c := check{code: fault.NoCandles, detail: errorText(r.candleFailure(h)), delay: v1alpha1.StrategyDownAfter}
	if h.Condition == proposal.NoCandles {
		c.failed = true
		c.delay = outageDelay
		if !h.Recent {
			c.age = v1alpha1.StrategyDownAfter
		}
	}
	return c
}

// engineCheck treats the failure of a Tau binary that has never worked as a wrong setting, which dates from
// the start of the daemon. The detail gets more room than usual, because it ends with the remedy.
func (r *Reporter) engineCheck(status *loop.RunStatus) check {
	c := check{code: reason.EngineUnavailable, detail: errorText(status.EngineFailure), room: 2 * reportedText}
	if status.EngineNeverWorked {
		c.needsFix = true
		c.age = time.Since(r.started)
	}
	return c
}

func errorText(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func (r *Reporter) archiveCheck(a *v1alpha1.ArchiveReport) check {
	refused := r.ArchiveRefused != nil && r.ArchiveRefused()
	return check{code: fault.ArchiveFailing, detail: ptr.Deref(a, v1alpha1.ArchiveReport{}).Error, needsFix: refused}
}

// notificationsCheck takes why a Secret of the notifications can't be used, or "". No response of a
// receiver needs a fix, because a chat service could otherwise fail the user's syncs.
func (r *Reporter) notificationsCheck(secret string) check {
	if secret != "" || r.DeliveryFailure == nil {
		return check{code: fault.NotNotifying, detail: secret, needsFix: true}
	}
	return check{code: fault.NotNotifying, detail: r.DeliveryFailure(), delay: outageDelay, room: adviceBytes}
}
