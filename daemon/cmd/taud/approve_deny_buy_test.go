package main

import (
	"bytes"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestApproveExplainsEachMistake(t *testing.T) {
	config := filepath.Join(folder(t, "risk: {approval: {}}"), "agent.yaml")
	for args, want := range map[string]string{
		"approve":      "expected the ID that taud status shows",
		"approve 3f9c": "nothing was done, because no daemon is running",
		"deny 3f9c":    "nothing was done, because no daemon is running",
		"check":        "each buy waits up to 10 minutes for taud approve, and the price may move 0.5 %",
	} {
		_, stdout, stderr := runCLI(t, append(strings.Fields(args), "--config", config)...)
		if !strings.Contains(stdout+stderr, want) {
			t.Errorf("taud %s: expected %q, found %s%s", args, want, stdout, stderr)
		}
	}
}

func TestAnswerFindsItsAgentByTheIDAndALogGetsNoTokenLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	var documents []string
	for _, coin := range []string{"btc", "eth"} {
		text := configtest.Manifest(fastSpec, configtest.Eager, "risk: {approval: {bandBps: 1000}}",
			"market: "+strings.ToUpper(coin)+"/USD")
		documents = append(documents, strings.Replace(text, "test", coin, 1))
	}
	dir := t.TempDir()
	put(t, dir, "agent.yaml", strings.Join(documents, "\n---\n"))
	config := filepath.Join(dir, "agent.yaml")
	var log bytes.Buffer
	daemon := taud(t, "run", "--config", config, "--listen", "127.0.0.1:0")
	daemon.Stdout = &log
	daemon.Stderr = &log
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	stop := sync.OnceFunc(func() {
		_ = daemon.Process.Kill()
		_ = daemon.Wait()
	})
	defer stop()

	for _, c := range []struct{ agent, answer, want string }{
		{"eth", "deny", "ETH/USD: denied"},
		{"btc", "approve", "BTC/USD: approved"},
	} {
		var id []string
		waitFor(t, "a request of "+c.agent, func() bool {
			_, status, _ := runCLI(t, "status", "--config", config, "--agent", c.agent)
			id = regexp.MustCompile(`taud approve (\w+)`).FindStringSubmatch(status)
			return id != nil
		})
		if _, stdout, stderr := runCLI(t, c.answer, id[1], "--config", config); !strings.Contains(stdout, c.want) {
			t.Errorf("taud %s: expected %q, found %s%s", c.answer, c.want, stdout, stderr)
		}
	}
	if code, _, stderr := runCLI(t, "approve", "3f9c", "--config", config); code != 1 {
		t.Errorf("expected exit 1 for an unknown ID, found %d, %s", code, stderr)
	}
	stop()
	if strings.Contains(log.String(), "#token") {
		t.Errorf("expected no token without a terminal, found %s", &log)
	}
}
