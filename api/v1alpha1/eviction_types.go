package v1alpha1

// EvictionAction selects what happens to a position before a planned eviction.
//
// +kubebuilder:validation:Enum=Keep;Flatten;WaitUntilFlat
type EvictionAction string

const (
	// EvictionKeep lets the eviction proceed, and keeps the position.
	EvictionKeep EvictionAction = "Keep"
	// EvictionFlatten sells the position first.
	EvictionFlatten EvictionAction = "Flatten"
	// EvictionWaitUntilFlat waits until the strategy or a limit has sold the position.
	EvictionWaitUntilFlat EvictionAction = "WaitUntilFlat"
)

// EvictionSpec selects what a node drain or an autoscaler does to an agent with a position.
type EvictionSpec struct {
	// action: Keep lets the eviction proceed, and the position has no daemon until the next pod runs.
	// Flatten sells it first. WaitUntilFlat waits until the strategy or a limit has sold it. Both keep
	// a PodDisruptionBudget while a position is held, and buy nothing on a cordoned node. If absent, a
	// paper agent keeps its position. A Live agent keeps it while its exchange stop is working, and
	// otherwise sells it first.
	// +optional
	Action EvictionAction `json:"action,omitempty"`

	// timeout is how long an eviction is blocked, from the time that the node is cordoned. After that
	// it proceeds, and any position is kept. If absent, it is 10m.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('10s') && duration(self) <= duration('168h')",message="must be from 10s to 168h (a week)"
	// +optional
	Timeout Duration `json:"timeout,omitempty"`
}

// ConditionEvictionPending shows that the agent's node is being drained. It is False while only a
// PodDisruptionBudget is in place, Unknown if the operator can't read nodes, and otherwise absent.
const ConditionEvictionPending = "EvictionPending"
