package fault

import "github.com/taudaemon/taudaemon/daemon/core/reason"

// These are the reasons of the condition Ready for which the agent's state alone would suggest a wrong
// next step. The condition's message has the cause in detail.
const (
	WaitingForPod      Code = "WaitingForPod"
	WaitingForStrategy Code = "WaitingForStrategy"
	NoQuorum           Code = "NoQuorum"
	TrialFailed        Code = "TrialFailed"
)

var podStates = map[Code]Row{
	WaitingForPod: {
		Consequence: cannotTrade,
		Cause:       "its pod is not running",
		Remedy: "if the cause names a missing Secret, an image, a volume or a crash, correct that. Otherwise the " +
			"pod starts by itself",
	},
	WaitingForStrategy: {
		Consequence: noSignals,
		Cause:       "its strategy has not responded yet",
		Remedy:      "if this lasts, check the strategy and its log",
	},
	NoQuorum: {
		Consequence: buysNothing,
		Cause:       "too few sources have had a fresh price since the start",
		Remedy:      checkSources,
		SameAs:      reason.StalePrices,
	},
	TrialFailed: {
		Consequence: Consequence{Clause: "the agent runs on unchanged"},
		Cause:       "a change has failed its trial in a separate pod",
		Remedy:      "correct the cause, or revert the change. To skip the trial, see docs/kubernetes/agents.md",
		Ends:        ByUser,
		Help:        "No part of [the change](../kubernetes/agents.md#bad-edits) is in effect.",
	},
}
