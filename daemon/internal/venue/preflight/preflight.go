package preflight

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

const (
	// probeID is the client order ID of the order that is validated. The ID of a real order is a
	// hash, so none has this one.
	probeID = "00000000000040008000000000000001"
	// probeLife is how long that order is valid. It outlasts the slowest preflight.
	probeLife = 10 * time.Minute
	// maxSkew is the clock difference at which the check fails. It is the default Lease's duration,
	// so the machine's time cannot be trusted for fencing or for the age of a price.
	maxSkew = 30 * time.Second
)

// Agent is what a preflight knows of the agent.
type Agent struct {
	// Timeout, if set, gives each request its own deadline, and the monotonic clock Boot times it.
	Timeout func(context.Context) (context.Context, context.CancelFunc)
	Boot    func() time.Duration

	Params *core.Params
	// Market is BASE/QUOTE, for the currencies of the results. It may be empty.
	Market string
	// Timing matters only on a chain.
	Timing Timing
	// State is the ledger's, and the zero State for a new agent.
	State *core.State
	// RequireExchangeStop is true if the RiskPolicy requires an exchange stop. State may not know that
	// yet, because the first preflight runs before the policy is recorded.
	RequireExchangeStop bool
	// Ended, if set, reports whether the ledger has the order with that client order ID as ended. Each buy
	// asks for the status of such an order if it is still listed.
	Ended func(id string) bool
	// LedgerElsewhere is true if State is not the agent's, as in a check of a cluster's agent.
	LedgerElsewhere bool
	// Quotes has one quote for each source. MS is when they were requested, in Unix milliseconds.
	Quotes []guard.Quote
	MS     int64
	// Siblings is nil for an agent that is alone in its file.
	Siblings Siblings
}

// run is one preflight in progress.
type run struct {
	Agent
	result Result
	// price is the median bid, and ask adds the spread. Both are 0 without a quorum.
	price, ask fixed.Value
	// sizeField is the setting that decides the size of a buy.
	sizeField string
	requests  requests
}

func (r *run) add(name string, v Verdict, format string, args ...any) {
	r.result = append(r.result, Check{Name: name, Verdict: v, Text: fmt.Sprintf(format, args...)})
}

// lacksCash warns that the balance is below need. That is never a failure, because each tick buys
// only what the balance pays for.
func (r *run) lacksCash(name string, need fixed.Value, format string, args ...any) {
	r.result = append(r.result, Check{Name: name, Verdict: Warn, Text: fmt.Sprintf(format, args...), Need: need})
}

// Prices returns the check that a quorum of the quotes agrees on a usable price.
func Prices(a Agent) Check {
	r := &run{Agent: a}
	r.prices()
	return r.result[0]
}

// Paper returns the checks that need no venue.
func Paper(a Agent) Result {
	r := &run{Agent: a}
	r.add("venue", Unknown,
		"the exchange is simulated, so no key, fee, minimum or balance was checked; check again with mode: Live")
	r.prices()
	r.size(&core.Account{Quote: fixed.Max})
	return r.result
}

// Live returns the checks of the agent against v. It calls Account, and Inspect if that succeeded.
func Live(ctx context.Context, a Agent, v venue.Venue) Result {
	r := &run{Agent: a}
	r.prices()
	if a.Timeout != nil {
		ctx = httpx.WithHook(ctx, r.request)
	}
	account := v.Account(ctx)
	if account.Err != "" {
		r.noAccount(v, account.Err)
		return r.result
	}
	r.clock(account.Clock())
	if account.MarketStatus == core.Delisted { // any advice on its balance or its orders would mislead
		r.add("market", Fail, unlistedMarket)
		return r.result
	}
	probe := venue.Order{
		ID:     probeID,
		Action: core.Action{Side: core.Buy, Reference: r.ask, Expires: a.MS + probeLife.Milliseconds()},
	}
	qty, cost := r.size(&account)
	r.minimumOrder(&account.Lot)
	r.balance(&account, cost)
	funded := cost <= account.Quote
	mayBuy := funded || a.State.Position.Qty == 0 // a deposit starts no other preflight
	if limit, err := guard.LimitAbove(r.ask, a.Params.Costs.SlippageBps); err == nil && mayBuy {
		probe.Qty = qty
		probe.Limit = limit
	}
	var facts venue.Facts
	if inspector, ok := v.(venue.Inspector); ok {
		facts = inspector.Inspect(ctx, probe)
	}
	if account.MarketStatus != "" {
		facts.Market = venue.Known(venue.MarketStatus{Status: account.MarketStatus})
	}
	r.key(&facts)
	r.keyLifetime(&facts)
	r.market(facts.Market)
	r.book(facts.Ask)
	r.fee(facts.Fee)
	r.openOrders(facts.OpenOrders)
	r.reserves(facts.Reserves)
	if facts.Denial != nil {
		r.add("key limits", Fail, "a buy of %s would be denied, so lower %s or raise the key's limit (%v)",
			probe.Qty, r.sizeField, facts.Denial)
	}
	r.validation(&probe, facts.Rejection, funded)
	if facts.Chain != nil {
		r.chain(facts.Chain)
	}
	if a.Params.StopStepBps > 0 && qty > 0 {
		r.stop(ctx, v, &account, qty)
	}
	if validator, ok := v.(venue.SellValidator); ok && !a.Params.Pool {
		r.sell(ctx, validator, max(qty, account.Lot.MinQty))
	}
	if a.Siblings != nil {
		r.siblings(a.Siblings(ctx, facts.AccountID), account.Quote, facts.Fee.Value)
	}
	if reader, ok := v.(venue.ExitReader); ok {
		r.exitReads(ctx, reader, probe)
	}
	r.latency()
	return r.result
}

const (
	buyCheck  = "test order"
	sellCheck = "test sell"
)

// sell has the exchange validate a sell of qty, so that a faulty release buys nothing that it could not sell.
// An exchange that first misses the coins hides any other fault. The check is skipped after a failure, such
// as a wrong key, that would fail it too. Another rejected order may have the same fault, so it skips nothing.
func (r *run) sell(ctx context.Context, v venue.SellValidator, qty fixed.Value) {
	failed := slices.ContainsFunc(r.result, func(c Check) bool {
		return c.Verdict == Fail && c.Name != buyCheck && c.Name != stopCheck
	})
	if failed {
		return
	}
	order := core.Action{Side: core.Sell, Qty: qty, Limit: r.price, Reference: r.price}
	switch rejection := v.ValidateSell(ctx, venue.Order{Action: order}); {
	case !known(r, sellCheck, rejection, "rehearse a trade"):
	case rejection.Value != "":
		r.add(sellCheck, Fail, "the exchange would reject the order that sells a position; if this began with an "+
			"upgrade of taud, return to the earlier version (%s)", rejection.Value)
		r.result[len(r.result)-1].CannotSell = true
	default:
		r.add(sellCheck, Pass, "the exchange has no objection to a test sell of %s", r.coins(qty))
	}
}

// exitReads tries the reads that an exit needs, but only if no other check failed. A failing
// preflight is repeated, and must stay within Kraken's rate limit.
func (r *run) exitReads(ctx context.Context, v venue.ExitReader, probe venue.Order) {
	const name = "exit reads"
	if r.result.Has(Fail) {
		r.add(name, Unknown, "they are tried once no other check fails")
		return
	}
	if err := v.TryExitReads(ctx, probe); err != nil {
		r.requestFailed(name, err.Error(), r.advice(), errors.Is(err, venue.ErrHeld))
		return
	}
	r.add(name, Pass, "%s answered every query that the agent needs in order to sell", r.counterpart())
}

// known reports whether f has a value. If not, it records the check as failed, or as unknown with
// the given advice.
func known[T any](r *run, name string, f venue.Fact[T], advice string) bool {
	switch {
	case f.Err != "":
		r.requestFailed(name, "the request failed: "+f.Err, "try again", f.Held)
	case !f.Known:
		r.add(name, Unknown, "%s does not report it; %s", r.counterpart(), advice)
	}
	return f.Known && f.Err == ""
}

// counterpart returns what the venue is called in the results.
func (r *run) counterpart() string {
	if r.Params.Pool {
		return "the chain"
	}
	return "the exchange"
}

func (r *run) money(v fixed.Value) string  { return explain.UnitsOf(r.Market).Money(v.String()) }
func (r *run) quoted(v fixed.Value) string { return explain.UnitsOf(r.Market).Price(v.String()) }
func (r *run) coins(v fixed.Value) string  { return explain.UnitsOf(r.Market).Quantity(v.String()) }

func (r *run) prices() {
	limits := r.Params.Freshness
	faults := explain.UnitsOf(r.Market).SourceFaults(&limits, r.Quotes, r.MS)
	agreed := guard.NewConsensus(&limits, r.Quotes, r.MS)
	text := fmt.Sprintf("%d of %d sources agree", agreed.Freshness().Quorum, len(r.Quotes))
	if !agreed.HasBuyQuorum() {
		r.add("prices", Fail, "%s, but the agent needs %d, so check spec.oracle; %s", text, limits.MinQuorum, faults)
		return
	}
	r.price = agreed.Median()
	r.ask = agreed.BuyPrice()
	switch {
	case r.Params.PriceTooSmall(r.price):
		r.add("prices", Fail, "%s: rounding would move an order's limit too far at a price of %s; "+
			"raise spec.economics.slippageBpsLimit, or trade another market", reason.PriceTooSmall, r.price)
	case len(faults) > 0:
		r.add("prices", Warn, "%s; %s", text, faults)
	default:
		r.add("prices", Pass, "%s on %s", text, r.quoted(r.price))
	}
}

func (r *run) clock(c guard.Clock) {
	const fix = "synchronize this machine's clock with NTP"
	if c.Server == 0 {
		r.add("clock", Unknown, "%s does not report its time; %s", r.counterpart(), fix)
		return
	}
	ahead := c.AheadMS()
	direction := "behind"
	if ahead < 0 {
		ahead = -ahead
		direction = "ahead of"
	}
	verdict := Warn
	switch {
	case ahead <= venue.MaxSkew.Milliseconds():
		r.add("clock", Pass, "this machine's clock is within %v of the exchange's", venue.MaxSkew)
		return
	case ahead > maxSkew.Milliseconds():
		verdict = Fail
	}
	r.add("clock", verdict, "at least %d s %s the exchange's; %s", ahead/1000, direction, fix)
}

// cash returns the agent's own money: its capital, with its gains and losses, less the position.
func (r *run) cash() fixed.Value { return r.State.CashWith(r.Params.Capital) }

// afterExit returns funds plus the position's value. The next buy comes after the exit.
func (r *run) afterExit(funds fixed.Value) fixed.Value {
	value, err := r.State.Position.Qty.Mul(r.price, fixed.Floor)
	if err == nil {
		funds, err = funds.Add(value)
	}
	if err != nil {
		return fixed.Max
	}
	return funds
}

// size checks a full entry against the venue's minimums and the agent's cash. It returns the
// quantity and its cost, or zeros if there is no such buy.
//
// The entry is cut to the whole loss limits. What is left of them is core's to judge at each tick:
// a failed preflight would outlast the loss.
func (r *run) size(a *core.Account) (qty, cost fixed.Value) {
	const name = "order size"
	if r.price == 0 {
		r.add(name, Unknown, "there is no price; fix the sources first")
		return 0, 0
	}
	p := r.Params
	equity := r.afterExit(r.cash())
	field := "spec.economics.tradeQuantity"
	if p.TradeShareBps > 0 {
		field = "spec.economics.tradeShareBps"
	}
	lot := &a.Lot
	full, err := p.FullEntry(equity, min(equity, r.afterExit(a.Quote)), r.ask)
	if !r.canBuy(a, lot.RoundDown(full)) { // judge the settings by the buy after a deposit
		full, err = p.FullEntry(equity, equity, r.ask)
	}
	full = lot.RoundDown(full)
	qty = full
	// If even the full entry is too small, the loss limits are not the cause.
	if lot.MeetsMinimum(full, r.price) {
		qty = lot.RoundDown(p.Cut(full, r.ask, a.Dust(), p.Budget.FullRoom()))
	}
	r.sizeField = field
	if qty < full {
		r.sizeField = amountsBelow(p.Budget, p.Budget.FullRoom()+1)
	}
	value, errValue := qty.Mul(r.price, fixed.Floor)
	cost, errCost := guard.BuyCost(p.Costs, qty, r.ask)
	text := fmt.Sprintf("%s, worth %s,", r.coins(qty), r.money(value))
	if qty < full {
		text = fmt.Sprintf("%s (worth %s; the loss limits cut it from %s)",
			r.coins(qty), r.money(value), r.coins(full))
	}
	switch err = cmp.Or(err, errValue, errCost); {
	case err != nil:
		r.add(name, Fail, "%v; lower %s", err, field)
	case qty < full && !lot.MeetsMinimum(qty, r.price):
		need := r.leastAmount(a)
		r.add(name, Fail, "%s is below the exchange's minimum order; raise %s to at least %s",
			text, cmp.Or(amountsBelow(p.Budget, need), r.sizeField), need)
	case qty == 0 && p.TradeShareBps > 0:
		r.add(name, Fail, "too little money for a buy; raise spec.economics.capital or %s", field)
	case qty == 0 || qty < lot.MinQty:
		r.add(name, Fail, "%s is below the exchange's minimum quantity of %s; raise %s",
			text, r.coins(max(lot.MinQty, lot.Step)), field)
	case value < lot.MinNotional:
		r.add(name, Fail, "%s is below the exchange's minimum value of %s; raise %s",
			text, r.money(lot.MinNotional), field)
	case cost > equity:
		r.add(name, Fail, "%s costs more than the agent's equity of %s; lower %s, or raise spec.economics.capital",
			text, r.money(equity), field)
	case lot.MinQty == 0 && lot.MinNotional == 0:
		r.add(name, Pass, "%s is within the capital; no minimum is known", text)
		return qty, cost
	case value-value/10 < lot.MinNotional:
		r.add(name, Warn,
			"%s could not be sold after a fall of 10 %%, because the exchange's minimum value is %s; raise %s",
			text, r.money(lot.MinNotional), r.sizeField)
		return qty, cost
	default:
		r.add(name, Pass, "%s meets the minimum quantity of %s and value of %s",
			text, r.coins(lot.MinQty), r.money(lot.MinNotional))
		return qty, cost
	}
	return 0, 0
}

// canBuy reports whether the market's rules allow a buy of qty, and its exchange stop if it needs
// one.
func (r *run) canBuy(a *core.Account, qty fixed.Value) bool {
	if qty == 0 || !a.Lot.MeetsMinimum(qty, r.price) {
		return false
	}
	stop := r.stopOfBuy(a, qty)
	return stop.BlocksBuy() == "" || r.Params.StopStepBps == 0
}

// balance compares the account with what the ledger expects. cost is that of the next buy.
func (r *run) balance(a *core.Account, cost fixed.Value) {
	const name = "balance"
	cash := r.cash()
	position := r.State.Position.Qty
	expected := "the capital of " + r.money(r.Params.Capital)
	if cash != r.Params.Capital {
		expected = fmt.Sprintf("the %s in cash that trading has left of %s", r.money(cash), expected)
	}
	switch coins := a.Base + a.Held; {
	case coins+a.BaseUnit < position:
		r.add(name, Warn, "the account holds %s coins, and the ledger a position of %s; "+
			"unless the exchange stop has sold them, return them", coins, position)
	case r.afterExit(a.Quote) < cost:
		r.lacksCash(name, cost, "%s does not pay for a buy of %s; deposit %s to cover %s",
			r.money(a.Quote), r.money(cost), r.money(cash-a.Quote), expected)
	case fallsShort(a.Quote, cash):
		r.lacksCash(name, cash,
			"%s is less than %s, on which maxDrawdownBps is based; deposit %s, or lower spec.economics.capital",
			r.money(a.Quote), expected, r.money(cash-a.Quote))
	default:
		r.add(name, Pass, "%s covers %s", r.money(a.Quote), expected)
	}
}

func (r *run) key(f *venue.Facts) {
	const name = "permissions"
	var all, missing, unknown []string
	failure := ""
	wallet := len(f.Rights) == 0 && len(f.Reserves) > 0
	for _, right := range f.Rights {
		all = append(all, right.Name)
		failure = cmp.Or(failure, right.Granted.Err)
		if !right.Granted.Known {
			unknown = append(unknown, right.Name)
		} else if !right.Granted.Value {
			missing = append(missing, right.Name)
		}
	}
	switch {
	case len(missing) > 0:
		r.add(name, Fail, "the key lacks %s; grant that in the key's settings at the exchange",
			strings.Join(missing, ", "))
	case len(unknown) > 0:
		known(r, name, venue.Fact[bool]{Err: failure}, "make sure that the key has "+strings.Join(unknown, ", "))
	case len(all) > 0:
		r.add(name, Pass, "the key has %s", strings.Join(all, ", "))
	case !wallet:
		known(r, name, venue.Fact[bool]{}, "make sure that the key may query, place and cancel orders")
	}
	switch {
	case !f.MayWithdraw.Known: // it would only warn, so a failed request does not block either
		r.add("withdrawals", Unknown, "the exchange did not report it; make sure that the key can't withdraw")
	case f.MayWithdraw.Value && wallet:
		r.add("withdrawals", Warn, "a wallet's key can move all its funds; keep no more in it than the agent needs")
	case f.MayWithdraw.Value:
		r.add("withdrawals", Warn,
			"the key may withdraw, which the agent never does; remove that permission at the exchange")
	default:
		r.add("withdrawals", Pass, "the key can't withdraw")
	}
}

// keyLifetime warns of a key that may stop working while a position is held.
func (r *run) keyLifetime(f *venue.Facts) {
	if !f.KeyExpires.IsZero() {
		r.add("key expiry", Warn, "the key expires on %s UTC, and can't sell from then on; replace it before that",
			f.KeyExpires.UTC().Format(time.DateTime))
	}
	if f.NeedsAllowlist {
		r.add("key type", Warn, "the exchange may disable an HMAC key without an IP allowlist; use an Ed25519 key")
	}
}

func (r *run) market(f venue.Fact[venue.MarketStatus]) {
	switch {
	case !known(r, "market", f, "make sure that the market is open"):
	case f.Value.Open:
		r.add("market", Pass, "open for trading (its status is %s)", f.Value.Status)
	default:
		r.add("market", Fail, "its status is %s; wait until it opens, or choose another market", f.Value.Status)
	}
}

func (r *run) openOrders(f venue.Fact[[]venue.OpenOrder]) {
	const name = "open orders"
	if !known(r, name, f, "make sure that nothing else trades on this account") {
		return
	}
	if r.Ended != nil {
		f.Value = slices.DeleteFunc(slices.Clone(f.Value), func(o venue.OpenOrder) bool { return r.Ended(o.ID) })
	}
	if err := venue.CheckNoStray(f.Value, r.State.Open); err != nil && !r.LedgerElsewhere {
		r.add(name, Fail, "%v", err)
		return
	}
	foreign := 0
	for _, o := range f.Value {
		if own := r.State.Open; own == nil || o.ID != own.ID {
			foreign++
		}
	}
	if foreign == 0 {
		r.add(name, Pass, "nobody else has an open order in this market on your account")
		return
	}
	r.add(name, Warn, "this market has %d that the agent's ledger does not know; the agent leaves your own "+
		"orders alone, and can't use the funds that they lock", foreign)
}

func (r *run) reserves(all []venue.Reserve) {
	amount := func(v fixed.Value) string { return explain.Units{}.Quantity(v.String()) }
	for _, each := range all {
		switch {
		case !known(r, each.Name, each.Have, "a round trip needs "+amount(each.Need)):
		case each.Have.Value < each.Need:
			r.add(each.Name, Fail, "%s is less than the %s that a round trip needs; %s",
				amount(each.Have.Value), amount(each.Need), each.Remedy)
		default:
			r.add(each.Name, Pass, "it covers the %s that a round trip needs", amount(each.Need))
		}
	}
}

func (r *run) validation(probe *venue.Order, f venue.Fact[string], funded bool) {
	const name = buyCheck
	switch {
	case probe.Qty == 0:
		r.add(name, Unknown, "no buy is possible now, so none was validated; see the order size and the balance")
	case !funded && f.Value != "":
		r.add(name, Unknown, "%s rejects a buy that the balance does not pay for (%s); "+
			"check again after a deposit", r.counterpart(), f.Value)
	case r.Params.Pool && !f.Known && f.Err == "":
		r.add(name, Unknown, "it is simulated once the pool and the allowances pass")
	case !known(r, name, f, "watch the first buy"):
	case f.Value != "":
		r.add(name, Fail, "%s would reject a buy of %s at %s: %s; correct that there or in the manifest",
			r.counterpart(), r.coins(probe.Qty), r.quoted(probe.Limit), f.Value)
	default:
		r.add(name, Pass, "%s would accept a buy of %s at %s; this test traded nothing",
			r.counterpart(), r.coins(probe.Qty), r.quoted(probe.Limit))
	}
}
