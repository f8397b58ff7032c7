package preflight_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
)

var val = fixed.MustParse

// scene is an agent and its venue. Any call other than those below panics.
type scene struct {
	venue.Venue
	preflight.Agent
	account core.Account
	facts   venue.Facts
	readErr error
}

func (s *scene) TryExitReads(context.Context, venue.Order) error  { return s.readErr }
func (s *scene) Account(context.Context) core.Account             { return s.account }
func (s *scene) Inspect(context.Context, venue.Order) venue.Facts { return s.facts }

// newScene passes every check: it buys 0.1 at 2000 with a capital of 1000.
func newScene() *scene {
	const now = 1_800_000_000_000
	return &scene{
		Agent: preflight.Agent{
			Params: &core.Params{
				Capital:   val("1000"),
				TradeQty:  val("0.1"),
				Costs:     guard.Costs{FeeBpsBuy: 80, FeeBpsSell: 80},
				Freshness: guard.FreshnessLimits{MinQuorum: 1, MaxAgeMS: []int64{1000}},
			},
			State:  &core.State{},
			MS:     now,
			Quotes: []guard.Quote{{Source: "feed", Price: val("2000"), Published: now, Received: now}},
		},
		account: core.Account{
			Quote:    val("1000"),
			Lot:      core.Lot{MinQty: val("0.002"), MinNotional: val("5")},
			Server:   now,
			Asked:    now,
			Received: now,
		},
		facts: venue.Facts{
			Rights:      []venue.Right{{Name: "Cancel", Granted: venue.Known(true)}},
			MayWithdraw: venue.Known(false),
			Market:      venue.Known(venue.MarketStatus{Open: true, Status: "online"}),
			Fee:         venue.Known(venue.Fee{Buy: val("0.008"), Sell: val("0.008")}),
			OpenOrders:  venue.Known([]venue.OpenOrder(nil)),
			Rejection:   venue.Known(""),
		},
	}
}

// hold gives the agent 0.45 coins with a stop order, and 100 in cash.
func (s *scene) hold() {
	s.Params.TradeQty = val("0.45")
	s.account.Quote = val("100")
	s.account.Held = val("0.45")
	s.State.Capital = val("1000")
	s.State.Cash = val("100")
	s.State.Position.Qty = val("0.45")
	s.State.Open = &core.Intent{ID: "ours"}
	s.facts.OpenOrders.Value = []venue.OpenOrder{{ID: "ours", Stop: true}}
}

// share makes a buy half of the equity, and sets the balance.
func (s *scene) share(balance string) {
	s.Params.TradeShareBps = 5000
	s.Params.Risk.MaxPositionQty = val("10")
	s.account.Quote = val(balance)
}

// limit sets the loss limits, and a quantity step that is worth 0.2.
func (s *scene) limit(perDay, total string) {
	s.Params.Budget = core.Amounts{PerDay: val(perDay), Total: val(total)}
	s.account.Lot.Step = val("0.0001")
}

func TestEachFindingHasItsVerdictAndRemedy(t *testing.T) {
	const (
		pass    = preflight.Pass
		unknown = preflight.Unknown
		warn    = preflight.Warn
		fail    = preflight.Fail
	)
	for name, c := range map[string]struct {
		change  func(*scene)
		check   string
		verdict preflight.Verdict
		text    string
	}{
		"all is well":    {func(*scene) {}, "test order", pass, "a buy of 0.1"},
		"no price":       {func(s *scene) { s.Quotes[0].Err = "connect" }, "prices", fail, "spec.oracle"},
		"a bad key":      {func(s *scene) { s.account.Err = "EAPI:Invalid key" }, "account", fail, "Invalid key"},
		"9 s behind":     {func(s *scene) { s.account.Server += 9000 }, "clock", warn, "behind"},
		"a minute ahead": {func(s *scene) { s.account.Server -= 60_000 }, "clock", fail, "NTP"},
		"no clock":       {func(s *scene) { s.account.Server = 0 }, "clock", unknown, "NTP"},
		"too few coins": {func(s *scene) { s.Params.TradeQty = val("0.001") }, "order size", fail,
			"quantity of 0.002"},
		"too cheap": {func(s *scene) { s.Params.TradeQty = val("0.002") }, "order size", fail,
			"raise spec.economics.tradeQuantity"},
		"barely enough": {func(s *scene) { s.Params.TradeQty = val("0.0026") }, "order size", warn,
			"could not be sold"},
		"a cut buy": {func(s *scene) { s.limit("30", "150") }, "test order", pass, "a buy of 0.0147 "},
		"a small daily amount": {func(s *scene) { s.limit("5.04", "150") }, "order size", fail,
			"raise spec.risk.maxLossPerDay to at least 5.25"},
		"a small total": {func(s *scene) { s.limit("30", "5.04") }, "order size", fail,
			"raise spec.risk.maxTotalLoss to at least 5.25"},
		"both small": {func(s *scene) { s.limit("1", "2") }, "order size", fail,
			"raise spec.risk.maxLossPerDay and spec.risk.maxTotalLoss to at least 5.25"},
		"the amount that was named": {func(s *scene) { s.limit("5.25", "150") }, "order size", warn,
			"raise spec.risk.maxLossPerDay"},
		"a small amount with a stop": {func(s *scene) {
			s.limit("1", "150")
			s.Params.Risk.Stops.LossBps = 300
		}, "order size", pass, "cut it from 0.1"},
		"a small entry and a small amount": {func(s *scene) {
			s.limit("1", "150")
			s.Params.TradeQty = val("0.002")
		}, "order size", fail, "raise spec.economics.tradeQuantity"},
		"both amounts are used up": {func(s *scene) {
			s.limit("30", "150")
			s.State.Capital = val("1000")
			s.State.Cash = val("850")
			s.State.RealizedPnL = val("-150")
			s.State.Losses.Book(val("-30"))
		}, "order size", pass, "0.0147 ("},
		"above capital":             {func(s *scene) { s.Params.TradeQty = val("1") }, "order size", fail, "capital"},
		"half deposited":            {func(s *scene) { s.account.Quote = val("500") }, "balance", warn, "deposit 500"},
		"almost empty":              {func(s *scene) { s.account.Quote = val("50") }, "balance", warn, "deposit 950"},
		"a share of nothing":        {func(s *scene) { s.share("0") }, "balance", warn, "does not pay"},
		"a share below the minimum": {func(s *scene) { s.share("4") }, "test order", pass, "would accept"},
		"a share of what is left":   {func(s *scene) { s.share("50.4") }, "test order", pass, "0.025 "},
		"a share too small for a stop": {func(s *scene) {
			s.share("5.1")
			s.Params.StopStepBps = 100
			s.Params.Risk.Stops.LossBps = 500
			s.Params.Risk.MaxDrawdownBps = 2000
		}, "balance", warn, "does not pay"},
		"rejected without cash": {func(s *scene) {
			s.account.Quote = 0
			s.facts.Rejection.Value = "no funds"
		}, "test order", unknown, "no funds"},
		"after a loss": {func(s *scene) {
			s.State.Capital = val("1000")
			s.State.Cash = val("900")
			s.account.Quote = val("900")
		}, "balance", pass, "900"},
		"holding":        {(*scene).hold, "balance", pass, "100"},
		"our own stop":   {(*scene).hold, "open orders", pass, "nobody else"},
		"coins are gone": {func(s *scene) { s.hold(); s.account.Held = 0 }, "balance", warn, "position of 0.45"},
		"can't cancel": {func(s *scene) { s.facts.Rights[0].Granted.Value = false }, "permissions", fail,
			"lacks Cancel"},
		"rights untold": {func(s *scene) { s.facts.Rights[0].Granted.Known = false }, "permissions",
			unknown, "has Cancel"},
		"no rights named": {func(s *scene) { s.facts.Rights = nil }, "permissions", unknown, "cancel orders"},
		"may withdraw":    {func(s *scene) { s.facts.MayWithdraw.Value = true }, "withdrawals", warn, "remove"},
		"market closed": {func(s *scene) { s.facts.Market.Value = venue.MarketStatus{Status: "cancel_only"} }, "market",
			fail, "cancel_only"},
		"delisted":        {func(s *scene) { s.account.MarketStatus = "delisted" }, "market", fail, "not list"},
		"half the fee":    {func(s *scene) { s.Params.Costs.FeeBpsSell = 40 }, "fee", fail, "feeBpsSell: 80"},
		"a half bps more": {func(s *scene) { s.facts.Fee.Value.Buy = val("0.00805") }, "fee", fail, "feeBpsBuy: 81"},
		"fee untold":      {func(s *scene) { s.facts.Fee.Known = false }, "fee", unknown, "fee schedule"},
		"fee unread": {func(s *scene) { s.facts.Fee = venue.Failed[venue.Fee](errors.New("timeout")) }, "fee",
			fail, "timeout"},
		"a foreign order": {func(s *scene) { s.facts.OpenOrders.Value = []venue.OpenOrder{{ID: "x"}} }, "open orders",
			warn, "leaves your own orders alone"},
		"a rate limit": {func(s *scene) { s.account.Err = "rate limited" }, "account", fail, "limited; try again"},
		"a held request": {func(s *scene) { s.facts.Fee = venue.Failed[venue.Fee](venue.ErrHeld) }, "fee", fail,
			"postponed to stay within"},
		"a read waits": {func(s *scene) { s.readErr = errors.New("rate limited") }, "exit reads", fail, "; try again"},
		"rejected": {func(s *scene) { s.facts.Rejection.Value = "no agreement" }, "test order", fail,
			"no agreement"},
		"denied": {func(s *scene) { s.facts.Denial = errors.New("max-order") }, "key limits", fail,
			"lower spec.economics.tradeQuantity"},
		"a tiny price": {func(s *scene) { s.Quotes[0].Price = val("0.00000025") }, "prices", fail, "PriceTooSmall"},
		"a read fails": {func(s *scene) { s.readErr = errors.New("trades: status 403") }, "exit reads", fail,
			"trades: status 403"},
		"an ask at the limit": {func(s *scene) { s.facts.Ask = venue.Known(val("2000")) }, "order book", pass, "2,000"},
		"a low ask":           {func(s *scene) { s.facts.Ask = venue.Known(val("1980")) }, "order book", warn, "sell"},
		"no book":             {func(s *scene) { s.facts.Ask.Err = "status 404" }, "order book", unknown, "status 404"},
		"reads work":          {func(*scene) {}, "exit reads", pass, "every query"},
		"the key expires": {func(s *scene) { s.facts.KeyExpires = time.Unix(1_900_000_000, 0) }, "key expiry",
			warn, "2030-03-17"},
		"no allowlist": {func(s *scene) { s.facts.NeedsAllowlist = true }, "key type", warn, "Ed25519"},
		"no gas": {func(s *scene) {
			s.facts.Reserves = []venue.Reserve{
				{Name: "gas", Have: venue.Known(val("0.1")), Need: val("0.2"), Remedy: "send some"},
			}
		}, "gas", fail, "send some"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene()
			c.change(s)
			result := preflight.Live(t.Context(), s.Agent, s)
			for _, got := range result {
				if got.Name == c.check && got.Verdict == c.verdict && strings.Contains(got.Text, c.text) &&
					result.Passed() == (c.verdict != fail) {
					return
				}
			}
			t.Errorf("expected %s to be %s with %q, and only a failure to block, found %+v",
				c.check, c.verdict, c.text, result)
		})
	}
}

func TestFeeIsNoticedInAnyAsset(t *testing.T) {
	for _, c := range []struct {
		fill    core.Fill
		tooHigh bool
	}{
		{core.Fill{Fee: val("0.16001")}, false}, {core.Fill{Fee: val("0.32")}, true},
		{core.Fill{OtherFee: val("0.32")}, true}, {core.Fill{BaseFee: val("0.00016")}, true},
	} {
		c.fill.Qty = val("0.02")
		c.fill.Price = val("2000")
		warning, tooHigh := preflight.FillFee(guard.Costs{FeeBpsBuy: 40, FeeBpsSell: 80}, core.Buy, c.fill)
		if tooHigh != c.tooHigh || tooHigh && !strings.HasSuffix(warning.Text, "feeBpsBuy: 80") {
			t.Errorf("%+v: expected too high to be %t, at 80 bps, found %t and %q",
				c.fill, c.tooHigh, tooHigh, warning.Text)
		}
	}
}

func TestSharedBalanceWarnsOfTooLittleCash(t *testing.T) {
	holding := &core.State{Capital: val("500"), Cash: val("100")}
	buying := &core.State{Capital: val("500"), Cash: val("500"), Open: &core.Intent{}}
	buying.Open.Action = core.Action{Side: core.Buy, Qty: val("1"), Limit: val("400")}
	for _, c := range []struct {
		name, balance, feeAsset string
		sibling                 *core.State
		passes                  bool
		want                    string
	}{
		{"a new one", "1500", "", &core.State{}, true, "every check passed"},
		{"a new one, short", "1490", "", &core.State{}, true, "(this agent, bnb); deposit 10"},
		{"one that holds", "1100", "", holding, true, "every check passed"},
		{"one that holds, short", "1050", "", holding, true, "deposit 50"},
		{"one whose buy is not booked yet", "1100", "", buying, true, "every check passed"},
		{"one with a damaged ledger", "1000", "", nil, true, "could not check shared balance"},
		{"one whose coin pays our fees", "1500", "BNB", holding, false, "would use up the position of bnb"},
	} {
		s := newScene()
		s.account.Quote = val(c.balance)
		s.facts.Fee.Value.Asset = c.feeAsset
		sibling := preflight.Sibling{Name: "bnb", Coin: "BNB", State: c.sibling}
		sibling.Params = &core.Params{Capital: val("500")}
		s.Siblings = func(context.Context, string) []preflight.Sibling { return []preflight.Sibling{sibling} }
		r := preflight.Live(t.Context(), s.Agent, s)
		if r.Passed() != c.passes || !strings.Contains(r.Summary(), c.want) {
			t.Errorf("%s: expected %t and %q, found %t and %q", c.name, c.passes, c.want, r.Passed(), r.Summary())
		}
	}
}

func TestCashWarningEndsWithADeposit(t *testing.T) {
	s := newScene()
	s.account.Quote = val("500")
	r := preflight.Live(t.Context(), s.Agent, s)
	for balance, want := range map[string]bool{"0": true, "998": true, "999": false} {
		if got := r.WithBalance(val(balance)); got.Has(preflight.Warn) != want {
			t.Errorf("with %s: want a warning to be %t, got %q", balance, want, got.Summary())
		}
	}
}

func TestMinimumOrderAboveHalfOfTheDailyLimitGetsAWarning(t *testing.T) {
	for _, c := range []struct {
		perDay, minQty string
		want           bool
	}{{"10", "0.002", false}, {"9.99", "0.002", true}, {"10", "0.003", true}} {
		s := newScene()
		s.limit(c.perDay, "150")
		s.account.Lot.MinQty = val(c.minQty)
		result := preflight.Live(t.Context(), s.Agent, s)
		warned := slices.ContainsFunc(result, func(c preflight.Check) bool { return c.Name == "minimum order" })
		if warned != c.want || !result.Passed() {
			t.Errorf("%+v: expected a pass, and the warning to be %t, found %+v", c, c.want, result)
		}
	}
}
