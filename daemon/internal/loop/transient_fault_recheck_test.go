package loop_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/loop"
)

func TestNoRecheckDelaysAPendingExit(t *testing.T) {
	g := startGuarded(t)
	g.expect(loop.MayRecheck(g.Loop), "rechecks for a position that is kept")
	g.fault = neverFills
	g.Lease.Command.Flatten = true
	g.Until("a pending exit", 2, func() bool { return g.State().Exit != "" })
	g.expect(!loop.MayRecheck(g.Loop), "no recheck")
}
