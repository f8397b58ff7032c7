package dashboard_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/chart"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

// deadline of everything that a test waits for.
const deadline = time.Minute

// agent is a daemon without a loop: a ledger, the HTTP server and the page.
type agent struct {
	t      *testing.T
	server *report.Server
	page   *dashboard.Page
	ledger *dashboard.Ledger
	tick   uint64
	why    []string // what core says of each tick
	stop   func()
}

// start starts an agent on the ledger in dir. With reading false, nothing takes up the records.
// It ticks on candles if their length is given.
func start(t *testing.T, dir string, reading bool, candle ...time.Duration) *agent {
	t.Helper()
	led, _, err := ledger.Open(dir, ledger.Options{})
	if err != nil {
		t.Fatal(err)
	}
	server, err := report.Listen(report.Options{Listen: "127.0.0.1:0", Interval: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	p := dashboard.New(dashboard.Options{Name: "sp500, paper", LedgerDir: dir, Status: server.Status,
		Candle: cmp.Or(candle...)})
	server.Handle("GET /{$}", p.Document())
	server.Handle("GET /events", p.Events())
	server.SetFence(lease.NewUnfenced(1))
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- server.Serve(ctx) }()
	a := &agent{t: t, server: server, page: p, ledger: p.Wrap(led)}
	if reading {
		a.read(ctx)
	}
	stopped := false
	a.stop = func() {
		if stopped {
			return
		}
		stopped = true
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
		if err := led.Close(); err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(a.stop)
	if led.Head().Size == 0 {
		a.commit(ledger.KindBoot, core.Boot{Name: "sp500", LogicVersion: core.LogicVersion})
	}
	return a
}

func (a *agent) read(ctx context.Context) { go a.page.Run(ctx) }

func (a *agent) commit(kind ledger.Kind, body any) {
	a.t.Helper()
	b, err := core.Encode(body)
	if err == nil {
		_, err = a.ledger.Commit(kind, 1_700_000_000_000+int64(a.tick)*1000, 1, b)
	}
	if err != nil {
		a.t.Fatal(err)
	}
}

// ticks commits a tick at a price in whole units, as edit changes it, and shows its report.
func (a *agent) ticks(price int64, edit func(*core.Tick)) {
	a.t.Helper()
	a.tick++
	f := &core.Facts{
		Price:      fixed.Value(price) * fixed.One,
		Equity:     1000 * fixed.One,
		Want:       core.Keep,
		Cooldown:   true,
		Affordable: true,
	}
	f.Fresh.OK = true
	f.Fresh.Quorum = 1
	f.Risk.OK = true
	t := core.Tick{Tick: a.tick, Healthy: true, Facts: f, Obs: &core.Observation{
		Quotes:   []guard.Quote{{Source: "sp500", Price: f.Price}},
		Lease:    core.LeaseHeld,
		Proposal: &core.Proposal{Want: core.Keep},
	}}
	if edit != nil {
		edit(&t)
	}
	_, why, _ := strings.Cut(explain.Tick(&t), ": ")
	a.why = append(a.why, why)
	a.commit(ledger.KindTick, t)
	head := a.ledger.Head()
	r := v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Tick: int64(a.tick), Healthy: true, OracleFresh: true,
		Position: v1alpha1.PositionReport{Quantity: t.Position.String()},
		Ledger:   &v1alpha1.LedgerReport{Origin: a.ledger.Origin(), Size: int64(head.Size), Head: head.Leaf.String()}}
	if q := t.Quarantine; q.Active {
		r.Quarantine = v1alpha1.QuarantineReport{
			Active:    true,
			Incident:  q.Incident,
			Reason:    string(q.Reason),
			SinceTick: int64(q.Since),
			Release:   v1alpha1.ReleaseManual,
		}
	}
	a.server.Set(report.Snapshot{Report: r})
}

// trade is a known run: a buy at tick 3, a quarantine at ticks 6 and 7, and a denied sell.
func (a *agent) trade() {
	for tick := range int64(8) {
		a.ticks(100+tick, func(t *core.Tick) {
			switch tick + 1 {
			case 3:
				t.Facts.Want = core.Long
				t.Obs.Proposal = &core.Proposal{Want: core.Long, Why: "it rises"}
				t.Act = &core.Action{Side: core.Buy, Qty: fixed.One, Limit: 103 * fixed.One, Reason: "the kernel buys"}
			case 6, 7:
				t.Position = fixed.One
				t.Exit = reason.FailureEcho
				t.Denied = reason.LeaseLost
				t.Quarantine = core.Quarantine{
					Active:   true,
					Incident: "q6",
					Reason:   core.OracleStale,
					Since:    6,
					Manual:   true,
				}
			default:
				if tick >= 3 {
					t.Position = fixed.One
				}
			}
		})
		if tick+1 == 3 {
			a.commit(ledger.KindOutcome, core.Outcome{Side: core.Buy, Result: core.Filled,
				Fills: []core.Fill{{Qty: fixed.One, Price: 1025 * fixed.One / 10}}})
		}
	}
}

// contents is what a browser gets.
type contents struct {
	Document, Name, Level, Headline, Text, Why string
	Audit                                      []struct{ Name, Value, Small string }
	Problems, Blocks, Sources                  []struct {
		Name string
		OK   bool
		Text string
	}
	Activities []struct {
		From, To   uint64
		Kind, Text string
	}
	Trades *struct {
		Rows     []struct{ Result string }
		Warnings []string
	}
	Chart struct {
		Last        uint64
		Tick        []int64
		Low, Equity []float64
		Levels      *chart.Levels
		Orders      []struct {
			Column      int
			Side, Price string
		}
		Quarantine []core.AnomalyCode
	}
}

// sentences returns a line for each text that is not for auditors.
func (c *contents) sentences() string {
	lines := []string{c.Headline, c.Text, c.Why}
	for _, check := range slices.Concat(c.Blocks, c.Sources) {
		lines = append(lines, check.Name, check.Text)
	}
	for _, activity := range c.Activities {
		lines = append(lines, activity.Text)
	}
	return strings.Join(lines, "\n")
}

// until reads events until one is as expected.
func (a *agent) until(path string, as func(*contents) bool) *contents {
	a.t.Helper()
	var text string
	for began := time.Now(); time.Since(began) < deadline; time.Sleep(50 * time.Millisecond) {
		text = a.event(path, "")["data"]
		c := new(contents)
		if err := json.Unmarshal([]byte(text), c); err != nil {
			a.t.Fatal(err)
		}
		if as(c) {
			plain.Check(a.t, c.sentences())
			return c
		}
	}
	a.t.Fatalf("want other contents, got %s", text)
	return nil
}

// event returns the fields of the event at path, for a browser whose last event had the ID last.
func (a *agent) event(path, last string) map[string]string {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(a.t.Context(), deadline)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+a.server.Addr().String()+path, nil)
	if err != nil {
		a.t.Fatal(err)
	}
	request.Header.Set("Last-Event-ID", last)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		a.t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		a.t.Fatalf("want a response that ends, got %v", err)
	}
	fields := map[string]string{}
	for line := range strings.Lines(string(body)) {
		name, value, _ := strings.Cut(line, ":")
		fields[name] = strings.TrimSpace(value)
	}
	return fields
}

func at(tick uint64) func(*contents) bool {
	return func(c *contents) bool { return c.Chart.Last == tick && strings.HasPrefix(c.Headline, "Running") }
}

func TestPageShowsWhatTheLedgerHasAlsoAfterARestart(t *testing.T) {
	dir := t.TempDir()
	a := start(t, dir, true)
	a.trade()
	var before [2]*contents
	for i, path := range []string{"/events", "/events?whole"} {
		c := a.until(path, at(8))
		before[i] = c
		if c.Name != "sp500, paper" || c.Level != "ok" || c.Headline != "Running. Holding 1" ||
			c.Why != "The strategy requested no change." {
			t.Errorf("found %q, %q, %q, %q", c.Name, c.Level, c.Headline, c.Why)
		}
		p := c.Chart
		if !reflect.DeepEqual(p.Low, []float64{100, 101, 102, 103, 104, 105, 106, 107}) || p.Tick[0] != 1 {
			t.Errorf("expected the prices 100 to 107 from tick 1 on, found %+v", p)
		}
		if len(p.Orders) != 1 || p.Orders[0].Column != 2 || p.Orders[0].Side != "buy" || p.Orders[0].Price != "102.5" {
			t.Errorf("expected the buy of tick 3 at the fill's price of 102.5, found %+v", p.Orders)
		}
		if !reflect.DeepEqual(p.Quarantine, []core.AnomalyCode{5: core.OracleStale, 6: core.OracleStale, 7: ""}) {
			t.Errorf("expected a quarantine at ticks 6 to 7, found %+v", p.Quarantine)
		}
		var said []string
		for _, s := range c.Activities {
			said = append(said, fmt.Sprintf("%d-%d %s: %s", s.From, s.To, s.Kind, s.Text))
		}
		want := []string{
			"8-8 idle: " + a.why[7],
			"6-7 denied: " + a.why[6],
			"4-5 idle: " + a.why[4],
			"3-3 filled: The buy was filled. Bought 1 at 102.5.",
			"3-3 buy: " + a.why[2],
			"1-2 idle: " + a.why[1],
		}
		if !reflect.DeepEqual(said, want) {
			t.Errorf("expected\n%s\nfound\n%s", strings.Join(want, "\n"), strings.Join(said, "\n"))
		}
		head := a.ledger.Head()
		if len(c.Audit) != 4 || c.Audit[0].Value != "10" || c.Audit[1].Value != head.Leaf.String() {
			t.Errorf("expected 10 records and the head %s, found %+v", head.Leaf, c.Audit)
		}
	}
	a.stop()

	a = start(t, dir, true)
	for i, path := range []string{"/events", "/events?whole"} {
		c := a.until(path, func(c *contents) bool { return c.Chart.Last == 8 })
		if !reflect.DeepEqual(c.Chart, before[i].Chart) || !reflect.DeepEqual(c.Activities, before[i].Activities) {
			t.Errorf("%s after a restart: expected\n%+v\nfound\n%+v", path, before[i], c)
		}
	}
}

func TestChartShowsRecordedCandlesButNoUnlockTick(t *testing.T) {
	a := start(t, t.TempDir(), true)
	a.ticks(100, func(t *core.Tick) {
		t.Obs.Candles = &core.Candles{Candle: core.Candle{MS: 2, Low: 98 * fixed.One, Close: 99 * fixed.One},
			Missed: []core.Candle{{MS: 1, Low: 96 * fixed.One, Close: 97 * fixed.One}}}
	})
	a.ticks(100, func(t *core.Tick) { t.Obs.Unlock = true })
	a.ticks(101, nil)
	if got := a.until("/events", at(3)).Chart.Low; !reflect.DeepEqual(got, []float64{96, 98, 101}) {
		t.Errorf("expected the lows of both candles and then the price of tick 3, found %v", got)
	}
}

func TestChartOnCandlesEndsWithTheMarkAndHasEachFillInItsCandle(t *testing.T) {
	a := start(t, t.TempDir(), true, time.Second)
	closed := func(t *core.Tick) {
		open := 1_700_000_000_000 + int64(t.Tick-1)*1000
		t.Obs.Candles = &core.Candles{Candle: core.Candle{MS: open, Low: t.Facts.Price, Close: t.Facts.Price}}
	}
	buy := core.Outcome{Side: core.Buy, Result: core.Filled, Fills: []core.Fill{{Qty: fixed.One, Price: fixed.One}}}
	a.ticks(90, nil) // without a network
	a.ticks(100, closed)
	a.commit(ledger.KindOutcome, buy)
	a.ticks(101, closed)
	a.commit(ledger.KindOutcome, buy)
	a.server.Set(report.Snapshot{
		Report: *a.server.Status().Report, Price: report.Price{Value: "97"}, Equity: "996",
		Limits: &report.Limits{EntryPrice: "101", StopPrice: "95", TargetPrice: "120"},
	})
	got := a.until("/events", func(c *contents) bool { return len(c.Chart.Orders) == 2 && c.Chart.Levels != nil }).Chart
	const want = "[100 101 97] [1000 1000 996] [{1 buy 1} {2 buy 1}] &{101 95 120 }"
	if text := fmt.Sprint(got.Low, got.Equity, got.Orders, got.Levels); text != want {
		t.Errorf("want the lows, equities, orders and levels %s, got %s", want, text)
	}
}

func TestBlocksAreListedExceptThatOfTheVerdict(t *testing.T) {
	a := start(t, t.TempDir(), true)
	a.ticks(100, func(t *core.Tick) { t.Facts.WantWhy = reason.StoppedOut })
	a.server.Set(report.Snapshot{
		Report: v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Tick: 1, Blocks: []v1alpha1.Block{
			{Code: "Flatten", Kind: v1alpha1.BlockPause, Message: "a flatten command is in effect", Remedy: "resume"},
			{Code: "StalePrices", Kind: v1alpha1.BlockLimit, Message: "stale prices", Remedy: "check"},
		}},
	})
	c := a.until("/events", func(c *contents) bool { return c.Level == "bad" })
	const want = "[{a flatten command is in effect false resume}]"
	if got := fmt.Sprint(c.Blocks); got != want {
		t.Errorf("expected %s, found %s", want, got)
	}
}

// showSources sets a status with a good source, an old one, and one that fails with a text.
func (a *agent) showSources(failure string) {
	a.server.Set(report.Snapshot{Report: *a.server.Status().Report, Sources: []report.Source{
		{Name: "kraken", OK: true, Price: "100.5", PublishedMillis: time.Now().Add(-3 * time.Minute).UnixMilli()},
		{Name: "pyth", Price: "99", AgeMillis: new(int64(9000)), Why: "published 9000 ms ago, at most 3000 expected"},
		{Name: "coinbase", Why: failure},
	}})
}

func TestEachSourceIsShownWithWhatIsWrong(t *testing.T) {
	a := start(t, t.TempDir(), true)
	a.ticks(100, nil)
	a.showSources("status\u202e 503")
	const want = "[{kraken true 100.5, 3 min old} {pyth false 99 is not used (published 9000 ms ago, " +
		"at most 3000 expected)} {coinbase false status 503}]"
	if found := fmt.Sprint(a.until("/events", at(1)).Sources); found != want {
		t.Errorf("expected %s, found %s", want, found)
	}
}

// leased is the fence of a daemon that holds a Lease.
type leased struct{ lease.Unfenced }

func (*leased) Margin() time.Duration { return time.Minute }

func TestLeaseAloneIsNoWitness(t *testing.T) {
	a := start(t, t.TempDir(), true)
	a.server.SetFence(&leased{})
	a.ticks(100, nil)
	witness := a.until("/events", at(1)).Audit[2].Value
	if !strings.Contains(witness, "if it is running") || !strings.Contains(witness, "kubectl tau status") {
		t.Errorf("expected no promise that an operator runs, and the command that knows; found %q", witness)
	}
}

func TestStartAndAHaltSayWhy(t *testing.T) {
	a := start(t, t.TempDir(), true)
	a.server.Waiting("opening the ledger")
	c := a.until("/events", func(*contents) bool { return true })
	if c.Level != "idle" || c.Text != "Opening the ledger." {
		t.Errorf("found %q", c.Text)
	}
	a.server.Set(report.Snapshot{Report: v1alpha1.Report{Phase: v1alpha1.PhaseHalted, Message: "record 7 is damaged"}})
	a.until("/events", func(c *contents) bool {
		return c.Level == "bad" && strings.Contains(c.Text, "Record 7 is damaged")
	})
}

func TestStrategyThatIsDownIsNotShownInGreen(t *testing.T) {
	a := start(t, t.TempDir(), true)
	a.ticks(100, nil)
	a.server.Set(report.Snapshot{
		Report: v1alpha1.Report{Phase: v1alpha1.PhaseRunning, Problems: []v1alpha1.Problem{
			{Code: "StrategyDown", Message: "no valid response"},
			{Code: "NotNotifying", Message: "no notifications"},
		}},
	})
	a.until("/events", func(c *contents) bool {
		return c.Level == "bad" && strings.Contains(c.Headline, "no valid response") &&
			len(c.Problems) == 1 && c.Problems[0].Name == "no notifications"
	})
}

// TestPageIsNeverWaitedFor commits while nobody takes up records, and while readers do not read.
func TestPageIsNeverWaitedFor(t *testing.T) {
	a := start(t, t.TempDir(), false)
	for range 20 {
		c, err := net.Dial("tcp", a.server.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if _, err := io.WriteString(c, "GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
	}
	const ticks = 1000 // more than may wait
	for range ticks {
		a.ticks(100, nil)
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	a.read(ctx)
	a.until("/events?whole", at(ticks))
}

func TestEventsHoldNoConnectionAndRepeatNoContents(t *testing.T) {
	a := start(t, t.TempDir(), true)
	event := a.event("/events", "an older version")
	if event["data"] == "" || event["retry"] != "1000" {
		t.Fatalf("want the contents and a retry after a second, got %q", event)
	}
	for began := time.Now(); event["event"] != "unchanged"; event = a.event("/events", event["id"]) {
		if time.Since(began) > deadline {
			t.Fatalf("want the event unchanged, got %q", event)
		}
	}
	if event["data"] != "" {
		t.Errorf("want no data in the event unchanged, got %q", event["data"])
	}
}

// TestPolicyAllowsThePagesOwnTextAndNothingElse compares hashes, and looks for what the policy
// would block.
func TestPolicyAllowsThePagesOwnTextAndNothingElse(t *testing.T) {
	a := start(t, t.TempDir(), true)
	answer, err := http.Get("http://" + a.server.Addr().String() + "/")
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	b, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	text := string(b)
	policy := answer.Header.Get("Content-Security-Policy")
	for _, tag := range []string{"style", "script"} {
		blocks := regexp.MustCompile(`(?s)<`+tag+`>(.*?)</`+tag+`>`).FindAllStringSubmatch(text, -1)
		if len(blocks) != 1 {
			t.Fatalf("expected one <%s>, found %d", tag, len(blocks))
		}
		sum := sha256.Sum256([]byte(blocks[0][1]))
		want := tag + "-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
		if !strings.Contains(policy, want+";") {
			t.Errorf("expected %s in %s", want, policy)
		}
	}
	if !strings.HasPrefix(policy, "default-src 'none'; ") || strings.Contains(policy, "unsafe") {
		t.Errorf("expected a policy that allows nothing by default, found %s", policy)
	}
	markup := regexp.MustCompile(`(?s)<(style|script)>.*?</(style|script)>`).ReplaceAllString(text, "")
	markup = strings.ReplaceAll(markup, "xmlns='http://www.w3.org/2000/svg'", "") // a name, which is not fetched
	if found := regexp.MustCompile(`(?i)\s(style|on[a-z]+|src)=|https?://`).FindString(markup); found != "" {
		t.Errorf("expected no inline style, no handler and no other address, found %q", found)
	}
}

func TestPageListsTradesAfterARestart(t *testing.T) {
	dir := t.TempDir()
	a := start(t, dir, false)
	a.ticks(100, nil)
	for _, step := range []struct {
		side  core.Side
		after core.Accounts
	}{
		{core.Buy, core.Accounts{
			Position: core.Position{Qty: fixed.One, Cost: 100 * fixed.One},
			Cash:     -100 * fixed.One,
		}},
		{core.Sell, core.Accounts{Cash: -fixed.One, RealizedPnL: -fixed.One}},
	} {
		a.commit(ledger.KindOutcome, struct {
			core.Outcome
			Books core.Books `json:"books"`
		}{core.Outcome{
			Side:   step.side,
			Result: core.Filled,
			Fills:  []core.Fill{{Qty: fixed.One, Price: 100 * fixed.One}},
		}, core.Books{Accounts: step.after}})
	}
	a.stop()
	got := start(t, dir, true).until("/events", func(c *contents) bool {
		return len(c.Trades.Rows) > 0
	})
	if rows := got.Trades.Rows; len(rows) != 1 || rows[0].Result != "-1" {
		t.Errorf("want one trade with a PnL of -1, got %q", rows)
	}
}
