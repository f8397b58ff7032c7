package core_test

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/budget"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// budgeted returns the README's agent: it may lose 30 a day and 150 in all, wants 5 coins at a time,
// and has a stop of 3 %. At a price of 100, each coin reserves 6.5235, and its floor is 95.06.
func budgeted(t *testing.T, edits ...func(*core.Params)) *world {
	t.Helper()
	readme := func(p *core.Params) {
		p.Budget = core.Amounts{PerDay: 30 * one, Total: 150 * one}
		p.Costs = guard.Costs{FeeBpsBuy: 80, FeeBpsSell: 80, SlippageBps: 20}
		p.Risk.Stops.LossBps = 300
		p.BurnShareBps = 0
	}
	return funded(t, append([]func(*core.Params){readme}, edits...)...)
}

// lose books losses that happened earlier: inDay within the last 24 hours, and before that more.
func (w *world) lose(inDay, before string) {
	all := val(inDay) + val(before)
	w.state.Losses.Book(-val(inDay))
	w.state.RealizedPnL -= all
	w.state.Cash -= all
}

func TestBuyIsCutToItsWorstCase(t *testing.T) {
	for name, c := range map[string]struct {
		edit          func(*core.Params)
		inDay, before string
		lot           core.Lot
		size          fixed.Value
		qty           string // rounded down to 0.001
		blocked       reason.Code
	}{
		"cut":                     {qty: "4.598"},
		"a size scales the cut":   {size: one / 2, qty: "2.299"},
		"a step of dust":          {lot: core.Lot{Step: one / 100}, qty: "4.44"},
		"gas of three orders":     {edit: func(p *core.Params) { p.Costs.Gas = one }, qty: "4.138"},
		"no stop":                 {edit: func(p *core.Params) { p.Risk.Stops.LossBps = 0 }, qty: "0.296"},
		"a tighter trailing stop": {edit: func(p *core.Params) { p.Risk.Stops.TrailingBps = 290 }, qty: "4.668"},
		"a wider trailing stop":   {edit: func(p *core.Params) { p.Risk.Stops.TrailingBps = 400 }, qty: "4.598"},
		"only a trailing stop": {
			edit: func(p *core.Params) { p.Risk.Stops = guard.StopLimits{TrailingBps: 300} },
			qty:  "4.598",
		},
		"a trailing stop that may never start": {edit: func(p *core.Params) {
			p.Risk.Stops = guard.StopLimits{TrailingBps: 300}
			p.Risk.TrailingStartBps = 1
		}, qty: "0.296"},
		"no amounts": {edit: func(p *core.Params) { p.Budget = core.Amounts{} }, inDay: "99", qty: "5"},
		"the largest amounts": {
			edit:   func(p *core.Params) { p.Budget = core.Amounts{PerDay: fixed.Max, Total: fixed.Max} },
			before: "-9",
			qty:    "5",
		},
		"a total below the day's": {edit: func(p *core.Params) { p.Budget.Total = 10 * one }, qty: "1.532"},
		"half of the day is left": {inDay: "15", qty: "2.299"},
		"less than half":          {inDay: "15.000000001", blocked: reason.MaxDailyLoss},
		"a small entry still fits": {
			edit:  func(p *core.Params) { p.TradeQty = one },
			inDay: "23.47",
			qty:   "1",
		},
		"until it does not": {
			edit:    func(p *core.Params) { p.TradeQty = one },
			inDay:   "23.48",
			blocked: reason.MaxDailyLoss,
		},
		"half a day of the total": {before: "135", qty: "2.299"},
		"less of the total":       {before: "135.000000001", blocked: reason.MaxTotalLoss},
		"both are used up":        {inDay: "20", before: "120", blocked: reason.MaxTotalLoss},
		"gains add no daily room": {before: "-500", qty: "4.598"},
		"a loss leaves less than the minimum": {
			inDay:   "10",
			lot:     core.Lot{MinQty: 4 * one},
			blocked: reason.MaxDailyLoss,
		},
		"the amounts never reach the minimum": {
			inDay:   "10",
			lot:     core.Lot{MinQty: 5 * one},
			blocked: reason.BelowMinimum,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := budgeted(t)
			if c.edit != nil {
				c.edit(&w.params)
			}
			w.lose(cmp.Or(c.inDay, "0"), cmp.Or(c.before, "0"))
			o := w.observe("100")
			o.Account.Lot = c.lot
			o.Proposal = &core.Proposal{Want: core.Long, Size: c.size, Stop: 99 * one} // its own stop buys no more
			d := w.tick(o)
			qty := ""
			if d.Action != nil {
				qty = (d.Action.Qty - d.Action.Qty%(one/1000)).String()
			}
			if qty != c.qty || d.Blocked != c.blocked || !d.Healthy {
				t.Errorf("want %q and %q, got %q and %q, with %v", c.qty, c.blocked, qty, d.Blocked, d.Anomalies)
			}
		})
	}
}

// The table above has the losses at which these buys are first denied.
func TestStatusSaysHowMuchRoomABuyNeeds(t *testing.T) {
	for qty, want := range map[fixed.Value]string{5 * one: "15", one: "6.52"} {
		w := budgeted(t)
		w.params.TradeQty = qty
		w.state.LastPrice = 100 * one
		if got := w.state.BudgetStatus(&w.params, 0).BuyNeeds; got-got%(one/100) != val(want) {
			t.Errorf("a buy of %s: want %s, got %s", qty, want, got)
		}
	}
}

func TestPreTradeCheckDeniesABuyThatWasSizedWrongly(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*core.Params)
		qty  string
		ok   bool
	}{
		"as sized":         {func(*core.Params) {}, "4.598", true},
		"beyond the day":   {func(*core.Params) {}, "4.599", false},
		"beyond the total": {func(p *core.Params) { p.Budget.Total = 10 * one }, "1.533", false},
		"the quantity":     {func(p *core.Params) { p.TradeQty = one }, "1", true},
		"beyond it":        {func(p *core.Params) { p.TradeQty = one }, "1.000000001", false},
		"the share":        {share(1000), "0.99", true},
		"beyond the share": {share(1000), "0.991", false},
	} {
		w := budgeted(t, c.edit)
		o := w.observe("100")
		o.Proposal = wants(core.Long)
		facts := core.Assess(&w.params, &w.state, &o)
		verdicts := w.specs.Consult(t.Context(), &w.params, &w.state, &o, &facts)
		facts.BuyQty = val(c.qty)
		_, d := core.Decide(&w.params, w.state, &o, facts, &verdicts)
		if (d.Action != nil) != c.ok || (d.Denied == reason.OrderTooLarge) == c.ok {
			t.Errorf("%s: want a buy: %t, got %+v and %q", name, c.ok, d.Action, d.Denied)
		}
	}
}

func TestOnlyAConfirmedTickGivesRoomBack(t *testing.T) {
	const begin = 20_000 * day
	w := budgeted(t)
	w.lose("20", "0")
	for _, c := range []struct {
		what         string
		ours, theirs int64
		price, err   string
		lost         string
	}{
		{"a clock a day behind dates nothing", -day, 0, "100", "", "20"},
		{"this tick dates the loss", 0, 0, "100", "", "20"},
		{"a clock a day ahead", day + 1, 1, "100", "", "20"},
		{"just before 24 hours", day - 1, day - 1, "100", "", "20"},
		{"without prices", day, day, "", "", "20"},
		{"without balances", day, day, "100", "down", "20"},
		{"a clock just over a minute behind", day, day + 60_001, "100", "", "20"},
		{"a clock a minute behind", day, day + 60_000, "100", "", "0"},
	} {
		w.ms = begin + c.ours - 1000
		o := w.observe(c.price)
		o.Account.Err = c.err
		o.Account.Server = begin + c.theirs
		o.Account.Asked = o.MS
		o.Account.Received = o.MS
		w.tick(o)
		if lost := w.state.Losses.Lost().String(); lost != c.lost {
			t.Errorf("%s: want %s lost, got %s", c.what, c.lost, lost)
		}
	}
}

func TestStartWithAWrongClockBeginsNoNewDay(t *testing.T) {
	for _, wrong := range []int64{day, -day} {
		w := budgeted(t, func(p *core.Params) { p.Risk.MaxTradesPerDay = 1 })
		w.trade("100", core.Buy)
		w.trade("97", core.Sell)
		lost := w.pnl().Today
		for _, off := range []int64{wrong, 0} {
			w.restart(core.Account{Quote: w.quote})
			o := w.observe("97")
			o.Account.Server = o.MS
			o.MS += off
			o.Account.Asked = o.MS
			o.Account.Received = o.MS
			w.tick(o)
		}
		if got := w.pnl().Today; got != lost || lost >= 0 || w.state.Trades.Count != 1 {
			t.Errorf("off by %d ms: want %s today and one trade, got %s and %+v", wrong, lost, got, w.state.Trades)
		}
	}
}

func TestNoSellGoesBelowTheReservedFloorWhileTheMarkIsAboveIt(t *testing.T) {
	for _, c := range []struct{ mark, first, retry string }{
		{"96", "95.06", "95.06"},
		{"95.06", "95.06", "95.06"},
		{"95", "93.1", "93.1"},
		{"", "95.06", "85"},
	} {
		w := budgeted(t)
		w.trade("100", core.Buy)
		first := w.long(c.mark).Act
		w.settle(core.Cancelled, 0)
		retry := w.long(c.mark).Act
		if first.Limit.String() != c.first || retry.Limit.String() != c.retry {
			t.Errorf("at %q: want the limits %s and %s, got %s and %s",
				c.mark, c.first, c.retry, first.Limit, retry.Limit)
		}
	}
}

func TestEditOnlyTightensAPositionsStopAndSlippage(t *testing.T) {
	for name, c := range map[string]struct {
		edit        func(*core.Params)
		stop, limit string // the limit is that of a sell at 90
	}{
		"no stop":        {func(p *core.Params) { p.Risk.Stops.LossBps = 0 }, "97", "88.2"},
		"a wider stop":   {func(p *core.Params) { p.Risk.Stops.LossBps = 301 }, "97", "88.2"},
		"a tighter stop": {func(p *core.Params) { p.Risk.Stops.LossBps = 100 }, "99", "88.2"},
		"no amounts": {func(p *core.Params) { *p = ownStrategy(); p.Risk.MaxPositionQty = fixed.Max }, "97",
			"88.2"},
		"a wider slippage":   {func(p *core.Params) { p.EmergencySlippageBps = 900 }, "97", "88.2"},
		"a tighter slippage": {func(p *core.Params) { p.EmergencySlippageBps = 100 }, "97", "89.1"},
	} {
		w := budgeted(t)
		w.trade("100", core.Buy)
		c.edit(&w.params)
		stop := w.state.StopPrice(&w.params)
		if sell := w.long("90").Act; stop.String() != c.stop || sell.Limit.String() != c.limit {
			t.Errorf("%s: want the stop %s and the limit %s, got %s and %s", name, c.stop, c.limit, stop, sell.Limit)
		}
	}
}

func TestAmountsNeverSell(t *testing.T) {
	w := budgeted(t)
	w.trade("100", core.Buy)
	w.params.Budget = core.Amounts{PerDay: one, Total: one}
	tick := w.long("97.01")
	if status := w.state.BudgetStatus(&w.params, w.ms); tick.Act != nil || !status.Overcommitted || status.Left != 0 {
		t.Errorf("want no order and an overcommitted status, got %+v and %+v", tick.Act, status)
	}
}

func TestBudgetStatus(t *testing.T) {
	const (
		hour = day / 24
		now  = 100 * hour
	)
	for name, c := range map[string]struct {
		losses budget.Window
		inAll  fixed.Value
		left   string
		back   int64
	}{
		"nothing lost": {left: "30"},
		"any room comes back": {budget.Window{{MS: 80 * hour, Amount: one}, {MS: 90 * hour, Amount: one}}, 2,
			"28", 104 * hour},
		"enough room comes back": {budget.Window{{MS: 80 * hour, Amount: one}, {MS: 90 * hour, Amount: 20 * one}}, 21,
			"9", 114 * hour},
		"exactly enough": {budget.Window{{MS: 80 * hour, Amount: one}, {MS: 90 * hour, Amount: 15 * one}}, 16,
			"14", 104 * hour},
		"a loss without a time": {budget.Window{{Amount: 40 * one}}, 40, "0", 124 * hour},
		"the total is used up":  {budget.Window{{MS: 80 * hour, Amount: 25 * one}}, 140, "5", 0},
	} {
		w := budgeted(t)
		w.state.Losses = c.losses
		w.state.RealizedPnL = -c.inAll * one
		if got := w.state.BudgetStatus(&w.params, now); got.Left.String() != c.left || got.RoomBackMS != c.back ||
			got.Overcommitted {
			t.Errorf("%s: want %s left and room back at %d, got %+v", name, c.left, c.back, got)
		}
	}
	w := budgeted(t, func(p *core.Params) { p.TradeQty = one })
	w.long("100")
	if got := w.state.BudgetStatus(&w.params, now).Reserved; got != val("6.523500968") {
		t.Errorf("want an open buy to reserve 6.523500968, got %s", got)
	}
	w.settle(core.Filled, one) // at 100, without a fee
	if got := w.state.BudgetStatus(&w.params, now); got.Reserved != val("5.70048") || got.Left != val("24.29952") {
		t.Errorf("want the position to reserve 5.70048 of 30, got %+v", got)
	}
}

// Each 100 of an order reserve 6.52. The room is 16 after the older loss ends, and 30 after both.
func TestRoomIsBackOnlyWhenTheVenuesMinimumOrderFits(t *testing.T) {
	const hour = day / 24
	for name, c := range map[string]struct {
		lot  core.Lot
		back int64
	}{
		"a minimum value that fits 16": {core.Lot{MinNotional: 245 * one}, 104 * hour},
		"one that does not":            {core.Lot{MinNotional: 246 * one}, 114 * hour},
		"a minimum quantity":           {core.Lot{MinQty: 3 * one}, 114 * hour},
		"a minimum that is rounded up": {core.Lot{MinNotional: 210 * one, Step: one}, 114 * hour},
		"a minimum that can never fit": {core.Lot{MinQty: 5 * one}, 104 * hour},
	} {
		w := budgeted(t)
		w.state.Losses = budget.Window{{MS: 80 * hour, Amount: 10 * one}, {MS: 90 * hour, Amount: 14 * one}}
		w.state.LastPrice = 100 * one
		w.state.StopTerms.Lot = c.lot
		if got := w.state.BudgetStatus(&w.params, 100*hour).RoomBackMS; got != c.back {
			t.Errorf("%s: want room back at %d, got %d", name, c.back, got)
		}
	}
}

func TestNoBuyCountsAsCutWhileAPositionIsHeld(t *testing.T) {
	w := budgeted(t)
	bought := w.long("100")
	w.settle(core.Filled, bought.Act.Qty)
	if held := w.long("100"); !bought.Facts.Cut || held.Facts.Cut {
		t.Errorf("want only the buy's tick to count as cut, got %t and %t", bought.Facts.Cut, held.Facts.Cut)
	}
}

// The formula of the worst case adds a ten-thousandth for rounding.
func TestRequestNamesItsLevelsAndItsWorstLoss(t *testing.T) {
	for name, c := range map[string]struct {
		stopBps, profitBps  int64
		stop, target, limit fixed.Value
		want                string
	}{
		"nothing":            {want: "0 0 100.01"},
		"the manifest's":     {stopBps: 500, profitBps: 1000, want: "95 110 5.01"},
		"tighter own levels": {stopBps: 500, profitBps: 1000, stop: 97 * one, target: 105 * one, want: "97 105 5.01"},
		"wider own levels":   {stopBps: 500, profitBps: 1000, stop: 90 * one, target: 120 * one, want: "95 110 5.01"},
		"only own levels":    {stop: 97 * one, target: 105 * one, want: "97 105 100.01"},
		"a lower loss limit": {stopBps: 500, limit: 4 * one, want: "95 0 4"},
	} {
		p := core.Params{Budget: core.Amounts{PerDay: c.limit, Total: 5 * c.limit}}
		p.Risk.Stops.LossBps = c.stopBps
		p.Risk.Stops.ProfitBps = c.profitBps
		r := core.BuyRequest{Qty: one, Ask: 100 * one}
		stop, target := r.Levels(&p, &core.Proposal{Stop: c.stop, Target: c.target})
		if got := fmt.Sprint(stop, target, r.WorstLoss(&p, &core.State{}).Rounded()); got != c.want {
			t.Errorf("%s: want the stop, target and loss %s, got %s", name, c.want, got)
		}
	}
}
