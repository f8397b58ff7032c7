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

// AnnotationDeny on a TauDaemon denies a buy. Its value is like that of AnnotationApprove. If the two
// name the same buy, the denial wins, unless the order is already submitted.
const AnnotationDeny = "taudaemon.io/deny"

// ParseApproval returns the parts of a value of AnnotationApprove or AnnotationDeny.
func ParseApproval(value string) (id, by string) {
	id, by, _ = strings.Cut(strings.TrimSpace(value), " ")
	return id, by
}

// Approval bounds what the approval of a buy permits.
type Approval struct {
	// timeout is how long a proposed buy stays valid. If it has not been approved and ordered
	// within this time, the agent drops it. Default: 10m.
	// +kubebuilder:default="10m"
	// +kubebuilder:validation:XValidation:rule="self.contains('d') ? self == '1d' : duration(self) >= duration('10s') && duration(self) <= duration('24h')",message="must be from 10s to 24h"
	// +optional
	Timeout Duration `json:"timeout,omitempty"`

	// bandBps is how far the price may move, up or down, between the strategy's proposal and the
	// approved buy, in basis points (50 is 0.5 %). If the price has moved further, the buy waits
	// until the price comes back or the timeout ends. Default: 50.
	// +kubebuilder:default=50
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	BandBps int32 `json:"bandBps,omitempty"`
}

// BuyRequest is a buy that waits for approval.
type BuyRequest struct {
	// id identifies the proposed buy. To approve the buy, pass this ID to taud approve or kubectl
	// tau approve.
	ID string `json:"id"`
	// quantity is the most that the agent will buy, in the base asset (ETH for ETH/USD).
	Quantity string `json:"quantity"`
	// price is the price that sellers asked when the strategy proposed the buy.
	Price string `json:"price"`
	// worstPrice is the highest price that the agent may pay if you approve. It is the proposal's
	// price plus risk.approval.bandBps and economics.slippageBpsLimit.
	WorstPrice string `json:"worstPrice"`
	// stopPrice is the price at which a stop would sell the new position. It is absent if there is
	// no stop.
	// +optional
	StopPrice string `json:"stopPrice,omitempty"`
	// targetPrice is the price at which the agent would sell the new position to take its profit.
	// It is absent if there is no such target.
	// +optional
	TargetPrice string `json:"targetPrice,omitempty"`
	// worstLoss is the largest loss that the agent plans for on this trade, in the quote currency
	// (USD for ETH/USD). If the price jumps past the stop, you can lose more.
	// +optional
	WorstLoss string `json:"worstLoss,omitempty"`
	// reason is an excerpt of the strategy's own explanation for the buy. TauDaemon does not check
	// whether it is true.
	// +optional
	Reason string `json:"reason,omitempty"`
	// expires is the time at which the agent drops the proposed buy, unless it has been approved
	// and ordered.
	Expires metav1.Time `json:"expires"`
	// approved is true if you have approved the buy, but the price has moved more than
	// risk.approval.bandBps since the proposal. The agent buys if the price comes back before the
	// request expires.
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

// ApprovalReport is the daemon's response to the last approval or denial since its start.
type ApprovalReport struct {
	// id identifies the proposed buy that was approved or denied.
	// +optional
	ID string `json:"id,omitempty"`
	// response says in words what the agent did after the approval or denial.
	// +optional
	Response string `json:"response,omitempty"`
	// done is true if, when the daemon responded, the agent had bought, had an order pending, or was
	// waiting for the price to come back. It is false or absent if the request had ended without a buy.
	// +optional
	Done bool `json:"done,omitempty"`
	// denied is true if the buy was denied, so that nothing was bought.
	// +optional
	Denied bool `json:"denied,omitempty"`
}
