package browser_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/integration/browser"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

var sevenMarkets = []string{"btc", "eth", "sol", "xrp", "ada", "dot", "ltc"}

// openEight opens the overview through its link in b, and each of sevenMarkets in a visible window.
func openEight(t *testing.T, b *browser.Browser, link string) (windows []*browser.Browser) {
	const connected = `document.visibilityState === "visible" && document.title.includes("Running")`
	base, _, _ := strings.Cut(link, "#")
	must(t, b.Open(link, 1280, 800, false))
	for _, name := range sevenMarkets {
		w, err := b.NewWindow()
		must(t, err)
		must(t, w.Open(base+name+"/", 375, 400, false))
		must(t, w.Until(connected))
		windows = append(windows, w)
	}
	return windows
}

// A browser has six connections to a host, so pages that each held one would leave none for a button.
func TestEightTabsLeaveTheButtonsWorking(t *testing.T) {
	b, until := start(t)
	d := newDesk(t, sevenMarkets...)
	openEight(t, b, d.URL+"/#token=first")
	press(t, b, "flatten")
	for _, name := range slices.Backward(sevenMarkets) { // The seventh market must not wait for the others.
		d.markets[name].reply(t, "sold")
	}
	until(`document.getElementById("result").textContent.match(/Sold/g)?.length === 7`)
}

const holder = `---
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: %s}
spec:
  market: %s/USD
  oracle:
    sources: [{name: recorded, replay: {series: sp500-daily, offset: 1100}}]
  tick: {interval: %s}
  economics: {capital: "10000", tradeShareBps: 1000}
  strategy:
    program: {command: [python3, always_long.py]}
  risk: {maxLossPerDay: "1000", maxTotalLoss: "2000", stopLossBps: 2000}
`

// TestSellEverythingWithEightTabs runs a real daemon. It logs the time of the sale, and does not
// judge it, because that time depends on the machine.
func TestSellEverythingWithEightTabs(t *testing.T) {
	tier.Full(t)
	tier.Program(t, "python3")
	taud := filepath.Join(t.TempDir(), "taud")
	tier.Build(t, taud, "github.com/taudaemon/taudaemon/daemon/cmd/taud")
	for interval, ratio := range map[string]float64{"1s": 1, "1h": 2} {
		t.Run(interval, func(t *testing.T) {
			b, until := start(t)
			b.Ratio = ratio
			windows := openEight(t, b, runHolders(t, taud, interval))
			const stops = `(document.getElementById("agents").textContent.match(/Stop at/g)?.length ?? 0)`
			until(stops + ` === 7`)
			began := time.Now()
			press(t, b, "flatten")
			until(`document.querySelectorAll("#result b").length === 7`)
			replied := time.Since(began)
			text, err := b.Await(`Promise.resolve(document.getElementById("result").innerText)`)
			must(t, err)
			until(`document.querySelectorAll("#trades tbody tr").length === 7 && ` + stops + ` === 0`)
			t.Logf("all agents replied after %v, and the overview showed all sales after %v:\n%s",
				replied, time.Since(began), text)
			for _, w := range windows {
				must(t, w.Until(`document.title.includes("Paused")`))
			}
			if *pictures != "" {
				must(t, b.Screenshot(filepath.Join(*pictures, "sold-"+interval+".png")))
				must(t, windows[0].Screenshot(filepath.Join(*pictures, "sold-market-"+interval+".png")))
			}
		})
	}
}

// runHolders runs an agent that buys at once for each of sevenMarkets, and returns the dashboard's link.
func runHolders(t *testing.T, taud, interval string) (link string) {
	dir := t.TempDir()
	var manifest []byte
	for _, name := range sevenMarkets {
		manifest = fmt.Appendf(manifest, holder, name, strings.ToUpper(name), interval)
	}
	strategy, err := os.ReadFile("../host/testdata/always_long.py")
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "always_long.py"), strategy, 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "agent.yaml"), manifest, 0o600))
	log, err := os.Create(filepath.Join(dir, "log"))
	must(t, err)
	defer log.Close()
	run := exec.CommandContext(t.Context(), taud, "run", "--listen=127.0.0.1:0")
	run.Dir = dir
	run.Stdout = log
	run.Stderr = log
	run.Cancel = func() error { return run.Process.Signal(os.Interrupt) }
	must(t, run.Start())
	t.Cleanup(func() { _ = run.Wait() }) // It reports the cancellation.
	for began := time.Now(); time.Since(began) < time.Minute; time.Sleep(250 * time.Millisecond) {
		status := exec.CommandContext(t.Context(), taud, "status")
		status.Dir = dir
		if out, _ := status.Output(); strings.Count(string(out), "Running") < len(sevenMarkets) {
			continue // A link unlocks only the agents that run.
		}
		ask := exec.CommandContext(t.Context(), taud, "dashboard")
		ask.Dir = dir
		out, err := ask.Output()
		must(t, err)
		words := strings.Fields(string(out))
		return words[len(words)-1]
	}
	logged, _ := os.ReadFile(log.Name()) // It only explains the failure.
	t.Fatalf("want seven running agents, got this log: %s", logged)
	return ""
}
