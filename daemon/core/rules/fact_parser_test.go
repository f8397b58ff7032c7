package rules

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// reading returns a rule in Tau that fires while one fact is true.
func reading(fact string) Source {
	const spec = "i1 : sbf := in file(%q).\nofire : sbf := out file(\"fire\").\nalways ofire[t] = i1[t]."
	return Source{Tau: fmt.Sprintf(spec, fact)}
}

func TestFactsAreAcceptedOrExplained(t *testing.T) {
	const accepted = "[]"
	const counter = "i1 : sbf := in file(\"lost\").\non : bv[2] := out file(\"n\").\n" +
		"ofire : sbf := out file(\"fire\").\nalways (on[t] = {1}:bv[2]) && (ofire[t] = i1[t])."
	for _, c := range []struct {
		Source
		want string
	}{
		{Source{When: "not fresh", For: "2h"}, accepted},
		{Source{When: "not fresh", Exit: true}, accepted},
		{Source{When: "not fresh"}, "only while prices are stale, so there is no buy to block: add for"},
		{Source{When: "fresh"}, "forever"},
		{Source{When: "once(lost, since(not fresh))"}, "forever"},
		{Source{When: "timed_out and burned", For: "2h"}, accepted},
		{Source{When: "timed_out and stopped", For: "2h"}, "never fires"},
		{Source{When: "burned and lost", For: "2h"}, "never fires"},
		{Source{When: "count(burned, 1d) >= 2 and not count(won, 1d) >= 1"}, "never fires"},
		{Source{When: "fall(price, 1h) >= 10%"}, accepted},
		{Source{When: "fall(price, 1d) < 5%", For: "2h"}, accepted},
		{Source{When: "fall(price, 59m) >= 10%"}, "a fall needs two ticks in its window"},
		{Source{When: "fall(price, 1d) >= 100%"}, "never fires"},
		{Source{When: "fall(price, 1d) >= 0%"}, "forever"},
		{Source{When: "fall(price, 1d) <= -10%"}, "remove the minus sign"},
		{Source{When: "new_day or fall(price, 1d) > 5%", For: "2d"}, "forever"},
		{reading("within(lost, 48h)"), accepted},
		{reading("within(new_day, 48h)"), "forever"},
		{reading("within(fresh, 1m)"), "forever"},
		{reading("within(between('9:00', '10:00', 'Mars/Olympus'), 1h)"), "IANA name"},
		{reading("within(not fresh, 1m)"), "compute the condition in an output"},
		{reading("within(fresh', 1m)"), "compute the condition in an output"},
		{reading("within(won or lost, 1m)"), "compute the condition in an output"},
		{reading("fresh"), "you may have to negate it"},
		{reading("within(ostrat, 1m)"), "expected a fact or the name of an output, found ostrat"},
		{reading("once(stopped, since(new_day))"), "once works only in when"},
		{reading("count(lost, since(won)) >= 2"), "since works only in when"},
		{reading("not holding"), "write ' after the input"},
		{reading("price > 105"), "such as fall(price, 24h) >= 10%"},
		{reading("volatility"), "fall, between, within]"},
		{Source{Tau: counter}, "count with one output for each step"},
	} {
		c.Name = "r"
		_, refused := Compile([]Source{c.Source}, Ticking(time.Hour))
		if got := fmt.Sprint(refused); !strings.Contains(got, c.want) {
			t.Errorf("%+v: want %q, got %s", c.Source, c.want, got)
		}
	}
}

func TestWithinAFactIsTrueFromTheSameTickOn(t *testing.T) {
	checkTicks(t, reading("within("+fellInADay+", 1m)"), 1000, []pricedTick{
		{0, 100, false}, {1, 0, false}, {1000, 90, true}, {60_999, 100, true}, {61_000, 100, false},
	})
}

func TestFreshStartsAPauseOnlyAtAStaleTick(t *testing.T) {
	checkTicks(t, Source{When: "not fresh", For: "1m"}, 1000, []pricedTick{
		{0, 100, false}, {1000, 0, true}, {60_999, 100, true}, {61_000, 100, false}, {weekMS, 100, false},
	})
}

func TestWithinAnEventCountsFromTheEventEvenForANewRule(t *testing.T) {
	source := reading("within(timed_out, 1h)")
	source.Name = "r"
	var j Journal
	j.Note(Event{MS: monday, Kind: Bought})
	j.Note(Event{MS: monday + 5, Kind: Lost | TimedOut})
	j.Tick(nil, &Now{MS: monday + minuteMS})
	got := j.Tick(compiled(t, source), &Now{MS: monday + 2*minuteMS})
	want := Verdict{Name: "r", Since: monday + 5, Until: monday + 5 + hourMS, Because: "timed_out"}
	if len(got) != 1 || got[0] != want {
		t.Errorf("want %+v, got %+v", want, got)
	}
}
