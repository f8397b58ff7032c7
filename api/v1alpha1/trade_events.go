package v1alpha1

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The reasons of a TradeEvent.
const (
	// EventBought (Normal): the agent has bought.
	EventBought = "Bought"
	// EventSold (Normal): the agent has sold. The message says why, and gives the result.
	EventSold = "Sold"
	// EventBurned (Normal): the agent has burned a share of a trade's profit.
	EventBurned = "Burned"
	// EventWrittenOff (Normal): the agent has removed coins from its position without selling them.
	EventWrittenOff = "WrittenOff"
)

// MaxTradeEvents is how many TradeEvents a Lease holds at most.
const MaxTradeEvents = 20

// TradeEvent describes a buy, a sale, a burn or a write-off in the daemon's words. The operator
// records each one as an Event of the TauDaemon.
type TradeEvent struct {
	// Epoch is that of the daemon that traded, and Number counts that daemon's TradeEvents from 1.
	Epoch  int64 `json:"epoch"`
	Number int64 `json:"number"`
	// UnixMilli is the time on the daemon's clock.
	UnixMilli int64  `json:"ms"`
	Reason    string `json:"reason"`
	Message   string `json:"message"`
}

// TradeEventsOf returns the TradeEvents in a Lease's annotations, oldest first. It returns none if
// AnnotationTrades can't be decoded, because a damaged Event must not stop an agent.
func TradeEventsOf(annotations map[string]string) []TradeEvent {
	encoded := []byte(annotations[AnnotationTrades])
	if len(encoded) == 0 || checkSize(encoded) != nil {
		return nil
	}
	var all []TradeEvent
	if json.Unmarshal(encoded, &all) != nil {
		return nil
	}
	return all[max(0, len(all)-MaxTradeEvents):]
}

// RecordedEvents notes which Events the operator has recorded, so that its restart repeats none.
type RecordedEvents struct {
	// epoch identifies the daemon whose trade was recorded last.
	// +optional
	Epoch int64 `json:"epoch,omitempty"`
	// number identifies that trade.
	// +optional
	Number int64 `json:"number,omitempty"`
	// limit is the code of the limit that was last recorded as reached. It is cleared once the agent
	// may buy again.
	// +optional
	Limit string `json:"limit,omitempty"`
	// buyRequest is the ID of the last request for approval that has had its Event.
	// +optional
	BuyRequest string `json:"buyRequest,omitempty"`
	// settingWarnings is the digest of the pod template whose warnings have had their Event.
	// +optional
	SettingWarnings string `json:"settingWarnings,omitempty"`
	// problems has the codes in status.problems that have had their Event.
	// +listType=atomic
	// +optional
	Problems []string `json:"problems,omitempty"`
	// problemTime is when the last Event about a problem was recorded.
	// +optional
	ProblemTime metav1.Time `json:"problemTime,omitzero"`
}
