package strategy_test

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// lastWords runs a program that exits at its first request, and returns why it ended.
func lastWords(t *testing.T, p strategy.Program) string {
	t.Helper()
	t.Logf("the program may read %q", p.Granted())
	p.Timeout = time.Minute
	s := strategy.NewExec(p)
	defer s.Close()
	s.Ask(t.Context(), &strategy.Request{Tick: 1})
	return s.Ended()
}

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
    module=lambda: open("link.py"),
    neighbour=lambda: open("other/secrets/key"),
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

func TestProgramReachesOnlyItsOwnFiles(t *testing.T) {
	python := tier.Program(t, "python3")
	sandboxtest.Need(t)
	for name, c := range map[string]struct {
		args       []string
		unconfined bool
		want       string
	}{
		"unconfined": {[]string{"strategy/main.py"}, true,
			"release ledger key link module neighbour manifest rewrite chmod fchmod environ signal thread memory " +
				"rlimit socket datagram pair own tmp"},
		"in its own folder": {[]string{"strategy/main.py"}, false, "pair own tmp"},
		"next to the data":  {[]string{"main.py"}, false, "pair tmp"},
		"with private arguments": {[]string{"main.py", ".", "data", "strategy/link", "secrets/venue/key"},
			false, "pair tmp"},
		"another agent's script": {[]string{"other/main.py", "other"}, false, "pair tmp"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			for _, file := range []string{
				"main.py", "agent.yaml", "strategy/main.py", "strategy/model", "data/ledger.key", "data/commands/0",
				"secrets/venue/key", "other/main.py", "other/secrets/key",
			} {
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
			if err := os.Symlink("agent.yaml", filepath.Join(dir, "link.py")); err != nil {
				t.Fatal(err)
			}
			s := strategy.NewExec(strategy.Program{
				Command: append([]string{python}, c.args...), Dir: dir, Timeout: time.Minute, Log: logr.Discard(),
				Private: []string{filepath.Join(dir, "data"), filepath.Join(dir, "secrets")}, Unconfined: c.unconfined,
			})
			defer s.Close()
			s.Ask(t.Context(), &strategy.Request{Tick: 1})
			if want := "worked: " + c.want + "."; !strings.HasSuffix(s.Ended(), want) {
				t.Errorf("expected %q, found %q; the program may read %q", want, s.Ended(), s.Granted())
			}
		})
	}
}

// reader imports from subfolders, and exits with the files that it can read.
const reader = `
import sys
from lib import util
from lib.deep import more
sys.stdin.readline()
def readable(name):
    try: open(name).close()
    except OSError: return False
    return True
sys.exit("read: " + " ".join(filter(readable, sys.argv[1].split())) + ".")
`

func TestProgramReadsItsModulesAndWhatItsVariablesName(t *testing.T) {
	python := tier.Program(t, "python3")
	sandboxtest.Need(t)
	dir := t.TempDir()
	files := []string{
		"lib/util.py", "lib/deep/more.py", "model.csv", "models/a", "keys/named", // allowed
		"api-key", "lib/secrets/key", "keys/other", "secrets/key", "secrets/key.py", ".hidden/a.py", "venv/lib/a.py",
	}
	for _, file := range append([]string{"main.py"}, files...) {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, file)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, file), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "main.py"), []byte(reader), 0o600); err != nil {
		t.Fatal(err)
	}
	found := lastWords(t, strategy.Program{
		Command: []string{python, "main.py", strings.Join(files, " ")},
		Dir:     dir,
		Private: []string{filepath.Join(dir, "secrets")},
		Env: []string{
			"MODEL=model.csv", "MODELS=models", "KEY_FILE=keys/named", "SECRET=secrets/key", "ALL=.", "EMPTY=",
		},
	})
	if want := "read: lib/util.py lib/deep/more.py model.csv models/a keys/named."; !strings.HasSuffix(found, want) {
		t.Errorf("expected %q, found %q", want, found)
	}
}

func TestDeniedWriteNamesTheSandbox(t *testing.T) {
	sandboxtest.Need(t)
	const hint = "the strategy runs in a sandbox: it can write only to $TMPDIR"
	for name, c := range map[string]struct {
		script           string
		unconfined       bool
		logged, inReason int
	}{
		"it ends the program": {"echo >a; echo >b", false, 1, 1},
		"the program goes on": {"echo >a; echo later >&2", false, 1, 0},
		"in TMPDIR":           {"echo >$TMPDIR/a", false, 0, 0},
		"unconfined":          {"echo Permission denied >&2", true, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			var stderr strings.Builder
			why := lastWords(t, strategy.Program{
				Command:    []string{"sh", "-c", "LC_ALL=C; read -r _; " + c.script + "; exit"},
				Dir:        t.TempDir(),
				Stderr:     &stderr,
				Unconfined: c.unconfined,
			})
			if strings.Count(stderr.String(), hint) != c.logged || strings.Count(why, hint) != c.inReason {
				t.Errorf("expected the hint %d times in the log and %d in the reason, found %q and %q",
					c.logged, c.inReason, &stderr, why)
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

func TestProgramCannotEvadeBeingKilled(t *testing.T) {
	s := strategy.NewExec(strategy.Program{
		Command: []string{tier.Program(t, "python3"), "-c", deserter},
		Dir:     t.TempDir(),
		Timeout: time.Minute,
		Log:     logr.Discard(),
	})
	defer s.Close()
	s.Ask(t.Context(), &strategy.Request{Tick: 1})
	if want := "it exited: signal: killed"; s.Ended() != want {
		t.Errorf("expected %q, found %q", want, s.Ended())
	}
}

// caller exits with the ways in which it reached the daemon's port, and another service's.
const caller = `
import socket, sys
sys.stdin.readline()
daemon, other, worked = ("127.0.0.1", int(sys.argv[1])), ("127.0.0.1", int(sys.argv[2])), []
for name, call in dict(
    connect=lambda: socket.socket().connect(daemon),
    mapped=lambda: socket.socket(socket.AF_INET6).connect(("::ffff:127.0.0.1", daemon[1])),
    multipath=lambda: socket.socket(proto=262).connect(daemon),
    sendto=lambda: socket.socket().sendto(b"x", socket.MSG_FASTOPEN, daemon),
    sendmsg=lambda: socket.socket().sendmsg([b"x"], [], socket.MSG_FASTOPEN, daemon),
    bind=lambda: socket.socket().bind(("127.0.0.2", daemon[1])),
    listen=lambda: socket.create_server(("127.0.0.1", 0)),
    other=lambda: socket.create_connection(other).send(b"x"),
).items():
    try: call()
    except OSError: continue
    worked.append(name)
sys.exit("worked: " + " ".join(worked) + ".")
`

func TestProgramReachesEveryPortButTheDaemons(t *testing.T) {
	if !sandbox.ClosesPorts() {
		tier.Missing(t, "Landlock of Linux 6.7")
	}
	command := []string{tier.Program(t, "python3"), "-c", caller}
	var ports [2]uint16
	for i := range ports {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		ports[i] = netip.MustParseAddrPort(l.Addr().String()).Port()
		command = append(command, strconv.Itoa(int(ports[i])))
	}
	found := lastWords(t, strategy.Program{Command: command, Dir: t.TempDir(), Network: true, Port: ports[0]})
	if want := "worked: listen other."; !strings.HasSuffix(found, want) {
		t.Errorf("expected %q, found %q", want, found)
	}
}

// The test's own server on loopback stands in for a cloud's metadata service.
func TestProgramCannotReachPort80(t *testing.T) {
	if !sandbox.ClosesPorts() {
		tier.Missing(t, "Landlock of Linux 6.7")
	}
	command := []string{tier.Program(t, "python3"), "-c", caller}
	for _, address := range []string{"127.0.0.1:80", "127.0.0.1:0"} {
		l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address)
		if err != nil {
			tier.Missing(t, "the right to listen on a free port 80")
		}
		t.Cleanup(func() { _ = l.Close() })
		command = append(command, strconv.Itoa(int(netip.MustParseAddrPort(l.Addr().String()).Port())))
	}
	found := lastWords(t, strategy.Program{Command: command, Dir: t.TempDir(), Network: true})
	if want := "worked: listen other."; !strings.HasSuffix(found, want) {
		t.Errorf("expected %q, found %q", want, found)
	}
}

// opener exits with the kinds of socket that it could create.
const opener = `
import socket, sys
sys.stdin.readline()
worked = []
for name, create in dict(
    tcp=socket.socket,
    udp=lambda: socket.socket(type=socket.SOCK_DGRAM),
    netlink=lambda: socket.socket(socket.AF_NETLINK, socket.SOCK_RAW),
    unix=lambda: socket.socket(socket.AF_UNIX),
    datagrams=lambda: socket.socketpair(type=socket.SOCK_DGRAM),
    pair=socket.socketpair,
).items():
    try: create()
    except OSError: continue
    worked.append(name)
sys.exit("worked: " + " ".join(worked) + ".")
`

func TestProgramHasNoSocketWithoutNetwork(t *testing.T) {
	sandboxtest.Need(t)
	command := []string{tier.Program(t, "python3"), "-c", opener}
	for network, want := range map[bool]string{false: "worked: pair.", true: "worked: tcp udp netlink pair."} {
		found := lastWords(t, strategy.Program{Command: command, Dir: t.TempDir(), Network: network})
		if !strings.HasSuffix(found, want) {
			t.Errorf("network %v: expected %q, found %q", network, want, found)
		}
	}
}

func TestSandboxWarnsOfWhatItCannotEnforce(t *testing.T) {
	t.Setenv("PYTHONPATH", "")
	for _, c := range []struct {
		program strategy.Program
		lacks   error
		want    string
	}{
		{strategy.Program{}, nil, ""},
		{strategy.Program{}, sandbox.ErrUnsupported, "is not confined, so it can use the network, read keys"},
		{strategy.Program{Network: true}, sandbox.ErrUnsupported, "is not confined, so it can read keys"},
		{strategy.Program{Unconfined: true}, nil, "can use the network, read keys"},
		{strategy.Program{Unconfined: true}, nil, "remove the flag"},
	} {
		c.program.Command = []string{"sh"}
		found := strings.Join(c.program.Warnings(c.lacks), "\n")
		if !strings.Contains(found, c.want) || (found == "") != (c.want == "") {
			t.Errorf("%+v, %v: expected %q, found %q", c.program, c.lacks, c.want, found)
		}
	}
}

// glutton exits with what it could take. It touches none of the memory, and its file is sparse.
const glutton = `
import mmap, os, resource, sys, tempfile
sys.stdin.readline()
def processes():
    if resource.getrlimit(resource.RLIMIT_NPROC)[1] % 2**64 < int(sys.argv[1]): raise OSError
ram, worked = os.sysconf("SC_PHYS_PAGES") * mmap.PAGESIZE, []
for name, take in dict(
    memory=lambda: [mmap.mmap(-1, 1 << 28, mmap.MAP_PRIVATE) for _ in range((ram >> 28) + 16)],
    file=lambda: tempfile.TemporaryFile().truncate(2 << 30),
    descriptors=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (4097, 4097)),
    processes=processes,
    lift=lambda: resource.setrlimit(resource.RLIMIT_DATA, (-1, -1)),
    some=lambda: mmap.mmap(-1, 1 << 28, mmap.MAP_PRIVATE),
).items():
    try: take()
    except (OSError, ValueError): continue
    worked.append(name)
sys.exit("worked: " + " ".join(worked) + ".")
`

func TestProgramsResourcesAreBounded(t *testing.T) {
	sandboxtest.Need(t)
	var own unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NPROC, &own); err != nil {
		t.Fatal(err)
	}
	command := []string{tier.Program(t, "python3"), "-c", glutton, strconv.FormatUint(own.Cur, 10)}
	found := lastWords(t, strategy.Program{Command: command, Dir: t.TempDir()})
	want := "worked: some."
	if !strings.HasSuffix(found, want) {
		t.Errorf("expected %q, found %q", want, found)
	}
}

func TestProgramIsKilledFirstWhenMemoryRunsOut(t *testing.T) {
	sandboxtest.Need(t)
	s := strategy.NewExec(strategy.Program{
		Command: []string{"sh", "-c", `read -r _; echo '{"tick": 1, "want": "keep", "why": "pid '$$'."}'; read -r _`},
		Dir:     t.TempDir(), Timeout: time.Minute,
	})
	defer s.Close()
	response := fmt.Sprintf("%+v", s.Ask(t.Context(), &strategy.Request{Tick: 1}))
	_, pid, _ := strings.Cut(response, "pid ")
	pid, _, _ = strings.Cut(pid, ".")
	if score, err := os.ReadFile("/proc/" + pid + "/oom_score_adj"); string(score) != "1000\n" {
		t.Errorf("expected the score 1000, found %q and %v after %s", score, err, response)
	}
}

func TestProgramCannotFloodTheLog(t *testing.T) {
	var lines, warnings atomic.Int64
	log := funcr.New(func(_, text string) {
		if strings.Contains(text, `"strategy stderr"`) {
			lines.Add(1)
		} else if strings.Contains(text, "dropping") {
			warnings.Add(1)
		}
	}, funcr.Options{})
	s := strategy.NewExec(strategy.Program{
		Command: []string{"sh", "-c", "read -r _; seq 5000 >&2; exit"},
		Dir:     t.TempDir(),
		Timeout: time.Minute,
		Log:     log,
	})
	defer s.Close()
	for i, want := range []int64{1000, 1020} { // a restart does not renew the burst
		s.Ask(t.Context(), &strategy.Request{Tick: 1})
		if lines.Load() != want || warnings.Load() != int64(i+1) || !strings.HasSuffix(s.Ended(), ": 5000") {
			t.Errorf("expected %d lines, %d warnings and the last line, found %d, %d and %q",
				want, i+1, lines.Load(), warnings.Load(), s.Ended())
		}
	}
}

// pyenvLayout imitates pyenv: a shim starts the manager, which starts the chosen version. $1 is the
// manager's folder, and $2 is the version's. The version needs its library, and tries a private file.
//
//nolint:lll // a raw string can't be wrapped
const pyenvLayout = `
mkdir -p root/shims root/versions "$1/libexec" "$2/bin" "$2/lib" project
printf '#!/bin/sh\nexport PYENV_ROOT="%s"\nexec "%s" exec python3 "$@"\n' "$PWD/root" "$PWD/$1/libexec/pyenv" >root/shims/python3
echo '#!/bin/sh
exec "${0%/*}/pyenv-$1" "$2"' >"$1/libexec/pyenv"
echo '#!/bin/sh
exec "$PYENV_ROOT/versions/$(cat ../.python-version)/bin/$1"' >"$1/libexec/pyenv-exec"
echo '#!/bin/sh
read -r _; cat "${0%/*}/../lib/module" "${0%/*}/../private" 2>/dev/null | xargs echo read: >&2' >"$2/bin/python3"
chmod +x root/shims/* "$1"/libexec/* "$2"/bin/*
echo 3.99 >.python-version; echo module >"$2/lib/module"
[ -e root/versions/3.99 ] || { ln -s "$PWD/$2" root/versions/3.99; echo private >"$2/private"; }
`

func TestProgramRunsThroughPyenv(t *testing.T) {
	sandboxtest.Need(t)
	for name, folders := range map[string][2]string{
		"a clone":                        {"root", "root/versions/3.99"},
		"a version that is a link":       {"root", "conda"},
		"installed by a package manager": {"cellar", "root/versions/3.99"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			cmd := exec.CommandContext(t.Context(), "sh", "-ec", pyenvLayout, "sh", folders[0], folders[1])
			cmd.Dir = dir
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			t.Setenv("PATH", dir+"/root/shims:"+os.Getenv("PATH"))
			found := lastWords(t, strategy.Program{Command: []string{"python3"}, Dir: dir + "/project"})
			if want := "it exited: read: module"; found != want {
				t.Errorf("expected %q, found %q", want, found)
			}
		})
	}
}

func TestProgramGetsAFolderFromTheManifestAndNeverFromTheShell(t *testing.T) {
	python := tier.Program(t, "/usr/bin/python3")
	sandboxtest.Need(t)
	const advice = "the shell's PYTHONPATH is ignored; if the strategy needs it, set it in spec.strategy.program.env"
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "mine.py"), []byte("raise SystemExit('imported')"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"PYTHONPATH", "PYTHONUSERBASE", "VIRTUAL_ENV", "PYENV_ROOT"} {
		t.Setenv(name, dir)
	}
	for _, c := range []struct {
		env, code, want string
		warns           bool
	}{
		{"A=b", "open('" + dir + "/mine.py')", "Permission denied", true},
		{"A=b", "import mine", "No module named 'mine'; " + advice, true},
		{"PYTHONPATH=", "import mine", "No module named 'mine'", false},
		{"PYTHONPATH=" + dir, "import mine", "imported", false},
	} {
		p := strategy.Program{Command: []string{python, "-Sc", c.code}, Dir: t.TempDir(), Env: []string{c.env}}
		if found := lastWords(t, p); !strings.Contains(found, c.want) {
			t.Errorf("%s with %s: expected %q, found %q", c.code, c.env, c.want, found)
		}
		if found := p.Warnings(nil); slices.Contains(found, advice) != c.warns {
			t.Errorf("with %s: expected a warning: %t, found %q", c.env, c.warns, found)
		}
	}
}
