package v1alpha1

import (
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AnnotationApprove on a TauDaemon approves a buy. Its value is the ID of status.buyRequest, optionally
// followed by a space and the approver's name. IDs are random, so an old value approves nothing. Write
// it with --field-manager=taudaemon-cli.
const AnnotationApprove = "taudaemon.io/approve"

// ParseApproval returns the parts of a value of AnnotationApprove.
func ParseApproval(value string) (id, by string) {
	id, by, _ = strings.Cut(strings.TrimSpace(value), " ")
	return id, by
}

// Approval bounds what the approval of a buy permits.
type Approval struct {
	// timeout is how long after its signal a buy may be approved and ordered. Default: 10m.
	// +kubebuilder:default="10m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('10s') && duration(self) <= duration('24h')",message="must be from 10s to 24h"
	// +optional
	Timeout Duration `json:"timeout,omitempty"`

	// bandBps is how far the ask may have moved since the signal, up or down, in basis points.
	// Default: 50.
	// +kubebuilder:default=50
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	BandBps int32 `json:"bandBps,omitempty"`
}

// BuyRequest is a buy that waits for approval.
type BuyRequest struct {
	// id is the argument of taud approve and kubectl tau approve.
	ID string `json:"id"`
	// quantity is the most that is bought, in base units.
	Quantity string `json:"quantity"`
	// price is the ask at the signal, in quote units.
	Price string `json:"price"`
	// worstPrice is price plus the band and the slippage limit.
	WorstPrice string `json:"worstPrice"`
	// stopPrice is where a fall would sell the position. It is absent without a stop.
	// +optional
	StopPrice string `json:"stopPrice,omitempty"`
	// targetPrice is where a rise would sell the position. It is absent without a target.
	// +optional
	TargetPrice string `json:"targetPrice,omitempty"`
	// worstLoss is the most that the buy reserves, in quote units. A gap through the stop can cost more.
	// +optional
	WorstLoss string `json:"worstLoss,omitempty"`
	// reason is an excerpt of the strategy's own text. It may be false.
	// +optional
	Reason string `json:"reason,omitempty"`
	// expires is when the request lapses, on the daemon's clock.
	Expires metav1.Time `json:"expires"`
	// approved is true if the buy waits only for the ask to return to the band.
	// +optional
	Approved bool `json:"approved,omitempty"`
}

// At returns r, or nil if it has expired. r may be nil.
func (r *BuyRequest) At(now time.Time) *BuyRequest {
	if r == nil || !now.Before(r.Expires.Time) {
		return nil
	}
	return r
}

// ApprovalReport is the daemon's response to the last approval that it recorded since its start.
type ApprovalReport struct {
	// id of the request that was approved.
	// +optional
	ID string `json:"id,omitempty"`
	// response describes what the next tick did with it.
	// +optional
	Response string `json:"response,omitempty"`
	// done is false if the request ended without a buy.
	// +optional
	Done bool `json:"done,omitempty"`
}
