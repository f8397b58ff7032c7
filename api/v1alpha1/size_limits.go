package v1alpha1

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// The schema of a TauDaemon can't bound its metadata, or the lists and strings in the types that it
// takes from Kubernetes, such as an affinity. One operator holds the agents of all namespaces, and
// an empty list item of three bytes costs it hundreds. So a field that is too large is left out
// before it is decoded. The limits apply to each field of the spec, such as spec.pod, so that the
// other fields still identify the agent's account and can still stop the agent.
//
// A RiskPolicy needs no such limits. Its schema bounds its spec, and a namespace has only one.
const (
	// maxFieldBytes bounds the JSON of a field.
	maxFieldBytes = 128 << 10
	// maxFieldEntries bounds the list items, map entries and subfields of a field, at any depth.
	maxFieldEntries = 2000
)

// omitLargeFields returns the JSON of a resource without the fields of its spec and its metadata
// that exceed a limit, and a problem for each of them. It fails only if text is not a JSON object.
func omitLargeFields(text []byte) (rest []byte, problems []string, err error) {
	if checkSize(text) == nil {
		return text, nil, nil
	}
	var resource map[string]json.RawMessage
	if err := json.Unmarshal(text, &resource); err != nil {
		return nil, nil, err
	}
	for _, part := range []string{"spec", "metadata"} {
		var fields map[string]json.RawMessage
		if json.Unmarshal(resource[part], &fields) != nil {
			continue // The part is absent, or the caller will find that it is malformed.
		}
		// The managed fields grow with the spec and with each writer, and no program of ours reads them.
		delete(fields, "managedFields")
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			tooLarge := checkSize(fields[name])
			if tooLarge == nil {
				continue
			}
			problems = append(problems, fmt.Sprintf("%s.%s is too large (%v)", part, name, tooLarge))
			if name == "annotations" {
				fields[name] = onlyCommands(fields[name])
			} else {
				delete(fields, name)
			}
		}
		resource[part], err = json.Marshal(fields)
		if err != nil {
			return nil, nil, err
		}
	}
	rest, err = json.Marshal(resource)
	return rest, problems, err
}

// onlyCommands returns the annotations that carry commands, so that the user can still sell a
// position. It decodes into a struct, because a map of all annotations would take megabytes.
func onlyCommands(annotations []byte) []byte {
	var commands struct {
		Verb         *string `json:"taudaemon.io/verb,omitempty"`
		Approve      *string `json:"taudaemon.io/approve,omitempty"`
		Deny         *string `json:"taudaemon.io/deny,omitempty"`
		AcceptLedger *string `json:"taudaemon.io/accept-ledger,omitempty"`
		AcceptLimits *string `json:"taudaemon.io/accept-limits,omitempty"`
		HoldUpgrades *string `json:"taudaemon.io/hold-upgrades,omitempty"`
	}
	_ = utiljson.Unmarshal(annotations, &commands) // An API server stores only strings there.
	kept, _ := json.Marshal(commands)              // This type always encodes.
	return kept
}

// checkSize returns an error if the JSON in text exceeds a limit.
func checkSize(text []byte) error {
	if len(text) > maxFieldBytes {
		return fmt.Errorf("it may have at most %d bytes as JSON, and has %d", maxFieldBytes, len(text))
	}
	if entries := countEntries(text); entries > maxFieldEntries {
		return fmt.Errorf("it may have at most %d list items and fields, and has %d", maxFieldEntries, entries)
	}
	return nil
}

// CheckReportSize returns an error if an encoded Report is too large to decode. A hostile daemon could
// otherwise send ten thousand empty blocks, each of which takes 32 times its size once it is decoded.
func CheckReportSize(text []byte) error {
	if len(text) > MaxReportBytes {
		return fmt.Errorf("expected at most %d bytes, found %d", MaxReportBytes, len(text))
	}
	return checkSize(text)
}

// countEntries returns the number of array items and object members in compact JSON, at any depth.
// Unlike the tokens of a json.Decoder, it allocates nothing.
func countEntries(text []byte) (entries int) {
	var inString, escaped bool
	var previous byte
	for _, c := range text {
		switch {
		case escaped:
			escaped = false
		case c == '\\':
			escaped = true
		case c == '"':
			inString = !inString
		case inString:
		case c == ',':
			entries++
		case c == ']' && previous != '[', c == '}' && previous != '{':
			entries++ // No comma follows the last entry.
		}
		previous = c
	}
	return entries
}
