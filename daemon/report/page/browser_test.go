package page_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/hack/browser"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestInABrowser opens the page of an agent whose strategy writes HTML. It also reads the charts by
// keyboard, and restarts the daemon.
func TestInABrowser(t *testing.T) {
	tier.Long(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*deadline)
	defer cancel()
	b, err := browser.Start(ctx)
	if errors.Is(err, browser.ErrNone) {
		tier.Missing(t, "Chromium: %v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	until := func(expression string) {
		t.Helper()
		if err := b.Until(ctx, expression); err != nil {
			t.Fatal(err)
		}
	}

	a := start(t, t.TempDir(), true)
	a.trade()
	const markup = `<img src=x onerror="document.title='broken'"><script>alert(1)</script>`
	a.ticks(99, func(t *core.Tick) {
		t.Facts.Want, t.Obs.Proposal = core.Long, &core.Proposal{Want: core.Long, Why: markup}
	})
	a.showSources(markup + strings.Repeat("x", 200))
	if err := b.Open("http://"+a.server.Addr().String()+"/", 390, 800, true); err != nil {
		t.Fatal(err)
	}
	until(`document.querySelectorAll("#charts svg path").length > 2 && document.getElementById("why").textContent.includes("<img src=x")`)
	until(`document.querySelector("#sources .no:last-child")?.textContent.startsWith("coinbase<img src=x")`)
	until(`document.images.length === 0 && document.scripts.length === 1`)
	until(`document.documentElement.scrollWidth <= 390`)

	// Tab leads over the choice of the span to the charts, and an arrow reads the last column.
	for range 2 {
		if err := b.Press("Tab", 9); err != nil {
			t.Fatal(err)
		}
	}
	if err := b.Press("ArrowLeft", 37); err != nil {
		t.Fatal(err)
	}
	until(`document.getElementById("tip").textContent.includes("tick 9")`)
	if len(b.Complaints) != 0 {
		t.Errorf("expected a page that its own policy allows, found %s", strings.Join(b.Complaints, "\n"))
	}
	a.stop()
	until(`document.getElementById("state").textContent.startsWith("No connection")`)
}
