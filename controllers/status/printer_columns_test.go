package status

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
)

// TestEachColumnMatchesItsSituation lists what kubectl get shows. In each row, the agent has reported
// once as it was before, and then the changes happen.
func TestEachColumnMatchesItsSituation(t *testing.T) {
	type changes = []func(*scene)
	live := (*scene).Live
	testnet := func(s *scene) {
		s.Live()
		s.TD.Spec.Venue = v1alpha1.VenueSpec{Binance: &v1alpha1.BinanceVenue{
			Environment: v1alpha1.EnvironmentTestnet,
			SecretRef:   &v1alpha1.SecretReference{Name: "binance"},
		}}
		s.Running = s.TD.Spec.DeepCopy()
	}
	blocked := func(code string, kind v1alpha1.BlockKind) func(*scene) {
		return func(s *scene) {
			s.Report.Blocks = append([]v1alpha1.Block{{Code: code, Kind: kind}}, s.Report.Blocks...)
		}
	}
	holds := func(s *scene) {
		s.Report.Position.Quantity = "2"
		blocked("PositionOpen", v1alpha1.BlockTrade)(s)
	}
	stopOrder := func(s *scene) {
		s.Report.ExchangeStop = &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopWorking}
	}
	preflight := func(state v1alpha1.PreflightState) func(*scene) {
		return func(s *scene) { s.Report.Preflight = state }
	}
	noPrices := func(s *scene) {
		unhealthy(s)
		blocked("StalePrices", v1alpha1.BlockLimit)(s)
	}
	noQuorum := func(lost bool) func(*scene) {
		return func(s *scene) {
			s.Report.OracleFresh = false
			s.Report.QuorumLost = lost
		}
	}
	phase := func(p v1alpha1.Phase) func(*scene) { return func(s *scene) { s.Report.Phase = p } }
	halted := phase(v1alpha1.PhaseHalted)
	shutDown := phase(v1alpha1.PhaseStopped)
	nodeLost := func(s *scene) { s.Now = s.Now.Add(time.Minute) }
	noPod := func(s *scene) { s.NoPod = true }
	suspended := func(s *scene) {
		s.TD.Spec.Suspend = true
		s.NoPod = true
		s.Replicas = 0
	}
	rule := blocked("OwnerRule", v1alpha1.BlockLimit)

	for _, c := range []struct {
		situation    string
		before, then changes
		want         string // MODE STATE HEALTHY BUYS POSITION LEDGER
	}{
		{"flat", nil, nil, "Paper Running True Allowed 0 9"},
		{"on a testnet", changes{testnet}, nil, "Testnet Running True Allowed 0 9"},
		{"holding", changes{live, holds}, nil, "Live Running True PositionOpen 2 9"},
		{"holding, with an exchange stop", changes{live, holds, stopOrder}, nil, "Live Running True PositionOpen 2 9"},
		{"restarted with a position", changes{live, blocked("PreflightNotPassed", v1alpha1.BlockTrade), holds},
			changes{preflight(v1alpha1.PreflightPending)}, "Live Running True PositionOpen 2 9"},
		{"the preflight warns", changes{live}, changes{preflight(v1alpha1.PreflightWarning)},
			"Live Running True PassedWithWarnings 0 9"},
		{"the preflight fails", changes{live},
			changes{preflight(v1alpha1.PreflightFailed), blocked("PreflightNotPassed", v1alpha1.BlockLimit)},
			"Live Running True PreflightFailed 0 9"},
		{"a rule fires", nil, changes{rule}, "Paper Running True OwnerRule 0 9"},
		{"an order has no status", nil, changes{func(s *scene) { s.Report.OpenIntent = true }},
			"Paper Running True Allowed unknown 9"},
		{"the strategy is down", nil, changes{strategyMisses},
			"Paper Stalled False StrategyDown 0 9"},
		{"prices fail, flat", nil, changes{noPrices, noQuorum(true)}, "Paper Running False StalePrices 0 9"},
		{"prices fail, holding", changes{holds}, changes{noPrices}, "Paper Running False StalePrices 2 9"},

		{"paused", nil, changes{blocked("Paused", v1alpha1.BlockPause)}, "Paper Paused True Paused 0 9"},
		{"quarantined", nil, changes{unhealthy, blocked("Quarantined", v1alpha1.BlockPause)},
			"Paper Quarantined False Quarantined 0 9"},

		{"no prices yet", changes{noPrices, noQuorum(false)}, nil, "Paper Pending False StalePrices 0 9"},
		{"an edit rolls out", nil, changes{(*scene).ChangeEconomics}, "Paper Pending True Allowed 0 9"},
		{"evicted, flat", changes{live}, changes{shutDown, noPod}, "Live Pending Unknown WaitingForPod 0 9"},
		{"evicted, with an exchange stop", changes{live, holds, stopOrder}, changes{shutDown, noPod},
			"Live Pending Unknown WaitingForPod unknown 9"},
		{"killed, holding", changes{holds}, changes{noPod}, "Paper Pending Unknown WaitingForPod unknown 9"},

		{"node lost, holding", changes{live, holds, stopOrder}, changes{nodeLost},
			"Live Unknown Unknown StaleReport unknown 9"},
		{"node lost, under a rule that may end", changes{live, rule}, changes{nodeLost},
			"Live Unknown Unknown StaleReport unknown 9"},
		{"node lost, halted and flat", changes{live, halted}, changes{nodeLost},
			"Live Unknown Unknown StaleReport 0 9"},

		{"suspended, holding", changes{live, holds}, changes{shutDown, suspended},
			"Live Stalled Unknown Suspended 2 9"},
		{"suspended, with an exchange stop", changes{live, holds, stopOrder}, changes{shutDown, suspended},
			"Live Stalled Unknown Suspended unknown 9"},
		{"suspended, with a stop on paper", changes{holds, stopOrder}, changes{shutDown, suspended},
			"Paper Suspended Unknown Suspended 2 9"},

		{"suspended, guarding", changes{live, holds}, changes{func(s *scene) { s.TD.Spec.Suspend = true }},
			"Live Paused True PositionOpen 2 9"},
		{"deleted, guarding", changes{live, holds}, changes{(*scene).Delete}, "Live Deleting True PositionOpen 2 9"},

		{"halted, holding", changes{live, holds}, changes{halted}, "Live Halted Unknown Halted 2 9"},
		{"halted, with an exchange stop", changes{live, holds, stopOrder}, changes{halted},
			"Live Halted Unknown Halted unknown 9"},
		{"an invalid edit", nil, changes{func(s *scene) { s.TD.Spec.Economics.TradeQuantity = "0" }},
			"Paper Stalled True Allowed 0 9"},
		{"deleted", nil, changes{func(s *scene) { s.TD.DeletionTimestamp = &metav1.Time{Time: s.Now} }},
			"Paper Deleting Unknown Suspended 0 9"},

		{"the ledger grows", nil, changes{func(s *scene) { s.Shows(plantest.LedgerBook(), 20) }},
			"Paper Running True Allowed 0 20"},
		{"the ledger is forged", nil, changes{func(s *scene) { s.Shows(forged(), 20) }},
			"Paper Halted True LedgerProofInvalid 0 9"},
	} {
		t.Run(c.situation, func(t *testing.T) {
			s := plantest.New(t)
			for _, step := range []changes{c.before, c.then} {
				for _, change := range step {
					change(s)
				}
				o := s.Observed()
				s.TD.Status = *Compute(o, plan.Decide(o), Result{})
			}
			status := &s.TD.Status
			healthy := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionHealthy)
			buys := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionCanBuy)
			got := fmt.Sprintf("%s %s %s %s %s %d", status.Environment, status.State, healthy.Status, buys.Reason,
				status.Position.Quantity, status.Ledger.Size)
			if got != c.want {
				t.Errorf("want %q, got %q", c.want, got)
			}
			head := plantest.LedgerBook().Head(status.Ledger.Size).Head
			if short := status.Ledger.ShortHead; short == "" || !strings.HasPrefix(head, short) {
				t.Errorf("HEAD: want the beginning of %s, got %q", head, short)
			}
		})
	}
}
