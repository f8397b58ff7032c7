package simulation

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	// noticeTime is how long a fault, or its repair, may take to show.
	noticeTime = 3 * time.Minute
	// pageTime leaves two minutes for an alert's rule, and half a minute for Prometheus.
	pageTime = 150 * time.Second
	// restartTime is how long a restart may keep an agent from being Ready.
	restartTime = 20 * time.Second
)

// faultMoment is what the agent is doing when a dependency breaks.
type faultMoment string

const (
	whileFlat      faultMoment = "flat"
	whileHolding   faultMoment = "holder"
	flatRestarts   faultMoment = "flat-restarts"
	holderRestarts faultMoment = "holder-restarts"
	stopIsHit      faultMoment = "stop-hit"
)

// dependencyCase is all that determines a run.
type dependencyCase struct {
	fault    dependencyFault
	venue    string
	interval time.Duration
	moment   faultMoment
	// blockTime is 0 at an exchange.
	blockTime time.Duration
	// length is how long the fault lasts.
	length time.Duration
	// restartAfter, if set, is the time from the start of the fault to a further restart.
	restartAfter time.Duration
}

func (c dependencyCase) holds() bool { return c.moment != whileFlat && c.moment != flatRestarts }
func (c dependencyCase) flat() bool  { return !c.holds() }
func (c dependencyCase) restarts() bool {
	return c.moment == flatRestarts || c.moment == holderRestarts
}
func (c dependencyCase) hitsStop() bool { return c.moment == stopIsHit }
func (c dependencyCase) daily() bool    { return c.interval == 24*time.Hour }

// failsProbes leaves out the cases that count the warnings of the fault alone, and a fault that is
// announced only later.
func (c dependencyCase) failsProbes() bool { return c.length == probedLength && c.fault.then == nil }

// onlyInFullTier saves CPU time in CI. The processes of the Tau binary take ten seconds for each case,
// and a restart is harder with daily ticks than with short ones.
func (c dependencyCase) onlyInFullTier() bool {
	if c.fault.name == tauFault {
		return !c.daily() || c.moment != whileHolding
	}
	return c.restarts() && !c.daily()
}

func (c dependencyCase) String() string {
	name := fmt.Sprintf("%s,%s,%v,%s", c.fault.name, c.venue, c.interval, c.moment)
	if c.blockTime > 0 {
		name += fmt.Sprint(",", c.blockTime)
	}
	return name
}

// venues returns those on which the fault runs.
func (f *dependencyFault) venues() []string {
	switch {
	case f.onChain:
		return []string{chainVenue}
	case f.bothVenues:
		return []string{"kraken", "binance"}
	}
	return []string{"kraken"}
}

// dependencyCases gives the cases on a chain each block time in turn.
func dependencyCases() (all []dependencyCase) {
	for _, f := range dependencyFaults {
		for _, venue := range f.venues() {
			for _, interval := range []time.Duration{15 * time.Second, 24 * time.Hour} {
				for _, moment := range []faultMoment{whileFlat, whileHolding, flatRestarts, holderRestarts, stopIsHit} {
					c := dependencyCase{fault: f, venue: venue, interval: interval, moment: moment}
					c.length = probedLength
					if f.onChain {
						c.blockTime = blockTimes[len(all)%len(blockTimes)]
					}
					if f.only == nil || f.only(c) {
						all = append(all, c)
					}
				}
			}
		}
	}
	return all
}

func dependencyCaseNamed(name string) dependencyCase {
	all := dependencyCases()
	return all[slices.IndexFunc(all, func(c dependencyCase) bool { return c.String() == name })]
}

// TestBrokenDependency checks that the status names a broken key, Secret or service, that a failed
// probe does not end that problem, and that listing it sells nothing.
func TestBrokenDependency(t *testing.T) {
	for _, c := range tier.QuarterOf(t, tier.Share(t, 39, dependencyCases())) {
		t.Run(c.String(), func(t *testing.T) { c.run(t) })
	}
}

func TestBrokenDependencyLong(t *testing.T) {
	tier.Long(t)
	TestBrokenDependency(t)
}

func TestMaintenanceOfAnHourIsOneWarningLong(t *testing.T) {
	tier.Long(t)
	for _, name := range tier.QuarterOf(t, []string{
		"venue-down,kraken,24h0m0s,stop-hit", "venue-down,binance,15s,stop-hit",
		"market-closed,kraken,15s,stop-hit", "market-closed,binance,24h0m0s,stop-hit",
	}) {
		t.Run(name, func(t *testing.T) {
			c := dependencyCaseNamed(name)
			c.length = time.Hour
			if got := c.run(t); !slices.Equal(got, []string{"VenueUnavailable"}) {
				t.Errorf("expected one warning VenueUnavailable, found %q", got)
			}
		})
	}
}

func TestProblemIsOneWarningAcrossARestart(t *testing.T) {
	for name, want := range map[string]string{
		"private-key-wrong,binance,24h0m0s,stop-hit": "SellNotPermitted",
		"strategy-hangs,kraken,15s,holder":           "StrategyDown",
		"strategy-fails,kraken,24h0m0s,flat":         "StrategyDown",
	} {
		t.Run(name, func(t *testing.T) {
			c := dependencyCaseNamed(name)
			c.restartAfter = noticeTime
			c.length = 6 * time.Minute
			if got := c.run(t); !slices.Equal(got, []string{want}) {
				t.Errorf("expected one warning %s, found %q", want, got)
			}
		})
	}
}

// run plays and judges the case. It returns the reasons of the warning Events.
func (c dependencyCase) run(t *testing.T) []string {
	if c.onlyInFullTier() {
		tier.Full(t)
	}
	if c.fault.name == tauFault {
		sandboxtest.Need(t)
	}
	t.Setenv("TAU_DOUBLE", "1")
	t.Setenv("TAU_DOUBLE_FAULT", "")
	r := &dependencyRun{plan: c, ports: new(twin)}
	bind := httpx.Bind
	defer func() { httpx.Bind = bind }()
	httpx.Bind = r.bind

	setUp := script{venue: c.venue, interval: c.interval, traits: []string{"stop", "cluster"}}
	if c.venue == chainVenue {
		setUp.traits = []string{"cluster", blockTraits[c.blockTime]}
	}
	setUp.more = []string{ownerSpec, c.fault.spec, "strategy: {silentTicks: 0}"}
	if c.daily() && c.fault.spec != pushedSpec {
		setUp.more = append(setUp.more, candlesSpec)
	}
	var err error
	runPrepared(t, setUp, t.Name(), traceOutput(), r.prepare, func(*world) { err = r.breakAndRepair() })
	if err != nil {
		t.Error(err)
	}
	return r.operator.warnings
}

// statusScreen is what a user sees in one place.
type statusScreen struct {
	name  string
	state v1alpha1.State
	alarm bool
	text  string
}

func (s statusScreen) green() bool { return s.state == v1alpha1.StateRunning && !s.alarm }

// screens returns the host's status and the resource. It also returns the code of each problem.
func (r *dependencyRun) screens() (screens []statusScreen, codes []string) {
	var s report.Status
	var listed struct {
		Report struct {
			Problems []struct{ Code, Message, Detail string }
		}
	}
	if response := r.callDaemon(http.MethodGet, pageAddress+"/statusz", ""); len(response) > 0 {
		check(json.Unmarshal(response, &s))
		check(json.Unmarshal(response, &listed))
	}
	verdict := s.Verdict(time.Now())
	host := statusScreen{"the host", status.StateOf(s.Report, s.NotReady), verdict.MustAct(), verdict.Cause()}
	for _, p := range listed.Report.Problems { // taud status has a row for each
		host.text += " | " + p.Message + " " + p.Detail
		codes = append(codes, p.Code)
	}
	screens = []statusScreen{host, r.operator.screen()}
	r.logf("SCREENS %+v", screens)
	return screens, codes
}

// breakAndRepair returns the first broken promise, or nil.
func (r *dependencyRun) breakAndRepair() error {
	c := r.plan
	r.warmUp()
	if err := r.expectGreen(c.holds()); err != nil {
		return fmt.Errorf("before the fault: %w", err)
	}
	r.logf("THE FAULT BEGINS")
	r.operator.warnings = nil
	r.owner = owner{}
	c.fault.begin(r)
	if c.restarts() {
		r.stop()
		r.operator.upgrade()
	}
	if c.hitsStop() {
		r.move(-700) // past the limit of the exchange stop
	}
	for at := reconcileInterval; at <= c.length+noticeTime; at += reconcileInterval {
		var cut error
		if at == noticeTime {
			cut = r.advanceComparingReports()
		} else {
			r.advance(reconcileInterval)
		}
		if err := cmp.Or(cut, r.judgeAt(at), r.judgePage(at)); err != nil {
			return fmt.Errorf("%v after the fault began: %w", at, err)
		}
		if at == faultChanges && c.fault.then != nil {
			c.fault.then(r)
		}
		if at == probesFail && c.failsProbes() {
			if err := r.failProbes(); err != nil {
				return err
			}
		}
		if at == probesReturn {
			r.probesFail = false
		}
		if at == c.length {
			r.logf("THE REPAIR")
			r.repair()
		}
		if at == c.restartAfter {
			r.stop()
		}
	}
	holds := c.holds() && !c.hitsStop() && (r.holding() || !c.fault.halts)
	if err := cmp.Or(r.expectGreen(holds), r.judgeOwnerAfterRepair()); err != nil {
		return fmt.Errorf("%v after the repair: %w", noticeTime, err)
	}
	return nil
}

// judgePage expects a holder whose problem endangers the position to have exported taud_cannot_sell by
// pageTime. The rule TauDaemonNoExitPossible then fires within five minutes.
func (r *dependencyRun) judgePage(at time.Duration) error {
	if at == pageTime {
		metrics := r.callDaemon(http.MethodGet, pageAddress+"/metrics", "")
		r.pages = bytes.Contains(metrics, []byte("\ntaud_cannot_sell 1\n"))
	}
	if at != noticeTime || !r.holding() || r.plan.fault.then != nil {
		return nil
	}
	_, codes := r.screens()
	for _, code := range codes {
		tolerated := code == "VenueSlow" || code == "StalePrices"
		if fault.Of(code).Consequence.Endangers && !tolerated && !r.pages {
			return fmt.Errorf("expected a page for %s after %v, found none", code, pageTime)
		}
	}
	return nil
}

// judgeAt judges the run at a time after the fault began.
func (r *dependencyRun) judgeAt(at time.Duration) error {
	c := r.plan
	starting := c.restarts() && (at <= restartTime || c.fault.delaysStart && at < noticeTime)
	switch {
	case r.operator.intervention != "":
		return fmt.Errorf("expected the operator to leave the daemon alone, found %s", r.operator.intervention)
	case !c.fault.mustFix && !starting && !r.operator.is(v1alpha1.ConditionReady):
		return fmt.Errorf("expected an outage not to change Ready, found %+v", r.operator.screen())
	case c.restarts() && c.fault.holdsSlot && at <= c.length && r.operator.status().Rollout.Phase == "":
		return errors.New("expected the agent to keep its rollout slot, found it free")
	case c.restarts() && at == c.length && !r.operator.passesOldFault():
		return errors.New("expected a fault from before an upgrade to hold no rollout slot, found it held")
	case c.restarts() && at == c.length+noticeTime && r.operator.status().Rollout.Phase != "":
		return fmt.Errorf("expected the repair to free the rollout slot, found %+v", r.operator.status().Rollout)
	case at < noticeTime || at > c.length, c.fault.then != nil && at < faultChanges+noticeTime:
		return nil
	case r.known != nil:
		return r.judgeKnownFault(at)
	}
	screens, codes := r.screens()
	// A restarted daemon waits the whole grace again before it calls itself Stalled.
	restarted := c.restartAfter > 0 && at > c.restartAfter
	for _, s := range screens {
		stalled := s.state == v1alpha1.StateStalled || s.state == v1alpha1.StateHalted
		switch {
		case c.fault.halts && s.state == v1alpha1.StatePending: // It keeps starting over.
		case !s.alarm || !regexp.MustCompile(c.fault.names).MatchString(s.text):
			return fmt.Errorf("expected an alarm that names %q, found %+v", c.fault.names, s)
		case c.venue == chainVenue && strings.Contains(s.text, "API key"):
			return fmt.Errorf("expected no word of an API key, found %+v", s)
		case stalled != c.fault.mustFix && !restarted:
			return fmt.Errorf("expected Stalled to be %t, found %+v", c.fault.mustFix, s)
		}
	}
	return cmp.Or(expect(len(codes) <= 1, "expected a cause without its symptoms, found %q", codes),
		r.judgeOwnerDuringFault(at))
}

// expectGreen also checks the position. The strategy buys only once, so that shows any needless sale.
func (r *dependencyRun) expectGreen(holds bool) error {
	screens, _ := r.screens()
	for _, s := range screens {
		if !s.green() {
			return fmt.Errorf("expected green, found %+v", s)
		}
	}
	return expect(r.holding() == holds, "expected a position to be held: %t, found %t", holds, r.holding())
}
