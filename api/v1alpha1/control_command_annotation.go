package v1alpha1

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/verb"
)

// AnnotationVerb on a TauDaemon delivers a VerbRequest, such as "1798300800 flatten". The daemon takes it
// only if its serial is higher than any before. So removing the annotation, or applying an old one,
// changes nothing. Write it with --field-manager=taudaemon-cli.
const AnnotationVerb = "taudaemon.io/verb"

// VerbRequest is a value of AnnotationVerb.
// +kubebuilder:object:generate=false
type VerbRequest struct {
	Serial int64
	Verb   verb.Verb
	// Argument is the reason for a halt, the comma-separated incidents that a resume ends, a
	// verb.Reduction or a verb.Position.
	Argument string
}

func (v VerbRequest) String() string {
	return strings.TrimSpace(fmt.Sprintf("%d %s %s", v.Serial, v.Verb, v.Argument))
}

// ParseVerb reads a value of AnnotationVerb. An empty one is the zero VerbRequest.
// It returns an error if the serial is not a positive number below 2^52, the verb is unknown, a
// resume names no incident, or the argument of a flatten, a reduce or a keep-coins is invalid.
func ParseVerb(value string) (VerbRequest, error) {
	if value == "" {
		return VerbRequest{}, nil
	}
	number, rest, _ := strings.Cut(value, " ")
	name, argument, _ := strings.Cut(rest, " ")
	serial, err := strconv.ParseInt(number, 10, 53)
	v := VerbRequest{Serial: serial, Verb: verb.Verb(name), Argument: strings.TrimSpace(argument)}
	known := v.Verb.Valid() && (v.Verb != verb.Resume || v.Argument != "")
	if err != nil || !known || v.Serial < 1 {
		return VerbRequest{}, fmt.Errorf("annotation %s: expected a serial and pause, flatten, "+
			"halt, reduce or resume INCIDENT, found %q", AnnotationVerb, value)
	}
	switch {
	case v.Verb == verb.Reduce:
		_, err = verb.ParseReduction(v.Argument)
	case v.Verb == verb.KeepCoins:
		_, err = verb.ParsePosition(v.Argument)
	case v.Verb == verb.Flatten && strings.Contains(v.Argument, string(verb.KeepCoins)): // it would sell
		err = fmt.Errorf("expected keep-coins position=ID in place of flatten, found %q", value)
	}
	if err != nil {
		return VerbRequest{}, fmt.Errorf("annotation %s: %w", AnnotationVerb, err)
	}
	return v, nil
}

// CheckSerial returns an error for a serial that is more than a day ahead of now and above last+1,
// where last is the highest so far. A huge serial would block every later verb, including flatten.
func CheckSerial(serial, last int64, now time.Time) error {
	if serial > max(now.Add(24*time.Hour).Unix(), last+1) {
		return fmt.Errorf("the verb's serial: expected the Unix time in seconds, found %d, "+
			"which is more than a day ahead", serial)
	}
	return nil
}

// VerbReport is the effect of the verbs on a daemon.
type VerbReport struct {
	// incident is the ID of the pause, flatten or halt command that is in force. To end it, run
	// kubectl tau resume NAME --incident ID. A quarantine has a separate ID, in
	// status.quarantine.incident.
	// +optional
	Incident string `json:"incident,omitempty"`
	// serial is the number of the last command that the daemon received. Commands arrive in the
	// annotation taudaemon.io/verb, and the daemon takes a new one only if its number is higher.
	// +optional
	Serial int64 `json:"serial,omitempty"`
	// response is the daemon's answer to the last command. It is absent until the command has run,
	// and after a restart.
	// +optional
	Response string `json:"response,omitempty"`
	// done is true if the last command succeeded.
	// +optional
	Done bool `json:"done,omitempty"`
}
