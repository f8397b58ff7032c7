package main

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	operator "github.com/taudaemon/taudaemon/controllers/status"
	"github.com/taudaemon/taudaemon/daemon/test/daemontest"
	"github.com/taudaemon/taudaemon/daemon/test/screentest"
)

// figures are a screen's amounts by their heading.
type figures map[string]string

func TestEveryScreenShowsTheSameFigures(t *testing.T) {
	agent := func(base, equity, lost string, p v1alpha1.PositionReport) daemontest.Status {
		r := &v1alpha1.Report{
			Phase: v1alpha1.PhaseRunning, Healthy: true, Capital: "500", Position: p,
			Losses: &v1alpha1.LossReport{
				MaxLossPerDay: "30", MaxTotalLoss: "150", LostInDay: lost, LostInTotal: "-5", Reserved: "0", Left: "9",
			},
		}
		return daemontest.Status{Name: base, Mode: "Live", Market: base + "/USD", Equity: equity, Report: r}
	}
	down := agent("ETH", "438.24", "2", v1alpha1.PositionReport{
		Quantity: "1", Cost: "300", Value: "233.24", RealizedPnL: "5", PnL: "-61.76", PnLToday: "-9",
	})
	up := agent("BTC", "505", "20", v1alpha1.PositionReport{
		Quantity: "0", Value: "0", RealizedPnL: "5", PnL: "5", PnLToday: "4",
	})
	unsure := agent("SOL", "505", "0", up.Report.Position)
	unsure.Report.UnresolvedOrder = &v1alpha1.UnresolvedOrder{ID: "3f9c"}
	headings := []string{"EQUITY", "HELD", "OPEN PNL", "TODAY", "PNL", "DAILY LIMIT USED"}
	for total, agents := range map[string][]daemontest.Status{
		"438.24|233.24|-66.76|-9|-61.76|2 of 30":                {down},
		"505|0|0|+4|+5|20 of 30":                                {up},
		"943.24|233.24|-66.76|-5|-56.76|22 of 60":               {down, up},
		"unknown|unknown|unknown|unknown|unknown|unknown of 60": {down, unsure},
	} {
		want := strings.Split(total, "|")
		for screen, got := range screensOf(t, agents) {
			if got["PNL"] == "" {
				t.Errorf("%s: want a PNL, got %v", screen, got)
			}
			for i, heading := range headings {
				if cell, shown := got[heading]; shown && strings.TrimSuffix(cell, " USD") != want[i] {
					t.Errorf("%s, %s: want %s, got %s", screen, heading, want[i], cell)
				}
			}
		}
	}
}

func TestEveryScreenShowsTheSameState(t *testing.T) {
	type sent = v1alpha1.Report
	lasting := func(code string, needsFix bool) func(*sent) {
		return func(r *sent) {
			p := v1alpha1.Problem{Code: code, Message: "something fails", NeedsFix: needsFix}
			p.Since.Time = r.Time().Add(-time.Hour)
			r.Problems = append(r.Problems, p)
		}
	}
	blocked := func(kind v1alpha1.BlockKind, codes ...string) func(*sent) {
		return func(r *sent) {
			for _, code := range codes {
				r.Blocks = append(r.Blocks, v1alpha1.Block{Code: code, Kind: kind})
			}
		}
	}
	for name, c := range map[string]struct {
		want   string
		change func(*sent)
	}{
		"flat":            {"Running", func(*sent) {}},
		"the daily limit": {"Running", blocked(v1alpha1.BlockLimit, "MaxDailyLoss")},
		"the total limit": {"Running", blocked(v1alpha1.BlockLimit, "MaxTotalLoss")},
		"selling":         {"Running", func(r *sent) { r.Position.ExitPending = true }},
		"a buy request":   {"Running", func(r *sent) { r.BuyRequest = &v1alpha1.BuyRequest{} }},
		"no candles":      {"Running", lasting("NoCandles", false)},
		"a pause":         {"Paused", blocked(v1alpha1.BlockPause, "Paused")},
		"a flatten":       {"Paused", blocked(v1alpha1.BlockPause, "Flatten")},
		"the kill switch": {"Paused", blocked(v1alpha1.BlockPause, "KillSwitch")},
		"a quarantine":    {"Quarantined", blocked(v1alpha1.BlockPause, "Quarantined")},
		"both":            {"Quarantined", blocked(v1alpha1.BlockPause, "KillSwitch", "Quarantined")},
		"no price yet":    {"Pending", func(r *sent) { r.OracleFresh = false }},
		"no signal yet":   {"Pending", func(r *sent) { r.StrategyStarting = true }},
		"strategy down":   {"Stalled", lasting("StrategyDown", true)},
		"a wrong key":     {"Stalled", lasting("AnotherAccount", true)},
		"an old ledger":   {"Paused", blocked(v1alpha1.BlockPause, "OrderUnrecorded")},
		"a halt":          {"Halted", func(r *sent) { r.Phase = v1alpha1.PhaseHalted }},
	} {
		t.Run(name, func(t *testing.T) {
			scene := plantest.New(t)
			c.change(scene.Report)
			for screen, got := range statesOf(t, scene) {
				if got != c.want {
					t.Errorf("%s: want %s, got %s", screen, c.want, got)
				}
			}
		})
	}
}

func TestStatusShowsEveryProblem(t *testing.T) {
	for _, needsFix := range []bool{false, true} {
		scene := plantest.New(t)
		since := metav1.NewTime(scene.Report.Time().Add(-time.Hour))
		scene.Report.Problems = []v1alpha1.Problem{
			{Code: "First", Since: since, Message: "the first fault", NeedsFix: needsFix},
			{Code: "Second", Since: since, Message: "the second fault"},
		}
		observed := scene.Observed()
		scene.TD.Status = *operator.Compute(observed, plan.Decide(observed), operator.Result{})
		var out strings.Builder
		succeed(t, describe(&out, &view{TauDaemon: scene.TD, report: *scene.Report}, scene.Now))
		want := regexp.MustCompile(`\n  cause .*first fault.*\n  to do .*\n  problem +the second fault\n`)
		if !want.MatchString(out.String()) {
			t.Errorf("needsFix %t: want the first problem as the cause, and a row for the second, got\n%s",
				needsFix, &out)
		}
	}
}

func TestStatusTellsACauseOnce(t *testing.T) {
	for _, c := range screentest.Cases(t) {
		t.Run(c.Name, func(t *testing.T) {
			scene := plantest.New(t)
			r := c.Report
			r.Version = scene.Report.Version
			r.PodUID = scene.Report.PodUID
			r.BootID = scene.Report.BootID
			r.Epoch = scene.Report.Epoch
			r.UnixMilli = scene.Report.UnixMilli
			r.ConfigDigest = scene.Report.ConfigDigest
			r.Ledger = scene.Report.Ledger
			*scene.Report = r
			observed := scene.Observed()
			scene.TD.Status = *operator.Compute(observed, plan.Decide(observed), operator.Result{})
			var out strings.Builder
			succeed(t, describe(&out, &view{TauDaemon: scene.TD, report: r}, scene.Now))
			c.Check(t, out.String())
			ready := meta.FindStatusCondition(scene.TD.Status.Conditions, v1alpha1.ConditionReady)
			q := scene.TD.Status.Quarantine
			if q != nil && (ready.Reason != "Quarantined" || q.Reason == "RiskHalted") {
				t.Errorf("want the name of no other state as a reason, got %s and %s", ready.Reason, q.Reason)
			}
		})
	}
}

func TestStatusTellsAFailedEditOnce(t *testing.T) {
	td := stalledAgent()
	td.Status.Conditions = []metav1.Condition{
		{Type: "Ready", Status: "False", Reason: "TrialFailed", Message: "a typo"},
		{Type: "Stalled", Status: "True", Reason: "TrialFailed", Message: "a typo"},
		{Type: "UpToDate", Status: "False", Reason: "TrialFailed", Message: "a typo. The old limits hold"},
		{Type: "CanBuy", Status: "False", Reason: "ReduceOnly"},
	}
	v := &view{TauDaemon: td, report: v1alpha1.Report{Blocks: []v1alpha1.Block{{Code: "ReduceOnly"}}}}
	var out strings.Builder
	succeed(t, describe(&out, v, time.Now()))
	if strings.Count(out.String(), "a typo") != 1 || strings.Contains(out.String(), "ReduceOnly") {
		t.Errorf("want the cause once, and no block that follows from it, got\n%s", &out)
	}
}

// statesOf returns the state that each screen shows for the report of a scene. It also checks that both
// status commands have the same columns.
func statesOf(t *testing.T, scene *plantest.Scene) map[string]string {
	observed := scene.Observed()
	scene.TD.Status = *operator.Compute(observed, plan.Decide(observed), operator.Result{})
	v := &view{TauDaemon: scene.TD, report: *scene.Report}
	agents := []daemontest.Status{{Name: "eth", Mode: "Paper", Market: "ETH/USD", Report: scene.Report}}
	taud := daemontest.StatusTable(t, agents)
	var all, one strings.Builder
	succeed(t, list(&all, []*view{v}, false, 0, scene.Now))
	succeed(t, describe(&one, v, scene.Now))
	heading := func(table string) []string { return strings.Fields(strings.Split(table, "\n")[0]) }
	if diff := cmp.Diff(heading(taud), heading(all.String())); diff != "" {
		t.Errorf("columns (-taud status +kubectl tau status):\n%s", diff)
	}
	return map[string]string{
		"kubectl get":             string(scene.TD.Status.State),
		"kubectl tau status":      firstRow(all.String())["STATE"],
		"kubectl tau status NAME": strings.TrimSuffix(heading(one.String())[1], ","),
		"taud status":             firstRow(taud)["STATE"],
		"the dashboard":           daemontest.AgentPage(t, agents[0])["STATE"],
		"get_status":              daemontest.StatusTool(t, agents)["STATE"],
	}
}

// screensOf returns what each screen shows as the sum of the agents.
func screensOf(t *testing.T, agents []daemontest.Status) map[string]figures {
	var views []*view
	for _, s := range agents {
		td := live(s.Name, 0)
		td.Spec.Market = v1alpha1.Market(s.Market)
		td.Status.Position = new(s.Report.Position)
		td.Status.Position.Quantity = s.Report.KnownQuantity()
		td.Status.Losses = s.Report.Losses
		views = append(views, &view{TauDaemon: td, report: *s.Report})
	}
	taud := daemontest.StatusTable(t, agents)
	var totals, rows strings.Builder
	succeed(t, printTotals(&totals, views, false, time.Now()))
	succeed(t, list(&rows, views, false, 0, time.Now()))
	all := map[string]figures{
		"taud status":          lastRow(taud),
		"the plugin's total":   completeTotals(totals.String()),
		"the portfolio's page": daemontest.PortfolioPage(t, agents),
		"get_status":           daemontest.StatusTool(t, agents),
	}
	if len(agents) == 1 {
		all["the plugin's row"] = firstRow(rows.String())
		all["the agent's page"] = daemontest.AgentPage(t, agents[0])
	}
	return all
}

// completeTotals returns the plugin's sums. An incomplete sum is unknown on the other screens.
func completeTotals(text string) figures {
	table, _, _ := strings.Cut(text, "\n* ")
	row := lastRow(table + "\n")
	if strings.HasSuffix(row["DAILY LIMIT USED"], "*") {
		delete(row, "DAILY LIMIT USED") // the other screens sum the limits of all agents
	}
	for heading, cell := range row {
		if strings.HasSuffix(cell, "*") {
			row[heading] = v1alpha1.QuantityUnknown
		}
	}
	return row
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// firstRow reads the line below the heading of an aligned table.
func firstRow(table string) figures {
	return lastRow(strings.Join(strings.Split(table, "\n")[:2], "\n"))
}

// lastRow reads the last line of an aligned table.
func lastRow(table string) figures {
	lines := strings.Split(strings.TrimSpace(table), "\n")
	cell := regexp.MustCompile(`\S+( \S+)*`)
	row := figures{}
	for _, at := range cell.FindAllStringIndex(lines[0], -1) {
		row[lines[0][at[0]:at[1]]] = cell.FindString(lines[len(lines)-1][at[0]:])
	}
	return row
}
