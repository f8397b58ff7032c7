package v1alpha1

import "slices"

// BlockKind classifies a Block.
type BlockKind string

// The kinds of blocks, from the most to the least important.
const (
	// BlockPause: a user, the RiskPolicy or a quarantine forbids buys. See Report.State.
	BlockPause BlockKind = "Pause"
	// BlockLimit: a limit or a fault forbids buys.
	BlockLimit BlockKind = "Limit"
	// BlockTrade: a routine block, such as an open position or the cooldown. It needs no alarm.
	BlockTrade BlockKind = "Trade"
)

// ReasonEngineStarting (Ready, CanBuy): the Tau binary is starting for the first time.
const ReasonEngineStarting = "EngineStarting"

// Block is one reason why an agent does not buy now.
type Block struct {
	// code is a reason code of docs/reference/codes.md.
	Code string    `json:"code"`
	Kind BlockKind `json:"kind"`
	// message describes the block, and remedy how it ends. detail may quote an exchange, a price
	// source or a program.
	Message string `json:"message,omitempty"`
	Detail  string `json:"detail,omitempty"`
	Remedy  string `json:"remedy,omitempty"`
	// notice has the sentences with which the daemon announces a loss limit. Other blocks have none.
	Notice string `json:"notice,omitempty"`
}

// Cause returns the message and the detail.
func (b Block) Cause() string { return withDetail(b.Message, b.Detail) }

func withDetail(clause, detail string) string {
	if detail == "" {
		return clause
	}
	return clause + " (" + detail + ")"
}

// String returns the cause, the remedy and the code in one line.
func (b Block) String() string {
	switch {
	case b.Message == "":
		return b.Code
	case b.Remedy == "":
		return b.Cause() + " (" + b.Code + ")"
	}
	return b.Cause() + "; " + b.Remedy + " (" + b.Code + ")"
}

// Ticked reports whether r describes a tick of the daemon that sent it. Until then, its blocks are
// unknown.
func (r *Report) Ticked() bool { return r.Healthy || r.Anomaly != nil || r.Decision != "" }

// Blocked returns the most important block whose kind is not BlockTrade. It returns the zero value
// if there is none, or r is nil.
func (r *Report) Blocked() Block {
	if r == nil || len(r.Blocks) == 0 || r.Blocks[0].Kind == BlockTrade {
		return Block{}
	}
	return r.Blocks[0]
}

// State returns the state of an agent whose daemon has sent r. It is the word that every screen shows,
// unless the screen knows more than the report, as the operator does of a failed edit.
func (r *Report) State() State {
	switch {
	case r.Phase == PhaseHalted:
		return StateHalted
	case r.Phase != PhaseRunning:
		return StatePending
	case r.Policy != nil && r.Policy.Verdict == PolicyViolated, r.needsFixFor(ProblemGrace):
		return StateStalled
	case r.needsFixFor(0), r.HasBlock(ReasonEngineStarting):
		return StatePending
	case r.HasBlock(ReasonQuarantined):
		return StateQuarantined
	case r.Blocked().Kind == BlockPause:
		return StatePaused
	case r.NeverSawPrice(), r.StrategyStarting:
		return StatePending
	}
	return StateRunning
}

// NeverSawPrice reports whether the daemon runs, and still waits for its first quorum of fresh prices.
func (r *Report) NeverSawPrice() bool {
	return r.Phase == PhaseRunning && !r.OracleFresh && !r.QuorumLost
}

// HasBlock reports whether a block with that code applies.
func (r *Report) HasBlock(code string) bool {
	return slices.ContainsFunc(r.Blocks, func(b Block) bool { return b.Code == code })
}
