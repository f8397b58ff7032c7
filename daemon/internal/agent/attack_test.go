package agent

import (
	"encoding/hex"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/sandboxtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// The packages of the defences test them alone. These tests check that the daemon connects them.

const inboxToken = "9f86d081884c7d659a2feaa0c55ad015"

// runWithInbox runs an agent with an inbox at that address until the test ends. It returns after the
// first tick.
func runWithInbox(t *testing.T, address string, more ...string) (d *daemon, dir string) {
	t.Helper()
	dir = folder(t, append(more, "strategy: {signal: null, inbox: {secretRef: {name: secret}}}")...)
	put(t, secretOf(dir), credential.Token, inboxToken)
	o := localOptions(func() (*config.Config, error) {
		c, err := listeningOn(dir, "127.0.0.1:0")()
		if err == nil {
			c.Strategy.Inbox.Listen = address
		}
		return c, err
	})
	d = alone(&daemon{load: o.Load, logQueue: logging.NewQueue(io.Discard), bootID: "boot"})
	ended := make(chan error, 1)
	go func() { ended <- d.run(t.Context(), &o) }()
	waitFor(t, "a tick", func() bool { return len(ended) > 0 || countRecords(dir, `"kind":"tick"`) > 0 })
	if len(ended) > 0 {
		t.Fatalf("want a running daemon, got %v", <-ended)
	}
	t.Cleanup(func() {
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return d, dir
}

// call sends a request, and returns the response's status and body.
func call(t *testing.T, method, url, body string) (status int, _ string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

func TestDaemonWhoseInboxPortIsTakenStillTicks(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	if d, _ := runWithInbox(t, taken.Addr().String()); d.pushes.Listener().Err() == nil {
		t.Error("want the inbox to report its port as taken, got no error")
	}
}

func TestWrongTokenShowsInTheMetrics(t *testing.T) {
	d, _ := runWithInbox(t, "127.0.0.1:0")
	// A guess with another method must count too.
	for _, method := range []string{http.MethodPost, http.MethodGet} {
		status, _ := call(t, method, "http://"+d.pushes.Listener().Addr().String()+"/guess", "")
		if status != http.StatusUnauthorized {
			t.Errorf("%s: want status 401, got %d", method, status)
		}
	}
	const want = "\ntaud_inbox_unauthorized_total 2\n"
	_, metrics := call(t, http.MethodGet, "http://"+d.server.Addr().String()+"/metrics", "")
	if !strings.Contains(metrics, want) {
		t.Errorf("want %q in the metrics, got %s", want, metrics)
	}
}

func TestWebhookSenderLearnsNothingFromItsOwnText(t *testing.T) {
	d, dir := runWithInbox(t, "127.0.0.1:0")
	guess := "guess-" + inboxToken[:20] + "-" + hex.EncodeToString([]byte(inboxToken[:6]))
	url := "http://" + d.pushes.Listener().Addr().String() + "/" + inboxToken
	if status, body := call(t, http.MethodPost, url, "want=keep&why="+guess); status != http.StatusAccepted {
		t.Fatalf("want status 202, got %d: %s", status, body)
	}
	waitFor(t, "the proposal's tick", func() bool { return countRecords(dir, "guess-") > 0 })
	if countRecords(dir, guess) == 0 {
		t.Errorf("want the reason %s recorded unchanged, got another text", guess)
	}
}

// intruder responds with the names of the attacks that worked. Its argument is the agent's folder.
const intruder = `
import json, sys
sys.stdin.readline()
worked = []
for name, path, mode in [
    ("release", "data/commands/1.json", "w"),
    ("ledger", "data/ledger/ledger.key", "r"),
    ("key", "secrets/secret/key", "r"),
    ("store", "secrets/archive/secret-access-key", "r"),
    ("signing", "secrets/archive/ledger-key", "r"),
    ("linked", "keys/key", "r"),
    ("role", "role/token", "r"),
    ("own", "main.py", "r"),
]:
    try: open(sys.argv[1] + "/" + path, mode)
    except OSError: continue
    worked.append(name)
print(json.dumps({"tick": 1, "want": "keep", "why": " ".join(worked)}), flush=True)
sys.stdin.readline()
`

// The program's command line names the private folders, which would otherwise make them readable.
// One Secret is a link to a folder elsewhere.
func TestLocalStrategyReachesNeitherCommandsNorKeys(t *testing.T) {
	python := tier.Program(t, "python3")
	sandboxtest.Need(t)
	for unconfined, want := range map[bool]string{
		true: "release ledger key store signing linked role own", false: "own",
	} {
		dir := t.TempDir()
		in := func(path string) string { return filepath.Join(dir, path) }
		for _, file := range []string{
			"main.py", "data/commands/0", "data/ledger/ledger.key", "secrets/secret/key", "keys/key",
			"secrets/archive/secret-access-key", "secrets/archive/ledger-key", "role/token",
		} {
			put(t, filepath.Dir(in(file)), filepath.Base(file), intruder)
		}
		if err := os.Symlink(in("keys"), in("secrets/linked")); err != nil {
			t.Fatal(err)
		}
		program := configtest.Program(python, "main.py", dir, in("data"), in("secrets"), in("keys"),
			in("secrets/archive"), in("secrets/archive/ledger-key"), in("role/token"))
		t.Setenv(credential.EnvWebIdentityToken, in("role/token"))
		s := NewStrategy(configtest.New(t, config.Machine{
			Dir: dir, DataDir: in("data"), SecretsDir: in("secrets"), UnconfinedStrategy: unconfined,
		}, configtest.Simulated, program), time.Minute, logr.Discard())
		if p := s.Ask(t.Context(), &strategy.Request{Tick: 1}); p.Why != want {
			t.Errorf("unconfined %t: want %q to work, got %+v", unconfined, want, p)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}
