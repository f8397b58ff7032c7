package v1alpha1

// ReleasePolicy selects how a quarantine ends.
//
// +kubebuilder:validation:Enum=Auto;Manual
type ReleasePolicy string

const (
	// ReleaseAuto ends it after quarantine.clearTicks clean ticks.
	ReleaseAuto ReleasePolicy = "Auto"
	// ReleaseManual ends it only when the user releases it.
	ReleaseManual ReleasePolicy = "Manual"
)

// QuarantineSpec configures how a quarantine ends.
type QuarantineSpec struct {
	// release selects how a quarantine ends. With Auto, it ends by itself after clearTicks clean
	// ticks. With Manual, it lasts until you release the agent. Some causes, such as reaching the
	// drawdown limit, always need a manual release.
	//
	// To release the agent, run kubectl tau resume NAME --incident ID, with the ID from
	// status.quarantine.incident. Fix the cause first, or a new quarantine begins at once.
	// Default: Auto.
	// +kubebuilder:default=Auto
	// +optional
	Release ReleasePolicy `json:"release,omitempty"`

	// clearTicks is how many clean ticks in a row end an automatic quarantine. A tick is clean if it
	// finds no fault, enough price sources agree, the account's balances are known, and no order's
	// status is awaited. If the agent uses the Tau binary, the binary must run too. Any other tick
	// restarts the count, so a quarantine does not end during an outage.
	//
	// If tick.interval is above 30s, the daemon runs the clean ticks 4 seconds apart, so that an
	// agent with a long interval does not wait for days. Default: 10.
	// +kubebuilder:default=10
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	// +optional
	ClearTicks int32 `json:"clearTicks,omitempty"`

	// failHoldTicks is the number of ticks for which the Tau specs remember a fault, such as a
	// rejected order. The agent buys nothing during those ticks. Default: 2.
	// +kubebuilder:default=2
	// +kubebuilder:validation:Minimum=2
	// +kubebuilder:validation:Maximum=63
	// +optional
	FailHoldTicks int32 `json:"failHoldTicks,omitempty"`
}
