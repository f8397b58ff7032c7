package browser_test

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/integration/browser"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var pictures = flag.String("pictures", "", "a folder for a picture of each page that axe-core checks")

// firstScreen is the height that a phone that is 844 px high leaves to a page.
const firstScreen = 720

// auditor checks pages with axe-core, at both widths, in both color schemes and at both pixel ratios.
type auditor struct {
	*browser.Browser
	t   *testing.T
	axe string
}

func newAuditor(t *testing.T) *auditor {
	tier.Program(t, "npm")
	b, _ := start(t)
	a := &auditor{Browser: b, t: t}
	a.must(a.BeforeEachPage(watchCanvas))
	dir := t.TempDir()
	for _, name := range []string{"package.json", "package-lock.json"} {
		text, err := os.ReadFile(name)
		a.must(err)
		a.must(os.WriteFile(filepath.Join(dir, name), text, 0o600))
	}
	install := exec.CommandContext(t.Context(), "npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-audit")
	install.Dir = dir
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("npm ci: %v: %s", err, out)
	}
	script, err := os.ReadFile(filepath.Join(dir, "node_modules", "axe-core", "axe.min.js"))
	a.must(err)
	a.axe = string(script) + "; undefined"
	return a
}

func (a *auditor) must(err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
}

const violations = `axe.run({ preload: false, resultTypes: ["violations"] }).then(r => r.violations
	.filter(v => ["serious", "critical"].includes(v.impact) || v.id === "page-has-heading-one")
	.map(v => v.id + ": " + v.nodes.slice(0, 3).map(n => n.target + " " + n.failureSummary)).join("\n"))`

// cutOff lists the boxes of the dashboard, and the docs' tables on a phone, whose contents are wider
// than they are, and so hidden or overlapping.
const cutOff = `Promise.resolve([...document.querySelectorAll(
	"#answers div, #markets, #curve, #agents tr > *, #pipeline > li, #position, #answers ~ * .scroll, " +
	(innerWidth < 400 ? ".md-typeset__scrollwrap, .md-typeset table" : "#none"))]
	.filter(e => e.scrollWidth > e.clientWidth + 2).map(e => "cut off: " + e.textContent.slice(0, 60)).join("\n"))`

// audit opens a page, waits until the expression ready is true, and checks it. The element top, if one is
// named, must end within the first screen.
func (a *auditor) audit(name, url, ready, top string) {
	a.t.Helper()
	for _, width := range []int64{375, 1280} {
		for _, scheme := range []string{"light", "dark"} {
			view := fmt.Sprintf("%s-%d-%s", name, width, scheme)
			a.Ratio = 2
			if scheme == "dark" && *pictures == "" { // The scheme changes no size, so it can share the ratio's views.
				a.Ratio = 1
			}
			a.must(a.Open(url, width, firstScreen, scheme == "dark"))
			a.must(a.Until(ready))
			a.must(a.Eval(a.axe))
			a.expectNone(view, violations)
			a.expectNone(view, cutOff)
			a.expectNone(view, smallText)
			a.expectNone(view, fmt.Sprintf(
				`Promise.resolve(document.documentElement.scrollWidth > %d ? "it scrolls sideways" : "")`, width))
			if top != "" {
				a.expectNone(view, fmt.Sprintf(`Promise.resolve(document.querySelector(%q).getBoundingClientRect())`+
					`.then(r => r.bottom + scrollY > %d ? %[1]q + " ends at " + r.bottom : "")`, top, firstScreen))
			}
			if *pictures != "" {
				a.must(a.Screenshot(filepath.Join(*pictures, view+".png")))
			}
		}
	}
	a.Ratio = 1
	a.must(a.Open("about:blank", 390, firstScreen, false)) // which ends its requests for events
}

func (a *auditor) expectNone(view, faults string) {
	a.t.Helper()
	found, err := a.Await(faults)
	a.must(err)
	if found != "" {
		a.t.Errorf("%s: %s", view, found)
	}
}

func TestDashboardIsAccessibleAndAnswersOnItsFirstScreen(t *testing.T) {
	a := newAuditor(t)
	url := serveScenes(t)
	const connected = `document.getElementById("state").textContent !== "Connecting…"`
	const drawn = connected + ` && document.querySelector("canvas")`
	a.must(a.Open(url+"/#token=unlocks-the-buttons", 390, firstScreen, false))
	a.audit("portfolio", url+"/few/", drawn, "#bars")
	a.audit("twenty", url+"/", connected, "#verdict")
	for _, s := range scenes {
		ready := drawn
		top := "#bars"
		switch s.name {
		case "holding":
			ready += ` && document.querySelector("#lines .plot") && document.querySelector("#panes canvas")`
		case "starting":
			ready = connected
		case "long", "outage":
			top = "#verdict"
		}
		a.audit(s.name, url+"/"+s.name+"/", ready, top)
	}
	if *pictures != "" { // for docs/trading/daily.md
		a.must(a.Open(url+"/request/", 390, firstScreen, false))
		a.must(a.Until(connected + ` && document.querySelector("#approve:enabled")`))
		a.must(a.Eval(`for (const e of document.querySelectorAll("nav, #subtitle, #controls ~ *"))
				e.style.display = "none"
			document.body.offsetHeight`))
		a.must(a.Screenshot(filepath.Join(*pictures, "approval.webp")))
	}
}

func TestReportIsAccessible(t *testing.T) {
	newAuditor(t).audit("report", longReport(t, 20_000), `document.querySelector("canvas")`, "#headline")
}

func TestDocsSiteIsAccessible(t *testing.T) {
	const root = "../../../.."
	if out, err := exec.CommandContext(t.Context(), root+"/hack/site/build").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	site := httptest.NewServer(http.FileServer(http.Dir(root + "/bin/site")))
	defer site.Close()
	a := newAuditor(t)
	// The theme remembers a scheme, so without the second condition only the first one would be checked.
	const ready = `document.readyState === "complete" &&
		matchMedia("(prefers-color-scheme: dark)").matches === (document.body.dataset.mdColorScheme === "slate")`
	const withButtons = ready + ` && document.querySelector(".md-code__button, .md-clipboard")`
	for _, page := range []string{"index", "strategies/backtest", "strategies/python"} {
		a.audit("docs-"+filepath.Base(page), site.URL+"/"+page+".html", withButtons, "")
	}
	// These pages have wide tables or diagrams. They are too long for axe-core to check quickly.
	for _, page := range []string{
		"reference/codes", "reference/metrics", "repository/charts/taudaemon/index",
		"trading/limits", "kubernetes/recovery", "start/how-it-works",
	} {
		a.checkSizes("docs-"+strings.ReplaceAll(page, "/", "-"), site.URL+"/"+page+".html", ready)
	}
}

// checkSizes checks that a page of the docs has no small text, and no table that is cut off on a
// phone. Its pictures begin at the first diagram, or else at the first table.
func (a *auditor) checkSizes(name, url, ready string) {
	a.t.Helper()
	widths := []int64{375}
	schemes := []string{"light"}
	if *pictures != "" {
		widths = append(widths, 1280)
		schemes = append(schemes, "dark")
	}
	a.Ratio = 2
	for _, width := range widths {
		for _, scheme := range schemes {
			view := fmt.Sprintf("%s-%d-%s", name, width, scheme)
			a.must(a.Open(url, width, 1200, scheme == "dark"))
			a.must(a.Until(ready))
			a.expectNone(view, cutOff)
			a.expectNone(view, smallText)
			if *pictures != "" {
				a.must(a.Eval(`scrollBy(0, (document.querySelector("article img") ??
					document.querySelector("article table")).getBoundingClientRect().top - 100)`))
				a.must(a.ViewportScreenshot(filepath.Join(*pictures, view+".png")))
			}
		}
	}
}
