package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/series"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/port"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// TestInitWritesValidFilesAndOverwritesNone checks the files of taud init, and runs the
// strategy in a backtest.
func TestInitWritesValidFilesAndOverwritesNone(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "agent")
	if code, _, stderr := runCLI(t, "init", dir); code != 0 {
		t.Fatal(stderr)
	}
	file := filepath.Join(dir, "agent.yaml")
	tier.Program(t, "python3")
	code, out, stderr := runCLI(t, "check", "--config", file)
	if code != 0 || !strings.Contains(out, "v35_long_hold.tau") {
		t.Fatalf("expected a good file and the long-hold kernel, found %d, %s%s", code, out, stderr)
	}
	if sandbox.Check() == nil && !strings.Contains(out, "gave a valid answer") {
		t.Errorf("expected the example to answer a test call, found %s%s", out, stderr)
	}
	before, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if code, _, stderr := runCLI(t, "init", dir); code != 2 || !strings.Contains(stderr, "nothing was written") {
		t.Errorf("a second init: expected a refusal, found %d, %s", code, stderr)
	}
	if after, err := os.ReadFile(file); err != nil || string(after) != string(before) {
		t.Errorf("the file was changed: %v", err)
	}
	csv := "ts_ms,open,high,low,close,volume\n"
	for i := range 200 {
		price := []string{"100", "101", "103", "106", "104", "101", "98", "97"}[i/10%8]
		csv += strings.Join([]string{
			"17000000" + string(rune('0'+i/100)) + string(rune('0'+i/10%10)) + string(rune('0'+i%10)) + "00", price,
			price, price, price, "1",
		}, ",") + "\n"
	}
	data := filepath.Join(dir, "candles.csv")
	if err := os.WriteFile(data, []byte(csv), 0o600); err != nil {
		t.Fatal(err)
	}
	ledger := filepath.Join(dir, "backtest")
	if code, out, stderr := runCLI(t, "backtest", "--config", file, "--data", data, "--ledger", ledger); code != 0 ||
		!strings.Contains(out, "trades") {
		t.Fatalf("backtest: %d, %s%s", code, out, stderr)
	}
	if code, out, stderr := runCLI(t, "why", "--ledger", ledger); code != 0 ||
		!strings.Contains(out, "The strategy wanted") {
		t.Errorf("why: %d, %s%s", code, out, stderr)
	}
	if code, _, stderr := runCLI(t, "replay", ledger); code != 0 {
		t.Errorf("replay: %d, %s", code, stderr)
	}
}

// TestMakeTryTellsOfALimitThatStopsTheFirstAgentLong runs the agent of make try on a terminal, until the
// story that the quick start quotes is told.
func TestMakeTryTellsOfALimitThatStopsTheFirstAgentLong(t *testing.T) {
	tier.Long(t)
	python := tier.Program(t, "python3")
	t.Parallel()
	dir := t.TempDir()
	runCLI(t, "init", dir)
	put(t, dir, "agent.yaml", readText(t, "../../../hack/try/agent.yaml"))
	self := taud(t, "run", "--config", filepath.Join(dir, "agent.yaml"), "--listen", "127.0.0.1:0",
		"--freeze-at-limit")
	ctx, stop := context.WithTimeout(t.Context(), 3*time.Minute)
	defer stop()
	run := exec.CommandContext(ctx, python, append([]string{"../../../hack/try/terminal.py"}, self.Args...)...)
	run.Env = self.Env
	run.Cancel = func() error { return run.Process.Signal(os.Interrupt) }
	out, err := run.StdoutPipe()
	if err = errors.Join(err, run.Start()); err != nil {
		t.Fatal(err)
	}
	var screen strings.Builder
	for lines := bufio.NewScanner(out); lines.Scan(); {
		fmt.Fprintln(&screen, lines.Text())
		if strings.Contains(lines.Text(), "The recording stops here") {
			stop()
		}
	}
	if err := run.Wait(); !errors.Is(err, context.Canceled) {
		t.Errorf("expected a clean exit after the refusal, found %v", err)
	}

	// A late tick changes the amounts, and the clock changes the date.
	varying := regexp.MustCompile(`until .* UTC|\d([\d,.]*\d)?`)
	story := varying.ReplaceAllString(screen.String(), "N")
	_, quoted, _ := strings.Cut(readText(t, "../../../docs/start/quick-start.md"), "```text\n")
	quoted, _, _ = strings.Cut(quoted, "\n```")
	wanted := append(strings.Split(quoted, "\n"), "The dashboard is at", "on simulated prices", "Stopped.")
	for _, want := range wanted {
		if !strings.Contains(story, varying.ReplaceAllString(want, "N")) {
			t.Errorf("expected %q, found:\n%s", want, &screen)
		}
	}
	if regexp.MustCompile("epoch|shutting down|#token=").MatchString(story) {
		t.Errorf("expected neither the routine log nor the token, found:\n%s", &screen)
	}
}

func TestGitIgnoresTheKeysOfANewAgent(t *testing.T) {
	dir := folder(t, "strategy: {inbox: {secretRef: {name: secret}}}")
	put(t, secretOf(dir), "token", "a-token-of-enough-characters")
	if out, err := exec.CommandContext(t.Context(), tier.Program(t, "git"), "init", dir).CombinedOutput(); err != nil {
		t.Fatalf("git init: %v: %s", err, out)
	}
	const warning = "git would add it"
	file := filepath.Join(dir, "inbox.yaml")
	if err := errors.Join(os.Rename(filepath.Join(dir, "agent.yaml"), file),
		os.WriteFile(dir+"/.gitignore", []byte("mine"), 0o600)); err != nil {
		t.Fatal(err)
	}
	if _, _, stderr := runCLI(t, "check", "--config", file); !strings.Contains(stderr, warning) {
		t.Errorf("before init: expected %q, found %s", warning, stderr)
	}
	runCLI(t, "init", dir)
	if code, _, stderr := runCLI(t, "check", "--config", file); code != 0 || strings.Contains(stderr, warning) {
		t.Errorf("after init: expected no such warning, found exit %d, %s", code, stderr)
	}
	text := readText(t, dir+"/.gitignore")
	if !strings.HasPrefix(text, "mine\n") || !strings.Contains(text, "\n*.key\ndata/\n") {
		t.Errorf("expected the earlier line, and data/, found %q", text)
	}
}

// TestFilesOfInitGiveTheSameSignalsEverywhereLong edits the variables, and adds a module, so that the
// signals show whether each way to run the program has both.
func TestFilesOfInitGiveTheSameSignalsEverywhereLong(t *testing.T) {
	tier.Long(t)
	tier.Program(t, "python3")
	t.Parallel()
	const ticks = 30
	dir := t.TempDir()
	file := filepath.Join(dir, "agent.yaml")
	runCLI(t, "init", dir)
	edit := func(name string, pairs ...string) {
		put(t, dir, name, strings.NewReplacer(pairs...).Replace(readText(t, filepath.Join(dir, name))))
	}
	edit("agent.yaml", `"12"`, `"2"`, `"48"`, `"5"`, "interval: 250ms", "interval: 50ms",
		"deadline: 5s", "deadline: 1m")
	edit("ema.py", "import taud", "import taud\nfrom words import LONG", `"long" if`, "LONG if")
	edit("kustomization.yaml", "taud.py]", "taud.py, words.py]")
	put(t, dir, "words.py", `LONG = "long"`)
	td, files := kustomized(t, dir)
	name := td.Spec.Strategy.Program.ConfigMapRef.Name
	if name != files.Name {
		t.Fatalf("expected a reference to the ConfigMap %s, found %s", files.Name, name)
	}

	recorded, err := series.Get(series.Sp500Daily)
	if err != nil {
		t.Fatal(err)
	}
	csv := []byte("ts_ms,open,high,low,close,volume\n")
	for _, row := range recorded.Rows[1 : ticks+2] { // a replay source plays row N at tick N
		csv = fmt.Appendf(csv, "%d,%[2]s,%[2]s,%[2]s,%[2]s,0\n", row.MS, row.Price)
	}
	put(t, dir, "candles.csv", string(csv))
	backtest := func(flags ...string) []string {
		out := filepath.Join(t.TempDir(), "ledger")
		args := append([]string{
			"backtest", "--config", file, "--data", filepath.Join(dir, "candles.csv"), "--ledger", out,
		}, flags...)
		if code, _, stderr := runCLI(t, args...); code != 0 {
			t.Fatalf("backtest %q: exit %d, %s", flags, code, stderr)
		}
		return signalsIn(t, out)[:ticks]
	}
	want := backtest()
	if !slices.Contains(want, "long") || !slices.Contains(want, "flat") {
		t.Fatalf("expected both long and flat, found %q", want)
	}

	url := serveAsInAPod(t, td, files)
	if got := backtest("--set", "strategy.program=null", "--set", "strategy.http.url="+url); !slices.Equal(got, want) {
		t.Errorf("as in a pod: expected %q, found %q", want, got)
	}

	daemon := taud(t, "run", "--config", file)
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	ledgerDir := configFor(t, "--config", file).Paths.LedgerDir
	waitFor(t, "enough ticks", func() bool { return len(signalsIn(t, ledgerDir)) >= ticks })
	if err := errors.Join(daemon.Process.Signal(syscall.SIGTERM), daemon.Wait()); err != nil {
		t.Error(err)
	}
	if got := signalsIn(t, ledgerDir)[:ticks]; !slices.Equal(got, want) {
		t.Errorf("taud run: expected %q, found %q", want, got)
	}
}

// kustomized returns what kubectl apply -k creates from a folder of taud init.
func kustomized(t *testing.T, dir string) (*v1alpha1.TauDaemon, *corev1.ConfigMap) {
	t.Helper()
	text, stderr, err := envtest.Kustomize(t, dir)
	if err != nil || stderr != "" {
		t.Fatalf("kubectl kustomize: %v: %s", err, stderr)
	}
	configMap, agent, _ := strings.Cut(text, "\n---\n")
	files := &corev1.ConfigMap{}
	if err := yaml.UnmarshalStrict([]byte(configMap), files); err != nil {
		t.Fatal(err)
	}
	return configtest.Resource(agent), files
}

// serveAsInAPod starts the container of the strategy's pod on this machine, and returns its URL.
func serveAsInAPod(t *testing.T, td *v1alpha1.TauDaemon, files *corev1.ConfigMap) string {
	t.Helper()
	rendered, err := desired.Render(td, desired.Settings{Image: "taud"}, specs.Bundled(), files.Name)
	if err != nil {
		t.Fatal(err)
	}
	container := rendered.Strategy.Containers[0]
	volume := rendered.Strategy.Volumes[0]
	mount := container.VolumeMounts[len(container.VolumeMounts)-1]
	if *volume.ConfigMap.Name != files.Name || *mount.Name != *volume.Name ||
		*mount.MountPath != *container.WorkingDir {
		t.Fatalf("expected the ConfigMap %s as the working folder, found %s at %s",
			files.Name, *volume.ConfigMap.Name, *mount.MountPath)
	}
	c := exec.CommandContext(t.Context(), container.Command[0], container.Command[1:]...)
	c.Dir = t.TempDir()
	c.Env = os.Environ()
	for name, text := range files.Data {
		put(t, c.Dir, name, text)
	}
	for _, v := range container.Env {
		if v.Value != nil { // HOST is set below
			c.Env = append(c.Env, *v.Name+"="+*v.Value)
		}
	}
	address := port.Free(t)
	host, number, _ := net.SplitHostPort(address)
	c.Env = append(c.Env, "HOST="+host, "PORT="+number)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Wait() }) // the test's context has killed it
	waitFor(t, "a service", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
	return "http://" + address + "/"
}

// signalsIn returns the strategy's signal at each tick of a ledger, which may be growing.
func signalsIn(t *testing.T, dir string) (all []string) {
	t.Helper()
	for rec, err := range ledger.Scan(dir, 0) {
		if err != nil {
			break // the caller counts the signals
		}
		if rec.Kind != ledger.KindTick {
			continue
		}
		tick, err := replay.DecodeTick(rec)
		if err != nil {
			t.Fatal(err)
		}
		if p := tick.Obs.Proposal; p != nil {
			all = append(all, string(p.Want)+p.Missing)
		}
	}
	return all
}
