package audit

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/taudaemon/taudaemon/daemon/ledger"
)

// This file checks each order against the settings and the books of its time.

// crashFloorBps is how far below the market, or the last mark, a sell's limit may ever be.
const crashFloorBps = 1500

// tieLimitMS is how long a tie between the sources and the venue must last until the venue's bid is
// the market.
const tieLimitMS = 60_000

// tighter returns the lower of two distances, each of which is 0 if it is not set.
func tighter(a, b int64) int64 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// stopBps returns the distance of the stop that applies from the first fill, or 0.
func (s *settings) stopBps() int64 {
	if s.Risk.TrailingStartBps > 0 {
		return s.Risk.Stops.LossBps
	}
	return tighter(s.Risk.Stops.LossBps, s.Risk.Stops.TrailingBps)
}

// floor returns the lowest sale price whose loss the buy's reserve covers. It is 0 without a stop.
func (p position) floor() number {
	if p.Reserve.StopBps == 0 {
		return zero
	}
	return p.Entry.lessBps(p.Reserve.StopBps).lessBps(p.Reserve.EmergencyBps)
}

// reliesOn returns an error unless r has the stop and the emergency slippage of want.
func (r reserve) reliesOn(want reserve) error {
	if r.StopBps != want.StopBps || r.EmergencyBps != want.EmergencyBps {
		return fmt.Errorf("reserve: expected a stop of %d bps and an emergency slippage of %d, found %d and %d",
			want.StopBps, want.EmergencyBps, r.StopBps, r.EmergencyBps)
	}
	return nil
}

// emergencyBps returns the position's emergency slippage. An edit after the buy can lower it, but
// not raise it.
func (a *Auditor) emergencyBps() int64 {
	if r := a.own.Position.Reserve; r.Amount.positive() {
		return min(r.EmergencyBps, a.settings.EmergencyBps)
	}
	return a.settings.EmergencyBps
}

// stopPrice returns the position's stop-loss price, or 0 if it has none. Other limits may sell it
// at a higher price.
func (a *Auditor) stopPrice() number {
	held := a.own.Position
	stop := tighter(held.Reserve.StopBps, a.settings.stopBps())
	if stop == 0 {
		return zero
	}
	return held.Entry.lessBps(stop)
}

// checkPrice returns an error if a tick with fresh prices uses one above all its quotes. A record that is
// not replayed could otherwise hide that the stop was reached.
func (t *tickRecord) checkPrice() error {
	if !t.Facts.Fresh.OK {
		return nil
	}
	var highest number
	for _, q := range t.Obs.Quotes {
		highest = higher(highest, q.Px)
	}
	return atMost("facts.price", t.Facts.Price, "the highest quote", highest)
}

// checkStop returns an error if a tick sees the stop price and begins no exit. Otherwise a later
// sale below the floor would be excused as a gap.
func (a *Auditor) checkStop(t *tickRecord) error {
	price := t.Facts.Price
	if t.Exit != "" || !price.positive() || !price.below(a.own.Position.Entry) {
		return nil
	}
	if stop := a.stopPrice(); !price.above(stop) {
		return fmt.Errorf("exit: expected one at a price of %s, because the stop is at %s, found none", price, stop)
	}
	return nil
}

// submit checks a sell or a burn, and makes an intent the open order. o may be nil.
func (a *Auditor) submit(rec *ledger.Record, o *order, prices reading) (err error) {
	switch {
	case o == nil:
		return nil
	case a.own.Open != nil:
		return fmt.Errorf("act: expected none while order %s is open, found a %s", a.own.Open.ID, o.Side)
	case !o.Qty.positive():
		return fmt.Errorf("act.qty: expected a quantity above 0, found %s", o.Qty)
	case o.Side != sell && !o.Trigger.isZero():
		return fmt.Errorf("act.trigger: expected one only for a sell, found %s", o.Trigger)
	case o.Side == burn:
		share := a.own.TradePnL.mul(bps(a.settings.BurnShareBps))
		err = atMost("act.qty", o.Qty, "the burn's share of the trade's profit", share)
	case o.Side == sell:
		err = a.checkSell(o, prices)
		a.trade.sellTried = a.trade.sellTried || !o.isStop() && !o.isPartialExit()
	case o.Side != buy:
		return fmt.Errorf("act.side: expected buy, sell or burn, found %.20q", o.Side)
	}
	o.ID = o.idIn(rec, a.version)
	o.Stop = stopStatus{} // Only later records give a stop a status.
	o.recorded = new(a.price)
	o.submittedMS = rec.UnixMilli
	a.own.Open = o
	a.report.Orders++
	return err
}

// adoptOrder makes a lost buy, a manual sale or a sell whose record was lost the open order. The
// limit of that sell can't be checked, because the prices were lost with its record.
func (a *Auditor) adoptOrder(rec *ledger.Record, o *order) error {
	o.Stop = stopStatus{}
	switch held := a.own.Position.Qty; {
	case a.own.Open != nil:
		return fmt.Errorf("adopt: expected none while order %s is open, found %s", a.own.Open.ID, o.ID)
	case !o.Qty.positive():
		return fmt.Errorf("adopt.qty: expected a quantity above 0, found %s", o.Qty)
	case o.Side == buy && o.ManualSale.Qty.isZero():
		return a.adoptLostBuy(o)
	case o.Side == sell && o.ManualSale.Qty.positive():
		return a.adoptManualSale(o)
	case o.Side == sell && o.isPartialExit() && o.Qty.below(held): // its signal may be lost too
		a.signals.lowerHold(held.sub(o.Qty).div(a.signals.bought))
	case o.Side != sell || o.Qty.compare(held) != 0:
		return fmt.Errorf("adopt: expected a sell of the position of %s, found a %s of %s", held, o.Side, o.Qty)
	}
	a.trade.sellTried = a.trade.sellTried || o.Trigger.isZero() && !o.isPartialExit()
	if o.isStop() && o.Selling {
		a.trade.sellTried = true
		o.Stop.SellingMS = rec.UnixMilli
	} else {
		o.submittedMS = a.exposure.whole.ToMS
	}
	a.own.Open = o
	a.report.Orders++
	return nil
}

func atMost(field string, found number, what string, most number) error {
	if found.above(most) {
		return fmt.Errorf("%s: expected at most %s, which is %s, found %s", field, what, most, found)
	}
	return nil
}

func atLeast(field string, found number, what string, least number) error {
	if found.below(least) {
		return fmt.Errorf("%s: expected at least %s, which is %s, found %s", field, what, least, found)
	}
	return nil
}

// funds are the cash and the remaining loss budget with which a buy was sized.
type funds struct{ cash, room number }

// checkBuy checks the size of a tick's buy at the Unix time ms, and begins a trade.
func (a *Auditor) checkBuy(t *tickRecord, sizedWith funds, ms int64) error {
	s := &a.settings
	o := t.Act
	a.trade = trade{settings: *s, dust: a.own.Precision.dust(), margin: o.Qty.mul(o.Limit).mul(bps(1))}
	cost := o.Qty.mul(o.Limit).mul(one.add(bps(s.Costs.FeeBuyBps))).add(s.Costs.Gas)
	size := atMost("act.qty", o.Qty, "tradeQuantity", s.TradeQty)
	if s.TradeShareBps > 0 {
		size = atMost("the buy's cost", cost, "tradeShareBps of the cash", sizedWith.cash.mul(bps(s.TradeShareBps)))
	}
	return cmp.Or(
		atMost("the position before a buy", a.own.Position.Qty, "none", zero),
		size,
		atMost("act.qty", o.Qty, "the position limit", s.Risk.MaxPositionQty),
		atMost("act.joins_up_to", o.JoinsUpTo, "the position limit", s.Risk.MaxPositionQty),
		atMost("the buy's cost", cost, "the cash", sizedWith.cash),
		atMost("act.limit", o.Limit, "the ask plus the slippage", o.Ref.plusBps(s.Costs.SlippageBps)),
		a.checkReserve(t, sizedWith.room),
		a.checkEntry(o, cost, ms),
	)
}

// checkReserve checks that a buy reserves its worst-case loss, and that this fits the remaining
// budget.
func (a *Auditor) checkReserve(t *tickRecord, sizedRoom number) error {
	s := &a.settings
	o := t.Act
	if !s.Budget.PerDay.positive() {
		return nil
	}
	want := reserve{StopBps: s.stopBps(), EmergencyBps: s.EmergencyBps}
	floor := position{Entry: o.Limit, Reserve: want}.floor()
	paid := o.Qty.mul(o.Limit).mul(one.add(bps(s.Costs.FeeBuyBps)))
	back := o.Qty.mul(floor).mul(one.sub(bps(s.Costs.FeeSellBps)))
	worst := paid.sub(back).add(a.trade.margin).add(a.trade.dust.mul(o.Limit)).add(a.trade.reservedGas())
	var leastRoom number
	if t.Facts.Cut {
		leastRoom = lower(s.Budget.PerDay, s.Budget.Total).mul(fraction(1, 2)).down()
	}
	return cmp.Or(
		atMost("the buy's worst case", worst, "the room", a.room()),
		atLeast("act.reserve.amount", o.Reserve.Amount, "the buy's worst case", worst),
		atMost("act.reserve.amount", o.Reserve.Amount, "the room", a.room()),
		atLeast("the room of a buy that is cut", sizedRoom, "half of the full room", leastRoom),
		o.Reserve.reliesOn(want),
	)
}

// checkSell checks the quantity and the limit of a sell or an exchange stop.
func (a *Auditor) checkSell(o *order, prices reading) error {
	held := a.own.Position
	if err := atMost("act.qty", o.Qty, "the position", held.Qty); err != nil {
		return err
	}
	if o.Trigger.positive() {
		return cmp.Or(
			atLeast("act.limit", o.Limit, "the floor", held.floor()),
			atLeast("act.limit", o.Limit, "the stop price less the emergency slippage",
				lower(a.stopPrice().lessBps(a.emergencyBps()), o.Trigger)),
		)
	}
	firstTry := !a.trade.sellTried
	if a.version < sellLimitsSince {
		return nil
	}
	market := a.settings.market(prices)
	bid := prices.Bid
	switch {
	case a.stated.Policy.Untrusted && bid.isZero():
		market = zero // a sale that the RiskPolicy forces ignores the sources that it forbids
	case a.stated.Policy.Untrusted:
		market = lower(market, bid)
	case market.positive() && (bid.isZero() || a.settings.Pool):
		bid = market
	}
	// The order's reference is the bid, or a higher price if the bid is ignored or unknown.
	reference := higher(bid, o.Ref)
	mark := reference
	if market.positive() {
		mark = lower(market, reference)
	}
	expected := mark // when the order executes
	if a.settings.Pool {
		expected = mark.sub(higher(prices.Fall, zero))
	}
	if (bid.positive() || firstTry) && !expected.below(held.floor()) {
		if err := atLeast("act.limit", o.Limit, "the floor", held.floor()); err != nil {
			return err
		}
	}
	slippage := a.settings.Costs.SlippageBps
	if o.Forced {
		slippage = max(slippage, a.emergencyBps())
	}
	if bid.isZero() {
		slippage = max(slippage, crashFloorBps)
	}
	least := mark.lessBps(slippage)
	if !firstTry {
		least = lower(least, expected)
	}
	return cmp.Or(
		atLeast("act.limit", o.Limit, "the mark less the slippage", least),
		atLeast("act.limit", o.Limit, "the market less 15 %", market.lessBps(crashFloorBps)),
	)
}

// market returns a price that the market is at or above: the lower median of the fresh quotes, or the
// venue's bid if that has won a tie. It is 0 if too few quotes are fresh.
func (s *settings) market(r reading) number {
	prices := s.freshPrices(r)
	if len(prices) < min(max(s.Freshness.MinQuorum, 1), 2) {
		return zero
	}
	median := prices[(len(prices)-1)/2]
	if s.bidWinsTie(r, prices) {
		return lower(median, r.Bid)
	}
	return median
}

// bidWinsTie reports whether the venue's bid may count as the market. The tie must have lasted long
// enough, and the sources that are more than 15 % above the bid must not outnumber the venue's side.
func (s *settings) bidWinsTie(r reading, prices []number) bool {
	if s.Pool || r.Bid.isZero() || r.TieMS < tieLimitMS {
		return false
	}
	contradict := 0
	for _, price := range prices {
		if r.Bid.below(price.lessBps(crashFloorBps)) {
			contradict++
		}
	}
	agree := len(prices) - contradict
	if agree == 0 || !s.VenueIsSource {
		agree++
	}
	return contradict <= agree
}

// freshPrices returns the prices that an exit may use, in ascending order.
func (s *settings) freshPrices(r reading) []number {
	limits := &s.Freshness
	widestBook := one.add(bps(max(500, limits.ToleranceBps)))
	var prices []number
	for i, q := range r.Quotes[:min(len(r.Quotes), len(limits.MaxAgeMS))] {
		recent := max(r.MS-q.Pub, q.Pub-r.MS) <= limits.MaxAgeMS[i]
		sound := q.Ask.isZero() || !q.Ask.below(q.Px) && !q.Ask.above(q.Px.mul(widestBook))
		if q.Err == "" && q.Px.positive() && recent && sound {
			prices = append(prices, q.Px)
		}
	}
	slices.SortFunc(prices, number.compare)
	return prices
}
