package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
)

// taudArgs is the environment variable that makes this test binary taud, with these arguments,
// separated by line feeds.
const taudArgs = "TAUD_TEST_ARGS"

func TestMain(m *testing.M) {
	httpx.Dial = port.DialLocal
	if os.Getenv(proof.EnvRequest) != "" { // a daemon has started its prover
		os.Exit(execute(os.Args[1:], os.Stdout, os.Stderr))
	}
	if args, is := os.LookupEnv(taudArgs); is {
		if file := os.Getenv(testAPI); file != "" {
			useTestAPI(file)
		}
		os.Exit(execute(strings.Split(args, "\n"), os.Stdout, os.Stderr))
	}
	os.Setenv("TAUD_LISTEN", "127.0.0.1:0") // the daemons of all tests inherit it
	os.Exit(envtest.Run(m))
}

// taud is the program, ready to be started.
func taud(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.CommandContext(t.Context(), self)
	c.Env = append(os.Environ(), taudArgs+"="+strings.Join(args, "\n"), "POD_UID=")
	return c
}

// exited runs a command to its end.
func exited(t *testing.T, c *exec.Cmd) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	c.Stdout = &out
	c.Stderr = &errs
	if err := c.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}
	return c.ProcessState.ExitCode(), out.String(), errs.String()
}

// running starts a daemon, waits until its ledger has so many bytes more, and returns how to wait
// for its end.
func running(t *testing.T, config, segment string, flags ...string) (end func() (int, string)) {
	t.Helper()
	c := taud(t, append([]string{"run", "--config", config}, flags...)...)
	var out bytes.Buffer
	c.Stdout = &out
	c.Stderr = &out
	before := size(segment)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() { _ = c.Wait(); close(ended) }()
	for size(segment) < before+40_000 {
		select {
		case <-ended:
			t.Fatalf("it ended by itself: %s", &out)
		case <-time.After(10 * time.Millisecond):
		}
	}
	return func() (int, string) {
		<-ended
		return c.ProcessState.ExitCode(), out.String()
	}
}

// TestHaltAndReleaseOfARunningDaemon gives orders to a real process, and to none.
func TestHaltAndReleaseOfARunningDaemon(t *testing.T) {
	t.Parallel()
	dir := folder(t)
	config := filepath.Join(dir, "agent.yaml")
	ledgerDir := ledgerOf(t, dir)
	segment := filepath.Join(ledgerDir, strings.Repeat("0", 20)+".log")
	want := func(what string, c *exec.Cmd, code int, stdout, stderr string) {
		t.Helper()
		gotCode, gotOut, gotErr := exited(t, c)
		if gotCode != code || !strings.Contains(gotOut, stdout) || !strings.Contains(gotErr, stderr) ||
			strings.Count(gotOut+gotErr, "\n") != 1 {
			t.Fatalf("%s: expected exit %d, %q and %q in one line, found exit %d, %q and %q",
				what, code, stdout, stderr, gotCode, gotOut, gotErr)
		}
	}
	want("a daemon that never ran", taud(t, "halt", "--config", config), 2, "",
		"test, paper: nothing was done. Either the agent has not run here")

	end := running(t, config, segment)
	want("nothing to release", taud(t, "resume", "--config", config), 1, "",
		"nothing to resume, because there is no pause, flatten, halt or quarantine")
	resolve := func(args ...string) *exec.Cmd {
		return taud(t, append([]string{"resolve", "3f9c", "--config", config}, args...)...)
	}
	want("nothing to resolve", resolve("--quantity", "2", "--price", "100", "--fee", "0"), 1, "",
		"no order has an unknown status")
	want("nothing to approve", taud(t, "approve", "3f9c", "--config", config), 1, "",
		"the agent runs without risk.approval")
	want("no outcome", resolve(), 2, "", "the order's result is missing")
	want("halt", taud(t, "halt", "--config", config, "--reason", "maintenance"), 0,
		"test, paper: halted after tick ", "")
	if code, out := end(); code != 0 || !strings.Contains(out, "exiting after a halt") {
		t.Fatalf("expected the daemon to end in order, found exit %d: %s", code, out)
	}
	before := size(segment)
	for range 2 {
		code, out, stderr := exited(t, taud(t, "run", "--config", config))
		if code != 2 || !strings.Contains(stderr, "HaltOrdered: maintenance; the command resume ends this") ||
			size(segment) != before {
			t.Fatalf("a start against the halt: exit %d, %d bytes written: %s %s",
				code, size(segment)-before, out, stderr)
		}
	}
	want("a pause after the halted daemon has exited", taud(t, "pause", "--config", config), 2, "",
		"The agent stays halted")
	want("a resume after the halted daemon has exited", taud(t, "resume", "--config", config), 0,
		"test, paper: no daemon is running; the agent resumes at the next taud run", "")

	end = running(t, config, segment)
	code, out, stderr := exited(t, taud(t, "halt", "--config", config, "--json"))
	var list struct{ Agents [1]command.Response }
	if err := json.Unmarshal([]byte(out), &list); code != 0 || err != nil {
		t.Fatalf("exit %d: %s %s %v", code, out, stderr, err)
	}
	if a := list.Agents[0]; !a.Done || !strings.HasPrefix(a.Text, "halted after tick ") {
		t.Fatalf("want a halt, got %s", out)
	}
	if code, out := end(); code != 0 || !strings.Contains(out, "manual request") {
		t.Fatalf("exit %d: %s", code, out)
	}
	for _, bad := range [][]string{
		{"halt", "--reason", "a\tb"},
		{"halt", "--reason", ""},
		{"resume", "--incident", "\x1b"},
	} {
		want("a bad order", taud(t, append(bad, "--config", config)...), 2, "", "expected")
	}
	for _, args := range [][]string{{"ledger", "verify", ledgerDir}, {"replay", ledgerDir}} {
		if code, out, stderr := exited(t, taud(t, args...)); code != 0 {
			t.Fatalf("%v: exit %d: %s %s", args, code, out, stderr)
		}
	}
	_, out, _ = exited(t, taud(t, "ledger", "show", ledgerDir, "--kind", "command", "--json"))
	if n := strings.Count(out, `"verb":`); n != 5 {
		t.Fatalf("expected the records of 5 orders, found %d: %s", n, out)
	}
}

func TestNothingToResumeIsASuccessOnlyForAllAgents(t *testing.T) {
	for _, c := range []struct {
		all, fails, nothing bool
	}{
		{all: true, nothing: true},
		{fails: true, nothing: true},
		{all: true, fails: true},
	} {
		err := new(requestFlags).print(io.Discard, &state.Agent{}, command.Response{NothingToResume: c.nothing}, c.all)
		if (err != nil) != c.fails {
			t.Errorf("%+v: found the error %v", c, err)
		}
	}
}

func TestHaltWithAPositionNeedsAYes(t *testing.T) {
	for answer, halts := range map[string]bool{"y\n": true, "Yes\n": true, "\n": false, "no\n": false, "": false} {
		var question strings.Builder
		c := &cobra.Command{}
		c.SetErr(&question)
		c.SetIn(strings.NewReader(answer))
		if err := confirmHalt(c, nil); err != nil || question.Len() > 0 {
			t.Fatalf("expected no question without a position, found %q and %v", &question, err)
		}
		err := confirmHalt(c, []string{"eth"})
		if (err == nil) != halts || !strings.HasPrefix(question.String(), "eth may hold a position") {
			t.Errorf("%q: expected a question and a halt: %t, found %q and %v", answer, halts, &question, err)
		}
	}
}
