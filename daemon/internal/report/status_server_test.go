package report

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/trades"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// fence is a lease.Leadership with a fixed margin and error.
type fence struct {
	lease.Leadership
	margin time.Duration
	err    error
}

func (f *fence) Epoch() int64          { return 7 }
func (f *fence) Margin() time.Duration { return f.margin }
func (f *fence) Err() error            { return f.err }

func running(tick int64) Snapshot {
	return Snapshot{Report: v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Tick: tick, Healthy: true, OracleFresh: true}}
}

func TestReadinessAndLiveness(t *testing.T) {
	now := time.Now()
	const limit = time.Minute
	at := func(age time.Duration, change func(*v1alpha1.Report)) *state {
		s := &state{Snapshot: running(5), heartbeat: now.Add(-age)}
		if change != nil {
			change(&s.Report)
		}
		return s
	}
	held := &fence{margin: 20 * time.Second}
	for _, c := range []struct {
		name     string
		state    *state
		fence    lease.Fence
		waiting  string
		notReady string // "" is ready
		wedged   string // "" is alive
	}{
		{"ticking and fenced is ready", at(time.Second, nil), held, "", "", ""},
		{"ticking without Kubernetes is ready", at(time.Second, nil), lease.NewUnfenced(1), "", "", ""},
		{"quarantine is ready", at(time.Second, func(r *v1alpha1.Report) {
			r.Healthy = false
			r.Quarantine.Active = true
		}), held, "", "", ""},
		{"a start is alive and says what it waits for", nil, nil, "held by other/b", "starting: held by other/b", ""},
		{"a start that has said nothing is alive", nil, nil, "", "starting", ""},
		{"what a start waited for is forgotten with the first tick", at(0, nil), held, "recovering", "", ""},
		{"no fence is not ready", at(0, nil), nil, "", "no fence yet", ""},
		{"a lost lease is not ready", at(0, nil), &fence{err: fmt.Errorf("%w: held by other/b", lease.ErrLost)}, "",
			"lease lost: held by other/b", ""},
		{"halted is alive, and says why it is not ready", at(time.Hour, func(r *v1alpha1.Report) {
			r.Phase = v1alpha1.PhaseHalted
			r.Reason = "LedgerDamaged"
			r.Message = "segment 0, offset 9"
		}), held, "", "halted: LedgerDamaged: segment 0, offset 9", ""},
		{"stopped is alive and not ready", at(time.Hour, func(r *v1alpha1.Report) { r.Phase = v1alpha1.PhaseStopped }),
			held, "", "phase Stopped", ""},
		{"a tick at the limit is alive", at(limit, nil), held, "", "", ""},
		{"a wedged loop is neither", at(limit+time.Millisecond, nil), held, "",
			"no heartbeat for 1m0.001s, at most 1m0s expected; last tick 5",
			"no heartbeat for 1m0.001s, at most 1m0s expected; last tick 5"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := notReady(c.state, c.fence, c.waiting, now, limit).String(); got != c.notReady {
				t.Errorf("not ready: got %q, want %q", got, c.notReady)
			}
			if got := wedged(c.state, now, limit); got != c.wedged {
				t.Errorf("wedged: got %q, want %q", got, c.wedged)
			}
		})
	}
	for deadline, want := range map[time.Duration]time.Duration{
		250 * time.Millisecond: time.Minute,
		30 * time.Second:       5 * time.Minute,
	} {
		if got := wedgeLimit(deadline); got != want {
			t.Errorf("limit at %v: got %v, want %v", deadline, got, want)
		}
	}
}

// start gives a server on a free port that stops with the test.
func start(t *testing.T) *Server {
	t.Helper()
	s, err := Listen(Options{Listen: "127.0.0.1:0", Interval: time.Second, Version: "v0"})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.Serve(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return s
}

func get(t *testing.T, s *Server, path string) (int, string) {
	t.Helper()
	resp, err := http.Get("http://" + s.Addr().String() + path)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(b)
}

func TestReadyzHidesTheMessageOfAHaltOnAHost(t *testing.T) {
	s, err := Listen(Options{Listen: "127.0.0.1:0", Name: "eth", MayRead: func(*http.Request) bool { return false }})
	if err != nil {
		t.Fatal(err)
	}
	defer s.listener.Close()
	s.Set(Snapshot{Report: v1alpha1.Report{
		Phase: v1alpha1.PhaseHalted, Reason: "CommitFailed", Message: "the position is kept under its stop at 97",
	}})
	portfolio := http.NewServeMux()
	HandlePortfolio(portfolio, nil, func() []Status { return []Status{s.Status()} }, nil)
	for want, mux := range map[string]*http.ServeMux{
		"halted: CommitFailed\n":      s.mux,
		"eth: halted: CommitFailed\n": portfolio,
	} {
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/readyz", nil))
		if got := w.Body.String(); w.Code != http.StatusServiceUnavailable || got != want {
			t.Errorf("want 503 and %q, got %d and %q", want, w.Code, got)
		}
	}
}

func TestHTTP(t *testing.T) {
	s := start(t)
	s.Waiting("recovering the ledger")
	for _, c := range []struct {
		path, body string
		code       int
	}{
		{"/livez", "ok\n", 200},
		{"/readyz", "starting: recovering the ledger\n", 503},
		{"/nothing", "404 page not found\n", 404},
	} {
		if code, body := get(t, s, c.path); code != c.code || body != c.body {
			t.Errorf("%s: got %d %q, want %d %q", c.path, code, body, c.code, c.body)
		}
	}
	s.SetFence(&fence{margin: 20 * time.Second})
	n := running(5)
	n.Equity = "10000.5"
	n.Sources = []Source{{Name: "a", OK: true, Price: "100"}, {Name: "b", Why: "stale"}}
	n.Detail = map[string]int{"profit": 1}
	n.Solver = map[string]string{"breakEven": "100.8"}
	s.Set(n)
	if code, body := get(t, s, "/readyz"); code != 200 || body != "ok\n" {
		t.Errorf("ready: got %d %q", code, body)
	}
	code, body := get(t, s, "/statusz")
	var st Status
	if err := json.Unmarshal([]byte(body), &st); err != nil || code != 200 {
		t.Fatalf("statusz: %d %v: %s", code, err, body)
	}
	if st.Report.Tick != 5 || *st.LeaseMarginMillis != 20000 || st.Equity != "10000.5" || len(st.Sources) != 2 ||
		st.Detail.(map[string]any)["profit"] != 1.0 ||
		st.Solver.(map[string]any)["breakEven"] != "100.8" || !st.Ready() {
		t.Errorf("statusz: %s", body)
	}
	n.Detail = math.NaN()
	s.Set(n)
	if code, body := get(t, s, "/statusz"); code != 500 || !strings.Contains(body, "NaN") {
		t.Errorf("a detail that is no JSON: %d %q", code, body)
	}
	resp, err := http.Post("http://"+s.Addr().String()+"/livez", "text/plain", strings.NewReader("x"))
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusMethodNotAllowed {
		t.Errorf("POST: got %d", resp.StatusCode)
	}
}

func TestListenNamesWhatIsWrong(t *testing.T) {
	for _, address := range []string{"8080", "127.0.0.1:notaport"} {
		if _, err := Listen(Options{Listen: address}); err == nil || !strings.Contains(err.Error(), "--listen") ||
			!strings.Contains(err.Error(), address) {
			t.Errorf("%s: got %v", address, err)
		}
	}
	busy := start(t).Addr().String()
	s, err := Listen(Options{Listen: busy})
	if err != nil || !strings.Contains(s.NotListening(), busy) {
		t.Errorf("want a server that reports the busy address %s, got %v", busy, err)
	}
}

func TestUnknownPositionIsNotExportedAsZero(t *testing.T) {
	s := start(t)
	for _, unresolved := range []bool{false, true} {
		n := running(5)
		n.Report.Position = v1alpha1.PositionReport{Quantity: "0", Value: "0"}
		n.Report.OpenIntent = unresolved
		s.Set(n)
		_, body := get(t, s, "/metrics")
		for _, sample := range []string{"\ntaud_position_base 0\n", "\ntaud_position_quote 0\n"} {
			if strings.Contains(body, sample) == unresolved {
				t.Errorf("an order is unresolved: %t; expected %q only without one", unresolved, sample)
			}
		}
	}
}

func TestMetricsGolden(t *testing.T) {
	s := start(t)
	s.SetFence(&fence{margin: 20 * time.Second})
	n := running(5)
	n.Report.Position = v1alpha1.PositionReport{Quantity: "10", RealizedPnL: "-1.25", Value: "1005", PnLToday: "-12.4"}
	n.Report.Capital = "10000"
	n.Report.Losses = &v1alpha1.LossReport{
		MaxLossPerDay: "30",
		MaxTotalLoss:  "150",
		LostInDay:     "12",
		LostInTotal:   "41",
		Reserved:      "6.5",
		Left:          "11.5",
		RoomBack:      metav1.Date(2026, 12, 17, 14, 5, 0, 0, time.UTC),
	}
	n.Report.Blocks = []v1alpha1.Block{{Code: "MaxDailyLoss", Kind: v1alpha1.BlockLimit}}
	n.Report.Ledger = &v1alpha1.LedgerReport{Size: 12}
	n.Report.Quarantine = v1alpha1.QuarantineReport{
		Active: true, Reason: "InvariantBroken", Spec: "04_invariant_monitor_pack.tau", Invariant: "timeout_exit",
	}
	n.Report.Archive = &v1alpha1.ArchiveReport{}
	n.Report.Preflight = v1alpha1.PreflightFailed
	n.Report.Policy = &v1alpha1.PolicyReport{KillSwitch: v1alpha1.KillSwitchFlatten, Verdict: v1alpha1.PolicyCompliant}
	n.Report.Problems = []v1alpha1.Problem{{Code: "StrategyDown", Since: metav1.Unix(1_800_000_000, 0), NeedsFix: true}}
	n.Equity = "10000.5"
	n.DiskLow = true
	n.Detail = "a tick"
	n.Rules = []trades.RuleEffect{{Name: "old.tau", BlockedBuys: 3, Sales: 2, Active: true}, {Name: `a"\`}}
	n.Anomalies = []string{"VenueUnreachable", "OracleStale", "VenueUnreachable"}
	n.Sources = []Source{
		{
			Name:             "a",
			OK:               true,
			Price:            "100.5",
			Confidence:       "0.25",
			AgeMillis:        new(int64(1250)),
			ClockAheadMillis: new(int64(-2000)),
		},
		{Name: "b", Why: "connect: connection refused"},
	}
	n.Report.UnresolvedOrder = &v1alpha1.UnresolvedOrder{ID: "3f9c", Side: "sell"}
	n.Report.UnresolvedOrder.Since.Time = time.Now().Add(-time.Hour)
	s.Set(n)
	m := s.Metrics()
	m.SourceFailed("b", "connect: connection refused")
	m.SourceFailed("b", "deadline")
	m.Tick(3*time.Millisecond, false)
	m.Anomaly("OracleStale")
	m.LedgerCommit(time.Millisecond)
	m.Quarantine("OracleStale")
	m.Fill(core.Fill{Qty: 10 * fixed.One, Price: fixed.MustParse("100.5")})
	m.Order("buy", "filled")
	m.Order("buy", "filled")

	code, body := get(t, s, "/metrics")
	if code != 200 || !strings.Contains(body, `taud_build_info{goversion="go`) ||
		!strings.Contains(body, "go_goroutines") {
		t.Errorf("%d %s", code, body)
	}
	var got strings.Builder
	for line := range strings.Lines(body) {
		series, age, _ := strings.Cut(line, "} 36")
		if strings.HasPrefix(series, "taud_unresolved_order_age_seconds{") && age != "" {
			line = series + "} 3600\n" // without the duration of this test
		}
		if strings.Contains(line, "taud_") && !strings.Contains(line, "taud_build_info") &&
			!strings.HasPrefix(line, "taud_last_tick_timestamp_seconds ") { // the time of this run
			got.WriteString(line)
		}
	}
	golden.Compare(t, "testdata/metrics.txt", got.String())
	if problems, err := promlint.New(strings.NewReader(body)).Lint(); err != nil || len(problems) > 0 {
		t.Errorf("expected metrics as Prometheus' guide wants them, found %v, %v", problems, err)
	}
}

func TestCountersAreZeroBeforeTheirFirstEvent(t *testing.T) {
	m := newMetrics(start(t), &Options{
		Anomalies: []string{"OracleStale"},
		Sides:     []string{"sell"},
		Results:   []string{"rejected"},
	})
	response := httptest.NewRecorder()
	metricsHandler(m.registry).ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	for _, line := range []string{
		`taud_anomalies_total{code="OracleStale"} 0`,
		`taud_quarantines_total{reason="OracleStale"} 0`,
		`taud_orders_total{result="rejected",side="sell"} 0`,
	} {
		if !strings.Contains(response.Body.String(), line+"\n") {
			t.Errorf("expected the line %s, found none", line)
		}
	}
}

func TestMetricsLeaveOutWhatIsNotKnown(t *testing.T) {
	s := start(t)
	if _, body := get(t, s, "/metrics"); strings.Contains(body, "taud_epoch") || strings.Contains(body, "taud_tick ") ||
		strings.Contains(body, "taud_health") || !strings.Contains(body, "\ntaud_lease_margin_seconds 0\n") {
		t.Errorf("a start says %s", body)
	}
	s.SetFence(lease.NewUnfenced(3))
	s.Set(running(1))
	_, body := get(t, s, "/metrics")
	for line, want := range map[string]bool{
		"taud_lease_margin_seconds +Inf\n": true,
		"taud_epoch 3\n":                   true,
		"taud_tick 1\n":                    true,
		"taud_equity_quote ":               false,
		"taud_ledger_records ":             false,
	} {
		if strings.Contains(body, "\n"+line) != want {
			t.Errorf("%q: expected %v in %s", line, want, body)
		}
	}
}

func TestSetDoesNotRaceWithReaders(t *testing.T) {
	s := start(t)
	s.SetFence(&fence{margin: time.Second})
	stop := make(chan struct{})
	done := make(chan struct{})
	go func() {
		defer close(done)
		for tick := int64(0); ; tick++ {
			select {
			case <-stop:
				return
			default:
				s.Set(running(tick))
				s.Metrics().Tick(time.Millisecond, true)
			}
		}
	}()
	for range 20 {
		for _, path := range []string{"/livez", "/readyz", "/statusz", "/metrics"} {
			if code, body := get(t, s, path); code != 200 && path != "/readyz" {
				t.Errorf("%s: %d %s", path, code, body)
			}
		}
	}
	close(stop)
	<-done
}

func TestSetIsCheap(t *testing.T) {
	s := &Server{}
	n := running(1)
	if got := testing.AllocsPerRun(100, func() { s.Set(n) }); got > 1 {
		t.Errorf("%v allocations", got)
	}
}

func TestLivenessFollowsTheHeartbeatWhateverTheInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Server{limit: wedgeLimit(5 * time.Second)}
		s.Set(running(5))
		time.Sleep(61 * time.Second)
		if wedged(s.state.Load(), time.Now(), s.limit) == "" {
			t.Error("want a wedged loop after 61s without a heartbeat")
		}
		s.Set(running(5))
		if why := wedged(s.state.Load(), time.Now(), s.limit); why != "" {
			t.Errorf("want a heartbeat without a tick to count, got %q", why)
		}
		if age := s.Status().TickAgeMillis; age != 61_000 {
			t.Errorf("want the tick to stay 61,000 ms old, got %d", age)
		}
	})
}
