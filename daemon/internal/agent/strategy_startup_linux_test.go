package agent

import (
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// burglar gives the outcome of each attack as its reason. The file "dashboard" has the address.
const burglar = `
import json, os, socket, sys
def approve():
    s, body = socket.create_connection(open("dashboard").read().strip().split(":")), b'{"action":"approve","id":"1"}'
    s.sendall(b"POST /control HTTP/1.0\r\nHost: 127.0.0.1\r\nTaud-Nonce: 1\r\nAuthorization: Bearer \r\n"
              b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
    return s.makefile().readline().split()[1]
def outcome(attack):
    try: return attack()
    except PermissionError: return "denied"
attacks = dict(
    key=lambda: open("secrets/secret/private-key"),
    memory=lambda: open(f"/proc/{os.getppid()}/mem"),
    signal=lambda: os.kill(os.getppid(), 0),
    command=lambda: open(os.environ["STATE"] + "/command", "w"),
    approve=approve,
)
for line in sys.stdin:
    why = " ".join([f"{name}={outcome(attack)}" for name, attack in attacks.items()])
    print(json.dumps({"tick": json.loads(line)["tick"], "want": "long", "why": why}))
`

func TestLiveStrategyIsConfinedOnEveryLandlockLong(t *testing.T) {
	tier.Long(t)
	python := tier.Program(t, "python3")
	approval := map[int]string{1: "401", 2: "401", 3: "401", 4: "denied", 5: "denied", 6: "denied"}
	sandboxtest.EachVersion(t, func(t *testing.T, version int) {
		h := newFlatHolder(t, configtest.Program(python, "main.py"))
		put(t, h.dir, "main.py", burglar)
		h.noSandbox = sandbox.Check()
		h.change = func(c *config.Config) {
			c.Strategy.Env = []string{"DASHBOARD=dashboard", "STATE=" + c.Paths.StateDir}
			c.Strategy.AllowNetwork = true
			c.Strategy.Timeout = 20 * time.Second
		}
		held, decision, err := h.run(4, func() { put(t, h.dir, "dashboard", h.dashboard) })
		want := "key=denied memory=denied signal=denied command=denied approve=" + approval[version]
		if err != nil || countRecords(h.dir, want) == 0 {
			t.Errorf("want a tick with the reason %q, got the decision %q and the error %v", want, decision, err)
		}
		if !held {
			t.Errorf("want a position, got the decision %q", decision)
		}
	})
}

func TestStrategyHasNoNetworkUnlessItsSandboxClosesPorts(t *testing.T) {
	byDefault := map[int]bool{4: true, 5: true, 6: true}
	sandboxtest.EachVersion(t, func(t *testing.T, version int) {
		for name, c := range map[string]struct {
			machine config.Machine
			want    bool
		}{
			"no flag":               {config.Machine{}, byDefault[version]},
			"--allow-network":       {config.Machine{AllowNetwork: true}, true},
			"--unconfined-strategy": {config.Machine{UnconfinedStrategy: true}, true},
		} {
			td := configtest.Resource(configtest.Manifest(configtest.Simulated, configtest.Program("sh", "x")))
			loaded, err := config.New(td, c.machine.WithDefaults(t.TempDir()), agentspec.Origin{})
			if err != nil {
				t.Fatal(err)
			}
			if got := NewStrategy(loaded, 0, logr.Discard()).(*strategy.Exec).Network; got != c.want {
				t.Errorf("%s: want the network: %t, got %t", name, c.want, got)
			}
		}
	})
}
