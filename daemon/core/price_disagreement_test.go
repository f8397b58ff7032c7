package core_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// guardedHolder returns a world that has bought one unit at 100. Its stop is at 97, its floor at
// 95.06, and its take-profit at 110. An outage does not sell its position.
func guardedHolder(t *testing.T) *world {
	t.Helper()
	p := ownStrategy()
	p.Risk.Stops = guard.StopLimits{LossBps: 300, ProfitBps: 1000}
	p.Outage = core.OutageParams{GraceMS: 1 << 40}
	return holder(t, p)
}

// observeSources returns an observation with one source for each of the prices, where "-" is a source
// that is down. It gives the agent that many sources, and the quorum.
func (w *world) observeSources(quorum int, prices, bid string) core.Observation {
	o := w.observe("")
	o.Quotes = nil
	o.Account.Bid = fixed.MustParse(bid)
	w.params.Freshness.MinQuorum = quorum
	w.params.Freshness.MaxAgeMS = nil
	for price := range strings.FieldsSeq(prices) {
		q := guard.Quote{Published: o.MS, Received: o.MS, Err: "dead"}
		if price != "-" {
			q.Price = fixed.MustParse(price)
			q.Err = ""
		}
		o.Quotes = append(o.Quotes, q)
		w.params.Freshness.MaxAgeMS = append(w.params.Freshness.MaxAgeMS, 1000)
	}
	return o
}

// valuation is what a tick makes of a position.
type valuation struct {
	Mark  string
	Limit string // of the sell, or empty
	Fresh bool
}

func valuationOf(d core.Decision) valuation {
	v := valuation{Mark: d.Facts.Price.String(), Fresh: d.Facts.Fresh.OK}
	if d.Action != nil {
		v.Limit = d.Action.Limit.String()
	}
	return v
}

func TestTieCountsTheVenueOnce(t *testing.T) {
	for _, c := range []struct {
		name, sources, bid  string
		venueIsSource, pool bool
		want                bool
	}{
		{name: "one source against the venue", sources: "100", bid: "80", want: true},
		{name: "the same where the venue is a source", sources: "80 100", bid: "80", venueIsSource: true, want: true},
		{name: "the same where that source is down", sources: "- 100", bid: "80", venueIsSource: true, want: true},
		{name: "two sources against the venue", sources: "100 100", bid: "80"},
		{name: "the same where the venue is a source", sources: "80 100 100", bid: "80", venueIsSource: true},
		{name: "two against the venue and another", sources: "80 100 100", bid: "80", want: true},
		{name: "the same as four sources", sources: "80 80 100 100", bid: "80", venueIsSource: true, want: true},
		{name: "three against two", sources: "80 100 100 100", bid: "80"},
		{name: "a source that would accept the bid agrees", sources: "90 100", bid: "76.5", want: true},
		{name: "a source that would not contradicts", sources: "90 100", bid: "76.49"},
		{name: "no source responds", sources: "- -", bid: "80", want: true},
		{name: "the bid is at the floor", sources: "100", bid: "95.06"},
		{name: "the bid is just below it", sources: "100", bid: "95.05", want: true},
		{name: "the venue has no bid", sources: "100", bid: "0"},
		{name: "a pool", sources: "-", bid: "80", pool: true},
	} {
		w := guardedHolder(t)
		w.params.VenueIsSource = c.venueIsSource
		w.params.Pool = c.pool
		o := w.observeSources(1, c.sources, c.bid)
		if got := w.state.Tied(&w.params, o.Reading(), o.Reading().Consensus(&w.params).ExitPrice()); got != c.want {
			t.Errorf("%s: expected a tie: %t, found %t", c.name, c.want, got)
		}
	}
}

func TestTieIsBrokenByTime(t *testing.T) {
	const minute = core.TieLimitMS
	for _, c := range []struct {
		name, sources, bid string
		quorum             int
		tieMS              int64
		flatten            bool
		want               valuation
	}{
		{"a stuck source, at first", "80 100", "80", 2, minute - 1, false, valuation{Mark: "100"}},
		{"a stuck source, after a minute", "80 100", "80", 2, minute, false, valuation{Mark: "80", Limit: "78.4"}},
		{"the only source is stuck", "100", "80", 1, minute, false, valuation{Mark: "80", Limit: "78.4"}},
		{"the other source is down", "80 -", "80", 2, minute, false, valuation{Mark: "80", Limit: "78.4"}},
		{"a dip that two sources contradict", "100 100", "80", 2, minute, false, valuation{Mark: "100", Fresh: true}},
		{"a high source takes no profit", "120", "100", 1, 1, false, valuation{Mark: "100", Fresh: true}},
		{"and is no quorum after a minute", "120", "100", 1, minute, false, valuation{Mark: "100"}},
		{"a flatten waits for a high source", "100 120", "100", 2, 1, true, valuation{Mark: "100", Limit: "102"}},
		{"but only for a minute", "100 120", "100", 2, minute, true, valuation{Mark: "100", Limit: "99.9"}},
	} {
		w := guardedHolder(t)
		o := w.observeSources(c.quorum, c.sources, c.bid)
		o.TieMS = c.tieMS
		o.Flatten = c.flatten
		if diff := cmp.Diff(c.want, valuationOf(w.tick(o))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestVenueOverrulesASingleSourceThatFallsAlone(t *testing.T) {
	for _, c := range []struct {
		name, sources, bid string
		pool, flatten      bool
		want               valuation
	}{
		{name: "the source is false", sources: "80", bid: "99", want: valuation{Mark: "99"}},
		{name: "it is at the stop", sources: "97", bid: "99", want: valuation{Mark: "99"}},
		{name: "it is above the stop", sources: "97.01", bid: "99", want: valuation{Mark: "97.01", Fresh: true}},
		{name: "it leads a little", sources: "96.9", bid: "97.3", want: valuation{"96.9", "95.06", true}},
		{name: "the venue is at the stop", sources: "96", bid: "97", want: valuation{"96", "95.06", true}},
		{name: "the venue has no bid", sources: "80", bid: "0", want: valuation{"80", "78.4", true}},
		{name: "two sources fall", sources: "80 80", bid: "99", want: valuation{"80", "78.4", true}},
		{name: "a pool sets the limit", sources: "80", bid: "99", pool: true, want: valuation{"80", "97.02", true}},
		{
			name:    "a flatten sells even if the venue's ticker is the false one",
			sources: "80", bid: "99", flatten: true,
			want: valuation{Mark: "99", Limit: "79.92"},
		},
	} {
		w := guardedHolder(t)
		w.params.Pool = c.pool
		o := w.observeSources(1, c.sources, c.bid)
		o.Flatten = c.flatten
		if diff := cmp.Diff(c.want, valuationOf(w.tick(o))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

// Each row is judged under the default settings first, and must end alike under the stricter ones.
func TestStricterSettingsForBuysTakeNoExitAway(t *testing.T) {
	stricter := map[string]func(*guard.FreshnessLimits){
		"the defaults": func(*guard.FreshnessLimits) {},
		"minQuorum":    func(l *guard.FreshnessLimits) { l.MinQuorum = 3 },
		"toleranceBps": func(l *guard.FreshnessLimits) { l.ToleranceBps = 1 },
		"maxSkew":      func(l *guard.FreshnessLimits) { l.MaxSkewMS = 5000 },
	}
	for _, c := range []struct {
		name, sources, bid, mark string
		exit                     reason.Code
	}{
		{"a gap while one source is stuck", "79.9 80 100", "80", "80", reason.StopLoss},
		{"a gap while one source is down", "74.9 75.1 -", "75", "75", reason.StopLoss},
		{"a dip while one source is down", "99.9 100.1 -", "88", "100", ""},
		{"a take-profit while one source is down", "110.9 111.1 -", "111", "111", reason.TakeProfit},
		{"a rise while one source is down", "104.9 105.1 -", "105", "105", ""},
	} {
		for setting, tighten := range stricter {
			w := guardedHolder(t)
			o := w.observeSources(2, c.sources, c.bid)
			for i := range o.Quotes {
				o.Quotes[i].Asked = o.MS
				o.Quotes[i].Server = o.MS + 8000
			}
			tighten(&w.params.Freshness)
			w.tick(o)
			if got := w.state.LastPrice.String(); got != c.mark || w.state.Exit != c.exit {
				t.Errorf("%s, with %s: expected the price %s and the exit %q, found %s and %q",
					c.name, setting, c.mark, c.exit, got, w.state.Exit)
			}
		}
	}
}
