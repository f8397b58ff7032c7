package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestCheckMakesOneTestCallForEachCommand(t *testing.T) {
	needLandlock(t)
	python := tier.Program(t, "python3")
	dir := t.TempDir()
	put(t, dir, "good.py", `input(); print('{"tick": 1, "want": "keep"}')`)
	put(t, dir, "bad.py", "import pandsa")
	put(t, dir, "online.py", "import socket; socket.socket()")
	var agents []string
	for _, a := range []struct{ name, script string }{
		{"btc", "bad.py"}, {"eth", "bad.py"}, {"sol", "good.py"}, {"xrp", "online.py"},
	} {
		text := configtest.Manifest(configtest.Simulated, "market: "+strings.ToUpper(a.name)+"/USD",
			configtest.Program(python, a.script))
		agents = append(agents, strings.Replace(text, "name: test", "name: "+a.name, 1))
	}
	put(t, dir, "agent.yaml", strings.Join(agents, "\n---\n"))
	for flags, want := range map[string]map[string]int{
		"": {
			"warning: btc: the strategy failed a test call with made-up bars": 1,

			"Traceback": 1, "pass --agent": 1, "btc: the strategy FAILED": 1,
			"sol: the strategy was called": 1, "xrp: not tried": 1,
		},
		"--agent eth":     {"Traceback": 1, "pass --agent": 0, "test call       the strategy FAILED": 1},
		"--manifest-only": {"Traceback": 0, "test call": 0},
	} {
		args := append([]string{"check", "--config", filepath.Join(dir, "agent.yaml")}, strings.Fields(flags)...)
		code, stdout, stderr := runCLI(t, args...)
		for text, count := range want {
			if code != 0 || strings.Count(stdout+stderr, text) != count {
				t.Errorf("%q: want exit 0 and %q %d times, got %d:\n%s%s", flags, text, count, code, stdout, stderr)
			}
		}
	}
}
