package control

import (
	"testing"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
)

func TestCrashBeforeTheOrderRevivesNoFlattenThatAResumeHasEnded(t *testing.T) {
	dir := t.TempDir()
	inbox, err := command.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []controlcmd.Name{controlcmd.Flatten, controlcmd.Resume} {
		if _, err := command.Submit(dir, command.Request{Control: name}); err != nil {
			t.Fatal(err)
		}
	}
	var state core.State
	h := New(Deps{
		State: &state, Params: &core.Params{}, Local: inbox, Log: logr.Discard(),
		Commands: func() v1alpha1.Commands { return v1alpha1.Commands{} },
		Commit: func(_ int64, c *core.Command) error {
			state = core.ApplyCommand(state, c)
			return nil
		},
	})
	if err := h.Take(1); err != nil {
		t.Fatal(err)
	}
	h.AfterCommit()
	if command.AfterQueue(dir, state).Latch.Flattened {
		t.Error("want no flatten at the next start, got one")
	}
}
