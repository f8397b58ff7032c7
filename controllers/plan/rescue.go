package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// This file holds the rule for a Live holder whose daemon can't guard its position. A new version waits for a
// sale, for a rollout slot, or for the owner's hold, in order to protect a daemon that works. If the daemon
// does not work, the new version may be the only cure, and a wait for its sale would never end. So the agent
// is rescued: it waits for none of the three.
//
// An outage of an exchange looks the same, and concerns many agents at once. To restart them all would cure
// nothing, and would take a bad version past the rollout slots. So a rescue needs proof that it helps:
//
//  1. The trial pod must do what the daemon can't: read the prices, or have a test sell accepted.
//  2. The daemon must still fail RescueConfirmation later, because the outage may just have ended.
//
// A trial pod places no order and mounts no ledger, so for some problems it passes during an outage too. Such
// a rescue waits while the rollout is paused, because the daemon may recover, and the new version is known to
// have failed elsewhere.
//
// A flat agent in an outage of its venue is not rescued. But it needs the same proof, because it would
// otherwise free its slot without a check of the new version.
//
// An agent whose last update brought the fault needs no proof, so that nothing delays a rollback. There are
// only as many of those as got a slot.
//
// A spec that is held back delays no rescue: see SetSpecAside. rescue_in_place.go covers a full quota.

// RescueConfirmation outlasts the time between two of a daemon's checks of its venue.
const RescueConfirmation = 40 * time.Second

// preventsExit reports whether a problem keeps a daemon from selling in time. A slow exchange does not, until
// a sale fails. A newer daemon may have a problem that this operator's catalog lacks.
func preventsExit(p v1alpha1.Problem) bool {
	return (p.Endangers || fault.Of(p.Code).Consequence.Endangers) && p.Code != string(fault.VenueSlow)
}

// escapesTrial reports whether a trial pod can pass although the cause of that problem lasts.
func escapesTrial(code string) bool {
	return slices.Contains([]fault.Code{
		fault.ExitPending, fault.ExitBelowFloor, reason.OrderUnresolved, fault.PoolBelowMarket, reason.CoinsMissing,
		v1alpha1.ReasonNoReport,
	}, fault.Code(code))
}

// cannotGuard returns the code of what keeps the daemon from guarding a Live position, or "".
func (o *Observed) cannotGuard() string {
	r := o.ReportState.Current()
	switch {
	case o.mode() != v1alpha1.ModeLive || o.Pod == nil && o.LiveReplicas() == 0:
		return ""
	case r == nil:
		return o.silentHolder()
	case holdsNothing(r) || o.neverTicked():
		return ""
	case r.Phase == v1alpha1.PhaseHalted && r.HaltedBy() == v1alpha1.HaltByDaemon:
		return v1alpha1.ReasonHalted
	case r.Phase != v1alpha1.PhaseRunning:
		return ""
	}
	// A problem that a trial can show comes first, because it may be the cause of the others.
	triable := func(p v1alpha1.Problem) bool { return preventsExit(p) && !escapesTrial(p.Code) }
	if i := slices.IndexFunc(r.Problems, triable); i >= 0 {
		return r.Problems[i].Code
	}
	if r.HasBlock(string(reason.SellNotPermitted)) { // The daemon can't even build the order.
		return string(reason.SellNotPermitted)
	}
	if i := slices.IndexFunc(r.Problems, preventsExit); i >= 0 {
		return r.Problems[i].Code
	}
	return ""
}

// silentHolder is cannotGuard without a current report. After LongestStart, any Lease has expired. A new pod
// does not help on a dead node, which needs a failover.
func (o *Observed) silentHolder() string {
	switch {
	case LastHeld(o.TauDaemon.Status.Position) == "" || o.Stranded(o.Pod):
		return ""
	case failsToRun(o.Pod):
		return v1alpha1.ReasonPodFailed
	case o.podStaysDown(), o.Now.Sub(o.Memory.ReportSeen) >= LongestStart && o.ProgressTimeLeft() <= 0:
		return v1alpha1.ReasonNoReport
	}
	return ""
}

// podStaysDown reports whether the daemon's pod has been missing or unable to start for LongestFailure, as
// when an admission policy demands a label that only the operator's new settings have.
func (o *Observed) podStaysDown() bool {
	return o.Memory.Daemon.Stalled && PodFailure(o.Pod) != "" && !o.Stranded(o.Pod)
}

// ObserveStuckSwitch sets o.StuckSwitch. Call ObserveOutages and set o.Memory.Files first.
//
// Any other edit was meant for mode Paper, and may loosen a stop. The rescue then needs SetSpecAside.
func (o *Observed) ObserveStuckSwitch() {
	if o.TauDaemon.Spec.Mode == v1alpha1.ModeLive || o.Applied == nil || o.cannotGuard() == "" {
		return
	}
	live := o.TauDaemon.DeepCopy()
	live.Spec.Mode = v1alpha1.ModeLive
	is := InputsOf(live, &o.Memory.Files)
	was, recorded := parseInputs(o.record().GetAnnotations()[desired.AnnotationInputs])
	o.StuckSwitch = recorded && was.spec == is.spec && was.files == is.files
}

// SpecBlocksRescue reports whether the daemon can't guard its position, and would get the operator's image
// if the spec were not held back. Call ChooseWanted first.
func (o *Observed) SpecBlocksRescue(image string) bool {
	heldBack := o.Wanted == nil || o.NotAllowed != nil || o.changesLedger()
	newImage := o.Approved() != nil && image != "" && image != o.Applied.Image && o.TauDaemon.Spec.Pod.Image == ""
	return heldBack && newImage && o.StatefulSet != nil && o.cannotGuard() != ""
}

// SetSpecAside makes rescue, the approved template with a new image, the wanted one. It is then an ordinary
// new version, which takes nothing from the spec. The agent stays Stalled, and buys nothing.
func (o *Observed) SetSpecAside(rescue *desired.Agent) {
	o.SpecSetAside = true
	o.Wanted = rescue
	o.Inputs = o.podInputs()
}

// finishRescue replaces a pod that can't guard its position and lacks the approved template, although the
// spec is held back.
func finishRescue(o *Observed, p *Plan) {
	outdated := o.Pod != nil && o.Approved() != nil && o.PodDigest() != o.Applied.Digest
	if outdated && o.cannotGuard() != "" && !o.cannotRun() {
		replacePod(o, p)
	}
}

// NeedsRescue reports whether a new version waits for nothing but its trial.
func (o *Observed) NeedsRescue() bool { return o.NewVersion() && o.cannotGuard() != "" }

// RescueLacksProof reports whether the agent needs a rescue whose trial would pass in an outage too.
func (o *Observed) RescueLacksProof() bool { return escapesTrial(o.mustCure()) }

// mustCure returns the code of the daemon's problem that the trial pod must not have, or "".
func (o *Observed) mustCure() string {
	if !o.NewVersion() || o.mayNeedNewVersion() || failsToRun(o.Pod) { // No outage explains these.
		return ""
	}
	if code := o.cannotGuard(); code != "" {
		return code
	}
	if r := o.ReportState.Current(); r != nil && o.mode() == v1alpha1.ModeLive {
		if p := r.Problem(string(fault.VenueUnavailable), string(fault.NodeUnavailable)); p != nil {
			return p.Code
		}
	}
	return ""
}

// requireCure adds to the checks of a trial what shows that the daemon's problem is gone. A daemon without
// prices may still sell, so its trial pod sends no signed request.
func (o *Observed) requireCure(checks *desired.TrialChecks) {
	switch o.mustCure() {
	case "":
	case string(reason.StalePrices):
		checks.Prices = true
	default:
		checks.Venue = true
		checks.Position = LastHeld(o.TauDaemon.Status.Position)
	}
}

// awaitsConfirmation reports whether the trial has passed so recently that the daemon may yet recover too.
func (o *Observed) awaitsConfirmation() bool {
	ended := Container(o.TrialPod(desired.DaemonTrialName(o.TauDaemon.Name))).State.Terminated
	return o.NeedsRescue() && o.mustCure() != "" && ended != nil &&
		o.Now.Sub(ended.FinishedAt.Time) < RescueConfirmation
}

// cureProblem is trialProblem for a trial that must cure a problem of the daemon.
func (o *Observed) cureProblem(t *Trial) *Cause {
	if t.LastFailure == "" {
		return &Cause{v1alpha1.ReasonOnTrial, fmt.Sprintf("the daemon has the problem %s. A separate pod is "+
			"checking whether the new version of the daemon ends that problem", t.Cures)}
	}
	return &Cause{ReasonUpdateWouldNotHelp, fmt.Sprintf("the daemon has the problem %s, and keeps its pod, because "+
		"the new version of the daemon failed too when it was tried in a separate pod: %s. The operator repeats "+
		"that trial at least every %.0f minutes. %s", t.Cures, t.LastFailure, LongestRetry.Minutes(), o.skipTrial())}
}

// failsForLong reports whether the daemon has been unable to guard its position for v1alpha1.ProblemGrace.
func (o *Observed) failsForLong() bool {
	code := o.cannotGuard()
	return slices.ContainsFunc(o.Memory.Problems, func(t Tracked) bool { return t.Code == code && t.Lasts })
}
