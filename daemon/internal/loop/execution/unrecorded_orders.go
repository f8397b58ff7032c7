package execution

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
)

// This file holds the rule for the orders that the venue lists and the ledger lacks. Each start lists
// the orders since the ledger's last outcome. They are taken oldest first, each once the order before
// it is final:
//
//   - An order with neither core.OrderIDMark nor the position's tag is ignored. It is the owner's, another
//     program's or a rehearsal's.
//   - An exchange stop that has ended without a fill changed nothing, and is passed over.
//   - A sell that fits the position is adopted: see core.Params.Adoption. The usual query then
//     books it.
//   - A sell with the position's tag that does not fit halts the daemon. It may have sold the position.
//   - Any other order belongs to a trade that the ledger lacks. Only its result is kept: see unrecorded_losses.go.
//
// The stop keeps its ID when it is moved or sells. So the ledger also lacks an order if its own stop shows
// terms that a daemon may have given it, and that no record has.
//
// The agent then pauses: it guards its position, and buys nothing. A halt would leave a gap unsold.
// Only a ledger that was restored from its archive, and has booked every order, trades on.
//
// A new ledger may have replaced one that was lost, with its losses or its position. So it lists all orders of
// the last day, and searches the year before that too: see venue.HistoryLister.
//
// No list is needed if the exchange stop still rests, because no other order is sent before that is
// final. At an ordinary start, the list is read at once. If it keeps failing for listPatience, a position
// goes on without it, because no sale may depend on that list. A flat agent waits for it.
//
// If the ledger is known to be incomplete, the list is read once it has had time to show every order.
// Such a ledger may have been written on another machine, whose clock differed from this one's. So if
// a position may have been sold, the list begins a day early, and counts from the newest order that the
// ledger has. If the list has none of them, its early orders may be booked already. It is then read again
// without that day. A ledger from the archive also counts from its last fill, however old that is. If the list
// lacks even that order, no fill in it is booked, so the day stays.
//
// An adopted stop locks coins that a venue counts as ours only once it has been queried. So
// reconciliation never ends with the poll that adopts, and no older balance is compared.

const (
	// clockError is how far the clocks of a lost daemon and its successor may differ.
	clockError = 25 * time.Hour
)

// comparison is the comparison of the venue's order list with the ledger.
type comparison struct {
	// since is the Unix time in milliseconds from which the ledger may be missing orders; 0 once the
	// comparison has ended. known holds the order IDs that the ledger has since then.
	since int64
	known []string
	// placed holds the ledger's recent order IDs, to find its newest order in the venue's list. It
	// omits the fallback exit, which may be newer than a missing order.
	placed []string
	// ordinary is true if nothing suggests that the ledger lacks an order.
	ordinary bool
	// recent is true if the ledger was written within recentLedger.
	recent bool
	// inherited is the exchange stop that the ledger had at the start, or the zero value.
	inherited core.Intent
	// isNew is true if the list includes the account's history, because the ledger is new.
	isNew bool
	// fromArchive is true if the ledger was restored from its archive.
	fromArchive bool
	// hasLastFill is true if placed has the ledger's last order with a fill.
	hasLastFill bool
	// earliest is what since becomes unless the exchange stop still rests. It is 0 if since is trusted.
	// recorded is since as the ledger's clock gives it.
	earliest, recorded int64
	// listUntil is the time, by Clock.Boot, until which a previous process's order may still appear
	// in the venue's order list. It is 0 if ordinary, or without an exchange stop unless fromArchive.
	listUntil time.Duration
	// skipAt is when a position goes on without the list of an ordinary start, by Clock.Boot. It is 0
	// until the list is first requested.
	skipAt time.Duration
	// listed is true once the list is read. orders is the part that is left to compare.
	listed bool
	orders []venue.Listed
	// strays has the fills in that list that the ledger can't book, and bid is the price of their unsold coins.
	strays []venue.Execution
	bid    fixed.Value
	// lacked is the ID of the latest venue order that the ledger lacked, and that was adopted or
	// skipped as unfilled. It is "" if there is none.
	lacked string
	// stray is the ID of the latest marked order that is not of the ledger's position, or "".
	stray string
	// unrecorded is an order that the ledger lacked, for which the daemon must pause or halt.
	unrecorded Unrecorded
	// why explains, for the status, why the venue's order list is not yet compared with the ledger.
	why string
}

// beginComparison prepares the comparison for the boot b. incomplete is true if the ledger is known to
// be possibly missing orders, as after a restore.
func (e *Executor) beginComparison(r *replay.Replayer, b *core.Boot, incomplete bool) {
	s := &e.startup
	s.comparison = comparison{
		since:    cmp.Or(r.SettledMS, replay.SettledAtFirstBoot(e.Clock.Wall().UnixMilli())) + 1,
		known:    slices.Clone(r.OrderIDs),
		ordinary: !incomplete,
		isNew:    s.firstLedger,
		why:      "the exchange may need time to show new orders",
	}
	writtenMS := max(r.SettledMS, r.State.Covered.MS)
	if open := r.State.Open; open != nil {
		writtenMS = max(writtenMS, open.Expires)
	}
	s.recent = e.Clock.Machine().Until(writtenMS).Abs() < recentLedger
	if stop := r.State.Stop(); stop != nil {
		s.inherited = *stop
	}
	if s.intent != "" { // the outcome record that names this exit may never have been written
		s.known = append(s.known, core.FallbackID(s.intent))
	}
	if s.ordinary {
		return
	}
	s.fromArchive = b.Restored || r.FromArchive
	s.lacked = r.Adopted
	s.placed = slices.Clone(r.OrderIDs)
	if s.fromArchive && r.LastFilled != "" { // It may be older than all of r.OrderIDs.
		s.hasLastFill = true
		booked := []string{r.LastFilled}
		for _, resolved := range r.State.Resolved { // LastFilled skips a fill that the user has stated.
			booked = append(booked, resolved.ID)
		}
		s.known = append(s.known, booked...)
		s.placed = append(s.placed, booked...)
	}
	s.placed = slices.DeleteFunc(s.placed, func(id string) bool { return id == s.fallback })
	// Without its newest order, a ledger would take the sales that it has booked for missing ones. The books of a
	// lost ledger name at most their open order.
	knowsNewest := len(s.placed) > 0 && (!r.PausedByRecovery || r.State.Protected())
	if e.Exposed() && (s.fromArchive || knowsNewest) {
		s.recorded = s.since
		s.earliest = max(s.since-clockError.Milliseconds(), 1)
	}
	if e.Params.StopStepBps > 0 || r.State.Stop() != nil || s.fromArchive {
		s.listUntil = max(s.until, e.Clock.Boot()+venue.ListsLag)
	}
}

// listDue reports whether the poll with the reply r must read the venue's list of orders. An ordinary
// start first waits for the final status of its own order, which needs the rate limit more.
func (e *Executor) listDue(r *Reply) bool {
	s := &e.startup
	if s.since == 0 || s.listed || e.Clock.Boot() < s.listUntil {
		return false
	}
	return !s.ordinary || r.open == nil || r.open.Result.Final() && r.open.Result != core.NotFound
}

// listOrders reads the venue's list of orders, for the poll with the reply r.
func (e *Executor) listOrders(ctx context.Context, r *Reply) ([]venue.Listed, error) {
	if s := &e.startup; s.earliest != 0 && !e.stopRests(r) { // A longer list delays the exit on a busy account.
		s.since = s.earliest
	}
	if s := &e.startup; s.ordinary && e.State.Position.Qty > 0 {
		s.skipAt = cmp.Or(s.skipAt, e.Clock.Boot()+listPatience)
		var cancel context.CancelFunc
		ctx, cancel = e.Clock.WithTimeout(ctx, listPatience)
		defer cancel()
	}
	if v, ok := e.Venue.(venue.HistoryLister); ok && e.startup.isNew {
		return v.OrdersWithHistory(ctx, e.startup.since)
	}
	return e.Venue.(venue.OrderLister).OrdersSince(ctx, e.startup.since) //nolint:forcetypeassert // or since is 0
}

// period names the time whose orders are compared, for the status.
func (c *comparison) period() string {
	if c.isNew {
		return "of the last year"
	}
	return "since " + time.UnixMilli(c.since).UTC().Format("15:04 UTC on 2 Jan")
}

// Unrecorded is an order that the venue has and the ledger lacked.
type Unrecorded struct {
	// ID is the client order ID, or "" if there is no such order.
	ID string
	// Halts is true if the order may have sold the position, and could not be booked.
	Halts bool
	// Trades is the result of all orders that the ledger lacks, and UntilMS the time of their newest fill: see
	// unrecorded_losses.go.
	Trades  core.UnrecordedTrades
	UntilMS int64
}

// Unrecorded returns the order for which the daemon must pause or halt. Startup reconciliation then
// waits for ForgetUnrecorded, so that no order is submitted.
func (e *Executor) Unrecorded() Unrecorded { return e.startup.unrecorded }

// ForgetUnrecorded clears Unrecorded, and ends the comparison of the venue's order list with the
// ledger. The caller must have recorded the pause or the halt.
func (e *Executor) ForgetUnrecorded() { e.startup.endComparison() }

func (s *startupReconciliation) endComparison() {
	s.comparison = comparison{}
}

// compareOrders advances the comparison of the venue's order list with the ledger.
func (e *Executor) compareOrders(r *Reply) error {
	s := &e.startup
	switch {
	case s.since == 0 || s.unrecorded.ID != "":
		return nil
	case s.listed:
	case (s.fromArchive || s.ordinary) && e.stopRests(r):
		s.conclude(e.LoweredStop)
		return nil
	case !r.listed:
		return nil
	case r.ordersErr != nil && e.skipsList(r.ordersErr):
		logging.Warn(e.Log, "the exchange's orders could not be compared with the ledger, so the position is "+
			"guarded as the ledger has it", "error", oneLine(r.ordersErr.Error()))
		s.conclude(e.LoweredStop)
		return nil
	case r.ordersErr != nil:
		s.why = r.ordersErr.Error()
		return nil //nolint:nilerr // the status shows it, and the next poll lists again
	case s.since == s.earliest && !s.hasLastFill && !slices.ContainsFunc(r.orders, s.wasPlaced):
		s.since = s.recorded
		s.earliest = 0
		return nil
	default:
		s.listed = true
		s.orders = slices.SortedStableFunc(slices.Values(r.orders), oldestFirst)
		if s.fromArchive || s.since == s.earliest {
			s.orders = sinceNewest(s.orders, s.placed)
		}
		s.strays = e.strayExecutions(s.orders)
		s.bid = r.bid
	}
	err := e.adoptNext(r)
	if s.unrecorded.ID != "" {
		s.unrecorded = e.withTrades(s.unrecorded, s.strays, s.bid)
	}
	return err
}

// skipsList reports whether a position has waited long enough for a list that has failed with err. No
// wait makes a list shorter, so one that is too long is skipped at any start.
func (e *Executor) skipsList(err error) bool {
	at := e.startup.skipAt
	waited := at != 0 && e.Clock.Boot() >= at || errors.Is(err, venue.ErrTooManyOpenOrders)
	return waited && e.State.Position.Qty > 0 && !e.AnotherAccount()
}

// wasPlaced reports whether a listed order is one of the ledger's recent orders.
func (c *comparison) wasPlaced(o venue.Listed) bool { return slices.Contains(c.placed, o.ID) }

// sinceNewest drops from the sorted orders those that are older than the newest order whose ID is
// in placed.
func sinceNewest(orders []venue.Listed, placed []string) []venue.Listed {
	for _, newest := range slices.Backward(orders) {
		if slices.Contains(placed, newest.ID) {
			return slices.DeleteFunc(orders, func(o venue.Listed) bool {
				return o.MS < newest.MS || o.MS == newest.MS && o.Side == core.Buy // a stop follows its buy at once
			})
		}
	}
	return orders
}

// stopRests reports whether the venue has just shown the exchange stop as open.
func (e *Executor) stopRests(r *Reply) bool {
	return e.State.Protected() && r.open != nil && r.open.Result == core.Pending
}

// oldestFirst sorts orders by time. In a tie, the larger quantity is older, because the position
// only shrinks. Next, a finished order is older than an open one, because only one is open at a
// time.
func oldestFirst(a, b venue.Listed) int {
	return cmp.Or(cmp.Compare(a.MS, b.MS), cmp.Compare(b.Qty, a.Qty), cmp.Compare(a.State, b.State))
}

// adoptNext adopts the oldest listed order that the ledger lacks, or concludes the comparison.
func (e *Executor) adoptNext(r *Reply) error {
	s := &e.startup
	awaitsStatus := e.State.Open != nil && !e.stopRests(r)
	for ; len(s.orders) > 0; s.orders = s.orders[1:] {
		o := &s.orders[0]
		ours := o.Agent && o.Side == core.Sell && (o.Trigger > 0 || o.State != venue.Resting)
		switch {
		case s.showsUnrecordedChange(o):
			s.lacked = o.ID
			continue
		case slices.Contains(s.known, o.ID), !strings.HasPrefix(o.ID, core.OrderIDMark) && !e.State.IsOwnSell(o.ID):
			continue
		case s.fromArchive && o.Agent && o.State == venue.Unfilled && o.MS < s.recorded:
			continue // The ledger has had it, or it changed nothing.
		case ours && o.Trigger > 0 && o.State == venue.Unfilled:
			s.lacked = o.ID
			continue
		case awaitsStatus && (ours || s.lacked != ""):
			return nil
		}
		if a := e.Params.Adoption(e.State, o.ID, &o.Action); ours && a != nil {
			r.adopted = true
			a.Selling = o.Selling
			return e.adopt(a)
		}
		if e.State.IsOwnSell(o.ID) {
			s.unrecorded = Unrecorded{ID: o.ID, Halts: true}
			return nil
		}
		s.stray = o.ID
	}
	if s.lacked == "" || !awaitsStatus {
		s.conclude(e.LoweredStop)
	}
	return nil
}

// showsUnrecordedChange reports whether o is the ledger's stop after a move or a sale that no record has. The
// stop's own status shows that too, unless the exchange fails to find it.
func (c *comparison) showsUnrecordedChange(o *venue.Listed) bool {
	stop := &c.inherited
	unchanged := stop.Stop.Next.Side == "" && stop.Stop.SellingMS == 0
	isSale := o.Trigger == 0 && o.Limit != stop.Limit
	return o.ID == stop.ID && o.Agent && unchanged && (isSale || o.Trigger > stop.Trigger)
}

// conclude ends the comparison, or names the order for which the daemon must pause. lowered is
// Executor.LoweredStop, whose unrecorded change causes no pause.
func (s *startupReconciliation) conclude(lowered string) {
	if s.stray != "" || s.lacked != "" && s.lacked != lowered && !s.fromArchive {
		s.unrecorded = Unrecorded{ID: cmp.Or(s.stray, s.lacked)}
		return
	}
	s.endComparison()
}

// adopt records a listed sell as the open intent.
func (e *Executor) adopt(a *core.Adoption) error {
	a.Expires = e.Expires(e.longestLife(e.Tick.OrderLife())) // its own is unknown, and no later
	if err := e.Command(&core.Command{Adopt: a}); err != nil {
		return err
	}
	e.noteExpiry(e.State.Open)
	e.startup.known = append(e.startup.known, a.ID)
	e.startup.lacked = a.ID
	e.startup.why = "a sell that the ledger lacked is being booked"
	e.Log.Info("adopted a sell whose record was lost", "id", a.ID, "qty", a.Qty.String(),
		"limit", a.Limit.String(), "trigger", a.Trigger.String())
	return nil
}

// plainID matches a client order ID that an agent could have made, and the ID for swaps on a chain.
var plainID = regexp.MustCompile(`^([0-9a-f]{32}|` + core.FromBlock + `\d{1,20})$`)

// Name returns the order's ID for a message. It quotes only the beginning of any other text, because
// the venue supplies that, and it could contain a credential.
func (u Unrecorded) Name() string {
	if plainID.MatchString(u.ID) {
		return u.ID
	}
	return fmt.Sprintf("%.8q", u.ID)
}
