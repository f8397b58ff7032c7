package proposal

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
)

func TestCandleBuysBackOnlyIfItIsRepeatedAfterASale(t *testing.T) {
	const (
		opened = 120_000
		closed = 180_000
	)
	for name, c := range map[string]struct {
		seenMS int64
		event  rules.Event
		want   bool
	}{
		"forgotten, and sold at its close": {0, rules.Event{MS: closed, Kind: rules.Won}, true},
		"unanswered, and sold at a loss":   {opened, rules.Event{MS: closed + 5, Kind: rules.Lost}, true},
		"sold before its close":            {0, rules.Event{MS: closed - 1, Kind: rules.Won}, false},
		"a new candle":                     {60_000, rules.Event{MS: closed + 5, Kind: rules.Won}, false},
		"only a quarantine":                {0, rules.Event{MS: closed + 5, Kind: rules.Quarantined}, false},
	} {
		s := &core.State{}
		s.Strategy.CandleMS = c.seenMS
		s.Journal.Events = []rules.Event{c.event}
		collector := Collector{State: s, IntervalMS: closed - opened}
		if got := collector.wouldBuyBack(candle.Candle{MS: opened}); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}
