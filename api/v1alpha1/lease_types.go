package v1alpha1

// LeaseSpec configures the daemon's Lease, and so how long an API server outage it tolerates.
type LeaseSpec struct {
	// duration is how long the daemon may go on sending orders after it last renewed its Lease. If
	// the Kubernetes API server is down, the daemon stops buying as soon as a renewal is overdue.
	// It can still sell until this time is over. Near the end, by default in the last 10 seconds,
	// it no longer cancels its stop order at the exchange to make a sale.
	//
	// A longer duration slows down the first start in mode Live, and a takeover on another node
	// after a crash. Both wait for the duration plus 10 %.
	//
	// The default is four times tick.deadline, but at least 30s. For a Live agent without
	// risk.exchangeStop, it is at least 5m, so that the stop-loss keeps working during an upgrade
	// of the control plane.
	// +kubebuilder:validation:XValidation:rule="!self.contains('d') && duration(self) >= duration('5s') && duration(self) <= duration('10m')",message="must be from 5s to 10m"
	// +optional
	Duration Duration `json:"duration,omitempty"`
}
