package status

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

var (
	wrongKey     = v1alpha1.Problem{Code: "SellNotPermitted", NeedsFix: true, Endangers: true}
	pendingExit  = v1alpha1.Problem{Code: "ExitPending", Endangers: true}
	deadStrategy = v1alpha1.Problem{Code: "StrategyDown", NeedsFix: true, Message: "the strategy is down"}
)

// hasHad makes the daemon report a problem that began an hour ago.
func hasHad(p v1alpha1.Problem) func(*scene) {
	return func(s *scene) {
		p.Since = metav1.NewTime(s.Now.Add(-time.Hour))
		s.Pod.CreationTimestamp = p.Since
		s.Report.Problems = append(s.Report.Problems, p)
	}
}

// spell changes the scene at each report from one second until just before another.
type spell struct {
	from, to int
	change   func(s *scene, elapsed time.Duration)
}

// forever is the end of a timeline, in seconds.
const forever = 500

func during(from, to int, change func(*scene)) spell {
	return spell{from, to, func(s *scene, _ time.Duration) { change(s) }}
}

func lists(from, to int, p v1alpha1.Problem) spell {
	return spell{from, to, func(s *scene, elapsed time.Duration) {
		p.Since = metav1.NewTime(s.Report.Time().Add(-elapsed))
		s.Report.Problems = append(s.Report.Problems, p)
	}}
}

func restartOperator(s *scene) { s.Problems = nil }

func beforeFirstTick(s *scene) {
	s.Report.BootID = "next"
	s.Holder = "pod/next"
	s.Report.Healthy = false
	s.Report.OracleFresh = false
	s.Report.Decision = ""
}

func withoutPrices(s *scene) {
	unhealthy(s)
	s.Report.OracleFresh = false
	s.Report.QuorumLost = false
}

func installEdit(s *scene) {
	s.ChangeEconomics()
	s.Running = s.TD.Spec.DeepCopy()
}

// timeline reconciles a Live holder that reports every ten seconds. It returns the second of each warning,
// and of each change of the state or of Healthy.
func timeline(t *testing.T, spells ...spell) string {
	s := plantest.New(t)
	s.Reporting = true
	s.Live()
	s.Report.Position.Quantity = "1"
	usual := *s
	var changes []string
	var last string
	var outage plan.Outage
	for second := 0; second < forever; second += 10 {
		s.Now = usual.Now.Add(time.Duration(second) * time.Second)
		s.Holder = usual.Holder
		s.Report = usual.Report.DeepCopy()
		s.Report.UnixMilli = s.Now.UnixMilli()
		for _, spell := range spells {
			if spell.from <= second && second < spell.to {
				spell.change(s, time.Duration(second-spell.from)*time.Second)
			}
		}
		o := s.Observed()
		o.Memory.Daemon = outage // a scene assumes that its pod was always as it is now
		o.ObserveOutages()
		outage = o.Memory.Daemon
		p := plan.Decide(o)
		if c := p.Commands; c.Flatten || c.ReduceOnly || c.Halt != "" || p.DeletePod != "" {
			t.Fatalf("a problem has changed the plan: %+v", p)
		}
		next := Compute(o, p, Result{})
		health := meta.FindStatusCondition(next.Conditions, v1alpha1.ConditionHealthy).Status
		shown := fmt.Sprintf("%s/%s", next.State, health)
		if warnings := warningReasons(&s.TD.Status, next); shown != last || warnings != "" {
			changes = append(changes, fmt.Sprint(second, " ", shown, warnings))
		}
		last = shown
		s.TD.Status = *next
		s.Problems = o.Memory.Problems
	}
	return strings.Join(changes, "; ")
}

func TestProblemsOverTime(t *testing.T) {
	const (
		stalls = "0 Pending/True; 120 Stalled/False, SellNotPermitted"
		warns  = "0 Running/True; 120 Running/False, ExitPending"
	)
	clockAhead := func(s *scene) { s.Report.UnixMilli += (24 * time.Hour).Milliseconds() }
	clockBehind := func(s *scene) { s.Report.UnixMilli -= (24 * time.Hour).Milliseconds() }
	hadPrices := func(s *scene) { s.Report.QuorumLost = true }
	starting := func(s *scene) { s.Report.StrategyStarting = true }
	for name, c := range map[string]struct {
		spells []spell
		want   string
	}{
		"a wrong key":         {[]spell{lists(0, 300, wrongKey)}, stalls + "; 360 Running/True"},
		"a Secret comes late": {[]spell{lists(0, 110, wrongKey)}, "0 Pending/True; 110 Running/True"},
		"a short outage":      {[]spell{lists(0, 120, pendingExit)}, "0 Running/True"},
		"a long outage":       {[]spell{lists(0, 400, pendingExit)}, warns + "; 460 Running/True"},
		"a short success":     {[]spell{lists(0, 50, pendingExit), lists(100, forever, pendingExit)}, warns},
		"two short outages":   {[]spell{lists(0, 50, pendingExit), lists(120, 200, pendingExit)}, "0 Running/True"},
		"a problem returns": {
			[]spell{lists(0, 130, pendingExit), lists(300, forever, pendingExit)},
			warns + "; 190 Running/True; 420 Running/False, ExitPending",
		},
		"two problems, while the operator keeps restarting": {
			[]spell{lists(0, forever, wrongKey), lists(0, forever, pendingExit), during(0, forever, restartOperator)},
			stalls + "; 180 Stalled/False, ExitPending",
		},
		"both restart, and the first tick is late": {
			[]spell{
				lists(0, 200, wrongKey), during(200, 300, beforeFirstTick), during(250, 260, restartOperator),
				lists(350, forever, wrongKey),
			},
			stalls + "; 200 Stalled/Unknown; 300 Stalled/False",
		},
		"a restarted daemon waits for its strategy": {
			[]spell{lists(0, 200, deadStrategy), during(200, 320, starting), lists(320, forever, deadStrategy)},
			"0 Pending/True; 120 Stalled/False, StrategyDown",
		},
		"a wrong key, and no tick": {
			[]spell{during(0, forever, beforeFirstTick), lists(0, 200, wrongKey), lists(200, 400, pendingExit)},
			"0 Pending/Unknown; 120 Stalled/Unknown, SellNotPermitted; 260 Pending/Unknown; " +
				"320 Pending/Unknown, ExitPending",
		},
		"an edit is the fix": {
			[]spell{lists(0, 200, wrongKey), during(200, 210, installEdit)}, stalls + "; 200 Running/True",
		},
		"an edit is not the fix": {
			[]spell{lists(0, 200, wrongKey), during(200, 210, installEdit), lists(200, forever, wrongKey)},
			stalls + "; 200 Pending/True; 320 Stalled/False, SellNotPermitted",
		},
		"the daemon's clock is ahead": {[]spell{during(0, forever, clockAhead), lists(0, forever, wrongKey)}, stalls},
		"the daemon's clock steps":    {[]spell{lists(0, forever, wrongKey), during(10, forever, clockAhead)}, stalls},
		"it began in the future":      {[]spell{lists(0, forever, wrongKey), during(0, forever, clockBehind)}, stalls},
		"it began before its pod": {
			[]spell{lists(10, forever, pendingExit), during(0, forever, clockAhead)}, warns,
		},
		"an outage of the sources": {
			[]spell{during(100, forever, withoutPrices), during(100, forever, hadPrices)},
			"0 Running/True; 100 Running/False",
		},
		"an edit with which no source works": {
			[]spell{during(100, 110, installEdit), during(100, forever, withoutPrices)},
			"0 Running/True; 100 Pending/False; 220 Stalled/False, NoQuorum",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if diff := cmp.Diff(c.want, timeline(t, c.spells...)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestForgedProblemsGetOneEventAMinute(t *testing.T) {
	got := timeline(t, spell{0, 200, func(s *scene, elapsed time.Duration) {
		for i := range 20 {
			hasHad(v1alpha1.Problem{Code: fmt.Sprintf("At%dNo%d", elapsed/time.Second, i), NeedsFix: true})(s)
		}
		if stored := len(s.TD.Status.Problems); stored > 8 {
			t.Errorf("want at most 8 problems, got %d", stored)
		}
	}})
	const want = "0 Stalled/False, At0No0; 60 Stalled/False, At60No0; 120 Stalled/False, At120No0; " +
		"180 Stalled/False, At180No0; 240 Stalled/False, At190No0; 260 Running/True"
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestInvalidProblemsAreDropped(t *testing.T) {
	const (
		since = `"since": "2026-01-01T00:00:00Z"`
		valid = `{"code": "Valid", ` + since + `}`
	)
	for _, entry := range []string{
		valid,
		`null`,
		`7`,
		`{` + since + `}`,
		`{"code": "Two words", ` + since + `}`,
		`{"code": "` + strings.Repeat("X", 65) + `", ` + since + `}`,
		`{"code": "NoTime"}`,
		`{"code": "BadTime", "since": "yesterday"}`,
	} {
		s := plantest.New(t)
		report := s.Observed().Lease.Annotations[v1alpha1.AnnotationReport]
		s.Encoded = `{"problems": [` + entry + `, ` + valid + `], ` + report[1:]
		if got := s.Observed().Memory.Problems; len(got) != 1 || got[0].Code != "Valid" {
			t.Errorf("with %s: want only the valid problem, got %+v", entry, got)
		}
	}
}

func TestHealthyNamesTheCauseBeforeItsSymptom(t *testing.T) {
	for _, c := range []struct {
		problem       v1alpha1.Problem
		anomaly, want string
	}{
		{v1alpha1.Problem{Code: "SellNotPermitted"}, "VenueUnreachable", "SellNotPermitted"},
		{v1alpha1.Problem{Code: "SignalRefused"}, "InvariantBroken", "InvariantBroken"},
		{wrongKey, "OrderRejected", "SellNotPermitted"},
	} {
		s := plantest.New(t)
		hasHad(c.problem)(s)
		hasAnomaly(c.anomaly)(s)
		pass(s)
		if got := meta.FindStatusCondition(s.TD.Status.Conditions, v1alpha1.ConditionHealthy).Reason; got != c.want {
			t.Errorf("with %s and %s: want %s, got %s", c.problem.Code, c.anomaly, c.want, got)
		}
	}
}

func TestCrashedStrategyGetsNoSecondWarningAsAProblem(t *testing.T) {
	s := plantest.New(t)
	strategyWaits("CrashLoopBackOff")(s)
	pass(s)
	before := s.TD.Status
	hasHad(deadStrategy)(s)
	pass(s)
	if got := warningReasons(&before, &s.TD.Status); got != "" {
		t.Errorf("want no warning, got %q", got)
	}
}
