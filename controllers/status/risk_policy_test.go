package status

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// desk is a policy whose two agents run, and have been seen once. eth holds a position.
type desk struct {
	policy v1alpha1.RiskPolicy
	own    []v1alpha1.TauDaemon
	now    time.Time
}

func newDesk() *desk {
	d := &desk{now: time.Date(2026, 1, 2, 23, 0, 0, 0, time.UTC)}
	d.policy.UID = "uid-1"
	d.policy.Generation = 3
	d.policy.Spec.Allocations = []v1alpha1.Allocation{
		{Name: "eth", Market: "ETH/USD", Capital: "3000"},
		{Name: "btc", Market: "BTC/USD", Capital: "1000.5"},
	}
	d.own = []v1alpha1.TauDaemon{d.agent("eth", "ETH/USD", "0.25", "750"), d.agent("btc", "BTC/USD", "0", "")}
	d.refresh()
	return d
}

func (d *desk) refresh() { d.policy.Status = OfPolicy(&d.policy, d.own, d.now) }

func (d *desk) agent(name string, market v1alpha1.Market, quantity, value string) (td v1alpha1.TauDaemon) {
	td.Name = name
	td.Spec.Mode = v1alpha1.ModeLive
	td.Spec.Market = market
	td.Status = v1alpha1.TauDaemonStatus{
		State: v1alpha1.StateRunning, Mode: v1alpha1.ModeLive,
		Conditions: []metav1.Condition{{Type: v1alpha1.ConditionHealthy, Status: metav1.ConditionTrue}},
		Position:   &v1alpha1.PositionReport{Quantity: quantity, Value: value, PnL: "20", PnLToday: "-6"},
		Losses: &v1alpha1.LossReport{
			MaxLossPerDay: "58",
			MaxTotalLoss:  "150",
			LostInDay:     "12",
			LostInTotal:   "41",
			Reserved:      "6.5",
			Left:          "11.5",
		},
		Daemon: &v1alpha1.DaemonStatus{ReportTime: new(metav1.NewTime(d.now))},
		Policy: &v1alpha1.PolicyReport{UID: "uid-1", Generation: 3, Verdict: v1alpha1.PolicyCompliant},
	}
	return td
}

// confirm sets the kill switch, and lets every daemon report it.
func (d *desk) confirm(value v1alpha1.KillSwitch) {
	d.policy.Annotations = map[string]string{v1alpha1.AnnotationKillSwitch: string(value)}
	for i := range d.own {
		d.own[i].Status.Policy.KillSwitch = value
	}
}

// silence gives an agent a state without a current report.
func silence(td *v1alpha1.TauDaemon, state v1alpha1.State) {
	td.Status.State = state
	td.Status.Conditions[0].Status = metav1.ConditionUnknown
}

func TestPolicyShowsNoMoreThanIsKnown(t *testing.T) {
	const (
		eth = 0
		btc = 1
	)
	for name, c := range map[string]struct {
		then func(*desk)
		// want has the reason of Enforced, exposure, pnl, pnlToday and maxLossPerDay.
		want string
	}{
		"nothing happens": {func(*desk) {}, "Enforced 750 40 -12 116"},
		"an edit":         {func(d *desk) { d.policy.Generation++ }, "NotSeen 750 40 -12 116"},
		"a new policy":    {func(d *desk) { d.policy.UID = "uid-2" }, "NotSeen 750 40 -12 116"},
		"a kill switch": {func(d *desk) { d.policy.Annotations = map[string]string{v1alpha1.AnnotationKillSwitch: ""} },
			"NotSeen 750 40 -12 116"},
		"an old image": {func(d *desk) { d.own[btc].Status.Policy = nil }, "NotSeen 750 40 -12 116"},
		"an expired copy": {func(d *desk) { d.own[btc].Status.Policy.Verdict = v1alpha1.PolicyUnreadable },
			"NotSeen 750 40 -12 116"},
		"stopped flat": {func(d *desk) { silence(&d.own[btc], v1alpha1.StateSuspended) },
			"Enforced 750 40 -12 116"},
		"stopped holding": {func(d *desk) { silence(&d.own[eth], v1alpha1.StateSuspended) },
			"Unguarded 750 40 -12 116"},
		"deleted holding":           {func(d *desk) { d.own = d.own[btc:] }, "Unguarded 750 40 -12 116"},
		"deleted while free to buy": {func(d *desk) { d.own = d.own[:btc] }, "Unguarded unknown 40 unknown 116"},
		"deleted after a stop": {func(d *desk) {
			silence(&d.own[btc], v1alpha1.StateSuspended)
			d.refresh()
			d.own = d.own[:btc]
		}, "Enforced 750 40 -12 116"},
		"deleted while its old pod trades": {func(d *desk) {
			d.own[btc].Status.State = v1alpha1.StateStalled
			d.refresh()
			d.own = d.own[:btc]
		}, "Unguarded unknown 40 unknown 116"},
		"deleted in a pause that could have ended": {func(d *desk) {
			d.own[btc].Status.State = v1alpha1.StatePaused
			d.refresh()
			d.own = d.own[:btc]
		}, "Unguarded unknown 40 unknown 116"},
		"deleted under the kill switch": {func(d *desk) {
			d.own[btc].Status.State = v1alpha1.StatePaused
			d.refresh()
			d.policy.Status.KillSwitch = v1alpha1.KillSwitchFlatten
			d.own = d.own[:btc]
		}, "Enforced 750 40 -12 116"},
		"deleted in quarantine, under the kill switch": {func(d *desk) {
			d.own[btc].Status.State = v1alpha1.StateQuarantined
			d.refresh()
			d.policy.Status.KillSwitch = v1alpha1.KillSwitchFlatten
			d.own = d.own[:btc]
		}, "Enforced 750 40 -12 116"},
		"told to sell":    {func(d *desk) { d.confirm(v1alpha1.KillSwitchFlatten) }, "Unsold 750 40 -12 116"},
		"told not to buy": {func(d *desk) { d.confirm(v1alpha1.KillSwitchPause) }, "Enforced 750 40 -12 116"},
		"the agent moved": {func(d *desk) { d.own[eth].Status.Policy.Sells = true }, "Unsold 750 40 -12 116"},
		"the policy moved": {func(d *desk) { d.own[eth].Status.Policy.Verdict = v1alpha1.PolicyViolated },
			"Enforced 750 40 -12 116"},
		"an unknown position": {func(d *desk) {
			silence(&d.own[btc], v1alpha1.StateUnknown)
			d.own[btc].Status.Position.Quantity = v1alpha1.QuantityUnknown
		}, "Unguarded unknown 40 -12 116"},
		"a holder falls silent": {func(d *desk) {
			silence(&d.own[eth], v1alpha1.StateUnknown)
			d.own[eth].Status.Position.Quantity = v1alpha1.QuantityUnknown
			d.own[eth].Status.Position.LastKnownQuantity = "0.25"
		}, "Unguarded 750 40 -12 116"},
		"recreated on paper": {func(d *desk) {
			d.own[eth] = d.agent("eth", "ETH/USD", "0", "")
			d.own[eth].Spec.Mode = v1alpha1.ModePaper
			d.own[eth].Status.Mode = v1alpha1.ModePaper
		}, "Unguarded 750 40 -12 116"},
		"recreated in another market": {func(d *desk) { d.own[eth] = d.agent("eth", "SOL/USD", "0", "") },
			"Unguarded 750 40 -12 116"},
		"recreated on a testnet": {func(d *desk) {
			d.own[eth] = d.agent("eth", "ETH/USD", "0", "")
			d.own[eth].Status.Environment = string(v1alpha1.EnvironmentTestnet)
		}, "Unguarded 750 40 -12 116"},
		"only ever on a testnet": {func(d *desk) {
			d.policy.Status.Agents = nil
			d.own[eth].Status.Environment = string(v1alpha1.EnvironmentTestnet)
		},
			"Enforced unknown unknown unknown unknown"},
		"sold after its allocation moved": {func(d *desk) {
			d.policy.Spec.Allocations[eth].Market = "SOL/USD"
			d.own[eth] = d.agent("eth", "ETH/USD", "0", "")
		}, "Enforced 0 40 -12 116"},
		"without an allocation": {func(d *desk) { d.own = append(d.own, d.agent("sol", "SOL/USD", "1", "100")) },
			"Enforced 850 60 -18 174"},
		"in another currency": {func(d *desk) { d.own = append(d.own, d.agent("sol", "SOL/EUR", "1", "100")) },
			"Enforced unknown unknown unknown unknown"},
		"before its first report": {func(d *desk) {
			d.own = append(d.own, d.agent("sol", "SOL/USD", "", ""))
			d.own[2].Status = v1alpha1.TauDaemonStatus{State: v1alpha1.StatePending, Mode: v1alpha1.ModeLive}
		}, "NotSeen unknown unknown unknown unknown"},
		"refused a pod": {func(d *desk) {
			d.own = append(d.own, d.agent("sol", "SOL/USD", "", ""))
			d.own[2].Status = v1alpha1.TauDaemonStatus{State: v1alpha1.StateStalled}
		}, "Enforced 750 40 -12 116"},
		"yesterday's reports": {func(d *desk) { d.now = d.now.Add(time.Hour) }, "Enforced 750 40 unknown 116"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk()
			c.then(d)
			for range 2 { // the status is its own input
				d.refresh()
				s := d.policy.Status
				enforced := s.Conditions[0]
				got := fmt.Sprintf("%s %s %s %s %s", enforced.Reason, s.Exposure, s.PnL, s.PnLToday,
					s.Losses.MaxLossPerDay)
				if got != c.want {
					t.Errorf("expected %q, found %q: %s", c.want, got, enforced.Message)
				}
				if s.Allocated != "4000.5" ||
					(enforced.Status == metav1.ConditionTrue) != (enforced.Reason == v1alpha1.ReasonEnforced) {
					t.Errorf("expected 4000.5 allocated and a status that fits the reason, found %s and %+v",
						s.Allocated, enforced)
				}
			}
		})
	}
}

func TestPolicyNamesItsKillSwitchAlsoWithoutTheAnnotation(t *testing.T) {
	d := newDesk()
	for _, step := range []struct {
		annotation string
		latched    int64 // in both agents
		want       string
	}{
		{"Pause 7", 0, "KillSwitchSet False the kill switch is set to Pause (incident 7)"},
		{"Pause 7", 7, " True the kill switch is set to Pause (incident 7)"},
		{"", 7, " True the kill switch is set to Pause (incident 7)"},
		{"Off 6", 7, " True the kill switch is set to Pause (incident 7)"},
		{"Off 7", 7, "KillSwitchLifted False the kill switch is set to Off"},
		{"Off 7", 0, " True the kill switch is set to Off"},
	} {
		d.policy.Annotations = nil
		if step.annotation != "" {
			d.policy.Annotations = map[string]string{v1alpha1.AnnotationKillSwitch: step.annotation}
		}
		for i := range d.own {
			r := d.own[i].Status.Policy
			r.KillSwitch = ""
			r.Incident = step.latched
			if step.latched != 0 {
				r.KillSwitch = v1alpha1.KillSwitchPause
			}
		}
		before := d.policy.Status
		d.refresh()
		event := cmp.Or(SwitchEvent(&before, &d.policy.Status), &Event{})
		c := d.policy.Status.Conditions[0]
		if got := fmt.Sprintf("%s %s %s", event.Reason, c.Status, c.Message); !strings.HasPrefix(got, step.want+";") {
			t.Errorf("%q with incident %d latched: want %q, got %q", step.annotation, step.latched, step.want, got)
		}
	}
}

func TestOldPauseDoesNotHideALatchedFlatten(t *testing.T) {
	d := newDesk()
	d.policy.Annotations = map[string]string{v1alpha1.AnnotationKillSwitch: "Pause 6"}
	for i := range d.own {
		r := d.own[i].Status.Policy
		r.KillSwitch = v1alpha1.KillSwitchFlatten
		r.Incident = 7
	}
	d.refresh()
	s := d.policy.Status
	if s.KillSwitch != v1alpha1.KillSwitchFlatten || s.Conditions[0].Reason != v1alpha1.ReasonUnsold {
		t.Errorf("expected Flatten and Unsold, found %s and %+v", s.KillSwitch, s.Conditions[0])
	}
}

func TestPolicySumsTheLossesOfItsAgents(t *testing.T) {
	d := newDesk()
	early := metav1.NewTime(d.now.Add(time.Minute))
	d.own[0].Status.Losses.RoomBack = metav1.NewTime(d.now.Add(time.Hour))
	d.own[0].Status.Losses.Overcommitted = true
	d.own[1].Status.Losses.RoomBack = early
	d.own[1].Status.Losses.LostInTotal = "-1"
	d.refresh()
	want := v1alpha1.LossReport{
		MaxLossPerDay: "116", MaxTotalLoss: "300", LostInDay: "24", LostInTotal: "40", Reserved: "13", Left: "23",
		Overcommitted: true, RoomBack: early,
	}
	if got := d.policy.Status.Losses; got != want {
		t.Errorf("expected %+v, found %+v", want, got)
	}

	d.own = d.own[:1] // btc was free to buy when it was deleted
	d.refresh()
	if got := d.policy.Status.Losses; got.Left != "unknown" || got.LostInDay != "unknown" || got.MaxTotalLoss != "300" {
		t.Errorf("expected unknown losses of 300 in total, found %+v", got)
	}
}

func TestPaperCountsOnlyWhileNoAgentIsLive(t *testing.T) {
	d := newDesk()
	paper := func(name string) v1alpha1.TauDaemon {
		td := d.agent(name, "ETH/USD", "1", "700")
		td.Spec.Mode = v1alpha1.ModePaper
		td.Status.Mode = v1alpha1.ModePaper
		return td
	}
	unaware := paper("eth")
	unaware.Status.Policy = nil
	d.policy.Status = v1alpha1.RiskPolicyStatus{}
	for _, step := range []struct {
		name, want string
		own        []v1alpha1.TauDaemon
	}{
		{"just allocated", "NotSeen 700", []v1alpha1.TauDaemon{unaware}},
		{"one has no allocation", "Enforced 700", []v1alpha1.TauDaemon{paper("eth"), paper("other")}},
		{"deleted on paper", "Enforced 0", nil},
		{"one is Live", "Enforced 50", []v1alpha1.TauDaemon{paper("eth"), d.agent("btc", "BTC/USD", "1", "50")}},
		{"the Live one is deleted", "Unguarded 50", []v1alpha1.TauDaemon{paper("eth")}},
	} {
		d.own = step.own
		d.refresh()
		if got := d.policy.Status.Conditions[0].Reason + " " + d.policy.Status.Exposure; got != step.want {
			t.Errorf("%s: expected the reason and exposure %s, found %s", step.name, step.want, got)
		}
	}
}
