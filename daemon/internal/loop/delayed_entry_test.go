package loop_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/api/controlcmd"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/command"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

// playLong runs a script. A duration passes without a regular tick, and an unknown word is pushed and
// gets a tick. The other words are:
//
//	blind  the sources give no price
//	down   the account can't be read
//	thin   the venue cancels each order
//	well   ends those three faults
//	pause  the user pauses the agent
//	back   the wall clock steps back by ten seconds
//	crash  the agent crashes, starts again and ticks once
func (a *pusher) playLong(script string) {
	a.Wait = func() {}
	words := map[string]func(){
		"blind": func() { a.Price = agenttest.At("") },
		"down":  func() { a.venue.edit = func(a *core.Account) { *a = core.Account{Err: "down"} } },
		"thin":  func() { a.venue.answer.Result = core.Cancelled },
		"pause": func() { commands(controlcmd.Pause)(a) },
		"back":  func() { a.Loop.Clock.Wall = func() time.Time { return a.Clock.Now().Add(-10 * time.Second) } },
		"well": func() {
			a.Price = agenttest.At("100")
			a.venue.edit = func(*core.Account) {}
			a.venue.answer.Result = ""
		},
		"crash": func() {
			a.Crash()
			a.Start()
			a.Tick(1)
		},
	}
	for word := range strings.FieldsSeq(script) {
		switch pause, err := time.ParseDuration(word); {
		case err == nil:
			a.Idle(pause)
		case words[word] != nil:
			words[word]()
		default:
			a.send(word)
		}
	}
}

func TestPushedLongWaitsForOneTry(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		spec, script, held string
		ended              []reason.Code
	}{
		{"", "blind long&size=0.5&target=120 4s well 20s", "2", nil},
		{"", "down long 4m30s well 20s", "4", nil},
		{"", "down long 4m59s", "0", nil},
		{"", "down long 5m1s well 1m", "0", []reason.Code{reason.LongExpired}},
		{"", "down long 1m crash well 30s", "4", nil},
		{"", "down long flat well 1m", "0", []reason.Code{reason.LongWithdrawn}},
		{"", "down long pause well 1m", "0", []reason.Code{reason.AgentStopped}},
		{"", "down long back keep well 1m", "0", []reason.Code{reason.LongExpired}},
		{"", "down long&stop=101 well 1m", "0", []reason.Code{reason.LevelReached}},
		{"", "down long&below=100 4s well 20s", "4", nil},
		{"", "long flat long&size=0.5 2s", "2", nil},
		{"", "long&size=0.5 down long well 1m", "2", []reason.Code{reason.PositionOpen}},
		{"", "thin long 1m", "0", []reason.Code{reason.NotFilled}},
		{"risk: {cooldownTicks: 5}", "thin long 5s crash well 1m", "4", nil},
		{"risk: {cooldownTicks: 5}", "long flat long", "0", []reason.Code{reason.Cooldown}},
	} {
		t.Run(c.script, func(t *testing.T) {
			a := newPusher(t, "tick: {interval: 24h}", c.spec)
			a.playLong(c.script)
			var ended []reason.Code
			for _, tick := range a.Ticks() {
				if w := tick.Facts.Long; w != nil && w.Ended != "" {
					ended = append(ended, w.Ended)
				}
			}
			if diff := cmp.Diff(c.ended, ended); diff != "" {
				t.Errorf("the ends of the long: -want +got:\n%s", diff)
			}
			a.expectHeld(c.held)
		})
	}
}

func TestLongThatIsPushedDuringASaleBuysAfterIt(t *testing.T) {
	t.Parallel()
	a := newPusher(t, "tick: {interval: 24h}")
	a.playLong("long thin flat")
	a.expectMessage(a.send("long&size=0.5"), "or a later one buys once the last position is sold, unless a "+
		"cooldown or another limit blocks it. The signal waits for that sale for up to 5 minutes")
	a.playLong("well 1m")
	a.expectHeld("2")
}

func TestOlderLongBuysNeitherAfterANewerOneNorAfterAnExit(t *testing.T) {
	t.Parallel()
	for script, held := range map[string]string{
		"unsent long well long&below=90 2m":                     "0",
		"unsent long well long&below=90 2m @90 keep":            "4",
		"unsent long well long&size=0.5 2m":                     "2",
		"unanswered long long&size=0.5 well 2m":                 "4",
		"unanswered long long&below=99 well 2m flat @99 keep":   "0",
		"long 1m down long well @96.5 2m":                       "0",
		"long 1m down long @96.5 20s well 2m":                   "0",
		"long 1m @96.5 20s long 2m":                             "4",
		"long 1m down long&below=99 well @96.5 2m keep 2m keep": "0",
	} {
		t.Run(script, func(t *testing.T) {
			a, _ := playLongScript(t, "tick: {interval: 1h}", strings.Fields(script))
			a.expectHeld(held)
		})
	}
}

func TestNewerLongTakesOverARequestWithTheStricterTerms(t *testing.T) {
	t.Parallel()
	for script, want := range map[string][2]string{
		"long&stop=98&target=120 long&size=0.5":        {"2", "98 120"},
		"long&size=0.5&stop=98 long&stop=90":           {"2", "98 0"},
		"long&amount=150 long&stop=98&target=110":      {"1.49", "98 110"},
		"long&size=0.5&target=120 long&amount=50 keep": {"0.49", "0 120"},
	} {
		t.Run(script, func(t *testing.T) {
			a := newPusher(t, withApproval)
			first, later, _ := strings.Cut(script, " ")
			a.send(first)
			id := waitingID(a.Agent)
			a.playLong(later)
			request(a.Agent, a.data, command.Request{Approve: id})
			a.Tick(1)
			a.expectHeld(want[0])
			a.expectLevels(want[1])
		})
	}
}
