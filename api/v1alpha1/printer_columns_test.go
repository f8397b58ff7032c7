package v1alpha1_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
)

// TestKubectlGetShowsTheColumns reads what kubectl prints, by every name that a user may call the
// resource.
func TestKubectlGetShowsTheColumns(t *testing.T) {
	c := envtest.Client(t)
	td := create(t, func(td *v1alpha1.TauDaemon) {
		td.GenerateName = ""
		td.Name = "eth-usd"
	})
	quiet := minimal(td.Namespace)
	quiet.GenerateName = ""
	quiet.Name = "quiet"
	if err := c.Create(context.Background(), quiet); err != nil {
		t.Fatal(err)
	}
	td.Status = v1alpha1.TauDaemonStatus{
		ObservedGeneration: 1,
		State:              v1alpha1.StatePaused,
		Mode:               v1alpha1.ModePaper,
		Environment:        "Paper",
		Conditions: []metav1.Condition{
			{
				Type:               v1alpha1.ConditionReady,
				Status:             metav1.ConditionTrue,
				Reason:             v1alpha1.ReasonPaused,
				LastTransitionTime: metav1.Now(),
			},
			{
				Type:               v1alpha1.ConditionCanBuy,
				Status:             metav1.ConditionFalse,
				Reason:             "Quarantined",
				LastTransitionTime: metav1.Now(),
			},
			{
				Type:               v1alpha1.ConditionHealthy,
				Status:             metav1.ConditionFalse,
				Reason:             "OracleStale",
				LastTransitionTime: metav1.Now(),
			},
		},
		Position: &v1alpha1.PositionReport{Quantity: "10", RealizedPnL: "5", PnL: "-28.38", PnLToday: "-12.4"},
		Losses: &v1alpha1.LossReport{
			MaxLossPerDay: "30",
			MaxTotalLoss:  "150",
			LostInDay:     "12",
			LostInTotal:   "41",
			Reserved:      "6.5",
			Left:          "11.5",
			RoomBack:      metav1.Date(2026, 12, 17, 14, 5, 0, 0, time.UTC),
		},
		Ledger: &v1alpha1.LedgerReport{
			Origin:    "taud/eth-usd",
			Size:      57,
			Head:      "0123456789abcdef",
			ShortHead: "0123456789ab",
		},
		Quarantine: &v1alpha1.QuarantineStatus{Incident: "q7", Reason: "NoVerdict", Release: "Auto", SinceTick: 7},
		Daemon: &v1alpha1.DaemonStatus{
			Epoch:        3,
			Node:         "node-1",
			Version:      "v1.0.0",
			ChartVersion: "v1.1.0",
			ReportTime:   &metav1.Time{Time: time.Now().AddDate(0, 0, -30)},
		},
	}
	if err := c.Status().Update(context.Background(), td); err != nil {
		t.Fatal(err)
	}
	get := func(t *testing.T, args ...string) [][]string {
		t.Helper()
		stdout, stderr, err := envtest.Kubectl(t, append([]string{"get", "-n", td.Namespace}, args...)...)
		if err != nil {
			t.Fatalf("%v: %s", err, stderr)
		}
		var rows [][]string
		for line := range strings.Lines(stdout) {
			rows = append(rows, strings.Fields(line))
		}
		return rows
	}
	headings := []string{"NAME", "MODE", "STATE", "HEALTHY", "BUYS", "POSITION", "LEDGER", "HEAD", "AGE"}
	row := []string{"eth-usd", "Paper", "Paused", "False", "Quarantined", "10", "57", "0123456789ab"}
	for _, name := range []string{"taudaemons", "taudaemon", "td", "tau"} {
		t.Run("kubectl get "+name, func(t *testing.T) {
			rows := get(t, name)
			if len(rows) != 3 || !slices.Equal(rows[0], append(slices.Clone(headings), "NOTE")) {
				t.Fatalf("expected %q and two rows, found %q", headings, rows)
			}
			rows[1][0] = strings.TrimPrefix(rows[1][0], "taudaemon.taudaemon.io/") // the category has several kinds
			if found := rows[1][:len(row)]; !slices.Equal(found, row) {
				t.Errorf("expected %q, found %q", row, found)
			}
		})
	}
	t.Run("wide adds ready, the money, the node, the quarantine and the versions", func(t *testing.T) {
		rows := get(t, "td", "-o", "wide")
		wide := append(slices.Clone(headings), "READY", "PNL", "TODAY", "LEFT", "NODE", "QUARANTINE",
			"VERSION", "CHART", "UPDATE", "NOTE")
		if found := rows[0]; !slices.Equal(found, wide) {
			t.Errorf("expected %q, found %q", wide, found)
		}
		found := rows[1][len(headings):]
		expect := []string{"True", "-28.38", "-12.4", "11.5", "node-1", "NoVerdict", "v1.0.0", "v1.1.0"}
		if !slices.Equal(found, expect) {
			t.Errorf("expected %q, found %q", expect, found)
		}
	})
	t.Run("the state is selectable", func(t *testing.T) {
		rows := get(t, "td", "--field-selector", "status.state=Paused", "--no-headers")
		if len(rows) != 1 || rows[0][0] != "eth-usd" {
			t.Errorf("expected eth-usd alone, found %q", rows)
		}
	})
}
