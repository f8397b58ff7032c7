package rehearsal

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
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
)

const (
	// limitBps is how far an order's limit is from the bid, or from its trigger.
	limitBps = 100
	// marginBps is how far the price may fall before the coins are below the market's minimum
	// order.
	marginBps = 1000
	// roundingBps is the tolerance on a fill's value. Cash is rounded to cents, which matters in an
	// order of a few dollars.
	roundingBps = 50
)

// ErrDeclined is returned if the user does not consent.
var ErrDeclined = errors.New("not confirmed, so no order was submitted")

// untestedError explains why a step could not be tested. It does not count as a failure.
type untestedError string

// Error implements error.
func (e untestedError) Error() string { return "untested, because " + string(e) }

// Exchange is a venue on which a trade can be rehearsed.
type Exchange interface {
	venue.Venue
	venue.StopOrders
	venue.OrderLister
	venue.Bidder
}

// Options describe a rehearsal. All are required.
type Options struct {
	Exchange Exchange
	Params   *core.Params
	Units    explain.Units
	// Dir is the agent's state folder, which the caller holds.
	Dir string
	// Key identifies the API key and the market, so that no other account is cleaned up.
	Key string
	// Print shows a line, and Confirm asks a question.
	Print   func(line string)
	Confirm func(question string) bool
	// OnStep is called before each step.
	OnStep func(name string)
}

type run struct {
	Options
	journal
	executor *execution.Executor
	// unbooked is a copy of the books from before the current request to the exchange.
	unbooked core.State
	// entry is the buy that the user is asked about.
	entry core.Action
	// missing is how many bought coins the balance does not show. unsold is how many were too few
	// to sell.
	missing, unsold fixed.Value
	// status is the exchange's latest response about the last order.
	status venue.OrderStatus
	// unguardedAt is since when the coins may have had no stop, or zero.
	unguardedAt time.Time
	// resumed is set if an earlier process has submitted the journal's orders.
	resumed bool
	warned  map[string]bool
}

// step is one named stage of a rehearsal. do returns a description of its result.
type step struct {
	name string
	do   func(context.Context) (string, error)
}

// Run asks the user for consent, and makes the trade. If a step fails or ctx ends, it cleans up,
// and the error names the step and any leftover coins or orders. If an earlier run is Unfinished,
// it only cleans up, and returns an error too.
func Run(ctx context.Context, o Options) error {
	r := &run{Options: o, journal: journal{Account: o.Key}, warned: map[string]bool{}}
	r.executor = r.newExecutor()
	if Unfinished(o.Dir) {
		return r.resume(ctx)
	}
	if err := r.take(ctx, step{"plan", r.plan}); err != nil {
		return fmt.Errorf("%w\nno order was submitted", err)
	}
	if !r.Confirm("Place these orders?") {
		return ErrDeclined
	}
	r.Print("If this command is killed, run it again to cancel its stop and sell its coins.")
	err := r.trade(ctx)
	switch {
	case err == nil:
		return nil
	case len(r.Orders) == 0:
		return fmt.Errorf("%w\nno order was submitted", err)
	}
	return fmt.Errorf("%w\n%s", err, r.cleanUp(ctx))
}

func (r *run) trade(ctx context.Context) error {
	err := r.take(ctx, step{"buy", r.buy})
	if err == nil && (r.sharesCoins() || r.Params.StopStepBps == 0) {
		err = r.take(ctx, step{"coins", r.balances})
	}
	if err == nil && r.Params.StopStepBps > 0 {
		err = r.tryStops(ctx)
	}
	if err != nil {
		return err
	}
	return r.take(ctx,
		step{"sell", r.sellRest}, step{"history", r.history}, step{"balances", r.balances}, step{"leftovers", r.finish})
}

// take runs steps until one fails.
func (r *run) take(ctx context.Context, steps ...step) error {
	for _, s := range steps {
		r.OnStep(s.name)
		if ctx.Err() != nil {
			return fmt.Errorf("the rehearsal was interrupted before the step %q", s.name)
		}
		begun := time.Now()
		found, err := s.do(ctx)
		took := time.Since(begun).Round(time.Millisecond)
		if _, untested := errors.AsType[untestedError](err); untested {
			r.row(preflight.Unknown, s.name, err.Error())
			continue
		}
		if err != nil {
			r.row(preflight.Fail, s.name, fmt.Sprintf("%v (%v)", err, took))
			return fmt.Errorf("the rehearsal failed at the step %q\n%w", s.name, err)
		}
		r.row(preflight.Pass, s.name, fmt.Sprintf("%s (%v)", found, took))
	}
	return nil
}

func (r *run) row(v preflight.Verdict, name, text string) {
	r.Print(fmt.Sprintf("%-8s %-15s %s", v, name, text))
}

// warnOnce prints the first warning of that name.
func (r *run) warnOnce(name, text string) {
	if !r.warned[name] {
		r.row(preflight.Warn, name, text)
	}
	r.warned[name] = true
}

func (r *run) coins(v fixed.Value) string { return r.Units.Quantity(v.String()) }
func (r *run) price(v fixed.Value) string { return r.Units.Price(v.String()) }
func (r *run) money(v fixed.Value) string { return r.Units.Money(v.String()) }

// readBaseline reads the bid and the account as they are before the buy.
func (r *run) readBaseline(ctx context.Context) error {
	open, err := r.readOpenOrders(ctx)
	if err != nil {
		return err
	}
	r.Before, err = r.readAccount(ctx, nil)
	if err != nil {
		return err
	}
	if err := r.readBid(ctx); err != nil {
		return err
	}
	for _, o := range open {
		switch {
		case o.Stop:
			return fmt.Errorf("this market has the stop %s of an agent or a rehearsal; "+
				"flatten and stop whatever placed it", o.ID)
		case o.BuyLimit >= below(r.Bid, limitBps) && below(o.BuyLimit, limitBps) <= r.Bid:
			return fmt.Errorf("your buy order at %s is so near the price that a sell could meet it, and the exchange "+
				"would then end it; rehearse once it has filled, or the price has moved away", r.price(o.BuyLimit))
		}
		r.warnOnce("open orders", "your own orders stay as they are; if one fills meanwhile, "+
			"the balances will not match, and the rehearsal fails")
	}
	return nil
}

// plan finds the smallest buy that can still be sold after a fee in coins and a fall of marginBps.
func (r *run) plan(ctx context.Context) (string, error) {
	if err := r.readBaseline(ctx); err != nil {
		return "", err
	}
	var failed error
	keep := func(v fixed.Value, err error) fixed.Value {
		failed = cmp.Or(failed, err)
		return v
	}
	lot := &r.Before.Lot
	costs := r.Params.Costs
	roundUp := func(qty fixed.Value) fixed.Value { return lot.RoundDown(keep(qty.Add(max(lot.Step-1, 0)))) }
	least := max(lot.MinQty, lot.Step, keep(lot.MinNotional.Div(below(r.Bid, marginBps), fixed.Ceil)))
	qty := roundUp(keep(guard.LimitAbove(roundUp(least+r.Before.BaseUnit), 2*costs.FeeBpsBuy)))
	r.entry = core.Action{Side: core.Buy, Qty: qty, Reference: r.Bid, Limit: keep(guard.LimitAbove(r.Bid, limitBps))}
	worth := keep(qty.Mul(r.entry.Limit, fixed.Ceil))
	most := keep(guard.LimitAbove(worth, costs.FeeBpsBuy))
	dust := keep(r.Before.Dust().Mul(r.Bid, fixed.Ceil))
	keep(venue.AddBalances(r.Before.Base, r.Before.Held).Add(qty)) // the balance must be able to show the buy
	if failed != nil {
		return "", fmt.Errorf("sizing the buy: %w", failed)
	}
	if funds := min(r.Before.Quote, r.Params.Capital); most > funds {
		return "", fmt.Errorf("the smallest trade needs %s, but the balance and the capital allow %s",
			r.money(most), r.money(funds))
	}
	cost := worth - below(worth, costs.FeeBpsBuy+costs.FeeBpsSell) + dust
	return fmt.Sprintf("buy %s for at most %s, and sell it again within minutes. That costs about %s in fees "+
		"and dust, plus the spread and any fall in price", r.coins(qty), r.money(most),
		r.Units.Money(cost.String())), nil
}

func (r *run) buy(ctx context.Context) (string, error) {
	if err := r.readBaseline(ctx); err != nil { // the question may have been open for long
		return "", err
	}
	if r.Bid > r.entry.Limit || r.Bid < below(r.entry.Reference, limitBps) {
		return "", fmt.Errorf("the price has moved from %s to %s since the question; run this command again",
			r.price(r.entry.Reference), r.price(r.Bid))
	}
	r.unguardedAt = time.Now()
	if err := r.submit(ctx, r.entry, core.Filled); err != nil {
		return "", err
	}
	return r.fill(), nil
}

// sellRest sells what the stop has not sold by itself.
func (r *run) sellRest(ctx context.Context) (_ string, err error) {
	r.refreshBid(ctx)
	switch {
	case r.last().Trigger == 0 || r.held() == 0:
	case r.selling(): // Binance changes no order that has filled in part.
		err = r.cancelStop(ctx)
	default:
		err = r.sellByChange(ctx)
	}
	switch {
	case err != nil:
		return "", err
	case r.held() == 0 && r.last().Selling:
		return r.fill(), nil
	case r.held() == 0:
		return "", untestedError("the coins are already sold")
	}
	err = r.submit(ctx, r.sellAt(r.Bid), core.Filled)
	if r.status.Result == core.Dust && r.selling() {
		r.unsold = r.held()
		return "", untestedError("a partial fill has left less than the market's minimum")
	}
	if err == nil {
		r.reportGap()
	}
	return r.fill(), err
}

// fill describes what the last order has filled.
func (r *run) fill() string {
	b := r.last().Booked
	var fees []string
	if b.BaseFee > 0 {
		fees = append(fees, r.coins(b.BaseFee))
	}
	if cash := b.Fee + b.OtherFee; cash > 0 || len(fees) == 0 {
		fees = append(fees, r.money(cash))
	}
	return fmt.Sprintf("%s for %s, with a fee of %s",
		r.coins(b.Qty), r.money(b.Notional), strings.Join(fees, " and "))
}

// held returns the quantity that may be sold: the lower of what the fills and the balance show, as
// either may be wrong.
func (r *run) held() fixed.Value {
	return r.Before.Lot.RoundDown(max(r.Books.Position.Qty-r.missing, 0))
}

func (r *run) noteBalance(a *core.Account) {
	r.missing = max(r.Books.Position.Qty-max(r.gained(a), 0), 0)
}

// coinTolerance allows for a rounded balance, and for a fee in coins that is known only by its value.
func (r *run) coinTolerance() fixed.Value { return max(r.Before.BaseUnit, r.Orders[0].Qty/10_000) }

// estimatedCoins returns the buy's fee in coins if that fee was only estimated, or else 0. Those
// coins may still be in the account.
func (r *run) estimatedCoins() fixed.Value {
	if buy := &r.Orders[0]; buy.Inferred {
		return buy.Booked.BaseFee
	}
	return 0
}

// compare returns an error unless the balances have changed as the fills say. The cash may differ by
// rounding, and by fees that something else has paid, such as Kraken's fee credits.
func (r *run) compare(a *core.Account) error {
	coins, cash := r.books()
	paid := a.Quote - r.Before.Quote
	var explained fixed.Value
	for _, o := range r.Orders {
		explained += o.Booked.Fee + o.Booked.OtherFee + o.Booked.Notional/(10_000/roundingBps)
	}
	surplus := r.gained(a) - coins
	difference := max(paid-cash, cash-paid)
	if max(surplus-r.estimatedCoins(), -surplus) > r.coinTolerance() || difference > explained {
		return fmt.Errorf("expected the fills to change the coins by %s and the cash by %s, found %s and %s",
			r.coins(coins), r.price(cash), r.coins(r.gained(a)), r.price(paid))
	}
	if difference > r.Orders[0].Booked.Notional/2000 {
		r.warnOnce("cash", fmt.Sprintf("it has changed by %s, and the fills say %s; fee credits or rounding "+
			"can explain that, and an agent books the fills", r.price(paid), r.price(cash)))
	}
	return nil
}

// ours returns the rehearsal's orders among the open ones.
func (r *run) ours(open []venue.OpenOrder) []venue.OpenOrder {
	return slices.DeleteFunc(open, func(x venue.OpenOrder) bool {
		return !slices.ContainsFunc(r.Orders, func(o order) bool { return o.ID == x.ID })
	})
}

// expectOpen waits until exactly these orders of the rehearsal are open.
func (r *run) expectOpen(ctx context.Context, want ...venue.OpenOrder) error {
	return retry(ctx, func(ctx context.Context) error {
		open, err := r.Exchange.OpenOrders(ctx)
		if err != nil {
			return err
		}
		if open = r.ours(open); !slices.Equal(open, want) {
			return fmt.Errorf("expected the open orders to show %s, found %s", describe(want), describe(open))
		}
		return nil
	})
}

func describe(open []venue.OpenOrder) string {
	var all []string
	for _, o := range open {
		kind := "the plain order "
		if o.Stop {
			kind = "the stop "
		}
		all = append(all, kind+o.ID)
	}
	return cmp.Or(strings.Join(all, " and "), "none of ours")
}

// history tests the order lookups that a daemon needs after it has lost a response or a record.
func (r *run) history(ctx context.Context) (string, error) {
	accepted := slices.DeleteFunc(slices.Clone(r.Orders), func(o order) bool {
		// A change that fails halfway leaves the stop cancelled under another ID.
		return o.Result == core.Rejected || o.Result == core.Cancelled && o.Next.Side != ""
	})
	sought := []order{accepted[0]} // each search takes 9 s of Kraken's rate limit
	if i := slices.IndexFunc(accepted, func(o order) bool { return o.Result == core.Cancelled }); i >= 0 {
		sought = append(sought, accepted[i])
	}
	for _, o := range sought {
		err := retry(ctx, func(ctx context.Context) error {
			status := r.Exchange.Query(ctx, venue.Order{ID: o.ID, Action: o.Action})
			r.warnIfInferred(&status)
			again := order{Order: o.Order, Result: status.Result, Detail: status.Reason}
			return again.expect(o.Result)
		})
		if err != nil {
			return "", err
		}
	}
	return "every order is listed, and a search by client order ID works", retry(ctx, func(ctx context.Context) error {
		listed, err := r.Exchange.OrdersSince(ctx, r.Orders[0].Expires-time.Minute.Milliseconds())
		if err != nil {
			return err
		}
		for _, o := range accepted {
			if !slices.ContainsFunc(listed, func(l venue.Listed) bool {
				return l.ID == o.ID && l.Agent && l.State == venue.StateOf(false, o.Booked.Qty)
			}) {
				return fmt.Errorf("the order history does not show %s as %s", &o, inWords(o.Result))
			}
		}
		return nil
	})
}

// balances waits until the balances match the fills.
func (r *run) balances(ctx context.Context) (string, error) {
	a, err := r.readAccount(ctx, r.compare)
	if err != nil {
		return "", err
	}
	r.noteBalance(&a)
	return "the balances match the fills, and the cash has changed by " + r.money(a.Quote-r.Before.Quote), nil
}
