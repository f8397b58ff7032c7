package network_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/test/integration/network"
)

// TestSourcesOnABadNetwork first breaks one of three sources, which the other two
// outvote. Then it breaks all three while the agent holds a position. Once its prices have
// expired, the agent must sell without a fresh price and buy nothing. When the network works again,
// all three must count.
func TestSourcesOnABadNetwork(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		do   func(l *network.Link)
		// polled and streamed are errors that such a source must report at least once. "" expects none:
		// a stream whose prices grow old on the way reports no error.
		polled, streamed string
	}{
		{"every answer takes ten seconds", func(l *network.Link) {
			l.Poison("latency", network.FromServer,
				network.Attributes{"latency": 10_000})
		}, "deadline", ""},
		{"every answer trickles", func(l *network.Link) {
			l.Poison("slicer", network.FromServer, network.Attributes{"average_size": 1, "delay": 100_000})
		}, "deadline", ""},
		{"every answer ends in the middle", func(l *network.Link) {
			l.Poison("limit_data", network.FromServer,
				network.Attributes{"bytes": 40})
		}, "connect: the response was truncated", "connect: "},
		{"every connection is reset", func(l *network.Link) {
			l.Poison("reset_peer", network.ToServer, network.Attributes{"timeout": 0})
			l.Drop()
		}, "connect: ", "connect: "},
		{"nobody listens any more", (*network.Link).Down, "connect: connection refused", "connect: connection refused"},
		{"the name is gone", (*network.Link).Forget, "connect: the host's name is not resolved",
			"connect: the host's name is not resolved"},
	} {
		for _, alone := range []string{"http", "poll", "stream"} {
			t.Run(c.name+", of "+alone+" first", func(t *testing.T) {
				d := startTrader(t)
				d.await("a good start", d.well)
				begun := d.State().Tick
				c.do(d.sources[alone])
				d.await("a quorum of the other two", func() bool {
					return d.LastTick().Facts.Fresh.Quorum == 2
				})
				d.Tick(4)
				for _, tick := range d.Ticks() {
					if tick.Tick > begun && (tick.Facts.Fresh.Quorum < 2 || tick.Quarantine.Active) {
						t.Fatalf("expected that the others outvote it, found %+v, quorum %d",
							tick.Anomalies, tick.Facts.Fresh.Quorum)
					}
				}

				d.await("a flat position", d.flat)
				d.market.setCalm(true) // only the fault may end the next position
				d.await("a position", func() bool { return d.held() && !d.State().Quarantine.Active })
				since := d.State().Tick
				for _, name := range d.names {
					if name != alone {
						c.do(d.sources[name])
					}
				}
				time.Sleep(maxAge) // so that no earlier price is still fresh
				d.await("the exit", func() bool {
					return slices.Contains(d.Anomalies(since), core.OracleStale) && d.flat()
				})
				d.wantQuarantine(core.OracleStale, since)
				forced := func(tick core.Tick) bool {
					return tick.Tick > since && tick.Act != nil && tick.Act.Side == core.Sell && tick.Act.Forced &&
						tick.Exit == reason.StalePrices
				}
				if !slices.ContainsFunc(d.Ticks(), forced) {
					t.Errorf("expected a forced exit for stale prices, found %+v", d.Outcomes())
				}
				d.Tick(3)
				for i, name := range d.names {
					want := map[string]string{"http": c.polled, "poll": c.polled, "stream": c.streamed}[name]
					said := func(tick core.Tick) bool {
						return want == "" || strings.HasPrefix(tick.Obs.Quotes[i].Err, want)
					}
					if !slices.ContainsFunc(d.Ticks(), said) {
						t.Errorf("expected %q of %s, found %+v", want, name, d.LastTick().Obs.Quotes[i])
					}
				}

				for _, l := range d.sources {
					l.Heal()
				}
				d.await("all sources again", func() bool {
					return d.LastTick().Facts.Fresh.Quorum == len(d.names)
				})
				d.tradesAgain()
				d.reconcile()
			})
		}
	}
}
