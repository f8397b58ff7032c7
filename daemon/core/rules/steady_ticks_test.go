package rules

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestSteadyUntilEndsWhenAVerdictCouldChange(t *testing.T) {
	t.Parallel()
	const hour = 60 * minuteMS
	const noon = 10*dayMS + 12*hour
	percent := func(n int64) Level { return Level{Value: fixed.Value(n) * fixed.One / 100, Known: true} }
	for name, c := range map[string]struct {
		rule Source
		want int64
	}{
		"the end of the day":     {Source{When: "won", For: "3h"}, noon + 12*hour},
		"the end of a pause":     {Source{When: "lost", For: "3h"}, noon + 2*hour},
		"a loss leaves a window": {Source{When: "count(lost, 5h) >= 1"}, noon + 4*hour},
		"a time of day":          {Source{When: "between('13:00', '14:00')"}, noon + hour},
		"a bound out of reach":   {Source{When: "day_loss >= 5%"}, noon + 12*hour},
		"a bound within reach":   {Source{When: "day_loss >= 2%"}, noon},
		"a rule on the price":    {Source{When: "fall(price, 1h) >= 5%"}, noon},
	} {
		c.rule.Name = "rule"
		all := compiled(t, c.rule)
		var j Journal
		j.Tick(all, &Now{MS: noon - 2*hour})
		j.Note(Event{MS: noon - hour, Kind: Bought})
		j.Note(Event{MS: noon - hour, Kind: Lost})
		high := Now{MS: noon, Price: fixed.One, DayLoss: percent(1)}
		low := Now{MS: noon, Price: fixed.One, DayLoss: percent(3)}
		if got := j.SteadyUntil(all, &low, &high); got != noon {
			t.Errorf("%s: expected no steady tick before the events are seen, found %d ms", name, got-noon)
		}
		j.Tick(all, &high)
		if got := j.SteadyUntil(all, &low, &high); got != c.want {
			t.Errorf("%s: expected %d ms after noon, found %d", name, c.want-noon, got-noon)
		}
	}
}
