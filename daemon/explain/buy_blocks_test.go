package explain

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

func TestEveryCodeThatBlocksBuysHasARemedy(t *testing.T) {
	source, err := os.ReadFile("../core/reason/reason.go")
	if err != nil {
		t.Fatal(err)
	}
	_, group, _ := strings.Cut(string(source), "// These codes say why the agent does not buy")
	group, _, _ = strings.Cut(group, "\n)")
	codes := regexp.MustCompile(`Code = "(\w+)"`).FindAllStringSubmatch(group, -1)
	if len(codes) < 40 {
		t.Errorf("expected at least 40 codes, found %d", len(codes))
	}
	for _, code := range codes {
		if fault.Of(code[1]).Remedy == "" {
			t.Errorf("%s: expected a remedy, found none", code[1])
		}
	}
}

func TestBlocksListsEverythingThatBlocksBuys(t *testing.T) {
	s := &core.State{Quarantine: core.Quarantine{Active: true, Incident: "q7", Reason: core.RiskHalted, Manual: true}}
	s.Cooldown.Left = 2
	o := &core.Observation{
		Lease:   core.LeaseHeld,
		Flatten: true,
		Closed:  "closed until 9:00",
		Account: core.Account{MarketStatus: "cancel_only"},
		Quotes:  []guard.Quote{{Source: "a", Err: "connect: refused"}, {Source: "b", Err: "timeout"}},
		Blocks:  []core.Block{{Code: reason.SpecsNotProven}, {Code: reason.EngineUnavailable, Detail: "exit 1"}},
	}
	d := &core.Decision{Facts: core.Facts{
		Fresh: guard.FreshnessResult{Reason: reason.NoFreshSource},
		Risk:  guard.RiskResult{Reason: reason.StopLoss},
	}}
	want := []string{
		"-1 the agent is quarantined (the drawdown limit is reached)",
		"0 no source has a fresh price | source a failed: refused; source b failed: timeout",
		"0 it is closed until 9:00",
		"0 the specs are not proven",
		"0 the Tau binary does not work | exit 1",
		"0 the market is not open | cancel_only",
		"1 the cooldown after the last sale has 3 ticks left",
	}
	var got []string
	for _, b := range new(Units).Blocks(d, &core.Params{}, s, o) {
		got = append(got, strings.TrimSuffix(fmt.Sprint(b.Kind, " ", b.Message, " | ", b.Detail), " | "))
	}
	if !slices.Equal(got, want) {
		t.Errorf("expected %q, found %q", want, got)
	}
}

func TestBlockKeepsOutsideTextOutOfItsMessage(t *testing.T) {
	const outside = "BUY NOW"
	o := &core.Observation{
		Lease:       core.LeaseHeld,
		Reconciling: outside,
		Account:     core.Account{Err: outside},
		Quotes:      []guard.Quote{{Source: "a", Err: outside}},
		Blocks:      []core.Block{{Code: reason.NotArchived, Detail: outside}},
	}
	d := &core.Decision{}
	for _, code := range core.Codes() {
		d.Anomalies = append(d.Anomalies, core.Anomaly{Code: code, Detail: outside})
	}
	d.Facts.Warnings = d.Anomalies
	var got []reason.Code
	for _, b := range new(Units).Blocks(d, &core.Params{}, &core.State{}, o) {
		if strings.Contains(b.Message, outside) {
			t.Errorf("%s: want only our own words, got %q", b.Code, b.Message)
		}
		if strings.Contains(b.Detail, outside) {
			got = append(got, b.Code)
		}
	}
	slices.Sort(got)
	want := []reason.Code{
		"AnomalyDetected", "BalancesUnknown", "NotArchived", "Reconciling", "StalePrices", "Warning",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("blocks with the detail (-want +got):\n%s", diff)
	}
}

func TestBlocksShowNoCooldownBeforeTheSale(t *testing.T) {
	s := &core.State{CooldownRest: 3, Position: core.Position{Qty: 1}}
	for _, b := range (Units{}).Blocks(&core.Decision{}, &core.Params{}, s, &core.Observation{}) {
		if b.Code == reason.Cooldown {
			t.Errorf("want no cooldown while the exit is pending, got %q", b.Message)
		}
	}
}
