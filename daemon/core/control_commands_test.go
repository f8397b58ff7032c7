package core_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
)

func TestHaltEndsOnlyWithAResumeThatNamesTheNewestIncident(t *testing.T) {
	var s core.State
	for _, step := range []struct {
		command core.Command
		halted  string
	}{
		{core.Command{Control: controlcmd.Halt, Halt: "lunch"}, "lunch"},
		{core.Command{Control: controlcmd.Halt, Halt: "leaked key"}, "leaked key"},
		{core.Command{Control: controlcmd.Resume}, "leaked key"},
		{core.Command{Control: controlcmd.Resume, Incidents: "m1"}, "leaked key"},
		{core.Command{Control: controlcmd.Resume, Incidents: "q7,m2"}, ""},
	} {
		s = core.ApplyCommand(s, &step.command)
		if s.Halted != step.halted {
			t.Errorf("after %+v: want the halt %q, got %q", step.command, step.halted, s.Halted)
		}
	}
}
