//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// write puts a file into the repository.
func (g *gitOps) write(name, text string) {
	g.Helper()
	path := filepath.Join(g.repository, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		g.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		g.Fatal(err)
	}
}

// publish commits, and notifies Argo CD as a git host's webhook does.
func (g *gitOps) publish(subject string) {
	g.Helper()
	g.commit(subject)
	kubectl(g.T, "-n", "argocd", "annotate", "--overwrite", "applications", "--all",
		"argocd.argoproj.io/refresh=normal")
}

// addHolder lets the Application agents create a Live agent, and waits for its position.
func (g *gitOps) addHolder(e *editor) {
	g.Helper()
	const kustomization = "agents/kustomization.yaml"
	g.write(kustomization, strings.Replace(mustRead(g.T, filepath.Join(g.repository, kustomization)),
		"[agent.yaml]", "[agent.yaml, holder.yaml]", 1))
	g.write("agents/holder.yaml", e.manifest(e.name))
	g.publish("a Live agent")
	e.awaitFirstPosition()
	g.await("agents", "Healthy")
}

// expectMoveKeepsTheHolder moves the holder to the Application "moved", as agents.md describes it.
func (g *gitOps) expectMoveKeepsTheHolder(e *editor) {
	g.Helper()
	protected := e.manifest(e.name, "metadata: {",
		"metadata: {annotations: {argocd.argoproj.io/sync-options: Prune=false}, ")
	g.write("agents/holder.yaml", protected)
	g.publish("no pruning of the holder")
	g.await("agents", "Healthy")

	g.write("agents/holder.yaml", "")
	g.write("moved/holder.yaml", protected)
	g.publish("the holder in another folder")
	g.applyFromPage("agents", "name: agents", "name: moved", "path: agents", "path: moved")
	g.await("moved", "Healthy")

	g.write("moved/holder.yaml", e.manifest(e.name))
	g.publish("pruning again")
	g.await("moved", "Healthy")
	kubectl(g.T, "-n", "argocd", "wait", "application/agents", "--for=jsonpath={.status.sync.status}=Synced",
		"--timeout=2m")
	if td := e.awaitTicks(3); td.UID != e.before.UID || td.DeletionTimestamp != nil || !e.guards(td) {
		g.Errorf("expected the same TauDaemon to run on, found %+v and %+v", td.ObjectMeta, td.Status)
	}
	e.expectSamePod()
}

// expectPrunedHolderStaysGuarded renames the holder in the Application "moved".
func (g *gitOps) expectPrunedHolderStaysGuarded(e *editor) {
	g.Helper()
	g.write("moved/holder.yaml", e.renamed())
	g.publish("a new name for the holder")
	g.broken[g.head] = true
	e.awaitWait(v1alpha1.StateDeleting)
	e.awaitRenamedStalls(v1alpha1.ReasonAccountInUse)
	kubectl(g.T, "-n", "argocd", "wait", "application/moved", "--for=jsonpath={.status.health.status}=Degraded",
		"--timeout=2m")
	g.Log(kubectl(g.T, "-n", "argocd", "get", "application/moved", "-o",
		"jsonpath={.status.sync.status} {.status.operationState.phase}: {.status.operationState.message}"))

	e.expectSaleAfterAJump()
	e.awaitGone()
	e.await("renamed", "five ticks", pastTick(g.T, 5))
	advice := e.awaitRenamedStalls("EarlierLosses")
	g.await("moved", "Degraded")

	delete(g.broken, g.head)
	e.startNewBudget(advice)
	g.await("moved", "Healthy")
	kubectl(g.T, "-n", "argocd", "delete", "application", "moved", "--timeout=1m")
}
