package core_test

import (
	"slices"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// The stop is at 97, and the target at 105.
func TestOneReadingBeginsAnExitOnlyWithTwoWitnesses(t *testing.T) {
	for _, c := range []struct {
		name          string
		sources       []string
		bid           string
		pool          bool
		atOnce, later bool
	}{
		{name: "all fall", sources: []string{"96", "96", "96"}, bid: "96", atOnce: true, later: true},
		{
			name:    "a majority and the venue fall",
			sources: []string{"94", "96", "100"},
			bid:     "94",
			atOnce:  true,
			later:   true,
		},
		{name: "all reach the target", sources: []string{"106", "106", "106"}, bid: "106", atOnce: true, later: true},
		{name: "only the venue falls", sources: []string{"96", "100", "100"}, bid: "96", later: true},
		{
			name:    "a minority and the venue fall",
			sources: []string{"96", "96", "100", "100", "100"},
			bid:     "96",
			later:   true,
		},
		{name: "only the market falls", sources: []string{"96", "96", "96"}, bid: "100", later: true},
		{name: "there is no bid", sources: []string{"96", "96", "96"}, bid: "0", later: true},
		{name: "there is no market", sources: []string{"0", "0", "0"}, bid: "96", later: true},
		{name: "the only source may be the venue", sources: []string{"96"}, bid: "96", later: true},
		{name: "the venue pulls down the median of two", sources: []string{"96.8", "97.1"}, bid: "96.8", later: true},
		{name: "the bid is below the floor", sources: []string{"96", "96", "96"}, bid: "13", later: true},
		{name: "the venue is a pool", sources: []string{"96", "96", "96"}, bid: "96", pool: true, later: true},
		{
			name:    "the market is at the target, the venue at the stop",
			sources: []string{"106", "106", "106"},
			bid:     "96",
			later:   true,
		},
		{name: "nothing falls", sources: []string{"100", "100", "100"}, bid: "100"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := ownStrategy()
			p.Risk.Stops.LossBps = 300
			p.Risk.Stops.ProfitBps = 500
			p.Pool = c.pool
			w := holder(t, p)
			p.Freshness.MinQuorum = len(c.sources)/2 + 1
			p.Freshness.MaxAgeMS = slices.Repeat([]int64{5000}, len(c.sources))
			r := core.Reading{MS: w.observe("100").MS, Bid: fixed.MustParse(c.bid)}
			for _, price := range c.sources {
				r.Quotes = append(r.Quotes, guard.Quote{Price: fixed.MustParse(price), Published: r.MS, Received: r.MS})
			}
			o := core.StepObservation{First: r, Reading: r, Lease: core.LeaseHeld}
			_, atOnce := core.Execute(&p, w.state, &o)
			o.Reading.MS += core.ConfirmMS
			_, later := core.Execute(&p, w.state, &o)
			if atOnce.Began != c.atOnce || later.Began != c.later {
				t.Errorf("want an exit at once: %t, and after 1 s: %t; got %t and %t",
					c.atOnce, c.later, atOnce.Began, later.Began)
			}
		})
	}
}
