package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/integration/browser"
)

// refusedAt is a tick at which maxLossPerDay denies the strategy of sp500.
const refusedAt = "110"

var dashboardAddress = regexp.MustCompile(`http://127\.0\.0\.1:\d+/\S*`)

// takeTry takes the picture of the README. It runs the agent of make try until a limit has
// paused it, and opens its page.
func takeTry(ctx context.Context, b *browser.Browser, taud, work, out string) (err error) {
	dir := filepath.Join(work, "try")
	if printed, err := exec.CommandContext(ctx, taud, "init", dir).CombinedOutput(); err != nil {
		return fmt.Errorf("taud init: %w: %s", err, printed)
	}
	// The path starts in the module's folder, where make screenshots runs this program.
	manifest, err := os.ReadFile("../../../hack/try/agent.yaml")
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, "agent.yaml"), manifest, 0o600); err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, log.Close()) }()
	config := "--config=" + filepath.Join(dir, "agent.yaml")
	agent := exec.CommandContext(ctx, taud, "run", config)
	agent.Stdout = log
	agent.Stderr = log
	if err := agent.Start(); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, agent.Process.Signal(os.Interrupt), agent.Wait()) }()
	for exec.CommandContext(ctx, taud, "why", config, "--agent", "sp500", "--tick", refusedAt).Run() != nil {
		if ctx.Err() != nil {
			return fmt.Errorf("wait for tick %s: %w", refusedAt, ctx.Err())
		}
		time.Sleep(250 * time.Millisecond)
	}
	link, err := exec.CommandContext(ctx, taud, "dashboard", config).Output()
	if err != nil {
		return err
	}
	if err := b.Open(string(dashboardAddress.Find(link)), 1280, 600, false); err != nil {
		return err
	}
	if err := b.Until(`document.querySelector("#charts canvas")`); err != nil {
		return err
	}
	if err := b.Eval(cutBelowPipeline); err != nil {
		return err
	}
	if err := b.Screenshot(filepath.Join(out, "try."+*format)); err != nil {
		return err
	}
	return b.Open("about:blank", 1280, 600, false) // the daemon ends, and the page would miss it
}

// cutBelowPipeline ends the page with the pipeline of its tick.
const cutBelowPipeline = `{
	for (const e of document.querySelectorAll("#tick ~ *")) e.style.display = "none"
	document.body.offsetHeight // lays the page out, or the picture would have the old height
}`
