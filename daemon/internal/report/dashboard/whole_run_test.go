package dashboard

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/trades"
)

// longRun returns an agent that has traded through several segments.
func longRun(t *testing.T) *agenttest.Agent {
	a := agenttest.New(t)
	a.LedgerOptions.SegmentBytes = 32 << 10
	a.Price = agenttest.Wave
	a.Start()
	a.Tick(150)
	a.Stop()
	return a
}

// startedPage returns a page whose start has read that many of the latest records.
func startedPage(t *testing.T, a *agenttest.Agent, recent uint64) *Page {
	p := New(Options{Market: "ETH/USD", LedgerDir: a.Dir, Status: a.Server.Status})
	p.whole.recent = recent
	p.catchUp(t.Context(), a.Ledger.Head().Size)
	return p
}

// wholeRunOf returns what a browser gets under "Whole run".
func wholeRunOf(t *testing.T, p *Page) (shown struct{ Chart, Trades map[string]any }) {
	text, err := p.text(true, noon)
	if err == nil {
		err = json.Unmarshal(text, &shown)
	}
	if err != nil {
		t.Fatal(err)
	}
	return shown
}

// finishReading runs the page until it has read the whole ledger.
func finishReading(t *testing.T, p *Page) {
	p.whole.want()
	go p.Run(t.Context())
	<-p.whole.done
}

func TestWholeRunAndTradesAreTheSameAfterARestart(t *testing.T) {
	a := longRun(t)
	before := startedPage(t, a, pastRecords)
	after := startedPage(t, a, 20)
	if note, _ := wholeRunOf(t, after).Chart["note"].(string); !strings.Contains(note, "still being read") {
		t.Errorf("want a note while the chart is incomplete, got %q", note)
	}
	finishReading(t, after)
	if diff := cmp.Diff(wholeRunOf(t, before), wholeRunOf(t, after)); diff != "" {
		t.Errorf("the page (-before +after):\n%s", diff)
	}
	wholeRows := cmp.AllowUnexported(trades.Trade{})
	if diff := cmp.Diff(before.TradeList(), after.TradeList(), wholeRows); diff != "" {
		t.Errorf("the trades (-before +after):\n%s", diff)
	}
}

func TestWholeRunReportsADamagedSegment(t *testing.T) {
	a := longRun(t)
	sealed, err := filepath.Glob(filepath.Join(a.Dir, "*.zst"))
	a.Must(err)
	changed, err := os.ReadFile(sealed[1])
	a.Must(err)
	changed[len(changed)/2] ^= 1
	a.Must(os.Chmod(sealed[1], 0o600))
	a.Must(os.WriteFile(sealed[1], changed, 0o600))
	p := startedPage(t, a, 20)
	finishReading(t, p)
	note, _ := wholeRunOf(t, p).Chart["note"].(string)
	warnings := strings.Join(p.TradeList().Warnings, "\n")
	if !strings.Contains(note, "incomplete") || !strings.Contains(warnings, "ledger damaged") {
		t.Errorf("want the damage below the chart and the trades, got %q and %q", note, warnings)
	}
}
