package spot_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

func TestDoDeniesWhatCannotBeSubmitted(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*venue.Order)
		want   string
	}{
		"a burn":              {func(o *venue.Order) { o.Side = core.Burn }, "the exchange cannot burn"},
		"a side that is none": {func(o *venue.Order) { o.Side = "short" }, `expected buy or sell, found "short"`},
		"an id that is too short": {func(o *venue.Order) { o.ID = "abc" },
			`expected a client order ID of 32 hex digits, found "abc"`},
		"an id of other characters": {func(o *venue.Order) { o.ID = strings.Repeat("G", 32) },
			"expected a client order ID of 32 hex digits"},
		"less than the smallest": {func(o *venue.Order) { o.Qty = val("0.000000009") },
			"expected a quantity of at least 0.0001, found 0.000000009"},
		"a buy with a trigger": {func(o *venue.Order) { o.Trigger = 1 }, "expected a trigger only on a sell"},
		"a trigger below a tick": {func(o *venue.Order) {
			o.Side = core.Sell
			o.Trigger = val("0.009")
		}, "expected a trigger of at least 0.01"},
		"less than nothing": {func(o *venue.Order) { o.Qty = -1 }, "expected a quantity of at least"},
		"a buy for nothing": {func(o *venue.Order) { o.Limit = val("0.009") },
			"expected a limit of at least 0.01, found 0.009"},
		"a sell beyond all": {func(o *venue.Order) {
			o.Side = core.Sell
			o.Limit = fixed.Max
		}, "expected a limit of at least"},
		"less than the least order": {func(o *venue.Order) { o.Qty = val("0.0019") },
			"expected a larger buy, found 0.0019: below the exchange's minimum order size of 0.002"},
		"less than the least cost": {func(o *venue.Order) {
			o.Qty = val("0.0024")
			o.Limit = val("2000")
		},
			"expected a larger buy, found 0.0024: below the exchange's minimum order value of 5"},
		"what expires too soon": {func(o *venue.Order) { o.Expires -= 4001 },
			"it expires in 999ms, but the exchange needs a deadline at least 1s"},
		"what has expired long since": {func(o *venue.Order) { o.Expires = 1 }, "it expires in -"},
	} {
		t.Run(name, func(t *testing.T) {
			x := newExchange(t)
			o := x.buy()
			test.change(&o)
			if got := x.do(o, core.Rejected); !got.NotSent || !strings.Contains(got.Reason, test.want) {
				t.Errorf("want it not sent for %q, got %+v", test.want, got)
			}
			x.called("")
		})
	}
}

func TestDoRoundsTowardsSafety(t *testing.T) {
	for _, c := range []struct {
		side                      core.Side
		qty, limit, trigger, want string
	}{
		{core.Buy, "0.100099999", "2010.009999999", "0", "0.1 2010 0"},
		{core.Buy, "0.0025", "2000", "0", "0.0025 2000 0"},
		{core.Buy, "500", "0.01", "0", "500 0.01 0"},
		{core.Sell, "0.100099999", "1990.000000001", "0", "0.1 1990.01 0"},
		{core.Sell, "0.5001", "1990", "0", "0.5 1990 0"},     // the largest quantity
		{core.Sell, "0.5", "2400", "0", "0.4999 2400 0"},     // the largest value
		{core.Sell, "0.1", "0", "0", "0.1 400 0"},            // the price band
		{core.Sell, "0.003", "1000", "0", "0.003 1666.67 0"}, // the minimum value
		{core.Sell, "0.0001", "1000", "0", "0.0001 1000 0"},  // too small at any limit
		{core.Sell, "0.1", "1800.001", "1900.019", "0.1 1800.01 1900.01"},
		{core.Sell, "0.1", "1900.001", "1900.009", "0.1 1900.01 1900.01"},
		{core.Sell, "0.1", "1900", "1900.009", "0.1 1900 1900"},
		{core.Sell, "0.1", "0", "0.01", "0.1 0.01 0.01"}, // no limit is raised above the trigger
	} {
		x := newExchange(t)
		x.market.MaxQty = val("0.5")
		x.market.MaxNotional = val("1200")
		x.market.Floor = val("400")
		x.venue.Do(t.Context(), x.order(c.side, c.qty, c.limit, c.trigger))
		x.equal(fmt.Sprint(c), c.want, fmt.Sprint(x.terms.Qty, x.terms.Limit, x.terms.Trigger))
	}
}

func TestDoSetsTheDeadlineOnTheExchangesClock(t *testing.T) {
	for life, want := range map[time.Duration]time.Duration{time.Second: time.Second, time.Hour: time.Minute} {
		x := newExchange(t)
		x.skew = time.Hour
		o := x.buy()
		o.Expires = x.wall().Add(life).UnixMilli()
		x.do(o, core.Pending)
		x.equal("life", want, x.terms.Deadline.Sub(x.ServerTime()))
	}
}

func TestDoSubmitsAnIDOnce(t *testing.T) {
	x := newExchange(t)
	first := x.buy()
	x.do(first, core.Pending)
	for range 63 {
		x.do(x.buy(), core.Pending)
	}
	x.calls = nil
	x.do(first, core.Pending)
	x.called("Find")
}

func TestSellIsDustOnlyByFreshMinimums(t *testing.T) {
	same := func(*exchange) {}
	for name, c := range map[string]struct {
		qty    string
		change func(*exchange)
		want   core.Result
	}{
		"at the minimum value":  {"0.0025", same, core.Rejected},
		"below it once rounded": {"0.00249", same, core.Dust},
		"at the minimum size":   {"0.01", func(x *exchange) { x.market.Lot.MinQty = val("0.01") }, core.Rejected},
		"below it":              {"0.0099", func(x *exchange) { x.market.Lot.MinQty = val("0.01") }, core.Dust},
		"below a step":          {"0.00009", func(x *exchange) { clear(x.fails) }, core.Dust},
		"an undocumented error": {"0.001", func(x *exchange) { x.fail("Place", spot.Undocumented) }, core.Dust},
		"a timeout":             {"0.001", func(x *exchange) { x.fail("Place", spot.Unknown) }, core.Ambiguous},
		"old minimums":          {"0.001", func(x *exchange) { x.fail("AfterRejection", spot.Unknown) }, core.Rejected},
		"a delisted market":     {"0.001", func(x *exchange) { x.market.Status = core.Delisted }, core.Rejected},
		"a replay":              {"0.001", func(x *exchange) { x.fails["Place"].Replay = true }, core.Rejected},
	} {
		t.Run(name, func(t *testing.T) {
			x := newExchange(t)
			x.fail("Place", spot.Rejected)
			c.change(x)
			x.do(x.order(core.Sell, c.qty, "1990", "0"), c.want)
		})
	}
}

func TestFailureDecidesTheResult(t *testing.T) {
	for kind, want := range map[spot.Kind]venue.OrderStatus{
		spot.Unknown:      {Result: core.Ambiguous, Reason: "no"},
		spot.Undocumented: {Result: core.Ambiguous, Reason: "no"},
		spot.Gone:         {Result: core.Ambiguous, Reason: "no"},
		spot.Unsent:       {Result: core.Rejected, Reason: "not sent: no", NotSent: true, Transient: true},
		spot.TryLater:     {Result: core.Rejected, Reason: "no", Transient: true},
		spot.Rejected:     {Result: core.Rejected, Reason: "no"},
		spot.NoFunds:      {Result: core.Rejected, Reason: "no"},
	} {
		x := newExchange(t)
		x.fail("Place", kind)
		x.equal(fmt.Sprint("kind ", kind), want, x.venue.Do(t.Context(), x.sell()))
	}
}

func TestRejectionIsTransientUnderOtherRules(t *testing.T) {
	for name, c := range map[string]struct {
		before string
		change func(*spot.Market)
	}{
		"another minimum": {"", func(m *spot.Market) { m.Lot.MinQty = val("0.02") }},
		"another tick":    {"", func(m *spot.Market) { m.Tick = val("0.1") }},
		"another mode":    {"", func(m *spot.Market) { m.SelfTradeSell = "none" }},
		"it has closed":   {"", func(m *spot.Market) { m.Status = "halt" }},
		"it has reopened": {"halt", func(m *spot.Market) { m.Status = "" }},
	} {
		x := newExchange(t)
		x.market.Status = c.before
		x.newRules = c.change
		x.fail("Place", spot.Rejected)
		x.equal(name, true, x.do(x.sell(), core.Rejected).Transient)
	}
}

func TestStopIsRejectedForGoodOnlyAfterTenSeconds(t *testing.T) {
	x := newExchange(t)
	for i, c := range []struct {
		after     time.Duration
		kind      spot.Kind
		transient bool
	}{
		{0, spot.NoFunds, true}, {9999 * ms, spot.Rejected, true}, {ms, spot.NoFunds, false},
		{0, spot.TryLater, true}, {time.Hour, spot.NoFunds, true}, {0, spot.WouldTrigger, false},
		{0, spot.NoFunds, true},
	} {
		x.age += c.after
		x.fail("Place", c.kind)
		got := x.do(x.stop(), core.Rejected)
		x.equal(fmt.Sprint("try ", i), c.transient, got.Transient)
		x.equal("would trigger", c.kind == spot.WouldTrigger, got.WouldTrigger)
	}
	clear(x.fails)
	x.cancel(x.rest(), core.Cancelled)
	x.age += time.Hour
	x.fail("Place", spot.NoFunds)
	x.equal("after a stop that was accepted", true, x.do(x.stop(), core.Rejected).Transient)
}

func TestSellThatLacksItsCoinsAfterACancelIsUnfilled(t *testing.T) {
	x := newExchange(t)
	x.cancel(x.rest(), core.Cancelled)
	x.age += 29_999 * ms
	x.fail("Place", spot.Rejected)
	x.do(x.sell(), core.Rejected)
	x.fail("Place", spot.NoFunds)
	x.equal("transient", true, x.do(x.sell(), core.Cancelled).Transient)
	x.do(x.buy(), core.Rejected)
	x.do(x.stop(), core.Rejected)
	x.age += ms
	x.do(x.sell(), core.Rejected)
}

func TestStopsTenSecondsBeginOnceItsCoinsShouldBeFree(t *testing.T) {
	x := newExchange(t)
	x.cancel(x.rest(), core.Cancelled)
	x.fail("Place", spot.NoFunds)
	var got []bool
	for _, x.age = range []time.Duration{0, 29_999 * ms, 30_000 * ms, 39_999 * ms, 40_000 * ms} {
		got = append(got, x.do(x.stop(), core.Rejected).Transient)
	}
	x.equal("transient", []bool{true, true, true, true, false}, got)
}

func TestSellThatMissesNamesThePriceBand(t *testing.T) {
	for _, c := range []struct {
		side            core.Side
		limit, executed string
		want            bool
	}{
		{core.Sell, "1799", "0", true}, {core.Sell, "1799", "0.05", true}, {core.Sell, "1799", "0.1", false},
		{core.Sell, "1800", "0", false}, {core.Buy, "1799", "0", false},
	} {
		x := newExchange(t)
		x.market.Floor = val("1800")
		x.show(spot.Closed, c.executed)
		got := x.venue.Do(t.Context(), x.order(c.side, "0.1", c.limit, "0"))
		x.equal(fmt.Sprint(c), c.want, strings.Contains(got.Reason, "no limit below 1800"))
	}
}

func TestDoReadsTheRulesForItsSide(t *testing.T) {
	x := newExchange(t)
	x.do(x.buy(), core.Pending)
	x.equal("a buy", spot.BeforeBuy, x.refreshReason)
	x.do(x.sell(), core.Pending)
	x.equal("a sell", spot.BeforeSell, x.refreshReason)
	x.fail("Refresh", spot.Unknown)
	x.equal("without rules", true, x.do(x.sell(), core.Rejected).Transient)
}

func TestLostStopDoesNotCountAsRejected(t *testing.T) {
	x := newExchange(t)
	x.fail("Place", spot.Unknown)
	x.do(x.stop(), core.Ambiguous)
	x.age += time.Minute
	x.fail("Place", spot.NoFunds)
	x.equal("transient", true, x.do(x.stop(), core.Rejected).Transient)
}

func TestDailyLimitOfTheKeyCountsTheListedBuys(t *testing.T) {
	for name, c := range map[string]struct {
		listed spot.OrderReport
		want   core.Result
	}{
		"room":            {spot.OrderReport{ID: "a", Side: core.Buy, Cost: "299"}, core.Pending},
		"none":            {spot.OrderReport{ID: "a", Side: core.Buy, Cost: "300"}, core.Rejected},
		"an unknown side": {spot.OrderReport{ID: "a", Cost: "300"}, core.Rejected},
		"an unknown cost": {spot.OrderReport{ID: "a", Side: core.Buy}, core.Rejected},
		"a sell":          {spot.OrderReport{ID: "a", Side: core.Sell, Cost: "300"}, core.Pending},
		"a manual buy":    {spot.OrderReport{Side: core.Buy, Cost: "300"}, core.Pending},
	} {
		t.Run(name, func(t *testing.T) {
			x := newExchange(t)
			dir := credential.Dir(t.TempDir())
			x.equal("write", nil, errors.Join(
				os.WriteFile(string(dir.File(credential.AllowedMarkets)), []byte("ETH/USD"), 0o600),
				os.WriteFile(string(dir.File(credential.MaxDailyBuys)), []byte("500 USD"), 0o600)))
			account := config.ExchangeVenue{
				Market: "ETH/USD", KeyFile: dir.File(credential.APIKey), BuysFile: filepath.Join(t.TempDir(), "buys"),
			}
			x.budget = account.SpendLimit()
			x.restart()
			x.list = []spot.OrderReport{c.listed}
			tooLate := x.buy()
			tooLate.Expires = x.wall().Add(999 * ms).UnixMilli()
			x.equal("a buy that is never sent counts for nothing", true, x.do(tooLate, core.Rejected).Transient)
			x.do(x.buy(), c.want)
			x.do(x.sell(), core.Pending)
		})
	}
}

func TestMinimumValueAppliesToTheRoundedQuantity(t *testing.T) {
	x := newExchange(t)
	x.market.Lot.MinNotional = val("5.1")
	x.fail("Place", spot.Rejected)
	x.do(x.order(core.Sell, "0.00259", "1990", "0"), core.Dust)
}

func TestUndocumentedErrorIsNeverTransient(t *testing.T) {
	x := newExchange(t)
	x.market.Status = "halt"
	x.fail("Place", spot.Undocumented)
	x.equal("transient", false, x.do(x.sell(), core.Ambiguous).Transient)
}
