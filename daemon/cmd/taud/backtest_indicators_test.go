package main

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/market/indicator"
)

type reportedChart struct {
	Close, Volume []indicator.Value
	Lines         []indicator.Line
	Note          string
}

func chartOfReport(t *testing.T, file string) (c reportedChart) {
	t.Helper()
	_, packed, _ := strings.Cut(readText(t, file), `data-chart="`)
	packed, _, _ = strings.Cut(packed, `"`)
	text, err := gzip.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(packed)))
	if err == nil {
		err = json.NewDecoder(text).Decode(&c)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestReportHasTheLinesOfAStrategyOrSaysWhyNot(t *testing.T) {
	const script = "import taud\ntaud.run(lambda c: taud.plot('mine', c['close']) or ['keep'] * len(c['time']), 1)"
	run := func(flags ...string) reportedChart {
		file := filepath.Join(t.TempDir(), "report.html")
		if code, _, stderr := backtestScript(t, folder(t), script, append(flags, "--html", file)...); code != 0 {
			t.Fatalf("exit %d: %s", code, stderr)
		}
		return chartOfReport(t, file)
	}
	got := run()
	if diff := cmp.Diff([]indicator.Line{{Name: "mine", Values: got.Close}}, got.Lines); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got := run("--candle-by-candle"); len(got.Lines) != 0 || !strings.Contains(got.Note, "candle by candle") {
		t.Errorf("want a note and no line, got %q and %d lines", got.Note, len(got.Lines))
	}
}

func TestFreqtradePlotConfigIsDrawn(t *testing.T) {
	t.Parallel()
	dir := freqtradeAgent(t, standInPython(t), freqtradeSource(t,
		`    plot_config = {"main_plot": {"close": {"color": "red"}, "typo": {}}, "subplots": {"V": {"volume": {}}}}`))
	file := filepath.Join(dir, "report.html")
	if code, _, stderr := backtestIn(t, dir, "--html", file); code != 0 || !strings.Contains(stderr, "plot_config") {
		t.Fatalf("want a report and a warning about the missing column, got exit %d: %s", code, stderr)
	}
	got := chartOfReport(t, file)
	want := []indicator.Line{{Name: "close", Values: got.Close}, {Name: "volume", Pane: "V", Values: got.Volume}}
	if diff := cmp.Diff(want, got.Lines); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
