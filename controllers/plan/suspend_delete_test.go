package plan_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// The outcomes of a deletion or a suspension.
const (
	ends      = "ends"
	guards    = "guards"
	unguarded = "waits without a pod"
)

func stopOutcome(p *plan.Plan) string {
	switch {
	case p.Holds == "" && p.Replicas == 0:
		return ends
	case p.Replicas == 0:
		return unguarded
	}
	return guards
}

func TestLiveStopWaitsForAnyPosition(t *testing.T) {
	holds := func(s *scene) { s.Report.Position.Quantity = "2" }
	obeys := func(s *scene) { s.Report.ReduceOnly = true }
	halted := func(s *scene) { s.Report.Phase = v1alpha1.PhaseHalted }
	retries := func(s *scene) { s.Report.Retrying = true }
	toldToHalt := func(s *scene) {
		halt := v1alpha1.ControlRequest{Serial: 1, Control: "halt"}
		s.TD.Annotations = map[string]string{v1alpha1.AnnotationVerb: halt.String()}
	}
	shutDown := func(s *scene) { s.Report.Phase = v1alpha1.PhaseStopped }
	silent := func(s *scene) { s.Now = s.Now.Add(time.Hour) }
	noPod := func(s *scene) { s.NoPod = true }
	nextPod := func(s *scene) { s.Pod.UID = "next" }
	crashes := func(s *scene) {
		waiting := &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}
		s.Pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: waiting}
	}
	fresh := func(s *scene) {
		s.TD.Status = v1alpha1.TauDaemonStatus{Mode: v1alpha1.ModeLive}
		s.Report = nil
		s.Holder = ""
	}
	leaseTaken := func(o *observed) { o.Lease.Spec.LeaseTransitions = new(int32(5)) }
	type changes = []func(*scene)
	for _, c := range []struct {
		name               string
		given              changes
		observed           func(*observed)
		deleted, suspended string
	}{
		{"flat, before the command", nil, nil, guards, guards},
		{"flat", changes{obeys}, nil, ends, ends},
		{"flat and quarantined", changes{obeys, func(s *scene) { s.Report.Quarantine.Active = true }}, nil, ends, ends},
		{"flat and halted", changes{halted}, nil, ends, ends},
		{"flat and halted, and free to buy after a resume", changes{halted},
			func(o *observed) { delete(o.Lease.Annotations, v1alpha1.AnnotationCommands) }, guards, unguarded},
		{"flat, and the next pod crashes", changes{shutDown, nextPod, crashes}, nil, ends, ends},
		{"flat, and the next daemon has the Lease", changes{shutDown, nextPod}, leaseTaken, guards, guards},
		{"killed while it could buy", changes{silent, crashes}, nil, guards, unguarded},
		{"holding", changes{obeys, holds}, nil, guards, guards},
		{"a buy in flight", changes{obeys, func(s *scene) { s.Report.OpenIntent = true }}, nil, guards, guards},
		{"a sale's transaction is not final", changes{obeys, func(s *scene) {
			s.Report.OpenIntent = true
			s.Report.UnresolvedOrder = &v1alpha1.UnresolvedOrder{ID: "3f9c", Side: "sell"}
		}}, nil, guards, guards},
		{"a stop order is left", changes{obeys, func(s *scene) {
			s.Report.ExchangeStop = &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopPendingCancel}
		}}, nil, guards, guards},
		{"holding and halted", changes{holds, halted}, nil, guards, unguarded},
		{"holding, in a halt that is retried", changes{holds, halted, retries}, nil, guards, guards},
		{"holding, retrying, and told to halt", changes{holds, halted, retries, toldToHalt}, nil, guards, unguarded},
		{"holding and crashing", changes{holds, crashes}, nil, guards, unguarded},
		{"holding, in a drain", changes{holds, shutDown, noPod}, nil, guards, guards},
		{"holding, on a dead node", changes{holds, silent}, nil, guards, guards},
		{"holding, on a dead node, and told to halt", changes{holds, silent, toldToHalt}, nil, guards, unguarded},
		{"holding, and scaled to zero by hand", changes{holds, shutDown, noPod},
			func(o *observed) { o.StatefulSet.Spec.Replicas = new(int32) }, guards, guards},
		{"holding, and switching to Paper", changes{holds, func(s *scene) { s.TD.Spec.Mode = v1alpha1.ModePaper }},
			nil, guards, guards},
		{"holding, with an invalid edit", changes{holds, func(s *scene) { s.TD.Spec.Economics.TradeQuantity = "0" }},
			nil, guards, guards},
		{"never started", changes{fresh}, nil, ends, ends},
		{"starting", changes{fresh, func(s *scene) { s.Holder = "pod/boot" }}, leaseTaken, guards, guards},
		{"the account is in use", changes{holds}, func(o *observed) { o.AccountUser = "another" }, ends, ends},
		{"the key is in use", changes{holds}, func(o *observed) { o.APIKey.User = "another" }, ends, ends},
		{"the key was never cleared", changes{holds},
			func(o *observed) { o.Lease.Annotations[v1alpha1.AnnotationKeyDigest] = "key" }, ends, guards},
	} {
		for stop, want := range map[string]string{"deleted": c.deleted, "suspended": c.suspended} {
			t.Run(c.name+"/"+stop, func(t *testing.T) {
				s := plantest.New(t)
				s.Live()
				s.TD.Spec.Suspend = stop == "suspended"
				if stop == "deleted" {
					s.Delete()
				}
				for _, change := range c.given {
					change(s)
				}
				o := s.Observed()
				giveCommands(t, o, v1alpha1.Commands{ReduceOnly: true})
				if c.observed != nil {
					c.observed(o)
				}
				p := plan.Decide(o)
				type result struct {
					Outcome                      string
					Release, ReduceOnly, Flatten bool
				}
				wanted := result{Outcome: want, Release: stop == "deleted" && want == ends, ReduceOnly: true}
				got := result{stopOutcome(p), p.ReleaseFinalizer, p.Commands.ReduceOnly, p.Commands.Flatten}
				if diff := cmp.Diff(wanted, got); diff != "" {
					t.Errorf("(-want +got):\n%s\nHolds: %q", diff, p.Holds)
				}
			})
		}
	}
}

// giveCommands makes the Lease the agent's own, with those commands.
func giveCommands(t *testing.T, o *plan.Observed, c v1alpha1.Commands) {
	text, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	metav1.SetMetaDataAnnotation(&o.Lease.ObjectMeta, v1alpha1.AnnotationCommands, string(text))
	o.Lease.OwnerReferences = []metav1.OwnerReference{{UID: o.TauDaemon.UID, Controller: new(true)}}
}

func TestWaitingDeletionKeepsItsVersionButTakesAnEdit(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*scene)
		replaced bool
	}{
		"an upgrade": {(*scene).Upgrade, false},
		"an edit":    {(*scene).ChangeEconomics, true},
	} {
		s := plantest.New(t)
		s.Live()
		s.Delete()
		s.Report.Position.Quantity = "2"
		s.Report.ExchangeStop = &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopWorking}
		c.change(s)
		if p := plan.Decide(s.Observed()); p.Replacing != c.replaced {
			t.Errorf("%s: want the pod replaced: %t, got %t (%+v)", name, c.replaced, p.Replacing, p.Held)
		}
	}
}

// TestOnlyAnAgentWithTradingHoursIsToldToSellAfterThem: a daemon that is not upgraded yet also sells on that
// command if it loses access to its Lease while it stops.
func TestOnlyAnAgentWithTradingHoursIsToldToSellAfterThem(t *testing.T) {
	for hours, want := range map[*v1alpha1.TradingHours]bool{nil: false, {From: "09:00", To: "17:00"}: true} {
		s := plantest.New(t)
		s.TD.Spec.OnStop = v1alpha1.StopFlatten
		s.TD.Spec.Risk.TradingHours = hours
		if got := plan.Decide(s.Observed()).Commands.FlattenAfterHours; got != want {
			t.Errorf("hours %v: want %t, got %t", hours, want, got)
		}
	}
}

func TestLiveDaemonBuysNothingUntilTheStatusShowsIt(t *testing.T) {
	type status = v1alpha1.TauDaemonStatus
	flat := &v1alpha1.PositionReport{Quantity: "0"}
	daemon := &v1alpha1.DaemonStatus{Epoch: 4}
	var withKey status
	withKey.APIKeyID = "key"
	for name, c := range map[string]struct {
		status status
		key    string
		want   bool
	}{
		"never started":           {want: true},
		"its key is only cleared": {key: "key", want: true},
		"its key is stored":       {key: "key", status: withKey},
		"it has reported":         {status: status{Mode: v1alpha1.ModeLive, Position: flat}},
		"the position is Paper's": {status: status{Mode: v1alpha1.ModePaper, Position: flat}, want: true},
		"only Paper has reported": {status: status{Mode: v1alpha1.ModeLive, Daemon: daemon}, want: true},
	} {
		s := plantest.New(t)
		s.Live()
		s.TD.Status = c.status
		o := s.Observed()
		o.APIKey.ID = c.key
		if got := plan.Decide(o).Commands.ReduceOnly; got != c.want {
			t.Errorf("%s: want reduce-only: %t, got %t", name, c.want, got)
		}
	}
}
