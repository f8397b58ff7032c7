package desired

import (
	"strings"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// AnnotationLedger holds, on a pod and its template, the name of the ledger's folder, which
// identifies the mode and market that the pod runs.
const AnnotationLedger = "taudaemon.io/ledger"

// livePrefix is the prefix of every live ledger's folder.
const livePrefix = "live"

// LedgerFolder returns the name of the ledger's folder, such as paper-ETH-USD. Each mode and market
// has its own ledger, because a paper position does not exist at the venue and a live one must not
// be lost.
func LedgerFolder(td *v1alpha1.TauDaemon) string {
	folder := strings.ToLower(string(td.Spec.Mode))
	if e := td.Spec.Venue.Exchange(); e != nil && e.Testnet && td.Spec.Mode == v1alpha1.ModeLive {
		folder = testnetFolder
	}
	if td.Spec.Market != "" {
		folder += "-" + strings.ReplaceAll(string(td.Spec.Market), "/", "-")
	}
	return folder
}

// LiveFolder returns the LedgerFolder of an agent that trades a market with real money.
func LiveFolder(market v1alpha1.Market) string {
	return LedgerFolder(&v1alpha1.TauDaemon{Spec: v1alpha1.TauDaemonSpec{Mode: v1alpha1.ModeLive, Market: market}})
}

// Testnet is status.environment of an agent that trades on an exchange's testnet.
const Testnet = "Testnet"

// testnetFolder begins the name of a testnet's ledger. A market is in uppercase, so no real
// ledger's name begins with it.
const testnetFolder = "live-testnet"

// EnvironmentOf returns status.environment for the ledger in a folder.
func EnvironmentOf(folder string) string {
	if strings.HasPrefix(folder, testnetFolder) {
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
	if strings.HasPrefix(folder, livePrefix) {
		return v1alpha1.ModeLive
	}
	return v1alpha1.ModePaper
}
