package main

import (
	"strings"
	"testing"
)

func TestCheckWarnsOfATightSlippageLimitAtAnExchange(t *testing.T) {
	const warning = "with 29, a buy fails whenever the exchange asks over 0.29 % more than the price sources"
	for _, c := range []struct {
		mode, limit string
		warns       bool
	}{{"Live", "29", true}, {"Live", "30", false}, {"Paper", "29", false}} {
		dir := t.TempDir()
		if code, _, stderr := runCLI(t, "init", dir, "--mcp"); code != 0 {
			t.Fatal(stderr)
		}
		edits := strings.NewReplacer("mode: Paper", "mode: "+c.mode,
			"slippageBpsLimit: 50", "slippageBpsLimit: "+c.limit)
		put(t, dir, "agent.yaml", edits.Replace(readText(t, dir+"/agent.yaml")))
		put(t, dir, "secrets/kraken/api-key", "KEYkeyKEYkeyKEYkeyKEYkey")
		put(t, dir, "secrets/kraken/private-key", "U0VDUkVUc2VjcmV0U0VDUkVUc2VjcmV0")
		code, _, stderr := runCLI(t, "check", "--config", dir+"/agent.yaml")
		warned := strings.Contains(stderr, "slippageBpsLimit")
		complete := strings.Contains(stderr, warning) && strings.Contains(stderr, "raise the policy first")
		if code != 0 || warned != c.warns || warned && !complete {
			t.Errorf("%+v: got exit code %d and %q", c, code, stderr)
		}
	}
}
