package simulation

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// This file lets the daemon's probes fail while a dependency is broken. A failed probe shows
// nothing about the fault, so its problem must stay, and the owner must get no all-clear.

// These times count from the start of the fault. The probes fail for longer than any earlier
// reading counts as recent. The time that follows shows a problem that ends together with that
// outage.
const (
	probesFail   = noticeTime + 20*time.Second
	probesReturn = probesFail + 70*time.Second
	probedLength = probesReturn + 30*time.Second
)

// knownFault is what the user was shown and told before the probes began to fail.
type knownFault struct {
	screens []statusScreen
	codes   []string
	alarms  alarms
}

// failProbes begins that outage.
func (r *dependencyRun) failProbes() error {
	r.logf("THE PROBES FAIL")
	r.probesFail = true
	r.known = &knownFault{alarms: r.owner.alarms()}
	r.known.screens, r.known.codes = r.screens()
	return r.judgeAlarmCount(r.known.alarms)
}

// serveFailedProbe responds for the venue, the archive and the candles, and reports whether it has.
func (r *dependencyRun) serveFailedProbe(rw http.ResponseWriter, request *http.Request) bool {
	switch {
	case request.Host == candlesHost:
		rw.Header().Set("Retry-After", "1")
		rw.WriteHeader(http.StatusTooManyRequests)
	case request.Host == storeHost, strings.HasPrefix(request.Host, "api."+r.venue):
		rw.WriteHeader(http.StatusServiceUnavailable)
	default:
		return false
	}
	return true
}

// judgeKnownFault judges the run from the first failed probe until the repair.
func (r *dependencyRun) judgeKnownFault(at time.Duration) error {
	screens, codes := r.screens()
	for i, s := range screens {
		switch before := r.known.screens[i]; {
		case r.plan.fault.halts && s.state == v1alpha1.StatePending: // It keeps starting over.
		case before.alarm && !s.alarm, before.state == v1alpha1.StateStalled && s.state != before.state:
			return fmt.Errorf("expected a failed probe to leave %+v, found %+v", before, s)
		}
	}
	for _, known := range r.known.codes {
		if !slices.ContainsFunc(codes, func(code string) bool { return fault.Covers(code, known) }) {
			return fmt.Errorf("expected the problem %s to stay, found %q", known, codes)
		}
	}
	for _, code := range r.owner.alarms().cleared[len(r.known.alarms.cleared):] {
		// A quarantine for an overdue sale really ends while the order's status is unknown.
		if r.known.alarms.open[code] != "" && code != "Quarantined" {
			return fmt.Errorf("expected no all-clear for %s, found %q", code, r.owner.texts)
		}
	}
	return r.judgeHeartbeat(at)
}

// judgeAlarmCount checks that each cause has had one alarm and one all-clear at most.
func (r *dependencyRun) judgeAlarmCount(a alarms) error {
	causes := 1
	// A restarted daemon does not know what the last one has announced.
	if r.plan.fault.then != nil || r.plan.restartAfter > 0 {
		causes++
	}
	if r.known != nil && !r.probesFail { // The failed probes were a cause of their own.
		causes++
	}
	return cmp.Or(
		expect(len(causesAmong(a.raised)) <= causes, "expected one alarm for a cause, found %q", r.owner.texts),
		expect(len(causesAmong(a.cleared)) <= causes, "expected one all-clear, found %q", r.owner.events),
	)
}
