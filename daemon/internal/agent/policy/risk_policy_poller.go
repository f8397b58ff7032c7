package policy

import (
	"cmp"
	"context"
	"crypto/sha256"
	"math/rand/v2"
	"reflect"
	"strings"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/riskpolicy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
)

const (
	// Interval is the time between two reads, and the usual timeout of each.
	Interval = 5 * time.Second
	// maxInterval is the longest time from a failed read to the next read. Two failures in a row
	// then still leave time for a third read before the last copy expires.
	maxInterval = 10 * time.Second
	// Validity is how long a fetched policy permits buys, from when its request was sent.
	Validity = 30 * time.Second
	// unboundInterval replaces Interval for a Paper agent without an allocation, to spare the API server.
	unboundInterval = 30 * time.Second
)

// Options configure a Poller.
type Options struct {
	// Get reads the policy from the API server or the manifest's file. Its error is NotFound if there is none.
	Get func(context.Context) (*v1alpha1.RiskPolicy, error)
	// Agent is the resource that the daemon runs. OwnSpecs is set if its specs are not the bundled
	// ones.
	Agent    *v1alpha1.TauDaemon
	OwnSpecs bool
	// Required blocks buys while there is no policy.
	Required bool
	// Now reads the loop's monotonic clock.
	Now func() time.Duration
	// Wall reads the loop's wall clock. It is time.Now if nil.
	Wall func() time.Time
	Log  logr.Logger
}

// Poller reads the RiskPolicy periodically, and gives the loop its latest copy.
type Poller struct {
	o       Options
	latest  atomic.Pointer[riskpolicy.Copy]
	changed chan struct{}
	// slow is set if the last read took an Interval. Only Poll uses it.
	slow bool
}

// NewPoller returns a Poller that has not read the policy yet.
func NewPoller(o Options) *Poller {
	if o.Wall == nil {
		o.Wall = time.Now
	}
	p := &Poller{o: o, changed: make(chan struct{}, 1)}
	p.latest.Store(&riskpolicy.Copy{Unbound: p.onPaper()})
	return p
}

// onPaper reports whether the agent is not Live. A policy then binds it only if it has an
// allocation.
func (p *Poller) onPaper() bool { return !agentspec.IsLive(p.o.Agent) }

// Latest returns the most recently read copy of the RiskPolicy.
func (p *Poller) Latest() riskpolicy.Copy { return *p.latest.Load() }

// Changed returns a channel that fires when the RiskPolicy has changed.
func (p *Poller) Changed() <-chan struct{} { return p.changed }

// Run polls at once, and then every Interval until ctx is done. After a failure, it draws a time
// between Interval and maxInterval. So an overloaded API server gets fewer requests, and daemons
// that failed together do not try again together.
func (p *Poller) Run(ctx context.Context) {
	// The jitter only has to differ between agents. A fixed seed keeps a simulation repeatable.
	seed := sha256.Sum256([]byte(p.o.Agent.Namespace + "/" + p.o.Agent.Name))
	jitter := rand.New(rand.NewChaCha8(seed))
	for {
		sent := time.Now()
		p.Poll(ctx)
		interval := Interval
		switch c := p.Latest(); {
		case c.Unbound && c.Policy != nil:
			interval = unboundInterval
		case c.Err != nil:
			interval += time.Duration(jitter.Int64N(int64(maxInterval - Interval)))
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(interval - time.Since(sent)):
		}
	}
}

// Poll reads the policy once. After a failure, the last copy stays until it expires. Poll must not
// be called concurrently.
func (p *Poller) Poll(ctx context.Context) {
	timeout := Interval
	if p.slow { // A slow API server must still deliver the kill switch.
		timeout = maxInterval
	}
	begun := time.Now()
	defer func() { p.slow = time.Since(begun) >= Interval }()
	request, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	last := p.Latest()
	sent := p.o.Now()
	next := riskpolicy.Copy{Expires: sent + Validity, Unbound: p.onPaper()}
	switch found, err := p.o.Get(request); {
	case err == nil && agentspec.Bound(p.o.Agent, &found.Spec):
		next.Unbound = false
		next.Policy, next.Violation = p.judge(found)
	case err == nil:
		next.Policy = withoutAllocation(found)
	case apierrors.IsNotFound(err) && p.o.Required:
		next.Policy = &core.Policy{Verdict: core.PolicyRequired}
	case apierrors.IsNotFound(err):
		next.Policy = &core.Policy{Verdict: core.PolicyAbsent}
	case ctx.Err() != nil:
		return // The read was cancelled because the daemon is stopping, which is no failure.
	default:
		next, next.Err = last, err
	}
	p.latest.Store(&next)
	switch {
	case next.Err != nil && last.Err == nil:
		logging.Warn(p.o.Log, "reading the RiskPolicy failed; an agent that it binds buys nothing without a valid copy",
			"error", next.Err.Error())
	case next.Err == nil && last.Err != nil:
		p.o.Log.Info("the RiskPolicy can be read again")
	}
	if !reflect.DeepEqual(next.Policy, last.Policy) {
		select {
		case p.changed <- struct{}{}:
		default:
		}
	}
}

// withoutAllocation returns the policy as it applies to a Paper agent without an allocation. Its
// only effect is that a kill switch set to Off lifts one that latched earlier.
func withoutAllocation(found *v1alpha1.RiskPolicy) *core.Policy {
	if position, incident := found.KillSwitch(); position == v1alpha1.KillSwitchOff {
		return &core.Policy{Verdict: core.PolicyAbsent, KillSwitch: core.KillSwitchOff, Incident: incident}
	}
	return &core.Policy{Verdict: core.PolicyAbsent}
}

// judge returns the policy as it applies to the agent, and its violations in one line.
func (p *Poller) judge(found *v1alpha1.RiskPolicy) (judged *core.Policy, violation string) {
	judged = &core.Policy{
		UID: string(found.UID), Generation: found.Generation,
		Limits: limits(&found.Spec.Limits), Verdict: core.PolicyCompliant,
		Untrusted: !agentspec.TrustsPrices(&p.o.Agent.Spec, &found.Spec.Limits),
	}
	judged.KillSwitch, judged.Incident = p.killSwitch(found)
	if a := found.Spec.Allocation(p.o.Agent.Name); a != nil {
		// A malformed capital is reported as a violation of the policy, so the error is not needed
		// here.
		capital, _ := fixed.Parse(string(a.Capital))
		judged.Allocation = core.PolicyAllocation{Market: string(a.Market), Secret: a.SecretRef.Name, Capital: capital}
	}
	if err := agentspec.Violations(p.o.Agent, p.o.OwnSpecs, &found.Spec).Err(agentspec.Origin{}); err != nil {
		judged.Verdict = core.PolicyViolated
		violation = strings.ReplaceAll(err.Error(), "\n", "; ")
		if agentspec.StopLooksLikePercent(&found.Spec.Limits) {
			judged.Limits.StopLossBps = nil // Core would impose it, so one typo would sell all positions.
		}
	}
	judged.Clip()
	return judged, violation
}

// killSwitch returns the policy's kill switch and its incident number. A switch that was set by
// hand has no number. It gets the Unix time at which this process first saw it, so that an Off for
// an earlier incident does not lift it.
func (p *Poller) killSwitch(found *v1alpha1.RiskPolicy) (core.KillSwitch, int64) {
	position, incident := found.KillSwitch()
	if incident > 0 || position == "" || position == v1alpha1.KillSwitchOff {
		return core.KillSwitch(position), incident
	}
	last := cmp.Or(p.Latest().Policy, &core.Policy{})
	if last.KillSwitch == core.KillSwitch(position) {
		return last.KillSwitch, last.Incident
	}
	return core.KillSwitch(position), max(p.o.Wall().Unix(), last.Incident+1)
}

// BoundsOutages reports whether the policy ends a position after oracle.maxAgeHeld, even if its
// exchange stop rests.
func BoundsOutages(p *v1alpha1.RiskPolicy) bool { return new(limits(&p.Spec.Limits)).BoundOutages() }

func limits(l *v1alpha1.PolicyLimits) core.PolicyLimits {
	exchanges := make([]string, len(l.Exchanges))
	for i, e := range l.Exchanges {
		exchanges[i] = string(e)
	}
	return core.PolicyLimits{
		StopLossBps:          l.StopLossBps,
		SlippageBps:          l.SlippageBpsLimit,
		EmergencySlippageBps: l.EmergencySlippageBps,
		MaxPriceAgeMS:        int32(l.MaxPriceAge.Value().Milliseconds()),
		RequireExchangeStop:  l.RequireExchangeStop,
		Exchanges:            strings.Join(exchanges, ","),
	}
}
