package v1alpha1

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/api/controlcmd"
)

// AnnotationVerb on a TauDaemon delivers a ControlRequest, such as "1798300800 flatten". The daemon takes it
// only if its serial is higher than any before. So removing the annotation, or applying an old one,
// changes nothing. Write it with --field-manager=taudaemon-cli.
const AnnotationVerb = "taudaemon.io/verb"

// ControlRequest is a value of AnnotationVerb.
// +kubebuilder:object:generate=false
type ControlRequest struct {
	Serial  int64
	Control controlcmd.Name
	// Argument is the reason for a halt, the comma-separated incidents that a resume ends, a
	// controlcmd.Reduction, a controlcmd.Position, or controlcmd.UnlessHalted for a flatten.
	Argument string
}

func (v ControlRequest) String() string {
	return strings.TrimSpace(fmt.Sprintf("%d %s %s", v.Serial, v.Control, v.Argument))
}

// ParseControl reads a value of AnnotationVerb. An empty one is the zero ControlRequest.
// It returns an error if the serial is not a positive number below 2^52, the control command is unknown, a
// resume names no incident, or the argument of a flatten, a reduce or a keep-coins is invalid.
func ParseControl(value string) (ControlRequest, error) {
	if value == "" {
		return ControlRequest{}, nil
	}
	number, rest, _ := strings.Cut(value, " ")
	name, argument, _ := strings.Cut(rest, " ")
	serial, err := strconv.ParseInt(number, 10, 53)
	v := ControlRequest{Serial: serial, Control: controlcmd.Name(name), Argument: strings.TrimSpace(argument)}
	known := v.Control.Valid() && (v.Control != controlcmd.Resume || v.Argument != "")
	if err != nil || !known || v.Serial < 1 {
		return ControlRequest{}, fmt.Errorf("annotation %s: expected a serial and pause, flatten, "+
			"halt, reduce or resume INCIDENT, found %q", AnnotationVerb, value)
	}
	switch {
	case v.Control == controlcmd.Reduce:
		_, err = controlcmd.ParseReduction(v.Argument)
	case v.Control == controlcmd.KeepCoins:
		_, err = controlcmd.ParsePosition(v.Argument)
	case v.Control == controlcmd.Flatten && strings.Contains(v.Argument, string(controlcmd.KeepCoins)): // it would sell
		err = fmt.Errorf("expected keep-coins position=ID in place of flatten, found %q", value)
	}
	if err != nil {
		return ControlRequest{}, fmt.Errorf("annotation %s: %w", AnnotationVerb, err)
	}
	return v, nil
}

// CheckSerial returns an error for a serial that is more than a day ahead of now and above last+1,
// where last is the highest so far. A huge serial would block every later control command, including flatten.
func CheckSerial(serial, last int64, now time.Time) error {
	if serial > max(now.Add(24*time.Hour).Unix(), last+1) {
		return fmt.Errorf("the verb's serial: expected the Unix time in seconds, found %d, "+
			"which is more than a day ahead", serial)
	}
	return nil
}

// HaltState returns the column of a halted daemon in the table of control commands. It returns
// controlcmd.Trading if the daemon is not halted, or if its report does not describe the halt.
func (r *Report) HaltState() controlcmd.State {
	switch {
	case r.Phase != PhaseHalted || r.Halt == nil:
		return controlcmd.Trading
	case r.Halt.EndsWith != HaltEndsWithResume:
		return controlcmd.Faulted
	case r.Halt.By == HaltByUser:
		return controlcmd.Halted
	}
	return controlcmd.HaltedItself
}

// ControlReport is the effect of the control commands on a daemon.
type ControlReport struct {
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
	// leftOrder is the client order ID of an order that flatten --keep-coins could not cancel,
	// because the API key was another account's. That order can still sell your coins, so cancel it
	// at the exchange. The field is cleared when you resume the agent.
	// +optional
	LeftOrder string `json:"leftOrder,omitempty"`
}
