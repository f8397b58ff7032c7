package main

import (
	"bufio"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/plan"
	"github.com/taudaemon/taudaemon/controllers/plan/plantest"
	operator "github.com/taudaemon/taudaemon/controllers/status"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/mcp"
	"github.com/taudaemon/taudaemon/daemon/report"
	"github.com/taudaemon/taudaemon/daemon/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/report/history"
	"github.com/taudaemon/taudaemon/hack/test/harness/screentest"
)

// figures are a screen's amounts by their heading.
type figures map[string]string

func TestEveryScreenShowsTheSameFigures(t *testing.T) {
	agent := func(base, equity, lost string, p v1alpha1.PositionReport) report.Status {
		return report.Status{Name: base, Mode: "Live", Market: base + "/USD", Equity: equity, Report: &v1alpha1.Report{
			Phase: v1alpha1.PhaseRunning, Healthy: true, Capital: "500", Position: p,
			Losses: &v1alpha1.LossReport{
				MaxLossPerDay: "30", MaxTotalLoss: "150", LostInDay: lost, LostInTotal: "-5", Reserved: "0", Left: "9",
			},
		}}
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
	for total, agents := range map[string][]report.Status{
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
	agents := []report.Status{{Name: "eth", Mode: "Paper", Market: "ETH/USD", Report: scene.Report}}
	page := dashboard.New(dashboard.Options{Status: func() report.Status { return agents[0] }})
	var taud, all, one strings.Builder
	succeed(t, new(report.Summarize(agents)).Print(&taud))
	succeed(t, list(&all, []*view{v}, false, 0, scene.Now))
	succeed(t, describe(&one, v, scene.Now))
	heading := func(table string) []string { return strings.Fields(strings.Split(table, "\n")[0]) }
	if diff := cmp.Diff(heading(taud.String()), heading(all.String())); diff != "" {
		t.Errorf("columns (-taud status +kubectl tau status):\n%s", diff)
	}
	return map[string]string{
		"kubectl get":             string(scene.TD.Status.State),
		"kubectl tau status":      firstRow(all.String())["STATE"],
		"kubectl tau status NAME": strings.TrimSuffix(heading(one.String())[1], ","),
		"taud status":             firstRow(taud.String())["STATE"],
		"the dashboard":           pageFigures(t, page.Events())["STATE"],
		"get_status":              toolFigures(t, agents)["STATE"],
	}
}

// screensOf returns what each screen shows as the sum of the agents.
func screensOf(t *testing.T, agents []report.Status) map[string]figures {
	var views []*view
	var members []dashboard.Member
	for _, s := range agents {
		td := live(s.Name, 0)
		td.Spec.Market = v1alpha1.Market(s.Market)
		td.Status.Position = new(s.Report.Position)
		td.Status.Position.Quantity = s.Report.KnownQuantity()
		td.Status.Losses = s.Report.Losses
		views = append(views, &view{TauDaemon: td, report: *s.Report})
		page := dashboard.New(dashboard.Options{Market: s.Market, Status: func() report.Status { return s }})
		members = append(members, dashboard.Member{Status: page.Status, Page: func() *dashboard.Page { return page }})
	}
	var taud, totals, rows strings.Builder
	succeed(t, new(report.Summarize(agents)).Print(&taud))
	succeed(t, printTotals(&totals, views, false, time.Now()))
	succeed(t, list(&rows, views, false, 0, time.Now()))
	mux := http.NewServeMux()
	dashboard.HandlePortfolio(mux, members, func() []report.Other { return nil }, nil)
	all := map[string]figures{
		"taud status":          lastRow(taud.String()),
		"the plugin's total":   completeTotals(totals.String()),
		"the portfolio's page": pageFigures(t, mux),
		"get_status":           toolFigures(t, agents),
	}
	if len(agents) == 1 {
		all["the plugin's row"] = firstRow(rows.String())
		all["the agent's page"] = pageFigures(t, members[0].Page().Events())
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

// pageFigures reads the first event of a dashboard.
func pageFigures(t *testing.T, events http.Handler) figures {
	server := httptest.NewServer(events)
	defer server.Close()
	response, err := http.Get(server.URL + "/events")
	succeed(t, err)
	defer response.Body.Close()
	body := bufio.NewReader(response.Body)
	_, err = body.ReadString('{')
	succeed(t, err)
	succeed(t, body.UnreadByte())
	var page struct {
		Headline string
		Money    struct {
			Equity      string
			Facts, Bars []struct{ Name, Value, Text string }
		}
	}
	succeed(t, json.NewDecoder(body).Decode(&page))
	headings := figures{
		"Today": "TODAY", "Since start": "PNL", "Invested": "HELD", "Daily loss limit": "DAILY LIMIT USED",
	}
	shown := figures{"EQUITY": page.Money.Equity, "STATE": regexp.MustCompile(`\w+`).FindString(page.Headline)}
	for _, each := range slices.Concat(page.Money.Facts, page.Money.Bars) {
		shown[headings[each.Name]] = each.Value + strings.TrimSuffix(each.Text, " used")
	}
	return shown
}

// toolFigures calls get_status of MCP, and formats its exact amounts.
func toolFigures(t *testing.T, agents []report.Status) figures {
	urls := map[string]string{}
	options := mcp.Options{Find: func(market string) (mcp.Link, error) {
		return &mcp.Remote{StatusURL: urls[market]}, nil
	}}
	for _, s := range agents {
		bodies := map[string]any{"/statusz": s, "/ticks": history.Response{Ticks: make([]history.Tick, 1)}}
		port := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_ = json.NewEncoder(w).Encode(bodies[r.URL.Path])
		}))
		t.Cleanup(port.Close)
		urls[s.Market] = port.URL
		urls[""] = port.URL
		options.Markets = append(options.Markets, s.Market)
	}
	near, far := sdk.NewInMemoryTransports()
	_, err := mcp.New(options).Connect(t.Context(), far, nil)
	succeed(t, err)
	session, err := sdk.NewClient(&sdk.Implementation{Name: "test"}, nil).Connect(t.Context(), near, nil)
	succeed(t, err)
	defer session.Close()
	result, err := session.CallTool(t.Context(), &sdk.CallToolParams{Name: "get_status"})
	succeed(t, err)
	var got struct {
		Markets []struct{ Agent struct{ State string } }
		Total   status.Amounts
	}
	succeed(t, json.Unmarshal([]byte(result.Content[0].(*sdk.TextContent).Text), &got))
	shown := figures{"STATE": got.Markets[0].Agent.State}
	for i, cell := range got.Total.Cells(explain.UnitsOf("ETH/USD")) {
		shown[status.Headings[i]] = cell
	}
	return shown
}
