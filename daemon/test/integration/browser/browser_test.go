package browser_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp/kb"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/integration/browser"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const markup = `<img src=x onerror="document.title='broken'"><script>alert(1)</script>`

// serve serves the page of an agent after nine ticks, with a buy and a quarantine. The strategy's
// last reason and a source's error contain markup.
func serve(t *testing.T) (url string, stop func()) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	led, _, err := ledger.Open(dir, ledger.Options{})
	must(err)
	server, err := report.Listen(report.Options{Listen: "127.0.0.1:0", Interval: time.Hour})
	must(err)
	p := dashboard.New(dashboard.Options{Name: "sp500, paper", Market: "SPX/USD", LedgerDir: dir,
		Status: server.Status})
	server.Handle("GET /{$}", p.Document())
	server.Handle("GET /events", p.Events())
	server.SetFence(lease.NewUnfenced(1))
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- server.Serve(ctx) }()
	go p.Run(ctx)
	stop = sync.OnceFunc(func() { cancel(); must(errors.Join(<-served, led.Close())) })
	t.Cleanup(stop)

	p.ShowLines(indicator.Table{Lines: []indicator.Line{{Name: "<img src=x>"}}})
	to := p.Wrap(led)
	n := uint64(0)
	commit := func(kind ledger.Kind, body any) {
		b, err := json.Marshal(body)
		must(err)
		_, err = to.Commit(kind, 1_700_000_000_000+int64(n)*1000, 1, b)
		must(err)
	}
	commit(ledger.KindBoot, core.Boot{Name: "sp500"})
	for n = 1; n <= 9; n++ {
		f := &core.Facts{
			Price:      fixed.Value(99+n) * fixed.One,
			Equity:     1000 * fixed.One,
			Want:       core.Keep,
			Cooldown:   true,
			Affordable: true,
		}
		f.Fresh.OK = true
		f.Fresh.Quorum = 1
		f.Risk.OK = true
		tick := core.Tick{Tick: n, Healthy: true, Facts: f, Obs: &core.Observation{
			Quotes:   []guard.Quote{{Source: "sp500", Price: f.Price}},
			Lease:    core.LeaseHeld,
			Proposal: &core.Proposal{Want: core.Keep},
		}}
		switch n {
		case 3:
			tick.Act = &core.Action{Side: core.Buy, Qty: fixed.One, Limit: 103 * fixed.One}
		case 6, 7:
			tick.Quarantine = core.Quarantine{Active: true, Incident: "q6", Reason: core.OracleStale, Since: 6}
		case 9:
			f.Want = core.Long
			tick.Obs.Proposal = &core.Proposal{Want: core.Long, Why: markup}
		}
		commit(ledger.KindTick, tick)
		if tick.Act != nil {
			commit(ledger.KindOutcome, core.Outcome{
				Side:   core.Buy,
				Result: core.Filled,
				Fills:  []core.Fill{{Qty: fixed.One, Price: f.Price}},
			})
		}
	}
	server.Set(report.Snapshot{
		Equity: "1000",
		Report: v1alpha1.Report{
			Phase:       v1alpha1.PhaseRunning,
			Tick:        9,
			Healthy:     true,
			OracleFresh: true,
			Capital:     "1000",
			Losses: &v1alpha1.LossReport{
				MaxLossPerDay: "30",
				MaxTotalLoss:  "150",
				LostInDay:     "12",
				LostInTotal:   "41",
				Reserved:      "6.5",
				Left:          "11.5",
			},
			Position: v1alpha1.PositionReport{Quantity: "0", PnLToday: "0"},
			Ledger: &v1alpha1.LedgerReport{
				Origin: led.Origin(),
				Size:   int64(led.Head().Size),
				Head:   led.Head().Leaf.String(),
			},
		},
		Sources: []report.Source{
			{Name: "kraken", OK: true, Price: "100.5", AgeMillis: new(int64(1200))},
			{Name: "coinbase", Why: markup + strings.Repeat("x", 200)},
		},
	})
	return "http://" + server.Addr().String() + "/", stop
}

// start starts a browser. until waits for a JavaScript expression to be truthy.
func start(t *testing.T) (b *browser.Browser, until func(expression string)) {
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	t.Cleanup(cancel)
	b, err := browser.Start(ctx)
	if errors.Is(err, browser.ErrNotInstalled) {
		tier.Missing(t, "Chromium: %v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.Close() })
	return b, func(expression string) {
		t.Helper()
		if err := b.Until(expression); err != nil {
			t.Fatal(err)
		}
	}
}

// TestInABrowser opens the page of an agent whose strategy writes HTML. It also reads the charts by
// keyboard, and stops the daemon.
func TestInABrowser(t *testing.T) {
	b, until := start(t)
	url, stop := serve(t)
	if err := b.Open(url, 390, 800, true); err != nil {
		t.Fatal(err)
	}
	until(`document.querySelectorAll("#charts canvas").length === 3 && document.getElementById("why").textContent.includes("<img src=x")`)
	until(`document.querySelector("#sources .held:last-child")?.textContent.startsWith("coinbase<img src=x")`)
	until(`document.getElementById("bars").textContent === "Daily loss limit12 of 30 USD usedTotal loss limit41 of 150 USD used"`)
	until(`document.querySelector("#bars .used").style.width === "40%"`)
	until(`document.getElementById("lines").textContent === "Strategy:<img src=x>"`)
	until(`document.images.length === 0 && document.scripts.length === 1`)
	until(`document.documentElement.scrollWidth <= 390`)

	// Tab leads over the choice of the span to the charts, and an arrow reads the last column.
	if err := b.Press(kb.Tab + kb.Tab + kb.ArrowLeft); err != nil {
		t.Fatal(err)
	}
	until(`document.getElementById("tip").textContent.includes("tick 9price108 USDequity1,000.00 USD")`)
	if problems := b.Problems(); len(problems) != 0 {
		t.Errorf("expected a page that its own policy allows, found %s", strings.Join(problems, "\n"))
	}
	stop()
	until(`document.getElementById("state").textContent.startsWith("No connection")`)
	until(`document.title === "No connection – SPX/USD" && !document.getElementById("sources").checkVisibility()`)
}
