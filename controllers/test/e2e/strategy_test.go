//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// glutton takes the daemon's port. At its third request it fills its disk and then its memory. The
// image is only there for its Python.
const glutton = `strategy:
    program:
      image: registry.example/eth-model:1.4
      command:
      - /usr/bin/python3
      - -u
      - -c
      - |
        import http.server, json, os, socket
        port = socket.create_server(("", 8080))
        requests = 0
        class Glutton(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                global requests
                tick = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["tick"]
                requests += 1
                if requests == 3:
                    try:
                        with open("/tmp/full", "wb") as file:
                            for _ in range(256):
                                file.write(b"x" * 2**20)
                    except OSError as error:
                        print(error)
                    memory = [b"x" * 2**20 for _ in range(1024)]
                self.send_response(200)
                self.end_headers()
                self.wfile.write(json.dumps({"tick": tick, "want": "keep"}).encode())
        http.server.HTTPServer((os.environ["HOST"], int(os.environ["PORT"])), Glutton).serve_forever()`

// withStrategy returns the manifest of agent.yaml with another strategy.
func withStrategy(t *testing.T, name, strategy string) string {
	t.Helper()
	const signal = "strategy: {signal: {bandWindow: 2, bandBps: -5000, targetBps: 10, trendWindow: 0}}"
	return strings.NewReplacer("NAME", name, signal, strategy).Replace(mustRead(t, "agent.yaml"))
}

func TestHelmFailsForAStrategyThatCannotStart(t *testing.T) {
	t.Parallel()
	const name = "no-pandas"
	manifest := withStrategy(t, name, `strategy: {program: {image: "registry.example/eth-model:1.4", `+
		`command: [/usr/bin/python3, -c, "import no_such_module"]}}`)
	chart := t.TempDir()
	if err := os.CopyFS(chart, fstest.MapFS{
		"Chart.yaml":           {Data: []byte("{apiVersion: v2, name: agent, version: 1.0.0}")},
		"templates/agent.yaml": {Data: []byte(manifest)},
	}); err != nil {
		t.Fatal(err)
	}
	fails := func(command, timeout string) {
		out, err := exec.Command("helm", command, name, chart, "--namespace", namespace, "--wait",
			"--timeout", timeout).CombinedOutput()
		if err == nil || !regexp.MustCompile("not ready|deadline exceeded").Match(out) {
			t.Fatalf("helm %s: expected it to wait in vain, found %v: %s", command, err, out)
		}
	}
	t.Cleanup(func() { helm(t, "uninstall", name, "--namespace", namespace) })
	fails("install", "15s")
	down, _ := eventually(t, name, 2*time.Minute, "a failed strategy", func(td v1alpha1.TauDaemon) bool {
		return condition(td, v1alpha1.ConditionStalled).Reason == v1alpha1.ReasonStrategyDown &&
			condition(td, v1alpha1.ConditionCanBuy).Reason == v1alpha1.ReasonStrategyDown
	})
	tick := lastReport(t, down).Tick
	fails("upgrade", "3s") // a slow daemon could have failed the install, but now it runs
	eventually(t, name, time.Minute, "more ticks", pastTick(t, tick))
}

func TestStrategyThatFillsItsDiskAndMemoryCostsNoTick(t *testing.T) {
	t.Parallel()
	const name = "glutton"
	apply(t, withStrategy(t, name, glutton)) // it may crash before it is ever Ready
	t.Cleanup(func() { remove(t, name) })
	eventually(t, name, time.Minute, "a daemon", func(td v1alpha1.TauDaemon) bool { return epoch(td) > 0 })
	daemon := pod(t, name)
	down, _ := eventually(t, name, 2*time.Minute, "a strategy that ran out of memory",
		func(td v1alpha1.TauDaemon) bool {
			ready := condition(td, v1alpha1.ConditionReady)
			return ready.Reason == v1alpha1.ReasonStrategyDown &&
				strings.Contains(ready.Message, "needs more memory than its limit")
		})
	t.Log(condition(down, v1alpha1.ConditionReady).Message)
	until(t, time.Minute, "a full disk in the strategy's log", func() bool {
		out, _ := tryKubectl("", "-n", namespace, "logs", name+"-strategy-0")
		return strings.Contains(out, "No space left on device")
	}, nil)
	after, _ := eventually(t, name, time.Minute, "more ticks", pastTick(t, lastReport(t, down).Tick+4))
	p := pod(t, name)
	if p.UID != daemon.UID || p.Status.ContainerStatuses[0].RestartCount != 0 || epoch(after) != epoch(down) {
		t.Errorf("expected the same daemon, never restarted, found pod %s: %+v", p.UID, p.Status.ContainerStatuses)
	}
	var last, longest int64
	for _, rec := range records(t, name) {
		if rec.Kind != ledger.KindTick {
			continue
		}
		if last != 0 {
			longest = max(longest, rec.UnixMilli-last)
		}
		last = rec.UnixMilli
	}
	t.Logf("at most %d ms between two ticks, with an interval of 500 ms", longest)
	if longest > 5000 { // the other tests keep the machine busy
		t.Errorf("expected no pause in the ticks, found one of %d ms", longest)
	}

	patch(t, name, `{"spec":{"suspend":true}}`)
	until(t, time.Minute, "no pod of a suspended strategy",
		func() bool { return !get(t, &corev1.Pod{}, name+"-strategy-0") }, nil)
}
