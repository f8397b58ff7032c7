package portfolio

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func TestTOMLFileTakesATinyLimitBecauseItTradesOnPaper(t *testing.T) {
	const upToTheLimit = "[economics]\ntrade_qty = 1\n[risk]\nmax_drawdown_bps = "
	write := func(path, bps string) {
		_ = os.MkdirAll(filepath.Dir(path), 0o700) // The write fails too.
		if err := os.WriteFile(path, []byte(upToTheLimit+bps), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(t.TempDir(), "agent.toml")
	write(path, "5")
	p := newPlan(path, config.Machine{})
	if err := p.refusal(); err != nil {
		t.Fatal(err)
	}
	a := state.Of(p.configs[0])
	a.Daemon.Manifest = path
	write(a.KeptManifest(), "500")
	if err := errors.Join(a.Record(), newPlan(path, config.Machine{}).refusal()); err != nil {
		t.Errorf("want a start after the edit, got %v", err)
	}
}
