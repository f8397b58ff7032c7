package main

import (
	"bufio"
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// rehearsal is a folder with the programs of make chain.
type rehearsal struct {
	*testing.T
	dir string
	ctx context.Context //nolint:containedctx // it bounds every program of the test
}

func (r rehearsal) command(line string) *exec.Cmd {
	words := strings.Fields(line)
	cmd := exec.CommandContext(r.ctx, filepath.Join(r.dir, words[0]), words[1:]...)
	cmd.Dir = r.dir
	cmd.Env = append(os.Environ(), "TAUD_LISTEN=127.0.0.1:0")
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

// run runs a command to its end, and expects output that matches the pattern.
func (r rehearsal) run(line, pattern string) {
	r.Helper()
	out, err := r.command(line).CombinedOutput()
	if err != nil || !regexp.MustCompile(pattern).Match(out) {
		r.Fatalf("%s: expected output like %q, found %v:\n%s", line, pattern, err, out)
	}
}

// start starts a command. await then returns the first further line of its output that matches a pattern,
// with the pattern's groups.
func (r rehearsal) start(line string) (await func(pattern string) []string, stop func()) {
	cmd := r.command(line)
	out, err := cmd.StdoutPipe()
	cmd.Stderr = cmd.Stdout
	if err != nil || cmd.Start() != nil {
		r.Fatalf("%s could not be started", line)
	}
	stop = func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // it may have been stopped already
		_ = cmd.Wait()
	}
	r.Cleanup(stop)
	lines := bufio.NewScanner(out)
	return func(pattern string) []string {
		r.Helper()
		for lines.Scan() {
			r.Log(lines.Text())
			if match := regexp.MustCompile(pattern).FindStringSubmatch(lines.Text()); match != nil {
				return match
			}
		}
		r.Fatalf("%s: expected a line like %q, found none", line, pattern)
		return nil
	}, stop
}

// freePort returns a port of the loopback address that nothing listens on.
func freePort(t *testing.T) int {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr).Port
}

// TestRehearsalOfTheGuideLong runs the guide's commands against anvil, with blocks of one second.
func TestRehearsalOfTheGuideLong(t *testing.T) {
	tier.Long(t)
	tier.Program(t, "npm")
	guide, err := os.ReadFile("../../../../docs/trading/uniswap.md")
	commands := regexp.MustCompile(`(?m)^bin/taud .*`).FindAllString(string(guide), -1)
	if err != nil || len(commands) != 3 {
		t.Fatalf("expected three commands in the guide, found %q and %v", commands, err)
	}
	dir := t.TempDir()
	tier.Build(t, dir+"/bin/", "../../../cmd/taud", ".")
	ctx, cancel := context.WithTimeout(t.Context(), 180*time.Second)
	defer cancel()
	r := rehearsal{t, dir, ctx}

	chainSays, _ := r.start("bin/localchain -block-time 1 -port " + strconv.Itoa(freePort(t)))
	chainSays("The agent is bin/chain/agent.yaml")
	r.run(commands[0], "quote: the allowance is 400,000")
	r.run(commands[1], `(?s)ok +block time +a block takes 1.*ok +gas cost +a swap costs.*ok +burn .*the wallet is ready`)
	agentSays, stopAgent := r.start(commands[2])
	agentSays(`"side":"burn","result":"filled"`)
	burned := fixed.MustParse(chainSays(`The burn address holds ([\d.]+) `)[1])
	stopAgent()
	// The agent makes about 5 % of 20,000, less its costs, and burns a tenth.
	if burned < 50*fixed.One || burned > 100*fixed.One {
		t.Errorf("expected a burn of 50 to 100, found %s", burned)
	}
	const config = " --config bin/chain/agent.yaml"
	r.run("bin/taud replay"+config, ".")
	r.run("bin/taud ledger verify"+config, ".")
}
