package state_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/released"
)

func TestStartNeverPassesOverALooseLedger(t *testing.T) {
	const stateFolder = "holder/paper-ETH-USD/ledger"
	for name, c := range map[string]struct {
		// The ledger of the agent holder is copied to each folder of at. own is the agent's ledger folder.
		at                  []string
		own, market, reason string
	}{
		"on a host":               {[]string{"ledger"}, stateFolder, "ETH/USD", ""},
		"in a pod":                {[]string{"ledger"}, "ledger/paper-ETH-USD", "ETH/USD", ""},
		"after a crash in a move": {[]string{"ledger.moving"}, "ledger/paper-ETH-USD", "ETH/USD", ""},
		"of another market":       {[]string{"ledger"}, stateFolder, "BTC/USD", "holds a position of 2"},
		"beside a newer ledger":   {[]string{"ledger", stateFolder}, stateFolder, "ETH/USD", "holds a position of 2"},
	} {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			old, err := fs.Sub(released.Set("logic-4"), "state/ledger")
			if err != nil {
				t.Fatal(err)
			}
			for _, dir := range c.at {
				if err := os.CopyFS(filepath.Join(root, dir), old); err != nil {
					t.Fatal(err)
				}
			}
			cfg := configtest.New(t, config.Machine{DataDir: root}, configtest.Simulated, "market: "+c.market)
			cfg.Resource.Name = "holder"
			cfg.Paths.LedgerDir = filepath.Join(root, c.own)

			warnings, err := state.CheckStrays(cfg)
			if got := strings.Join(warnings, "\n"); err != nil || !strings.Contains(got, c.reason) ||
				(got == "") != (c.reason == "") {
				t.Errorf("want the warning %q, got %q and %v", c.reason, got, err)
			}
			from, err := state.MoveLooseLedger(cfg)
			if err != nil || (from != "") != (c.reason == "") {
				t.Fatalf("want a move only without a warning, got one from %q, and %v", from, err)
			}
			if got := state.Of(cfg).Holding(); from != "" && got != "holds a position of 2" {
				t.Errorf("want the position in the agent's own folder, got %q", got)
			}
		})
	}
}
