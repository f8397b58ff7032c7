package status_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
)

func TestEachProblemIsTheVerdictOrHasARow(t *testing.T) {
	type problems = []v1alpha1.Problem
	key := v1alpha1.Problem{Code: "SellNotPermitted", Detail: "why", NeedsFix: true, Endangers: true}
	outage := v1alpha1.Problem{Code: "Outage", Message: "no exchange", Endangers: true}
	secret := v1alpha1.Problem{Code: "NotNotifying", NeedsFix: true}
	held := v1alpha1.PositionReport{Quantity: "2", StopPrice: "97"}
	selling := v1alpha1.PositionReport{Quantity: "2", StopPrice: "97", ExitPending: true}
	for name, c := range map[string]struct {
		report v1alpha1.Report
		// want has the cause, the next step, and the codes of the further problems.
		want []string
	}{
		"a wrong key comes before its symptom, and promises no sale": {
			v1alpha1.Report{
				Problems:        problems{key, secret},
				Position:        held,
				UnresolvedOrder: &v1alpha1.UnresolvedOrder{LastError: "refused"},
			},
			[]string{
				"The agent can neither buy nor sell, because the exchange refuses its requests. Why.",
				"Check the API key and its permissions, or create a new key for this agent alone", "NotNotifying",
			},
		},
		"a held edit explains its block": {
			v1alpha1.Report{
				Problems: problems{{Code: "EditHeld"}},
				Blocks:   []v1alpha1.Block{{Code: "ReduceOnly", Kind: v1alpha1.BlockPause}},
			},
			[]string{
				"The agent only guards its position, because your edit of its manifest can't be applied.",
				"Correct the manifest, and restart the daemon",
			},
		},
		"an unlisted market is told once": {
			v1alpha1.Report{Problems: problems{{Code: "MarketNotListed", Detail: "Binance.US lacks it. Set this."}}},
			[]string{
				"The agent can't trade, because an exchange does not list its market. Binance.US lacks it. Set this.",
				"Change the price sources or the market in the manifest",
			},
		},
		"a delisting comes before the write-off at zero": {
			v1alpha1.Report{
				Problems:   problems{{Code: "MarketDelisted", Endangers: true}},
				Position:   selling,
				Quarantine: v1alpha1.QuarantineReport{Active: true, Reason: "PositionGone", Incident: "q7"},
			},
			[]string{
				"The agent can't sell, because the exchange no longer lists the market.",
				"If the exchange has removed the market for good, end the trade with flatten --keep-coins, " +
					"and sell or withdraw the coins yourself",
			},
		},
		"a slow exchange explains the unknown balances": {
			v1alpha1.Report{
				Problems: problems{{Code: "VenueSlow"}},
				Blocks:   []v1alpha1.Block{{Code: "BalancesUnknown", Kind: v1alpha1.BlockLimit}},
			},
			[]string{
				"Sales are late or may fail, and buys may be skipped, because the exchange is slow.",
				"If this lasts, check the exchange's status page and your network",
			},
		},
		"an outage explains a pending exit": {
			v1alpha1.Report{Problems: problems{outage}, Position: selling},
			[]string{"No exchange.", "See the daemon's log"},
		},
		"a mild problem hides no pending exit": {
			v1alpha1.Report{Problems: problems{secret}, Position: selling},
			[]string{
				"Trying to sell. It keeps trying until the position is sold.", "If this lasts, find out why: why",
				"NotNotifying",
			},
		},
		"a mild problem leaves the stop": {
			v1alpha1.Report{Problems: problems{secret}, Position: held},
			[]string{
				"You may miss notifications, because the agent's requests to a receiver or to the heartbeat's " +
					"URL fail. " +
					"The position is still sold if the price falls to 97 USD.",
				"Check spec.notifications and its Secrets, unless the cause is a used-up quota",
			},
		},
	} {
		c.report.Phase = v1alpha1.PhaseRunning
		c.report.Healthy = true
		s := &status.Situation{
			Units: explain.UnitsOf("ETH/USD"), Report: &c.report, Now: noon,
			Command: func(name string, _ ...string) string { return name },
		}
		v := status.Judge(s)
		got := []string{v.Cause(), v.NextStep()}
		for _, p := range status.FurtherProblems(s) {
			got = append(got, p.Code)
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestBlocksThatAProblemExplainsAreLeftOut(t *testing.T) {
	for problem, block := range map[string]string{
		"MarketNotListed": "StalePrices", "MarketDelisted": "SellNotPermitted", "RestrictedLocation": "BalancesUnknown",
	} {
		r := &v1alpha1.Report{Blocks: []v1alpha1.Block{{Code: block}, {Code: "Paused"}}}
		if diff := cmp.Diff([]v1alpha1.Block{{Code: "Paused"}}, status.Told{problem}.Blocks(r)); diff != "" {
			t.Errorf("%s: %s", problem, diff)
		}
	}
}
