package desired

import (
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

// AnnotationLedger holds, on a pod and its template, the name of the ledger's folder, which
// identifies the mode and market that the pod runs.
const AnnotationLedger = "taudaemon.io/ledger"

// LedgerFolder returns the name of the ledger's folder, such as paper-ETH-USD.
func LedgerFolder(td *v1alpha1.TauDaemon) string { return agentspec.IdentityOf(td).Folder() }

// LiveFolder returns the LedgerFolder of an agent that trades a market with real money.
func LiveFolder(market v1alpha1.Market) string {
	return LedgerFolder(&v1alpha1.TauDaemon{Spec: v1alpha1.TauDaemonSpec{Mode: v1alpha1.ModeLive, Market: market}})
}

// Testnet is status.environment of an agent that trades on an exchange's testnet.
const Testnet = "Testnet"

// EnvironmentOf returns status.environment for the ledger in a folder.
func EnvironmentOf(folder string) string {
	if strings.HasPrefix(folder, agentspec.Testnet) {
		return Testnet
	}
	return string(ModeOf(folder))
}

// MarketOf names the market of an agent's figures. A testnet has a ledger of its own and play money,
// so it counts as another market in another currency.
func MarketOf(td *v1alpha1.TauDaemon) string {
	if td.Status.Environment == Testnet {
		return string(td.Spec.Market) + " on a testnet"
	}
	return string(td.Spec.Market)
}

// ModeOf returns the mode of the ledger in a folder.
func ModeOf(folder string) v1alpha1.Mode {
	if strings.HasPrefix(folder, agentspec.Live) {
		return v1alpha1.ModeLive
	}
	return v1alpha1.ModePaper
}
