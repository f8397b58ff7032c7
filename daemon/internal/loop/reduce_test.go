package loop_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// keeping returns the reduce for the agent's present position.
func keeping(a *agenttest.Agent, percent int) command.Request {
	asked := controlcmd.Reduction{KeepPercent: percent, EntryTick: int64(a.State().Position.EntryTick)}
	return command.Request{Control: controlcmd.Reduce, Argument: asked.String()}
}

// expectResponse gives a request, runs a tick, and checks the response.
func (a *pusher) expectResponse(r command.Request, done bool, text string) {
	a.T.Helper()
	given := request(a.Agent, a.data, r)
	a.Tick(1)
	if got := answered(a.Agent, given); got.Done != done || !strings.Contains(got.Text, text) {
		a.T.Errorf("%s: want %t and %q, got %+v", r.Argument, done, text, got)
	}
}

func TestReduceSellsDownToItsShareOnce(t *testing.T) {
	t.Parallel()
	for _, spec := range []string{"", "risk: {exchangeStop: false}"} {
		a := newPusher(t, spec)
		a.send("long")
		for _, step := range []struct {
			keep       int
			done       bool
			text, held string
		}{
			{99, false, "the part is below the exchange's minimum order", "4"},
			{75, true, "sold 1 ", "3"},
			{75, true, "nothing more is sold", "3"},
			{90, true, "nothing more is sold", "3"},
			{1, false, "the rest would be too small", "3"},
			{50, true, "sold 1 ", "2"},
		} {
			a.expectResponse(keeping(a.Agent, step.keep), step.done, step.text)
			a.expectHeld(step.held)
		}
		if s := a.State(); s.Incident() != "" || a.Anomalies(0) != nil {
			t.Errorf("want no pause and no anomaly, got %q and %v", s.Incident(), a.Anomalies(0))
		}
	}
}

func TestReduceNeverAppliesToALaterPosition(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.send("long")
	late := keeping(a.Agent, 50)
	a.send("flat")
	a.expectResponse(late, false, "there is no position")
	a.send("long")
	a.expectResponse(late, false, "the command is for the position of tick 3")
	a.Lease.Give(controlcmd.Reduce, late.Argument)
	a.Tick(2)
	a.expectHeld("4")
	if got := a.Report(v1alpha1.PhaseRunning).Verb; got.Serial == 0 || got.Done || got.Response == "" {
		t.Errorf("want the annotation used up and refused, got %+v", got)
	}
}

func TestReduceEndsNoPauseAndNoFlatten(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.send("long")
	request(a.Agent, a.data, command.Request{Control: controlcmd.Pause})
	a.expectResponse(keeping(a.Agent, 50), true, "sold 2 ")
	if diff := cmp.Diff(core.Latch{Paused: true, Incidents: 1}, a.State().Latch); diff != "" {
		t.Error(diff)
	}
	request(a.Agent, a.data, command.Request{Control: controlcmd.Flatten})
	a.expectResponse(keeping(a.Agent, 25), false, "the whole position is being sold")
	a.expectHeld("0")
}

func TestReduceEndsNoHalt(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.send("long")
	request(a.Agent, a.data, command.Request{Control: controlcmd.Halt, Argument: "audit"})
	given := request(a.Agent, a.data, keeping(a.Agent, 50))
	if got := command.AfterQueue(a.data, *a.State()).Halted; got != "audit" {
		t.Errorf("want the queued halt, got %q", got)
	}
	haltOrderedBy(t, a.Loop.Tick(t.Context()), "audit")
	want := command.Response{Text: "no part is sold, because the agent is halted. Resume it first"}
	if got := answered(a.Agent, given); got != want || a.State().Strategy.ScaleOut != (core.ScaleOut{}) {
		t.Errorf("want %+v and no target, got %+v and %+v", want, got, a.State().Strategy.ScaleOut)
	}
}

func TestReduceThatIsMissedStaysPending(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.send("long")
	a.venue.answer = venue.OrderStatus{Result: core.Cancelled}
	a.expectResponse(keeping(a.Agent, 50), false, "is still to be sold")
	want := &v1alpha1.ScaleOutReport{Hold: "0.5", Unsold: "2", ByOwner: true}
	if diff := cmp.Diff(want, a.Report(v1alpha1.PhaseRunning).ScaleOut); diff != "" {
		t.Error(diff)
	}
}

func TestPartialExitNamesWhoeverAskedForTheLowestShare(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ hold, held, why string }{{"0.75", "2", "Reduce"}, {"0.25", "1", "ScaleOut"}} {
		a := newPusher(t)
		a.send("long")
		a.Lease.Give(controlcmd.Reduce, keeping(a.Agent, 50).Argument)
		a.send("keep&hold=" + c.hold)
		a.expectHeld(c.held)
		var all []byte
		for _, r := range a.Records() {
			all = append(all, r.Line...)
		}
		if a.venue.sells != 1 || !strings.Contains(string(all), `"why":"`+c.why+`"`) {
			t.Errorf("hold %s: want one sell for %s, got %d in %s", c.hold, c.why, a.venue.sells, all)
		}
	}
}

func TestReduceWorksWithTheBuiltInSignal(t *testing.T) {
	t.Parallel()
	a := &pusher{}
	a.Agent, a.data = ordering(t)
	a.UseMarket(paper.Config{})
	a.Start()
	for a.State().Position.Qty == 0 && a.State().Tick < 10 {
		a.Tick(1)
	}
	half := a.State().Position.Qty / 2
	a.expectResponse(keeping(a.Agent, 50), true, "after fees")
	a.expectResponse(keeping(a.Agent, 50), true, "nothing more is sold")
	a.expectHeld(half.String())
}
