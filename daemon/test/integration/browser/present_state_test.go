package browser_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/report/dashboard"
	"github.com/taudaemon/taudaemon/daemon/test/integration/browser"
)

// desk is a portfolio whose agents the test plays. Its link has the token "first".
type desk struct {
	*httptest.Server
	markets map[string]*market
}

type market struct {
	dir     string
	inbox   *command.Inbox
	removed atomic.Bool

	mu   sync.Mutex
	edit func(*report.Status)
}

// set makes the market's status that of flat, as edit changes it.
func (m *market) set(edit func(*report.Status)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.edit = edit
}

// reply responds to the next request of a button.
func (m *market) reply(t *testing.T, text string) {
	t.Helper()
	must(t, m.inbox.Done(nextRequest(t, m.inbox), command.Response{Done: true, Text: text}))
}

func asks(id string) func(*report.Status) {
	expires := metav1.NewTime(time.Now().Add(time.Hour))
	return func(s *report.Status) {
		s.Report.BuyRequest = &v1alpha1.BuyRequest{ID: id, Quantity: "0.0625", Price: "2256", Expires: expires}
	}
}

func newDesk(t *testing.T, names ...string) *desk {
	d := &desk{markets: map[string]*market{}}
	mux := http.NewServeMux()
	var members []dashboard.Member
	for _, name := range names {
		m := &market{dir: t.TempDir(), edit: func(*report.Status) {}}
		d.markets[name] = m
		var err error
		m.inbox, err = command.Open(m.dir)
		must(t, err)
		must(t, command.Grant(m.dir, "first"))
		pair := strings.ToUpper(name) + "/USD"
		current := func() report.Status {
			m.mu.Lock()
			defer m.mu.Unlock()
			s := flat(name)
			s.Market = pair
			m.edit(&s)
			return s
		}
		p := dashboard.New(dashboard.Options{
			Market: pair, Status: current, Token: dashboard.NewToken(nil), StateDir: m.dir, InPortfolio: true,
		})
		mux.Handle("GET /"+name+"/", p.Document())
		mux.Handle("POST /"+name+"/control", p.Control())
		events := p.Events()
		mux.HandleFunc("GET /"+name+"/events", func(w http.ResponseWriter, r *http.Request) {
			if m.removed.Load() {
				http.NotFound(w, r)
				return
			}
			events.ServeHTTP(w, r)
		})
		members = append(members,
			dashboard.Member{Path: "/" + name, Status: current, Page: func() *dashboard.Page { return p }})
	}
	dashboard.HandlePortfolio(mux, members, func() []report.Other { return nil }, nil)
	mayRead := dashboard.NewToken(nil).MayRead("", d.markets[names[0]].dir)
	d.Server = httptest.NewServer(report.RequireLink(mux, mayRead, " --config bin/try/agent.yaml"))
	t.Cleanup(d.Close)
	return d
}

const result = `document.getElementById("result").textContent`

// press focuses and clicks a button, as soon as a user could.
func press(t *testing.T, b *browser.Browser, id string) {
	t.Helper()
	must(t, b.Until(fmt.Sprintf(`document.querySelector("#%s:enabled")?.checkVisibility()`, id)))
	must(t, b.Eval(fmt.Sprintf(
		`{ window.confirm = () => true; const e = document.getElementById(%q); e.focus(); e.click() }`, id)))
}

func TestResultNamesItsMarketAndEndsWithItsRequest(t *testing.T) {
	b, until := start(t)
	d := newDesk(t, "btc", "eth", "sol")
	d.markets["btc"].set(func(s *report.Status) {
		s.NotReady.Code = status.Halted
		s.Report.Phase = v1alpha1.PhaseHalted
	})
	eth, sol := d.markets["eth"], d.markets["sol"]
	eth.set(asks("e1"))
	sol.set(asks("s1"))
	must(t, b.SetZone("America/New_York"))
	must(t, b.Open(d.URL+"/#token=first", 375, 800, false))

	// The halt of btc does not hide the request of eth.
	until(`document.getElementById("terms").textContent.startsWith("ETH/USD")`)
	press(t, b, "deny")
	if *pictures != "" {
		must(t, b.Screenshot(*pictures+"/halt-and-request.png"))
	}
	must(t, b.Eval(`void new MutationObserver(() => window.live ??= !document.getElementById("deny").disabled)
		.observe(document.getElementById("terms"), { childList: true })`))
	eth.reply(t, "denied at 12:00:00 UTC")
	eth.set(func(*report.Status) {})
	until(`/^ETH\/USD, \d\d:\d\d:\d\d E[SD]T: Denied at 0[78]:00:00 E[SD]T$/.test(` + result + `)`)
	until(`document.getElementById("terms").textContent.startsWith("SOL/USD") && window.live === false`)
	until(`document.activeElement.id === "verdict" && !/UTC|GMT/.test(document.body.innerText)`)

	press(t, b, "approve")
	sol.reply(t, "approved")
	until(result + `.endsWith("Approved")`)
	var changes atomic.Int64 // The next request may arrive at any time after the reply.
	sol.set(func(s *report.Status) { asks(fmt.Sprint("s", 1+changes.Add(1)))(s) })
	until(result + ` === ""`)
}

func TestResultOfAPauseEndsWithThePause(t *testing.T) {
	b, until := start(t)
	d := newDesk(t, "eth")
	must(t, b.Open(d.URL+"/eth/#token=first", 1280, 800, false))
	press(t, b, "pause")
	d.markets["eth"].reply(t, "nothing is bought until you resume")
	until(result + `.endsWith("until you resume")`)
	until(result + ` === ""`) // The agent was resumed before the page saw it paused.
}

func TestPageAndButtonsFollowTheLink(t *testing.T) {
	b, until := start(t)
	d := newDesk(t, "eth")
	const visible = `document.getElementById("pause").checkVisibility()`
	must(t, b.Open(d.URL+"/eth/#token=from-before-a-restart", 1280, 800, false))
	until(`document.title.startsWith("Locked") && !` + visible)
	until(`document.getElementById("command").innerText === "taud dashboard --config bin/try/agent.yaml"`)
	must(t, b.Eval(`void (location.hash = "token=first")`))
	until(visible)
	must(t, command.Grant(d.markets["eth"].dir, "second"))
	until(`document.title.startsWith("Locked") && !` + visible)
}

func TestNothingClaimsToRunWithoutTheDaemon(t *testing.T) {
	b, until := start(t)
	d := newDesk(t, "btc", "eth")
	eth, err := b.NewWindow()
	must(t, err)
	must(t, eth.Open(d.URL+"/eth/#token=first", 1280, 800, false))
	must(t, eth.Until(`document.title.includes("Running")`))
	must(t, b.Open(d.URL+"/#token=first", 1280, 800, false))
	until(`document.querySelectorAll("nav .ok").length === 2`)

	must(t, b.Eval(`document.querySelector("nav .ok").focus()`))
	d.markets["btc"].set(asks("b1"))
	until(`document.activeElement.matches("nav .ask")`)

	d.markets["eth"].removed.Store(true)
	must(t, eth.Until(`document.title === "This market was removed – ETH/USD"`))
	d.Close()
	until(`document.title === "No connection – Overview" && !document.querySelector(".ok, .ask")`)
	until(`!document.body.innerText.includes("Running")`)
}
