package agent

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
)

// folder returns a folder with the manifest of an agent that ticks fast, with more merged into its
// spec.
func folder(t *testing.T, more ...string) string {
	t.Helper()
	dir := t.TempDir()
	put(t, dir, "agent.yaml",
		configtest.Manifest(append([]string{configtest.Simulated, "tick: {interval: 50ms}"}, more...)...))
	return dir
}

// loader returns the Options.Load of the agent in dir. A file named tau there is its Tau binary.
func loader(dir string) func() (*config.Config, error) {
	return func() (*config.Config, error) {
		text, err := os.ReadFile(filepath.Join(dir, "agent.yaml"))
		if err != nil {
			return nil, err
		}
		m := config.Machine{LedgerDir: filepath.Join(dir, "data", "ledger")} // one layout for hosts and pods
		td := configtest.Resource(string(text))
		if _, err := os.Stat(filepath.Join(dir, "tau")); err == nil {
			m.TauBin = filepath.Join(dir, "tau")
			td.Spec.Engine.Type = v1alpha1.EngineTau
			td.Spec.Engine.Tau = &v1alpha1.TauBinarySpec{Image: "tau", Runs: v1alpha1.RunsAll}
		}
		return config.New(td, m.WithDefaults(dir), agentspec.Origin{})
	}
}

// load returns the setup of the agent in dir.
func load(dir string) (*Setup, error) {
	c, err := loader(dir)()
	if err != nil {
		return nil, err
	}
	return NewSetup(c)
}

// krakenVenue is the spec of a live agent on the exchange at a URL. See secretOf for its
// credentials.
const krakenVenue = configtest.Live + "economics: {capital: '100000'}\n" +
	"market: ETH/USD\nvenue: {kraken: {url: %q, secretRef: {name: secret}}}\n"

// secretOf returns the folder of the Secret named secret, for the agent in dir.
func secretOf(dir string) string { return filepath.Join(dir, "secrets", "secret") }

// waitFor waits until a condition holds. It fails the test after two minutes.
func waitFor(t *testing.T, what string, so func() bool) {
	t.Helper()
	for begun := time.Now(); !so(); time.Sleep(20 * time.Millisecond) {
		if time.Since(begun) > 2*time.Minute {
			t.Fatalf("not within two minutes: %s", what)
		}
	}
}

// alone completes a daemon that shares no process. It runs on a host, unless it has a platform.
func alone(d *daemon) *daemon {
	d.member = &Member{}
	d.notifications = &notify.Shared{}
	if d.platform == nil {
		d.platform = onHost{runProver}
	}
	return d
}
