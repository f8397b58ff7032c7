package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

func wantTotalLimitFirst(t *testing.T, name, text string) {
	t.Helper()
	dir := t.TempDir()
	put(t, dir, "agent.yaml", text)
	file, err := manifest.ReadPortfolio(filepath.Join(dir, "agent.yaml"), config.Machine{})
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	configs, err := file.Configs()
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	for _, c := range configs {
		if warning := explain.DrawdownFirst(explain.Units{}, &c.Params); warning != "" {
			t.Errorf("%s: expected no warning, found that %s", name, warning)
		}
	}
}

func TestDrawdownLimitComesFirstInNoExample(t *testing.T) {
	const root = "../../../"
	for _, pattern := range []string{
		"README.md", "docs/*/*.md", "config/samples/*/*.yaml", "config/samples/*/base/*.yaml", "hack/demo/*.yaml",
		"hack/try/*.yaml",
	} {
		files, _ := filepath.Glob(root + pattern) // the pattern is valid
		checked := 0
		for _, file := range files {
			for _, block := range regexp.MustCompile("(?m)^```.*").Split(readText(t, file), -1) {
				if strings.Contains(block, "kind: TauDaemon\n") && strings.Contains(block, "maxTotalLoss:") {
					wantTotalLimitFirst(t, file, block)
					checked++
				}
			}
		}
		if checked == 0 {
			t.Errorf("%s: expected a manifest with loss limits, found none", pattern)
		}
	}

	// A patch and a template are no manifests. Both have the capital of this base.
	base := readText(t, root+"config/samples/08-production-patch/base/agent.yaml")
	risk := regexp.MustCompile(`risk: {.*`)
	for _, file := range []string{"08-production-patch/prod/kustomization", "09-five-pairs/templates/agents"} {
		own := risk.FindString(readText(t, root+"config/samples/"+file+".yaml"))
		wantTotalLimitFirst(t, file, risk.ReplaceAllString(base, own))
	}
}

func TestDrawdownLimitComesFirstInNoFileOfInit(t *testing.T) {
	for _, flags := range []string{
		"", "--mcp", "--markets BTC/USD", "--capital 100 --max-loss-per-day 100", "--mcp --max-loss-per-day 50",
		"--markets BTC/USD,ETH/USD,SOL/USD --capital 1000 --max-loss-per-day 60",
	} {
		dir := t.TempDir()
		runCLI(t, append([]string{"init", dir}, strings.Fields(flags)...)...)
		wantTotalLimitFirst(t, "init "+flags, readText(t, dir+"/agent.yaml"))
	}
}
