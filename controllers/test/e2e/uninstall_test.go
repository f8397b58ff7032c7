//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// TestUninstall ends without an operator and without the CRDs, so only `controllers/test/e2e/run install` and
// `controllers/test/e2e/run full` run it, after all other tests.
func TestUninstall(t *testing.T) {
	abandon(t) // what the tests before have left
	runUnstarted(t, map[string]func(*editor){"uninstalled": uninstalledUnderAHolder})
	removeEverythingAsTheGuideSays(t)
}

// uninstalledUnderAHolder removes the operator first, against the guide's advice, and then the agent.
func uninstalledUnderAHolder(e *editor) {
	const release = "--namespace=taudaemon-system"
	values := filepath.Join(e.TempDir(), "values.yaml")
	if err := os.WriteFile(values, []byte(e.run("helm get values taudaemon -o yaml "+release)), 0o600); err != nil {
		e.Fatal(err)
	}
	e.begin()
	helm(e.T, "uninstall", "taudaemon", release, "--wait", "--timeout=4m")
	e.expectForbidden("delete namespace --wait=false "+e.namespace, "taudaemon-in-use")
	e.expectForbidden("delete secret "+e.name, "taudaemon-in-use")
	e.delete("--cascade=foreground")
	e.awaitTicks(20)
	e.expectSaleAfterAJump()

	helm(e.T, "install", "taudaemon", "charts/taudaemon", release, "--values", values, "--wait", "--timeout=3m")
	e.awaitGone()
}

var (
	uninstallSection = regexp.MustCompile(`(?s)\n### Delete the agents too\n.*?\n## `)
	shellBlock       = regexp.MustCompile("(?s)```sh\n(.*?)```")
)

// removeEverythingAsTheGuideSays begins with a Live agent that is flat.
func removeEverythingAsTheGuideSays(t *testing.T) {
	const ns = "flat-at-the-end"
	d := &desk{story: story{T: t, namespace: ns, kubeconfig: os.Getenv("KUBECONFIG")},
		markets: map[string]*market{}, pairs: map[string]string{}}
	kubectl(t, "create", "namespace", ns)
	m := d.open("eth", "ETH/USD")
	d.start()
	m.sell.Store(true)
	d.await("eth", "the sale", func(td v1alpha1.TauDaemon) bool { return holds("0")(td) && m.Balance("XETH") == 0 })
	if found := leftovers(t); !strings.Contains(found, "ValidatingAdmissionPolicy /taudaemon-in-use") {
		t.Fatalf("expected the search to find the admission policy before its removal, found:\n%s", found)
	}

	guide := uninstallSection.FindString(mustRead(t, filepath.Join(root, "docs/kubernetes/install.md")))
	for _, block := range shellBlock.FindAllStringSubmatch(guide, -1) {
		t.Logf("%s%s", block[1], d.run("cd "+filepath.Join("..", "..")+"\n"+block[1]))
	}
	until(t, 2*time.Minute, "nothing of ours", func() bool { return leftovers(t) == "" },
		func() string { return leftovers(t) })

	kubectl(t, "create", "namespace", "unrelated")
	kubectl(t, "delete", "namespace", ns, "unrelated", "--timeout=2m")
}

// leftovers lists the objects that have our name in their kind, name or labels, or that belong to an agent. It
// leaves out the claims with the ledgers, which stay on purpose.
func leftovers(t *testing.T) string {
	t.Helper()
	var kinds []string
	for kind := range strings.FieldsSeq(kubectl(t, "api-resources", "--verbs=list,delete", "-o", "name")) {
		if kind != "persistentvolumeclaims" && !strings.HasPrefix(kind, "events") {
			kinds = append(kinds, kind)
		}
	}
	var ours strings.Builder
	for line := range strings.Lines(kubectl(t, "get", strings.Join(kinds, ","), "--all-namespaces", "-o",
		`jsonpath={range .items[*]}{.kind} {.metadata.namespace}/{.metadata.name} {.metadata.labels}{"\n"}{end}`)) {
		if strings.Contains(line, "taud") {
			ours.WriteString(line)
		}
	}
	return ours.String()
}
