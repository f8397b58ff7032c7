package v1alpha1

// PreflightState is the state of the checks that a Live daemon runs at its venue before it buys.
type PreflightState string

const (
	// PreflightPending: it has yet to run, because a position is held or an order is open.
	PreflightPending PreflightState = "Pending"
	// PreflightFailed: a check failed. The daemon repeats the preflight, and still sells.
	PreflightFailed PreflightState = "Failed"
	// PreflightWarning: it passed, and a finding deserves the user's attention.
	PreflightWarning PreflightState = "PassedWithWarnings"
	// PreflightPassed: no check failed or warned. Some may be unknown.
	PreflightPassed PreflightState = "Passed"
)
