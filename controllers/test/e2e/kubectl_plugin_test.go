//go:build e2e

package e2e

import (
	"bufio"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// TestPluginForKubectl gives the commands of kubectl tau to a running agent.
func TestPluginForKubectl(t *testing.T) {
	t.Parallel()
	const name = "plugin"
	create(t, name, "cooldownTicks: 0", "cooldownTicks: 0, approval: {timeout: 15s, bandBps: 1000}")
	eventually(t, name, 2*time.Minute, "ticks", pastTick(t, 10))
	// The daemon can report before the kubelet does, and a Pending pod has no logs.
	kubectl(t, "-n", namespace, "wait", "pod", name+"-taud-0", "--for=condition=Ready", "--timeout=1m")
	dir := t.TempDir()
	program, err := filepath.Abs(filepath.Join(root, "bin/kubectl-tau"))
	if err != nil {
		t.Fatal(err)
	}
	command := func(args ...string) *exec.Cmd {
		c := exec.CommandContext(t.Context(), program, append([]string{"--namespace", namespace}, args...)...)
		c.Dir = dir
		return c
	}
	// says runs a command and expects a text in what it prints.
	says := func(expected string, args ...string) {
		t.Helper()
		out, err := command(args...).CombinedOutput()
		if err != nil || !strings.Contains(string(out), expected) {
			t.Errorf("kubectl tau %s: expected %q, found %v:\n%s", strings.Join(args, " "), expected, err, out)
		}
	}

	says(name+": Running", "status", name)
	says("DAILY LIMIT USED", "status")
	says(name+" ", "status")
	says("tick ", "why", name)
	says(`"why": "tick 7`, "why", name, "--tick", "7", "-o", "json")
	says("tick 7", "why", name, "--tick", "7")
	says(`"msg"`, "logs", name, "--tail", "5")
	says("records verified", "ledger", "verify", name)
	says("records verified", "ledger", "backup", name, "copy")
	if out, code := taud(t, "replay", filepath.Join(dir, "copy")); code != 0 {
		t.Errorf("taud replay of the backup: exit %d: %s", code, out)
	}
	says("boot", "ledger", "show", name, "--kind", "boot")
	says(`"kind":"boot"`, "ledger", "show", name, "-o", "json", "--kind", "boot")
	says("Wrote "+name+"-support.tar.gz", "support-bundle", name)
	files := shell(t, "tar", "-tzf", filepath.Join(dir, name+"-support.tar.gz"))
	for _, file := range []string{
		"taudaemon.yaml", "pod.yaml", "events.txt", "log.txt", "check.txt", "status.json", "metrics.txt",
		"unread-responses.json",
	} {
		if !strings.Contains(files, "/"+file) {
			t.Errorf("expected %s in the report, found:\n%s", file, files)
		}
	}
	page(t, command("dashboard", name))

	// A request may lapse on a busy cluster, or the price may have left its band. The agent then asks again.
	var response []byte
	until(t, 2*time.Minute, "an approved buy", func() bool {
		request := agent(t, name).Status.BuyRequest
		if request == nil || request.Approved {
			return false
		}
		response, _ = command("approve", name, request.ID).CombinedOutput() // the text decides
		return strings.Contains(string(response), name+": approved, and bought 2 ")
	}, func() string { return string(response) })
	says(`"via":"lease"`, "ledger", "show", name, "-o", "json", "--kind", "command")
	says(",2,", "trades", name, "--csv") // the quantity bought

	says("paused with", "pause", name)
	says("nothing is held", "flatten", name)
	eventually(t, name, 2*time.Minute, "incident m2", func(td v1alpha1.TauDaemon) bool {
		return strings.HasPrefix(td.Status.Verb.Incident, "m2")
	})
	says("kubectl tau resume "+name, "status", name)
	says("the pause has ended", "resume", name)
	says("restarted", "restart", name)
	waitReady(t, name)
	says("c2sp.org/tlog-proof", "ledger", "prove", name, "1") // a checkpoint covers it
	says("halted", "halt", name)
	eventually(t, name, 2*time.Minute, "Halted", func(td v1alpha1.TauDaemon) bool {
		return td.Status.State == v1alpha1.StateHalted
	})
	says("the halt has ended", "resume", name)
	eventually(t, name, 2*time.Minute, "Running", isRunning)
	replayed(t, name)
}

// page reads the address that `kubectl tau dashboard` prints, and fetches the agent's page from there.
func page(t *testing.T, open *exec.Cmd) {
	t.Helper()
	out, err := open.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := open.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = open.Process.Kill(); _ = open.Wait() }()
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("kubectl tau dashboard: expected an address, found %q, %v", line, err)
	}
	answer, err := http.Get(regexp.MustCompile(`http://\S+`).FindString(line))
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	html, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK || !strings.Contains(string(html), "<html") {
		t.Fatalf("expected the agent's page at %s, found %s, %v:\n%.300s",
			strings.TrimSpace(line), answer.Status, err, html)
	}
}
