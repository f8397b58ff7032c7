package loop_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/hack/test/harness/controltest"
)

// holderIn returns an agent that holds a position, and is in this state.
func holderIn(t *testing.T, state controlcmd.State) *pusher {
	a := newPusher(t)
	a.send("long")
	entering := map[controlcmd.State]*core.Command{
		controlcmd.Paused:       {Control: controlcmd.Pause},
		controlcmd.Flattening:   {Control: controlcmd.Flatten},
		controlcmd.Halted:       {Control: controlcmd.Halt, Halt: "audit"},
		controlcmd.HaltedItself: {Unrecorded: true, Halt: "an unknown sell"},
	}
	if c := entering[state]; c != nil {
		a.Must(a.Loop.RepeatCommand(c))
	}
	return a
}

// takeRequests lets the agent take its requests. A halted agent does that at a start.
func (a *pusher) takeRequests() {
	var err error
	if a.State().Halted != "" {
		a.Crash()
		err = a.TryStart()
	}
	if err == nil {
		err = a.TryTick(1)
	}
	if haltReport(err).EndsWith != v1alpha1.HaltEndsWithResume {
		a.Must(err)
	}
}

func TestEveryCommandInEveryState(t *testing.T) {
	t.Parallel()
	doors := map[string]func(*pusher, command.Request) (response string){
		"file": func(a *pusher, r command.Request) string {
			given := request(a.Agent, a.data, r)
			a.takeRequests()
			return answered(a.Agent, given).Text
		},
		"annotation": func(a *pusher, r command.Request) string {
			a.Lease.Give(r.Control, r.Argument)
			a.takeRequests()
			return a.Report(v1alpha1.PhaseRunning).Verb.Response
		},
	}
	for door, give := range doors {
		for _, c := range controltest.Cases {
			t.Run(fmt.Sprint(door, c), func(t *testing.T) {
				a := holderIn(t, c.From)
				sent := len(a.venue.Sent)
				r := command.Request{Control: c.Command, Argument: map[controlcmd.Name]string{
					controlcmd.Halt:      "again",
					controlcmd.Resume:    cmp.Or(a.State().Incident(), "m9"),
					controlcmd.Reduce:    keeping(a.Agent, 50).Argument,
					controlcmd.KeepCoins: a.State().PositionID().Argument(),
				}[c.Command]}
				if c.Several && c.Command == controlcmd.Flatten {
					r.Argument = controlcmd.UnlessHalted
				}
				want := c.Response
				if r.Argument == "m9" { // an annotation must name an incident
					want = "there is no incident m9"
				}
				if got := give(a, r); !strings.Contains(got, want) {
					t.Errorf("want a response with %q, got %q", want, got)
				}
				if got := a.State().ControlState(); got != c.To {
					t.Errorf("want the state %d, got %d", c.To, got)
				}
				if c.To.IsHalted() && len(a.venue.Sent) != sent {
					t.Errorf("want no order of a halted agent, got %+v", a.venue.Sent[sent:])
				}
				a.CheckReplay()
			})
		}
	}
}

func TestHaltOutlastsAPauseAndTheOperatorsFlatten(t *testing.T) {
	t.Parallel()
	a := holderIn(t, controlcmd.Halted)
	a.Lease.Command.Flatten = true
	a.Lease.Give(controlcmd.Pause, "")
	a.takeRequests()
	a.expectHeld("4")

	a.Lease.Command.Flatten = false
	resume := request(a.Agent, a.data, command.Request{Control: controlcmd.Resume})
	a.takeRequests()
	if got, want := answered(a.Agent, resume).Text, "the halt has ended (audit); the pause has ended"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestSkippedFlattenDoesNotSellAfterTheResume(t *testing.T) {
	t.Parallel()
	a := holderIn(t, controlcmd.Halted)
	a.Lease.Give(controlcmd.Flatten, controlcmd.UnlessHalted)
	a.takeRequests()
	request(a.Agent, a.data, command.Request{Control: controlcmd.Resume})
	a.takeRequests()
	a.Tick(3)
	a.expectHeld("4")
}

func TestPauseInTheSameTickAsAHaltKeepsIt(t *testing.T) {
	t.Parallel()
	a := holderIn(t, controlcmd.Trading)
	request(a.Agent, a.data, command.Request{Control: controlcmd.Halt, Argument: "audit"})
	request(a.Agent, a.data, command.Request{Control: controlcmd.Pause})
	request(a.Agent, a.data, command.Request{Control: controlcmd.Flatten, Argument: controlcmd.UnlessHalted})
	if got := command.AfterQueue(a.data, *a.State()).Halted; got != "audit" {
		t.Errorf("want the queued halt, got %q", got)
	}
	haltOrderedBy(t, a.TryTick(1), "audit")
	a.expectHeld("4")
}
