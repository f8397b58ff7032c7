package kraken

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// maxPages bounds how many pages of closed orders one call reads. A page has 50 orders.
const maxPages = 40

// historyOrders is how many closed orders, of any pair, a listing for spot.History reads at least. Beyond the
// first few, each page takes 6 s of the lowest rate limit, for which the first buy waits.
const historyOrders = 200

// The values of the parameter closetime.
const (
	byOpen  = "open"
	byClose = "close"
)

// selection is what a listing is asked for.
type selection struct {
	by      string // the parameter closetime, which selects orders by when they were opened or closed
	since   int64  // Unix milliseconds
	history bool   // whether it adds older orders, for spot.History
}

// listing is the progress of Since or Ended.
type listing struct {
	selection
	from   int64 // since on the exchange's clock
	oldest int64 // the same, or the time from which the history is added
	seen   int64 // closed orders read so far, of any pair
	// cursor is that of the next page, or "" before the first.
	cursor string
	// inHistory is set once the pages have passed from, so that all further ones are older.
	inHistory bool
	orders    []spot.OrderReport
}

// add collects the pair's orders since l.oldest. state is the default for an order with an unknown
// status.
func (l *listing) add(p *pair, list map[string]order, state spot.State) error {
	for txid, x := range list {
		if closedMS := unixMilli(x.CloseTime); l.history && 0 < closedMS && closedMS < l.from {
			l.inHistory = true
		}
		if !p.lists(&x) || strings.Contains(x.Descr.Leverage, ":") {
			continue
		}
		r := x.report(txid, "")
		if r.MS == 0 && r.ID != "" {
			return fmt.Errorf("an order's opentm: expected Unix seconds, found %s", x.OpenTime.Words())
		}
		r.State = cmp.Or(r.State, state)
		if r.MS >= l.oldest || l.by == byClose {
			l.orders = append(l.orders, *r)
		}
	}
	return nil
}

// Since implements spot.Driver.
func (d *driver) Since(ctx context.Context, ms int64, need spot.Need) ([]spot.OrderReport, error) {
	if need == spot.Flat {
		defer d.client.needing(flat)()
	}
	// No sale is sent before a start has read this list, and one that fails is skipped. So it may use
	// the calls that are kept for a sale, except for those of other markets.
	s := selection{by: byOpen, since: ms, history: need == spot.History}
	if need != spot.Flat && !d.client.shared() {
		return d.list(ctx, s, afterCancel)
	}
	return d.list(ctx, s, ordinary)
}

// Ended implements spot.Driver.
func (d *driver) Ended(ctx context.Context, ms int64) ([]spot.OrderReport, error) {
	return d.list(ctx, selection{by: byClose, since: ms}, ordinary)
}

// begin starts a listing. One by the time of opening starts with the open orders.
func (d *driver) begin(ctx context.Context, s selection, keep reserve) (_ *listing, err error) {
	var open map[string]order
	if s.by == byOpen {
		open, err = d.openInPair(ctx, keep)
	} else {
		err = d.learnPair(ctx)
	}
	if err != nil {
		return nil, err
	}
	l := &listing{selection: s, from: s.since}
	// Ignore a smaller skew, which may be just measurement error.
	if skew := d.ServerTime().Sub(d.client.machine.Wall()); skew.Abs() > optionalTimeout {
		l.from += skew.Milliseconds()
	}
	l.oldest = l.from
	if s.history {
		l.oldest -= venue.LookBack.Milliseconds()
	}
	return l, l.add(d.pair, open, spot.Open)
}

// list returns the orders since a Unix time in milliseconds. It omits margin orders.
//
// On a shared account, the list may take more calls than the rate limit allows at once. So after an
// error, the next call for the same time resumes at the page that failed. Pages are newest first, and
// each follows the cursor of the one before, so a busy neighbour can't keep the list growing.
func (d *driver) list(ctx context.Context, s selection, keep reserve) ([]spot.OrderReport, error) {
	if l := d.listing; l == nil || l.selection != s || s.by == byClose && l.seen == 0 {
		begun, err := d.begin(ctx, s, keep)
		if err != nil {
			return nil, err
		}
		d.listing = begun
	}
	if err := d.checkRateLimit(); err != nil {
		return nil, err
	}
	l := d.listing
	for range maxPages {
		closed, f := d.nextPage(ctx, l, keep)
		if d.paused(f) != nil {
			if l.cursor != "" && (f.refused() || f.undocumented) { // The cursor may have expired.
				d.listing = nil
			}
			return nil, fmt.Errorf("closed orders: %w", f)
		}
		if err := l.add(d.pair, closed.Closed, spot.Closed); err != nil {
			return nil, err
		}
		l.seen += int64(len(closed.Closed))
		l.cursor = string(closed.Cursor.Next)
		if count, _ := closed.Count.Count(); l.cursor == "" && count > l.seen { // A gateway ignores cursors.
			d.listing = nil
			return nil, fmt.Errorf("closed orders: expected a cursor after %d of %d, found none", l.seen, count)
		}
		if l.cursor == "" || l.inHistory && l.seen >= historyOrders {
			d.listing = nil
			d.listedAt = d.client.now()
			return l.orders, nil
		}
	}
	return nil, fmt.Errorf("closed orders: read %d since %d, and there are more", l.seen, l.oldest/1000)
}

// nextPage reads the listing's next page of closed orders.
func (d *driver) nextPage(ctx context.Context, l *listing, keep reserve) (closed closedOrders, f *failure) {
	start := l.oldest/1000 - 1 // the exchange's start is exclusive
	// The new markets of a shared key ask for the same pages of the history, and so read them only once.
	// All pages have one start, because a cursor need not work with another.
	if l.history && d.client.shared() {
		start = time.Unix(start, 0).Truncate(24 * time.Hour).Unix()
	}
	if l.inHistory && d.client.shared() {
		defer d.client.needing(flat)()
	}
	form := url.Values{
		"start":       {strconv.FormatInt(max(start, 0), 10)},
		"closetime":   {l.by},
		"with_cursor": {"true"},
	}
	if l.cursor != "" {
		form.Set("cursor", l.cursor)
	}
	f = d.client.private(ctx, keep, "ClosedOrders", form, &closed)
	return closed, f
}

// HasOrder implements venue.OrderFinder. It reads the lists in the same order as search.
func (d *driver) HasOrder(ctx context.Context, id string) (bool, error) {
	if err := d.maySearch(ordinary, spot.Lookup{}); err != nil {
		return false, err
	}
	var open openOrders
	var closed closedOrders
	for _, read := range []struct {
		method string
		into   any
		list   *map[string]order
	}{{"OpenOrders", &open, &open.Open}, {"ClosedOrders", &closed, &closed.Closed}} {
		f := d.paused(d.client.private(ctx, ordinary, read.method, url.Values{"cl_ord_id": {id}}, read.into))
		if f != nil {
			return false, fmt.Errorf("looking up order %s: %w", id, f)
		}
		if hasClientID(*read.list, id) {
			return true, nil
		}
	}
	return false, nil
}

// openList is the latest list of the pair's open orders. It is zero after a cancel, and after an order
// that may be open.
type openList struct {
	orders map[string]order
	at     time.Time
}

// Open implements spot.Driver. A start, its preflight and its first buy all need this list, and the
// rate limit has room for it only once. So a list is reused for as long as a new one could lag.
func (d *driver) Open(ctx context.Context, need spot.Need) (all []spot.OrderReport, err error) {
	if need == spot.Flat {
		defer d.client.needing(flat)()
	}
	open := d.open.orders
	if !d.within(d.open.at, venue.ListsLag) {
		open, err = d.openInPair(ctx, ordinary)
	}
	for txid, x := range open {
		all = append(all, *x.report(txid, ""))
	}
	return all, err
}
