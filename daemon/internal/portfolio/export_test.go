package portfolio

import (
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// PlannedMembers returns the agents that Run would start for the file at path.
func PlannedMembers(path string, m config.Machine) []*agent.Member { return newPlan(path, m).members }
