package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
	"github.com/taudaemon/taudaemon/hack/test/harness/envtest"
	"github.com/taudaemon/taudaemon/specs"
)

// wantConfigMap checks that kustomize makes a number of agents from a folder, and besides them only
// a ConfigMap to which each refers. It returns the hash that follows name in the ConfigMap's name.
func wantConfigMap(t *testing.T, dir, name string, agents int) (hash string) {
	t.Helper()
	text, stderr, err := envtest.Kustomize(t, dir)
	const annotations = `: IgnoreExtraneous\n.*/substitute: disabled\n`
	found := regexp.MustCompile(annotations + `  name: (` + name + `-(\w{10}))\n`).FindStringSubmatch(text)
	if err != nil || stderr != "" || found == nil {
		t.Fatalf("want the ConfigMap %s with a hash and Argo CD's option, got %v: %s%s", name, err, stderr, text)
	}
	got := map[string]int{
		"objects":    strings.Count(text, "\nkind: "),
		"references": strings.Count(text, "configMapRef:\n        name: "+found[1]+"\n"),
	}
	if diff := cmp.Diff(map[string]int{"objects": agents + 1, "references": agents}, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", name, diff)
	}
	return found[2]
}

func TestInitNamesTheConfigMapAfterTheFirstAgent(t *testing.T) {
	for _, c := range []struct {
		flags, name string
		agents      int
	}{
		{"--venue binance", "btc-strategy", 1},
		{"--markets NULL/USD,B/USD,C/USD,D/USD,E/USD,F/USD", "null-strategy", 6},
		{"--markets 1000000BABYDOG.E/USD", "coin-1000000babydog-e-strategy", 1},
	} {
		dir := t.TempDir()
		runCLI(t, append([]string{"init", dir}, strings.Fields(c.flags)...)...)
		wantConfigMap(t, dir, c.name, c.agents)
	}
}

func TestEditOfTheScriptChangesTheResource(t *testing.T) {
	dir := t.TempDir()
	runCLI(t, "init", dir)
	before := wantConfigMap(t, dir, "sp500-strategy", 1)
	put(t, dir, "ema.py", "import taud")
	put(t, dir, "kustomization.yaml", readText(t, dir+"/kustomization.yaml")+"\nnamespace: trading")
	if after := wantConfigMap(t, dir, "sp500-strategy", 1); after == before {
		t.Errorf("want a new hash after an edit, got %s again", after)
	}
}

func TestInitNamesTheInboxSecretAfterTheFirstAgent(t *testing.T) {
	dir := t.TempDir()
	const want = "secrets/sol-inbox/token"
	if _, out, _ := runCLI(t, "init", dir, "--mcp", "--markets", "SOL/USD,ETH/USD"); !strings.Contains(out, want) {
		t.Errorf("want the token in %s, got %s", want, out)
	}
	if code, _, stderr := runCLI(t, "check", "--config", dir+"/agent.yaml"); code != 0 {
		t.Errorf("want both agents to find the token, got exit %d: %s", code, stderr)
	}
}

// TestInitWritesEveryKeyThatThePodRequires: kubectl create secret --from-file makes a key of each
// file, and the kubelet starts no pod while a required key is missing.
func TestInitWritesEveryKeyThatThePodRequires(t *testing.T) {
	for _, flags := range []string{
		"", "--markets BTC/USD,ETH/USD", "--venue binance", "--venue binance-us",
		"--mcp", "--mcp --markets SOL/USD,ETH/USD", "--mcp --venue binance",
	} {
		dir := t.TempDir()
		runCLI(t, append([]string{"init", dir}, strings.Fields(flags)...)...)
		file, err := manifest.ReadPortfolio(filepath.Join(dir, "agent.yaml"), config.Machine{})
		if err != nil {
			t.Fatal(err)
		}
		agents, err := file.Configs()
		if err != nil {
			t.Fatal(err)
		}
		for _, agent := range agents {
			for _, path := range requiredSecretFiles(t, agent.Resource) {
				if _, err := os.Stat(filepath.Join(dir, "secrets", path)); err != nil {
					t.Errorf("taud init %s: want the file secrets/%s, got %v", flags, path, err)
				}
			}
		}
	}
}

// requiredSecretFiles returns SECRET/KEY for each key without which the agent's pod does not start.
func requiredSecretFiles(t *testing.T, td *v1alpha1.TauDaemon) (paths []string) {
	t.Helper()
	rendered, err := desired.Render(td, desired.Settings{Image: "taud"}, specs.Bundled(), "script")
	if err != nil {
		t.Fatal(err)
	}
	for _, volume := range rendered.Template.Apply.Spec.Volumes {
		if *volume.Name != desired.SecretsVolume {
			continue
		}
		for _, source := range volume.Projected.Sources {
			for _, item := range source.Secret.Items {
				if !*source.Secret.Optional {
					paths = append(paths, *item.Path)
				}
			}
		}
	}
	return paths
}
