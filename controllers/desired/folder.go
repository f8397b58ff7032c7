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
	if td.Spec.Market != "" {
		folder += "-" + strings.ReplaceAll(string(td.Spec.Market), "/", "-")
	}
	return folder
}

// ModeOf returns the mode of the ledger in a folder.
func ModeOf(folder string) v1alpha1.Mode {
	if strings.HasPrefix(folder, livePrefix) {
		return v1alpha1.ModeLive
	}
	return v1alpha1.ModePaper
}
