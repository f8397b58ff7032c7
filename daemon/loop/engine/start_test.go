package engine

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/hack/test/harness/configtest"
)

// TestAPaperAgentsBinaryNeedsTheSandboxInAPod guards the live ledgers on the pod's volume. A binary
// that deleted one would reset its daily loss limit.
func TestAPaperAgentsBinaryNeedsTheSandboxInAPod(t *testing.T) {
	for _, inPod := range []bool{false, true} {
		c := configtest.New(t, config.Machine{Admitted: inPod}, configtest.Simulated, "engine: {type: Both, tau: {image: tau}}")
		if got := options(c).Guard; got != inPod {
			t.Errorf("in a pod %t: want the sandbox required %[1]t, got %t", inPod, got)
		}
	}
}
