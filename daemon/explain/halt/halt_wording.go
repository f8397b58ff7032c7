package halt

import (
	"cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
)

// The subcommands that end a halt. Only kubectl tau has Restart.
const (
	Resume  = "resume"
	Restart = "restart"
)

// Text describes a halt.
type Text struct {
	// Consequence, Cause and Remedy are clauses. Cause completes "because".
	Consequence, Cause, Remedy string
	// Detail is the daemon's error, or "" if Cause has it. HasHashes is true if only an expert can read it.
	Detail    string
	HasHashes bool
	// Command is the subcommand that Remedy asks for, or "".
	Command string
}

// Statement returns the consequence and the cause in one clause.
func (t Text) Statement() string { return t.Consequence + ", because " + t.Cause }

// Describe returns the words for the halt that r reports. A report that does not say who has caused the halt
// is blamed on nobody.
func Describe(r *v1alpha1.Report) Text {
	row := fault.OfHalt(r.Reason)
	halt := cmp.Or(r.Halt, &v1alpha1.HaltReport{})
	t := Text{
		Consequence: row.Consequence.Clause,
		Cause:       cmp.Or(row.Cause, "it is halted"),
		Remedy:      cmp.Or(row.Remedy, "correct the cause"),
		Detail:      r.Message,
		HasHashes:   row.HasHashes,
	}
	switch {
	case halt.By == v1alpha1.HaltByUser:
		t.Cause = "a user has halted it"
		if halt.Note != "" {
			t.Cause += ` with the note "` + halt.Note + `"`
		}
		t.Detail = ""
		t.Remedy = "make sure that it is safe to trade"
	case halt.By == v1alpha1.HaltByOperator:
		t.Cause = "the operator has halted it"
		t.HasHashes = true
		t.Remedy = "the halt ends shortly after the operator's reason for it is resolved"
	case halt.EndsWith == v1alpha1.HaltEndsWithResume:
		t.Cause = "the daemon has halted itself, as its books may be wrong"
		t.Remedy = "make sure that your account at the exchange matches the agent's position"
	}
	switch halt.EndsWith {
	case v1alpha1.HaltEndsWithResume:
		t.Remedy += ", and then resume the agent"
		t.Command = Resume
	case v1alpha1.HaltEndsWithRestart:
		t.Remedy += ". Then restart the daemon"
		t.Command = Restart
	case v1alpha1.HaltEndsWithRetry:
		t.Remedy += ". The daemon keeps trying by itself"
	case v1alpha1.HaltEndsWithEdit:
		t.Remedy += ". A changed Secret needs no restart, but a changed file on a host does"
	default:
	}
	return t
}

// Defers returns the response to a request for a daemon with the report r, if that daemon can't take
// requests until its halt has ended: see controlcmd.Faulted. Otherwise it returns "", and the daemon
// responds itself. r may be nil.
func Defers(r *v1alpha1.Report) string {
	if r == nil || r.HaltState() != controlcmd.Faulted {
		return ""
	}
	return "the agent stays halted, because " + Describe(r).Cause + ". No control command ends this halt. " +
		"The request stays queued, and applies once the halt has ended. See the status"
}
