package loop_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
)

// expectLevels checks the strategy's stop and target, such as "98 120".
func (a *pusher) expectLevels(want string) {
	a.T.Helper()
	if got := fmt.Sprint(a.State().Strategy.Stop, a.State().Strategy.Target); got != want {
		a.T.Errorf("want the stop and target %s, got %s", want, got)
	}
}

// expectMessage checks the message in a response of the inbox, after the tick's number.
func (a *pusher) expectMessage(response, want string) {
	a.T.Helper()
	var got struct {
		Tick    int
		Message string
	}
	a.Must(json.Unmarshal([]byte(response), &got))
	if diff := cmp.Diff(fmt.Sprint("tick ", got.Tick, " ", want), got.Message); diff != "" {
		a.T.Errorf("-want +got:\n%s", diff)
	}
}

func TestReplyToAPushSaysWhatTheTickThenDoes(t *testing.T) {
	t.Parallel()
	const (
		stop    = ". The strategy's stop will be 98"
		half    = "sells 2, so that the agent holds 50 % of what it bought"
		updates = "updates the position's exit prices"
		buys    = "buys, unless something blocks it by then. " +
			"If an outage delays the buy, the signal waits for up to 5 minutes"
	)
	for _, c := range []struct {
		earlier, signals, message string
		urgent                    bool
		held, levels              string
	}{
		{"long", "keep&hold=0.5 keep&stop=98", half + stop, true, "2", "98 0"},
		{"long", "keep&stop=98 keep&hold=0.5", half + stop, true, "2", "98 0"},
		{"long", "keep&stop=98 keep", updates + stop, true, "4", "98 0"},
		{"long", "keep&stop=98 long",
			"buys nothing, unless the position was sold before this signal arrived" + stop,
			true, "4", "98 0"},
		{"long&stop=98", "keep&stop=90&target=120", updates + stop + ", and its target 120", true, "4", "98 120"},
		{"long&stop=98", "keep", "changes nothing, because the proposal is keep" + stop, false, "4", "98 0"},
		{"long", "flat keep&stop=98", "sells the position, because a flat since the last tick overrides a keep",
			true, "0", "0 0"},
		{"keep", "long keep&target=120", buys + ". The strategy's target will be 120", true, "4", "0 120"},
		{"keep", "keep&stop=98 long", buys, true, "4", "0 0"},
		{"keep", "keep&stop=98", "changes nothing, because there is no position or long for a stop or a target",
			false, "0", "0 0"},
		{"long&below=99", "keep&stop=98", "leaves the earlier long in force" + stop, true, "0", "0 0"},
		{"long&below=99&stop=98", "keep", "leaves the earlier long in force" + stop, false, "0", "0 0"},
	} {
		t.Run(c.earlier+" then "+c.signals, func(t *testing.T) {
			a := newPusher(t)
			a.send(c.earlier)
			var response string
			for signal := range strings.FieldsSeq(c.signals) {
				response = a.push("want=" + signal)
			}
			a.expectMessage(response, c.message)
			if got := !a.Inbox.Plan(strategy.Schedule{Early: time.Now(), Exit: time.Now()}).IsZero(); got != c.urgent {
				t.Errorf("want an early tick to be %t, got %t", c.urgent, got)
			}
			a.Tick(1)
			a.expectHeld(c.held)
			a.expectLevels(c.levels)
		})
	}
}

func TestKeepAmendsALongThatAwaitsItsPrice(t *testing.T) {
	t.Parallel()
	a := newPusher(t)
	a.send("long&below=99&stop=97&amount=100")
	a.send("keep&stop=98")
	a.send("keep&stop=90&target=120")
	a.Restart()
	a.tickAt("99")
	a.expectHeld("1")
	a.expectLevels("98 120")
}

func TestKeepAmendsALongThatAwaitsApproval(t *testing.T) {
	t.Parallel()
	a := newPusher(t, withApproval)
	a.send("long&stop=97&size=0.5")
	id := waitingID(a.Agent)
	a.expectMessage(a.send("keep&stop=98", "long&stop=99"),
		"lets this long take over the open request for approval, which can make that buy smaller but never larger. "+
			"The strategy's stop will be 99")
	a.expectMessage(a.send("keep&stop=90&target=120"),
		"leaves the earlier long in force. The strategy's stop will be 99, and its target 120")
	request(a.Agent, a.data, command.Request{Approve: id})
	a.Tick(1)
	a.expectHeld("2")
	a.expectLevels("99 120")
}
