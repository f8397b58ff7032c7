package monitoring

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/hack/programs"
)

const root = "../../../.."

type alert struct {
	Alert       string            `json:"alert"`
	Expr        string            `json:"expr"`
	For         string            `json:"for,omitempty"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
}

func alerts(t *testing.T) []alert {
	t.Helper()
	text, err := os.ReadFile(root + "/config/monitoring/alerts.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Spec struct {
			Groups []struct {
				Rules []alert `json:"rules"`
			} `json:"groups"`
		} `json:"spec"`
	}
	if err := yaml.UnmarshalStrict(text, &file); err != nil && !strings.Contains(err.Error(), "unknown field") {
		t.Fatal(err)
	}
	return file.Spec.Groups[0].Rules
}

// The labels that the recording has.
const (
	agent    = `namespace="default",pod="eth-taud-0"`
	deadPod  = `namespace="default",pod="eth-taud-1-0"`
	operator = `name="eth",namespace="default",pod="taudaemon-manager"`
	leader   = `namespace="taudaemon-system",pod="taudaemon-manager"`
	standby  = `namespace="taudaemon-system",pod="taudaemon-manager-2"`
)

const strategyDown = `taud_problem_since_timestamp_seconds{code="StrategyDown",endangers="false",needs_fix="true",` +
	agent + `} 1x60`

// causes has, for each alert, series that differ from the healthy ones.
var causes = map[string][]string{
	"TauDaemonHalted":      {`taud_halted{` + agent + `,reason="LedgerDamaged"} 1x60`},
	"TauDaemonExitPending": {`taud_exit_pending{` + agent + `} 1x60`},
	"TauDaemonNoExitPossible": {`taud_position_base{` + agent + `} 1x60`,
		`taud_cannot_sell{` + agent + `} 1x60`},
	"TauDaemonMaxLossExceeded":  losing("30.01", "0"),
	"TauDaemonLossLimitReached": losing("20", "1"),
	"TauDaemonHighTurnover":     trading("400"),
	"TauDaemonOrderUnresolved":  {`taud_unresolved_order_age_seconds{id="3f9c",` + agent + `,side="buy"} 0+60x60`},
	"TauDaemonQuarantined": {`taud_quarantine_cause{invariant="timeout_exit",` + agent +
		`,reason="InvariantBroken",spec="04_invariant_monitor_pack.tau"} 1x60`},
	"TauDaemonQuarantineProlonged": {`taud_quarantine{` + agent + `} 1 1 1 _ 1x60`, // a scrape failed
		`taud_quarantine_manual{` + agent + `} 1 1 1 _ 1x60`},
	"TauDaemonInboxUnauthorized":   {`taud_inbox_unauthorized_total{` + agent + `} 0+5x60`},
	"TauDaemonPreflightFailing":    {`taud_preflight{` + agent + `,state="Failed"} 1x60`},
	"TauDaemonKillSwitch":          {`taud_policy_kill_switch{mode="Flatten",` + agent + `} 1x60`},
	"TauDaemonPolicyViolated":      {`taud_policy{` + agent + `,verdict="Violated"} 1x60`},
	"TauDaemonPolicyUnreadable":    {`taud_policy{` + agent + `,verdict="Unreadable"} 1x60`},
	"TauDaemonUnhealthy":           {`taud_health{` + agent + `} 0x60`},
	"TauDaemonAnomalies":           {`taud_unhealthy_ticks_total{` + agent + `} 0+2x60`},
	"TauDaemonTickLate":            {`taud_last_tick_timestamp_seconds{` + agent + `} 0x60`},
	"TauDaemonTickSlow":            {`taud_anomalies_total{code="TickOverrun",` + agent + `} 0+1x60`},
	"TauDaemonOracleStale":         {`taud_oracle_fresh{` + agent + `} 0x60`, `taud_health{` + agent + `} 0x60`},
	"TauDaemonLeaseThin":           {`taud_lease_margin_seconds{` + agent + `} 0x60`},
	"TauDaemonProblem":             {strategyDown},
	"TauDaemonDiskLow":             {`taud_disk_low{` + agent + `} 1x60`},
	"TauDaemonArchiveLagging":      {`taud_archive_lag_seconds{` + agent + `} 0+60x60`},
	"TauDaemonLedgerRejected":      {`taudaemon_ledger_rejected{` + operator + `} 1x60`},
	"TauDaemonPositionUnguarded":   {`taudaemon_position_unguarded{` + operator + `} 1x60`},
	"TauDaemonExchangeStopMissing": {`taudaemon_exchange_stop_missing{` + operator + `} 1x60`},
	// The hour begins at the Unix time 0.
	"TauDaemonDeletionWaits": {`taudaemon_deletion_timestamp_seconds{` + operator + `} -1x60`},
	// It ran for a moment.
	"TauDaemonPending":      {`taudaemon_state{` + operator + `,state="Pending"} 1x14 stale 1x14 stale`},
	"TauDaemonReportStale":  {`taudaemon_state{` + operator + `,state="Unknown"} 1x60`},
	"TauDaemonStalled":      {`taudaemon_state{` + operator + `,state="Stalled"} 1x60`},
	"TauDaemonOperatorDown": {`taudaemon_operator_working{` + leader + `} 0x60`}, // It still leads.
}

// losing returns the series of an agent with a maxLossPerDay of 30.
func losing(loss, reached string) []string {
	return []string{
		`taud_loss_quote{limit="day",` + agent + `} ` + loss + `x60`,
		`taud_loss_limit_quote{limit="day",` + agent + `} 30x60`,
		`taud_loss_limit_reached{limit="day",` + agent + `} ` + reached + `x60`,
	}
}

// trading returns the series of an agent with a capital of 1000.
func trading(perMinute string) []string {
	return []string{
		`taud_turnover_quote_total{` + agent + `} 0+` + perMinute + `x60`,
		`taud_capital_quote{` + agent + `} 1000x60`,
	}
}

// slowly are the series of an agent that ticks every 15 minutes.
var slowly = []string{
	`taud_tick_interval_seconds{` + agent + `} 900x60`,
	`taud_ticks_total{` + agent + `} 0x1 1x14 2x14 3x14 4x14`,
}

// cases are further disruptions. fires says whether the alert must fire for them.
var cases = []struct {
	name, alert string
	fires       bool
	series      []string
}{
	{"a problem has its own alert", "TauDaemonUnhealthy", false,
		[]string{`taud_health{` + agent + `} 0x60`, strategyDown}},
	{"a loss leaves room for a buy", "TauDaemonLossLimitReached", false, losing("20", "0")},
	{"an exit costs what it may", "TauDaemonMaxLossExceeded", false, losing("30", "1")},
	{"ticks wait for the archive", "TauDaemonArchiveLagging", false,
		[]string{`taud_archive_lag_seconds{` + agent + `} 60x60`}},
	{"the capital is traded 18 times", "TauDaemonHighTurnover", false, trading("300")},
	{"a preflight passes after five minutes", "TauDaemonPreflightFailing", false,
		[]string{`taud_preflight{` + agent + `,state="Failed"} 1x5 stale`}},
	{"a preflight waits for an exit", "TauDaemonPreflightFailing", false,
		[]string{`taud_preflight{` + agent + `,state="Pending"} 1x60`}},
	{"a required policy is missing", "TauDaemonPolicyViolated", true,
		[]string{`taud_policy{` + agent + `,verdict="Required"} 1x60`}},
	{"a namespace has no policy", "TauDaemonPolicy.+", false,
		[]string{`taud_policy{` + agent + `,verdict="Absent"} 1x60`}},
	{"the policy is unreadable for a minute", "TauDaemonPolicyUnreadable", false,
		[]string{`taud_policy{` + agent + `,verdict="Unreadable"} 1 stale`}},
	{"a daemon waits for its Lease", "TauDaemonLeaseThin", true,
		[]string{`taud_lease_margin_seconds{` + agent + `} 25x5 0x55`}},
	{"a new pod takes the Lease over", "TauDaemonLeaseThin", false,
		[]string{`taud_lease_margin_seconds{` + agent + `} 25x5 0 0 25x55`}},
	{"the pod on a dead node is no longer scraped", ".+", false, []string{
		`taud_last_tick_timestamp_seconds{` + deadPod + `} 0 stale`,
		`taud_tick_interval_seconds{` + deadPod + `} 1 stale`,
		`taud_lease_margin_seconds{` + deadPod + `} 0 stale`,
		`up{` + deadPod + `} 1 0x60`,
	}},
	{"a first start waits 332 s", "TauDaemonLeaseThin", false,
		[]string{`taud_lease_margin_seconds{` + agent + `} 0x5 290x55`}},
	{"a pod runs for a moment between crashes", "TauDaemonStalled", true,
		[]string{`taudaemon_state{` + operator + `,state="Stalled"} 1x5 stale 1x5 stale 1x5 stale`}},
	{"another operator has the agent", "TauDaemonStalled", true,
		[]string{`taudaemon_other_operator{` + operator + `,operator="theirs"} 1x60`}},
	{"a deletion has waited for no more than an hour", "TauDaemonDeletionWaits", false,
		[]string{`taudaemon_deletion_timestamp_seconds{` + operator + `} 0x60`}},
	{"the operator restarts while a deletion waits", "TauDaemonDeletionWaits", true,
		[]string{`taudaemon_deletion_timestamp_seconds{` + operator + `} -1x40 stale _x8 -1x10`}},
	{"the operator's pod is gone", "TauDaemonOperatorDown", true,
		[]string{`taudaemon_operator_working{` + leader + `} 1x10 stale`}},
	{"the operator works for a moment between crashes", "TauDaemonOperatorDown", true,
		[]string{`taudaemon_operator_working{` + leader + `} ` + strings.Repeat("1 stale _ _ ", 15)}},
	{"only another team's operator works", "TauDaemonOperatorDown", true, []string{
		`taudaemon_operator_working{` + leader + `} 0x60`,
		`taudaemon_operator_working{namespace="team-a",pod="taudaemon-manager"} 1x60`,
	}},
	{"the operator takes three minutes to start", ".+", false,
		[]string{`taudaemon_operator_working{` + leader + `} _ 0 0 1x57`}},
	{"a standby waits", ".+", false, []string{`taudaemon_operator_working{` + standby + `} 0x60`}},
	{"a standby takes over", ".+", false, []string{
		`taudaemon_operator_working{` + leader + `} 1x10 stale`,
		`taudaemon_operator_working{` + standby + `} 0x12 1x47`,
	}},
	{"the operator can't write a status", "TauDaemonReportStale", true,
		[]string{`taudaemon_report_timestamp_seconds{` + operator + `} 0x60`}},
	{"a suspended agent keeps its last report", ".+", false, []string{
		`taudaemon_report_timestamp_seconds{` + operator + `} 0x60`,
		`taudaemon_state{` + operator + `,state="Suspended"} 1x60`,
	}},
	{"a status catches up after an outage of the operator", "TauDaemonReportStale", false,
		[]string{`taudaemon_report_timestamp_seconds{` + operator + `} 0 stale _x18 0 0 1320+60x38`}},
	{"two sources of a quorum of three confirm a holder's price", "TauDaemonOracleStale", false, []string{
		`taud_oracle_fresh{` + agent + `} 0x60`, `taud_health{` + agent + `} 1x60`,
	}},
	{"the venue fails at one short tick", "TauDaemonNoExitPossible", false, []string{
		`taud_position_base{` + agent + `} 1x60`,
		`taud_cannot_sell{` + agent + `} _ 1 stale`,
	}},
	{"three of four long ticks have an anomaly", "TauDaemonAnomalies", true,
		append([]string{`taud_unhealthy_ticks_total{` + agent + `} 0x1 1x14 1x14 2x14 3x14`}, slowly...)},
	{"the cause of a quarantine lasts", "TauDaemonQuarantineProlonged", true,
		[]string{`taud_quarantine{` + agent + `} 1x60`, `taud_health{` + agent + `} 0x60`}},
	{"a quarantine counts long clean ticks", "TauDaemonQuarantineProlonged", false,
		append([]string{`taud_quarantine{` + agent + `} 1x60`, `taud_health{` + agent + `} 0x14 1x45`}, slowly...)},
}

// series is one of promtool's input series.
type series struct {
	Name   string `json:"series"`
	Values string `json:"values"`
}

// recorded returns an hour of metrics of an agent that traded, and of its operator. Both were real
// programs: controllers/test/e2e/alerts recorded them, with a value a minute. Each cause takes the place
// of the series with its name and labels.
func recorded(t *testing.T, causes ...string) (all []series) {
	t.Helper()
	text, err := os.ReadFile("testdata/healthy.txt")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	for _, cause := range causes {
		name, _, _ := strings.Cut(cause, " ")
		if strings.HasPrefix(name, "taudaemon_state") || strings.HasPrefix(name, "taud_halted") {
			name, _, _ = strings.Cut(name, "{") // one state takes the place of another
		}
		lines = append(slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, name) }), cause)
	}
	for _, line := range lines {
		name, values, _ := strings.Cut(line, "} ")
		all = append(all, series{name + "}", values})
	}
	return all
}

type object = map[string]any

// firing returns a test for promtool. Of the alerts that match pattern, just the expected ones must
// fire within an hour.
func firing(name string, input []series, pattern string, expected ...string) object {
	var samples []object
	for _, alert := range expected {
		samples = append(samples, object{"labels": `{alertname="` + alert + `"}`, "value": 1})
	}
	return object{"name": name, "interval": "1m", "input_series": input, "promql_expr_test": []object{{
		"expr": `group by (alertname) (last_over_time(ALERTS{alertstate="firing", alertname=~"` +
			pattern + `"}[2h]))`,
		"eval_time": "1h", "exp_samples": samples,
	}}}
}

func TestEachAlertFiresForItsCauseAndNotInHealth(t *testing.T) {
	tests := []object{firing("a healthy hour", recorded(t), ".+")}
	for name, cause := range causes {
		tests = append(tests, firing(name, recorded(t, cause...), name, name))
	}
	for _, c := range cases {
		var expected []string
		if c.fires {
			expected = []string{c.alert}
		}
		tests = append(tests, firing(c.name, recorded(t, c.series...), c.alert, expected...))
	}
	dir := t.TempDir()
	for name, content := range map[string]object{
		"rules.yaml": {"groups": []object{{"name": "taudaemon", "rules": alerts(t)}}},
		"tests.yaml": {"rule_files": []string{"rules.yaml"}, "evaluation_interval": "1m", "tests": tests},
	} {
		text, err := yaml.Marshal(content)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	prometheus, err := programs.Prometheus.Find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	promtool := exec.CommandContext(t.Context(), filepath.Join(prometheus.Dir, "promtool"), "test", "rules",
		filepath.Join(dir, "tests.yaml"))
	if out, err := promtool.CombinedOutput(); err != nil {
		t.Errorf("promtool test rules: %v\n%s", err, out)
	}
}

func TestEachAlertHasACauseARunbookAndASeverity(t *testing.T) {
	const page = "docs/reference/codes.md"
	runbooks, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range alerts(t) {
		if causes[a.Alert] == nil {
			t.Errorf("%s: expected a cause in this file, found none", a.Alert)
		}
		// The alert links to the first id, and the fleet dashboard to the second.
		row := `| <a id="` + strings.ToLower(a.Alert) + `"></a><a id="` + a.Alert + `"></a>` + a.Alert + " |"
		if !strings.Contains(string(runbooks), row) {
			t.Errorf("%s: expected %q in %s, found none", a.Alert, row, page)
		}
		link := page + "#" + strings.ToLower(a.Alert)
		if url := a.Annotations["runbook_url"]; !strings.HasSuffix(url, "/"+link) {
			t.Errorf("%s: runbook_url: expected the address of %s, found %q", a.Alert, link, url)
		}
		if s := a.Labels["severity"]; s != "warning" && s != "critical" {
			t.Errorf("%s: severity: expected warning or critical, found %q", a.Alert, s)
		}
	}
}

// TestEveryQueryAsksForMetricsThatExist: a renamed metric would silence an alert.
func TestEveryQueryAsksForMetricsThatExist(t *testing.T) {
	known := map[string]bool{"ALERTS": true} // Prometheus itself adds this one.
	for file, pattern := range map[string]string{
		"daemon/internal/report/testdata/metrics.txt": `(?m)^# TYPE (\S+)`,
		"controllers/metrics.go":                      `NewDesc\("([a-z_]+)"`,
	} {
		text, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
			known[found[1]] = true
			known[found[1]+"_bucket"] = true
		}
	}
	queries := map[string]string{}
	for _, a := range alerts(t) {
		queries[a.Alert] = a.Expr
	}
	for _, name := range []string{"fleet.json", "agent.json"} {
		text, err := os.ReadFile(root + "/config/monitoring/" + name)
		if err != nil {
			t.Fatal(err)
		}
		var board struct {
			Panels []struct {
				Title   string
				Targets []struct{ Expr string }
			}
		}
		if err := json.Unmarshal(text, &board); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, p := range board.Panels {
			for i, target := range p.Targets {
				queries[name+": "+p.Title+string(rune('A'+i))] = target.Expr
			}
		}
	}
	for where, query := range queries {
		expression, err := parser.NewParser(parser.Options{}).ParseExpr(query)
		if err != nil {
			t.Errorf("%s: %v", where, err)
			continue
		}
		for _, selectors := range parser.ExtractSelectors(expression) {
			for _, m := range selectors {
				if m.Name == model.MetricNameLabel && !known[m.Value] {
					t.Errorf("%s: expected a metric that the daemon or the operator has, found %s", where, m.Value)
				}
			}
		}
	}
}
