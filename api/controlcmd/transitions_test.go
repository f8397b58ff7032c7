package controlcmd_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/api/controlcmd"
)

func TestUnknownCommandEndsNoHalt(t *testing.T) {
	want := controlcmd.Transition{From: controlcmd.Halted, To: controlcmd.Halted, Refused: true}
	if got := controlcmd.Halted.Apply("restart", ""); got != want {
		t.Errorf("want %+v, got %+v", want, got)
	}
}
