package loop_test

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/tau/process/double"
	"github.com/taudaemon/taudaemon/daemon/venue/paper"
	"github.com/taudaemon/taudaemon/hack/test/harness/agenttest"
)

func TestQuarantineNamesItsFactsAndSaysWhenItsFaultIsOver(t *testing.T) {
	r := agenttest.New(t, "quarantine: {release: Manual}")
	r.UseMarket(paper.Config{})
	r.Start()
	r.Until("a position", 10, r.Holding)
	verdict := func() status.HealthVerdict {
		command := func(name string, _ ...string) string { return name }
		return status.Judge(&status.Situation{
			Report: new(r.Report(v1alpha1.PhaseRunning)), Now: time.Now().UTC(), Command: command,
		})
	}
	const facts = "0 of 3 price sources were fresh and agreed, but the agent needs 2; " +
		"sources s0, s1 and s2 failed (OracleStale). "
	for _, step := range []struct{ price, text, action string }{
		{"", facts + "That fault is still present", "If this lasts, check those price sources"},
		{"100", facts + "That fault has been over since ", "Release the agent"},
		{"", facts + "That fault is still present", "If this lasts, check those price sources"},
	} {
		r.Price = func(uint64) string { return step.price }
		r.Tick(5)
		if v := verdict(); !strings.HasPrefix(v.Text, step.text) || !strings.HasPrefix(v.Action, step.action) {
			t.Errorf("with the price %q: want %q and %q, got %+v", step.price, step.text, step.action, v)
		}
	}
}

func TestFaultOfTheBinaryIsNotOverUntilARestartedDaemonHasSeenItWork(t *testing.T) {
	r := agenttest.New(t, "quarantine: {release: Manual}")
	kernel := config.Engine{Type: config.EngineTau, KernelOnly: true}
	withDouble(r, kernel, time.Minute, "TAU_DOUBLE_FAULT", string(double.Die)+"@3")
	r.Start()
	r.Tick(4)
	r.Stop()
	withStartingDouble(r, kernel, time.Minute, "TAU_DOUBLE_START", "1m")
	r.Start()
	r.Tick(1)
	if q := r.Report(v1alpha1.PhaseRunning).Quarantine; q.Reason != "NoVerdict" || q.FaultEndedMillis != 0 {
		t.Errorf("want the quarantine NoVerdict without an end of its fault, got %+v", q)
	}
}
