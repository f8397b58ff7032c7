package contract

import (
	"encoding/json"
	"fmt"
)

// These limits apply to the nine specs together. A boot record holds their texts and a snapshot
// their state, and each must fit one ledger record.
const (
	// MaxTextBytes limits the total size of the specs' source texts, encoded as JSON strings.
	MaxTextBytes = 44 << 10
	// MaxStateValues bounds the number of earlier outputs that the specs look back at.
	MaxStateValues = 128
)

// CheckSize returns an error if the specs and rules are too large for a ledger record. texts are
// their sources, and stateValues is the total number of values in their state.
func CheckSize(texts []string, stateValues int) error {
	size := 0
	for _, text := range texts {
		encoded, _ := json.Marshal(text) // Encoding a string never fails.
		size += len(encoded)
	}
	switch {
	case size > MaxTextBytes:
		return fmt.Errorf("the nine specs must have at most %d bytes together, got %d, where each of <, "+
			"> and & counts as six: shorten their comments", MaxTextBytes, size)
	case stateValues > MaxStateValues:
		return fmt.Errorf("the nine specs must look back at no more than %d values together, got %d: "+
			"use a counter instead of a long look-back", MaxStateValues, stateValues)
	}
	return nil
}
