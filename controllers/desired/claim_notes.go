package desired

import (
	"encoding/json"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// This file holds what the operator notes on a volume claim besides the anchors. A claim outlives its
// agent, and a backup tool restores it even where it restores neither the status nor the Lease.

const (
	// AnnotationAccount holds the AccountDigest on which the claim's Live ledgers have last run, or "none"
	// if they have no right to an account.
	AnnotationAccount = "taudaemon.io/ledger-account"
	// AnnotationLosses holds the LossNotes of the claim's ledgers as JSON. The user removes it to start
	// a new budget.
	AnnotationLosses = "taudaemon.io/losses"
	// AnnotationLeavingLive holds the LeavingLiveNote while a switch to mode Paper waits for the sale of a
	// Live position.
	AnnotationLeavingLive = "taudaemon.io/leaving-live"
)

// LeavingLiveNote returns the ledger's folder and the AccountDigest that the agent has in mode Live.
func LeavingLiveNote(td *v1alpha1.TauDaemon) string {
	live := *td
	live.Spec.Mode = v1alpha1.ModeLive
	return LedgerFolder(&live) + " " + AccountDigest(&live)
}

// LossNote is what a Live ledger has used of its loss limits, and where.
type LossNote struct {
	Market v1alpha1.Market `json:"market"`
	// Account is the AccountDigest, and Key is status.internal.apiKeyID.
	Account string `json:"account"`
	Key     string `json:"key,omitempty"`
	// InTotal and InDay are decimals in quote units, as of the ledger's last report. They are "" if
	// nothing was lost.
	InTotal string `json:"lostInTotal,omitempty"`
	InDay   string `json:"lostInDay,omitempty"`
}

// LossNotes maps the folder of each ledger that has losses to its note.
type LossNotes map[string]LossNote

// longestLossNotes has room for about a hundred markets. It bounds the cost of a hostile annotation.
const longestLossNotes = 20 << 10

// LossNotesOf returns the notes on a claim, which may be nil. A malformed annotation has none. Nor has a
// claim that a failover has left, because its successor has the current ones.
func LossNotesOf(claim *corev1.PersistentVolumeClaim) LossNotes {
	if claim == nil || claim.Annotations[AnnotationSuccessor] != "" {
		return nil
	}
	return DecodeLossNotes(claim.Annotations[AnnotationLosses])
}

// DecodeLossNotes is the inverse of Encode. A malformed text has no notes.
func DecodeLossNotes(text string) (notes LossNotes) {
	if text == "" || len(text) > longestLossNotes || json.Unmarshal([]byte(text), &notes) != nil {
		return nil
	}
	return notes
}

// Encode returns the value of AnnotationLosses, or "" if there is no note.
func (n LossNotes) Encode() string {
	if len(n) == 0 {
		return ""
	}
	text, _ := json.Marshal(n) // strings always encode
	return string(text)
}

// HasLive reports whether one of the anchors belongs to a Live ledger.
func (a Anchors) HasLive() bool {
	for folder := range a {
		if ModeOf(folder) == v1alpha1.ModeLive {
			return true
		}
	}
	return false
}

// HadLedgerOn reports whether the claim, which may be nil, has a Live ledger of the account with that
// digest. A ledger whose account is not noted yet counts for the account that its agent names.
func HadLedgerOn(claim *corev1.PersistentVolumeClaim, account string) bool {
	if claim == nil {
		return false
	}
	if noted := claim.Annotations[AnnotationAccount]; noted != "" {
		return noted == account
	}
	anchors, _ := DecodeAnchors(claim.Annotations) // malformed anchors prove nothing
	return anchors.HasLive()
}

// Inherited returns the labels or annotations of a claim that its replacement should get, and does not
// have yet. Backup tools and volume autoscalers select claims by them.
func Inherited(old, has map[string]string) map[string]string {
	inherited := map[string]string{}
	for key, value := range old {
		if _, found := has[key]; !found && heritable(key) {
			inherited[key] = value
		}
	}
	return inherited
}

// heritable reports whether a key is still true of another claim. Kubernetes' own keys describe the binding,
// the provisioner and the node of one volume, and ours describe one instance.
func heritable(key string) bool {
	switch key {
	case "app.kubernetes.io/instance", "argocd.argoproj.io/instance", "argocd.argoproj.io/tracking-id":
		return false // Argo CD would prune the new claim, because it is not in git.
	}
	domain, _, prefixed := strings.Cut(key, "/")
	if !prefixed || domain == "app.kubernetes.io" {
		return true
	}
	for _, reserved := range []string{"kubernetes.io", "k8s.io", v1alpha1.GroupVersion.Group} {
		if domain == reserved || strings.HasSuffix(domain, "."+reserved) {
			return false
		}
	}
	return true
}
