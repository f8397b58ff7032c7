package dashboard

import (
	"context"
	"encoding/json"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
	"github.com/taudaemon/taudaemon/daemon/internal/report"
)

type shownChart struct {
	Time, Open, Close []int64
	Lines             []indicator.Line
	Note              string
}

// pageWithHistory returns the page of an agent without candles, whose history is one candle.
func pageWithHistory(dir string) *Page {
	p := New(Options{StateDir: dir, Status: func() report.Status { return report.Status{} }})
	p.ShowHistory([]candle.Candle{{MS: 900_000, Open: fixed.One, Close: fixed.One}})
	return p
}

func latestChart(t *testing.T, p *Page) shownChart {
	t.Helper()
	var got struct{ Chart shownChart }
	text, err := p.text(false, noon)
	if err == nil {
		err = json.Unmarshal(text, &got)
	}
	if err != nil {
		t.Fatal(err)
	}
	return got.Chart
}

func TestLinesOutliveARestartUntilTheStrategyDrawsAgain(t *testing.T) {
	dir := t.TempDir()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	some := []indicator.Line{{Name: "EMA", Values: []indicator.Value{7}}}
	none := []indicator.Line{}
	for i, run := range []struct {
		draws, shows []indicator.Line
		note         string
	}{{some, some, ""}, {nil, some, restoredNote}, {nil, some, restoredNote}, {none, none, ""}, {nil, none, ""}} {
		p := pageWithHistory(dir)
		if run.draws != nil {
			p.ShowLines(indicator.Table{Times: []int64{900_000}, Lines: run.draws})
		}
		if err := p.KeepLines(ended); err != nil {
			t.Fatal(err)
		}
		got := latestChart(t, p)
		if diff := gocmp.Diff(run.shows, got.Lines) + gocmp.Diff(run.note, got.Note); diff != "" {
			t.Errorf("run %d (-want +got):\n%s", i, diff)
		}
	}
}

func TestTicksContinueTheHistoryAsCandles(t *testing.T) {
	p := pageWithHistory("")
	for i, ms := range []int64{1_800_500, 2_699_999, 2_700_000} {
		facts := &core.Facts{Price: fixed.Value(i+2) * fixed.One}
		p.plots.tick(&core.Tick{Tick: uint64(i + 1), Obs: &core.Observation{MS: ms}, Facts: facts})
	}
	want := shownChart{
		Time:  []int64{900_000, 900_000, 900_000}, // each is the difference from the one before
		Open:  []int64{1, 2, 4},
		Close: []int64{1, 3, 4},
		Lines: []indicator.Line{},
	}
	if diff := gocmp.Diff(want, latestChart(t, p)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if len(p.Viewed()) != 1 {
		t.Error("want a signal that the chart was viewed, got none")
	}
}
