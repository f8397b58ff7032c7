package core_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// TestMoveLimit runs prices, one a tick, through a limit of 500 bps a tick.
func TestMoveLimit(t *testing.T) {
	for _, c := range []struct {
		name    string
		limit   int64
		prices  string // "-" is a tick without a quorum
		blocked string
	}{
		{"a market that walks", 500, "100 104 100 97", "0000"},
		{"exactly the limit, up and down", 500, "100 105 99.75", "000"},
		{"a jump blocks only its own tick", 500, "100 110 110 112", "0100"},
		{"a crash too", 500, "100 60 61", "010"},
		{"a spike blocks when it comes and when it goes", 500, "100 110 100 100", "0110"},
		{"a move is a tick's, not a sum", 500, "100 110 121 133.1 134", "01110"},
		{"after ticks without a quorum, the last median counts", 500, "100 - - 110 111", "00010"},
		{"without a limit nothing is blocked", 0, "100 1 100", "000"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := ownStrategy()
			p.MaxMoveBps = c.limit
			w := newWorld(t, p)
			for i, price := range strings.Fields(c.prices) {
				d := w.tick(w.observe(strings.TrimPrefix(price, "-")))
				blocked := codes(d.Facts.Warnings) == "PriceMove " && d.Facts.Risk.NoEntry == reason.Warning
				if blocked != (c.blocked[i] == '1') || !d.Healthy {
					t.Fatalf("tick %d: expected blocked=%c and no anomaly, found %v and %v",
						i+1, c.blocked[i], d.Facts.Warnings, d.Anomalies)
				}
			}
		})
	}
}

func TestMoveBeyondTheLimitNeitherSellsNorHidesAStop(t *testing.T) {
	p := ownStrategy()
	p.MaxMoveBps = 500
	p.Risk.Stops.LossBps = 1000
	w := holder(t, p)
	if tick := w.long("93"); tick.Act != nil || !tick.Healthy {
		t.Fatalf("expected the position to be kept: %s", explain.Tick(&tick))
	}
	d := w.tick(w.observe("60"))
	wantAction(t, d, core.Sell, true, reason.StopLoss)
	if want := fixed.MustParse("58.8"); d.Action.Limit != want {
		t.Fatalf("expected limit %s, found %s", want, d.Action.Limit)
	}
}

// TestClockSkewGate has three sources and a venue. Each may state its clock. The limit is 2 s.
func TestClockSkewGate(t *testing.T) {
	const none = int64(-1 << 40)
	for _, c := range []struct {
		name           string
		limit          int64
		source0, venue int64 // ahead of us, in ms
		rest           int64
		want           string // warnings of the tick
		wantFresh      bool
	}{
		{"nobody states a clock", 2000, none, none, none, "", true},
		{"all agree", 2000, 500, -500, 1500, "", true},
		{"one source of three does not: it is out of the quorum, which the rest still is", 2000, 9000, 0, 0, "", true},
		{"no source does: our clock is wrong, and no price of theirs is fresh", 2000, 9000, none, 9000,
			"ClockSkew ", false},
		{"the venue's does not", 2000, 0, 9000, 0, "ClockSkew ", true},
		{"the venue's is behind", 2000, 0, -9000, 0, "ClockSkew ", true},
		{"without a limit nothing is asked", 0, 9000, 9000, 9000, "", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := testParams()
			p.Freshness.MaxSkewMS = c.limit
			w := newWorld(t, p)
			w.tick(w.observe("100"))
			o := w.observe("100")
			for i := range o.Quotes {
				ahead := c.rest
				if i == 0 {
					ahead = c.source0
				}
				if ahead != none {
					o.Quotes[i].Server = o.MS + ahead
					o.Quotes[i].Asked = o.MS
				}
			}
			if c.venue != none {
				o.Account.Server = o.MS + c.venue
				o.Account.Asked = o.MS
				o.Account.Received = o.MS
			}
			d := w.tick(o)
			if codes(d.Facts.Warnings) != c.want || d.Facts.Fresh.OK != c.wantFresh {
				t.Fatalf("expected %q and fresh=%t, found %v and %+v",
					c.want, c.wantFresh, d.Facts.Warnings, d.Facts.Fresh)
			}
			if q := w.state.Quarantine; q.Active {
				t.Fatalf("expected no quarantine, found %+v", q)
			}
		})
	}
}
