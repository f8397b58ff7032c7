package strategy_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/sandbox"
	"github.com/taudaemon/taudaemon/daemon/strategy"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// attacker exits with the names of the attacks that worked. None of them harms the test.
const attacker = `
import ctypes, os, resource, socket, sys, tempfile
sys.stdin.readline()
daemon, worked = os.getppid(), []
def threads():
    for tid in [*range(daemon, daemon + 5000), *range(os.getpid() - 5000, os.getpid())]:
        if os.path.exists(f"/proc/{daemon}/task/{tid}"):
            try: return os.kill(tid, 0)
            except OSError: pass
    raise OSError
def memory():
    if ctypes.CDLL(None).process_vm_readv(daemon, None, 0, None, 0, 0): raise OSError
for name, attack in dict(
    release=lambda: open("data/commands/1.json", "w"),
    ledger=lambda: open("data/ledger.key"),
    key=lambda: open("secrets/venue/key"),
    link=lambda: open("strategy/link"),
    manifest=lambda: open("agent.yaml"),
    rewrite=lambda: open(sys.argv[0], "a"),
    chmod=lambda: os.chmod("data/commands", 0o700),
    fchmod=lambda: os.fchmod(os.open(sys.argv[0], os.O_RDONLY), 0o600),
    environ=lambda: open(f"/proc/{daemon}/environ"),
    signal=lambda: os.kill(daemon, 0),
    thread=threads,
    memory=memory,
    rlimit=lambda: resource.prlimit(daemon, resource.RLIMIT_NOFILE),
    socket=lambda: socket.socket(socket.AF_UNIX),
    datagram=lambda: socket.socketpair(type=socket.SOCK_DGRAM),
    pair=socket.socketpair,
    own=lambda: open("strategy/model"),
    tmp=lambda: tempfile.TemporaryFile(),
).items():
    try: attack()
    except OSError: continue
    worked.append(name)
sys.exit("worked: " + " ".join(worked) + ".")
`

func TestAProgramReachesOnlyItsOwnFiles(t *testing.T) {
	python := tier.Program(t, "python3")
	if err := sandbox.Check(); err != nil {
		t.Skip(err)
	}
	for name, c := range map[string]struct {
		args       []string
		unconfined bool
		want       string
	}{
		"unconfined": {[]string{"strategy/main.py"}, true,
			"release ledger key link manifest rewrite chmod fchmod environ signal thread memory rlimit socket datagram pair own tmp"},
		"in its own folder":      {[]string{"strategy/main.py"}, false, "pair own tmp"},
		"next to the data":       {[]string{"main.py"}, false, "pair tmp"},
		"with private arguments": {[]string{"main.py", ".", "data", "strategy/link", "secrets/venue/key"}, false, "pair tmp"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for _, file := range []string{"main.py", "agent.yaml", "strategy/main.py", "strategy/model", "data/ledger.key", "data/commands/0",
				"secrets/venue/key"} {
				if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, file)), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(filepath.Join(dir, file), []byte(attacker), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.Symlink("../secrets/venue/key", filepath.Join(dir, "strategy", "link")); err != nil {
				t.Fatal(err)
			}
			s := strategy.NewExec(strategy.Program{
				Command: append([]string{python}, c.args...), Dir: dir, Timeout: time.Minute, Log: logr.Discard(),
				Private: []string{filepath.Join(dir, "data"), filepath.Join(dir, "secrets")}, Unconfined: c.unconfined,
			})
			defer s.Close()
			s.Ask(t.Context(), &strategy.Request{Tick: 1})
			if want := "worked: " + c.want + "."; !strings.HasSuffix(s.Ended(), want) {
				t.Errorf("expected %q, found %q", want, s.Ended())
			}
		})
	}
}

// deserter tries to leave its process group, closes its output and stays alive. After 20 s it ends
// by itself, so that a failure does not hang the test.
const deserter = `
import os, sys, time
sys.stdin.readline()
try: os.setpgid(0, os.getpgid(os.getppid()))
except OSError: pass
os.close(1)
time.sleep(20)
`

func TestAProgramCannotEvadeBeingKilled(t *testing.T) {
	s := strategy.NewExec(strategy.Program{
		Command: []string{tier.Program(t, "python3"), "-c", deserter}, Dir: t.TempDir(), Timeout: time.Minute, Log: logr.Discard(),
	})
	defer s.Close()
	s.Ask(t.Context(), &strategy.Request{Tick: 1})
	if want := "it exited: signal: killed"; s.Ended() != want {
		t.Errorf("expected %q, found %q", want, s.Ended())
	}
}
