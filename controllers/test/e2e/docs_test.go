//go:build e2e

package e2e

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/controllers/test/e2e/docs"
)

// firstAgent makes the agent that docs/kubernetes/agents.md begins with. The daemon can report before the
// kubelet does, and port-forward and logs refuse a pod that is still Pending.
const firstAgent = `kubectl apply -f config/samples/01-first-try/agent.yaml
kubectl wait taudaemon first --for=jsonpath='{.status.ledger.size}' --timeout=3m
kubectl wait pod first-taud-0 --for=condition=Ready --timeout=3m
`

// given makes what a page takes for granted.
var given = map[string]string{
	"docs/trust/audit.md":           firstAgent,
	"docs/kubernetes/recovery.md":   firstAgent,
	"docs/kubernetes/gitops.md":     "kubectl create configmap argocd-cm\n",
	"docs/kubernetes/restricted.md": "touch ca.crt\n",
	"docs/trading/exchanges.md":     "mkdir -p secrets/binance secrets/kraken\n",
	"docs/trading/uniswap.md":       "mkdir -p secrets/wallet\n",
	"docs/trust/own-specs.md":       "mkdir my-specs\n",
	"docs/trading/daily.md":         firstAgent,
}

// TestCommandsOfThePagesWorkOnACluster runs each page in a namespace of its own.
func TestCommandsOfThePagesWorkOnACluster(t *testing.T) {
	t.Parallel()
	pages := docs.Pages(t, root)
	repository := docs.Repository(t, root)
	for _, p := range pages {
		if !p.HasCommands(true) {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			s := tell(t, "docs-"+strings.ToLower(strings.TrimSuffix(filepath.Base(p.Name), ".md")))
			p.Run(t, repository, true, `cp "$KUBECONFIG" "$OUT/kubeconfig"
export KUBECONFIG=$OUT/kubeconfig
kubectl config set-context --current --namespace=`+s.namespace+"\n"+given[p.Name])
		})
	}
}
