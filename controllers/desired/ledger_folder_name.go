package desired

import (
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
)

// AnnotationLedger holds, on a pod and its template, the name of the ledger's folder, which
// identifies the mode and market that the pod runs.
const AnnotationLedger = "taudaemon.io/ledger"

// LedgerFolder returns the name of the ledger's folder, such as paper-ETH-USD. A Paper agent whose prices
// are not of the kind that it began with has another folder, such as paper-real-ETH-USD. The first kind
// keeps the plain name, so that an upgrade moves no ledger.
func LedgerFolder(td *v1alpha1.TauDaemon) string {
	id := agentspec.IdentityOf(td)
	prices := agentspec.PricesOf(&td.Spec)
	if first := td.Status.FirstPrices; id.Mode == agentspec.Paper && first != "" && first != prices {
		id.Mode += "-" + string(prices)
	}
	return id.Folder()
}

// PricesIn returns the kind of prices of the ledger in a folder, or "" for a Live one. first is
// status.firstPrices.
func PricesIn(folder string, first v1alpha1.PriceKind) v1alpha1.PriceKind {
	if ModeOf(folder) == v1alpha1.ModeLive {
		return ""
	}
	for _, kind := range []v1alpha1.PriceKind{v1alpha1.PricesSimulated, v1alpha1.PricesReal} {
		if strings.HasPrefix(folder, agentspec.Paper+"-"+string(kind)) {
			return kind
		}
	}
	return first
}

// LiveFolder returns the LedgerFolder of an agent that trades a market with real money.
func LiveFolder(market v1alpha1.Market) string {
	return LedgerFolder(&v1alpha1.TauDaemon{Spec: v1alpha1.TauDaemonSpec{Mode: v1alpha1.ModeLive, Market: market}})
}

// EnvironmentOf returns status.environment for the ledger in a folder.
func EnvironmentOf(folder string) string {
	switch {
	case strings.HasPrefix(folder, agentspec.Demo):
		return string(v1alpha1.EnvironmentDemo)
	case strings.HasPrefix(folder, agentspec.Testnet):
		return string(v1alpha1.EnvironmentTestnet)
	}
	return string(ModeOf(folder))
}

// SandboxOf returns "demo" or "testnet" if that is the agent's status.environment, and otherwise
// "".
func SandboxOf(td *v1alpha1.TauDaemon) string {
	e := v1alpha1.Environment(td.Status.Environment)
	if e == v1alpha1.EnvironmentDemo || e == v1alpha1.EnvironmentTestnet {
		return e.Lower()
	}
	return ""
}

// MarketOf returns the market under which an agent's amounts are reported. Demo and testnet get a
// suffix, so that their play money is never added to real money.
func MarketOf(td *v1alpha1.TauDaemon) string {
	if sandbox := SandboxOf(td); sandbox != "" {
		return string(td.Spec.Market) + " on a " + sandbox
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
