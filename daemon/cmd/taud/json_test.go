package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// shapeOf returns the members of a command's JSON document, which must list the named agents.
func shapeOf(t *testing.T, line string, names []string) []string {
	t.Helper()
	_, out, stderr := runCLI(t, strings.Fields(line+" --json")...)
	var members map[string]any
	var lists struct{ Agents, Markets []struct{ Name string } }
	if err := errors.Join(json.Unmarshal([]byte(out), &members), json.Unmarshal([]byte(out), &lists)); err != nil {
		t.Fatalf("%s: want one JSON document, got %v: %s%s", line, err, out, stderr)
	}
	var got []string
	for _, each := range slices.Concat(lists.Agents, lists.Markets) {
		got = append(got, each.Name)
	}
	if diff := cmp.Diff(names, got); diff != "" {
		t.Errorf("%s: agents (-want +got):\n%s", line, diff)
	}
	delete(members, "notes") // Only a report that has some lists them.
	return slices.Sorted(maps.Keys(members))
}

func TestJSONListsAnAgentThatHasNeverRun(t *testing.T) {
	t.Chdir(folder(t))
	for _, line := range []string{"replay", "ledger verify", "pause"} {
		_, out, _ := runCLI(t, strings.Fields(line+" --json")...)
		if want := `{"agents":[{"error":"`; !strings.HasPrefix(out, want) {
			t.Errorf("%s: want %s, got %q", line, want, out)
		}
	}
}

func TestSecondMarketBreaksNoScriptAndNoWebhookLong(t *testing.T) {
	tier.Long(t)
	const token = "4f1d0c9b7a6e5d3c2b8a9f0e1d7c6b5a"
	dir := t.TempDir()
	t.Chdir(dir)
	put(t, filepath.Join(dir, "secrets", "inbox"), "token", token)
	run := func(file string, names ...string) map[string][]string {
		put(t, dir, "agent.yaml", file)
		daemon := taud(t, "run", "--inbox-listen", "127.0.0.1:0")
		if err := daemon.Start(); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "a tick of each agent", func() bool {
			status, _, _ := runCLI(t, "status")
			why, _, _ := runCLI(t, "why", "--tick", "3")
			return status == 0 && why == 0
		})
		url := "http://" + agentIn(t, dir).Daemon.InboxListen + "/" + token
		response, err := http.Post(url, "", strings.NewReader("want=keep"))
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusAccepted {
			t.Errorf("%v: want the webhook without a name accepted, got %s", names, response.Status)
		}
		shapes := map[string][]string{}
		commands := []string{"status", "resume", "trades", "report", "replay", "ledger verify"}
		for _, line := range commands {
			shapes[line] = shapeOf(t, line, names)
		}
		if err := errors.Join(daemon.Process.Signal(syscall.SIGTERM), daemon.Wait()); err != nil {
			t.Fatal(err)
		}
		for _, line := range commands {
			if diff := cmp.Diff(shapes[line], shapeOf(t, line, names)); diff != "" {
				t.Errorf("%s (-running +stopped):\n%s", line, diff)
			}
		}
		return shapes
	}
	two := fmt.Sprintf(pushedMarkets, prices(t))
	one, _, _ := strings.Cut(two, "- {<<")
	if diff := cmp.Diff(run(one, "btc"), run(two, "btc", "eth")); diff != "" {
		t.Errorf("(-one agent +two):\n%s", diff)
	}
}
