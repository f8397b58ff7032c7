package loop_test

import (
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

func TestPaperExitThatLackedAPriceDoesNotWaitForTheNextTick(t *testing.T) {
	a := agenttest.New(t, withStrategy, "tick: {interval: 24h}", "oracle: {maxAgeHeld: 0s}",
		"risk: {stopCheckInterval: 0s}")
	a.Strategy = &alwaysLong{}
	a.Wait = func() {}
	a.Price = agenttest.At("100")
	a.Start()
	a.Until("a position", 1, a.Holding)
	a.Price = agenttest.At("")
	a.Tick(1)
	a.Idle(10 * time.Minute)
	if !a.Holding() || a.State().Exit == "" {
		t.Fatalf("want an exit that waits for a price, got the position %s", a.State().Position.Qty)
	}
	a.Price = agenttest.At("99")
	a.Lease.Command.ReduceOnly = true // The agent would buy again when its quarantine ends.
	a.Idle(2 * time.Minute)
	if a.Holding() {
		t.Error("want a sale soon after the prices have returned, got none")
	}
	a.Crash()
	a.CheckReplay()
}
