package main

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// configFor returns the configuration that taud run would get from these arguments and the
// environment.
func configFor(t *testing.T, args ...string) (c *config.Config) {
	t.Helper()
	var a cli.AgentFlags
	run := &cobra.Command{RunE: func(*cobra.Command, []string) (err error) { c, err = a.Load(); return err }}
	a.AddTo(run, cli.InputFlags, cli.DaemonFlags)
	run.SetArgs(append([]string{}, args...))
	if err := run.Execute(); err != nil {
		t.Fatal(err)
	}
	return c
}

// TestCheckRejectsWhatTheAPIServerRejects reads the table of the API's tests, in which each spec is
// followed by the errors of a real API server.
func TestCheckRejectsWhatTheAPIServerRejects(t *testing.T) {
	cases := strings.Split("\n"+strings.TrimSpace(readText(t, "../../../api/v1alpha1/testdata/refused.txt")),
		"\n- ")[1:]
	if len(cases) < 60 {
		t.Fatalf("expected at least 60 cases, found %d", len(cases))
	}
	dir := t.TempDir()
	specPath := regexp.MustCompile(`spec(\.\w+|\[\d+\])+`)
	for _, c := range cases {
		lines := strings.Split(c, "\n")
		spec := lines[0]
		if !strings.Contains(spec, "economics:") {
			spec = `{economics: {tradeQuantity: "1"}, ` + spec[1:]
		}
		text := configtest.Manifest(spec) // with one field on each line
		put(t, dir, "agent.yaml", text)
		code, _, stderr := runCLI(t, "check", "--config", filepath.Join(dir, "agent.yaml"))
		for _, cause := range lines[1:] {
			path := specPath.FindString(cause)
			want := fmt.Sprintf("agent.yaml:%d: %s: ", lineOf(text, path), path)
			if code != 2 || !strings.Contains(stderr, want) {
				t.Errorf("%s: expected exit 2 and %q, found exit %d, %s", lines[0], want, code, stderr)
			}
		}
	}
}

// lineOf returns the line of a field, or of its closest parent, in YAML with one field on each
// line.
func lineOf(text, path string) int {
	lines := strings.Split(text, "\n")
	at := -1
	indent := 0
	for step := range strings.SplitSeq(strings.ReplaceAll(path, "[", ".["), ".") {
		pattern := fmt.Sprintf(`^[ -]{%d}%s:`, indent, step)
		skip := 0
		if step[0] == '[' { // the dashes of a list are not indented
			pattern = fmt.Sprintf(`^ {%d}- `, indent-2)
			skip, _ = strconv.Atoi(strings.Trim(step, "[]"))
		} else {
			indent += 2
		}
		found := false
		for i := max(at, 0); i < len(lines) && !found; i++ {
			if regexp.MustCompile(pattern).MatchString(lines[i]) {
				if skip--; skip < 0 {
					at = i
					found = true
				}
			}
		}
		if !found {
			break
		}
	}
	return at + 1
}

// TestPodAndThisMachineDeriveTheSameConfiguration reads each sample as taud run and taud backtest
// do, and as a pod does with the file and the variables that the operator gives it.
func TestPodAndThisMachineDeriveTheSameConfiguration(t *testing.T) {
	files, _ := filepath.Glob("../../../config/samples/*/*.yaml")
	compared := 0
	for _, file := range append(files, "internal/scaffold/init.yaml") {
		text := readText(t, file)
		if !strings.Contains(text, "\nkind: TauDaemon") {
			continue
		}
		compared++
		t.Run(file, func(t *testing.T) {
			local := configFor(t, "--config", file, "--specs-dir", "specs", "--secrets-dir", "/secrets",
				"--data-dir", desired.DataDir)
			first, _, _ := strings.Cut(text, "\n---\n")
			rendered, err := desired.Render(configtest.Resource(first), desired.Settings{Image: "taud"},
				specs.Bundled(), "")
			if err != nil {
				t.Fatal(err)
			}
			for _, v := range rendered.Template.Apply.Spec.Containers[0].Env {
				if strings.HasPrefix(*v.Name, "TAUD_") && v.Value != nil { // The kubelet supplies the others.
					t.Setenv(*v.Name, *v.Value)
				}
			}
			dir := t.TempDir()
			name := filepath.Base(os.Getenv("TAUD_CONFIG"))
			put(t, dir, name, rendered.ConfigMap.Data[name])
			pod := configFor(t, "--config", filepath.Join(dir, name))
			parts := func(c *config.Config) []any {
				if c.Venue.Live != nil { // the state folders differ
					reflect.ValueOf(c.Venue.Live).Elem().FieldByName("BuysFile").SetString("")
				}
				p := c.Params
				if c.Resource.Spec.Strategy.Program != nil {
					p.Strategy.Kind = ""   // a pipe on this machine, and HTTP in a pod
					p.Strategy.Digest = "" // a pod's daemon does not get the program's variables
				}
				return []any{
					p, c.Digest, c.Tick, c.Oracle, c.Venue.Live, c.Strategy.Candles, c.Report.LeaseDuration,
					fmt.Sprint(c.Hours),
				}
			}
			if !reflect.DeepEqual(parts(pod), parts(local)) {
				t.Errorf("expected\n%+v\nfound in the pod\n%+v", parts(local), parts(pod))
			}
			if !strings.HasPrefix(pod.Paths.LedgerDir, desired.LedgerDir+"/") || pod.Report.Listen != ":8080" {
				t.Errorf("expected the pod's folder and address, found %s and %s",
					pod.Paths.LedgerDir, pod.Report.Listen)
			}
		})
	}
	if compared < 12 {
		t.Errorf("expected at least 12 samples, found %d", compared)
	}
}

func TestLiveManifestIsBacktestedWithoutItsCredentials(t *testing.T) {
	tier.Program(t, "python3")
	dir := t.TempDir()
	file := filepath.Join(dir, "agent.yaml")
	put(t, dir, "agent.yaml", readText(t, "../../../config/samples/03-live-kraken/agent.yaml"))
	put(t, dir, "ema.py", readText(t, filepath.Join(samples, "ema.py")))
	put(t, dir, "candles.csv", "ts_ms,open,high,low,close,volume\n0,1,1,1,1,1\n60000,1,1,1,1,1\n120000,1,1,1,1,1")
	if code, out, stderr := runCLI(t, "backtest", "--config", file, "--data", filepath.Join(dir, "candles.csv"),
		"--set", "tick.interval=1m", "--set", "economics.tradeQuantity=0.25", "--json"); code != 0 ||
		!strings.Contains(out, "0.25") {
		t.Errorf("backtest: exit %d, %s%s", code, out, stderr)
	}
	if code, _, stderr := runCLI(t, "check", "--config", file, "--secrets-dir", dir); code != 2 ||
		!strings.Contains(stderr, `or lacks the key "api-key": there is no file `+dir+"/kraken/api-key") {
		t.Errorf("check: expected the missing credential, found exit %d, %s", code, stderr)
	}
}

func TestFlagWinsOverItsVariableAndThatOverTheSpec(t *testing.T) {
	t.Setenv("TAUD_CONFIG", filepath.Join(folder(t, "logLevel: warn"), "agent.yaml"))
	if level := configFor(t).Log.Level; level != "warn" {
		t.Errorf("expected the spec's level, found %s", level)
	}
	t.Setenv("TAUD_LOG_LEVEL", "error")
	t.Setenv("TAUD_TAU_START_DEADLINE", "3s")
	if c := configFor(t); c.Log.Level != "error" || c.Engine.StartDeadline != 3*time.Second {
		t.Errorf("expected the variables' values, found %s and %v", c.Log.Level, c.Engine.StartDeadline)
	}
	if level := configFor(t, "--log-level", "debug").Log.Level; level != "debug" {
		t.Errorf("expected the flag's level, found %s", level)
	}
	t.Setenv("TAUD_TAU_START_DEADLINE", "soon")
	code, _, stderr := runCLI(t, "check")
	if code != 2 || !strings.Contains(stderr, "TAUD_TAU_START_DEADLINE: expected") {
		t.Errorf("expected an error that names the variable, found exit %d, %s", code, stderr)
	}
}

// TestMissionsFileRunsAndConverts runs it in a folder that has nothing else.
func TestMissionsFileRunsAndConverts(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "taud.toml")
	put(t, dir, "taud.toml", readText(t, missionFile))
	want, err := manifest.FromTOML(file)
	if code, out, stderr := runCLI(t, "init", "--from", file); err != nil || code != 0 || out != string(want) {
		t.Errorf("init --from: exit %d, %s%s, %v", code, out, stderr, err)
	}
	end := running(t, file, filepath.Join(dir, "ledger", strings.Repeat("0", 20)+".log"))
	if code, out, stderr := runCLI(t, "halt", "--config", file); code != 0 {
		t.Fatalf("halt: exit %d, %s%s", code, out, stderr)
	}
	code, log := end()
	if code != 0 || !strings.Contains(log, `"ticking"`) {
		t.Errorf("run: exit %d, %s", code, log)
	}
	_, _, warnings := runCLI(t, "check", "--config", file)
	for _, text := range []string{log, warnings} {
		if strings.Count(text, "/bin/tau, so the embedded engine runs the specs") != 1 {
			t.Errorf("want one warning of the missing binary, got %s", text)
		}
	}
}
