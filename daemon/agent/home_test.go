package agent

import (
	"testing"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/hack/test/harness/configtest"
)

func TestAProcessThatStartsOverRemainsTheSameAgent(t *testing.T) {
	m := config.Machine{DataDir: t.TempDir()}
	first := configtest.New(t, m, configtest.Simulated, "market: ETH/USD")
	d := &daemon{Setup: &Setup{Config: first}, log: logr.Discard()}
	if err := d.lockStateDir("agent.yaml"); err != nil {
		t.Fatal(err)
	}
	defer d.home.unlock()
	edited := configtest.New(t, m, configtest.Simulated, "market: ETH/USD\nlogLevel: debug")
	if d.sameAgent(edited) != edited {
		t.Error("expected an edit of the same agent to apply")
	}
	if other := configtest.New(t, m, configtest.Simulated, "market: BTC/USD"); d.sameAgent(other) != first {
		t.Error("expected the process to keep its market")
	}
}
