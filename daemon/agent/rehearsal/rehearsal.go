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
	"github.com/taudaemon/taudaemon/daemon/loop/execution"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/preflight"
)

const (
	// limitBps is how far an order's limit is from the bid, or from its trigger.
	limitBps = 100
	// stopBps is how far below the bid the first stop is.
	stopBps = 300
	// marginBps is the fall after which the coins still meet the market's minimum.
	marginBps = 1000
)

// ErrDeclined is returned if the user does not consent.
var ErrDeclined = errors.New("not confirmed, so no order was submitted")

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
	// unbooked is the books before the request in progress.
	unbooked core.State
	// entry is the buy that the user is asked about.
	entry core.Action
	// held is the quantity that both the fills and the balance have confirmed.
	held fixed.Value
}

// step returns what it found.
type step struct {
	name string
	do   func(context.Context) (string, error)
}

// Run asks, and trades. If a step fails or ctx ends, it cleans up, and the error names the step and
// what is left. If an earlier run is Unfinished, it only cleans up, and returns an error too.
func Run(ctx context.Context, o Options) error {
	r := &run{Options: o, journal: journal{Account: o.Key}}
	r.executor = r.newExecutor()
	if Unfinished(o.Dir) {
		return r.resume(ctx)
	}
	if err := r.take(ctx, step{"plan", r.plan}); err != nil {
		return fmt.Errorf("%w\nno order was submitted", err)
	}
	if !r.Confirm("Place these orders on " + r.Exchange.Name() + "?") {
		return ErrDeclined
	}
	r.Print("If this command is killed, run it again to cancel its stop and sell its coins.")
	steps := []step{{"buy", r.buy}, {"coins", r.findCoins}}
	if r.Params.StopStepBps > 0 {
		steps = append(steps, step{"place stop", r.placeStop}, step{"find stop", r.findStop},
			step{"move stop", r.moveStop}, step{"cancel stop", r.cancelStop})
	}
	steps = append(steps, step{"sell", r.sell}, step{"history", r.history}, step{"balances", r.balances},
		step{"leftovers", r.finish})
	err := r.take(ctx, steps...)
	switch {
	case err == nil:
		return nil
	case len(r.Orders) == 0:
		return fmt.Errorf("%w\nno order was submitted", err)
	}
	return fmt.Errorf("%w\n%s", err, r.cleanUp(ctx))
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

func (r *run) coins(v fixed.Value) string { return r.Units.Quantity(v.String()) }
func (r *run) price(v fixed.Value) string { return r.Units.Price(v.String()) }
func (r *run) money(v fixed.Value) string { return r.Units.Money(v.String()) }

// readBaseline reads the account as it is before the buy.
func (r *run) readBaseline(ctx context.Context) error {
	open, err := r.readOpenOrders(ctx)
	if err != nil {
		return err
	}
	if len(open) > 0 { // it may be the stop of an agent elsewhere, and its fill would change the balance
		return fmt.Errorf("expected no open order in this market, found %d; flatten and stop whatever trades there",
			len(open))
	}
	r.Before, err = r.readAccount(ctx, nil)
	return err
}

// plan finds the smallest buy that can still be sold after a fee in coins and a fall of marginBps.
func (r *run) plan(ctx context.Context) (string, error) {
	if err := r.readBaseline(ctx); err != nil {
		return "", err
	}
	if err := r.readBid(ctx); err != nil {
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
	return fmt.Sprintf("buy %s for at most %s, and sell it again. That costs about %s in fees and dust, "+
		"plus the spread and any fall in price", r.coins(qty), r.money(most),
		r.Units.Money(cost.String())), nil
}

func (r *run) buy(ctx context.Context) (string, error) {
	if err := r.readBaseline(ctx); err != nil { // the question may have been open for long
		return "", err
	}
	if err := r.readBid(ctx); err != nil {
		return "", err
	}
	if r.Bid > r.entry.Limit || r.Bid < below(r.entry.Reference, limitBps) {
		return "", fmt.Errorf("the price has moved from %s to %s since the question; run this command again",
			r.price(r.entry.Reference), r.price(r.Bid))
	}
	return r.trade(ctx, r.entry)
}

func (r *run) sell(ctx context.Context) (string, error) {
	if err := r.readBid(ctx); err != nil {
		r.row(preflight.Warn, "bid", fmt.Sprintf("using the last one: %v", err))
	}
	return r.trade(ctx, core.Action{Side: core.Sell, Qty: r.held, Reference: r.Bid, Limit: below(r.Bid, limitBps)})
}

func (r *run) trade(ctx context.Context, a core.Action) (string, error) {
	if err := r.submit(ctx, a, core.Filled); err != nil {
		return "", err
	}
	b := r.last().Booked
	var fees []string
	if b.BaseFee > 0 {
		fees = append(fees, r.coins(b.BaseFee))
	}
	if cash := b.Fee + b.OtherFee; cash > 0 || len(fees) == 0 {
		fees = append(fees, r.money(cash))
	}
	return fmt.Sprintf("%s for %s, with a fee of %s",
		r.coins(b.Qty), r.money(b.Notional), strings.Join(fees, " and ")), nil
}

// findCoins waits until the balance shows the buy.
func (r *run) findCoins(ctx context.Context) (string, error) {
	a, err := r.readAccount(ctx, r.compare)
	r.noteHeld(&a)
	return "the balances show the buy", err
}

// noteHeld sets what may be sold. It needs both the fills and the balance, because either may be wrong.
func (r *run) noteHeld(a *core.Account) {
	coins, _ := r.books()
	r.held = r.Before.Lot.RoundDown(max(min(coins, r.gained(a)), 0))
}

// coinTolerance allows for a rounded balance, and for a fee in coins that is known only by its value.
func (r *run) coinTolerance() fixed.Value { return max(r.Before.BaseUnit, r.Orders[0].Qty/10_000) }

// compare returns an error unless the balances have changed as the fills say, but for rounding.
func (r *run) compare(a *core.Account) error {
	coins, cash := r.books()
	paid := a.Quote - r.Before.Quote
	cashTolerance := r.Orders[0].Booked.Notional / 2000
	distance := func(a, b fixed.Value) fixed.Value { return max(a-b, b-a) }
	if distance(r.gained(a), coins) > r.coinTolerance() || distance(paid, cash) > cashTolerance {
		return fmt.Errorf("expected the fills to change the coins by %s and the cash by %s, found %s and %s",
			r.coins(coins), r.price(cash), r.coins(r.gained(a)), r.price(paid))
	}
	return nil
}

// placeStop places the first stop, or a higher one after that.
func (r *run) placeStop(ctx context.Context) (string, error) {
	bps := min(stopBps, cmp.Or(r.Before.StopBandBps/2, stopBps))
	if r.last().Trigger > 0 {
		bps -= bps / 3
	}
	trigger := below(r.Bid, bps)
	stop := core.Action{
		Side:      core.Sell,
		Qty:       r.held,
		Trigger:   trigger,
		Reference: trigger,
		Limit:     below(trigger, limitBps),
	}
	return "it rests at about " + r.price(trigger), r.submit(ctx, stop, core.Pending)
}

func (r *run) findStop(ctx context.Context) (string, error) {
	if err := r.await(ctx, r.executor.Poll, core.Pending); err != nil {
		return "", err
	}
	if err := r.expectOpen(ctx, venue.OpenOrder{ID: r.last().ID, Stop: true}); err != nil {
		return "", err
	}
	_, err := r.readAccount(ctx, r.compare)
	return "its status and the open orders show it, and its coins still count", err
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

func (r *run) moveStop(ctx context.Context) (string, error) {
	if _, err := r.cancelStop(ctx); err != nil {
		return "", err
	}
	return r.placeStop(ctx)
}

// cancelStop also checks the open orders. Next to a stop that still rests, a sell takes the owner's coins.
func (r *run) cancelStop(ctx context.Context) (string, error) {
	if err := r.await(ctx, r.cancel, core.Cancelled); err != nil {
		return "", err
	}
	return "the stop is cancelled, and no longer among the open orders", r.expectOpen(ctx)
}

// history makes the reads of a daemon that has lost a response or a record.
func (r *run) history(ctx context.Context) (string, error) {
	for _, o := range r.Orders {
		err := retry(ctx, func(ctx context.Context) error {
			status := r.Exchange.Query(ctx, venue.Order{ID: o.ID, Action: o.Action})
			again := order{Order: o.Order, Result: status.Result, Detail: status.Reason}
			return again.expect(o.Result)
		})
		if err != nil {
			return "", err
		}
	}
	return "every order is listed, and is found by its client order ID", retry(ctx, func(ctx context.Context) error {
		listed, err := r.Exchange.OrdersSince(ctx, r.Orders[0].Expires-time.Minute.Milliseconds())
		if err != nil {
			return err
		}
		for _, o := range r.Orders {
			if !slices.ContainsFunc(listed, func(l venue.Listed) bool {
				return l.ID == o.ID && l.Agent && l.State == venue.StateOf(false, o.Booked.Qty)
			}) {
				return fmt.Errorf("the order history does not show %s as %s", &o, inWords(o.Result))
			}
		}
		return nil
	})
}

func (r *run) balances(ctx context.Context) (string, error) {
	_, err := r.readAccount(ctx, r.compare)
	_, cash := r.books()
	return "they match the fills, and the cash has changed by " + r.money(cash), err
}
