package loop_test

import (
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/double"
)

func TestQuarantineNamesItsFactsAndSaysWhenItsFaultIsOver(t *testing.T) {
	r := agenttest.New(t, "quarantine: {release: Manual}")
	r.UseMarket(paper.Config{})
	r.Start()
	r.Until("a position", 10, r.Holding)
	const facts = "0 of 3 price sources were fresh and agreed, but the agent needs 2; " +
		"sources s0, s1 and s2 failed (OracleStale). "
	for _, step := range []struct{ price, text, action string }{
		{"", facts + "That fault is still present", "If this lasts, check those price sources"},
		{"100", facts + "That fault has been over since ", "Release the agent"},
		{"", facts + "That fault is still present", "If this lasts, check those price sources"},
	} {
		r.Price = func(uint64) string { return step.price }
		r.Tick(5)
		if v := verdictOf(r); !strings.HasPrefix(v.Text, step.text) || !strings.HasPrefix(v.Action, step.action) {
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

func TestDailyQuarantineWaitsWithoutTicksAndSaysForWhat(t *testing.T) {
	for want, blind := range map[string]func(*lab){
		"but not before enough price sources agree.":       func(l *lab) { l.Price = agenttest.At("") },
		"but not before the account's balances are known.": func(l *lab) { l.account = noBalances },
	} {
		t.Run(want, func(t *testing.T) {
			l := newLab(t, "tick: {interval: 24h}", "quarantine: {clearTicks: 10}")
			l.Tick(2)
			l.answers(venue.OrderStatus{Result: core.Rejected, Reason: "no"})
			l.Tick(1)
			l.heal()
			blind(l)
			l.Idle(time.Minute)
			ticks := l.State().Tick
			l.Idle(time.Hour)
			if s := l.State(); !s.Quarantine.Active || s.Tick != ticks {
				t.Fatalf("want a quarantine and no tick in the outage, got %+v and %d ticks",
					s.Quarantine, s.Tick-ticks)
			}
			if got := verdictOf(l.Agent).Text; !strings.HasSuffix(got, want) {
				t.Errorf("want the status to end with %q, got %q", want, got)
			}
			l.heal()
			l.Idle(time.Minute)
			if s := l.State(); s.Quarantine.Active || s.Tick != ticks+11 {
				t.Errorf("want 10 clean ticks and one that may buy, got %+v after %d", s.Quarantine, s.Tick-ticks)
			}
			l.CheckReplay()
		})
	}
}

func verdictOf(a *agenttest.Agent) status.HealthVerdict {
	return status.Judge(&status.Situation{
		Report: new(a.Report(v1alpha1.PhaseRunning)), Now: time.Now().UTC(),
		Command: func(name string, _ ...string) string { return name },
	})
}
