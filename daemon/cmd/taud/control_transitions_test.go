package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/hack/test/harness/controltest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// controlledAgents is a running daemon with the agents btc and eth. The tests command btc.
type controlledAgents struct {
	t                              *testing.T
	file, ledgerDir                string
	listen, inbox, token, inboxKey string
}

func startControlledAgents(t *testing.T) *controlledAgents {
	dir := t.TempDir()
	m := &controlledAgents{t: t, file: filepath.Join(dir, "agent.yaml"), inboxKey: rand.Text() + rand.Text()}
	manifest := strings.Replace(fmt.Sprintf(pushedMarkets, prices(t)), "    strategy:",
		"    risk: {cooldownTicks: 0}\n    strategy:", 1)
	put(t, dir, "agent.yaml", manifest)
	put(t, filepath.Join(dir, "secrets", "inbox"), "token", m.inboxKey)
	daemon := taud(t, "run", "--config", m.file, "--listen", "127.0.0.1:0", "--inbox-listen", "127.0.0.1:0")
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = daemon.Wait() }) // The test's context kills it.
	running := regexp.MustCompile("(?s)Running.*Running")
	waitFor(t, "two agents", func() bool { return running.MatchString(m.cli("status")) })
	btc := agentIn(t, dir)
	m.ledgerDir = btc.LedgerDir
	m.listen = btc.Daemon.Listen
	m.inbox = btc.Daemon.InboxListen
	_, link, _ := strings.Cut(m.cli("dashboard"), "#token=")
	m.token = strings.Fields(link)[0]
	return m
}

func (m *controlledAgents) cli(args ...string) string {
	_, stdout, stderr := runCLI(m.t, append(args, "--config", m.file)...)
	return stdout + stderr
}

// post returns the status and the body of the response. A button sends the token.
func (m *controlledAgents) post(url, body string, isButton bool) (int, string) {
	r, _ := http.NewRequestWithContext(m.t.Context(), http.MethodPost, "http://"+url, strings.NewReader(body))
	if isButton {
		r.Header.Set("Authorization", "Bearer "+m.token)
		r.Header.Set("Taud-Nonce", rand.Text())
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		m.t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(text)
}

func (m *controlledAgents) head() (state controlcmd.State, holds bool) {
	head, err := replay.Head(m.ledgerDir)
	if err != nil {
		m.t.Fatal(err)
	}
	return head.State.ControlState(), head.State.Holds()
}

// enter makes btc buy, and then gives it the command that leads to the state.
func (m *controlledAgents) enter(state controlcmd.State) {
	m.cli("resume", "--agent", "btc")
	waitFor(m.t, "a position", func() bool {
		_, holds := m.head()
		if !holds {
			m.post(m.inbox+"/btc/"+m.inboxKey, "want=long", false)
		}
		return holds
	})
	entering := map[controlcmd.State]string{
		controlcmd.Paused: "pause", controlcmd.Flattening: "flatten", controlcmd.Halted: "halt",
	}
	if name := entering[state]; name != "" {
		m.cli(name, "--agent", "btc")
	}
}

// Only the tests of package loop can make a daemon halt itself, or keep a position during a flatten.
func TestCommandLineAndPageFollowTheTableLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	m := startControlledAgents(t)
	check := func(door string, c controltest.Case, response string) {
		t.Helper()
		state, holds := m.head()
		if state != c.To || !strings.Contains(strings.ToLower(response), strings.ToLower(c.Response)) {
			t.Errorf("%s: want %+v, got the state %d and %q", door, c, state, response)
		}
		if c.To.IsHalted() && c.From != controlcmd.Flattening && !holds {
			t.Errorf("%s: want the position after %+v, got none", door, c)
		}
	}
	for _, c := range controltest.Cases {
		if c.From == controlcmd.HaltedItself || c.Command == controlcmd.Reduce || c.Command == controlcmd.KeepCoins {
			continue
		}
		if c.From != controlcmd.Halted && !c.Several && os.Getenv("TAUDAEMON_FULL") == "" { // each takes a second
			continue
		}
		selection := "--agent=btc"
		if c.Several {
			selection = "--all"
		}
		m.enter(c.From)
		check("taud", c, regexp.MustCompile("btc, .*").FindString(m.cli(string(c.Command), selection)))
		if c.Command != controlcmd.Pause && c.Command != controlcmd.Flatten {
			continue
		}
		m.enter(c.From)
		body := fmt.Sprintf(`{"action":%q,"endsHalt":%t}`, c.Command, !c.Several)
		status, response := m.post(m.listen+"/btc/control", body, true)
		if status != http.StatusOK {
			t.Errorf("the page: want the status 200 for %+v, got %d", c, status)
		}
		check("the page", c, response)
	}
}

func TestCommandForAFaultedAgentDoesNotWaitLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	m := startControlledAgents(t)
	if err := os.Rename(m.ledgerDir, m.ledgerDir+".moved"); err != nil {
		t.Fatal(err)
	}
	waitFor(t, "a halt", func() bool { return strings.Contains(m.cli("status"), "Halted") })
	if got := m.cli("pause"); !strings.Contains(got, "No control command ends this halt") {
		t.Errorf("want the halt in the response, got %q", got)
	}
}
