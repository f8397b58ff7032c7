package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"

	"github.com/taudaemon/taudaemon/daemon/test/integration/browser"
)

// example is the page whose agent docs/strategies/backtest.md tests. The path is relative to this module.
const example = "../../../docs/strategies/python.md"

// writtenFile matches the name and the text of a file that a page tells its reader to write.
var writtenFile = regexp.MustCompile("(?ms)^```\\w+ title=\"([\\w.]+)\"\\n(.*?)^```$")

// takeReport takes the picture of docs/strategies/backtest.md: the top of the example's report.
func takeReport(ctx context.Context, b *browser.Browser, taud, work, out string) error {
	text, err := os.ReadFile(example)
	if err != nil {
		return err
	}
	for _, file := range writtenFile.FindAllSubmatch(text, -1) {
		if err := os.WriteFile(filepath.Join(work, string(file[1])), file[2], 0o600); err != nil {
			return err
		}
	}
	html := filepath.Join(work, "report.html")
	run := exec.CommandContext(ctx, taud, "backtest", "--config", filepath.Join(work, "agent.yaml"),
		"--data", "sp500-daily", "--html", html)
	if printed, err := run.CombinedOutput(); err != nil {
		return fmt.Errorf("taud backtest: %w: %s", err, printed)
	}
	if err := b.Open("file://"+html, 1100, 600, false); err != nil {
		return err
	}
	if err := b.Until(`document.querySelector("#charts canvas")`); err != nil {
		return err
	}
	if err := b.Eval(`for (const e of document.querySelectorAll("#charts ~ *, :has(#charts) ~ *")) e.remove()`); err !=
		nil {
		return err
	}
	// The picture takes its height from the last layout, so wait for one without the tables.
	if err := b.Until(`document.documentElement.scrollHeight < 2000`); err != nil {
		return err
	}
	return b.Screenshot(filepath.Join(out, "report."+*format))
}
