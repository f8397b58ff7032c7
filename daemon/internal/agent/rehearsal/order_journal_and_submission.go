package rehearsal

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
	"github.com/taudaemon/taudaemon/daemon/sys/stored"
)

const (
	// orderLife is how long the exchange may accept an order, and callTimeout bounds a call.
	orderLife   = 10 * time.Second
	callTimeout = 30 * time.Second
	// patience is how long a request is retried. Kraken's rate counter drains in 45 s.
	patience = time.Minute
	// firstPause grows by half with each try, as in the daemon's loop.
	firstPause = time.Second
)

// journal is the saved state of a rehearsal. After an interruption, the next run uses it to clean
// up leftover orders and coins.
type journal struct {
	Account string `json:"account"`
	// Before is the account before the buy, and Bid the latest bid.
	Before core.Account `json:"before"`
	Bid    fixed.Value  `json:"bid"`
	Orders []order      `json:"orders"`
	// Books begin with no cash and no position.
	Books core.State `json:"books"`
}

type order struct {
	venue.Order
	Result core.Result
	// Detail explains Result.
	Detail string
	// Inferred is set if a part of its status, such as the fee, was inferred.
	Inferred bool
}

// JournalIn returns the path of a rehearsal's saved state in a state folder. The file exists while
// coins or orders may be left.
func JournalIn(dir string) string { return filepath.Join(dir, "rehearsal.json") }

func (r *run) save() error {
	text, err := stored.MarshalIndent(r.journal)
	if err != nil {
		return err
	}
	if err := durable.Replace(JournalIn(r.Dir), text); err != nil {
		return err
	}
	// Sync three parent folders too, because they may have just been created.
	parent := filepath.Dir(r.Dir)
	for range 3 {
		_ = durable.SyncFolder(parent) // one that this user can't read is not new
		parent = filepath.Dir(parent)
	}
	return durable.SyncFolder(r.Dir)
}

// last returns the latest order. Each order before it was reported as final.
func (j *journal) last() *order { return &j.Orders[len(j.Orders)-1] }

// books returns by how much the fills have changed the two balances.
func (j *journal) books() (coins, cash fixed.Value) {
	cash = j.Books.Cash
	for _, o := range j.Orders {
		cash += o.Booked.OtherFee // a third asset has paid it
	}
	return j.Books.Position.Qty, cash
}

// gained returns how many more coins the account has than before the buy.
func (j *journal) gained(a *core.Account) fixed.Value {
	return venue.AddBalances(a.Base, a.Held) - venue.AddBalances(j.Before.Base, j.Before.Held)
}

func (o *order) String() string { return o.kind() + " " + o.ID }

func (o *order) kind() string {
	if o.Trigger > 0 {
		return "stop"
	}
	return string(o.Side)
}

// inWords returns a result as text that can follow "the order is".
func inWords(r core.Result) string {
	return cmp.Or(map[core.Result]string{
		core.Pending:   "open",
		core.Partial:   "partly filled",
		core.Ambiguous: "in an unknown state",
		core.NotFound:  "unknown to the exchange",
	}[r], string(r))
}

// expect returns an error unless the order has one of these results. The first is the usual one.
func (o *order) expect(want ...core.Result) error {
	if slices.Contains(want, o.Result) {
		return nil
	}
	if o.Result == core.Rejected {
		return fmt.Errorf("the %s was rejected (%s)", o.kind(), o.Detail)
	}
	return fmt.Errorf("the %s should be %s, but is %s (%s)",
		o.kind(), inWords(want[0]), inWords(o.Result), cmp.Or(o.Detail, "no reason given"))
}

// await repeats a request until the last order has a wanted result, or a final one.
func (r *run) await(ctx context.Context, do request, want ...core.Result) error {
	o := r.last()
	r.Books.OutcomeAnomalies = nil
	err := retry(ctx, func(ctx context.Context) error {
		if o.Result.Final() {
			return nil
		}
		r.unbooked = r.Books
		if err := do(ctx); err != nil || o.Result.Final() {
			return err
		}
		return o.expect(want...)
	})
	if err := cmp.Or(err, o.expect(want...)); err != nil {
		return err
	}
	if found := r.Books.OutcomeAnomalies; len(found) > 0 {
		return fmt.Errorf("the %s was for %s with a limit of %s, and its fill of %s for %s "+
			"would quarantine an agent (%s)",
			o.kind(), r.coins(o.Qty), r.price(o.Limit), r.coins(o.Booked.Qty), r.money(o.Booked.Notional),
			found[0].Code)
	}
	return nil
}

// submit submits an order. Like the daemon, it repeats a stop or a sell under a new ID while its
// rejection is transient.
func (r *run) submit(ctx context.Context, a core.Action, want ...core.Result) error {
	var result error
	err := retry(ctx, func(context.Context) error {
		result = r.submitOnce(ctx, a, want)
		if a.Side == core.Buy || r.status.Result != core.Rejected || !r.status.Transient {
			return nil
		}
		r.row(preflight.Warn, "rejected",
			fmt.Sprintf("the %s was rejected for now (%s); an agent tries again", r.last().kind(), r.status.Reason))
		return result
	})
	return cmp.Or(err, result)
}

// submitOnce records, prints and submits an order, and waits for its result.
func (r *run) submitOnce(ctx context.Context, a core.Action, want []core.Result) error {
	r.status = venue.OrderStatus{}
	if ctx.Err() != nil {
		return errInterrupted
	}
	var random [16]byte
	_, _ = rand.Read(random[:]) // it never fails
	id := venue.RehearsalPrefix + hex.EncodeToString(random[:])[len(venue.RehearsalPrefix):]
	a.Expires = r.executor.Expires(orderLife)
	r.Orders = append(r.Orders, order{Order: venue.Order{ID: id, Action: a}, Result: core.Ambiguous})
	if err := r.save(); err != nil {
		if a.Side == core.Buy || a.Trigger > 0 {
			r.Orders = r.Orders[:len(r.Orders)-1]
			return fmt.Errorf("recording the order: %w", err)
		}
		r.row(preflight.Warn, "journal", fmt.Sprintf("selling without a record: %v", err))
	}
	r.row("", "submitting", fmt.Sprintf("a %s of %s (order %s)", r.last().kind(), r.coins(a.Qty), id))
	r.open()
	submitted := false
	return r.await(ctx, func(ctx context.Context) error {
		if submitted {
			return r.executor.Poll(ctx)
		}
		submitted = true
		return r.executor.Submit(r.executor.Clock.Boot()) //nolint:contextcheck // an order has a deadline of its own
	}, want...)
}

var errInterrupted = errors.New("interrupted")

// retry calls try until it succeeds, patience runs out or ctx ends. It interrupts no call, because
// that would lose an order's response. The pauses grow, so that a rate-limit error does not hide
// the real one.
func retry(ctx context.Context, try func(context.Context) error) error {
	begun := time.Now()
	for pause := firstPause; ; pause += pause / 2 {
		callCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), callTimeout)
		err := try(callCtx)
		cancel()
		if err == nil || time.Since(begun) >= patience {
			return err
		}
		if sleep(ctx, pause) != nil {
			return fmt.Errorf("%w; %w", errInterrupted, err)
		}
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return errInterrupted
	case <-time.After(d):
		return nil
	}
}

// readAccount reads the balances until they pass check, which may be nil.
func (r *run) readAccount(ctx context.Context, check func(*core.Account) error) (a core.Account, err error) {
	err = retry(ctx, func(ctx context.Context) error {
		a = r.Exchange.Account(ctx)
		switch {
		case a.Err != "":
			return errors.New(a.Err)
		case check != nil:
			return check(&a)
		}
		return nil
	})
	return a, err
}

func (r *run) readOpenOrders(ctx context.Context) (open []venue.OpenOrder, err error) {
	err = retry(ctx, func(ctx context.Context) error {
		open, err = r.Exchange.OpenOrders(ctx)
		return err
	})
	return open, err
}

func (r *run) readBid(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	bid, err := r.Exchange.Bid(ctx, 0)
	if err != nil {
		return err
	}
	if bid <= 0 {
		return fmt.Errorf("expected a bid above 0, found %s", bid)
	}
	r.Bid = bid
	return nil
}

// refreshBid reads the bid for a stop or a sell. On failure it keeps the last bid, so that the
// order is still submitted.
func (r *run) refreshBid(ctx context.Context) {
	if err := r.readBid(ctx); err != nil && ctx.Err() == nil {
		r.warnOnce("bid", fmt.Sprintf("using the last one: %v", err))
	}
}

// below returns a positive value less some basis points.
func below(v fixed.Value, bps int64) fixed.Value {
	less, _ := fixed.MulDiv(v, fixed.Value(10_000-bps), 10_000, fixed.Floor) // it shrinks, so it can't overflow
	return less
}
