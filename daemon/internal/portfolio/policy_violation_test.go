package portfolio_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/portfolio"
	"github.com/taudaemon/taudaemon/daemon/internal/report/notify"
)

// hostPolicy takes the agent's name, the widest stop-loss, and the policy's annotations.
const hostPolicy = `
---
apiVersion: taudaemon.io/v1alpha1
kind: RiskPolicy
metadata: {name: default, annotations: {%[3]s}}
spec:
  budget: "100000"
  limits: {stopLossBps: %[2]d}
  allocations:
  - {name: %[1]s, market: ETH/USD, secretRef: {name: kraken}, capital: "100000",
     maxLossPerDay: "100000000", maxTotalLoss: "100000000"}
`

func (h *hostAgent) planned() *agent.Member {
	return portfolio.PlannedMembers(filepath.Join(h.dir, h.file), h.machine)[0]
}

func TestEditThatViolatesThePolicyIsHeldBackFromAHolder(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		annotations string
		price       int64
		wantSale    string
	}{
		"the earlier settings guard": {"", 2200, "take-profit"},
		"the kill switch acts":       {`taudaemon.io/kill-switch: "Flatten 1700000000"`, 2000, "kill switch"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHostAgent(t)
			agentName := h.planned().Config.Resource.Name
			h.put(h.file, h.manifest+fmt.Sprintf(hostPolicy, agentName, 300, ""))
			if told, err := h.runUntil(notify.Started); err != nil {
				t.Fatalf("want a start under the policy, got %v after %q", err, told)
			}

			h.put(h.file, h.manifest+fmt.Sprintf(hostPolicy, agentName, 200, ""))
			if fault := h.planned().Fault; fault != nil {
				t.Errorf("want nothing held back by a tighter policy, got %v", fault)
			}

			edited := strings.Replace(h.manifest, "stopLossBps: 300", "stopLossBps: 400", 1)
			h.put(h.file, edited+fmt.Sprintf(hostPolicy, agentName, 300, ""))
			if fault := h.planned().Fault; !strings.Contains(fmt.Sprint(fault), "spec.risk.stopLossBps") {
				t.Errorf("want a fault that names the field, got %v", fault)
			}

			h.put(h.file, edited+fmt.Sprintf(hostPolicy, agentName, 300, c.annotations))
			h.setPrice(c.price)
			if told, err := h.runUntil(notify.Sold); !strings.Contains(told, c.wantSale) {
				t.Errorf("want a sale that names the %s, got %v after %q", c.wantSale, err, told)
			}
		})
	}
}
