package engine

import (
	"strings"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// Describe returns a clause that says which engine runs which specs under the settings e. binary is what
// the clause calls the Tau binary.
func Describe(e *config.Engine, binary string) string {
	switch {
	case e.Type == config.EngineEmbedded:
		return "the embedded engine runs all nine specs"
	case e.Type == config.EngineBoth && e.KernelOnly:
		return binary + " runs the kernel, and the embedded engine checks it and runs the other specs"
	case e.Type == config.EngineBoth:
		return binary + " runs all nine specs, and the embedded engine checks them"
	case e.KernelOnly:
		return binary + " runs the kernel, and the embedded engine runs the other specs"
	}
	return binary + " runs all nine specs"
}

// Description returns a clause that says which engine would run the specs in a tick that began now.
func (s *Set) Description() string {
	switch {
	case s.binary == nil:
		return Describe(&config.Engine{Type: config.EngineEmbedded}, "")
	case s.Away() && !s.launch.ready():
		return "the embedded engine runs the specs until the Tau binary is ready"
	}
	version := strings.TrimPrefix(s.history.latestVersion(), "Tau Language Framework version ")
	return Describe(&s.binary.settings, "Tau "+version)
}
