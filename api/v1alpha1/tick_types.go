package v1alpha1

// TickSpec sets the timing of the daemon's ticks.
type TickSpec struct {
	// interval is the time from one regular tick to the next, so 1h means one decision an hour.
	// Minutes to hours are typical. A restart, a pushed signal or a command can add an extra tick,
	// which shortens neither the holding time nor the cooldown. Settings that count ticks grow with
	// the interval: with 24h, the default cooldown of 8 ticks blocks buys for eight days after a
	// sale. To avoid that, write a duration in risk.cooldown. Default: 1m.
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:XValidation:rule="self.contains('d') ? self == '1d' : duration(self) >= duration('50ms') && duration(self) <= duration('24h')",message="must be from 50ms to 24h"
	// +optional
	Interval Duration `json:"interval,omitempty"`

	// deadline is how long one tick may take, from fetching prices to writing the ledger. A tick
	// that takes longer blocks buys, but causes no sale.
	//
	// The default is 5s if the venue is an exchange, and 30s with venue.uniswapV2. It is also 30s
	// if engine.tau has both protocol: File and runs: All. Otherwise the default is tick.interval,
	// but at least 1s and at most 5s.
	// +kubebuilder:validation:XValidation:rule="!self.contains('d') && duration(self) >= duration('10ms') && duration(self) <= duration('150s')",message="must be from 10ms to 150s"
	// +optional
	Deadline Duration `json:"deadline,omitempty"`
}
