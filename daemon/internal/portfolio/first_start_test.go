package portfolio_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
)

func TestLimitInPercentStartsNoNewAgentUntilItIsAcceptedOnce(t *testing.T) {
	t.Parallel()
	h := newHostAgent(t)
	h.machine.DataDir = filepath.Join(h.dir, "new")
	if err := os.RemoveAll(filepath.Join(h.dir, "data")); err != nil {
		t.Fatal(err)
	}
	h.put(h.file, strings.Replace(h.manifest, "stopLossBps: 300", "stopLossBps: 5", 1))
	for range 2 { // A supervisor repeats the start.
		if _, err := h.runUntil(notify.Started); !strings.HasSuffix(fmt.Sprint(err), "--accept-limits stopLossBps=5") {
			t.Fatalf("want an error that names the flag, got %v", err)
		}
	}
	for _, flag := range [][]string{{"stopLossBps=5"}, nil} {
		h.machine.AcceptLimits = flag
		if told, err := h.runUntil(notify.Started); err != nil {
			t.Errorf("want a start with the flag %q, got %v after %q", flag, err, told)
		}
	}
}

func TestSuspendedHolderGuardsItsPositionAndDoesNotStartOnceFlat(t *testing.T) {
	t.Parallel()
	h := newHostAgent(t)
	h.put(h.file, strings.Replace(h.manifest, "\nspec:\n", "\nspec:\n  suspend: true\n", 1))
	h.setPrice(2200)
	if told, err := h.runUntil(notify.Sold); err != nil || !strings.Contains(told, "Sold") {
		t.Fatalf("want a sale at the take-profit, got %v after %q", err, told)
	}
	if _, err := h.runUntil(notify.Started); !strings.Contains(fmt.Sprint(err), "spec.suspend is true") {
		t.Errorf("want an error that names spec.suspend, got %v", err)
	}
}

func TestSuspendedAgentWithoutAPositionHoldsUpNoOtherAgent(t *testing.T) {
	const one = `{apiVersion: taudaemon.io/v1alpha1, kind: TauDaemon, metadata: {name: %s},
  spec: {suspend: %t, market: %s, economics: {tradeQuantity: "1"}}}`
	path := filepath.Join(t.TempDir(), "agents.yaml")
	text := fmt.Sprintf(one+"\n---\n"+one, "resting", true, "BTC/USD", "trading", false, "ETH/USD")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	members := portfolio.PlannedMembers(path, config.Machine{})
	if len(members) != 1 || members[0].Config.Name != "trading" || members[0].CheckStart() != nil {
		t.Errorf("want only the agent trading, ready to start, got %d agents", len(members))
	}
}
